"""Old names, which keep programs that were written for an earlier release working.

    from learnetcd.raft import Raft, TWINS         learnetcd.etcd.raft, and its BROKEN_RULES
    from learnetcd.own import Voter                learnetcd.student_code

The rest of the source uses only current names (`tests/test_old_names.py`), so readers can skip this
package.

`moved.py` and `renamed.py` are the tables. The finder resolves an old path to the current module
object, so there is never a second copy of a class, and adds a module's aliases when it is imported.
Type checkers find old paths through generated stubs (`packaging/old_path_stubs.py`).

Modules, in reading order: `moved`, `renamed`, `finder`, `aliases`, `command_line`, `scenes`,
`hosts`.
The subpackage `figures` has the figures that only such programs still draw.

A new package must not take the name of a moved module, or its path would be resolved forever.

Python 3.11 can deadlock when several threads import old paths for the first time at once. Import
first, then start threads.
"""

import sys
from importlib import import_module
from types import ModuleType

from learnetcd.old_names.finder import OldNameFinder
from learnetcd.old_names.moved import new_path


def install() -> None:
    """Put the finder first, since an upgrade may leave empty folders with the old names."""
    sys.meta_path.insert(0, OldNameFinder())


def module_of(name: str) -> ModuleType:
    """Resolve an attribute such as `learnetcd.raft` that was never imported explicitly."""
    if new_path(name) == name:
        package, _, attribute = f"learnetcd.{name}".rpartition(".")
        raise AttributeError(f"module {package!r} has no attribute {attribute!r}")
    return import_module(f"learnetcd.{name}")
