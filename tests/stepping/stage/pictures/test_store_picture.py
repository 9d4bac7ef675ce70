"""The store picture shows what is true, and computes from the run what each client believes."""

from random import Random

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Submit
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model.board import Board, BoardRow
from tests.samples.board_checks import defects_of_run
from tests.suite.tiers import IS_LONG

HEADER = "title: A test\nclaim: It works.\npicture: store\n"
LOCK = "v3 txn S1 if version(lock)=0 then put lock={} lease:{}"
ANN_LOCKS = f"Ann: v3 lease S1 grant 2 id:7; Ann: {LOCK.format('ann', 7)}"
BOTH_READ = "v3 put S1 x=a; Ann: v3 get S1 x; Bob: v3 get S1 x"


@pytest.fixture
def play(tmp_path):
    """Play commands, each to completion, and return the stage."""

    def play(commands: str, setup: str = "profile etcd-3.3") -> Stage:
        lines = (
            f"{command.strip().removesuffix('!')}\n"
            + ("" if command.endswith("!") else "run 50 ms\n")
            for command in commands.split(";")
        )
        path = tmp_path / "scene.txt"
        path.write_text(f"{HEADER}setup: {setup}\nstart: elect S1\n{''.join(lines)}")
        stage = Stage.open(str(path))
        assert defects_of_run(stage) == []
        return stage

    return play


def last_board(stage: Stage) -> Board:
    board = stage.beats()[-1].board
    assert board is not None
    return board


def row(board: Board, label: str) -> BoardRow:
    return next(row for row in board.rows if row.label == label)


def card(board: Board, name: str) -> tuple[str, ...]:
    """The tone of a card, and then its lines."""
    found = row(board, name).card
    assert found is not None
    return (found.tone, *(line.text for line in found.lines))


def notes(board: Board, label: str) -> list[str]:
    return [note.text for note in row(board, label).notes]


def tiles(board: Board, key: str) -> list[tuple[str, str, str]]:
    found = (tile for tile in board.tiles if tile.row == row(board, key).id)
    return [(board.columns[tile.first], tile.text, tile.style) for tile in found]


@pytest.mark.parametrize(
    ("commands", "expected"),
    [
        (BOTH_READ, ("plain", "has x=a", "written at revision 2")),
        (f"{BOTH_READ}; Ann: v3 put S1 y=b", ("plain", "has x=a", "written at revision 2")),
        (f"{BOTH_READ}; Ann: v3 put S1 x=b", ("bad", "has x=a", "stale since revision 3")),
        (f"{BOTH_READ}; Ann: v3 delete S1 x", ("bad", "has x=a", "stale since revision 3")),
        ("Bob: v3 get S1 x; Ann: v3 put S1 x=a", ("bad", "has no x", "stale since revision 2")),
        (
            f"{BOTH_READ}; Ann: v3 put S1 x=b; Bob: v3 get S1 x",
            ("plain", "has x=b", "written at revision 3"),
        ),
        (
            f"{BOTH_READ}; Ann: v3 put S1 x=b; Bob: v3 get S1 x revision:2",
            ("plain", "read x=a", "as of revision 2"),
        ),
        (
            "v3 put S1 x=a; cut 12|3; v3 put S1 x=b; Bob: v3 get S3 x serializable",
            ("bad", "has x=a", "stale since revision 3"),
        ),
        (
            "Bob: v3 put S1 x=a; Ann: v3 put S1 x=b",
            ("plain", "wrote x=a", "replaced at revision 3"),
        ),
        ("put S1 x=a; Bob: get S1 x; Ann: put S1 x=b", ("bad", "has x=a", "stale since index 2")),
        ("Bob: v3 watch S2 x; Ann: v3 put S1 x=a", ("plain", "has x=a", "written at revision 2")),
        (
            "Bob: v3 watch S3 x; cut 12|3; Ann: v3 put S1 x=a",
            ("bad", "watches x", "unaware of revision 2"),
        ),
        (
            f"{BOTH_READ}; v3 delete S1 x; v3 put S1 y=1; v3 compact S1 4",
            ("bad", "has x=a", "stale since revision 3"),
        ),
        (
            f"{BOTH_READ}; Bob: v3 delete S1 x prefix; Bob: v3 watch S1 x",
            ("plain", "has no x", "up to date"),
        ),
        ("Bob: v3 lease S1 grant 2 id:7; run 3 s", ("bad", "has lease 7", "but it has ended")),
    ],
)
def test_client_card_is_red_exactly_when_its_value_is_stale(play, commands, expected):
    assert card(last_board(play(commands)), "Bob") == expected


@pytest.mark.parametrize("seed", range(200 if IS_LONG else 10))
def test_a_watchers_card_agrees_with_its_last_listing_and_the_whole_history(play, seed):
    chance = Random(seed)
    commands = ["v3 put S1 k/a=2"]
    states = [{}, {}, {"k/a": "2"}]  # by revision
    for _ in range(2):
        commands.append("Bob: v3 get S1 k/ prefix")
        listed_at = len(states) - 1
        for _ in range(chance.choice([0, 1, 3, 12])):
            key = chance.choice(["k/a", "k/b", "other"])
            state = {**states[-1], key: str(len(states))}
            if key in states[-1] and chance.random() < 0.6:
                commands.append(f"v3 delete S1 {key}")
                del state[key]
            else:
                commands.append(f"v3 put S1 {key}={state[key]}")
            if chance.random() < 0.3:
                commands.append(f"v3 compact S1 {len(states)}")
            states.append(state)
    commands.append("Bob: v3 watch S1 k/ prefix")
    _, belief, status = card(last_board(play(";".join(commands))), "Bob")
    cache = {key: value for key, value in states[listed_at].items() if key != "other"}
    if "stale" not in status:
        assert cache.items() <= states[-1].items()
        return
    key, _, value = belief.split()[-1].partition("=")
    assert cache.get(key, "") == value != states[-1].get(key, "")
    since = next(at for at in range(listed_at, len(states)) if states[at].get(key, "") != value)
    assert status in (f"stale since revision {since}", "but that is stale")


def test_a_missed_key_keeps_its_row_among_many(play):
    others = "; ".join(f"v3 put S1 {key}=1" for key in "abcd")
    board = last_board(play(f"{BOTH_READ}; v3 put S1 x=b; {others}; Bob: v3 watch S1 x"))
    assert ("3", "b", "filled") in tiles(board, "x")


def test_a_deletion_is_not_shown_as_a_lost_update(play):
    board = last_board(play(f"{BOTH_READ}; Ann: v3 put S1 x=b; Bob: v3 delete S1 x"))
    assert "bad" not in (card(board, "Ann")[0], card(board, "Bob")[0])


@pytest.mark.parametrize(
    ("writes", "is_lock"),
    [
        ("put job=a lease:7", False),
        ("put clock=a lease:7", False),
        ("put job=a lease:7, put x=1", False),
        ("put lock=a lease:7, put x=1", True),
    ],
)
def test_a_lease_alone_does_not_make_a_key_a_lock(play, writes, is_lock):
    txn = f"v3 txn S1 if version(job)=0 and version(clock)=0 and version(lock)=0 then {writes}"
    board = last_board(play(f"Ann: v3 lease S1 grant 60 id:7; Ann: {txn}"))
    assert ("holds the lock" in card(board, "Ann")) == is_lock


def test_a_lost_update_shows_on_both_cards(play):
    board = last_board(play(f"{BOTH_READ}; Ann: v3 put S1 x=b; Bob: v3 put S1 x=c"))
    assert card(board, "Ann") == ("bad", "wrote x=b", "lost: Bob overwrote it")
    assert card(board, "Bob") == ("bad", "had read x=a", "never saw revision 3")
    assert [tile.text for tile in board.tiles if tile.tone == "bad"] == ["b"]


@pytest.mark.parametrize(
    "between", ["Ann: v3 put S1 x=b; Bob: v3 get S1 x", "Bob: v3 delete S1 x prefix"]
)
def test_overwriting_a_known_change_is_not_shown_as_a_lost_update(play, between):
    board = last_board(play(f"{BOTH_READ}; {between}; Bob: v3 put S1 x=c"))
    assert card(board, "Bob") == ("plain", "wrote x=c", "✓ acknowledged")


def test_compaction_hatches_old_revisions_but_spares_what_is_still_readable(play):
    board = last_board(play("v3 put S1 x=a; v3 put S1 y=a; v3 put S1 x=b; v3 compact S1 4"))
    assert [(b.first, b.last) for b in board.bands if b.style == "hatched"] == [(0, 1)]
    assert tiles(board, "x") == [("2", "a", "dashed"), ("4", "b", "filled")]
    assert tiles(board, "y") == [("3", "a", "filled")]


@pytest.mark.parametrize(
    ("ending", "text"),
    [
        ("run 3 s", "key expired"),
        ("v3 lease S1 revoke 7", "key deleted"),
        ("v3 delete S1 lock; run 3 s", "key deleted"),
    ],
)
def test_a_tombstone_says_why_the_key_is_gone(play, ending, text):
    assert tiles(last_board(play(f"{ANN_LOCKS}; {ending}")), "lock")[-1] == ("3", text, "dashed")


def test_lease_countdown_ring_shrinks_and_resets_on_renewal(play):
    def fraction(ending: str) -> float:
        board = last_board(play(f"{ANN_LOCKS}; {ending}"))
        assert row(board, "Ann").card.ring is None, "etcd keeps the time"
        return row(board, "etcd").card.ring.fraction

    assert 0.4 < fraction("run 1 s") < 0.5
    assert fraction("run 1 s; Ann: v3 lease S1 keep-alive 7") > 0.9
    assert fraction("run 3 s") == 0


def test_etcd_counts_down_the_most_urgent_of_several_leases(play):
    both = f"Bob: v3 lease S1 grant 60 id:8; {ANN_LOCKS}"
    board = last_board(play(f"{both}; run 1 s"))
    assert [part.label for part in board.rows if part.card and part.card.ring] == ["etcd"]
    assert card(board, "etcd") == ("plain", "Ann's lease", "time left")
    beats = play(f"{both}; run 3 s; Bob: {LOCK.format('bob', 8)}").beats()
    (expiry,) = (beat for beat in beats if "Lease 7 ends" in beat.caption)
    assert card(expiry.board, "etcd") == ("plain", "Ann's lease", "ended")
    assert card(beats[-1].board, "etcd") == ("plain", "Bob's lease", "time left")


def test_a_fenced_write_shows_both_tokens_and_the_skipped_branch(play):
    taken = f"{ANN_LOCKS}; run 3 s; Bob: v3 lease S1 grant 60 id:8; Bob: {LOCK.format('bob', 8)}"
    board = last_board(play(taken))
    assert card(board, "Ann") == ("bad", "thinks it has the lock", "token 2")
    assert card(board, "Bob") == ("plain", "holds the lock", "token 4")
    board = last_board(play(f"{taken}; Ann: v3 txn S1 if create(lock)=2 then put file=ann"))
    assert card(board, "Ann") == ("plain", "lost the lock", "token 2")
    for name, has_fill in (("Ann", False), ("Bob", True)):
        tiles = board.tiles_in_focus([row(board, name).id])
        assert any(tile.style == "filled" for tile in tiles) == has_fill
    assert [(note.text, note.style) for note in row(board, "Ann").notes] == [
        ("✕ if lock's create revision is 2 (it is 4)", "refusal"),
        ("then put file=ann", "struck"),
        ("else nothing", "code"),
    ]


@pytest.mark.parametrize("count", [1, 2, 3])
@pytest.mark.parametrize("version", [0, 1], ids=["succeeds", "fails"])
@pytest.mark.parametrize("otherwise", ["", " else get a"])
def test_a_transaction_shows_all_its_comparisons_and_its_branches(play, count, version, otherwise):
    keys = ["ann", "ben", "cid"][:count]
    condition = " and ".join(f"version({key})={version}" for key in keys)
    beats = play(f"Ann: v3 txn S1 if {condition} then put a=1{otherwise}").beats()
    response = next(beat for beat in beats if beat.topic == "transaction")
    text = " ".join(notes(response.board, "Ann"))
    assert text.removeprefix("✕ ").startswith("if ann")
    assert all(word in text for word in (*keys, "then put a=1", otherwise))


@pytest.mark.parametrize(
    ("ending", "note", "missed"),
    [
        ("run 1 ms", "✕ disconnected", []),
        ("Ann: v3 watch S2 x", "watching on S2", ["3", "4"]),
        ("Ann: v3 watch S2 x revision:3", "watching on S2", []),
        ("Bob: v3 compact S1 4; Ann: v3 watch S2 x revision:3", "✕ revision 3 is gone", []),
    ],
)
def test_interrupted_watch_shows_a_note_and_marks_missed_events(play, ending, note, missed):
    away = "Ann: v3 watch S3 x; v3 put S1 x=a; crash S3; Bob: v3 put S1 x=b; Bob: v3 put S1 x=c"
    board = last_board(play(f"{away}; {ending}"))
    assert notes(board, "Ann") == [note]
    assert [board.columns[m.column] for m in board.markers if m.style == "cross"] == missed


def test_the_v2_store_has_one_column_and_shows_ttls(play):
    board = last_board(play("put S1 x=a; put S1 x=b; put S1 y=c ttl:5"))
    assert len(board.columns) == 1
    assert [tile.text for tile in board.tiles] == ["b", "c"]
    assert notes(board, "y") == ["expires in 5 s"]


def test_unnamed_clients_get_cards_and_captions(play):
    stage = play("v3 watch S2 x; v3 put S1 x=a")
    assert [row.label for row in last_board(stage).rows] == ["x", "Watcher 1", "Client"]
    captions = [beat.caption for beat in stage.beats()]
    expected = [
        "Watcher 1 starts watching x.",
        "A client asks S1 to put x=a.",
        "A client writes x=a at revision 2.",
        "Watcher 1 is notified of x=a.",
    ]
    assert [caption for caption in captions if caption in expected] == expected


def test_the_keys_stay_visible_while_all_members_are_down(play):
    board = last_board(play("Ann: v3 put S1 x=a; crash S1; crash S2; crash S3"))
    assert tiles(board, "x") == [("2", "a", "filled")]


def test_a_run_that_starts_with_all_members_down_says_so(tmp_path):
    path = tmp_path / "down.txt"
    path.write_text(f"{HEADER}start: crash S1; crash S2; crash S3\n")
    assert last_board(Stage.open(str(path))).description == "All members are down."


def test_a_large_run_shows_its_latest_part_and_counts_the_rest(play):
    board = last_board(play(";".join(f"v3 put S1 key{n:02}={n}!" for n in range(60)) + "; settle"))
    assert board.columns == ("…", "56", "57", "58", "59", "60", "61")
    assert [row.label for row in board.rows] == ["key57", "key58", "key59", "…", "Client"]
    assert notes(board, "…") == ["57 more keys"]


def test_binary_keys_and_huge_values_become_short_printable_text():
    session = Session.open("v3-history")
    key = b"\xff\x00\x1b[2J" * 100
    requests = [
        KeyRequest(Method.PUT, "/\udcff\x1b", "\udcff\n" * 1000),
        V3Request(WatchCreateRequest(b"\0", b"\0")),
        V3Request(PutRequest(key, b"\xfe" * 50_000)),
        V3Request(PutRequest(b"long", b"text " * 10_000)),
        V3Request(RangeRequest(key)),
    ]
    for request_id, request in enumerate(requests, 10):
        session.execute([Submit(1, request_id, request)])
        session.act("run 50 ms")
    stage = Stage(session)
    assert defects_of_run(stage) == []
    long = "text " * 16 + "…" + "text " * 16
    assert {"50 kB", long} <= {tile.text for tile in last_board(stage).tiles}
    for beat in stage.beats():
        assert beat.board is not None
        text = beat.board.description + beat.caption
        assert text.isprintable()
        assert len(text) < 600


COMMANDS = (
    *(
        "v3 put {s} {k}=1",
        "v3 put {s} {k}=2 lease:7",
        "v3 delete {s} {k}",
        "v3 delete {s} a prefix",
    ),
    *("v3 get {s} {k} revision:{n}", "v3 get {s} a to z serializable", "v3 compact {s} {n}"),
    *("v3 watch {s} {k} revision:{n}", "v3 watch {s} a prefix", "v3 lease {s} grant 2 id:7"),
    *("v3 lease {s} revoke 7", "v3 lease {s} keep-alive 7", "v3 put {s} {k}=3", "v3 get {s} {k}"),
    "v3 txn {s} if version({k})=0 then put {k}=1 lease:7, get b else delete {k}",
    *("put {s} {k}=1 ttl:1", "get {s} {k}", "delete {s} a recursive:on", "post {s} a=1"),
    *("watch {s} {k} since:{n}", "watch {s} a recursive stream"),
)
FAULTS = ("cut 12|3", "cut 1|23", "heal", "run 700 ms", "crash S3; restart S3")


@pytest.mark.parametrize("seed", range(6))
def test_any_run_can_be_drawn(play, seed):
    random, commands = Random(seed), []
    for _ in range(25):
        command = random.choice(COMMANDS[: 15 if seed % 2 else None]).format(
            s=f"S{random.randint(1, 3)}",
            k=random.choice(["a", "a/b", "lock"]),
            n=random.randint(0, 6),
        )
        name = random.choice(["", "Ann: ", "Bob: ", "Cat: ", "Dan: ", "Eve: "])
        commands.append(name + command + random.choice(["", "", "!"]))
        commands += [random.choice(FAULTS)] if random.random() < 0.15 else []
    for beat in play(";".join(commands)).beats():
        assert len(beat.board.columns) <= 7
        assert len(beat.board.rows) <= 7
        assert beat.caption


@pytest.mark.parametrize(("pause", "tone"), [("1 s", "active"), ("3 s", "bad")])
def test_a_write_is_red_only_after_its_client_has_lost_the_lock(play, pause: str, tone: str):
    beats = play(f"{ANN_LOCKS}; run {pause}; Ann: v3 put S1 file=ann").beats()
    arrows = [arrow for beat in beats for arrow in beat.board.arrows]
    assert {arrow.tone for arrow in arrows if arrow.label == "put file=ann"} == {tone}


def test_the_end_of_a_lease_without_keys_is_captioned(play):
    beats = play("Ann: v3 lease S1 grant 2 id:7; run 5 s").beats()
    assert "Lease 7 ends, but no key is attached to it." in [beat.caption for beat in beats]


def test_a_client_that_still_waits_differs_from_one_that_got_no_response(play):
    commands = "crash S2; crash S3; Bob: v3 put S1 x=a"
    assert card(last_board(play(commands)), "Bob") == ("plain", "waiting…")
    assert card(last_board(play(f"{commands}; crash S1")), "Bob") == ("plain", "no response")


def test_a_card_gives_no_single_revision_for_keys_from_several(play):
    board = last_board(play("v3 put S1 key/a=one; v3 put S1 key/b=two; Ann: v3 get S1 key/ prefix"))
    assert card(board, "Ann")[-1] == "newest from revision 3"


def typed_in_v2(*lines: str) -> Stage:
    session = Session.open()
    Prompt(session).run("\n".join(("export ETCDCTL_API=2", *lines)))
    stage = Stage(session)
    stage.chosen_picture = "store"
    return stage


def test_a_directory_is_not_shown_as_a_value():
    stage = typed_in_v2("etcdctl mkdir /jobs")
    board = last_board(stage)
    assert "create the directory jobs" in stage.beats()[-1].caption
    assert card(board, "You")[1] == "wrote jobs/"
    assert [arrow.label for arrow in board.arrows] == ["put jobs/"]


def test_long_v2_events_get_fewer_columns():
    def columns(key: str) -> tuple[str, ...]:
        writes = (f"set {key} {number}" for number in range(6))
        return last_board(typed_in_v2(f"watch --forever {key}", *writes)).columns

    assert columns("/x")[-6:] == ("1", "2", "3", "4", "5", "6")
    assert columns("/testdir/testkey") == ("…", "4", "5", "6")


def test_a_recursive_v2_delete_also_deletes_the_keys_in_the_directory(play):
    board = last_board(play("put S1 team/lead=ann; delete S1 team recursive:on"))
    assert [text for _, text, _ in tiles(board, "team/lead")] == ["key deleted"]
