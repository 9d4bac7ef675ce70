"""Goals on the stage tick themselves when their conditions hold."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.run_tree import Origin, start_history
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from learnetcd.views.widgets.stage_bridge import StageBridge

HEADER = "claim: Goals tick.\nstart: elect S1; settle\n"


def open_stage(*goals: str) -> Stage:
    scene = parse("goals", HEADER + "".join(f"goal: {goal}\n" for goal in goals))
    return Stage(Session(start_history(scene.setup, Origin.of(scene))))


def ticks_after(stage: Stage, *commands: str) -> list[bool]:
    for command in commands:
        stage.session.full().act(command)
    return [goal.is_reached for goal in stage.goals()]


def test_goals_about_requests_tick_one_by_one():
    stage = open_stage(
        "Write web twice ? 2 requests put web=* done",
        "Read an old value ? request get web at revision done web=*",
        "Make that read fail ? request get web rejected",
    )
    assert ticks_after(stage, "v3 put S1 web=a", "v3 put S1 x=1", "settle") == [False] * 3
    assert ticks_after(stage, "v3 put S2 web=b") == [False] * 3
    assert ticks_after(stage, "settle", "v3 get S1 web", "run 100 ms") == [True, False, False]
    assert ticks_after(stage, "v3 get S1 web revision:2", "run 100 ms") == [True, True, False]
    commands = ("v3 compact S1 4", "settle", "v3 get S1 web revision:2", "run 100 ms")
    assert ticks_after(stage, *commands) == [True] * 3


def test_typed_commands_reach_goals():
    stage = open_stage("Read an old value ? request get color at revision done color=blue")
    Prompt(stage.session).run("put color blue\ndel color\nget color")
    assert ticks_after(stage) == [False]
    Prompt(stage.session).run("get color --rev=2")
    assert ticks_after(stage) == [True]


def test_a_condition_that_held_only_during_a_command_counts_but_not_during_the_start():
    stage = open_stage("Cause an election ? election")
    assert ticks_after(stage, "run 200 ms") == [False]
    assert ticks_after(stage, "elect S2") == [True]


def test_a_goal_is_reached_on_a_new_branch_and_stays_reached_after_going_back():
    stage = open_stage("Crash S3 ? S3 is down")
    opening = stage.opening_step()
    assert ticks_after(stage, "run 1 s") == [False]
    stage.session.seek(opening)
    assert ticks_after(stage, "crash S3") == [True]
    stage.session.seek(opening)
    assert ticks_after(stage) == [True]


def test_an_open_goal_says_why_once_there_has_been_an_attempt():
    stage = open_stage("Crash S3 ? S3 is down\nwhy: That was S2. ? S2 is down", "Wait ? time 9 s")
    assert [goal.why for goal in stage.goals()] == ["", ""]
    stage.session.act("crash S2")
    assert [goal.why for goal in stage.goals()] == ["That was S2.", ""]
    stage.session.act("crash S3")
    assert [goal.why for goal in stage.goals()] == ["", ""]


def test_the_browser_gets_the_goals_with_the_script():
    bridge = StageBridge(Controller(open_stage("Crash S3 ? S3 is down").session))
    bridge.execute({"do": "crash", "target": "member 3"})
    assert bridge.script()["goals"] == [
        {"text": "Crash S3", "is_reached": True, "note": "", "why": ""}
    ]


@pytest.mark.parametrize(
    ("line", "message"),
    [("Crash S3", "Expected a goal and its condition"), ("Win ? S2 leeds", "Did you mean")],
)
def test_an_invalid_goal_names_its_line(line: str, message: str):
    with pytest.raises(UserError, match=f"line 3: .*{message}"):
        open_stage(line)
