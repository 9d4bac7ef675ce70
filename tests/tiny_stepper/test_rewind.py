"""A world that was rebuilt after a rewind goes on exactly as the first one did."""

import re
from dataclasses import replace

from learnetcd.checks.bench import tiny
from learnetcd.tiny_stepper.runs.run import open_run
from tests.suite.tiers import IS_LONG
from tests.tiny_stepper.copies import act, play_until


def appearance(moment):
    views = [item.view() for item in moment.outline.items] if moment.outline else []
    code = re.sub(r"0x[0-9a-f]+|tiny_run_\w+", "", repr([moment.beat.code, *views]))
    return replace(moment.beat, code=None), code, moment.details, moment.outline


def test_the_steps_after_a_rewind_have_the_same_beats_and_code():
    run = open_run(snapshot_count=2)
    play_until(run, "commit")
    act(run, "Write to S1", "x=1")
    act(run, "Write to S2", "y=2")
    act(run, "Crash S3")
    act(run, "Restart S3")
    while not run.moment.is_quiet:
        run.next()
    moments = list(run.moments)
    for number in range(len(moments) - 2, 0, -1 if IS_LONG else -9):
        run.seek(number)
        for expected in moments[number + 1 : number + 10]:
            run.perform(expected.command)
            assert appearance(run.moment) == appearance(expected), number


def test_the_benchmark_measures_puts_a_rewind_a_cell_and_a_scene():
    figures = [*tiny.measure_costs(puts=2, full_puts=10), *tiny.measure_lessons(rounds=1)]
    assert len(figures) == 7
    assert all(float(figure.value.removesuffix(" x")) > 0 for figure in figures)
