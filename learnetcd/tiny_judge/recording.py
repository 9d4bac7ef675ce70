"""The requests that a store is judged by. They have no responses: the released code gives those."""

from dataclasses import dataclass, field
from functools import cached_property

from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import Store

# The steps that are not requests.
POLL = "poll the latest watcher"
RESTART = "restore from a snapshot"
HISTORY = "list the history"

SLOW_WATCHER = "slow"
"""The name of a watcher whose client is slow: it is polled only by the step `POLL`."""

type Message = api.Request | api.Watch | api.Cancel | str


@dataclass(frozen=True)
class Command:
    """What the user typed. The records up to the next command follow from it."""

    line: str
    """Empty if the user only waits."""
    purpose: str = ""
    """What it asks for, if the line does not make that plain."""
    output: str = ""
    """What it printed. Only a script records that, because it may be secret."""


@dataclass(frozen=True)
class Record:
    """One request to a store, as from kube-apiserver."""

    request: str
    """The JSON of `v3/api.py`, because each copy of that module has its own classes."""
    watcher: str = ""
    """The name of the watcher that a `Watch` creates, or a `Cancel` removes."""
    actor: str = ""
    """The program for which kube-apiserver sent it. Empty if several could have been the cause."""
    status: int = 0
    """The HTTP status that this program got, if it is known."""
    ticket: int = 0
    """Tells a write from others that differ only in what is not recorded."""

    @cached_property
    def message(self) -> Message:
        """The request, in our classes."""
        message: Message = api.decode(self.request)
        return message


class Incident:
    """Something that happens to the cluster between two requests."""


@dataclass(frozen=True)
class Restore(Incident):
    """A new cluster starts from a backup of the store. It has no watchers."""

    snapshot: str = field(repr=False)


type Item = Command | Record | Incident


@dataclass
class Recording:
    """A store, and what happened to it next. The records of its watchers come first."""

    snapshot: str = field(default_factory=lambda: Store().snapshot(), repr=False)
    """If it is empty, nothing is restored, so a store may have a format of its own."""
    items: list[Item] = field(default_factory=list, repr=False)


def record_of(message: Message, watcher: str = SLOW_WATCHER) -> Record:
    """Wrap a message. A `Watch` replaces any earlier one of the same name."""
    record = Record(api.encode(message), watcher)
    vars(record)["message"] = message  # a malformed request cannot be decoded
    return record


def operations(message: object, succeeded: bool) -> list[api.Operation]:
    """The reads and writes that a step performs, given the outcome of any conditions."""
    if isinstance(message, api.Txn):
        return message.success if succeeded else message.failure
    return [message] if isinstance(message, api.Operation) else []
