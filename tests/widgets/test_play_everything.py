"""Every shipped run can be exported, from its first beat to its last, and no picture misleads."""

from itertools import pairwise
from xml.etree import ElementTree

import pytest

from learnetcd.figures.exports import ExportRequest, export
from learnetcd.figures.stage.stage_animation import MAX_BEATS, animate_beats
from learnetcd.figures.stage.stage_still import film_strip, thumbnail
from learnetcd.stage import Beat, Frame, Stage
from learnetcd.widgets.stage_page import render_beats_page
from tests.shipped import RUNS


def assert_meters_agree_with_their_marks(frame: Frame) -> None:
    for meter in frame.meters:
        count = (meter.kind, meter.owner)
        halves = [other for other in frame.meters if (other.kind, other.owner) == count]
        is_past_mark = all(len(half.yes) >= half.needed for half in halves)
        assert meter.needed == meter.slots // 2 + 1
        assert is_past_mark or not meter.reached, meter
        assert meter.reached or not is_past_mark or "earlier term" in meter.text, meter


def assert_divergence_is_visible(frame: Frame) -> None:
    terms = {(tile.index, tile.term) for member in frame.members for tile in member.log}
    if conflicts := [a for (a, _), (b, _) in pairwise(sorted(terms)) if a == b]:
        assert all(conflicts[0] in frame.columns(count) for count in range(2, 6))


def assert_no_commit_is_undone(beat: Beat) -> None:
    before, after = (
        {(member.id, t.index, t.term): t.state for member in frame.members for t in member.log}
        for frame in (beat.before, beat.after)
    )
    assert not [key for key in before if (before[key], after.get(key)) == ("committed", "disk")]


@pytest.mark.parametrize("kind", ["library", "chapters", "lectures"])
def test_every_run_exports_completely_with_consistent_pictures(kind: str):
    for name, session in RUNS[kind]():
        print(name)
        stage = Stage(session)
        while not (view := stage.view()).at_end:  # a long run gets its beats on the way
            stage.seek(len(view.stops) - 1)
        stage.seek(0)
        beats = stage.beats()
        assert beats[-1].last == session.view().length
        for beat in beats:
            assert_meters_agree_with_their_marks(beat.after)
            assert_divergence_is_visible(beat.after)
            assert_no_commit_is_undone(beat)
        images = [thumbnail(stage), film_strip(stage), export(session, ExportRequest("svg", "now"))]
        images += [
            animate_beats(beats[at : at + MAX_BEATS + 1]) for at in range(0, len(beats), MAX_BEATS)
        ]
        if length := session.view().length:  # a diagram has room for only part of a long run
            images.append(
                export(session, ExportRequest("svg", "space-time", first=max(1, length - 50)))
            )
        for image in images:
            assert ElementTree.fromstring(image).tag.endswith("svg")
        assert f'"last":{beats[-1].last},' in render_beats_page(name, [*beats])
