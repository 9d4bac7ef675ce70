"""The scenes of the tiny edition, in a page and in a notebook."""

from playwright.sync_api import Page, expect

from learnetcd_lessons.content.chapter import exercise_by_id
from tests.lab.conftest import PAGE_ERRORS, external_requests
from tests.lab.published import CHAPTER
from tests.lab.site.pages import PYTHON_MS, SET_TEXT, TINY_NOTEBOOK, python_requests
from tests.lab.test_lab import save_screenshot


def open_stage(page: Page, scene: str):
    stage = page.locator(f'details.stage[data-run="tiny.{scene}"]').first
    stage.scroll_into_view_if_needed()
    expect(stage).to_contain_text("(on our etcd)")
    return stage


def open_code(stage):
    stage.get_by_role("button", name="Details").click()
    stage.get_by_role("tab", name="Code").click()


def test_a_what_if_starts_python_and_a_solved_method_runs_in_the_next_scene(site: str, page: Page):
    page.emulate_media(reduced_motion="reduce")
    page.goto(f"{site}/{CHAPTER.slug}.html")
    stage = open_stage(page, "first-leader")
    stage.locator(".le-stage").press("Home")
    stage.get_by_role("button", name="Next", exact=True).click()
    stage.locator(".member.candidate").click()
    assert python_requests() == []
    stage.get_by_role("button", name="Crash S2").click()
    expect(stage.locator(".crashed .name")).to_have_text("S2", timeout=PYTHON_MS)
    stage.get_by_role("button", name="Next", exact=True).click()
    open_code(stage)
    expect(stage).to_contain_text("This method is folded", timeout=PYTHON_MS)
    expect(stage).not_to_contain_text("can_vote")
    save_screenshot(page, "what-if in a tiny scene")

    chapter, exercise = exercise_by_id("3.6")
    work = page.locator('[data-writes="3.6"]')
    work.locator("> summary").click()
    expect(work.locator(".ace_editor")).to_be_visible(timeout=PYTHON_MS)
    work.locator(".ace_editor").evaluate(SET_TEXT, chapter.attempt(exercise, "second.py"))
    work.get_by_role("button", name="Check", exact=True).click()
    expect(work.locator("> [role=status]")).to_contain_text("Done", timeout=2 * PYTHON_MS)
    stage = open_stage(page, "vote-memory")
    stage.locator(".le-stage").press("Home")
    for _ in range(2):
        stage.get_by_role("button", name="Next", exact=True).click()
    expect(stage).to_contain_text("(on your etcd)", timeout=PYTHON_MS)
    open_code(stage)
    expect(stage).to_contain_text("def handle_vote_request", timeout=PYTHON_MS)
    expect(stage).not_to_contain_text("This method is folded")
    save_screenshot(page, "own method in a tiny scene")
    assert PAGE_ERRORS == []


def test_a_notebook_plays_a_scene_and_steps_the_readers_etcd(site: str, page: Page):
    page.goto(f"{site}/lab/lab/index.html?path={TINY_NOTEBOOK}")
    expect(page.get_by_text("Python (Pyodide) | Idle")).to_be_visible(timeout=3 * PYTHON_MS)
    scene, cluster = (page.locator(".jp-CodeCell").nth(number) for number in (0, 1))
    scene.locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    expect(scene.locator(".le-stage")).to_contain_text("(on our etcd)", timeout=2 * PYTHON_MS)
    save_screenshot(page, "tiny scene in JupyterLite")
    cluster.locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    expect(cluster).to_contain_text("x is 42", timeout=2 * PYTHON_MS)
    assert external_requests() == []
