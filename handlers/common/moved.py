"""Keeps a module importable where it was before it moved. The old path gives the very same module."""

from __future__ import annotations

import sys
from importlib import import_module
from importlib.machinery import ModuleSpec
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from types import ModuleType


class MovedModules:
    """An import hook for the old paths in one package. Nothing is imported until somebody asks for it."""

    def __init__(
        self, package: str, new_paths: Mapping[str, str], on_import: Callable[[str], None] | None = None
    ) -> None:
        self._new_paths = {f"{package}.{old}": new for old, new in new_paths.items()}
        self._on_import = on_import
        sys.meta_path.append(self)

    def forward(self, old_path: str) -> None:
        """Put the moved module in the place of the one that is being imported."""
        sys.modules[old_path] = import_module(self._new_paths[old_path])
        if self._on_import is not None:
            self._on_import(old_path)

    def find_spec(self, name: str, *_: object) -> ModuleSpec | None:
        return ModuleSpec(name, self) if name in self._new_paths else None  # pyright: ignore[reportArgumentType] - it loads

    def create_module(self, _spec: ModuleSpec) -> None: ...

    def exec_module(self, module: ModuleType) -> None:
        self.forward(module.__name__)
