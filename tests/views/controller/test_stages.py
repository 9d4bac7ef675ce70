"""In the picture inside a member, Why lists a request's stages, and Code shows who did each."""

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd.views.pages import Subject, catalog
from learnetcd.views.pages.page import Code, Table

pytestmark = pytest.mark.plain("the compiled core cannot be traced")


def after(*commands, api="v3", picture="member"):
    session = Session.open(None, api=api)
    for command in ("elect S1", "settle", *commands):
        session.act(command)
    controller = Controller(session)
    controller.stage.show(picture)
    return controller


def rows_of(controller, name="why"):
    blocks = catalog.build(name, Subject.of(controller)).blocks
    return [row for block in blocks if isinstance(block, Table) for row in block.rows]


def code_of(controller):
    blocks = catalog.build("code", Subject.of(controller)).blocks
    return next(block.code for block in blocks if isinstance(block, Code))


def follow(controller):
    """The word on each stage's tile, with the member and the function behind it, after HTTP."""
    tiles = {tile.id: tile.text for tile in controller.stage.view().beat.board.tiles}
    found = []
    receipt, *rows = rows_of(controller)
    controller.select(receipt.target)
    handler = code_of(controller)
    uses_read_index = "ask" in tiles.values()
    assert handler.function == ("V3Api._execute_read" if uses_read_index else "handle_key")
    assert any(line.ran for line in handler.lines) != uses_read_index
    for row in rows:
        if row.target:
            controller.select(row.target)
            code = code_of(controller)
            assert any(line.is_decisive for line in code.lines)
            found.append((tiles.get(row.target.name), code.member, code.function))
    return found


def test_a_write_passes_through_all_five_parts():
    controller = after("put S1 color=green", "settle")
    controller.do("more", "take snapshot")
    assert follow(controller) == [
        ("append", "S1", "Raft.propose"),
        ("fsync", "S1", "write_and_sync"),
        ("fsync", "S2", "write_and_sync"),
        ("fsync", "S3", "write_and_sync"),
        ("commit", "S1", "Raft.advance_commit"),
        ("apply", "S1", "Store.put"),
        ("respond", "S1", "handle_key"),
        ("save", "S1", "Member.take_snapshot"),
    ]
    forms = ["POST /etcdserverpb.KV/Put", "entry 1", *["bytes, synced"] * 3]
    forms += ["S1 and S2", "revision 2"]
    for form, row in zip(forms, rows_of(controller), strict=False):
        assert form in row.text
    arrows = controller.stage.view().beat.board.arrows
    counted = [arrow.source for arrow in arrows if arrow.target == "Raft commit"]
    assert counted == ["WAL fsync", "S2 fsync"]
    assert "its file holds color=green" in [row.text for row in rows_of(controller, "disk")]


@pytest.mark.parametrize("api", ["v2", "v3"])
def test_a_forwarded_write_is_appended_and_committed_by_the_leader(api):
    stages = follow(after("put S3 color=green", "settle", api=api))
    assert [f"{member} {tile}" for tile, member, _ in stages] == [
        "S3 forward",
        "S1 append",
        "S1 None",  # the leader's own fsync has no box here
        "S2 fsync",
        "S3 fsync",
        "S1 commit",
        "S3 commit",
        "S3 apply",
        "S3 respond",
    ]


@pytest.mark.parametrize(
    ("read", "tiles"),
    [
        ("get S1 x", ["ask", "confirm", "catch up", "read"]),
        ("get S2 x", ["ask", "confirm", "catch up", "read"]),
        ("get S2 x serializable", ["read"]),
    ],
)
def test_a_read_has_no_entry_and_no_record(read, tiles):
    stages = follow(after("put S1 x=1", "settle", f"v3 {read}", "run 100 ms"))
    assert [tile for tile, _, _ in stages] == [*tiles, "respond"]


def test_a_rewound_request_has_only_the_stages_that_it_had_reached():
    controller = after("put S1 x=1", "settle")
    counts = []
    for step in range(controller.session.view().length + 1):
        controller.session.seek(step)
        rows = [row for row in rows_of(controller) if row.target]
        leader = controller.session.view().members[0]
        assert any("commits" in row.text for row in rows) == (leader.commit_index == 1)
        assert any(", synced" in row.text for row in rows) == (leader.durable_index == 1)
        counts.append(len(rows))
    assert counts == sorted(counts)


def test_a_write_is_not_credited_with_the_commit_of_the_entry_that_replaced_it():
    controller = after("cut 1|23", "put S1 x=1", "elect S2", "put S2 y=2", "settle", "heal")
    controller.session.act("run 300 ms")
    controller.stage.chosen_member = 1
    assert [row.label for row in rows_of(controller)] == ["HTTP server", "Raft", "WAL"]


def test_a_crash_names_the_lost_entry_and_a_restart_what_it_loads():
    controller = after("put S1 x=1", "settle", "put S1 y=2", picture="raft")
    while controller.session.view().members[1].last_index < 2:
        controller.do("effect")
    controller.session.crash(2)
    assert controller.stage.view().beat.caption == "S2 crashes before its fsync, and loses y=2."
    controller.session.restart(2)
    assert "restarts. Entry 1 is still committed" in controller.stage.view().beat.caption
    assert code_of(controller).function == "Raft.__init__"


@pytest.mark.parametrize("picture", ["raft", "member", "disk", "logs", "store"])
def test_code_shows_the_snapshot_that_the_caption_reports(picture):
    controller = after("put S1 x=1", "settle", "crash S1", "elect S2", "settle", picture=picture)
    controller.do("more", "take snapshot")
    code = code_of(controller)
    assert (code.member, code.function) == ("S2", "Member.take_snapshot")


def test_a_restart_right_after_taking_a_snapshot_loads_it():
    controller = after("put S1 x=1", "settle", picture="raft")
    controller.do("more", "take snapshot")
    controller.session.crash(1)
    controller.session.restart(1)
    assert controller.stage.view().beat.caption.endswith("loads its snapshot up to entry 2.")


@pytest.mark.parametrize("fault", [(), ("disk S2 lying",)])
def test_a_lost_record_is_gone_until_it_is_written_again(fault):
    controller = after(*fault, "put S2 y=2")
    state = ", synced" if fault else "not synced"

    def wal_text():
        texts = (row.text for row in rows_of(controller) if row.label == "WAL")
        return "".join(text for text in texts if text.startswith("S2"))

    for _ in range(20):
        if state not in wal_text():
            controller.do("effect")
    controller.session.crash(2)
    assert "gone" in wal_text()
    controller.session.restart(2)
    assert "gone" in wal_text()
    if not fault:
        controller.session.act("run 500 ms")
        assert ", synced" in wal_text()


@pytest.mark.parametrize("picture", ["raft", "member", "store", "history"])
def test_taking_a_snapshot_is_reported(picture):
    controller = after("put S1 x=1", "settle", picture=picture)
    controller.do("more", "take snapshot")
    assert "snapshot" in controller.stage.view().beat.caption


def test_a_write_after_a_snapshot_awaits_the_next_one():
    controller = after("put S1 x=1", "settle")
    controller.do("more", "take snapshot")
    controller.session.act("put S1 y=2")
    controller.session.act("settle")
    assert "none covers it" in rows_of(controller)[-1].text


def test_the_picture_moves_to_the_member_that_gets_a_new_request():
    controller = after()
    controller.stage.chosen_member = 3
    controller.member = 1
    controller.do("put", "x=1")
    assert rows_of(controller)[0].text.startswith("S1 receives put x=1")
