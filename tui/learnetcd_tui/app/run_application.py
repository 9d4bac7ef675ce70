"""The TUI for a run without a session: a film, or the tiny edition."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.controller.key_defaults import find_action
from learnetcd.controller.lists import Row
from learnetcd.stage.run import Action, Run, Verb
from learnetcd_tui.app.stage_app import StageApp
from learnetcd_tui.canvas import Target
from learnetcd_tui.stage import keys
from learnetcd_tui.stage.player import Player
from learnetcd_tui.stage.state import KeyHint, StageState

if TYPE_CHECKING:
    from learnetcd.pages import Subject

VERB_KEYS: dict[Verb, KeyHint] = {
    "deliver": keys.DELIVER,
    "drop": keys.DROP,
    "put": KeyHint("P", "P", "put"),
    "restart": KeyHint("U", "U", "restart"),
    "heal": keys.HEAL,
    "crash": KeyHint("K", "K", "crash"),
    "step": KeyHint("full_stop", ".", "one step"),
    "get": KeyHint("G", "G", "get"),
    "time_out": KeyHint("T", "T", "time out"),
    "partition": keys.PARTITION,
}
"""The key of each kind of action, in the order of the footer."""

TABS = {"k": "store", "d": "disk", "i": "tasks", "I": "tasks"}

HELP = (
    ("→ ←", "step forward or back"),
    ("Home End", "go to the beginning or the end"),
    ("space", "play or pause"),
    ("?", "show the reason, then the code, then the whole picture"),
    ("j", "move into the pane to scroll it, or out of it"),
    ("q", "quit"),
)
ACTION_HELP = (
    ("/", "list everything that you can do now"),
    (".", "take the smallest step"),
    ("↑ ↓ 1 2 3", "select a member or a message; Enter delivers it, X drops it"),
    ("P G", "put or get a key, as a client"),
    ("K U T", "crash a member, restart it, or let it time out"),
    ("C H", "cut a member off, or heal the network"),
    ("k d i", "show a member's store, disk or trio tasks"),
)


class RunApplication(StageApp[Player]):
    """Shows a run, and offers its actions."""

    def __init__(
        self, run: Run, *, light: bool = False, ascii_only: bool = False, animates: bool = True
    ) -> None:
        """Open the Code tab if the run is about its code, and otherwise only the picture."""
        super().__init__(Player(run, animates=animates), light=light, ascii_only=ascii_only)
        self._run = run
        self._is_film = not run.actions()
        self._member = 0
        """The member that the user has selected, until Esc."""
        if not self._is_film or any(beat.code for beat in run.beats()):
            self.open_tab("code")

    def screen_state(self) -> StageState:
        """The current beat. The first and the last one of a film always show their reason."""
        state = super().screen_state()
        view = state.view
        state = replace(state, selected_member=self._member)
        if self._is_film and (view.at_end or view.number == 0 or view.beat.code):
            state = replace(state, aside="" if state.shows_why else view.beat.why)
        elif view.number == 0:
            state = replace(state, hint="Press → to start, or / for everything that you can do.")
        return replace(state, keys=self._footer_keys(state))

    def _footer_keys(self, state: StageState) -> tuple[KeyHint, ...]:
        pane = keys.pane_keys(self.tab, has_focus=self.has_pane_focus)
        play = keys.PAUSE if state.is_playing else keys.PLAY
        if self._is_film:
            return keys.NEXT, keys.BACK, *pane, KeyHint("end", "End", "the end"), play, keys.QUIT
        hints = []
        for verb, key in VERB_KEYS.items():
            if action := self._find_action(verb):
                name = state.frame.name(action.member) if verb in ("crash", "restart") else ""
                hints.append(key._replace(text=f"{key.text} {name}".strip()))
        if self.player.selected or self._member:
            pane = [keys.DESELECT]
        hints = [*hints[:2], *pane[:1], *hints[2:], *pane[1:], keys.SELECT, play]
        return keys.NEXT, keys.BACK, *hints, keys.MENU, keys.QUIT

    def pane_subject(self, state: StageState) -> Subject:
        """The current beat, and the member that is selected or else the one that it is about."""
        from learnetcd.pages import Subject  # lazy: a film may never open the pane

        member = Target("member", self._member) if self._member else None
        selected = self.player.selected or member
        return Subject(self._run, state.view, selected, details=self._run.details, has_keys=True)

    def press(self, name: str) -> None:
        """Handle a key."""
        player = self.player
        verbs = {key.name: verb for verb, key in VERB_KEYS.items()}
        verb = None if self._is_film else verbs.get(name) or verbs.get(name.upper())
        members = [str(member.id) for member in self._run.view().beat.after.members]
        if name in TABS:
            self.toggle_tab(TABS[name])
        elif verb and (verb != "deliver" or player.has_selected_message):
            self._perform_verb(verb)
        elif name in members:
            player.select(Target("member", member=int(name)))
        elif name == "end":
            player.seek(len(self._run.view().stops) - 1)
        elif name == "escape":
            self._close_one_thing()
        elif name in ("slash", "ctrl+p") and not self._is_film:
            self._show_menu()
        elif name == "f1":
            self._show_help()
        elif name == "q":
            self.exit(0)
        else:
            super().press(name)
        self._remember_member()

    def click(self, target: Target) -> None:
        """Act on a click."""
        super().click(target)
        self._remember_member()

    def _remember_member(self) -> None:
        if self.player.selected:
            self._member = self.player.selected.member

    def _close_one_thing(self) -> None:
        self.player.notice = ""
        if self.player.selected or self._member:
            self.player.selected = None
            self._member = 0
        else:
            self.close_pane()

    def _find_action(self, verb: Verb) -> Action | None:
        selected = self.player.selected
        return find_action(self._run, verb, self._member, selected.name if selected else "")

    def _perform_verb(self, verb: Verb) -> None:
        if action := self._find_action(verb):
            self._perform(action)
        elif verb == "drop":
            self.player.notice = "Select a message with ↑ first."
        else:
            self.player.notice = "That is not possible now. Press / for what is."

    def _perform(self, action: Action) -> None:
        def perform(text: str) -> None:
            self.player.move(lambda: action.perform(text or action.default))

        if not action.question:
            perform("")
            return
        default = f", or just Enter for {action.default}" if action.default else ""
        self.ask(f"{action.text}: type {action.question}{default}", perform)

    def _show_menu(self) -> None:
        from learnetcd_tui.dialogs import ListDialog  # lazy: the first frame has no dialog

        actions = {action.text: action for action in self._run.actions()}

        def perform(text: str | None) -> None:
            if text is not None:
                self._perform(actions[text])
                self.redraw()

        rows = [Row(text, "", VERB_KEYS[action.verb].label) for text, action in actions.items()]
        self.push_screen(ListDialog("Actions", rows), perform)

    def _show_help(self) -> None:
        from learnetcd_tui.dialogs import show_help  # lazy: the first frame has no dialog

        show_help(self, keys=HELP, extra=() if self._is_film else ACTION_HELP)
