"""The full edition's code, on the stage and in the widgets."""

import ast

import pytest

from learnetcd.etcd.tracing import TraceEvent
from learnetcd.stepping.code_view.replay import code_of_call, names_called_or_set
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import PassTime
from learnetcd.stepping.stage import Stage
from learnetcd.util import compiled
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.display import code_of_selected_sentence
from learnetcd.views.widgets.stage_bridge import StageBridge

pytestmark = pytest.mark.plain(reason="compiled code cannot be traced")


def code_of_first(stage, kind):
    return stage.code(next(beat for beat in stage.beats() if beat.kind == kind))


def marked(view):
    return [(line.text.strip(), line.value) for line in view.lines if line.is_decisive]


def test_a_rule_appears_as_its_clauses():
    view = code_of_first(Stage.open("first-leader", api="scene"), "vote")
    assert (view.member, view.function) == ("S1", "handle_vote_request")
    assert [clause for line in view.lines if line.is_decisive for clause in line.clauses] == [
        (True, "it has not voted in this term"),
        (True, "both logs are empty"),
    ]
    assert [(line.text.strip(), line.value) for line in view.lines if line.clauses] == [
        ("can_vote: vote == NO_MEMBER and leader == NO_MEMBER or …", ""),
        (
            "up_to_date: (candidate_last_term, candidate_last_index) >= (last_term, last_index)",
            "(0, 0) >= (0, 0) is True",
        ),
    ]
    assert not any("trace(" in line.text or "granted=False" in line.text for line in view.lines)


@pytest.mark.parametrize("picture", ["member", "store", "disk"])
@pytest.mark.parametrize("fault", ["crash S1", "crash S2", "cut 1|23", "pause S1"])
def test_a_fault_does_not_show_the_code_of_the_steps_before_it(picture, fault):
    session = Session(new_cluster())
    for command in ("elect S1", "put S1 x=1", "settle", "run 200 ms", fault):
        session.act(command)
    stage = Stage(session)
    stage.show(picture)
    assert not stage.code(stage.view().beat).lines


def test_a_backend_commit_lists_the_servers_method():
    stage = Stage.open("consistent-index", api="scene")
    stage.session.act("backend commit S2")
    assert stage.code(stage.view().beat).function == "BoltFile.commit"


def test_a_commit_shows_the_majority_being_counted():
    view = code_of_first(Stage.open("one-write", api="scene"), "commit")
    assert marked(view) == [
        ("stored_by_member = match_indexes(raft)", "{1: 1, 2: 1, 3: 0}"),
        ("on_majority = quorum_index(raft, stored_by_member)", "1"),
        ("on_quorum", ""),
        ("from_current_term: entry_term == current_term", "1 == 1 is True"),
        ("raft.log.commit_to(on_majority)", ""),
    ]


def test_an_election_is_decided_where_the_votes_are_counted():
    view = code_of_first(Stage.open("first-leader", api="scene"), "elected")
    assert view.function == "count_vote"
    assert marked(view) == [
        ("match tally_votes(raft, candidate.votes):", "WON"),
        ("become_leader(raft)", ""),
    ]


def test_the_work_of_every_event_is_in_the_source():
    names = set()
    for package in ("raft", "member", "store_v3"):
        for path in (compiled.SOURCE / "etcd" / package).rglob("*.py"):
            for node in ast.walk(ast.parse(path.read_text("utf-8"))):
                if isinstance(node, ast.stmt):
                    names.update(f".{name}" for name in names_called_or_set(node))
    work = {name for event in TraceEvent.__subclasses__() for name in event.work}
    assert "commit_to" in work
    assert [name for name in work if not any(one.endswith(f".{name}") for one in names)] == []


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
        assert any(line.ran for line in lines) or beat.kind in ("start", "crash", "action", "lost")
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
    narration = stage.session.narration(1, stage.session.view().step)
    latest = [sentence for sentence in narration if sentence.source][-1]
    view = code_of_selected_sentence(Controller(stage.session))
    assert view.member == f"S{latest.member}"
    assert latest.source.endswith(view.function)
    assert any(line.ran for line in view.lines)


def test_a_browser_gets_code_only_while_a_pane_is_open():
    stage = Stage.open("first-leader", api="scene")
    stage.seek(2)
    bridge = StageBridge.for_session(stage.session)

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
