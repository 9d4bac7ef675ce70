"""Engine 1: how simulated clusters behaved up to 0.17.0, bugs included.

A recording or a share code without an `engine` line was made by it, and a scene can ask for it.
`Setup` imports this package for such a run only. The import replaces some small functions of the
core and the simulator by ones that act as before in such a run, and are unchanged in any other.

To fix a bug that changes a replay, fix the core, increase `ENGINE`, and keep the old behavior in
the same way. Callers must reach a replaced function through its module, not import it by name.

Modules, in reading order: `settings`, `replacing`, `members`, `servers`, `disks`.
"""

from learnetcd.old_files.engine_1 import disks, members, servers
from learnetcd.old_files.engine_1.settings import profile, with_corrections, with_profile

__all__ = ["disks", "members", "profile", "servers", "with_corrections", "with_profile"]
