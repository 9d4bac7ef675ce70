"""Measures the latency that a user notices, both after a key press and at startup.

    figures()    five members, 1,000 entries in each log, 120x40    for `learnetcd bench`

Every key in the key table is pressed as a user would press it, including letters typed into lists,
and there is no warm-up. A measurement ends when the last byte is written to the terminal, so it
covers the action, the new picture, the drawing, and up to 17 ms until Textual's next frame. The CPU
time excludes whatever other programs did in the meantime.

A key may take long if it shows its progress and Esc can cancel it. Its *stall* is therefore the
longest CPU time between two points at which it can be cancelled, which for most keys is all of it.

Left out: the terminal's own rendering time, the connection to it, and `q`, which quits.
"""

import asyncio
import json
import os
import subprocess
import sys
from collections.abc import Mapping, Sequence
from itertools import pairwise
from statistics import median
from time import perf_counter, process_time
from typing import NamedTuple

from textual import events
from textual.pilot import Pilot

from learnetcd.checks.bench.figure import Figure, at_most
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator.timeline import FRAME_INTERVAL
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.keys import key_of_label
from learnetcd_tui.app.application import Application
from learnetcd_tui.fake_terminal import FirstFrameDriver, TimingDriver
from learnetcd_tui.long_work import LongWork

SIZE = (120, 40)
TIMEOUT_S = 300

ENTRIES = 1_000
"""The number of entries in each of the five members' logs."""

PASTED_LINES = (30, 300)

HELD_KEYS = 60
"""A key that is held for two seconds repeats this often."""

SCRIPT = """
right left right n N , . . , , e m z y z down up escape 2 K . U z z tab shift+tab tab p
2 T up L L D X enter , home end [ [ ] , , z z + - space space
P x = 1 enter G x enter C 1 | 2 3 enter H Z p a u s e enter t t
S c u t backspace down pagedown end escape O v o t e escape F down escape B down enter down escape
f1 escape ctrl+p k i l l escape u l e a d e r enter w escape o escape l escape f escape x escape
? ? right * * ? ! d j up down j b h k i I I V W E S 1 enter A escape A s down escape
g t e r m escape R x enter escape M escape < > $ p u t space x space 1 enter escape
/ escape 0 escape J escape Q Y escape c escape v
S c u t - l e a d enter r
"""
"""A lecture that uses every key. The last key plays a whole scene and is reported separately."""


class KeyLatency(NamedTuple):
    """The latency of one key."""

    key: str
    milliseconds: float
    """The time from the key press to the last byte written to the terminal."""
    cpu_milliseconds: float
    """The CPU time that this process used until it became idle."""
    stall_milliseconds: float
    """The longest part of that time in which the key could not be cancelled."""


def figures() -> Sequence[Figure]:
    """Measure the start, every key, a held key, and two pastes."""
    measured = json.loads(output_of([sys.executable, "-m", __name__]))
    *latencies, whole_scene = [KeyLatency(*latency) for latency in measured]
    slowest = max(latencies, key=lambda latency: latency.cpu_milliseconds)
    worst = max(latencies, key=lambda latency: latency.stall_milliseconds)
    median_ms = median(latency.milliseconds for latency in latencies)
    median_cpu = median(latency.cpu_milliseconds for latency in latencies)
    stall_ratio = worst.stall_milliseconds / median_cpu
    asyncio.run(time_paste(1))  # it imports the commands
    short, long = (asyncio.run(time_paste(lines)) for lines in PASTED_LINES)
    held_ms = 1000 * asyncio.run(time_held_key())
    setup = f"{SIZE[0]}x{SIZE[1]}, five members, {ENTRIES:,} entries"
    return (
        _time("Time to first frame, warm start", time_first_frame("--full"), "CPU time", 1_000),
        _time("Key press to frame, median", median_ms, f"{setup}; {len(latencies)} keys", 50),
        _time("Cost of a key press, median", median_cpu, "CPU time", 50),
        _ratio("... the longest stall, relative to that", stall_ratio, f"the key {worst.key}", 10),
        Figure(
            "... the slowest key", f"{slowest.cpu_milliseconds:.0f} ms", f"the key {slowest.key}"
        ),
        _time("A held key", held_ms, f"CPU time of {HELD_KEYS} queued steps", 2_000),
        _time("Playing and drawing a 300-step scene", whole_scene.milliseconds, "r", 1_000),
        _ratio("Pasting ten times as many puts", long / short, f"CPU time: {long:.1f} s", 12),
    )


def _time(name: str, ms: float, details: str, goal: int) -> Figure:
    return Figure(name, f"{ms:.0f} ms", details, missed_goal=at_most(ms, goal, "ms"))


def _ratio(name: str, ratio: float, details: str, goal: int) -> Figure:
    missed = at_most(ratio, goal, "times")
    return Figure(name, f"{ratio:.1f} times", details, is_ratio=True, missed_goal=missed)


def output_of(command: Sequence[str], variables: Mapping[str, str] = os.environ) -> bytes:
    """Return the output of a new process, in which nothing has been imported or cached yet."""
    return subprocess.check_output(
        command, env=variables, stdin=subprocess.DEVNULL, timeout=TIMEOUT_S
    )


# --- keys -----------------------------------------------------------------------------------------


class TimedWork(LongWork):
    """Records the CPU time of each point at which a key could be cancelled."""

    def __init__(self) -> None:
        super().__init__(show=lambda text: None)
        self.cancellable_at: list[float] = []

    def _report(self, label: str, done: int, total: int) -> None:
        if self._blocks and all(self._blocks):
            self.cancellable_at.append(process_time())


def new_application(session: Session) -> Application:
    """Build the TUI with a terminal and a progress line that record times."""
    application = Application(Controller(session), animates=False)
    application.driver_class = TimingDriver
    application.long_work = TimedWork()
    return application


def build_long_run() -> Session:
    """Build five members with long logs, just before a checkpoint, where rewinding is slowest."""
    session = Session.open(members=5, api="v3")
    session.time_out(1)
    session.run_until("S1 leads")
    for number in range(ENTRIES):
        session.put(1, f"k{number % 50}", str(number))
        session.advance(20)
    while session.view().step % FRAME_INTERVAL != FRAME_INTERVAL - 5:
        session.forward(StepSize.EFFECT)
    return session


async def press_all_keys(session: Session) -> list[KeyLatency]:
    """Press all keys of the script."""
    application = new_application(session)
    async with application.run_test(size=SIZE, headless=False) as pilot:
        await pilot.pause()
        return [await press(application, pilot, key) for key in SCRIPT.split()]


async def press(application: Application, pilot: Pilot[int], key: str) -> KeyLatency:
    """Press a key and wait until the application is idle."""
    terminal = application._driver
    assert isinstance(terminal, TimingDriver)
    work = application.long_work
    assert isinstance(work, TimedWork)
    work.cancellable_at.clear()
    began = perf_counter()
    cpu_began = process_time()
    terminal.send_message(key_event(key))
    await pilot.pause()
    await application.type_ahead.wait_until_handled()
    await pilot.pause()
    seconds = max(terminal.drawn_at, began) - began  # zero if the key drew nothing
    cpu_ended = process_time()
    points = [cpu_began, *work.cancellable_at, cpu_ended]
    stall = max(later - earlier for earlier, later in pairwise(points))
    return KeyLatency(key, 1000 * seconds, 1000 * (cpu_ended - cpu_began), 1000 * stall)


async def time_paste(lines: int) -> float:
    """Return the CPU time of pasting this many puts at the prompt of a new cluster."""
    session = Session.open(api="v3")
    session.act("elect S1")
    application = new_application(session)
    async with application.run_test(size=SIZE, headless=False) as pilot:
        await press(application, pilot, "$")
        began = process_time()
        application.post_message(events.Paste("".join(f"put k{n} v\n" for n in range(lines))))
        await press(application, pilot, "escape")
        return process_time() - began


async def time_held_key() -> float:
    """Return the CPU time of `HELD_KEYS` presses of → that arrive at once, on a new cluster."""
    application = new_application(Session(new_cluster()))
    async with application.run_test(size=SIZE, headless=False) as pilot:
        await pilot.pause()
        began = process_time()
        for _ in range(HELD_KEYS - 1):
            application.post_message(key_event("right"))
        await press(application, pilot, "right")
        return process_time() - began


def key_event(label: str) -> events.Key:
    """Build the event that a terminal would send; for example, `.` is `full_stop`."""
    if len(label) > 1:
        return events.Key(label, None)
    key = key_of_label(label)
    return events.Key(key.name if key else label, label)


# --- the start ------------------------------------------------------------------------------------


def time_first_frame(*options: str) -> float:
    """Start `learnetcd tui` twice, and return the second start's CPU time up to its first frame."""
    command = [sys.executable, "-m", "learnetcd", "tui", *options]
    variables = os.environ | {
        "TEXTUAL_DRIVER": f"{FirstFrameDriver.__module__}:{FirstFrameDriver.__name__}",
        "COLUMNS": str(SIZE[0]),
        "LINES": str(SIZE[1]),
    }
    output_of(command, variables)  # warms the caches
    return float(output_of(command, variables))


if __name__ == "__main__":
    print(json.dumps(asyncio.run(press_all_keys(build_long_run()))))
