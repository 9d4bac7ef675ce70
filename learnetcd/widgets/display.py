"""How `learnetcd.Cluster` appears in a notebook: as a stage, or without widgets as a still."""

from __future__ import annotations

from importlib.util import find_spec

from learnetcd.cluster import drawing
from learnetcd.cluster.runner import Runner
from learnetcd.widgets.still import publish


def display_cluster(runner: Runner, picture: str | None) -> None:
    """Add a cluster to the output of the running cell."""
    if find_spec("anywidget") is None:
        figure = drawing.draw(runner.session, picture or drawing.STAGE)
        publish(figure._repr_mimebundle_())
        return
    from learnetcd.widgets.linked_stage import LinkedStage  # needs anywidget, which is optional

    LinkedStage(runner, picture)._ipython_display_()
