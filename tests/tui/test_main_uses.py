"""The README's commands start as real programs, and show what it promises."""

import json
import os
import signal
import subprocess
import sys
from urllib.request import Request

from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.jupyter.layout import file_name
from tests.lab.jupyter_processes import isolated_environment, wait_until_responding
from tests.support.openers import OPENER
from tests.support.processes import free_port_range
from tests.support.waiting import TIMEOUT_S
from tests.tui.test_input_bytes import assert_quits_normally, start

__all__ = ["start"]

RIGHT = b"\x1b[C"
PAGE_DOWN = b"\x1b[6~"


def test_the_tui_starts_an_election(start):
    tui = start("tui")
    tui.wait_for(b"Tour")
    os.write(tui.master_fd, RIGHT)
    tui.wait_for(b"times out")
    assert_quits_normally(tui)


def test_the_recorded_kubectl_leads_to_the_stores_code(start):
    tui = start("tui --scenario kubectl")
    tui.wait_for(b"resourceVersion")
    os.write(tui.master_fd, b"e")
    tui.wait_for(b"v3/store.py")
    assert_quits_normally(tui)


def test_the_election_lecture_shows_its_cluster(start):
    lecture = start("class election --terminal")
    lecture.wait_for(b"projector page")
    os.write(lecture.master_fd, PAGE_DOWN * 2)  # past the title card
    lecture.wait_for(b"follower")
    assert_quits_normally(lecture)


def test_jupyterlab_serves_chapter_1(tmp_path):
    port = free_port_range(1)
    chapter = chapter_by_number(1)
    server = subprocess.Popen(
        [sys.executable, "-m", "learnetcd", "lab", "--no-browser", f"--port={port}"],
        cwd=tmp_path,
        env=isolated_environment(tmp_path) | {"JUPYTER_TOKEN": "let-me-in"},
        start_new_session=True,
    )
    try:
        api = f"http://127.0.0.1:{port}/api"
        wait_until_responding(api)
        request = Request(f"{api}/contents/{chapter.slug}/{file_name(chapter)}?token=let-me-in")
        with OPENER.open(request, timeout=TIMEOUT_S) as response:
            assert chapter.title in json.load(response)["content"]["cells"][0]["source"]
    finally:
        os.killpg(server.pid, signal.SIGKILL)  # with the process that writes the notebooks
        server.wait()
