"""The picture Requests of a tiny run."""

from learnetcd import TinyCluster
from learnetcd.stepping.stage import Stage
from learnetcd.tiny_stepper.frontends.scenarios.catalog import scenes
from learnetcd.tiny_stepper.frontends.scenarios.scene_run import play_scene
from learnetcd.tiny_stepper.runs.round_beats import RoundBeats
from learnetcd.view_model.pictures import REQUESTS
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played


def board_of(cluster):
    cluster._run.draw()
    return RoundBeats(cluster._run, REQUESTS).view().beat.board


def summary(board):
    return (
        [(row.label, row.card) for row in board.rows],
        [(tile.text, tile.first, tile.last, tile.tone) for tile in board.tiles],
        [(marker.label, marker.column) for marker in board.markers],
    )


def test_both_editions_draw_the_same_boards_for_two_readers():
    tiny = RoundBeats(play_scene(scenes()["two-readers"])).beats()
    full = Stage(played(chapter_by_number(9).scene("two-readers"))).beats()
    assert [summary(beat.board) for beat in tiny] == [summary(beat.board) for beat in full]


def test_a_local_read_of_the_core_is_stale_at_a_member_that_is_cut_off():
    cluster = TinyCluster()
    assert cluster.get("x") is None
    cluster.put("x", "1")
    cluster.run(ms=0)
    follower = cluster.followers[0]
    cluster.isolate(follower)
    cluster.put("x", "2")
    follower.get("x", serializable=True)
    board = board_of(cluster)
    assert [marker.label for marker in board.markers] == [
        f"from {cluster.leader}",
        "takes effect",
        "takes effect",
        f"stale, from {follower}",
    ]
    assert f"{follower}: cut off" in [text.text for row in board.rows for text in row.texts]


def test_a_key_with_a_lease_is_not_judged():
    cluster = TinyCluster(1, v3=True)
    cluster.put("a", "1", lease=cluster.grant_lease(60))
    cluster.get("a")
    cluster.put("b", "1")
    labels = [marker.label for marker in board_of(cluster).markers]
    assert labels == ["not checked", "not checked", "takes effect"]
