"""Real members on the screen: who asks from another terminal is seen, and waits for the keys."""

import os
import shutil
import signal
import socket
import subprocess
import tempfile
from contextlib import contextmanager
from functools import partial
from urllib.parse import urlsplit

import pytest
from h2.connection import H2Connection

from learnetcd.cli import main
from learnetcd.etcd.server.local.temporary_folder import TemporaryFolder
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import MeasureDatabase
from learnetcd.views.controller.controller import Controller
from learnetcd.views.pages.menu import Menu
from learnetcd_tui.app.application import Application
from learnetcd_tui.players.session_player import SessionPlayer
from tests.stepping.session.live import Curl, choose_ports, ready_session, step_until
from tests.stepping.stage.beat_lookup import latest_beat
from tests.support.waiting import TIMEOUT_S, eventually, wait_until
from tests.tui.tabs_host import page_text, subject_of
from tests.tui.terminal_user import use
from tests.tui.test_terminal import COMMAND, PtyApplication, Tmux, is_alive


@pytest.fixture
def folder(tmp_path):
    yield tmp_path / "data"
    shutil.rmtree(tmp_path)


def live_app(session):
    return Application(Controller(session), animates=False)


async def wait_for_text(user, text):
    async def is_shown():
        await user.pilot.pause()
        return text in user.screen

    await eventually(is_shown, lambda: user.screen)


def test_an_external_client_appears_and_gets_its_response_by_stepping(folder):
    with ready_session(folder) as session:
        app = live_app(session)
        curl = Curl(f"{session.client_urls[0]}/v2/keys/msg", "PUT", b"value=hello")

        async def scenario(user):
            app.commands.open_tab("clients")
            await wait_for_text(user, "put msg=hello → S1")
            assert "it is queued" in user.screen
            assert curl.is_pending
            await user.type(".")
            assert curl.is_pending, "its entry is in one log at the most"
            for _ in range(25):
                await user.type(".")
                if not curl.is_pending:
                    break
            assert curl.outcome() == 201
            await wait_for_text(user, "✓ done")
            assert "> PUT /v2/keys/msg HTTP/1.1" in user.screen
            await user.type("i")
            assert "HttpServer.run" in user.screen

        use(app, scenario)


def test_the_disk_shows_a_real_entry_before_and_after_its_fsync(folder):
    with ready_session(folder) as session:
        controller = Controller(session)
        Curl(f"{session.client_urls[0]}/v2/keys/msg", "PUT", b"value=hello")
        wait_until(session.waiting_requests)
        seen = []
        for _ in range(12):
            controller.do("effect")
            for member in session.view().members:
                controller.member = member.id
                seen.append(page_text("disk", subject_of(controller)))
        assert any("msg=hello written, not synced" in text for text in seen)
        assert any("msg=hello" in text.partition("fsync")[0] for text in seen)


def test_a_proxy_can_be_selected_and_explained_like_a_member(folder):
    with ready_session(folder, proxy=True) as session:
        app = live_app(session)
        curl = Curl(f"{session.proxy_url}/v2/keys/msg", "PUT", b"value=hello")

        async def scenario(user):
            await user.type("I")
            await user.click("Proxy")
            await wait_for_text(user, "PUT /v2/keys/msg → S")
            assert f"Proxy at {session.proxy_url}" in user.screen
            await user.click("tries S")
            await user.type("enter")
            assert "Why the proxy forwards to S" in user.screen
            assert "/v2/keys/msg is waiting" in user.screen
            assert curl.is_pending
            await user.type("v", "I")
            assert "This run" in user.screen
            assert "Proxy" not in user.screen, "its past has no proxy"
            await user.type("v")
            assert "Proxy" in user.screen

        use(app, scenario)


def test_run_until_shows_live_progress_and_space_stops_it(folder):
    with ready_session(folder) as session:
        app = live_app(session)
        controller = app.controller

        async def scenario(user):
            controller.do("until", "nonsense")
            assert not controller.goal
            controller.do("until", "S1 applied q=1")
            await wait_for_text(user, "Running until S1 applied q=1. Press space to stop.")
            await user.type("space")
            assert not controller.goal
            controller.do("until", "S1 applied q=1")
            curl = Curl(f"{session.client_urls[0]}/v2/keys/q", "PUT", b"value=1")
            await wait_for_text(user, "S1 applied q=1: true at")
            assert not controller.goal
            assert curl.outcome() == 201
            controller.do("until", "S1 applied q=1")
            assert "true at" in controller.notice, "it holds already"
            controller.do("until", "term 99")
            controller.goal_left_ms = 1
            await wait_for_text(user, "term 99: not true at")

        use(app, scenario)


def test_one_key_toggles_between_the_live_cluster_and_its_past(folder):
    with ready_session(folder) as session:
        controller = Controller(session)
        controller.do("back")
        assert "Press v" in controller.notice
        here = session.view().step
        controller.do("past")
        assert controller.session is not session
        assert controller.session.view().step == here
        controller.do("back")
        assert controller.session.view().step < here
        controller.do("crash")
        controller.do("past")
        assert controller.session is session
        assert (session.view().step, session.view().members[0].alive) == (here, True)


def test_the_past_key_in_a_simulated_run_suggests_stepping_back():
    controller = Controller(Session.open())
    controller.do("past")
    assert controller.notice == "This session is already simulated. Press , to step back."


def test_a_member_failure_is_shown_on_the_screen(folder):
    with ready_session(folder) as session:

        async def failing():
            session._cluster.slots[1].server.driver.fail(OSError("the disk is full"))

        async def shows_crash(user):
            await user.pilot.pause()
            beat = user.app.state.view.beat
            return (beat.kind, beat.focus) == ("crash", (1,)) and beat.caption in user.screen

        async def scenario(user):
            session._thread.call(failing)
            await wait_for_text(user, "S1 has stopped: the disk is full")
            await eventually(partial(shows_crash, user), lambda: user.screen)

        use(live_app(session), scenario)


@pytest.mark.parametrize("ending", [signal.SIGTERM, signal.SIGKILL, "the terminal is closed"])
def test_no_port_child_or_lock_remains_after_any_exit(folder, tmp_path, ending):
    choose_ports(folder, 3)
    urls = [line.split()[1] for line in (folder / "addresses").read_text().splitlines()]
    terminal = Tmux(
        tmp_path / "tmux",
        120,
        40,
        XDG_STATE_HOME=str(tmp_path),
        arguments=("--live", "--data-dir", str(folder)),
    )
    try:
        terminal.wait_for("real members")
        curl = Curl(f"{urls[1]}/v2/keys/msg", "PUT", b"value=hello")
        terminal.wait_for("A client is waiting.")
        assert curl.is_pending
        terminal.press("Space", "+", "+", "+")
        wait_until(lambda: not curl.is_pending)
        assert curl.status == 201
        process = terminal.pid()
        assert children_of(process) == "", "the members are threads of ours, or tasks"
        if isinstance(ending, str):
            terminal.kill()
        else:
            os.kill(process, ending)
            terminal.wait_for("exit code")
        wait_until(lambda: not is_alive(process))
    finally:
        terminal.kill()
    for url in urls:
        with pytest.raises(OSError, match="refused"):
            socket.create_connection(("127.0.0.1", urlsplit(url).port))
    with ready_session(folder) as again:
        read = Curl(f"{again.client_urls[0]}/v2/keys/msg?quorum=true")
        wait_until(again.waiting_requests)
        step_until(again, lambda: not read.is_pending)
        assert read.body["node"]["value"] == "hello"


def children_of(process):
    return subprocess.run(["pgrep", "-P", str(process)], capture_output=True, text=True).stdout


@pytest.mark.parametrize("ending", [signal.SIGKILL, "the terminal is closed"])
def test_the_temporary_folder_is_removed_at_exit_or_by_the_next_run(tmp_path, monkeypatch, ending):
    terminal = Tmux(tmp_path / "tmux", 80, 24, TMPDIR=str(tmp_path), arguments=("--live",))
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    try:
        terminal.wait_for("real members")
        (folder,) = tmp_path.glob("learnetcd-live-*")
        TemporaryFolder().release_and_remove()
        assert folder.exists(), "somebody has it"
        if ending is signal.SIGKILL:
            os.kill(terminal.pid(), ending)
            terminal.wait_for("exit code")
            assert folder.exists(), "who is killed does nothing any more"
            TemporaryFolder().release_and_remove()
    finally:
        terminal.kill()
    wait_until(lambda: not folder.exists())


def test_a_blocked_terminal_does_not_stall_the_cluster(folder, tmp_path):
    choose_ports(folder, 3)
    url = (folder / "addresses").read_text().split()[1]
    tui = PtyApplication(tmp_path, [*COMMAND, "--live", "--data-dir", str(folder)])
    try:
        tui.wait_for(b"real members")
        os.write(tui.master_fd, b" +++")
        tui.wait_for(b"pause")
        for _ in range(25):
            os.write(tui.master_fd, b"t")  # light and dark: the whole screen, and nobody reads it
            assert Curl(f"{url}/v2/keys/").outcome() == 200
        assert Curl(f"{url}/v2/keys/q", "POST", b"value=hello").outcome() == 201
        tui.process.send_signal(signal.SIGTERM)
        assert tui.wait_for_exit() == 143
    finally:
        if tui.process.poll() is None:
            tui.process.kill()
            tui.process.wait()


@pytest.mark.parametrize(
    ("args", "expected"),
    [
        (("--size", "3"), "--size requires --live."),
        (("--proxy",), "--proxy requires --live."),
        (("--live", "--members", "3"), "Use --size instead."),
        (("--live", "--size", "9"), "1 to 7 members, not 9."),
        (
            ("--live", "--scene", "snapshot"),
            "The scene snapshot sets knobs, which real servers do not support.",
        ),
        (("--live", "--scene", "rafty"), "rafty"),
        (("--live", "--profile", "rafty"), "rafty"),
        (("--attach", "http://127.0.0.1:1", "--live"), "--live cannot be used with --attach"),
        (("--attach", "http://127.0.0.1:1", "--seed", "2"), "--seed cannot be used with --attach"),
        (("--live", "--ca-file", "/a.pem"), "--ca-file requires --attach"),
        (("--attach", "m1"), "expects a URL such as http://127.0.0.1:2379"),
        (("--attach", "http://[::1"), "expects a URL such as http://127.0.0.1:2379"),
        (("--attach", "http://127.0.0.1:1"), "Cannot attach to http://127.0.0.1:1"),
    ],
)
def test_incompatible_options_are_rejected(capsys, monkeypatch, tmp_path, args, expected):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    assert main(["tui", "--narrate", *args]) == 2
    assert list(tmp_path.iterdir()) == [], "nothing is left of what did not begin"
    assert expected in capsys.readouterr().err


def test_a_restart_invents_no_client_and_the_history_survives_a_visit_to_the_past(folder):
    with ready_session(folder) as session:
        controller = Controller(session)
        stage = controller.stage
        follower = next(one for one in stage.show("raft").beat.after.members if one.timer)
        session.crash(follower.id)
        session.restart(follower.id)

        def has_published():
            beat = stage.next().beat
            assert not beat.after.clients
            return "applies the entry that publishes" in beat.caption

        wait_until(has_published)
        for picture in ("member", "store", "history", "raft"):
            stage.show(picture)
            captions = [beat.caption for beat in stage.beats()]
            assert not [text for text in captions if "/0/" in text or "client sends" in text]
        for _ in range(2):
            controller.do("past")
            controller.stage.view()
        assert [beat.caption for beat in controller.stage.beats()] == captions


def test_a_late_report_of_the_database_size_does_not_replace_the_caption(folder):
    with ready_session(folder) as session:
        past = session.past()
    past.crash(1)
    past.execute([MeasureDatabase(2, 1 << 20)])
    stage = Controller(past).stage
    assert stage.show("raft").beat.caption == latest_beat(stage, "crash", 1).caption


def test_the_title_distinguishes_live_from_past_and_the_past_warns_once(folder):
    with ready_session(folder) as session:
        app = live_app(session)

        async def scenario(user):
            assert "● real members" in user.screen
            await user.type("v")
            assert "◌ simulated past" in user.screen
            await user.type("3K")
            assert "the real members won't be affected" in user.screen
            assert app.controller.session.view().members[2].alive
            await user.type("K")
            assert not app.controller.session.view().members[2].alive
            await user.type("P")
            assert app.question is not None, "it warns once"
            await user.type("escape", "v")
            assert app.controller.session.view().members[2].alive
            await user.type("3K")
            assert not session.view().members[2].alive
            assert "● real members" in user.screen

        use(app, scenario)


def test_branches_of_the_past_are_kept_between_visits(folder):
    with ready_session(folder) as session:
        controller = Controller(session)
        for action in ("past", "back", "crash", "crash"):
            controller.do(action)
        tried = controller.session.view().branch
        controller.do("past")
        assert "Your branches are kept" in controller.notice
        controller.do("next_change")
        controller.do("past")
        assert controller.session.view().step == session.view().step
        controller.do("branch", tried)
        assert not controller.session.view().members[0].alive


def test_a_polling_client_does_not_starve_a_write_on_the_stage(folder):
    with ready_session(folder) as session:
        app = live_app(session)
        url = f"{session.client_urls[0]}/v2/keys/msg"
        write = Curl(url, "PUT", b"value=hello")

        async def step(user):
            await wait_for_text(user, "waiting…")
            for _ in range(20):
                await user.type("right")
                if any(
                    client.outcome == "done" and client.text.startswith("put msg=hello")
                    for client in session.view().clients
                ):
                    tiles = app.state.view.beat.board.tiles
                    assert [tile.text for tile in tiles] == ["hello"]
                    return
                if not session.waiting_requests():
                    polls.append(Curl(url))
                    await eventually(session.waiting_requests)
            pytest.fail("the write was never answered")

        polls = []
        use(app, step)
        assert write.outcome() == 201
        assert polls


@contextmanager
def waiting_put(session):
    """A gRPC write that waits at a gate, and whose client gives up at the end of the block."""
    url, h2 = urlsplit(session.client_urls[0]), H2Connection()
    h2.initiate_connection()
    target = {":method": "POST", ":scheme": "http", ":authority": url.netloc}
    headers = {":path": "/etcdserverpb.KV/Put", "content-type": "application/grpc"}
    h2.send_headers(1, list((target | headers).items()))
    h2.send_data(1, b"\0\0\0\0\x03\x0a\x01a", end_stream=True)  # a framed put of the key a
    with socket.create_connection((url.hostname, url.port), TIMEOUT_S) as client:
        client.sendall(h2.data_to_send())
        wait_until(session.waiting_requests)
        yield


def test_playing_answers_a_client_well_within_the_timeout_of_etcdctl(folder):
    with ready_session(folder) as session:
        player = SessionPlayer(Controller(session))
        player.toggle_play()
        with waiting_put(session):
            for _ in range(30):  # 3 s on the player's clock
                player.state()
                player.tick(0.1)
            assert player.state().view.beat.after.clients[-1].response == "OK"


@pytest.mark.parametrize(("steps", "outcome"), [(0, "discarded"), (1, "may still commit")])
def test_the_stage_says_that_a_client_gave_up_and_what_to_do(folder, steps, outcome):
    with ready_session(folder) as session:
        player = SessionPlayer(Controller(session))
        with waiting_put(session):
            for _ in range(steps):
                player.next()
        wait_until(lambda: "gave up" in player.state().hint)
        player.next()
        assert outcome in player.state().hint
        assert "--command-timeout" in player.state().hint


def test_the_menu_offers_only_what_real_members_can_do(folder):
    with ready_session(folder) as session:
        controller = Controller(session)
        commands = [item.command for item in Menu(controller).find("all")]
        simulated = (
            "disk S1 full",
            "lose disk",
            "rule",
            "prevote",
            "add",
            "take",
            "quota",
            "defrag",
        )
        assert not [command for command in commands if command.startswith(simulated)]
        assert {"crash S1", "reboot S1", "P", "v"} <= {*commands}
        assert not {"z", ",", "$", "O", "F", "B", "Y"} & {*commands}
        for command in ("reboot S1", "power off", "power on"):
            controller.do("more", command)
            assert not controller.was_rejected, controller.notice
