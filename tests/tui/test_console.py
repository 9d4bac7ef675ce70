"""The etcdctl prompt under the picture."""

import pytest
from textual import events

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from learnetcd_tui.console.console import SCROLLBACK_LINES
from tests.tui.terminal_user import key_events, screen_after, use

SMALL = (80, 24)


def open_app(*, animates=False):
    return Application(Controller(Session.open(api="v3")), animates=animates)


def transcript(app, kind):
    return [line.text for line in app.controller.prompt.lines() if line.kind == kind]


def rows(screen):
    """The rows of a screen without their margins and scroll bars."""
    return "\n".join(row.strip(" ▁▂▃▄▅▆▇") for row in screen.splitlines())


@pytest.mark.parametrize("size", [(60, 16), SMALL, (120, 40)])
def test_the_output_and_its_effect_are_both_visible(size):
    keys = ["$put color blue", "enter", "get color --rev=2", "enter", "comp"]
    text = screen_after(open_app(), *keys, size=size)
    assert "You read color=blue" in text
    assert "revision" in text.partition("You read")[0]
    assert "\ncolor\nblue\n$ compaction\n" in rows(text)


def test_tab_completes_and_the_arrows_recall():
    async def scenario(user):
        await user.type("$put color blue", "enter", "ge", "tab", "c", "tab", "enter", "up", "up")
        assert "$ get color\ncolor\nblue\n$ put color blue\n" in rows(user.screen)
        await user.type("down", "down", "lease ", "tab")
        assert "revoke" in user.screen
        await user.type("gr", "up", "down")
        assert "revoke" not in user.screen
        assert user.app.focused.value == "lease gr"

    use(open_app(), scenario, SMALL)


def test_control_keys_work_as_in_a_terminal_and_escape_returns_to_the_picture():
    app = open_app()

    async def scenario(user):
        await user.type("$watch x", "enter", "put y", "ctrl+c")
        assert transcript(app, "command") == ["watch x"]
        await user.type("ctrl+c")
        assert app.controller.prompt.lines()[-1].text == "Stopped job 1: watch x"
        await user.type("watch y", "enter", "ctrl+z")
        assert "frozen" in app.controller.prompt.lines()[-1].text
        await user.type("ctrl+l")
        assert "watch x" not in user.screen
        await user.type("txn -i", "enter", "enter")
        assert "success>" in user.screen
        await user.type("ctrl+d")
        assert transcript(app, "error")[-1] == "Error: EOF"
        await user.type("f1")
        assert "step forward or back" in user.screen
        await user.type("escape", "escape")
        assert not app.is_console_open
        await user.type("$", "ctrl+d")
        assert not app.is_console_open
        await user.type("$", "ctrl+q")
        assert app.question is not None  # the offer to save

    use(app, scenario, SMALL)


def test_pasted_lines_run_in_order_between_the_keys_around_them():
    app = open_app()
    paste = events.Paste("txn <<EOF\n\nput x 1\r\n\n\nEOF\nget\t")

    async def scenario(user):
        for event in (*key_events("$"), paste, *key_events("x")):
            app.post_message(event)
        await user.type("enter", "escape", "K")
        assert app.state.view.beat.kind == "crash"
        assert app.state.view.beat.caption in user.screen

    use(app, scenario, SMALL)
    output = transcript(app, "output")
    assert (output[0], output[-2:]) == ("SUCCESS", ["x", "1"])


def test_output_is_shown_as_text_and_copied_whole():
    value = "[b]" + "long " * 20 + "[/]"

    async def scenario(user):
        await user.type("$")
        await user.paste(f"put x '{value}'\nget x --print-value-only\n")
        *_, first, last = (y for y, row in enumerate(user.screen.splitlines()) if "long" in row)
        await user.pilot.mouse_down(offset=(1, first))
        await user.pilot.hover(offset=(78, last))
        await user.pilot.mouse_up(offset=(78, last))
        await user.type("ctrl+c")
        assert user.app.clipboard.strip() == value

    use(open_app(), scenario, SMALL)


def test_a_long_transcript_scrolls_back_to_its_start_and_typing_returns():
    async def scenario(user):
        await user.type("$echo first", "enter", f"seq {SCROLLBACK_LINES + 20}", "enter")
        for _ in range(4):
            await user.type(*["pageup"] * 5)
        assert "$ echo first" in user.screen
        await user.type("xyz")
        assert "$ xyz" in user.screen

    use(open_app(), scenario, (80, 40))


def test_a_put_at_an_isolated_leader_is_seen_waiting_before_its_error():
    app = open_app(animates=True)
    tick = app.player.tick
    app.player.tick = lambda seconds: False  # only this test lets the stage's time pass

    async def scenario(user):
        await user.type("$put x 1", "enter", "cut 2|13", "enter", "put x 2", "enter")
        tick(1)  # the request reaches S2
        app.redraw()
        await user.wait()
        assert "deadline exceeded" not in user.screen
        assert "waiting…" in user.screen
        for _ in range(4):
            tick(60)
            app.redraw()
        await user.wait()
        assert "deadline exceeded" in user.screen

    use(app, scenario)


def test_the_first_keys_write_a_key_that_etcdctl_reads_before_and_after_a_crash():
    app = open_app()
    write = ["P", "enter", *["right"] * 4]
    text = screen_after(app, *write, "$get x", "enter", "escape", "K", "$get x", "enter")
    assert transcript(app, "output") == ["x", "1", "x", "1"]
    assert "crashed" in text


def test_exit_closes_the_prompt_unless_a_command_reads_it():
    app = open_app()

    async def scenario(user):
        await user.type("$txn", "enter", "exit", "enter")
        assert app.is_console_open
        await user.type("ctrl+c", "exit", "enter")
        assert not app.is_console_open

    use(app, scenario, SMALL)
