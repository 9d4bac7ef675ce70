"""Each note of `tiny_code` finds its statement in the tiny edition. Editing that breaks no view."""

import ast
import inspect

import pytest

from learnetcd.stepping.tiny_code import member, outbox, raft, store, wal
from learnetcd.tiny import raft as tiny_raft
from learnetcd.tiny import server
from learnetcd.tiny import wal as tiny_wal
from learnetcd.tiny.member import Member
from learnetcd.tiny.store import Store
from learnetcd.tiny_stepper.drawing.excerpts import notes as shared
from learnetcd.tiny_stepper.drawing.excerpts.excerpt import Note, excerpt
from learnetcd.tiny_stepper.narration.code_view import noted_code
from learnetcd.view_model.code import record
from tests.support.paths import ROOT

pytestmark = pytest.mark.outside

MODULES = (shared, noted_code, raft, outbox, store, member, wal)
Raft = tiny_raft.Raft

SHOWN = {
    "notes.": [server.handle_key],
    "notes.count_vote": [Raft.count_vote, Raft.step],
    "notes.handle_append_reply": [Raft.handle_append_reply, Raft.step],
    "notes.recovered": [tiny_wal.Wal.recover],
    "notes.synced": [tiny_wal.write_and_sync],
    "notes.local_read": [server.handle_key],
    "noted_code._of_raft": [Raft.propose],
    "noted_code._of_server": [Member.run, tiny_wal.write_and_sync, server.handle_key],
    "raft._start_election": [Raft.start_election],
    "raft._count_vote": [Raft.count_vote],
    "raft._handle_success": [Raft.handle_append_reply],
    "store.repeat": [Store.put, Store.delete, Store.get],
    "member._handle_key": [server.handle_key],
    "member._waiting": [Member.submit],
    "member._submit": [Member.submit],
    "member._execute": [Member.execute],
    "member._apply_committed": [Member.apply_committed],
    "member._start": [Member.__init__],
    "member._load_snapshot": [Member.apply_committed],
    "member._take_snapshot": [Member.take_snapshot],
    "wal._write_and_sync": [tiny_wal.write_and_sync, tiny_wal.Wal.save],
    "wal._recover": [tiny_wal.Wal.recover],
    "outbox.broadcast_note": [Raft.propose],
}
"""What a function's notes are about, unless it names a method of Raft in `step.show`."""


def literal_arguments(function, *names):
    """The first argument of each call of one of these names, if that is a literal."""
    calls = (node for node in ast.walk(function) if isinstance(node, ast.Call) and node.args)
    for call in calls:
        if ast.unparse(call.func) in names and isinstance(call.args[0], ast.Constant):
            yield call.args[0].value


def notes():
    """Yield the name of a function of `tiny_code`, a prefix in it, and the tiny functions."""
    for module in MODULES:
        for function in ast.parse(inspect.getsource(module)).body:
            name = f"{module.__name__.rpartition('.')[2]}.{getattr(function, 'name', '')}"
            methods = [getattr(Raft, method) for method in literal_arguments(function, "step.show")]
            for start in literal_arguments(function, "Note", "difference"):
                yield name, start, SHOWN.get(name, methods)


def lost_notes(source_of=inspect.getsource):
    return [
        (name, start)
        for name, start, functions in notes()
        if not any(
            line.lstrip().startswith(start)
            for function in functions
            for line in source_of(function).splitlines()
        )
    ]


def test_every_note_finds_its_statement():
    assert lost_notes() == []


def test_no_module_with_notes_is_overlooked():
    paths = (ROOT / "learnetcd/stepping/tiny_code").glob("*.py")
    with_notes = {path.stem for path in paths if "Note(" in path.read_text("utf-8")}
    assert with_notes | {"notes", "noted_code"} == {name.split(".")[0] for name, _, _ in notes()}


def test_the_check_notices_a_renamed_variable():
    def renamed(function):
        source = inspect.getsource(function)
        return source.replace("index <", "previous <") if function is Raft.send_append else source

    assert lost_notes(renamed) == [("raft._send_append", "if index <")]


def test_an_edit_costs_a_reader_at_most_the_excerpt():
    with record([tiny_raft.__file__], "term_at") as calls:
        tiny_raft.Log().term_at(0)
    view = excerpt(calls[0], "S1", Note("gone =", "a value"))
    assert "a value" not in [line.value for line in view.lines]
    assert excerpt(calls[0], "S1", until="gone =") == view
