// What a person would see wrong with the page as it is shown now: a list of findings, empty when all is well.
() => {
  const found = [];
  const root = document.documentElement;
  if (root.scrollWidth > root.clientWidth) found.push(`scrolls sideways: ${root.scrollWidth} > ${root.clientWidth}`);

  const numbers = (color) => (color.match(/[\d.]+/g) || []).map(Number);
  const opaque = (color) => color !== "none" && (numbers(color)[3] ?? 1) > 0;
  const light = (color) => {
    const [r, g, b] = numbers(color).map((part) => part / 255)
      .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const contrast = (one, other) => {
    const [high, low] = [light(one), light(other)].sort((a, b) => b - a);
    return (high + 0.05) / (low + 0.05);
  };
  const inside = (rect, x, y) => x >= rect.left && x <= rect.right && y >= rect.top && y <= rect.bottom;

  const behind = (element, rect) => {
    const svg = element.closest("svg");
    if (svg) {
      const [x, y] = [(rect.left + rect.right) / 2, (rect.top + rect.bottom) / 2];
      const shapes = [...svg.querySelectorAll("rect, polygon, circle")].filter(
        (shape) => shape.compareDocumentPosition(element) & Node.DOCUMENT_POSITION_FOLLOWING &&
          opaque(getComputedStyle(shape).fill) && inside(shape.getBoundingClientRect(), x, y));
      if (shapes.length) return getComputedStyle(shapes[shapes.length - 1]).fill;
    }
    for (let at = svg || element; at; at = at.parentElement) {
      const color = getComputedStyle(at).backgroundColor;
      if (opaque(color)) return color;
    }
    return "rgb(255, 255, 255)";
  };

  // What floats over the page is over something wherever one scrolls to.
  const floats = (element) => {
    for (let at = element; at; at = at.parentElement) if (getComputedStyle(at).position === "fixed") return true;
    return false;
  };

  // What is left of a text in a cell that cuts it off, or in a bar that scrolls.
  const shown = (element, { left, right, top, height }) => {
    for (let at = element; at; at = at.parentElement) {
      if (getComputedStyle(at).overflowX === "visible" || at.closest("svg")) continue;
      const box = at.getBoundingClientRect();
      [left, right] = [Math.max(left, box.left), Math.min(right, box.right)];
    }
    return new DOMRect(left, top, Math.max(0, right - left), height);
  };

  const texts = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const node = walker.currentNode;
    const element = node.parentElement;
    if (!node.data.trim() || !element.checkVisibility() || floats(element) || ["title", "desc"].includes(element.localName)) continue;
    const range = document.createRange();
    range.selectNodeContents(node);
    const rects = [...range.getClientRects()].map((rect) => shown(element, rect)).filter((rect) => rect.width > 1 && rect.height > 0.5);
    if (!rects.length) continue;
    texts.push({ element, said: node.data.trim().slice(0, 40), rects });
  }
  if (texts.length < 5) found.push(`only ${texts.length} texts in sight`);

  for (const { element, said, rects } of texts) {
    const style = getComputedStyle(element);
    const color = element.closest("svg") ? style.fill : style.color;
    const back = behind(element, rects[0]);
    const ratio = contrast(color, back);
    if (!(ratio >= 4.5)) found.push(`contrast ${ratio.toFixed(2)} of ${color} on ${back}: ${said}`);
    if (parseFloat(style.fontSize) < 10) found.push(`letters of ${style.fontSize}: ${said}`);
    for (const rect of rects) {
      if (rect.left < -0.5 || rect.right > root.clientWidth + 0.5) found.push(`off the screen: ${said}`);
    }
  }

  for (let one = 0; one < texts.length; one++) {
    for (let other = one + 1; other < texts.length; other++) {
      for (const a of texts[one].rects) {
        for (const b of texts[other].rects) {
          const wide = Math.min(a.right, b.right) - Math.max(a.left, b.left);
          const tall = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
          // Lines of text touch by their leading; letters overlap by more.
          if (wide > 1 && tall > Math.min(a.height, b.height) * 0.35) {
            found.push(`one over the other: ${texts[one].said} / ${texts[other].said}`);
          }
        }
      }
    }
  }

  const drawings = [...document.querySelectorAll("figure.saga svg")].filter((svg) => svg.checkVisibility());
  if (drawings.length !== document.querySelectorAll("figure.saga").length) found.push(`${drawings.length} drawings in sight`);
  return found;
}
