"""What the v3 client retries, against members whose responses are scripted."""

import json

import pytest
import trio
from trio.testing import MockClock

from learnetcd.client import Mirror, v3
from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.recipes import lock, pubsub

OK = {"header": {"revision": "7"}}
CREATED = {**OK, "created": True}
PAIR = {"key": "L3RvcGljcy90LzE=", "create_revision": "8", "mod_revision": "8"}  # /topics/t/1
EVENT = {"events": [{"kv": PAIR}]}


class Script:
    """A transport that gives these responses in order, and then never responds."""

    def __init__(self, *responses):
        self.responses = list(responses)
        self.requests = []

    async def read_chunk(self):
        await trio.sleep(0.01)
        if not self.responses:
            await trio.sleep_forever()
        response = self.responses.pop(0)
        if isinstance(response, errors.Status):
            message = response.message
            response = {"error": message, "message": message, "code": response.code.value}
        return json.dumps(response).encode() + b"\n"

    async def request(self, url, method, path, headers=None, body=b""):
        self.requests.append((url, headers))
        return HttpResponse(200, (), await self.read_chunk())

    async def start_request(self, url, method, path, headers, body):
        self.requests.append((url, json.loads(body)["create_request"].get("start_revision")))
        return HttpResponse(200, (), b""), self

    def close(self):
        pass


def run(script, program, username=""):
    async def main():
        credentials = v3.Credentials(username=username)
        with trio.fail_after(100):
            return await program(v3.Client("a,b", script, timeout_s=0, credentials=credentials))

    return trio.run(main, clock=MockClock(autojump_threshold=0))


def write(etcd):
    return etcd.put("k", "1")


@pytest.mark.parametrize("code", [errors.Code.UNAVAILABLE, errors.Code.FAILED_PRECONDITION])
def test_a_write_moves_on_from_a_learner_of_any_version(code):
    script = Script(errors.Status(code, errors.NOT_FOR_LEARNERS.message), OK)
    assert run(script, write).revision == 7
    assert [url for url, _ in script.requests] == ["http://a", "http://b"]


def test_a_client_logs_in_once_authentication_is_enabled():
    script = Script(errors.AUTH_NOT_ENABLED, errors.USER_EMPTY, {"token": "new"}, OK)
    run(script, write, username="root")
    _, headers = script.requests[-1]
    assert headers["Authorization"] == "new"


def test_a_client_gives_up_if_no_token_is_accepted():
    script = Script(*[{"token": "new"}, errors.INVALID_TOKEN] * 200)
    with pytest.raises(v3.RequestRejectedError, match="invalid auth token"):
        run(script, write, username="root")


def test_a_watch_from_now_resumes_where_it_began():
    script = Script(CREATED, errors.STOPPED, CREATED, EVENT)
    run(script, lambda etcd: anext(etcd.watch("k", after=-1)))
    assert script.requests == [("http://a", None), ("http://b", "8")]


def test_a_watch_that_is_polled_leaves_a_frozen_member():
    script = Script(CREATED)

    async def poll(etcd):
        changes = etcd.watch("k", after=7)
        for _ in range(25):
            with trio.move_on_after(1):
                await anext(changes)

    run(script, poll)
    assert ("http://b", "8") in script.requests


async def first_mirrored_key(etcd):
    mirror = Mirror(v3.Files(etcd), "/topics")
    with trio.move_on_after(5):
        await mirror.follow()
    return min(mirror.files)


async def first_published_key(etcd):
    messages = pubsub.messages(v3.Files(etcd), "t", after=0)
    message = await anext(messages)
    await messages.aclose()
    return message.key


@pytest.mark.parametrize("program", [first_mirrored_key, first_published_key])
def test_recovery_from_a_compaction_outlasts_an_outage(program):
    compacted = {"canceled": True, "compact_revision": "5"}
    script = Script(compacted, *[errors.TIMEOUT] * 5, {**OK, "kvs": [PAIR]})
    assert run(script, program) == "/topics/t/1"


def test_a_lock_without_a_ttl_is_an_error():
    with pytest.raises(UserError, match="at least 1 s"):
        run(Script(), lambda etcd: lock.locked(v3.Files(etcd), "db", "a", ttl_s=0).__aenter__())
