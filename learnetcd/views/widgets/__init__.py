"""A cluster in a notebook: the TUI's controller, driven from a browser.

This is how a `learnetcd.Cluster` is displayed. The programs of earlier versions use the widgets
`Cluster` and `LiveCluster` directly, but new ones import those names from `learnetcd`.

The player animates a run step by step: Python sends the steps (`stage_script`) and the open tab
(`controls`), and the ES modules in `player/` draw them. Each step sends one message to the browser.
Without a kernel, for example in a reopened notebook, a static picture is shown instead.

Modules, in reading order: `scripts`, `styles`, `stage_script`, `stage_page`, `controls`,
`transcript`, `prompt_bridge`, `stage_bridge`, `browser_bridge`,
`playground_bridge`, `results`, `tables`, `cluster_methods`, `base`, `still`, `cluster`, `live`,
`display`, `cell_errors`, `linked_stage`, `run_bridge`, `run_stage`, `prediction`, `raft_editor`,
`summary`, `output_scroller`.
"""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from learnetcd.views.widgets.cluster import Cluster
    from learnetcd.views.widgets.live import LiveCluster

__all__ = ["Cluster", "LiveCluster"]


def __getattr__(name: str) -> object:
    """Import widgets lazily, because a web page outside a notebook needs only the bridge."""
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    try:
        import anywidget as _needed  # noqa: F401
    except ImportError as error:
        from learnetcd.util.extras import install_command

        raise ImportError(
            f"learnetcd.views.widgets needs a few more packages: {install_command('widgets')}"
        ) from error
    if name == "Cluster":
        from learnetcd.views.widgets.cluster import Cluster

        return Cluster
    from learnetcd.views.widgets.live import LiveCluster

    return LiveCluster
