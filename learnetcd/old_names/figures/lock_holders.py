"""Holders: which program held a lock, and which only believed that it did.

    ms    8     3007  3014  3017  3020
    lock  oak━━━      elm━━━━━━━━━━━━━━━
    oak   ━━━━━━╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌●       prices
    elm               ━━━━━━●━━━━━━━━━━━  prices

The first row shows the actual state: the lock's key, whose value is a program's name. Programs
can't see this row. A program learns once that it has acquired the lock, and assumes that it still
holds it until its last write.

Events are evenly spaced because only their order matters. A write is attributed to the program
named in its value.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import ClusterView
from learnetcd.view_model.labels import Label
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.svg import (
    Markup,
    draw_backed_text,
    draw_text,
    filled,
    line,
    picture,
)

LEFT = 80
COLUMN = 96
ROW = 34
SMALL = 13
MIN_COLUMN_WIDTH = 6
"""The minimum column width in the text form, which must fit next to a cluster in the TUI."""
MAX_EVENTS = 7
"""The maximum number of events that remains readable."""
LEGEND = ("━ holds the lock · ╌ only believes it does", "● writes · ✕ is rejected")


@dataclass(frozen=True, slots=True)
class LockEvent:
    """A change of the lock, or the response to a program's write."""

    at_ms: int
    holder: str
    """The lock's value after this event; empty if the lock is free."""
    writer: str = ""
    key: str = ""
    """The key being written."""
    succeeded: bool = False


def draw_lock_holders(runs: Mapping[str, Session], lock: str) -> Figure:
    """Draw the holders of a lock, from the current step of each run to its end."""
    events_by_run = {title: lock_events(run, lock) for title, run in runs.items()}
    parts: list[Markup] = []
    lines: list[str] = []
    top = 24.0
    for title, moments in events_by_run.items():
        parts += draw_run(moments, lock, title, top)
        lines += text_lines(moments, lock, title)
        top += ROW * (len(holder_names(moments)) + 3)
    width = LEFT + COLUMN * max(map(len, events_by_run.values())) + 12
    parts.append(draw_text(12, top - ROW / 4, " · ".join(LEGEND), "dim", size=SMALL))
    text = "\n".join([*lines, *LEGEND]) + "\n"
    title = f"Who holds the lock {lock}, and who believes they do?"
    return Figure(picture(width, top + ROW / 4, title, text, *parts), text)


# --- what happened --------------------------------------------------------------------------------


def lock_events(run: Session, lock: str) -> list[LockEvent]:
    """Collect the changes to a lock and the responses to its holders' writes."""
    now = run.view()
    answered = {client.id for client in now.clients}
    events = [LockEvent(now.now_ms, value_of(now, lock))]
    for step in range(now.step + 1, now.length + 1):
        view = run.view_at(step)
        holder = value_of(view, lock)
        if holder != events[-1].holder:
            events.append(LockEvent(view.now_ms, holder))
        for client in view.clients:
            if client.id not in answered and client.outcome in ("done", "refused"):
                answered.add(client.id)
                events += _writes_by_holders(view, client.label, lock, holder_names(events))
    if not holder_names(events) or len(events) > MAX_EVENTS:
        raise UserError(
            f"The lock {lock} has {len(events)} events and {len(holder_names(events))} holders in "
            f"this run. The figure needs at least one holder and at most {MAX_EVENTS} events."
        )
    return events


def _writes_by_holders(
    view: ClusterView, request: str, lock: str, holders: Sequence[str]
) -> Iterator[LockEvent]:
    """Yield an event for each put in a request that writes a holder's name to another key."""
    for key, writer in Label(request).pairs:
        if key != lock and writer in holders:
            succeeded = value_of(view, key) == writer
            yield LockEvent(view.now_ms, value_of(view, lock), writer, key, succeeded)


def value_of(view: ClusterView, key: str) -> str:
    """Return a key's value on the first member, trying the v3 store and then the v2 store."""
    member = view.members[0]
    values = {item.path.strip("/"): item.value for item in member.keyspace(MAX_EVENTS).keys}
    newest = {item.key: item.versions[0] for item in member.v3_store(MAX_EVENTS).keys}
    if key in newest and newest[key].version:  # a deleted key has version 0
        return newest[key].value
    return values.get(key, "")


def holder_names(moments: Sequence[LockEvent]) -> list[str]:
    """Return the programs that held the lock, in order."""
    return list(dict.fromkeys(event.holder for event in moments if event.holder))


def holding_states(moments: Sequence[LockEvent], program: str) -> Iterator[str]:
    """Yield, for each event, whether the program `has` the lock or only `believes` it does."""
    for index, moment in enumerate(moments):
        had_it = any(event.holder == program for event in moments[:index])
        writes_later = any(event.writer == program for event in moments[index + 1 :])
        if moment.holder == program:
            yield "has"
        elif had_it and writes_later:
            yield "believes"
        else:
            yield ""


def _has_new_holder(events: Sequence[LockEvent], index: int) -> bool:
    return index == 0 or events[index - 1].holder != events[index].holder


# --- as text, and as a picture --------------------------------------------------------------------

LINES = {"has": "━", "believes": "╌", "": " "}
LINE_STYLES = {"has": ("commit", 5.0, ""), "believes": ("fault", 3.0, "6 5")}
"""The color, width and dash pattern for each state."""


def outcome_symbol(moment: LockEvent) -> str:
    """Return the symbol for a write's outcome."""
    return "●" if moment.succeeded else "✕"


def text_lines(moments: Sequence[LockEvent], lock: str, title: str) -> Iterator[str]:
    """Render one run as text."""
    names = holder_names(moments)
    width = max(MIN_COLUMN_WIDTH, *(len(name) + 2 for name in (lock, *names)))
    yield title
    yield f"{'ms':{width}}" + "".join(f"{event.at_ms:<{width}}" for event in moments).rstrip()
    holder_row = ""
    for index, event in enumerate(moments):
        label = event.holder if _has_new_holder(moments, index) else ""
        fill = LINES["has"] if event.holder else " "
        holder_row += label.ljust(width, fill)
    yield f"{lock:{width}}{holder_row}".rstrip()
    for program in names:
        row = ""
        for event, state in zip(moments, holding_states(moments, program), strict=True):
            symbol = outcome_symbol(event) if event.writer == program else ""
            row += symbol.ljust(width, LINES[state])
        keys = ", ".join(event.key for event in moments if event.writer == program)
        yield f"{program:{width}}{row}  {keys}".rstrip()


def draw_run(moments: Sequence[LockEvent], lock: str, title: str, top: float) -> Iterator[Markup]:
    """Render one run as SVG."""
    xs = [LEFT + COLUMN * index for index in range(len(moments))]
    yield draw_text(12, top, title, "strong")
    top += ROW
    yield draw_text(12, top, "ms", "dim", size=SMALL)
    for x, event in zip(xs, moments, strict=True):
        yield draw_text(x, top, f"{event.at_ms}", "dim", size=SMALL)
    top += ROW * 0.9
    yield from _draw_lock_row(moments, lock, xs, top)
    for row, program in enumerate(holder_names(moments), 1):
        yield from _draw_program_row(moments, program, xs, top + ROW * row)


def _draw_lock_row(
    events: Sequence[LockEvent], lock: str, xs: list[int], y: float
) -> Iterator[Markup]:
    yield draw_text(12, y, lock)
    for index, (x, event) in enumerate(zip(xs, events, strict=True)):
        if event.holder:
            yield line((x, y), (x + COLUMN, y), "commit", width=16)
            if _has_new_holder(events, index):
                yield draw_backed_text(x + 8, y, event.holder, "commit", size=SMALL)


def _draw_program_row(
    events: Sequence[LockEvent], program: str, xs: list[int], y: float
) -> Iterator[Markup]:
    yield draw_text(12, y, program)
    for x, state in zip(xs, holding_states(events, program), strict=True):
        if state:
            yield line((x, y), (x + COLUMN, y), *LINE_STYLES[state])
    for x, event in zip(xs, events, strict=True):
        if event.writer == program:
            yield from _draw_write(event, x, y)


def _draw_write(event: LockEvent, x: float, y: float) -> Iterator[Markup]:
    color = "ink" if event.succeeded else "fault"
    if event.succeeded:
        yield filled("circle", color, cx=x, cy=y, r=6)
    else:
        yield draw_text(x, y, outcome_symbol(event), color, at="middle", size=20)
    yield draw_backed_text(x + 12, y - 13, f"{event.key}={event.writer}", color, size=SMALL)
