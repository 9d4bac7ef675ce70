"""learnetcd: etcd, written to be read.

| folder | holds |
|---|---|
| `tiny/` | the tiny edition: a whole etcd in 800 lines of code; start here |
| `core/` | the textbook: what one member is, as pure functions (Raft, the store, the member) |
| `etcd/` | etcd's own files, peer protocol and HTTP interface, as values |
| `server/` | sockets, clock, TLS, proxy, discovery: a member for real |
| `simulator/` | a whole cluster in which nothing happens unless it is decided; its invariants |
| `session/` | the one model behind all views: going back, asking why, pictures |
| `verification/` | model checker, random runs, mutants, crash points, real processes killed |
| `client/`, `recipes/`, `ctl/`, `widgets/` | what users import and type |
| `cli/` | the command line, one page a command |

`docs/architecture.md` shows the layers and gives a reading order.
"""

import os
from types import ModuleType

from learnetcd import old_names

__version__ = "0.2.0"

old_names.install()

if os.environ.get("LEARNETCD_COMPILED") == "1":
    from learnetcd import compiled

    compiled.use()


def __getattr__(name: str) -> ModuleType:
    """`import learnetcd.session.session; learnetcd.raft`, as it was possible before pages moved."""
    return old_names.module_of(name)
