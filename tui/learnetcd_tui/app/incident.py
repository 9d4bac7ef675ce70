"""An incident on the screen: its symptoms and the prompt, or else its film.

The *film* replays what happened inside the cluster. Until the user asks for it, the picture and the
pane stay closed, because they would give the cause away.
"""

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.run import Film
from learnetcd.view_model.target import Target
from learnetcd.views.controller.on_call import OnCall, OnCallView
from learnetcd_tui.app.layout import Parts
from learnetcd_tui.console import Console
from learnetcd_tui.console.incident import IncidentPanel
from learnetcd_tui.painters import keys
from learnetcd_tui.painters.state import KeyHint, StageState

if TYPE_CHECKING:
    from learnetcd_tui.app.application import Application

ACTIONS = {"f2": "hint", "f3": "undo", "f4": "reveal"}

USUAL_KEYS = ("f1", "q", "s", "t", "w", "x")
LESSON_KEYS = ("pagedown", "pageup", "left_parenthesis", "right_parenthesis", "a")
PANE_KEYS = ("I", "j", "k", "d", "b", "h", "i", "exclamation_mark", *"1234567")
"""The keys that keep their meaning: always, in a lesson, and during the film."""

FILM_MOVES = {"left": -1, "right": 1, "space": 1, "enter": 1}


class Incident:
    """One attempt at an incident."""

    def __init__(self, app: Application, on_call: OnCall) -> None:
        self.app = app
        self.on_call = on_call
        self._panel = IncidentPanel()
        self._position = 0
        """The beat of the film."""

    @property
    def welcome(self) -> str:
        """The first line at the prompt, until a command has been typed."""
        view = self.on_call.view()
        return "" if view.can_undo else view.welcome

    def state(self) -> StageState:
        """The film's beat, or else only a title, a notice and keys."""
        on_call = self.on_call.view()
        self._panel.show(on_call)
        film = Film(on_call.heading, self.on_call.film())
        view = film.seek(self._position)
        self._position = view.number
        aside = ""
        if on_call.is_revealed:
            aside = _film_text(on_call, view.beat.caption, view.beat.why)
        else:
            frame = replace(view.beat.after, violation="", marks=(), groups=(), links=())
            view = replace(view, beat=replace(view.beat, caption="", board=None, after=frame))
        return StageState(
            view,
            History(film, view),
            clock=on_call.clock,
            notice=self.app.controller.notice,
            aside=aside,
            keys=self._footer_keys(on_call),
            help_key="F1 ",
        )

    def screen_parts(self, parts: Parts, console: Console) -> Parts:
        """The symptoms and the transcript cover the picture, until the film is open."""
        view = self.on_call.view()
        if view.is_revealed:
            return parts._replace(console=None)
        if parts.page is not None and not self.app.is_console_open:
            return Parts(page=parts.page, cover=self._panel)
        return Parts(console=console, cover=self._panel)

    def _footer_keys(self, view: OnCallView) -> tuple[KeyHint, ...]:
        hints = []
        if view.is_revealed:
            hints += [keys.NEXT, keys.BACK, KeyHint("f4", "F4", "return")]
            hints.append(KeyHint("I", "I", "details"))
        elif not self.app.is_console_open:
            hints.append(KeyHint("enter", "Enter", "type commands"))
        has_page_key = self.app.is_console_open or self.app.guide is None
        if self._panel.has_more and has_page_key and not view.is_revealed:
            hints.append(KeyHint("pagedown", "PgDn", "more"))
        if view.is_solved and view.following:
            hints.append(KeyHint("f2", "F2", "next incident"))
        elif view.hint_label:
            hints.append(KeyHint("f2", "F2", view.hint_label.lower()))
        if view.can_undo:
            hints.append(KeyHint("f3", "F3", "undo"))
        if view.is_revealed:
            return (*hints, keys.QUIT)
        hints.append(KeyHint("f4", "F4", "watch your repair" if view.is_solved else "look inside"))
        if self.app.is_console_open:
            return (*hints, KeyHint("tab", "Tab", "complete"), KeyHint("escape", "Esc", "leave"))
        if self.app.guide:
            hints.insert(1, KeyHint("pagedown", "PgDn", "read on"))
        return (*hints, KeyHint("s", "s", "scenes"), keys.QUIT)

    def press(self, name: str) -> bool:
        """Handle a key, and return False if it has its usual meaning."""
        app = self.app
        view = self.on_call.view()
        if name == "f2" and view.is_solved and view.following:
            app.commands.open_scene(view.following)
            app.controller.session.full().history.save_incident = self.on_call.history.save_incident
        elif name in ACTIONS:
            self._do(ACTIONS[name])
        elif name == "pagedown" and app.guide is None:
            self.read_on()
        elif name in LESSON_KEYS:
            return app.guide is None
        elif name in USUAL_KEYS or (view.is_revealed and name in PANE_KEYS):
            return False
        elif view.is_revealed and name == "escape":
            if app.pane.tab:
                app.pane.close()
            else:
                self._do("reveal")
        elif view.is_revealed:
            self._position = max(0, self._position + FILM_MOVES.get(name, 0))
        elif name in ("enter", "dollar_sign"):
            app.open_console()
        return True

    def read_on(self) -> None:
        """Show the hints or the part of the debrief that did not fit."""
        self._panel.read_on()

    def _do(self, action: str) -> None:
        """Give a hint, undo, or open or close the film, which takes the keys from the prompt."""
        app = self.app
        was_revealed = self.on_call.view().is_revealed
        app.player.move(lambda: self.on_call.do(action))
        view = self.on_call.view()
        self._position = 0 if view.is_solved else len(self.on_call.film())
        if view.is_revealed:
            if app.screen is not app.main_screen:
                app.pop_screen()  # the editor, which returns with the prompt
            app.close_console()
        elif was_revealed:
            app.pane.close()
            app.open_console()

    def click(self, target: Target) -> None:
        """Press a key, or go to a beat of the film."""
        if target.kind == "press":
            self.app.press(target.name)
        elif target.kind == "beat":
            self._position = target.index


def _film_text(view: OnCallView, caption: str, command: str) -> str:
    """The command of a beat, and the cause of an incident that is not yet solved."""
    cause = next(note for note in view.notes if note.kind == "cause")
    lines = [command] if command else []
    if caption != cause.text and not view.is_solved:
        lines.append(f"{cause.label} {cause.text}")
    return "\n".join(lines)
