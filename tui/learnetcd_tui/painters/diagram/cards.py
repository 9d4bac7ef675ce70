"""The cards at the top of the lanes. A member's color shows its role and health, and nothing else.

╭ S1 ──── voted S2 ╮   ╭ S2 ─────────────╮   ╭ S3 ─ t1╮
│ follower  term 1 │   │ ★ leader term 1 │   │follower│
│ ━━━━━━───   1.2s │   │ ♥ in 80 ms      │   │━━─ 0.4s│
╰────────┬─────────╯   ╰──── cut off ────╯   ╰───┬────╯
"""

import re
from collections.abc import Collection, Sequence
from math import ceil

from learnetcd.view_model.facts.messages import MAX_CLIENTS
from learnetcd.view_model.facts.timers import unled_members
from learnetcd.view_model.labels import wrap_label
from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.model import Client, Frame, Member, badges
from learnetcd.view_model.model.needs import Need
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, width_of, wrap
from learnetcd_tui.painters.diagram.lanes import Lanes, draw_walls, tint_cut_off_members
from learnetcd_tui.painters.grid import DASHED, LIGHT, Box, Grid, center_text, clip_text

WORD = re.compile(r"\b[a-z]+\b…?")

CARD_ROWS = 4
MAX_LABEL_ROWS = 2
MIN_FILLED_WIDTH = len("│candidate│")

EDGES = {"leader": "leader-line", "candidate": "vote", "pre-vote": "vote", "crashed": "cut"}
ROLE_FILLS = {
    "leader": "leader-fill",
    "candidate": "vote-fill",
    "pre-vote": "vote-fill",
    "crashed": "conflict",
    "paused": "conflict",
    "unreachable": "conflict",
}
SYMBOLS = {"leader": "★ ", "crashed": "✕ ", "paused": "‖ "}
SHORT_ROLES = {"follower": "foll.", "candidate": "cand.", "leader": "lead.", "crashed": "down"}
CLIENT_STYLES = {"ok": "committed", "stale": "wall", "failed": "wall", "unknown": "wall"}


def draw_cards(
    frame: Frame,
    clients: Sequence[Client],
    lanes: Lanes,
    selected: int,
    racers: Collection[int] = (),
    *,
    has_timers: bool = True,
) -> list[Line]:
    """The cards, and below them any labels that the scene has given the members."""
    labels = {
        member.id: wrap(" · ".join(member.notes), lanes.pitch - 1) for member in frame.members
    }
    label_rows = min(MAX_LABEL_ROWS, max(map(len, labels.values())))
    grid = Grid(lanes.width, CARD_ROWS + label_rows)
    for y in range(grid.height):
        draw_walls(grid, y, lanes, Backdrop.of(frame))
    requests = {client.name: client for client in clients}
    for name in lanes.clients:
        box = Box(lanes.left(name), 0, lanes.client_width, CARD_ROWS)
        gap = 0 if name == lanes.clients[-1] else 1  # a member's card brings its own
        room = box.width - gap
        client = requests.get(name)
        waiting = _count_waiting(name, frame, client)
        if client:
            _draw_client(grid, box, waiting, client, frame, room)
        else:
            _draw_idle_client(grid, box, name, waiting, room)
        if client is None or client.state == "waiting":
            need = frame.need_of(client) if client else _shared_need(name, frame)
            _draw_need(grid, box, need, room)
    unled = unled_members(frame) if has_timers else []
    for member in frame.members:
        box = Box(lanes.left(member.id), 0, lanes.pitch - 1, CARD_ROWS)
        _draw_outline(grid, box, member, frame, member.id in racers)
        inside = Box(box.x + 1, 1, box.width - 2, 2)
        if has_timers or box.width < MIN_FILLED_WIDTH:
            has_term = _draw_role_and_timer(grid, inside, member, frame, member in unled)
        else:
            has_term = _draw_role_and_term(grid, inside, member, frame)
        _draw_name(grid, box, member, frame, is_selected=member.id == selected, has_term=has_term)
        for y, text in enumerate(labels[member.id], CARD_ROWS):
            grid.put(box.x, y, center_text(text, box.width), "warn")
    for y in range(grid.height):
        tint_cut_off_members(grid, y, lanes, Backdrop.of(frame))
    return grid.lines()


def _count_waiting(name: str, frame: Frame, shown: Client | None) -> str:
    """How many other requests of a client wait: `4`, or `19+` in a full frame; empty for none."""
    waiting = {
        client.id for client in frame.clients if client.name == name and client.state == "waiting"
    }
    total = len(waiting - {shown.id} if shown else waiting)
    return f"{total}{'+' if len(frame.clients) >= MAX_CLIENTS else ''}" if total else ""


def _draw_idle_client(grid: Grid, box: Box, name: str, waiting: str, room: int) -> None:
    """A client none of whose requests the caption is about."""
    grid.put(box.x, 1, center_text(name, box.width), "dim")
    if waiting:
        grid.put(box.x, 2, center_text(clip_text(f"{waiting} waiting", room), box.width), "dim")
    grid.put(box.x + box.width // 2, box.bottom, "╷", "rule")


def _draw_client(
    grid: Grid, box: Box, others: str, client: Client, frame: Frame, room: int
) -> None:
    """The client's name, its latest request and the response, each at most `room` wide."""
    target = Target("client", index=client.id)
    grid.put(box.x + box.width // 2, box.bottom, "│", "rule")
    neighbors = frame.labels
    rows = [(client.name, "strong"), (clip_text(client.request, room, neighbors), "")]
    would_break_word = any(len(word) > room for word in WORD.findall(client.status))
    for text in wrap_label(client.status, room, 1 if would_break_word else 2, neighbors):
        rows.append((text, CLIENT_STYLES.get(client.state, "dim")))
    if others and client.state != "waiting" and len(rows) < CARD_ROWS:
        forms = (f"{others} more waiting", f"+{others} waiting")
        rows += [(form, "dim") for form in forms if width_of(form) <= room][:1]
    for y, (text, style) in enumerate(rows):
        grid.put(box.x, y, center_text(text, box.width), style, target)


def _shared_need(name: str, frame: Frame) -> Need | None:
    """What a client's requests wait for, if it is the same for all of them."""
    waiting = [
        client for client in frame.clients if client.name == name and client.state == "waiting"
    ]
    needs = [frame.need_of(client) for client in waiting]
    wordings = {need.wordings if need else () for need in needs}
    return needs[-1] if len(wordings) == 1 else None


def _draw_need(grid: Grid, box: Box, need: Need | None, room: int) -> None:
    if need and (
        words := next((wording for wording in need.wordings if width_of(wording) <= room), "")
    ):
        style = "wall" if need.is_lost else "durable"
        target = Target("client", index=need.client)
        grid.put(box.x, box.bottom, center_text(words, box.width), style, target)


def _target(member: Member) -> Target | None:
    return Target("member", member=member.id) if member.has_started else None


def _draw_outline(grid: Grid, box: Box, member: Member, frame: Frame, is_racing: bool) -> None:
    edge = EDGES.get(member.status, "strong" if is_racing else "link")
    if member.up and member.alarms:
        edge = "cut"
    grid.box(box, LIGHT if member.up else DASHED, edge, "", _target(member))
    _draw_foot(grid, box, member, frame, edge)


def _draw_name(
    grid: Grid, box: Box, member: Member, frame: Frame, *, is_selected: bool, has_term: bool
) -> None:
    """The upper border: the name, and a vote, or the term if that has no room inside."""
    target = _target(member)
    inner = box.width - 2
    name = clip_text(f"▸{member.name}◂" if is_selected else f" {member.name} ", inner)
    grid.put(box.x + 1, 0, name, "focus" if is_selected else "strong", target)
    room = inner - width_of(name)
    tag = badges.tag_of(frame, member)
    if _shows_term(member, frame) and not has_term:
        corner = f" t{member.term} " if inner > 8 else f"t{member.term}"
        grid.put(box.right - len(corner) + (len(corner) > room), 0, corner, "", target)
    elif tag and tag.kind != "outdated" and len(corner := f" {tag.wordings[-1]} ") <= room:
        style = "dim" if tag.kind == "former" else "past-vote"
        grid.put(box.right - len(corner), 0, corner, style, target)


def _role_text(member: Member, width: int) -> str:
    forms = (SYMBOLS.get(member.status, "") + member.status, member.status)
    fitting = (form for form in forms if width_of(form) <= width)
    return next(fitting, SHORT_ROLES.get(member.status, member.status))


def _role_fill(member: Member) -> str:
    return ROLE_FILLS.get(member.status, "here" if member.up else "dim")


def _draw_role_and_term(grid: Grid, inside: Box, member: Member, frame: Frame) -> bool:
    """Give each a row, since the timers are elsewhere. Return whether the term has fitted."""
    target = _target(member)
    fill = _role_fill(member)
    role = _role_text(member, inside.width)
    grid.put(inside.x, inside.y, center_text(role, inside.width), fill, target)
    text = term = _term_text(member, frame, inside.width)
    if member.outdated:
        fill = "bad"
        text = f"{term}, outdated"
        if len(text) > inside.width:
            text = f"t{member.term}, outdated"
        if not term or len(text) > inside.width:
            term = ""
            text = "outdated"
    grid.put(inside.x, inside.bottom, center_text(text, inside.width), f"{fill} plain", target)
    return bool(term)


def _draw_role_and_timer(
    grid: Grid, inside: Box, member: Member, frame: Frame, is_unled: bool
) -> bool:
    """The role shares its row with the term. Return whether that has fitted."""
    target = _target(member)
    role = _role_text(member, inside.width)
    term = _term_text(member, frame, inside.width - width_of(role) - 3)
    if term:
        role = f" {role}".ljust(inside.width - len(term) - 1) + f"{term} "
    grid.put(inside.x, inside.y, center_text(role, inside.width), _role_fill(member), target)
    padding = 1 if inside.width > 10 else 0
    room = Box(inside.x + padding, inside.bottom, inside.width - 2 * padding, 1)
    if member.outdated:
        grid.put(room.x, room.y, center_text("outdated", room.width), "bad", target)
    elif member.timer is not None:
        _draw_timer(grid, room, member, frame, target, is_unled)
    else:
        fitting = (form for form in _in_place_of_timer(member) if len(form) <= room.width)
        grid.put(room.x, room.y, next(fitting, ""), "dim", target)
    return bool(term)


def _in_place_of_timer(member: Member) -> list[str]:
    if member.heartbeat_ms is not None:
        return [f"{words}{member.heartbeat_ms}ms" for words in ("next ♥ in ", "♥ in ", "♥ ", "♥")]
    if member.up and not member.reports_log:
        return [f"{words}{member.commit_index}" for words in ("commit index ", "commit ", "✓")]
    return []


def _shows_term(member: Member, frame: Frame) -> bool:
    return frame.shows_terms and member.has_started and bool(member.term_wordings)


def _term_text(member: Member, frame: Frame, room: int) -> str:
    """The term, if it fits beside the role."""
    if not _shows_term(member, frame):
        return ""
    return next((text for text in member.term_wordings if len(text) <= room), "")


def _draw_foot(grid: Grid, box: Box, member: Member, frame: Frame, edge: str) -> None:
    """The start of the lifeline, or else a warning, on the lower border."""
    if member.up and Backdrop.of(frame).is_cut_off(member.id):
        text = " cut off " if box.width > 10 else "cut off"
        grid.put(box.x + (box.width - len(text)) // 2, box.bottom, text, "wall")
    elif member.up and member.alarms != ():
        words = " ".join(member.alarms or ["alarms?"])
        text = clip_text(f" {words} " if box.width > 10 else words, box.width)
        style = "wall" if member.alarms else "dim"
        grid.put(box.x + (box.width - len(text)) // 2, box.bottom, text, style)
    elif member.up:
        grid.put(box.x + box.width // 2, box.bottom, "┬", edge)


def _draw_timer(
    grid: Grid, bar: Box, member: Member, frame: Frame, target: Target | None, is_unled: bool
) -> None:
    """The time left, and a bar whose whole length is proportional to the election timeout."""
    assert member.timer is not None
    longest_ms = frame.timer_scale_ms
    left_ms = round(member.timer * member.timeout_ms)
    label = f"{left_ms:>4}ms" if longest_ms < 1000 else f" {left_ms / 1000:.1f}s"
    if not member.timeout_ms or bar.width < len(label) + 2:
        label = ""
    room = bar.width - len(label)
    length = max(1, round(room * member.timeout_ms / longest_ms)) if member.timeout_ms else room
    halves = ceil(2 * member.timer * length)  # empty only at the timeout
    left = "━" * (halves // 2) + "╸" * (halves % 2)
    style = "timer" if is_unled else "link"
    x = grid.put(bar.x, bar.y, left[:room], style, target)
    grid.put(x, bar.y, "─" * (min(room, length) - len(left)), "rule", target)
    grid.put(bar.x + room, bar.y, label, style if is_unled else "dim", target)
