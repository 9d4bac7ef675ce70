"""The picture Memory of the tiny edition."""

from functools import cache

from learnetcd import TinyCluster
from learnetcd.tiny_stepper.frontends.scenarios.catalog import scenes
from learnetcd.tiny_stepper.frontends.scenarios.scene_run import play_scene
from learnetcd.tiny_stepper.runs.round_beats import RoundBeats
from learnetcd.view_model.pictures import MEMORY


@cache
def beats(name):
    return RoundBeats(play_scene(scenes()[name])).beats()


def tiles(beat, row):
    return [(tile.text, tile.style) for tile in beat.board.tiles if tile.row == row]


def notes(beat, row):
    return [text.text for one in beat.board.rows if one.id == row for text in one.texts]


def arrows(beat):
    return [arrow.label for arrow in beat.board.arrows]


def test_a_crash_tears_the_unsynced_record_and_recovery_drops_it():
    _, _, written, crashed, restarted, resent, applied = beats("crash-durability")
    synced = [("no-op", "filled"), ("x=1", "filled")]
    assert tiles(written, "WAL") == [*synced, ("y=2", "outline")]
    assert (tiles(crashed, "WAL"), notes(crashed, "WAL")) == ([*synced, ("y=", "dashed")], ["torn"])
    assert (tiles(restarted, "WAL"), notes(restarted, "WAL")) == (synced, ["tear removed"])
    moves = [arrows(beat) for beat in (restarted, resent, applied)]
    assert moves == [["read the WAL"], ["send entry 3"], ["apply"]]


def test_a_lying_disk_loses_what_it_has_reported():
    _, _, acknowledged, crashed, *_, elected = beats("lying-disk")
    assert notes(acknowledged, "WAL") == ["the fsync was a lie"]
    assert notes(acknowledged, "client Ann")[-1] == "OK"
    assert notes(crashed, "WAL") == ["lost despite fsync"]
    assert notes(elected, "client Ann")[-1] == "OK, but it is lost"


def test_a_snapshot_replaces_the_entries_on_disk_only_once_it_is_saved():
    _, taken, saved, _, _, restarted, _ = beats("snapshot-and-replay")
    assert taken.code.function == "compact"
    assert not tiles(taken, "snapshot")
    assert [style for _, style in tiles(taken, "WAL")] == ["filled"] * 4
    assert tiles(saved, "snapshot") == [("x=2 y=1", "filled")]
    assert [style for _, style in tiles(saved, "WAL")] == ["dashed"] * 4
    assert set(arrows(restarted)) == {"load the snapshot", "read the WAL"}


def test_the_peer_shows_what_becomes_of_a_snapshot():
    *_, sent, installed = beats("shrinking-log")
    _, _, skipped, _ = beats("snapshot-keeps-tail")
    statuses = [notes(beat, "peer")[-1] for beat in (sent, installed, skipped)]
    assert statuses == ["on its way", "installed", "not needed"]
    assert sent.code.function == "send_append"


def test_free_play_follows_the_member_that_has_crashed():
    cluster = TinyCluster(v3=True)
    cluster["S1"].campaign()
    cluster.put("x", "1")
    cluster.run(ms=0)
    cluster["S3"].crash()
    cluster["S3"].restart()
    first, *_, crashed, restarted = RoundBeats(cluster._run, MEMORY).beats()
    assert tiles(first, "snapshot") == [("members", "filled")]
    assert tiles(crashed, "store") == [("x=1", "dashed")]
    assert "S3's disk" in {row.group for row in restarted.board.rows}
