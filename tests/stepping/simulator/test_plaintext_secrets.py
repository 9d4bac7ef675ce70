"""Users are warned when a recording or a share code contains a v3 password or token."""

from pathlib import Path

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.raft.entry import Entry, HardState
from learnetcd.etcd.wire import raftpb
from learnetcd.etcd.wire.rpcpb.auth import (
    AuthUserAddRequest,
    AuthUserChangePasswordRequest,
    AuthUserDeleteRequest,
)
from learnetcd.etcd.wire.rpcpb.internal import InternalAuthenticateRequest
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Receive, Submit
from learnetcd.stepping.simulator.disks.initial_disk import InitialDisk
from learnetcd.stepping.simulator.plaintext_secrets import (
    WARNING,
    decision_has_secret,
    run_has_secrets,
)
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.views.controller.acts import file_export, session_setup
from learnetcd.views.controller.controller import Controller


@pytest.mark.parametrize(
    ("message", "is_secret"),
    [
        (AuthUserAddRequest("alice", "wonderland"), True),
        (AuthUserChangePasswordRequest("alice", "wonderland"), True),
        (InternalAuthenticateRequest("alice", simple_token="abcdef"), True),
        (AuthUserAddRequest("alice"), False),
        (AuthUserDeleteRequest("alice"), False),
    ],
)
def test_a_secret_is_found_in_a_request_a_peer_message_and_the_initial_log(message, is_secret):
    request = V3Request(message)
    payload = V3Command(7, request).encode()
    append = raftpb.Message(entries=(raftpb.Entry(data=payload),))
    disk = InitialDisk(1, HardState(1), (Entry(index=1, term=1, payload=payload),))
    assert decision_has_secret(Submit(1, 7, request)) == is_secret
    assert decision_has_secret(Receive(1, append.encode().hex())) == is_secret
    assert run_has_secrets(Setup(members=(1,), beginnings=(disk,)), ()) == is_secret


@pytest.mark.parametrize("data", ["zz", "ff", ""])
def test_a_malformed_peer_message_has_no_secret(data: str):
    assert not decision_has_secret(Receive(1, data))


def run_that_adds_a_user(password: str) -> Session:
    session = Session.open()
    session.run_until("leader")
    session.execute([Submit(1, 1, V3Request(AuthUserAddRequest("alice", password)))])
    return session


@pytest.mark.parametrize("password", ["wonderland", ""])
def test_the_tui_warns_when_it_writes_a_secret(password, tmp_path: Path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    controller = Controller(run_that_adds_a_user(password))
    session_setup.save(controller, "run.recording")
    assert (WARNING in controller.notice) == bool(password)
    file_export.export(controller, file_export.SHARE_CODE)
    assert (WARNING in controller.notice) == bool(password)
