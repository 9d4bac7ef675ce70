"""The table of mutants: every change fits the source, lands only in a child, and is noticed."""

import subprocess
import sys

import pytest

from learnetcd.checks.jobs import runner
from learnetcd.checks.mutation.mutant import NO_RUN, Mutant
from learnetcd.checks.mutation.mutants import MUTANTS
from learnetcd.checks.mutation.raft_mutants import RAFT_MUTANTS
from learnetcd.checks.random_runs.swarm_plans import HINTS
from tests.support.paths import ROOT

EVERY = pytest.mark.parametrize("mutant", MUTANTS, ids=lambda mutant: f"{mutant.id}-{mutant.name}")


def source(module: str) -> str:
    return (ROOT / "learnetcd" / f"{module.replace('.', '/')}.py").read_text(encoding="utf-8")


def test_there_are_42_raft_mutants_and_over_20_others_with_unique_names():
    assert sorted(candidate.id for candidate in RAFT_MUTANTS) == [
        f"B{number:02}" for number in range(1, 43)
    ]
    assert len(MUTANTS) - len(RAFT_MUTANTS) > 20
    assert len({mutant.id for mutant in MUTANTS}) == len({mutant.name for mutant in MUTANTS})
    assert len(MUTANTS) == len({mutant.name for mutant in MUTANTS})


def test_each_module_of_the_v3_store_has_a_mutant():
    modules = {path.stem for path in (ROOT / "learnetcd" / "etcd" / "store_v3").glob("*.py")}
    broken = {edit.module for candidate in MUTANTS for edit in candidate.edits}
    sound = {module for module in modules if f"etcd.store_v3.{module}" not in broken}
    assert sound == {"__init__", "errors"}, "these two decide nothing"


@EVERY
def test_a_mutant_applies_to_the_current_source(mutant: Mutant):
    """`Edit.apply` asserts that the old text occurs exactly once."""
    sources: dict[str, str] = {}
    for edit in mutant.edits:
        before = sources.get(edit.module) or source(edit.module)
        sources[edit.module] = edit.apply(before)
        assert sources[edit.module] != before
    for module, text in sources.items():
        compile(text, module, "exec")


@EVERY
def test_a_mutants_hint_and_tests_exist(mutant: Mutant):
    assert mutant.hint in (*HINTS, NO_RUN)
    assert all((ROOT / path).exists() for path in mutant.tests)


def test_a_mutant_affects_only_the_patched_process():
    code = (
        "from learnetcd.checks.mutation.mutants import MUTANTS\n"
        "from learnetcd.checks.mutation.patching import patch\n"
        "patch(next(one for one in MUTANTS if one.id == 'B25'))\n"
        "from learnetcd.etcd.raft import majority\n"
        "print(majority(4))\n"
    )
    broken = subprocess.run(
        [sys.executable, "-c", code], cwd=ROOT, capture_output=True, text=True, check=True
    )
    assert broken.stdout == "2\n"
    sound = subprocess.run(
        [sys.executable, "-c", "from learnetcd.etcd.raft import majority; print(majority(4))"],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=True,
    )
    assert sound.stdout == "3\n"


def test_a_process_that_has_imported_the_core_is_not_patched_any_more():
    from learnetcd.checks.mutation.patching import patch
    from learnetcd.etcd.raft import majority

    with pytest.raises(AssertionError, match="already imported"):
        patch(next(candidate for candidate in MUTANTS if candidate.id == "B25"))
    assert majority(4) == 3


@pytest.mark.parametrize(
    ("mutant", "expected"),
    [
        ("B02", "L5 vote stability"),
        ("B06", "L2 vote durability"),
        ("B13", "G2 monotonic terms"),
        ("B33", "progress"),
        ("C01", "L2 vote durability"),
        ("C02", "L2 vote durability"),
        ("C03", "L7 one change at a time"),
        ("C04", "G2 monotonic terms"),
        ("C05", "L10 configuration matches log"),
        ("C06", "L10 configuration matches log"),
        ("C07", "crash recovery"),
        ("C08", "G3 log matching"),
        ("C09", "P1 internal assertions"),
        ("M01", "early expiry"),
        ("M02", "missed expiry"),
        ("M03", "renewal"),
        ("M04", "renewal"),
        ("M05", "early expiry"),
        ("M06", "G9 store consistency"),
        ("M07", "read quorum"),
        ("M08", "candidate's configuration"),
        ("S01", "crash recovery"),
        ("S05", "G2 monotonic terms"),
        ("S07", "crash recovery"),
        ("S09", "G9 store consistency"),
        ("S14", "early expiry"),
        ("S17", "watch history"),
        ("S20", "watch history"),
        ("S33", "L11 watch completeness"),
        ("V03", "missed expiry"),
        ("V04", "early expiry"),
        ("V08", "L11 watch completeness"),
        ("V09", "watch history"),
    ],
)
def test_a_random_run_catches_the_mutant(mutant: str, expected: str):
    caught = runner.check_mutant(
        next(candidate for candidate in MUTANTS if candidate.id == mutant), seconds=60.0
    )
    assert (caught.detected_by, caught.where.startswith("seed")) == (expected, True)


def test_with_selected_mutants_the_baseline_reruns_only_the_catching_checks():
    selected = [mutant for mutant in MUTANTS if mutant.name in ("second-vote", "half-snapshot")]
    *caught, sound = runner.check_mutants(selected, seconds=8.0)
    assert [result.repeat_args[0] for result in caught] == ["swarm", "scenes"]
    assert (sound.mutant, sound.detected_by, sound.where) == (
        runner.UNMODIFIED,
        "",
        "1 seed, 1 scene",
    )


def test_a_failed_child_process_raises_an_error():
    with pytest.raises(RuntimeError, match="process failed"):
        list(runner.child_reports("sound", "no such check", ()))
