"""Statistics: success and failure counts for each store operation.

    GET /v2/stats/store      {"getsSuccess":7,"getsFail":2,"setsSuccess":3, ... "watchers":1}

Each member has its own counters, which start at zero when its data directory is created. They are
included in snapshots, so they survive a restart. Because a local read is counted only by the member
that serves it, the counters differ between members and are excluded from digests.

The counters are not always accurate. etcd 3.4 counts some failures as successes, because the
function returns before the error is recorded. In addition, a create that finds a file where it
needs a directory is also counted as a failed set. We reproduce these quirks so that our snapshots
match etcd's, and this module lists them.

Source: etcd 2.3 store/stats.go; the deferred counting in store/store.go.
"""

from learnetcd.etcd.store_v2.errors import (
    COMPARE_FAILED,
    NOT_A_DIRECTORY,
    NOT_A_FILE,
    ROOT_READ_ONLY,
    EtcdError,
)
from learnetcd.etcd.store_v2.event import Action

PREFIXES: dict[Action, str] = {
    "get": "gets",
    "set": "sets",
    "delete": "delete",
    "update": "update",
    "create": "create",
    "compareAndSwap": "compareAndSwap",
    "compareAndDelete": "compareAndDelete",
}
"""The prefix of each action's counter names, which end in `Success` or `Fail`."""

EXPIRED = "expireCount"
WATCHERS = "watchers"

SUCCESS_COUNTERS: dict[Action, str] = {
    action: f"{prefix}Success" for action, prefix in PREFIXES.items()
}
SUCCESS_COUNTERS["expire"] = EXPIRED
"""The success counter for each action."""

COUNTER_NAMES = (
    *(f"{prefix}{end}" for prefix in PREFIXES.values() for end in ("Success", "Fail")),
    EXPIRED,
    WATCHERS,
)
"""All counters, in etcd's order."""

COUNTED_AS_SUCCESS: set[tuple[Action, int]] = {
    ("update", ROOT_READ_ONLY),
    ("update", NOT_A_FILE),
    ("compareAndSwap", ROOT_READ_ONLY),
    ("delete", ROOT_READ_ONLY),
    ("compareAndDelete", NOT_A_FILE),
    ("compareAndDelete", COMPARE_FAILED),
}
"""Failures that etcd counts as successes."""


class Statistics:
    """The counters, keyed by etcd's names for them."""

    __slots__ = ("counters",)

    def __init__(self) -> None:
        self.counters = dict.fromkeys(COUNTER_NAMES, 0)

    def record_success(self, action: Action) -> None:
        """Count a successful operation."""
        self.counters[SUCCESS_COUNTERS[action]] += 1

    def record_failure(self, action: Action, error: EtcdError) -> None:
        """Count a failed operation the way etcd does."""
        if (action, error.code) in COUNTED_AS_SUCCESS:
            self.record_success(action)
            return
        self.counters[f"{PREFIXES[action]}Fail"] += 1
        if action == "create" and error.code == NOT_A_DIRECTORY:
            self.counters["setsFail"] += 1

    def fork(self) -> Statistics:
        """Return an independent copy."""
        copy = Statistics.__new__(Statistics)
        copy.counters = self.counters.copy()
        return copy
