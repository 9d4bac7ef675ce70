"""`learnetcd.Cluster` in JupyterLab: cells move its stage, and the stage moves the cluster."""

import json

from playwright.sync_api import expect

from tests.lab.conftest import PAGE_ERRORS, jupyter_server, notebook
from tests.lab.test_lab import IDLE, run_cell, save_screenshot

CELLS = [
    "from learnetcd import Cluster, events\ncluster, seen = Cluster(3, seed=7), []\ncluster",
    "@cluster.on(events.ElectionStarted)\n"
    "def report(event):\n    seen.append(event)\n    print('hook:', event.member)",
    "len(seen), cluster['S2'].role",
    "cluster.put('x', '1')\ncluster.leader.crash()",
    "cluster.on(lambda event: 1 / 0, once=True)",
    "from learnetcd import LiveCluster\nlive = LiveCluster(1, autorun=False)\n"
    "live.on(events.HttpRequestReceived, print)\nlive",
    "from urllib.request import urlopen\n"
    "urlopen(live.urls[0] + '/v3/kv/put', b'{\"key\": \"eA==\"}').status",
]


def test_the_stage_and_the_cluster_stay_in_step(page, tmp_path):
    (tmp_path / "home").mkdir()
    (tmp_path / "home" / "run.ipynb").write_text(json.dumps(notebook(CELLS)))
    cells, stage = page.locator(".jp-Cell"), page.locator(".le-stage")
    printed = page.locator(".le-printed")
    next_button = stage.get_by_role("button", name="Next", exact=True)
    with jupyter_server(tmp_path) as url:
        page.goto(url)
        page.wait_for_function(IDLE)
        for count, number in enumerate([0, 1, 1], start=1):  # the second hook replaces the first
            run_cell(page, number)
            expect(cells.nth(number)).to_contain_text(f"[{count}]:")
        next_button.click()
        expect(printed.first).to_contain_text("hook: S2")
        run_cell(page, 2)
        expect(cells.nth(2)).to_contain_text("(1, 'candidate')")
        save_screenshot(page, "a hook on the stage")

        run_cell(page, 3)
        expect(stage).to_contain_text("S2 crashes")
        run_cell(page, 4)
        expect(cells.nth(4)).to_contain_text("[6]:")
        next_button.click()
        expect(stage).to_contain_text("ZeroDivisionError")
        save_screenshot(page, "a failed hook on the stage")

        run_cell(page, 5)
        run_cell(page, 6)  # waits until the stage steps the real member
        expect(stage.nth(1)).to_contain_text("put x")
        next_button.nth(1).click()
        expect(printed.nth(1)).to_contain_text("POST /v3/kv/put")
    assert set(PAGE_ERRORS) <= {"[anywidget] Failed to initialize model."}
