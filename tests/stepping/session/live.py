"""Live sessions to test with, and clients with sockets of their own."""

import json
import threading
import urllib.error
import urllib.request
from contextlib import contextmanager
from dataclasses import replace
from unittest.mock import patch

from learnetcd.etcd.server.stepped import held_folder
from learnetcd.stepping.session.real import live
from learnetcd.stepping.session.real.live import LiveSession
from learnetcd.stepping.session.session import StepSize
from tests.support.processes import free_ports, url_of
from tests.support.waiting import TIMEOUT_S, elapsed, wait_until

WALL_MS = 1_784_793_600_000

READ_QUERIES = {"local": "", "quorum": "?quorum=true", "watch": "?wait=true"}
"""Kinds of reads, as they end a URL."""


def choose_ports(folder, size):
    """Let a new cluster have ports that nobody else wants."""
    urls = [url_of(port) for port in free_ports(2 * size)]
    folder.mkdir(exist_ok=True)
    lines = [f"S{n + 1} {urls[2 * n]} {urls[2 * n + 1]}\n" for n in range(size)]
    (folder / "addresses").write_text("".join(lines))


def private_proxy_settings(folder, members):
    """A proxy on a port that no other worker chooses, with no timer that expires during a test."""
    with patch.object(held_folder, "DEFAULT_PROXY_PORT", free_ports(1)[0]):
        settings = held_folder.proxy_settings(folder, members)
    return replace(
        settings,
        proxy_dial_timeout_ms=600_000,
        proxy_failure_wait_ms=600_000,
        proxy_refresh_interval_ms=600_000,
    )


@contextmanager
def live_session(folder, size=3, seed=1, proxy=False):
    """Members that are ended whatever happens."""
    if not folder.exists():
        choose_ports(folder, size)
    with patch.object(live, "proxy_settings", private_proxy_settings):
        session = LiveSession(folder=folder, seed=seed, proxy=proxy, wall_ms=WALL_MS)
    try:
        yield session
    finally:
        session.close()


@contextmanager
def ready_session(folder, size=3, seed=1, proxy=False):
    """Members that have a leader and let clients in."""
    with live_session(folder, size, seed, proxy) as session:
        session.make_ready()
        yield session


def step_until(session, condition, step_size=StepSize.EFFECT):
    """Step until it is so: sockets and tasks may take a moment between two steps."""
    is_late = elapsed(TIMEOUT_S)
    while not condition():
        assert not is_late(), session.state_lines()
        session.forward(step_size)


class Curl(threading.Thread):
    """A client in another terminal."""

    def __init__(self, url, method="GET", body=None):
        super().__init__(daemon=True)
        self.request = urllib.request.Request(url, body, method=method)
        self.status = None
        self.body = None
        self.start()

    def run(self):
        try:
            with urllib.request.urlopen(self.request, timeout=TIMEOUT_S) as response:
                self.body, self.status = json.load(response), response.status
        except urllib.error.HTTPError as error:
            with error:
                self.body, self.status = json.load(error), error.code
        except OSError as error:
            self.body, self.status = str(error), 0

    @property
    def is_pending(self):
        return self.status is None

    def outcome(self):
        self.join(TIMEOUT_S)
        return self.status


def put(session, member, key, value):
    """PUT /v2/keys/KEY at a member, from outside; it is at the door when this returns."""
    url = f"{session.client_urls[member - 1]}/v2/keys/{key}"
    before = session.waiting_requests()
    curl = Curl(url, "PUT", f"value={value}".encode())
    wait_until(lambda: len(session.waiting_requests()) > len(before) or not curl.is_pending)
    return curl
