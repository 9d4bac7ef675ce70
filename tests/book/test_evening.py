"""The evening's terminals print what its text says, and its goals take the reader's own work."""

import re

import pytest

from learnetcd.stepping.prompt.cluster import kubectl
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.view_model.transcript_format import parse_steps
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd_book.evening import story
from learnetcd_lessons.terminal.pages import played
from tests.lessons.test_transcripts import check_transcript, type_line

BLOCKS = [block for part in story.parts() for block in part.blocks]
TASKS = {block.id: block for block in BLOCKS if isinstance(block, story.Task)}
SCENES = [block for block in BLOCKS if isinstance(block, story.Run) and not block.is_incident]


def after_the_symptom(task):
    bridge = StageBridge.for_transcript(task.transcript)
    check_transcript(bridge, task.transcript, task.printed)
    return bridge


def is_solved(bridge):
    return all(goal.is_reached for goal in bridge.stage.goals())


def red_cards(bridge):
    """The clients that the picture shows as mistaken, apart from the reader's own."""
    board = bridge.stage.view().beat.board
    rows = board.rows if board else ()
    return {row.label for row in rows if row.card and row.card.tone == "bad"} - {"You", "Job 1"}


def counters(world):
    members = [world.member(member) for member in world.alive_ids]
    orders = [member.v3.store.keys.get(b"orders") for member in members]
    return {
        "term": max(member.raft.term for member in members),
        "index": max(member.raft.log.last_index for member in members),
        "revision": max(member.v3.store.revision for member in members),
        "orders": max((int(kv.value) for kv in orders if kv), default=0),
    }


def check_later_parts_continue(block, world):
    """A part's scenes may replay its task, but the next part goes on from all of them."""
    index = next(index for index, part in enumerate(story.parts()) if block in part.blocks)
    following = story.parts()[index + 1].blocks[1]
    is_task = isinstance(following, story.Task)
    session = following.transcript.open_session() if is_task else played(following.scene())
    later = counters(session.history.timeline.world)
    for name, value in counters(world).items():
        assert later[name] >= value, name


WRONG_STEPS = {
    "failover-task-1": ["restart S1; crash S1"],
    "quorum-task-1": ["restart S1", "get /registry/ --prefix --consistency=s"],
    "stale-read-task-1": ["get orders"],
    "conflict-task-1": [
        "kubectl scale deploy shop --replicas=11",
        "kubectl scale deploy shop --replicas=10",
    ],
    "too-old-task-1": [
        "get orders",
        "watch orders --rev=19",
        "^C",
        "Warehouse$ watch orders --rev=18",
        "^C",
        "Warehouse$ get orders; watch orders",
        "^C",
        "Warehouse$ watch orders --rev=20",
        "^C",
    ],
    "two-leaders-task-1": ["Oak$ get orders"],
    "two-leaders-task-2": ["Elm$ put orders 350"],
}


@pytest.mark.parametrize("name", TASKS)
def test_a_task_agrees_with_its_story_even_after_wrong_steps(name):
    task = TASKS[name]
    bridge = after_the_symptom(task)
    assert not any(goal.is_reached for goal in bridge.stage.goals())
    for line in WRONG_STEPS[name]:
        type_line(bridge, line)
        assert any(goal.why for goal in bridge.stage.goals()), line
    for step in parse_steps(task.solution):
        printed = "".join(type_line(bridge, step.line.removeprefix("> ")).values())
        for lines in step.output.values():
            assert "\n".join(lines) in printed
    assert is_solved(bridge)
    is_damage_the_goal = name == "two-leaders-task-1"
    assert red_cards(bridge) == ({"Oak"} if is_damage_the_goal else set())
    check_later_parts_continue(task, bridge.controller.session.history.timeline.world)
    replicas = 4 if name.startswith(("failover", "quorum", "stale-read")) else 10
    assert type_line(bridge, "kubectl get pods")[""].count("Running") == replicas
    shown = {line.text for line in bridge.controller.prompt.lines()}
    assert not shown & {kubectl.NO_NODES, kubectl.NO_CONTROLLERS, kubectl.NO_ROLLOUT}


def test_the_picture_shows_a_read_that_times_out_behind_the_partition():
    bridge = after_the_symptom(TASKS["stale-read-task-1"])
    type_line(bridge, "Dashboard$ get orders --endpoints=S3")
    assert "Dashboard" in bridge.stage.view().beat.caption


def test_a_command_that_sends_nothing_leaves_the_last_response_in_the_picture():
    bridge = after_the_symptom(TASKS["failover-task-1"])
    type_line(bridge, "get orders")
    (client,) = bridge.stage.view().beat.after.clients
    type_line(bridge, "help")
    assert bridge.stage.view().beat.after.clients == (client,)


@pytest.mark.parametrize(
    ("name", "line", "advice"),
    [
        ("failover-task-1", "member remove 1; start S1", "removed member"),
        ("quorum-task-1", "restart S1 --force-new-cluster; start S2 S3; sleep 5", "forced cluster"),
    ],
)
def test_a_shortcut_misses_the_goal_and_gets_advice(name, line, advice):
    bridge = after_the_symptom(TASKS[name])
    type_line(bridge, line)
    (goal,) = bridge.stage.goals()
    assert not goal.is_reached
    assert advice in goal.why


def test_every_rollback_that_the_page_recommends_works():
    text = (story.HERE / "text/conflict.md").read_text("utf-8")
    commands = re.findall(r"`(kubectl (?!get)[^`]+)`", text)
    assert len(commands) == 2
    for command in commands:
        bridge = after_the_symptom(TASKS["conflict-task-1"])
        type_line(bridge, command)
        assert is_solved(bridge)


@pytest.mark.parametrize(
    ("name", "repair", "relapse"),
    [
        (
            "stale-read-task-1",
            "Dashboard$ get orders",
            "Dashboard$ get orders --endpoints=S3 --consistency=s",
        ),
        (
            "conflict-task-1",
            "k rollout undo deploy/shop",
            "grep -v resourceVersion shop.yaml | kubectl replace -f -",
        ),
        ("too-old-task-1", "Warehouse$ get orders; watch orders --rev=19", "^C"),
    ],
)
def test_a_goal_is_reached_only_while_the_repair_lasts(name, repair, relapse):
    bridge = after_the_symptom(TASKS[name])
    type_line(bridge, repair)
    assert is_solved(bridge)
    assert not red_cards(bridge)
    type_line(bridge, relapse)
    assert any(goal.why for goal in bridge.stage.goals())


@pytest.mark.parametrize("run", SCENES, ids=lambda run: run.id)
def test_a_scene_does_what_its_captions_say(run):
    assert not play(run.scene()).mismatches
    history = played(run.scene()).history
    assert not history.storyboard.warnings
    check_later_parts_continue(run, history.timeline.world_at(history.timeline.length))


def test_the_incident_happens_to_the_same_shop():
    bridge = StageBridge.for_session(played(story.parts()[-1].blocks[1].scene()))
    assert type_line(bridge, "get orders") == {"": "orders\n430\n"}
    assert "space exceeded" in type_line(bridge, "kubectl scale deploy shop --replicas=4")[""]
    assert " 05:15:" in type_line(bridge, "logs S1 -n 1")[""]
    assert "10/10" in type_line(bridge, "kubectl get deploy")[""]
    type_line(bridge, "kubectl delete deploy shop")
    (data_goal,) = (goal for goal in bridge.stage.goals() if "is lost" in goal.text)
    assert not data_goal.is_reached


def test_the_story_fits_an_evening():
    questions = [block for block in BLOCKS if isinstance(block, story.Question)]
    assert 0 < len(questions) <= 20
    for question in questions:
        assert sum(option.is_right for option in question.options) == 1
    prose = [block for block in BLOCKS if isinstance(block, str)]
    assert len(" ".join(prose).split()) < 5000
    for part in story.parts():
        introduction, first_action, *_ = part.blocks
        assert len(introduction.split()) < 50
        assert first_action.id in part.task_ids()
