"""The required predictions of chapters 5 and 8 have the same answers on the tiny edition."""

import pytest

from learnetcd import TinyCluster
from learnetcd_lessons.chapters.log_replication.exercises import WHEN_ANSWERED
from learnetcd_lessons.chapters.rafts_safety_rules.exercises import SAFE_ENTRIES
from learnetcd_lessons.grading.answer_sheet import correct_index


def win(cluster, name):
    """Stop before the winner's no-op arrives."""
    cluster[name].campaign()
    cluster.run_until(lambda: cluster[name].is_leader)
    cluster.sync()


def led_by_s1():
    cluster = TinyCluster(max_entries=1)
    win(cluster, "S1")
    cluster.run(ms=0)
    return cluster


@pytest.mark.parametrize(
    ("number", "member", "deliveries", "faults"),
    [
        (0, "S1", "", "slow disks"),
        (1, "S1", "12 13", ""),
        (2, "S1", "12 21", ""),
        (3, "S3", "31 12 13 21", ""),
        (4, "S3", "31 12 13 21", "crash"),
    ],
)
def test_a_client_has_its_response_at_the_same_point(number, member, deliveries, faults):
    cluster = led_by_s1()
    write = cluster[member].put("x", "1", wait=False)
    for sender, receiver in deliveries.split():
        cluster.deliver(f"S{sender}", f"S{receiver}")
    if faults == "slow disks":
        for follower in cluster.followers:
            follower.hold("synced")
    elif faults == "crash":
        cluster["S1"].crash()
    else:
        for message in cluster.messages:
            message.hold()
    cluster.run(ms=0)
    assert (write.status == "ok") == (correct_index(WHEN_ANSWERED.rounds[number]) == 0)


def move_partition(cluster, *, to, deposed):
    cluster.partition([to])
    cluster.run_until(lambda: not cluster[deposed].is_leader)


def on_a_majority(cluster):
    cluster.isolate("S3")
    cluster.put("x", "1")
    cluster["S1"].crash()
    cluster.heal()
    return "S3"


def figure_8(cluster, *, has_later_write=False):
    cluster.isolate("S1")
    cluster["S1"].put("x", "1", wait=False)
    win(cluster, "S3")
    move_partition(cluster, to="S3", deposed="S1")
    win(cluster, "S1")
    cluster.run_until(lambda: cluster["S2"].last_index == 2)
    if has_later_write:
        cluster["S1"].put("z", "3")
    move_partition(cluster, to="S1", deposed="S3")
    return "S3"


def only_at_s1(cluster, *, restarts):
    cluster.isolate("S1")
    cluster["S1"].put("x", "1", wait=False)
    cluster.sync()
    cluster["S1"].crash()
    cluster.heal()
    if not restarts:
        return "S2"
    cluster["S1"].restart()
    return "S1"


@pytest.mark.parametrize(
    ("number", "prepare", "options"),
    [
        (0, on_a_majority, {}),
        (1, figure_8, {}),
        (2, figure_8, {"has_later_write": True}),
        (3, only_at_s1, {"restarts": True}),
        (4, only_at_s1, {"restarts": False}),
    ],
)
def test_the_same_entries_survive(number, prepare, options):
    cluster = led_by_s1()
    cluster[prepare(cluster, **options)].campaign()
    cluster.run(ms=0)
    if not (cluster["S2"].leader or cluster["S2"].is_leader):
        cluster["S2"].campaign()
        cluster.run(ms=0)
    assert cluster["S2"].commit_index > 1
    assert ("x" in cluster["S2"].store) == (correct_index(SAFE_ENTRIES.rounds[number]) == 0)
