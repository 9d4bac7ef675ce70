"""What a picture is given, and what it computes."""

from collections.abc import Callable, Hashable, Mapping

from learnetcd.etcd.member.member import Member
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import Caption
from learnetcd.stepping.stage.reasons.requests import request_reason
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.model.board import (
    Board,
)


@fast_dataclass(frozen=True, slots=True)
class BeatContext:
    """The run at the end of one beat."""

    world: World
    before: World
    """The world at the start of the beat. In the opening beat, it is `world`."""
    steps: tuple[Step, ...]
    """The steps of the beat, with their trace events."""
    earlier: tuple[World, ...]
    """The worlds at the ends of recent beats, oldest first. They still hold what is gone now."""
    client_names: Mapping[int, str]
    """The name of each request's client, by request ID, including requests not yet sent."""
    member: int
    """The member that the scene asks for, as in `picture: disk S2`; otherwise 0."""
    decision_at: Callable[[int], Decision] | None = None
    """The decision of any step up to the world's. Notes leave no trace in a world."""
    background_until: int = 0
    """Unnamed requests up to this ID only set the scene for its named clients."""
    typed_requests: frozenset[int] = frozenset()
    """The IDs of the requests of the typed line that this beat belongs to. They stay in view."""
    typed_since: int = 0
    """The first step of that line; 0 if the beat belongs to none."""
    furthest: Member | None = None
    """The member that has applied the most, even if it has crashed. See `Memory.furthest`."""
    furthest_before: Member | None = None
    """The same at the start of the beat."""
    box: str = ""
    """The one part of a recovery to show, such as `load`; empty for the whole beat."""
    is_lecture: bool = False
    """Whether a class must predict from this picture alone, without a look at any other."""

    def request_caption(self, sentence: str, record: ClientRecord) -> Caption:
        """Give a sentence about a request the reason for that request's state."""
        return Caption(sentence, request_reason(record, self.world, self.steps))


@fast_dataclass(frozen=True, slots=True)
class Picture:
    """One way to show a run."""

    name: str
    """As in a scene's header."""
    draw: Callable[[BeatContext], Board]
    describe: Callable[[BeatContext], Caption | None]
    """Computes a beat's caption and reason. With None, the beat keeps those about Raft."""
    progress: Callable[[World, int], Hashable]
    """A cheap summary of a world, given the member. A computed beat ends when it changes."""
