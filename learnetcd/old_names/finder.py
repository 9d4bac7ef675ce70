"""The import hook that resolves old paths, and adds old names to the modules that have some.

Source: the Python reference, "The import system".
"""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.machinery import ModuleSpec, PathFinder
from importlib.util import find_spec
from types import CodeType, ModuleType
from typing import TYPE_CHECKING, Any

from learnetcd.old_names.aliases import add_old_names
from learnetcd.old_names.moved import MOVED_IN, new_path
from learnetcd.old_names.renamed import RENAMED

if TYPE_CHECKING:
    from importlib.abc import Loader, MetaPathFinder
else:
    Loader = MetaPathFinder = object  # `importlib.abc` would slow down the start of every command


class OldNameFinder(MetaPathFinder):
    """Finds the modules in the tables, and no others."""

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Find an old path, or a module that has old names."""
        package, _, old = fullname.partition(".")
        if package in MOVED_IN and (new := new_path(old, package)) != old:
            if not _exists(f"{package}.{new}"):
                return None  # such as `learnetcd.widgets.Cluster`, which `help` tries to import
            return ModuleSpec(fullname, OldPathLoader(f"{package}.{new}"))
        if fullname in RENAMED:
            for finder in sys.meta_path[sys.meta_path.index(self) + 1 :]:
                if (spec := finder.find_spec(fullname, path, target)) and spec.loader:
                    spec.loader = AliasLoader(spec.loader)
                    return spec
        return None


def _exists(module_name: str) -> bool:
    """Whether there is such a module. This imports nothing, since a finder holds a global lock."""
    package, *folders, _ = module_name.split(".")
    parents = [os.path.join(root, *folders) for root in sys.modules[package].__path__]
    return PathFinder.find_spec(module_name, parents) is not None


class OldPathLoader(Loader):
    """Loads an old path by returning the module at its current path."""

    def __init__(self, current_path: str) -> None:
        """`current_path` includes the top-level package."""
        self._name = current_path

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        """Import the module."""
        module = import_module(self._name)
        self._spec = module.__spec__
        return module

    def exec_module(self, module: ModuleType) -> None:
        """Restore the spec, which Python has just replaced. The module has already run."""
        module.__spec__ = self._spec

    def get_code(self, fullname: str) -> CodeType | None:
        """Support `python -m` with an old path."""
        spec = find_spec(self._name)
        assert spec is not None, f"{fullname} leads to {self._name}, which does not exist"
        code: CodeType | None = spec.loader.get_code(spec.name)  # type: ignore[union-attr]
        return code


class AliasLoader(Loader):
    """Loads a module with its usual loader, and then adds its old names."""

    def __init__(self, loader: Loader) -> None:
        """Wrap the loader that another finder chose."""
        self._loader = loader

    def create_module(self, spec: ModuleSpec) -> ModuleType | None:
        """Leave this to the usual loader."""
        return self._loader.create_module(spec)

    def exec_module(self, module: ModuleType) -> None:
        """Run the module, which keeps no reference to this wrapper."""
        assert module.__spec__ is not None
        module.__loader__ = module.__spec__.loader = self._loader
        self._loader.exec_module(module)
        add_old_names(module)

    def __getattr__(self, name: str) -> Any:  # noqa: ANN401  # such as `get_code`, for `python -m`
        return getattr(self._loader, name)
