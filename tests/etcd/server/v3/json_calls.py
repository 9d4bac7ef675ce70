"""Calls of the v3 API through the JSON gateway, also those that wait or stream."""

import json
from http.client import HTTPConnection
from urllib.parse import urlsplit

from learnetcd.etcd.api_v3.lock_queue import read_queue
from learnetcd.etcd.api_v3.message_json import from_json, read_message, to_json
from learnetcd.etcd.wire.rpcpb.kv import RangeResponse
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseGrantResponse
from tests.support.waiting import TIMEOUT_S, wait_until


class PendingCall:
    """A call that has been sent. Closing it abandons the call."""

    def __init__(self, url, path, request, token=""):
        headers = {"Authorization": token} if token else {}
        self._connection = HTTPConnection(urlsplit(url).netloc, timeout=TIMEOUT_S)
        self._connection.request("POST", f"/v3/{path}", to_json(request), headers)
        self._response = None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self._connection.close()

    def result(self, response):
        found = self._connection.getresponse()
        body = found.read()
        assert found.status == 200, body
        return from_json(response, body)

    def error(self):
        return json.load(self._connection.getresponse()).get("error")

    def next(self, response):
        return read_message(response, self.next_json()["result"], "result")

    def next_json(self):
        self._response = self._response or self._connection.getresponse()
        return json.loads(self._response.readline())


def call(url, path, request, response, token=""):
    with PendingCall(url, path, request, token) as pending:
        return pending.result(response)


def grant(url, ttl_s=600):
    return call(url, "lease/grant", LeaseGrantRequest(ttl_s), LeaseGrantResponse).ID


def queue(url, name):
    """The keys of a lock or an election, the oldest first."""
    return call(url, "kv/range", read_queue(name), RangeResponse).kvs


def wait_for_queue(url, name, length):
    wait_until(lambda: len(queue(url, name)) == length, lambda: str(queue(url, name)))
    return queue(url, name)
