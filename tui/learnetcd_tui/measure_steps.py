"""Measures whether the TUI keeps up with a held key: in each edition, and late in a long run.

    figures()    three members, 120x40    for `learnetcd bench`

Each figure is a ratio of CPU times. A press includes the step, the picture and its drawing.
"""

from __future__ import annotations

import asyncio
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from time import process_time
from typing import Any

from learnetcd.checks.bench.figure import Figure, ratio_figure
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.tiny_cluster.run import open_run
from learnetcd.stepping.tiny_cluster.sources import FOLDER
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.app.stage_app import StageApp
from learnetcd_tui.fake_terminal import TimingDriver
from learnetcd_tui.measure import SIZE, new_application, time_first_frame
from learnetcd_tui.tiny import LATENCY_MS

EARLY = 40
"""After this many presses, the election is over."""
LATE = 800
PRESSES = 25


def figures(late: int = LATE) -> Iterator[Figure]:
    """Compare the tiny edition with the full one, and a long run with a new one."""
    full_s = time_press(_full_application, EARLY)
    tiny_s = time_press(_tiny_application, EARLY)
    yield ratio_figure("An idle step, tiny edition to full", tiny_s, full_s, goal=2)
    with TemporaryDirectory() as parent:
        copy = _edited_copy(Path(parent))
        edited_s = time_press(lambda: _tiny_application(copy), EARLY)
    yield ratio_figure("... with an edited line", edited_s, full_s, goal=3)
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
    return asyncio.run(_time_press(build(), earlier_presses))


async def _time_press(application: StageApp[Any], earlier_presses: int) -> float:
    application.driver_class = TimingDriver
    times = []
    async with application.run_test(size=SIZE, headless=False) as pilot:
        for _ in range(earlier_presses):
            application.player.next()
        for _ in range(PRESSES):
            await pilot.pause()
            began = process_time()
            application.action_press("right")
            await application.type_ahead.wait_until_handled()
            await pilot.pause()
            times.append(process_time() - began)
    return median(times)


def _full_application() -> StageApp[Any]:
    return new_application(Session(new_cluster()))


def _tiny_application(folder: Path | None = None) -> StageApp[Any]:
    return RunApplication(open_run(folder, latency_ms=LATENCY_MS), animates=False)


def _edited_copy(parent: Path) -> Path:
    """A copy with one more statement, which changes nothing."""
    folder = shutil.copytree(FOLDER, parent / "edited")
    with (folder / "raft.py").open("a", encoding="utf-8") as file:
        file.write("EDITED = True\n")
    return folder
