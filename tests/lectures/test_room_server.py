"""The students' pages, by sockets: one room, and browsers good and bad."""

import json
import socket
import zlib
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd_lectures.parts import Question
from learnetcd_lectures.room import Room
from learnetcd_lectures.room_server import lecturers_address, serve_room
from tests.support.waiting import TIMEOUT_S, wait_until

ANN = {"Cookie": f"learnetcd-room={'a' * 22}"}
QUESTION = Question("Who <b>leads</b>?", ("S1", "S2"))


@pytest.fixture(scope="module")
def served() -> Iterator[tuple[Room, int]]:
    room = Room()
    with serve_room(room, port=0) as address:
        yield room, port_of(address)


def port_of(address: str) -> int:
    return int(address.split(":")[2].strip("/"))


def send_request(
    port: int, method: str, path: str, body: str = "", **headers: str
) -> tuple[int, str]:
    with closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_S)) as browser:
        browser.request(method, path, body, headers)
        response = browser.getresponse()
        return response.status, response.read().decode("latin-1")


@contextmanager
def event_stream(port: int, path: str, **headers: str) -> Iterator[Iterator[tuple[str, Any]]]:
    """The events of a page, as they come."""
    with closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_S)) as browser:
        browser.request("GET", path, headers=headers)
        yield events(browser)


def events(browser: HTTPConnection) -> Iterator[tuple[str, Any]]:
    response, inflate, text = browser.getresponse(), zlib.decompressobj(wbits=31), ""
    while data := response.read1():
        *complete, text = (text + inflate.decompress(data).decode()).split("\n\n")
        for event in complete:
            kind, line = event.split("\n")
            yield kind.removeprefix("event: "), json.loads(line.removeprefix("data: "))


def next_update(page: Iterator[tuple[str, Any]], kind: str) -> Any:
    """The next news of a kind, which may be there already or still to come."""
    return next(news[kind] for event, news in page if event == "message" and kind in news)


def test_a_page_receives_missed_updates_and_then_new_ones(served: tuple[Room, int]):
    room, port = served
    with event_stream(port, "/news") as new:
        assert next(new) == ("message", {"begin": room.name})
        room.ask(QUESTION)
        assert next_update(new, "question")["text"] == "Who <b>leads</b>?"
        with event_stream(port, f"/news?room={room.name}&after=1") as old:
            assert "question" in next(old)[1]
            assert next(old) == ("own", {})
            room.show(Session.open(seed=7))
            for page in (new, old):
                assert next_update(page, "shown")["stage"]["beats"][-1]["after"]["members"]


def test_only_the_lecturer_sees_notes_and_counts_before_the_answer(served: tuple[Room, int]):
    room, port = served
    room.ask(Question("Notes?", ("yes", "no")))
    room.set_notes({"say": "Ask first."})
    path = lecturers_address(room, "/")
    assert send_request(port, "GET", path)[0] == 200
    assert send_request(port, "GET", f"{path}x")[0] == 404
    assert send_request(port, "PUT", f"/votes/{room.number}", "1", **ANN) == (204, "")
    with event_stream(port, f"/news?secret={room.secret}") as page:
        assert ("lecturer", {"notes": {"say": "Ask first."}, "counts": [0, 1], "loss": ""}) in page
    with event_stream(port, "/news?secret=", **ANN) as page:
        next_update(page, "question")
        room.reveal(1, "why")
        kinds = []
        for kind, news in page:
            kinds.append(kind)
            if "result" in news:
                break
        assert news["result"]["counts"] == [0, 1]
        assert "lecturer" not in kinds


def test_only_a_page_with_the_secret_can_control_the_lecture(served: tuple[Room, int]):
    room, port = served
    pressed: list[str] = []
    room.on_key = pressed.append
    assert send_request(port, "PUT", "/keys/wrong", "next")[0] == 404
    assert send_request(port, "PUT", f"/keys/{room.secret}", "q")[0] == 400
    assert send_request(port, "PUT", f"/keys/{room.secret}", "next")[0] == 204
    assert pressed == ["next"]
    room.on_command = lambda command: pressed.append(command.action)
    for path in ("/commands/", "/commands/wrong"):
        assert send_request(port, "PUT", path, '{"do": "heal"}', **ANN)[0] == 404
    assert send_request(port, "PUT", f"/commands/{room.secret}", '{"do": "save"}')[0] == 400
    assert send_request(port, "PUT", f"/commands/{room.secret}", '{"do": "heal"}')[0] == 204
    assert pressed == ["next", "heal"]


@pytest.mark.parametrize(
    ("path", "body", "headers", "status"),
    [
        ("/votes/1", "0", {}, 403),
        ("/votes/1", "0", {"Cookie": "learnetcd-room=short"}, 403),
        ("/votes/1", "B", ANN, 400),
        ("/votes/one", "0", ANN, 400),
        ("/votes/1", "0" * 10_000, ANN, 400),
        ("/votes/99", "0", ANN, 409),
        ("/questions/1", "0", ANN, 404),
    ],
)
def test_an_invalid_vote_is_rejected(
    served: tuple[Room, int], path: str, body: str, headers: dict[str, str], status: int
):
    assert send_request(served[1], "PUT", path, body, **headers)[0] == status


def test_malformed_requests_and_disconnects_do_not_affect_other_browsers(served: tuple[Room, int]):
    room, port = served
    with event_stream(port, "/news") as page:
        next(page)
        for rubbish in (b"\0\xff" * 50, b"GET / HTTP/1.1\r\nHost: x\r\nX: " + b"x" * 10_000):
            with socket.create_connection(("127.0.0.1", port), TIMEOUT_S) as stranger:
                stranger.sendall(rubbish)
                assert b"HTTP/1.1 200" not in stranger.recv(1000)
        with socket.create_connection(("127.0.0.1", port), TIMEOUT_S) as gone:
            gone.sendall(b"GET /news HTTP/1.1\r\nHost: x\r\n\r\n")
            gone.recv(10)
        room.ask(Question("Still there?", ("yes", "no")))
        assert "Still there?" in iter(lambda: next_update(page, "question")["text"], None)


def test_a_page_reconnects_after_a_restart_and_its_vote_counts_once(tmp_path: Path):
    room = Room(tmp_path / "class.room")
    with serve_room(room, port=0) as address:
        room.ask(QUESTION)
        assert send_request(port_of(address), "PUT", "/votes/1", "0", **ANN)[0] == 204
    again = Room(tmp_path / "class.room")
    with serve_room(again, port=port_of(address)) as same:
        assert same == address
        resume_path = f"/news?room={room.name}&after={len(room.public_events)}"
        with event_stream(port_of(address), resume_path, **ANN) as page:
            assert next(page) == ("own", {"1": 0})
        assert send_request(port_of(address), "PUT", "/votes/1", "1", **ANN)[0] == 204
        assert again.counts() == (0, 1)
        with (
            pytest.raises(UserError, match="Cannot listen"),
            serve_room(Room(), port=port_of(same)),
        ):
            pass


def test_a_server_that_fails_says_so_and_restarts():
    room = Room()

    def fail_once() -> None:
        del room.draw
        raise RuntimeError("a bug")

    with serve_room(room, port=0) as address:
        room.ask(QUESTION)
        room.draw = fail_once
        room.on_change()
        wait_until(lambda: "a bug" in room.server_failure)
        with event_stream(port_of(address), "/news") as page:
            assert next_update(page, "question")["text"] == QUESTION.text
        assert send_request(port_of(address), "PUT", "/votes/1", "0", **ANN)[0] == 204
        assert (room.counts(), room.server_failure) == ((1, 0), "")


def test_the_room_knows_whether_a_projector_page_is_connected(served: tuple[Room, int]):
    room, port = served
    for query, is_projector in (
        ("page=stage", False),
        (f"page=presenter&secret={room.secret}", False),
        (f"page=stage&secret={room.secret}", True),
    ):
        with event_stream(port, f"/news?{query}") as page:
            next(page)
            assert room.projectors.is_connected == is_projector
    wait_until(lambda: not room.projectors.is_connected)


def test_pages_are_notified_when_the_class_ends():
    room = Room()
    with ExitStack() as pages:
        with serve_room(room, port=0) as address:
            page = pages.enter_context(event_stream(port_of(address), "/news"))
            next(page)
        assert ("over", 1) in page


@pytest.mark.parametrize("host", ["127.0.0.1:8000", "http://127.0.0.1/", ""])
def test_a_malformed_host_is_rejected(host: str):
    with pytest.raises(UserError, match="--host expects an IP address"), serve_room(Room(), host):
        pass
