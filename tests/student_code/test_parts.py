"""The parts that can be yours: the reference of each, and a file that is wrong."""

import re
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.student_code import (
    PARTS,
    AppendAnswer,
    AppendRequest,
    Command,
    Entry,
    Follower,
    Key,
    Leader,
    Record,
    Refuse,
    Remove,
    StudentCodeError,
    Voter,
    VoteRequest,
    Write,
    crc32c,
    load,
    load_source,
    stub,
)
from learnetcd.student_code import reference as ours

MINE = Path("mine.py")
BOM = "\ufeff"
LOG = (Entry(1, 1), Entry(2, 1), Entry(3, 2))


@pytest.mark.parametrize(
    ("voter", "request_", "granted"),
    [
        (Voter(2, 0, 3, 2), VoteRequest(2, 1, 3, 2), True),
        (Voter(2, 1, 3, 2), VoteRequest(2, 1, 3, 2), True),
        (Voter(2, 3, 3, 2), VoteRequest(2, 1, 3, 2), False),
        (Voter(2, 0, 3, 2), VoteRequest(1, 1, 3, 2), False),
        (Voter(2, 0, 3, 2), VoteRequest(2, 1, 9, 1), False),
        (Voter(2, 0, 3, 2), VoteRequest(2, 1, 2, 2), False),
        (Voter(2, 0, 0, 0), VoteRequest(2, 1, 0, 0), True),
    ],
)
def test_the_reference_grant_vote_follows_figure_2(voter, request_, granted):
    assert ours.grant_vote(voter, request_) is granted


def test_the_reference_append_entries_follows_figure_2():
    follower = Follower(2, LOG, 1)
    new = Entry(4, 2)
    assert ours.append_entries(follower, AppendRequest(2, 3, 2, (new,), 4)) == AppendAnswer(
        True, (*LOG, new), 4, 4
    )
    assert not ours.append_entries(follower, AppendRequest(2, 3, 1, (new,), 4)).success
    assert not ours.append_entries(follower, AppendRequest(2, 4, 2, (), 4)).success
    assert not ours.append_entries(follower, AppendRequest(1, 3, 2, (), 4)).success
    late = ours.append_entries(follower, AppendRequest(2, 1, 1, (Entry(2, 1),), 3))
    assert late == AppendAnswer(True, LOG, 2, 2)
    conflict = ours.append_entries(follower, AppendRequest(2, 1, 1, (Entry(2, 2),), 0))
    assert conflict == AppendAnswer(True, (LOG[0], Entry(2, 2)), 1, 2)


def test_the_reference_commits_only_entries_of_its_own_term():
    assert ours.advance_commit(Leader(2, LOG, 0, {1: 3, 2: 3, 3: 0})) == 3
    assert ours.advance_commit(Leader(2, LOG, 0, {1: 3, 2: 2, 3: 0})) == 0
    assert ours.advance_commit(Leader(3, LOG, 1, {1: 3, 2: 3, 3: 3})) == 1


@pytest.mark.parametrize(
    ("existing", "command", "outcome"),
    [
        (None, Command("set", "/x", "1"), Write("1")),
        (Key("1", 7), Command("create", "/x", "2"), Refuse(105)),
        (None, Command("update", "/x", "2"), Refuse(100)),
        (Key("1", 7), Command("compareAndSwap", "/x", "2", "1", 7), Write("2")),
        (Key("1", 7), Command("compareAndSwap", "/x", "2", "1", 8), Refuse(101)),
        (Key("1", 7), Command("compareAndDelete", "/x", "", "", 7), Remove()),
        (None, Command("delete", "/x/y"), Refuse(100)),
    ],
)
def test_the_reference_applies_as_the_store_does(existing, command, outcome):
    assert ours.apply(existing, command) == outcome


def test_the_reference_reads_what_it_wrote_and_stops_at_a_torn_record():
    first, second = Record(2, b"x" * 20), Record(3, b"y")
    log = ours.write_record(first, 0)
    second_follows = ours.write_record(second, crc32c.extend(0, first.data))
    both = ours.read_log(log + second_follows)
    assert both.records == (first, second)
    assert (both.end, both.broken) == (len(log + second_follows), False)
    torn = ours.read_log(log + ours.write_record(second, 0))  # its checksum does not run on
    assert torn.records == (first,)
    assert (torn.end, torn.broken) == (len(log), True)


def test_a_stub_documents_the_fields_of_its_arguments():
    text = stub(PARTS["append_entries"])
    assert "# Follower:\n#   current_term: int    The latest term that it has seen" in text
    assert "# Entry:\n#   index: int    Its position in the log, starting at 1." in text
    assert max(map(len, text.splitlines())) <= 100


@pytest.mark.parametrize("name", PARTS)
def test_a_stub_loads_and_raises_not_implemented(name):
    own = load_source(MINE, stub(PARTS[name]))
    assert own.parts == (name,)
    args = (None,) * len(own.functions[PARTS[name].functions[0].name].__annotations__)
    with pytest.raises(StudentCodeError, match=r"line \d+ of mine.py: NotImplementedError$"):
        own.invoke(PARTS[name].functions[0].name, *args[:-1])


@pytest.mark.parametrize(
    ("body", "fault"),
    [
        ("return 1 / 0", "grant_vote, line 2 of mine.py: ZeroDivisionError: division by zero"),
        ("return None", "line 2 of mine.py: expected True or False, but it returned None"),
        ("while True: pass", "line 2 of mine.py: this loop never ends"),
        ("return grant_vote(a, b)", "line 2 of mine.py: infinite recursion"),
        ("raise SystemExit", "line 2 of mine.py: SystemExit"),
        ("a.voted_for = 3", "line 2 of mine.py: FrozenInstanceError"),
    ],
)
def test_an_error_in_student_code_is_one_line_with_its_location(body, fault):
    own = load_source(MINE, f"def grant_vote(a, b):\n    {body}\n")
    with pytest.raises(StudentCodeError) as caught:
        own.invoke("grant_vote", Voter(2, 0, 3, 2), VoteRequest(2, 1, 3, 2))
    assert fault in str(caught.value)
    assert "\n" not in str(caught.value)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("def grant_vote(", "mine.py, line 1: syntax error"),
        ("x = 1\nraise ValueError('no')", "mine.py, line 2: ValueError: no, while loading"),
        ("x = 1\nwhile x: pass", "mine.py, line 2: this loop never ends"),
        ("x = 1", "mine.py does not define"),
        ("grant_vote = 3", "grant_vote must be a function"),
        (
            "def grant_vote(a): pass",
            r"mine.py, line 1: grant_vote must take the arguments (voter, request).",
        ),
        (
            "def write_record(a, b): pass",
            "wal needs write_record, must_sync and read_log, but must_sync is missing",
        ),
    ],
)
def test_an_invalid_student_file_is_rejected(text, expected):
    with pytest.raises(UserError) as caught:
        load_source(MINE, text)
    assert expected in str(caught.value)


def test_the_step_limit_counts_only_student_code():
    own = load_source(MINE, "def grant_vote(a, b):\n    return bool(sorted(range(10**6)))\n")
    assert own.invoke("grant_vote", None, None) is True


def test_the_previous_tracer_is_restored():
    import sys

    before = sys.gettrace()
    load_source(MINE, "def grant_vote(a, b):\n    return True\n").invoke("grant_vote", None, None)
    assert sys.gettrace() is before


def test_the_bytes_in_the_docstring_of_write_record_are_those_that_it_writes():
    rows = [line.strip() for line in (ours.write_record.__doc__ or "").splitlines()[2:5]]
    documented = "".join(re.findall(r"(?:[0-9a-f]{2} *)+(?= |$)", "\n".join(rows), re.M))
    assert bytes.fromhex(documented) == ours.write_record(Record(2, b"entry 1"), 0)


def test_a_file_with_bom_and_crlf_loads_normally(tmp_path: Path):
    text = stub(PARTS["grant_vote"])
    (tmp_path / "mine.py").write_bytes((BOM + text.replace("\n", "\r\n")).encode())
    assert load(tmp_path / "mine.py").parts == ("grant_vote",)
