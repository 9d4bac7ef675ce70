"""The random runs pass the tiny edition, find planted bugs, and can be opened."""

import re
import shlex
import shutil

import pytest

from learnetcd.checks.tiny import editions
from learnetcd.checks.tiny.conflicts import Call, describe_conflict, find_conflict
from learnetcd.cli import build_parser, check_tiny_lab, main
from learnetcd.tiny_stepper.frontends.scenarios.catalog import RANDOM
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial, Verdict, find_random_failure
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd_tui.tiny import open_tiny
from tests.tiny_stepper.copies import copy_with


def moments_of(seed):
    trial = Trial.unwatched(RANDOM, read_sources(), seed)
    assert trial.finish() == Verdict("passed")
    return trial.run.moments


def test_tiny_edition_survives_fault_runs_that_cover_every_message_type():
    runs = [moments_of(seed) for seed in range(1, 6)]
    sent = {type(one.body) for run in runs for moment in run for one, _ in moment.wire.values()}
    assert {kind.__name__ for kind in sent} == {
        *("RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply"),
        *("InstallSnapshot", "ForwardProposal"),
    }
    assert sum(response.state == "ok" for run in runs for response in run[-1].responses) > 25


def test_a_seed_determines_its_run():
    first, again, other = ([one.command for one in moments_of(seed)] for seed in (1, 1, 2))
    assert first == again != other


@pytest.mark.parametrize(
    ("bug", "check"),
    [
        ("second-vote", "changed its vote"),
        ("old-term-commit", "Leader completeness"),
        ("respond-before-fsync", "Leader completeness"),
    ],
)
def test_a_planted_bug_is_found(bug, check, capsys):
    assert main(["check", "tiny", "--bug", bug]) == 1
    assert check in capsys.readouterr().out


def test_the_printed_command_opens_the_same_failure(capsys):
    assert main(["check", "tiny", "--bug", "respond-before-fsync", "--seed", "2"]) == 1
    *steps, _, reason, _, _, _, command = capsys.readouterr().out.splitlines()
    run, build = open_tiny(build_parser().parse_args(shlex.split(command)[1:]))
    assert build.keywords["watcher"].failure == reason
    assert steps[-1].split()[0] == str(run.number)


@pytest.mark.parametrize(
    ("file", "old", "new", "expected"),
    [
        ("raft.py", "can_vote and up_to_date", "False", "no leader was elected"),
        ("raft.py", "self.votes.add(voter)", "self.votes.append(voter)", "raft.py, line"),
        ("raft.py", "class Log:", "class Log", "SyntaxError"),
        ("store.py", "self.nodes = {row[0]: Node(*row) for row in rows}", "pass", "store differs"),
    ],
)
def test_a_mistake_in_a_copy_is_reported(tmp_path, capsys, file, old, new, expected):
    copy = shutil.copytree(editions.FOLDER, tmp_path / "mine")
    (copy / file).write_text((copy / file).read_text("utf-8").replace(old, new), "utf-8")
    assert main(["check", "tiny", str(copy), "--scenario", "random"]) == 1
    assert expected in capsys.readouterr().out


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


def history_of(*requests):
    """Each request ends before the next begins."""
    rows, calls = [], {}
    for number, (action, key, value) in enumerate(requests):
        rows.append((number, "invoke", action, (key, value if action == "write" else None)))
        rows.append((number, "ok", action, (key, value)))
        calls[number] = Call("S1", 2 * number + 1, 2 * number + 2)
    return rows, calls


def test_a_lost_write_is_explained_by_a_few_requests():
    writes = [("write", key, value) for value in "123" for key in "xy"]
    rows, calls = history_of(*writes, ("read", "y", "3"), ("read", "x", "2"))
    heading, *requests = describe_conflict(find_conflict(rows), rows, calls).splitlines()
    assert re.search("Linearizability: .* for x ", heading)
    assert [re.search(r'"(.)"', request)[1] for request in requests] == ["2", "3", "2"]
    assert "steps 15 to 16: a client reads at S1" in requests[-1]


def test_a_value_of_another_key_is_traced_to_its_write():
    rows, calls = history_of(("write", "y", "1"), ("read", "x", "1"))
    text = describe_conflict(find_conflict(rows), rows, calls)
    assert re.search(r"read of x .*\nIt was written to y", text)


def test_a_read_that_all_members_get_wrong_is_not_linearizable(tmp_path):
    edits = {'form.get("value", "")': 'form.get("value", "") + "0"'}
    failure = find_random_failure(
        read_sources(copy_with(tmp_path, "server.py", edits)), range(1, 9)
    )
    assert "Linearizability" in failure


def test_a_rare_mistake_such_as_a_key_that_survives_a_snapshot_is_found(tmp_path):
    folder = copy_with(tmp_path, "store.py", {"self.nodes = {row": "self.nodes |= {row"})
    assert "should have no" in find_random_failure(read_sources(folder), range(1, 51))
