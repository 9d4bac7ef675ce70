"""A reader's code in a whole cluster: in a session, in the search, in the swarm."""

from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd import cli
from learnetcd.checks.random_runs.swarm import run
from learnetcd.checks.random_runs.swarm_plans import draw_plan
from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.disks.file_disk import SEGMENT_BYTES
from learnetcd.stepping.simulator.setup import VALUES, Setup
from learnetcd.student_code import FUNCTIONS, Entry, load_source
from learnetcd.student_code.adapters import with_student_code
from learnetcd.student_code.disk import StudentDisk
from learnetcd_tui.options import parse_members

from . import files

MINE = Path("mine.py")


def load_code(text: str):
    return load_source(MINE, text)


def test_a_random_run_with_correct_code_matches_the_reference():
    """All of our own parts, asked of somebody else: not one step differs."""
    plan, theirs = draw_plan(11), draw_plan(11)
    plan.steps = theirs.steps = 600
    theirs.student_code = load_code(files.RIGHT)
    ours, yours = run(plan), run(theirs)
    assert yours.finding is None
    assert yours.decisions == ours.decisions
    assert yours.world.digest() == ours.world.digest()


@pytest.mark.parametrize("seed", [2, 5, 8])
def test_a_random_run_with_a_correct_wal_matches_the_reference(seed):
    """Snapshots, crashes with records kept, changes of members: what is found again is the same."""
    plan, theirs = draw_plan(seed), draw_plan(seed)
    plan.steps = theirs.steps = 600
    plan.disks = theirs.disks = VALUES
    theirs.student_code = load_code(files.WAL)
    ours, yours = run(plan), run(theirs)
    assert yours.decisions == ours.decisions
    assert yours.world.digest() == ours.world.digest()


def test_wrong_code_violates_an_invariant_in_a_random_run():
    plan = draw_plan(1)
    plan.student_code = load_code(files.A_MINORITY_COMMITS)
    found = run(plan).finding
    assert found is not None
    assert found.check == "G6 commit durability"


def test_an_exception_in_student_code_stops_the_member_and_is_a_violation():
    own = load_code("def grant_vote(voter, request):\n    return request.nothing\n")
    session = Session.open("first-leader", student_code=own)
    for _ in range(30):
        session.forward()
    assert session.view().violated == ("possible states",)
    narration = " ".join(sentence.text for sentence in session.narration(1, 40))
    assert "grant_vote, line 2 of mine.py: AttributeError" in narration


def test_student_code_can_run_in_selected_members_only():
    session = Session.open(student_code=load_code(files.ANY_LOG_WINS), student_members=[2])
    parts = [member.own_parts for member in session.view().members]
    assert parts == [(), ("grant_vote",), ()]


def test_a_recording_can_be_replayed_with_student_code(tmp_path):
    from learnetcd.student_code.divergence import first_divergence

    own = load_code(files.ANY_LOG_WINS)
    found = first_divergence(own)
    path = tmp_path / "run.recording"
    path.write_text(found.recording().text(), encoding="utf-8")
    yours, ours = Session.load(path, own), Session.load(path)
    assert [m.vote for m in yours.view().members] != [m.vote for m in ours.view().members]


@pytest.mark.parametrize("seed", [2, 6, 26])
def test_a_correct_wal_survives_torn_writes(seed):
    """Which bytes are torn differs from our own disks; that nothing is lost does not."""
    plan = torn_plan(seed, files.WAL)
    plan.steps = 1_500
    assert run(plan).finding is None


@pytest.mark.parametrize("name", files.BROKEN_WALS)
def test_each_broken_wal_violates_its_invariant(name):
    invariant, text = files.BROKEN_WALS[name]
    findings = (run(torn_plan(seed, text)).finding for seed in (2, 26))
    first = next(finding for finding in findings if finding is not None)
    assert first.check == invariant


def torn_plan(seed, text):
    plan = draw_plan(seed)
    plan.student_code = load_code(text)
    return plan


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("raise EOFError('no end')", "read_log, line 18 of mine.py: EOFError: no end"),
        ("return ReadLog((), 10**12, False)", "a log of 24 bytes ends at byte 1000000000000"),
        ("return ReadLog((Record(9, b''),), 0, False)", "found a record of type 9"),
        ("return ReadLog((Record(2, b'?'),), 0, False)", "of type 2 with invalid data"),
        ("return ReadLog((Record(5, b'\\x08\\x07'),), 0, False)", "of type 5 with invalid data"),
    ],
)
def test_an_unreadable_wal_is_a_violation_with_an_explanation(body, expected):
    session = Session.open(student_code=load_code(files.wal_with_reader(body)))
    session.act("elect S1")
    session.act("crash S1")
    session.act("restart S1")
    assert session.view().violated == ("possible states",)
    assert expected in " ".join(sentence.text for sentence in session.narration(1, 99))


def test_a_failing_wal_write_stops_its_member_with_an_explanation():
    text = files.wal_with("    checksum = crc32c", "    record.nothing\n    checksum = crc32c")
    session = Session.open("first-leader", student_code=load_code(text))
    for _ in range(5):
        session.forward()
    assert session.view().violated == ("possible states",)
    narration = " ".join(sentence.text for sentence in session.narration(1, 40))
    assert "write_record, line 6 of mine.py: AttributeError" in narration


def test_a_long_log_is_read_file_by_file():
    calls = []

    def call(name, *args):
        calls.append((name, args))
        return FUNCTIONS[name].reference(*args)

    disk = StudentDisk(Setup().stored(1), call)
    for index in range(1, 200):
        disk.write((Entry(index, 1, b"x" * 100),))
        disk.sync(index)
    assert len(disk.after_crash().entries) == 199
    reads = [args for name, args in calls if name == "read_log"]
    assert len(reads) > 3
    assert max(len(log) for log, _ in reads) < 2 * SEGMENT_BYTES
    assert len({running for _, running in reads}) == len(reads)


def test_student_code_is_not_serialized_in_a_setup():
    setup = with_student_code(Setup(), load_code(files.ANY_LOG_WINS))
    assert Setup.parse(setup.lines()) == replace(setup, parts=())


def test_the_search_reports_a_violation_caused_by_student_code(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    Path("mine.py").write_text(files.ANY_TERM_COMMITS, encoding="utf-8")
    assert cli.main(["check", "model", "--impl", "mine.py", "--minutes", "1"]) == 1
    output = capsys.readouterr().out
    assert "was violated in" in output
    assert "With the reference instead of your code, the same steps violate nothing." in output
    assert "learnetcd tui --recording search-own.recording --step" in output
    assert "--impl mine.py" in output


def test_the_swarm_runs_student_code(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    Path("mine.py").write_text(files.TRUNCATES_WITHOUT_CONFLICT, encoding="utf-8")
    assert cli.main(["check", "swarm", "--impl", "mine.py", "--seed", "1"]) == 1
    output = capsys.readouterr().out
    assert "Seed 1 violated" in output
    assert "learnetcd check swarm --seed 1 --impl mine.py" in output


@pytest.mark.parametrize(("text", "members"), [(None, []), ("S2", [2]), ("S1,s3", [1, 3])])
def test_own_at_takes_a_comma_separated_member_list(text, members):
    assert parse_members(text) == members


def test_own_at_rejects_an_invalid_member():
    with pytest.raises(UserError, match="--impl-members expects members"):
        parse_members("S1,leader")


def test_a_replay_that_ends_early_with_student_code_explains_why(tmp_path):
    played = Session.open()
    played.act("elect S1")
    played.save(tmp_path / "run.recording")
    never_votes = load_code("def grant_vote(voter, request):\n    return False\n")
    session = Session.load(tmp_path / "run.recording", never_votes)
    assert session.view().length < played.view().length
    assert session.missing.startswith("Step ")
