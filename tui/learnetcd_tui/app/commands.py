"""Commands: what each key does to the panes, the prompt and the overlays.

A key with the action `x` calls the method `do_x` if there is one, and otherwise the controller.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial

from learnetcd.controller.keys import KEYS, SAVE_PROMPT_KEY, Key, panes_of
from learnetcd.controller.lists import LISTS
from learnetcd.controller.menu import FILTERS
from learnetcd.controller.menu.item import MenuItem
from learnetcd.session.opening import new_cluster
from learnetcd.session.session import Session
from learnetcd_tui import selection
from learnetcd_tui.app.state import UiState
from learnetcd_tui.canvas import Target
from learnetcd_tui.guide import ANSWER, NEXT_PAGE, CourseSearch, Lesson
from learnetcd_tui.overlays import builders, glossary
from learnetcd_tui.overlays.help import essential_keys, help_text
from learnetcd_tui.overlays.list_overlay import ListOverlay
from learnetcd_tui.overlays.menu_overlay import MenuOverlay
from learnetcd_tui.overlays.search_overlay import SearchOverlay
from learnetcd_tui.overlays.table_overlay import TableOverlay
from learnetcd_tui.overlays.text_overlay import TextOverlay
from learnetcd_tui.panes import start
from learnetcd_tui.panes.guide import page_down_distance

PANE_ACTIONS = {"space_time": "space", "safety": "safety", "start": "start"}
"""The pane of each action that only shows one."""


class Commands:
    """The commands of Inspect, most of which also work on the stage."""

    def __init__(
        self,
        ui: UiState,
        lessons: Callable[[], Sequence[Lesson]],
        search: CourseSearch,
        exit_app: Callable[[int], None],
    ) -> None:
        self.ui = ui
        self.controller = ui.controller
        self.focus_state = ui.focus_state
        self.lessons = lessons
        self.search_course = search
        self.exit = exit_app
        self.press_on_stage: Callable[[Key], None] = self.press_key
        """Presses a key that the menu has offered, with the meaning that it has on the stage."""
        self.table_editor = TableOverlay(self.controller)

    def turn_page(self, key: Key) -> None:
        """Handle a lesson key by scrolling, turning the page or prompting for an answer."""
        ui = self.ui
        assert ui.guide is not None
        if key is ANSWER:
            ui.prompt.open(key, self.answer)
            return
        assert ui.picture is not None
        rect = self.focus_state.plan.rects.get("guide")
        if rect is None:  # another pane is in front of the page
            self.focus_state.focus_pane("guide")
            return
        if key is NEXT_PAGE:
            lines = page_down_distance(ui.picture, rect.width, rect.height - 1)
            if lines:
                self.focus_state.scroll_pane("guide", lines)
                return
        self.focus_state.scroll["guide"] = 0
        by = +1 if key is NEXT_PAGE else -1
        self.switch_session(ui.guide.turn_page(by))

    def answer(self, text: str) -> None:
        """Check the answer to the page's question."""
        if self.ui.guide is not None:
            self.switch_session(self.ui.guide.answer(text))

    def switch_session(self, session: Session | None) -> None:
        """Switch to the session that the guide opened, if any."""
        if session is not None:
            self.controller.switch_run(session)

    def press_key(self, key: Key) -> None:
        """Prompt for a key's argument if it needs one; otherwise, perform its action."""
        if key.action == "etcdctl":
            self.open_console()
        elif self.controller.warn_if_simulated_past(key.action):
            return
        elif key.action == "logs":
            self.ui.overlay = self.table_editor
        elif key.prompt:
            self.ui.prompt.open(key, partial(self.submit_argument, key))
        elif do := getattr(self, f"do_{key.action}", None):
            do()
        elif key.action in PANE_ACTIONS:
            self.show(PANE_ACTIONS[key.action])
        elif key.action in FILTERS:
            self.do_menu(key.action)
        elif key.action in LISTS:
            listed = builders.list_overlay(LISTS[key.action], self.controller)
            self.ui.overlay = self.with_search(listed) if key.action == "scenes" else listed
        elif key.action == "show":
            self.show(key.argument)
        else:
            self.controller.do(key.action, key.argument)

    def submit_argument(self, key: Key, text: str) -> None:
        """Perform a key's action with the text from its prompt."""
        self.controller.do(key.action, text or key.argument)
        if key.action == "compare_reads":
            self.focus_state.focus_pane("explain")

    def open_console(self) -> None:
        """Open the etcdctl prompt on the stage."""
        ui = self.ui
        if not self.controller.prompt.is_available:
            self.controller.notice = "These members are real. Run etcdctl in another terminal."
            return
        from learnetcd_tui.stage.console import Console  # lazy: it needs `ctl`

        ui.player.console = ui.player.console or Console()
        ui.player.console.is_open = True
        ui.prefers_stage = True
        ui.is_peeking = False
        self.controller.notice = ""
        self.focus_state.focus_pane(ui.home_pane)

    def close_overlay(self, picked: str | None) -> None:
        """Close the overlay and act on its selection."""
        assert self.ui.overlay is not None
        overlay = self.ui.overlay
        self.ui.overlay = None
        if picked is not None and (next_overlay := overlay.handle_selection(picked)):
            self.ui.overlay = next_overlay

    def move(self, direction: str) -> None:
        """Handle an arrow key by moving the selection within this pane, or by scrolling it."""
        assert self.ui.picture is not None
        target = selection.next_target(self.ui.picture, direction)
        if target is not None:
            self.select_target(target)
        else:
            lines = 1 if direction in ("down", "right") else -1
            self.focus_state.scroll_pane(self.focus_state.focus, lines)

    def select_target(self, target: Target) -> None:
        """Select a target; selecting a step seeks to it, and selecting a tab shows it."""
        match target.kind:
            case "choice":
                self.controller.cursor = target.index
            case "step":
                self.controller.do("seek", str(target.index))
            case "tab":
                self.focus_state.focus_pane(target.name)
            case "answer":
                self.controller.do("predict", target.name)
            case "start":
                self.focus_state.scroll["start"] = target.index
            case "key":
                self.press_key(next(key for key in KEYS if key.action == target.name))
            case _:
                self.controller.select(target)
                self.focus_state.scroll_to_selection()

    def click(self, target: Target) -> None:
        """Select a target, or activate it if it is already selected."""
        assert self.ui.picture is not None
        picture = self.ui.picture
        was_selected = target in (picture.selected, Target("choice", index=picture.cursor))
        self.select_target(target)
        if was_selected and target.kind == "message":
            self.do_why()
        elif was_selected:
            self.do_enter()

    def do_enter(self) -> None:
        """Activate the selection in the focused pane."""
        if self.focus_state.focus == "next":
            self.controller.do("take")
        elif self.focus_state.focus == "flight" and self.controller.selected_packet:
            self.controller.do("deliver")
        elif self.focus_state.focus == "start":
            selected_row = self.focus_state.scroll.get("start", 0)
            self.open_start_item(list(start.ROWS)[selected_row])
        else:
            self.do_why()

    def open_start_item(self, name: str) -> None:
        """Open an item from the start pane: a scene ready to play, a lesson or a new cluster."""
        if name == start.LESSONS:
            self.ui.overlay = self.with_search(
                builders.lessons_overlay(self.lessons(), self.open_lesson)
            )
        elif name == start.OWN_CLUSTER:
            self.ui.guide = None
            if self.controller.session.view().scene:
                self.controller.switch_run(Session(new_cluster()))
            self.focus_state.focus_pane("")
        else:
            self.controller.do("play", name)
            # Select the next item for when the user returns.
            self.focus_state.scroll_pane("start", +1)
            self.focus_state.focus_pane("")

    def with_search(self, listed: ListOverlay, *, is_list_first: bool = True) -> SearchOverlay:
        """Let a list of scenes or lessons search the whole course."""
        return SearchOverlay(
            listed,
            self.search_course,
            self.open_start_item,
            self.open_lesson,
            is_list_first=is_list_first,
        )

    def open_lesson(self, lesson: Lesson) -> None:
        """Open a lesson next to its cluster, keeping the current run as a branch."""
        session, self.ui.guide = lesson.open()
        self.controller.switch_run(session)
        self.focus_state.focus_pane("guide")

    def do_why(self) -> None:
        """Explain the selected target."""
        self.controller.do("why")
        self.focus_state.focus_pane("explain")

    def do_outlook(self) -> None:
        """Explain who can win, and what can be lost."""
        self.controller.do("outlook")
        if not self.controller.was_rejected:
            self.focus_state.focus_pane("explain")

    def do_show_loss(self) -> None:
        """Record a run that loses an entry, and close "Why?", which would cover the notice."""
        self.controller.do("show_loss")
        self.ui.player.shows_why = False

    def do_glossary(self) -> None:
        """Show the glossary, including where each term is currently visible."""
        assert self.ui.picture is not None
        self.ui.overlay = glossary.glossary(self.ui.picture, self.go_to)

    def go_to(self, location: glossary.TermLocation) -> None:
        """Focus the pane that shows an example of a glossary term."""
        if location.target is not None:
            self.select_target(location.target)
        self.focus_state.focus_pane(location.pane)

    def show(self, names: str) -> None:
        """Bring a pane to the front; repeating the key cycles through `names` and then back."""
        # An empty name stands for the initial layout, where the cycle starts and ends.
        panes = ["", *panes_of(names, self.controller.session.view().api), ""]
        focus = self.focus_state.focus
        position = panes.index(focus) if focus in panes else 0
        self.focus_state.focus_pane(panes[position + 1])
        if self.focus_state.focus not in panes:
            self.ui.is_peeking = False

    def do_escape(self) -> None:
        """Close the open question or tab."""
        self.controller.card = None
        self.ui.is_peeking = False
        self.focus_state.focus_pane("")

    def do_light(self) -> None:
        """Toggle between the light and dark themes."""
        self.ui.light = not self.ui.light

    def do_help(self) -> None:
        """Show one screen of keys."""
        lines = essential_keys(on_stage=self.ui.is_stage_shown)
        hint = "Enter all keys and symbols   Esc close"
        self.ui.overlay = TextOverlay("Keys", lambda width: lines, hint, self._show_all_keys)

    def _show_all_keys(self) -> None:
        text = partial(help_text, lessons=self.lessons(), on_stage=self.ui.is_stage_shown)
        self.ui.overlay = TextOverlay("All keys", text)

    def do_menu(self, filter_name: str = "") -> None:
        """Open the menu of what is possible now."""
        self.ui.overlay = MenuOverlay(
            self.controller,
            self._press_menu_key,
            self._run_menu_command,
            filter_name,
            on_stage=self.ui.is_stage_shown,
        )

    def _run_menu_command(self, command: str) -> None:
        if self.ui.is_stage_shown:
            self.ui.player.run_command(command)
        else:
            self.controller.do("more", command)

    def _press_menu_key(self, item: MenuItem) -> None:
        assert item.key is not None
        if not item.concerns(self.controller.member):
            self.ui.player.select(Target("member", member=item.member))
        if self.ui.is_stage_shown:
            self.press_on_stage(item.key)
        else:
            self.press_key(item.key)

    def do_switch_view(self) -> None:
        """Switch between the stage and Inspect."""
        self.ui.switch_view()

    def do_jump(self) -> None:
        """Show the letters of the panes."""
        self.focus_state.jumping = True

    def do_pane_after(self) -> None:
        """Focus the next pane."""
        self.focus_state.cycle_focus(+1)

    def do_pane_before(self) -> None:
        """Focus the previous pane."""
        self.focus_state.cycle_focus(-1)

    def do_quit(self) -> None:
        """Quit, first offering to save an unsaved run."""
        if self.controller.session.unsaved and not self.ui.is_lecture:
            self.ui.prompt.open(SAVE_PROMPT_KEY, self.save_and_quit)
        else:
            self.exit(0)

    def save_and_quit(self, text: str) -> None:
        """Quit, first saving the run if a name was given."""
        name = text.strip()
        if name not in ("", "q"):  # a second q is not meant as a file name
            self.controller.do("save", name)
            if self.controller.session.unsaved:  # saving failed
                return
        self.exit(0)
