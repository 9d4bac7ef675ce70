"""The browser bridge: turns browser messages into actions, and renders the cluster as a page.

    bridge.press("n")                     the user pressed a key or its button
    bridge.click("entry 1 3")             the user clicked an entry, asking why it is there
    bridge.submit("cut", "1|23")          the user typed an argument or picked it from a list
    bridge.display_state()["panes"]       the page, pane by pane

Keys behave as they do in the TUI, because both use the same key table. Tab, Ctrl-P, quitting and
the light/dark switch are left to the browser. A *pulse* is a periodic message from the browser,
which lets time pass.
"""

from __future__ import annotations

from contextlib import suppress
from time import monotonic
from typing import Any

from learnetcd.controller.controller import ACTIONS, Controller
from learnetcd.controller.keys import KEYS, Key, panes_of
from learnetcd.controller.lists import LISTS, SelectionList
from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError
from learnetcd.figures.svg import Markup
from learnetcd.session.session import Session
from learnetcd.stage import to_json
from learnetcd.widgets import panes, prompts
from learnetcd.widgets.stage_bridge import StageBridge, parse_click_target
from learnetcd.widgets.transcript import Transcript

BROWSER_NAMES = {
    "full_stop": ".",
    "comma": ",",
    "question_mark": "?",
    "exclamation_mark": "!",
    "colon": ":",
    "plus": "+",
    "equals_sign": "=",
    "minus": "-",
    "left_square_bracket": "[",
    "right_square_bracket": "]",
    "space": " ",
    "pageup": "PageUp",
    "pagedown": "PageDown",
    "home": "Home",
    "end": "End",
    "up": "ArrowUp",
    "down": "ArrowDown",
    "enter": "Enter",
    "escape": "Escape",
    "f1": "F1",
    "less_than_sign": "<",
    "greater_than_sign": ">",
    "dollar_sign": "$",
}
"""The browser's names for keys other than letters."""

BROWSER_HANDLED_ACTIONS = ("switch_picture", "toggle_pane", "toggle_focus", "light", "menu", "quit")

WIDGET_KEYS = tuple(key for key in KEYS if key.action not in BROWSER_HANDLED_ACTIONS)


def build_key_index() -> dict[str, Key]:
    """Index the keys by their browser names and their button labels."""
    index = {key.label: key for key in WIDGET_KEYS}
    for key in WIDGET_KEYS:
        for name in key.keys.split(","):
            if name in BROWSER_NAMES:
                index[BROWSER_NAMES[name]] = key
            elif len(name) == 1:
                index[name] = key
    return index


KEYS_BY_BROWSER_NAME = build_key_index()

MAX_PULSE_S = 0.5
"""The most time that one pulse covers, so the cluster doesn't catch up after a browser sleeps."""

MAX_LOADING_S = 0.2
"""How long each pulse spends loading a long recording."""


class BrowserBridge:
    """Connects a browser to a controller."""

    def __init__(self, session: Session, opening: int = 0) -> None:
        """Create a controller for a session, opening its stage at step `opening`."""
        self.controller = Controller(session)
        self.open: Key | SelectionList | None = None
        """The open prompt, list or help text, if any."""
        self.expanded_pane = ""
        """The pane that the page should expand."""
        self.pulsed_at = monotonic()
        self.stage = StageBridge(self.controller, opening)
        self.shows_code = False
        """Whether Inspect's code pane is open."""
        self.responds_to = ""
        """The ID of the last message from the stage, which is waiting for a response."""

    @staticmethod
    def for_transcript(transcript: Transcript) -> BrowserBridge:
        """Open a transcript's cluster, with its commands ready at the prompt."""
        bridge = BrowserBridge(transcript.open_session())
        bridge.stage.prompt.offer_transcript(transcript)
        return bridge

    # -- messages from the browser ---------------------------------------------------------------

    def handle_message(self, message: dict[str, Any]) -> bool:
        """Handle a key, click, text or pulse; return whether the display needs updating."""
        self.responds_to = message.get("id", self.responds_to)
        match message:
            case {"stage": dict(command)}:
                self._dismiss()
                self.stage.execute(command)
            case {"key": str(name)}:
                self.press(name)
            case {"target": str(text)}:
                self.click(text)
            case {"act": str(action), "words": str(text)}:
                self.submit(action, text)
            case {"code": bool(is_open)}:
                self.shows_code = is_open
            case {"pulse": True}:
                return self.pulse()
        return True

    def press(self, name: str) -> None:
        """Handle a key press. Pressing the key of an open prompt or list again closes it."""
        if self.open is None and name.upper() in self.answer_letters():
            self.controller.do("predict", name)
            return
        key = KEYS_BY_BROWSER_NAME.get(name)
        if key is None:
            return
        was_open = self.open
        was_expanded = self.expanded_pane
        self._dismiss()
        if name == "ArrowUp":
            self.controller.cursor -= 1
        elif name == "ArrowDown":
            self.controller.cursor += 1
        elif key.prompt or key.action == "help":
            self.open = None if was_open is key else key
        elif key.action in LISTS:
            self.open = None if was_open is LISTS[key.action] else LISTS[key.action]
        elif key.action == "safety":
            self.expanded_pane = "safety"
        elif key.action == "show":
            names = panes_of(key.argument, self.controller.session.view().api)
            self.expanded_pane = next_expanded_pane(names, was_expanded)
        elif key.action == "escape":
            self.controller.card = None
        elif key.action == "enter":
            self.controller.do("take")
        elif key.action in ACTIONS:
            self.controller.do(key.action, key.argument)

    def click(self, text: str) -> None:
        """Handle a click on an object in a figure or list."""
        self.expanded_pane = ""
        target = parse_click_target(text)
        match target.kind:
            case "choice":
                self.controller.cursor = target.index
                self.controller.do("take")
            case "step":
                self.controller.do("seek", str(target.index))
            case "branch":
                self.controller.do("branch", target.name)
            case "member" if target.member != self.controller.member:
                self.controller.notice = f"Actions now apply to {member_name(target.member)}."
                self.controller.select(target)
            case _:
                self.controller.select(target)
                self.controller.do("why")

    def answer_letters(self) -> tuple[str, ...]:
        """Return the letters that answer the open question, which override other keys."""
        card = self.controller.card
        return () if card is None else card.answer_keys

    def submit(self, action: str, text: str) -> None:
        """Handle an argument that the user typed or picked from a list."""
        self._dismiss()
        if action in ACTIONS:
            self.controller.do(action, text)

    def pulse(self) -> bool:
        """Advance time if the cluster is running; return whether the display needs updating."""
        now = monotonic()
        elapsed_s = min(now - self.pulsed_at, MAX_PULSE_S)
        self.pulsed_at = now
        was_loading = self.controller.is_loading
        while self.controller.is_loading and monotonic() < now + MAX_LOADING_S:
            self.controller.continue_loading()
        if self.controller.running:
            self.controller.pass_time(elapsed_s)
            return True
        if was_loading:
            return True
        return self.controller.poll_updates()

    def _dismiss(self) -> None:
        """Close the open prompt, and stop asking the page to expand a pane."""
        self.open = None
        self.expanded_pane = ""

    # -- what the browser shows ------------------------------------------------------------------

    def display_state(self) -> dict[str, object]:
        """Return everything that the browser needs to display this step."""
        if self.controller.on_call:  # an incident has no Inspect view, which is slow to render
            step = self.controller.session.view().step
            return {"stage": self.stage.script(), "responds_to": self.responds_to, "step": step}
        state = self.controller.view_state()
        bodies = panes.render_panes(state, self.render_prompt())
        code = None
        if self.shows_code and state.source:
            code = to_json(state.source.code())
        return {
            "stage": self.stage.script(),
            "responds_to": self.responds_to,
            "prompts": self.open is not None or bool(self.expanded_pane),
            "title": panes.page_title(state),
            "step": state.view.step,
            "said": panes.screen_reader_text(state),
            "running": state.running or bool(state.loading_progress),
            "live": self.controller.session.is_live,
            "code": code,
            "opened": self.expanded_pane,
            "greyed": "",  # the disabled controls; in the book, that is most of them
            "keys": [*KEYS_BY_BROWSER_NAME, *map(str.lower, self.answer_letters())],
            "panes": [
                {"name": name, "title": title, "folded": name in panes.FOLDED, "body": bodies[name]}
                for name, title in panes.TITLES.items()
            ],
        }

    def render_prompt(self) -> Markup:
        """Render the open question, list or help text."""
        match self.open:
            case None:
                card = self.controller.card
                return Markup() if card is None else prompts.render_prediction(card)
            case Key(action="help"):
                return prompts.render_key_help(WIDGET_KEYS)
            case Key() as key:
                return prompts.render_input(key, member_name(self.controller.member))
            case selection:
                with suppress(UserError):
                    return prompts.render_selection_list(selection, selection.rows(self.controller))
                return Markup()


EXPANDABLE_PANES = {"disk": "disk", "keys": "keyspace", "v3": "v3"}
"""Maps TUI panes to the page's collapsible sections."""


def next_expanded_pane(names: list[str], last: str) -> str:
    """Return the pane after `last` in a key's cycle, or the first one; empty if there are none."""
    cycle = [EXPANDABLE_PANES[name] for name in names if name in EXPANDABLE_PANES]
    if not cycle:
        return ""
    if last not in cycle:
        return cycle[0]
    return cycle[(cycle.index(last) + 1) % len(cycle)]
