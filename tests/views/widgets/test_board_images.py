"""Boards as SVG: complete, without overlaps, and in every exported picture."""

import re
from itertools import combinations
from pathlib import Path
from xml.etree import ElementTree

import pytest

from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model.board import Board
from learnetcd.views.figures.images.board_labels import fit_boards
from learnetcd.views.figures.images.board_layout import lay_out_boards
from learnetcd.views.figures.images.board_routes import place_labels, route_arrows
from learnetcd.views.figures.images.board_sprites import board_sprites
from learnetcd.views.figures.images.colors import ENTRY_FILLS
from learnetcd.views.figures.images.stage_still import assemble, image, still_image
from learnetcd.views.figures.previews import animation, film_strip, select_key_beats, thumbnail
from tests.samples.boards import SAMPLES, open_lost_update, texts_on, with_every_text

SVG = "{http://www.w3.org/2000/svg}"
FILL = re.compile(r'fill="(#\w+)"')


def texts_in(svg: str) -> list[str]:
    return [node.text or "" for node in ElementTree.fromstring(svg).iter(f"{SVG}text")]


def draw(board: Board) -> str:
    (board,) = fit_boards([board])
    (layout,) = lay_out_boards([board], 720)
    shapes = assemble(board_sprites(board, layout, None).values())
    return image(layout.width, layout.height, "", shapes)


@pytest.mark.parametrize("name", SAMPLES)
def test_an_image_has_every_text_of_its_board(name: str):
    assert set(texts_in(draw(SAMPLES[name]))) == set(texts_on(SAMPLES[name]))


@pytest.mark.parametrize("name", SAMPLES)
def test_a_subject_gets_an_outline_and_no_fill_changes(name: str):
    board = SAMPLES[name]
    (layout,), subject = lay_out_boards([board], 720), board.tiles[0].id
    plain, focused = (board_sprites(board, layout, None, ids) for ids in ((), (subject,)))
    parts = [part.id for part in (*board.rows, *board.tiles)]
    assert [part for part in parts if plain[part] != focused[part]] == [subject]
    assert FILL.findall(plain[subject].markup) == FILL.findall(focused[subject].markup)


def test_a_still_fills_and_explains_just_the_states_that_its_entries_have():
    seen = set()
    for beat in Stage.open("one-write", api="scene").beats():
        still = still_image(beat.after, "")
        states = {tile.state for member in beat.after.members for tile in member.log}
        for state in ("disk", "committed"):
            assert (ENTRY_FILLS[state] in FILL.findall(still)) == (state in states)
        assert ("blue: on disk" in still) == ("disk" in states)
        seen |= states
    assert seen >= {"disk", "committed"}


@pytest.mark.parametrize("width", [320, 560, 800])
@pytest.mark.parametrize("name", SAMPLES)
def test_nothing_overlaps_or_leaves_the_image(name: str, width: int):
    board = SAMPLES[name]
    (layout,) = lay_out_boards([board], width)
    boxes = [*map(layout.tile, board.tiles)]
    boxes += [box for row in layout.rows.values() for box in (row.head, row.notes) if box]
    boxes += place_labels(board, layout, route_arrows(board, layout)).values()
    assert not [pair for pair in combinations(boxes, 2) if pair[0].overlaps(pair[1])]
    for box in boxes:
        assert box.width / 2 <= box.x <= layout.width - box.width / 2
        assert box.height / 2 <= box.y <= layout.height - box.height / 2


@pytest.mark.parametrize("name", SAMPLES)
def test_markup_in_user_text_is_escaped(name: str):
    markup = '<b a="1">&amp;'
    assert set(texts_in(draw(with_every_text(SAMPLES[name], markup)))) == {markup}


def test_very_long_text_is_shortened():
    texts = texts_in(draw(with_every_text(SAMPLES["lock"], "\0界" * 500)))
    assert all(len(text) < 200 and text.endswith("…") for text in texts)


@pytest.fixture
def stage(tmp_path: Path) -> Stage:
    return open_lost_update(tmp_path)


def test_still_image_shows_the_decisive_frame_in_the_scenes_picture(stage: Stage):
    svg = thumbnail(stage)
    assert ElementTree.fromstring(svg).findtext(f"{SVG}title") == "Bob overwrites b."
    assert {"revision", "a+c"} <= set(texts_in(svg))
    assert "a+d" not in svg


def test_a_strip_shows_the_beginning_the_decisive_step_and_the_outcome(stage: Stage):
    _, first, *_, last = stage.beats()
    captions = [first.caption, "Bob overwrites b.", last.caption]
    assert [beat.caption for beat in select_key_beats(stage, 3)] == captions
    assert texts_in(film_strip(stage)).count("revision") == 3


def test_an_animation_plays_every_board_and_rests_on_the_decisive_one(stage: Stage):
    root = ElementTree.fromstring(animation(stage.session.full()))
    still, film = ("".join(group.itertext()) for group in root.findall(f"{SVG}g"))
    assert "Bob overwrites b." in still
    assert "a+d" not in still
    for beat in stage.beats():
        assert beat.board is not None
        assert [text for text in (beat.caption, *texts_on(beat.board)) if text not in film] == []
