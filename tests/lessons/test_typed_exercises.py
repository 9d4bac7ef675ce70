"""After a mistake in a typed exercise, the feedback is true, and there is a way back."""

import pytest

from learnetcd.errors import UserError
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.goals import with_guards
from learnetcd_lessons.checks.typed_commands import run_lines
from learnetcd_lessons.content.briefing import task_commands
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.grading.run_feedback import CANNOT_PASS, WAY_BACK
from learnetcd_lessons.terminal.pages import WorkSaver, open_exercise_session

TYPED = {
    chapter.full_name_of(exercise): exercise
    for chapter in chapters()
    for exercise in chapter.exercises
    if isinstance(exercise, MakeIt | BreakIt)
}
ELECT = "time out S1, sleep 0.1"
LOCK = 'Ann$ etcdctl txn -i, version("lock") = "0", , put lock ann, , '
MISTAKES = {
    "1.first_failover": ("crash S1", "before any write"),
    "3.split_vote": ("time out S1, time out S2, sleep 1", "a majority"),
    "3.two_leaders": (f"{ELECT}, crash S2, restart S2, time out S3, sleep 0.1", "S3 won term 2"),
    "4.stop_four": ("crash S1, restart S1, partition 1|234", "3 of 4"),
    "5.done_unanswered": (f"{ELECT}, put x 1, crash S1", "crash came too late"),
    "6.lost_write": ("put x 1 && crash S2", "S1 and S3 have the write on disk"),
    "6.worst_disk": ("start S2 empty", CANNOT_PASS),
    "7.longer_log": (
        f"{ELECT}, partition 1|23, put S1 x=1, elect S2, put S2 x=2, heal, sleep 0.3",
        "not longer",
    ),
    "9.foo_bar_foo": (
        f"{ELECT}, put x foo, put x bar, partition 12|3, get x --endpoints=S3 --consistency=s",
        "already applied x=bar",
    ),
    "10.asked_first": (LOCK, CANNOT_PASS),
    "11.silence": ("Ann$ etcdctl --endpoints=S2 watch x, put x 1", "S2 has notified"),
    "14.two_leaders": (
        "change S1 +S4, change S1 +S5, settle, partition 145|23, time out S3, time out S4, settle",
        "S4 won term 2",
    ),
    "15.delayed_write": ("Oak$ put prices oak, Elm$ put lock elm", "taken away"),
    "16.terms_rise": ("time out S2", CANNOT_PASS),
    "21.repeat_741": ("put x bar, partition 1|23, get x --endpoints=S1", "S1 returned x=bar"),
    "22.skipped_entry": ("put y 2, backend commit S2, crash S2, restart S2", "Too late"),
}
"""A natural first attempt at each required exercise, and a part of its feedback."""


class Learner:
    """Someone at an exercise's player."""

    def __init__(self, full_name, lessons_dir=None):
        self.chapter = chapter_by_number(int(full_name.partition(".")[0]))
        self.exercise = TYPED[full_name]
        self.session = open_exercise_session(self.exercise, WorkSaver(self.chapter, lessons_dir))
        self.player = StageBridge.for_session(self.session)

    def type(self, lines):
        for line in lines.split(", "):
            self.player.execute({"do": "run", "words": line})

    @property
    def goal(self):
        return self.player.stage.goals()[0]

    @property
    def printed(self):
        return [line["text"] for line in self.player.prompt.state()["lines"]]

    @property
    def decisions(self):
        return tuple(self.session.history.timeline.decisions())


@pytest.mark.parametrize(
    "name", [name for name, each in TYPED.items() if each.required_on or not each.optional]
)
def test_a_natural_mistake_is_described_and_can_be_taken_back(name):
    learner = Learner(name)
    at_start = (learner.decisions, learner.goal, learner.printed)
    lines, feedback = MISTAKES[name]
    learner.type(lines)
    assert feedback in learner.goal.note
    assert WAY_BACK in learner.goal.note
    assert (CANNOT_PASS in learner.goal.note) == (feedback == CANNOT_PASS)
    learner.type("start over")
    assert (learner.decisions, learner.goal, learner.printed) == at_start


@pytest.mark.parametrize(
    ("name", "lines", "reason"),
    [
        ("7.no_check", "elect S2, put x 2", "No two logs have different entries"),
        ("8.figure_eight", "elect S2", "No two logs have different entries"),
        ("9.too_early", "crash S1, elect S2, get S2 x", "S2, already knows that x=1"),
        ("9.too_early", "crash S1, elect S2, get x --endpoints=S2", "S2, already knows that x=1"),
    ],
)
def test_an_attempt_that_breaks_nothing_is_told_why(name, lines, reason):
    learner = Learner(name)
    learner.type(f"{ELECT}, put x 1, {lines}")
    assert reason in learner.goal.note


def test_a_leader_that_has_lost_its_commit_index_is_not_said_to_know_it():
    learner = Learner("9.too_early")
    learner.type(f"{ELECT}, put x 1, sleep 0.1, crash S2, restart S2, time out S2, sleep 0.1")
    assert learner.goal.note.startswith("Nothing is broken yet.")


def test_each_exercise_that_names_its_disabled_rule_describes_an_attempt():
    exercises = [each for each in TYPED.values() if isinstance(each, BreakIt)]
    assert [each.name for each in exercises if not (each.progress or each.is_rule_hidden)] == []


def test_a_run_can_still_pass_after_a_setback():
    learner = Learner("9.foo_bar_foo")
    learner.type(f"{ELECT}, put x foo, put x bar")
    assert "5 commands are enough" in learner.goal.note
    learner.type("put x foo, partition 12|3, put x bar, get x --endpoints=S3 --consistency=s")
    assert learner.goal.is_reached


def test_a_no_op_is_not_described_as_the_write():
    learner = Learner("6.lost_write")
    learner.type("etcdctl get x")
    assert "No write has been committed" in learner.goal.note
    learner.type("start over, put x 1 && crash S2, restart S2, crash S1, sleep 3, etcdctl get x")
    assert "S1, S2 and S3 have the write on disk" in learner.goal.note


def test_a_run_is_lost_only_beyond_its_budget():
    learner = Learner("3.two_leaders")
    learner.type(f"crash S3, restart S3, partition 12|3, {ELECT}, partition 1|23")
    learner.type("crash S2, restart S2, time out S3")
    assert "8 of 8" in learner.goal.note
    assert CANNOT_PASS not in learner.goal.note
    learner.type("crash S1")
    assert CANNOT_PASS in learner.goal.note
    learner.type("undo, sleep 0.1")
    assert learner.goal.is_reached


@pytest.mark.parametrize("lines", ["get x --consistency=s", "v2 put S1 x=1, settle, v2 get S1 x"])
def test_a_read_that_may_be_stale_is_named_as_such(lines):
    learner = Learner("21.repeat_741")
    learner.type(lines)
    assert "Only a linearizable read counts" in learner.goal.note


def test_an_authors_guard_is_checked_only_once_the_goal_is_met():
    assert with_guards(lambda run: "Not yet.", lambda run: "Objection.")(None) == "Not yet."


def test_a_second_attempt_at_a_solved_exercise_gets_feedback():
    learner = Learner("4.stop_four")
    learner.type("crash S1, crash S2")
    assert "with 2 commands" in learner.goal.note
    learner.type("start over, partition 1|234")
    assert learner.goal.is_reached
    assert "still connected" in learner.goal.note


@pytest.mark.parametrize("line", ["time out S1", "time out S1 && sleep 0.1"])
def test_the_prompt_says_that_a_leader_cannot_time_out(line):
    learner = Learner("4.stop_four")
    learner.type(line)
    assert "did nothing" in learner.printed[-1]


def test_undo_takes_back_one_command_of_any_kind():
    learner = Learner("10.asked_first")
    commands = [
        "delay S2>S1 5",
        "sleep 0.1",
        {"do": "put", "target": "member 1", "words": "x=1"},
        LOCK,
        "nonsense",
        "start S4",
        {"do": "crash", "target": "member 4"},
        {"do": "isolate", "target": "member 3"},
        "put x 1 && crash S2",
        "crash S2",
        "run 100 ms",
    ]
    earlier = []
    for command in commands:
        earlier.append(learner.decisions)
        if isinstance(command, str):
            learner.type(command)
        else:
            learner.player.execute(command)
    for decisions in reversed(earlier):
        learner.type("undo")
        assert learner.decisions == decisions
    assert learner.printed[-1] == "Took back `delay S2>S1 5`."
    assert not learner.player.script()["can_undo"]
    learner.type("undo")
    assert learner.decisions == earlier[0]


def test_undo_works_in_a_run_that_the_site_has_reloaded():
    earlier = Learner("3.split_vote")
    earlier.type("time out S1, crash S2")
    learner = Learner("3.split_vote")
    for decision in earlier.decisions:
        learner.session.choose(decision)
    learner.type("undo")
    assert learner.printed[1:] == ["$ time out S1", "$ undo", "Took back `crash S2`."]


def test_help_and_hints_come_on_request_and_leave_no_record(tmp_path):
    folder.write(tmp_path / folder.PROGRESS_FILE, folder.NO_PROGRESS)
    learner = Learner("3.split_vote", tmp_path)
    assert learner.printed == ["Use commands like: time out S1"]
    learner.type("help")
    assert learner.printed[2].startswith("Produce a term")
    learner.type("hint, hint, Hint, hint")
    numbers = [line.split()[1] for line in learner.printed if line.startswith("Hint")]
    assert numbers == ["1", "2", "3", "3"]
    assert learner.decisions == ()
    assert Progress.read(tmp_path).for_exercise("3.2").hints == 0


def test_the_latest_hint_stays_after_starting_over():
    learner = Learner("3.split_vote")
    learner.type("crash S1, hint, start over")
    assert learner.printed[-1].startswith("Hint 1")


def test_in_a_transaction_the_words_are_input_but_the_button_works():
    learner = Learner("10.asked_first")
    at_start = learner.decisions
    learner.type("txn -i, undo")
    assert learner.decisions != at_start
    learner.player.execute({"do": "undo"})
    assert learner.decisions == at_start


def test_every_task_names_its_commands():
    assert [name for name, each in TYPED.items() if not task_commands(each.task)] == []
    assert task_commands("Lose `x=1`: `crash\nS1`, and `sleep 1`.") == ["crash S1", "sleep 1"]


@pytest.mark.parametrize("disks", ["values", "files"])
def test_a_member_that_forgot_its_vote_restarts_only_while_the_rule_is_off(disks):
    lines = [
        "claim: It restarts.",
        f"setup: broken vote-memory; disks {disks}",
        "",
        "elect S1",
        "settle",
    ]
    lines += ["crash S2", "restart S2", "run 200 ms"] * 2
    assert run_lines("twice", lines).world.alive(2)
    with pytest.raises(UserError, match="the vote changes"):
        run_lines("twice", [*lines, "crash S2", "rule vote-memory on", "restart S2"])
