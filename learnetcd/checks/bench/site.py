"""The website benchmark: how soon a student can see a cluster and interact with it.

    learnetcd bench site --site etcd-course       the folder that `learnetcd site` made

Chromium loads a scene's page from a loopback server. The page shows a recorded run first, and
starts Python at a click on Details. On the second visit, the files are already cached.

Left out: the network between a school's server and the student, which must carry the requests that
each row counts.
"""

import os
import shutil
import threading
import time
from argparse import Namespace
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import TYPE_CHECKING, BinaryIO

from learnetcd.checks.bench.figure import Figure, at_least, at_most, measure
from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.util.extras import install_command
from learnetcd.util.platforms import shell_command

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

SCENE = "scenes/first-leader.html"
LIVE_SELECTOR = "details.alive"
"""Selects a cluster that is live, backed by Python."""
TIMEOUT_S = 300
MAX_VISIBLE_S = 2
MAX_INTERACTIVE_S = 5.5
MAX_MB = 60
SLOWDOWN = 4
"""The frame rate is estimated for a device that is this many times slower than this machine."""
MIN_FRAME_RATE = 30
STEP_THROUGH = """async () => {
  const [next, picture] = [".next", ".picture"].map((part) => document.querySelector(part));
  let frames = 0;
  for (let beat = 0; beat < 14; beat++) {
    next.click();
    for (; picture.ariaBusy === "true"; frames++) await new Promise(requestAnimationFrame);
  }
  return frames;
}"""
"""JavaScript that clicks Next repeatedly, and counts the frames of the animations."""
OFFLINE_FLAGS = ("--disable-quic", "--disable-background-networking", "--disable-component-update")
"""Chromium flags that stop it from contacting anything but the site's server."""


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    site: Path = args.site
    if not (site / SCENE).is_file():
        raise UserError(
            f"{site} has no pages to measure. Build them with: learnetcd site {shell_command(site)}"
        )
    with chromium() as browser:
        print("Measuring; this takes about a minute.\n")
        return measure(
            [
                ("The folder", partial(measure_size, site)),
                ("A page", partial(measure_page, browser, site)),
                ("The player", partial(measure_stage, browser, site)),
            ]
        )


@contextmanager
def chromium() -> Iterator[Browser]:
    """Launch the local browser in headless mode."""
    try:
        from playwright.sync_api import sync_playwright  # needs the `dev` extra
    except ImportError:
        raise UserError(
            "This needs playwright, which drives a browser. Install it with: "
            f"{install_command('dev')}"
        ) from None
    program = shutil.which("chromium") or shutil.which("google-chrome")
    if program is None:
        raise UserError("Chromium was not found. Install it (on Debian: apt-get install chromium).")
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=program, args=OFFLINE_FLAGS)
        yield browser
        browser.close()


def measure_size(site: Path) -> Figure:
    """The size of the folder."""
    sizes = [path.stat().st_size for path in site.rglob("*") if path.is_file()]
    megabytes = sum(sizes) / 1e6
    return Figure(
        "Size of the folder",
        f"{megabytes:.1f} MB",
        f"{len(sizes)} files",
        missed_goal=at_most(megabytes, MAX_MB, "MB"),
    )


def measure_page(
    browser: Browser, site: Path, path: str = SCENE, visits: int = 2
) -> Iterator[Figure]:
    """Visit a page that has a cluster, starting with an empty browser cache."""
    with serve_folder(site) as (address, sent), browser.new_context() as student:
        student.set_default_timeout(1000 * TIMEOUT_S)
        for number in range(1, visits + 1):
            sent.clear()
            tab = student.new_page()
            began = time.monotonic()
            tab.goto(f"{address}/{path}", wait_until="commit")
            tab.locator(".le-stage .member").first.wait_for()
            yield page_visit_measurement(
                f"Visit {number}: the run is visible", began, sent, MAX_VISIBLE_S
            )
            start_python(tab)
            yield page_visit_measurement("... Python responds", began, sent, MAX_INTERACTIVE_S)
            tab.close()


def start_python(tab: Page) -> None:
    """Open the details of a page's stage, which need Python, and wait until it responds."""
    tab.get_by_role("button", name="Details").click()
    tab.locator(LIVE_SELECTOR).first.wait_for(timeout=1000 * TIMEOUT_S)


def measure_stage(browser: Browser, site: Path) -> Figure:
    """Animate a shared run of seven members."""
    tab = browser.new_page(viewport={"width": 1366, "height": 768})
    tab.set_default_timeout(1000 * TIMEOUT_S)
    with serve_folder(site) as (address, _):
        tab.goto(f"{address}/run.html#{build_busy_run().share_code()}@0")
        tab.locator(LIVE_SELECTOR).wait_for()
        result = measure_frame_rate(tab)
    tab.close()
    return result


def build_busy_run() -> Session:
    """An election and three writes in the largest cluster."""
    session = Session.open(members=7, seed=7)
    for command in ("elect S1", "put S1 x=1", "settle", "put S1 y=2", "put S1 z=3", "settle"):
        session.act(command)
    return session


def measure_frame_rate(tab: Page) -> Figure:
    """Step a page's stage through its run, and measure the main thread's CPU time per frame.

    Unlike the time between frames, this does not depend on the machine's other load.
    """
    devtools = tab.context.new_cdp_session(tab)
    devtools.send("Performance.enable", {"timeDomain": "threadTicks"})

    def cpu_ms() -> float:
        metrics = devtools.send("Performance.getMetrics")["metrics"]
        values = {metric["name"]: metric["value"] for metric in metrics}
        return 1000 * float(values["TaskDuration"])

    began = cpu_ms()
    frames = tab.evaluate(STEP_THROUGH)
    frame_ms = (cpu_ms() - began) / frames
    rate = 1000 / (SLOWDOWN * frame_ms)
    return Figure(
        f"Seven members, on a CPU {SLOWDOWN} times slower",
        f"{rate:.0f} frames/s",
        f"{frame_ms:.1f} ms of the main thread per frame, over {frames:,} frames",
        missed_goal=at_least(rate, MIN_FRAME_RATE, "frames/s"),
    )


def page_visit_measurement(name: str, began: float, sent: list[int], max_seconds: float) -> Figure:
    """The time since the beginning of a visit, and what the server has sent since then."""
    seconds = time.monotonic() - began
    megabytes = sum(sent) / 1e6
    return Figure(
        name,
        f"{seconds:.1f} s",
        f"{len(sent)} files, {megabytes:.1f} MB",
        missed_goal=at_most(seconds, max_seconds, "s"),
    )


@contextmanager
def serve_folder(site: Path) -> Iterator[tuple[str, list[int]]]:
    """Serve a folder on loopback. Yield its URL, and a list that gains each sent file's size."""
    sent: list[int] = []

    class CountingFileHandler(SimpleHTTPRequestHandler):
        def copyfile(self, source: BinaryIO, outputfile: BinaryIO) -> None:  # type: ignore[override]
            sent.append(os.fstat(source.fileno()).st_size)
            super().copyfile(source, outputfile)

        def log_message(self, *_: object) -> None:
            """Print nothing between the figures."""

    server = ThreadingHTTPServer(
        ("127.0.0.1", 0), partial(CountingFileHandler, directory=str(site))
    )
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield f"http://127.0.0.1:{server.server_port}", sent
    finally:
        server.shutdown()
        server.server_close()
