"""Programs that were written for an earlier learnetcd find what they import."""

import inspect
import os
import pydoc
import re
import runpy
import subprocess
import sys
from dataclasses import fields, replace
from functools import partial
from importlib import import_module, reload, resources
from importlib.util import find_spec
from operator import attrgetter
from pathlib import Path
from types import ModuleType

import pytest
import trio

import learnetcd
from learnetcd.old_names.aliases import add_old_names
from learnetcd.old_names.moved import MOVED_IN, new_path
from learnetcd.old_names.renamed import RENAMED
from learnetcd.util.source_lookup import source_of
from tests.support.paths import ROOT


@pytest.mark.parametrize(
    ("package", "old"), [(package, old) for package, moved in MOVED_IN.items() for old in moved]
)
def test_an_old_path_imports_the_module_at_the_new_one(package: str, old: str):
    assert import_module(f"{package}.{old}") is import_module(f"{package}.{new_path(old, package)}")


@pytest.mark.parametrize("old", ["learnetcd_lessons.cells", "learnetcd_lectures.offered"])
def test_an_old_path_works_as_the_first_import_of_a_program(old: str):
    subprocess.run([sys.executable, "-c", f"import {old}"], check=True)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("raft.rules", "etcd.raft.rules"),
        ("raft.twins", "etcd.raft.broken_rules"),
        ("checking.history", "stepping.simulator.histories.history"),
        ("survival.command", "cli.check_cluster"),
        ("session.session", "stepping.session.session"),
        ("raftery", "raftery"),
    ],
)
def test_packages_and_pages_move_together(old: str, new: str):
    assert new_path(old) == new


def test_a_page_that_has_left_its_package_is_still_found_in_it():
    from learnetcd.cli import check_cluster
    from learnetcd.survival import command

    assert command is check_cluster


def test_old_words_come_along_with_an_old_path():
    program = "from learnetcd.raft import *; from learnetcd.own import Own; print(TWINS, Work, Own)"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize("module_name", RENAMED)
def test_every_old_name_resolves_at_the_current_path(module_name: str):
    module = import_module(module_name)
    for key, new in RENAMED[module_name].items():
        path, _, argument = key.removesuffix(")").partition("(")
        value = attrgetter(path)(module)
        if argument:
            parameters = inspect.signature(value).parameters
            assert new in parameters
            assert argument not in parameters
        elif path.isidentifier():
            assert value is getattr(module, new)


LIBRARY = """
from dataclasses import dataclass

@dataclass
class Box:
    size: int
    label: str = ""

    def describe(self):
        return "a box"

    def announce(self):
        return self.describe()

    async def grow(self, amount, unit):
        return self.size + amount

class Crate(Box):
    def describe(self):
        return "a crate"
"""


@pytest.fixture
def library(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    module = ModuleType("library")
    exec(LIBRARY, vars(module))
    renames = {
        "Case": "Box",
        "Box.bigness": "size",
        "Box.words": "label",
        "Box.say": "describe",
        "Box.__init__(words)": "label",
        "Box.grow(more)": "amount",
    }
    monkeypatch.setitem(RENAMED, "library", renames)
    add_old_names(module)
    return module


def test_an_old_field_name_reads_writes_and_constructs(library):
    box = library.Case(1, words="tea")
    box.bigness += 1
    assert (box.size, box.label, box.words) == (2, "tea", "tea")
    assert replace(box, words="salt") == library.Box(2, "salt")


def test_a_subclass_can_override_a_method_under_its_old_name(library):
    class Gift(library.Box):
        def say(self):
            return f"{super().say()} with a ribbon"

    assert Gift(1).announce() == "a box with a ribbon"
    assert library.Crate(1).say() == "a crate"


def test_an_async_method_accepts_an_old_argument_name(library):
    grow = library.Box(1).grow
    assert inspect.iscoroutinefunction(grow)
    assert trio.run(partial(grow, more=2, unit="m")) == 3
    assert inspect.signature(grow).bind(more=2, unit="m")


def test_source_is_found_by_an_old_path_and_an_old_name():
    old = source_of("learnetcd.member.member:Member.tell")
    assert old[1:] == source_of("learnetcd.etcd.member.member:Member.set_tracer")[1:]


def test_rules_are_switched_by_the_argument_that_the_first_release_had():
    from learnetcd.raft.rules import SOUND

    broken = SOUND.without(twin="one-vote")
    assert broken.broken == ("one-vote",)
    assert broken.restored(twin="one-vote") == SOUND


def test_chapters_find_old_names_in_the_modules_of_the_lessons():
    from learnetcd_lessons.checks import run, verdict

    assert run.Told is run.Happening
    assert verdict.Verdict is verdict.ExerciseResult


def test_a_package_can_be_reached_as_an_attribute_without_an_import_of_its_own():
    program = "import learnetcd.stepping.session.session; print(learnetcd.raft.majority(5))"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert done.stdout == "3\n"
    with pytest.raises(AttributeError, match="has no attribute 'raftery'"):
        learnetcd.raftery  # noqa: B018


def test_a_module_that_was_found_by_its_old_path_keeps_its_place():
    scenes = import_module("learnetcd.simulator.tape")
    assert scenes.__spec__.name == "learnetcd.stepping.simulator.live_recorder"
    assert reload(scenes) is scenes
    assert resources.files("learnetcd.views.widgets").joinpath("still.css").is_file()


def test_an_old_path_that_never_existed_has_no_spec():
    assert find_spec("learnetcd.raft.no_such_module") is None
    assert find_spec("learnetcd.raft.election") is not None
    assert pydoc.locate("learnetcd.raft.Raft") is learnetcd.raft.Raft


def test_an_old_page_can_be_started_as_a_program():
    done = subprocess.run(
        [sys.executable, "-m", "learnetcd.checking.child", "B03", "scenes", "cut-leader"],
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stderr


def test_every_old_path_with_a_stub_can_be_imported():
    for path in read("packaging/public_old_paths.txt").split():
        assert import_module(path).__name__ != path


def test_a_type_checker_finds_old_paths_by_the_stubs_of_the_wheel(tmp_path: Path):
    """The hook writes the same stubs into editable installations."""
    hook = runpy.run_path(str(ROOT / "packaging/old_path_stubs.py"))
    (tmp_path / "site/learnetcd-stubs").mkdir(parents=True)
    hook["write_stubs"](tmp_path / "site/learnetcd-stubs")
    program = """
from learnetcd.raft import TWINS, majority
from learnetcd.raft.chance import draw
reveal_type((majority, draw, TWINS))
"""
    (tmp_path / "program.py").write_text(program)
    checked = subprocess.run(
        [sys.executable, "-m", "mypy", "--cache-dir", os.devnull, "program.py"],
        cwd=tmp_path,
        env={**os.environ, "PYTHONPATH": str(tmp_path / "site")},
        capture_output=True,
        text=True,
    )
    assert checked.returncode == 0, checked.stdout
    assert "def (size: int) -> int" in checked.stdout
    assert "Any" not in checked.stdout


def read(file: str) -> str:
    return (ROOT / file).read_text("utf-8")


def test_our_own_code_and_docs_use_no_old_path():
    """So that the table can go one day."""
    told = {
        "learnetcd/__init__.py",
        "tests/test_old_names.py",
        "tests/lessons/test_assignments.py",  # an old path must not hide a solution's import
        "docs/compatibility.md",
        "packaging/old_path_stubs.py",
    }
    listed = ["git", "ls-files", "*.py", "*.md", "*.toml", "*.ipynb", "Makefile", ".ci/run"]
    files = subprocess.run(listed, cwd=ROOT, capture_output=True, text=True, check=True).stdout
    old = [
        f"{file}: {path}"
        for file in set(files.split()) - told - {"CHANGELOG.md"}
        if not file.startswith(("tests/released/", "learnetcd/old_names/"))
        for package, path in re.findall(r"\b(learnetcd\w*)\.([a-z_.]+\w)", read(file))
        if package in MOVED_IN and new_path(path, package) != path
    ]
    assert old == []


def test_knobs_that_a_program_gives_by_place_keep_their_place():
    from learnetcd.etcd.raft.config import Config

    names = [field.name for field in fields(Config)]
    assert names[:3] == ["election_ticks", "heartbeat_ticks", "tick_ms"]
    assert names[8:10] == ["pre_vote", "check_quorum"]
    assert names[20:24] == ["hold_proposals", "expiry_ms", "rules", "parts"]


FORMATS_PROGRAM = """
from learnetcd.api import account_changes, keys, members, telling
from learnetcd.disk import backend
from learnetcd.disk.directory import Directory
from learnetcd.disk.memory_files import MemoryFiles
from learnetcd.member.cluster import ClusterMember
from learnetcd.peer import delivery, endpoints
from learnetcd.raft.configuration import Configuration
from learnetcd.raft.entry import Snapshot
from learnetcd.raft.messages import InstallSnapshot
from learnetcd.store import Store
from learnetcd.store.saved import restored, saved

store = Store()
assert saved(restored(saved(store))) == saved(store=store)

install = InstallSnapshot(1, 2, 3, Snapshot(7, 3, Configuration((1, 2)), store))
body = delivery.packed(install, backend.database(7))
assert body == delivery.packed(install, [backend.database(7)])
assert delivery.unpacked(body).snapshot.index == backend.index_of(delivery.database_in(body)) == 7

files, directory = MemoryFiles(), Directory("data")
for folder in (directory.root, directory.member, directory.snap):
    files.make_folder(folder, 0o700)
database = backend.Backend(files, directory)
assert not database.may_serve(0)
database.reach(9)
assert database.may_serve(9) and not database.may_serve(10)
assert backend.index_of(files.read(directory.db)) == 9

member = ClusterMember(10, peer_urls=("http://a:2380",))
assert endpoints.described(member) == {"id": 10, "peerURLs": ["http://a:2380"]}
assert members.written(member).startswith('{"id":"a",')
assert keys.what_is_asked("PUT", "/k", {"value": "1"}).value == "1"
assert account_changes.text(said={"user": "ann"}, name="user") == "ann"
assert telling.line(told={"a": 1}) == telling.line(shown={"a": 1})
"""


def test_etcds_formats_are_read_and_written_by_the_names_of_the_first_release():
    done = subprocess.run([sys.executable, "-c", FORMATS_PROGRAM], capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (0, "")
