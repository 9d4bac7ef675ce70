"""Each statement of the tiny edition is deleted in turn. A scenario fails, or a reason is given."""

import ast
import re

import pytest

from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.stepping.tiny_cluster.scenarios.catalog import SCENARIOS
from learnetcd.stepping.tiny_cluster.scenarios.trial import try_scenario
from tests.stepping.tiny_cluster.copies import copy_with

FILES = ("raft.py", "member.py", "wal.py", "store.py")

HARMLESS = {
    "It only traces.": [
        "member.py step: self.trace(self, 'receives'",
        "member.py step: self.trace(self, 'proposes'",
        "member.py step: self.trace(self, 'becomes'",
        "member.py save_records: self.trace(",
        "member.py send_messages: self.trace(",
        "member.py apply_committed: self.trace(",
    ],
    "The attribute is assigned again before it is read.": [
        "raft.py __init__: self.voted_for =",
        "raft.py __init__: self.votes:",
        "raft.py __init__: self.next_index:",
        "raft.py __init__: self.match_index:",
    ],
    "A function returns None anyway.": ["store.py first_change: return None"],
    "The next heartbeat sends the same, up to a tick later.": [
        "raft.py propose: self.broadcast_append()",
        "raft.py handle_append_reply: self.send_append(peer)",
        "raft.py advance_commit: self.broadcast_append()",
    ],
    "The sender learns the new term later, from a vote request or a heartbeat.": [
        "raft.py step: self.reject_old_request(",
        "raft.py reject_old_request: self.send(",
    ],
    "The winner's first heartbeat resets the timer, and a needless election is safe.": [
        "raft.py handle_vote_request: self.reset_election_timer()"
    ],
    "The first request commits the earlier entries. The Raft lab accepts this design.": [
        "raft.py count_vote: self.propose('')"
    ],
    "The heartbeat that follows a snapshot gets the same reply.": [
        "raft.py handle_snapshot: self.send("
    ],
    "The first input applies the snapshot. Until then, only local reads are stale.": [
        "member.py __init__: self.apply_committed()"
    ],
    "It only frees memory, disk space or a descriptor.": [
        "raft.py load: self.log.compact(",
        "member.py run: self.take_snapshot()",
        "member.py take_snapshot: self.raft.compact(",
        "member.py submit: self.waiting.pop(",
        "wal.py __init__: os.close(descriptor)",
    ],
}
OUT_OF_REACH = {
    "It needs a snapshot that takes longer than an election timeout to arrive.": [
        "raft.py send_append: self.send(peer, AppendEntries(snapshot.index"
    ],
    "The heartbeat after a snapshot sets it too, unless an older message arrives in between.": [
        "raft.py handle_snapshot: self.commit_index ="
    ],
    "It needs a leader that is elected again, and a late rejection from its earlier term.": [
        "raft.py handle_append_reply: return"
    ],
    "It needs a watch that waits through 1,000 changes of other keys.": [
        "member.py watch: since = max("
    ],
    "In the simulator, a new directory is durable at once.": [
        "wal.py __init__: os.fsync(descriptor)"
    ],
    "No second member opens a data directory.": [
        "wal.py __init__: fcntl.flock(",
        "wal.py __init__: raise WalError(",
        "wal.py close: os.close(",
    ],
    "A simulated crash tears the last write, but corrupts no earlier one.": [
        "wal.py recover: raise WalError("
    ],
}
EXCUSED = tuple(start for starts in (HARMLESS | OUT_OF_REACH).values() for start in starts)
"""How the names of the deletions that fail no scenario begin."""

LIKELY = {
    "snapshot|compact|restore|first_change": ("missed-delete", "missed-snapshot", "snapshot"),
    r"^store\.py|watch": ("store",),
}
"""The scenarios to try first, by a pattern in a deletion's name. This only saves time."""


def deletions(file):
    """Yield a name for each simple statement in a function, and the file's text without it."""
    lines = (FOLDER / file).read_text("utf-8").splitlines()
    for function in ast.walk(ast.parse("\n".join(lines))):
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef):
            for node in filter(has_effect, ast.walk(function)):
                name = f"{file} {function.name}: {ast.unparse(node)} (line {node.lineno})"
                rest = [" " * node.col_offset + "pass", *lines[node.end_lineno :], ""]
                yield name, "\n".join([*lines[: node.lineno - 1], *rest])


def has_effect(node):
    if isinstance(node, ast.Expr):
        return not isinstance(node.value, ast.Constant)  # a docstring
    if isinstance(node, ast.AnnAssign):
        return node.value is not None
    return isinstance(node, ast.stmt) and not {"body", "cases"} & set(node._fields)


DELETIONS = {name: (file, text) for file in FILES for name, text in deletions(file)}


@pytest.mark.parametrize("name", [name for name in DELETIONS if not name.startswith(EXCUSED)])
def test_a_deletion_has_a_run_that_fails(name, tmp_path):
    folder = copy_with(tmp_path, *DELETIONS[name])
    likely = [one for pattern, names in LIKELY.items() if re.search(pattern, name) for one in names]
    scenarios = sorted(SCENARIOS, key=lambda scenario: scenario.name not in likely)
    verdicts = (try_scenario(scenario, folder) for scenario in scenarios)
    assert any(verdict.outcome == "failed" and verdict.has_run for verdict in verdicts)


def test_each_excuse_names_a_statement():
    unused = [start for start in EXCUSED if not any(name.startswith(start) for name in DELETIONS)]
    assert unused == []
