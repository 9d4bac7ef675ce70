"""How a cluster appears in a notebook: as a player, or without widgets as a still."""

from collections.abc import Callable
from importlib.util import find_spec
from typing import TYPE_CHECKING

from learnetcd.stepping.cluster.runner import Runner
from learnetcd.views.figures import drawing
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.widgets.still import HasStill, publish

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.runs.run import TinyRun


def display_cluster(runner: Runner, picture: str | None) -> None:
    """Add a cluster to the output of the running cell."""
    view = view_of(runner, picture)
    if isinstance(view, Figure):
        publish(view._repr_mimebundle_())
    else:
        view._ipython_display_()


def display_run(
    run: TinyRun, describe: Callable[[], str], picture: str | None, *, shows_poster: bool = False
) -> None:
    """Add a tiny cluster to the output of the running cell, or without widgets its description."""
    if find_spec("anywidget") is None:
        print(describe())
        return
    tiny_player(run, describe, picture, shows_poster=shows_poster)._ipython_display_()


def view_of(runner: Runner, picture: str | None) -> Figure | HasStill:
    """Return a cluster's player, or a still if widgets are not installed."""
    session = runner.session_to_show()
    if find_spec("anywidget") is not None:
        return _player(runner, picture)
    if picture is None and runner.script and runner.cursor.steps_ahead:
        return drawing.preview(session)
    return drawing.draw(session, picture or drawing.STAGE)


def tiny_player(
    run: TinyRun,
    describe: Callable[[], str],
    picture: str | None = None,
    *,
    shows_poster: bool = False,
) -> HasStill:
    """Return the player of a tiny cluster, whose own code may print too."""
    from learnetcd.views.widgets.linked_player import Link, LinkedPlayer  # needs anywidget
    from learnetcd.views.widgets.run_bridge import RunBridge  # needs trio

    bridge = RunBridge(run, picture)
    bridge.shows_poster = shows_poster
    return LinkedPlayer(bridge, describe, Link(run.bookmark, lambda: True, []))


def _player(runner: Runner, picture: str | None) -> HasStill:
    """Open on a picture or on a scene's poster. An exercise opens with its prompt."""
    from learnetcd.views.widgets.linked_player import Link, LinkedPlayer  # needs anywidget
    from learnetcd.views.widgets.stage_bridge import StageBridge  # lazy: it loads all the views

    def is_at_poster() -> bool:
        return runner.poster_at == runner.cursor.position

    bridge = StageBridge.for_session(runner.session)
    bridge.prompt.is_open = runner.session.history.check_goal is not None
    if picture is not None:
        bridge.stage.show(picture)
    if runner.opens_at_start:
        bridge.has_poster_as_still = is_at_poster
    elif picture is None:
        bridge.shows_poster = is_at_poster()
    link = Link(lambda: runner.cursor.position, lambda: bool(runner.hooks.wanted), runner.on_move)
    return LinkedPlayer(bridge, bridge.describe, link, runner.session.lock)
