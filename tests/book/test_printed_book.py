"""`learnetcd book --pdf`, with two chapters."""

import re
import subprocess
import sys
from dataclasses import replace
from io import BytesIO
from pathlib import Path

import pytest
import typst
from pypdf import PdfReader

from learnetcd.cli import main
from learnetcd.views.controller.glossary import GLOSSARY
from learnetcd_book.printed import chapter as printed_chapter
from learnetcd_book.printed import document, markup
from learnetcd_book.printed.command import output_file
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.course import ROUTES
from learnetcd_lessons.content.unnumbered import TUTORIALS, folders_with_cells
from learnetcd_lessons.jupyter import lab
from learnetcd_lessons.terminal.output import outputs
from tests.support.paths import ROOT

PRINTED = (3, 11)


@pytest.fixture(scope="module")
def pages(tmp_path_factory: pytest.TempPathFactory) -> list[str]:
    """The text of each page, after an empty page 0."""
    folder = tmp_path_factory.mktemp("pdf")
    done = subprocess.run(
        [sys.executable, "-m", "learnetcd", "book", "--pdf", "--chapters=3,11", "--paper=letter"],
        cwd=folder, env=lab.environment() | {"XDG_CACHE_HOME": str(folder / "cache")},
        capture_output=True, text=True, check=False, timeout=280,
    )  # fmt: skip
    assert (done.returncode, done.stderr) == (0, "")
    reader = PdfReader(folder / "learnetcd-book.pdf")
    assert (reader.pages[0].mediabox.width, reader.pages[0].mediabox.height) == (612, 792)
    return ["", *(" ".join(page.extract_text().split()) for page in reader.pages)]


def test_the_contents_give_the_page_of_each_chapter_and_of_the_glossary(pages: list[str]):
    assert "How etcd works" in pages[1]
    for title in (*(chapter_by_number(n).title for n in PRINTED), "The v2 API", "Glossary"):
        page = int(re.search(rf"{title} ?(\d+)", pages[3])[1])
        assert re.match(rf"(Chapter|Appendix) \w+ {title}", pages[page])


def test_a_left_page_has_its_number_and_chapter_in_the_running_head(pages: list[str]):
    assert pages[8].startswith(f"8 {chapter_by_number(3).title}")


@pytest.mark.parametrize("number", PRINTED)
def test_every_scene_is_a_figure_and_every_exercise_is_printed(pages: list[str], number: int):
    chapter, text = chapter_by_number(number), " ".join(pages)
    scenes = [part for part in chapter.body() if isinstance(part, lesson.ScenePart)]
    figures = re.findall(rf"(?<!See )Figure {number}\.(\d+)\.", text)
    diagrams = sum(
        bool(output.value) for cell, output in outputs(chapter).items() if cell in chapter.body()
    )
    assert figures == [str(count) for count in range(1, len(scenes) + diagrams + 1)]
    for part in chapter.body():
        if isinstance(part, lesson.ExercisePart):
            owner = chapter.owner_of(part.exercise)
            assert f"lesson check {owner.name_of(owner.exercise(part.exercise))}" in text


def test_a_quiz_refers_to_the_page_that_has_its_answer(pages: list[str]):
    asked = next(number for number, page in enumerate(pages) if "Answer on page" in page)
    answered = int(re.search(r"Answer on page (\d+)", pages[asked])[1])
    assert re.search(rf"Quiz 1 ?\(page {asked}\) ?B \(After 20 ms", pages[answered])
    assert not any("B (After 20 ms" in page for page in pages[:answered])


def test_the_prose_of_every_chapter_and_the_claims_can_be_typeset():
    prose = [part for chapter in chapters() for part in chapter.body()]
    texts = [markup.blocks(part.text) for part in prose if isinstance(part, lesson.Prose)]
    source = "".join(
        [document.IMPORT, *texts, document.common_claims("B"), document.bibliography()]
    )
    files = {
        name: text.encode()
        for name, text in (document.layout_files() | {"main.typ": source}).items()
    }
    pdf, warnings = typst.compile_with_warnings(files, format="pdf")
    assert (pdf[:5], warnings) == (b"%PDF-", [])


def test_no_advice_for_a_screen_is_printed(pages: list[str]):
    texts = [" ".join(pages), document.common_claims("B")]
    for page in TUTORIALS:
        parts = page.subfolder().body()
        texts += [markup.blocks(part.text) for part in parts if isinstance(part, lesson.Prose)]
    for chapter in chapters():
        prose = [part.text for part in chapter.body() if isinstance(part, lesson.Prose)]
        current = chapter.exercises
        tasks = [text for each in current for text in (each.task, *each.hints.levels[:2])]
        texts += map(markup.blocks, prose + tasks)
    screen = r"(?i)\b(?:click|press|notebook|widget|editor|noqa|Try it, in place)\b"
    assert re.findall(screen, " ".join(texts).replace('"#" "#"', " ")) == []


def test_only_the_sentence_for_a_screen_is_left_out():
    text = (
        "Type `a`. On\nscreen, use `sleep 0.1` or click. Then wait.\n\nIn a browser, click.\n\nEnd."
    )
    assert markup.blocks(text) == markup.blocks("Type `a`. Then wait.\n\nEnd.")
    assert markup.blocks("Try it: press Enter for each\ncommand.") == markup.blocks("Try it.")


def test_a_build_along_has_its_solved_output_in_place_and_reports_no_progress():
    text, answers = printed_chapter.tutorial_files("member").values()
    assert text.count("Key not found") == 1
    assert "22 ms  OK" in text
    assert "22 ms  OK" not in answers
    assert not re.search("until you solve|none of your methods", text)


def test_a_handout_has_the_build_along_that_follows_its_chapter():
    assert '#include "06a_a_write_ahead_log.typ"' in document.main_file(
        [chapter_by_number(6)], "a4"
    )


def test_the_glossary_gives_the_page_that_introduces_a_term(pages: list[str]):
    page = re.search(r"split vote [^.]+\.\D*(\d+)", " ".join(pages[-4:]))[1]
    assert "split vote" in pages[int(page)]


def test_the_text_introduces_each_term_of_the_glossary_that_it_uses():
    text = "".join(folder.full_text() for folder in folders_with_cells())
    introduced = {" ".join(term.split()) for term in lesson.find_markup_roles(text, "term")}
    assert [term for term in GLOSSARY.keys() - introduced if f" {term} " in text] == []


@pytest.mark.parametrize("folder", ["book", "lessons"])
def test_a_readme_lists_the_chapters_in_reading_order(folder):
    titles = [re.escape(page.title) for route in ROUTES for page in route.pages()]
    assert re.search(".*?".join(titles), (ROOT / folder / "README.md").read_text("utf-8"), re.S)


def test_a_scene_that_an_earlier_printed_chapter_shows_is_not_drawn_again():
    scene, chapter = lesson.ScenePart("fig8"), chapter_by_number(8)
    assert [*printed_chapter.repeated_figures([chapter])] == [{}]
    _, repeats = printed_chapter.repeated_figures([chapter, replace(chapter, number=9)])
    assert repeats[scene] == 8
    text = printed_chapter.ChapterPrinter(chapter, repeats).part(scene)
    assert '#page-of("figure-8-fig8-False")' in text
    assert "#sheet" not in text


def test_a_claim_keeps_the_transcript_that_it_announces():
    assert "snapshot-count '100000'" in document.common_claims("B")


def test_characters_that_are_markup_in_typst_stay_text():
    text = "#let x = $1 @a <b> // [c] ~ a_b; (d)"
    pdf = typst.compile(markup.blocks(text).encode(), format="pdf")
    assert PdfReader(BytesIO(pdf)).pages[0].extract_text().strip() == text


def test_the_output_may_be_a_file_a_name_or_a_folder(tmp_path: Path):
    assert output_file(tmp_path / "raft.pdf") == tmp_path / "raft.pdf"
    assert output_file(tmp_path / "raft") == tmp_path / "raft.pdf"
    assert output_file(tmp_path) == tmp_path / "learnetcd-book.pdf"


@pytest.mark.parametrize(
    ("words", "error"),
    [
        (["--pdf", "--chapters", "99"], "There is no chapter 99"),
        (["--pdf", "no/such/book.pdf"], "the folder no/such does not exist"),
        (["--chapters", "3"], "Add --pdf"),
    ],
)
def test_a_wrong_request_is_explained(
    words: list[str], error: str, capsys: pytest.CaptureFixture[str]
):
    assert main(["book", *words]) == 2
    assert error in capsys.readouterr().err


def test_a_missing_typesetter_comes_with_the_command_that_installs_it(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    monkeypatch.setitem(sys.modules, "typst", None)
    assert main(["book", "--pdf"]) == 2
    assert re.search(r"missing: typst\. .* install .*\[pdf\]", capsys.readouterr().err)
