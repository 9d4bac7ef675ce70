"""Takes the pictures that shared links show, from the output of `learnetcd site`.

$ python -m tests.lab.link_previews FOLDER
"""

import shutil
import sys
from pathlib import Path

from playwright.sync_api import Page, sync_playwright

from learnetcd.checks.bench.site import serve_folder
from tests.lab.conftest import OFFLINE_BROWSER_FLAGS
from tests.lab.published import INCIDENT
from tests.support.paths import ROOT
from tests.support.waiting import TIMEOUT_S

PREVIEWS = ROOT / "book/learnetcd_book/theme/previews"
WIDTH, HEIGHT = 1200, 630


def photograph(page: Page, name: str) -> None:
    page.mouse.move(0, 0)
    page.screenshot(path=PREVIEWS / f"{name}.jpg", quality=75, animations="disabled")


def photograph_all(page: Page) -> None:
    page.goto("index.html")
    page.add_style_tag(content="footer, .act + .act, .progress { display: none !important }")
    page.add_style_tag(
        content=".scene { height: 540px !important } .picture { font-size: 21px !important }"
    )
    page.locator(".member.leader").wait_for()
    photograph(page, "index")

    page.goto("walk.html")
    page.locator(".code-line.decisive").first.wait_for()
    while not page.locator(".member.leader").count():
        page.locator(".le-stage").first.press("ArrowRight")
    page.add_style_tag(content=".le-stage { position: fixed !important; inset: 0; z-index: 99 }")
    photograph(page, "walk")

    page.goto("playground.html")
    page.locator(".cluster:not(:has(.loading)) .member.leader").wait_for()
    photograph(page, "playground")

    page.goto(f"scenes/{INCIDENT}.html")
    prompt = page.get_by_role("textbox", name="etcdctl command")
    for command, output in (("member list", "started"), ("endpoint health --cluster", "healthy")):
        prompt.fill(f"etcdctl {command}")
        prompt.press("Enter")
        page.locator(".printed:visible", has_text=output).first.wait_for()
    photograph(page, "on-call")


if __name__ == "__main__":
    with (
        serve_folder(Path(sys.argv[1])) as (site, _),
        sync_playwright() as playwright,
        playwright.chromium.launch(
            executable_path=shutil.which("chromium"), args=OFFLINE_BROWSER_FLAGS
        ) as browser,
    ):
        size = {"width": WIDTH, "height": HEIGHT}
        tab = browser.new_page(base_url=site, viewport=size, reduced_motion="reduce")
        tab.set_default_timeout(1000 * TIMEOUT_S)
        photograph_all(tab)
