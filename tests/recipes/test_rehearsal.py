"""A demo on a simulated cluster tells the same story as on a real one."""

import pytest

from learnetcd import Cluster
from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.recipes.demo.simulated_demo import COLUMNS, outcome_table, simulate_demo


def test_a_simulated_demo_logs_each_programs_actions_with_times():
    naive = str(simulate_demo("lock", "paused", naive=True))
    assert " s  Bob     holds the lock, with token 4\n" in naive
    assert naive.splitlines()[-1].startswith("BROKEN: ")
    assert naive.endswith("Bob (token 4), then Alice (token 2).")
    assert "Alice   is rejected: " in str(simulate_demo("lock", "paused"))


def test_a_simulated_demo_is_deterministic():
    """Although trio wakes tasks in a random order."""
    assert len({str(simulate_demo("election", "cut", naive=True)) for _ in range(5)}) == 1


def test_the_table_has_the_verdict_of_each_demo_under_each_fault_of_a_program():
    def expected(name: str, fault: str | None) -> str:
        if fault not in (None, *DEMOS[name].faults):
            return "-"
        return "BROKEN" if fault in DEMOS[name].breaks_naive else "kept"

    rows = [row.split() for row in outcome_table(naive=True).splitlines()[1:]]
    assert rows == [[name, *(expected(name, fault) for fault in COLUMNS)] for name in DEMOS]


def test_an_unknown_demo_or_fault_is_named():
    with pytest.raises(UserError, match="lokc"):
        simulate_demo("lokc")
    with pytest.raises(UserError, match="pubsub fault"):
        simulate_demo("pubsub", "killed")


def test_a_saved_demo_has_three_members_and_ends_in_the_state_of_its_verdict(tmp_path, capsys):
    assert main(["demo", "discovery", "--save", str(tmp_path / "run")]) == 0
    assert "Listed: web1 and web2" in capsys.readouterr().out
    cluster = Cluster.load(tmp_path / "run")
    assert len(cluster) == 3
    listed = list(cluster.get("/services/", prefix=True))
    assert listed == ["/services/web/web1", "/services/web/web2"]
