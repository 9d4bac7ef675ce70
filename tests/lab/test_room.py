"""The player uses the room that it has: for the logs, the pane and the messages' labels."""

import json

import pytest
from playwright.sync_api import expect

from learnetcd.stepping.session.session import Session
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.facts.log_columns import fit_columns, fold_text, named_indexes
from learnetcd.view_model.json_form import to_json
from learnetcd.views.widgets import scripts
from tests.lab.keyboard_users import TinyPage
from tests.lab.stage_page import StagePage
from tests.lab.test_pane import LAID_OUT
from tests.samples.logs import (
    backlog,
    puts,
    repaired_logs,
    sample_widths,
    stage_after,
    varied_beats,
)
from tests.tiny_stepper.copies import act, play_until

CELL = {"width": 934, "height": 650}
"""A cell of JupyterLab at 1366x768."""

SMALLEST_TEXT = """() => Math.min(...[...document.querySelectorAll(".picture text")]
  .filter((text) => text.getBoundingClientRect().width)
  .map((text) => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a))"""

FIT = """(json) => JSON.parse(json).flatMap(([beat, widths, whole, rooms]) => rooms.map((room) =>
  columns
    .fitColumns(beat.after, columns.namedIndexes(beat), { ...widths, whole: new Map(whole) }, room)
    .map((one) => [one, beat.after.members.map((member) => columns.foldText(member, one))])))"""


@pytest.fixture(autouse=True)
def cell(page):
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size(CELL)


def as_in_browser(column):
    """Only the terminal leaves out a cell's term."""
    return {name: value for name, value in column._asdict().items() if name != "has_tag"}


def test_the_browser_chooses_the_same_columns_as_python(page):
    cases = []
    expected = []
    rooms = (21, 40, 60, 90)
    for beat in (*varied_beats(), *backlog().beats()):
        widths = sample_widths(beat.after)
        named = named_indexes(beat.after, beat.subjects, beat.subject_index)
        cases.append([to_json(beat), widths._asdict(), list(widths.whole.items()), rooms])
        for room in rooms:
            expected.append(
                [
                    [as_in_browser(one), [fold_text(member, one) for member in beat.after.members]]
                    for one in fit_columns(beat.after, named, widths, room)
                ]
            )
    page.add_script_tag(content=f"const columns = {scripts.script('player/log_columns.js')};")
    assert page.evaluate(FIT, json.dumps(cases)) == expected


def test_more_room_shows_more_entries(page):
    view = StagePage(page, stage_after("elect S1", *puts("S1", 12)).session)
    texts = view.stage.locator(".row.leads .tile > .code")
    expect(texts).to_have_text([f"x={number}" for number in range(4, 12)])
    page.set_viewport_size(CELL | {"width": 700})
    expect(texts).to_have_text(["x=8", "x=9", "x=10", "x=11"])
    expect(view.stage.locator(".row.leads .log-fold > text")).to_have_text(["… ✓"])
    expect(view.stage.get_by_text("1–9", exact=True)).to_be_visible()


def test_a_backlog_shows_in_the_tally_and_on_the_card(page):
    stage = StagePage(page, backlog().session).stage
    expect(stage.locator(".meter .saving")).to_have_text(["S2no ack", "S3no ack"])
    expect(stage.locator(".client .others")).to_have_text("5 more waiting")


def test_a_fold_of_one_entry_does_not_read_as_a_range(page):
    run = open_run()
    play_until(run, "commit", "the no-op")
    act(run, "Crash S3")
    for number in range(3):
        act(run, "Write to S1", f"color=green{number}")
        play_until(run, "commit", f"color=green{number}")
    fold = TinyPage(page, run).stage.locator(".row.down .log-fold")
    expect(fold.locator("title")).to_have_text("folded: 1\n1: no-op, term 1")
    expect(fold.locator("text")).to_have_text("…")


def test_three_short_entries_are_readable_beside_the_pane(page):
    view = StagePage(page, stage_after("elect S1", *puts("S1", 2)).session)
    view.press("Details")
    page.evaluate(LAID_OUT)
    expect(view.stage.locator(".row.leads .tile > .code")).to_have_text(["no-op", "x=0", "x=1"])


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
