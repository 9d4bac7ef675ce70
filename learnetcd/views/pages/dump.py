"""The fields of a hex dump.

etcd also encodes fields that have their default value, so a long run of those becomes one field.
"""

from collections.abc import Iterable
from dataclasses import replace
from itertools import groupby

from learnetcd.etcd.api_v2.trace_json import REDACTED
from learnetcd.stepping.session.views import PieceView
from learnetcd.views.pages.page import Bytes, Field

MAX_BYTES = 48
"""A longer field is a value, which its text shows."""
MAX_UNMERGED_FIELDS = 2


def dump(pieces: Iterable[PieceView]) -> Bytes:
    """Describe the pieces of a message or a record."""

    def kind(piece: PieceView) -> tuple[bool, str]:
        parent, _, _ = piece.name.rpartition(".")
        return piece.says_nothing, parent

    fields: list[Field] = []
    for (is_default, _), run in groupby(pieces, kind):
        group = list(run)
        if is_default and len(group) > MAX_UNMERGED_FIELDS:
            fields.append(_merge(group))
        else:
            fields += map(_field, group)
    return Bytes(tuple(fields))


def _merge(pieces: list[PieceView]) -> Field:
    names = ", ".join(_field(piece).name for piece in pieces)
    data = b"".join(piece.data for piece in pieces)
    field = _field(replace(pieces[0], data=data, text=f"zero, false or empty: {names}"))
    return replace(field, name=f"{field.name} ...")


def _field(piece: PieceView) -> Field:
    data = b"" if piece.text == REDACTED else piece.data
    *parents, name = piece.name.split(".")
    digits = data[:MAX_BYTES].hex(" ")
    return Field(digits, len(data), name, piece.text, len(parents), piece.says_nothing)
