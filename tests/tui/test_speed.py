"""What is done for a key, counted; how long it takes, `learnetcd bench` says."""

import asyncio
import gc

from sample_views import cut_leader_picture
from screen_helpers import still_app

from learnetcd.controller.keys import KEYS
from learnetcd.garbage_collection import TUI_THRESHOLD, collect_and_freeze
from learnetcd_tui.measure import SCRIPT, key_event, time_first_frame


def test_only_changed_lines_are_redrawn():
    async def press() -> list[str]:
        app = still_app(cut_leader_picture())
        async with app.run_test(size=(120, 40)) as pilot:
            await pilot.pause()
            before = {pane.content.name: list(pane.lines) for pane in app.pane_screen.panes}
            app.handle_key("down", None)
            return [
                f"{pane.content.name} {row}"
                for pane in app.pane_screen.panes
                for row, line in enumerate(pane.lines)
                if line != before[pane.content.name][row]
            ]

    assert asyncio.run(press()) == ["next 1", "next 2"]


def test_every_key_but_quit_is_measured():
    measured = {key_event(label).key for label in SCRIPT.split()}
    missed = {key.action for key in KEYS if not measured & set(key.keys.split(","))}
    assert missed == {"quit", "choose_member"}  # members 3 to 7


def test_covered_panes_are_not_redrawn():
    async def press() -> bool:
        app = still_app(cut_leader_picture())
        async with app.run_test(size=(120, 40)) as pilot:
            await pilot.pause()
            app.handle_key("f1", None)
            before = {pane.content.name: pane.lines for pane in app.pane_screen.panes}
            app.handle_key("down", None)
            return all(
                pane.lines is before[pane.content.name]
                for pane in app.pane_screen.panes
                if pane.content.name != "over"
            )

    assert asyncio.run(press())


def test_long_lived_objects_are_frozen_for_the_garbage_collector():
    async def freeze_counts() -> tuple[int, int]:
        app = still_app(cut_leader_picture())
        async with app.run_test(size=(120, 40)) as pilot:
            await pilot.pause()
            before = gc.get_freeze_count()
            app.kept_forever = [[number] for number in range(1000)]
            collect_and_freeze()
            return before, gc.get_freeze_count()

    try:
        before, after = asyncio.run(freeze_counts())
    finally:
        gc.unfreeze()
    assert before > 0
    assert after >= before + 1000


def test_the_garbage_collector_is_less_eager_only_while_the_tui_runs():
    async def threshold_while_running() -> int:
        async with still_app(cut_leader_picture()).run_test(size=(120, 40)) as pilot:
            await pilot.pause()
            return gc.get_threshold()[0]

    before = gc.get_threshold()
    assert asyncio.run(threshold_while_running()) == TUI_THRESHOLD
    assert gc.get_threshold() == before


def test_the_first_frame_of_the_real_command_is_measured():
    assert time_first_frame() > 0
