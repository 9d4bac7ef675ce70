"""Python starts in the page, and the page works before it has started."""

import os
import re
import shutil
from pathlib import Path
from zipfile import ZipFile

import pytest
from playwright.sync_api import Browser, Page, expect

from learnetcd.checks.bench import site as bench
from learnetcd_book import python_runtime
from learnetcd_book.source_archive import read_archive, write_archive
from learnetcd_lessons.content.unnumbered import HOUR
from tests.lab import play_everything
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.published import CHAPTER
from tests.lab.site.pages import PYTHON_MS, python_requests


def test_shipped_runs_play_to_their_ends_with_the_sites_python(folder: Path, site: str, page: Page):
    assert play_everything.failures(page, folder, site) == []
    assert PAGE_ERRORS == []


def test_time_to_the_first_picture_of_a_page_is_measured(folder: Path, browser: Browser):
    contexts = browser.contexts
    measurement = next(bench.measure_page(browser, folder, "scene.html"))
    assert browser.contexts == contexts  # or its Python would compete with later tests
    assert measurement.value.endswith(" s")
    assert "files" in measurement.details


def test_a_page_that_is_opened_as_a_file_steps_the_recorded_run(folder: Path, page: Page):
    page.goto((folder / "scene.html").as_uri())
    expect(page.locator(".verdict")).to_contain_text("Python could not start")
    page.get_by_role("button", name="Next", exact=True).click()
    expect(page.locator(".candidate .name")).to_have_text("S2")


@pytest.mark.parametrize(
    "path", [f"{HOUR.slug}.html", f"{CHAPTER.slug}.html", "evening/failover.html"]
)
def test_reading_a_page_loads_no_python(path: str, site: str, page: Page):
    page.goto(f"{site}/{path}")
    stages = page.locator("details.frames[open]:visible").all()
    assert stages
    for stage in stages:
        stage.scroll_into_view_if_needed()
        expect(stage.locator(".le-stage, button").first).to_be_visible()
    assert python_requests() == []
    assert PAGE_ERRORS == []


def test_the_first_click_that_needs_python_starts_it_and_is_queued(site: str, page: Page):
    held = []
    page.context.route("**/learnetcd.tgz", lambda route: held.append(route))
    page.goto(f"{site}/scene.html")
    page.get_by_role("button", name="Next", exact=True).click()
    page.locator(".member.candidate").click()
    assert python_requests() == []
    with page.expect_request("**/learnetcd.tgz"):
        page.get_by_role("button", name="Crash S2").click()
    expect(page.locator(".le-stage")).to_contain_text("Waiting for Python")
    held[0].continue_()
    expect(page.locator(".crashed .name")).to_have_text("S2", timeout=PYTHON_MS)


HOLD_FIRST_REQUEST = """
const post = Worker.prototype.postMessage;
Worker.prototype.postMessage = function (message) {
  if (window.release) post.call(this, message);
  else window.release = () => post.call(this, message);
};
"""


def test_a_step_while_python_opens_the_run_is_kept(site: str, page: Page):
    page.add_init_script(HOLD_FIRST_REQUEST)
    page.goto(f"{site}/scene.html")
    page.get_by_role("button", name="Details").click()
    page.wait_for_function("'release' in window")
    page.get_by_role("button", name="Next", exact=True).click()
    page.evaluate("release()")
    page.locator(bench.LIVE_SELECTOR).wait_for()
    expect(page.locator(".candidate .name")).to_have_text("S2")
    expect(page.locator(".position")).to_contain_text("2 of")
    assert PAGE_ERRORS == []


def test_the_modules_of_a_page_come_with_their_bytecode(folder: Path):
    python = folder / "_static" / "python"
    files = read_archive(python / python_runtime.SOURCE)
    assert "learnetcd/etcd/raft/__pycache__/log.cpython-314.pyc" in files
    with ZipFile(python / "python_stdlib.zip") as packed:
        assert "dataclasses.pyc" in packed.namelist()


UNTIL_NEW_SNAPSHOT = """async ({ oldVersion, damage, longestMs }) => {
  const result = (asked) => new Promise((done) => (asked.onsuccess = () => done(asked.result)));
  const database = await result(indexedDB.open("learnetcd-python"));
  for (const end = Date.now() + longestMs; Date.now() < end; ) {
    const store = database.transaction("snapshots", "readwrite").objectStore("snapshots");
    const snapshot = await result(store.get("latest"));
    if (snapshot && snapshot.version !== oldVersion) {
      if (damage) store.put({ ...snapshot, memory: new Blob([damage]) }, "latest");
      const { transaction } = store;
      await new Promise((done) => (transaction.oncomplete = transaction.onabort = done));
      return snapshot.version;
    }
    await new Promise((done) => setTimeout(done, 50));
  }
  throw new Error("no new snapshot was stored");
}"""
"""Waits until the browser has stored another snapshot, and returns its version."""

REBUILT_REPLY = b"""
def reply(request, old_reply=reply):
    return json.dumps(json.loads(old_reply(request)) | {"code": "new"})
"""


def test_a_later_visit_restores_a_snapshot_unless_it_is_stale_or_damaged(
    folder: Path, page: Page, tmp_path: Path
):
    shutil.copytree(folder, tmp_path, dirs_exist_ok=True, ignore=shutil.ignore_patterns("lab"))
    python = tmp_path / "_static" / "python"
    os.utime(python / python_runtime.SOURCE, (1e9, 1e9))  # browsers cache an old file for long

    def visit_restores_snapshot() -> bool:
        page.goto(f"{address}/scene.html")
        with page.expect_worker() as worker:
            bench.start_python(page)
        return worker.value.evaluate("performance.getEntriesByName('snapshot restored').length > 0")

    with bench.serve_folder(tmp_path) as (address, _):
        assert not visit_restores_snapshot()
        version = page.evaluate(UNTIL_NEW_SNAPSHOT, {"longestMs": PYTHON_MS})
        assert visit_restores_snapshot()

        files = read_archive(python / python_runtime.SOURCE)
        files["learnetcd_book/in_page.py"] += REBUILT_REPLY
        write_archive(python / python_runtime.SOURCE, files)
        assert not visit_restores_snapshot()
        page.get_by_role("tab", name="More").click()
        expect(page.get_by_text("Link to this run")).to_have_attribute("href", re.compile("#new"))

        damaged = {"oldVersion": version, "damage": "not a snapshot", "longestMs": PYTHON_MS}
        page.evaluate(UNTIL_NEW_SNAPSHOT, damaged)
        assert not visit_restores_snapshot()
    assert PAGE_ERRORS == []
