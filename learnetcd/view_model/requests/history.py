"""What the picture needs to know about a run. Time is counted in steps."""

from abc import ABC, abstractmethod
from collections.abc import Collection, Mapping, Sequence

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.key_model import KeyAction, KeyResponse, Present, Value
from learnetcd.view_model.labels import Label, key_label, pair_label
from learnetcd.view_model.model.board import Text

RECENT = 40
"""How many requests, and how many log entries, are examined."""

StoreKey = tuple[bool, str]
"""Whether a key is in the v3 store, and its name. Both stores can have a key of one name."""


@fast_dataclass(frozen=True, slots=True, eq=False, kw_only=True)
class Call:
    """A request for keys, and what became of it."""

    id: int
    member: str
    store_key: StoreKey
    start: float
    answered: float
    """The step in which its client stopped waiting, unless it is pending."""
    outcome: str
    """"pending", "done", "refused" or "unknown"."""
    request: KeyAction | None
    """None if the checker has no model of it."""
    response: KeyResponse | None = None
    applied_at: tuple[int, ...] = ()
    """Its committed log entries: several if the network has duplicated a forwarded write."""
    has_written: bool | None = None
    """Whether it has created a revision, if that is known."""
    is_rejected: bool = False
    """Whether it failed. A read that finds no key has not failed."""
    label: str = ""
    """What to call it if the checker has no model of it."""
    kind: str = ""
    """What its client's card says in place of that: `serializable read`, `conditional put`."""

    @property
    def is_read(self) -> bool:
        """Whether it reads a single key."""
        return self.request is not None and self.request.method.value == "GET"

    @property
    def is_pending(self) -> bool:
        """Whether the client is still waiting."""
        return self.outcome == "pending"

    @property
    def has_unknown_outcome(self) -> bool:
        """Whether it timed out or lost its connection."""
        return self.outcome == "unknown"

    @property
    def is_indeterminate_write(self) -> bool:
        """Whether it may change a key at any time, although its client has stopped waiting."""
        return self.has_unknown_outcome and self.request is not None and not self.is_read

    @property
    def had_no_effect(self) -> bool:
        """Whether it is known to have been applied without changing a key."""
        return bool(self.applied_at) and self.has_written is False

    @property
    def end(self) -> float:
        """When the client stopped waiting."""
        if self.is_pending:
            return float("inf")
        # Half a step gives a length even to a call that is answered at once.
        return max(self.answered, self.start) + 0.5

    @property
    def text(self) -> str:
        """The request, or the result of a read: `put x=1`, `get x`, `got x=1`."""
        _, key = self.store_key
        if self.request is None:
            return self.label
        if self.is_read and self.response:
            return Label("got ", state_text(key, self.response.found), verb="got")
        if self.request.method.value == "PUT":
            return Label("put ", state_text(key, self.request.value), verb="put")
        return Label(f"{self.request.method.value.lower()} ", key_label(key))


class History(ABC):
    """The latest calls of a run, and what its observer knows about them."""

    calls: Sequence[Call]
    total: int
    """How many requests the run remembers."""
    last_id: int
    names: Mapping[int, str]
    """The name of each request's client, if it has one, even before that request is sent."""
    background_until: int = 0
    """Unnamed requests up to this ID only set the scene for the named clients."""
    typed: Collection[int] = ()
    """The IDs of the requests that stay in view."""

    @abstractmethod
    def member_faults(self) -> Mapping[str, str]:
        """What is wrong with each member now, if anything: `cut off, deposed`."""

    @abstractmethod
    def fault_during(self, call: Call) -> str:
        """The same about the member of a call when that ended, if it is still known."""

    @abstractmethod
    def client_notes(self, name: str) -> tuple[Text, ...]:
        """What is wrong with a client now."""

    @abstractmethod
    def is_judged(self, call: Call) -> bool:
        """Whether the checker has a model of all that may change the key of a call."""

    @abstractmethod
    def has_missed_write(self, call: Call) -> bool:
        """Whether a read that the checker cannot judge is known to be stale."""

    @abstractmethod
    def never_commits(self, write: Call) -> bool:
        """Whether the entry of a write conflicts with a committed one."""

    @abstractmethod
    def was_applied_at(self, write: Call, step: float) -> bool:
        """Whether a write had taken effect by an earlier step."""


def state_text(key: str, value: Value | Present) -> str:
    """A key with its value: `x=1`, `no x`."""
    if isinstance(value, Present):
        return key_label(key)
    return Label("no ", key_label(key)) if value is None else pair_label(key, value)
