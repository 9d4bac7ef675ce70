"""Every shipped run is built once here, and none of its pictures is malformed or misleading."""

from functools import cache
from itertools import pairwise
from xml.etree import ElementTree

import pytest

from learnetcd.stepping.simulator.language import library
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.focus.nouns import names_in_frame, names_on_board
from learnetcd.view_model.model import Beat, Frame
from learnetcd.views.figures.exports import ExportRequest, export
from learnetcd.views.figures.images.stage_animation import animate_beats
from learnetcd.views.figures.previews import MAX_BEATS, film_strip, thumbnail
from learnetcd.views.figures.whole_scene.scene import is_about_messages, whole_scene
from learnetcd.views.widgets.stage_page import render_beats_page
from learnetcd_tui.painters.board import draw_board
from tests.lessons.test_chapter_scenes import SHOWN, problems
from tests.samples.board_checks import defects_of_run
from tests.samples.boards import texts_on
from tests.samples.logs import shown_indexes
from tests.samples.renderers import assert_still_and_terminal_agree
from tests.samples.shipped import COVERING, RUNS, drawn_names, drawn_scenes, elements
from tests.stepping.stage.claims.frames import check_animations
from tests.stepping.stage.claims.reasons import check_reasons, unexplained_captions
from tests.views.figures.event_order import assert_diagram_keeps_the_order

TOO_LONG = ("the-quick-brown-fox", "/scheduler/leader is missing (it exists)")
"""A label with one of these does not fit a small terminal, so its key or value is shortened."""


def build(name: str) -> list[Stage]:
    stages = [Stage(session) for session in RUNS[name]()]
    for stage in stages:
        while not (view := stage.view()).at_end:  # a long run gets its beats on the way
            stage.seek(len(view.stops) - 1)
        stage.seek(0)
    return stages


@cache
def covering_stages() -> dict[str, list[Stage]]:
    return {name: build(name) for name in COVERING}


@cache
def covered_elements() -> set[str]:
    stages = (stage for stages in covering_stages().values() for stage in stages)
    return set().union(*map(elements, stages))


@pytest.mark.parametrize("name", RUNS)
def test_a_run_has_consistent_pictures(name: str):
    for stage in covering_stages().get(name) or build(name):
        beats = stage.beats()
        assert beats[-1].last == stage.session.view().length
        assert defects_of_run(stage) == []
        assert_listed_subjects_exist(stage, beats)
        assert unexplained_captions(stage.session.history, beats) == []
        if is_about_messages(stage.view().picture, beats):
            assert_diagram_keeps_the_order(stage)
        check_reasons(stage.session.history, beats)
        check_animations(stage.session.history.timeline, beats)
        assert elements(stage) - covered_elements() == set(), "add it to COVERING in shipped.py"
        for beat in beats:
            assert_meters_agree_with_their_marks(beat.after)
            assert_divergence_is_visible(beat.after)
            assert_no_commit_is_undone(beat)
            if name in library.scene_names():
                assert_no_text_is_clipped_in_a_terminal(beat)
        if name in SHOWN:
            assert list(problems(SHOWN[name], stage)) == []
        if name in drawn_names():
            assert_can_be_exported(stage)
            assert_still_and_terminal_agree(beats)
        if name in drawn_scenes():
            stage.show("store")
            assert defects_of_run(stage) == []


def assert_listed_subjects_exist(stage: Stage, beats: tuple[Beat, ...]) -> None:
    listed = {one.last: one.subjects for one in stage.session.full().history.storyboard.captions}
    for beat in (beat for beat in beats if listed.get(beat.last)):
        names = names_on_board(beat.board) if beat.board else names_in_frame(beat.after, ())
        assert [name for name in listed[beat.last] if name not in names] == [], beat.caption


def assert_meters_agree_with_their_marks(frame: Frame) -> None:
    for meter in frame.meters:
        count = (meter.kind, meter.owner)
        halves = [other for other in frame.meters if (other.kind, other.owner) == count]
        is_past_mark = all(len(half.yes) >= half.needed for half in halves)
        if meter.kind == "commit" and meter.reached and not frame.is_at_risk:
            (leader,) = (member for member in frame.members if member.id == meter.owner)
            assert leader.tile_at(meter.index).term == leader.term, meter  # Raft §5.4.2
        assert meter.needed == meter.slots // 2 + 1
        assert is_past_mark or not meter.reached, meter
        assert meter.reached or not is_past_mark or "earlier term" in meter.text, meter


def assert_divergence_is_visible(frame: Frame) -> None:
    terms = {(tile.index, tile.term) for member in frame.members for tile in member.log}
    if conflicts := [a for (a, _), (b, _) in pairwise(sorted(terms)) if a == b]:
        assert all(conflicts[0] in shown_indexes(frame, count) for count in range(2, 6))


def assert_no_commit_is_undone(beat: Beat) -> None:
    """A crash keeps the check marks. After the restart, a member has to learn of them again."""
    before, after = (
        {(member.id, t.index, t.term): t for member in frame.members for t in member.log}
        for frame in (beat.before, beat.after)
    )
    assert all(one.marked_index <= one.commit_index for one in beat.after.members if one.up)
    frames = (beat.before, *(hop.after for hop in beat.hops))
    restarted = {
        new.id
        for earlier, later in pairwise(frames)
        for new in later.members
        if new.up and any(old.id == new.id and not old.up for old in earlier.members)
    }
    for key in before.keys() & after.keys():
        if (before[key].state, after[key].state) == ("committed", "disk"):
            assert after[key].is_forgotten
            assert key[0] in restarted or beat.board  # beside a board, a beat has no hops


def assert_no_text_is_clipped_in_a_terminal(beat: Beat) -> None:
    """A picture has 78 columns and 16 lines at 80x24."""
    if beat.board:
        screen = "\n".join(line.text for line in draw_board(beat.board, 78, 16))
        clipped = [text for text in texts_on(beat.board) if text not in screen]
        assert [text for text in clipped if not any(part in text for part in TOO_LONG)] == []


def assert_can_be_exported(stage: Stage) -> None:
    session, beats = stage.session, stage.beats()
    images = [thumbnail(stage), film_strip(stage), export(session, ExportRequest("svg", "now"))]
    images += [
        animate_beats(beats[at : at + MAX_BEATS + 1]) for at in range(0, len(beats), MAX_BEATS)
    ]
    images += [figure.svg for figure in whole_scene(stage)]
    if length := session.view().length:  # a diagram has room for only part of a long run
        request = ExportRequest("svg", "space-time", first=max(1, length - 50))
        images.append(export(session, request))
    for image in images:
        assert ElementTree.fromstring(image).tag.endswith("svg")
    assert f'"last":{beats[-1].last},' in render_beats_page("run", [*beats])
