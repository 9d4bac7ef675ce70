"""The stage, the tabs and the browser show Kubernetes objects instead of their bytes."""

import pytest

from learnetcd.etcd.kubernetes.keys import key_of
from learnetcd.etcd.kubernetes.values import encode
from learnetcd.etcd.kubernetes.writes import build_transaction
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Submit
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from tests.tui.tabs_host import page_text, subject_of

KEY = key_of("Secret", "default", "db")


def secret(word, manager):
    metadata = {"name": "db", "namespace": "default", "managedFields": [{"manager": manager}]}
    return encode({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": {"w": word}})


def write(session, revision, value):
    number = session.view().clients[-1].id + 1
    session.choose(Submit(1, number, V3Request(build_transaction(KEY, revision, value))))
    session.run_until(f"time {session.view().now_ms + 500} ms")
    return Stage(session).view().beat.after.clients[-1]


@pytest.fixture
def session():
    session = Session.open()
    session.run_until("leader")
    session.act("v3 watch S1 /registry/secrets/ prefix")
    assert write(session, 0, secret("b2xk", "kubectl-create")).response.endswith("version 2")
    write(session, 2, secret("bmV3", "kubectl-edit"))
    return session


def test_the_store_tab_shows_the_object_its_changes_and_its_writers(session):
    controller = Controller(session)
    controller.do("choose_member", "1")
    subject = subject_of(controller)
    screen = page_text("store", subject)
    for part in ("Secret default/db", "old → new", "kubectl-edit", "not encrypted"):
        assert part in screen
    assert "update Secret default/db" in page_text("state", subject)
    assert "c1 watches /registry/secrets/" in screen
    assert "notified of 3" in screen


def test_a_failed_comparison_is_a_conflict_on_the_stage(session):
    client = write(session, 2, None)
    assert (client.state, client.response) == ("failed", "conflict")
    assert client.request.startswith("delete Secret default/db")
