"""A reader who knows only the real etcdctl and kubectl is not misled by the simulated ones."""

import json

import pytest

from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.labels.requests import v3_label
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.labels.entries import brief_label
from learnetcd.views.controller.controller import Controller
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played


def printed(prompt, line, kind="output"):
    return "\n".join(one.text for one in prompt.run(line) if one.kind == kind)


def cards(session):
    rows = Stage(session).view().beat.board.rows
    return {row.label: [line.text for line in row.card.lines] for row in rows if row.card}


def after_failover(api):
    session = Session.open(api=api)
    prompt = Prompt(session)
    prompt.run("put x 1")
    leader = world_queries.leader_of_latest_term(session.history.timeline.world)
    prompt.run(f"crash S{leader}; sleep 5")
    return session


def last_entry(session):
    world = session.history.timeline.world
    log = world.member(world_queries.leader_of_latest_term(world)).raft.log
    return entry_label(log.entry(log.last_index))


def test_the_status_has_the_sizes_and_the_quota_of_the_picture():
    session = played(chapter_by_number(20).scene("registry-full"))
    session.seek(session.view().length)
    status = json.loads(printed(Prompt(session), "endpoint status -w json"))[0]["Status"]
    assert 0 < status["dbSizeInUse"] <= status["dbSize"]
    percent = 100 * status["dbSize"] // status["dbSizeQuota"]
    assert cards(session)["etcd"] == ["database file", f"{percent}% of its quota"]


@pytest.mark.parametrize("line", ["version", "endpoint status"])
def test_the_two_versions_are_explained_once(line):
    prompt = Prompt(Session.open())
    assert "etcdctl 3.6. The members report 3.4, whichever" in printed(prompt, line, "hint")
    assert not printed(prompt, line, "hint")


@pytest.mark.parametrize("argument", ["$rev", '"$rev"'])
def test_a_compaction_to_the_revisions_of_all_members_says_what_to_type(argument):
    prompt = Prompt(Session.open())
    prompt.run("put x 1")
    recipe = "rev=$({} -w json | egrep -o '\"revision\":[0-9]*' | egrep -o '[0-9].*'); compact {}"
    hint = printed(prompt, recipe.format("endpoint status", argument), "hint")
    assert printed(prompt, recipe.format(hint.split("`")[-2], argument)) == "compacted revision 2"


def test_the_first_read_from_a_new_leader_appends_a_no_op():
    session = after_failover("v3")
    prompt = Prompt(session)
    assert [line.text for line in prompt.run("get x")[2:]] == ["x", "1"]
    assert last_entry(session) == "no-op"
    assert len(session.view().clients) == 2
    assert decisions.parse("no-op S2") == decisions.AppendNoOp(2)


def test_the_get_key_also_appends_a_no_op():
    session = after_failover("v3")
    controller = Controller(session)
    leader = world_queries.leader_of_latest_term(session.history.timeline.world)
    controller.do("choose_member", str(leader))
    controller.do("get", "x")
    Prompt(session).run("sleep 1")
    assert last_entry(session) == "no-op"
    assert [client.outcome for client in session.view().clients] == ["done", "done"]


def test_a_cluster_of_an_earlier_release_still_lists_alarms_and_says_who_does():
    session = after_failover("v2")
    assert "the prompt sends `alarm list`" in printed(Prompt(session), "get x", "hint")
    assert last_entry(session) == "list alarms"


def test_a_failed_health_check_is_not_a_usage_error():
    prompt = Prompt(Session.open())
    hints = printed(prompt, "put x 1; crash S1; sleep 5; endpoint health --cluster", "hint")
    assert "Usage" not in hints
    assert "Down: S1" in hints
    assert "lists the alarms" in hints


def test_a_command_that_waits_for_a_lock_is_said_to_end_by_itself():
    prompt = Prompt(Session.open())
    prompt.run("Ann$ lock shop")
    assert "until it ends" in printed(prompt, "Elm$ lock shop -- etcdctl put x 1", "hint")
    assert "OK" in printed(prompt, "Ann$ ^C\nsleep 1")


def test_a_lease_has_the_same_id_in_the_output_and_in_the_picture():
    session = Session.open()
    prompt = Prompt(session)
    prompt.run("for n in $(seq 9); do put x $n; done")
    assert printed(prompt, "lease grant 10").startswith("lease 000000000000000a granted")
    assert cards(session)["You"][0] == "has lease …000a"
    assert brief_label(v3_label(LeaseGrantRequest(TTL=10, ID=10))) == "grant lease …000a"


def test_kubectl_names_containers_and_counts_what_it_lists():
    session = Session.open(members=1, profile="etcd-3.5")
    prompt = Prompt(session)
    prompt.run("kubectl create deployment web --image=library/nginx:1 --replicas=2; reconcile")
    error = printed(prompt, "kubectl set image deployment/web nosuch=v2", "error")
    assert error == 'error: unable to find container named "nosuch"; expected "nginx"'
    assert "image updated" in printed(prompt, "kubectl set image deployment/web nginx=v2")
    assert printed(prompt, "kubectl get all -o yaml").count("name: nginx") == 4
    assert "no nodes" in printed(prompt, "kubectl delete deploy web; kubectl get all", "hint")
    assert Stage(session).view().beat.caption == "You list the objects, and find 3."
    assert cards(session)["You"] == ["list objects", "got 3 objects"]


def test_member_add_says_that_it_starts_the_member_only_if_it_does():
    prompt = Prompt(Session.open())
    assert "starts by itself" not in printed(prompt, "put x 1; member add S4", "hint")
    line = "member add S4 --peer-urls=http://127.0.0.1:2386"
    assert "starts by itself" in printed(prompt, line, "hint")
