"""The lab's instructions show no answer, and its worked version adds up to a passing program."""

import ast
import re

import pytest

from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.runner import first_failure
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.cli import main
from learnetcd_book.chapter_page import part_text
from learnetcd_book.printed.chapter import chapter_files
from learnetcd_lessons.assignments.originality import review_program
from learnetcd_lessons.content import lesson, worked
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.jupyter.notebook import notebook_text
from learnetcd_lessons.terminal import messages, pages

CHAPTER = chapter_by_number(18)
STUB = CHAPTER.text("lab/stub.py")
REFERENCE = (FOLDER / "raft.py").read_text("utf-8")
RESULTS = {"elections": "FFPP", "replication": "PFPFPFP", "persistence": "FPP", "snapshots": "FPFP"}
"""For each test that the text shows, whether the text says that it fails or passes."""


def methods(source):
    return {
        (node.name, method.name): ast.dump(method)
        for node in ast.parse(source).body
        if isinstance(node, ast.ClassDef)
        for method in node.body
        if isinstance(method, ast.FunctionDef)
    }


def listings(stage):
    return re.findall(r"^```python\n(.*?)^```$", worked.markdown(CHAPTER, stage), re.M | re.S)


def answers_in(text):
    """Return the lines of the worked version, other than the stub's, that a text contains."""
    shown = "".join(listing for stage in STAGES for listing in listings(stage))
    lines = {line.strip() for line in shown.split("\n") if "self" in line}
    return {line for line in lines if len(line) > 30 and line not in STUB and line in text}


def test_the_shown_listings_add_up_to_the_printed_file_and_end_as_the_tiny_edition(capsys):
    program = STUB
    for stage, letter in zip(STAGES, "abcd", strict=True):
        for listing in listings(stage):
            program = worked.apply_listing(program, listing)
        assert main(["lesson", "solution", f"18.{letter}", "--worked-file"]) == 0
        assert capsys.readouterr().out == program
    ours, theirs = methods(REFERENCE), methods(program)
    membership = {"set_voters", "changes_after", "save_commit", "recover_commit"}
    assert {name for _, name in ours.keys() ^ theirs.keys()} == membership
    changed = {name for (owner, name), code in theirs.items() if code != ours[owner, name]}
    assert changed == {"__init__", "propose", "save", "load"}
    code = re.sub(r'""".*?"""', "", program, flags=re.DOTALL)  # a docstring may begin with Commit
    assert not re.search(r"\b(Commit|CHANGE|saved_commit|set_voters)\b", code)


@pytest.mark.parametrize("stage", STAGES)
def test_the_file_after_a_stage_passes_that_stage(stage, tmp_path):
    path = tmp_path / "raft.py"
    path.write_text(worked.program_after(CHAPTER, stage), "utf-8")
    assert first_failure(Program.load(path), STAGES[stage]) is None


@pytest.mark.parametrize("stage", STAGES)
def test_each_naive_version_violates_a_property_and_each_fix_passes(stage):
    text = worked.markdown(CHAPTER, stage)
    results = re.findall(r"^```text\n(ok|FAILED) ", text, re.M)
    assert "".join("P" if result == "ok" else "F" for result in results) == RESULTS[stage]
    assert "Error" not in text


@pytest.mark.parametrize("stage", STAGES)
def test_handing_in_the_worked_file_is_flagged(stage, tmp_path):
    path = tmp_path / "raft.py"
    path.write_text(worked.program_after(CHAPTER, stage), "utf-8")
    review = review_program(CHAPTER.id_of(CHAPTER.exercise(stage)), path)
    assert review.flags == ("copy of a shipped solution",)


def test_no_format_shows_an_answer_before_the_lab_ends():
    site = "\n".join(
        part_text(CHAPTER, part) for part in CHAPTER.body() if not isinstance(part, lesson.Cell)
    )
    printed = chapter_files(18)
    formats = {
        "text": messages.chapter_text(CHAPTER, None),
        "TUI": "\n".join(page.text for page in pages.guide(CHAPTER, None).pages),
        "notebook": notebook_text(CHAPTER),
        "site": re.sub(r'<details class="later">.*?</details>', "Spoiler", site, flags=re.S),
        "PDF": printed[f"{CHAPTER.slug}.typ"],
    }
    for name, text in formats.items():
        instructions, end, _ = text.partition("Your Raft is complete")
        assert end, name
        warning = "Hints and worked version" if name == "PDF" else "Spoiler"
        assert instructions.count(warning) == len(STAGES), name
        assert not answers_in(instructions), name
    assert answers_in(site)
    assert answers_in(printed[f"{CHAPTER.slug}_answers.typ"])


def test_the_students_copy_shows_no_answer(tmp_path):
    files = [tmp_path / name for name in folder.start(tmp_path, [CHAPTER]) if "/mine/" in name]
    assert files
    assert not answers_in("".join(file.read_text(encoding="utf-8") for file in files))


def test_a_reader_who_asks_gets_the_worked_version(capsys):
    assert main(["lesson", "solution", "18.a", "--worked"]) == 0
    printed = capsys.readouterr().out
    assert printed.startswith("Spoiler")
    for text in (printed, Lesson(18).worked("elections")._repr_markdown_()):
        assert "def tick(" in text
        assert "def step(" in text


@pytest.mark.parametrize("stage", [[], ["18.e"], ["3.2"]])
def test_only_a_stage_with_code_has_a_worked_version(stage, capsys):
    assert main(["lesson", "solution", *stage, "--worked"]) == 2
    assert "elections, replication, persistence, snapshots" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("stage", "correct", "naive", "test"),
    [
        ("elections", "votes.add(voter)", "votes.add(len(self.votes))", "a vote arrives twice"),
        (
            "replication",
            "max(self.match_index[peer], reply.index)",
            "self.log.last.index",
            "a new leader catches up a lagging follower",
        ),
        (
            "snapshots",
            "[snapshot, HardState(self.term, self.voted_for), *self.log.entries]",
            "[snapshot]",
            "all members restart from snapshots",
        ),
    ],
    ids=["elections", "replication", "snapshots"],
)
def test_the_chapter_quotes_the_real_failure_of_its_first_attempt(stage, correct, naive, test):
    quoted = re.search(rf"## Stage \d: {stage}.*?```text\n(.*?)```", CHAPTER.full_text(), re.S)[1]
    program = worked.program_after(CHAPTER, stage).replace(correct, naive)
    assert quoted in worked.run_test(program, test)
