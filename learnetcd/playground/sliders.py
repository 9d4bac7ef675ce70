"""The playground's sliders, and the clusters that they make.

The sliders have no state of their own. Two of them are part of a run's setup, and the others are
ordinary decisions, so a share code holds them all.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import permutations

from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError, unknown_name_error
from learnetcd.session.run_tree import Origin, start_history
from learnetcd.session.session import Session
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Crash, Cut, Decision, Delay, SetWeather, SlowDisk
from learnetcd.simulator.language.storyboard import Storyboard
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.share import read_code
from learnetcd.simulator.timeline import Timeline
from learnetcd.simulator.world import World
from learnetcd.text import count

DISTANT_MEMBER = 1
"""It is also the first leader, so that its distance shows at once."""
TICK_MS = 100


@dataclass(frozen=True, slots=True)
class Slider:
    """One slider. Its name is a field of `Settings`."""

    name: str
    label: str
    unit: str
    values: tuple[int, ...]
    caption: str
    """What the stage says after it has been moved; `{}` is the value."""


SLIDERS = (
    Slider("fsync_ms", "fsync time", "ms", (1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000),
           "Every fsync now takes {} ms."),
    Slider("latency_ms", "Network latency", "ms", (1, 2, 5, 10, 20, 50, 100, 200, 400),
           "A message between nearby members now takes {} ms."),
    Slider("distance_ms", "Extra latency to S1", "ms", (0, 10, 25, 50, 100, 200, 400, 800),
           "Messages to and from S1 now take {} ms longer than the others."),
    Slider("loss_percent", "Message loss", "%", (0, 1, 5, 10, 20, 30, 40, 50, 60, 70),
           "The network now loses {}% of all messages."),
    Slider("election_ms", "Election timeout", "ms", (200, 300, 500, 1000, 2000, 3000, 5000),
           "The cluster starts over, with an election timeout of {} ms."),
    Slider("members", "Members", "", (1, 2, 3, 4, 5, 6, 7),
           "The cluster starts over, with {}."),
)  # fmt: skip


@dataclass(frozen=True, slots=True)
class Settings:
    """The positions of the sliders."""

    fsync_ms: int = 2
    latency_ms: int = 5
    """One way."""
    distance_ms: int = 0
    loss_percent: int = 0
    election_ms: int = 1000
    members: int = 3

    @staticmethod
    def of(world: World) -> Settings:
        """Read the settings that are in effect."""
        first, latency_ms = world.member_ids[0], world.network.delay((2, 3))[1]
        return Settings(
            fsync_ms=world.machine(first).disk_ms[1],
            latency_ms=latency_ms,
            distance_ms=max(0, world.network.delay((DISTANT_MEMBER, 2))[1] - latency_ms),
            loss_percent=world.network.fault_rates[0] // 10,
            election_ms=world.config(first).election_ticks * world.config(first).tick_ms,
            members=len(world.setup.members),
        )

    def decisions(self, members: tuple[int, ...]) -> list[Decision]:
        """The decisions that give a running cluster these disks and this network."""
        decisions: list[Decision] = [
            SlowDisk(member, self.fsync_ms, self.fsync_ms) for member in members
        ]
        for link in permutations(sorted({*members, 1, 2, 3}), 2):  # `of` reads those three
            latency_ms = self.latency_ms + self.distance_ms * (DISTANT_MEMBER in link)
            decisions.append(Delay(*link, latency_ms, latency_ms))
        return [*decisions, SetWeather(10 * self.loss_percent, 0, 0)]


DEFAULTS = Settings()


def open_cluster(
    settings: Settings = DEFAULTS, caption: str = "", faults: Sequence[Decision] = ()
) -> Session:
    """Open a cluster that elected S1 before it got these disks, this network and these faults."""
    setup = Setup(
        members=tuple(range(1, settings.members + 1)),
        profile="etcd-3.5",
        knobs=(("election_ticks", settings.election_ms // TICK_MS), ("step_down_on_removal", True)),
        network_ms=(DEFAULTS.latency_ms, DEFAULTS.latency_ms),
    )
    session = Session(start_history(setup.interactive(), Origin()))
    for command in (f"elect S{DISTANT_MEMBER}", "settle"):
        session.act(command)
    session.execute([*faults, *settings.decisions(setup.members)])
    _open_stage_at(session, session.view().step, caption)
    return session


def open_shared_cluster(code: str) -> Session:
    """Open a share code at its end. Its stage begins where a slider was last moved."""
    session = Session.of(read_code(code))
    decisions = enumerate(session.history.timeline.decisions(), 1)
    steps = [step for step, decision in decisions if isinstance(decision, SetWeather)]
    _open_stage_at(session, max(steps, default=0), "")
    return session


def move_slider(session: Session, name: str, value: int) -> Session:
    """Change a setting. The result is a new session if the setting is part of the setup."""
    sliders = {slider.name: slider for slider in SLIDERS}
    if name not in sliders:
        raise unknown_name_error("slider", name, sliders)
    slider, world = sliders[name], session.history.timeline.world
    if value not in slider.values:
        allowed = ", ".join(map(str, slider.values))
        raise UserError(f"{slider.label} must be one of {allowed}, not {value}.")
    settings, caption = replace(Settings.of(world), **{name: value}), slider.caption.format(value)
    if name == "members":
        return open_cluster(settings, slider.caption.format(count(value, "member")))
    if name == "election_ms":
        return open_cluster(settings, caption, _faults_of(world))
    session.execute(settings.decisions(world.member_ids))
    _open_stage_at(session, session.view().step, caption)
    return session


def _faults_of(world: World) -> list[Decision]:
    """The crashes and cuts that put a new cluster of the same size in the same trouble."""
    members = world.setup.members
    crashes: list[Decision] = [Crash(member) for member in members if not world.alive(member)]
    cuts = tuple(sorted(link for link in world.cuts if {*link} <= {*members}))
    return [*crashes, Cut(cuts)] if cuts else crashes


def _open_stage_at(session: Session, step: int, caption: str) -> None:
    """Make the stage begin at a step, so that a slider's decisions get no beats."""
    history = session.history
    history.setup_steps = step
    history.origin = Origin(heading=_title(history.timeline))
    leader = world_queries.leader_of_latest_term(history.timeline.world_at(step))
    invitation = f"{member_name(leader)} leads. Click it to crash it, or type put x 1 below."
    history.storyboard = Storyboard("raft", caption or (invitation if leader else ""))


def _title(timeline: Timeline) -> str:
    """Name only what no command can change, which excludes the number of members."""
    return f"Election timeout: {Settings.of(timeline.world).election_ms / 1000:g} s"
