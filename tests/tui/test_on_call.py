"""An incident in the TUI, and the editor on its node."""

from base64 import b64encode

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from tests.tui.terminal_user import screen_after, use

SMALL = (80, 24)
MANIFEST = "/etc/kubernetes/manifests/etcd.yaml"


def open_app(name="on-call-slow-writes", **options):
    return Application(Controller(Session.open(name)), animates=False, **options)


@pytest.mark.parametrize("size", [(60, 16), (120, 40)])
def test_an_incident_opens_on_its_symptoms_even_if_the_user_asks_for_details(size):
    text = screen_after(open_app(shows_details=True), "xyz", size=size)
    assert "Writes take half a second" in text
    assert "○ Writes are fast again" in text
    assert "$ xyz" in text
    assert "leader" not in text.lower()


def test_a_repair_can_be_watched_and_undone_and_earlier_hints_stay_within_reach():
    async def scenario(user):
        await user.type("move-leader 2", "enter", "f4", "right")
        assert "A member with a healthy disk took over" in user.screen
        assert "The cause." not in user.screen
        await user.type("escape", "f3", "f2")
        assert "Hint 1." in user.screen
        await user.type("f2")
        assert "○ Writes are fast again" in user.screen
        assert ("Hint 1." in user.screen, "Hint 2." in user.screen) == (False, True)
        await user.type("pagedown")
        assert "Hint 1." in user.screen

    use(open_app(), scenario, SMALL)


def test_a_small_terminal_says_why_a_goal_is_open_and_scrolls_through_the_debrief():
    async def scenario(user):
        await user.type("stop S3", "enter")
        assert "Not yet:" in user.screen
        await user.paste("start S3\ndefrag\nmove-leader 2\n")
        first = user.screen
        assert "PgDn more" in first
        await user.type("pagedown")
        labels = ("Resolved", "Left to do.", "✗ Harmed:", "~ Needless:", "Next time.")
        assert all(label in first + user.screen for label in labels)
        assert "$ move-leader 2" in user.screen
        await user.type("f2")
        assert "Incident 3 of" in user.screen

    use(open_app(), scenario, (80, 18))


def test_the_list_of_scenes_leads_to_the_first_incident():
    app = Application(Controller(Session.open(api="v3")))
    assert "Incident 1 of" in screen_after(app, "s", "on call", "enter")


# --- the editor -----------------------------------------------------------------------------------


def open_node():
    return open_app("on-call-kubeadm-restore")


def commands(app):
    return [line.text for line in app.controller.prompt.lines() if line.kind == "command"]


def printed(app, line):
    return [line.text for line in app.controller.prompt.run(line) if line.kind == "output"]


@pytest.mark.parametrize(
    "save", [["ctrl+o", "enter", "ctrl+x"], ["ctrl+x", "y"], ["escape", ":wq", "enter"]]
)
def test_a_manifest_can_be_edited_in_a_small_terminal(save):
    app = open_node()
    search = ["ctrl+w", "path: /var/lib/etcd", "enter"]
    keys = [f"nano {MANIFEST}", "enter", *search, "end", "2", *save, "pwd", "enter"]
    screen_after(app, *keys, size=SMALL)
    assert app.controller.session.history.timeline.world.node["volume"].state == "/var/lib/etcd2"
    assert commands(app)[-1] == "pwd"


def test_an_edit_can_be_discarded_or_undone():
    app = open_node()

    async def scenario(user):
        for discard in (["ctrl+x", "ctrl+c", "ctrl+x", "n"], ["escape", ":q!", "enter"], ["f3"]):
            await user.type("nano /tmp/a", "enter", "text")
            assert "nano  /tmp/a" in user.screen
            await user.type(*discard)
            assert "All Deployments are gone" in user.screen

    use(app, scenario, SMALL)
    assert commands(app) == ["nano /tmp/a"] * 2


def test_the_keys_of_vi_change_nothing_and_those_of_nano_move_lines():
    app = open_node()
    move = ["ctrl+k", "ctrl+k", "down", "ctrl+u"]
    screen_after(app, f"vi {MANIFEST}", "enter", "ddi", "enter", *move, "ctrl+s", size=SMALL)
    assert printed(app, f"head -3 {MANIFEST}") == ["metadata:", "apiVersion: v1", "kind: Pod"]


def test_an_edit_survives_a_paste_a_hint_the_film_and_the_offer_to_quit():
    app = open_node()

    async def scenario(user):
        await user.paste("nano /tmp/a\n[b]one\n")
        await user.type("f2")
        assert "Hint 1." in user.screen
        await user.paste("two\n")
        await user.type("f4")
        assert "The cause." in user.screen
        await user.type("f4", "ctrl+q", "escape", "enter", "ctrl+s")

    use(app, scenario, SMALL)
    assert printed(app, "cat /tmp/a") == ["[b]one", "two"]


def test_a_file_cannot_control_the_terminal_and_is_not_changed_by_looking_at_it():
    app = open_node()
    content = b64encode(b"a\x1b[2Jb\rc\n").decode()

    async def scenario(user):
        await user.paste(f"echo {content} | base64 -d > /tmp/a\nnano /tmp/a\n")
        assert "a?[2Jb" in user.screen
        await user.type("ctrl+s")

    use(app, scenario, SMALL)
    assert commands(app)[-1] == "nano /tmp/a"


def test_hint_and_undo_can_be_typed():
    async def scenario(user):
        await user.paste("hint\n")
        assert "Hint 1." in user.screen
        assert "$ hint" in user.screen
        await user.paste("stop S2\nundo\n")
        assert "Took back `stop S2`." in user.screen

    use(open_app(), scenario, SMALL)


def test_the_incident_after_one_from_a_lesson_gets_its_tick_too():
    app = open_app()
    solved = []
    app.controller.session.history.save_incident = lambda name: solved.append(name) or ""

    async def scenario(user):
        await user.paste("etcdctl move-leader 2\n")
        await user.type("f2")
        await user.paste("restart S1 S2 S3 --election-timeout=1000\nsleep 3\n")

    use(app, scenario, SMALL)
    assert solved == ["on-call-slow-writes", "on-call-leader-changes"]
