"""A frame has the evidence for its caption."""

from learnetcd.figures.stage.stage_still import draw_beat
from learnetcd.stage import Stage
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played


def decisive(name, chapter=1):
    stage = Stage(played(chapter_by_number(chapter).scene(name)))
    return stage.seek(stage.decisive_beat()).beat


def test_a_meter_never_counts_fewer_copies_of_an_old_entry_than_are_committed():
    assert [meter.kind for meter in decisive("partial").after.meters] == ["votes"]


def test_a_linearizable_read_has_a_meter():
    (meter,) = decisive("linearizable-read", 9).after.meters
    assert meter.text == "read: 2 of 3 confirm the leader"


def test_a_violation_names_the_members_and_the_index():
    violation = decisive("two-membership-changes").after.violation
    assert violation == "S1 and S2 committed different entries at index 3"


def test_a_restore_shows_the_versions_that_it_undid():
    beat = decisive("revision-reused", 19)
    assert [tile.text for tile in beat.board.tiles if tile.style == "dashed"] == ["x=2", "x=3"]
    assert beat.after.violation == "Two different writes were given revision 3"


def test_reads_are_labeled_with_their_kind():
    rows = decisive("consistent-or-available", 21).board.rows
    notes = [note.text for row in rows if row.card for note in row.notes]
    assert notes == ["serializable read", "linearizable read"]


def test_a_deleted_pod_keeps_its_row_while_it_is_replaced():
    stage = Stage(played(chapter_by_number(20).scene("deployment-to-pods")))
    assert "Pod web-bm" in [row.label for row in stage.beats()[-1].board.rows]


def test_a_long_request_wraps_in_the_clients_box():
    stage = Stage.open("one-write", api="scene")
    stage.session.act("put S2 background=turquoise")
    rows = draw_beat(stage.view().beat, 720)[0]
    assert ">put background=t<" in rows
    assert ">urquoise<" in rows
