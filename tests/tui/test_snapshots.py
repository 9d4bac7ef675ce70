"""What the screen looks like, at each size, from pictures made by hand."""

from dataclasses import replace

import pytest
from sample_views import cut_leader_picture, five_members, picture_with_proxy
from screen_helpers import assert_looks_like, play, still_app

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.app import Application


@pytest.mark.parametrize("size", [(60, 16), (80, 24), (120, 40), (180, 45)])
def test_partitioned_leader_screen_matches_its_snapshot(size: tuple[int, int]):
    text = play(still_app(cut_leader_picture()), size=size)
    assert_looks_like(f"cut-leader-{size[0]}x{size[1]}", text)


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
def test_five_members_with_long_logs(size: tuple[int, int]):
    picture = replace(cut_leader_picture(), view=five_members(), landmarks=())
    assert_looks_like(f"five-members-{size[0]}x{size[1]}", play(still_app(picture), size=size))


@pytest.mark.parametrize("size", [(60, 16), (80, 24), (120, 40)])
def test_a_proxy_has_a_row_below_the_members(size: tuple[int, int]):
    text = play(still_app(picture_with_proxy()), size=size)
    assert_looks_like(f"proxy-{size[0]}x{size[1]}", text)


@pytest.mark.parametrize(
    ("letter", "name"),
    [
        ("f", "flight"),
        ("c", "clients"),
        ("w", "why"),
        ("o", "source"),
        ("d", "disk"),
        ("e", "safe"),
        ("a", "tasks"),
    ],
)
def test_each_tab_at_80_columns(letter: str, name: str):
    text = play(still_app(cut_leader_picture()), "j", letter, size=(80, 24))
    assert_looks_like(f"tab-{name}-80x24", text)


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
@pytest.mark.parametrize(
    ("keys", "name"),
    [(["d", "up"], "record"), (["b"], "wire"), (["h"], "http"), (["k"], "keys")],
)
def test_byte_panes_show_bytes_beside_their_meaning(
    keys: list[str], name: str, size: tuple[int, int]
):
    session = Session.open("cut-leader", api="v2" if name == "keys" else "v3")
    session.put(1, "x", "5")
    session.forward()
    text = play(Application(Controller(session)), *keys, size=size)
    assert_looks_like(f"bytes-{name}-{size[0]}x{size[1]}", text)


V3_STORE = (
    *("lease S1 grant 30 id:7", "put S1 here=ann lease:7", "put S1 x=1", "put S1 x=2"),
    *("watch S1 x", "put S1 x=3", "compact S1 4", "txn S1 if version(x)=0 then put x=0 else get x"),
)


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
def test_the_v3_store_pane_with_leases_watches_and_a_transaction(size: tuple[int, int]):
    session = Session.open("one-write", api="scene")
    for line in V3_STORE:
        session.act(f"v3 {line}")
        session.run_until("quiet")
    text = play(Application(Controller(session)), "2", "k", size=size)
    assert_looks_like(f"v3-store-{size[0]}x{size[1]}", text)


def test_the_v3_store_pane_counts_the_keys_scrolled_out_of_view():
    session = Session.open("one-write", api="scene")
    for key in "abcdefghi":
        session.act(f"v3 put S1 {key}=1")
        session.run_until("quiet")
    text = play(Application(Controller(session)), "k", size=(80, 24))
    assert "↑ 4 more lines" in text
    assert [key for key in "abcdefghi" if f" {key} = 1" in text] == [*"efghi"]


def test_arrow_keys_go_back_through_the_versions_of_a_key():
    session = Session.open("v3-history", api="scene")
    controller = Controller(session)
    play(Application(controller), "k", "down", "down", "question_mark", size=(80, 24))
    assert controller.explanation is not None
    assert controller.explanation.title == "Revision 3: put color=blue."


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
@pytest.mark.parametrize(
    ("keys", "name"),
    [(["f1"], "keys"), (["F"], "profiles"), (["ctrl+p", *"disk"], "palette")],
)
def test_overlays_match_their_snapshots(keys: list[str], name: str, size: tuple[int, int]):
    app = Application(Controller(Session.open()))
    assert_looks_like(f"over-{name}-{size[0]}x{size[1]}", play(app, *keys, size=size))


def test_a_list_uses_only_ascii_in_ascii_mode():
    app = Application(Controller(Session.open()), ascii_only=True)
    text = play(app, "F", "down", size=(80, 24))
    assert text.isascii()
    assert "> " in text


def test_jump_mode_letters_match_their_snapshot():
    text = play(still_app(cut_leader_picture()), "j", size=(80, 24))
    for letter in [
        "[m]",
        "Story",
        "Flight",
        "Clients",
        "Why",
        "cOde",
        "Disk",
        "wIre",
        "Http",
        "V3",
        "safE",
        "tAsks",
        "Next",
        "[t]",
    ]:
        assert letter in text


def test_a_terminal_that_shows_ascii_only():
    text = play(still_app(cut_leader_picture(), ascii_only=True), size=(80, 24))
    assert text.isascii()
    for mark in ("x=1a", "x=Bc*", "y=hellod", "z=4s*", "x=A%%%%d"):
        assert mark in text


def test_the_light_theme_shows_the_same_words():
    dark = play(still_app(cut_leader_picture()), size=(80, 24))
    assert play(still_app(cut_leader_picture(), light=True), size=(80, 24)) == dark
    assert play(still_app(cut_leader_picture()), "t", size=(80, 24)) == dark


def test_a_violation_is_a_word_not_only_a_colour():
    picture = replace(cut_leader_picture(), view=five_members())
    assert "VIOLATED: one leader per term" in play(still_app(picture), size=(80, 24))


def test_a_too_small_terminal_shows_a_warning_until_it_grows():
    screens: list[str] = []

    async def grow(pilot) -> None:  # type: ignore[no-untyped-def]
        from screen_helpers import screen_text

        await pilot.pause()
        screens.append(screen_text(pilot.app))
        await pilot.resize_terminal(80, 24)
        await pilot.pause()

    text = play(still_app(cut_leader_picture()), size=(50, 12), then=grow)
    assert "learnetcd needs" in screens[0].replace("\n", " ")
    assert "S1" not in screens[0]
    assert "S1 L" in text
