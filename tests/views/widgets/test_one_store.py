"""Keys, clicks and notebook calls share the store of etcdctl, or else a read says so."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.playground.sandbox import Sandbox
from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd.views.widgets import Cluster


def elected(**options):
    cluster = Cluster(**options)
    cluster.act("elect S1")
    return cluster


def press(controller, action, text):
    """Perform a key's action to its end, and return its notice and its client."""
    controller.do(action, text)
    notice = controller.notice
    controller.session.act("run 500 ms")
    return notice, controller.session.view().clients[-1]


@pytest.mark.parametrize(
    "open_session",
    [
        Session.open,
        lambda: Session.open(api="v3"),
        lambda: Session.of(Session.open(api="v3").recording()),
        lambda: Session.load(Sandbox.open().share_code()),
    ],
)
def test_etcdctl_reads_what_a_click_wrote(open_session):
    cluster = Cluster(session=open_session())
    cluster.run_until("can commit")
    write = {"do": "put", "target": "member 1", "words": "msg=two words"}
    cluster.bridge.handle_message({"stage": write})
    cluster.act("run 1 s")
    assert cluster.etcdctl("get msg") == "msg\ntwo words"


@pytest.mark.parametrize(
    "mode", ["", "--consistency=s", "serializable", "local", "quorum", "index"]
)
def test_the_get_key_reads_what_etcdctl_wrote(mode):
    cluster = elected()
    cluster.etcdctl("put x blue")
    notice, client = press(cluster.bridge.controller, "get", f"x {mode}")
    assert "x=blue" in client.result
    assert not notice


def test_the_get_key_reads_from_a_new_leader():
    cluster = elected()
    cluster.etcdctl("put x blue")
    cluster.crash(1)
    cluster.act("run 3 s")
    controller = cluster.bridge.controller
    controller.do("choose_member", "2")
    assert "x=blue" in press(controller, "get", "x")[1].result


def test_the_keys_watch_and_delete_in_the_v3_store():
    cluster = elected()
    controller = cluster.bridge.controller
    press(controller, "get", "x watch")
    cluster.etcdctl("put x 1")
    assert cluster.run_until("notified c1")
    press(controller, "more", "delete x")
    assert cluster.etcdctl("get x") == ""


def test_only_the_serializable_read_works_in_a_minority():
    cluster = elected()
    cluster.etcdctl("put x 1")
    cluster.cut("1|23")
    controller = cluster.bridge.controller
    controller.do("compare_reads", "x")
    modes = [(sign, text.partition(":")[0]) for sign, text, _ in controller.explanation.lines]
    assert modes == [("+", "serializable"), ("-", "linearizable")]


def test_methods_share_the_store_of_etcdctl_in_a_v3_cluster(capsys):
    cluster = elected(api="v3")
    cluster.put(1, "x", "1")
    assert cluster.etcdctl("get x") == "x\n1"
    cluster.delete(2, "x")
    cluster.act("settle")
    assert cluster.etcdctl("get x") == ""
    assert capsys.readouterr().err == ""


def test_a_program_that_names_no_api_keeps_v2_and_learns_why_etcdctl_finds_nothing(capsys):
    cluster = elected()
    cluster.put(1, "x", "1")
    assert cluster.run_until("S1 applied x=1")
    assert [key.value for key in cluster.view().members[0].keyspace(9).keys] == ["1"]
    assert cluster.etcdctl("get '' --prefix") == ""
    assert "x is in the v2 store" in capsys.readouterr().err
    assert cluster.etcdctl("get x") == ""
    note = capsys.readouterr().err
    assert "x is in the v2 store" in note
    assert 'api="v3"' in note


def test_a_key_with_a_ttl_stays_readable_in_a_v3_cluster():
    cluster = elected(api="v3")
    controller = cluster.bridge.controller
    assert "v2 store" in press(controller, "put", "x=1 ttl:50")[0]
    notice, client = press(controller, "get", "x")
    assert "x is in the v2 store" in notice
    assert "v2 store" in client.truth
    assert press(controller, "get", "x quorum")[1].result == "1"
    cluster.get(1, "x")
    assert cluster.view().clients[-1].result == "1"


def test_the_keys_use_v2_in_a_recording_without_the_setup_line():
    recording = Session.open().recording()
    assert "api" not in recording.text()
    controller = Controller(Session.of(recording))
    controller.session.act("elect S1")
    press(controller, "put", "x=1")
    assert controller.session.view().members[0].keyspace(9).keys[0].value == "1"
    controller.prompt.run("put y 2")
    assert "y is in the v3 store" in press(controller, "get", "y")[0]


def test_an_unknown_api_is_rejected():
    with pytest.raises(UserError, match="v2, v3"):
        Cluster(api="3")
    with pytest.raises(UserError, match="lease"):
        Session.open().put(1, "x", "1", ttl=5, api="v3")
