"""Tasks that need no manual, and the marks for everything that changes what a key does."""

from dataclasses import replace

import pytest
from screen_helpers import NAMED_KEYS, play
from test_stage import ELECTION, on_stage, state_of

from learnetcd.session.session import Session
from learnetcd.stage import Stage


def use(*inputs, session=None):
    """Press keys. A pair is a key that opens the menu, and the text to submit there."""
    app = on_stage(session)

    async def run(pilot):
        for one in inputs:
            if isinstance(one, tuple):
                key, text = one
                app.handle_key(key, None)
                app.handle_key("", text)
                app.handle_key("enter", None)
            else:
                for key in one.split():
                    app.handle_key(NAMED_KEYS.get(key, key), key if len(key) == 1 else None)

    return app, play(app, size=(80, 24), then=run)


def test_searching_for_promote_leads_all_the_way_to_a_new_voter():
    app, _ = use(ELECTION, *[("ctrl+p", "promote a learner")] * 3, ("Z", "settle"))
    assert state_of(app).frame.members[3].status == "follower"


@pytest.mark.parametrize(
    "choice",
    [
        "up enter",
        "up L enter",
        "up slash enter",
        "I j f up enter I",
        ("slash", "deliver the votes in the other order"),
    ],
)
def test_the_later_vote_can_be_delivered_first(choice):
    app, _ = use("right right", choice)
    view = app.controller.session.view()
    assert view.members[1].role == "leader"
    assert [packet.link for packet in view.packets if packet.kind == "vote"] == [(1, 2)]


def test_the_menu_shows_the_logs():
    app, _ = use(ELECTION, ("slash", "logs"))
    assert state_of(app).view.picture == "logs"


def test_enter_does_not_perform_a_merely_similar_action():
    app, _ = use(("slash", "crash the moon"))
    assert app.controller.session.view().step == 0


def test_tab_lets_the_user_edit_a_command():
    app, _ = use("slash s k e w tab ctrl+w 7 0 0 enter")
    assert app.controller.session.view().members[0].clock_rate == 700


@pytest.mark.parametrize(
    ("keys", "target"),
    [("1 K → →", "S2"), ("1 → →", "S1"), ("1 → escape", "S2"), ("1 K → 1", "S1")],
)
def test_a_write_goes_to_the_member_that_the_footer_names(keys, target):
    _, text = use(ELECTION, keys)
    assert f"P put {target}" in text
    assert ("▸S1◂" in text) == (target == "S1")
    app, _ = use(ELECTION, keys, "P enter")
    assert app.controller.session.view().clients[-1].text.endswith(target)


def test_a_deselected_message_is_not_the_target():
    deselected, _ = use("right up escape X")
    untouched, _ = use("right X")
    assert deselected.controller.session.digest() == untouched.controller.session.digest()


@pytest.mark.parametrize("selection", ["", "1"])
def test_lowercase_k_shows_the_store(selection):
    app, _ = use(selection, "k")
    assert (app.ui.focus_state.focus, app.controller.session.view().step) == ("v3", 0)


@pytest.mark.parametrize(
    ("fault", "repair", "mark"),
    [
        ("rule own-term off", "enable own-term", "off: own-term"),
        ("disk S1 lying", "repair", "S1's disk lies"),
    ],
)
def test_a_fault_stays_marked_until_it_is_repaired(fault, repair, mark):
    for view in ("", "I"):
        _, text = use(("Z", fault), "→ → →", view)
        assert mark in text.splitlines()[0]
    app, _ = use(("Z", fault), ("slash", repair))
    assert state_of(app).frame.marks == ()


def test_a_rule_that_the_learner_must_find_is_not_marked():
    session = Session.open()
    session.act("rule own-term off S2")
    assert Stage(session).view().beat.after.marks == ("rule off: own-term at S2",)
    session.history.origin = replace(session.history.origin, hides_rules=True)
    stage = Stage(session)
    assert not any(beat.after.marks for beat in (stage.view().beat, *stage.beats()))
