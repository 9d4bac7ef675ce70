"""Splits the text of an input method into one escape sequence for each character.

With the kitty keyboard protocol, a whole phrase arrives in one sequence, and Textual gives up on a
sequence after 32 characters. Raising that limit would make its parser slow on long phrases.

    ESC[0;;20320:22909u     becomes     ESC[0;;20320u ESC[0;;22909u
"""

import re

KEY_WITH_TEXT = re.compile(r"(?P<key>\x1b\[\d*;\d*;)\d+:\Z")
"""The key, the modifiers, and a code point that another will follow."""
MAX_SEQUENCE_LENGTH = 32


class TextSplitter:
    """Rewrites a terminal's input without holding any of it back, so that Esc is not delayed."""

    def __init__(self) -> None:
        self._recent = ""

    def feed(self, text: str) -> str:
        """Rewrite the next piece of input, which may end within a sequence."""
        return "".join(map(self._rewrite, text))

    def _rewrite(self, character: str) -> str:
        self._recent = self._recent[-MAX_SEQUENCE_LENGTH:] + character
        if match := KEY_WITH_TEXT.search(self._recent):
            self._recent = match["key"]
            return f"u{match['key']}"
        return character
