"""The site checks a reader's code and keeps it, across reloads, tabs and updates."""

import json
import os
import shutil
from pathlib import Path
from zipfile import ZipFile

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from learnetcd.checks.bench import site as bench
from learnetcd_book.workspace import build_version
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.content.editor import EDITS
from tests.lab.conftest import PAGE_ERRORS, REQUESTED_URLS, external_requests
from tests.lab.site.pages import GET_TEXT, PYTHON_MS, SET_TEXT, UNTIL_STORED
from tests.lab.test_lab import save_screenshot


def test_an_edit_of_raft_is_run_and_outlasts_an_endless_loop_and_a_reload(site: str, page: Page):
    page.goto(f"{site}/walk.html")
    outcome, editor = page.locator(".outcome"), page.locator(".editor")
    edit, run = (
        page.get_by_role("button", name=name, exact=True) for name in ("Edit raft.py", "Run")
    )
    edit.click()
    editor.wait_for(timeout=PYTHON_MS)
    expect(editor.locator("textarea")).to_be_focused()
    run.click()
    expect(outcome).to_contain_text("unchanged")
    editor.evaluate(SET_TEXT, editor.evaluate(GET_TEXT).replace(EDITS[1].old, EDITS[1].new))
    run.click()
    expect(page.locator(".reason")).to_contain_text("first mistake", timeout=PYTHON_MS)
    page.locator(".le-stage").press("End")
    expect(page.locator(".code-line.decisive")).to_contain_text("can_vote = True")
    expect(page.locator(".member.leader")).to_have_count(2)

    # A later mistake in another run is not played from where this one stopped.
    page.locator(".le-stage").press("Home")
    edit.click()
    first = editor.evaluate(GET_TEXT)
    second = first.replace(EDITS[1].new, EDITS[1].old).replace(" and up_to_date", " or up_to_date")
    editor.evaluate(SET_TEXT, second)
    run.click()
    expect(editor).to_be_hidden(timeout=PYTHON_MS)
    expect(page.locator(".reason")).to_contain_text("first mistake")

    edit.click()
    endless = first.replace("can_vote = True", "while True: pass")
    editor.evaluate(SET_TEXT, endless)
    run.click()
    expect(outcome).to_contain_text("this loop never ends", timeout=PYTHON_MS)
    page.reload()
    edit.click()
    editor.locator("textarea").press("Control+z")
    assert editor.evaluate(GET_TEXT) == endless
    assert PAGE_ERRORS == []


def test_a_reader_breaks_a_cluster_shares_it_and_solves_exercises(site: str, page: Page):
    page.goto(f"{site}/work.html")
    page.get_by_text("Step through first-leader here").click()
    cluster = page.locator(".le-stage").first

    # A tab and a single step wait for Python.
    cluster.get_by_role("button", name="Details").click()
    cluster.get_by_role("button", name="One message").click()
    arrow = cluster.get_by_role("tabpanel").get_by_role("button", name="S2 to S1: vote?")
    expect(arrow).to_be_attached(timeout=PYTHON_MS)
    expect(page.locator(bench.LIVE_SELECTOR)).to_be_visible()
    page.keyboard.type("2K")
    expect(cluster.get_by_role("button", name="S2, crashed, term 1")).to_be_visible()

    cluster.get_by_role("tab", name="More").click()
    link = page.get_by_text("Link to this run").get_attribute("href")
    assert link

    # The reader's code is judged as in the terminal, and is still there at the next visit.
    page.locator('[data-writes="3.3"] > summary').click()
    editor, verdict = page.locator(".ace_editor"), page.locator("[data-writes] > [role=status]")
    expect(editor).to_be_visible(timeout=PYTHON_MS)
    expect(editor.locator(".ace_keyword").first).to_be_attached(timeout=PYTHON_MS)
    stub = editor.evaluate(GET_TEXT)
    check = page.get_by_role("button", name="Check")
    editor.evaluate(SET_TEXT, stub.replace("raise NotImplementedError", "return True"))
    check.click()
    expect(verdict).to_contain_text("Not yet: After message", timeout=PYTHON_MS)
    expect(verdict).to_be_in_viewport()
    expect(page.locator("[data-writes] .le-stage .member").first).to_be_visible(timeout=PYTHON_MS)
    expect(page.locator(".contrast .yours")).to_contain_text("grant")
    page.locator(".contrast").scroll_into_view_if_needed()
    save_screenshot(page, "failed exercise")
    chapter, exercise = exercise_by_id("3.3")
    solution = chapter.text(f"{exercise.name}/solution.py")
    editor.evaluate(SET_TEXT, solution)
    check.click()
    expect(verdict).to_contain_text("Done", timeout=PYTHON_MS)

    assert page.evaluate(UNTIL_STORED, [solution, PYTHON_MS])
    page.reload()
    page.locator('[data-writes="3.3"] > summary').click()
    expect(editor).to_be_visible(timeout=PYTHON_MS)
    assert editor.evaluate(GET_TEXT) == solution

    # The link opens the very run, at the same step.
    page.goto(link)
    crashed = page.get_by_role("button", name="S2, crashed, term 1")
    expect(crashed).to_be_visible(timeout=PYTHON_MS)
    crashed.click()
    page.get_by_role("button", name="Restart S2").click()
    expect(page.get_by_role("button", name="S2, follower")).to_be_visible(timeout=PYTHON_MS)
    assert PAGE_ERRORS == []
    assert external_requests() == []


def open_editor(page: Page, site: str) -> Locator:
    page.goto(f"{site}/work.html")
    page.locator('[data-writes="3.3"] > summary').click()
    editor = page.locator(".ace_editor")
    expect(editor).to_be_visible(timeout=PYTHON_MS)
    return editor


def test_slow_code_runs_until_the_reader_stops_it(site: str, page: Page):
    page.clock.install()
    editor = open_editor(page, site)
    verdict = page.locator("[data-writes] > [role=status]")
    check = page.get_by_role("button", name="Check")
    stub = editor.evaluate(GET_TEXT)
    beyond_the_guard = "import itertools; any(itertools.repeat(0))"
    editor.evaluate(SET_TEXT, stub.replace("raise NotImplementedError", beyond_the_guard))
    check.click()
    stop = page.get_by_role("button", name="Stop")
    expect(stop).to_be_visible(timeout=PYTHON_MS)
    page.clock.fast_forward("10:00")
    expect(verdict).to_be_empty()
    stop.click()
    expect(verdict).to_contain_text("Python was stopped")
    expect(stop).to_be_hidden()
    chapter, exercise = exercise_by_id("3.3")
    editor.evaluate(SET_TEXT, chapter.text(f"{exercise.name}/solution.py"))
    check.click()
    expect(verdict).to_contain_text("Done", timeout=PYTHON_MS)
    assert PAGE_ERRORS == []


FULL_STORAGE = """() => {
  const put = IDBObjectStore.prototype.put;
  IDBObjectStore.prototype.put = function (...values) {
    const request = put.apply(this, values);
    if (!self.hasRoom) queueMicrotask(() => { try { this.transaction.abort(); } catch {} });
    return request;
  };
}"""
"""Aborts each transaction that writes, as a browser does when its quota is exceeded."""


def test_a_naive_method_plays_its_failure_and_a_right_one_passes(site: str, page: Page):
    page.goto(f"{site}/method.html")
    page.locator('[data-writes="3.6"] > summary').click()
    editor, verdict = page.locator(".ace_editor"), page.locator("[data-writes] > [role=status]")
    expect(editor).to_be_visible(timeout=PYTHON_MS)
    check = page.get_by_role("button", name="Check", exact=True)
    check.click()
    expect(verdict).to_contain_text("two leaders", timeout=PYTHON_MS)
    expect(page.locator("[data-writes] .le-stage")).to_contain_text("granted=True")
    save_screenshot(page, "failed method")
    chapter, exercise = exercise_by_id("3.6")
    editor.evaluate(SET_TEXT, f'{editor.evaluate(GET_TEXT).rstrip()}\n    print("my", "note")\n')
    check.click()
    expect(verdict).to_contain_text("my note", timeout=PYTHON_MS)
    editor.evaluate(SET_TEXT, chapter.attempt(exercise, "second.py"))
    assert page.evaluate(UNTIL_STORED, [chapter.attempt(exercise, "second.py")[-80:], PYTHON_MS])
    expect(page.locator(".ticked")).to_have_count(0)
    check.click()
    expect(verdict).to_contain_text("Done", timeout=PYTHON_MS)
    expect(page.locator(".ticked")).to_have_text("A method")


def test_drafts_survive_a_second_tab_and_full_storage(site: str, browser: Browser):
    with browser.new_context() as context:
        context.set_default_timeout(PYTHON_MS)
        first, second = context.new_page(), context.new_page()
        editors = [open_editor(page, site) for page in (first, second)]
        editors[0].evaluate(SET_TEXT, "# the first draft")
        assert first.evaluate(UNTIL_STORED, ["# the first draft", PYTHON_MS])
        editors[1].evaluate(SET_TEXT, "# the second draft")
        expect(second.get_by_text("kept as 3_grant_vote.py.before")).to_be_visible()
        assert second.evaluate(UNTIL_STORED, ["# the first draft", PYTHON_MS])

        # A tab that is out of date checks the newer text, and does not restore its own.
        first.get_by_role("button", name="Check").click()
        expect(first.get_by_text("Not yet")).to_be_visible(timeout=PYTHON_MS)
        expect(first.get_by_role("button", name="Check")).to_be_focused()
        editors[0].click()
        first.keyboard.press("Control+z")
        assert editors[0].evaluate(GET_TEXT) == "# the second draft"

        (worker,) = first.workers
        worker.evaluate(FULL_STORAGE)
        editors[0].evaluate(SET_TEXT, "# the third draft")
        warning = first.locator(".not-saved")
        expect(warning).to_contain_text("Your work is not saved")
        save_screenshot(first, "full storage")
        with first.expect_download() as download:
            warning.get_by_role("button", name="Export my work").click()
        with ZipFile(download.value.path()) as files:
            assert any(b"# the third draft" in files.read(name) for name in files.namelist())
        worker.evaluate("self.hasRoom = true")
        first.get_by_role("button", name="Hint").click()
        expect(warning).to_have_count(0)
        assert first.evaluate(UNTIL_STORED, ["# the third draft", PYTHON_MS])


def test_a_page_with_cached_scripts_reports_an_update_and_keeps_the_work(
    folder: Path, page: Page, tmp_path: Path
):
    shutil.copytree(folder, tmp_path, dirs_exist_ok=True, ignore=shutil.ignore_patterns("lab"))
    static = tmp_path / "_static"
    for path in static.rglob("*"):
        os.utime(path, (1e9, 1e9))  # browsers cache an old file for long
    with bench.serve_folder(tmp_path) as (address, _):
        open_editor(page, address).evaluate(SET_TEXT, "# before the update")
        assert page.evaluate(UNTIL_STORED, ["# before the update", PYTHON_MS])
        notice = page.get_by_text("This site has been updated")
        expect(notice).to_have_count(0)

        # Cache the old script, then leave the page so that it cannot detect the update first.
        page.goto(f"{address}/scene.html")
        expect(page.locator(".member")).to_have_count(3)
        page.goto(f"{address}/_static/version.txt")
        for path in (static / "book.js", static / "version.txt"):
            path.write_text(path.read_text("utf-8").replace(build_version(), "new"), "utf-8")
        with (static / "python" / "worker.js").open("a") as worker:
            worker.write("self.isNew = true;")
        page.goto(f"{address}/scene.html")
        with page.expect_navigation():
            notice.get_by_role("button", name="Reload").click()
        expect(page.locator(".member")).to_have_count(3)
        assert f"{address}/_static/runs/first-leader.js?v=new" in REQUESTED_URLS

        assert open_editor(page, address).evaluate(GET_TEXT) == "# before the update"
        assert page.workers[-1].evaluate("self.isNew")
        expect(notice).to_have_count(0)
    assert PAGE_ERRORS == []


ANSWER_PERSIST = """
window.asked = 0;
navigator.storage.persist = async () => (window.asked++, %s);
"""


@pytest.mark.parametrize("is_granted", [True, False])
def test_the_first_saved_work_asks_for_persistent_storage_once(
    is_granted: bool, site: str, page: Page
):
    page.add_init_script(ANSWER_PERSIST % json.dumps(is_granted))
    editor, notice = open_editor(page, site), page.locator(".may-be-evicted")
    assert page.evaluate("asked") == 0
    editor.evaluate(SET_TEXT, "# a draft")
    page.wait_for_function("asked === 1")
    expect(notice).to_have_count(0 if is_granted else 1)
    if not is_granted:
        with page.expect_download():
            notice.get_by_role("button", name="Export my work").click()
        notice.get_by_role("button", name="Close").click()
        expect(notice).to_have_count(0)

    open_editor(page, site).evaluate(SET_TEXT, "# another draft")
    page.get_by_role("button", name="Check").click()
    expect(page.get_by_text("Not yet")).to_be_visible(timeout=PYTHON_MS)
    assert page.evaluate("asked") == 0
    expect(notice).to_have_count(0)
