"""The answers about a table agree with exhaustive searches and with runs of the real code.

`make long` runs this module as a program, with these wider bounds:

- The logs of 500 random runs, with 3 to 7 members. Each gets a history that reproduces it.
- All 7,770 tables of 3 members with up to 3 entries and 4 terms, against a search over terms.
- All 11,628 tables of 5 members with up to 2 entries and 4 terms, likewise. Of those that the
  exhaustive search never reaches, 42 get "no history was found" instead of "no".
- The model checker, on every order of messages for 2 members with 2 elections, 2 writes, a crash
  and a lost message. It reaches the same tables.
"""

import random
from functools import cache
from itertools import combinations_with_replacement, product

import pytest

from learnetcd.checks.model.moves import Bounds, moves
from learnetcd.checks.model.state_key import key_of
from learnetcd.errors import UserError
from learnetcd.stepping.session.table_runs import start_timeline
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Campaign, Crash, Drop, Restart
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.log_tables import losses
from learnetcd.stepping.simulator.log_tables.impossibility import (
    ImpossibleLogsError,
    find_impossibility,
)
from learnetcd.stepping.simulator.log_tables.outlook import current_logs, outlook_of, plan_loss
from learnetcd.stepping.simulator.log_tables.search import NoHistoryFoundError, find_plan
from learnetcd.stepping.simulator.log_tables.table import parse_table
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.stepping.simulator.world import World

FIGURE_7 = """
    leader 1 1 1 4 4 5 5 6 6 6
    (a)    1 1 1 4 4 5 5 6 6
    (b)    1 1 1 4
    (c)    1 1 1 4 4 5 5 6 6 6 6
    (d)    1 1 1 4 4 5 5 6 6 6 7 7
    (e)    1 1 1 4 4 4 4
    (f)    1 1 1 2 2 2 3 3 3 3 3
"""
FIGURE_8C = "1 2 4 / 1 2 / 1 2 / 1 / 1 3"
FIGURE_8E = "1 2 4 / 1 2 4 / 1 2 4 / 1 / 1 3"
LOST_IN_TWO_TERMS = "1 1 4 / 1 1 4 / 1 3 / 2 / -"
PROFILES = ["paper", "etcd-3.3", "etcd-3.5"]


def world_of(source, profile="paper"):
    return start_timeline(parse_table(source), default_setup(profile=profile)).world


def act(world, *lines):
    for line in lines:
        for decision in scene_commands.parse(line).plan(world, StepSize.EFFECT):
            world.decide(decision)
    return world


def assert_losses_are_real(world):
    outlook = outlook_of(world)
    for entries in outlook.ranges:
        if entries.fate == "can be lost":
            member, index = entries.holders[0], entries.first
            after = world.fork()
            for decision in plan_loss(world, member, index):
                after.decide(decision)
            terms = {after.member(one).raft.log.term_at(index) for one in after.member_ids}
            assert outlook.logs[member][index - 1] not in terms
            assert not world_queries.violations(after)


@pytest.mark.parametrize(
    ("table", "winners", "safe"),
    [
        (FIGURE_7, {1, 2, 4, 5}, 9),
        (FIGURE_8C, {1, 2, 3, 5}, 1),
        (FIGURE_8E, {1, 2, 3}, 3),
        (LOST_IN_TWO_TERMS, {1, 2, 3}, 0),
        ("5 6 7 / 5 8 / 5 8", {2, 3}, 2),
        ("1 1 3", {1}, 3),
        ("- / - / -", {1, 2, 3}, 0),
    ],
)
@pytest.mark.parametrize("profile", ["paper", "etcd-3.5"])
def test_real_elections_and_losses_confirm_the_answers(table, winners, safe, profile):
    world = world_of(table, profile)
    outlook = outlook_of(world)
    assert set(outlook.winners) == winners
    assert max((one.last for one in outlook.ranges if one.fate == "safe"), default=0) == safe
    for member in world.member_ids:
        assert world.member(member).raft.config == world.setup.config(member)
        after = act(world.fork(), f"time out S{member}", "run 70 ms")
        assert (world_queries.role_name(after, member) == "leader") == (member in winners)
    assert_losses_are_real(world)


@pytest.mark.parametrize(
    ("table", "rule", "entries"),
    [
        ("1 1 _ 3", "no holes", ((1, 3),)),
        ("1 / 1 3 2", "term order", ((2, 2), (2, 3))),
        ("1 1 3 / 1 2 3 / 1", "log matching", ((1, 3), (2, 3))),
        ("1 2 / 1 1 2 / 1", "election safety", ((1, 2), (2, 3))),
        ("1 2 / 1 4 / 1 6", "election restriction", ((1, 2), (2, 2))),
    ],
)
def test_an_impossible_table_names_its_rule_and_entries(table, rule, entries):
    with pytest.raises(ImpossibleLogsError) as raised:
        world_of(table)
    assert (raised.value.rule, raised.value.entries) == (rule, entries)


def test_a_failed_search_does_not_claim_a_proof():
    with pytest.raises(NoHistoryFoundError):
        world_of("- / 1 / 2 2 / 2 4 / 3")


@pytest.mark.parametrize("line", ["rule own-term off", "lose disk S2", "change S1 -S3"])
def test_there_is_no_answer_where_its_assumptions_fail(line):
    world = act(world_of("1 / 1 / 1"), "elect S1", "settle", line, "settle")
    with pytest.raises(UserError, match="do not decide"):
        outlook_of(world)


# -- every small table ----------------------------------------------------------------------------


def electable(rows):
    ranks = [(row[-1:], len(row)) for row in rows]
    return {row for row in rows if (row[-1:], len(row)) >= sorted(ranks)[len(rows) // 2]}


@cache
def after_one_term(rows, term, length):
    """Every table that one term can make of another. It shares no code with the package."""
    tables = {rows}
    for own in electable(rows):
        for appended in range(length - len(own) + 1):
            log = own + (term,) * appended
            ends = range(len(log) + 1)
            options = [
                {row, *(log[:end] for end in ends if row[:end] != log[:end])} for row in rows
            ]
            options[rows.index(own)] = {log}
            tables.update(tuple(sorted(table)) for table in product(*options))
    return tables


@cache
def reachable(rows, terms, length):
    tables = {rows}
    for term in terms:
        tables = {after for table in tables for after in after_one_term(table, term, length)}
    return tables


def all_tables(size, last_term, length):
    terms = range(1, last_term + 1)
    rows = sorted(row for n in range(length + 1) for row in combinations_with_replacement(terms, n))
    return list(combinations_with_replacement(rows, size))


def check_every_table(size, last_term, length):
    """Return how many tables there are, and how many stay undecided."""
    possible = reachable(((),) * size, range(1, last_term + 3), length)
    tables = all_tables(size, last_term, length)
    undecided = 0
    for table in tables:
        logs = dict(enumerate(table, 1))
        if find_impossibility(logs):
            assert table not in possible
            continue
        try:
            plan = find_plan(logs)
        except NoHistoryFoundError:
            assert table not in possible
            undecided += 1
            continue
        assert table in possible
        if not all(term.appended for term in plan):  # the user is told that this is necessary
            visible = tuple(sorted(set().union(*table)))
            assert table not in reachable(((),) * size, visible, length)
        leaders = set().union(*map(electable, after_one_term(table, last_term + 1, length + 1)))
        for entry in {row[:end] for row in table for end in range(1, len(row) + 1)}:
            is_lost = any(log[: len(entry)] != entry for log in leaders)
            assert losses.is_safe(logs, entry) != is_lost, (table, entry)
            can_survive = any(log[: len(entry)] == entry for log in leaders)
            if not can_survive and not losses.is_doomed(logs, entry):  # it may take a third leader
                futures = reachable(table, (last_term + 1, last_term + 2), length)
                later = set().union(*map(electable, futures))
                can_survive = any(log[: len(entry)] == entry for log in later)
            assert losses.is_doomed(logs, entry) != can_survive, (table, entry)
            assert bool(losses.find_loss(logs, entry, last_term + 1)) == is_lost, (table, entry)
    return len(tables), undecided


def test_every_small_table_gets_the_answers_of_an_exhaustive_search():
    assert check_every_table(3, last_term=4, length=2) == (680, 0)


def check_with_model_checker(size, elections, writes, faults):
    """The model checker's moves reach exactly the tables whose plans fit into its bounds."""
    setup = Setup(tuple(range(1, size + 1))).with_knobs(max_append_bytes=0)
    stack = [
        (
            World(setup, judge=InvariantChecker()),
            Bounds(elections, writes, crashes=faults, losses=faults),
        )
    ]
    seen, reached = set(), set()
    while stack:
        world, bounds = stack.pop()
        reached.add(tuple(sorted(current_logs(world).values())))
        for move in moves(world, bounds):
            after = world.fork()
            after.decide(move)
            while work := world_queries.local_work(after, after.member_ids):
                after.decide(work)
            key, _ = key_of(after, bounds.after(move), {}, symmetric=True)
            if key not in seen:
                seen.add(key)
                stack.append((after, bounds.after(move)))
    planned = set()
    for table in all_tables(size, elections, writes):
        logs = dict(enumerate(table, 1))
        if not find_impossibility(logs):
            plan = find_plan(logs)
            is_short = all(term.term <= elections for term in plan)
            if is_short and sum(term.appended for term in plan) <= writes:
                planned.add(table)
    assert reached == planned
    return len(seen)


def test_the_model_checker_reaches_the_same_tables():
    check_with_model_checker(3, elections=1, writes=1, faults=0)


# -- random runs ----------------------------------------------------------------------------------


def random_worlds(seed, **knobs):
    """Eight moments of a run with many elections, crashes and lost messages."""
    rng = random.Random(seed)
    setup = Setup(tuple(range(1, rng.choice([3, 4, 5, 7]) + 1)), profile=rng.choice(PROFILES))
    setup = setup.with_knobs(max_append_bytes=rng.choice([0, 1000]), check_quorum=False, **knobs)
    world = World(setup, judge=InvariantChecker())
    for _ in range(8):
        member = rng.choice(world.member_ids)
        if not world.alive(member):
            world.decide(Restart(member))
        world.decide(Campaign(member))
        unreachable = rng.sample(world.member_ids, rng.randint(1, len(world.member_ids)))
        writes = 2
        for _ in range(rng.randint(5, 16) * len(world.member_ids)):
            world.decide(world.next_decision())
            if writes and world_queries.role_name(world, member) == "leader":
                act(world, f"put S{member} x=1")
                writes -= rng.randint(1, writes)
            for packet in world.packets():
                if packet.receiver in unreachable and getattr(packet.message, "entries", ()):
                    world.decide(Drop(*packet.key))
        if rng.random() < 0.3 and world.alive_ids == world.member_ids:
            world.decide(Crash(member))
        yield world


def check_random_table(seed):
    *_, world = random_worlds(seed)
    logs = current_logs(world)
    rebuilt = world_of(logs.values())
    assert current_logs(rebuilt) == logs
    assert not world_queries.violations(rebuilt)


def check_random_outlooks(seed):
    knobs = {"snapshot_entries": 2, "keep_entries": 0} if seed % 3 == 0 else {}
    safe, doomed = set(), set()
    for world in random_worlds(seed, **knobs):
        outlook = outlook_of(world)
        for entries in outlook.ranges:
            log = outlook.logs[entries.holders[0]]
            listed = {(index, log[index - 1]) for index in range(entries.first, entries.last + 1)}
            if entries.fate == "safe":
                safe |= listed
            elif entries.fate == "can be lost":
                assert not listed & safe
            if entries.is_doomed:
                doomed |= listed
        assert not safe & doomed
        assert_losses_are_real(world)


@pytest.mark.parametrize("seed", range(20))
def test_the_logs_of_a_random_run_get_a_history(seed):
    check_random_table(seed)


@pytest.mark.parametrize("seed", [*range(8), 49])  # in 49, the winner's term is far behind
def test_in_a_random_run_losses_can_be_shown_and_safe_entries_stay_safe(seed):
    check_random_outlooks(seed)


if __name__ == "__main__":
    for number in range(500):
        check_random_table(number)
    for number in range(100):
        check_random_outlooks(number)
    print("Tables and undecided ones, 3 members:", check_every_table(3, last_term=4, length=3))
    print("Tables and undecided ones, 5 members:", check_every_table(5, last_term=4, length=2))
    print("Model checker's states:", check_with_model_checker(2, elections=2, writes=2, faults=1))
