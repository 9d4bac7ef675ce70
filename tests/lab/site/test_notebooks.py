"""The site's JupyterLab, which needs no server."""

from playwright.sync_api import Page, expect

from tests.lab import test_second_sitting as sitting
from tests.lab.conftest import external_requests
from tests.lab.site.pages import CLUSTER_NOTEBOOK, COURSE_NOTEBOOK, PYTHON_MS


def test_a_notebook_runs_without_a_server(site: str, page: Page):
    page.goto(f"{site}/lab/lab/index.html?path={CLUSTER_NOTEBOOK}")
    widget, swarm = (page.locator(".jp-CodeCell").nth(number) for number in (0, 1))
    # Before Python is there, the laboratory forgets a cell that is run.
    expect(page.get_by_text("Python (Pyodide) | Idle")).to_be_visible(timeout=3 * PYTHON_MS)
    expect(page.locator(".jp-RenderedSVG img")).to_be_attached()
    widget.locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    cluster = page.locator(".le-stage")
    expect(cluster).to_be_visible(timeout=2 * PYTHON_MS)
    cluster.get_by_role("button", name="Next", exact=True).click()
    expect(cluster.get_by_role("status")).to_contain_text("times out", timeout=PYTHON_MS)
    swarm.locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    expect(swarm).to_contain_text("0 violations", timeout=PYTHON_MS)
    assert external_requests() == []


def test_on_a_phone_the_notebook_has_most_of_the_width(site: str, page: Page):
    page.set_viewport_size({"width": 390, "height": 800})
    page.goto(f"{site}/lab/lab/index.html?path={CLUSTER_NOTEBOOK}")
    expect(page.locator(".jp-CodeCell").first).to_be_visible(timeout=PYTHON_MS)
    expect(page.locator(".jp-DirListing-item.jp-mod-selected")).to_be_attached(timeout=PYTHON_MS)
    expect(page.locator("#filebrowser")).to_be_hidden()
    page.wait_for_function("document.querySelector('.jp-NotebookPanel').clientWidth > 300")


def test_a_notebook_without_a_server_continues_after_a_reload(site: str, page: Page):
    page.goto(f"{site}/lab/lab/index.html?path={COURSE_NOTEBOOK}")
    expect(page.get_by_text("Python (Pyodide) | Idle")).to_be_visible(timeout=3 * PYTHON_MS)
    sitting.work(page, "jupyterlite")
    page.keyboard.press("Control+s")
    expect(page.locator(".lm-TabBar-tab.jp-mod-dirty")).to_have_count(0)
    page.reload()
    sitting.expect_stills(page, "jupyterlite")
    sitting.resume(page, "jupyterlite")
