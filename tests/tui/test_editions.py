"""The default is the tiny edition. Whatever it lacks leads to the full one."""

import pytest

from learnetcd.cli import build_parser
from learnetcd.views.controller.full_edition import FEATURES, feature_of
from learnetcd.views.controller.keys import KEYS
from learnetcd_tui.option_names import FULL_OPTIONS, TINY_OPTIONS, selects_tiny
from tests.tui.screen_helpers import ELECTION, SMALL, tiny_app
from tests.tui.terminal_user import screen_after, use

COMMON_OPTIONS = {"seed", "members", "snapshot_count", "light", "view", "no_animation", "narrate"}
NOT_OF_TUI = {"computes", "help_all", "version"}


def test_every_option_has_an_edition():
    args = vars(build_parser().parse_args(["tui"]))
    options = {name for name, value in args.items() if value is None or value is False}
    assert options - {*TINY_OPTIONS, *FULL_OPTIONS, *NOT_OF_TUI} <= COMMON_OPTIONS
    assert {*TINY_OPTIONS, *FULL_OPTIONS} <= options


@pytest.mark.parametrize(
    ("options", "is_tiny"),
    [
        ("", True),
        ("--seed 3 --members 5 --snapshot-count 2 --light --view inspect", True),
        ("--scenario vote", True),
        ("--full --seed 3", False),
        ("split", False),
        ("--recording none --step 0", False),
        ("--profile etcd-3.5", False),
        ("--narrate", True),
        ("--narrate --full", False),
        ("--attach", False),
    ],
)
def test_an_option_that_needs_the_full_edition_selects_it(options, is_tiny):
    assert selects_tiny(build_parser().parse_args(["tui", *options.split()])) == is_tiny


def test_every_key_acts_or_offers_the_switch():
    async def scenario(user):
        app = user.app
        await user.type(*ELECTION, "P", "enter")
        for key in KEYS:
            if key.label in ("q", "*"):
                continue
            app.player.notice = ""
            app.action_press(key.name)
            notice = app.player.notice
            if feature := feature_of(key):
                assert notice == feature.offer or "press Shift-" in notice
                assert not app.controller.has_key(key)
            else:
                assert "not available" not in notice, key
                assert "does nothing" not in notice, key
            app.player.pause()
            app.action_close_question()
            await user.wait()
            while app.screen is not app.main_screen:
                await user.type("escape")

    use(tiny_app(), scenario, SMALL)


def test_the_menu_offers_the_switch_for_each_feature():
    async def scenario(user):
        for feature in FEATURES:
            if feature.keywords:
                await user.type("/", feature.keywords.split()[0])
                assert "open the full edition" in user.screen, feature
                await user.type("escape")

    use(tiny_app(), scenario, SMALL)


def test_the_menu_says_that_a_member_does_not_exist():
    assert "There is no member S9." in screen_after(tiny_app(), "/crash", "space", "S9", size=SMALL)


def test_time_passes_while_messages_travel():
    async def scenario(user):
        times = []
        for keys in (["right"], ["right"], ["right"], ["right"], ["P", "enter", "right"]):
            await user.type(*keys)
            times.append(user.app.controller.frame.now_ms)
        assert times == sorted(set(times))

    use(tiny_app(), scenario, SMALL)


@pytest.mark.parametrize(
    ("keys", "explanation"),
    [((*ELECTION, "P", "enter", "."), "AppendEntries is"), (("..",), "An fsync waits")],
)
def test_a_technical_word_in_a_caption_is_explained(keys, explanation):
    assert explanation in screen_after(tiny_app(), *keys, size=SMALL)


def test_without_a_majority_the_advice_is_to_restart():
    screen = screen_after(tiny_app(), *ELECTION, "1K3K", "escape", "right", size=SMALL)
    assert "restart a member" in " ".join(screen.split())


def test_a_lost_read_is_not_mistaken_for_a_later_one():
    written = (*ELECTION, "P", "enter", *["right"] * 4)
    keys = (*written, "C", "enter", "G", "enter", *["right"] * 7, "G", "enter")
    assert "an old leader's read conflicts" in screen_after(tiny_app(), *keys, size=SMALL)


def test_a_write_to_a_follower_is_said_to_be_forwarded():
    screen = screen_after(tiny_app(), *ELECTION, "1P", "enter", size=SMALL)
    assert "You send put x=1 to S1, which forwards it to S2." in screen
