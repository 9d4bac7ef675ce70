"""What only real members can show: their files, their sockets, their tasks."""

import shutil
from pathlib import Path

import pytest

from learnetcd.stepping.session.session import StepSize
from tests.stepping.session.live import Curl, put, ready_session, step_until
from tests.support.waiting import wait_until

pytestmark = pytest.mark.outside


@pytest.fixture
def folder(tmp_path):
    yield tmp_path / "data"
    shutil.rmtree(tmp_path)


def wal_of(folder: Path, member: int) -> bytes:
    (file,) = sorted((folder / f"S{member}/member/wal").glob("*.wal"))
    return file.read_bytes()


def view_of(session, member):
    return session.view().members[member - 1]


def lines_of(pieces):
    return b"".join(piece.data for piece in pieces).decode().split("\r\n")


def test_the_records_of_a_real_member_are_the_bytes_of_its_file(folder):
    with ready_session(folder) as session:
        before = view_of(session, 1).records(1000)
        curl = put(session, 1, "msg", "hello")
        step_until(session, lambda: not curl.is_pending)
        step_until(session, lambda: "msg=hello" in view_of(session, 1).records(1000)[-2].text)
        records, data = view_of(session, 1).records(1000), wal_of(folder, 1)
        assert records[: len(before)] == before
        assert [record.text for record in records[:2]] == [
            "checksum so far: 00000000",
            next(record.text for record in records if record.text.startswith("S1's log, cluster")),
        ]
        assert (
            b"".join(record.data for record in records)
            == data[: records[-1].offset] + records[-1].data
        )
        for record in records:
            assert record.data == data[record.offset : record.offset + len(record.data)]
            assert b"".join(piece.data for piece in record.pieces()) == record.data
        files = view_of(session, 1).files()
        assert Path(files[0].name) == folder / "S1" / "member"
        assert (folder / "S1/member" / files[1].name).exists()


def test_only_records_awaiting_a_sync_count_as_unsynced(folder):
    """The rest a real disk has long since, whether the member was told or not."""
    with ready_session(folder) as session:
        leader = next(member.id for member in session.view().members if member.role == "leader")
        session.advance(1000)
        assert [member.unsynced_records for member in session.view().members] == [0, 0, 0]
        session.hold_gate(leader, "synced")
        put(session, leader, "x", "1")
        session.advance(200)
        assert view_of(session, leader).unsynced_records > 0
        session.open_gate(leader, "synced")
        session.advance(200)
        assert view_of(session, leader).unsynced_records == 0


def test_a_crash_leaves_the_state_that_after_crash_predicted(folder):
    with ready_session(folder) as session:
        leader = next(member for member in session.view().members if member.role == "leader")
        put(session, leader.id, "x", "1")
        while "x=1" not in view_of(session, leader.id).after_crash():
            session.forward(StepSize.EFFECT)
        view = view_of(session, leader.id)
        assert view.unsynced_records, "it has not heard that its disk has it"
        wait_until(lambda: any("x=1" in record.text for record in view.records(2)))
        predicted = view.after_crash()
        session.crash(leader.id)
        down = view_of(session, leader.id)
        assert down.after_crash() == predicted
        assert any("x=1" in record.text for record in down.records(2)), "files are read without it"


def test_an_exchange_shows_the_bytes_that_crossed_the_socket(folder):
    with ready_session(folder) as session:
        curl = put(session, 2, "msg", "hello")
        (waiting,) = [client for client in session.view().clients if "is queued" in client.truth]
        request = lines_of(waiting.exchange().asked)
        assert request[0] == "PUT /v2/keys/msg HTTP/1.1"
        assert f"Host: {session.client_urls[1].removeprefix('http://')}" in request
        assert request[-1] == "value=hello"
        assert waiting.exchange().told == ()
        step_until(session, lambda: not curl.is_pending)
        (done,) = [client for client in session.view().clients if client.id == waiting.id]
        response = lines_of(done.exchange().told)
        assert response[0] == "HTTP/1.1 201 Created"
        assert f"X-Etcd-Index: {view_of(session, 2).keyspace(1).etcd_index}" in response
        assert done.exchange().told[0].text == "success: a new key was created"
        assert (
            done.exchange().curl
            == f"curl -X PUT {session.client_urls[1]}/v2/keys/msg -d value=hello"
        )


def test_a_gateway_call_is_shown_as_http(folder):
    with ready_session(folder) as session:
        body = b'{"key": "eA==", "value": "MQ=="}'
        curl = Curl(f"{session.client_urls[1]}/v3/kv/put", "POST", body)
        wait_until(session.waiting_requests)
        number = session.waiting_requests()[0].request_id
        step_until(session, lambda: not curl.is_pending)
        (done,) = [client for client in session.view().clients if client.id == number]
        assert lines_of(done.exchange().asked)[0] == "POST /v3/kv/put HTTP/1.1"
        assert lines_of(done.exchange().asked)[-1] == body.decode()
        assert lines_of(done.exchange().told)[0] == "HTTP/1.1 200 OK"
        assert "/v3/kv/put" in done.exchange().curl


def test_no_password_of_a_v3_user_is_shown(folder):
    with ready_session(folder) as session:
        body = b'{"name": "ann", "password": "open sesame"}'
        curl = Curl(f"{session.client_urls[1]}/v3/auth/user/add", "POST", body)
        wait_until(session.waiting_requests)
        number = session.waiting_requests()[0].request_id
        step_until(session, lambda: not curl.is_pending)
        (done,) = [client for client in session.view().clients if client.id == number]
        assert done.exchange().silence == "hidden, because it may contain a password"
        assert "sesame" not in f"{done.text} {done.exchange()} {session._cluster.capture.exchanges}"


def test_an_internal_client_has_equivalent_curl_and_etcdctl_commands(folder):
    with ready_session(folder) as session:
        number = session.put(1, "x", "5")
        (client,) = [client for client in session.view().clients if client.id == number]
        assert (
            client.exchange().curl == f"curl -X PUT {session.client_urls[0]}/v2/keys/x -d value=5"
        )
        assert "--timeout 10m --total-timeout 10m set /x 5" in client.exchange().etcdctl


def test_the_work_view_lists_a_members_tasks_and_gate_queues(folder):
    with ready_session(folder) as session:
        put(session, 1, "x", "1")

        def work_between_syncs():
            """The commit index is synced by a real timer, so a sync can start at any moment."""
            work = view_of(session, 1).work()
            waits = {task.name: task.waits_for for task in work.tasks}
            return work if waits["GroupCommit.keep_syncing"] == "an event" else None

        work = wait_until(work_between_syncs)
        by_name = {task.name: task for task in work.tasks}
        syncing = by_name["GroupCommit.keep_syncing"]
        assert syncing.line == "await self._sync_requested.wait()"
        assert by_name["HttpServer._accept"].waits_for == "a socket to become readable"
        assert work.tasks[0].depth == 0 < syncing.depth
        assert any(gate == "received" and "put x=1" in about for gate, about in work.gates)
        session.crash(1)
        assert view_of(session, 1).work().tasks == ()
