"""A real member's files in `learnetcd replay` and `learnetcd tui --recording`."""

import io
import json
import os
import tarfile
from base64 import b64decode, b64encode
from pathlib import Path
from random import Random

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.etcd.kubernetes.values import encode
from learnetcd.etcd.kubernetes.writes import build_transaction
from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.storage.backend import serialize_store
from learnetcd.etcd.storage.record import RecordType, make_record, pack_record
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire import etcdserverpb, raftpb, walpb
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.views.data_files.browser import Browser
from learnetcd.views.data_files.contents import DataFiles, read_data_files
from learnetcd.views.data_files.database import ReadOnlyFile
from learnetcd.views.data_files.findings import ReadingProgress
from learnetcd.views.data_files.paths import DataPaths, locate
from learnetcd.views.data_files.redaction import Redaction
from learnetcd.views.data_files.report import report_lines
from learnetcd_tui.data_files_app import DataFilesApplication
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.players.data_files import DataFilesPlayer
from tests.support.paths import ROOT
from tests.tui.terminal_user import screen_after, use

VECTORS = ROOT / "tests/vectors"
SECRET = "hunter2"

Record = raftpb.Entry | raftpb.HardState | walpb.Snapshot
TYPES = {
    raftpb.Entry: RecordType.ENTRY,
    raftpb.HardState: RecordType.STATE,
    walpb.Snapshot: RecordType.SNAPSHOT,
}


def read(path: Path) -> DataFiles:
    paths = locate(str(path))
    assert paths is not None
    return read_data_files(paths)


def browse(files: DataFiles) -> Browser:
    return Browser(files, Redaction(shows_keys=True, shows_values=True))


def write_wal(folder: Path, *segments: list[Record]) -> list[Path]:
    """The WAL of the member with the ID 0xa."""
    folder.mkdir(parents=True, exist_ok=True)
    paths, crc = [], 0
    for number, records in enumerate(segments):
        data = pack_record(walpb.Record(RecordType.CRC, crc))
        metadata = RecordType.METADATA, etcdserverpb.Metadata(0xA, 0xC).encode()
        for kind, content in [metadata, *((TYPES[type(r)], r.encode()) for r in records)]:
            record = make_record(kind, content, crc)
            data, crc = data + pack_record(record), record.crc
        paths.append(folder / f"{number:016x}-{number:016x}.wal")
        paths[-1].write_bytes(data + bytes(64))
    return paths


def entry(index: int, term: int) -> raftpb.Entry:
    return raftpb.Entry(term=term, index=index)


def write_member(folder: Path, pairs: list[tuple[bytes, bytes]]) -> Path:
    """A data directory in which each pair was put: objects in a transaction, as Kubernetes does."""
    store, records = Mvcc(), list[Record]()
    for index, (key, value) in enumerate(pairs, 1):
        is_create = key.startswith(b"/registry/") and key not in dict(pairs[: index - 1])
        request = build_transaction(key, 0, value) if is_create else PutRequest(key, value)
        command = V3Command(index, V3Request(request))
        store.apply(command.raft_request, index)
        records.append(raftpb.Entry(term=2, index=index, data=command.encode()))
    write_wal(folder / "member/wal", [*records, raftpb.HardState(2, 0xA, len(pairs))])
    (folder / "member/snap").mkdir()
    (folder / "member/snap/db").write_bytes(serialize_store(store))
    return folder


def open_app(browser: Browser) -> DataFilesApplication:
    return DataFilesApplication(DataFilesPlayer(browser), light=False, ascii_only=False)


def press(player: DataFilesPlayer, *keys: str) -> str:
    """Return the picture, the caption and the open text, without running Textual."""
    for key in keys:
        player.press(key)
    state = player.state()
    picture = draw_picture(state, 80, 19) if state.view.beat.board else []
    assert len(picture) <= 19
    assert all(line.width <= 80 for line in picture)
    text = player.text() if player.topic else []
    return "\n".join([*(line.text for line in picture), state.view.beat.caption, *text])


def all_text(browser: Browser) -> str:
    """Everything that can be displayed: the report, and each step with its details."""
    texts = report_lines(browser.files, browser.redaction)
    for picture in browser.pictures:
        for item in picture.steps:
            texts += [picture.caption(item), picture.note(item), *picture.details(item)]
            texts += [tile.text for tile in picture.board([item], 0).tiles]
    return "\n".join(texts)


@pytest.mark.parametrize("file_count", [1, 3])
def test_the_report_says_why_several_wal_files_are_kept(tmp_path: Path, file_count: int):
    write_wal(tmp_path, *([entry(index, 2)] for index in range(1, file_count + 1)))
    text = " ".join(all_text(browse(read(tmp_path))).split())
    assert ("until a snapshot covers it" in text) == (file_count > 1)


def test_elections_and_overwritten_entries_come_from_the_wal(tmp_path: Path):
    records: list[Record] = [entry(1, 2), entry(2, 2), entry(3, 2), raftpb.HardState(2, 0xB, 1)]
    records += [raftpb.HardState(term, 0xA, 1) for term in (3, 4, 5)]
    write_wal(tmp_path, [*records, entry(2, 6), raftpb.HardState(6, 0, 1)])
    browser = browse(read(tmp_path))
    text = " ".join(all_text(browser).split())
    assert "term 2 entry 1 this member voted for b" in text
    assert "terms 3 to 5 no entries this member was a candidate" in text
    assert "term 6 entry 2 this member has no recorded vote" in text
    assert "term 6 replaced the uncommitted entries 2 to 3" in text
    assert "do not say whether it was committed" in browser.picture.note(browser.item)


def test_entries_that_a_leaders_snapshot_replaced_are_not_shown_as_committed(tmp_path: Path):
    old: list[Record] = [entry(1, 2), entry(2, 2), raftpb.HardState(2, 0, 1)]
    write_wal(tmp_path, [*old, walpb.Snapshot(9, 3), entry(10, 3), raftpb.HardState(3, 0, 10)])
    files = read(tmp_path)
    assert (list(files.wal.indexes), files.damage) == ([1, 10], [])


def test_reading_continues_after_a_missing_or_corrupt_wal_file(tmp_path: Path):
    paths = write_wal(tmp_path, *([entry(index, 2)] for index in range(1, 6)))
    paths[1].unlink()
    paths[3].write_bytes(paths[3].read_bytes()[:-70])
    files = read(tmp_path)
    assert list(files.wal.indexes) == [1, 3, 5]
    assert [damage.kind for damage in files.damage] == ["missing data", "corruption"]
    assert "Corruption in" in press(DataFilesPlayer(browse(files)), "down")


def test_files_that_disappear_after_reading_are_shown_as_gone(tmp_path: Path):
    browser = browse(read(write_member(tmp_path, [(b"a", b"1")])))
    for path in tmp_path.glob("member/*/*"):
        path.unlink()
    assert all_text(browser).count("since it was read") == 2


def test_secrets_are_hidden_unless_requested(tmp_path: Path):
    metadata = {"name": "db", "namespace": "shop"}
    applied = {"annotations": {"note": SECRET}}
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": metadata | applied}
    custom = {"apiVersion": "x.test/v1", "kind": "App", "metadata": metadata}
    specs = [
        {"env": [{"name": "DB_PASSWORD", "value": SECRET}]},
        {"credentials": {"user": [SECRET]}},
        {"args": ["--token", SECRET]},
    ]
    pairs = [
        *(
            (b"/registry/secrets/shop/db", encode(secret | {"data": {"a": b64encode(v).decode()}}))
            for v in (SECRET.encode(), SECRET.encode() * 2)
        ),
        (b"/registry/secrets/shop/broken", b"k8s\0" + SECRET.encode()),
        *((b"/registry/x.test/apps/shop/db", encode(custom | {"spec": spec})) for spec in specs),
        (b"api-token", SECRET.encode()),
        (b"a", f"postgres://ann:{SECRET}@db".encode()),
        (b"b", f"$apr1${SECRET}".encode()),
        (b"c", SECRET.encode()),
        (b"/vault/secrets/db", encode(custom | {"data": {"a": SECRET}})),
        (b"/registry/x.test/apps/shop/url", encode(custom | {"name": f"db://a:{SECRET}@b"})),
        (b"/registry/pods/shop/web", encode(custom | {"metadata": {"name": SECRET}})),
    ]
    files = read(write_member(tmp_path, pairs))
    hidden = all_text(Browser(files, Redaction(shows_keys=True)))
    assert "Secret shop/db" in hidden
    assert SECRET not in hidden
    assert b64encode(SECRET.encode()).decode()[:8] not in hidden
    for picture in browse(files).pictures:
        assert all(SECRET in "".join(picture.details(item)) for item in picture.steps)


def test_by_default_nothing_that_a_user_has_named_is_shown(tmp_path: Path):
    keys = [f"/sessions/{SECRET}", f"/{SECRET}/a", f"/{SECRET}/b", SECRET]
    keys += [f"/registry/pods/{SECRET}/{SECRET}", f"/registry/x.test/apps/{SECRET}"]
    pod = encode({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": SECRET}})
    files = read(write_member(tmp_path, [(key.encode(), pod) for key in keys * 2]))
    text = all_text(Browser(files, Redaction()))
    assert SECRET not in text
    assert "/sessions/(hidden)" in text
    assert "/registry/pods/ (1 key)" in text


def test_v_shows_and_hides_the_values(tmp_path: Path):
    files = read(write_member(tmp_path, [(b"a", SECRET.encode())]))
    player = DataFilesPlayer(Browser(files, Redaction(shows_keys=True)))
    assert [SECRET in press(player, key) for key in ("tab", "v", "v")] == [False, True, False]


def test_ctrl_c_quits(tmp_path: Path):
    app = open_app(browse(read(write_member(tmp_path, [(b"a", b"b")]))))
    screen_after(app, "ctrl+c")
    assert app.return_value == 0


def test_a_log_that_depends_on_a_lost_snapshot_is_incomplete(tmp_path: Path):
    write_member(tmp_path, [(b"a", b"1")])
    records: list[Record] = [entry(1, 2), raftpb.HardState(2, 0, 1), walpb.Snapshot(9, 3)]
    write_wal(tmp_path / "member/wal", [*records, entry(10, 3), raftpb.HardState(3, 0, 10)])
    assert [damage.kind for damage in read(tmp_path).damage] == ["missing data"]


def test_a_removed_member_is_not_usable(tmp_path: Path):
    write_member(tmp_path, [(b"a", b"1")])
    removal = raftpb.ConfChange(7, raftpb.ConfChangeType.REMOVE_NODE, 0xA).encode()
    change = raftpb.Entry(term=2, index=2, type=raftpb.EntryType.CONF_CHANGE, data=removal)
    for commit, code in ((1, 0), (2, 1)):
        write_wal(tmp_path / "member/wal", [entry(1, 2), change, raftpb.HardState(2, 0, commit)])
        assert main(["replay", str(tmp_path)]) == code


def test_a_folder_of_snapshots_is_recognized_by_their_contents(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    for age, name in enumerate(("etcd-snapshot-a", "etcd-snapshot-b")):
        (tmp_path / name).write_bytes(serialize_store(Mvcc()))
        os.utime(tmp_path / name, (0, 1000 - age))
    assert main(["replay", str(tmp_path)]) == 2
    assert f"the newest: {tmp_path}/etcd-snapshot-a" in capsys.readouterr().err


def test_kubernetes_objects_are_decoded(tmp_path: Path):
    vectors = json.loads((VECTORS / "kubernetes.json").read_text())
    pairs = [(b64decode(vector["key"]), b64decode(vector["value"])) for vector in vectors]
    player = DataFilesPlayer(browse(read(write_member(tmp_path, pairs))))
    assert "create ConfigMap shop/hello" in press(player, "home")
    assert "creates ConfigMap shop/hello: data.greeting=world" in press(player, "tab", "home")
    assert "metadata.labels.tier: front" in press(player, "enter")


def test_keys_step_jump_find_and_quit(tmp_path: Path):
    pairs = [(b"key%d" % (number % 3), b"v%d" % number) for number in range(20)]
    app = open_app(browse(read(write_member(tmp_path, pairs))))
    steps = [
        (["left"], "Entry 19 (term 2): put key0=v18."),
        (["g7", "enter"], "Entry 7 (term 2)"),
        (["g99", "enter"], "only 1 to 20"),
        (["gx", "enter"], "Expected a number"),
        (["tab", "up"], "Revision 18 updates key1=v16."),
        (["/key2", "enter"], "[matching 'key2']"),
        (["escape", "right"], "Revision 20 updates key0"),
        (["/zzz", "enter"], "No key contains 'zzz'"),
        (["f1"], "go to a log index"),
        (["escape", "i"], "commit index 20"),
    ]

    async def scenario(user):
        for keys, expected in steps:
            await user.type(*keys)
            assert expected in user.screen
            assert "key1" not in user.screen or "matching" not in user.screen
        await user.type("q")

    use(app, scenario, size=(80, 24))
    assert app.return_value == 0


@pytest.mark.parametrize(("size", "keeps_picture"), [((80, 24), False), ((120, 40), True)])
def test_a_long_value_scrolls_and_follows_the_steps(tmp_path: Path, size, keeps_picture):
    long_value = b"[b]first " + b"word " * 600 + b"the-end"
    app = open_app(browse(read(write_member(tmp_path, [(b"a", b"short"), (b"b", long_value)]))))

    async def scenario(user):
        await user.type("enter")
        assert "[b]first" in user.screen
        assert "the-end" not in user.screen
        assert ("log index" in user.screen) == keeps_picture
        await user.type("end")
        assert "the-end" in user.screen
        await user.type("left")
        assert "short" in user.screen

    use(app, scenario, size)


def test_files_without_entries_or_keys_show_their_summary(tmp_path: Path):
    (tmp_path / "db").write_bytes(serialize_store(Mvcc()))
    app = open_app(browse(read(tmp_path / "db")))
    assert "No damage found" in screen_after(app, "right", "tab", "g", size=(80, 24))


def test_stored_text_cannot_control_the_terminal(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
):
    folder = str(write_member(tmp_path, [(b"\x1b[2J\xff", b"\x1b[2J")]))
    monkeypatch.setattr("sys.stdin", io.StringIO("enter\ntab\nenter\ni\nq\n"))
    assert main(["replay", "--narrate", "--show-secrets", folder]) == 0
    assert main(["tui", "--narrate", "--show-secrets", "--recording", folder]) == 0
    output = capsys.readouterr().out
    assert r"Revision 2 creates \x1b[2J" in output
    assert "\x1b" not in output


def test_files_of_etcd_3_5_are_intact_and_fully_decoded(tmp_path: Path):
    with tarfile.open(VECTORS / "etcd-3.5.tar.xz") as archive:
        for member in archive:
            if content := archive.extractfile(member):
                (tmp_path / member.name).parent.mkdir(parents=True, exist_ok=True)
                (tmp_path / member.name).write_bytes(content.read(1 << 20))
    for name in ("saved.db", "stopped", "restored", "restored-bumped"):
        files = read(tmp_path / name)
        assert files.damage == []
        assert "cannot decode" not in all_text(browse(files))


def test_reading_a_database_costs_the_same_for_each_key_and_reports_progress(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    progress, fractions, read_bytes = ReadingProgress(), list[float](), ReadOnlyFile.read

    def record(file: ReadOnlyFile, offset: int, size: int) -> bytes:
        fractions.append(progress.fraction)
        return read_bytes(file, offset, size)

    monkeypatch.setattr(ReadOnlyFile, "read", record)
    reads = []
    for count in (500, 2000):
        store = Mvcc()
        for index in range(1, count + 1):
            put = PutRequest(b"%d" % index, b"v" * 1000)
            store.apply(V3Command(index, V3Request(put)).raft_request, index)
        (tmp_path / "db").write_bytes(serialize_store(store))
        fractions.clear()
        files = read_data_files(DataPaths(tmp_path, "database", database=tmp_path / "db"), progress)
        assert len(files.keys or ()) == count
        reads.append(len(fractions))
    assert reads[1] < 4.5 * reads[0]
    assert any(0.4 < fraction < 0.6 for fraction in fractions)


def test_a_snap_file_shows_its_v2_keys():
    files = read(max(VECTORS.glob("single/member/snap/*.snap")))
    assert files.keys is not None
    assert "Index " in press(DataFilesPlayer(browse(files)))


def test_changed_bytes_never_cause_an_internal_error(tmp_path: Path):
    write_member(tmp_path, [(b"key%d" % (number % 9), b"v" * 200) for number in range(30)])
    random, damaged = Random(47), 0
    for path in sorted(tmp_path.glob("member/*/*")):
        original = path.read_bytes()
        offsets = [offset for offset, byte in enumerate(original) if byte not in b"\0v"]
        for offset in random.sample(offsets, 60):
            path.write_bytes(original[:offset] + random.randbytes(1) + original[offset + 1 :])
            try:
                files = read(tmp_path)
            except UserError:
                continue
            damaged += bool(files.damage)
            press(DataFilesPlayer(browse(files)), "tab")
            report_lines(files, Redaction())
        path.write_bytes(original)
    assert damaged > 50


@pytest.mark.parametrize(
    ("name", "content", "message"),
    [
        ("backup.db", b"", "is empty"),
        ("state.db", b"SQLite format 3\0\x10\0\xff", "not one of etcd's"),
        ("backup.tgz", b"\x1f\x8b\x08\0\xff", "unpack it first"),
        ("notes.db", b"some text\n", "not a learnetcd recording"),
    ],
)
def test_a_wrong_file_is_explained(
    name: str, content: bytes, message: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    (tmp_path / name).write_bytes(content)
    assert main(["replay", str(tmp_path / name)]) == 2
    assert message in capsys.readouterr().err


def test_the_parent_of_a_data_directory_gets_a_hint(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    write_member(tmp_path / "n1.etcd", [(b"a", b"1")])
    assert main(["replay", str(tmp_path)]) == 2
    assert f"Did you mean {tmp_path}/n1.etcd?" in capsys.readouterr().err
