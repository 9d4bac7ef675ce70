"""A demo on a simulated cluster tells the same story as on a real one."""

import pytest

from learnetcd import Cluster
from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.recipes.demo.simulated_demo import simulate_demo


def test_a_simulated_demo_logs_each_programs_actions_with_times():
    naive = str(simulate_demo("lock", "paused", naive=True))
    assert " s  Bob     holds the lock: token 3\n" in naive
    assert naive.splitlines()[-1].startswith("BROKEN: ")
    assert naive.endswith("Accepted tokens: 3, then 2.")
    assert "raises StaleTokenError: 2 < 3" in str(simulate_demo("lock", "paused"))


def test_a_simulated_demo_is_deterministic():
    """Although trio wakes tasks in a random order."""
    assert len({str(simulate_demo("election", "cut", naive=True)) for _ in range(5)}) == 1


def test_an_unknown_demo_or_fault_is_named():
    with pytest.raises(UserError, match="lokc"):
        simulate_demo("lokc")
    with pytest.raises(UserError, match="pubsub fault"):
        simulate_demo("pubsub", "killed")


def test_a_saved_demo_has_three_members_and_ends_in_the_state_of_its_verdict(tmp_path, capsys):
    assert main(["demo", "discovery", "--save", str(tmp_path / "run")]) == 0
    assert "found web1 and web2" in capsys.readouterr().out
    cluster = Cluster.load(tmp_path / "run")
    assert len(cluster) == 3
    listed = list(cluster.get("/services/", prefix=True))
    assert listed == ["/services/web/web1", "/services/web/web2"]
