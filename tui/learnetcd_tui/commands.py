"""Commands: what each key does to the panes, the prompt and the overlays.

A key with the action `x` calls the method `do_x` if there is one, and otherwise the controller.
"""

from __future__ import annotations

from functools import partial

from learnetcd.session.controller.keys import KEYS, LEAVE, Key
from learnetcd.session.controller.lists import LISTS
from learnetcd.session.session import Session
from learnetcd_tui import choosing
from learnetcd_tui.canvas import Target
from learnetcd_tui.guide import AFTER, ANSWER, Lesson
from learnetcd_tui.overlays import glossary, opening
from learnetcd_tui.overlays.help import help_text
from learnetcd_tui.overlays.overlay import OverlayClosed
from learnetcd_tui.overlays.reading import Reading
from learnetcd_tui.panes import start
from learnetcd_tui.panes.guide import next_screen
from learnetcd_tui.shell import Shell


class Commands(Shell):
    """The commands of the TUI."""

    def turn_page(self, key: Key) -> None:
        """Handle a lesson key by scrolling, turning the page or prompting for an answer."""
        assert self.guide is not None
        if key is ANSWER:
            self.prompt.open(key)
            return
        assert self.picture is not None
        place = self.gaze.plan.places.get("guide")
        if place is None:  # another pane is in front of the page
            self.gaze.turn_to("guide")
        elif key is AFTER and (lines := next_screen(self.picture, place.width, place.height - 1)):
            self.gaze.turn_wheel("guide", lines)
        else:
            self.gaze.scroll["guide"] = 0
            self.turn_to_session(self.guide.turn(+1 if key is AFTER else -1))

    def turn_to_session(self, session: Session | None) -> None:
        """Switch to the session that the guide opened, if any."""
        if session is not None:
            self.controller.turn_to(session)

    def press_key(self, key: Key) -> None:
        """Prompt for a key's argument if it needs one; otherwise, perform its action."""
        if self.controller.warns(key.act):
            return
        if key.asks:
            self.prompt.open(key)
        elif do := getattr(self, f"do_{key.act}", None):
            do()
        elif key.act in LISTS:
            self.overlay = opening.list_of(LISTS[key.act], self.controller)
        elif key.act == "show":
            self.show(key.words)
        else:
            self.controller.do(key.act, key.words)

    def answer_prompt(self) -> None:
        """Submit the text in the prompt."""
        key, words = self.prompt.key, self.prompt.typed
        self.prompt.close()
        if key is LEAVE:
            self.leave(words.strip())
        elif key is ANSWER and self.guide is not None:
            self.turn_to_session(self.guide.answer(words))
        elif key is not None:
            self.controller.do(key.act, words or key.words)
            if key.act == "compare_reads":
                self.gaze.turn_to("explain")

    def close_overlay(self, ended: OverlayClosed) -> None:
        """Close the overlay and act on its selection."""
        assert self.overlay is not None
        overlay, self.overlay = self.overlay, None
        if ended.picked is not None and (next_one := overlay.follow(ended.picked)):
            self.overlay = next_one

    def move(self, direction: str) -> None:
        """Handle an arrow key by moving the selection within this pane, or by scrolling it."""
        assert self.picture is not None
        target = choosing.moved(self.picture, direction)
        if target is not None:
            self.choose(target)
        else:
            self.gaze.turn_wheel(self.gaze.focus, 1 if direction in ("down", "right") else -1)

    def choose(self, target: Target) -> None:
        """Select a target; selecting a step seeks to it, and selecting a tab shows it."""
        match target.kind:
            case "choice":
                self.controller.cursor = target.index
            case "step":
                self.controller.do("seek", str(target.index))
            case "tab":
                self.gaze.turn_to(target.name)
            case "answer":
                self.controller.do("predict", target.name)
            case "start":
                self.gaze.scroll["start"] = target.index
            case "key":
                self.press_key(next(key for key in KEYS if key.act == target.name))
            case _:
                self.controller.choose(target)
                self.gaze.look_at_the_chosen()

    def do_enter(self) -> None:
        """Activate the selection in the focused pane."""
        if self.gaze.focus == "next":
            self.controller.do("take")
        elif self.gaze.focus == "start":
            self.begin_at(list(start.ROWS)[self.gaze.scroll.get("start", 0)])
        else:
            self.do_why()

    def begin_at(self, name: str) -> None:
        """Open an item from the start pane: a scene ready to play, a lesson or a new cluster."""
        if name == start.LESSONS:
            self.overlay = opening.lessons(self.lessons(), self.open_lesson)
        elif name == start.OWN:
            self.guide = None
            if self.controller.session.view().scene:
                self.controller.turn_to(Session.open())
            self.gaze.turn_to("")
        else:
            self.controller.do("play", name)
            self.gaze.turn_wheel("start", +1)  # select the next item for when the user returns
            self.gaze.turn_to("")

    def open_lesson(self, lesson: Lesson) -> None:
        """Open a lesson next to its cluster, keeping the current run as a branch."""
        session, self.guide = lesson.opens()
        self.controller.turn_to(session)
        self.gaze.turn_to("guide")

    def do_why(self) -> None:
        """Explain the selected target."""
        self.controller.do("why")
        self.gaze.turn_to("explain")

    def do_glossary(self) -> None:
        """Show the glossary, including where each term is currently visible."""
        assert self.picture is not None
        self.overlay = glossary.glossary(self.picture, self.go_to)

    def go_to(self, place: glossary.Place) -> None:
        """Focus the pane that shows an example of a glossary term."""
        if place.target is not None:
            self.choose(place.target)
        self.gaze.turn_to(place.pane)

    def do_space_time(self) -> None:
        """Show the messages of the last steps as arrows."""
        self.show("space")

    def do_start(self) -> None:
        """Show the start pane."""
        self.show("start")

    def do_safety(self) -> None:
        """Show the invariants."""
        self.show("safety")

    def show(self, names: str) -> None:
        """Bring a pane to the front; repeating the key cycles through `names` and then back."""
        panes = ["", *names.split(), ""]
        focus = self.gaze.focus
        self.gaze.turn_to(panes[panes.index(focus) + 1] if focus in panes else panes[1])
        self.is_peeking &= self.gaze.focus in panes

    def do_escape(self) -> None:
        """Close the open question or tab."""
        self.controller.card = None
        self.is_peeking = False
        self.gaze.turn_to("")

    def do_light(self) -> None:
        """Toggle between the light and dark themes."""
        self.light = not self.light

    def do_help(self) -> None:
        """Show the key help."""
        text = partial(help_text, lessons=self.lessons(), on_stage=True)
        self.overlay = (
            Reading("Keys", text) if self.is_on_stage else opening.all_keys(self.lessons())
        )

    def do_command_palette(self) -> None:
        """Open the command palette."""
        self.overlay = opening.palette(self.press_key)

    def do_jump(self) -> None:
        """Show the letters of the panes."""
        self.gaze.jumping = True

    def do_pane_after(self) -> None:
        """Focus the next pane."""
        self.gaze.turn(+1)

    def do_pane_before(self) -> None:
        """Focus the previous pane."""
        self.gaze.turn(-1)

    def do_quit(self) -> None:
        """Quit, first offering to save an unsaved run."""
        if self.controller.session.unsaved:
            self.prompt.open(LEAVE)
        else:
            self.exit(0)

    def leave(self, words: str) -> None:
        """Quit, first saving the run if a name was given."""
        if words and words != "q":
            self.controller.do("save", words)
            if self.controller.session.unsaved:
                return
        self.exit(0)
