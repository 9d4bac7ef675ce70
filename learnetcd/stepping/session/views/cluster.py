"""The whole cluster at one step: members, messages in flight, clients, and what can happen next."""

from collections.abc import Callable
from dataclasses import dataclass, field

from learnetcd.stepping.session.views.member import MemberView
from learnetcd.stepping.session.views.pieces import NO_EXCHANGE, ExchangeView, WireView
from learnetcd.stepping.simulator.invariants.titles import title_of
from learnetcd.view_model.labels.label import NO_LABEL, PackedLabel, unpack_label


@dataclass(frozen=True, slots=True)
class PacketView:
    """A message in flight."""

    link: tuple[int, int]
    number: int
    """Its number on its link; link and number identify it."""
    kind: str
    """`append`, `vote request`, ..."""
    text: str
    """`AppendEntries t2 after 3@2 [z=4] commit 2`."""
    fields: tuple[tuple[str, str], ...]
    arrives_in_ms: int
    sent_ms_ago: int
    held: bool
    blocked: bool
    """Its link is cut."""
    copy: bool
    """A duplicate, made by a fault."""
    new: bool
    """Sent in the last step."""
    copy_number: int = 0
    """0 for the message itself, 1 for its first copy, and so on."""
    wire: Callable[[], WireView] = field(default=lambda: WireView("", ()), compare=False)
    """Its bytes, as real members send them."""


@dataclass(frozen=True, slots=True)
class ClientView:
    """A client request and its outcome."""

    id: int
    text: str
    """`put z=4 → S1`."""
    outcome: str
    """"pending", "done", "refused" or "unknown"; of a watcher "watching", "told" or "ended"."""
    result: str
    """The value read, or the reason; for a watcher its last events."""
    truth: str
    """The real outcome, which the client can't see: "committed at 4", "overwritten"."""
    exchange: Callable[[], ExchangeView] = field(default=lambda: NO_EXCHANGE, compare=False)
    """Its request and response over HTTP."""
    packed_label: PackedLabel = field(default=NO_LABEL, repr=False)
    receiver: str = ""
    """The name of the member that it was sent to."""

    @property
    def label(self) -> str:
        """The request alone, as a `Label`."""
        return unpack_label(self.packed_label)


@dataclass(frozen=True, slots=True)
class ProxyView:
    """A proxy in front of the members."""

    url: str
    """Its client URL."""
    endpoints: tuple[str, ...]
    """The members that it would try, in order."""
    avoided: tuple[tuple[str, str], ...]
    """The members that failed recently, each with the failure."""
    under_way: tuple[tuple[str, str], ...]
    """Pending requests, each with the member it was sent to: (`PUT /v2/keys/msg`, `S2`)."""


@dataclass(frozen=True, slots=True)
class Choice:
    """Something that can happen next."""

    text: str
    """`deliver S1→S2 heartbeat (3)`, `S3 election timer in 640 ms`, `S1 disk: sync 1 record`."""
    decision: object
    """The value to pass to `Session.choose`."""
    in_ms: int
    """The time until it is due."""


@dataclass(frozen=True, slots=True)
class InvariantView:
    """One rule that must hold in every state."""

    name: str
    sentence: str
    citation: str
    violation: str
    """What was found at the step `violated_at`; empty while the invariant holds."""
    violated_at: int
    checked: int
    """How often it was checked in this run."""

    @property
    def title(self) -> str:
        """The name for display."""
        return title_of(self.name)


@dataclass(frozen=True, slots=True)
class RuleView:
    """A safety rule that can be switched off."""

    name: str
    sentence: str
    on: bool
    breaks: str
    """The name of the invariant that can be violated while the rule is off."""

    @property
    def breaks_title(self) -> str:
        """That invariant's name for display."""
        return title_of(self.breaks)


@dataclass(frozen=True, slots=True)
class BranchView:
    """One branch of a history. Branches share their steps until they diverge."""

    name: str
    parent: str
    parts_at: int
    """The step after which it differs from its parent."""
    length: int
    current: bool


@dataclass(frozen=True, slots=True)
class ClusterView:
    """The whole cluster at one step."""

    scene: str
    profile: str
    seed: int
    now_ms: int
    step: int
    length: int
    """The number of steps in this branch, including those after the current one."""
    branch: str
    members: tuple[MemberView, ...]
    packets: tuple[PacketView, ...]
    clients: tuple[ClientView, ...]
    cuts: tuple[tuple[int, int], ...]
    """Links that are cut, one way each."""
    walls: str
    """The partition in command syntax (`1|23`), or empty if there is none."""
    broken_rules: tuple[str, ...]
    safe: int
    """The number of invariants that hold."""
    invariants: int
    """The number of invariants that are checked."""
    violated: tuple[str, ...]
    """The stable names of the violated invariants. Display `violated_titles` instead."""
    is_part: bool = False
    """Whether the view covers only members, without messages or partitions. If so, the cluster-wide
    invariants cannot be checked.
    """
    proxy: ProxyView | None = None
    """A proxy that clients can use instead of contacting a member directly."""
    api: str = "v3"
    """The API that keys and clicks use, whose store is shown first."""
    faulty_disks: tuple[str, ...] = ()
    """A few words for each fault of a disk: `S1's disk lies`."""

    @property
    def is_checked(self) -> bool:
        """Whether the invariants are being checked. A restore ends that."""
        return self.invariants > 0 and not self.is_part

    @property
    def violated_titles(self) -> tuple[str, ...]:
        """The violated invariants' names for display."""
        return tuple(map(title_of, self.violated))
