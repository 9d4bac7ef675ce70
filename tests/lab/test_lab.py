"""A cluster in a real notebook: cells are run, buttons and keys pressed, and real members asked."""

import json
import os
import re
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from learnetcd.widgets import Cluster
from learnetcd.widgets.styles import style_sheet
from learnetcd_book import frames
from tests.lab.conftest import CELLS, PAGE_ERRORS, REQUESTED_URLS, external_requests
from tests.lab.pages import write_pages
from tests.paths import ROOT

IDLE = "window.jupyterapp?.shell.currentWidget?.sessionContext?.session?.kernel?.status === 'idle'"

SLOW_COMPUTER = """
const timeout = AbortSignal.timeout.bind(AbortSignal);
AbortSignal.timeout = (ms) => {
  if (ms !== 2000) return timeout(ms);
  const expired = new AbortController();
  queueMicrotask(() => expired.abort());
  return expired.signal;
};
"""
"""As if no widget were loaded within the two seconds that anywidget allows."""


def run_cell(page: Page, number: int) -> None:
    page.evaluate(
        "number => { const app = window.jupyterapp; "
        "app.shell.currentWidget.content.activeCellIndex = number; "
        "void app.commands.execute('notebook:run-cell'); }",
        number,
    )


def save_screenshot(page: Page, name: str) -> None:
    """A screenshot, for whoever wants to look: LEARNETCD_PHOTOGRAPHS=FOLDER make lab-test."""
    if folder := os.environ.get("LEARNETCD_PHOTOGRAPHS"):
        page.screenshot(path=Path(folder) / f"{name}.png")


def test_notebook_steps_simulated_and_live_clusters(lab: str, page: Page):
    page.add_init_script(SLOW_COMPUTER)
    page.goto(lab)
    page.wait_for_function(IDLE)
    run_cell(page, 4)
    questions = page.locator(".predicts")
    questions.get_by_role("button", name="S2, follower").click()
    expect(questions.locator(".unsaved")).to_contain_text("Not saved")
    expect(questions.locator(".feedback.right")).to_be_visible()  # once the run has played
    save_screenshot(page, "prediction in a notebook")
    questions.get_by_role("button", name="Next question").click()
    expect(questions.locator(".question")).to_contain_text("2 of")

    run_cell(page, 0)
    stage = page.locator(".le-stage:not(.predicts)").first
    stage.get_by_role("button", name="Next", exact=True).click()
    expect(stage.get_by_role("button", name="S2, candidate, term 1")).to_be_visible()
    save_screenshot(page, "stage in a notebook")
    page.keyboard.press("ArrowLeft")  # the notebook does not take it for one of its own
    expect(stage.get_by_role("button", name="S2, follower, term 0")).to_be_visible()

    prompt = stage.get_by_role("textbox", name="etcdctl command")
    prompt.press_sequentially("add")  # in the notebook, these keys add and delete cells
    expect(prompt).to_have_value("add")
    expect(page.locator(".jp-Notebook .jp-Cell")).to_have_count(len(CELLS))

    stage.get_by_role("button", name="Details").click()
    cluster = page.locator(".learnetcd").first
    ring, announcement = cluster.locator(".pane-ring svg"), cluster.locator("[aria-live]")
    expect(ring).to_contain_text("no known leader")
    before = ring.inner_html()

    # A click is a step; the sentence of the step is said.
    cluster.get_by_role("button", name="step", exact=True).click()
    expect(announcement).to_contain_text("S2 starts an election for term 1")
    expect(ring).to_contain_text("candidate")
    assert ring.inner_html() != before
    save_screenshot(page, "stepped")

    # A key is one, too, and the notebook does not take it for one of its own.
    cluster.focus()
    for _ in range(2):
        page.keyboard.press("n")
    expect(announcement).to_contain_text("S2 becomes the leader of term 1")
    page.keyboard.press(",")
    expect(ring).to_contain_text("S2, candidate, term 1")

    # What a key asks for is typed, and the keyboard is where it has to be.
    cluster.focus()
    page.keyboard.press("2")
    expect(cluster.get_by_title("crash S2; its disk survives")).to_be_visible()
    page.keyboard.press("P")
    expect(cluster.locator("input")).to_be_focused()
    page.keyboard.type("x=1")
    page.keyboard.press("Enter")
    expect(cluster.locator(".pane-clients")).to_contain_text("put x=1 → S2")

    # What is typed in another cell moves the same picture.
    run_cell(page, 1)
    expect(ring).to_contain_text("leader")
    expect(page.locator(".jp-OutputArea").nth(1)).to_contain_text("leader: true at")
    page.locator(".jp-Cell").nth(0).scroll_into_view_if_needed()
    save_screenshot(page, "led")

    # Real members: a cell asks one of them, and waits until somebody steps.
    run_cell(page, 2)
    page.locator(".le-stage").nth(1).get_by_role("button", name="Details").click()
    live = page.locator(".learnetcd").nth(1)
    expect(live.locator(".notice")).to_contain_text("Real members at http://127.0.0.1:")
    run_cell(page, 3)
    clients_pane = live.locator(".pane-clients")
    expect(clients_pane).to_contain_text("it is queued at S1")
    save_screenshot(page, "is queued")
    response = page.locator(".jp-Cell").nth(3).locator(".jp-OutputArea-executeResult")
    for _ in range(40):
        if response.count():
            break
        step = live.locator(".pane-head .here").inner_text()
        live.get_by_role("button", name="step", exact=True).click()
        expect(live.locator(".pane-head .here")).not_to_have_text(step)
    expect(response).to_have_text(re.compile("201"))
    save_screenshot(page, "answered")

    # The same cell again: other members, at the same ports, for the first ones were ended.
    run_cell(page, 2)
    expect(page.locator(".jp-Cell").nth(2)).to_contain_text("[6]:")
    expect(page.locator(".le-stage").nth(1).get_by_role("alert")).to_contain_text("Real members")

    assert set(PAGE_ERRORS) <= {"[anywidget] Failed to initialize model."}
    assert external_requests() == []


PAGE = """<!doctype html><meta name="viewport" content="width=device-width"><style>{css}</style>
<body style="margin:0" data-theme="{theme}"><script type="module">
const shown = {shown};
const model = {{ get: () => shown, on() {{}}, off() {{}}, send(told) {{ window.told = told; }} }};
const {{ default: widget }} = await import(URL.createObjectURL(
  new Blob([{script}], {{ type: "text/javascript" }})));
widget.render({{ model, el: document.body }});
</script>"""


def test_a_widget_does_not_break_notebook_shortcuts(lab: str, page: Page, tmp_path: Path):
    notebook = "window.jupyterapp.shell.currentWidget"
    page.goto(lab)
    page.wait_for_function(IDLE)
    run_cell(page, 0)
    stage, inspector = page.locator(".le-stage"), page.locator(".learnetcd")
    stage.get_by_role("button", name="Next", exact=True).click()
    expect(stage.get_by_role("button", name="S2, candidate, term 1")).to_be_visible()
    page.keyboard.press("Control+s")
    page.wait_for_function(f"!{notebook}.context.model.dirty")
    assert "widget-view" in (tmp_path / "home" / "run.ipynb").read_text()

    # The notebook would edit the cell on Enter, cut it on `x`, and delete it on `dd`.
    stage.get_by_role("button", name="Details").click()
    inspector.get_by_role("button", name="step", exact=True).press("Enter")
    expect(inspector.locator(".pane-ring")).to_contain_text("candidate")
    inspector.press("P")
    expect(inspector.locator("input")).to_be_focused()
    page.keyboard.type("x=dd")
    expect(inspector.locator("input")).to_have_value("x=dd")
    page.evaluate(f"{notebook}.context.model.dirty = true")
    page.keyboard.press("Control+s")
    page.wait_for_function(f"!{notebook}.context.model.dirty")
    page.keyboard.press("Escape")
    page.get_by_role("button", name="Back to the picture").click()
    assert page.evaluate(f"{notebook}.content.widgets.length") == len(CELLS)

    stage.get_by_role("button", name="Next", exact=True).press("Shift+Enter")
    expect(page.locator(".jp-Cell").first).to_contain_text("[2]:")
    page.wait_for_function(f"{notebook}.content.activeCellIndex === 1")


@pytest.mark.parametrize(("width", "theme"), [(380, "light"), (380, "dark"), (1100, "dark")])
def test_widget_fits_any_width_and_reports_clicks_and_keys(page: Page, width: int, theme: str):
    cluster = Cluster(3, profile="paper", seed=7)
    cluster.run_until("leader")
    cluster.put(2, "x", "1")
    cluster.forward("change")
    cluster.cut("1|23")
    script = (ROOT / "learnetcd/widgets/cluster.js").read_text(encoding="utf-8")
    page.set_viewport_size({"width": width, "height": 1400})
    page.set_content(PAGE.format(
        css=style_sheet(), theme=theme,
        shown=json_for_script_tag(cluster.shown), script=json_for_script_tag(script),
    ))  # fmt: skip
    page.wait_for_selector(".learnetcd svg")
    save_screenshot(page, f"page {width} {theme}")
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    expect(page.locator(".learnetcd")).to_have_css("color-scheme", theme)

    page.locator("[data-target='entry 2 1']").first.click()
    assert page.evaluate("window.told") == {"target": "entry 2 1"}
    page.keyboard.press("PageDown")
    assert page.evaluate("window.told") == {"key": "PageDown"}

    # Tab goes from button to button, also in the pictures, and where it is can be seen.
    for name, role in (("[data-key='.']", "BUTTON"), (".entry", "button")):
        page.locator(name).first.focus()
        page.keyboard.press("Tab")
        focused = page.locator(":focus-visible")
        assert role in focused.evaluate("node => [node.tagName, node.getAttribute('role')]")
        assert focused.evaluate("node => getComputedStyle(node).outlineWidth") == "3px"

    page.locator(".entry").first.focus()
    page.keyboard.press("Enter")
    assert page.evaluate("window.told") == {"target": "entry 1 1"}
    assert PAGE_ERRORS == []
    cluster.close()


@pytest.fixture
def book_page(tmp_path: Path) -> str:
    """A page with one run, as the book has it: nothing but files."""
    write_pages(tmp_path, {"index.html": frames.collapsible_stepper("first-leader")})
    return (tmp_path / "index.html").as_uri()


@pytest.mark.parametrize("width", [390, 1280])
def test_widget_steps_through_a_recorded_run_without_a_kernel(
    page: Page, book_page: str, width: int
):
    page.set_viewport_size({"width": width, "height": 1400})
    page.goto(book_page)
    page.get_by_text("Step through first-leader here").click()
    for name in ("Next", "Next", "Back", "Back", "Details"):
        page.locator(".le-stage").get_by_role("button", name=name, exact=True).click()
    cluster = page.locator(".learnetcd")
    here, announcement = cluster.locator(".pane-head .here"), cluster.locator("[aria-live]")
    expect(here).to_have_text("step 0 of 25")

    cluster.get_by_role("button", name="step", exact=True).click()
    expect(announcement).to_contain_text("S2 starts an election for term 1")
    cluster.focus()
    for _ in range(2):
        page.keyboard.press("n")
    expect(announcement).to_contain_text("S2 becomes the leader of term 1")
    save_screenshot(page, f"book {width}")
    page.keyboard.press("End")
    expect(here).to_have_text("step 25")
    page.keyboard.press(".")
    expect(announcement).to_contain_text("This is a recorded run")
    page.keyboard.press(",")
    expect(here).not_to_have_text("step 25")
    expect(announcement).to_contain_text("Step 24 of 25, at")  # heard, for nothing new is told
    page.keyboard.press("Home")
    page.keyboard.press("]")
    page.keyboard.press("[")
    expect(here).to_have_text("step 0 of 25")
    cluster.locator(".pane-timeline [data-target^='step']").last.click()
    expect(here).not_to_have_text("step 0 of 25")
    page.keyboard.press("!")
    expect(cluster.locator(".pane-safety")).to_have_attribute("open", "")

    # It runs by itself; and what needs a kernel says what to type.
    page.keyboard.press("Home")
    page.keyboard.press("Space")
    expect(here).not_to_have_text("step 0 of 25")
    expect(cluster.locator(".running")).to_have_text("RUNNING")
    kill = cluster.get_by_role("button", name="crash", exact=True)
    expect(kill).to_be_disabled()
    kill.click(force=True)
    expect(announcement).to_contain_text("learnetcd tui --scene first-leader")
    expect(cluster.locator(".pane-ask")).to_be_visible()
    expect(cluster.locator(".running")).to_have_count(0)

    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert PAGE_ERRORS == []
    assert [url for url in REQUESTED_URLS if not url.startswith("file://")] == []


AccessibilityNode = tuple[str, str, str]  # role, name, description


def accessibility_nodes(page: Page) -> list[AccessibilityNode]:
    """What a screen reader is told, thing by thing, in its order."""
    tree = page.context.new_cdp_session(page).send("Accessibility.getFullAXTree")["nodes"]
    return [
        tuple(node.get(part, {}).get("value", "") for part in ("role", "name", "description"))
        for node in tree
        if not node["ignored"]
    ]


def tab_stops(page: Page, count: int) -> list[str]:
    """By which names one gets on with Tab."""
    stops = []
    for _ in range(count):
        page.keyboard.press("Tab")
        stops.append(page.evaluate("document.activeElement.ariaLabel"))
    return stops


def check_accessibility(nodes: list[AccessibilityNode]) -> None:
    roles = {role for role, _, _ in nodes}
    assert {"status", "button", "region", "list"} <= roles
    controls = ("button", "textbox", "DisclosureTriangle", "image", "region", "heading")
    assert [node for node in nodes if node[0] in controls and not node[1].strip()] == []
    pictures = {
        name: description
        for role, name, description in nodes
        if role in ("image", "group") and description
    }
    assert "S2, leader, term 1" in pictures["Members and messages"]
    assert "S1's log: " in pictures["Logs"]
    assert "S2 becomes the leader" in pictures["Timeline"]
    symbols = re.compile("[▸●◆◈█▪]|\\d@\\d")
    assert [description for description in pictures.values() if symbols.search(description)] == []


def test_notebook_widget_is_accessible_to_screen_readers(page: Page):
    cluster = Cluster(3, profile="paper", seed=7)
    cluster.run_until("leader")
    cluster.put(2, "x", "1")
    cluster.forward("change")
    script = (ROOT / "learnetcd/widgets/cluster.js").read_text(encoding="utf-8")
    page.set_content(PAGE.format(
        css=style_sheet(), theme="light",
        shown=json_for_script_tag(cluster.shown), script=json_for_script_tag(script),
    ))  # fmt: skip
    page.wait_for_selector(".learnetcd svg")
    nodes = accessibility_nodes(page)
    check_accessibility(nodes)
    assert ("button", "S2, leader, term 1", "") in nodes
    assert ("button", "entry 1 at S2: x=1, term 1, applied", "") in nodes
    assert ("button", "crash", "crash S1; its disk survives") in nodes
    page.locator(".learnetcd").focus()
    assert tab_stops(page, 4) == ["back", "step", "next change", "run"]
    cluster.close()


def test_book_widget_is_accessible_and_tab_skips_disabled_controls(page: Page, book_page: str):
    page.goto(book_page)
    page.get_by_text("Step through first-leader here").click()
    page.get_by_role("button", name="Details").click()
    page.locator(".learnetcd").focus()
    for _ in range(4):  # with the next one the leader dies
        page.keyboard.press("n")
    check_accessibility(accessibility_nodes(page))
    # Then the story, which is longer than its place, and what is folded.
    assert tab_stops(page, 6) == ["back", "step", "next change", "run", None, None]
    assert page.evaluate("document.activeElement.textContent") == "Disk"


def json_for_script_tag(value: object) -> str:
    return json.dumps(value).replace("</", "<\\/")
