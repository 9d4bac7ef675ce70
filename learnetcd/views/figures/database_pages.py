"""The pages of a small bbolt file, drawn from its bytes. The file may be ours or etcd's.

    draw_pages(Path("default.etcd/member/snap/db").read_bytes())

    page 1: meta
      page 8: root
        page 2: branch
          page 3: revisions 2-6
          page 5: revisions 7-10
    not in use:
      page 0: the older meta page
      page 4: free ...

The image has a column for each page, and a row for each level of the tree.

Left out: files of more than `MAX_PAGES` pages, and nested buckets, which etcd does not use.
"""

from collections.abc import Iterator, Mapping
from itertools import groupby
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.etcd.storage.backend import MemoryDatabase
from learnetcd.etcd.storage.bolt.meta import NOT_STORED, newest_meta
from learnetcd.etcd.storage.bolt.page import Child, Page
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction, decode_bucket_root
from learnetcd.etcd.store_v3.revision import read_revision
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.model.board import BoardArrow, BoardRow, Part, Text, Tile
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.images.still_board import board_svg

MAX_PAGES = 16
MIN_COLUMNS = 9
"""A smaller file leaves columns empty, so that it also looks smaller."""
MAX_TILE_TEXT = 7
ROWS = {
    "meta": "start here",
    "root": "root",
    "branch": "branch",
    "leaf": "leaves",
    "unused": "not in use",
}


class UsedPage(NamedTuple):
    """A page that the newer meta page leads to."""

    number: int
    length: int
    """More than 1 if it overflows into the following pages."""
    kind: str
    """A key of `ROWS`."""
    parent: int | None
    revisions: tuple[int, ...] = ()
    """Those of its records, if it holds a leaf of the bucket `key`."""
    name: str = ""
    """What it holds, if not revisions: the name of another bucket, or `list` for the free list."""

    @property
    def label(self) -> str:
        """The text of its tile."""
        if not self.revisions:
            return self.name or self.kind
        label = _format_revisions(self.revisions, prefix="r", separator=",")
        if len(label) > MAX_TILE_TEXT:
            return f"r{self.revisions[0]}…"
        return label

    @property
    def description(self) -> str:
        """The same in words."""
        if not self.revisions:
            return self.label
        records = _name_revisions(self.revisions)
        return f"root, with {records}" if self.kind == "root" else records


def draw_pages(data: bytes, caption: str = "", *, before: bytes | None = None) -> Figure:
    """Draw a file. With `before`, an earlier state of it, mark the pages written since then."""
    used = used_pages(data)
    if before is None:
        return _draw(data, caption, used, new={}, replaced={})
    was_used = used_pages(before)
    replaced = {number: page for number, page in was_used.items() if number not in used}
    return _draw(data, caption, used, _new_pages(data, before), replaced)


def draw_first_sync(before: bytes, after: bytes, caption: str = "") -> Figure:
    """Draw a file halfway through the commit between two states: new pages, but no meta page."""
    was_used = used_pages(before)
    new = _new_pages(after, before)
    written = {number: page for number, page in new.items() if page.kind != "meta"}
    caption = caption or "After the first sync, the copies are on disk, but nothing leads to them."
    return _draw(after, caption, was_used, written, replaced={})


def used_pages(data: bytes) -> dict[int, UsedPage]:
    """Follow the newer meta page, and return the pages by number, each parent before its children.

    Raises `UserError` if the file is too large to draw, and `CorruptDataError` if it is invalid.
    """
    _require_bytes(data)
    file = MemoryDatabase(data)
    meta = newest_meta(file)
    if not meta.root:
        raise UserError("The file is empty. Write a key, and read the file again a second later.")
    if meta.high_water > MAX_PAGES:
        raise UserError(
            f"The file has {meta.high_water:,} pages, and is too large to draw: the limit is "
            f"{MAX_PAGES}. Try fewer puts. To see what fills a large file, run "
            "`learnetcd replay FILE`."
        )
    tx = ReadTransaction(file, file.path, meta)
    start = meta.txid % 2
    pages = [UsedPage(start, 1, "meta", None)]
    if meta.free_list != NOT_STORED:
        length = 1 + tx.read_page(meta.free_list).overflow
        pages.append(UsedPage(meta.free_list, length, "leaf", start, name="list"))
    for page in _walk(tx, tx.root_page, start, bucket=None):
        if any(page.number == earlier.number for earlier in pages):
            raise tx.page(page.number).error(f"page {page.number} is referenced twice")
        pages.append(page)
    return {page.number: page for page in pages}


def _require_bytes(data: object) -> None:
    """Readers call this module from a notebook, and may well pass the file's path."""
    if not isinstance(data, bytes):
        found = type(data).__name__
        raise UserError(f"Expected a file's bytes, found a {found}. Use Path(...).read_bytes().")


def _walk(tx: ReadTransaction, page: Page, parent: int, bucket: bytes | None) -> Iterator[UsedPage]:
    """Yield a page and those below it. `bucket` is None in the tree that lists the buckets."""
    elements = list(page.elements())
    children = [element for element in elements if isinstance(element, Child)]
    pairs = [element for element in elements if not isinstance(element, Child)]
    number, length = page.number, 1 + page.overflow
    roots = {
        pair.key: decode_bucket_root(tx, pair.value, page)[1] for pair in pairs if pair.is_bucket
    }
    if bucket is None:
        # A small bucket is stored inside this page, and has no number of its own.
        keys = roots.get(b"key")
        revisions = _revisions_of(keys) if keys and not keys.number else ()
        yield UsedPage(number, length, "root", parent, revisions)
    elif children:
        yield UsedPage(number, length, "branch", parent)
    elif bucket == b"key":
        yield UsedPage(number, length, "leaf", parent, _revisions_of(page))
    else:
        yield UsedPage(number, length, "leaf", parent, name=bucket.decode(errors="replace"))
    for child in children:
        yield from _walk(tx, tx.page(child.page), number, bucket)
    for name, root in roots.items():
        if root.number:
            yield from _walk(tx, root, number, name)


def _revisions_of(leaf: Page) -> tuple[int, ...]:
    return tuple(sorted({read_revision(pair.key)[0].main for pair in leaf.elements()}))


def _new_pages(data: bytes, before: bytes) -> dict[int, UsedPage]:
    """The pages in use that were written since `before`, which may be several commits ago."""
    used = used_pages(data)
    was_used = used_pages(before)
    size = newest_meta(MemoryDatabase(data)).page_bytes
    written: set[int | None] = set()
    for number, page in reversed(used.items()):  # children first
        span = slice(number * size, (number + page.length) * size)
        # Bytes alone would miss a copy that equals the stale page that it overwrote.
        if number in written or number not in was_used or data[span] != before[span]:
            written |= {number, page.parent}  # a commit copies the whole path to a page
    return {number: page for number, page in used.items() if number in written}


def _name_revisions(revisions: tuple[int, ...]) -> str:
    if not revisions:
        return "no records"
    noun = "revisions" if len(revisions) > 1 else "revision"
    return f"{noun} {_format_revisions(revisions, prefix='', separator=', ')}"


def _format_revisions(revisions: tuple[int, ...], prefix: str, separator: str) -> str:
    """Join consecutive revisions into ranges: `r2,r5-r7`."""
    ranges = []
    for _, run in groupby(enumerate(revisions), key=lambda pair: pair[1] - pair[0]):
        first, *rest = (f"{prefix}{revision}" for _, revision in run)
        ranges.append("-".join([first, *rest[-1:]]))
    return separator.join(ranges)


# --- drawing --------------------------------------------------------------------------------------


def _draw(
    data: bytes,
    caption: str,
    used: Mapping[int, UsedPage],
    new: Mapping[int, UsedPage],
    replaced: Mapping[int, UsedPage],
) -> Figure:
    count = newest_meta(MemoryDatabase(data)).high_water
    covered = {page.number + n for page in used.values() for n in range(page.length)}
    unused = [number for number in range(count) if number not in covered]
    free = len(unused) - 1  # one is the older meta page
    caption = caption or f"{_summary(used, replaced)} The file has {count} pages, with {free} free."

    parts: list[Part] = [BoardRow(row, label) for row, label in ROWS.items()]
    parts.append(BoardRow("legend", "", notes=_legend(has_new_pages=bool(new))))
    for page in used.values():
        parts += _used_parts(page, is_new=page.number in new)
    parts += [_unused_tile(number, new, replaced) for number in unused]
    columns = [str(number) for number in range(count)] + [""] * (MIN_COLUMNS - count)
    board = build_board("page", columns, parts)
    lines = [*_tree_lines(used, new), *_unused_lines(unused, new, replaced), caption]
    return Figure(board_svg(board, caption), "\n".join(lines))


def _summary(used: Mapping[int, UsedPage], replaced: Mapping[int, UsedPage]) -> str:
    """Say what the file holds. A written caption would be false once a reader changes the puts."""
    revisions = {revision for page in used.values() for revision in page.revisions}
    contents = f"page {next(iter(used))} leads to {_name_revisions(tuple(sorted(revisions)))}."
    if not replaced:
        return f"Meta {contents}"
    if all(revisions.issuperset(page.revisions) for page in replaced.values()):
        return f"After the second sync, meta {contents}"
    return f"After the compaction, meta {contents}"


def _legend(*, has_new_pages: bool) -> tuple[Text, ...]:
    colors = "Green: in use."
    if has_new_pages:
        colors = "Green: unchanged. Blue: just written."
    return Text(f"{colors} Dashed: free.", "muted"), Text("r2-r6 means revisions 2 to 6.", "muted")


def _used_parts(page: UsedPage, *, is_new: bool) -> Iterator[Part]:
    id_ = f"page {page.number}"
    last = page.number + page.length - 1
    yield Tile(
        id_, page.kind, page.number, last, page.label, "active" if is_new else "good", "filled"
    )
    if page.parent is not None:
        yield BoardArrow(f"to {id_}", f"page {page.parent}", id_, tone="muted")


def _unused_tile(
    number: int, new: Mapping[int, UsedPage], replaced: Mapping[int, UsedPage]
) -> Tile:
    place = f"page {number}", "unused", number, number
    if number < 2:
        return Tile(*place, "meta", "muted", "outline")
    if number in new:
        return Tile(*place, new[number].label, "active", "outline")
    label = replaced[number].label if number in replaced else "free"
    return Tile(*place, label, "muted", "dashed")


def _tree_lines(used: Mapping[int, UsedPage], new: Mapping[int, UsedPage]) -> Iterator[str]:
    depths: dict[int | None, int] = {None: -1}
    for number, page in used.items():
        depths[number] = depths[page.parent] + 1
        mark = " (just written)" if number in new else ""
        place = (
            f"pages {number}-{number + page.length - 1}" if page.length > 1 else f"page {number}"
        )
        yield f"{'  ' * depths[number]}{place}: {page.description}{mark}"


def _unused_lines(
    unused: list[int], new: Mapping[int, UsedPage], replaced: Mapping[int, UsedPage]
) -> Iterator[str]:
    yield "not in use:"
    for number in unused:
        if number < 2:
            yield f"  page {number}: the older meta page"
        elif number in new:
            yield f"  page {number}: {new[number].description} (just written)"
        elif number in replaced:
            yield f"  page {number}: free (was {replaced[number].description})"
        else:
            yield f"  page {number}: free"
