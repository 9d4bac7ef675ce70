"""The one screen: where its parts are, at each size."""

import re

import pytest

from learnetcd_tui.guide import Guide, GuidePage
from tests.stepping.stage.beat_lookup import latest_beat
from tests.support.paths import ROOT
from tests.support.stored import assert_stored
from tests.support.waiting import eventually
from tests.tui.screen_helpers import (
    ELECTION,
    LARGE,
    SMALL,
    assert_looks_like,
    new_app,
    scene_app,
    tiny_app,
)
from tests.tui.tabs_host import page_text, subject_of
from tests.tui.terminal_user import screen_after, use

WRITE = (*ELECTION, "P", "enter", "right", "right")


@pytest.mark.parametrize("size", [(60, 16), SMALL, LARGE])
@pytest.mark.stored
def test_a_commit_and_a_partition_match_their_snapshots(size):
    async def scenario(user):
        await user.type(*WRITE)
        assert_looks_like("commit-{}x{}".format(*size), user.screen)
        await user.type("right", "right", "C", "enter", "P", "enter", *["right"] * 4)
        assert_looks_like("partition-{}x{}".format(*size), user.screen)

    use(new_app(), scenario, size)


@pytest.mark.stored
def test_the_manual_shows_the_real_screen():
    manual = ROOT / "docs" / "using-the-screen.md"
    text = manual.read_text("utf-8")
    blocks = re.findall(r"^```\w*\n(.*?)^```", text, re.M | re.S)
    screen = screen_after(tiny_app(), *WRITE, size=SMALL)
    assert_stored(manual, text.replace(max(blocks, key=len), screen))


@pytest.mark.stored
def test_an_ascii_terminal_gets_only_ascii():
    async def scenario(user):
        await user.type(*["right"] * 9)
        assert_looks_like("ascii", user.screen)
        for key in ("?", "?", "k", "d", "I", "$", "escape", "/", "escape", "f1"):
            await user.type(key)
            assert user.screen.isascii(), key

    use(scene_app("cut-leader", ascii_only=True), scenario, SMALL)


def test_the_light_theme_shows_the_same_words():
    async def scenario(user):
        await user.type(*WRITE, "?")
        dark = user.screen
        await user.type("t")
        assert user.app.is_light
        assert user.screen == dark

    use(new_app(), scenario)


def test_why_and_then_code_are_below_the_picture():
    async def scenario(user):
        await user.type(*WRITE, "?")
        assert user.screen.index("╭ Logs") < user.screen.index("? Why")
        assert "Raft §5.3" in user.screen
        await user.type("?")
        assert user.screen.index("✓ commits x=1") < user.screen.index("advance_commit")
        await user.type("left")
        assert "advance_commit" not in user.screen
        await user.type("?")
        assert "Why" not in user.screen

    use(new_app(), scenario, LARGE)


def test_on_a_short_screen_why_leaves_the_newest_rows_and_the_caption():
    app = new_app()
    screen = screen_after(app, *WRITE, "?", size=SMALL)
    caption = latest_beat(app.controller.stage, "commit", 2).caption
    for text in ("★ leader", "✓ commits x=1", "✓ S1 and S2 have it (2 needed)", caption):
        assert text in screen


def test_on_a_short_screen_why_leaves_each_selected_row_in_view():
    async def scenario(user):
        await user.type(*WRITE, "?")
        for _ in range(12):
            await user.type("up")
            rows_below_the_cards = user.screen.partition("? Why")[0].splitlines()[5:]
            assert "◂" in "".join(rows_below_the_cards), user.screen

    use(new_app(), scenario, SMALL)


@pytest.mark.parametrize("size", [SMALL, LARGE])
def test_the_caption_and_the_logs_stay_in_their_rows(size):
    async def scenario(user):
        places = set()
        await user.type(*ELECTION)
        for keys in (["P", "enter"], *[["right"]] * 5):
            await user.type(*keys)
            caption = user.app.state.view.beat.caption[:30]
            rows = user.screen.splitlines()
            found = [y for y, row in enumerate(rows) if caption in row or row.startswith("╭ Logs ")]
            places.add(tuple(found))
        assert [len(rows) for rows in places] == [2]

    use(new_app(), scenario, size)


def test_a_lesson_shares_the_screen_and_turns_pages():
    async def scenario(user):
        await user.type("pagedown")
        assert "Second page." in user.screen
        assert user.screen.count("follower") == 3
        assert "S2 leads" not in user.screen
        assert user.app.controller.session.view().step == user.app.player.stage.opening_step()
        await user.pilot.resize_terminal(*SMALL)
        await user.type("right")
        assert "vote?" in user.screen
        assert "Second page." not in user.screen
        await user.type("pagedown")
        assert "Second page." in user.screen
        await user.type("0", "7", "enter")
        assert "Second page." not in user.screen

    guide = Guide([GuidePage("One", "First page."), GuidePage("Two", "Second page.")])
    use(scene_app("first-leader", guide=guide), scenario, LARGE)


def test_a_too_small_terminal_shows_a_warning_until_it_grows():
    async def scenario(user):
        assert "Enlarge the terminal" in user.screen
        await user.type("F")
        await user.pilot.resize_terminal(60, 16)
        await user.wait()
        assert "Raft profiles" in user.screen
        await user.type("escape")
        assert user.screen.count("follower") == 3

    use(new_app(), scenario, (40, 10))


def test_a_violation_and_a_disabled_rule_are_named_in_the_title():
    title = screen_after(scene_app("fig8"), "end", size=SMALL).splitlines()[:2]
    assert "✗" in title[0]
    assert "[rule off: own-term]" in title[1]


def test_after_a_single_step_the_title_has_the_number_that_the_command_line_takes():
    async def scenario(user):
        await user.type(*WRITE)
        assert "step" not in user.screen.splitlines()[0]
        await user.type(".")
        step = user.app.controller.session.view().step
        for key in ("I", "escape"):
            await user.type(key)
            assert f"step {step} " in user.screen.splitlines()[0]

    use(new_app(), scenario)


def test_the_timeline_tells_a_rewound_crash_from_one_that_has_happened():
    async def scenario(user):
        await user.type(*WRITE, "right", "right", "K")
        assert " S2 crashes" in user.screen.splitlines()[-2]
        await user.type("left")
        assert "(S2 crashes)" in user.screen.splitlines()[-2]
        await user.click("S2 leads")
        assert latest_beat(user.app.controller.stage, "elected", 2).caption in user.screen

    use(new_app(), scenario)


def test_the_wheel_scrolls_the_diagram_and_why_lists_a_rows_causes():
    async def scenario(user):
        await user.type(*ELECTION, "P", "enter", ".", ".", ".")
        assert "★ elected" not in user.screen
        for _ in range(20):
            user.app.main_screen.picture.on_mouse_scroll_up()
        await eventually(lambda: "★ elected" in user.screen)
        await user.type(*["up"] * 5, "?")
        assert "j: scroll" in user.screen
        why = page_text("why", subject_of(user.app.controller))
        _, causes = why.split("What led to it")
        assert "S1 → S2" in causes
        assert "S3 → S2" not in causes

    use(new_app(), scenario, SMALL)


def test_a_frame_that_is_due_after_the_screens_have_closed_does_nothing():
    app = new_app()
    screen_after(app, "right")
    drawn = app.state
    assert not app.screen_stack
    app._tick()
    assert app.state is drawn


def test_a_click_on_a_box_selects_its_stage_until_the_picture_changes():
    async def scenario(user):
        await user.type(*ELECTION, "P", "enter", "tab", "right")
        assert "? for the code behind this one" in user.screen
        await user.click("1 receive")
        await user.type("?")
        assert "async def handle_key" in user.screen
        await user.type("tab")
        assert user.app.controller.selected is None

    use(new_app(), scenario, SMALL)


def test_the_arrows_keep_a_stages_code_open_when_it_needs_no_scrolling():
    async def scenario(user):
        await user.type(*ELECTION, "P", "enter", "tab", "right", "?")
        assert "Press ↓ to select a part" in user.screen
        await user.type("?")
        assert "? for the code" not in user.screen
        await user.type("?", "down", "enter", "down", "up")
        assert user.app.controller.selected.kind == "stage"
        assert "async def handle_key" in user.screen

    use(new_app(), scenario)


def test_a_log_that_ends_before_the_shown_entries_does_not_look_empty():
    app = new_app()
    app.controller.do("more", "elect S1")
    for command in ("settle", "crash S3", *["put S1 x=1", "settle"] * 12):
        app.controller.do("more", command)
    assert "S3    …" in screen_after(app, size=SMALL)


def test_a_scene_that_opens_with_a_leader_does_not_announce_an_election():
    assert "first timer" in screen_after(new_app(), size=SMALL)
    assert "first timer" not in screen_after(scene_app("two-membership-changes"), size=SMALL)
