"""Film a failed run so that it opens on a call in which a student's method goes wrong."""

from dataclasses import replace
from functools import partial
from itertools import chain
from unittest.mock import patch

from learnetcd.checks.raft_lab.cluster import Cluster, Event
from learnetcd.checks.raft_lab.film import MISTAKE, Film, record
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.runner import Failure, replay
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.checks.leader_calls import LEADER_CALL_CHECKS
from learnetcd_lessons.checks.raft_calls import CALL_CHECKS


def film_wrong_call(exercise: Method, program: Program, failure: Failure, other_call: str) -> Film:
    """Make that call the film's mistake. If the film has none, its advice is `other_call`."""
    with muted():
        mistakes = _find_wrong_calls(exercise, program, failure)
    # A call on the healthy network keeps the cluster stuck. An earlier one may have done no harm.
    later = (event for event in mistakes if event not in failure.events)
    event = next(chain(later, mistakes), None)
    film = record(program, failure, method=exercise.function, must_show=event)
    if event is None or event not in film.beat_numbers:
        return replace(film, advice=f"In a separate test, this call goes wrong. {other_call}")
    number = film.beat_numbers[event]
    beats = [replace(beat, label="") if beat.label == MISTAKE else beat for beat in film.beats]
    beats[number] = replace(beats[number], label=MISTAKE, why="")
    advice = f"In step {number}, your method goes wrong on {event.member}. {mistakes[event]}"
    return replace(film, beats=beats, advice=advice)


def _find_wrong_calls(exercise: Method, program: Program, failure: Failure) -> dict[Event, str]:
    """Replay a failure with each call checked. Describe the wrong ones, by their events."""
    check_call = (CALL_CHECKS | LEADER_CALL_CHECKS).get(exercise.function)
    if check_call is None:  # its chapter is not a part of the course
        return {}
    cluster = Cluster(program, failure.setup)
    owner = getattr(program.module, exercise.class_name)
    method = getattr(owner, exercise.function)
    mistakes: dict[Event, str] = {}

    def checked_method(instance: object, *arguments: object) -> None:
        if mistake := check_call(program.module, instance, partial(method, instance), *arguments):
            mistakes.setdefault(cluster.steps[-1].event, mistake)

    with patch.object(owner, exercise.function, checked_method), program.watchdog():
        replay(cluster, failure.events, failure.goal)
    return mistakes
