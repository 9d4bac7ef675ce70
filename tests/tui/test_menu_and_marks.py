"""Tasks that need no manual, and the marks for everything that changes what a key does."""

from dataclasses import replace

import pytest
from terminal_user import screen_after, use

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from learnetcd.views.pages.places import PICTURES
from learnetcd_tui.app.application import Application
from tests.tui.screen_helpers import new_app

SMALL = (80, 24)


def app_after(beats: int = 0, session: Session | None = None) -> Application:
    """Six beats elect S2."""
    controller = Controller(session or Session(new_cluster()))
    for _ in range(beats):
        controller.stage.next()
    return Application(controller, animates=False)


def test_searching_for_promote_leads_all_the_way_to_a_new_voter():
    app = app_after(6)
    screen_after(app, *("ctrl+p", "promote", "enter") * 3, "Zsettle", "enter", size=SMALL)
    assert app.state.frame.members[3].status == "follower"


@pytest.mark.parametrize(
    "keys",
    [
        ("up", "enter"),
        ("up", "L", "enter"),
        ("up", "/", "enter"),
        ("/other order", "enter"),
    ],
)
def test_the_later_vote_can_be_delivered_first(keys):
    app = app_after(2)
    screen_after(app, *keys, size=SMALL)
    view = app.controller.session.view()
    assert view.members[1].role == "leader"
    assert [packet.link for packet in view.packets if packet.kind == "vote"] == [(1, 2)]


def test_the_menu_and_the_glossary_show_pictures_and_tabs_without_changing_the_run():
    app = app_after(6)
    digest = app.controller.session.digest()

    async def scenario(user):
        await user.type("/logs", "enter")
        assert app.state.view.picture == "logs"
        await user.type("/wal", "enter")
        assert app.pane.tab == "disk"
        await user.type("gcommit index")
        assert "S3, committed 1" in " ".join(user.screen.replace("│", " ").split())
        await user.type("enter")
        assert "S3: follower" in user.screen
        await user.type("1", "k")  # not K, which would crash S1
        assert app.pane.tab == "store"
        await user.type("/crash the moon", "enter")
        assert app.controller.was_rejected

    use(app, scenario, SMALL)
    assert app.controller.session.digest() == digest


def test_a_write_goes_to_the_member_that_the_question_names():
    app = app_after(6)

    async def scenario(user):
        for keys, target in [
            (("1", "right", "right"), "S1"),
            (("escape",), "S2"),
            (("1", "K", "right", "right"), "S2"),
            (("1",), "S1"),
        ]:
            await user.type(*keys, "P")
            assert f"put at {target}:" in user.screen
            await user.type("enter")
            assert app.controller.session.view().clients[-1].text.endswith(target)

    use(app, scenario)


def test_a_deselected_message_is_not_the_target():
    deselected = app_after(1)
    untouched = app_after(1)
    screen_after(deselected, "up", "escape", "X", size=SMALL)
    screen_after(untouched, "X", size=SMALL)
    assert len(untouched.controller.session.view().packets) == 1
    assert deselected.controller.session.digest() == untouched.controller.session.digest()


@pytest.mark.parametrize(
    ("fault", "repair", "mark"),
    [
        ("rule own-term off", "enable own-term", "off: own-term"),
        ("disk S1 lying", "repair", "S1's disk lies"),
    ],
)
def test_a_fault_stays_marked_until_it_is_repaired(fault, repair, mark):
    app = app_after()

    async def scenario(user):
        await user.type("Z")
        await user.paste(fault)
        await user.type("enter", "right", "right", "I")
        assert mark in user.screen.splitlines()[0]
        await user.type("/", repair, "enter")
        assert app.state.frame.marks == ()

    use(app, scenario, SMALL)


def test_a_rule_that_the_learner_must_find_is_not_marked():
    session = Session.open()
    session.act("rule own-term off S2")
    assert Stage(session).view().beat.after.marks == ("rule off: own-term at S2",)
    session.history.origin = replace(session.history.origin, hides_rules=True)
    stage = Stage(session)
    assert not any(beat.after.marks for beat in (stage.view().beat, *stage.beats()))


def test_a_saved_run_opens_with_the_same_numbers(tmp_path):
    """A reopened run has fewer beats, because it lacks the stops, so the title counts steps."""
    path = tmp_path / "run.recording"
    app = app_after(16)
    saved = screen_after(app, "...", size=SMALL).splitlines()[0]
    app.controller.do("save", str(path))
    session = Session.load(path)
    reopened = screen_after(app_after(session=session), size=SMALL).splitlines()[0]
    assert f"{reopened.split()[-3]} s  step {session.view().step} " in saved


def test_your_own_run_has_the_pictures_that_scenes_have():
    async def scenario(user):
        await user.type(*["right"] * 6, "P\r", *["right"] * 4, "K", *["right"] * 6, "U")
        await user.type("shift+tab")
        assert "inside S2" in user.screen
        await user.type("right", "right")
        assert "reads its WAL" in user.screen
        await user.type("3")
        assert "inside S3" in user.screen
        await user.type("escape", "p", *["right"] * 4, "/send snapshot S1\r", "right", "shift+tab")
        await user.type("right")
        assert "so it gets a snapshot" in user.screen
        await user.type("right")
        assert "S1 saves the snapshot, and replaces its store" in user.screen
        for name, (text, _) in PICTURES.items():
            await user.type("/")
            await user.paste(text)
            await user.type("enter", "right")
            assert user.app.state.view.picture == name

    use(new_app(), scenario)
