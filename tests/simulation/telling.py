"""Makes a failing plan as small as it can, and tells its story."""

import textwrap
from dataclasses import replace

from tests.inprocess.world import _clock
from tests.simulation.story import play

_MOST_TRIES = 300


def shrink(story, suits):
    """The story without every move and feature that is not needed for a finding that ``suits``."""
    tries = 0

    def smaller(**less):
        nonlocal story, tries
        tries += 1
        if tries > _MOST_TRIES or not any(map(suits, (tried := play(replace(story.plan, **less))).findings)):
            return False
        story = tried
        return True

    size = len(story.plan.moves)
    while size > 1:
        size, first = (size + 1) // 2, 0
        while first < len(story.plan.moves):
            if not smaller(moves=story.plan.moves[:first] + story.plan.moves[first + size :]):
                first += size
    for feature in sorted(story.plan.features):
        smaller(features=story.plan.features - {feature})
    return story


def tell(story, findings, *, calls=False):
    """What people did, what went wrong and how each order ended. With ``calls``, also every call to the outside."""
    shop = story.shop
    lines = list(shop.lines)
    if calls:
        lines += [(at, f"    {about}: {who}: {call} {moment or ''}") for at, who, about, call, moment in shop.calls]
    else:
        lines += [(at, f"  {about}: {who}: {what}") for about, met in shop.suffered.items() for at, who, what in met]
    for order in story.evidence[-1].orders:
        name = order.purchase.name
        lines += [(one.at, f"  {name}: {one.state} fails with {one.error}") for one in order.failures]
        kinds = dict.fromkeys(event["detail-type"] for event in order.events)
        lines += [(order.announced_at(kind), f"  {name}: {kind}") for kind in kinds]
    text = [f"Seed {story.plan.seed}, with: {', '.join(sorted(story.plan.features)) or 'no feature'}", ""]
    text += _without_repeats(sorted(lines, key=lambda line: line[0]))
    text += ["", *(_ending(order) for order in story.evidence[-1].orders), ""]
    text += [f"BROKEN {one.rule}\n{textwrap.indent(f'{one.subject}: {one.text}', '  ')}" for one in findings]
    told = "\n".join(text)
    for purchase in shop.notes.purchases:
        told = told.replace(purchase.id, purchase.name)
    return told


def _without_repeats(lines):
    """Until somebody does something, a failure that repeats is only counted."""
    kept, recent = [], {}
    for at, line in lines:
        if line in recent:
            recent[line][2] += 1
            continue
        kept.append([at, line, 1])
        recent = {**recent, line: kept[-1]} if line.startswith("  ") and not line.startswith("    ") else {}
    return [f"{_clock(at)}  {line}" + (f" ({times} times)" if times > 1 else "") for at, line, times in kept]


def _ending(order):
    shown, case = order.shown, f", a case ({order.case})" if order.case else ""
    books = f"{order.held} held, {order.captured} captured, {order.refunded} refunded"
    return f"{order.purchase.name} ends {shown['status']}{case}; at the gateway: {books}; GET: {shown['mensagem']}"
