"""A label: a line of text that knows which of its parts are keys, values and options.

>>> label = Label("put ", pair_label(b"pay", b"5 (to Bob)"), option("lease 7"), verb="put")
>>> label, label.verb, label.key
('put pay=5 (to Bob) (lease 7)', 'put', 'pay')
>>> label.without_options
'put pay=5 (to Bob)'

A label is a string, so it fits any text field of a picture. String operations and f-strings return
plain text; to add words and keep the parts, write `Label("saves ", label)`.
"""

from collections.abc import Iterable
from functools import lru_cache
from typing import Literal, NamedTuple, Self, cast

from learnetcd.util.graphemes import head, tail
from learnetcd.util.text import printable, text_to_bytes

ELLIPSIS = "…"

MAX_LENGTH = 160
"""A key or value with more characters loses its middle at once, since no picture has that room."""

Role = Literal["words", "key", "value", "option"]


class Part(NamedTuple):
    """A piece of a label."""

    text: str
    role: Role = "words"
    short: str | None = None
    """What may replace it in a narrow space."""


PackedLabel = tuple[str, tuple[tuple[str, Role, str | None], ...]]
"""A label's verb and parts. Public views hold these, since YAML rejects a subclass of `str`."""

NO_LABEL: PackedLabel = ("", ())


class Label(str):
    """A printable string that keeps its parts."""

    parts: tuple[Part, ...]
    verb: str
    """What its request or entry does, such as "put", "txn" or "promote"; otherwise empty."""

    def __new__(cls, *pieces: str | Part, verb: str = "") -> Self:
        """Join the pieces. Labels among them keep their parts, and supply the default verb."""
        parts: list[Part] = []
        for piece in pieces:
            if isinstance(piece, Label):
                parts += piece.parts
                verb = verb or piece.verb
            elif isinstance(piece, Part):
                parts.append(piece)
            elif piece:
                parts.append(Part(printable(piece)))
        if cls is Label:
            return cast(Self, _shared_label(tuple(parts), verb))
        return _new_label(cls, tuple(parts), verb)  # a subclass has attributes of its own

    def __reduce__(self) -> tuple[object, ...]:
        # The default would assign these parts to another label with the same text.
        return _new_label, (type(self), self.parts, self.verb), vars(self)

    @property
    def key(self) -> str:
        """Its first key, if it has one."""
        return next((part.text for part in self.parts if part.role == "key"), "")

    @property
    def pairs(self) -> list[tuple[str, str]]:
        """Each key that has a value, with that value."""
        triples = zip(self.parts, self.parts[1:], self.parts[2:], strict=False)
        return [(key.text, value.text) for key, sign, value in triples if sign == Part("=")]

    @property
    def without_options(self) -> Label:
        """`put x=1` for `put x=1 (lease 7)`."""
        return Label(*(part for part in self.parts if part.role != "option"), verb=self.verb)

    @property
    def abbreviated(self) -> Label:
        """`+Pod web` for `create Pod default/web`."""
        parts = (part if part.short is None else part.short for part in self.parts)
        return Label(*parts, verb=self.verb)


@lru_cache(maxsize=4096)
def _shared_label(parts: tuple[Part, ...], verb: str) -> Label:
    """Each frame of a run repeats most of the previous one's labels, so equal ones are shared."""
    return _new_label(Label, parts, verb)


def _new_label[LabelType: "Label"](
    kind: type[LabelType], parts: tuple[Part, ...], verb: str
) -> LabelType:
    label = str.__new__(kind, "".join(part.text for part in parts))
    label.parts = parts
    label.verb = verb
    return label


def key_label(key: str | bytes) -> Label:
    """A key, or any other name whose end matters most."""
    return Label(Part(_display(key), "key"))


def value_label(value: str | bytes) -> Label:
    """A value, or any other text whose start matters most."""
    return Label(Part(_display(value), "value"))


def pair_label(key: str | bytes, value: str | bytes) -> Label:
    """`x=1`."""
    return Label(key_label(key), "=", value_label(value))


def option(text: str, template: str = " ({})") -> Label:
    """A detail, which is the first thing to go in a narrow space. Empty text gives no option."""
    if not text:
        return Label()
    return Label(Part(template.format(_display(text)), "option", f" {ELLIPSIS}"))


def abbreviation(words: str, short: str) -> Label:
    """Words that have a shorter form with the same meaning."""
    return Label(Part(printable(words), "words", short))


def join_labels(labels: Iterable[str], separator: str = ", ") -> Label:
    """Like `str.join`, but keep the parts."""
    pieces = [piece for label in labels for piece in (separator, label)]
    return Label(*pieces[1:])


def lease_label(lease: int) -> str:
    """A lease ID as etcdctl prints it, without most of its leading zeros.

    >>> lease_label(7), lease_label(10), lease_label(0x694DA2A880F33704)
    ('7', '…000a', '694da2a880f33704')
    """
    if 10 <= lease <= 0xFFFF:  # a short ID that differs from its decimal form
        return f"…{lease:04x}"
    return f"{lease:x}"


def pack_label(text: str) -> PackedLabel:
    """A label in built-in types."""
    label = text if isinstance(text, Label) else Label(text)
    return label.verb, tuple((part.text, part.role, part.short) for part in label.parts)


def unpack_label(packed: PackedLabel) -> Label:
    """The inverse of `pack_label`."""
    verb, parts = packed
    return Label(*(Part(*part) for part in parts), verb=verb)


def _display(content: str | bytes) -> str:
    """Escape control characters and any bytes that are not UTF-8, and limit the length."""
    data = text_to_bytes(content) if isinstance(content, str) else content
    enough = 4 * MAX_LENGTH  # a character takes up to four bytes
    if len(data) > 2 * enough:
        data = data[:enough] + data[-enough:]
    text = printable(data.decode(errors="backslashreplace"))
    if len(text) > MAX_LENGTH:
        return head(text, MAX_LENGTH // 2) + ELLIPSIS + tail(text, MAX_LENGTH // 2)
    return text or '""'
