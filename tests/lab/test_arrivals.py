"""In the player, a message shows where it goes, whether it has arrived, and whether it is old."""

import math

import pytest
from playwright.sync_api import expect

from learnetcd.stepping.session.session import Session
from learnetcd.tiny_stepper.runs.run import open_run
from tests.lab.keyboard_users import TinyPage
from tests.lab.stage_page import StagePage
from tests.tiny_stepper.copies import act, play_until

AIM = """(arrow, receiver) => {
  const { a, b, e, f } = arrow.getScreenCTM();
  const [x, y] = [receiver[0] - e, receiver[1] - f];
  return (a * x + b * y) / Math.hypot(a, b) / Math.hypot(x, y);
}"""
"""The cosine of the angle by which an arrowhead misses a point."""


def busy_run():
    """A client has just sent a request to S2, for which five acknowledgments are in flight."""
    run = open_run(seed=2357)
    for steps, action, text in (
        (13, "Write to S2", "name=alice"),
        (3, "Write to S2", "color=green"),
        (5, "Read from S2", "name"),
        (7, "Write to S2", "mode=standby"),
        (6, "Write to S2", "x=2"),
    ):
        for _ in range(steps):
            run.next()
        act(run, action, text)
    return run


def open_tiny(page, run, width=1200):
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": width, "height": 800})
    return TinyPage(page, run)


def disc(stage, member):
    return stage.locator(f'.member[data-element="member-{member}"] .disc')


def center(locator):
    box = locator.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def test_a_vote_request_touches_the_voter_whose_slot_waits_for_its_fsync(page):
    page.emulate_media(reduced_motion="reduce")
    run = open_run()
    play_until(run, "vote")
    (request,) = run.view().beat.after.arrived
    stage = TinyPage(page, run).stage
    expect(stage.locator(".meter .saving")).to_have_text(f"S{request.receiver}saving")
    message = stage.locator(f'.message[data-element="message-{request.id}"]')
    expect(message.locator("text")).to_have_text("got “vote?”")
    expect(message.locator(".arrow")).to_have_count(0)
    box, voter = message.locator("rect").bounding_box(), disc(stage, request.receiver)
    x, y = center(voter)
    nearest = (
        min(max(x, box["x"]), box["x"] + box["width"]),
        min(max(y, box["y"]), box["y"] + box["height"]),
    )
    assert math.dist(nearest, (x, y)) < voter.bounding_box()["width"] / 2


def test_a_vote_of_an_earlier_term_names_it(page):
    page.emulate_media(reduced_motion="reduce")
    run = open_run(seed=308)
    for _ in range(4):
        run.next()
    act(run, "Time out S2")
    run.next()
    expect(TinyPage(page, run).stage.locator(".message.ballot")).to_contain_text("✓ vote, term 1")


def test_only_the_messages_of_this_step_are_bold(page):
    run = busy_run()
    play_until(run, "stored")
    beat = run.view().beat
    sent = {flight.message.id for flight in beat.flights if flight.start == 0}
    assert set() < sent < {message.id for message in beat.after.messages}
    stage = open_tiny(page, run).stage
    for message in beat.after.messages:
        label = stage.locator(f'[data-element="message-{message.id}"] text')
        if message.label:
            expect(label).to_have_css("font-weight", "700" if message.id in sent else "400")
    expect(stage.locator("[data-receded]:not(.message, .link, .client)")).to_have_count(0)


def test_identical_messages_share_a_place_and_the_keyboard_reaches_each(page):
    view = open_tiny(page, busy_run())
    labels = view.stage.locator(".message.ack text:visible")
    assert sorted(labels.all_text_contents()) == ["2\u00d7 ack 2", "3\u00d7 ack 2"]
    view.stage.locator(".member").first.focus()
    visited = set()
    for _ in range(view.stage.locator(".picture [data-target]").count()):
        page.keyboard.press("ArrowDown")
        for message in view.stage.locator(".message.ack:focus").all():
            expect(message.locator("rect")).to_be_visible()
            visited.add(message.get_attribute("data-target"))
    assert len(visited) == 5


@pytest.mark.parametrize("edition", ["tiny", "full"])
def test_a_request_is_an_arrow_only_in_the_step_that_sends_it(page, edition):
    if edition == "tiny":
        view = open_tiny(page, busy_run())
        expect(view.stage.locator(".message:not([data-receded])")).to_have_count(0)
    else:
        page.emulate_media(reduced_motion="reduce")
        session = Session.open(members=5, seed=7)
        for line in ("elect S2", "settle", "put S2 x=1"):
            session.act(line)
        view = StagePage(page, session)
    head = view.stage.locator(".request-head .arrow")
    expect(view.stage.locator(".wire")).to_have_css("stroke-width", "3px")
    assert head.evaluate(AIM, list(center(disc(view.stage, 2)))) > 0.99
    view.press("Next")
    expect(head).to_have_count(0)
    expect(view.stage.locator(".wire.sends")).to_have_count(0)


def test_each_arrowhead_points_at_its_receiver(page):
    run = busy_run()
    stage = open_tiny(page, run, width=900).stage
    for message in run.view().beat.after.messages:
        receiver = list(center(disc(stage, message.receiver)))
        for arrow in stage.locator(f'[data-element="message-{message.id}"] .arrow:visible').all():
            assert arrow.evaluate(AIM, receiver) > 0.99, message


def test_a_message_beside_its_link_is_on_the_side_away_from_the_client(page):
    run = open_run()
    act(run, "Time out S3")
    play_until(run, "own-vote")
    (request,) = (one for one in run.view().beat.after.messages if one.receiver == 1)
    stage = open_tiny(page, run, width=900).stage
    label = center(stage.locator(f'[data-element="message-{request.id}"] rect'))
    (x1, y1), (x3, y3) = (center(disc(stage, member)) for member in (1, 3))
    assert label[0] >= x1 + (x3 - x1) * (label[1] - y1) / (y3 - y1) - 1  # the client is on the left


def test_a_long_request_keeps_clear_of_the_nearest_timer(page):
    run = open_run()
    act(run, "Write to S2", "color=green")
    stage = open_tiny(page, run, width=900).stage
    card = stage.locator(".client rect").bounding_box()
    ring = stage.locator('.member[data-element="member-1"] .track').bounding_box()
    assert card["x"] + card["width"] <= ring["x"]
    assert "color=green" in stage.locator(".client .code").all_text_contents()[-1]
