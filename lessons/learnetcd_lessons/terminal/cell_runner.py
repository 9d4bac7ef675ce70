"""Run a chapter's code cells outside a notebook, and keep what each would display.

The cells run in order, and share a namespace. A plot, a graph or a cluster becomes a `Figure`.
"""

import ast
import json
import re
import warnings
from collections.abc import Iterable
from contextlib import redirect_stdout
from dataclasses import dataclass
from importlib import import_module
from io import StringIO
from typing import TYPE_CHECKING, cast

from learnetcd import Cluster
from learnetcd.stepping.stage import Stage
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.widgets.cell_film import CellFilm, film_so_far
from learnetcd_lessons.content.lesson import Cell
from learnetcd_lessons.fault_test.report import Report
from learnetcd_lessons.jupyter.dot_program import provide_dot
from learnetcd_lessons.jupyter.plot_output import Plot, without_prolog

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.cluster import TinyCluster

SHOW_PICTURE = re.compile(r'^(cluster|mine)\.show\("(\w+)"\)\Z', re.M)
"""A last line that opens one of the stage's pictures."""


@dataclass(frozen=True, slots=True)
class Output:
    """A cell's output."""

    printed: str
    value: object = None
    """The value of the last line."""
    script: str = ""
    """If that is the still of a player, what the player shows, as JSON."""

    @property
    def text(self) -> str:
        """The whole output, formatted for a terminal."""
        parts = [self.printed.rstrip()]
        if self.value is not None:
            value_text = getattr(self.value, "text", repr(self.value))  # a figure describes itself
            if not (self.script and value_text in self.printed):  # a story has told its still
                parts.append(value_text.rstrip())
        return "\n".join(part for part in parts if part)


def run_cells(cells: Iterable[Cell], **variables: object) -> dict[Cell, Output]:
    """The output of each cell that can run with the installed packages."""
    namespace = dict(variables)
    by_cell = {}
    for cell in cells:
        try:
            by_cell[cell] = run_cell(cell, namespace)
        except ImportError:
            if not cell.is_plot:  # later cells may need its names
                break
    return by_cell


def run_cell(cell: Cell, namespace: dict[str, object]) -> Output:
    """Run one cell, unless it only responds to a slider."""
    if cell.is_interactive:
        return Output("")
    if cell.imports("matplotlib"):
        return run_plot(cell.code, namespace)
    shown = SHOW_PICTURE.search(cell.code)
    picture = shown[2] if shown else None
    output = run(SHOW_PICTURE.sub(r"\1", cell.code), namespace)
    if cell.imports("graphviz") and isinstance(output.value, import_module("graphviz").Digraph):
        provide_dot()
        svg = output.value.pipe(format="svg", encoding="utf-8")
        return Output(output.printed, Figure(without_prolog(svg), output.value.source))
    if isinstance(output.value, Report):
        return Output(output.printed, output.value.draw())
    if isinstance(output.value, Cluster):
        if picture:
            return Output(output.printed, output.value.draw(picture))
        stage = Stage(output.value._runner.session_to_show())
        return _with_film(output.printed, film_so_far(stage), stage.view().beat.caption)
    if type(output.value).__name__ == "TinyCluster":  # importing it would need trio
        from learnetcd.views.widgets.run_bridge import RunBridge  # so would this

        film = RunBridge(cast("TinyCluster", output.value)._run, picture).film()
        return _with_film(output.printed, film, repr(output.value))
    if own_film := getattr(output.value, "film", None):  # its text tells the whole run
        return _with_film(output.text, own_film, own_film.caption)
    return output


def _with_film(printed: str, film: CellFilm, description: str) -> Output:
    script = json.dumps(film.script, ensure_ascii=False, separators=(",", ":"))
    return Output(printed, Figure(film.svg, description), script)


def run(code: str, namespace: dict[str, object]) -> Output:
    """Run code; the value of its last line is shown if that is an expression."""
    value = None
    with redirect_stdout(StringIO()) as printed:
        for statement in ast.parse(code).body:
            if isinstance(statement, ast.Expr):
                value = eval(compile(ast.Expression(statement.value), "<cell>", "eval"), namespace)
            else:
                exec(compile(ast.Module([statement], []), "<cell>", "exec"), namespace)
                value = None
    return Output(printed.getvalue(), value)


def run_plot(code: str, namespace: dict[str, object]) -> Output:
    """Run code that draws one plot, and ends with `finding`, `slider` or `plt.show`."""
    pyplot = import_module("matplotlib.pyplot")
    pyplot.switch_backend("svg")
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", ".* is non-interactive")  # from `plt.show()`
        output = run(code, namespace)
    if isinstance(output.value, Plot):
        return Output(output.printed, output.value.figure)
    if not pyplot.gcf().axes:
        pyplot.close()
        return output
    return Output(output.printed, import_module("learnetcd_lessons.jupyter.plots").capture())
