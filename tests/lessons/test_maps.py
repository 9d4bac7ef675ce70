"""The maps of a member agree with the Inside picture, and with the chapters."""

import re
from pathlib import Path

import pytest

from learnetcd.stepping.stage import Stage
from learnetcd.view_model.inside import PARTS
from learnetcd.views.figures.images.colors import COMMITTED, ENTRY
from learnetcd_lectures.figures.chapter_figures import chapter_figures, find_figure
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.maps.five_parts import draw_five_parts
from learnetcd_lessons.maps.member import PLACES, WRITE
from learnetcd_lessons.maps.todays_etcd import ETCD_PARTS, READ, draw_read, draw_write
from learnetcd_lessons.terminal.pages import played


def test_the_parts_are_in_the_order_of_insides():
    assert sorted(PLACES, key=lambda name: PLACES[name].top) == list(PARTS)


def test_the_steps_have_the_order_names_and_colors_of_insides_boxes():
    colors = {"active": ENTRY, "good": COMMITTED}
    write, *_, read = Stage(played(chapter_by_number(2).scene("two-reads"))).beats()
    for steps, beat in ((WRITE, write), (READ, read)):
        tiles = [tile for tile in beat.board.tiles if not tile.row.startswith("client")]
        boxes = {(tile.first, tile.text, colors[tile.tone]) for tile in tiles}
        assert boxes == {(column, step.name, step.color) for column, step in enumerate(steps)}


@pytest.mark.parametrize("part", ETCD_PARTS, ids=lambda part: part.name)
def test_a_parts_chapters_mention_it(part):
    for number in re.findall(r"\d+", part.chapters):
        assert part.name.removesuffix(" server") in chapter_by_number(int(number)).full_text()


@pytest.mark.parametrize(
    ("number", "words", "draw"),
    [
        (2, "five-parts", draw_five_parts),
        (24, "write in etcd", draw_write),
        (24, "linearizable read in etcd", draw_read),
    ],
)
def test_a_lecture_finds_each_map(number, words, draw):
    figure = find_figure(chapter_figures(chapter_by_number(number)).values(), words)
    assert figure.caption == draw().text.partition("\n")[0]


def test_the_tutorial_has_the_current_map():
    stored = Path(__file__).parents[2] / "docs" / "five-parts.svg"
    assert stored.read_text(encoding="utf-8") == draw_five_parts().svg, "run `make stored`"
