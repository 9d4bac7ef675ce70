"""Every edition shows the results of the code cells, with or without the plotting packages."""

import json
import re
import sys
from html import escape

import graphviz
import pytest

from learnetcd.util import platforms
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd_book.notebook_lab import browser_cell, join_lines
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.lesson import Cell
from learnetcd_lessons.content.unnumbered import FINALE, PAGES, tutorial_after
from learnetcd_lessons.jupyter import notebook, plots
from learnetcd_lessons.jupyter.cell_output import CellOutput
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.jupyter.dot_program import provide_dot
from learnetcd_lessons.jupyter.plot_output import Plot
from learnetcd_lessons.jupyter.plot_slider import slider
from learnetcd_lessons.terminal import messages, output
from learnetcd_lessons.terminal.cell_runner import run_cells
from learnetcd_lessons.terminal.recorded_blocks import RECORDED

REPLICATION = chapter_by_number(5)


def test_every_plot_has_a_threshold_and_its_finding_as_alt_text():
    numbers = []
    for chapter in chapters():
        for cell, result in output.stored_outputs(chapter).items():
            if cell.imports("matplotlib"):
                numbers.append(chapter.number)
                assert "plots.threshold(" in cell.code
                assert re.fullmatch(r"\w.+\. A plot of \w.+ against \w.+\.", result.text)
                (stored,) = notebook.written_cell(cell, result)["outputs"]
                assert f'alt="{escape(result.text)}"' in "".join(stored["data"]["text/html"])
    assert numbers == [3, 5, 16]


def first_script(number):
    results = output.stored_outputs(chapter_by_number(number)).values()
    return json.loads(next(result.script for result in results if result.script))


def test_the_cell_about_members_and_logs_opens_on_them():
    assert first_script(9)["picture"] == "raft"


def test_the_late_watcher_has_a_card_of_its_own_and_a_bar_from_its_start():
    board = first_script(11)["poster"]["beat"]["board"]
    early, late = (row["card"] for row in board["rows"] if row["id"].startswith("watcher"))
    assert "--rev=3" in str(late)
    assert "--rev" not in str(early)
    bar = next(line for line in board["lines"] if line["row"] == "watcher 1")
    assert board["columns"][bar["first"]] == "3"


def test_a_verdict_shows_names_as_code_and_everything_else_as_text():
    page = CellOutput("`<b>` is in `my_etcd/`.\nOne ` here,\nand ` here.")._repr_mimebundle_()
    expected = "<code>&lt;b&gt;</code> is in <code>my_etcd/</code>.\nOne ` here,\nand ` here."
    assert expected in page["text/html"]


def test_a_plain_matplotlib_cell_is_drawn_too():
    cell = Cell("import matplotlib.pyplot as plt\nplt.xlabel('a')\nplt.ylabel('b')\nplt.show()")
    assert run_cells([cell])[cell].text == "A plot of b against a."


@pytest.mark.parametrize(("hits", "interval"), [(0, (0, 27.75)), (5, (23.66, 76.34))])
def test_the_confidence_interval_is_wilsons(hits, interval):
    trials = [number < hits for number in range(10)]
    assert plots.confidence_interval(trials) == pytest.approx(interval, abs=0.01)


def test_a_slider_redraws_its_plot_and_its_still():
    def draw(size):
        return Plot(Figure("<svg/>", f"{size} members"))

    widget = slider(draw, "size", [3, 5], start=3).widget
    widget.slider.value = 5
    assert 'alt="5 members"' in widget.children[1].value
    assert 'alt="5 members"' in widget.still()[1]


def test_stored_outputs_are_ignored_once_a_cell_changes(monkeypatch):
    assert output.stored_outputs(REPLICATION)
    cells = [Cell("print(1)"), *output.code_cells(REPLICATION)[1:]]
    monkeypatch.setattr(output, "code_cells", lambda chapter: cells)
    assert output.stored_outputs(REPLICATION) == {}


def test_without_matplotlib_only_the_plot_is_missing(monkeypatch):
    monkeypatch.setitem(sys.modules, "matplotlib.pyplot", None)
    cells = [Cell("x = 1"), Cell("import matplotlib.pyplot as plt"), Cell("x")]
    assert list(run_cells(cells)) == [cell for cell in cells if not cell.is_plot] != cells


def test_the_terminal_shows_the_numbers_without_the_plotting_code():
    text = messages.chapter_text(REPLICATION, None)
    assert re.search(r"\{0: \d+, 1: \d+", text)
    assert "Slow followers matter only" in text
    assert "matplotlib" not in text


def test_a_browser_gets_the_stored_plot_instead_of_a_cell_that_would_fail():
    *_, computing, plotting, _, _ = [
        browser_cell(join_lines(cell) | {"id": "cell"})
        for part in output.code_cells(REPLICATION)
        for cell in notebook.part_cells(REPLICATION, part)
    ]
    assert (computing["cell_type"], plotting["cell_type"]) == ("code", "markdown")
    assert '<img src="data:image/svg+xml' in plotting["source"]


def test_without_unix_a_notebook_shows_what_real_members_did(monkeypatch):
    monkeypatch.setattr(platforms, "IS_UNIX", False)
    tutorial = tutorial_after(8).subfolder()
    parts = [part for part in tutorial.body() if isinstance(part, Cell)]
    cells = [cell for part in parts for cell in notebook.part_cells(tutorial, part)]
    *simulated, real, _, stepped = cells
    assert {cell["cell_type"] for cell in [*simulated, stepped]} == {"code"}
    assert real["cell_type"] == "markdown"
    assert "m3 returns red" in "".join(real["source"])


@pytest.mark.parametrize("name", ["member", "faults"])
def test_a_recorded_run_is_never_a_verdict_on_the_readers_code(name):
    printed = [each.text for each in output.outputs(PAGES[name].subfolder()).values()]
    assert not any("until you solve" in text or "none of your" in text for text in printed)
    verdicts = [text for text in printed if re.search("Passed|Failed|your etcd|m3 returns", text)]
    assert verdicts
    assert all(text.startswith(RECORDED) for text in verdicts)


def test_without_kubernetes_its_cells_show_a_recording_and_say_so(monkeypatch):
    monkeypatch.setenv("PATH", "")
    cells = [c for c in output.code_cells(FINALE.subfolder()) if ".kubernetes(" in c.code]
    failover, bug = (each.text for each in run_cells(cells, lesson=Lesson(20)).values())
    assert failover.startswith(RECORDED)
    assert failover.count("Pending") == 3
    assert bug.startswith(RECORDED)
    assert bug.count("configmap/owner created") == 2


def test_a_graph_displays_without_the_dot_program(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    graph = graphviz.Source("digraph { raft -> wal }")
    with pytest.raises(graphviz.ExecutableNotFound):
        graph._repr_mimebundle_()
    provide_dot()
    assert ">wal</text>" in graph._repr_mimebundle_()["image/svg+xml"]
