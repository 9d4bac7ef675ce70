"""Whatever the user has pressed, clicked or pasted, Esc leads back to stepping."""

import random

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.run import Film
from learnetcd.views.controller.keys import KEYS
from learnetcd_lessons.terminal.menu import lessons
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.guide import Guide, GuidePage
from tests.lectures.helpers import lecture_app, start_presentation
from tests.tui.screen_helpers import ELECTION, SMALL, new_app, scene_app
from tests.tui.terminal_user import screen_after, use

KITTY = {
    "shift": "\x1b[57441;2u",
    "alt": "\x1b[57443;3u",
    "caps lock": "\x1b[57358;65u",
    "escape": "\x1b[27;129u",
    "Q": "\x1b[113;2;81u",
    "K without text": "\x1b[107;2u",
    "keypad +": "\x1b[57413;129;43u",
    "keypad /": "\x1b[57410u",
    "keypad enter": "\x1b[57414u",
}
LEAVING = ("q", "J")
"""One quits, and in a lecture the other starts a browser."""
ALL_KEYS = [key.label for key in KEYS if len(key.label) == 1 and key.label not in LEAVING]
ALL_KEYS += [*KITTY.values(), "？", "#", "f1", "f2", "f4", "tab", "home", "end", "pagedown", "a"]
OPENING_KEYS = [*"?Pj$/I", "up", "down", "enter", "right"]
PASTES = ["put a 1\n", "1 1 2\n1 1\n1 3", "[b]名字\x1b", ""]
SIZES = [(40, 10), (60, 16), SMALL, (120, 40), (170, 45)]
MAX_ESCAPES = 5


def lesson_app():
    session, guide = lessons()[2].open()
    return new_app(session, guide=guide)


MODES = {
    "tour": lambda: new_app(is_new=True),
    "scene": lambda: scene_app("v3-history"),
    "lesson": lesson_app,
    "incident": lambda: new_app(Session.open("on-call-slow-writes")),
    "lecture": lambda: lecture_app(start_presentation("election")),
    "tiny": lambda: RunApplication(open_run(seed=1), animates=False),
    "film": lambda: RunApplication(Film("", Stage.open("one-write").beats()), animates=False),
}


async def act_at_random(user, rng):
    """Do one thing, and return what it was."""
    width, height = user.app.size
    place = (rng.randrange(width), rng.randrange(height - 1))  # the footer has `q quit`
    actions = [
        (user.type, rng.choice(ALL_KEYS)),
        (user.type, rng.choice(OPENING_KEYS)),
        (lambda offset: user.pilot.click(offset=offset), place),
        (user.paste, rng.choice(PASTES)),
        (lambda size: user.pilot.resize_terminal(*size), rng.choice(SIZES)),
    ]
    ((action, argument),) = rng.choices(actions, weights=(4, 5, 3, 1, 1))
    await action(argument)
    return argument


@pytest.mark.parametrize("seed", range(1))
@pytest.mark.parametrize("mode", MODES)
def test_escape_leads_back_to_stepping(mode, seed, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    rng = random.Random(f"{mode} {seed}")
    app = MODES[mode]()
    pressed = []
    press = app.press
    monkeypatch.setattr(app, "press", lambda name: (pressed.append(name), press(name)))

    async def scenario(user):
        done = []
        for _ in range(4):
            done += [await act_at_random(user, rng) for _ in range(8)]
            await user.type(*[rng.choice(["escape", KITTY["escape"]])] * MAX_ESCAPES)
            assert (app.screen, app.pane.tab, app.question) == (app.main_screen, "", None), done
            pressed.clear()
            await user.type("right", "left")
            assert pressed == ["right", "left"], done

    use(app, scenario, SMALL)


@pytest.mark.parametrize(("opener", "text"), [("P", "y=7"), ("$", "put y 7")])
def test_a_field_keeps_the_keys_after_a_click_in_the_pane(opener, text):
    async def scenario(user):
        await user.type(*ELECTION, "?", opener)
        await user.click("Inside")
        await user.type(text, "enter")
        assert "put y=7" in user.app.controller.session.view().clients[-1].text

    use(new_app(), scenario)


def test_a_modifier_on_its_own_is_not_a_key():
    async def scenario(user):
        await user.type("b", KITTY["alt"], KITTY["shift"], KITTY["caps lock"])
        assert user.app.view.is_covered
        await user.type("b", KITTY["shift"], KITTY["Q"])
        assert user.app.view.is_covered
        await user.type(KITTY["shift"], KITTY["Q"])
        assert not user.app.view.is_covered

    use(lecture_app(start_presentation("election"), "http://127.0.0.1:1/"), scenario, SMALL)


@pytest.mark.parametrize(
    ("key", "effect"),
    [
        (KITTY["keypad +"], "Speed: 2x"),
        (KITTY["keypad /"], "Actions"),
        (KITTY["K without text"], "crashed"),
        ("？", "? Why"),
        ("。", "candidate"),
        ("「", "does nothing here"),
    ],
)
def test_keys_of_the_keypad_and_of_an_input_method_act(key, effect):
    assert effect in screen_after(new_app(), key, size=SMALL)


def test_a_paste_onto_the_picture_says_why_nothing_happens():
    async def scenario(user):
        await user.paste("put x 1")
        assert "press $ first" in user.screen

    use(new_app(), scenario)


@pytest.mark.parametrize(("keys", "answer"), [("b", "B"), ("A", "A"), ("ab\r", "B"), ("a\r", "A")])
def test_the_letter_of_an_option_answers_a_quiz(keys, answer):
    page = GuidePage(
        "Quiz", "Who?\n\n  A  S1\n  B  S2", check_answer=lambda text: (text.upper(), None)
    )
    app = new_app(guide=Guide([page]))
    screen_after(app, keys, size=SMALL)
    assert (app.guide.verdict, app.pane.tab) == (answer, "")


@pytest.mark.parametrize("mode", ["tour", "tiny"])
def test_the_question_mark_opens_why_and_code_before_it_closes_the_pane(mode):
    async def scenario(user):
        await user.type("right", "right", "up")
        for tab in ("why", "code", ""):
            await user.type("?")
            assert user.app.pane.tab == tab

    use(MODES[mode](), scenario, (80, 24))
