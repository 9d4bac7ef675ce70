"""What a class does, as tests that run on every platform. They need only `lab` and pytest.

    python -m pytest --noconftest tests/platforms/portable.py

`check wine` runs them under Wine, and `test_without_unix.py` runs most of them in CI.
"""

import asyncio
import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from http.client import HTTPConnection
from urllib.parse import urlsplit

import psutil
import pytest
from jupyter_client.manager import start_new_kernel

from learnetcd import UserError
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.cli import main
from learnetcd.student_code.subprocess_run import run_isolated
from learnetcd.student_code.trial import load_after_trial
from learnetcd_lectures.parts import Question
from learnetcd_lectures.room import Room
from learnetcd_lectures.room_server import serve_room
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id
from learnetcd_lessons.grading import folder, grader_process
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.notebook_file import NotebookFile
from learnetcd_tui import main as tui
from tests.support.waiting import TIMEOUT_S, eventually, wait_until

GRANT_VOTE = "3.3"
ENDLESS = "while True:\n    pass\n"


@pytest.fixture(autouse=True)
def work(tmp_path, monkeypatch):
    """A lessons folder with a space and an accent in its name, as the working directory."""
    path = tmp_path / "Zoé's raft"
    folder.start(path, only=[])
    monkeypatch.chdir(path)
    monkeypatch.setattr(grader_process, "TIMEOUT_S", TIMEOUT_S)
    for name in ("XDG_STATE_HOME", "WIN_PD_OVERRIDE_LOCAL_APPDATA", "JUPYTER_DATA_DIR"):
        monkeypatch.setenv(name, str(path / "state"))
    return path


def save_like_notepad(work, code):
    path = folder.path_of(work, GRANT_VOTE)
    folder.write(path, code.replace("\n", "\r\n").encode("utf-8-sig"))
    return path


def test_the_tui_plays_the_readmes_keys(monkeypatch):
    async def play(app):
        def screen():
            return "\n".join(strip.text for strip in app.screen._compositor.render_strips())

        async def press(keys, expected):
            await pilot.press(*keys.split())
            await eventually(lambda: expected in screen(), screen)

        async with app.run_test(size=(120, 40)) as pilot:
            await press("right", "times out")
            await press("right right", "leader")
            await press("left right . space space right right right", "→")
            await press("? ?", "def ")
            await press("escape P enter right right right right", "x=1")
            await press("$ g e t space x enter", "get x")
            await press("escape K", "crash")
            await press("/", "Actions")
            await press("escape I I s", "election")
        return app.return_code or 0

    monkeypatch.setattr(tui, "has_screen", lambda: True)
    monkeypatch.setattr(tui, "run_application", lambda app, release: asyncio.run(play(app)))
    assert main(["tui", "--full", "--no-animation"]) == 0  # Wine cannot run trio


@pytest.mark.filterwarnings("ignore:Proactor event loop")  # from Jupyter's client on Windows
@pytest.mark.parametrize("number", range(1, 10))
def test_the_cells_of_a_chapter_run_in_a_kernel(work, number):
    chapter = chapter_by_number(number)
    folder.start(work, only=[chapter])
    notebook = NotebookFile(work, chapter)
    notebook.create()
    errors = []

    def collect_error(message):
        if message["msg_type"] == "error":
            errors.extend(message["content"]["traceback"])

    manager, kernel = start_new_kernel(startup_timeout=TIMEOUT_S, cwd=notebook.path.parent)
    try:
        for cell in json.loads(notebook.path.read_bytes())["cells"]:
            if cell["cell_type"] == "code":
                code = "".join(cell["source"])
                # `mine` is a `TinyCluster`, which needs trio, and trio cannot run under Wine 8.
                if "WINEPREFIX" in os.environ and code.startswith(("mine = ", "mine.")):
                    continue
                kernel.execute_interactive(code, timeout=TIMEOUT_S, output_hook=collect_error)
                assert not errors, "\n".join([code, *errors])
    finally:
        kernel.stop_channels()
        manager.shutdown_kernel(now=True)


def test_a_right_solution_passes(work, capsys):
    chapter, _ = exercise_by_id(GRANT_VOTE)
    solution = chapter.text("grant_vote/solution.py")
    path = save_like_notepad(work, f"{solution}\nprint('S1 → Zoé')\n")
    assert main(["lesson", "check", GRANT_VOTE]) == 0
    assert "S1 → Zoé\n" in capsys.readouterr().out
    assert Progress.read(work).for_exercise(GRANT_VOTE).done
    assert "grant_vote" in load_after_trial(path, TIMEOUT_S).functions


def test_an_endless_solution_is_stopped(work, monkeypatch):
    monkeypatch.setattr(grader_process, "CPU_LIMIT_S", 2)
    # The loop is in no file, so it is not counted, and only the limit on CPU time remains.
    save_like_notepad(work, f"exec({ENDLESS!r})")
    assert "infinite loop" in grade(work, GRANT_VOTE).sentence


def test_a_trial_names_the_line_that_blocks(work):
    expire = "faulthandler.dump_traceback_later(0.1, exit=True)"  # shortens the trial's limit
    path = save_like_notepad(work, f"import faulthandler, time\n{expire}; time.sleep(1000)\n")
    with pytest.raises(UserError, match="line 2 of"):
        load_after_trial(path, TIMEOUT_S)


def test_the_raft_lab_interrupts_an_endless_loop(work):
    with pytest.raises(UserError, match="this loop never ends"):
        Program.load(save_like_notepad(work, ENDLESS))


def test_a_check_leaves_no_process_behind():
    program = """
import subprocess, sys
from learnetcd.student_code.subprocess_run import exit_immediately
print(subprocess.Popen([sys.executable, "-c", "import time; time.sleep(1000)"]).pid)
exit_immediately()
"""
    pid = int(run_isolated([sys.executable, "-c", program], TIMEOUT_S).printed)
    with suppress(psutil.NoSuchProcess):
        wait_until(lambda: psutil.Process(pid).status() == psutil.STATUS_ZOMBIE)


def test_concurrent_updates_of_the_progress_are_all_kept(work):
    def add_try(_):
        progress = Progress(work)
        with progress.updating():
            progress.for_exercise(GRANT_VOTE).tries += 1

    with ThreadPoolExecutor(4) as threads:
        list(threads.map(add_try, range(40)))
    assert Progress.read(work).for_exercise(GRANT_VOTE).tries == 40


def test_redirected_output_is_utf_8():
    command = [sys.executable, "-m", "learnetcd", "simulate", "split", "--narrate"]
    assert "§".encode() in subprocess.check_output(command, timeout=TIMEOUT_S)


def test_a_room_counts_the_votes_of_open_connections():
    room = Room()
    room.ask(Question("Who leads?", ("S1", "S2")))
    with serve_room(room, port=0) as address, ExitStack() as phones:
        for student in range(20):
            phone = HTTPConnection(urlsplit(address).netloc, timeout=TIMEOUT_S)
            phones.enter_context(closing(phone))
            cookie = {"Cookie": f"learnetcd-room={student:022}"}
            phone.request("PUT", f"/votes/{room.number}", "1", cookie)
            assert phone.getresponse().status == 204
        assert list(room.counts()) == [0, 20]
