"""The keys and the tabs of a `TinyCluster`'s player."""

import json

import pytest

from learnetcd import TinyCluster
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.views.widgets.run_bridge import RunBridge


@pytest.fixture
def cluster():
    cluster = TinyCluster()
    cluster.put("x", "1")
    return cluster


def command(bridge, do, **fields):
    bridge.execute({"do": do, **fields})
    return json.loads(json.dumps(bridge.script()))


def test_each_tab_shows_the_write_or_the_tasks(cluster):
    bridge = RunBridge(cluster._run)
    expected = {
        "why": cluster._run.view().beat.why.split(".")[0],
        "diagram": "commits x=1",
        "disk": "x=1",
        "tasks": "waits in run",
    }
    for name, text in expected.items():
        assert text in str(command(bridge, "tab", words=name)["pane"])


def test_the_player_gets_no_message_before_its_call_and_goes_back_by_call(cluster):
    cluster.run(ms=500)
    cluster.put("x", "2", wait=False)
    assert RunBridge(cluster._run).pane.name == "code"
    cluster.back()  # to the request's arrival
    bridge = RunBridge(cluster._run)
    assert not bridge.script()["goes_back_by_call"]
    counts = []
    for key in "eeeeee,":
        script = command(bridge, "key", words=key)
        assert script["goes_back_by_call"]
        counts.append(len(script["beats"][script["number"] - script["first"]]["after"]["messages"]))
    assert counts == [0, 0, 0, 0, 0, 2, 0]


def test_the_list_of_actions_defines_a_term(cluster):
    bridge = RunBridge(cluster._run)
    command(bridge, "choose", target="/", words="nursery", index=0)
    assert bridge.notice.startswith("nursery: In trio")


def test_a_key_acts_on_the_leader_unless_a_member_is_selected(cluster):
    bridge = RunBridge(cluster._run)
    leader = cluster.leader.name
    members = command(bridge, "key", words="K")["beats"][-1]["after"]["members"]
    assert [member["name"] for member in members if not member["up"]] == [leader]
    command(bridge, "key", words=leader[-1])
    assert "not possible" in command(bridge, "key", words="K")["notice"]


def test_the_list_of_actions_asks_what_to_write(cluster):
    bridge = RunBridge(cluster._run)
    picker = command(bridge, "choose", target="/", words="write s3", index=0)["picker"]
    script = command(bridge, "choose", target=picker["key"], words="y=2", index=0)
    client = script["beats"][-1]["after"]["clients"][-1]
    assert (client["request"], client["member"]) == ("put y=2", 3)


def test_the_menu_keeps_the_chosen_kind_of_read(cluster):
    bridge = RunBridge(cluster._run)
    picker = command(bridge, "choose", target="/", words="read own s3", index=0)["picker"]
    command(bridge, "choose", target=picker["key"], words="", index=0)
    assert cluster._run.moment.command.is_local


def test_undo_restores_the_steps_that_an_action_has_replaced(cluster):
    bridge = RunBridge(cluster._run)
    before = command(bridge, "seek", step=3)
    assert not before["can_undo"]
    command(bridge, "key", words="K")
    assert command(bridge, "next")["can_undo"]
    assert command(bridge, "undo") == before
    command(bridge, "seek", step=len(before["stops"]))
    assert cluster.get("x") == "1"


def test_redo_restores_what_a_cell_has_done(cluster):
    bridge = RunBridge(cluster._run)
    cluster.put("x", "2")
    command(bridge, "key", words="z")
    assert cluster.leader.store == {"x": "1"}
    command(bridge, "key", words="y")
    assert cluster.leader.store == {"x": "2"}


@pytest.mark.parametrize("groups", ["1>1", "1|24", "x"])
def test_a_partition_needs_groups_of_members(cluster, groups):
    script = command(RunBridge(cluster._run), "choose", target="C", words=groups, index=0)
    assert "such as 1" in script["notice"]


def test_two_members_can_lose_only_their_link(cluster):
    command(RunBridge(cluster._run), "choose", target="C", words="1|2", index=0)
    assert cluster._run.moment.faults.cuts == {("S1", "S2"), ("S2", "S1")}
    assert "heal" in {action.verb for action in cluster._run.actions()}


def test_the_keys_run_to_the_next_change_event_and_mark():
    run = open_run()
    bridge = RunBridge(run)
    for key, topic in [
        (".", "timeout"),
        ("n", "vote"),
        ("N", "elected"),
        ("N", "commit"),
        ("[", "elected"),
        ("[", "start"),
        ("]", "elected"),
    ]:
        command(bridge, "key", words=key)
        assert run.view().beat.topic == topic, key


def test_why_describes_a_selected_message_and_enter_delivers_it():
    run = open_run()
    bridge = RunBridge(run)
    run.next()
    (message,) = [one for one in run.next().beat.after.messages if one.receiver == 3]
    pane = command(bridge, "why", target=f"message {message.id}")["pane"]
    assert "S1 is sending a vote request to S3" in str(pane)
    assert "Raft §5.2" in str(pane)
    command(bridge, "key", words="Enter")
    assert (run.view().beat.topic, run.view().beat.focus) == ("vote", (3,))


def test_a_v3_cluster_opens_in_data_where_a_beat_is_a_request():
    cluster = TinyCluster(v3=True)
    cluster.put("x", "1")
    cluster.put("x", "2")
    bridge = RunBridge(cluster._run)

    def shown(script):
        return script["beats"][script["number"] - script["first"]]

    script = command(bridge, "select")
    assert (script["picture"], list(script["pictures"])) == (
        "store",
        ["raft", "store", "disk", "history"],
    )
    assert [tile.text for tile in bridge.still_beat().board.tiles] == ["1", "2"]
    command(bridge, "seek", step=script["stops"][script["number"] - 1]["step"])
    assert cluster.leader.store == {"x": "1"}
    assert shown(command(bridge, "next"))["board"]
    assert cluster.leader.store == {"x": "2"}
    assert "put" in str(command(bridge, "tab", words="code")["pane"])
    assert not shown(command(bridge, "show", picture="raft")).get("board")
