"""The boxes of the members and the client. Each role has its own border as well as its own color.

╭──── S1 ────╮   ╔════ S2 ════╗   ┏━━━━ S3 ━━━━┓
│  follower  │   ║ candidate  ║   ┃  ★ LEADER  ┃
│   term 1   │   ║   term 2   ║   ┃   term 1   ┃
│▇▇▇▇▁▁▁ 1.0s│   ║▇▇▇▇▇▁  1.3s║   ┃            ┃
╰─ voted S3 ─╯   ╚════════════╝   ┗━━━━━━━━━━━━┛
"""

from __future__ import annotations

from math import ceil
from typing import NamedTuple

from learnetcd.stage import Client, Frame, Member
from learnetcd.stage.labels import abbreviate
from learnetcd_tui.canvas import Target
from learnetcd_tui.stage.grid import Box, Grid, center_text, clip_text

ROUND = "╭╮╰╯─│"


class _Look(NamedTuple):
    """How a role is drawn. `edge` and `fill` are the styles of the border and of the inside."""

    border: str
    symbol: str
    edge: str
    fill: str


ROLE_STYLES = {
    "leader": _Look("┏┓┗┛━┃", "★ ", "leader", "leader-fill"),
    "candidate": _Look("╔╗╚╝═║", "", "vote", "vote-fill"),
    "pre-candidate": _Look("╔╗╚╝═║", "", "vote", "vote"),
    "follower": _Look(ROUND, "", "follower", ""),
    "down": _Look("┌┐└┘╌╎", "✕ ", "dim", "wall"),
    "absent": _Look(ROUND, "", "dim", ""),
}

URGENT = 0.2
"""A timer changes color for this last fraction of its time."""

CLIENT_STYLES = {"ok": "committed", "stale": "wall", "failed": "wall", "unknown": "wall"}


def draw_member(grid: Grid, box: Box, member: Member, frame: Frame, is_selected: bool) -> None:
    """One member, with as much detail as its box has room for."""
    border, symbol, edge, fill = _look_of(member)
    word = member.status.upper() if member.status == "leader" else member.status
    role = symbol + word if len(symbol + word) <= box.width - 2 else word
    target = Target("member", member=member.id) if member.has_started else None
    inner = box.width - 2
    name_style = "focus" if is_selected else "strong"
    name = f"▸{member.name}◂" if is_selected else f" {member.name} "
    if box.height == 1:
        label = center_text(f"{member.name} {word}", box.width)
        style = "focus" if is_selected else fill
        grid.put(box.x, box.y, label, style or "here", target)
        return
    grid.box(box, border, edge, fill, target)
    name = clip_text(name, inner)
    middle = box.y + box.height // 2
    term = _term_label(member, frame)
    if box.height == 3:  # only the role fits inside, so the term and the timer go on the border
        if len(term) + len(" S1 ") >= inner:
            term = term.replace("term ", "t")
        grid.put(box.right - len(term), box.y, term, edge, target)
        grid.put(box.x + 1, box.y, name, name_style, target)
        grid.put(box.x + 1, middle, center_text(role, inner), fill, target)
        _draw_timer(grid, Box(box.x + 1, box.bottom, inner, 1), member, frame, target)
        return
    grid.put(box.x + (box.width - len(name)) // 2, box.y, name, name_style, target)
    grid.put(box.x + 1, middle - 1, center_text(role, inner), fill, target)
    grid.put(box.x + 1, middle, center_text(term, inner), fill, target)
    timer_y = middle + 2 if box.height > 5 else middle + 1
    margin = 1 if inner > 12 else 0
    bar = Box(box.x + 1 + margin, timer_y, inner - 2 * margin, 1)
    _draw_timer(grid, bar, member, frame, target)
    if tag := _bottom_tag(member, frame):
        *_corners, horizontal, _vertical = tuple(border)
        grid.put(box.x + 1, box.bottom, center_text(f" {tag} ", inner, horizontal), edge, target)


def _bottom_tag(member: Member, frame: Frame) -> str:
    if member.was_leader:
        return "was leader"
    if member.voted_for and member.voted_for != member.id:
        return f"voted {frame.name(member.voted_for)}"
    return ""


def _look_of(member: Member) -> _Look:
    look = ROLE_STYLES.get(member.role, ROLE_STYLES["follower"])
    if member.membership and member.role in ("down", "follower"):
        look = ROLE_STYLES["absent"]
    if member.was_leader and member.up:
        return look._replace(symbol="★→")
    if member.membership:
        return look._replace(symbol="")
    if member.paused:
        return look._replace(symbol="‖ ")
    return look


def _term_label(member: Member, frame: Frame) -> str:
    if not (frame.shows_terms and member.has_started):
        return ""
    if member.was_term:
        return f"term {member.was_term}→{member.term}"
    return f"term {member.term}"


def draw_client(grid: Grid, box: Box, client: Client | None) -> None:
    """The client, with its latest request and the response."""
    target = Target("client", index=client.id) if client else None
    name = clip_text(client.name, max(6, box.width - 4)) if client else "client"
    if box.height == 1:
        grid.put(box.x, box.y, center_text(name, box.width), "here", target)
        return
    inner = box.width - 2
    grid.box(box, "┌┐└┘─│", "follower", "", target)
    grid.put(box.x + 1, box.y, center_text(f" {name} ", inner, "─"), "follower", target)
    if client is not None:
        response = client.status
        if client.state == "unknown" and len(response) > inner:
            response = response.removeprefix("? ")
        style = CLIENT_STYLES.get(client.state, "warn")
        if len(response) <= inner - 2:
            response = f" {response} "
        response = clip_text(response, inner)
        request = center_text(abbreviate(client.request), inner)
        grid.put(box.x + 1, box.y + 1, request, "strong", target)
        grid.put(box.x + (box.width - len(response)) // 2, box.y + 2, response, style, target)


def _draw_timer(grid: Grid, bar: Box, member: Member, frame: Frame, target: Target | None) -> None:
    """The time left, and a bar whose whole length is proportional to the election timeout."""
    if member.timer is None:
        return
    longest_ms = max(1, *(other.timeout_ms for other in frame.members))
    left_ms = round(member.timer * member.timeout_ms)
    label = f"{left_ms:>4}ms" if longest_ms < 1000 else f" {left_ms / 1000:.1f}s"
    if not member.timeout_ms:
        label = ""
    room = bar.width - len(label)
    length = max(1, round(room * member.timeout_ms / longest_ms))
    filled = ceil(member.timer * length)
    style = "vote" if member.timer < URGENT else "timer"
    if member.role == "candidate":
        style = "vote-fill"
    x = grid.put(bar.x, bar.y, "▇" * filled, style, target)
    grid.put(x, bar.y, "▁" * (length - filled), style, target)
    grid.put(bar.x + room, bar.y, label, style, target)
