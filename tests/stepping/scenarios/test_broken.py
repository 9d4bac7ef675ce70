"""Each scene notices the broken members that it names: a scene that can't fail shows nothing."""

import json
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

import pytest

from learnetcd.checks.mutation.mutants import MUTANTS
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.stepping.simulator.language.library import load_scene, scene_names
from learnetcd.stepping.simulator.language.scene_runner import play, with_broken_rule
from tests.suite.tiers import IS_LONG, sample_by_name

SCRIPT = Path(__file__).parent / "broken_members.py"
PAIRS = [(name, broken) for name in scene_names() for broken in load_scene(name).fails_under]
RULE_PAIRS = [(name, broken[5:]) for name, broken in PAIRS if broken.startswith("rule ")]

BLUNT_MUTANTS = {
    "B05": {"equal-log-wins"},
    "B06": {"vote-before-disk"},
    "B07": {"ack-after-sync", "all-crash", "crash-durability", "one-write", "torn-tail"},
    "B35": {"vote-per-term"},
    "B36": {"all-crash", "alone", "commit-by-followers", "one-write"},
    "S25": {"commit-by-followers"},
}
"""The mutants that upset almost any election or write, and the scenes that are about their rule."""


@pytest.mark.parametrize("mutant", BLUNT_MUTANTS)
def test_a_mutant_that_fails_almost_every_scene_is_named_only_by_those_about_its_rule(mutant):
    assert {name for name, broken in PAIRS if broken == mutant} == BLUNT_MUTANTS[mutant]


def test_scenes_name_only_existing_mutants_and_rules():
    known = {mutant.id for mutant in MUTANTS} | {f"rule {rule}" for rule in BROKEN_RULES}
    assert {broken for _, broken in PAIRS} <= known


def test_most_mutants_and_all_broken_rules_are_named_by_a_scene():
    named = {broken for _, broken in PAIRS}
    assert {f"rule {rule}" for rule in BROKEN_RULES} <= named
    assert len(named & {mutant.id for mutant in MUTANTS}) >= 40


@pytest.mark.parametrize(("name", "rule"), RULE_PAIRS)
def test_a_scene_fails_when_a_rule_lacks_a_clause(name, rule):
    assert not play(with_broken_rule(load_scene(name), rule)).ok


@pytest.mark.outside
@pytest.mark.plain("mutants are edits of the source")
def test_every_scene_fails_with_the_mutants_that_it_names():
    """One process a mutant, since a process can be broken only before it imports the core."""
    scenes_by_mutant = defaultdict(list)
    for name, broken in PAIRS:
        if not broken.startswith("rule "):
            scenes_by_mutant[broken].append(name)
    if not IS_LONG:
        scenes_by_mutant = {
            name: scenes_by_mutant[name] for name in sample_by_name(scenes_by_mutant, 4)
        }
    done = subprocess.run(
        [sys.executable, str(SCRIPT)],
        input=json.dumps(scenes_by_mutant),
        capture_output=True,
        text=True,
        check=True,
        cwd=SCRIPT.parent.parent.parent,
        env={"PYTHONPATH": ".", "PATH": ""},
    )
    found = json.loads(done.stdout)
    survived = [
        (broken, name)
        for broken, names in scenes_by_mutant.items()
        for name in names
        if not found[broken].get(name)
    ]
    assert survived == [], done.stderr
