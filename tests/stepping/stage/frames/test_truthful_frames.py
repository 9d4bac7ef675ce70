"""A frame and its words claim no more than the run has done."""

from learnetcd import Cluster
from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.layout.diagram.model import Note
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.players.player import Player
from tests.samples.logs import stage_right_after

LEADER = ("elect S1", "settle")


def screen(stage):
    return "\n".join(line.text for line in draw_picture(Player(stage).state(), 80, 19))


def test_a_committed_entry_keeps_its_brackets_until_its_fsync():
    stage = stage_right_after(*LEADER, "disk S2 slow 400", "put S1 x=1", "run 100 ms")
    slow = stage.view().beat.after.members[1]
    assert (slow.commit_index, slow.tile_at(2).state) == (2, "memory")
    assert "(x=1)✓" in screen(stage)
    stage.session.act("run 400 ms")
    assert stage.view().beat.after.members[1].tile_at(2).state == "committed"


def test_a_write_that_a_majority_has_waits_for_acks():
    def need(*commands):
        frame = stage_right_after(*LEADER, *commands, "put S1 x=1", "run 50 ms").view().beat.after
        return frame.needs[0].wordings[0]

    assert need("cut 2>1 3>1") == "for acks"
    assert need("cut 1|23") == "for a majority"


def test_two_no_ops_have_different_names():
    stage = stage_right_after(
        "time out S1", "run until S1 leads", "cut 2>1 3>1", "run 20 ms", "crash S1"
    )
    while (beat := stage.next().beat).kind != "commit":
        pass
    assert "also commits an earlier term's no-op" in beat.caption


def test_a_follower_that_catches_up_has_an_entry_above_learning_of_its_commit():
    stage = stage_right_after(
        *LEADER, "crash S3", "put S1 x=1", "settle", "restart S3", "run 300 ms"
    )
    rows = History(stage, stage.view()).diagram(60).rows
    notes = [mark for row in rows for mark in row.marks if isinstance(mark, Note)]
    kinds = [note.kind for note in notes if note.element == "entry-3-2"]
    assert kinds == ["appended", "learned-commit", "saved"]


def test_messages_that_cannot_arrive_are_not_said_to_be_on_their_way():
    assert "sent, but cannot arrive" in screen(stage_right_after("cut 1|23", "time out S1"))
    assert "not yet delivered" not in screen(stage_right_after("cut 12|3", "time out S1"))
    assert "not yet delivered" in screen(stage_right_after("time out S1"))


def test_the_key_of_a_read_comes_first_however_old_it_is():
    cluster = Cluster(3)
    for key in ("a", "b", "c", "d", "price", "stock"):
        cluster.put(key, "77")
    behind = cluster.followers[0]
    cluster.isolate(behind)
    cluster.put("price", "88")
    for number in range(40):
        cluster.put("stock", str(number))
    behind.get("price", serializable=True)
    svg = cluster.draw().svg
    assert svg.count("price=88") >= 2
    assert "price=77" in svg


def test_a_write_that_is_still_in_a_log_is_not_called_lost_or_confused_with_its_rival():
    stage = stage_right_after(*LEADER, "cut 1|23", "put S1 x=1", "time out S2")
    beat = next(beat for _ in range(20) if (beat := stage.next().beat).kind == "commit")
    assert "(can't commit)" in screen(stage)
    commit, loss = beat.why.split("\n")
    assert "can never be lost" in commit
    assert loss.startswith("The request put x=1 cannot succeed.")
