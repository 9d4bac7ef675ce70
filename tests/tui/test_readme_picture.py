"""The moving picture of the README."""

from xml.etree import ElementTree

import pytest
from readme_picture import (
    EDIT_PICTURE,
    ELECTION,
    INSIDE_PICTURE,
    KUBECTL_PICTURE,
    PICTURE,
    TASKS_PICTURE,
    deleted_line,
    first_election,
    inside,
    kubectl,
    trio_tasks,
)

from tests.views.widgets.example_animation import REFRESH, words_in


@pytest.fixture(scope="module")
def current_svg() -> str:
    return first_election()


def test_the_readme_picture_has_the_current_text(current_svg: str):
    assert words_in(PICTURE.read_text(encoding="utf-8")) == words_in(current_svg), REFRESH


def test_animation_has_one_captioned_frame_per_scene(current_svg: str):
    svg = "{http://www.w3.org/2000/svg}"
    film = ElementTree.fromstring(current_svg).find(f"{svg}g[@class='film']")
    assert film is not None
    captions = [picture.findtext(f"{svg}text[@class='caption']") for picture in film]
    assert captions == [scene.caption for scene in ELECTION]


def test_the_picture_of_kubectl_has_the_current_text():
    assert words_in(KUBECTL_PICTURE.read_text(encoding="utf-8")) == words_in(kubectl()), REFRESH


def test_the_picture_of_the_tasks_has_the_current_text():
    assert words_in(TASKS_PICTURE.read_text(encoding="utf-8")) == words_in(trio_tasks()), REFRESH


def test_the_picture_of_the_boxes_has_the_current_text():
    assert words_in(INSIDE_PICTURE.read_text(encoding="utf-8")) == words_in(inside()), REFRESH


def test_the_picture_of_the_edit_has_the_current_text():
    assert words_in(EDIT_PICTURE.read_text(encoding="utf-8")) == words_in(deleted_line()), REFRESH
