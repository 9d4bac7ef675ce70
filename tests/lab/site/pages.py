"""What the site's tests share, and the excerpts that spare them from loading a whole chapter."""

import json
from pathlib import Path

from learnetcd_book import frames, listing_runs, notebook_lab
from learnetcd_book.chapter_page import transcript_name, work_area_block
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id
from learnetcd_lessons.content.transcripts import transcripts
from learnetcd_lessons.jupyter.layout import file_name
from learnetcd_lessons.jupyter.notebook import code_cell
from tests.lab import test_second_sitting as sitting
from tests.lab.conftest import REQUESTED_URLS, notebook
from tests.lab.pages import PAGE

PYTHON_MS = 120_000
"""Python's start takes some seconds, and more on a busy machine."""

SMALL_PHONE = {"width": 360, "height": 640}

INCIDENT, NODE_INCIDENT = "on-call-slow-writes", "on-call-kubeadm-restore"
CLUSTER_NOTEBOOK = file_name(chapter_by_number(1))
COURSE_NOTEBOOK = file_name(chapter_by_number(3))
TINY_NOTEBOOK = file_name(chapter_by_number(4))

GRANT_VOTE = "learnetcd.etcd.raft.rules:GRANT_VOTE"
GET_TEXT = "node => ace.edit(node).getValue()"
SET_TEXT = "(node, text) => { ace.edit(node).setValue(text) }"

UNTIL_STORED = """async ([text, longestMs]) => {
  const result = (asked) => new Promise((done) => (asked.onsuccess = () => done(asked.result)));
  const database = await result(indexedDB.open("/lessons"));
  const holdsText = ({ contents }) => new TextDecoder().decode(contents).includes(text);
  for (const end = Date.now() + longestMs; Date.now() < end; ) {
    const files = await result(database.transaction("FILE_DATA").objectStore("FILE_DATA").getAll());
    if (files.some(holdsText)) return true;
    await new Promise((done) => setTimeout(done, 50));
  }
  return false;
}"""
"""Waits until the browser has stored a file with this text, which it does in the background."""


def python_requests() -> list[str]:
    return [url for url in REQUESTED_URLS if "/python/" in url]


def add_excerpts(folder: Path) -> None:
    """Add pages that show one element of a chapter alone, with the site's scripts and runs."""
    work = work_area_block("3.3", exercise_by_id("3.3")[1])
    _, reads, *_ = transcripts(chapter_by_number(10))
    name = transcript_name(chapter_by_number(10), reads)
    transcript = f'<div class="transcript" data-name="{name}"><pre>{reads.text}</pre></div>'
    bodies = {
        "work.html": frames.collapsible_stepper("first-leader") + work,
        "scene.html": frames.stage_element("first-leader"),
        "two-scenes.html": frames.stage_element("first-leader")
        + '<div style="height: 400vh"></div>'
        + frames.stage_element("first-leader", has_poster=True),
        "exercise.html": work_area_block("3.2", exercise_by_id("3.2")[1]),
        "method.html": '<div data-exercise-id="3.6"><p class="admonition-title">A method</p></div>'
        + work_area_block("3.6", exercise_by_id("3.6")[1]),
        "listing.html": listing_runs.run_element(chapter_by_number(3), GRANT_VOTE),
        "transcript.html": transcript,
    }
    for page, body in bodies.items():
        (folder / page).write_text(PAGE.format(body=body), encoding="utf-8")


def shorten_notebooks(folder: Path) -> None:
    """Replace three of JupyterLite's notebooks with a few cells each."""
    cells = [
        "from learnetcd import Cluster\n\nCluster(3)",
        'from learnetcd.cli import main\n\nmain(["check", "swarm", "--seeds", "1"])',
    ]
    stored = notebook(cells)
    picture = '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"></svg>'
    stored["cells"].append(code_cell("", {"image/svg+xml": picture, "text/plain": "A picture"}))
    tiny_cells = [
        "from learnetcd_lessons.jupyter.cells import Lesson\n\n"
        'lesson = Lesson(3)\nlesson.play("split")',
        'mine = lesson.my_cluster()\nmine.put("x", "42")\nprint("x is", mine.get("x"))',
    ]
    notebooks = {
        TINY_NOTEBOOK: json.dumps(notebook(tiny_cells)),
        CLUSTER_NOTEBOOK: json.dumps(stored),
        COURSE_NOTEBOOK: sitting.chapter_text(),
    }
    notebook_lab.write_notebooks(folder / "lab" / "files", notebooks)
