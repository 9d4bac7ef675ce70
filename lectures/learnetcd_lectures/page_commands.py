"""What the lecturer's pages can send: an action for a key, and a command for anything else.

    {"do": "crash", "target": "member 2"}       a click on the stage; see `widgets.stage_bridge`
    {"do": "cut", "words": "12|345"}
    {"do": "logs", "words": "1 1 2 / 1 1 / 1"}
    {"do": "counts", "words": "4 19 2"}
    {"do": "go_to", "target": "12"}             the lecture's twelfth part
    {"do": "played", "words": "57"}             the page has played step 57; see `lecturer.playback`
    {"do": "raced", "words": "57"}              it has shown the race in the beat that ends there

A page can act only on the simulated cluster. It cannot open or save a file, or use the prompt.
"""

import json
import re
from dataclasses import dataclass
from typing import Literal, get_args

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.log_tables.table import parse_table

PlayAction = Literal["play", "pause", "faster", "slower", "hold", "release"]
"""Play waits from "hold" to "release", while a menu is open."""

CodeAction = Literal["code", "edition"]
"""These open or close the code beside the picture, and switch its edition."""

Action = Literal[
    "next",
    "advance",
    "back",
    "blank",
    "address",
    "switch",
    "why",
    "close",
    "return",
    "keep",
    "vote_again",
    PlayAction,
    CodeAction,
]
"""What a key does. "advance" is like "next", but never closes a vote. "keep" and "vote_again"
resolve a `rewording`."""

ACTIONS: dict[bytes, Action] = {action.encode(): action for action in get_args(Action)}

NUMBER = "[0-9]{1,9}"
MEMBER = "member [1-7]"
LINK = "link [1-7] [1-7]"
MESSAGE = f"message {NUMBER}(-{NUMBER}){{3}}"

TARGETS = {
    "crash": MEMBER,
    "restart": MEMBER,
    "isolate": MEMBER,
    "time_out": MEMBER,
    "put": MEMBER,
    "get": MEMBER,
    "toggle": LINK,
    "heal": f"({LINK})?",
    "deliver": MESSAGE,
    "drop": MESSAGE,
    "hold": MESSAGE,
    "why": f"{MEMBER}|(entry|revision|lease) [1-7] {NUMBER}|(client|term|vote|timer) {NUMBER}",
    "cut": "",
    "time_out_together": "",
    "new_cluster": "",
    "undo": "",
    "played": "",
    "raced": "",
    "pre_vote": "",
    "logs": "",
    "outlook": "",
    "show_loss": "",
    "counts": "",
    "go_to": NUMBER,
}
"""Each action, with the pattern that its target must match. An empty one allows no target."""


@dataclass(frozen=True, slots=True)
class PageCommand:
    """An action, what was clicked, and what was typed."""

    action: str
    target: str = ""
    words: str = ""
    shown_ms: int | None = None
    """The simulated time on the page, during a race of the timers."""


def parse_page_command(body: bytes) -> PageCommand:
    """Parse the body of a request, or raise `UserError`."""
    try:
        fields = {"target": "", "words": ""} | json.loads(body)
    except ValueError, TypeError, RecursionError:  # not JSON, not an object, or nested too deep
        raise UserError('Expected a JSON object, such as {"do": "heal"}.') from None
    match fields:
        case {"do": str(action), "target": str(target), "words": str(words)} if action in TARGETS:
            if not re.fullmatch(TARGETS[action], target):
                raise UserError(f"The action {action} does not apply to {target!a}.")
            # JSON can hold half of a surrogate pair, which no file or terminal can.
            words = words.encode(errors="replace").decode()
            if action == "logs":
                parse_table(words)  # a typing error is reported to its page, and not to the class
            shown_ms = fields.get("shown_ms")
            if not isinstance(shown_ms, int | None):
                raise UserError(f"Expected an integer for shown_ms; found {shown_ms!a}.")
            return PageCommand(action, target, words, shown_ms)
    raise UserError(f"Expected text, and one of the actions {', '.join(TARGETS)}.")
