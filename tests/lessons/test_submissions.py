"""Rosters, and finding whose work a submission is and where it is. No program runs here."""

import io
import itertools
import json
import random
import re
import shutil
import tarfile
import tomllib
import zipfile
from pathlib import Path, PurePosixPath

import pytest

from learnetcd.errors import UserError
from learnetcd_lessons.assignments import handout, originality, services, submission, unpacking
from learnetcd_lessons.assignments.assignment import Assignment, read_assignment
from learnetcd_lessons.assignments.roster import Roster, read_roster
from learnetcd_lessons.assignments.sender import Sender, identify_sender
from learnetcd_lessons.cli.assignments import describe_students
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import folder
from tests.support.paths import ROOT

# --- rosters --------------------------------------------------------------------------------------

ROSTER = "Last name,First name,Student ID,E-mail\nO'Neil,Zoë,20231001,o'neil@example.edu\n"


@pytest.mark.parametrize(
    "data",
    [
        ROSTER.encode("utf-8-sig"),
        ROSTER.replace(",", "\t").encode(),
        f"sep=;\n{ROSTER}".replace(",", ";").replace("\n", "\r\n").encode(),
        f"Distributed Systems, fall,,\n\n{ROSTER},,,\nTotal,1,,\n".encode(),
        ROSTER.replace("20231001", "20231001.0").encode(),
        "Student,ID,Email\nPoints Possible\n\"O'Neil, Zoë\",20231001,o'neil@example.edu".encode(),
    ],
)
def test_a_roster_is_read_however_it_was_saved(tmp_path: Path, data: bytes):
    (tmp_path / "roster.csv").write_bytes(data)
    email = "o'neil@example.edu"
    roster = read_roster(tmp_path / "roster.csv")
    assert (roster.students, roster.doubts) == ({email: ("Zoë O'Neil", "20231001", email)}, [])


def assign(tmp_path: Path, roster: str | bytes) -> Assignment:
    """Read an assignment as `lesson assign` does. In a string, `/` separates lines."""
    data = roster.replace(" / ", "\n").encode() if isinstance(roster, str) else roster
    (tmp_path / "roster.csv").write_bytes(data)
    (path := tmp_path / "hw.toml").write_text('seed="s"\nstudents="roster.csv"\n[points]\n3.3 = 1')
    return handout.with_existing_names(read_assignment(path), tmp_path / "hw/students")


@pytest.mark.parametrize(
    ("roster", "students"),
    [
        ("Last Name,First Name,Username / Lee,Ann,alee / Note,Kim,knote / Total,2", "alee knote"),
        ("Last Name,Student ID / Source,20231001 / Total,1 / Source: registrar", "20231001"),
        ('Name / "Note, Kim" / Total Eclipse / Generated on 31 January', "Kim Note Total Eclipse"),
        ('Username,Notes / ann,"repeats the / course" / bob,"open', "ann bob"),
        ("ann@x.org, bob@x.org", "ann@x.org bob@x.org"),
        ("ann@x.org; bob@x.org, cy@x.org / di@x.org", "ann@x.org bob@x.org cy@x.org di@x.org"),
        ("No,Student ID,Name / 1,20231001,Ann Lee", "20231001"),
        ("Name,Email / Kim,k@x.edu / Total enrolled,1", "k@x.edu"),
        ("Name,Student ID / Kim,20231001 / Total enrolled,1", "20231001"),
        ("Name,Email / Kim,k@x.edu / Printed for the dean,today", "k@x.edu"),
        ("No.,Name / 1,Ann Lee", "Ann Lee"),
        ("No,Name / 20231001,Ann Lee", "20231001"),
        ("No,Name / 1,Wei Wang / 2,Wei Wang", "1 2"),
        ("Student,ID,SIS Login ID,Section,HW 1 / ,,,,Manual Posting / Ann Lee,102,alee,A,", "alee"),
        ("OrgDefinedId,Username,End-of-Line Indicator / #20231001,#alee,#", "alee"),
        ("identifier,github_username,github_id,name / alee,ann-l,7,Ann / bob,,,", "ann-l bob"),
        ("Liste / Nom;Prénom;Adresse de courriel / Roy;Zoë;zr@x.org", "zr@x.org"),
        ("学号,姓名 / 20231001,张三 / 合计,1", "20231001"),
        ("姓名 / 张三 / 李四", "张三 李四"),
        ("学生名单 / 姓 名 / 张三", "张三"),
        ("学号,姓名,邮箱 / 20231001,张三,z@x.cn", "z@x.cn"),
        ("学号,Name / 20231001,San Zhang", "San Zhang"),
        ("序号,姓名 / 1,张三", "张三"),
        ("姓名 / 張三", "張三"),
        ("氏名 / 山田 太郎", "山田 太郎"),
        ("이름 / 김민수", "김민수"),
        ("Фамилия;Имя / Иванов;Иван", "Иван Иванов"),  # Russian
        ("Nom;Prénom / Roy;Zoë", "Zoë Roy"),
        ("jpost / nome", "jpost nome"),
        ("Name;Courriel / Zoë Roy;zr@x.org", "Zoë Roy"),
        ("Name / Zoë Müller / Émile Côté", "Zoë Müller Émile Côté"),
    ],
)
def test_every_student_is_found(tmp_path: Path, roster: str | bytes, students: str):
    assert " ".join(assign(tmp_path, roster).students) == students


@pytest.mark.parametrize(
    ("roster", "message"),
    [
        ('Username,Notes / ann,"late / bob, / cy,', "line 2: a quote"),
        ('Username,Notes / ann,"late / bob, / cy,"early', "line 2: a quote"),
        ('Username,Notes / ann," / bob, / cy,"', "line 2: a quoted cell"),
        ("Last,First,Username / Note,Kim, / Lee,Ann,alee", "line 2: expected a student's user"),
        ("Name / Lee, Ann", "line 2: it has more cells"),
        ("Name,Section / Wei Wang,A / Wei Wang,B", "line 3: Wei Wang is listed twice"),
        ("ann@x.org,bob@x.org / cy@x.org,di@x.org", "line 1: it has several addresses"),
        ("Abel,Ann,aabel / Last Name,First Name,Username / Lee,Kim,klee", "line 1: it is above"),
        ("Roy;Zoë;none / Lee;Kim;kl@x.org", "line 1: expected a student's email"),
    ],
)
def test_a_doubtful_row_gets_no_folder(tmp_path: Path, roster: str | bytes, message: str):
    with pytest.raises(UserError, match=message):
        assign(tmp_path, roster)


@pytest.mark.parametrize(
    "roster",
    [
        "Name\nJan Dvořák".encode("cp1250"),
        "姓名\n张三".encode("gbk"),
        "Name\nAnn".encode("utf-16"),
        b"PK\x03\x04\x14\0\x06\0\x08\0\0\0\x21\0\xa4",  # a workbook
    ],
)
def test_a_roster_in_another_encoding_names_nobody(tmp_path: Path, roster: bytes):
    with pytest.raises(UserError, match="saved as CSV UTF-8"):
        assign(tmp_path, roster)


@pytest.mark.parametrize("row", ["Note,Kim,", 'Roy,Bob,broy,"late\nLee,Cy,clee,'])
def test_a_doubtful_row_does_not_prevent_grading(tmp_path: Path, row: str):
    (tmp_path / "roster.csv").write_text(f"Last,First,Username,Notes\nLee,Ann,alee\n{row}")
    roster = read_roster(tmp_path / "roster.csv")
    assert "alee" in roster.students
    assert "line 3" in roster.doubts[0][1]


def test_an_existing_assignment_keeps_its_folders_and_questions(tmp_path: Path):
    for name in ("1", "Søren Roy"):
        folder.write(tmp_path / "hw/students" / name / handout.FILE, "{}")
    assert assign(tmp_path, "Name / Søren Roy").students == ("Søren Roy",)
    roster = "No,Student ID,Name / 1,20231001,Ann Lee / 2,20231002,Bob Roy"
    assert assign(tmp_path, roster).students == ("1", "20231002")
    graded = read_assignment(tmp_path / "hw.toml")
    for label in ("1", "Ann Lee_4712_assignsubmission_file"):
        assert identify_sender(graded, label, ["1"]) == Sender("20231001", "1")
    assert identify_sender(graded, "20231002", ["20231002"]) == Sender("20231002", "20231002")


@pytest.mark.parametrize(
    "name",
    ["{}.zip", "{}.ZIP", "{}.zip.zip", "{}.rar", "{}.7z", "{}.tar.gz", "{} (1).zip", "{}(1).zip",
     "{} - Copy.zip", "{}_hw1.zip", "{}-hw1-final.zip", "HW1 {}.zip", "hw1_{}_v2.zip", "{}-main"],
)  # fmt: skip
@pytest.mark.parametrize("student", ["ann", "bob@example.edu"])
def test_a_student_is_known_by_the_name_of_an_archive(name: str, student: str):
    assignment = Assignment(students=("ann", "bob@example.edu"))
    assert identify_sender(assignment, name.format(student), []) == Sender(student, student)


def test_assign_says_whom_it_found_and_what_it_skipped(tmp_path: Path):
    folder.write(tmp_path / "hw/students/cy" / handout.FILE, "{}")
    assignment = assign(tmp_path, "Fall term / Name,Login / Ann Lee,alee / Bob Roy,broy / Total,2")
    text = describe_students(assignment, tmp_path / "hw/students")
    assert re.search(r"(?s)2 students in the column Login.*line 1: Fall.*line 5: Total.*cy", text)


def test_canvas_ids_tell_namesakes_apart(tmp_path: Path):
    rows = 'Student,ID,SIS Login ID / "Wang, Wei",10235,wangwei / "Wang, Wei",10236,ww2'
    assignment = assign(tmp_path, rows)
    for id_, student in ((10235, "wangwei"), (10236, "ww2")):
        label = f"wangwei_{id_}_5550050_3_grant_vote.py"
        assert identify_sender(assignment, label, []).name == student


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (f"{ROSTER}Lee,Kim,20231002,\n", "line 3: expected a student's email"),
        (f"{ROSTER}Lee,Kim,20231002,o'neil@example.edu\n", "line 3: o'neil@example.edu is listed"),
        ("ID\n2.02E+07\n", "rounded"),
        ("Room,Seat\nA,1\n", "no column named Email"),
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
    assert len(read_roster(tmp_path / "roster.csv").students) == 3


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
    roster=Roster({"zo@example.edu": ("Zoë O'Neil",)}),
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
        {"3_grant_vote.py.txt": WORK.encode("utf-8-sig")},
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


def test_work_in_utf_16_is_not_graded(tmp_path: Path):
    assert "UTF-8" in stage(tmp_path, {PLACE: WORK.encode("utf-16")}).problem


def test_a_programs_own_modules_come_with_it(tmp_path: Path):
    files = {"3_grant_vote.py": "from helper import grant_vote\n", "helper.py": WORK}
    assert stage(tmp_path, files).path.name == "3_grant_vote.py"
    assert folder.path_of(tmp_path / "copy", "3.3").with_name("helper.py").read_text() == WORK


@pytest.mark.parametrize("has_tasks", [True, False])
def test_each_solution_in_one_file_is_found(tmp_path: Path, has_tasks: bool):
    ids = ["3.3", "5.3"]
    stubs = [folder.stub(*exercise_by_id(id_)) for id_ in ids]
    pasted = stubs if has_tasks else [stub[stub.index("\ndef ") :] for stub in stubs]
    files = {PurePosixPath(PLACE): STUB.encode()}
    files[PurePosixPath("homework1.py")] = "\nsolved = True\n".join(pasted).encode()
    found = submission.stage_work(files, ids, tmp_path)
    assert [found[id_].path.name for id_ in ids] == ["homework1.py"] * 2
    for id_ in ids:
        compile(folder.path_of(tmp_path, id_).read_text(), id_, "exec")
        assert not originality.review_program(id_, folder.path_of(tmp_path, id_)).rejection


def test_sheets_that_are_pasted_together_are_not_taken_for_blank(tmp_path: Path):
    sheets = [folder.initial_text(id_) for id_ in ("3.quiz", "3.1")]
    files = {"03_leader_election/1_next_leader.txt": sheets[1], "all.txt": "".join(sheets)}
    assert "all.txt" in stage(tmp_path, files, "3.1").problem


@pytest.mark.parametrize("form", ["zip", "gztar"])
@pytest.mark.parametrize("marker", [".venv/x", "env/pyvenv.cfg", "conda/conda-meta/history"])
def test_an_environment_does_not_count(tmp_path: Path, monkeypatch, form: str, marker: str):
    monkeypatch.setattr(unpacking, "MAX_TOTAL_BYTES", 1 << 17)
    environment = marker.partition("/")[0]
    files = {f"{environment}/lib/{n}.py": random.Random(n).randbytes(20_000) for n in range(20)}
    for name, contents in {**files, marker: "", PLACE: WORK}.items():
        folder.write(tmp_path / "home/bob" / name, contents)
    shutil.make_archive(str(tmp_path / "bob/hw1"), form, tmp_path / "home")
    assert stage(tmp_path, {}).path.match(PLACE)


@pytest.mark.parametrize("name", ["old.zip", "old.tgz"])
def test_a_damaged_archive_does_not_hide_the_work_next_to_it(tmp_path: Path, name: str):
    text = random.Random(1).randbytes(300).hex()
    data = zipped({"a.txt": text, "b.txt": text}) if ".zip" in name else tarred("a.txt", text)
    for start in range(0, len(data), 16):
        for filler in (b"", b"\xff" * 40):
            damaged = data[:start] + filler + data[start + 40 :]
            folder.write(tmp_path / name, damaged)
            folder.write(tmp_path / "vote.py", WORK)
            assert unpacking.read_files([tmp_path])[PurePosixPath("vote.py")] == WORK.encode()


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
        ({"hw1.zip": zipped({PLACE: "#" * (5 << 20)})}, "limit of 4 MiB"),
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
        tarred("a.txt", " " * (2 << 20)),
        tarred("a" * (3 << 20), ""),
    ):
        with pytest.raises(UserError, match="the limit is"):
            stage(tmp_path, {"hw1.zip": archive})


def test_an_archive_cannot_write_outside_the_copy(tmp_path: Path):
    entries = {PLACE: WORK, "03_leader_election/../../a.py": "", f"{tmp_path}/b.py": ""}
    stage(tmp_path, {"hw1.zip": zipped(entries), "hw1.tgz": tarred("../c.py", "")})
    assert {path.name for path in tmp_path.iterdir()} == {"bob", "copy"}


# --- copies ---------------------------------------------------------------------------------------


def test_a_disguised_copy_of_a_lab_is_recognized_but_other_designs_are_not():
    paths = [
        ROOT / "learnetcd/tiny/raft.py",
        *(ROOT / "tests/checks/raft_lab/solutions").glob("*.py"),
    ]
    designs = {path.name: originality.own_code("18.4", path.read_bytes()) for path in paths}
    for first, second in itertools.combinations(["raft.py", "literal.py", "pipelined.py"], 2):
        assert not originality.is_nearly_identical(designs[first], designs[second])
    text = (ROOT / "tests/checks/raft_lab/solutions/literal.py").read_text()
    disguised = re.sub(r"\b(_[a-z]\w+|peer|votes|next_index)\b", r"\1_2", text)
    assert disguised != text
    copy = originality.own_code("18.4", f"# Mine\n{disguised}".encode())
    assert originality.is_nearly_identical(copy, designs["literal.py"])
    blank = originality.own_code("18.4", folder.stub(*exercise_by_id("18.4")).encode())
    assert not originality.is_nearly_identical(blank, blank)
