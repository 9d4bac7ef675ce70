"""Quorum intersection: any two majorities share a member.

                12    13    23
          12    --    1     2          with three members, any two majorities share one
          13          --    3
          23                --

Raft's safety depends on the members in this table: each took part in the first majority's decision
and carries it into the second. If the quorum is one member too small, the table has gaps, and each
gap is a pair of disjoint groups that can make conflicting decisions.

Source: Raft §5.4.3; `learnetcd/etcd/raft/quorum.py`.
"""

from collections.abc import Iterable
from itertools import combinations
from textwrap import wrap

from learnetcd.errors import UserError
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import member_name
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.svg import (
    Markup,
    draw_text,
    line,
    outlined,
    picture,
)

MAX_SETS = 10
"""Five members have ten majorities. Seven have 35, whose 595 pairs are too many to read."""

CELL_WIDTH, CELL_HEIGHT = 50, 30
EDGE = 70
TOP = 92
VERDICT_COLUMNS = 48

Set = tuple[int, ...]


def quorum_overlap(voters: Iterable[int], needed: int | None = None) -> Figure:
    """Draw the members shared by each pair of sets of `needed` voters (a majority by default)."""
    members = tuple(sorted(voters))
    needed = majority(len(members)) if needed is None else needed
    sets = list(combinations(members, needed))
    if len(members) < 2 or len(sets) > MAX_SETS:
        raise UserError(
            f"{len(sets)} sets of {needed} out of {len(members)} members do not make a readable "
            "table. Use 2 to 5 members."
        )
    title = (
        f"Every pair of sets of {needed} out of {len(members)} members, and the members they share"
    )
    pairs = list(combinations(sets, 2))
    verdict = _verdict(pairs)
    return Figure(
        svg=_draw_table(sets, title, verdict),
        text="\n".join((title, *map(_format_pair, pairs), verdict)) + "\n",
    )


def intersection(one: Set, other: Set) -> Set:
    """Return the intersection of two sets."""
    return tuple(member for member in one if member in other)


def _verdict(pairs: list[tuple[Set, Set]]) -> str:
    disjoint = [pair for pair in pairs if not intersection(*pair)]
    if disjoint:
        return (
            f"{len(disjoint)} of {len(pairs)} pairs share no member, so two groups could make "
            "conflicting decisions."
        )
    return "Every pair shares a member, which carries the first group's decision to the second."


def _format_pair(pair: tuple[Set, Set]) -> str:
    quorum, other = pair
    shared = _format_member_names(intersection(quorum, other)) or "NO MEMBER"
    return f"  {_format_member_names(quorum)} and {_format_member_names(other)} share {shared}"


def _format_member_names(members: Set) -> str:
    return " ".join(map(member_name, members))


def _format_member_numbers(members: Set) -> str:
    return "".join(map(str, members))


def _draw_table(sets: list[Set], title: str, verdict: str) -> str:
    right = EDGE + CELL_WIDTH * len(sets)
    width = max(right + 24, 420)
    height = TOP + CELL_HEIGHT * len(sets) + 70
    inside: list[Markup] = [draw_text(16, 22, "Which members do two quorums share?")]
    inside += [draw_text(16, 46, f"sets of {len(sets[0])} members", "dim", size=13)]
    for number, members in enumerate(sets):
        x, y = _cell_center(number, number)
        inside += [
            draw_text(x, TOP - 18, _format_member_numbers(members), at="middle"),
            draw_text(EDGE - 14, y, _format_member_numbers(members), at="end"),
            line((EDGE, y + CELL_HEIGHT / 2), (right, y + CELL_HEIGHT / 2)),
        ]
    for row, column in combinations(range(len(sets)), 2):
        inside.append(_draw_cell(row, column, intersection(sets[row], sets[column])))
    for number, label in enumerate(wrap(verdict, VERDICT_COLUMNS)):
        inside.append(draw_text(16, height - 40 + 20 * number, label, "dim", size=13))
    return picture(width, height, title, verdict, *inside)


def _cell_center(row: int, column: int) -> tuple[float, float]:
    return (EDGE + CELL_WIDTH * (column + 0.5), TOP + CELL_HEIGHT * (row + 0.5))


def _draw_cell(row: int, column: int, members: Set) -> Markup:
    """Draw the shared members, circling a lone member and showing a cross if there are none."""
    x, y = _cell_center(row, column)
    if not members:
        return draw_text(x, y, "✕", "fault", at="middle", size=18)
    numbers = _format_member_numbers(members)
    if len(members) > 1:
        return draw_text(x, y, numbers, at="middle")
    ring = outlined("circle", "leader", cx=x, cy=y, r=12)
    return Markup(ring + draw_text(x, y, numbers, "leader", at="middle"))
