"""Checks the map of Inside against the run: its roles, its messages, and its request's steps.

`expect(kind, is_true, *details)` receives each claim, as in `Audit.expect`.
"""

import re

from tests.stepping.stage.claims.record import is_answered, written

ROLES = "leader|follower|candidate"


def check_inside(beat, record, expect):
    """`record` has followed the run up to the beat's last step."""
    board = beat.board
    if not (board and board.is_map):
        return
    (member,) = {row.member for row in board.rows if row.holds and row.group}
    check_roles(board, record, expect)
    check_messages(beat, record, expect)
    if board.request:
        request = record.world.clients[board.request]
        check_route(beat, member, request, record, expect)
        for tile in board.tiles:
            check_step(beat, tile, member, request, record, expect)


def role_of(record, member):
    world = record.world
    return world.member(member).raft.role.name if world.alive(member) else "down"


def check_roles(board, record, expect):
    for row in board.rows:
        words = f"{row.group} {row.label} {row.role}"
        for role in re.findall(ROLES, words) if row.member else ():
            expect("a role is of this moment", role in role_of(record, row.member), words)
        for term in re.findall(r"term (\d+)", row.holds.state) if row.holds else ():
            saved = record.world.disk(row.member).recovered().hard_state.term
            current = (
                record.world.member(row.member).raft.term
                if record.world.alive(row.member)
                else saved
            )
            expect("a term is of this moment", saved <= int(term) <= current, row.holds.state)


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
    step = tile.id.removeprefix(f"{tile.row} ")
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
