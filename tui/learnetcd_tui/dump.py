"""A hex dump, annotated with the name and value of each field.

    1a 2f                     data          47 bytes: the fields that follow
    10 01                       term        1
    18 02                       index       2
    22 27                       data        39 bytes: the fields that follow
    12 03 50 55 54                method    PUT
    28 00 32 00 38 00 48 00       dir ...   0, no or empty: dir, prev_value, prev_index, expiration

Nested fields are indented. etcd also encodes fields that have their default value; runs of such
fields share one line.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby, zip_longest

from learnetcd.etcd.api.trace_json import REDACTED
from learnetcd.session.views import PieceView
from learnetcd_tui.canvas import Line, fit, wrap

NAME_WIDTH = 18
MIN_TEXT_WIDTH = 12
MAX_ROWS = 3
"""The maximum rows per field; a longer field is a value, which its annotation shows."""
MAX_UNMERGED_FIELDS = 2
"""Up to this many consecutive default-valued fields each get their own line."""


def hex_dump(pieces: Sequence[PieceView], width: int) -> list[Line]:
    """Draw one line per piece, or several for a long piece."""
    bytes_per_row = 16 if width >= 130 else 8
    bytes_width = len("   ") + len("ff ") * bytes_per_row
    text_width = max(MIN_TEXT_WIDTH, width - bytes_width - NAME_WIDTH)
    lines = []
    for data, name, text, is_default in hex_dump_rows(pieces):
        visible = b"" if text == REDACTED else data
        offsets = range(0, len(visible), bytes_per_row)
        rows = [visible[offset : offset + bytes_per_row].hex(" ") for offset in offsets[:MAX_ROWS]]
        if len(offsets) > MAX_ROWS:
            rows.append(f"… {len(data)} bytes in all")
        name_style = "dim" if is_default else "strong"
        text_style = "dim" if is_default else ""
        text_rows = wrap(fit(text, MAX_ROWS * text_width), text_width)
        for row, label, words in zip_longest(rows, [name], text_rows, fillvalue=""):
            line = Line().cell(f"  {row}", bytes_width, "durable")
            line.cell(label, NAME_WIDTH - 1, name_style).add(" ")
            lines.append(line.add(words, text_style))
    return lines


def hex_dump_rows(pieces: Sequence[PieceView]) -> Iterator[tuple[bytes, str, str, bool]]:
    """Yield each row's bytes, name and text, and whether it holds only default values.

    A long run of default-valued fields within one message becomes a single row.
    """

    def kind(piece: PieceView) -> tuple[bool, str]:
        parent, _, _ = piece.name.rpartition(".")
        return piece.says_nothing, parent

    for (is_default, _), run in groupby(pieces, kind):
        group = list(run)
        if not is_default or len(group) <= MAX_UNMERGED_FIELDS:
            for piece in group:
                yield piece.data, indent_field_name(piece.name), piece.text, is_default
            continue
        names = ", ".join(piece.name.rpartition(".")[2] for piece in group)
        data = b"".join(piece.data for piece in group)
        label = f"{indent_field_name(group[0].name)} ..."
        yield data, label, f"zero, false or empty: {names}", True


def indent_field_name(name: str) -> str:
    """Return the last component of a dotted name, indented by its depth."""
    return "  " * name.count(".") + name.rpartition(".")[2]
