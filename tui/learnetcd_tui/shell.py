"""The shell of the TUI: it places the panes, draws them, and keeps the run when the process ends.

    controller -> picture -> panes -> the rows that differ

While the cluster runs, a timer advances it by some milliseconds and then draws once.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import cache
from importlib import import_module
from pathlib import Path
from select import select
from time import monotonic

from textual import events
from textual.app import App, ComposeResult
from textual.screen import Screen

from learnetcd import garbage_collection
from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.contents import CONTENTS
from learnetcd_tui.focus import FocusState
from learnetcd_tui.guide import CourseSearch, Guide, Lesson, no_lessons, no_search
from learnetcd_tui.layout import Rect, lay_out, lay_out_stage
from learnetcd_tui.overlays.overlay import Overlay
from learnetcd_tui.pane import Pane
from learnetcd_tui.panes.members import preferred_heights
from learnetcd_tui.panes.status import extra_notice_rows
from learnetcd_tui.picture import Picture
from learnetcd_tui.preferences import Preferences
from learnetcd_tui.prompt import Prompt
from learnetcd_tui.recovery import EXIT_CODES, save_recovery_file
from learnetcd_tui.stage.player import Player

FIGURES_MODULE = "learnetcd.figures.exports"
CONSOLE_MODULE = "learnetcd_tui.stage.console"

FRAMES_PER_SECOND = 20
"""The frame rate while the cluster is running."""

MAX_RUN_S = 0.03
"""The seconds per frame spent on the cluster when it runs as fast as possible."""

SCREENCAST_STEPS = 200
"""The steps in a screencast made by a key, which takes two seconds; `learnetcd export` allows more.
"""

TERMINAL, BROWSER = 2, 1
"""The file descriptors that Textual draws on: stderr for a terminal, stdout for a browser."""

STAGE_FOCUS = ("next", "guide", "quiz", "explain")
"""The stage shows these itself. Any other pane opens in Inspect."""


class Board(Screen[None]):
    """The Textual screen that holds the panes."""

    def on_resize(self, event: events.Resize) -> None:
        """Recompute the layout."""
        assert isinstance(self.app, Shell)
        self.app.draw()


class Shell(App[int]):
    """The state of the TUI, and how it is drawn."""

    TITLE = "learnetcd"
    CSS = """
    Board { layers: panes over; overflow: hidden; }
    Pane { position: absolute; layer: panes; }
    #over { layer: over; }
    """
    ENABLE_COMMAND_PALETTE = False

    def __init__(
        self,
        controller: Controller,
        *,
        light: bool = False,
        ascii_only: bool = False,
        guide: Guide | None = None,
        lessons: Callable[[], Sequence[Lesson]] = no_lessons,
        is_new: bool = False,
        stage: bool = False,
        animates: bool = True,
        preferences: Preferences | None = None,
        search: CourseSearch = no_search,
    ) -> None:
        """Display a controller, with a lesson's guide next to it if there is one.

        If `is_new`, the user didn't request a particular cluster, so the TUI shows where to begin.
        If `stage`, it starts on the stage instead of in Inspect.
        """
        super().__init__()
        self.controller = controller
        controller.render_screencast = self.make_screencast
        controller.is_interactive = True
        self.board = Board()
        self.panes = [Pane(content, CONTENTS) for content in CONTENTS.values()]
        self.light = light
        self.ascii_only = ascii_only
        self.guide = guide
        self.focus_state = FocusState()
        if guide is not None:
            self.focus_state.focus_pane("guide")
        elif is_new and not stage:
            self.focus_state.focus_pane("start")
        if stage and not (controller.session.missing or controller.is_loading):
            controller.notice = ""  # the stage has its own title and hint
        self.preferences = preferences or Preferences()
        self.prefers_stage = stage
        self.is_peeking = False
        """Whether a key for one of Inspect's panes has temporarily left the stage, until Esc."""
        self.player = Player(controller, animates=animates)
        self.player.is_touring = stage and is_new and not self.preferences.get("has_seen_tour")
        self.lessons = cache(lessons)
        self.search_course = search
        self.prompt = Prompt()
        self.overlay: Overlay | None = None
        """The open overlay, which receives all keys."""
        self.picture: Picture | None = None
        self.needs_redraw = False
        """Whether the display is out of date because the terminal isn't accepting output."""
        self.last_frame = monotonic()
        self.restore_garbage_collection: Callable[[], None] = lambda: None
        self.loop: asyncio.AbstractEventLoop | None = None
        self.recovery_file: Path | None = None
        """The recovery file for an unsaved run, after a signal or a second Ctrl+C."""

    def compose(self) -> ComposeResult:
        """Every pane."""
        yield from self.panes

    def get_default_screen(self) -> Board:
        """The panes."""
        return self.board

    def on_mount(self) -> None:
        """Start the timers and draw the first frame."""
        for pane in self.panes:
            pane.ascii = self.ascii_only
        self.set_interval(1 / FRAMES_PER_SECOND, self.on_frame)
        self.set_interval(garbage_collection.TUI_INTERVAL_S, garbage_collection.collect_and_freeze)
        self.restore_garbage_collection = garbage_collection.tune_for_tui()
        self.loop = asyncio.get_running_loop()
        self.draw()
        self.call_after_refresh(self.lessons)  # preload them for F1
        self.call_after_refresh(Session.scenes)  # preload them for S
        self.call_after_refresh(import_module, FIGURES_MODULE)  # preload it for p
        self.call_after_refresh(import_module, CONSOLE_MODULE)  # preload it for $
        self.call_after_refresh(garbage_collection.freeze)  # everything so far is long-lived

    def on_unmount(self) -> None:
        """Restore the garbage collector's setting, since our timer has stopped."""
        self.restore_garbage_collection()

    @property
    def is_stage_shown(self) -> bool:
        """Whether the stage is shown, and not Inspect."""
        return self.prefers_stage and not self.is_peeking

    @property
    def is_guided(self) -> bool:
        """Whether a lesson or a lecture is guiding the user."""
        return self.guide is not None

    @property
    def side_pane(self) -> str:
        """The name of the pane displayed next to the stage, if any."""
        return "guide" if self.guide is not None else ""

    def draw(self) -> None:
        """Build a new picture and show it in every pane."""
        focus_state, prompt = self.focus_state, self.prompt
        typed = prompt.editor.with_cursor
        if self.is_stage_shown and (focus_state.jumping or focus_state.focus not in STAGE_FOCUS):
            self.is_peeking, self.player.is_playing = True, False
            self.controller.notice = self.controller.notice or "Esc returns to the stage."
        stage = self.player.state(is_guided=self.is_guided) if self.is_stage_shown else None
        state = self.controller.view_state()
        if state.card != (self.picture.card if self.picture else None):
            focus_state.focus_pane("quiz" if state.card else "")
        if self.picture is not None and state.view != self.picture.view:
            focus_state.send_to_back("start")  # the user has begun
        self.picture = picture = Picture.of(
            state,
            focus=focus_state.focus,
            jumping=focus_state.jumping,
            scroll=dict(focus_state.scroll),
            overlay=self.overlay,
            prompt=(prompt.key.label, typed, prompt.key.prompt) if prompt.key else None,
            guide=self.guide,
            stage=stage,
        )
        width, height = self.size
        guided = self.guide is not None
        members = preferred_heights(len(picture.view.members), picture.view.proxy is not None)
        layout = lay_out(width, height, members, focus_state.recent, guided)
        focus_state.plan = layout.for_api(picture.view.api)
        if stage is not None:
            focus_state.plan = lay_out_stage(width, height, self.side_pane)
        self.needs_redraw = self.is_terminal_blocked()
        if self.needs_redraw:
            return
        rects = dict(focus_state.plan.rects)
        if "status" in rects and (more := extra_notice_rows(picture, width)):
            rects["status"] = Rect(0, height - 2 - more, width, 1 + more)
        is_covered = self.overlay is not None and "slide" not in rects
        if is_covered:
            rects["over"] = Rect(0, 0, width, height)
        uncovered = ("over",) if is_covered else tuple(rects)
        for pane in self.panes:
            pane.move(rects.get(pane.content.name))
            if pane.content.name in uncovered:
                pane.show(self.picture, focus_state.plan, self.light)

    def on_frame(self) -> None:
        """Advance the cluster if it is running."""
        now = monotonic()
        seconds, self.last_frame = min(0.25, now - self.last_frame), now
        while self.controller.is_loading and monotonic() < now + MAX_RUN_S:
            self.controller.continue_loading()
            self.needs_redraw = True  # the progress hasn't been drawn yet
        if self.controller.running:
            self.controller.pass_time(seconds)
            while self.controller.pace.is_unlimited and monotonic() < now + MAX_RUN_S:
                self.controller.pass_time(seconds)
            self.draw()
        elif self.tick_stage(seconds) or self.needs_redraw or self.controller.poll_updates():
            self.draw()
        else:
            self.animate_stage()

    def tick_stage(self, seconds: float) -> bool:
        """Advance the stage's time while it is visible; return whether it played a beat."""
        is_visible = self.is_stage_shown and (self.overlay is None or self.side_pane == "slide")
        has_moved = is_visible and self.player.tick(seconds)
        if has_moved and self.guide is not None:
            self.guide.check_run(self.controller.session.full())
        return has_moved

    def animate_stage(self) -> None:
        """Draw the next frame of a running animation. Only the stage's pane changes."""
        picture = self.picture
        if picture is None or picture.stage is None or picture.stage.elapsed_s is None:
            return
        if "stage" in self.focus_state.plan.rects and not self.is_terminal_blocked():
            self.picture = replace(picture, stage=self.player.animated_state(picture.stage))
            pane = next(pane for pane in self.panes if pane.content.name == "stage")
            pane.show(self.picture, self.focus_state.plan, self.light)

    def is_terminal_blocked(self) -> bool:
        """Whether the terminal is currently not accepting output.

        Textual blocks once thirty frames are queued, which would stall the cluster too.
        """
        return not select([], [BROWSER if self.is_web else TERMINAL], [], 0)[1]

    def make_screencast(self, session: Session, last: int) -> str:
        """Record the steps up to `last`, using a copy so that the session doesn't move."""
        from learnetcd_tui.screencast import (
            record_screencast,  # imported lazily to keep startup fast
        )

        copy = Session.load(session.share_code())
        return record_screencast(copy, max(1, last - SCREENCAST_STEPS + 1), last, light=self.light)

    def exit_on_signal(self, number: int) -> None:
        """Save any unsaved run, restore the terminal, and exit with the conventional code."""
        self.recovery_file = save_recovery_file(self.controller.session)
        self.exit(EXIT_CODES[number])

    def schedule_exit(self, number: int) -> None:
        """Schedule `exit_on_signal` from a signal handler, so that it interrupts nothing."""
        if self.loop is not None:
            self.loop.call_soon_threadsafe(self.exit_on_signal, number)
