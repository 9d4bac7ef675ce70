"""The stage for a run that has no session, such as a failure in the Raft lab.

Its beats are fixed, so they can be stepped, rewound and played, but not changed.
"""

from __future__ import annotations

from collections.abc import Sequence

from textual import events

from learnetcd.stage import Beat, StageView
from learnetcd.stage.model import Layer, Stop
from learnetcd_tui.canvas import Line
from learnetcd_tui.pane import Pane
from learnetcd_tui.stage.code import scrolled
from learnetcd_tui.stage.player import READING_S
from learnetcd_tui.stage.screen import draw_film
from learnetcd_tui.stage.state import StageState, duration_s
from learnetcd_tui.terminal import is_animation_enabled, is_ascii_only
from learnetcd_tui.terminal_app import SinglePaneApp

FRAME_S = 1 / 20


class FilmApplication(SinglePaneApp):
    """One pane with the stage."""

    def __init__(self, title: str, beats: Sequence[Beat], *, light: bool = False) -> None:
        super().__init__(light=light, ascii_only=is_ascii_only())
        self.film_title = title
        self.beats = beats
        self.number = 0
        """The index of the current beat."""
        self.elapsed_s = 0.0
        self.code_scroll = 0
        self.is_playing = False
        self.is_animating = False
        self.shows_why = False

    def on_mount(self) -> None:
        """Start the animation's clock."""
        self.set_interval(FRAME_S, self.advance_time)
        self.redraw()

    def on_key(self, event: events.Key) -> None:
        """Handle a key."""
        self.press(event.key)

    def on_pane_clicked(self, event: Pane.Clicked) -> None:
        """Press a key of the footer, or go to a beat of the scrubber."""
        if event.target and event.target.kind == "press":
            self.press(event.target.name)
        elif event.target and event.target.kind == "beat":
            self.is_playing = False
            self.go_to(event.target.index)

    def press(self, key: str) -> None:
        """Move, play, explain or quit."""
        last = len(self.beats) - 1
        moves = {"right": self.number + 1, "left": self.number - 1, "home": 0, "end": last}
        if key in moves:
            self.is_playing = False
            self.go_to(moves[key])
        elif key == "space":
            self.is_playing = not self.is_playing
            if self.is_playing:
                self.go_to((self.number + 1) % len(self.beats))
        elif key in ("up", "down"):
            self.code_scroll = scrolled(self.beats[self.number].code, self.code_scroll, key)
        elif key == "question_mark":
            self.shows_why = not self.shows_why
        elif key in ("q", "escape", "ctrl+c"):
            self.exit()
        self.redraw()

    def go_to(self, number: int) -> None:
        """Show a beat, animated if it is the next one."""
        number = max(0, min(number, len(self.beats) - 1))
        self.is_animating = number == self.number + 1 and is_animation_enabled()
        if number == len(self.beats) - 1:
            self.is_playing = False
        self.number = number
        self.elapsed_s = 0.0
        self.code_scroll = 0
        self.redraw()

    def advance_time(self) -> None:
        """Draw the next frame of the animation, or play the next beat."""
        self.elapsed_s += FRAME_S
        duration = duration_s(self.beats[self.number])
        if self.is_playing and self.elapsed_s > duration + READING_S:
            self.go_to(self.number + 1)
        elif self.is_animating:
            self.is_animating = self.elapsed_s < duration
            self.redraw()

    def draw(self, width: int, height: int) -> list[Line]:
        """Draw the current beat. The first and the last one always show their reason."""
        at_end = self.number == len(self.beats) - 1
        layers: tuple[Layer, ...] = ("votes", "logs")
        if any(beat.after.clients for beat in self.beats):
            layers += ("client",)
        elapsed_s = self.elapsed_s if self.is_animating else None
        view = StageView(
            title=self.film_title,
            layers=layers,
            beat=self.beats[self.number],
            number=self.number,
            stops=tuple(Stop(beat.last, beat.label, beat.kind) for beat in self.beats),
            can_go_back=self.number > 0,
            at_end=at_end,
        )
        state = StageState(
            view,
            elapsed_s=elapsed_s,
            is_playing=self.is_playing,
            shows_why=self.shows_why or at_end or self.number == 0,
            shows_code=any(beat.code for beat in self.beats),
            code_scroll=self.code_scroll,
        )
        return draw_film(state, width, height)
