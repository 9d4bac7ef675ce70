"""The check of a client program: its exercise's fixed scenarios, and then its seeded faults."""

from __future__ import annotations

import inspect
import traceback
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import cache
from typing import Any, TypeAlias

from learnetcd.client.v3 import TxnResult
from learnetcd.errors import UserError
from learnetcd_lessons.checks.client_programs.faults import RandomFaults, Schedule, shrink
from learnetcd_lessons.checks.client_programs.requests import ME
from learnetcd_lessons.checks.clients_v2 import Client
from learnetcd_lessons.checks.connection import StopProgram
from learnetcd_lessons.checks.etcd_client import Etcd
from learnetcd_lessons.checks.exercise import ClientProgram, ClientScenario
from learnetcd_lessons.checks.run import Run

Program: TypeAlias = Callable[[Any, str], object]


@dataclass(frozen=True, slots=True)
class Failure:
    """A mistake, and the run that shows it."""

    mistake: str
    run: Run | None
    faults: tuple[str, ...] = ()


def first_mistake(exercise: ClientProgram, program: Program) -> tuple[str, Run | None]:
    """Run a program in each scenario; return its first mistake and that run, or ("", None)."""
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


def _find_random_failure(
    exercise: ClientProgram, faults: RandomFaults, program: Program
) -> Failure | None:
    """Return the first failure in the seeded runs, without the faults that it does not need."""

    @cache
    def failure_with(schedule: Schedule) -> Failure | None:
        if faults.last:
            schedule += ((f"request {faults.requests + 1}", faults.last),)
        return _run_scenario(exercise, replace(faults.scenario, faults=schedule), program, faults)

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
    is_v3 = exercise.random_faults is not None
    result, mistake = _call(program, Etcd(client) if is_v3 and _takes_etcd(program) else client)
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


def _takes_etcd(program: Program) -> bool:
    """Whether a program asks for `Etcd`. Any other name gets the client of earlier versions."""
    return next(iter(inspect.signature(program).parameters), "") == "etcd"


def _call(program: Program, client: Etcd | Client) -> tuple[object, str]:
    """Return a program's result, or else the reason why it has none."""
    try:
        result = program(client, ME)
    except (StopProgram, UserError) as error:
        return None, str(error)
    except (NotImplementedError, MemoryError):
        raise  # a run would not explain these
    except Exception as error:  # a learner's code may raise anything
        description = f"{type(error).__name__}{_line_of(error, program)}: {error}"
        return None, f"your program ended with {description.rstrip('.: ')}."
    if isinstance(result, TxnResult):  # it reads as True or False
        return result.succeeded, ""
    return result, ""


def _line_of(error: Exception, program: Program) -> str:
    """Return the last line of the program's file in a traceback, as ` on line 7`."""
    path = inspect.getfile(program) if inspect.isfunction(program) else ""
    frames = traceback.extract_tb(error.__traceback__)
    lines = [frame.lineno for frame in frames if frame.filename == path]
    return f" on line {lines[-1]}" if lines else ""
