"""Filtered members serve background requests by themselves, and stop at chosen writes."""

import shutil
from contextlib import closing

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.server.local.control_plane import find_programs
from learnetcd.etcd.server.stepped.ticker import Ticker
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.stepping.session.real.filtered import GRACE_S, FilteredSession, may_write_prefix
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import TellUnreachable
from learnetcd.stepping.stage import Stage
from tests.stepping.session.live import WALL_MS, Curl, choose_ports, put, step_until
from tests.support.waiting import wait_until

pytestmark = pytest.mark.outside


@pytest.fixture
def session(tmp_path, monkeypatch):
    """The test calls `tick` itself."""
    monkeypatch.setattr(Ticker, "start", lambda _: None)
    choose_ports(tmp_path, 3)
    started = FilteredSession(None, tmp_path, stop_at=["/jobs/"], wall_ms=WALL_MS)
    with closing(started):
        started.make_ready()
        yield started
    shutil.rmtree(tmp_path)


def leader_of(session):
    return next(
        member.id for member in session.view().members if member.role == "leader" and member.alive
    )


def is_served(session, curl, now_s):
    """Tick once; the client gets its response if it has left the gate."""
    session.tick(now_s)
    return not session.background.waiting and curl.outcome() in (200, 201)


def test_background_requests_pass_while_a_stopped_write_waits(session):
    assert session.example_commands[0].endswith("put /jobs/msg hello")
    job = put(session, 1, "jobs/1", "a")
    assert is_served(session, put(session, 2, "other", "b"), 100)
    assert [pending.request.path for pending in session.waiting_requests()] == ["/jobs/1"]
    assert not session.unsaved
    step_until(session, lambda: not job.is_pending)
    assert job.status == 201
    assert session.past()._world.checkpoint_digest() == session.live_digest()


def test_background_requests_wait_while_a_write_is_stepped(session):
    job, stage = put(session, leader_of(session), "jobs/1", "a"), Stage(session)
    stage.next()
    other = put(session, 1, "other", "b")
    while (client := stage.view().beat.after.clients[-1]).state == "waiting":
        assert "jobs/1" in client.request
        assert not is_served(session, other, 100)
        stage.next()
    assert job.outcome() == 201
    before, step = stage.view().beat, session.view().step
    assert not is_served(session, other, 101), "the followers have yet to learn of the commit"
    assert is_served(session, other, 101 + GRACE_S)
    after = stage.view().beat
    assert (after.caption, after.after.clients) == (before.caption, before.after.clients)
    assert after.after.last_index == before.after.last_index + 1
    assert session.past().view().step == step


def test_the_store_shows_a_write_waiting_at_each_step_of_its_commit(session):
    job, stage = put(session, leader_of(session), "jobs/1", "a"), Stage(session)
    assert stage.view().picture == "store"
    assert stage.view().beat.board.rows[-1].notes[0].text == "put jobs/1=a"
    progress = []
    while (beat := stage.next().beat).after.clients[-1].state == "waiting":
        assert job.is_pending
        assert not beat.board.tiles or beat.kind == "commit"
        progress.append(beat.board.rows[-1].card.lines[0].text)
    assert progress[0] == "on 1 of 3 disks"
    assert {"on 2 of 3 disks", "on 3 of 3 disks"} & set(progress)
    assert job.outcome() == 201
    assert [tile.text for tile in beat.board.tiles] == ["a"]
    other = put(session, 1, "other", "b")
    assert any(is_served(session, other, now_s) for now_s in (100, 101 + GRACE_S))
    assert sorted(tile.text for tile in stage.view().beat.board.tiles) == ["a", "b"]
    assert stage.show("raft").beat.board is None
    assert Stage(session.past()).view().picture == "store"


def test_election_waits_for_the_user_to_step_it(session):
    crashed = leader_of(session)
    session.crash(crashed)
    member = crashed % 3 + 1
    read = Curl(f"{session.client_urls[member - 1]}/v2/keys/")
    wait_until(session.waiting_requests)
    assert not any(is_served(session, read, now_s) for now_s in (100, 200))
    session.run_until("leader")
    assert any(is_served(session, read, now_s) for now_s in (300, 400))


def test_the_caption_of_a_crash_stays_when_the_others_notice_it():
    session = Session.open()
    session.run_until("leader")
    stage, crashed = Stage(session), leader_of(session) % 3 + 1
    session.crash(crashed)
    assert stage.view().beat.kind == "crash"
    session.choose(TellUnreachable(leader_of(session), crashed))
    assert stage.view().beat.kind == "crash"


def test_the_countdown_runs_from_the_arrival_of_a_write_to_its_response(session):
    session.client_timeout_s = 34
    session.tick(50)
    job = put(session, 1, "jobs/1", "a")
    session.tick(100)
    session.poll_updates()
    session.tick(107)
    assert session.poll_updates()
    assert " 27 s" in session.countdown
    assert session.view().clients[-1].result == session.countdown
    step_until(session, lambda: not job.is_pending)
    session.tick(108)
    assert not session.countdown


def txn(branch, **operation):
    return V3Request(TxnRequest(**{branch: (RequestOp(**operation),)}))


@pytest.mark.parametrize(
    ("request_", "stops"),
    [
        (V3Request(PutRequest(b"/jobs/1")), True),
        (V3Request(PutRequest(b"/jobs")), False),
        (V3Request(RangeRequest(b"/jobs/1")), False),
        (V3Request(DeleteRangeRequest(b"/a", b"/z")), True),
        (V3Request(DeleteRangeRequest(b"/a", b"/jobs/")), False),
        (txn("failure", request_put=PutRequest(b"/jobs/1")), True),
        (txn("success", request_range=RangeRequest(b"/jobs/1")), False),
        (
            txn("success", request_txn=txn("success", request_put=PutRequest(b"/jobs/")).message),
            True,
        ),
        (KeyRequest(Method.GET, "/jobs/1"), False),
        (KeyRequest(Method.POST, "/jobs"), True),
        (KeyRequest(Method.DELETE, "/job"), False),
    ],
    ids=str,
)
def test_writes_under_detects_requests_that_may_write_under_the_prefix(request_, stops):
    assert may_write_prefix(request_, "/jobs/") == stops


def test_missing_kubernetes_programs_come_with_installation_instructions(monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(UserError, match=r"(?s)kube-apiserver.*conda-forge .*kubernetes-server"):
        find_programs()
