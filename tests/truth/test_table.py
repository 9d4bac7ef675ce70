"""Every front end does what real etcd does, or `differences` says why not.

Each plays the whole table on the default cluster. With the profile `etcd-3.5` they take turns,
except in `make long`.
"""

from itertools import cycle, product

import pytest

from learnetcd import LiveCluster
from tests.suite.tiers import IS_LONG
from tests.truth import table
from tests.truth.differences import DIFFERENCES, expected_column
from tests.truth.front_ends import FRONT_ENDS, send_from_python


def columns():
    every = list(product(table.SITUATIONS, FRONT_ENDS))
    some = every
    if not IS_LONG:
        some = zip(table.SITUATIONS, cycle(FRONT_ENDS))
    on_paper = [pair for pair in every if "restarted without a quorum" not in pair]
    return [(*pair, "paper") for pair in on_paper] + [(*pair, "etcd-3.5") for pair in some]


@pytest.mark.parametrize(("situation", "front_end", "profile"), columns())
def test_a_front_end_does_what_etcd_does(situation, front_end, profile):
    etcd = FRONT_ENDS[front_end](profile, table.quota_of(situation))
    expected = expected_column(situation, profile, front_end)
    operations = table.OPERATIONS | table.REPAIRS
    if profile == "paper":
        operations = table.OPERATIONS
        expected = {row: cell for row, cell in expected.items() if row not in table.REPAIRS}
    cells = table.play(etcd, situation, operations)
    if situation == "paused member" and profile != "paper" and front_end != "prompt":
        # On an open connection, abandoned writes may still be executed. `races` covers that.
        for row in ("keys", "keys after --force-new-cluster"):
            del cells[row], expected[row]
    assert cells == expected


def test_no_listed_difference_agrees_with_etcd():
    recorded = table.recorded_table()
    for difference in DIFFERENCES:
        for situation, (row, cell) in product(difference.situations, difference.cells.items()):
            assert recorded[situation].get(row) != cell, difference.reason


@pytest.mark.outside
def test_real_members_do_what_etcd_does_at_a_follower_during_a_failover():
    recorded = table.recorded_table()["failover"]
    with LiveCluster(3, autorun=False) as cluster:
        for key, value in table.FIRST_WRITES:
            cluster.put(key, value)
        requests = table.client_requests(cluster.grant_lease(600), cluster.grant_lease(600))
        member = cluster.followers[0]
        cluster.leader.crash()
        for row, request in requests.items():
            if request.python:
                assert table.outcome(send_from_python, cluster, member, request) == recorded[row]
