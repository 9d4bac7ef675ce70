"""The live cluster: the same widget, backed by members with real sockets and files.

    live = LiveCluster(3)
    live.urls                                        ["http://127.0.0.1:41379", ...]

    ! etcdctl --endpoints={live.urls[0]} --command-timeout=10m put msg hello     this cell waits ...
                                                     ... until the widget above is stepped

The members are paused until the user steps them, so their clients have to wait. Their history is an
ordinary run: pressing v opens it, and the user can then step backward.

Running a cell again stops the members from its previous run, freeing their ports, and starts new
ones. All members stop when the kernel exits.
"""

from __future__ import annotations

import atexit
import time
from pathlib import Path

from learnetcd.stepping.session.real.live import LiveSession
from learnetcd.stepping.session.session import Session
from learnetcd.views.widgets.cluster import Cluster
from learnetcd.views.widgets.cluster_methods import check_members_and_seed


class LiveCluster(Cluster):
    """Real members that the user steps."""

    def __init__(
        self,
        members: int | None = None,
        *,
        folder: str | Path | None = None,
        seed: int | None = None,
        profile: str = "etcd-3.3",
        api: str | None = None,
    ) -> None:
        """Start members in `folder` or a temporary directory, and wait for a leader."""
        check_members_and_seed(members, seed)
        close_previous_clusters()
        wall_ms = time.time_ns() // 1_000_000
        seed = wall_ms if seed is None else seed
        self._live = LiveSession(
            members, folder, seed=seed, profile=profile, api=api, wall_ms=wall_ms
        )
        try:
            self._live.make_ready()
            super().__init__(session=self._live)
        except BaseException:
            self._live.close()
            raise
        RUNNING_CLUSTERS.setdefault(current_cell(), []).append(self)

    @property
    def urls(self) -> list[str]:
        """The client URLs of the members."""
        return list(self._live.client_urls)

    def past(self) -> Session:
        """Return the history so far as a simulated run."""
        return self._live.past()

    def close(self) -> None:
        """Stop the members and close their ports."""
        if hasattr(self, "_live"):  # `__del__` calls this even if the constructor failed
            self._live.close()
            super().close()


# --- the clusters of a cell -----------------------------------------------------------------------

RUNNING_CLUSTERS: dict[tuple[str, str], list[LiveCluster]] = {}
"""The running clusters, keyed by the cell and the execution that created them."""


def current_cell() -> tuple[str, str]:
    """Return the IDs of the running cell and its execution; both are empty outside a notebook."""
    try:
        from IPython import get_ipython
    except ImportError:
        return ("", "")
    shell = get_ipython()
    if not hasattr(shell, "get_parent"):
        return ("", "")
    request = shell.get_parent()  # the message that asked the kernel to run the cell
    cell = request.get("metadata", {}).get("cellId", "")
    execution = request.get("header", {}).get("msg_id", "")
    return (cell, execution)


def close_previous_clusters() -> None:
    """Close the clusters created by earlier executions of this cell."""
    this_cell, this_execution = current_cell()
    if not this_cell:
        return
    for cell, execution in list(RUNNING_CLUSTERS):
        if cell == this_cell and execution != this_execution:
            for cluster in RUNNING_CLUSTERS.pop((cell, execution)):
                cluster.close()


@atexit.register
def close_all() -> None:
    """Free all ports when the kernel exits."""
    for clusters in RUNNING_CLUSTERS.values():
        for cluster in clusters:
            cluster._live.close()
