"""Commands in text form: a line of a scene, or a line at the prompt.

A scene command first makes a *plan*: the decisions that will reach its goal. If a hook acts in the
meantime, the rest of that plan is outdated.
"""

import re
import sys
from itertools import takewhile
from textwrap import dedent
from typing import Any

from learnetcd.errors import RequestError, UserError
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import discard
from learnetcd.hooks.common.request import LIMIT_MS
from learnetcd.hooks.results import Output
from learnetcd.stepping.cluster.command_lines import (
    SEPARATOR,
    check_lines,
    has_command,
    is_scene_command,
    split_lines,
)
from learnetcd.stepping.cluster.request import Request
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.simulator import load
from learnetcd.stepping.simulator.decisions import Decision, FireTimer, Submit
from learnetcd.stepping.simulator.language import conditions, limits, scene_commands
from learnetcd.stepping.simulator.language.scene_commands import SceneCommand
from learnetcd.stepping.simulator.step_sizes import StepSize, before_slow_work
from learnetcd.stepping.simulator.world import World

NOT_UNDERSTOOD = re.compile(r"\S+: (command not found|There is no member|expected a member)|sh: ")
"""How the shell's errors about a line itself begin."""


def run_typed(runner: Runner, text: str) -> Request[Any] | Output | None:
    """Run scene commands and lines for the shell. Return their output, or else the last request."""
    if not text.strip():
        return run_scene_command(runner, text)
    request = None
    outputs = []
    lines = split_lines(dedent(text).lstrip())
    check_lines(lines)
    first_step = runner.world.step
    with runner.move():
        while lines:
            if _is_scene_command(runner, lines[0]):
                request = run_scene_command(runner, lines.pop(0)) or request
                continue
            # These stay together, because a command such as `txn` reads the lines after it.
            shell_lines = list(takewhile(lambda line: not _is_scene_command(runner, line), lines))
            del lines[: len(shell_lines)]
            if any(map(has_command, shell_lines)):
                outputs.append(_run_in_shell(runner, "\n".join(shell_lines), first_step))
    return Output("\n".join(filter(None, outputs))) if outputs else request


def run_scene_commands(runner: Runner, text: str) -> Request[Any] | None:
    """Run one scene command for each line, and return the last request that they have sent."""
    request = None
    lines = [line for line in split_lines(text) if has_command(line)]
    for line in lines or [text]:  # without a command, let the parser say so
        request = run_scene_command(runner, line) or request
    return request


def _is_scene_command(runner: Runner, line: str) -> bool:
    restart = re.fullmatch(r"\s*restart +S(\d)\s*", line)
    if restart and int(restart[1]) in runner.world.alive_ids:
        return False  # only the shell restarts a running member
    return is_scene_command(line)


def _run_in_shell(runner: Runner, text: str, first_step: int) -> Output:
    """Like `run_at_prompt`, but after a mistyped scene command, rewind and raise its correction."""
    try:
        return run_at_prompt(runner, text)
    except RequestError as error:
        if NOT_UNDERSTOOD.match(str(error)) and not SEPARATOR.search(text.strip()):
            runner.session.seek(first_step)
            scene_commands.parse(text)
        raise


def run_scene_command(runner: Runner, line: str) -> Request[Any] | None:
    """Run a scene command, and return the last request that it has sent."""
    command = scene_commands.parse(line)
    with runner.move():
        if command.advances_time:
            runner.forbid_running()
        if command.text.startswith("run "):
            _run(runner, command.text.removeprefix("run "))
            return None
        step_size = runner.session.history.origin.step_size
        if not runner.may_run:
            step_size = StepSize.EFFECT
        request: Request[Any] | None = None
        plan = command.plan(runner.world, step_size)
        if not command.advances_time:
            plan = _without_long_wait(runner.world, command, plan)
        for decision in runner.stepper.assign_request_ids(plan):
            runner.stepper.execute(decision)
            # The writes of a background load are not this command's requests.
            if isinstance(decision, Submit) and not load.is_write(decision):
                request = Request(runner, runner.world.clients[decision.request_id])
            if runner.stepper.is_plan_outdated:
                finish_without_plan(runner, command.text)
                break
        return request


def _without_long_wait(world: World, command: SceneCommand, plan: list[Decision]) -> list[Decision]:
    """Leave a slow fsync or apply pending, if an earlier step began it or it outlasts a timer.

    A command completes its member's work while all other members stand still. After an fsync of
    20 seconds, they would wake up without a heartbeat, and depose a healthy leader.
    """
    shortened = before_slow_work(world, plan, required=len(command.planner(world)))
    if len(shortened) == len(plan):
        return plan
    was_under_way = any(due.decision == plan[len(shortened)] for due in world.choices())
    ahead = world.fork(tracer=discard)
    for decision in plan:
        ahead.decide(decision)
    outlasts_a_timer = any(
        isinstance(due.decision, FireTimer)
        and due.at <= ahead.now
        and not isinstance(ahead.member(due.decision.member).raft.role, Leader)
        for due in ahead.choices()
    )
    return shortened if was_under_way or outlasts_a_timer else plan


def _run(runner: Runner, how_long: str) -> None:
    """Execute `run ...` step by step, because a plan cannot foresee what the hooks do."""
    if how_long.startswith("until "):
        run_until_condition(runner, how_long.removeprefix("until "), LIMIT_MS)
        return
    unit = "ms" if how_long.endswith("ms") else "s"
    ms = limits.milliseconds(how_long.removesuffix(unit).strip(), unit, limits.RUN)
    runner.run_to(runner.world.now + ms, lambda: None)


def finish_without_plan(runner: Runner, command: str) -> None:
    """Reach the goal of a command in which a hook has intervened."""
    match command.split():
        case ["settle"]:
            run_until_condition(runner, "quiet", LIMIT_MS)
        case ["elect", member]:
            run_until_condition(runner, f"{member} leads", LIMIT_MS)
            run_until_condition(runner, "quiet", LIMIT_MS)


def run_until_condition(runner: Runner, text: str, limit_ms: int) -> bool:
    """Run until a condition of the scene language holds."""
    condition = conditions.parse_for_world(runner.world, text)
    failure = f"{text!r} did not become true"
    return runner.run_until(lambda: condition.holds(runner.world), limit_ms, failure)


def run_at_prompt(runner: Runner, line: str) -> Output:
    """Type a line at the prompt, and return its output. Raise `RequestError` if it fails."""
    # Lazy, because the shell takes longer to import than a hundred runs take.
    from learnetcd.stepping.prompt.cluster.etcdctl_lines import SHORTCUTS
    from learnetcd.stepping.prompt.follower import shell_at
    from learnetcd.stepping.prompt.prompt import Prompt
    from learnetcd.stepping.prompt.terminals import INTERRUPT

    with runner.move():
        runner.forbid_running()
        prompt = Prompt(runner.session, is_program=True)
        lines = prompt.run(line)
        shell = shell_at(runner.session.history, runner.world.step)
        if shell.is_reading:
            prompt.run(INTERRUPT)  # or else the next command would become this one's input
            raise UserError(f"{line!r} needs more input. Pass all of its lines in one string.")
    for printed in lines:
        if printed.kind == "hint" and printed.text in SHORTCUTS and runner.world.setup.follows_etcd:
            print(f"learnetcd: {printed.text}", file=sys.stderr)
    errors = [printed.text for printed in lines if printed.kind == "error"]
    if errors and shell.has_failed:
        hints = [printed.text for printed in lines if printed.kind == "hint"]
        raise RequestError("\n".join(errors + hints))
    output = [printed.text for printed in lines if printed.kind in ("output", "error")]
    return Output("\n".join(output))
