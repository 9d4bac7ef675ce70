"""`learnetcd.TinyCluster` in JupyterLab, with a Raft that a cell defines."""

import json
import re

from playwright.sync_api import expect

from tests.lab.conftest import PAGE_ERRORS, jupyter_server, notebook
from tests.lab.test_lab import IDLE, run_cell, save_screenshot

CELLS = [
    """\
from learnetcd import TinyCluster
from learnetcd.tiny.raft import Raft

class Mine(Raft):
    def start_election(self):
        if self.term > 0:
            raise ValueError("one election is enough")
        super().start_election()""",
    "cluster = TinyCluster(raft=Mine)\ncluster.on(print)\ncluster",
    "cluster.put('x', '1')",
    "cluster['S1'].role, cluster['S1'].store",
]

PAUSE_IN_RACE = """async () => {
  const stage = document.querySelector(".le-stage");
  const frame = () => new Promise(requestAnimationFrame);
  while (!stage.classList.contains("racing")) await frame();
  const start = stage.innerText;
  while (stage.innerText === start) await frame();
  await frame();
  [...stage.querySelectorAll("button")].find((button) => button.innerText === "Pause").click();
}"""
"""It runs in the page, because the race would not wait for a test on a machine that stalls."""


def test_a_class_from_a_cell_is_stepped_and_broken_on_the_stage(page, tmp_path):
    (tmp_path / "home").mkdir()
    (tmp_path / "home" / "run.ipynb").write_text(json.dumps(notebook(CELLS)))
    cells = page.locator(".jp-Cell")
    stage = page.locator(".le-stage")
    details = stage.get_by_role("tabpanel")

    def press(name):
        stage.get_by_role("button", name=name, exact=True).click()

    def choose(member, action):
        stage.locator(f'[data-target="member {member}"]').first.click()
        save_screenshot(page, f"the menu with {action}")
        press(action)

    with jupyter_server(tmp_path) as url:
        page.goto(url)
        page.wait_for_function(IDLE)
        run_cell(page, 0)
        run_cell(page, 1)
        press("Next")
        expect(stage).to_contain_text("S1 times out")
        expect(stage).to_contain_text("your cell: start_election")
        expect(page.locator(".le-printed")).to_contain_text("S1 becomes candidate")
        stage.get_by_role("tab", name="Tasks").click()
        expect(details).to_contain_text("member's loop: waits in save_records › save")
        save_screenshot(page, "the tiny edition's first step")

        run_cell(page, 2)
        expect(stage).to_contain_text("S1 responds to put x=1")
        expect(cells.nth(2)).to_contain_text("S1 saves Entry(index=2")
        choose(1, "Crash S1")
        expect(stage).to_contain_text("S1 crashes")
        choose(2, "Time out now")
        expect(stage).to_contain_text("S2 stops at your cell, line 7")
        press("Code")
        expect(stage.locator(".decisive")).to_contain_text("raise ValueError")
        save_screenshot(page, "a mistake in a cell")

        press("Back")
        press("Back")
        page.keyboard.type("1i")
        expect(details).to_contain_text("member's loop: waits in run")
        choose(1, "Write")
        expect(stage).to_contain_text("You send put x=2")
        stage.focus()
        page.keyboard.press("e")
        expect(stage.locator(".decisive")).to_contain_text("wakes the loop")
        press("waits in submit()")
        expect(stage.locator(".decisive")).to_contain_text("await results.receive()")
        save_screenshot(page, "the line at which a handler waits")
        press("Next call (e)")
        expect(stage.locator(".task-outline")).to_contain_text("member's loop")
        press("Back")
        expect(stage.locator(".decisive")).to_contain_text("await results.receive()")
        stage.get_by_role("tab", name="Disk").click()
        expect(details).to_contain_text("Entry 2: term 1, x=1")
        save_screenshot(page, "the tiny edition's disks")
        for focused in (stage.get_by_role("button", name="Back", exact=True), stage):
            focused.focus()
            page.keyboard.type("px=1abmjt")  # a notebook would cut, add and convert cells
            expect(stage).to_contain_text("not available")
            expect(page.locator(".jp-CodeCell")).to_have_count(len(CELLS))
            expect(focused).to_be_focused()
        run_cell(page, 3)
        expect(cells.nth(3)).to_contain_text("('leader', {'x': '1'})")
    assert set(PAGE_ERRORS) <= {"[anywidget] Failed to initialize model."}


def test_the_buttons_are_in_view_below_the_only_cell_of_a_laptop(page, tmp_path):
    (tmp_path / "home").mkdir()
    cell = "import learnetcd; learnetcd.TinyCluster()"
    (tmp_path / "home" / "run.ipynb").write_text(json.dumps(notebook([cell])))
    page.set_viewport_size({"width": 1366, "height": 768})
    with jupyter_server(tmp_path) as url:
        page.goto(url)
        page.wait_for_function(IDLE)
        page.locator(".jp-Cell .cm-content").click()
        page.keyboard.press("Shift+Enter")
        expect(page.get_by_role("button", name="Next", exact=True)).to_be_in_viewport(ratio=1)


def test_a_paused_player_and_python_agree_about_the_time(page, tmp_path):
    (tmp_path / "home").mkdir()
    cells = [
        "from learnetcd import TinyCluster\n"
        "t = TinyCluster(); t.put('x', '1'); t.run(ms=200); t.leader.crash(); t",
        "print(f'{t.now_ms / 1000:.3f} s', [member.role for member in t])",
        "t['S3'].crash()",
    ]
    (tmp_path / "home" / "run.ipynb").write_text(json.dumps(notebook(cells)))
    stage = page.locator(".le-stage")
    page.emulate_media(reduced_motion="no-preference")
    with jupyter_server(tmp_path) as url:
        page.goto(url)
        page.wait_for_function(IDLE)
        run_cell(page, 0)
        stage.get_by_role("button", name="Play", exact=True).click()
        page.evaluate(PAUSE_IN_RACE)
        expect(stage).to_contain_class("racing")
        shown_time = re.search(r"\d\.\d{3} s", stage.inner_text())[0]
        run_cell(page, 1)
        output = page.locator(".jp-Cell").nth(1)
        expect(output).to_contain_text(f"{shown_time} ['down', 'follower', 'follower']")
        stage.get_by_role("button", name="Why?", exact=True).click()
        expect(stage.get_by_role("tabpanel")).to_be_visible()
        expect(stage).to_contain_class("racing")
        save_screenshot(page, "a paused race in the tiny edition")

        run_cell(page, 2)
        expect(stage).to_contain_text("S3 crashes")
        expect(stage).to_contain_text(shown_time)
        expect(stage).not_to_contain_text("candidate")
        save_screenshot(page, "a cell acts in a paused race")
