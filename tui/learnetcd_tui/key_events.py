"""Gives a key the same name in every terminal.

With the kitty keyboard protocol, a terminal also reports Shift or Alt on its own, and has separate
names for the keypad. An input method sends full-width characters.
"""

import re
import unicodedata

from textual.events import Key

from learnetcd.views.controller.keys import key_of_label

MODIFIER = re.compile(r"(left|right|iso_level\d)_(shift|control|alt|super|hyper|meta)|\w+_lock")

KEYPAD = {
    "add": ("plus", "+"),
    "subtract": ("minus", "-"),
    "multiply": ("asterisk", "*"),
    "divide": ("slash", "/"),
    "decimal": ("full_stop", "."),
    "separator": ("comma", ","),
    "equal": ("equals_sign", "="),
}

INPUT_METHOD_PUNCTUATION = str.maketrans("。、【】《》￥", "./[]<>$")


def normalize(event: Key) -> Key | None:
    """Return the event that a traditional terminal would cause, if any."""
    modifiers, _, name = event.key.rpartition("+")
    if MODIFIER.fullmatch(name):
        return None
    if event.key in KEYPAD:
        return Key(*KEYPAD[event.key])
    if modifiers == "shift" and len(name) == 1 and name.isalpha():
        return Key(name.upper(), name.upper())
    return event


def invisible_text(event: Key) -> str:
    """The key's space or joiner of another script, which Textual's fields would ignore."""
    character = event.character
    if character and not event.is_printable and unicodedata.category(character) in ("Zs", "Cf"):
        return character
    return ""


def command_name(event: Key) -> str:
    """The name of the key that the user means outside a text field. Other signs stay as typed."""
    if not (event.character and event.is_printable):
        return event.key
    character = unicodedata.normalize("NFKC", event.character.translate(INPUT_METHOD_PUNCTUATION))
    if key := key_of_label(character):
        return key.name
    return event.key if event.character.isascii() else character
