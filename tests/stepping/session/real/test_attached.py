"""Servers in processes of their own, watched and held from here; and nothing of it is left."""

import http.server
import io
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.etcd.net.credentials import Credentials, credentials_from_environment
from learnetcd.etcd.server.secure import certificates
from learnetcd.stepping.session.real.attached import AttachedSession
from learnetcd.stepping.session.session import StepSize
from learnetcd.stepping.session.views import Mark
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import ACTIONS, Controller
from learnetcd.views.pages.catalog import SECTIONS
from learnetcd_tui.app.application import Application
from tests.etcd.etcdctl.running import run
from tests.etcd.server.monitored import samples_of
from tests.support.certificates import pki
from tests.support.processes import OURS, Process, environment, free_ports, url_of
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.tui.tabs_host import page_text, subject_of
from tests.tui.terminal_user import screen_after

pytestmark = pytest.mark.outside

FLAGS = ("--trace-stream", "--allow-hold")


@pytest.fixture(autouse=True)
def long_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    """On a busy machine, checking a password takes longer than a user would wait."""
    monkeypatch.setattr("learnetcd.etcd.server.observe.trace_client.RESPONSE_TIMEOUT_S", TIMEOUT_S)


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Process]:
    folder = tmp_path_factory.mktemp("attached")
    server = Process(OURS, folder / "data", *FLAGS).wait_until_ready()
    yield server
    server.stop()
    shutil.rmtree(folder)  # a log is a file of 64 MB


@contextmanager
def attached_session(
    *urls: str, credentials: Credentials | None = None
) -> Iterator[AttachedSession]:
    session = AttachedSession(urls, credentials)
    try:
        yield session
    finally:
        session.close()


def wait(session: AttachedSession, condition: Callable[[], bool]) -> None:
    def holds_after_update() -> bool:
        session.has_updates()
        return condition()

    wait_until(holds_after_update, lambda: [line.text for line in session.narration(1, 10_000)])


def narration_text(session: AttachedSession) -> str:
    return "\n".join(sentence.text for sentence in session.narration(1, 10_000))


def write_in_another_thread(server: Process, key: str) -> threading.Thread:
    thread = threading.Thread(target=server.put, args=(key, "1"))
    thread.start()
    return thread


def test_a_write_appears_in_the_narration_the_log_and_the_keys(server: Process):
    with attached_session(server.url) as session:
        server.put("/x", "1")
        wait(session, lambda: "responds to request c1 (put x=1)" in narration_text(session))
        wait(session, lambda: session.view().members[0].keyspace(9).keys != ())
        (member,) = session.view().members
        (entry,) = member.entries(member.last_index, member.last_index)
        assert (member.role, entry.text, entry.mark) == ("leader", "x=1", Mark.APPLIED)
        assert session.view().clients[-1].outcome == "done"
        output = session.narration(1, 10_000)
        assert any(sentence.citation.startswith("Raft") for sentence in output)
        assert {sentence.step for sentence in output} == set(range(1, session.view().length + 1))
        assert "leader t2" in session.state_lines()[0]


def test_recent_events_can_be_replayed(server: Process):
    with attached_session(server.url) as session:
        for value in ("v-one", "v-two"):
            server.put("/past", value)
            wait(session, lambda value=value: value in keyspace_text(session))
        controller = Controller(session)
        controller.do("back")
        assert "v replays their recent events" in controller.notice
        controller.do("past")
        assert "These are the servers' recent events" in controller.notice
        past, end = controller.session, session.view().length
        assert (past.view().step, keyspace_text(past)) == (end, keyspace_text(session))
        while "v-two" in keyspace_text(past):
            controller.do("back")
        assert "v-one" in keyspace_text(past)
        assert past.view().step < end
        controller.do("past")
        assert controller.session is session


def keyspace_text(session: AttachedSession) -> str:
    """The keys, with their values."""
    return str(session.view().members[0].keyspace(9).keys)


def test_stepping_releases_a_held_write(server: Process):
    with attached_session(server.url) as session:
        member = session.view().members[0].id
        session.hold_gate(member, "synced")
        writing = write_in_another_thread(server, "/held")
        wait(session, lambda: any("first WalSynced" in c.text for c in session.choices()))
        assert writing.is_alive()
        session.forward(StepSize.MESSAGE)
        writing.join(TIMEOUT_S)
        assert not writing.is_alive()
        session.open_gate(member, "synced")
        wait(session, lambda: not any("held" in choice.text for choice in session.choices()))


def test_closing_the_session_releases_held_writes(server: Process):
    with attached_session(server.url) as session:
        session.hold_gate(session.view().members[0].id, "committed")
        writing = write_in_another_thread(server, "/closed")
        wait(session, lambda: "committed: 1 wait" in str(session.choices()))
    writing.join(TIMEOUT_S)
    assert server.value("/closed") == "1"


def test_an_application_that_is_killed_leaves_nothing_held(server: Process):
    command = [sys.executable, "-m", "learnetcd", "tui", "--narrate", "--attach", server.url]
    watching = subprocess.Popen(
        command,
        env=environment(),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        bufsize=1,
    )
    assert watching.stdin is not None
    assert watching.stdout is not None
    watching.stdin.write("Z hold synced\nZ hold nosuch\n")
    # The first line was carried out when the second is refused.
    assert any("nosuch" in line for line in watching.stdout), "it ended early"
    writing = write_in_another_thread(server, "/killed")
    wait_until(lambda: samples_of(server)["etcd_server_proposals_pending"])
    server.wait_until_idle()
    assert writing.is_alive()
    watching.send_signal(signal.SIGKILL)
    watching.wait()
    watching.stdin.close()
    watching.stdout.close()
    writing.join(TIMEOUT_S)
    assert server.value("/killed") == "1"


def test_attached_servers_reject_stepping_rewinding_and_requests(server: Process):
    with attached_session(server.url) as session:
        member = session.view().members[0].id
        for action in (
            session.forward,
            session.back,
            lambda: session.seek(1),
            lambda: session.choose(session.choices()[0]),
            session.full,
        ):
            with pytest.raises(UserError, match="run on their own"):
                action()
        controller = Controller(session)
        for name, args in (
            *(("step", ""), ("back", ""), ("seek", "1"), ("take", ""), ("undo", ""), ("redo", "")),
            *(("put", "x=1"), ("get", "x"), ("get", "x watch"), ("why", ""), ("until", "leader")),
            *(("time_out", ""), ("crash", ""), ("restart", ""), ("cut", "1|23"), ("heal", "")),
            *(("more", "pause"), ("more", "transfer 2"), ("more", "remove 2"), ("more", "add 4")),
            *(("profile", "paper"), ("branch", "main"), ("save", "/nowhere/at/all")),
            *(("export", "space-time.svg"), ("export", "causes.svg"), ("export", "share.code")),
        ):
            controller.do(name, args)
            assert "run on their own" in controller.notice, (name, args)
        with pytest.raises(UserError, match="gate"):
            session.hold_gate(member, "nosuch")
        session.advance(1000)
        assert session.rules() == session.invariants() == session.script() == ()


def test_a_digit_selects_a_server_in_name_order(tmp_path: Path):
    servers = [Process(OURS, tmp_path / name, *FLAGS, name=name) for name in ("m3", "m1", "m2")]
    try:
        with attached_session(*(server.wait_until_ready().url for server in servers)) as session:
            assert [member.name for member in session.view().members] == ["m1", "m2", "m3"]
            controller = Controller(session)
            controller.do("choose_member", "2")
            controller.do("more", "hold synced")
            wait(session, lambda: "held: m2 synced" in str(session.choices()))
            assert "held: m1" not in str(session.choices())
    finally:
        for server in servers:
            server.stop()
            shutil.rmtree(server.data)


def test_a_server_that_dies_is_shown_as_down_and_found_again(server: Process, tmp_path_factory):
    folder = tmp_path_factory.mktemp("dying")
    dying = Process(OURS, folder / "data", *FLAGS).wait_until_ready()
    with attached_session(server.url, dying.url) as session:
        wait(
            session,
            lambda: [member.role for member in session.view().members] == ["leader", "leader"],
        )
        dying.stop(signal.SIGKILL)
        wait(
            session,
            lambda: [member.role for member in session.view().members] == ["leader", "down"],
        )
        assert "is unreachable" in narration_text(session)
        ports = (dying.port, dying.peer_port)
        again = Process(OURS, folder / "data", *FLAGS, ports=ports).wait_until_ready()
        wait(
            session,
            lambda: [member.role for member in session.view().members] == ["leader", "leader"],
        )
        again.stop()
    shutil.rmtree(folder)


def test_attach_uses_etcdctls_certificate_variables(tmp_path: Path):
    url = url_of(free_ports(1)[0]).replace("http:", "https:")
    tls = certificates.server_flags(pki())
    url_flags = (f"--listen-client-urls={url}", f"--advertise-client-urls={url}")
    server = Process(OURS, tmp_path / "data", *FLAGS, *tls, *url_flags).wait_until_ready()
    variables = {
        "ETCDCTL_CA_FILE": str(pki() / "ca.pem"),
        "ETCDCTL_CERT_FILE": str(pki() / "client.pem"),
        "ETCDCTL_KEY_FILE": str(pki() / "client-key.pem"),
    }
    try:
        with pytest.raises(UserError, match="TLS handshake failed"):
            AttachedSession([url])
        with attached_session(url, credentials=credentials_from_environment(variables)) as session:
            assert session.view().members[0].role == "leader"
    finally:
        server.stop()
        shutil.rmtree(server.data)


def test_attach_uses_etcdctls_username_variable(tmp_path: Path):
    server = Process(OURS, tmp_path / "data", *FLAGS).wait_until_ready()
    try:
        for line in ("user add root:secret", "auth enable"):
            assert run("--endpoints", server.url, *line.split()).code == 0
        for username in ("", "root:wrong"):
            with pytest.raises(UserError, match="it responded with 401 at /debug/member"):
                AttachedSession(
                    [server.url], credentials_from_environment({"ETCDCTL_USERNAME": username})
                )
        root = credentials_from_environment({"ETCDCTL_USERNAME": "root:secret"})
        with attached_session(server.url, credentials=root) as session:
            session.hold_gate(session.view().members[0].id, "synced")
            assert session.view().members[0].role == "leader"
    finally:
        server.stop()
        shutil.rmtree(server.data)


def test_attach_accepts_etcdctls_flags_and_prompts_for_a_password(tmp_path: Path, run_attach):
    url = url_of(free_ports(1)[0]).replace("http:", "https:")
    client_flags = certificates.client_flags(pki())
    url_flags = (f"--listen-client-urls={url}", f"--advertise-client-urls={url}")
    tls = certificates.server_flags(pki())
    server = Process(OURS, tmp_path / "data", *FLAGS, *tls, *url_flags).wait_until_ready()
    try:
        for line in ("user add root:secret", "auth enable"):
            assert run("--endpoints", url, *client_flags, *line.split()).code == 0
        root = ("-u", "root")
        assert "it responded with 401" in run_attach("wrong\n", url, *client_flags, *root)
        assert f"Attached to {url}." in run_attach("secret\nq\n", url, *client_flags, *root)
        assert f"Attached to {url}." in run_attach(
            "q\n", url, *client_flags, "--username=root:secret"
        )
    finally:
        server.stop()
        shutil.rmtree(server.data)


@pytest.fixture
def run_attach(monkeypatch, capsys) -> Callable[..., str]:
    """What is said by `learnetcd tui --attach URL` with these flags and lines."""

    def run_with_input(lines: str, url: str, *flags: str) -> str:
        monkeypatch.setattr(sys, "stdin", io.StringIO(lines))
        main(["tui", "--narrate", "--attach", url, *flags])
        output = capsys.readouterr()
        return output.out + output.err

    return run_with_input


@pytest.mark.parametrize(
    ("flags", "sentence"),
    [
        (("--ca-file=/no.pem",), "open /no.pem: no such file or directory."),
        (("--cert-file=/a.pem",), "KeyFile and CertFile must both be present"),
    ],
)
def test_an_unusable_tls_file_is_reported(run_attach, flags, sentence):
    assert sentence in run_attach("", "https://127.0.0.1:1", *flags)


def test_a_username_without_a_password_is_rejected():
    with pytest.raises(UserError, match="expected NAME:PASSWORD"):
        credentials_from_environment({"ETCDCTL_USERNAME": "root"})


def test_no_tui_action_crashes_on_an_attached_session(server: Process, tmp_path: Path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with attached_session(server.url) as session:
        controller = Controller(session)
        for args in ("", "x=1", "1|23", "skew 900", "hold synced", "open synced", "leader", "1"):
            for action in ACTIONS:
                controller.do(action, args)
                controller.stage.view()
                controller.set_session(session)
        assert list(tmp_path.iterdir()) == []


def test_attaching_to_an_unreachable_server_fails():
    url = url_of(free_ports(1)[0])
    with pytest.raises(UserError, match=f"Cannot attach to {url}"):
        AttachedSession([url])


class NonEtcdHandler(http.server.BaseHTTPRequestHandler):
    """Serves HTTP, and is no etcd."""

    body = b"<html>"

    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(self.body)))
        self.end_headers()
        self.wfile.write(self.body)

    def log_message(self, *_: object) -> None:
        """Be silent."""


@contextmanager
def mock_server(handler: type[http.server.BaseHTTPRequestHandler]) -> Iterator[str]:
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.02,))
        thread.start()
        try:
            yield url_of(server.server_address[1])
        finally:
            server.shutdown()
            thread.join()


@pytest.mark.parametrize("body", [b"<html>", b"[1]", b"{}", b'{"role": 7}', b"\xff"])
def test_attaching_to_a_non_etcd_server_fails(body: bytes):
    handler = type("Answering", (NonEtcdHandler,), {"body": body})
    with mock_server(handler) as url, pytest.raises(UserError, match="Cannot attach"):
        AttachedSession([url])


def test_the_stage_shows_an_attached_server(server: Process):
    with attached_session(server.url) as session:
        server.put("/staged", "1")
        wait(session, lambda: "put staged=1" in narration_text(session))

        def is_shown_as_committed() -> bool:
            log = Stage(session).view().beat.after.members[0].log
            return any(tile.text == "staged=1" and tile.state == "committed" for tile in log)

        wait(session, is_shown_as_committed)
        subject = subject_of(Controller(session))
        pages = {name: page_text(name, subject) for name in SECTIONS}
        assert "not visible from here" in pages["messages"]
        assert "not visible from here" in pages["tasks"]
        assert "cannot be checked here" in pages["safety"]
        assert "Invariants" not in pages["more"]
        assert "seed" not in pages["run"]
        assert "staged = 1" in pages["store"]
        assert "staged=1" in pages["disk"].partition("fsync")[0]
        assert "def " in pages["code"]
        application = Application(Controller(session), animates=False)
        keys = ("right", "left", "v", "K", "down", "P", "enter", "space", "escape")
        text = screen_after(application, *keys)
        assert "★ leader" in text
        assert "K crash" not in text
        assert "staged=1 ✓" in text
