"""How a cluster appears in a notebook: as a stage, or without widgets as a still."""

from __future__ import annotations

from collections.abc import Callable
from importlib.util import find_spec

from learnetcd.stepping.cluster.runner import Runner
from learnetcd.view_model.run import Run
from learnetcd.views.figures import drawing
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.widgets.still import HasStill, publish


def display_cluster(runner: Runner, picture: str | None) -> None:
    """Add a cluster to the output of the running cell."""
    view = view_of(runner, picture)
    if isinstance(view, Figure):
        publish(view._repr_mimebundle_())
    else:
        view._ipython_display_()


def display_run(run: Run, describe: Callable[[], str]) -> None:
    """Add a run's stage to the output of the running cell, or without widgets its description."""
    if find_spec("anywidget") is None:
        print(describe())
        return
    from learnetcd.views.widgets.run_stage import RunStage  # needs anywidget

    RunStage(run, describe)._ipython_display_()


def view_of(runner: Runner, picture: str | None) -> Figure | HasStill:
    """Return a cluster's stage, or a still if widgets are not installed."""
    if find_spec("anywidget") is not None:
        from learnetcd.views.widgets.linked_stage import LinkedStage  # needs anywidget

        return LinkedStage(runner, picture)
    if picture is None and runner.script and runner.cursor.steps_ahead:
        return drawing.preview(runner.session)
    return drawing.draw(runner.session, picture or drawing.STAGE)
