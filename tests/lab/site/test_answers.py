"""Predictions and quizzes are stored and ticked without Python, and still reach the folder."""

import json
import re
from pathlib import Path
from zipfile import ZipFile

from playwright.sync_api import Browser, Page, expect

from learnetcd_lessons.grading.folder import PROGRESS_FILE
from learnetcd_lessons.terminal.pages import correct_letter
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.published import CHAPTER
from tests.lab.site.pages import PYTHON_MS, python_requests

TICK = '[data-exercise-id="3.1"] .ticked'
ONWARD = re.compile("Next question|Retry question|Start over")


def predict(page: Page, letters: str) -> None:
    stage = page.locator('[data-exercise="3.1"] .le-stage')
    for letter in letters:
        expect(stage.locator(".options")).to_be_visible()
        stage.press(letter)
        stage.press("End")
        stage.get_by_role("button", name=ONWARD).click()


def export(page: Page, site: str, path: Path) -> dict:
    """Export the folder to `path`, and return its progress file."""
    page.goto(f"{site}/course.html")
    with page.expect_download(timeout=PYTHON_MS) as download:
        page.locator(".own-files").get_by_role("button", name="Export my work").click()
    download.value.save_as(path)
    with ZipFile(path) as files:
        return json.loads(files.read(f"lessons/{PROGRESS_FILE}"))


def test_answers_outlast_a_reload_an_export_and_an_import(
    site: str, page: Page, browser: Browser, tmp_path: Path
):
    right = "".join(correct_letter("3.1", number) for number in range(1, 6))
    chapter, exported = f"{site}/{CHAPTER.slug}.html", tmp_path / "raft.zip"
    page.goto(chapter)
    predict(page, "".join("B" if letter == "A" else "A" for letter in right) + right[:2])
    page.locator("[data-answers] > .wrong > summary").first.click()

    def expect_earlier_answers(page: Page) -> None:
        page.goto(chapter)
        expect(page.locator('[data-exercise="3.1"] .question')).to_contain_text("3 of 5")
        expect(page.locator("[data-answers] > .wrong[open]")).to_have_count(1)
        expect(page.locator(TICK)).to_have_count(0)

    expect_earlier_answers(page)
    assert python_requests() == []
    state = export(page, site, exported)["3.1"]
    assert (state["first_score"], state["done"]) == ("0 of 5", False)
    expect_earlier_answers(page)
    predict(page, right[2:])
    expect(page.locator(TICK)).to_be_visible()
    assert PAGE_ERRORS == []

    with browser.new_page() as other:
        other.goto(f"{site}/course.html")
        other.locator(".own-files input").set_input_files(exported)
        expect(other.get_by_text("Imported")).to_be_visible(timeout=PYTHON_MS)
        expect_earlier_answers(other)

        # Version 0.17.0 ticked this folder, and never came to save the next three answers.
        other.evaluate("localStorage.clear()")
        other.reload()
        expect(other.locator(TICK)).to_be_visible()
        for number in (3, 4, 5):
            other.evaluate(f"localStorage['learnetcd-predicted:3.1:{number}'] = true")
        assert export(other, site, exported)["3.1"]["done"]


def test_a_quiz_that_is_on_no_sheet_is_remembered_and_finished_when_right(site: str, page: Page):
    page.goto(f"{site}/evening/failover.html")
    quiz, still_open = page.locator(".quiz").first, page.locator(".still-open")
    quiz.locator(".wrong > summary").first.click()
    page.reload()
    expect(quiz.locator(".wrong[open]")).to_have_count(1)
    expect(still_open).to_contain_text("question 1")
    quiz.locator(".right > summary").click()
    expect(still_open).not_to_contain_text("question 1")
