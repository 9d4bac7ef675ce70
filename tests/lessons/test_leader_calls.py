"""The checks of the leader's methods give each likely mistake its own reason."""

import re

import pytest

from learnetcd.checks.raft_lab.guard import Program
from learnetcd_lessons.checks.leader_calls import check_reply, check_send
from learnetcd_lessons.checks.raft_calls import check_append
from learnetcd_lessons.grading.edited_raft import ORIGINAL

REQUEST = "AppendEntries(index, term, entries, self.commit_index)"


@pytest.fixture
def load(tmp_path):
    def load_with(old, new):
        assert ORIGINAL.count(old) == 1
        path = tmp_path / "raft.py"
        path.write_text(ORIGINAL.replace(old, new), encoding="utf-8")
        return Program.load(path).module

    return load_with


@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        ("self.log.term_at(index), self", "self.term, self", "Expected that entry's term"),
        ("self.log.after(index)[:MAX", "self.log.entries[index:][:MAX", "a snapshot (chapter 12)"),
        ("[:MAX_ENTRIES]", "[:1]", "send what fits"),
        ("self.next_index[peer] - 1,", "self.match_index[peer],", "next"),
        ("if index < snapshot.index:", "if False:", "Keep the stub's first branch"),
        (f"self.send(peer, {REQUEST})", f"entries and self.send(peer, {REQUEST})", "a heartbeat"),
        (f"{REQUEST})", f"{REQUEST}); self.next_index[peer] += len(entries)", "Only a reply may"),
        (REQUEST, "AppendEntries(index + 1, term, entries, self.commit_index)", "just before"),
        (REQUEST, "AppendEntries(index, term, entries, 0)", "the leader's commit index"),
    ],
)
def test_a_wrong_request_is_explained(load, old, new, reason):
    assert reason in check_send(load(old, new))


@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        ("max(self.match_index[peer], reply.index)", "reply.index", "This reply is late"),
        ("if next_index < self.next_index[peer]:", "if True:", "without news"),
        ("if next_index < self.next_index[peer]:", "if False:", "will reject the next request"),
        ("if next_index > self.next_index[peer]:", "if False:", "entries that S2 has confirmed"),
        ("if next_index <= self.log.last.index:", "if False:", "Send it at once"),
        ("if not reply.success:", "if False:", "reject"),
    ],
)
def test_a_wrong_reaction_to_a_reply_is_explained(load, old, new, reason):
    assert reason in check_reply(load(old, new))


@pytest.mark.parametrize(
    ("commit_index", "reason"),
    [
        ("min(request.commit_index, 2)", "never taken back"),
        ("2", "has not said that entry 2 is committed"),
        ("max(1, request.commit_index)", "match up to index 2"),
        ("1", "Entry 2 is committed"),
    ],
)
def test_a_followers_wrong_commit_index_is_explained(load, commit_index, reason):
    line = re.search(r"self.commit_index = .*request.commit_index.*", ORIGINAL)[0]
    assert reason in check_append(load(line, f"self.commit_index = {commit_index}"))
