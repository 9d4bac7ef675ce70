"""The keys and the tabs of a `TinyCluster`'s player."""

import json

import pytest

from learnetcd import TinyCluster
from learnetcd.errors import UserError
from learnetcd.widgets.run_bridge import RunBridge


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
    expected = {"why": "Inside", "diagram": "commits x=1", "disk": "x=1", "tasks": "await"}
    for name, text in expected.items():
        assert text in str(command(bridge, "tab", words=name)["pane"])


def test_why_shows_the_keys_that_the_store_has(cluster):
    page = command(RunBridge(cluster._run), "tab", words="why")["pane"]["page"]
    parts = {row["label"]: row["text"] for row in page["blocks"][-1]["rows"]}
    assert parts["Store"] == "x = 1"


def test_a_key_acts_on_the_leader_unless_a_member_is_selected(cluster):
    bridge = RunBridge(cluster._run)
    leader = cluster.leader.name
    members = command(bridge, "key", words="K")["beats"][-1]["after"]["members"]
    assert [member["name"] for member in members if not member["up"]] == [leader]
    command(bridge, "key", words=leader[-1])
    with pytest.raises(UserError, match="not possible"):
        command(bridge, "key", words="K")


def test_the_list_of_actions_asks_what_to_write(cluster):
    bridge = RunBridge(cluster._run)
    picker = command(bridge, "choose", target="/", words="write s3", index=0)["picker"]
    script = command(bridge, "choose", target=picker["key"], words="y=2", index=0)
    client = script["beats"][-1]["after"]["clients"][-1]
    assert (client["request"], client["member"]) == ("put y=2", 3)
