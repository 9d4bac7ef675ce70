"""learnetcd: etcd, written to be read.

To read it, start with `tiny/`, a whole etcd in 800 lines of code. To use it, start with `Cluster`.

`docs/architecture.md` lists the folders and their layers, and `docs/tour.md` follows one write
through them.
"""

import os
import sys
from importlib import import_module
from typing import TYPE_CHECKING

from learnetcd import old_names

if TYPE_CHECKING:
    from learnetcd import events
    from learnetcd.cluster.cluster import Cluster
    from learnetcd.cluster.entry import Change, Entry
    from learnetcd.cluster.live import LiveCluster
    from learnetcd.cluster.member import Member
    from learnetcd.cluster.message import Message
    from learnetcd.cluster.request import Request
    from learnetcd.errors import (
        NoSpaceError,
        OutcomeUnknownError,
        RequestError,
        RequestRejectedError,
        TimeLimitError,
        UserError,
    )
    from learnetcd.simulator.log_tables.impossibility import ImpossibleLogsError
    from learnetcd.simulator.log_tables.search import NoHistoryFoundError
    from learnetcd.tiny_cluster.api.cluster import TinyCluster

__all__ = [
    "Change",
    "Cluster",
    "Entry",
    "ImpossibleLogsError",
    "LiveCluster",
    "Member",
    "Message",
    "NoHistoryFoundError",
    "NoSpaceError",
    "OutcomeUnknownError",
    "Request",
    "RequestError",
    "RequestRejectedError",
    "TimeLimitError",
    "TinyCluster",
    "UserError",
    "events",
]

_MODULES = {
    "Change": "cluster.entry",
    "Cluster": "cluster.cluster",
    "Entry": "cluster.entry",
    "LiveCluster": "cluster.live",
    "ImpossibleLogsError": "simulator.log_tables.impossibility",
    "Member": "cluster.member",
    "Message": "cluster.message",
    "NoHistoryFoundError": "simulator.log_tables.search",
    "NoSpaceError": "errors",
    "OutcomeUnknownError": "errors",
    "Request": "cluster.request",
    "RequestError": "errors",
    "RequestRejectedError": "errors",
    "TimeLimitError": "errors",
    "TinyCluster": "tiny_cluster.api.cluster",
    "UserError": "errors",
}
"""Where each class is defined. Every command imports this package, so they load on first use."""

__version__ = "0.8.0"

old_names.install()

if os.environ.get("LEARNETCD_COMPILED") == "1":  # opts in to the native build of the core
    from learnetcd import compiled

    compiled.enable()


def __getattr__(name: str) -> object:
    """Load a public name, or a module by its old name, such as `learnetcd.raft`."""
    if name == "events":
        return import_module("learnetcd.events")
    if (name, sys.platform) == ("TinyCluster", "emscripten"):  # so that `import *` still works
        return _reject_tiny_cluster
    if name in _MODULES:
        return getattr(import_module(f"learnetcd.{_MODULES[name]}"), name)
    return old_names.module_of(name)


def _reject_tiny_cluster(*_: object, **__: object) -> None:
    from learnetcd.errors import UserError

    raise UserError("TinyCluster needs trio, which cannot run in a browser. Use `learnetcd lab`.")


def __dir__() -> list[str]:
    return sorted({*globals(), *__all__})
