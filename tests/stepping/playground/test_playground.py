"""The playground's picture, graph and goals describe the run that the reader changes."""

import gc

import pytest

from learnetcd.stepping.playground import sandbox as sandbox_module
from learnetcd.stepping.playground.goals import GOALS
from learnetcd.stepping.playground.graph import client_graph
from learnetcd.stepping.playground.sandbox import Sandbox
from learnetcd.stepping.playground.settings import VALUES
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.views.widgets.playground_bridge import PlaygroundBridge


def run(sandbox: Sandbox, *changes: tuple, ms: int = 4000) -> Sandbox:
    for change in changes:
        sandbox.change(*change)
    for _ in range(ms // 100):
        sandbox.advance(100)
    return sandbox


def printed(sandbox: Sandbox) -> list[str]:
    return [line.text for line in sandbox.shell.transcript.lines if line.kind == "output"]


@pytest.mark.parametrize(
    ("changes", "goals", "longest"),
    [
        ([], [], "network"),
        ([("disk", 500, 2)], [0], "network"),
        ([("disk", 500, 1)], [1], "S1's disk"),
        ([("members", 1), ("disk", 500, 1)], [1], "S1's disk"),
        ([("distance", 400, 3)], [2], "network"),
        ([("distance", 400, 1)], [], "network"),
        ([("disk", 500, 2), ("disk", 3000, 3)], [3], "S2's disk"),
        ([("disk", 3000, 1)], [0, 4], "network"),
    ],
)
def test_a_change_reaches_its_goals_and_the_bar_names_the_cause(changes, goals, longest):
    sandbox = run(Sandbox.open(), *changes)
    write = sandbox.timings.latest
    assert sorted(map(GOALS.index, sandbox.reached)) == goals
    assert max(write.parts, key=lambda part: part.ms).text == longest
    assert sum(part.ms for part in write.parts) == write.latency_ms
    assert min(part.ms for part in write.parts) > 0


def test_a_goal_is_reached_by_the_first_write_that_shows_it():
    assert run(Sandbox.open(), ("disk", 500, 1), ms=1200).reached == [GOALS[1]]


def test_the_explanation_is_about_the_present_cluster():
    sandbox = run(Sandbox.open(), ("disk", 500, 2), ms=1000)
    assert sandbox.explanation == GOALS[0].explanation
    assert run(sandbox, ("disk", 500, 3), ms=0).explanation == ""
    assert run(sandbox).explanation == GOALS[3].explanation
    sandbox.undo()
    assert run(sandbox, ms=1000).explanation == GOALS[0].explanation
    assert sandbox.reached == [GOALS[0], GOALS[3]]


def test_writes_pile_up_at_a_slow_follower_and_the_majority_does_without_it():
    state = PlaygroundBridge(run(Sandbox.open(), ("disk", 3000, 2))).state()
    assert [machine["queue"] > 4 for machine in state["machines"]] == [False, True, False]
    assert state["timing"]["followers"] == [3]
    assert {one["latency_ms"] for one in state["graph"]["writes"][:-1]} == {13}


def test_a_crash_is_no_election_by_disk_and_the_graph_shows_the_outage():
    sandbox = run(Sandbox.open(), ms=1000)
    sandbox.act("crash S1")
    run(sandbox).act(f"crash S{sandbox.settings.leader}")
    graph = client_graph(run(sandbox, ms=6000).world, 12_000, sandbox.marks)
    assert [mark.text[3:] for mark in graph.marks] == ["crashes", "leads", "crashes"]
    assert {write.outcome for write in graph.writes} == {"done", "failed", "pending"}
    assert sandbox.reached == []
    assert "No majority" in PlaygroundBridge(sandbox).state()["trouble"]


@pytest.mark.parametrize("change", [("disk", 500, 1), ("members", 5), ("loss", 30)])
def test_undo_returns_to_the_moment_before_a_change(change):
    sandbox = run(Sandbox.open(), ms=500)
    before = sandbox.world.digest()
    run(sandbox, change, ms=500).undo()
    assert sandbox.world.digest() == before


@pytest.mark.parametrize("members", [2, 5])
def test_a_link_holds_the_settings_and_the_faults(members):
    sandbox = Sandbox.open()
    run(sandbox, ("members", members), ("election", 2000), ("loss", 5), ms=0)
    run(sandbox, ("distance", 25, 1), ("distance", 400, 2), ("disk", 500, 2), ms=0)
    sandbox.toggle_link(1, 2)
    sandbox.act("crash S2")
    assert [one.distance_ms for one in sandbox.settings.members[:2]] == [25, 400]
    assert Sandbox.open(sandbox.share_code()).settings == sandbox.settings


def test_a_link_to_a_whole_run_opens_with_its_keys_and_its_transcript():
    session = Session.open(profile="etcd-3.5", api="v3")
    Prompt(session).run("put x 1")
    step = session.view().step
    Prompt(session).run("put x 2")
    sandbox = Sandbox.open(session.share_code(), step)
    sandbox.type("get x")
    assert printed(run(sandbox, ms=1000)) == ["OK", "x", "1"]
    assert "older link" in PlaygroundBridge(sandbox).state()["warning"]


@pytest.mark.parametrize("line", ["logs S1", "curl 127.0.0.1:2379/metrics"])
def test_a_command_that_needs_the_whole_run_says_so(line):
    sandbox = Sandbox.open()
    sandbox.type(line)
    assert "keeps no logs" in run(sandbox, ms=500).shell.transcript.lines[-1].text


def test_memory_stops_growing_and_the_readers_keys_stay(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(sandbox_module, "MEMORY_MS", 2000)
    sandbox = Sandbox.open()
    for line in ("put x 1", "load 50 counter"):
        sandbox.type(line)

    def peak_size(seconds: int) -> int:
        sizes = []
        for _ in range(seconds // 2):
            run(sandbox, ms=2000)
            # References rather than objects, since Python versions share different integers.
            seen, frontier, references = set(), [sandbox], 0
            while frontier:
                referents = gc.get_referents(*frontier)
                references += len(referents)
                found = {id(one): one for one in referents}
                frontier = [o for key, o in found.items() if key not in seen and not callable(o)]
                seen |= found.keys()
            sizes.append(references)
        return max(sizes)

    early = peak_size(16)
    assert peak_size(16) < 1.15 * early
    sandbox.type("get x")
    assert printed(run(sandbox, ms=500)) == ["OK", "x", "1"]


@pytest.mark.parametrize(
    ("command", "notice"),
    [
        ({"do": "members", "value": 9}, "must be one of 1, 2"),
        ({"do": "dsik", "value": VALUES["disk"][0]}, "disk"),
        ({"do": "restart", "member": 1}, "S1"),
    ],
)
def test_an_impossible_command_changes_nothing(command, notice):
    state = PlaygroundBridge(Sandbox.open()).execute(command)
    assert notice in state["notice"]
    assert not state["can_undo"]
