"""The base class of all trace events, and the tracer that receives them.

A trace event is an observation: it says what happened at a member, with enough detail to describe
it in one sentence. Emitting one never blocks and never changes any state:

    self.trace(VoteGranted(candidate=2, term=5, pre_vote=False))
    # the tracer is called with (member ID, event), and the TUI prints
    # "S3 votes for S2 in term 5."                                   Raft §5.2, §5.4.1

Each event type is an ordinary slotted dataclass (a frozen one takes 3-5 times as long to
construct). Class attributes hold what all events of a type have in common: where our code emits
them, and which part of the paper or of etcd's behavior they illustrate.

Left out: IDs and causes. An event is identified by (member, input number, ordinal), and its cause
is the input being processed. The driver knows both, so events do not need to carry them.
"""

from collections.abc import Callable, Iterable
from typing import ClassVar

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import join_with_and, member_name

Name = Callable[[int], str]
"""Returns the name of the member with an ID."""

Work = tuple[str, ...]
"""Functions and attributes, each by the end of its dotted name: `log.append`, `vote`."""


def join_member_names(members: Iterable[int], name: Name = member_name) -> str:
    """List members as in a sentence: `S1, S2 and S3`."""
    return join_with_and([name(member) for member in members])


@fast_dataclass(slots=True)
class TraceEvent:
    """A record of something that happened during a run."""

    source: ClassVar[str]
    """The code that emits the event, as `module:qualified.name`."""

    work: ClassVar[Work] = ()
    """What the code calls or sets to do what the event reports. The Code tab marks those lines.

    It shows the function that ran the first of these, or else the second, and so on.
    """

    citation: ClassVar[str]
    """The part of the paper, the thesis or etcd's behavior that the event illustrates."""

    landmark: ClassVar[bool] = False
    """True for the few events at which `Session.forward(NEXT_CHANGE)` stops."""

    aside: ClassVar[bool] = False
    """True for minor details, which are the first to be omitted when space is limited."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        """Describe the event in one short sentence. `me` names the member where it happened."""
        raise AssertionError(f"{type(self).__name__} has no sentence")


Tracer = Callable[[int, TraceEvent], None]
"""Called with (member ID, event). A tracer only observes, and must not affect the run."""


def discard(member: int, event: TraceEvent) -> None:
    """Do nothing. This is the tracer for a member that is not being observed."""
