"""Commands: the effect of each etcdctl command on the store and the log.

    etcdctl            the store                             the log
    set /msg hello     index 1                               1 msg=hello
                       /msg = hello [1]
    mk /msg hi         index 1: 105 Key already exists       2 msg=hi (prev_exist False)
    get /msg           index 1: hello                        no entry

Only the nodes that a command changed are drawn. Each node is followed by the etcd index of its last
change; `[1→4]` means created at 1 and modified at 4.

Left out: other members, which apply the same entries and so end up with identical stores.
"""

import re
from collections.abc import Iterator, Sequence
from textwrap import wrap

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import EntryView, KeyspaceView, KeyView
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import printable_lines
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.svg import (
    draw_text,
    line,
    picture,
    width_of,
)

MAX_KEYS = 1000
"""The maximum number of keys compared."""
LEADING_ZEROS = re.compile(r"(?<=/)0{10,}(?=\d)")
"""Matches the leading zeros of an in-order key, which is named after its index."""

COLUMNS = (("etcdctl", 28), ("the store", 34), ("the log", 28))
"""Each column's heading and its width in characters."""
MARGIN = 20
LINE = 19
SMALL = 13


@fast_dataclass(frozen=True, slots=True)
class Row:
    """One command, its effect on the store, and its log entry."""

    command: str
    store: tuple[str, ...]
    """The etcd index and the response, followed by a line for each changed node."""
    log: str
    """The resulting log entry; a wait may produce many."""


def commands(typed: str) -> Figure:
    """Run commands on a new cluster of one member, and draw the effect of each.

    The command `wait 6 s` advances time.
    """
    session = Session.open(members=1)
    session.act("elect S1")
    rows = [
        run_command(session, command)
        for command in map(str.strip, typed.strip().splitlines())
        if command
    ]
    return Figure(svg=draw_table(rows), text=printable_lines("\n".join(text_lines(rows)) + "\n"))


def run_command(session: Session, typed: str) -> Row:
    """Run one command and wait for its result."""
    before, log_end = current_state(session)
    if typed.startswith("wait "):
        session.act(f"run {typed.removeprefix('wait ')}")
        response = ""
    else:
        request_id = session.ctl(1, typed)
        session.act("settle")
        request = next(client for client in session.view().clients if client.id == request_id)
        is_get = typed.removeprefix("etcdctl ").startswith("get ")
        response = request.result if request.outcome == "refused" or is_get else ""
    after, last = current_state(session)
    entries = session.view().members[0].entries(log_end + 1, last)
    summary = f"index {after.etcd_index}"
    if response:
        summary += f": {response}"
    return Row(
        typed,
        (summary, *describe_key_changes(before, after)),
        log_text(entries),
    )


def log_text(entries: Sequence[EntryView]) -> str:
    """Describe the new entries by their index range and the contents of the last one."""
    if not entries:
        return "no entry"
    last = entries[-1]
    if len(entries) == 1:
        return f"{last.index} {last.text}"
    return f"{entries[0].index} to {last.index} {last.text}"


def current_state(session: Session) -> tuple[KeyspaceView, int]:
    """Return S1's store and its last log index."""
    member = session.view().members[0]
    return member.keyspace(MAX_KEYS), member.last_index


def describe_key_changes(before: KeyspaceView, after: KeyspaceView) -> Iterator[str]:
    """Describe the new and modified nodes, followed by the deleted ones."""
    old_keys = {key.path: key for key in before.keys}
    remaining = {key.path for key in after.keys}
    for key in after.keys:
        if key != old_keys.get(key.path):
            yield node_text(key)
    yield from (f"{shorten_path(path)} is deleted" for path in old_keys if path not in remaining)


def node_text(key: KeyView) -> str:
    """Format a node with its indexes."""
    path = shorten_path(key.path)
    what = f"{path}/" if key.is_dir else f"{path} = {key.value}"
    created = f"{key.created_index}→" if key.created_index != key.modified_index else ""
    ttl_text = "" if key.seconds_left is None else f", TTL {key.seconds_left} s"
    return f"{what} [{created}{key.modified_index}]{ttl_text}"


def shorten_path(path: str) -> str:
    """Abbreviate the leading zeros of an in-order key: `/queue/0…21`."""
    return LEADING_ZEROS.sub("0…", path)


# --- the two forms --------------------------------------------------------------------------------


def text_lines(rows: list[Row]) -> Iterator[str]:
    """Yield each command, followed by lines for the store and the log."""
    for row in rows:
        yield f"$ {row.command}"
        yield f"    store  {'; '.join(row.store)}"
        yield f"    log    {row.log}"


def draw_table(rows: list[Row]) -> str:
    """Draw the three columns."""
    edges = [MARGIN]
    for _, letters in COLUMNS:
        edges.append(edges[-1] + round(width_of("x" * (letters + 2), SMALL)))
    *lefts, right = edges
    parts = [draw_text(x, 24, head, "strong") for x, (head, _) in zip(lefts, COLUMNS, strict=True)]
    y = 46
    for row in rows:
        parts.append(line((MARGIN, y - 2), (right, y - 2)))
        cells = [
            wrap_lines(text, width) for text, (_, width) in zip(cells_of(row), COLUMNS, strict=True)
        ]
        for x, cell in zip(lefts, cells, strict=True):
            parts += [
                draw_text(x, y + LINE * (n + 0.5), text, size=SMALL) for n, text in enumerate(cell)
            ]
        y += LINE * max(map(len, cells)) + 4
    description = " ".join(text_lines(rows))
    return picture(right, y + 8, "Commands and their effects", description, *parts)


def cells_of(one: Row) -> tuple[tuple[str, ...], ...]:
    """Return the contents of a row's three cells."""
    return (one.command,), one.store, (one.log,)


def wrap_lines(said: Sequence[str], width: int) -> list[str]:
    """Wrap lines to `width` characters."""
    return [part for text in said for part in wrap(text, width)]
