"""A page: what a tab, or a section of More, shows at one moment.

    page = Page("S1's store")
    page.add(TableRow("x = 1", note="version 1 at 2", target=Target("revision", 1, 2)))

A page has no width, so each view lays it out for itself. `to_json` converts it, and
each block names its class in `kind`. Any text may be the user's, so views must escape it.
"""

from dataclasses import dataclass, field, replace
from typing import Literal, NamedTuple

from learnetcd.view_model.code import CodeView
from learnetcd.view_model.target import Target

Style = Literal[
    "", "strong", "dim", "comment", "good", "warn", "bad", "down", "durable", "timer", "key"
]
"""The style "comment" is for citations and asides, and "down" for what is deleted or false."""


@dataclass(frozen=True, slots=True)
class Heading:
    """The start of a part. Without a text, it is only a gap."""

    text: str = ""
    kind: Literal["heading"] = "heading"


@dataclass(frozen=True, slots=True)
class Paragraph:
    """Prose."""

    text: str
    style: Style = ""
    kind: Literal["paragraph"] = "paragraph"


@dataclass(frozen=True, slots=True)
class Clause:
    """A condition that holds or fails."""

    holds: bool
    text: str
    kind: Literal["clause"] = "clause"


@dataclass(frozen=True, slots=True)
class PageDivider:
    """A labeled line across the page."""

    text: str
    kind: Literal["divider"] = "divider"


@dataclass(frozen=True, slots=True)
class TableRow:
    """A row of a table: a label, the text, and a note at the right edge."""

    text: str
    style: Style = ""
    target: Target | None = None
    """What a click selects. Consecutive rows with the same target are selected together."""
    label: str = ""
    label_style: Style = "dim"
    note: str = ""
    note_style: Style = "dim"
    depth: int = 0
    """How many levels the text is indented."""
    max_lines: int | None = None
    """A longer text is cut off with an ellipsis."""
    anchor: Literal["", "top", "bottom"] = ""
    """When the run moves, a view scrolls this row into sight, toward that edge."""


@dataclass(frozen=True, slots=True)
class Table:
    """Rows whose labels form a column."""

    rows: list[TableRow]
    kind: Literal["table"] = "table"


@dataclass(frozen=True, slots=True)
class Code:
    """A function, with the lines that ran. A view scrolls to the decisive one."""

    code: CodeView
    kind: Literal["code"] = "code"


@dataclass(frozen=True, slots=True)
class Listing:
    """Lines that keep their own layout."""

    lines: tuple[str, ...]
    shows_end: bool = False
    """Whether a view scrolls to the last line when the run moves."""
    kind: Literal["listing"] = "listing"


@dataclass(frozen=True, slots=True)
class Command:
    """A shell command that the user may copy."""

    text: str
    kind: Literal["command"] = "command"


@dataclass(frozen=True, slots=True)
class Field:
    """Some bytes, and their meaning."""

    hex: str
    """The first bytes, as in `1a 2f`; none if they are secret."""
    size: int
    name: str
    text: str
    depth: int
    is_default: bool
    """Whether it holds only zeros and empty values."""


@dataclass(frozen=True, slots=True)
class Bytes:
    """An annotated hex dump."""

    fields: tuple[Field, ...]
    kind: Literal["bytes"] = "bytes"


Block = Heading | Paragraph | Clause | PageDivider | Table | Code | Listing | Command | Bytes


@dataclass(frozen=True, slots=True)
class OutlineRow:
    """A task, with the label and the target of each of its calls."""

    task: str
    calls: list[tuple[str, Target]]


@dataclass(frozen=True, slots=True)
class Outline:
    """The tasks that ran in a step. It stays above the code of the selected call."""

    title: str
    rows: list[OutlineRow]
    selected: Target
    sentence: str
    waiting: tuple[tuple[str, str], ...] = ()
    """The client handlers that have not run, each with where it waits."""


@dataclass(slots=True)
class Page:
    """Blocks that scroll, below a heading that does not."""

    heading: str = ""
    blocks: list[Block] = field(default_factory=list)
    cursor: Target | None = None
    """The target of the row to highlight."""
    starts_over: bool = False
    """Whether a view returns to the top when the run moves."""
    outline: Outline | None = None
    note: str = ""
    """A remark below the heading, which does not scroll either."""
    method: str = ""
    """If the tiny edition has repeated the step: the method shown."""
    full: Page | None = None
    """In that case, the full edition's code, to which a view can switch."""
    counterpart: str = ""
    """The tiny method that does the work shown, in either edition. A chapter may fold the page."""
    folded: list[Block] = field(default_factory=list)
    """What it then shows in place of `blocks`."""

    def add(self, item: Block | TableRow) -> None:
        """Append a block. A row continues the table at the end of the page, or starts one."""
        if not isinstance(item, TableRow):
            self.blocks.append(item)
        elif self.blocks and isinstance(self.blocks[-1], Table):
            self.blocks[-1].rows.append(item)
        else:
            self.blocks.append(Table([item]))

    def say(self, text: str, style: Style = "") -> None:
        """Append a paragraph, unless it is empty."""
        if text:
            self.add(Paragraph(text, style))

    def anchor_last_row(self) -> None:
        """Keep the row that was just added in sight, with those before it."""
        if self.blocks and isinstance(table := self.blocks[-1], Table):
            table.rows[-1] = replace(table.rows[-1], anchor="bottom")


class Answer(NamedTuple):
    """What Why says: a sentence, and lines that each have a sign, a text and a citation."""

    title: str
    lines: tuple[tuple[str, str, str], ...]
