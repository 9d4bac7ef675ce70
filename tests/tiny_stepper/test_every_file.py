"""Mechanical changes of the core and of v3: the search finds each, or `survivors.txt` says why not.

A checksum of its name decides whether a change is in the sample, so an edit elsewhere does not.
`make long` also tries all the others, of which the search must find most.
"""

import ast
import os
from pathlib import Path
from tempfile import TemporaryDirectory
from zlib import crc32

import pytest

from learnetcd.checks.tiny import exchanges
from learnetcd.tiny_stepper.frontends.scenarios.catalog import RESPONSES
from learnetcd.tiny_stepper.frontends.scenarios.comparison import COMPARED_FILES, Comparison
from learnetcd.tiny_stepper.frontends.scenarios.purposes import functions
from learnetcd.tiny_stepper.frontends.scenarios.search import (
    V3_STORE,
    stories_for,
    v2_scenarios_for,
)
from learnetcd.tiny_stepper.frontends.scenarios.trial import try_scenario
from learnetcd.tiny_stepper.frontends.scenarios.v3.random_runs import StoreComparison
from learnetcd.tiny_stepper.simulator.loading.imports import V3_FILES
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd.util.edits import RELEASED, released_texts, write_released
from tests.checks.raft_lab.mutation import mutate

ONE_IN = 40


def changes(keep):
    """Yield the name, the file and the new text of each change whose name is kept."""
    for file in sorted({*RELEASED, *V3_FILES} - {"raft.py"}):
        tree = ast.parse(released_texts()[file])
        for place, function in functions(tree):
            for change in mutate(function, is_tiny=False):
                if keep(name := f"{file} {place}: {change}"):
                    yield name, (file, ast.unparse(tree))


SAMPLE = dict(changes(lambda name: crc32(name.encode()) % ONE_IN == 0))
LINES = Path(__file__).with_name("survivors.txt").read_text("utf-8").splitlines()
SURVIVORS = {line for line in LINES if line and not line.startswith("#")}


def finding(file, text):
    """What the search would report, or "". Its stages run cheapest first, to save time."""
    with TemporaryDirectory() as name:
        folder = Path(name)
        write_released(folder)
        (folder / file).write_text(text, "utf-8")
        return next(filter(None, findings(file, folder)), "")


def findings(file, folder):
    is_v3 = file in V3_FILES
    sources = read_sources(folder, v3=is_v3)
    if file in V3_STORE:
        comparison = StoreComparison(sources, folder)
        list(comparison.play())
        yield comparison.problem
    yield from (str(each) for each in exchanges.compare(folder) if each.differs)
    for scenario in stories_for({file}) if is_v3 else v2_scenarios_for({file}):
        if try_scenario(scenario, folder).outcome == "failed":
            yield scenario.name
    if file in COMPARED_FILES and Comparison(sources).finish():
        yield RESPONSES


@pytest.mark.parametrize("name", [name for name in SAMPLE if name not in SURVIVORS])
def test_a_change_without_a_reason_is_found(name):
    assert finding(*SAMPLE[name]), "Nothing fails. Close the gap, or say why in survivors.txt."


def test_each_survivor_is_in_the_sample():
    assert set(SAMPLE) >= SURVIVORS


if "LEARNETCD_EVERY_RUN" in os.environ:

    def test_most_of_all_changes_are_found():
        every = dict(changes(lambda _: True))
        missed = [name for name, change in every.items() if not finding(*change)]
        assert len(missed) <= len(every) / 3, "\n".join(missed)
