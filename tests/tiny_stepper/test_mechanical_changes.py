"""Each comparison, operand, condition and bound of raft.py is changed in turn.

A change has a run in the TUI, or `reasons.txt` lists it with its reason. The Raft lab's verdict is
cheap, so it is taken for all. The whole program repeats every eighth; `make long` repeats them all,
and audits the words of each run.
"""

import os
import re
from dataclasses import replace

import pytest

from learnetcd.tiny_stepper.frontends.scenarios.catalog import MEMBER_STORIES, SCENARIOS
from learnetcd.tiny_stepper.frontends.scenarios.from_lab import LabSearch
from learnetcd.tiny_stepper.frontends.scenarios.reasons import MEMBERSHIP
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.simulator.loading.sources import released_sources
from tests.checks.raft_lab.designs import DESIGNS, RANDOM, SCRIPTED, find_failure, load
from tests.checks.raft_lab.mutation import DEMANDED, listed, mutants, rejection
from tests.tiny_stepper.claims import assert_predicts_nothing

IS_LONG = "LEARNETCD_EVERY_RUN" in os.environ
ALL = SCRIPTED + RANDOM
MUTANTS = mutants(DESIGNS["tiny"])
HARMLESS = [name for name in MUTANTS if name in listed("harmless")]
EXCUSED = listed("harmless") | listed("out of reach")
WRONG = [name for name in MUTANTS if name not in EXCUSED]
LIKELY = {
    "CHANGE|propose": "rival-changes",
    "leader not|follow": "removed-leader",
    "save": "removal-crash",
}
"""The story to try first, by a pattern in a change's name. This only saves time."""


def sources_with(file, text, layers=False):
    sources = released_sources(layers=layers)
    texts = {**sources.texts, sources.paths[file.removesuffix(".py")]: text}
    return replace(sources, texts=texts, edited=(file,))


def failing_scenario(sources, scenarios=SCENARIOS):
    """What the TUI's search would open."""
    for scenario in scenarios:
        if Trial.unwatched(scenario, sources).finish().outcome == "failed":
            return scenario
    return LabSearch(sources).finish()


def failing_run(name, file, text, scenarios=SCENARIOS):
    """The scenario that fails after a change, and the code for it. Some need whole members."""
    if MEMBERSHIP.search(name):
        whole = sources_with(file, text, layers=True)
        likely = [story for pattern, story in LIKELY.items() if re.search(pattern, name)]
        for story in sorted(MEMBER_STORIES, key=lambda story: story.name not in likely):
            if Trial.unwatched(story, whole).finish().outcome == "failed":
                return story, whole
    sources = sources_with(file, text)
    return failing_scenario(sources, scenarios), sources


@pytest.mark.parametrize("name", WRONG)
def test_a_change_without_a_reason_has_a_run(name):
    is_sampled = IS_LONG or WRONG.index(name) % 8 == 0
    if not is_sampled and rejection(MUTANTS[name], SCRIPTED if MEMBERSHIP.search(name) else ALL):
        return
    scenario, sources = failing_run(name, "raft.py", MUTANTS[name])
    assert scenario, "No run fails. Say in reasons.txt what the line is for."
    if MEMBERSHIP.search(name) and not is_sampled:
        return
    trial = Trial(scenario, TinyRun(scenario.configure(sources), seed=1))
    assert trial.finish().outcome == "failed"
    assert_predicts_nothing(trial.run)


@pytest.mark.parametrize("name", HARMLESS)
def test_a_change_that_is_called_harmless_fails_nothing(name, tmp_path):
    assert name in DEMANDED or not find_failure(load(tmp_path, MUTANTS[name]), SCRIPTED)
    if IS_LONG:
        scenario, _ = failing_run(name, "raft.py", MUTANTS[name])
        assert not scenario
