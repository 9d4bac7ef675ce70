"""In the player, the words wait for the picture, and Play has the race in every kind of run."""

from itertools import pairwise
from math import dist

import pytest
from playwright.sync_api import expect

from learnetcd import Cluster, events
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.facts.race import CAPTION
from learnetcd.views.widgets.stage_page import render_shown_page, render_stage_page
from tests.lab.stage_page import StagePage


def open_with_still_clock(page, session):
    page.clock.install(time=0)
    user = StagePage(page, session)
    page.clock.pause_at(3600)
    user.stage.focus()
    return user


def run_with_two_elections(tmp_path):
    cluster = Cluster(3)
    cluster.put("x", "1")
    cluster.leader.crash()
    cluster.run_until(events.BecameLeader)
    cluster.save(tmp_path / "run.recording")
    return Session.load(tmp_path / "run.recording")


def test_a_caption_waits_for_the_picture_or_for_the_next_press(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    user.type(*["ArrowRight"] * 3)
    expect(user.caption).to_have_class("past")
    expect(user.caption).to_have_text("S1 and S3 vote for S2 in term 1.")
    page.clock.run_for(500)
    elected = user.latest_beat("elected", 2).caption
    assert elected not in user.stage.aria_snapshot()
    assert "S2 leads" not in user.stage.inner_text()
    page.clock.run_for(1700)
    expect(user.caption).not_to_have_class("past")
    expect(user.caption).to_have_text(elected)
    user.type("ArrowRight", "ArrowRight")
    expect(user.caption).to_contain_text("save the no-op to disk")


def test_the_tally_agrees_with_the_leader_and_with_the_dimmed_caption(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    tally = user.stage.locator(".meter .count")
    user.type(*["ArrowRight"] * 3)
    page.clock.run_for(1400)
    expect(tally).to_have_text("S2 counts votes in term 1: 2 of 3")
    page.clock.run_for(800)
    expect(tally).to_contain_text("elected")
    user.type("ArrowRight")
    page.clock.run_for(200)
    expect(user.caption).to_have_text(user.latest_beat("elected", 2).caption)
    expect(tally).to_contain_text("elected")
    page.clock.run_for(800)
    expect(tally).to_contain_text("copies of no-op")


def press_and_finish(user, *keys):
    for key in keys:
        user.type(key)
        user.page.clock.fast_forward(5000)


def center(locator):
    box = locator.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def test_an_entry_and_its_acknowledgment_appear_with_their_caption(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    press_and_finish(user, *["ArrowRight"] * 3)
    tile = user.stage.locator('[data-element="entry-1-1"]')
    slot = center(tile)
    user.type("ArrowRight")
    page.clock.run_for(750)
    expect(user.caption).to_contain_text("save the no-op to disk and acknowledge it")
    assert "tile" in tile.get_attribute("class")
    assert center(tile) == pytest.approx(slot, abs=6)
    assert user.stage.locator(".message.ack text").all_text_contents() == ["ack 1"] * 2
    assert user.stage.locator(".meter .saving").all_text_contents() == ["S1coming", "S3coming"]


def test_a_vote_appears_in_its_slot(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    press_and_finish(user, *["ArrowRight"] * 2)
    user.type("ArrowRight")
    page.clock.run_for(850)
    vote, slot = (user.stage.locator(f".meter .{look}").nth(1) for look in ("yes", "empty"))
    assert center(vote) == pytest.approx(center(slot), abs=6)
    assert user.stage.locator(".meter[data-receded]").count() == 0


def test_a_message_stays_in_view_until_it_arrives(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    press_and_finish(user, *["ArrowRight"] * 2)
    user.type("ArrowRight")
    page.clock.run_for(720)
    disc = user.stage.locator(".member.candidate .disc")
    votes = user.stage.locator(".message.ballot.flying rect").all()
    assert len(votes) == 2
    assert all(
        dist(center(vote), center(disc)) > disc.bounding_box()["width"] / 2 for vote in votes
    )


@pytest.mark.parametrize(("key", "uncounted"), [(" ", ["S3extra"]), ("ArrowRight", [])])
def test_play_shows_the_vote_that_was_not_needed(page, key, uncounted):
    user = open_with_still_clock(page, Session(new_cluster()))
    press_and_finish(user, *["ArrowRight"] * 2)
    user.type(key)
    for wait_ms, count in ((1400, "2 of 3"), (800, "elected")):
        page.clock.run_for(wait_ms)
        expect(user.stage.locator(".meter .count")).to_contain_text(count)
        assert user.stage.locator(".meter .saving").all_text_contents() == uncounted


def test_a_commit_and_a_response_stay_with_their_dimmed_captions(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    press_and_finish(user, *["ArrowRight"] * 7)
    user.type("P", "Enter")
    expect(user.stage.locator(".client[data-subject]")).to_contain_text("put x=1")
    page.clock.fast_forward(5000)
    press_and_finish(user, "ArrowRight", "ArrowRight")
    user.type("ArrowRight")
    page.clock.run_for(100)
    expect(user.caption).to_have_text(user.latest_beat("commit", 2).caption)
    expect(user.stage.locator(".meter .count")).to_contain_text("committed")
    page.clock.fast_forward(5000)
    user.type("ArrowRight")
    page.clock.run_for(100)
    expect(user.caption).to_contain_text("responds to you: OK")
    expect(user.stage.locator(".client[data-subject]")).to_contain_text("OK")
    assert user.stage.locator(".message text").all_text_contents() == ["commit x=1"] * 2
    for label in user.stage.locator(":is(.message, .tile, .client) > text").all():
        expect(label).to_have_css("transition-duration", "0s")
    page.clock.fast_forward(5000)
    expect(user.stage.locator(".client")).to_have_count(0)


def test_the_caption_of_an_idle_cluster_goes_when_something_happens(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    user.type(*["ArrowRight"] * 8)
    page.clock.fast_forward(5000)
    assert page.evaluate("document.querySelector('.past')") is None
    user.type("P", "Enter")
    expect(user.caption).to_have_text("The request put x=1 is on its way to S2.")
    expect(user.caption).not_to_have_css("opacity", "0")
    page.clock.fast_forward(5000)
    expect(user.caption).to_contain_text("You send put")
    expect(user.caption).to_have_css("opacity", "1")


def test_a_put_during_play_replaces_the_caption_of_heartbeats_in_flight(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    user.type(*["ArrowRight"] * 6)
    page.clock.fast_forward(5000)
    user.type(" ", "P", "Enter")
    expect(user.caption).to_have_text("The request put x=1 is on its way to S2.")


def test_the_second_line_waits_for_the_picture_and_fits_below_the_caption(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    press_and_finish(user, *["ArrowRight"] * 6, "P", "Enter", "K")
    user.type("ArrowRight")
    aside = user.stage.locator(".reason")
    expect(aside).not_to_contain_text("before it crashed")
    page.clock.fast_forward(5000)
    expect(aside).to_contain_text("before it crashed")
    boxes = [one.bounding_box() for one in (user.caption, aside, user.button("Next"))]
    assert all(upper["y"] + upper["height"] <= lower["y"] for upper, lower in pairwise(boxes))


def test_play_leaves_no_message_out_of_a_crowded_ring(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    press_and_finish(user, *["ArrowRight"] * 6)
    for _ in range(4):
        press_and_finish(user, "P", "Enter")
    user.type(" ")
    page.clock.run_for(1500)
    messages = user.stage.locator(".message")
    playing = messages.count()
    user.type(" ")
    assert 4 < playing == messages.count()


def test_a_message_beside_a_lost_one_flies_until_it_has_its_effect(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    for keys in (["ArrowRight"] * 7, ["P", "Enter"], ["K"], ["ArrowRight"] * 4):
        user.type(*keys)
        page.clock.fast_forward(5000)
    user.type("ArrowRight")
    page.clock.run_for(770)
    members = user.bridge.controller.stage.view().beat.after.members
    (leader,) = [member.id for member in members if (member.role, member.term) == ("leader", 2)]
    assert user.latest_beat("elected", leader).caption in user.caption.text_content()
    assert user.stage.locator(".message.entry.lost").count() == 1
    assert user.stage.locator(".message.entry.flying").count() == 1


def test_a_replay_has_the_race(page, tmp_path):
    user = open_with_still_clock(page, run_with_two_elections(tmp_path))
    user.type(*["ArrowLeft"] * 3, " ")
    expect(user.caption).to_have_text(CAPTION)
    page.clock.run_for(4200)
    expect(user.caption).to_contain_text("S3 times out")


@pytest.mark.parametrize("is_scene", [False, True])
@pytest.mark.parametrize("render", [render_stage_page, lambda run: render_shown_page(Stage(run))])
def test_an_exported_page_has_the_race_unless_it_is_a_scene(page, tmp_path, render, is_scene):
    session = Stage.open("first-leader").session if is_scene else run_with_two_elections(tmp_path)
    page.clock.install(time=0)
    page.clock.pause_at(3600)
    page.set_content(render(session))
    for _ in range(20):
        if page.evaluate("stage.beat.kind") == "timeout":
            break
        page.clock.run_for(500)
    assert page.evaluate("[stage.beat.kind, Boolean(stage.race)]") == ["timeout", not is_scene]


def test_a_paused_race_has_the_same_times_for_a_screen_reader(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    user.type(" ")
    page.clock.run_for(1000)
    user.type(" ")
    member = user.stage.locator(".member").first
    shown = member.locator(".milliseconds").text_content().strip()
    assert shown.endswith(" ms left")
    assert shown.replace("left", "until its timeout") in member.get_attribute("aria-label")


def test_python_waits_at_the_time_of_a_paused_race(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    user.bridge.has_cells = True
    user.type(" ")
    page.clock.run_for(1000)
    page.evaluate("() => { model.send = (message) => { window.sent = message } }")
    user.type(" ")
    shown_s = float(user.stage.locator(".time").inner_text().removesuffix(" s"))
    assert page.evaluate("window.sent") == {"paused_ms": round(1000 * shown_s)}
    user.type(" ")
    assert page.evaluate("window.sent") == {"paused_ms": None}


def test_going_to_a_cell_pauses_the_race(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    user.bridge.has_cells = True
    user.type(" ")
    page.clock.run_for(1000)
    page.evaluate("() => { model.send = (message) => { window.sent = message } }")
    page.evaluate("document.body.appendChild(document.createElement('input')).focus()")
    shown_s = float(user.stage.locator(".time").inner_text().removesuffix(" s"))
    assert page.evaluate("window.sent") == {"paused_ms": round(1000 * shown_s)}


def test_a_commit_rests_ahead_of_the_entry_that_was_sent_after_it(page):
    user = open_with_still_clock(page, Session(new_cluster()))
    press_and_finish(user, *["ArrowRight"] * 7, "P", "Enter", *["ArrowRight"] * 3)
    press_and_finish(user, "P", "Enter")
    messages = user.bridge.stage.view().beat.after.messages
    commit, entry = (
        user.stage.locator(f'[data-element="message-{one.id}"] > rect').bounding_box()
        for one in messages
        if one.receiver == 1
    )
    assert commit["y"] < entry["y"]  # S1 is at the top
