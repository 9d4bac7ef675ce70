"""The live run of one of the tiny edition's scenes, in which the lecturer can begin a detour.

It takes the commands of a notebook's player. The terminal moves the same run with its own keys.
"""

from dataclasses import replace
from typing import Any

from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.runs.pictures import latest_caption
from learnetcd.tiny_stepper.runs.round_beats import RoundBeats
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.view_model.focus.hidden import without
from learnetcd.view_model.pictures import LOGS, RAFT
from learnetcd.view_model.run import Bookmark
from learnetcd.views.controller.run_undo import UndoHistory
from learnetcd.views.widgets.controls.run_clicks import CLICKS
from learnetcd.views.widgets.run_bridge import RunBridge
from learnetcd_lectures.evidence import with_evidence
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import FilmPart

COMMANDS = (*CLICKS, "toggle", "undo")
ONLY_FULL_EDITION = "That needs the full edition, but this scene runs the tiny one."


class WhatIf:
    """A copy of a scene's run. It ends at the lecture's place, unless the lecturer has gone on."""

    def __init__(self, film: FilmPart) -> None:
        assert film.run, "it is a scene's"
        self.scene_run = film.run
        self.run = film.run.fork()
        self.picture = film.picture
        self.go_to(film)

    def go_to(self, film: FilmPart) -> None:
        """End any detour, and go to a part of the same scene."""
        step = film.beats[-1].last
        self.run.return_to(Bookmark(step, tuple(self.scene_run.moments[: step + 1])))
        self._part = film
        self._start = self.run.moment
        self._bridge = RunBridge(self.run, self.picture)
        self._drawn: tuple[Moment, FilmPart] = self._start, film

    @property
    def has_left(self) -> bool:
        """Whether the run is anywhere else than the lecture."""
        return self.run.moment is not self._start

    @property
    def film(self) -> FilmPart:
        """What the class sees."""
        moment, film = self._drawn
        if moment is not self.run.moment or film.picture != self.picture:
            film = self._draw(self._part, self.run)
            self._drawn = self.run.moment, film
        return film

    def preview(self, film: FilmPart) -> FilmPart:
        """A later part, in the picture that the class will see it in."""
        if film.run is not self.scene_run or film.picture == self.picture:
            return film
        self.scene_run.move_to(film.beats[-1].last)
        return self._draw(film, self.scene_run)

    def _draw(self, film: FilmPart, run: TinyRun) -> FilmPart:
        beat = with_evidence(RoundBeats(run, self.picture).view().beat)
        written = latest_caption(run.moments)
        if written:  # a detour keeps the scene's layout, but its writes need the logs
            beat = without(beat, [part for part in written.hides if part != "logs"])
        return replace(film, beats=(beat,), picture=self.picture)

    @property
    def history(self) -> UndoHistory:
        """The moves of the detour, from the pages and from the terminal."""
        return self._bridge.controller.history

    @property
    def other_picture(self) -> str:
        """The picture to which the lecturer can switch."""
        if self.picture != self._part.picture:
            return self._part.picture
        return LOGS if self.picture == RAFT else RAFT

    def show(self, picture: str) -> None:
        """Show the same step in a picture."""
        self.picture = self._bridge.picture = picture

    def next(self, *, is_played: bool = False) -> str:
        """Play one round, and return the reason why Play cannot go on, if there is one."""
        return self._execute({"do": "next", "is_played": is_played})

    def back(self) -> None:
        """Go back one round."""
        self._bridge.controller.move(RoundBeats(self.run, self.picture).back)

    def perform(self, command: PageCommand) -> str:
        """Perform a click, and return the reason why it was rejected, if it was."""
        if command.action not in COMMANDS:
            return ONLY_FULL_EDITION
        click = {"do": command.action, "target": command.target, "words": command.words}
        return self._execute(click | {"shown_ms": command.shown_ms})

    def _execute(self, command: dict[str, Any]) -> str:
        self._bridge.execute(command)
        return self._bridge.notice
