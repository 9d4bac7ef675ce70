"""Checks the map of Inside against the run: its roles, its messages, and its request's steps.

`expect(kind, is_true, *details)` receives each claim, as in `Audit.expect`.
"""

import re
from itertools import pairwise

from learnetcd.view_model.layout.member_map.plan import plan_map
from tests.stepping.stage.claims.record import is_answered, written

ROLES = "leader|follower|candidate"
SIZES = ((78, 13), (78, 19), (130, 30))
"""Those of 80x24 with and without the code, and of a large window."""


def check_inside(beat, record, expect, *, is_selected=False):
    """`record` has followed the run up to the beat's last step."""
    board = beat.board
    if not (board and board.is_map):
        return
    (member,) = {row.member for row in board.rows if row.holds and row.group}
    check_roles(board, record, expect)
    check_messages(beat, record, expect)
    if not (is_selected or board.is_recovery):
        check_member(beat, member, expect)
    for size in SIZES:
        plan = plan_map(board, *size)
        check_wires(plan, expect)
        check_words(plan, expect)
        check_peers(board, plan, record, expect)
    if board.request:
        request = record.world.clients[board.request]
        check_time(beat, request, expect)
        if member == request.member:
            check_route(beat, member, request, record, expect)
        for tile in board.tiles:
            check_step(beat, tile, member, request, record, expect)


def check_member(beat, member, expect):
    named = re.findall(r"\bS(\d)", beat.caption)
    expect("Inside shows the caption's member", not named or str(member) in named, beat.caption)


def check_time(beat, request, expect):
    """Neither a finished request's route nor a count from its time is drawn on the present."""
    board = beat.board
    if 0 < request.answered_in < beat.first:
        steps = {tile.id for tile in board.tiles} & {"HTTP server receive", "HTTP server respond"}
        expect("a past route is not drawn", not steps, steps, beat.caption)
    notes = " ".join(note.text for row in board.rows if row.holds for note in row.notes)
    if copies := re.search(r"(\d) of \d copies", notes):
        expect("copies are counted only at the commit", "commits" in beat.caption, copies[0])


def check_wires(plan, expect):
    """Two arrows in opposite directions share no stretch of a line."""
    moves = {}
    for arrow in plan.arrows:
        for (x, y), (end_x, end_y) in pairwise(arrow.points):
            dx, dy = (end_x > x) - (end_x < x), (end_y > y) - (end_y < y)
            for step in range(abs(end_x - x) + abs(end_y - y)):
                start = x + step * dx, y + step * dy
                moves[start, (start[0] + dx, start[1] + dy)] = arrow.id
    shared = {id_ for (start, end), id_ in moves.items() if (end, start) in moves}
    expect("each direction has its own wire", not shared, shared, plan.height)


def check_words(plan, expect):
    """The member's lower border has only faults, and a step is a number and plain words."""
    notes = [word for word in plan.words if not word.owner and word.y == plan.height - 1]
    expect("a border has no note", all(word.tone == "bad" for word in notes), notes)
    jargon = [
        tile.text for tile in plan.tiles if re.match(r"\d[abc] |\d (learn|start)$", tile.text)
    ]
    expect("a step is in plain words", not jargon, jargon)


def check_peers(board, plan, record, expect):
    """A peer's lines cover its whole log and WAL, and no step takes their place."""
    for row in (row for row in board.rows if row.card and row.member):
        area = next(frame.area for frame in plan.frames if frame.id == row.id)
        inner = area._replace(top=area.top + 1, bottom=area.bottom - 1)
        covering = [tile.text for tile in plan.tiles if tile.area.touches(inner)]
        expect("no step covers a peer's contents", not covering, covering)
        words = [word for word in plan.words if word.owner == row.id]
        for y in area.lines:
            name, _, value = " ".join(word.text for word in words if word.y == y).partition(" ")
            indexes = [int(index) for index in re.findall(r"\d+", value.partition(":")[0])]
            if name not in ("log", "WAL") or not indexes:
                continue
            held = record.log(row.member) if name == "log" else record.disk(row.member)
            is_whole = not held or (indexes[0] <= min(held) and indexes[-1] <= max(held))
            expect("a peer lists all its entries", is_whole, name, value, list(held))
            if committed := re.search(r"(\d+) ✓", value):
                commit_index = record.world.member(row.member).raft.log.commit_index
                expect("a peer's mark is its own", int(committed[1]) == commit_index, value)


def role_of(record, member):
    world = record.world
    return world.member(member).raft.role.name if world.alive(member) else "down"


def check_roles(board, record, expect):
    for row in board.rows:
        words = f"{row.group} {row.label} {row.role}"
        for role in re.findall(ROLES, words) if row.member else ():
            expect("a role is of this moment", role in role_of(record, row.member), words)
        for term in re.findall(r"term (\d+)", " ".join(row.holds.states)) if row.holds else ():
            saved = record.world.disk(row.member).recovered().hard_state.term
            current = (
                record.world.member(row.member).raft.term
                if record.world.alive(row.member)
                else saved
            )
            expect("a term is of this moment", saved <= int(term) <= current, row.holds.states)


def check_messages(beat, record, expect):
    """An arrow that ends at a member, and not at one of its steps, is a message in flight."""
    board = beat.board
    owners = {row.id: row.member for row in board.rows}
    links = {packet.link for packet in record.world.packets()}
    for arrow in board.arrows:
        source = next((tile.row for tile in board.tiles if tile.id == arrow.source), arrow.source)
        link = owners.get(source), owners.get(arrow.target)
        if all(link) and link[0] != link[1]:
            expect("a drawn message is in flight", link in links, arrow, beat.caption)


def check_route(beat, member, request, record, expect):
    """The route of a request that is over is drawn with the roles that it had, or with its term."""
    tiles = {tile.id: tile.text for tile in beat.board.tiles}
    if not (is_answered(request) and tiles):
        return
    role = role_of(record, member)
    expect("a finished route has a running member", role != "down", beat.caption)
    if "Raft append" in tiles:
        names_its_term = "term" in tiles["Raft append"]
        expect("only a leader appends", role == "leader" or names_its_term, beat.caption)
    if "Raft forward" in tiles:
        is_heir = role == "leader" and any(
            entry.term == record.world.member(member).raft.term
            for entry in record.log(member).values()
            if record.text(entry) == written(request)
        )
        expect("a leader does not forward", not is_heir, beat.caption)


def check_step(beat, tile, member, request, record, expect):
    """A filled step has happened, and one that is in progress can still finish."""
    if not written(request):
        return
    actor = int(tile.row[1]) if re.fullmatch(r"S\d", tile.row) else member
    step = tile.verb
    details = tile.id, beat.caption
    if (tile.tone, tile.style) == ("active", "outline") and step == "fsync":
        expect("a running fsync has a running member", record.world.alive(actor), *details)
    if tile.style != "filled":
        return
    logs = [record.committed, *map(record.log, record.world.member_ids)]
    entries = [
        entry for log in logs for entry in log.values() if record.text(entry) == written(request)
    ]
    if step == "fsync":
        is_saved = any(record.has_on_disk(actor, entry) for entry in entries)
        expect("a saved entry is on disk", is_saved, *details)
    elif step == "commit":
        expect("a committed entry is committed", record.took_effect(request), *details)
    elif step == "apply" and record.world.alive(actor):
        applied = record.world.member(actor).applied_index
        has_applied = is_answered(request) or any(entry.index <= applied for entry in entries)
        expect("an applied entry is applied", has_applied, *details)
    elif step == "respond":
        expect("a response has been sent", is_answered(request), *details)
