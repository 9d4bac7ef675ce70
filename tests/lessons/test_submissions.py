"""Rosters, and finding whose work a submission is and where it is. No program runs here."""

import io
import itertools
import json
import re
import tarfile
import tomllib
import zipfile
from pathlib import Path, PurePosixPath

import pytest

from learnetcd.errors import UserError
from learnetcd_lessons.assignments import originality, services, submission, unpacking
from learnetcd_lessons.assignments.assignment import Assignment, read_assignment
from learnetcd_lessons.assignments.roster import read_roster
from learnetcd_lessons.assignments.sender import identify_sender
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import folder
from tests.paths import ROOT

# --- rosters --------------------------------------------------------------------------------------

ROSTER = "Last name,First name,Student ID,E-mail\nO'Neil,Zoë,20231001,o'neil@example.edu\n"


@pytest.mark.parametrize(
    "data",
    [
        ROSTER.encode("utf-8-sig"),
        ROSTER.replace(",", "\t").encode("utf-16"),
        f"sep=;\n{ROSTER}".replace(",", ";").replace("\n", "\r\n").encode("cp1252"),
        f"Distributed Systems, fall,,\n\n{ROSTER},,,\nTotal,1,,\n".encode(),
        ROSTER.replace("20231001", "20231001.0").encode(),
        "Student,ID,Email\nPoints Possible\n\"O'Neil, Zoë\",20231001,o'neil@example.edu".encode(),
    ],
)
def test_a_roster_is_read_however_it_was_saved(tmp_path: Path, data: bytes):
    (tmp_path / "roster.csv").write_bytes(data)
    email = "o'neil@example.edu"
    assert read_roster(tmp_path / "roster.csv") == {email: ("Zoë O'Neil", "20231001", email)}


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (f"{ROSTER}Lee,Kim,20231002,\n", "line 3: expected a student's email"),
        (f"{ROSTER}Lee,Kim,20231002,o'neil@example.edu\n", "line 3: o'neil@example.edu is listed"),
        ("ID\n2.02E+07\n", "rounded"),
        ("Room,Seat\nA,1\n", "no column named Email"),
        ("PK\x03\x04", "Save it as CSV"),
        ("", "no students"),
    ],
)
def test_no_student_is_dropped_silently(tmp_path: Path, text: str, message: str):
    (tmp_path / "roster.csv").write_text(text)
    with pytest.raises(UserError, match=message):
        read_roster(tmp_path / "roster.csv")


@pytest.mark.parametrize("row", ["{}", "Lee,{0},{0}@example.edu"])
def test_a_student_is_not_taken_for_a_heading(tmp_path: Path, row: str):
    (tmp_path / "roster.csv").write_text("\n".join(map(row.format, ["ann", "sid", "bob"])))
    assert len(read_roster(tmp_path / "roster.csv")) == 3


def test_ordinary_names_are_accepted_as_they_are_written(tmp_path: Path):
    names = '["o\'neil@example.edu", 20231001, "jose\u0301"]'
    (tmp_path / "hw.toml").write_text(f"students = {names}\n[points]\n18.A = 1")
    assignment = read_assignment(tmp_path / "hw.toml")
    assert assignment.students == ("o'neil@example.edu", "20231001", "jose\u0301")
    assert assignment.points == {"18.4": 1}


def test_the_autograder_needs_no_roster_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(services, "package_folders", list)
    (tmp_path / "roster.csv").write_text(ROSTER)
    (path := tmp_path / "hw.toml").write_text('students = "roster.csv"\n[points]\n3.3 = 1')
    services.write_autograder(read_assignment(path), path, tmp_path / "out.zip")
    settings = tomllib.loads(zipfile.Path(tmp_path / "out.zip", "assignment.toml").read_text())
    assert settings["students"] == ["o'neil@example.edu"]


# --- whose it is ----------------------------------------------------------------------------------

CLASS = Assignment(
    students=("ann", "ann-lee", "lee", "kim.lee", "edu", "josé", "zo@example.edu", "20231001"),
    other_names={"zo@example.edu": ("Zoë O'Neil",)},
)


@pytest.mark.parametrize(
    ("label", "handouts", "student"),
    [
        ("hw1-ann", [], "ann"),
        ("hw1_Ann-Lee.zip", [], "ann-lee"),
        ("ann@example.edu", [], "ann"),
        ("hw1-zo@example.edu", [], "zo@example.edu"),
        ("jose\u0301", [], "josé"),
        ("hw1-20231001", [], "20231001"),
        ("cs244-ann", ["ann"], "ann"),
        ("ann", ["lee"], "ann"),
        ("submission_20231001", ["lee"], "lee"),
        ("ann@example.edu lee@example.edu", ["lee"], "lee"),
        ("Kim Lee_4712_assignsubmission_file", ["kim.lee"], "kim.lee"),
        ("Kim Lee_4712_assignsubmission_file", [], "kim.lee"),
        ("oneilzoe_LATE_123_45678_ann.zip", [], "zo@example.edu"),
        ("Homework 1_lee_attempt_2026-01-31-12-00-00_ann.zip", [], "lee"),
        ("123-456 - Zoë O'Neil - Jan 31, 2026 1200 PM - hw1.zip", [], "zo@example.edu"),
    ],
)
def test_a_submission_goes_to_its_sender(label: str, handouts: list[str], student: str):
    assert identify_sender(CLASS, label, handouts).name == student


@pytest.mark.parametrize(
    ("label", "handouts"),
    [
        ("mary.ann@example.edu", []),
        ("mary.ann@example.edu", ["ann"]),
        ("bo@example.edu", []),
        ("zo@elsewhere.edu", []),
        ("joanna", []),
        ("Bruce Lee_4713_assignsubmission_file", []),
    ],
)
def test_a_stranger_is_not_taken_for_a_student(label: str, handouts: list[str]):
    sender = identify_sender(CLASS, label, handouts)
    assert sender.name == label
    assert sender.flags


@pytest.mark.parametrize(("label", "handouts"), [("all", ["ann", "lee"]), ("Bruce Lee", ["ann"])])
def test_a_doubtful_submission_is_not_graded(label: str, handouts: list[str]):
    with pytest.raises(UserError, match="could belong to ann or lee"):
        identify_sender(CLASS, label, handouts)


def test_a_sheet_names_its_owner_only_if_the_folder_does_not():
    files = {PurePosixPath("votes.txt"): b"# Count the votes: questions for ann. Read chapter 3"}
    assert list(submission.handout_owners(files).values()) == ["ann"]
    files[PurePosixPath("assignment.json")] = b'{"student": "bob"}'
    assert list(submission.handout_owners(files).values()) == ["bob"]


def test_a_platforms_loose_files_are_grouped_by_student():
    names = ["leekim_101_9001_a.py", "leekim_101_9002_b.txt", "leekim_102_9003_a.py", "__MACOSX"]
    first, second, namesake, litter = map(Path, names)
    groups = submission.group_submissions([first, namesake, second, litter])
    assert groups == [[first, second], [namesake]]


# --- where the work is ----------------------------------------------------------------------------

PLACE = "03_leader_election/3_grant_vote.py"
STUB = folder.stub(*exercise_by_id("3.3"))
WORK = "def grant_vote(voter, request):\n    return True\n"


def zipped(files: dict[str, str | bytes]) -> bytes:
    with zipfile.ZipFile(data := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, contents in files.items():
            archive.writestr(name, contents)
    return data.getvalue()


def tarred(name: str, text: str) -> bytes:
    with tarfile.open(fileobj=(data := io.BytesIO()), mode="w:gz") as archive:
        (entry := tarfile.TarInfo(name)).size = len(text)
        archive.addfile(entry, io.BytesIO(text.encode()))
    return data.getvalue()


def stage(tmp_path: Path, files: dict[str, str | bytes], id_: str = "3.3") -> submission.Work:
    for name, contents in files.items():
        folder.write(tmp_path / "bob" / name, contents)
    found = submission.without_other_handouts(unpacking.read_files([tmp_path / "bob"]), "bob")
    return submission.stage_work(found, [id_], tmp_path / "copy")[id_]


@pytest.mark.parametrize(
    "files",
    [
        {f"hw1/bob/{PLACE}": WORK, f"__MACOSX/bob/{PLACE}": "junk"},
        {"hw1.zip": zipped({"bob.zip": zipped({f"bob/{PLACE}": WORK})})},
        {"hw1.zip": zipped({f"bob/{PLACE}".replace("/", "\\"): WORK})},
        {"hw1.tar.gz": tarred(f"./bob/{PLACE}", WORK)},
        {f"bob/{PLACE}": STUB, f"bob (1)/{PLACE}": WORK},
        {f"bob/{PLACE}": WORK, f"bob copy/{PLACE}": WORK.replace("\n", "\r\n")},
        {"3_grant_vote.py": STUB, "3_grant_vote (1).py": WORK},
        {"3_grant_vote.py.txt": WORK.encode("utf-16")},
        {"solution.py": WORK},
        {PLACE: WORK, "03_leader_election/3_grant_vote_old.py": "x = 1", "notes.zip": "broken"},
        {
            **{f"{name}/assignment.json": json.dumps({"student": name}) for name in ("ann", "bob")},
            f"ann/{PLACE}": "x = 1",
            f"bob/{PLACE}": WORK,
        },
    ],
)
def test_work_is_found_however_it_was_packaged(tmp_path: Path, files: dict[str, str | bytes]):
    assert not stage(tmp_path, files).problem
    assert folder.path_of(tmp_path / "copy", "3.3").read_text() == WORK


def test_a_programs_own_modules_come_with_it(tmp_path: Path):
    files = {"3_grant_vote.py": "from helper import grant_vote\n", "helper.py": WORK}
    assert stage(tmp_path, files).path.name == "3_grant_vote.py"
    assert folder.path_of(tmp_path / "copy", "3.3").with_name("helper.py").read_text() == WORK


def test_a_recording_counts_without_the_exercises_file(tmp_path: Path):
    assert not stage(tmp_path, {"2_split_vote (1).recording": "{}"}, "3.2").problem
    assert folder.path_of(tmp_path / "copy", "3.2").with_suffix(".recording").read_text() == "{}"


def test_an_unchanged_handout_is_graded(tmp_path: Path):
    assert not stage(tmp_path, {PLACE: STUB, "README.md": ""}).problem


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        ({PLACE: STUB, "hw1.ipynb": "{}"}, "hw1.ipynb"),
        ({"hw1.rar": ""}, "hw1.rar"),
        ({"hw1.zip": zipped({PLACE: WORK})[:50]}, "corrupt"),
        ({f"a/{PLACE}": WORK, f"b/{PLACE}": "x = 1"}, "different versions"),
        ({"hw1.zip": zipped({PLACE: "#" * (5 << 20)})}, "limit of 4 MB"),
        ({"a.zip": zipped({"b.zip": zipped({"c.zip": zipped({"d.zip": ""})})})}, "3 nested"),
    ],
)
def test_work_that_is_not_found_has_a_reason(tmp_path: Path, files: dict, reason: str):
    assert reason in stage(tmp_path, files).problem


def test_an_archive_has_limits_on_size_and_depth(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(unpacking, "MAX_TOTAL_BYTES", 1 << 20)
    for archive in (
        zipped({"a.txt": " " * (2 << 20)}),
        zipped({f"{number}.png": "" for number in range(200)}),
        zipped({"a/" * 20 + "a.py": ""}),
        tarred("a.png", " " * (2 << 20)),
    ):
        with pytest.raises(UserError, match="the limit is"):
            stage(tmp_path, {"hw1.zip": archive})


def test_an_archive_cannot_write_outside_the_copy(tmp_path: Path):
    entries = {PLACE: WORK, "03_leader_election/../../a.py": "", f"{tmp_path}/b.py": ""}
    stage(tmp_path, {"hw1.zip": zipped(entries), "hw1.tgz": tarred("../c.py", "")})
    assert {path.name for path in tmp_path.iterdir()} == {"bob", "copy"}


# --- copies ---------------------------------------------------------------------------------------


def test_a_disguised_copy_of_a_lab_is_recognized_but_other_designs_are_not():
    paths = [ROOT / "learnetcd/tiny/raft.py", *(ROOT / "tests/raft_lab/solutions").glob("*.py")]
    designs = {path.name: originality.own_code("18.4", path.read_bytes()) for path in paths}
    for first, second in itertools.combinations(["raft.py", "literal.py", "pipelined.py"], 2):
        assert not originality.is_nearly_identical(designs[first], designs[second])
    text = (ROOT / "tests/raft_lab/solutions/literal.py").read_text()
    disguised = re.sub(r"\b(_[a-z]\w+|peer|votes|next_index)\b", r"\1_2", text)
    assert disguised != text
    copy = originality.own_code("18.4", f"# Mine\n{disguised}".encode())
    assert originality.is_nearly_identical(copy, designs["literal.py"])
    blank = originality.own_code("18.4", folder.stub(*exercise_by_id("18.4")).encode())
    assert not originality.is_nearly_identical(blank, blank)
