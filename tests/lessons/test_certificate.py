"""The certificate: it holds the solutions, and every line of it can be checked again."""

from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import folder

STORED = Path(__file__).parent / "certificate.html"
"""Written by `learnetcd lesson certificate` of an earlier day."""


@pytest.fixture(scope="module")
def here(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder in which a run and a program are right, and the certificate about them."""
    home, chapter = tmp_path_factory.mktemp("raft"), chapter_by_number(3)
    folder.write(home / folder.MEMORY, '{"1.4": {"done": true}, "3.2": {"done": true}}')
    stub = folder.stub(chapter, chapter.exercise("split_vote"))
    acts = "\ntime out S1\ntime out S2\ntime out S3\n"
    folder.write(folder.path_of(home, "3.2"), f"{stub}{acts}")
    mark = f"open({str(home / 'ran')!r}, 'w').close()"
    program = f"{chapter_by_number(1).text('member_id/solution.py')}\n{mark}\n"
    folder.write(folder.path_of(home, "1.4"), program)
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(home)
        assert main(["lesson", "certificate", "--name", "Ann <script>"]) == 0
    (home / "ran").unlink()
    return home


def verify(path: Path, *options: str) -> int:
    return main(["lesson", "verify", str(path), *options])


def test_a_program_of_another_person_runs_only_if_allowed(
    here: Path, capsys: pytest.CaptureFixture[str]
):
    page = here / "certificate.html"
    assert "Ann &lt;script&gt;" in page.read_text()
    assert verify(page) == 1
    assert "Not checked: 1 program" in capsys.readouterr().out
    assert not (here / "ran").exists()
    assert verify(page, "--run-programs") == 0
    assert "valid: 2 solutions checked." in capsys.readouterr().out
    assert (here / "ran").exists()


@pytest.mark.parametrize(
    ("line", "changed", "told"),
    [
        (": 2.</p>", ": 9.</p>", "Expected: Exercises completed"),
        ("<li>3.2 ", "<li>3.2 Not ", "Invalid: 3.2 Not "),
        ("</ul>", "<li>3.9 All of Raft</li>\n</ul>", "3.9 All of Raft"),
        (r"time out S2\ntime out S3", r"run 1 s", "Invalid: 3.2 "),
        ("<body>", "<body onload='alert()'>", "Invalid: "),
    ],
)
def test_the_first_line_that_is_not_true_is_told(
    here: Path, line: str, changed: str, told: str, capsys: pytest.CaptureFixture[str]
):
    text = (here / "certificate.html").read_text()
    assert line in text
    page = here / "changed.html"
    page.write_text(text.replace(line, changed, 1))
    assert verify(page) == 1
    assert told in capsys.readouterr().out


def test_a_certificate_that_was_given_away_stays_true(capsys: pytest.CaptureFixture[str]):
    assert verify(STORED) == 0, capsys.readouterr().out


@pytest.mark.parametrize(
    "held", ["", "{", "[]", "{}", '{"solutions": {"3.99": {}}, "answers": {}}']
)
def test_what_is_no_certificate_is_told(
    tmp_path: Path, held: str, capsys: pytest.CaptureFixture[str]
):
    page = tmp_path / "page.html"
    page.write_text(f'<script type="application/json" id="work">{held}</script>')
    assert verify(page) == 2
    assert "contains no solutions that this version can read" in capsys.readouterr().err
