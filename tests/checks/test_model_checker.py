"""The model checker: equal states have one key, skipped moves lose no state, bugs are found."""

from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.checks.model import model_checker as search_page
from learnetcd.checks.model.model_checker import Search
from learnetcd.checks.model.moves import Bounds, moves
from learnetcd.checks.model.start_states import scene_start_state, start_states
from learnetcd.checks.model.state_key import key_of
from learnetcd.checks.random_runs.swarm_plans import RandomStream
from learnetcd.checks.shrinking import replay_until_violation, shrink, to_portable
from learnetcd.cli import main
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import (
    Campaign,
    Crash,
    Decision,
    Deliver,
    Drop,
    Duplicate,
    Restart,
    Sync,
    parse,
)
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.share import make_share_code, read_code
from learnetcd.stepping.simulator.world import World

SOUND = Setup()
NO_BOUNDS = Bounds(0, 0, 0)


def world_after(*decisions: Decision, setup: Setup = SOUND) -> World:
    world = World(setup, judge=InvariantChecker())
    for decision in decisions:
        world.decide(decision)
    return world


def key(*decisions: Decision, symmetric: bool = True) -> int:
    return key_of(world_after(*decisions), NO_BOUNDS, {}, symmetric=symmetric)[0]


def run_search(setup: Setup, transitions: int, bounds: Bounds | None, depth: int = 60) -> Search:
    search = Search(depth=depth)
    for _ in search.rounds(start_states(setup), bounds, seed=1):
        if search.transitions > transitions:
            break
    return search


# -- keys ----------------------------------------------------------------------------------------


def test_the_names_of_members_do_not_matter():
    assert key(Campaign(1), Sync(1)) == key(Campaign(3), Sync(3))
    assert key(Campaign(1), symmetric=False) != key(Campaign(3), symmetric=False)


def test_the_key_depends_on_durable_state_and_messages_in_flight():
    different = [
        key(),
        key(Campaign(1)),
        key(Campaign(1), Sync(1)),
        key(Campaign(1), Sync(1), Deliver(1, 2, 1)),
        key(Campaign(1), Sync(1), Deliver(1, 2, 1), Sync(2)),
        key(Campaign(1), Crash(1)),
    ]
    assert len(set(different)) == len(different)


def test_the_key_ignores_the_order_of_events_at_different_members():
    campaign, deliver, other = Campaign(1), Deliver(1, 2, 1), Deliver(1, 3, 1)
    sync = Sync(1)
    assert key(campaign, sync, deliver, other) == key(campaign, sync, other, deliver)


def test_a_lost_vote_has_a_different_key_than_no_vote():
    """Only the judge remembers it."""
    setup = Setup(broken_rules=("sync-before-reply",))
    given = (Campaign(1), Deliver(1, 2, 1), Crash(2), Restart(2))
    keys = []
    for decisions in (given, (Campaign(1), Crash(2), Restart(2))):
        world = world_after(*decisions, setup=setup)
        world.network.packets.clear()
        keys.append(key_of(world, NO_BOUNDS, {}, symmetric=True)[0])
    assert keys[0] != keys[1]


def test_a_duplicate_has_a_different_key_than_its_original():
    """A copy may be overtaken, and can't be copied again."""
    sent = (Campaign(1), Sync(1))
    assert key(*sent) != key(*sent, Duplicate(1, 2, 1), Drop(1, 2, 1))


@pytest.mark.parametrize("forks", [True, False])
def test_incremental_keys_match_keys_computed_from_scratch(forks: bool):
    """The search forks its world for each move; a random walk changes one world in place."""
    for seed, start in enumerate(start_states(SOUND) * 3):
        (world, _), bounds, known, rng = (
            start.reach(),
            search_page.MAX_BOUNDS,
            {},
            RandomStream(seed, 0),
        )
        for _ in range(40):
            if not (possible := moves(world, bounds)):
                break
            decision = search_page.choose_move(possible, rng)
            world, bounds = world.fork() if forks else world, bounds.after(decision)
            world.decide(decision)
            quick, known = key_of(world, bounds, known, symmetric=False)
            assert quick == key_of(world, bounds, {}, symmetric=False)[0], (seed, decision)


# -- skipped moves -------------------------------------------------------------------------------


@pytest.mark.plain("replaces a function of the model checker")
def test_moves_that_commute_are_left_out_and_no_state_is_lost(monkeypatch: pytest.MonkeyPatch):
    bounds = Bounds(elections=2, writes=1, crashes=0)

    def keys_to_depth_6() -> tuple[set[int], int, int]:
        search = Search(depth=6)
        for _ in search.rounds(start_states(Setup())[:2], bounds, seed=1):
            pass
        assert search.exhaustive_depth == 6
        return search.keys, search.transitions, search.skipped

    fewer_keys, fewer_transitions, left_out = keys_to_depth_6()
    monkeypatch.setattr(search_page, "affected_member", lambda decision: 0)
    all_keys, all_transitions, none_left_out = keys_to_depth_6()
    assert fewer_keys == all_keys
    assert left_out > 100 > none_left_out == 0
    assert fewer_transitions < all_transitions


def test_bounds_end_a_search():
    """One election in a cluster of one, and nothing else: there is an end."""
    search = Search(depth=50)
    only = start_states(Setup(members=(1,)))[:1]
    for _ in search.rounds(only, Bounds(elections=1, writes=0, crashes=0), seed=1):
        pass
    assert search.exhaustive_depth == 50
    assert 3 <= len(search.keys) <= 6


def test_only_leaders_get_requests():
    world, _ = start_states(Setup())[1].reach()
    puts = [move for move in moves(world, Bounds(0, 1, 0)) if "put" in move.text()]
    assert [move.text().split()[1] for move in puts] == ["S1"]


# -- finding -------------------------------------------------------------------------------------


@pytest.mark.parametrize("bounds", [Bounds(), None], ids=["breadth-first", "at random"])
def test_nothing_is_found_while_all_rules_are_on(bounds: Bounds | None):
    search = run_search(Setup(), 1_500, bounds)
    assert search.counterexample is None
    assert len(search.keys) > 500


@pytest.mark.parametrize(
    "rule", ["one-vote", "up-to-date", "vote-memory", "own-term", "sync-before-reply", "one-change"]
)
def test_a_broken_rules_violation_is_found_and_shrunk(rule: str):
    setup = Setup(broken_rules=(rule,))
    found = run_search(setup, 30_000, None).counterexample
    assert found is not None
    broken = shrink(setup, found.decisions, found.violation.invariant)
    assert len(broken.decisions) <= {"up-to-date": 25, "own-term": 22}.get(rule, 20)
    wishes = to_portable(setup, broken.decisions)
    assert replay_until_violation(replace(setup, broken_rules=()), wishes) is None
    for index in range(len(wishes)):
        rest = wishes[:index] + wishes[index + 1 :]
        assert replay_until_violation(setup, rest, found.violation.invariant) is None


def test_breadth_first_search_finds_the_shortest_run():
    """Two stand in one term, and one votes for the other, besides for itself: three decisions."""
    setup = Setup(broken_rules=("one-vote",))
    search = Search(depth=10)
    for _ in search.rounds(start_states(setup)[:1], Bounds(writes=0, crashes=0), seed=1):
        pass
    assert search.counterexample is not None
    assert search.counterexample.violation.invariant == "L5"
    assert len(search.counterexample.decisions) == 3


def test_a_search_can_start_from_a_scene():
    world, decisions = scene_start_state("read-new-leader", ("own-entry-before-read",)).reach()
    assert not world.alive(1)
    assert decisions
    assert world.setup.broken_rules == ("own-entry-before-read",)


# -- share codes ---------------------------------------------------------------------------------


def test_a_share_code_round_trips():
    setup = Setup(broken_rules=("own-term",), seed=5)
    decisions = [parse(line) for line in ("campaign S1", "sync S1", "deliver S1>S2 1")]
    code = make_share_code(setup, decisions)
    assert len(code) < 80
    found = read_code(code)
    assert (found.setup, list(found.decisions)) == (setup, decisions)


@pytest.mark.parametrize(
    "damage", [lambda c: c[:-6], lambda c: c[:20] + "%" + c[21:], lambda c: "LE1-"]
)
def test_a_corrupt_share_code_is_rejected(damage, capsys: pytest.CaptureFixture[str]):
    code = make_share_code(Setup(), [parse("campaign S1"), parse("sync S1")])
    assert main(["replay", damage(code)]) == 2
    assert "share code is corrupt" in capsys.readouterr().err


# -- the command ---------------------------------------------------------------------------------


def test_the_command_reports_a_violation_and_writes_its_recording(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    monkeypatch.chdir(tmp_path)
    assert main(["check", "model", "--broken", "vote-memory"]) == 0
    output = capsys.readouterr().out
    assert "was violated in" in output
    assert "With the rule enabled, the same steps violate nothing." in output
    session = Session.load("search-vote-memory.recording")
    assert session.view().violated
    session.seek(session.view().length - 1)
    assert not session.view().violated
    code = next(word for word in output.split() if word.startswith("LE1-"))
    assert main(["replay", code]) == 0
    assert "Violated: vote stability" in capsys.readouterr().out


def test_an_unknown_rule_gets_a_suggestion(capsys: pytest.CaptureFixture[str]):
    assert main(["check", "model", "--broken", "own-trem"]) == 2
    assert "Did you mean 'own-term'?" in capsys.readouterr().err


def test_finding_no_violation_of_a_broken_rule_is_a_failure(capsys: pytest.CaptureFixture[str]):
    """Not even the first of all decisions fits into so little time."""
    assert "read-quorum" in BROKEN_RULES
    assert (
        main(["check", "model", "--broken", "read-quorum", "--depth", "1", "--minutes", "0.01"])
        == 1
    )
    assert "Found no run" in capsys.readouterr().out
