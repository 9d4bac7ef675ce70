"""Each comparison, operand, condition and bound of raft.py is changed in turn.

A change has a run in the TUI, or `reasons.txt` lists it with its reason. The Raft lab's verdict is
cheap, so it is taken for all. The whole program repeats every eighth; `make long` repeats them all,
and audits the words of each run.
"""

import os
from dataclasses import replace

import pytest

from learnetcd.tiny_stepper.loading.sources import released_sources
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.scenarios.catalog import SCENARIOS
from learnetcd.tiny_stepper.scenarios.from_lab import LabSearch
from learnetcd.tiny_stepper.scenarios.trial import Trial
from tests.checks.raft_lab.designs import DESIGNS, SCRIPTED, find_failure, load
from tests.checks.raft_lab.mutation import DEMANDED, listed, mutants, rejection
from tests.tiny_stepper.claims import assert_predicts_nothing

IS_LONG = "LEARNETCD_EVERY_RUN" in os.environ
MUTANTS = mutants(DESIGNS["tiny"])
HARMLESS = [name for name in MUTANTS if name in listed("harmless")]
EXCUSED = listed("harmless") | listed("out of reach")
WRONG = [name for name in MUTANTS if name not in EXCUSED]


def sources_with(file, text):
    sources = released_sources()
    texts = {**sources.texts, sources.paths[file.removesuffix(".py")]: text}
    return replace(sources, texts=texts, edited=(file,))


def failing_scenario(sources, scenarios=SCENARIOS):
    """What the TUI's search would open."""
    for scenario in scenarios:
        if Trial.unwatched(scenario, sources).finish().outcome == "failed":
            return scenario
    return LabSearch(sources).finish()


@pytest.mark.parametrize("name", WRONG)
def test_a_change_without_a_reason_has_a_run(name):
    is_sampled = IS_LONG or WRONG.index(name) % 8 == 0
    if not is_sampled and rejection(MUTANTS[name]):
        return
    sources = sources_with("raft.py", MUTANTS[name])
    scenario = failing_scenario(sources)
    assert scenario, "No run fails. Say in reasons.txt what the line is for."
    trial = Trial(scenario, TinyRun(scenario.configure(sources), seed=1))
    assert trial.finish().outcome == "failed"
    assert_predicts_nothing(trial.run)


@pytest.mark.parametrize("name", HARMLESS)
def test_a_change_that_is_called_harmless_fails_nothing(name, tmp_path):
    assert name in DEMANDED or not find_failure(load(tmp_path, MUTANTS[name]), SCRIPTED)
    if IS_LONG:
        assert not failing_scenario(sources_with("raft.py", MUTANTS[name]))
