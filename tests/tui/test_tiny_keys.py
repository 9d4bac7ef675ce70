"""A row of `TINY_KEYS` is all that a new key needs. These tests say if something is in its way."""

import pytest

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.views.controller.full_edition import feature_of
from learnetcd.views.controller.keys import HIDDEN, KEYS, KEYS_BY_NAME, Key
from learnetcd_tui.app import tiny_application
from learnetcd_tui.app.tiny_keys import TINY_KEYS, TinyKey
from learnetcd_tui.painters.keys import normalize_case
from learnetcd_tui.players.tiny_controller import TinyController
from tests.tui.screen_helpers import SMALL, tiny_app
from tests.tui.terminal_user import key_events, screen_after, use

TABLE = [row.key for row in TINY_KEYS]


def obstacle(key, others):
    """Why a key cannot be in the table beside the others, or ""."""
    controller = TinyController(open_run())
    for other in others:
        if other.name == key.name:
            return f"{key.label} is taken: TINY_KEYS has it to {other.help!r}."
    if len(key.label) == 1 and (name := key_events(key.label)[0].key) != key.name:
        return f"Textual's name for {key.label} is {name!r}, not {key.name!r}."
    known = KEYS_BY_NAME.get(normalize_case(key.name))
    if known is None:
        return ""
    if feature := feature_of(known):
        return (
            f"{key.label} is taken: it offers the full edition's {feature.subject}. Choose another "
            "key, or remove this one from FEATURES in learnetcd/views/controller/full_edition.py."
        )
    if key != known and controller.has_key(known):
        return f"{key.label} is taken: learnetcd/views/controller/keys.py has it to {known.help!r}."
    if key == known and not controller.has_key(known):
        return f"The menu lacks {key.label}. Give it a Key of its own, with its own words."
    return ""


@pytest.mark.parametrize("number", range(len(TABLE)), ids=[key.label for key in TABLE])
def test_a_key_of_the_table_is_not_taken(number):
    if problem := obstacle(TABLE[number], TABLE[:number]):
        pytest.fail(problem, pytrace=False)


@pytest.mark.parametrize(
    ("label", "advice"),
    [("K", "keys.py"), ("c", "keys.py"), ("F", "TINY_KEYS"), ("v", "FEATURES"), ("%", "percent")],
)
def test_each_kind_of_obstacle_is_named(label, advice):
    assert advice in obstacle(Key(label, label, "new", "ask", "do something new"), TABLE)


def assert_help_fits(app):
    screen = screen_after(app, "f1", size=SMALL)
    advice = "The help no longer fits 80x24. Shorten a key's text, or give it the group HIDDEN."
    assert "folded" in screen, advice  # the last word
    return screen


def test_the_help_fits_a_small_terminal():
    screen = assert_help_fits(tiny_app())
    for key in TABLE:
        if key not in KEYS and key.group != HIDDEN and key.label != "0":  # it shares a row with q
            assert key.help in screen


def crash_last(app):
    run = app.player.controller.run
    if not run.moment.states["S3"].is_up:
        raise UserError("S3 is down already.")
    app.player.move(lambda: run.perform(Command("crash", "S3")))


@pytest.fixture
def new_key(monkeypatch):
    """One more key than the table began with, whatever has been added to it since."""
    key = Key("percent_sign", "%", "crash_last", "break", "knock out the last member")
    rows = [row for row in TINY_KEYS if row.key.label in ("0", "F", "Y", "*") or row.key in KEYS]
    table = (*rows, TinyKey(key, crash_last))
    monkeypatch.setattr(tiny_application.TinyApplication, "key_table", table)
    return key


def test_the_help_has_room_for_a_new_key(new_key):
    assert new_key.help in assert_help_fits(tiny_app())


def test_a_new_key_acts_also_from_the_menu_and_can_refuse_and_be_undone(new_key):
    async def scenario(user):
        run = user.app.controller.run
        await user.type("%")
        assert not run.moment.states["S3"].is_up
        await user.type("%")
        assert "S3 is down already." in user.screen
        await user.type("z")
        assert run.moment.states["S3"].is_up
        await user.type("/", "knock out", "enter")
        assert not run.moment.states["S3"].is_up

    use(tiny_app(), scenario, SMALL)
