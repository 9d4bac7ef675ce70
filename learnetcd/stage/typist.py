"""The user of the prompt, as a client in the pictures."""

from __future__ import annotations

import re

IRREGULAR = {
    "You tries ": "You try ",
    "You's ": "Your ",
    "You is ": "You are ",
    "You has ": "You have ",
}


def in_second_person(caption: str) -> str:
    """Correct the grammar of a caption about the user, such as `You writes x=1`."""
    caption = re.sub(r" (to|disconnects) You(?=[.:])", r" \1 you", caption)
    if caption.startswith("You "):
        caption = re.sub(r" and (wait|learn|receive|find|get)s\b", r" and \1", caption)
    for wrong, right in IRREGULAR.items():
        if caption.startswith(wrong):
            return right + caption.removeprefix(wrong)
    return re.sub(r"^(You \w+)s\b", r"\1", caption)
