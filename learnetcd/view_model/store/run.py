"""A store and its clients at the end of one beat, as an edition describes them."""

from abc import ABC, abstractmethod
from collections.abc import Mapping
from dataclasses import dataclass

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.model.board import CountdownRing
from learnetcd.view_model.store.exchanges import Exchange
from learnetcd.view_model.store.versions import Version, Versions


@fast_dataclass(frozen=True, slots=True)
class StoreClient:
    """A client of the store and its recent requests, which the picture shows on one card."""

    name: str
    exchanges: tuple[Exchange, ...]
    """In the order in which they were answered, or else sent."""
    is_named: bool
    is_program: bool = False
    fault: str = ""
    """A program's, such as `paused`."""

    @property
    def row_id(self) -> str:
        """The ID of its row."""
        return f"client {self.name}"

    @property
    def watch(self) -> Exchange | None:
        """The latest watch, unless it has ended and the client has moved on."""
        for exchange in reversed(self.exchanges):
            is_current = exchange.is_watching or exchange is self.exchanges[-1]
            if exchange.kind == "watch" and exchange.outcome != "pending" and is_current:
                return exchange
        return None


@dataclass(frozen=True)
class StoreRun(ABC):
    """What is drawn. A subclass answers the questions that only its edition can."""

    store: Versions
    exchanges: tuple[Exchange, ...]
    """Also those of the background, which get no card."""
    clients: tuple[StoreClient, ...]
    revisions: Mapping[int, int]
    """How far the store of each running member has come."""
    cut_off: int
    """A member that a partition keeps from the others' changes, or 0."""

    @abstractmethod
    def countdown(self, lease: int, ttl_s: int) -> CountdownRing:
        """The time left on an existing lease, which only the leader's clock decides."""

    @abstractmethod
    def had_lease(self, lease: int) -> bool:
        """Whether a lease existed at the start of the beat."""

    def has_expired(self, tombstone: Version, previous: Version | None) -> bool:
        """Whether a key was deleted because its time ran out, and not by a client."""
        if previous is None or not previous.lease:
            return tombstone.is_expiry
        if self.store.lease(previous.lease):
            return False
        for exchange in self.exchanges:
            has_revoked = exchange.leases.revoked == previous.lease and not exchange.error
            has_deleted = exchange.kind == "write" and exchange.revision == tombstone.revision
            if has_revoked or has_deleted or tombstone in exchange.written:
                return False
        return True

    def before_restore(self) -> Versions | None:
        """The store as it was, if a restore from a backup has undone changes for good."""
        return None

    def surprising_writes(self, _client: StoreClient, /) -> Mapping[int, str]:
        """A label for each write that did not go as a program believes, by its revision."""
        return {}
