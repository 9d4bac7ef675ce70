"""The check of a client program: its exercise's fixed scenarios, and then its seeded faults."""

import inspect
import re
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import cache
from typing import Any, TypeAlias

from learnetcd.client.v3 import TxnResult
from learnetcd.errors import RequestError, UserError
from learnetcd.util.blame import last_line
from learnetcd.util.signatures import signature
from learnetcd_lessons.checks.client_programs.faults import RandomFaults, Schedule, shrink
from learnetcd_lessons.checks.client_programs.requests import ME
from learnetcd_lessons.checks.client_programs.watchdog import (
    StopProgram,
    Watchdog,
    describe_error,
    tracing,
)
from learnetcd_lessons.checks.clients_v2 import Client
from learnetcd_lessons.checks.connection import NoAnswer, Refused
from learnetcd_lessons.checks.etcd_client import Etcd
from learnetcd_lessons.checks.exercise import ClientProgram, ClientScenario
from learnetcd_lessons.checks.run import Run

Program: TypeAlias = Callable[[Any, str], object]

REQUEST_ERRORS = (RequestError, NoAnswer, Refused)
"""The exceptions that a correct program catches."""


@dataclass(frozen=True, slots=True)
class Failure:
    """A mistake, and the run that shows it."""

    mistake: str
    run: Run | None
    faults: tuple[str, ...] = ()


def first_mistake(exercise: ClientProgram, program: Program) -> tuple[str, Run | None]:
    """Run a program in each scenario; return its first mistake and that run, or ("", None)."""
    if inspect.iscoroutinefunction(program):
        raise UserError(
            f"Define {exercise.name} with `def`, not `async def`, and remove each `await`: the "
            "client's calls block."
        )
    for scenario in exercise.scenarios:
        if failure := _run_scenario(exercise, scenario, program):
            return f"{scenario.name}: {failure.mistake}", failure.run
    faults = exercise.random_faults
    if faults and (failure := _find_random_failure(exercise, faults, program)):
        lines = [f"{faults.scenario.name}: {failure.mistake}"]
        if failure.faults:
            lines += ["In this run:", *(f"  {sentence}" for sentence in failure.faults)]
        return "\n".join(lines), failure.run
    return "", None


def describe_success(exercise: ClientProgram) -> str:
    """Say what a program that passes has been tested with."""
    tested = f"{len(exercise.scenarios)} scenarios"
    if exercise.random_faults:
        runs = len(list(exercise.random_faults.schedules()))
        tested += f" and {runs} runs with random faults"
    return f"Your program passed {tested}."


def sleep_note(exercise: ClientProgram, program: Program, source: bytes) -> str:
    """Return a line of advice, after a newline, if a program uses `time.sleep`. Else return ""."""
    if exercise.play or not re.search(rb"(?m)^[^#\n]*(time\.sleep\(|from time .*sleep)", source):
        return ""
    client = next(iter(signature(program).parameters), "")
    return f"\nUse `{client}.sleep` instead of `time.sleep`: the cluster's time is simulated."


def _find_random_failure(
    exercise: ClientProgram, faults: RandomFaults, program: Program
) -> Failure | None:
    """Return the first failure in the seeded runs, without the faults that it does not need."""

    @cache
    def failure_with(schedule: Schedule) -> Failure | None:
        if faults.last:
            schedule += ((f"request {faults.requests + 1}", faults.last),)
        scenario = replace(faults.scenario, faults=schedule)
        return _run_scenario(exercise, scenario, program, faults)

    for schedule in faults.schedules():
        if failure_with(schedule):
            return failure_with(shrink(schedule, failure_with))
    return None


def _run_scenario(
    exercise: ClientProgram,
    scenario: ClientScenario,
    program: Program,
    faults: RandomFaults | None = None,
) -> Failure | None:
    if exercise.play is not None:
        mistake, played = exercise.play(scenario, program)
        return Failure(mistake, played) if mistake else None
    client = Client(scenario)
    result, mistake = _call(program, client, Etcd(client) if exercise.random_faults else client)
    run = client.run(faults.last if faults else None)
    assert exercise.check_run is not None, f"{exercise.name} has no check"
    mistake = mistake or exercise.check_run(run, result)
    if not mistake and faults and faults.check_run:
        mistake = faults.check_run(run, result)
    if not mistake:
        return None
    if exercise.explain and (cause := exercise.explain(run)):
        mistake += f" {cause}"
    return Failure(mistake, run, tuple(client.fault_log))


def _call(program: Program, connection: Client, client: Etcd | Client) -> tuple[object, str]:
    """Return a program's result, or else the reason why it has none."""
    path = inspect.getfile(program) if inspect.isfunction(program) else ""
    watchdog = Watchdog(path, lambda: connection.runner.world.step, REQUEST_ERRORS)
    try:
        with _simulated_sleep(program, connection), tracing(watchdog.trace):
            result = program(client, ME)
    except StopProgram as error:
        return None, f"{error} {watchdog.repeated_error()}".rstrip()
    except UserError as error:
        line = last_line(error, path)
        return None, f"{error} The call is on line {line}." if line else str(error)
    except NotImplementedError, MemoryError:
        raise  # a run would not explain these
    except Exception as error:  # a learner's code may raise anything
        return None, f"your program ended with {describe_error(error, last_line(error, path))}"
    if isinstance(result, TxnResult):  # it reads as True or False
        return result.succeeded, ""
    return result, ""


@contextmanager
def _simulated_sleep(program: Program, connection: Client) -> Iterator[None]:
    """Make `time.sleep` pass the cluster's time. Real waits would add up to minutes."""
    real_sleep = time.sleep
    program_thread = threading.get_ident()

    def sleep(seconds: float) -> None:
        (connection.sleep if threading.get_ident() == program_thread else real_sleep)(seconds)

    namespaces = (vars(time), getattr(program, "__globals__", {}))
    users = [names for names in namespaces if names.get("sleep") is real_sleep]
    for names in users:
        names["sleep"] = sleep
    try:
        yield
    finally:
        for names in users:
            names["sleep"] = real_sleep
