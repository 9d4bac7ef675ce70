"""Exchanges: what a client asked and what it was told, in the same terms for every API."""

from collections.abc import Collection, Iterator
from typing import Literal, NamedTuple

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.store.versions import Keys, Version


class Comparison(NamedTuple):
    """A transaction's condition."""

    keys: Keys
    field: str
    """`value`, `version`, `create_revision`, `mod_revision` or `lease`."""
    relation: str
    """`=`, `!=`, `<` or `>`."""
    operand: str
    """As it is shown."""

    @property
    def tests_absence(self) -> bool:
        """Whether it holds only for a missing key, whose version and revisions are 0."""
        return self.field not in ("value", "lease") and (self.relation, self.operand) == ("=", "0")


class Transaction(NamedTuple):
    """Its conditions, and the operations of each branch in words."""

    compares: tuple[Comparison, ...]
    success: tuple[str, ...]
    failure: tuple[str, ...]
    has_succeeded: bool | None = None
    """None without a response."""


class LeaseFacts(NamedTuple):
    """What an exchange has to do with leases. Each number is an ID, or 0."""

    confirmed: int = 0
    """The response has granted or renewed it."""
    ended: int = 0
    """The response says that it has ended."""
    revoked: int = 0
    """The request revokes it."""
    attached: tuple[int, ...] = ()
    """The request puts keys under these."""


@fast_dataclass(frozen=True, slots=True)
class Exchange:
    """One request and everything that its client has received for it."""

    id: int
    member: int
    outcome: str
    """`pending`, `done`, `refused` or `unknown`; for a watch also `watching`, `ended` or `told`."""
    kind: Literal["read", "write", "transaction", "watch", "other"]
    text: str
    """The request: `put x=1`."""
    keys: Keys | None = None
    """What a read, a watch or a v2 write covers."""
    seen: tuple[Version, ...] = ()
    """What was read, or the latest events of a watch."""
    written: tuple[Version, ...] = ()
    listed: tuple[tuple[Keys, frozenset[bytes]], ...] = ()
    """The ranges that it has listed or deleted completely, each with the keys that remain."""
    revision: int = 0
    """The revision of the responding member."""
    requested_revision: int = 0
    """The revision to read at or to watch from; 0 for the present."""
    error: str = ""
    is_compacted: bool = False
    """Whether the requested revision was gone."""
    is_local: bool = False
    """Whether it is a read that asks no other member."""
    is_v2: bool = False
    transaction: Transaction | None = None
    conditions: tuple[str, ...] = ()
    """Those of a v2 write, in words."""
    deleted: int | None = None
    """How many keys a plain delete has removed."""
    compacts_at: int | None = None
    leases: LeaseFacts = LeaseFacts()
    must_be_new: bool = False
    """Whether a v2 write requires its key to be missing."""
    deletes: tuple[bytes, ...] = ()
    """The keys that it asks to delete, in either branch."""
    queues: tuple[bytes, ...] = ()
    """The directories that it treats as the queue of a lock, in which the oldest key wins."""
    is_new: bool = False
    """Whether it was sent or answered in this beat."""
    new_events: tuple[Version, ...] = ()
    """What a watch has received in this beat."""
    is_blocked: bool = False
    """Whether it is open, but its client cannot receive anything from its member."""

    @property
    def is_done(self) -> bool:
        """Whether the request was executed."""
        return self.outcome == "done"

    @property
    def is_watching(self) -> bool:
        """Whether it is a watch that waits for further events."""
        return self.outcome == "watching"

    @property
    def is_open(self) -> bool:
        """Whether the client still waits for the response, or for further events."""
        return self.outcome in ("pending", "watching")

    @property
    def failed_compares(self) -> tuple[Comparison, ...]:
        """The conditions of a transaction that has taken its else branch."""
        txn = self.transaction
        return txn.compares if txn and txn.has_succeeded is False else ()

    @property
    def first_watched_revision(self) -> int:
        """The first revision that a watch covers."""
        return self.requested_revision or self.revision + 1

    def has_created(self, key: bytes) -> bool:
        """Whether it has written a key on the condition that the key was missing."""
        txn = self.transaction
        compares = txn.compares if txn and txn.has_succeeded else ()
        return self.must_be_new or any(
            one.tests_absence and one.keys.low == key for one in compares
        )

    def absent_keys(self, keys: Collection[bytes]) -> Iterator[bytes]:
        """Those of the keys that a complete listing left out, or that a delete covered."""
        for covered, remaining in self.listed:
            yield from (key for key in keys if key in covered and key not in remaining)
