"""A hex dump, annotated with the name and value of each field.

1a 2f                     data          47 bytes: the fields that follow
10 01                       term        1
18 02                       index       2
22 27                       data        39 bytes: the fields that follow
12 03 50 55 54                method    PUT
28 00 32 00 38 00 48 00       dir ...   0, no or empty: dir, prev_value, prev_index, expiration
"""

from itertools import zip_longest

from learnetcd.views.pages.page import Bytes
from learnetcd_tui.canvas import Line, fit, wrap

NAME_WIDTH = 18
MIN_TEXT_WIDTH = 12
MAX_ROWS = 3
"""The maximum rows per field; a longer field is a value, which its annotation shows."""


def hex_dump(dump: Bytes, width: int) -> list[Line]:
    """Draw one line per field, or several for a long field."""
    bytes_per_row = 16 if width >= 130 else 8
    bytes_width = len("   ") + len("ff ") * bytes_per_row
    text_width = max(MIN_TEXT_WIDTH, width - bytes_width - NAME_WIDTH)
    lines = []
    for field in dump.fields:
        rows = wrap(field.hex, len("ff ") * bytes_per_row)[:MAX_ROWS]
        if field.size > MAX_ROWS * bytes_per_row:
            rows.append(f"… {field.size} bytes in all")
        name = "  " * field.depth + field.name
        name_style = "dim" if field.is_default else "strong"
        text_style = "dim" if field.is_default else ""
        text_rows = wrap(fit(field.text, MAX_ROWS * text_width), text_width)
        for row, label, words in zip_longest(rows, [name], text_rows, fillvalue=""):
            line = Line().cell(f"  {row}", bytes_width, "durable")
            line.cell(label, NAME_WIDTH - 1, name_style).add(" ")
            lines.append(line.add(words, text_style))
    return lines
