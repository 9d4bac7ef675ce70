"""The browser bridge: turns the messages of a browser into acts, and the cluster into a page.

    bridge.press("n")                     the user pressed a key, or the button of that key
    bridge.point("entry 1 3")             the user clicked an entry: why is it there?
    bridge.submit("cut", "1|23")          the user typed words, or picked them from a list
    bridge.shown()["panes"]               the page, pane by pane

A key does what it does in the terminal: both read the same table. The browser keeps Tab, Ctrl-P,
quitting, and the switch between light and dark.
"""

from __future__ import annotations

from contextlib import suppress
from time import monotonic
from typing import Any

from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError
from learnetcd.session.controller.controller import ACTS, Controller
from learnetcd.session.controller.keys import KEYS, Key
from learnetcd.session.controller.lists import LISTS, Choosable
from learnetcd.session.controller.target import Target
from learnetcd.session.figures.svg import Markup
from learnetcd.session.session import Session
from learnetcd.widgets import panes, prompts
from learnetcd.widgets.stage_bridge import StageBridge

BROWSER_NAMES = {
    "full_stop": ".", "comma": ",", "question_mark": "?", "exclamation_mark": "!", "colon": ":",
    "plus": "+", "equals_sign": "=", "minus": "-", "left_square_bracket": "[",
    "right_square_bracket": "]", "space": " ", "pageup": "PageUp", "pagedown": "PageDown",
    "home": "Home", "end": "End", "up": "ArrowUp", "down": "ArrowDown", "enter": "Enter",
    "escape": "Escape", "f1": "F1", "less_than_sign": "<", "greater_than_sign": ">",
}  # fmt: skip
"""The browser's names of the keys that are no letters."""

LEFT_TO_THE_BROWSER = ("pane_after", "pane_before", "jump", "light", "command_palette", "quit")

KEYS_HERE = tuple(key for key in KEYS if key.act not in LEFT_TO_THE_BROWSER)


def by_name() -> dict[str, Key]:
    """Each key by its name in the browser, and by the label of its button."""
    named = {key.label: key for key in KEYS_HERE}
    for key in KEYS_HERE:
        for name in key.keys.split(","):
            called = BROWSER_NAMES.get(name, name if len(name) == 1 else "")
            if called:
                named[called] = key
    return named


NAMED = by_name()

LONGEST_PULSE_S = 0.5
"""The most time that passes at once: after a browser has slept, the cluster does not catch up."""

LONGEST_OPENING_S = 0.2
"""How long a pulse plays a long recording."""


class BrowserBridge:
    """A controller that a browser uses."""

    def __init__(self, session: Session, opening: int = 0) -> None:
        """Make a controller for a session, whose stage opens at the step `opening`."""
        self.controller = Controller(session)
        self.open: Key | Choosable | None = None
        """What the user is asked for: the words after a key, or one row of a list; or the help."""
        self.opened = ""
        """The pane that the page unfolds."""
        self.pulsed_at = monotonic()
        self.stage = StageBridge(self.controller, opening)
        self.responds_to = ""
        """The id of the last message from the stage, which waits for its response."""

    # -- messages from the browser ---------------------------------------------------------------

    def hear(self, message: dict[str, Any]) -> bool:
        """A key, a click, words, or that time has passed; returns whether there is news to show."""
        self.responds_to = message.get("id", self.responds_to)
        match message:
            case {"stage": dict(command)}:
                self.open, self.opened = None, ""
                self.stage.execute(command)
            case {"key": str(name)}:
                self.press(name)
            case {"target": str(words)}:
                self.point(words)
            case {"act": str(act), "words": str(words)}:
                self.submit(act, words)
            case {"pulse": True}:
                return self.pulse()
        return True

    def press(self, name: str) -> None:
        """The user pressed a key."""
        if self.open is None and name.upper() in self.answers():
            self.controller.do("predict", name)
            return
        key = NAMED.get(name)
        if key is None:
            return
        was_open, was_unfolded = self.open, self.opened
        self.open, self.opened = None, ""
        if name in ("ArrowUp", "ArrowDown"):
            self.controller.cursor += 1 if name == "ArrowDown" else -1
        elif key.asks or key.act == "help":
            self.open = None if was_open is key else key
        elif key.act in LISTS:
            self.open = None if was_open is LISTS[key.act] else LISTS[key.act]
        elif key.act == "safety":
            self.opened = "safety"
        elif key.act == "show":
            self.opened = unfolded(key.words.split(), was_unfolded)
        elif key.act == "escape":
            self.controller.card = None
        elif key.act == "enter":
            self.controller.do("take")
        elif key.act in ACTS:
            self.controller.do(key.act, key.words)

    def point(self, words: str) -> None:
        """The user clicked a thing in a picture or in a list."""
        self.opened = ""
        target = target_of(words)
        match target.kind:
            case "choice":
                self.controller.cursor = target.index
                self.controller.do("take")
            case "step":
                self.controller.do("seek", str(target.index))
            case "branch":
                self.controller.do("branch", target.name)
            case "member" if target.member != self.controller.member:
                self.controller.notice = f"Keys act on {member_name(target.member)} now."
                self.controller.choose(target)
            case _:
                self.controller.choose(target)
                self.controller.do("why")

    def answers(self) -> tuple[str, ...]:
        """The letters that answer the open question, in the place of other keys."""
        card = self.controller.card
        return () if card is None else card.letters

    def submit(self, act: str, words: str) -> None:
        """The user typed words after a key, or picked them from a list."""
        self.open, self.opened = None, ""
        if act in ACTS:
            self.controller.do(act, words)

    def pulse(self) -> bool:
        """Let time pass if the cluster runs; return whether there is anything new to show."""
        now = monotonic()
        elapsed, self.pulsed_at = min(now - self.pulsed_at, LONGEST_PULSE_S), now
        is_opening = self.controller.is_opening
        while self.controller.is_opening and monotonic() < now + LONGEST_OPENING_S:
            self.controller.play_on()
        if self.controller.running:
            self.controller.pass_time(elapsed)
            return True
        if is_opening:
            return True
        return self.controller.has_news()

    # -- what the browser shows ------------------------------------------------------------------

    def shown(self) -> dict[str, object]:
        """All that a browser needs for this step."""
        state = self.controller.view_state()
        bodies = panes.panes(state, self.asked())
        return {
            "stage": self.stage.script(),
            "responds_to": self.responds_to,
            "prompts": self.open is not None or bool(self.opened),
            "title": panes.page_title(state),
            "step": state.view.step,
            "said": panes.sentence_of(state),
            "running": state.running or bool(state.opening),
            "live": self.controller.session.is_live,
            "opened": self.opened,
            "greyed": "",  # what cannot be pressed here; on a page of the book, most things
            "keys": [*NAMED, *map(str.lower, self.answers())],
            "panes": [
                {"name": name, "title": title, "folded": name in panes.FOLDED, "body": bodies[name]}
                for name, title in panes.TITLES.items()
            ],
        }

    def asked(self) -> Markup:
        """The open question, list or help, as a part of the page."""
        match self.open:
            case None:
                card = self.controller.card
                return Markup() if card is None else prompts.prediction(card)
            case Key(act="help"):
                return prompts.all_keys(KEYS_HERE)
            case Key() as key:
                return prompts.question(key, member_name(self.controller.member))
            case shown:
                with suppress(UserError):
                    return prompts.choosable(shown, shown.rows(self.controller))
                return Markup()


UNFOLDED = {"disk": "disk", "keys": "keyspace", "v3": "v3"}
"""The panes of the terminal that are folds of the page."""


def unfolded(names: list[str], last: str) -> str:
    """The next pane that a key unfolds: the one after the last, or the first; empty if none."""
    panes = [UNFOLDED[name] for name in names if name in UNFOLDED]
    return "" if not panes else panes[(panes.index(last) + 1) % len(panes) if last in panes else 0]


def target_of(words: str) -> Target:
    """The thing that was clicked, from its name: `entry 1 3`, `message 1 2 7`, `branch main`."""
    kind, _, rest = words.partition(" ")
    if kind == "branch":
        return Target("branch", name=rest)
    numbers = [int(number) for number in rest.split()]
    match kind, numbers:
        case "event", [member, number, ordinal, step]:
            return Target("event", index=step, event=(member, number, ordinal))
        case "message", [sender, receiver, number]:
            return Target("message", link=(sender, receiver), index=number)
        case (("entry" | "revision" | "lease"), [member, index]):
            return Target(kind, member=member, index=index)
        case (("client" | "choice" | "step" | "term"), [index]):
            return Target(kind, index=index)
        case (("member" | "vote" | "timer"), [member]):
            return Target(kind, member=member)
        case _:
            raise UserError(f"There is nothing with the name {words!r}.")
