"""Real members in a notebook: who asks them waits for a step, and no port is left."""

import socket

from learnetcd.views.widgets import LiveCluster
from learnetcd.views.widgets import live as page
from tests.stepping.session.live import Curl, choose_ports, step_until
from tests.support.waiting import wait_until


def is_open(url: str) -> bool:
    host, port = url.removeprefix("http://").split(":")
    with socket.socket() as probe:
        return probe.connect_ex((host, int(port))) == 0


def test_a_request_is_queued_until_the_cluster_is_stepped(tmp_path):
    choose_ports(tmp_path / "x", 3)
    live = LiveCluster(folder=tmp_path / "x", seed=1)
    assert live.urls[0] in live.shown["stage"]["notice"]
    curl = Curl(f"{live.urls[0]}/v2/keys/msg", "PUT", b"value=hello")
    wait_until(lambda: live.bridge.pulse())
    live.bridge.stage.pane.open("clients")
    live.show()
    assert curl.status is None
    assert "it is queued at S1" in str(live.shown)
    step_until(live, lambda: curl.status is not None, "message")
    assert curl.status == 201
    urls = live.urls
    live.close()
    assert not any(map(is_open, urls))


def test_rerunning_a_cell_closes_the_previous_clusters_ports(tmp_path, monkeypatch):
    cell = ("cell-1", "run-1")
    monkeypatch.setattr(page, "current_cell", lambda: cell)
    choose_ports(tmp_path / "a", 1)
    choose_ports(tmp_path / "b", 1)
    first = LiveCluster(folder=tmp_path / "a", seed=1)
    assert is_open(first.urls[0])
    cell = ("cell-1", "run-2")
    second = LiveCluster(folder=tmp_path / "b", seed=1)
    assert not is_open(first.urls[0])
    assert is_open(second.urls[0])
    page.close_all()
    assert not is_open(second.urls[0])
