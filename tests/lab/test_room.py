"""The player uses the room that it has: for the logs, the pane and the messages' labels."""

import json

import pytest
from playwright.sync_api import expect

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import to_json
from learnetcd.stepping.stage.frames.log_columns import fit_columns, known_indexes, wide_index
from learnetcd.views.widgets import scripts
from tests.lab.stage_page import StagePage
from tests.lab.test_pane import LAID_OUT
from tests.sample_logs import repair_beats, repaired_logs

CELL = {"width": 934, "height": 650}
"""A cell of JupyterLab at 1366x768."""

SMALLEST_TEXT = """() => Math.min(...[...document.querySelectorAll(".picture text")]
  .filter((text) => text.getBoundingClientRect().width)
  .map((text) => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a))"""

FIT = """(json) => JSON.parse(json).map(([beat, wanted, room]) =>
  [...columns.fitColumns(beat.after, new Map(wanted), columns.wideIndex(beat), room, 4, 15)])"""


@pytest.fixture(autouse=True)
def cell(page):
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size(CELL)


def test_the_browser_chooses_the_same_columns_as_python(page):
    cases = []
    expected = []
    for beat in (beat for beat in repair_beats() if beat.after.last_index):
        wanted = {index: 12 + 5 * (index % 3) for index in known_indexes(beat.after)}
        subject = wide_index(beat.after, beat.subjects, beat.subject_index)
        for room in (21, 40, 90):
            cases.append([to_json(beat), list(wanted.items()), room])
            widths = fit_columns(beat.after, wanted, subject, room, 4, 15)
            expected.append(list(map(list, widths.items())))
    page.add_script_tag(content=f"const columns = {scripts.script('stage/log_columns.js')};")
    assert page.evaluate(FIT, json.dumps(cases)) == expected


def test_more_room_shows_more_entries(page):
    view = StagePage(page, repaired_logs().session)
    tiles = view.stage.locator(".row.leads .tile")
    expect(tiles).to_have_count(10)
    expect(view.stage.locator(".row.leads .stretch")).to_have_text(["term 1 ✓", "term 2 ✓"])
    view.press("Details")
    expect(tiles).to_have_count(5)
    expect(view.stage.locator(".gap")).to_have_count(1)
    page.set_viewport_size({"width": 1366, "height": 768})
    view.press("Full screen")
    expect(tiles).to_have_count(8)


def test_the_pane_moves_below_the_controls_before_text_gets_small(page):
    view = StagePage(page, repaired_logs().session)
    view.press("Details")
    expect(view.stage.locator(".lane-names span")).to_have_text(["client", "S2", "S1", "S3"])
    for width in (934, 880, 870, 736, 610):
        page.set_viewport_size({"width": width, "height": 900})
        expect(page.locator(".pane-below")).to_have_count(int(width < 880))
        page.evaluate(LAID_OUT)
        is_below = view.panel.bounding_box()["y"] > view.button("Next").bounding_box()["y"]
        assert is_below == (width < 880)
        assert page.evaluate(SMALLEST_TEXT) >= 12


@pytest.mark.parametrize("leader", ["S1", "S4"])
def test_the_captions_messages_have_labels_among_five_members_beside_the_pane(page, leader):
    session = Session.open(members=5, seed=7)
    for line in (f"elect {leader}", "settle", f"put {leader} /config/db/host=db2"):
        session.act(line)
    view = StagePage(page, session)
    for button in ("Details", "Next"):
        view.press(button)
        page.evaluate(LAID_OUT)
        assert view.stage.locator(".message[data-subject] text").count() == 4


def test_the_disk_shows_a_long_key_whole(page):
    key = "registry/services/endpoints/default/frontend"
    session = Session.open(members=3)
    for line in ("elect S1", f"put S1 {key}=10.0.0.7", "settle"):
        session.act(line)
    view = StagePage(page, session)
    view.press("Details")
    view.open_tab("Disk")
    record = view.panel.locator(".cell-text", has_text=key).first
    assert record.evaluate("text => text.scrollHeight <= text.clientHeight + 1")
