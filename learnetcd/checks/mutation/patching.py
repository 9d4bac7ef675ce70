"""Patching: loading a mutant into a process without modifying any files.

    python -m learnetcd.checks.jobs.child B03 ...
        patch(mutant)                 before anything in learnetcd.etcd.raft is imported
        import learnetcd.etcd.raft.rules   the finder below is consulted first
            its source is read, `old` becomes `new`, and *that* is compiled

To import a module, Python tries each finder in `sys.meta_path` in turn. Ours comes first, and
handles only the modules that the mutant edits. The resulting bytecode is not cached, so no later
program can load it by accident.

A mutant edits the source, rather than replacing a function, so that it reads as a small diff.

Only a new process can be patched. A module that is already imported would keep its correct code,
and other modules may hold references into it (`from ... import majority`).

Source: the Python reference, "The import system".
"""

import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import CodeType, ModuleType

from learnetcd.checks.mutation.mutant import Mutant


class PatchingLoader(SourceFileLoader):
    """Reads a module's source and applies the mutant's edits."""

    def __init__(self, fullname: str, path: str, mutant: Mutant) -> None:
        super().__init__(fullname, path)
        self._mutant = mutant

    def get_code(self, fullname: str) -> CodeType:
        """Compile the edited source, bypassing Python's bytecode cache."""
        source = self.get_data(self.path).decode("utf-8")
        for edit in self._mutant.edits:
            if fullname == f"learnetcd.{edit.module}":
                source = edit.apply(source)
        code: CodeType = compile(source, self.path, "exec", dont_inherit=True)
        return code


class PatchingFinder:
    """Finds the modules that a mutant changes."""

    def __init__(self, mutant: Mutant) -> None:
        self._mutant = mutant

    def find_spec(
        self, fullname: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Find the module as usual, but have it loaded by our loader."""
        if fullname not in self._mutant.modules:
            return None
        spec = PathFinder.find_spec(fullname, path, target)
        assert spec is not None, f"there is no {fullname}"
        assert spec.origin is not None, f"{fullname} has no source"
        spec.loader = PatchingLoader(fullname, spec.origin, self._mutant)
        return spec


def patch(mutant: Mutant) -> None:
    """Make future imports in this process load the mutated modules."""
    already_imported = sorted(mutant.modules & sys.modules.keys())
    assert not already_imported, f"{already_imported} are already imported; patch a new process"
    sys.meta_path.insert(0, PatchingFinder(mutant))
