"""Which key does what in a lecture's terminal.

    meaning("pagedown", presentation, "picture")      "next"
    meaning("K", presentation, "picture")             "tui": it crashes a member, as in the TUI
    meaning("K", presentation, "slide")               "stray": it does nothing

The TUI's keys work only while the terminal shows the picture alone, so that a stray key never
changes a cluster that the lecturer isn't looking at.
"""

from typing import Literal

from learnetcd_lectures.page_commands import Action
from learnetcd_lectures.presentation import Presentation

Shown = Literal["picture", "slide", "notes"]
"""What the terminal shows. A question below the picture counts as a slide."""

Meaning = Action | Literal["counts", "tui", "stray"]

KEYS: dict[str, Action] = {
    "pagedown": "next",
    "right": "next",
    "pageup": "back",
    "left": "back",
    "b": "blank",
    "Q": "address",
    "tab": "switch",
    "backspace": "return",
}
"""The keys that mean the same everywhere."""

SLIDE_KEYS: dict[str, Action] = {
    "down": "next",
    "full_stop": "next",
    "space": "advance",
    "enter": "advance",
    "up": "back",
    "comma": "back",
    "question_mark": "why",
    "escape": "close",
}
"""The keys of a slide and of the notes. Some clickers send arrows or a period."""

REWORDING_KEYS: dict[str, Action] = {"k": "keep", "a": "vote_again"}

SCROLL_KEYS = {"down": 1, "up": -1}
"""These leave a slide that is too tall only once they have scrolled to its edge."""

COUNT_SEPARATORS = ("space", "comma", "enter")
"""After a digit, these belong to a show of hands, even if it is typed too early or too late."""

STEP_KEYS = ("full_stop", "space", "n", "N", "e", "m")
"""The TUI's keys that advance the cluster. They stop at the lecture's questions."""

REVEALING_KEYS = ("question_mark", "r", "end", "right_square_bracket", "Y", "exclamation_mark")
"""The TUI's other keys that would give away an answer."""

HELP = (
    ("PgDn PgUp", "advance or go back in the lecture, like → and ←"),
    ("4 19 2", "at a question: the counts of a show of hands, then Enter"),
    ("b Q", "blank the display, or show the QR code for phones"),
    ("Backspace", "return to the lecture after trying something else"),
    ("J v", "open the projector page; switch between notes and lecture"),
)
LECTURE_HELP = (("Esc", "set a card or a question aside, so that the keys below work"),)
NOTES_HELP = (
    ("?", "explain the last step on the projector"),
    ("Tab", "show another picture of the same step"),
    ("q", "quit"),
)


def meaning(key: str, presentation: Presentation, shown: Shown) -> Meaning:
    """Look up a key by Textual's name for it."""
    if presentation.rewording:
        return REWORDING_KEYS.get(key, "stray")
    if key in KEYS:
        return KEYS[key]
    if key.isdecimal() and _takes_counts(presentation, shown):
        return "counts"
    if shown == "picture" and not presentation.is_recorded:
        return _meaning_on_picture(key, presentation)
    return SLIDE_KEYS.get(key, "stray")


def _takes_counts(presentation: Presentation, shown: Shown) -> bool:
    """Whether digits are counts, and not members of the picture."""
    return presentation.counted_question is not None and (
        shown != "picture" or presentation.is_voting
    )


def _meaning_on_picture(key: str, presentation: Presentation) -> Meaning:
    if key == "enter":
        return "advance"
    if not presentation.is_on_script:
        return "tui"
    if key == "full_stop":
        return "next"
    if presentation.is_voting and key in (*STEP_KEYS, *REVEALING_KEYS):
        return "stray"
    if key == "n" and presentation.what_if:
        return "next"  # a scene's next caption is not recorded ahead
    if key == "space" or (key in STEP_KEYS and presentation.is_question_pending):
        return "next"  # playing or stepping would run past the next question
    return "tui"
