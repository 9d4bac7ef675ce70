"""The certificate: it holds the solutions, and every line of it can be checked again."""

import shutil
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd_lessons.content.chapter import chapter_by_number, heading_of
from learnetcd_lessons.grading import folder

STORED = Path(__file__).parent / "certificate.html"
"""Written by `learnetcd lesson certificate` of an earlier day."""


@pytest.fixture(scope="module")
def solved_folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder in which a run and a program are right, and the certificate about them."""
    home, chapter = tmp_path_factory.mktemp("raft"), chapter_by_number(3)
    folder.write(home / folder.PROGRESS_FILE, '{"1.1": {"done": true}, "3.2": {"done": true}}')
    stub = folder.stub(chapter, chapter.exercise("split_vote"))
    commands = "\ntime out S1\ntime out S2\ntime out S3\n"
    folder.write(folder.path_of(home, "3.2"), f"{stub}{commands}")
    program = chapter_by_number(1).text("read_answer/solution.py")
    folder.write(folder.path_of(home, "1.1"), program)
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(home)
        assert main(["lesson", "certificate", "--name", "Ann <script>"]) == 0
    return home


def verify(path: Path, *options: str) -> int:
    return main(["lesson", "verify", str(path), *options])


def test_without_a_sandbox_programs_run_only_on_request(solved_folder, monkeypatch, capsys):
    monkeypatch.setenv("PATH", "")
    page = solved_folder / "certificate.html"
    assert verify(page, "--run-programs") == 2
    assert "--allow-no-sandbox" in capsys.readouterr().err
    assert verify(page, "--run-programs", "--allow-no-sandbox") == 0


def test_a_program_of_another_person_runs_only_if_allowed(
    solved_folder: Path, capsys: pytest.CaptureFixture[str]
):
    page = solved_folder / "certificate.html"
    assert "Ann &lt;script&gt;" in page.read_text()
    assert verify(page) == 1
    assert "Not checked: 1 program" in capsys.readouterr().out
    assert verify(page, "--run-programs") == 0
    assert "valid: 2 solutions checked." in capsys.readouterr().out
    failing = solved_folder / "failing.html"
    failing.write_text(page.read_text().replace("def read_answer", "1 / 0\\ndef read_answer"))
    assert verify(failing) == 1
    assert "ZeroDivisionError" not in capsys.readouterr().out
    assert verify(failing, "--run-programs") == 1
    assert "ZeroDivisionError" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("line", "changed", "expected"),
    [
        (": 2.</p>", ": 9.</p>", "Expected: Exercises completed"),
        ("<li>", "<li>Not ", "Invalid: Not "),
        ("</ul>", "<li>3.9 All of Raft</li>\n</ul>", "3.9 All of Raft"),
        (r"time out S2\ntime out S3", r"run 1 s", "Invalid: Cause a split vote [split_vote]: "),
        ("<body>", "<body onload='alert()'>", "Invalid: "),
    ],
)
def test_verify_reports_the_first_invalid_line(
    solved_folder: Path, line: str, changed: str, expected: str, capsys: pytest.CaptureFixture[str]
):
    text = (solved_folder / "certificate.html").read_text()
    assert line in text
    page = solved_folder / "changed.html"
    page.write_text(text.replace(line, changed, 1))
    assert verify(page) == 1
    assert expected in capsys.readouterr().out


def test_a_certificate_from_an_earlier_version_stays_valid(capsys: pytest.CaptureFixture[str]):
    assert verify(STORED) == 0, capsys.readouterr().out


@pytest.mark.parametrize(
    "content", ["", "{", "[]", "{}", '{"solutions": {"3.99": {}}, "answers": {}}']
)
def test_an_unreadable_certificate_is_reported(
    tmp_path: Path, content: str, capsys: pytest.CaptureFixture[str]
):
    page = tmp_path / "page.html"
    page.write_text(f'<script type="application/json" id="work">{content}</script>')
    assert verify(page) == 2
    assert "contains no solutions that this version can read" in capsys.readouterr().err


def test_a_solution_that_no_longer_passes_is_named_with_the_reason(
    solved_folder: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch
):
    home = shutil.copytree(solved_folder, tmp_path / "raft")
    folder.write(folder.path_of(home, "1.1"), "1 / 0")
    monkeypatch.chdir(home)
    assert main(["lesson", "certificate"]) == 0
    _, _, note = capsys.readouterr().out.partition(f"Left out: {heading_of('1.1')}")
    assert "ZeroDivisionError" in note
    assert "for 1 solution " in note
