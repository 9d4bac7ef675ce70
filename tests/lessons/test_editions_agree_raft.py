"""The predictions of chapters 3, 4 and 9 run on the full edition. The tiny one agrees."""

import pytest

from learnetcd import TinyCluster
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading.answer_sheet import correct_index


def answer(chapter, exercise, number):
    round_ = chapter_by_number(chapter).exercise(exercise).rounds[number - 1]
    return round_.options[correct_index(round_)].text


def led_by_s1(size=3):
    cluster = TinyCluster(size)
    cluster["S1"].campaign()
    cluster.run(ms=0)
    return cluster


def race(cluster, ms, **timers):
    cluster.set_timers(**timers)
    cluster.run(ms=ms)
    return cluster.leader.name if cluster.leader else "no member"


def test_the_first_elections_have_the_same_winners():
    assert race(TinyCluster(), 1200, S1=1400, S2=1100, S3=1800) == answer(3, "next_leader", 1)
    assert race(TinyCluster(), 1250, S1=1200, S2=1200, S3=1200) == answer(3, "next_leader", 2)
    slow = TinyCluster()
    slow.hold("S2", "S1")
    assert race(slow, 1300, S1=1900, S2=1200, S3=1200) == answer(3, "next_leader", 3)


def test_the_same_logs_win():
    shorter = TinyCluster.from_logs([[1], [1], []])
    shorter["S1"].crash()
    assert race(shorter, 1650, S2=1600, S3=1000) == answer(3, "next_leader", 4)
    older = TinyCluster.from_logs([[1, 1, 1], [2], [2]])
    older["S2"].crash()
    assert race(older, 1550, S1=1000, S3=1500) == answer(3, "next_leader", 5)


@pytest.mark.parametrize(
    ("number", "groups"), [(1, "12 3 4 5"), (2, "12 345"), (3, "12 34")], ids=str
)
def test_the_same_side_stays_available(number, groups):
    cluster = led_by_s1(int(groups[-1]))
    cluster.partition(*([f"S{digit}" for digit in group] for group in groups.split()))
    cluster["S3"].campaign()
    cluster.run(ms=0)
    old, new = (cluster[name].put("x", name, wait=False) for name in ("S1", "S3"))
    cluster.run(ms=200)
    expected = answer(4, "which_part", number)
    assert (old.status == "ok") == ("the leader" in expected)
    assert (new.status == "ok") == ("a new leader" in expected)


def test_an_abandoned_write_commits_when_the_quorum_returns():
    cluster = led_by_s1(5)
    for name in "S3", "S4", "S5":
        cluster[name].crash()
    assert cluster.put("x", "2", wait=False).wait().status == "unknown"
    cluster["S3"].restart()
    cluster.run(ms=200)
    assert cluster["S3"].store == {"x": "2"}
    assert answer(4, "which_part", 4) == "it is committed after all"


def test_a_new_leader_has_the_same_stale_store_and_the_same_current_read():
    cluster = TinyCluster(v3=True)
    cluster["S1"].campaign()
    cluster.put("x", "1")
    cluster.put("x", "2")
    cluster["S1"].crash()
    for message in cluster.messages:
        message.drop()
    cluster["S2"].campaign()
    cluster.run_until(lambda: cluster.leader)
    assert answer(9, "fresh_or_old", 6).startswith(cluster["S2"].get("x", serializable=True))
    assert cluster["S2"].get("x") == "2"
