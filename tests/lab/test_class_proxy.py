"""The real `learnetcd class` behind a real nginx with TLS, seen from real browsers."""

import os
import pty
import shutil
import socket
import ssl
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from http.client import HTTPSConnection
from pathlib import Path
from threading import Thread
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Browser, Page, expect

from learnetcd_lectures.class_record import read_records, record_paths
from learnetcd_lectures.parts import Question
from learnetcd_lectures.qr_code import qr_image
from learnetcd_lectures.room import Room
from learnetcd_lectures.room_server import serve_room
from tests.lab.conftest import (
    PAGE_ERRORS,
    REQUESTED_URLS,
    free_port,
    record_requests_and_errors,
    stop,
)
from tests.lectures.helpers import SHORT
from tests.lectures.test_room_server import events
from tests.support.certificates import pki
from tests.support.waiting import TIMEOUT_S, wait_until

CONFIGURATION = """
daemon off; master_process off; pid nginx.pid; error_log error.log;
events {{}}
http {{
  access_log off;
  client_body_temp_path body; proxy_temp_path proxy;
  fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
  server {{
    listen 127.0.0.1:{port} ssl;
    ssl_certificate {pki}/server-only.pem; ssl_certificate_key {pki}/server-only-key.pem;
    if (-f {folder}/fail-$request_method) {{ return 502; }}
    {location}
  }}
}}
"""

SETUPS = {
    "root": ("/", "location / { proxy_pass UPSTREAM; }"),
    "prefix removed": ("/raft/", "location /raft/ { proxy_pass UPSTREAM/; }"),
    "prefix kept": ("/cs/raft/", "location /cs/raft { proxy_pass UPSTREAM; }"),
    "always buffers": (
        "/",
        "location / { proxy_pass UPSTREAM; proxy_ignore_headers X-Accel-Buffering; }",
    ),
}


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextmanager
def nginx(folder: Path, setup: str, upstream_port: int) -> Iterator[str]:
    """Start nginx, and yield the public address."""
    program = shutil.which("nginx") or shutil.which("nginx", path="/usr/sbin")
    assert program, "this needs nginx: apt-get install nginx-light"
    port, (prefix, location) = free_port(), SETUPS[setup]
    location = location.replace("UPSTREAM", f"http://127.0.0.1:{upstream_port}")
    text = CONFIGURATION.format(port=port, pki=pki(), folder=folder, location=location)
    (folder / "nginx.conf").write_text(text)
    server = subprocess.Popen([program, "-p", folder, "-c", "nginx.conf", "-e", "stderr"])
    try:
        wait_until(lambda: server.poll() is not None or is_listening(port))
        assert server.poll() is None
        yield f"https://127.0.0.1:{port}{prefix}"
    finally:
        stop(server)


@contextmanager
def lecture(port: int, url: str, typed: bytes = b"") -> Iterator[None]:
    """Run the command in a terminal, and kill it at the end."""
    terminal, device = pty.openpty()
    command = [sys.executable, "-m", "learnetcd", "class", SHORT, "--terminal"]
    process = subprocess.Popen(
        [*command, "--port", str(port), "--url", url],
        stdin=device,
        stdout=device,
        stderr=device,
        env=os.environ | {"TERM": "xterm-256color", "COLUMNS": "80", "LINES": "24"},
    )
    os.close(device)
    os.write(terminal, typed)

    def discard_output() -> None:
        with suppress(OSError):
            while os.read(terminal, 65536):
                pass

    reader = Thread(target=discard_output)
    reader.start()
    try:
        wait_until(lambda: process.poll() is not None or is_listening(port))
        assert process.poll() is None
        yield
    finally:
        process.kill()
        process.wait()
        reader.join()
        os.close(terminal)


@pytest.fixture
def pages(browser: Browser) -> Iterator[list[Page]]:
    """A student's and a lecturer's browser, which share no cookies."""
    contexts = [
        browser.new_context(ignore_https_errors=True, reduced_motion="reduce") for _ in range(2)
    ]
    opened = [context.new_page() for context in contexts]
    for page in opened:
        page.set_default_timeout(1000 * TIMEOUT_S)
        record_requests_and_errors(page)
    yield opened
    for context in contexts:
        context.close()


def connection_to(url: str) -> closing[HTTPSConnection]:
    context = ssl.create_default_context(cafile=pki() / "ca.pem")
    return closing(HTTPSConnection(urlsplit(url).netloc, timeout=TIMEOUT_S, context=context))


@pytest.mark.parametrize("setup", SETUPS)
def test_a_class_votes_through_a_proxy(setup: str, pages: list[Page], tmp_path: Path):
    (phone, presenter), room, pressed = pages, Room(), list[str]()
    room.on_key = pressed.append
    with (
        serve_room(room, port=0) as address,
        nginx(tmp_path, setup, urlsplit(address).port) as url,
    ):
        phone.goto(url.removesuffix("/"))  # as a student would type it
        expect(phone.get_by_text("has not started yet")).to_be_visible()
        room.ask(Question("Who leads?", ("S1", "S2")))
        with phone.expect_response(lambda response: response.status == 204):
            phone.get_by_role("button", name="S2").click()
        phone.reload()
        expect(phone.get_by_role("button", name="S2")).to_have_attribute("aria-pressed", "true")
        assert room.counts() == (0, 1)

        room.set_screen({"kind": "card", "title": "Elections"})
        presenter.goto(f"{url}notes/{room.secret}")
        expect(presenter.locator("#now h3")).to_have_text("Elections")
        with presenter.expect_response(lambda response: response.status == 204):
            presenter.get_by_role("button", name="Next").click()
        assert pressed == ["next"]
    assert [requested for requested in REQUESTED_URLS if not f"{requested}/".startswith(url)] == []
    assert PAGE_ERRORS == []


def test_events_stream_through_a_local_proxy_without_lecturer_access(tmp_path: Path):
    room, pressed = Room(), list[str]()
    room.on_key = pressed.append
    room.set_notes({"say": "The answer is B."})
    room.set_screen({"kind": "card", "title": "The answer is B."})
    with (
        serve_room(room, port=0) as address,
        nginx(tmp_path, "root", urlsplit(address).port) as url,
    ):
        for path in ("/news", "/news?secret=wrong", "/news?once=1&secret="):
            with connection_to(url) as student:
                student.request("GET", path)
                kinds = (kind for kind, _ in events(student))
                assert set(iter(kinds.__next__, "own")) == {"message"}
        with connection_to(url) as lecturer:
            lecturer.request("GET", f"/news?secret={room.secret}")
            kinds = (kind for kind, _ in events(lecturer))
            assert set(iter(kinds.__next__, "own")) == {"message", "lecturer", "screen"}
        for method, path in (("PUT", "/keys/"), ("PUT", "/keys/wrong"), ("GET", "/notes/wrong")):
            with connection_to(url) as student:
                student.request(method, path, "next" if method == "PUT" else None)
                assert student.getresponse().status == 404
    assert pressed == []


def test_a_vote_survives_a_bad_gateway_and_a_killed_lecture(
    pages: list[Page], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    (phone, projector), port = pages, free_port()
    with nginx(tmp_path, "prefix removed", port) as url:
        with lecture(port, url, typed=b"\n"):  # Enter, after its warnings
            wait_until(lambda: any(record.page for record in read_records(record_paths())))
            secret = next(read_records(record_paths())).page.rpartition("/")[2]
            projector.goto(f"{url}stage#{secret}")
            expect(projector.locator("#points")).to_have_text(url)
            expect(projector.locator("#slide img")).to_have_attribute("src", qr_image(url))
            for _ in range(3):
                projector.keyboard.press("PageDown")
            phone.goto(url)
            expect(phone.locator("#question")).to_have_text("Who starts an election first?")

            (tmp_path / "fail-PUT").touch()
            phone.get_by_role("button", name="S2").click()
            expect(phone.locator("#trouble")).to_have_text(
                "Your answer has not been sent yet. Retrying…"
            )
            (tmp_path / "fail-PUT").unlink()
            expect(projector.locator("#answers")).to_have_text("1 answer")
            expect(phone.locator("#trouble")).to_be_hidden()
            wait_until(lambda: next(read_records(record_paths())).place == 2)

        for page in pages:
            expect(page.locator("#trouble")).to_contain_text("is lost")
        with lecture(port, url):
            expect(phone.locator("#trouble")).to_be_hidden()
            expect(projector.locator("#trouble")).to_be_hidden()
            answers = projector.locator("#answers")
            expect(answers).to_be_visible()  # the class resumes at its vote
            expect(answers).to_have_text("1 answer")
            projector.keyboard.press("b")  # the presenter page does not open during a vote
            expect(answers).to_be_hidden()
            with projector.expect_popup() as popup:
                projector.keyboard.press("p")
            presenter = popup.value
            expect(presenter.locator("#options strong")).to_have_text(["0", "1", "0"])
            phone.get_by_role("button", name="S1").click()
            expect(presenter.locator("#options strong")).to_have_text(["1", "0", "0"])
            presenter.get_by_role("button", name="QR code").click()
            expect(projector.locator("#slide img")).to_be_visible()
    assert PAGE_ERRORS == []
