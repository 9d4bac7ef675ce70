"""Long keys and values in a real browser. `tests/stepping/stage/model/test_labels.py` has more."""

import re

import pytest
from playwright.sync_api import Page

from learnetcd.views.figures.images.stage_still import WIDE, captioned_frame
from learnetcd.views.figures.previews import NARROW
from learnetcd.views.widgets.stage_script import build_script
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.test_overlaps import (
    BOARD_OVERLAPS,
    OVERLAPS,
    board_script,
    distinct_frames,
    overlaps,
)
from tests.samples.writes import MARKS, PICTURES, SAMPLES, stage_with

TEXTS_OUTSIDE = """() => [...document.querySelectorAll("text")].filter((text) => {
  const shape = text.parentNode.querySelector(":scope > rect:first-child");
  const isInShape = shape && text.getAttribute("font-family");
  const outer = (isInShape ? shape : text.closest("svg")).getBoundingClientRect();
  const { left, right } = text.getBoundingClientRect();
  return left < outer.left - 1 || right > outer.right + 1;
}).map((text) => text.textContent)"""


@pytest.mark.parametrize("writes", SAMPLES)
def test_long_labels_differ_and_stay_in_their_boxes(page: Page, writes):
    stage = stage_with(writes)
    scripts = {}
    for picture in PICTURES:
        stage.show(picture)
        scripts[picture] = build_script(stage)
    boards = [board_script(script) for script in scripts.values() if script["beats"][0]["board"]]
    assert overlaps(page, OVERLAPS, distinct_frames([scripts["raft"]])) == []
    # On a phone, a board may shrink by one step rather than break a word.
    problems = overlaps(page, BOARD_OVERLAPS, boards)
    assert [text for text in problems if not re.fullmatch(r"390: .* to 0\.93", text)] == []
    del scripts["member"]  # it shows only the latest request
    for picture, script in scripts.items():
        page.evaluate("(script) => stage.show(script)", script)
        texts = page.locator(".picture text").all_text_contents()
        assert set(MARKS) <= set("".join(texts)), picture

    stage.show("raft")
    images = (captioned_frame(beat, width) for beat in stage.beats() for width in (NARROW, WIDE))
    page.set_content("".join(images))
    assert page.evaluate(TEXTS_OUTSIDE) == []
    assert PAGE_ERRORS == []
