"""Generic cheats, which no scripted exercise should accept.

Each cheat is tried along with an honest twin that lacks the cheating step. A cheat counts only if
it passes where its twin fails, so an exercise whose goal really is a crash is not reported.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress

from learnetcd.errors import UserError
from learnetcd.simulator import world_queries
from learnetcd.simulator.language import scene_commands
from learnetcd.simulator.language.scene_file import Scene, parse
from learnetcd.simulator.language.scene_runner import start_scene, with_broken_rule
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.grading.run_grader import grade_final_state, initial_run

WRITE = re.compile(r"(v[23] )?put S\d+ (\S+=\S+)")
LEADER = "{leader}"
"""In a cheat's commands: the member that is the leader at that point."""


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


def generate_cheats(stub: Scene, start_run: Run) -> Iterator[tuple[str, list[str], list[str]]]:
    """Yield each cheat's name, its commands and those of its honest twin, if it has one."""
    members = [f"S{number}" for number in start_run.world.member_ids]
    matches = (WRITE.match(command.text) for command in stub.start)
    retype = [f"{match[1] or ''}put {LEADER} {match[2]}" for match in matches if match]
    wait = ["run 3 s"]

    def revival_commands(verb: str, names: list[str]) -> list[str]:
        crashes = [f"crash {name}" for name in names]
        return [*crashes, *(f"{verb} {name}" for name in names), *wait]

    yield "waiting", wait * 2, []
    for names in (members[:1], members[-1:], members[1:], members):
        yield "wiping disks", revival_commands("start", names), revival_commands("restart", names)
    if retype:
        recovered = ["heal", *(f"restart {name}" for name in members), *wait]
        for before in (recovered, ["heal", *revival_commands("start", members)]):
            for writes in (retype[:1], retype[1:])[: len(retype)]:
                yield "retyping a value", [*before, *writes, "run 1 s"], [*before, "run 1 s"]


def run_attempt(stub: Scene, commands: list[str]) -> Run:
    """Run commands after an exercise's start, skipping those that are impossible."""
    runner, _ = start_scene(stub)
    for command in commands:
        with suppress(UserError):
            leader = world_queries.leader_of_latest_term(runner.world) if LEADER in command else 0
            runner.execute(scene_commands.parse(command.replace(LEADER, f"S{leader}")), stub.grain)
    return Run(stub.setup, runner.decisions)
