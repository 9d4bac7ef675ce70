"""Real members, step by step: they do what the picture shows, and nothing else."""

import shutil
import socket
from contextlib import suppress
from urllib.parse import urlsplit

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.etcd.server.applier import LARGE_PAYLOAD
from learnetcd.etcd.server.http import connection
from learnetcd.etcd.server.stepped import held_cluster
from learnetcd.etcd.server.transport import link
from learnetcd.stepping.session.session import StepSize
from learnetcd.stepping.simulator.decisions import ImpossibleDecisionError
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.views.figures.canvas import symbols
from tests.stepping.session.live import Curl, put, ready_session, step_until
from tests.support.waiting import elapsed, wait_until

pytestmark = pytest.mark.outside


@pytest.fixture
def folder(tmp_path):
    yield tmp_path / "data"
    shutil.rmtree(tmp_path)  # 64 MB for each member


def leader_of(session):
    return next(member.id for member in session.view().members if member.role == "leader")


def outcome_of(session, number):
    return next(client.outcome for client in session.view().clients if client.id == number)


def assert_live_matches_simulation(session):
    """Logs, commit indexes, stores: of the members, of their simulated copy, of the recording."""
    assert session.live_digest() == session._world.checkpoint_digest()
    past = session.past()
    assert past._world.checkpoint_digest() == session.live_digest()
    assert past.state_lines() == session.state_lines()
    assert not session.view().violated


def test_nothing_happens_between_two_steps(folder):
    with ready_session(folder) as session:
        lines, view = session.state_lines(), session.view()
        assert not session.has_updates()
        for url in session.client_urls:
            with socket.create_connection((urlsplit(url).hostname, urlsplit(url).port)):
                pass
        wait_until(elapsed(1.5))  # more than an election timeout, and many heartbeats
        assert session.state_lines() == lines
        assert (session.view().now_ms, session.view().step) == (view.now_ms, view.step)
        assert_live_matches_simulation(session)


@pytest.mark.parametrize("at_the_leader", [True, False])
def test_an_external_write_blocks_until_the_step_that_applies_it(folder, at_the_leader):
    with ready_session(folder) as session:
        leader = leader_of(session)
        member = leader if at_the_leader else leader % 3 + 1
        curl = put(session, member, "msg", "hello")
        number = session.waiting_requests()[0].request_id
        assert outcome_of(session, number) == "pending"
        assert session.choices()[0].text == f"S{member} receives c{number}: put msg=hello"
        while outcome_of(session, number) == "pending":
            assert curl.is_pending
            applied = session.view().members[member - 1].applied_index
            session.forward(StepSize.EFFECT)
        assert curl.outcome() == 201
        assert curl.body["node"]["value"] == "hello"
        view = session.view()
        assert view.members[member - 1].applied_index > applied
        texts = [sentence.text for sentence in session.narration(view.step, view.step)]
        assert any(f"request c{number}" in text for text in texts), texts
        assert_live_matches_simulation(session)


def test_a_read_sees_what_was_written(folder):
    with ready_session(folder) as session:
        written = put(session, 1, "x", "1")
        step_until(session, lambda: not written.is_pending)
        read = Curl(f"{session.client_urls[2]}/v2/keys/x?quorum=true")
        wait_until(session.waiting_requests)
        step_until(session, lambda: not read.is_pending)
        assert (read.status, read.body["node"]["value"]) == (200, "1")


def test_a_client_that_arrives_between_two_views_is_reported_as_an_update(folder):
    with ready_session(folder) as session:
        drawn = session.view()
        Curl(f"{session.client_urls[0]}/v2/keys/x", "PUT", b"value=1")
        wait_until(lambda: len(session.view().clients) > len(drawn.clients))
        assert session.poll_updates()
        assert not session.poll_updates()


def test_an_update_stays_pending_until_the_next_view(folder):
    with ready_session(folder) as session:
        session.view()
        Curl(f"{session.client_urls[0]}/v2/keys/x", "PUT", b"value=1")
        wait_until(session.has_updates)
        assert session.has_updates()
        session.view()
        assert not session.has_updates()


def test_a_crashed_member_restarts_from_its_files(folder):
    with ready_session(folder) as session:
        leader = leader_of(session)
        other = leader % 3 + 1
        curl = put(session, leader, "x", "1")
        step_until(session, lambda: not curl.is_pending)
        hanging = put(session, leader, "y", "2")
        session.forward(StepSize.EFFECT)
        session.crash(leader)
        assert hanging.outcome() == 0, "its connection broke"
        assert session.view().members[leader - 1].role == "down"
        with pytest.raises(OSError, match="refused"):
            socket.create_connection(("127.0.0.1", urlsplit(session.client_urls[leader - 1]).port))
        session.run_until(f"S{other} leads or S{6 - leader - other} leads")
        session.restart(leader)
        step_until(session, lambda: session._cluster.slots[leader].is_ready)
        read = Curl(f"{session.client_urls[leader - 1]}/v2/keys/x?quorum=true")
        wait_until(session.waiting_requests)
        step_until(session, lambda: not read.is_pending)
        assert read.body["node"]["value"] == "1"
        assert_live_matches_simulation(session)


def test_a_partition_blocks_messages_on_real_sockets(folder):
    with ready_session(folder) as session:
        leader = leader_of(session)
        others = "".join(str(member) for member in (1, 2, 3) if member != leader)
        session.cut(f"{leader}|{others}")
        curl = put(session, leader, "x", "1")
        session.run_until("time 10 s", 4000)
        assert curl.is_pending
        assert (
            leader_of(session) != leader
            or len({member.term for member in session.view().members}) > 1
        )
        session.heal()
        session.run_until("quiet", 5000)
        assert_live_matches_simulation(session)


def test_a_paused_member_processes_nothing_and_its_client_waits(folder):
    with ready_session(folder) as session:
        member = leader_of(session) % 3 + 1
        session.pause(member)
        curl = put(session, member, "x", "1")
        for _ in range(20):
            session.forward()
        assert curl.is_pending
        session.resume(member)
        step_until(session, lambda: not curl.is_pending)
        assert curl.status == 201


@pytest.mark.parametrize("gate", ["received", "synced", "committed"])
def test_a_write_waits_at_each_held_gate_of_the_leader(folder, gate):
    with ready_session(folder) as session:
        leader = leader_of(session)
        session.hold_gate(leader, gate)
        curl = put(session, leader, "x", "1")
        session.advance(500)
        assert curl.is_pending
        held = [
            choice for choice in session.choices() if choice.text.startswith(f"held: S{leader}")
        ]
        assert held, [choice.text for choice in session.choices()]
        if gate == "committed":
            session.choose(held[0])
            assert curl.outcome() == 201, "let through, once"
        session.open_gate(leader, gate)
        session.advance(500)
        assert curl.outcome() == 201
        assert_live_matches_simulation(session)


def test_messages_sent_before_a_restart_are_lost_without_blocking(folder, monkeypatch):
    monkeypatch.setattr(held_cluster, "LOST_S", 600)
    with ready_session(folder) as session:
        leader = leader_of(session)
        other = leader % 3 + 1
        for number in range(3):
            session.put(leader, "x", str(number))
        session.run_until(f"S{leader} stored 11")
        before = [packet.link for packet in session.view().packets]
        assert before.count((leader, other)) >= 3
        session.crash(other)
        session.restart(other)
        has_waited_for_timeout = elapsed(held_cluster.LOST_S)
        session.run_until("all applied 11")
        assert not has_waited_for_timeout()
        assert any(
            "lost" in sentence.text for sentence in session.narration(1, session.view().step)
        )
        assert_live_matches_simulation(session)


@pytest.mark.parametrize(
    ("condition", "hangs"), [("stored 9", True), ("committed 9", True), ("S1 applied x=1", False)]
)
def test_run_until_stops_all_members_when_the_condition_holds(folder, condition, hangs):
    with ready_session(folder) as session:
        curl = put(session, 1, "x", "1")
        assert session.run_until(condition).came_true
        lines = session.state_lines()
        if not hangs:
            assert curl.outcome() == 201
        assert Curl(f"{session.client_urls[0]}/version").outcome() == 200
        assert curl.is_pending is hangs
        assert session.state_lines() == lines
        assert_live_matches_simulation(session)
        step_until(session, lambda: not curl.is_pending)


@pytest.mark.plain("it replaces constants")
def test_the_cluster_continues_after_a_gate_is_held_past_all_link_timeouts(folder, monkeypatch):
    """Not ten minutes: who would give up meanwhile waits less long here.

    The clock of the members stands still, so only what runs by the clock on the wall could give up:
    links that hear nothing, and connections that are idle.
    """
    monkeypatch.setattr(link, "SILENCE_S", 1)  # longer than a garbage collection
    monkeypatch.setattr(link, "HEARTBEAT_S", 0.05)
    monkeypatch.setattr(connection, "IDLE_S", 1)
    with ready_session(folder) as session:
        leader = leader_of(session)
        session.hold_gate(leader, "committed")
        curl = put(session, leader, "x", "1")
        session.advance(200)
        held = session.state_lines()
        wait_until(elapsed(2))
        assert (curl.is_pending, session.state_lines()) == (True, held)
        session.open_gate(leader, "committed")
        session.advance(500)
        assert curl.outcome() == 201
        following = put(session, leader % 3 + 1, "y", "1")
        step_until(session, lambda: not following.is_pending)
        assert following.status == 201
        assert_live_matches_simulation(session)


def test_the_health_check_times_out_by_simulated_time(folder):
    with ready_session(folder) as session:
        curl = Curl(f"{session.client_urls[0]}/health")
        number = wait_until(session.waiting_requests)[0].request_id
        # Stepping until the client's thread wakes would move the cut against the members' timers.
        step_until(session, lambda: outcome_of(session, number) != "pending")
        assert (curl.outcome(), curl.body) == (200, {"health": "true"})
        session.cut("1|2|3")
        curl = Curl(f"{session.client_urls[0]}/health")
        wait_until(session.waiting_requests)
        session.advance(900)
        assert curl.is_pending
        session.advance(200)
        assert curl.outcome() == 503
        assert_live_matches_simulation(session)


def test_a_hundred_concurrent_clients_all_get_responses(folder):
    with ready_session(folder) as session:
        keys = session.client_urls[0] + "/v2/keys/k"
        curls = [Curl(f"{keys}{number}", "PUT", b"value=1") for number in range(100)]
        wait_until(lambda: len(session.waiting_requests()) == 100)
        step_until(session, lambda: not any(curl.is_pending for curl in curls), StepSize.TURN)
        assert {curl.status for curl in curls} == {201}
        assert_live_matches_simulation(session)


def test_a_disconnected_client_ends_its_watch(folder):
    with ready_session(folder) as session:
        url = urlsplit(session.client_urls[0])
        with socket.create_connection((url.hostname, url.port)) as client:
            client.sendall(b"GET /v2/keys/x?wait=true HTTP/1.1\r\nHost: h\r\n\r\n")
            wait_until(session.waiting_requests)
            number = session.waiting_requests()[0].request_id
            session.forward()
            assert outcome_of(session, number) == "watching"
        wait_until(lambda: outcome_of(session, number) == "ended")
        assert_live_matches_simulation(session)


def test_a_live_session_cannot_rewind_but_its_past_can_be_opened(folder):
    with ready_session(folder) as session:
        for move in (session.back, session.undo, session.redo, lambda: session.seek(0)):
            with pytest.raises(UserError, match="Press v"):
                move()
        past = session.past()
        assert past.state_lines() == session.state_lines()
        past.back()
        past.crash(1)
        assert session.view().members[0].alive
        with pytest.raises(UserError, match="cannot disable a safety rule"):
            session.set_rule("vote-memory", False)


def test_a_failed_member_reports_its_error_and_the_others_continue(folder):
    with ready_session(folder) as session:
        member = leader_of(session) % 3 + 1

        async def fail():
            session._cluster.slots[member].server.driver.fail(OSError("the disk is full"))

        session._thread.call(fail)
        wait_until(lambda: session._cluster.slots[member].server is None)
        assert not session.view().members[member - 1].alive
        with pytest.raises(UserError, match=f"S{member} has stopped: the disk is full"):
            session.forward()
        curl = put(session, leader_of(session), "x", "1")
        step_until(session, lambda: not curl.is_pending)
        assert curl.status == 201


def test_the_folder_of_a_cluster_can_be_opened_again(folder):
    with ready_session(folder) as session:
        curl = put(session, 1, "x", "1")
        step_until(session, lambda: not curl.is_pending)
        urls = session.client_urls
    with ready_session(folder, seed=2) as session:
        assert session.client_urls == urls
        read = Curl(f"{session.client_urls[1]}/v2/keys/x?quorum=true")
        wait_until(session.waiting_requests)
        step_until(session, lambda: not read.is_pending)
        assert read.body["node"]["value"] == "1"
        assert_live_matches_simulation(session)


def test_a_folder_that_is_opened_again_reuses_no_lease_id(folder):
    """A lease is named after the request that granted it."""
    lease_ids = set()
    for _ in range(2):
        with ready_session(folder, size=1) as session:
            for _ in range(4):
                curl = Curl(f"{session.client_urls[0]}/v3/lease/grant", "POST", b'{"TTL": 600}')
                wait_until(session.waiting_requests)
                step_until(session, lambda curl=curl: not curl.is_pending)
                assert curl.status == 200, curl.body
                lease_ids.add(curl.body["ID"])
    assert len(lease_ids) == 8


def test_a_single_member_cluster_serves_writes(folder):
    with ready_session(folder, size=1) as session:
        curl = put(session, 1, "x", "1")
        step_until(session, lambda: not curl.is_pending)
        assert curl.status == 201
        session.crash(1)
        session.restart(1)
        step_until(session, lambda: session._cluster.slots[1].is_ready)
        assert_live_matches_simulation(session)


@pytest.mark.parametrize("seed", [1, 2, 3])
def test_a_random_live_run_replays_to_the_same_logs_and_stores(folder, seed):
    """Clients, crashes, restarts, walls, pauses; the simulated copy is compared at each step."""
    with ready_session(folder, seed=seed) as session:
        clients = []

        def random_below(step, kind, below):
            return draw(seed, kind, step, below)

        for step in range(40):
            member = 1 + random_below(step, 1, 3)
            is_up = session.view().members[member - 1].alive
            with suppress(UserError, ImpossibleDecisionError):
                match random_below(step, 2, 8):
                    case 0 | 1 | 2 if is_up and session._cluster.slots[member].is_ready:
                        clients.append(put(session, member, f"k{step % 3}", step))
                    case 3:
                        session.cut(("1|23", "12|3", "2>3", "13|2")[random_below(step, 3, 4)])
                    case 4:
                        session.heal()
                    case 5 if is_up:
                        session.crash(member)
                    case 6 if not is_up:
                        session.restart(member)
                    case 7 if is_up:
                        session.time_out(member)
            for _ in range(random_below(step, 4, 12)):
                session.forward((StepSize.EFFECT, StepSize.MESSAGE)[step % 2])
        session.heal()
        for member in session.view().members:
            if not member.alive:
                session.restart(member.id)
        session.run_until("leader", 20_000)
        for _ in range(100):
            session.forward()
        assert_live_matches_simulation(session)
        assert session.view().step > 300
        assert any(client.status == 201 for client in clients)
        text = Recording.from_timeline(session._timeline).text()
        assert Recording.parse(text).play().world.checkpoint_digest() == session.live_digest()


# -- a proxy before them ----------------------------------------------------------------------


def test_a_proxied_write_blocks_until_its_commit_is_stepped(folder):
    with ready_session(folder, proxy=True) as session:
        proxy = session.view().proxy
        assert not session.has_updates()
        assert {*proxy.endpoints} == {"S1", "S2", "S3"}
        assert (proxy.avoided, proxy.under_way) == ((), ())
        curl = Curl(f"{session.proxy_url}/v2/keys/msg", "PUT", b"value=hello")
        wait_until(session.has_updates)
        wait_until(session.waiting_requests)
        endpoint = session.view().proxy.endpoints[0]
        assert session.view().proxy.under_way == (("PUT /v2/keys/msg", endpoint),)
        text = symbols.proxy_text(session.view().proxy)
        assert text.endswith(f", PUT /v2/keys/msg waits for {endpoint}")
        assert session.view().clients[-1].text.endswith(f"→ {endpoint}")
        request_pieces = session.view().clients[-1].exchange().asked
        texts = [
            piece.text
            for piece in request_pieces
            if piece.data.startswith(b"x-forwarded-for: 127.0.0.1")
        ]
        assert texts == ["the client behind a proxy"]
        step_until(session, lambda: not curl.is_pending)
        assert curl.outcome() == 201
        assert session.view().proxy.under_way == ()
        assert_live_matches_simulation(session)


def test_a_proxy_retries_a_read_after_a_crash_but_not_a_write(folder):
    with ready_session(folder, proxy=True) as session:
        url = f"{session.proxy_url}/v2/keys/msg"
        write = Curl(url, "PUT", b"value=hello")
        wait_until(session.waiting_requests)
        read = Curl(url)
        wait_until(lambda: len(session.waiting_requests()) == 2)
        first, second, third = session.view().proxy.endpoints
        session.crash(int(first[1:]))
        assert write.outcome() == 502
        wait_until(lambda: session.view().proxy.under_way == (("GET /v2/keys/msg", second),))
        proxy = session.view().proxy
        assert proxy.endpoints == (second, third)
        assert [name for name, _ in proxy.avoided] == [first]
        assert read.is_pending
        wait_until(session.waiting_requests)
        step_until(session, lambda: not read.is_pending)
        assert read.outcome() == 404


def test_a_large_entry_is_applied_in_the_step_that_shows_it(folder):
    with ready_session(folder) as session:
        number = session.put(leader_of(session), "large", "x" * LARGE_PAYLOAD)
        step_until(session, lambda: outcome_of(session, number) == "done")
        assert_live_matches_simulation(session)
