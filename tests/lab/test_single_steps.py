"""Stepping through a recorded run in a real browser, with animations on."""

from itertools import pairwise

from playwright.sync_api import expect

from learnetcd import Cluster
from tests.lab.stage_page import StagePage
from tests.stepping.stage.captions.test_single_steps import ELECTION, played

RECORD_TERMS = """() => {
  window.terms = [];
  const stage = document.querySelector(".le-stage");
  const termOf = (member) => Number(member.ariaLabel.match(/term (\\d+)/)[1]);
  const record = () => window.terms.push([...stage.querySelectorAll("g.member")].map(termOf));
  new MutationObserver(record).observe(stage, { subtree: true, childList: true, attributes: true });
}"""


def rewound_write(page):
    cluster = Cluster(3, seed=7)
    cluster.put("x", "1")
    page.emulate_media(reduced_motion="no-preference")
    view = StagePage(page, cluster._runner.session)
    view.stage.focus()
    view.type("Home", "+", "+", "+")
    return view


def press(view, button):
    view.press(button)
    expect(view.caption).to_have_text(view.bridge.controller.stage.view().beat.caption)
    expect(view.caption).not_to_have_class("past")


def test_stepping_forward_never_lowers_a_term(page):
    view = rewound_write(page)
    for buttons in (["One message"] * 13, ["One message", "One message", "Next", "Next"]):
        page.evaluate(RECORD_TERMS)
        for button in buttons:
            press(view, button)
        terms = page.evaluate("window.terms")
        assert terms[-1] == [1, 1, 1]
        for before, after in pairwise(terms):
            assert all(old <= new for old, new in zip(before, after, strict=True))
        view.type("Home")


def test_back_undoes_one_message(page):
    view = rewound_write(page)
    starts = []
    for _ in range(5):
        starts.append(view.session.view().step)
        press(view, "One message")
    for start in reversed(starts):
        press(view, "Back")
        assert view.session.view().step == start


def test_a_late_arrow_begins_above_the_crash_of_its_sender(page):
    view = StagePage(page, played(ELECTION, "put S2 x=1", "crash S2", "→").session)
    view.stage.focus()
    view.type("?")
    view.open_tab("Diagram")
    crash = view.panel.get_by_role("button", name="S2: crashed").bounding_box()
    arrow = view.panel.get_by_role("button", name="S2 to S1: x=1").bounding_box()
    assert arrow["y"] < crash["y"] < arrow["y"] + arrow["height"]
