"""In the tiny edition's player, a message shows that it has arrived, or is of an old term."""

import math

from playwright.sync_api import expect

from learnetcd.stepping.tiny_cluster.run import open_run
from tests.lab.keyboard_users import TinyPage
from tests.stepping.tiny_cluster.copies import act, play_until


def center(locator):
    box = locator.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def test_a_vote_request_touches_the_voter_whose_slot_waits_for_its_fsync(page):
    page.emulate_media(reduced_motion="reduce")
    run = open_run()
    play_until(run, "and votes for")
    (request,) = run.view().beat.after.arrived
    stage = TinyPage(page, run).stage
    expect(stage.locator(".meter .saving")).to_have_text(f"S{request.receiver}saving")
    tip = stage.locator(f'.message[data-element="message-{request.id}"] > :is(path, polygon)')
    ring = stage.locator(f'.member[data-element="member-{request.receiver}"] .arc')
    radius = ring.bounding_box()["width"] / 2
    assert math.dist(center(tip), center(ring)) < radius + tip.bounding_box()["width"]


def test_a_vote_of_an_earlier_term_names_it(page):
    page.emulate_media(reduced_motion="reduce")
    run = open_run(seed=308)
    for _ in range(4):
        run.next()
    act(run, "Time out S2")
    run.next()
    expect(TinyPage(page, run).stage.locator(".message.ballot")).to_contain_text("✓ vote, term 1")
