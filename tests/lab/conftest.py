"""A real JupyterLab, and a real browser in front of it."""

import json
import shutil
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect, sync_playwright

from learnetcd_book.workspace import build_version
from tests.lab.jupyter_processes import isolated_environment, wait_until_responding
from tests.lab.published import FOLDER
from tests.support.paths import ROOT
from tests.support.processes import free_port_range
from tests.support.waiting import TIMEOUT_S

expect.set_options(timeout=1000 * TIMEOUT_S)

BROWSERS = ("chromium-headless-shell", "chromium", "google-chrome")
"""The first has no address bar, on which the others spend seconds for each new page."""
CHROMIUM = next(filter(None, map(shutil.which, BROWSERS)), None)
OFFLINE_BROWSER_FLAGS = (
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
)
"""So that the browser asks nobody but us."""

FRONT_ENDS = {"jupyterlab": ("LabApp", "lab/tree"), "notebook": ("JupyterNotebookApp", "notebooks")}
"""By module: the class that its options configure, and the path of its notebooks."""

CELLS = (
    'from learnetcd import Cluster, LiveCluster\nc = Cluster(3, profile="paper", seed=7)\nc',
    "c.run_until(lambda: c.leader)",
    "live = LiveCluster(3, folder=FOLDER, seed=1, autorun=False)\nlive",
    "import urllib.request\n"
    'urllib.request.urlopen(live.urls[0] + "/v2/keys/msg", b"value=hello").status',
    'from learnetcd_lessons.jupyter.cells import Lesson\nLesson(3).predict("next_leader")',
)


@pytest.fixture(autouse=True)
def votes_take_no_time(monkeypatch: pytest.MonkeyPatch) -> None:
    """Tests press keys faster than any lecturer."""
    monkeypatch.setattr("learnetcd_lectures.lecturer.presenter.MIN_VOTE_S", 0)


@pytest.fixture(scope="session")
def browser():
    """Debian's own."""
    assert CHROMIUM, "this needs a browser: apt-get install chromium"
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=OFFLINE_BROWSER_FLAGS)
        yield browser
        browser.close()


@pytest.fixture(scope="session")
def published() -> Path:
    """The folder of the real site. No test writes to it, because CI may publish it afterward."""
    version = FOLDER / "_static" / "version.txt"
    assert version.is_file(), "the site is missing: run `make site`"
    assert version.read_text() == build_version(), "the site is out of date: run `make site`"
    return FOLDER


@pytest.fixture
def lab(tmp_path: Path):
    """A server with one notebook; the address of the notebook."""
    from tests.stepping.session.live import choose_ports

    choose_ports(tmp_path / "members", 3)
    cells = [cell.replace("FOLDER", repr(str(tmp_path / "members"))) for cell in CELLS]
    (tmp_path / "home").mkdir()
    (tmp_path / "home" / "run.ipynb").write_text(json.dumps(notebook(cells)))
    with jupyter_server(tmp_path) as url:
        yield url


@contextmanager
def jupyter_server(tmp_path: Path, app: str = "jupyterlab"):
    """Serve `home` with JupyterLab or Notebook 7; the address of `run.ipynb` in it."""
    # Otherwise a notification about Jupyter's news covers the buttons in the bottom right corner.
    settings = tmp_path / "settings" / "@jupyterlab" / "apputils-extension"
    settings.mkdir(parents=True, exist_ok=True)
    quiet = {"fetchNews": "false", "checkForUpdates": False}
    (settings / "notification.jupyterlab-settings").write_text(json.dumps(quiet))
    port = free_port()
    command = [sys.executable, "-m", app, "--no-browser", "--allow-root"]
    command += ["--ip=127.0.0.1", f"--port={port}", "--IdentityProvider.token=let-me-in"]
    command += ["--LanguageServerManager.autodetect=False"]  # the search runs npm
    name, path = FRONT_ENDS[app]
    command += [f"--{name}.expose_app_in_browser=True", f"--ServerApp.root_dir={tmp_path / 'home'}"]
    server = subprocess.Popen(
        command,
        env=isolated_environment(tmp_path),
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
    )
    try:
        wait_until_responding(f"http://127.0.0.1:{port}/api")
        yield f"http://127.0.0.1:{port}/{path}/run.ipynb?token=let-me-in"
    finally:
        stop(server)


def stop(server: subprocess.Popen) -> None:
    """End a server. JupyterLab can hang in its shutdown if a kernel is still starting."""
    server.terminate()
    try:
        server.wait(TIMEOUT_S)
    except subprocess.TimeoutExpired:
        server.kill()
        server.wait()


def axe_script() -> Path:
    """The accessibility checker, which is installed on first use."""
    script = ROOT / "node_modules" / "axe-core" / "axe.min.js"
    if not script.is_file():
        subprocess.run(["npm", "ci", "--no-audit", "--no-fund"], cwd=ROOT, check=True)
    return script


def free_port() -> int:
    """A port that the system does not give to another socket before its server has started."""
    return free_port_range(1)


def notebook(cells: list[str]) -> dict[str, object]:
    return {
        "cells": [
            {
                "cell_type": "code",
                "id": f"cell-{number}",
                "metadata": {},
                "execution_count": None,
                "outputs": [],
                "source": source,
            }
            for number, source in enumerate(cells)
        ],
        "metadata": {
            "kernelspec": {"name": "python3", "display_name": "Python", "language": "python"},
            "language_info": {"name": "python"},
        },
        "nbformat": 4,
        "nbformat_minor": 5,
    }


@pytest.fixture
def page(browser: Browser):
    """A page that tells whom it asked, and what went wrong."""
    page = browser.new_page(viewport={"width": 1360, "height": 1000})
    page.set_default_timeout(1000 * TIMEOUT_S)
    record_requests_and_errors(page)
    yield page
    page.close()


REQUESTED_URLS: list[str] = []
PAGE_ERRORS: list[str] = []


def record_requests_and_errors(page: Page) -> None:
    REQUESTED_URLS.clear()
    PAGE_ERRORS.clear()
    page.on("request", lambda request: REQUESTED_URLS.append(request.url))
    page.on("pageerror", lambda error: PAGE_ERRORS.append(str(error)))


def external_requests() -> list[str]:
    """Whoever was asked and is not on this machine."""
    local_prefixes = ("http://127.0.0.1:", "ws://127.0.0.1:", "data:", "blob:", "about:")
    return [url for url in REQUESTED_URLS if not url.startswith(local_prefixes)]
