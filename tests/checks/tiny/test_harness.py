"""The seeded harness passes the tiny edition, and finds bugs that are planted in a copy."""

import re
import shutil

import pytest

from learnetcd.checks.tiny import editions, harness
from learnetcd.cli import check_tiny, check_tiny_lab, main
from tests.tiny_stepper.copies import copy_with, counted_ids


def test_tiny_edition_survives_fault_runs_that_cover_every_message_type():
    runs = [harness.run(editions.installed(), seed) for seed in range(1, 16)]
    assert [run.summary() for run in runs if run.violation] == []
    received = {type(s.subject.body) for run in runs for s in run.steps if s.verb == "receives"}
    assert {kind.__name__ for kind in received} == {
        *("RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply"),
        *("InstallSnapshot", "ForwardProposal"),
    }
    assert sum(event[1] == "ok" for run in runs for event in run.history) > 200


def test_a_seed_determines_its_run():
    first, again, other = (harness.run(editions.installed(), seed).steps for seed in (1, 1, 2))
    assert first == again != other


@pytest.mark.parametrize(
    ("bug", "check"),
    [
        ("second-vote", "Election safety"),
        ("old-term-commit", "Leader completeness"),
        ("respond-before-fsync", "Leader completeness"),
    ],
)
def test_a_planted_bug_is_found(bug, check, capsys):
    assert main(["check", "tiny", "--bug", bug]) == 1
    assert check in capsys.readouterr().out


@pytest.mark.parametrize(
    ("file", "old", "new", "expected"),
    [
        ("raft.py", "can_vote and up_to_date", "False", "Liveness"),
        ("raft.py", "self.votes.add(voter)", "self.votes.append(voter)", "raft.py, line"),
        ("raft.py", "class Log:", "class Log", "SyntaxError"),
        ("store.py", "self.nodes = {row[0]: Node(*row) for row in rows}", "pass", "Convergence"),
    ],
)
def test_a_mistake_in_a_copy_is_reported(tmp_path, capsys, monkeypatch, file, old, new, expected):
    monkeypatch.setattr(check_tiny, "SCENARIOS", ())  # they would find it before the search does
    monkeypatch.setattr(check_tiny, "check_responses", lambda *_: 0)
    monkeypatch.setattr(check_tiny, "check_lab", lambda *_: 0)
    copy = shutil.copytree(editions.FOLDER, tmp_path / "mine")
    (copy / file).write_text((copy / file).read_text("utf-8").replace(old, new), "utf-8")
    assert main(["check", "tiny", str(copy)]) == 1
    assert expected in capsys.readouterr().out


def test_one_seed_prints_every_step(capsys):
    assert main(["check", "tiny", "--seed", "1"]) == 0
    output = capsys.readouterr().out
    assert all(verb in output for verb in ("becomes leader", "saves Entry", "No violation."))


def test_a_folder_that_is_not_a_copy_is_rejected(tmp_path, capsys):
    assert main(["check", "tiny", str(tmp_path)]) == 2
    assert "has no raft.py" in capsys.readouterr().err


@pytest.mark.parametrize("line", ["self.wal.note()", "return"])
def test_a_raft_that_depends_on_its_member_does_not_fail_the_labs_tests(tmp_path, line):
    tick = "self.election_elapsed += 1"
    raft = editions.load(copy_with(tmp_path, "raft.py", {tick: line})).raft
    assert check_tiny_lab.check(raft)[0] == "unfinished"


def test_a_raft_that_installs_any_snapshot_fails_the_labs_tests(tmp_path):
    edits = {
        "if snapshot.index > self.commit_index:": "if True:",
        "if self.log.term_at(snapshot.index) != snapshot.term:": "if True:",
    }
    raft = editions.load(copy_with(tmp_path, "raft.py", edits)).raft
    outcome, report = check_tiny_lab.check(raft)
    assert outcome == "failed"
    assert "Durability is violated" in report


def test_a_record_that_the_member_may_be_saving_is_no_finding(tmp_path):
    raft = editions.load(
        copy_with(tmp_path, "raft.py", {"self.unsaved.append(record)": "pass"})
    ).raft
    outcome, report = check_tiny_lab.check(raft)
    assert outcome == "unfinished"
    assert "may still be correct" in report


def test_a_lost_write_is_explained_by_a_few_requests(tmp_path):
    edits = {"self.nodes = {row[0]: Node(*row) for row in rows}": "pass"}
    edition = editions.load(copy_with(tmp_path, "store.py", edits))
    run = harness.first_failure(edition, range(2, 20))  # in seed 1, no client notices
    heading, *requests = run.violation.splitlines()
    assert re.search("Linearizability: .* for /[xyz] ", heading)
    assert 2 <= len(requests) <= 4
    assert re.search(r'client \d writes "\d+" at \w+: OK', run.violation)
    assert " reads at " in requests[-1]


def test_a_value_of_another_key_is_traced_to_its_write(tmp_path):
    edition = editions.load(copy_with(tmp_path, "member.py", counted_ids('f"{self.count}"')))
    violations = (harness.run(edition, seed).violation for seed in range(1, 20))
    violation = next(text for text in violations if "no client wrote" in text)
    read, written = re.search(r"read of (/.) .*\nIt was written to (/.)", violation).groups()
    assert read != written


def test_a_key_that_survives_a_snapshot_is_found(tmp_path):
    edits = {"self.nodes = {row": "self.nodes |= {row"}
    edition = editions.load(copy_with(tmp_path, "store.py", edits))
    assert any(harness.run(edition, seed).violation for seed in range(1, 51))
