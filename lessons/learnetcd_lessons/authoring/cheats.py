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
from learnetcd.simulator.language import acts
from learnetcd.simulator.language.scene_file import Scene, parse
from learnetcd.simulator.language.scene_runner import begin, with_broken_rule
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.grading.judging import beginning, judge_end

WRITE = re.compile(r"(v3 )?put S\d+ (\S+=\S+)")
LEADER = "{leader}"
"""In a cheat's commands: the member that is the leader at that point."""


def accepted_cheats(chapter: Chapter, exercise: MakeIt | BreakIt) -> Iterator[str]:
    """Describe each cheat that passes an exercise."""
    stub = parse(exercise.name, chapter.stub_head(exercise))
    if exercise.hidden_rule:
        stub = with_broken_rule(stub, exercise.hidden_rule)
    begun = beginning(chapter, exercise)

    def passes(commands: list[str]) -> bool:
        return judge_end(exercise, attempted(stub, commands), begun).passed

    solution = parse(exercise.name, chapter.attempt(exercise, "solution.txt"))
    only_waits = all(act.text.startswith("run ") for act in solution.acts)
    for name, cheat, honest in cheats(stub, begun):
        if name == "waiting" and only_waits:
            continue  # waiting is the intended solution
        if passes(cheat) and not (honest and passes(honest)):
            yield f"{name} passes: {'; '.join(cheat)}"


def cheats(stub: Scene, begun: Run) -> Iterator[tuple[str, list[str], list[str]]]:
    """Yield each cheat's name, its commands and those of its honest twin, if it has one."""
    members = [f"S{number}" for number in begun.world.member_ids]
    found = (WRITE.match(act.text) for act in stub.start)
    retype = [f"{one[1] or ''}put {LEADER} {one[2]}" for one in found if one]
    wait = ["run 3 s"]

    def revive(verb: str, names: list[str]) -> list[str]:
        crashes = [f"crash {name}" for name in names]
        return [*crashes, *(f"{verb} {name}" for name in names), *wait]

    yield "waiting", wait * 2, []
    for names in (members[:1], members[-1:], members[1:], members):
        yield "wiping disks", revive("start", names), revive("restart", names)
    if retype:
        recovered = ["heal", *(f"restart {name}" for name in members), *wait]
        for before in (recovered, ["heal", *revive("start", members)]):
            for writes in (retype[:1], retype[1:])[: len(retype)]:
                yield "retyping a value", [*before, *writes, "run 1 s"], [*before, "run 1 s"]


def attempted(stub: Scene, commands: list[str]) -> Run:
    """Run commands after an exercise's start, skipping those that are impossible."""
    runner, _ = begin(stub)
    for command in commands:
        with suppress(UserError):
            leader = world_queries.leader_of_latest_term(runner.world) if LEADER in command else 0
            runner.do(acts.parse(command.replace(LEADER, f"S{leader}")), stub.grain)
    return Run(stub.setup, runner.decisions)
