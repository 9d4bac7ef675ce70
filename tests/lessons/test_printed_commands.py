"""Each command that a task or a hint prints works as it stands, in exercises and in incidents."""

import re
from textwrap import indent

import pytest

from learnetcd.stepping.prompt import Prompt, is_scene_command
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.language.library import INCIDENTS, load_scene
from learnetcd.stepping.stage.incidents.incident import incident_view
from learnetcd_lessons.checks.exercise import Commands
from learnetcd_lessons.checks.server_commands import PortMapping, parse_commands
from learnetcd_lessons.checks.typed_commands import is_shell_line, run_lines
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.content.chapter.chapter import WITHHELD_COMMAND
from learnetcd_lessons.grading.run_grader import grade_run
from learnetcd_tui.console.command_wrap import wrap_with_commands
from tests.lessons.test_typed_exercises import TYPED, Learner

EXERCISES = {
    chapter.full_name_of(exercise): (chapter, exercise)
    for chapter in chapters()
    for exercise in chapter.exercises
}
BLOCK = re.compile(r"(?m)^    .*(?:\n+    .*)*")
PROGRAM = re.compile(
    r"(?:etcd[cu]tl|learnetcd|curl|kubectl|crictl|kubeadm|nano|start|restart|stop) "
)
PLACEHOLDER = re.compile(r"(?<![\w$<])[A-Z]{2,}\b|=N\b|\[--|\.\.\.")
CLUSTER_ERROR = re.compile(r"context deadline exceeded|etcdserver: |connection refused")
"""The command was understood, but the cluster cannot serve it at this moment."""


def spans(text):
    return re.findall(r"`([^`]+)`", " ".join(BLOCK.sub("", text).split()))


def blocks(text):
    return [re.sub(r"(?m)^    ", "", block) for block in BLOCK.findall(text)]


def texts_of(name):
    chapter, exercise = EXERCISES[name]
    return [exercise.task, *chapter.hints(exercise)]


def paste(learner, text):
    """Paste lines, and return what the shell has rejected."""
    for line in text.split("\n"):
        if learner.player.prompt.state()["ps1"] == "$ " and is_scene_command(line):
            scene_commands.parse(line)
        learner.player.execute({"do": "run", "words": line})
    state = learner.player.prompt.state()
    assert state["ps1"] == "$ ", "the prompt still waits for input"
    return [line["text"] for line in state["lines"] if line["kind"] == "error"]


@pytest.mark.parametrize("name", EXERCISES)
def test_no_command_has_a_placeholder_or_a_prompt(name):
    for text in texts_of(name):
        lines = [line for block in blocks(text) for line in block.split("\n")]
        commands = [line for line in (*lines, *spans(text)) if PROGRAM.search(line)]
        assert [line for line in commands if PLACEHOLDER.search(line.partition(" #")[0])] == []
        assert [line for line in lines if re.match(r"[>$]( |$)", line)] == []


@pytest.mark.parametrize("name", TYPED)
def test_the_commands_of_a_task_can_be_pasted_at_its_prompt(name):
    task = TYPED[name].task
    commands = [span for span in spans(task) if is_scene_command(span) or PROGRAM.match(span)]
    assert blocks(task) or commands
    for text in (*blocks(task), *commands):
        errors = paste(Learner(name), text)
        assert [error for error in errors if not CLUSTER_ERROR.search(error)] == []


@pytest.mark.parametrize("name", TYPED)
def test_help_prints_the_commands_of_a_task_line_by_line(name):
    learner = Learner(name)
    learner.type("help")
    for block in blocks(TYPED[name].task):
        assert f"\n{block}\n" in "\n".join(learner.printed)


@pytest.mark.parametrize("name", TYPED)
def test_the_last_hint_and_one_more_command_solve_the_exercise(name):
    chapter, exercise = EXERCISES[name]
    learner = Learner(name)
    learner.type("hint, hint, hint")
    _, _, printed = "\n".join(learner.printed).partition("missing after these:\n")
    assert [printed] == blocks(chapter.hints(exercise)[2])
    (withheld,) = WITHHELD_COMMAND.findall(chapter.text(f"{exercise.name}/near.txt"))
    paste(learner, indent(printed, " ", lambda line: True))  # with the screen's margin
    assert not learner.goal.is_reached
    paste(learner, withheld)
    assert learner.goal.is_reached, learner.goal.note

    in_file = f"{chapter.stub_header(exercise)}{printed}\n{withheld}".split("\n")
    result = grade_run(chapter, exercise, run_lines(name, in_file, exercise.hidden_rule))
    assert result.passed, result.sentence


def commands_for_real_servers():
    for name, (_, exercise) in EXERCISES.items():
        if isinstance(exercise, Commands):
            for text in texts_of(name):
                yield from (span for span in spans(text) if PROGRAM.match(span) and "-" in span)
                # The other blocks are tables of addresses.
                yield from (block for block in blocks(text) if "peer URL" not in block)


def test_the_commands_for_real_servers_are_accepted_in_the_exercises_file():
    printed = list(commands_for_real_servers())
    assert len(printed) >= 5
    for commands in printed:
        assert parse_commands(PortMapping(), commands) != [[]], commands


@pytest.mark.parametrize("seed", [1, 2, 3])
@pytest.mark.parametrize("name", INCIDENTS)
def test_the_commands_in_an_incidents_hints_work_in_their_order(name, seed):
    prompt = Prompt(Session.open(name, seed=seed))
    for hint in load_scene(name, seed).incident.hints:
        for command in spans(hint):
            if not (PROGRAM.match(command) or (" " in command and is_shell_line(command))):
                continue  # a flag or a file name
            assert not PLACEHOLDER.search(command)
            printed = prompt.run(command)
            if f"`{command}` fails" not in hint and "health --cluster" not in command:
                assert [line.text for line in printed if line.kind == "error"] == [], command


@pytest.mark.parametrize("name", INCIDENTS)
def test_a_repair_that_is_copied_from_a_narrow_terminal_solves_its_incident(name):
    repair = "\n".join(f"`{line}`" for line in load_scene(name).incident.repair)
    rows = wrap_with_commands(repair, 78)
    assert max(map(len, rows)) <= 78
    session = Session.open(name)
    Prompt(session).run("\n".join(f" {row}" for row in rows))
    assert incident_view(session).is_solved


def test_a_command_within_a_sentence_is_not_split_between_rows():
    text = "First run `stop S1 S2`, and `etcdutl snapshot status backup.db`. Then wait."
    assert wrap_with_commands(text, 18) == [
        "First run",
        "`stop S1 S2`, and",
        "etcdutl snapshot \\",
        "  status \\",
        "  backup.db",
        "Then wait.",
    ]
