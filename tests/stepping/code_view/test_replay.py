"""The full edition's code, on the stage and in the widgets."""

import pytest

from learnetcd.stepping.code_view.replay import code_of_call
from learnetcd.stepping.simulator.decisions import PassTime
from learnetcd.stepping.stage import Stage
from learnetcd.util import compiled
from learnetcd.views.controller.controller import Controller
from learnetcd.views.widgets.browser_bridge import BrowserBridge

pytestmark = pytest.mark.plain(reason="compiled code cannot be traced")


def code_of_first(stage, kind):
    return stage.code(next(beat for beat in stage.beats() if beat.kind == kind))


def decisive_line(view):
    return next(line for line in reversed(view.lines) if line.is_decisive)


def test_a_rule_appears_as_its_clauses():
    view = code_of_first(Stage.open("first-leader", api="scene"), "vote")
    assert (view.member, view.function) == ("S1", "handle_vote_request")
    assert [clause for line in view.lines if line.is_decisive for clause in line.clauses] == [
        (True, "it has not voted in this term"),
        (True, "both logs are empty"),
    ]
    assert decisive_line(view).value == "(0, 0) >= (0, 0) is True"
    assert not next(line for line in view.lines if "VoteRefused" in line.text).ran


def test_a_commit_is_decided_by_the_comparisons_of_its_rule():
    view = code_of_first(Stage.open("one-write", api="scene"), "commit")
    assert [line.text.strip() for line in view.lines if line.is_decisive] == [
        "facts.index <= facts.quorum_index",
        "facts.entry_term == facts.current_term",
    ]
    assert decisive_line(view).value == "1 == 1 is True"


def test_an_election_is_decided_where_the_votes_are_counted():
    view = code_of_first(Stage.open("first-leader", api="scene"), "elected")
    assert (view.function, decisive_line(view).value) == ("count_vote", "WON")


@pytest.mark.parametrize("scene", ["one-write", "fig8", "v3-lock-lost"])
def test_tracing_marks_lines_in_each_beat_and_leaves_the_run_alone(scene):
    stage = Stage.open(scene, api="scene")
    stage.seek(2)
    timeline = stage.session.history.timeline
    before = timeline.step, timeline.world.digest(), timeline.world_at(timeline.length).digest()
    for beat in stage.beats():
        if beat.first == beat.last and isinstance(timeline.decision(beat.last), PassTime):
            continue  # only the clock moves, as under a scene's closing remark
        lines = stage.code(beat).lines
        assert any(line.ran for line in lines) or beat.kind in ("start", "crash", "action")
    after = timeline.step, timeline.world.digest(), timeline.world_at(timeline.length).digest()
    assert after == before


def test_the_compiled_core_is_listed_with_the_reason_why_nothing_is_marked(monkeypatch):
    monkeypatch.setattr(compiled, "is_enabled", lambda: True)
    view = code_of_first(Stage.open("first-leader", api="scene"), "vote")
    assert view.lines[0].text.startswith("def handle_vote_request")
    assert not any(line.ran for line in view.lines)
    assert f"{compiled.ENV_VARIABLE}=0" in view.summary


def test_inspect_shows_the_code_of_the_latest_sentence():
    stage = Stage.open("first-leader", api="scene")
    stage.seek(2)
    state = Controller(stage.session).view_state()
    latest = [sentence for sentence in state.narration if sentence.source][-1]
    view = state.source.code()
    assert view.member == f"S{latest.member}"
    assert latest.source.endswith(view.function)
    assert any(line.ran for line in view.lines)


def test_a_browser_gets_code_only_while_a_pane_is_open():
    stage = Stage.open("first-leader", api="scene")
    stage.seek(2)
    bridge = BrowserBridge(stage.session)

    def has_code(message):
        bridge.handle_message(message)
        return "handle_vote_request" in str(bridge.display_state())

    assert has_code({"stage": {"do": "tab", "words": "code"}})
    assert not has_code({"stage": {"do": "tab", "words": ""}})


@pytest.mark.parametrize(
    ("scene", "kind", "function"),
    [
        ("one-write", "append", "append_as_leader"),
        ("one-write", "stored", "append_entries"),
        ("one-write", "commit", "advance_commit"),
        ("restart-replays", "restart", "recover"),
    ],
)
def test_a_branch_for_a_lesson_is_omitted_unless_it_ran(scene, kind, function):
    view = code_of_first(Stage.open(scene, api="scene"), kind)
    assert view.function == function
    assert not any("exercise" in line.text or "planted" in line.text for line in view.lines)


def test_a_planted_bug_is_shown_when_it_runs():
    stage = Stage.open("one-write", api="scene")
    stage.session.set_rule("sync-before-counting", on=False)
    stage.session.put(2, "x", "1")
    timeline = stage.session.history.timeline
    (request,) = timeline.world.clients.latest(1)
    symbol = "learnetcd.etcd.raft.replication:append_as_leader"
    view = code_of_call(timeline, request.asked_in, 2, symbol)
    assert any("planted_bugs.count_before_sync" in line.text and line.ran for line in view.lines)
