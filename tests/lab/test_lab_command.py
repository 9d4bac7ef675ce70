"""`learnetcd lab` opens "etcd in one hour" in a real JupyterLab."""

import os
import signal
import subprocess
import sys
from pathlib import Path

from playwright.sync_api import Page, expect

from learnetcd_lessons.content.unnumbered import HOUR
from tests.lab.conftest import free_port
from tests.lab.jupyter_processes import isolated_environment, wait_until_responding
from tests.support.waiting import TIMEOUT_S, wait_until


def test_the_first_page_is_the_tour(tmp_path: Path, page: Page):
    port = free_port()
    command = ["lab", str(tmp_path / "raft"), "--no-browser", "--port", str(port)]
    server = subprocess.Popen(
        [sys.executable, "-m", "learnetcd", *command],
        env=isolated_environment(tmp_path) | {"JUPYTER_TOKEN": "let-me-in"},
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
    )
    try:
        wait_until_responding(f"http://127.0.0.1:{port}/api", 5 * TIMEOUT_S)
        page.set_viewport_size({"width": 1280, "height": 720})
        page.goto(f"http://127.0.0.1:{port}/?token=let-me-in")
        heading = page.locator(".jp-Notebook h1").first
        expect(heading).to_contain_text(HOUR.title, timeout=TIMEOUT_S * 1000)
        picture = page.locator(".jp-OutputArea .jp-RenderedSVG img").first
        expect(picture).to_be_attached()  # Jupyter shows it only if it trusts the notebook
        page.wait_for_function("image => image.naturalWidth > 0", arg=picture.element_handle())
        assert picture.evaluate("image => image.width <= image.parentElement.clientWidth")
        written_in_background = "raft/03_*/*.ipynb"
        wait_until(lambda: any(tmp_path.glob(written_in_background)), timeout_s=5 * TIMEOUT_S)
    finally:
        os.killpg(server.pid, signal.SIGKILL)  # with the process that writes the notebooks
        server.wait()
