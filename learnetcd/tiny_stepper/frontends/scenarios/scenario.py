"""What a scenario consists of. A *scene* is one with captions, for the course or for a lecture.

@scene("What if the vote is split?")
def split(driver: Driver) -> Script:
    '''A split vote leaves a term without a leader.'''
    yield from driver.set_timers(S1=1200, S2=1200, S3=1200)
    driver.say("By bad luck, all three members have the same election timeout.")
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from inspect import getdoc
from typing import TypedDict, Unpack

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.simulator.loading.edit import with_edit
from learnetcd.tiny_stepper.simulator.loading.given_logs import GivenLogs
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.view_model.focus.hidden import Hidden
from learnetcd.view_model.pictures import RAFT


@dataclass(frozen=True)
class Scenario:
    """A fixed sequence of requests and faults."""

    name: str
    summary: str
    """What it does, as in "restart a voter". A scene has the sentence that it demonstrates."""
    script: Callable[[Driver], Script]
    snapshot_count: int | None = None
    max_entries: int | None = None
    size: int = 3
    v3: bool = False
    layers: bool = False
    """Whether it needs whole members, and for what: the v3 API, or the rest of v2."""
    edit: tuple[str, str] | None = None
    """For a naive attempt, which may violate an invariant: some code, and its replacement."""
    is_unsafe: bool = False
    """Whether it breaks an assumption of Raft's, so that even correct code violates one."""
    logs: GivenLogs | None = None
    """What the members' disks have at the start, in a row for each of the `size` members."""
    title: str = ""
    """Only a scene has one."""
    picture: str = RAFT
    member: str = ""
    """The picture of its captions, and the member whose inside or store that shows."""
    hides: tuple[Hidden, ...] = ()
    """What the picture of the cluster leaves out, because the scene is not about it."""

    def configure(self, sources: Sources) -> Sources:
        """The same code, with this scenario's cluster size, logs and limits."""
        limits = replace(sources, snapshot_count=self.snapshot_count, max_entries=self.max_entries)
        if self.edit:
            limits = with_edit(limits, *self.edit, is_scenes=True)
        return replace(limits, size=self.size, logs=self.logs, latency_ms=(0, 0), recording=None)


class Settings(TypedDict, total=False):
    """The fields of `Scenario` that a scene may set."""

    snapshot_count: int
    max_entries: int
    size: int
    v3: bool
    layers: bool
    edit: tuple[str, str]
    is_unsafe: bool
    logs: GivenLogs
    picture: str
    member: str
    hides: tuple[Hidden, ...]


def scene(
    title: str, **settings: Unpack[Settings]
) -> Callable[[Callable[[Driver], Script]], Scenario]:
    """Make a scene of a script, which gives it its name and, in its docstring, its summary."""

    def make_scene(script: Callable[[Driver], Script]) -> Scenario:
        name = script.__name__.replace("_", "-")
        return Scenario(name, getdoc(script) or title, script, title=title, **settings)

    return make_scene
