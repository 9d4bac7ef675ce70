"""The tutorials print what is stored, end with the tiny edition's code, and their answers work."""

import ast
import json
import re
import subprocess
from functools import cache
from importlib import import_module
from pathlib import Path
from textwrap import dedent, indent
from unittest.mock import patch

import pytest

from learnetcd.cli import main
from learnetcd.util import platforms
from learnetcd_book import notebook_lab
from learnetcd_lessons.content.definitions import source_text
from learnetcd_lessons.content.lesson import Cell, Prose
from learnetcd_lessons.content.unnumbered import PAGES, TUTORIALS
from learnetcd_lessons.grading import my_etcd
from learnetcd_lessons.jupyter import notebook
from learnetcd_lessons.terminal.cell_runner import run_cell
from learnetcd_lessons.terminal.output import code_cells, stored_outputs
from learnetcd_lessons.terminal.own_commands import print_commands
from tests.lessons.repeatable_outputs import VARIES
from tests.support.paths import ROOT

EVERY_TUTORIAL = pytest.mark.parametrize("name", [page.name for page in TUTORIALS])
LEFT_OUT = {"send_to_peer", "post", "handle_peer", "Store.snapshot", "Store.restore"}
"""What the tutorials use without showing it."""
WHOLE_MEMBER = {"Wal.write_without_sync"}
"""What the core has only for `etcd.py`."""
ELSEWHERE = {"Wal.recover", "Member.run"}
"""What the student writes."""


def cells_of(name):
    return code_cells(PAGES[name].subfolder())


@pytest.fixture(scope="module")
def run():
    """Return a function that gives the one run of a tutorial: its variables and its outputs."""

    @cache
    def run_tutorial(name):
        names = {}
        return names, {cell: run_cell(cell, names).text for cell in cells_of(name)}

    return run_tutorial


def functions(source):
    """Yield the name and the syntax of each function and method, without its decorators."""
    for node in ast.parse(source).body:
        owner, members = (node.name, node.body) if isinstance(node, ast.ClassDef) else ("", [node])
        for member in members:
            if isinstance(member, ast.FunctionDef | ast.AsyncFunctionDef):
                classes = [decorator.args[0].id for decorator in member.decorator_list]
                member.decorator_list = []
                if docstring := ast.get_docstring(member):  # a cell indents it less
                    member.body[0].value.value = docstring
                yield ".".join(filter(None, [owner, *classes, member.name])), ast.dump(member)


def test_the_last_version_of_each_function_is_the_tiny_editions():
    written = {}
    for page in TUTORIALS:
        for cell in cells_of(page.name):
            written |= functions(cell.code)
    for module in ("server", "store", "wal", "member"):
        path = Path(import_module(f"learnetcd.tiny.{module}").__file__)
        for name, syntax in functions(path.read_text(encoding="utf-8")):
            assert name in LEFT_OUT | ELSEWHERE | WHOLE_MEMBER or written[name] == syntax, name


@pytest.mark.parametrize("name", [name for name in PAGES if name != "v2"])
def test_a_stored_notebook_has_the_cells_of_its_page(name):
    def sources(text):
        return [cell["source"] for cell in json.loads(text)["cells"]]

    stored = (ROOT / "notebooks" / PAGES[name].file_name).read_text(encoding="utf-8")
    assert sources(stored) == sources(notebook.page_text(PAGES[name])), "run `make stored`"


@pytest.mark.parametrize("name", ["server", "wal", "member"])
def test_a_tutorial_prints_what_is_stored(name, run):
    stored = stored_outputs(PAGES[name].subfolder())
    assert stored, "run `make stored`"
    for cell, text in run(name)[1].items():
        if VARIES in cell.code:  # lost updates, or reads during a save: some, but not all ten
            assert 1 <= int(text.strip("'")) <= (9 if name == "server" else 1000)
        else:
            assert text == stored[cell].text


@pytest.mark.parametrize("decorator", ["", "@method_of(Member)\n"])
def test_the_students_loop_saves_the_write_that_the_first_attempt_lost(decorator, run):
    names, outputs = run("member")
    (rerun,) = (cell for cell in outputs if "Member.run = run" in cell.code)
    assert outputs[rerun].endswith("Key not found")
    run_cell(Cell(decorator + source_text("member", "Member.run")), names)
    text = run_cell(rerun, names).text
    assert "22 ms  OK" in text
    assert "value='red'" in text
    assert indent(text, "    ") in PAGES["member"].text()


def test_the_printed_commands_work_in_a_shell_that_has_no_python(tmp_path, capsys):
    lessons_dir = tmp_path / "my lessons"
    lessons_dir.mkdir()
    my_etcd.build(lessons_dir, {})
    print_commands(lessons_dir)
    tui, cd, members, _ = re.findall(r"^  (.+)", capsys.readouterr().out, re.M)
    script = f"PATH=; {tui} --help && {cd} && {members} --help"
    assert "--initial-cluster" in subprocess.check_output(["sh", "-c", script], text=True)


def your_turn(name):
    """Return the code of the cell that the reader is to change, and that of the folded answer."""
    parts = [part for _, part in PAGES[name].parts()]
    (answer,) = (part for part in parts if isinstance(part, Prose) and part.fold == "Answer")
    code = re.search(r"(^    .*\n)+", answer.text, re.M)[0]
    return parts[parts.index(answer) - 1].code, dedent(code)


def insert_above(code, line, addition):
    (margin,) = re.findall(rf"^( *){re.escape(line)}", code, re.M)
    return code.replace(line, addition.replace("\n", f"\n{margin}") + line)


@pytest.mark.parametrize(
    ("old", "new", "verdict"),
    [
        ("", "", "Passed"),
        ('"increment"', '"other"', "Not yet: .*/likes is 'increment'"),
        ("count + 1", "10", "Not yet: .*/likes is '10'"),
        ("count + 1", "42", "Not yet: after ten visits, the counter is '42'"),
        ("str(", "(", "Not yet: .*must be strings"),
        ("1))", "1)); return self.put(request)", "Not yet: .*a watcher would miss it"),
        ("1))", "1)); self.apply(request)", "Not yet: .*the index is 3"),
        ("1))", "1)); self.apply(request); return", "Not yet: .*returns None"),
    ],
)
def test_an_increment_gets_a_verdict(old, new, verdict, run):
    code, answer = your_turn("server")
    changed = insert_above(code, 'if request.method == "GET":', answer.replace(old, new))
    assert re.match(verdict, run_cell(Cell(changed), run("server")[0]).text)


@pytest.mark.parametrize(
    ("name", "call", "function"),
    [
        ("server", 'curl(address, "/v2/keys/visits")', "`curl`"),
        ("server", "curl(address, path, put=f", "`curl`"),
        ("server", "stream.receive_some()", "`receive_some`"),
        ("member", 'leader.submit(Request("GET"', "`submit`"),
    ],
)
def test_a_missing_await_gives_one_short_error_that_suggests_it(name, call, function, run):
    (code,) = (cell.code for cell in cells_of(name) if f"await {call}" in cell.code)
    names = run(name)[0] | {"__name__": "__main__"}
    with pytest.raises((TypeError, AttributeError)) as raised:
        run_cell(Cell(code.replace(f"await {call}", call)), names)
    lines = raised.value._render_traceback_()
    assert 3 <= len(lines) <= 4
    assert lines[-1] == f"Is `await` missing before a call of {function}?"


def test_a_mistake_of_ten_clients_is_raised_once(run):
    async def visitor(_address):
        raise KeyError("node")

    with pytest.raises(KeyError) as raised:
        run("server")[0]["count_visits"](visitor)
    assert raised.value.__context__ is None


def cells_without_unix(name):
    with patch.object(platforms, "IS_UNIX", False):
        cells = json.loads(notebook.page_text(PAGES[name]))["cells"]
    remaining = [Cell("".join(cell["source"])) for cell in cells if cell["cell_type"] == "code"]
    assert set() < set(remaining) & set(cells_of(name)) < set(cells_of(name))
    return remaining


@pytest.mark.parametrize("name", ["wal", "member"])
def test_without_unix_the_remaining_cells_still_run(name):
    names = {}
    for cell in cells_without_unix(name):
        run_cell(cell, names)


def test_without_unix_the_last_notebook_keeps_the_cells_that_start_no_process():
    """`test_last_notebook.py` runs exactly these."""
    expected = [cell.code for cell in cells_of("faults") if not cell.needs_unix]
    assert [cell.code for cell in cells_without_unix("faults")] == expected


@EVERY_TUTORIAL
def test_a_browser_shows_the_stored_output_and_runs_nothing(name, tmp_path):
    page = PAGES[name]
    notebook_lab.write_notebooks(tmp_path, {page.file_name: notebook.page_text(page)})
    cells = json.loads((tmp_path / page.file_name).read_text(encoding="utf-8"))["cells"]
    assert {cell["cell_type"] for cell in cells} == {"markdown"}
    assert any("```text" in cell["source"] for cell in cells)


def test_a_cell_runs_in_a_browser_unless_it_needs_a_thread():
    assert Cell("import trio").runs_in_browser
    assert not Cell('lesson.use("lock")').runs_in_browser


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        (["wal"], "os.fsync(file.fileno())"),
        (["6"], "learnetcd lesson wal"),
        (["errors", "--section", "damaged"], "crc mismatch"),
        (["19", "--section", "Damaged files"], "crc mismatch"),
        (["search", "walpb: crc mismatch"], "learnetcd lesson errors --section"),
    ],
)
def test_the_terminal_leads_to_the_unnumbered_pages(words, expected, capsys):
    assert main(["lesson", *words]) == 0
    assert expected in capsys.readouterr().out
