"""The keys and clicks of the stage. Any key that it does not handle works as in Inspect."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from learnetcd.controller.keys import KEYS_BY_NAME, Key
from learnetcd.controller.lists import Row, scene_rows
from learnetcd.controller.on_call import OnCall
from learnetcd.controller.start_here import START_HERE
from learnetcd.session.opening import new_cluster
from learnetcd.session.session import Session
from learnetcd.simulator.language.library import INCIDENTS, load_scene
from learnetcd_tui.app.commands import Commands
from learnetcd_tui.app.state import UiState
from learnetcd_tui.canvas import Target
from learnetcd_tui.overlays.list_overlay import ListOverlay
from learnetcd_tui.panes import start
from learnetcd_tui.stage import hints, tour
from learnetcd_tui.stage.keys import footer_keys, selection_keys

TOUR = "tour"
ON_CALL = "on call"

KEY_ROWS = {
    "other size": ("0", "A new cluster of 1 to 7 members."),
    "your logs": ("J", "Type a table of logs. Is it possible? Who can win?"),
}
"""The rows of the scene list that press a key, each with its description."""

PICTURE_SCENES = {
    "v3-lock-lost": "A paused client loses its lock, and cannot write.",
    "v3-watch-compacted": "A watch asks for history that has been compacted.",
}
"""Scenes that introduce the pictures of clients and the store."""

ON_CALL_KEYS = {"f2": "hint", "f3": "undo", "f4": "reveal"}
"""The keys of an incident, which also work while the user is typing."""

UNCHANGED_ON_CALL = ("f1", "q", "s", "w", "x")
"""The keys that keep their usual meaning during an incident."""

FILM_MOVES = {"left": -1, "right": 1, "space": 1, "enter": 1}
"""How far each key moves in an incident's film, the replay of what happened in the cluster."""


class StageInput:
    """Turns input on the stage into moves of the player, or passes it on to the commands."""

    def __init__(self, ui: UiState, commands: Commands) -> None:
        self.ui = ui
        self.controller = ui.controller
        self.commands = commands
        commands.press_on_stage = self._press_menu_key

    def handle_console_key(self, pressed: str, character: str | None) -> None:
        """Handle a key while the etcdctl prompt is open."""
        if console := self.ui.player.open_console:
            self.controller.notice = ""
            line = console.handle_key(self.controller.prompt, pressed, character)
            if line is not None:
                self.ui.player.run_line(line)

    def handle_key(self, pressed: str) -> None:
        """Handle a key while the stage is shown."""
        on_call = self.controller.on_call
        if on_call and pressed not in UNCHANGED_ON_CALL:
            self._handle_on_call_key(on_call, pressed)
            return
        self._handle_stage_key(self._normalize_key_case(pressed))

    def _press_menu_key(self, key: Key) -> None:
        if key.action == "show_logs":
            self.ui.player.show_picture("logs")
            return
        name, *_ = key.keys.split(",")
        self._handle_stage_key(name)

    def _handle_stage_key(self, pressed: str) -> None:
        player = self.ui.player
        if player.is_touring and self._visible_hint() == tour.FINISHED:
            self._end_tour()
        is_explaining = self.ui.focus_state.focus == "explain"
        self.ui.focus_state.send_to_back("explain")
        moves = self._moves()
        if player.shows_code and pressed in ("up", "down"):
            player.scroll_code(pressed)
        elif pressed == "enter" and player.has_selected_message:
            self.controller.do("deliver")
        elif pressed in moves:
            moves[pressed]()
        elif pressed == "question_mark":
            self._cycle_explanation(is_explaining=is_explaining)
        elif pressed == "escape":
            self._close_explanation_or_escape(is_explaining=is_explaining)
        elif key := KEYS_BY_NAME.get(pressed):
            self._press_inspect_key(key)
        elif len(pressed) == 1:
            self.controller.notice = f"{pressed!r} does nothing here. F1 lists all keys."

    def _cycle_explanation(self, *, is_explaining: bool) -> None:
        """Handle `?`: explain the beat, and then show its code. Inspect explains a selection."""
        player = self.ui.player
        if self.controller.is_showing_rejection and not (player.shows_why or is_explaining):
            self.controller.notice = hints.REJECTED.format(self.controller.notice)
        elif player.shows_why and not player.shows_code:
            player.shows_why = False
            player.shows_code = True
        elif is_explaining or player.shows_why:
            player.shows_why = False
        elif player.selected is None:
            player.shows_why = True
            player.is_playing = False
        else:
            self._press_inspect_key(KEYS_BY_NAME["question_mark"])

    def _close_explanation_or_escape(self, *, is_explaining: bool) -> None:
        """Handle Esc, which closes one thing at a time: the reason, the selection, the code."""
        player = self.ui.player
        if is_explaining or player.shows_why:
            player.shows_why = False
        elif player.shows_code and player.selected is None:
            player.shows_code = False
        else:
            self._handle_escape()

    def _press_inspect_key(self, key: Key) -> None:
        player = self.ui.player
        player.is_playing = False
        self.commands.press_key(player.prepare_key_defaults(key))
        if key.action == "choose_member" and not self.controller.was_rejected:
            player.select(Target("member", member=self.controller.member))
        elif key.label == "k":
            self.controller.notice = "Esc returns to the stage. To crash a member, press Shift-K."

    def _moves(self) -> dict[str, Callable[[], None]]:
        player = self.ui.player
        return {
            "right": player.next,
            "enter": player.next,
            "pagedown": player.next,
            "left": player.back,
            "pageup": player.back,
            "down": partial(player.select_neighbor, +1),
            "up": partial(player.select_neighbor, -1),
            "tab": player.switch_picture,
            "shift+tab": player.switch_picture,
            "plus": partial(player.change_speed, +1),
            "equals_sign": partial(player.change_speed, +1),
            "minus": partial(player.change_speed, -1),
            "space": player.toggle_play,
            "home": player.first,
            "s": self._show_scene_list,
            "I": self.ui.switch_view,
        }

    def click(self, target: Target) -> None:
        """Act on the thing that was clicked."""
        player = self.ui.player
        self.ui.focus_state.send_to_back("explain")
        match target.kind:
            case _ if self.controller.on_call:
                pressed = target.name if target.kind == "press" else ""
                self.handle_key(pressed)
            case "member" | "flight":
                player.select(target)
            case "link":
                player.move(lambda: player.stage.toggle_link(*target.link))
            case "beat":
                player.move(lambda: player.stage.seek(target.index))
            case "press":
                if player.console:
                    player.console.is_open = False
                self.handle_key(target.name)
            case "answer":
                self.commands.select_target(target)
            case _:
                self.controller.select(target)
                self.commands.do_why()

    def _handle_on_call_key(self, on_call: OnCall, pressed: str) -> None:
        player = self.ui.player
        view = on_call.view()
        if pressed == "f2" and view.is_solved and view.following:
            self.controller.do("play", view.following)
        elif pressed in ON_CALL_KEYS or (pressed == "escape" and view.is_revealed):
            self.ui.prefers_stage = True
            self.ui.is_peeking = False
            action = ON_CALL_KEYS.get(pressed, "reveal")  # like F4, Esc hides the film again
            player.move(lambda: on_call.do(action))
            player.film_position = 0 if view.is_solved else len(on_call.film())
        elif view.is_revealed and pressed == "I":
            self.ui.switch_view()
        elif view.is_revealed:
            player.film_position += FILM_MOVES.get(pressed, 0)
        elif pressed in ("enter", "dollar_sign"):
            self.commands.open_console()

    def _normalize_key_case(self, pressed: str) -> str:
        """Capitalize a letter that the stage offers, except in lessons, which use both cases.

        `k` shows the store in both views, so that it never crashes a member by surprise.
        """
        state = self.ui.picture.stage if self.ui.picture else None
        if state is None or self.ui.is_guided or pressed == "k":
            return pressed
        hints = footer_keys(state)
        if state.selected:
            _, selection_hints = selection_keys(state)
            hints += selection_hints
        offered = {"I", "C"} | {name for name, _, _ in hints}
        if self.ui.player.is_touring:
            offered.update(tour.KEYS)
        if "Press U" in state.hint:  # the code pane's footer lacks it
            offered.add("U")
        return pressed.upper() if pressed.upper() in offered else pressed

    def _handle_escape(self) -> None:
        """Clear the selection, the question and the notice. If there are none, end the tour."""
        player = self.ui.player
        has_selection = player.selected or not self.controller.follows_leader
        has_other_use = has_selection or self.controller.card or self.controller.notice
        player.selected = None
        self.controller.follows_leader = True
        self.controller.notice = ""
        self.commands.do_escape()
        if player.is_touring and not has_other_use:
            self._end_tour()
            self.controller.notice = tour.SKIPPED

    def _visible_hint(self) -> str:
        return self.ui.picture.stage.hint if self.ui.picture and self.ui.picture.stage else ""

    def _end_tour(self) -> None:
        self.ui.player.is_touring = False
        self.ui.preferences.set("has_seen_tour", True)

    def _show_scene_list(self) -> None:
        summaries = START_HERE | PICTURE_SCENES | start.ROWS
        scenes = {row.name: row for row in scene_rows(self.controller)}
        keywords = {name: row.keywords for name, row in scenes.items()}
        rows = [
            Row(name, "", text, keywords=keywords.get(name, ())) for name, text in summaries.items()
        ]
        incidents = [
            Row(name, "", load_scene(name).summary, keywords=("incident",)) for name in INCIDENTS
        ]
        rows.append(Row(TOUR, "", "An election, a write and a crash, in two minutes."))
        rows.append(Row(ON_CALL, "", "Repair a broken cluster at the prompt."))
        rows += [Row(name, "", text) for name, (_, text) in KEY_ROWS.items()]
        listed = ListOverlay(
            "Scenes and lessons", rows, self._open_row, more_rows=[*scenes.values(), *incidents]
        )
        self.ui.overlay = self.commands.with_search(listed, is_list_first=False)

    def _open_row(self, name: str) -> None:
        self.ui.player.is_touring = name == TOUR
        self.ui.player.is_playing = False
        self.controller.follows_leader = True
        if name == TOUR:
            self.ui.guide = None
            self.controller.switch_run(Session(new_cluster()))
        elif name in KEY_ROWS:
            self.ui.guide = None
            key, _ = KEY_ROWS[name]
            self.commands.press_key(KEYS_BY_NAME[key])
        elif name == ON_CALL:
            self.commands.open_start_item(INCIDENTS[0])
        else:
            self.commands.open_start_item(name)
        if not self.controller.was_rejected:
            self.controller.notice = ""
