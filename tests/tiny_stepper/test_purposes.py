"""Every function outside raft.py says what its lines are for."""

import ast

import pytest

from learnetcd.tiny_stepper.frontends.scenarios.purposes import (
    OTHER_LINES,
    functions,
    read_purposes,
)
from learnetcd.tiny_stepper.frontends.scenarios.reasons import (
    edits_membership,
    find_purpose,
    find_reason,
)
from learnetcd.tiny_stepper.simulator.loading.imports import PROCESS_FILES
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources, with_changes
from learnetcd.util.edits import code_lines, released_texts
from tests.tiny_stepper.copies import copy_with

FILES = sorted(
    name
    for name in (released_texts().keys() - PROCESS_FILES - {"raft.py"}) | read_purposes().keys()
    if name.endswith(".py") and not name.endswith("__init__.py")
)


@pytest.mark.parametrize("file", FILES)
def test_each_function_has_a_purpose_and_each_piece_is_in_its_code(file):
    text, tables = released_texts()[file], read_purposes()[file]
    found = dict(functions(ast.parse(text)))
    assert {name for name in tables if name != "module"} == set(found)
    for name, table in tables.items():
        assert name == "module" or OTHER_LINES in table
        source = text if name == "module" else ast.get_source_segment(text, found[name])
        code = "\n".join(code_lines(source).values())
        assert [piece for piece in table if piece != OTHER_LINES and piece not in code] == []


@pytest.mark.parametrize(
    ("file", "old", "new", "words"),
    [
        ("store.py", "!= node.modified_index:", "> node.modified_index:", "prevIndex must equal"),
        ("store.py", "        self.history.clear()\n", "", "hide that gap"),
        ("store.py", "HISTORY_SIZE = 1000", "HISTORY_SIZE = 1", "error 401"),
        (
            "member.py",
            "        request_id = f",
            "        print()\n        request_id = f",
            "majority",
        ),
        ("v3/store.py", "        self.history.append(Event(new, old))\n", "", "but appends"),
        ("etcd.py", "        self.membership.update_voters()\n", "", "when it is applied"),
        ("state.py", "        self.tree.rebuild()\n", "", "index of directories"),
    ],
)
def test_an_edit_finds_the_purpose_of_its_line(file, old, new, words, tmp_path):
    sources = with_changes(read_sources(copy_with(tmp_path, file, {old: new}), v3=True))
    assert words in find_purpose(sources, *sources.changes)


@pytest.mark.parametrize(
    ("old", "new", "concerns_members", "kind"),
    [
        ("self.quorum += 1", "pass", True, "out of reach"),
        ("return  # the members change one at a time", "pass", True, "unknown"),
        ("self.election_elapsed += 1", "self.election_elapsed += 2", False, "harmless"),
    ],
)
def test_an_edit_of_raft_may_need_a_change_of_members(old, new, concerns_members, kind, tmp_path):
    sources = with_changes(read_sources(copy_with(tmp_path, "raft.py", {old: new})))
    assert edits_membership(sources) == concerns_members
    assert find_reason(sources).kind == kind
    assert find_reason(sources).text
