"""Probes: how a leader searches for the last entry that a follower's log shares with its own.

    index      1  2  3  4  5  6
    S2         1  1  1  4  4  5        the terms of the leader's entries, and of the follower's
    S3         1  1  1  2  2  2
                              ✕        S3 rejects the entries after 6
                           ✕           ... after 5
                        ✕
                     ✓                 it accepts those after 3, where the logs match

A leader can only guess how far the logs match, and each rejection lowers its next index for that
follower. The figure compares the guesses in several runs that start with the same two logs.

Source: Raft §5.3 and Figure 7; the next index is defined in `learnetcd/etcd/raft/progress.py`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import pairwise

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.session import Session
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.svg import (
    Markup,
    draw_text,
    group,
    line,
    outlined,
    picture,
)

LEFT = 60
CELL = 38
ROW = 36
STAIR = 24
MAX_COLUMNS = 20
"""The longest log that remains readable."""

Terms = tuple[int, ...]


def draw_probes(runs: Mapping[str, Session], leader: int, follower: int) -> Figure:
    """Draw a leader's guesses, from the current step of each run to its end."""
    guesses = {title: probe_indexes(run, leader, follower) for title, run in runs.items()}
    first = next(iter(runs.values()))
    logs = {member: terms_of(first, member) for member in (leader, follower)}
    columns = max(map(len, logs.values()))
    if columns > MAX_COLUMNS:
        raise UserError(
            f"A log of {columns} entries is too long to draw; the limit is {MAX_COLUMNS}."
        )
    names = " and ".join(map(member_name, logs))
    summaries = [describe_probes(title, indexes, follower) for title, indexes in guesses.items()]
    title = f"Where do the logs of {names} match?"
    svg = draw_figure(logs, guesses, columns, title, "\n".join(summaries))
    lines = text_lines(logs, guesses, columns) + summaries
    return Figure(svg, "\n".join(lines) + "\n")


def probe_indexes(run: Session, leader: int, follower: int) -> tuple[int, ...]:
    """Return the previous index of each probe; the follower accepted the last one."""
    indexes: list[int] = []
    now = run.view()
    for step in range(now.step, now.length + 1):
        members = {member.id: member for member in run.view_at(step).members}
        peers = {peer.member: peer for peer in members[leader].peers}
        if follower not in peers:
            continue
        progress = peers[follower]
        if progress.mode == "probe":
            previous_index = progress.next_index - 1
            if not indexes or previous_index != indexes[-1]:
                indexes.append(previous_index)
        elif indexes:
            return tuple(indexes)
    raise UserError(
        f"In this run, {member_name(leader)} never finds where {member_name(follower)}'s log "
        "matches its own."
    )


def terms_of(run: Session, member: int) -> Terms:
    """Return the terms of a member's entries at the current step."""
    view = next(view for view in run.view().members if view.id == member)
    return tuple(entry.term for entry in view.entries(1, view.last_index))


def describe_probes(title: str, guesses: Sequence[int], follower: int) -> str:
    """Describe the guesses in one run."""
    *rejected, agreed = guesses
    name = member_name(follower)
    success = f"{name} accepts the entries after {agreed}"
    if not rejected:
        return f"{title}: {success} on the first attempt."
    indexes = ", ".join(map(str, rejected))
    return f"{title}: {name} rejects the entries after {indexes}. Then {success}."


def text_lines(
    logs: Mapping[int, Terms], guesses: Mapping[str, Sequence[int]], columns: int
) -> list[str]:
    """Render the figure as text."""
    lines = ["index".ljust(8) + "".join(f"{index:3}" for index in range(1, columns + 1))]
    for member, terms in logs.items():
        lines.append(member_name(member).ljust(8) + "".join(f"{term:3}" for term in terms))
    for title, indexes in guesses.items():
        lines.append(title)
        for attempt, index in enumerate(indexes):
            lines.append(response_symbol(indexes, attempt).rjust(8 + 3 * index))
    return lines


def response_symbol(guesses: Sequence[int], place: int) -> str:
    """Return the symbol for the follower's response to a guess."""
    return "✓" if place == len(guesses) - 1 else "✕"


# --- the picture ----------------------------------------------------------------------------------


def draw_figure(
    logs: Mapping[int, Terms],
    guesses: Mapping[str, Sequence[int]],
    columns: int,
    title: str,
    told: str,
) -> str:
    """Draw both logs, with a staircase of guesses for each run below them.

    `told` is the description for screen readers.
    """
    inside = [draw_text(12, 18, "index", "dim", size=13)]
    inside += [
        draw_text(column_center(index), 18, f"{index}", "dim", at="middle", size=13)
        for index in range(1, columns + 1)
    ]
    y = 46.0
    leader_terms, _ = logs.values()
    for member, terms in logs.items():
        inside.append(draw_text(12, y, member_name(member)))
        inside += [cell(index, y, terms, leader_terms) for index in range(1, len(terms) + 1)]
        y += ROW
    for name, indexes in guesses.items():
        y += 10
        inside.append(draw_text(12, y, name, "dim", size=13))
        inside += staircase(indexes, y + STAIR)
        y += STAIR * (len(indexes) + 1)
    return picture(LEFT + CELL * columns + 16, y, title, told, *inside)


def column_center(index: int) -> float:
    """Return the center of a column; index 0 is the position before the first entry."""
    return LEFT + CELL * (index - 0.5)


def cell(index: int, y: float, terms: Terms, leaders: Terms) -> Markup:
    """Draw an entry as its term, hatched if the leader's entry is different or missing."""
    differs = terms[:index] != leaders[:index]
    x = column_center(index) - 16
    color = "fault" if differs else "ink"
    frame = outlined("rect", color, x=x, y=y - 14, width=32, height=28, rx=4)
    label = draw_text(column_center(index), y, f"{terms[index - 1]}", color, at="middle")
    if not differs:
        return Markup(frame + label)
    hatching = [line((x + dx, y + 14), (x + dx + 12, y - 14), "fault") for dx in (2, 10, 18)]
    return Markup(frame + group(*hatching, opacity=0.4) + label)


def staircase(guesses: Sequence[int], top: float) -> list[Markup]:
    """Draw a symbol for each guess, with lines connecting consecutive guesses."""
    points = [(column_center(index), top + STAIR * row) for row, index in enumerate(guesses)]
    parts: list[Markup] = []
    for (right, above), (left, below) in pairwise(points):
        parts += [
            line((right - 8, above), (left, above), "dim"),
            line((left, above), (left, below - 9), "dim"),
        ]
    for row, (x, y) in enumerate(points):
        symbol = response_symbol(guesses, row)
        color = "durable" if symbol == "✓" else "ink"
        parts.append(draw_text(x, y, symbol, color, at="middle", size=18))
    return parts
