"""Real etcd, as `races.play` operates it."""

import json
import select
from base64 import b64encode
from contextlib import closing
from http.client import HTTPConnection
from random import choice, uniform

from tests.support.processes import thread_states
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.truth.races import read
from tests.truth.real import RealEtcd
from tests.truth.table import FailedError


class Connection:
    """A connection to a member's JSON gateway."""

    def __init__(self, port, *, is_ready):
        self._http = HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_S)
        wait_until(self._connect, ignoring=ConnectionRefusedError)
        if is_ready:
            self._http.request("POST", "/v3/maintenance/status", "{}")
            self._http.getresponse().read()

    def _connect(self):
        self._http.connect()
        return True

    def begin(self, put_value):
        body = {"key": b64encode(b"x").decode(), "value": b64encode(put_value.encode()).decode()}
        self._http.request("POST", "/v3/kv/put", json.dumps(body).encode())

    def response_within(self, seconds):
        readable, _, _ = select.select([self._http.sock], [], [], seconds)
        if not readable:
            return "silence"
        with closing(self):
            try:
                body = self._http.getresponse().read().decode()
            except ConnectionError:
                return "closed"
        if "timed out" in body:
            return "timed out"
        return "ok" if "revision" in body else body

    def close(self):
        self._http.close()


class RacingEtcd(RealEtcd):
    def connect(self, member, *, is_ready=True):
        return Connection(self._processes[member].port, is_ready=is_ready)

    def pause(self, member):
        super().pause(member)
        pid = self._processes[member].process.pid
        wait_until(lambda: set(thread_states(pid)) == {"T"})

    def read_serializably(self, member):
        return wait_until(lambda: read(self, member, "--consistency=s"), ignoring=FailedError)

    def wait_until_serving(self, member):
        wait_until(lambda: read(self, member), ignoring=FailedError)

    def wait_for_new_leader(self, old):
        wait_until(lambda: self.wait_for_leader() != old)

    def wait_for_a_moment(self):
        """Wait for up to about as long as a write takes."""
        select.select([], [], [], choice([0, uniform(0, 0.02)]))
