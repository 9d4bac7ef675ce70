"""Measures whether the TUI keeps up with a held key: in each edition, and late in a long run.

    figures()    three members, 120x40    for `learnetcd bench`

Each figure is a ratio of CPU times. A press includes the step, the picture and its drawing.
"""

import asyncio
from collections.abc import Callable, Iterable, Iterator
from itertools import repeat, takewhile
from pathlib import Path
from statistics import mean, median
from time import process_time
from typing import Any

from learnetcd.checks.bench.figure import Figure, ratio_figure
from learnetcd.checks.bench.tiny import learners_copy
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.tiny_stepper.frontends.uses.run import UseRun
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import TinyRun, open_run
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.app.stage_app import StageApp
from learnetcd_tui.app.use_application import UseApplication
from learnetcd_tui.fake_terminal import TimingDriver
from learnetcd_tui.measure import SIZE, new_application, time_first_frame
from learnetcd_tui.tiny import LATENCY_MS, SEEDS

EARLY = 40
"""After this many presses, the election is over."""
LATE = 800
PRESSES = 25
FIRST_PRESSES = 20
"""The election, its no-op, and some idle steps."""
ROUNDS = 5
REVISIONS = 500
WRITES = 5
BATCH = 10
"""How many of the earlier writes are sent at once."""


def figures(late: int = LATE, revisions: int = REVISIONS) -> Iterator[Figure]:
    """Compare the tiny edition with the full one, v3 with v2, and a long run with a new one."""
    # The editions take turns, so that a busy moment of the machine does not distort the ratio.
    builds = _tiny_application, _full_application
    rounds = [[time_first_presses(build) for build in builds] for _ in range(ROUNDS)]
    tiny_s, full_s = map(min, zip(*rounds, strict=True))
    name = f"The first {FIRST_PRESSES} presses, tiny edition to full"
    yield ratio_figure(name, tiny_s, full_s, goal=1.3)
    lock_s = min(time_lock_presses() for _ in range(ROUNDS))
    yield ratio_figure("... in the scenario lock", lock_s, full_s, goal=2)
    v2_s = time_write_step(v3=False)
    yield ratio_figure("A step of a write, v3 to v2", time_write_step(v3=True), v2_s, goal=1.5)
    late_s = time_write_step(v3=True, revisions=revisions)
    yield ratio_figure(f"... after {revisions} revisions", late_s, v2_s, goal=1.5)
    full_s = time_press(_full_application, EARLY)
    tiny_s = time_press(_tiny_application, EARLY)
    yield ratio_figure("An idle step, tiny edition to full", tiny_s, full_s, goal=2)
    with learners_copy() as copy:
        edited_s = time_press(lambda: _tiny_application(copy), EARLY)
    yield ratio_figure("... on a learner's copy", edited_s, full_s, goal=2)
    for name, build, early_s in (
        ("full", _full_application, full_s),
        ("tiny", _tiny_application, tiny_s),
    ):
        late_s = time_press(build, late)
        yield ratio_figure(
            f"Step {late} to step {EARLY}, {name} edition", late_s, early_s, goal=1.5
        )
    tiny_ms, full_ms = time_first_frame(), time_first_frame("--full")
    yield ratio_figure(
        "The first frame, tiny edition to full", tiny_ms / 1000, full_ms / 1000, goal=1
    )


def time_press(build: Callable[[], StageApp[Any]], earlier_presses: int) -> float:
    """Return the median CPU time of a press of →, after some presses that are not drawn."""
    application = build()
    for _ in range(earlier_presses):
        application.player.next()
    return median(asyncio.run(_time_keys(application, repeat("right", PRESSES))))


def time_first_presses(build: Callable[[], StageApp[Any]]) -> float:
    """Return the mean CPU time of a new cluster's first presses."""
    return mean(asyncio.run(_time_keys(build(), repeat("right", FIRST_PRESSES))))


def time_lock_presses() -> float:
    """Return the mean CPU time of the first presses of `--scenario lock`, up to its verdict."""
    run = UseRun("lock")
    keys = takewhile(lambda _: not run.step.verdict, repeat("right", FIRST_PRESSES))
    return mean(asyncio.run(_time_keys(UseApplication(run, "", (), animates=False), keys)))


def time_write_step(*, v3: bool, revisions: int = 0) -> float:
    """Return the mean CPU time of a single step of some writes, after earlier writes."""
    run = open_run(None, SEEDS[3], latency_ms=LATENCY_MS, v3=v3)
    _settle(run)
    for number in range(revisions):
        _send_write(run, number)
        if (number + 1) % BATCH == 0:
            _settle(run)
    _settle(run)

    def keys() -> Iterator[str]:
        for number in range(WRITES):
            _send_write(run, number)
            while not run.moment.is_quiet:
                yield "full_stop"

    return mean(asyncio.run(_time_keys(RunApplication(run, animates=False), keys())))


def _send_write(run: TinyRun, number: int) -> None:
    leader = run.moment.id_of(run.moment.leader)
    write = next(one for one in run.actions() if (one.verb, one.member) == ("put", leader))
    write.perform(f"key{number % 10}={number}")


def _settle(run: TinyRun) -> None:
    while not (run.moment.leader and run.moment.is_quiet):
        run.perform(Command("next"))


async def _time_keys(application: StageApp[Any], keys: Iterable[str]) -> list[float]:
    application.driver_class = TimingDriver
    times = []
    async with application.run_test(size=SIZE, headless=False) as pilot:
        for key in keys:
            await pilot.pause()
            began = process_time()
            application.action_press(key)
            await application.type_ahead.wait_until_handled()
            await pilot.pause()
            times.append(process_time() - began)
    return times


def _full_application() -> StageApp[Any]:
    return new_application(Session(new_cluster()))


def _tiny_application(folder: Path | None = None) -> StageApp[Any]:
    return RunApplication(open_run(folder, SEEDS[3], latency_ms=LATENCY_MS), animates=False)
