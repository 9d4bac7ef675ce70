"""A learner's copy of the tiny edition upgrades wholly or not at all.

`old_copies.tar.xz` has copies as their releases wrote them, with answers and edits.
"""

import os
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest

from learnetcd.checks.raft_lab.files import lab_texts
from learnetcd.cli import main
from learnetcd.etcd.server.local.local_member import free_urls
from learnetcd.tiny_judge.implementation import load
from learnetcd.util.edits import released_texts
from learnetcd_lessons.content.three_way import apply_edits, find_edits
from learnetcd_lessons.grading import fixes, folder, folder_merge, my_etcd
from learnetcd_lessons.grading.methods.check import grade_method
from learnetcd_lessons.grading.progress import Progress
from tests.support.waiting import TIMEOUT_S

LAB = "18_the_tiny_edition/mine"
REVOKE = "15.8"


def unpack(release, target):
    with tarfile.open(Path(__file__).with_name("old_copies.tar.xz")) as archive:
        members = [each for each in archive if each.name.startswith(f"{release}/")]
        archive.extractall(target, members, filter="data")
    return target / release


def contents(directory):
    files = (path for path in directory.rglob("*") if path.is_file() and path.suffix != ".pyc")
    return {path.relative_to(directory).as_posix(): path.read_bytes() for path in files}


def modules(directory):
    return {name: data.decode() for name, data in contents(directory).items() if name[-3:] == ".py"}


def edit(path, old, new):
    text = path.read_text("utf-8")
    assert old in text
    path.write_text(text.replace(old, new, 1), "utf-8")


def start(lessons_dir, capsys):
    assert main(["lesson", "start", str(lessons_dir)]) == 0
    return " ".join(capsys.readouterr().out.split())


def revokes(copy):
    code = load(copy)
    store = code.store()
    store.apply(code.api.Grant(5, 1))
    store.apply(code.api.Put("lock", "Ann", lease=1))
    assert "renewals" not in store.snapshot()
    store.apply(code.api.Revoke(1))
    return store.get("lock") is None and not store.leases


@pytest.mark.parametrize(
    ("release", "answers", "edits"),
    [
        ("0.7", 5, {"store.py": "MY_EDIT = True"}),
        ("0.8", 2, {"raft.py": "MY_EDIT = True", "wal.py": "MY_EDIT = True"}),
        ("0.19", 4, {"v3/store.py": "# my edit", "v3/watch.py": "# my edit"}),
        ("0.20", 11, {"member.py": "TICK_SECONDS = 0.05", "v2/tree.py": "def count_children"}),
    ],
)
def test_methods_and_edits_move_to_the_new_program(release, answers, edits, tmp_path):
    parent = unpack(release, tmp_path)
    my_etcd.build(parent, {})
    copy = parent / "my_etcd"
    own = [id_ for id_, status in my_etcd.statuses(copy).items() if status in my_etcd.OWN_STATUSES]
    assert len(own) == answers
    texts = modules(copy)
    assert texts.keys() - {"debug.py"} == released_texts().keys()
    assert all(text in texts[name] for name, text in edits.items())
    theirs = {*edits, "v3/api.py", *(f"{my_etcd.methods()[id_].module}.py" for id_ in own)}
    assert {name for name, text in released_texts().items() if texts[name] != text} <= theirs
    assert "def set_voters" in texts["raft.py"]
    assert revokes(copy)
    assert [path.name for path in parent.glob("*my_etcd*")] == ["my_etcd"]
    assert not my_etcd.upgrade(parent)


def test_an_edit_that_does_not_fit_is_named_and_kept(tmp_path, capsys):
    parent = unpack("0.20", tmp_path)
    copy = parent / "my_etcd"
    edit(copy / "member.py", "apply(Request(*fields))", "apply(Request(*fields[:6]))")
    edit(copy / "layers/gossip.py", "\n\nclass ", "\n\nLOUD = True\n\n\nclass ")
    edit(copy / "server.py", "import trio", "import trio\nfrom . import guards")
    edit(copy / "store.py", "class Store:", "class Store(")
    (copy / "state.py").write_text("MINE = 1\n")
    before = contents(copy)
    output = start(parent, capsys)
    assert contents(parent / "my_etcd.before") == before
    for place in "`Member.execute`", "`LOUD`", "server.py, line", "syntax error", "state.py:":
        assert place in output
        assert place in my_etcd.summarize(parent)
    texts = modules(copy)
    assert "TICK_SECONDS = 0.05" in texts["member.py"]
    assert "debug.py" in texts
    assert all(texts[name] == released_texts()[name] for name in ("server.py", "state.py"))
    shutil.rmtree(parent / "my_etcd.before")
    assert "my_etcd.before" not in start(parent, capsys)


class Crash(BaseException):
    pass


@pytest.mark.parametrize(
    ("call", "number"), [("fsync", 3), ("rename", 1), ("rename", 2), ("rename", 3), ("rmdir", 1)]
)
def test_a_crash_leaves_no_mix_and_loses_nothing(call, number, tmp_path, monkeypatch):
    expected, parent = (unpack("0.7", tmp_path / name) for name in ("expected", "crashed"))
    my_etcd.upgrade(expected)
    old, new = contents(parent / "my_etcd"), contents(expected / "my_etcd")
    original, calls = getattr(os, call), []

    def crash(*arguments, **options):
        calls.append(arguments)
        if len(calls) >= number:
            raise Crash
        return original(*arguments, **options)

    with monkeypatch.context() as patch:
        patch.setattr(os, call, crash)
        with pytest.raises(Crash):
            my_etcd.upgrade(parent)
    assert contents(parent / "my_etcd") in (old, new, {})
    my_etcd.upgrade(parent)
    assert contents(parent / "my_etcd") == new
    assert not list(parent.glob(".my_etcd*"))


def test_an_answer_that_reads_renewals_passes_and_runs_in_a_new_program(tmp_path):
    answer = my_etcd.running_answers(unpack("0.20", tmp_path))[REVOKE]
    assert "request.renewals" in answer
    (tmp_path / "revoke.py").write_text(answer, "utf-8")
    assert grade_method(my_etcd.methods()[REVOKE], tmp_path / "revoke.py", "revoke").passed
    my_etcd.build(tmp_path, {})
    my_etcd.add(tmp_path, REVOKE, answer)
    assert revokes(tmp_path / "my_etcd")
    assert "edits" not in my_etcd.summarize(tmp_path)


def test_the_store_lab_keeps_its_two_files_and_gets_all_others(tmp_path):
    copy = unpack("0.19", tmp_path) / "my_store"
    before = modules(copy)
    assert fixes.upgrade_store_lab(copy)
    own = {name: before[name] for name in ("v3/store.py", "v3/watch.py")}
    texts = modules(copy)
    assert texts == released_texts() | own | {"v3/api.py": texts["v3/api.py"]}
    assert revokes(copy)


def test_an_old_raft_lab_stays_as_it_is_until_it_has_only_its_raft(tmp_path, capsys):
    parent = unpack("0.6", tmp_path)
    (parent / LAB / "codec.py").unlink()
    before = modules(parent / LAB)
    assert "delete all but its raft.py" in start(parent, capsys)
    assert modules(parent / LAB) == before
    for name in before.keys() - {"raft.py"}:
        (parent / LAB / name).unlink()
    assert "earlier release" not in start(parent, capsys)
    assert modules(parent / LAB) == lab_texts() | {"raft.py": before["raft.py"]}


@pytest.mark.parametrize("release", ["0.6", "0.19"])
def test_an_import_brings_no_module_of_another_release(release, lesson_folder, tmp_path):
    my_etcd.build(lesson_folder, {})
    before = {name: modules(lesson_folder / name) for name in ("my_etcd", LAB)}
    source = unpack(release, tmp_path / "export")
    folder.write(source / folder.PROGRESS_FILE, folder.NO_PROGRESS)
    for path in source.rglob("*.py"):
        os.utime(path, (2**32, 2**32))
    folder_merge.merge(source, Progress.read(lesson_folder))
    assert modules(lesson_folder / "my_etcd") == before["my_etcd"]
    assert modules(lesson_folder / LAB) | {"raft.py": ""} == before[LAB] | {"raft.py": ""}


OLD = """\
A = 1


class C:
    def __init__(self):
        self.a = A

    def f(self):
        first = 1
        second = 2
        third = 3
        return first + second + third
"""
NEW = OLD.replace("A = 1\n", "A = 1\nB = 2\n").replace("self.a = A", "self.b = B")
NEW = NEW.replace("third\n", "third + 1\n")


@pytest.mark.parametrize(
    ("changes", "left"),
    [
        ({"A = 1": "A = 5"}, []),
        ({"first = 1": "first = 7"}, []),
        ({"first = 1": "first = 7", "return first": "return -first"}, ["C.f"]),
        ({"first = 1": "first = self.a"}, ["C.f"]),
        ({"= A": "= self.c = A", "first = 1": "first = self.c"}, ["C.__init__", "C.f"]),
        ({"    def f(": "    def g(self):\n        return A\n\n    def f("}, []),
    ],
)
def test_an_edit_moves_with_all_that_it_needs_or_not_at_all(changes, left):
    edited, expected = OLD, NEW
    for old, new in changes.items():
        edited = edited.replace(old, new)
        expected = expected if left else expected.replace(old, new)
    text, rejected = apply_edits(find_edits(OLD, edited), OLD, NEW)
    assert [each.name for each in rejected] == left
    assert text == expected


def test_a_change_that_both_have_made_is_no_conflict():
    edits = find_edits(OLD, OLD.replace("third\n", "third + 1\n"))
    assert apply_edits(edits, OLD, NEW) == (NEW, [])


@pytest.mark.outside
@pytest.mark.parametrize("release", ["0.19", "0.20"])
def test_an_old_copy_that_should_serve_v3_says_how_to_upgrade_it(release, tmp_path):
    client_url, peer_url = free_urls(2)
    flags = ["--v3", "--name=m1", f"--initial-cluster=m1={peer_url}"]
    command = [sys.executable, "-m", "my_etcd", *flags, f"--listen-client-urls={client_url}"]
    result = subprocess.run(
        command, cwd=unpack(release, tmp_path), capture_output=True, text=True, timeout=TIMEOUT_S
    )
    assert result.returncode == 1
    [line] = result.stderr.splitlines()
    assert "learnetcd lesson start ." in line


def test_an_earlier_releases_method_is_not_taken_for_the_learners(tmp_path):
    statuses = my_etcd.statuses(unpack("0.20", tmp_path) / "my_etcd")
    assert sum(status in my_etcd.OWN_STATUSES for status in statuses.values()) == 11
