"""The lab is fair and sharp: correct designs pass, and each mistake fails in its own stage."""

from pathlib import Path

import pytest

from learnetcd.checks.raft_lab import film, report, runner
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.errors import UserError
from learnetcd.view_model.model import Beat
from tests.checks.raft_lab.mistakes import EMPTY_HEARTBEATS, MISTAKES, NO_NO_OP, RECOVER
from tests.tiny_stepper.occurrences import assert_consistent

SOLUTIONS = Path(__file__).parent / "solutions"
NO_DISK = {"self.unsaved.append(record)": "pass"}
NO_SNAPSHOTS = {"self.load(snapshot)": "raise NotImplementedError"}


def edited(folder: Path, edits: dict[str, str]) -> Program:
    source = (FOLDER / "raft.py").read_text("utf-8")
    for old, new in edits.items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    (folder / "raft.py").write_text(source, "utf-8")
    return Program.load(folder / "raft.py")


def first_failure(program: Program) -> tuple[str, runner.Failure | None]:
    for stage, tests in STAGES.items():
        if failure := runner.first_failure(program, tests):
            return stage, failure
    return "", None


def feedback(program: Program) -> str:
    _, failure = first_failure(program)
    assert failure
    return report.describe_failure(failure, film.record(program, failure))


@pytest.mark.parametrize(
    "path",
    [FOLDER / "raft.py", SOLUTIONS / "literal.py", SOLUTIONS / "pipelined.py"],
    ids=lambda path: path.stem,
)
def test_a_correct_design_passes_every_stage(path):
    assert first_failure(Program.load(path)) == ("", None)


@pytest.mark.parametrize("edits", [NO_NO_OP, EMPTY_HEARTBEATS], ids=["no no-op", "heartbeats"])
def test_the_variations_that_some_mistakes_build_on_are_correct(tmp_path, edits):
    assert first_failure(edited(tmp_path, edits)) == ("", None)


def test_the_first_stage_fails_a_deposed_leader_that_still_names_itself(tmp_path):
    program = edited(
        tmp_path, {'self.role, self.leader = "follower", ""': 'self.role = "follower"'}
    )
    assert first_failure(program)[0] == "elections"
    assert "still has leader='m1'" in " ".join(feedback(program).split())


def test_no_stage_needs_the_work_of_a_later_one(tmp_path):
    assert first_failure(Program.load(SOLUTIONS / "elections_only.py"))[0] == "replication"
    assert first_failure(edited(tmp_path, NO_DISK | NO_SNAPSHOTS))[0] == "persistence"
    assert first_failure(edited(tmp_path, NO_SNAPSHOTS))[0] == "snapshots"


@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_fails_first_in_its_own_stage_and_cites_its_rule(tmp_path, name):
    program = edited(tmp_path, MISTAKES[name].edits)
    stage, failure = first_failure(program)
    assert failure
    recorded = film.record(program, failure)
    assert (stage, recorded.rule) == MISTAKES[name][:2]
    assert len(failure.events) <= 30
    beats = recorded.beats
    assert_consistent(beats)
    assert beats[-1].after.violation == f"{failure.error.title} is violated"
    for beat in beats:
        arrived = {flight.message for flight in beat.flights if flight.fate == "arrives"}
        assert arrived <= set(beat.before.messages)


def test_two_leaders_take_six_events_and_the_same_ones_every_time(tmp_path):
    edits = MISTAKES["votes twice in a term"].edits
    text = feedback(edited(tmp_path, edits))
    assert text == feedback(edited(tmp_path, edits))
    assert [line[0] for line in text.partition("\n\n")[0].split("\n")] == list("123456")


def restart_beat(program: Program) -> tuple[Beat, list[Beat]]:
    tests = [test for test in STAGES["persistence"] if test.name.startswith("a voter restarts")]
    failure = runner.first_failure(program, tests)
    assert failure
    beats = film.record(program, failure).beats
    return next(beat for beat in beats if beat.kind == "restart"), beats


def test_the_film_shows_that_a_restart_loses_an_unsaved_vote(tmp_path):
    edits = {"self.save(HardState(self.term, voted_for=candidate))": "self.voted_for = candidate"}
    restart, beats = restart_beat(edited(tmp_path, edits))
    assert restart.caption == "m3 crashes and restarts. Its vote for m1 is not on its disk."
    assert restart.why == "Raft(saved) got HardState(term=1, voted_for='')."
    assert [frame.members[2].voted_for for frame in (restart.before, restart.after)] == [1, 0]
    assert beats[-1].after.members[2].voted_for == 2
    assert any("saved nothing and sent RequestVoteReply" in beat.why for beat in beats)


def test_the_film_does_not_blame_the_disk_for_a_vote_that_was_saved(tmp_path):
    edits = {RECOVER: RECOVER + '\n        self.voted_for = ""'}
    restart, _ = restart_beat(edited(tmp_path, edits))
    assert restart.caption == "m3 crashes and restarts."
    assert "voted_for='m1'" in restart.why


def test_the_film_shows_each_line_of_an_exception_once(tmp_path):
    program = edited(tmp_path, {"self.votes.add(voter)": "self.votes.append(voter)"})
    _, failure = first_failure(program)
    assert failure
    *_, call, verdict = film.record(program, failure).beats
    assert f"{verdict.caption}\n{verdict.why}" == failure.error.detail
    assert call.why.endswith(") failed. The next step shows the error.")


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("self.votes.append(voter)", "AttributeError"),
        ("raise SystemExit", "SystemExit"),
        ("while voter not in self.votes: self.reset_election_timer()", "this loop never ends"),
    ],
)
def test_an_exception_or_an_endless_loop_cites_its_line(tmp_path, code, expected):
    program = edited(tmp_path, {"self.votes.add(voter)": code})
    line = program.source.partition(code)[0].count("\n") + 1
    assert f"raft.py, line {line}, in count_vote: {expected}" in feedback(program)


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        ({'"candidate", "", set()': '"Candidate", "", set()'}, "`role` is 'Candidate'"),
        ({"Message(self.name, receiver, self.term, body)": "body"}, "Wrap it in a Message"),
        ({"Message(self.name, receiver,": "Message(receiver, self.name,"}, "not from it to a peer"),
        (
            {"self.votes.add(voter)": "Raft.n = getattr(Raft, 'n', -1) + 1; 1 / Raft.n"},
            "another result the second time",
        ),
    ],
)
def test_a_misuse_of_the_interface_is_explained(tmp_path, edits, expected):
    assert expected in feedback(edited(tmp_path, edits))


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        ({"class Raft:": "class Raft"}, r"raft.py, line \d+: expected ':'"),
        ({"class Raft:": "class MyRaft:"}, "has no class Raft"),
        ({"MAX_ENTRIES = 64": "MAX_ENTRIES = many"}, r"line \d+, in <module>: NameError"),
    ],
)
def test_a_file_that_cannot_be_imported_is_an_error(tmp_path, edits, expected):
    with pytest.raises(UserError, match=expected):
        edited(tmp_path, edits)
