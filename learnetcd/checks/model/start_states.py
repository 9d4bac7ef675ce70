"""Start states: the states from which the model checker begins.

    nothing yet       three members without a leader               which elections are possible?
    a leader          S1 leads                                     writes, acknowledgements
    a late word       x=1 is committed, and only S1 knows it       what does the next leader know?
    two leaders       S2 leads, S1 does not know it yet            what does the old one still do?
    two histories     S1 and S2 have different entries at 1        which of them stays?
    a leader, on files    the same, on disks that crashes can tear     what does a restart find?

Corrupting the log requires a leader and a write. That alone takes ten decisions, and an exhaustive
search would visit millions of states before getting there. A *staged* search first runs a scene's
commands and explores exhaustively from the result. Its findings are still complete runs from the
initial state.

Left out: other cluster sizes for `two histories`, whose commands name specific members.

Source: staged search, Michael and others, "Teaching rigorous distributed systems with efficient
model checking" (2019), DSLabs.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from learnetcd.errors import UserError
from learnetcd.etcd.raft.config import SERVER_SETTINGS
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.invariants.checker import InvariantChecker
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.simulator.language.scene_commands import SceneCommand
from learnetcd.stepping.simulator.setup import FILES, V2, Setup
from learnetcd.stepping.simulator.world import World


@dataclass(frozen=True, slots=True)
class StartState:
    """A state from which the search begins."""

    name: str
    setup: Setup
    commands: tuple[SceneCommand, ...]

    def reach(self) -> tuple[World, list[Decision]]:
        """Run the commands that lead to this state. A broken rule may already cause a violation."""
        world = World(self.setup, judge=InvariantChecker())
        decisions: list[Decision] = []
        for command in self.commands:
            try:
                plan = command.plan(world)
            except UserError:
                break  # a broken rule changed the outcome, so search from here
            for decision in plan:
                world.decide(decision)
                decisions.append(decision)
                if world.judge is not None and world.judge.violations:
                    return world, decisions
        return world, decisions


STAGES = {
    "nothing yet": "",
    "a leader": "elect S1",
    "a late word": "elect S1; put S1 x=1; run until S1 committed {first_write}",
    "two leaders": "elect S1; put S1 x=1; settle; cut 1|23; time out S2; run until S2 leads; heal",
    "two histories": "elect S1; cut 1|23; put S1 x=1; time out S2; run until S2 leads; "
    "put S2 x=2; heal",
}
"""The commands that lead to each start state, by name."""


def start_states(setup: Setup) -> list[StartState]:
    """All start states for a cluster of this size."""
    on_files = StartState(
        "a leader, on files", replace(setup, disks=FILES), parse_commands(["elect S1"])
    )
    # The index of the first write, which follows the leader's no-op if there is one.
    first_write = 2 if setup.config(setup.members[0]).empty_entry else 1
    starts = []
    for name in _stage_names(len(setup.members)):
        commands = STAGES[name].format(first_write=first_write).split("; ")
        starts.append(StartState(name, setup, parse_commands(commands)))
    return [*starts, on_files]


def _stage_names(cluster_size: int) -> list[str]:
    """The stages that work at this size. Their partitions name exactly three members."""
    if cluster_size < 2:
        return ["nothing yet", "a leader"]
    if cluster_size == 3:
        return list(STAGES)
    return [name for name, commands in STAGES.items() if "cut" not in commands]


def server_start_states(setup: Setup) -> list[StartState]:
    """The same start states with a server's settings, and with its no-op and stored commit index.

    CheckQuorum stays off. Time does not pass in a search, so its members would ignore candidates.
    The profile stays the paper's, in which a crash loses no message unless the search drops it.
    """
    setup = setup.with_knobs(
        empty_entry=True, answer_old_terms=False, remember_commit_index=True, **SERVER_SETTINGS
    )
    return [replace(start, name=f"{start.name}, as a server") for start in start_states(setup)]


def scene_start_state(name: str, broken_rules: tuple[str, ...]) -> StartState:
    """The state in which a scene begins."""
    scene = load_scene(name)
    broken = tuple(sorted({*scene.setup.broken_rules, *broken_rules}))
    setup = replace(scene.setup, broken_rules=broken, api=V2)  # the moves use the v2 store
    return StartState(name, setup, scene.start)


def parse_commands(lines: Iterable[str]) -> tuple[SceneCommand, ...]:
    """Parse scene commands."""
    return tuple(scene_commands.parse(line) for line in lines if line)
