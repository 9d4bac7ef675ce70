"""The bridge between a player in a browser and the controller of a run, in either edition.

    {"stage": {"do": "next"}, "id": "k3x"}       a command (see `stage_bridge`)
    {"pulse": true}                              poll real members, or load more of a recording
    {"paused_ms": 1860}                          a race is paused at this time; null when it goes on

A kernel runs only when it receives a message, so the browser sends a *pulse* periodically.

A race of the timers is the first part of a beat that Python has already computed. A command then
has `shown_ms`, the cluster's time in the picture, and acts at that time. So does a notebook's cell.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Protocol

from learnetcd.errors import UserError
from learnetcd.view_model.model import Beat
from learnetcd.view_model.target import Target
from learnetcd.views.widgets.controls.keyboard import BROWSER_KEYS
from learnetcd.views.widgets.controls.pane import Pane
from learnetcd.views.widgets.controls.picker import Picker

PRELOADED_BEATS = 8
"""The browser gets this many beats on each side, which it can play without waiting for Python."""

MOVES = ("next", "back", "seek", "undo", "play")

Revert = Callable[[], None]
"""Returns to the end of an interrupted race, unless something has happened since."""


class Keys(Protocol):
    """The keys of one player."""

    picker: Picker | None

    def press(self, name: str) -> None:
        """Handle a key."""

    def search(self, name: str, typed: str) -> Picker:
        """What a key offers after some text has been typed."""


class Bridge(ABC):
    """The messages, the races, the pane and the pickers. A subclass adds its run's actions."""

    keyboard: Keys

    def __init__(self, tab: str = "") -> None:
        self.pane = Pane(tab)
        self.has_cells = False
        """Whether a notebook's cells can act on the run too."""
        self._responds_to = ""
        """The ID of the last message from the stage, which is waiting for a response."""
        self._frozen_race: tuple[Beat, int] | None = None
        """The beat within which the browser sent its last command, and the time that it showed."""
        self._end_pause: Revert | None = None
        """The browser shows a time within a beat, and the run waits there for a cell."""

    @property
    @abstractmethod
    def beat(self) -> Beat:
        """The run's current beat."""

    def still_beat(self) -> Beat:
        """What a notebook shows once its kernel is gone."""
        return self.beat

    def handle_message(self, message: dict[str, Any]) -> bool:
        """Handle a command or a pulse; return whether the display needs updating."""
        self._responds_to = message.get("id", self._responds_to)
        if self._end_pause:
            self._end_pause()
            self._end_pause = None
        match message:
            case {"paused_ms": int(shown_ms)}:
                self._end_pause = self._interrupt_race(shown_ms)
                return False
            case {"paused_ms": None}:
                return False
            case {"stage": dict(command)}:
                self.execute(command)
            case {"pulse": True}:
                return self.pulse()
        return True

    def pulse(self) -> bool:
        """Take in news from outside; return whether anything has changed."""
        return False

    @abstractmethod
    def catch_up(self) -> None:
        """Forget what no longer applies, because a program or another player has moved the run."""

    def display_state(self) -> dict[str, object]:
        """Return everything that the browser needs to display this step."""
        self._end_pause = None  # the browser is about to follow the run, wherever that is
        script = self.script()
        return {"stage": script, "responds_to": self._responds_to, "has_cells": self.has_cells}

    # -- commands ---------------------------------------------------------------------------------

    def execute(self, command: dict[str, Any]) -> None:
        """Execute a command, or explain in the notice why it can't be executed."""
        self.keyboard.picker = None
        self._frozen_race = None
        self._notify("")
        try:
            if self._only_moves(command):
                self._dispatch(command)
            else:
                if isinstance(shown_ms := command.get("shown_ms"), int):
                    self._frozen_race = (self.beat, shown_ms)
                self._act(command)
        except UserError as error:
            self._notify(str(error))

    def _only_moves(self, command: dict[str, Any]) -> bool:
        """Whether a command steps, or opens a scene. Undo does not stop at these."""
        match command:
            case {"do": "key", "words": "Enter"}:
                return not self._has_selected_message()
            case {"do": "key", "words": str(name)} if name in BROWSER_KEYS:
                return BROWSER_KEYS[name].group == "go"
            case _:
                return command.get("do") in MOVES

    def _act(self, command: dict[str, Any]) -> None:
        with self._at_shown_time():
            self._dispatch(command)

    def _dispatch(self, command: dict[str, Any]) -> None:
        match command:
            case {"do": "tab", "words": str(name)}:
                self.pane.open(name)
                if not name:
                    self._select(None)
            case {"do": "select", "target": str(target)}:
                self._select(self._parse_target(target))
            case {"do": "select", "row": dict(fields)}:
                self._select_row(Target.from_json(fields))
            case {"do": "select"}:
                self._select(None)
            case {"do": "key", "words": str(name)}:
                self.keyboard.press(name)
            case {"do": "search", "target": str(key), "words": str(typed)}:
                self.keyboard.picker = self.keyboard.search(key, typed)
            case {"do": "choose", "target": str(key), "words": str(typed), "index": int(index)}:
                self.keyboard.search(key, typed).choose(index)

    @contextmanager
    def _at_shown_time(self) -> Iterator[None]:
        """Go to the time at which the browser has frozen a race, unless the run has moved on."""
        revert = None
        if self._frozen_race:
            beat, shown_ms = self._frozen_race
            if beat == self.beat:
                revert = self._interrupt_race(shown_ms)
        try:
            yield
        finally:
            if revert:
                revert()

    def _parse_target(self, text: str) -> Target:
        """Parse the name of a clicked object: `entry 1 3`, `client 2`."""
        kind, _, rest = text.partition(" ")
        if kind == "message":
            return self._message_target(rest)
        match kind, [int(number) for number in rest.split()]:
            case (("entry" | "revision" | "lease"), [member, index]):
                return Target(kind, member=member, index=index)
            case (("client" | "term"), [index]):
                return Target(kind, index=index)
            case (("member" | "vote" | "timer"), [member]):
                return Target(kind, member=member)
            case _:
                raise UserError(f"Nothing is named {text!r}.")

    # -- the script -------------------------------------------------------------------------------

    def script(self) -> dict[str, Any]:
        """What the stage shows now."""
        picker = self.keyboard.picker
        return self._run_script() | {
            "interactive": True,
            "pane": self._shown_pane() if self.pane.name else None,
            "keys": list(BROWSER_KEYS),
            "picker": picker.to_json() if picker else None,
        }

    def _shown_pane(self) -> dict[str, Any]:
        beat = self.beat
        with self._at_shown_time():
            state = self._pane_state()
            if self.beat != beat:
                state["step"] = beat.first - 1  # as in `race.js`
        return state

    # -- what each edition supplies ---------------------------------------------------------------

    @abstractmethod
    def _interrupt_race(self, shown_ms: int) -> Revert | None:
        """Go to a time within the current beat's race, if it has one."""

    @abstractmethod
    def _notify(self, notice: str) -> None: ...

    @abstractmethod
    def _select(self, target: Target | None) -> None: ...

    @abstractmethod
    def _select_row(self, target: Target) -> None: ...

    @abstractmethod
    def _has_selected_message(self) -> bool: ...

    @abstractmethod
    def _message_target(self, message_id: str) -> Target: ...

    @abstractmethod
    def _run_script(self) -> dict[str, Any]: ...

    @abstractmethod
    def _pane_state(self) -> dict[str, Any]: ...
