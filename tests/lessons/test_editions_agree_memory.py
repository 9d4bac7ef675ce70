"""Chapter 6's prediction runs on the full edition. The tiny edition's core gives its answers."""

from learnetcd import TinyCluster
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading.answer_sheet import correct_index


def test_the_same_state_survives_a_crash():
    cluster = TinyCluster()
    leader, follower = cluster["S1"], cluster["S2"]
    leader.campaign()
    cluster.put("x", "1")
    cluster.run(ms=0)
    watch = follower.watch("x")
    follower.hold("synced")
    cluster.put("y", "2")
    assert (follower.last_index, follower.commit_index, follower.store) == (3, 2, {"x": "1"})

    for member in leader, follower:
        member.crash()
        member.restart()
    survives = [
        follower.term == 1,
        follower.voted_for == leader,
        follower.last_index >= 2,
        follower.last_index >= 3,
        follower.commit_index > 0,
        bool(follower.store),
        leader.role == "leader",
        watch.status == "pending",
    ]
    rounds = chapter_by_number(6).exercise("survives").rounds
    answers = [round_.options[correct_index(round_)].text for round_ in rounds]
    assert survives == [answer == "still there" for answer in answers]
