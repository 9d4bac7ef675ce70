"""The notebooks with the versions of `.ci/colab.txt`, for `tests/platforms/check colab`.

Colab's own front end cannot run here. Notebook 6 displays the same versions of the widgets.
"""

import json
import subprocess

import nbformat
import pytest
from nbclient import NotebookClient
from nbformat.v4 import new_code_cell
from playwright.sync_api import expect

from learnetcd.views.widgets.still import WIDGET_VIEW
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.layout import file_name
from tests.lab.conftest import free_port, notebook, stop
from tests.lab.jupyter_processes import isolated_environment, wait_until_responding
from tests.lab.test_lab import save_screenshot
from tests.support.paths import ROOT
from tests.support.waiting import TIMEOUT_S

PYTHON = ROOT / "build/colab/bin/python"
CHAPTER = chapter_by_number(3)
WIDGET_CALLS = ("lesson.scene(", "lesson.quiz(", "lesson.predict(", "lesson.open(")

CELLS = [
    'from learnetcd import Cluster\ncluster = Cluster(3)\ncluster.put("x", "1")\ncluster',
    'from learnetcd_lessons.jupyter.cells import Lesson\nLesson(3).quiz("split")',
]


@pytest.fixture
def kernel_name(tmp_path, monkeypatch):
    argv = [str(PYTHON), "-m", "ipykernel_launcher", "-f", "{connection_file}"]
    spec = tmp_path / "kernels/colab/kernel.json"
    spec.parent.mkdir(parents=True)
    spec.write_text(json.dumps({"argv": argv, "display_name": "Colab", "language": "python"}))
    monkeypatch.setenv("JUPYTER_PATH", str(tmp_path))
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path / "ipython"))
    return "colab"


def test_a_chapter_shows_its_widgets_and_saves_a_solution(kernel_name, tmp_path):
    folder.start(tmp_path / "raft", only=[])
    chapter = nbformat.read(ROOT / "notebooks" / file_name(CHAPTER), as_version=4)
    # Real members do not depend on the kernel's versions.
    chapter.cells = [cell for cell in chapter.cells if "lesson.terminal(" not in cell.source]
    chapter.cells.append(new_code_cell(CHAPTER.text("grant_vote/solution.py")))
    chapter.cells.append(new_code_cell('lesson.check("grant_vote", grant_vote)'))

    client = NotebookClient(chapter, kernel_name=kernel_name, startup_timeout=TIMEOUT_S)
    client.execute(cwd=tmp_path)

    for cell in chapter.cells:
        if cell.cell_type != "code":
            continue
        # An error in a display method does not fail the cell.
        assert [output for output in cell.outputs if output.output_type == "error"] == []
        if any(call in cell.source for call in WIDGET_CALLS):
            assert any(WIDGET_VIEW in output.get("data", {}) for output in cell.outputs), cell
    exercise = CHAPTER.id_of(CHAPTER.exercise("grant_vote"))
    assert Progress.read(tmp_path / "raft").for_exercise(exercise).done


@pytest.fixture
def notebook_6(tmp_path):
    """The address of a notebook with `CELLS`."""
    (tmp_path / "run.ipynb").write_text(json.dumps(notebook(CELLS)))
    port = free_port()
    command = [PYTHON, "-m", "notebook", "--no-browser", "--allow-root", "--ip=127.0.0.1"]
    command += [f"--port={port}", "--NotebookApp.token=let-me-in"]
    environment = isolated_environment(tmp_path)
    del environment["PYTHONPATH"]  # it leads to the newest versions
    server = subprocess.Popen(command, cwd=tmp_path, env=environment)
    try:
        wait_until_responding(f"http://127.0.0.1:{port}/api")
        yield f"http://127.0.0.1:{port}/notebooks/run.ipynb?token=let-me-in"
    finally:
        stop(server)


def test_notebook_6_shows_the_stage_and_a_quiz_in_their_own_styles(notebook_6, page):
    page.emulate_media(color_scheme="dark", reduced_motion="reduce")
    page.goto(notebook_6)
    page.wait_for_function("window.Jupyter?.notebook?.kernel?.widget_manager")
    page.wait_for_function("Jupyter.notebook.kernel.info_reply.status")
    page.evaluate("Jupyter.notebook.execute_all_cells()")

    page.locator(".quiz .options button").first.click()
    expect(page.locator(".quiz .feedback p")).not_to_be_empty()
    stage = page.locator(".le-stage").first
    expect(stage.locator(".committed .badge").first).to_have_css("fill", "rgb(26, 127, 55)")
    stage.press("$")
    page.keyboard.type("put y 2\n")
    expect(stage.get_by_role("log")).to_contain_text("OK")
    save_screenshot(page, "notebook 6")
    expect(page.locator(".le-still:visible")).to_have_count(0)
    expect(stage).to_have_css("color-scheme", "light")  # like the page
    expect(stage.get_by_role("log")).to_have_css("text-align", "left")
