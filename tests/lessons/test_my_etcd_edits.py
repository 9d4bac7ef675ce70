"""`my_etcd/` belongs to the student: an answer replaces its method, and keeps everything else."""

import ast
import json
import re
import subprocess
import sys
from random import Random
from textwrap import indent
from types import ModuleType

import pytest

from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.content.definitions import module_text
from learnetcd_lessons.content.syntax import code_of
from learnetcd_lessons.grading import folder, my_etcd, own_module

pytestmark = pytest.mark.usefixtures("warm_graders")

VOTE = "3.6"
APPEND = "7.5"
LOOP = "8.7"
SHAPES = [
    "def METHOD(self):\n    return VALUE",
    "def METHOD(self: Raft, request=VALUE) -> Raft | int:\n  return request\nrequest = Raft(VALUE)",
    "def METHOD(self):\n\t# a\fb\u2028c\n\treturn VALUE",
    "def f_TAG(raft: Raft): return VALUE\ndef METHOD(self): return f_TAG(self)",
    "def f_TAG(self): return VALUE\n@method_of(Raft)\ndef METHOD(self): return self.f_TAG()",
    "from math import floor as f_TAG, ceil\ndef METHOD(self): return ceil(f_TAG(VALUE))",
    "import os.path\nfrom math import ceil\ndef METHOD(self): return os.path and ceil(VALUE)",
    "def shared(x): return x\ndef METHOD(self): return shared(VALUE)",
    "A_TAG = VALUE; 1 / 0\nB_TAG = A_TAG\ndef METHOD(self): return B_TAG",
    "def f_TAG(): return VALUE\nA_TAG = f_TAG()\nB_TAG = A_TAG\ndef METHOD(self): return B_TAG",
    "A_TAG, B_TAG = Raft, VALUE\ndef METHOD(self): return B_TAG",
    "def METHOD(self): return VALUE + len('''\n''') - 1\nawait METHOD(None)",
    "def log(x): return x\ndef METHOD(self): return self.log and log(VALUE)",
    "def METHOD(self):\n from learnetcd.tiny.raft import (\n  Log)\n"
    " return isinstance(self.log, Log) and VALUE",
    "try: from math import trunc\nexcept ImportError: pass\ndef METHOD(self): return trunc(VALUE)",
    "#VALUE\n@method_of(Raft)\ndef METHOD(self):\n  return f_TAG()\n\n  # VALUE\n"
    "# f: VALUE\ndef f_TAG():\n  return VALUE\n  # end of f: VALUE",
]
"""Ways to write a method that returns a value. The checks are bypassed, so it need do no more."""


def written(shape, id_, value):
    function = my_etcd.methods()[id_].function
    return shape.replace("METHOD", function).replace("TAG", id_[0]).replace("VALUE", str(value))


def load(path):
    module = ModuleType(__name__)
    module.__package__ = "learnetcd.tiny.v3" if path.parent.name == "v3" else "learnetcd.tiny"
    exec(compile(path.read_bytes(), path.name, "exec"), vars(module))
    return module


def result_of(path, id_):
    raft = load(path).Raft("S1", [], [], Random(1))
    return getattr(raft, my_etcd.methods()[id_].function)()


def edit(path, old, new):
    assert old.encode() in path.read_bytes()
    if b"\r\n" in path.read_bytes():  # an editor keeps a file's line endings
        new = new.replace("\n", "\r\n")
    path.write_bytes(path.read_bytes().replace(old.encode(), new.encode(), 1))


@pytest.fixture
def raft(tmp_path):
    my_etcd.build(tmp_path, {})
    return tmp_path / "my_etcd/raft.py"


class Student:
    """Works on `raft.py` at random, and remembers what it should contain."""

    def __init__(self, path, seed):
        self.path = path
        self.parent = path.parent.parent
        self.random = Random(seed)
        self.latest = {}
        self.installed = {}
        self.notes = []
        self.commit()

    def answer(self):
        id_ = self.random.choice([VOTE, APPEND])
        before = self.other_lines(id_)
        assert "is now a part" in self.submit(id_)
        assert self.other_lines(id_) == before

    def submit(self, id_):
        self.latest[id_] = self.installed[id_] = self.random.randrange(10**6, 10**7)
        text = written(self.random.choice(SHAPES), id_, self.latest[id_])
        return my_etcd.add(self.parent, id_, text)

    def other_lines(self, id_):
        """The bytes of the module's docstring, and of the methods that are not this exercise's."""
        data = self.path.read_bytes()
        body = ast.parse(data).body
        members = [each for class_ in body if type(class_) is ast.ClassDef for each in class_.body]
        own = (my_etcd.methods()[id_].function, f"f_{id_[0]}")
        others = [each for each in members if getattr(each, "name", "") not in own]
        lines = data.splitlines(keepends=True)
        spans = [lines[each.lineno - 1 : each.end_lineno] for each in (body[0], *others)]
        return [b"".join(span).rstrip(b"\r\n") for span in spans]

    def answer_over_an_edit(self):
        id_ = self.random.choice([VOTE, APPEND])
        heading = f"def {my_etcd.methods()[id_].function}("
        edited = heading + self.random.choice(["extra, ", "(("])
        edit(self.path, heading, edited)
        before = self.path.read_bytes()
        assert re.search("You have edited|syntax error", self.submit(id_))
        assert self.path.read_bytes() == before
        edit(self.path, edited, heading)

    def comment(self):
        note = f"# note {self.random.random()} é\u2028."
        place = self.random.choice(["def tick(", "def handle_append(", "def handle_vote_request("])
        edit(self.path, place, f"{place}  {note}\n")
        self.notes.append(note)

    def add_code(self):
        name = f"MINE_{self.random.randrange(1000)}"
        edit(self.path, "ELECTION_TICKS = ", f"{name} = 1\nELECTION_TICKS = ")
        self.notes.append(name)

    def reformat(self):
        style = ["format.indent-style='tab'", "indent-width=2", "format.quote-style='single'"]
        ruff = [sys.executable, "-m", "ruff", "--isolated", "--config", self.random.choice(style)]
        for command in ["check", "--select=I", "--fix-only"], ["format"]:
            subprocess.run([*ruff, *command, "-q", "--no-cache", self.path], check=True)

    def save(self):
        text = self.path.read_text("utf-8-sig").rstrip() + self.random.choice(["", "\n"])
        encoding = self.random.choice(["utf-8", "utf-8-sig"])
        self.path.write_text(text, encoding, newline=self.random.choice(["\n", "\r\n"]))

    def commit(self):
        self.committed = self.path.read_bytes(), dict(self.installed), list(self.notes)

    def check_out(self):
        data, self.installed, self.notes = self.committed
        self.path.write_bytes(data)
        self.commit()

    def delete(self):
        self.path.unlink()
        self.installed = dict(self.latest)
        self.notes = []

    def verify(self):
        my_etcd.build(self.parent, {})
        assert {id_: result_of(self.path, id_) for id_ in self.installed} == self.installed
        text = self.path.read_text("utf-8")
        assert all(note in text for note in self.notes)
        assert {*map(int, re.findall(r"\b\d{7}\b", text))} == {*self.installed.values()}


@pytest.mark.outside
@pytest.mark.parametrize("seed", [0, 1, 2, 10])
def test_answers_mix_with_edits_formatters_editors_and_git(seed, raft):
    student = Student(raft, seed)
    edits = [student.comment, student.add_code, student.reformat, student.answer_over_an_edit]
    saves = [student.save, student.commit, student.check_out, student.delete]
    for action in student.random.sample([*edits, *saves, student.comment, student.save], 10):
        for step in action, student.answer:
            step()
            student.verify()
    for id_, status in my_etcd.statuses(raft.parent).items():
        assert status not in ("edited", "waiting")
        assert (status == "unsolved") == (id_ not in student.latest)


def test_each_answer_leaves_no_trace_in_the_next(raft, tmp_path):
    edit(raft, "# Inputs", "# My inputs")
    my_etcd.add(tmp_path, VOTE, written(SHAPES[0], VOTE, 1))
    first = raft.read_bytes()
    for value, shape in enumerate(SHAPES, 2):
        my_etcd.add(tmp_path, VOTE, written(shape, VOTE, value))
        assert result_of(raft, VOTE) == value
    my_etcd.add(tmp_path, VOTE, written(SHAPES[0], VOTE, 1))
    assert raft.read_bytes() == first


def test_layout_is_not_an_edit(raft, tmp_path):
    before = my_etcd.describe(tmp_path)
    raft.write_text(ast.unparse(ast.parse(raft.read_bytes())), "utf-8")
    assert my_etcd.describe(tmp_path) == before


def test_an_edited_helper_stays_until_the_student_deletes_it(raft, tmp_path):
    my_etcd.add(tmp_path, VOTE, written(SHAPES[3], VOTE, 11))
    edit(raft, "return 11", "return 12")
    assert "edited `f_3`" in my_etcd.add(tmp_path, VOTE, written(SHAPES[3], VOTE, 13))
    assert result_of(raft, VOTE) == 12
    edit(raft, "def f_3(raft: Raft): return 12", "")
    my_etcd.build(tmp_path, {})
    assert result_of(raft, VOTE) == 13


@pytest.mark.parametrize(
    ("name", "use"), [("raft.py", "mine = shared"), ("store.py", "from .raft import shared")]
)
def test_a_helper_stays_while_other_code_uses_it(name, use, raft, tmp_path):
    my_etcd.add(tmp_path, VOTE, written(SHAPES[7], VOTE, 1))
    with raft.with_name(name).open("a") as file:
        file.write(use)
    my_etcd.add(tmp_path, VOTE, written(SHAPES[0], VOTE, 2))
    assert load(raft).shared(result_of(raft, VOTE)) == 2


def test_an_answer_cannot_change_the_helper_of_another(raft, tmp_path):
    for id_ in VOTE, APPEND:
        my_etcd.add(tmp_path, id_, written(SHAPES[7], id_, 1))
    changed = written(SHAPES[7].replace("return x", "return -x"), VOTE, 1)
    assert "Rename" in my_etcd.add(tmp_path, VOTE, changed)
    assert result_of(raft, APPEND) == result_of(raft, VOTE) == 1


def test_a_folder_of_version_0_7_gets_the_answer_that_it_left_out(raft, tmp_path):
    edit(raft, "# Inputs", "# My inputs")
    old_store = "# an earlier version of ours\n"
    raft.with_name("store.py").write_text(old_store)
    answers = {VOTE: written(SHAPES[0], VOTE, 1)}
    state = {"answers": answers, "checksums": {"store.py": folder.checksum(old_store)}}
    raft.with_name(".answers.json").write_text(json.dumps(state))
    raft.with_name(".release.json").unlink()
    my_etcd.build(tmp_path, {})
    assert result_of(raft, VOTE) == 1
    assert b"# My inputs" in raft.read_bytes()
    assert raft.with_name("store.py").read_text("utf-8") == module_text("store")


def test_an_answer_that_waits_behind_an_edit_says_what_to_do(raft, tmp_path):
    edit(raft, "can_vote = ", "print(); can_vote = ")
    state = {"answers": {VOTE: written(SHAPES[0], VOTE, 1)}, "checksums": {}}
    raft.with_name(".answers.json").write_text(json.dumps(state))
    my_etcd.build(tmp_path, {})
    for text in my_etcd.describe(tmp_path), my_etcd.summarize(tmp_path):
        assert re.search(r"voter” is not in .* delete `handle_vote_request`", text)
    assert my_etcd.statuses(raft.parent)[VOTE] == "waiting"
    edit(raft, "print(); ", "")
    my_etcd.build(tmp_path, {})
    assert result_of(raft, VOTE) == 1


@pytest.mark.parametrize("decorator", ["", "@method_of(Raft)\n"])
def test_the_comments_around_an_answer_come_and_go_with_it(decorator, raft, tmp_path):
    method = "# old above\ndef handle_vote_request(self):\n    return self.f()\n    # old below\n"
    helper = "# old f\ndef f(self):\n    return 1\n\n    # old end\n"
    decorated = method.replace("def ", f"{decorator}def ")
    answer = f"# The task\n# learnetcd lesson check 3.6\n{decorated}{helper}# scratch\nprint()"
    my_etcd.add(tmp_path, VOTE, answer)
    edit(raft, "# old above", "# mine\n    # old above")
    edit(raft, "# old below", "# old below\n        # mine too")
    my_etcd.add(tmp_path, VOTE, answer.replace("old", "new"))
    text = raft.read_text("utf-8")
    for expected in f"# mine\n# mine too\n{method}", helper:
        assert indent(expected.replace("old", "new"), "    ") in text
    assert not re.search("# (old|scratch|The task|learnetcd)", text)


def test_our_methods_are_still_those_in_the_folders_of_released_versions():
    """If one changes, `my_etcd` must also know the old one, or it takes that for an edit."""
    released = {
        "3.6": "35a6307f",
        "6.5": "5ddbc822",
        "7.5": "882a0488",
        "8.6": "bd0cb476",
        "8.7": "8b933732",
        "12.6": "36892298",
    }
    for id_, checksum in released.items():
        method = own_module.our_answer(my_etcd.methods()[id_]).method
        assert folder.checksum(code_of(method.node)) == checksum


def test_a_damaged_state_is_kept(raft, tmp_path):
    raft.with_name(".answers.json").write_text("<<<<<<< HEAD")
    my_etcd.build(tmp_path, {})
    assert raft.with_name(".answers.json.before").read_text() == "<<<<<<< HEAD"


@pytest.mark.parametrize("data", [b"", b"\0", b"\n\n# \xe9", "pass".encode("utf-16")])
def test_an_unreadable_module_is_left_alone(data, raft, tmp_path):
    raft.write_bytes(data)
    assert "left as it is" in my_etcd.add(tmp_path, VOTE, written(SHAPES[0], VOTE, 1))
    assert "does not load" in my_etcd.describe(tmp_path)
    assert raft.read_bytes() == data


def test_imports_mean_what_they_meant_in_the_cell(raft, tmp_path):
    path = raft.with_name("member.py")
    edit(path, "import json\n", "")
    imports = "from trio import Event\nfrom learnetcd.tiny.raft import Entry, Message as M"
    my_etcd.add(tmp_path, LOOP, f"{imports}\ndef run(self): return Event, Entry, M, json")
    module = load(path)
    assert module.Member.run(None) == (module.trio.Event, module.Entry, module.Message, json)
    assert "from .raft import Entry" in path.read_text("utf-8")


@pytest.mark.parametrize("id_", my_etcd.methods())
def test_a_stub_can_be_pasted_into_its_class(id_, raft):
    chapter, exercise = exercise_by_id(id_)
    method = ast.unparse(ast.parse(folder.code_stub(chapter, exercise)).body[-1])
    path = raft.parent / f"{exercise.module}.py"
    heading = f"class {exercise.class_name}:\n"
    edit(path, heading, f"{heading}{indent(method, '    ')}\n")
    assert hasattr(load(path), exercise.class_name)
