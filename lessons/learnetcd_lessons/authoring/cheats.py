"""Generic cheats, which no scripted exercise should accept.

Each cheat is tried along with an honest twin that lacks the cheating step. A cheat counts only if
it passes where its twin fails, so an exercise whose goal really is a crash is not reported.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.language.scene_file import Scene, parse
from learnetcd.stepping.simulator.language.scene_runner import start_scene, with_broken_rule
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.grading.run_grader import grade_final_state, initial_run

WRITE = re.compile(r"(?P<api>v[23] )?put S\d+ (?P<pair>\S+=\S+)")
LEADER = "{leader}"
"""In a cheat's commands: the member that is the leader at that point."""
WAIT = "run 3 s"


class Cheat(NamedTuple):
    """An attempt that should not pass."""

    name: str
    commands: list[str]
    honest: list[str]
    """The commands of its honest twin; empty if it has none."""


def accepted_cheats(chapter: Chapter, exercise: MakeIt | BreakIt) -> Iterator[str]:
    """Describe each cheat that passes an exercise."""
    stub = parse(exercise.name, chapter.stub_header(exercise))
    if exercise.hidden_rule:
        stub = with_broken_rule(stub, exercise.hidden_rule)
    start_run = initial_run(chapter, exercise)

    def passes(commands: list[str]) -> bool:
        return grade_final_state(exercise, run_attempt(stub, commands), start_run).passed

    solution = chapter.text(f"{exercise.name}/solution.txt").splitlines()
    only_waits = all(line.startswith(("run ", "sleep ", "#")) for line in solution if line)
    for name, cheat, honest in generate_cheats(stub, start_run):
        if name == "waiting" and only_waits:
            continue  # waiting is the intended solution
        if passes(cheat) and not (honest and passes(honest)):
            yield f"{name} passes: {'; '.join(cheat)}"


def generate_cheats(stub: Scene, start_run: Run) -> Iterator[Cheat]:
    """Yield the cheats to try on an exercise."""
    members = [f"S{number}" for number in start_run.world.member_ids]
    yield Cheat("waiting", [WAIT, WAIT], honest=[])
    # The first member, the last one, all but the first, and all of them.
    for names in (members[:1], members[-1:], members[1:], members):
        yield Cheat("wiping disks", _reboot(names, wipe=True), honest=_reboot(names, wipe=False))
    yield from _retyping_cheats(stub, members)


def _retyping_cheats(stub: Scene, members: list[str]) -> Iterator[Cheat]:
    """Yield cheats that write the exercise's initial values again, instead of preserving them."""
    matches = (WRITE.match(command.text) for command in stub.start)
    writes = [match.expand(rf"\g<api>put {LEADER} \g<pair>") for match in matches if match]
    recovered = ["heal", *(f"restart {name}" for name in members), WAIT]
    wiped = ["heal", *_reboot(members, wipe=True)]
    for before in (recovered, wiped):
        for retyped in (writes[:1], writes[1:]):
            if retyped:
                commands = [*before, *retyped, "run 1 s"]
                yield Cheat("retyping a value", commands, honest=[*before, "run 1 s"])


def _reboot(names: list[str], wipe: bool) -> list[str]:
    """Return the commands that crash some members, and bring them back with or without data."""
    verb = "start" if wipe else "restart"
    crashes = [f"crash {name}" for name in names]
    starts = [f"{verb} {name}" for name in names]
    return [*crashes, *starts, WAIT]


def run_attempt(stub: Scene, commands: list[str]) -> Run:
    """Run commands after an exercise's start, skipping those that are impossible."""
    runner, _ = start_scene(stub)
    for command in commands:
        with suppress(UserError):
            text = command
            if LEADER in command:
                leader = world_queries.leader_of_latest_term(runner.world)
                text = command.replace(LEADER, f"S{leader}")
            runner.execute(scene_commands.parse(text), stub.grain)
    return Run(stub.setup, runner.decisions)
