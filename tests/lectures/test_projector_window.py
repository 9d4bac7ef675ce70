"""The lecture on a desktop: the browser, the notes in the terminal, and a page that is missing."""

import sys
from pathlib import Path
from urllib.request import url2pathname

import pytest

from learnetcd_lectures.lecturer import projector_window
from learnetcd_lectures.lecturer.projector_window import ProjectorWindow, has_desktop
from learnetcd_lectures.room import Projectors
from tests.lectures.helpers import lecture_app, start_presentation
from tests.support.waiting import wait_until
from tests.tui.terminal_user import use

ADDRESS = "http://127.0.0.1:1/stage#secret"


@pytest.mark.parametrize(
    ("platform", "environment", "expected"),
    [
        ("darwin", {}, True),
        ("win32", {}, True),
        ("linux", {"DISPLAY": ":0"}, True),
        ("linux", {"WAYLAND_DISPLAY": "wayland-0"}, True),
        ("linux", {"DISPLAY": ""}, False),
        ("linux", {"DISPLAY": "localhost:10", "SSH_CONNECTION": "a 1 b 22"}, False),
        ("darwin", {"SSH_TTY": "/dev/ttys001"}, False),
        ("darwin", {"TEXTUAL_DRIVER": "textual.drivers.web_driver:WebDriver"}, False),
    ],
)
def test_only_a_local_desktop_gets_a_browser(platform, environment, expected):
    assert has_desktop(environment, platform) == expected


@pytest.mark.outside
def test_the_browser_gets_a_private_file_and_cannot_print(monkeypatch, tmp_path: Path, capfd):
    opened = tmp_path / "opened"
    program = tmp_path / "browser.py"
    program.write_text(
        f"import sys; print('noise', flush=True); open({str(opened)!r}, 'w').write(sys.argv[1])"
    )
    monkeypatch.setenv("BROWSER", f"{sys.executable} {program} %s")
    ProjectorWindow(ADDRESS, Projectors()).open()
    wait_until(lambda: opened.exists() and opened.read_text())
    assert "secret" not in opened.read_text()
    page = Path(url2pathname(opened.read_text().removeprefix("file://")))
    assert f"url={ADDRESS}" in page.read_text()
    assert page.parent.stat().st_mode & 0o777 == 0o700
    assert capfd.readouterr() == ("", "")


def test_the_terminal_shows_the_notes_while_the_page_shows_the_lecture(monkeypatch):
    monkeypatch.setattr(projector_window, "_open_in_browser", lambda address: False)
    lecture = start_presentation("election")
    lecture.record.page = "http://127.0.0.1:1/notes/secret"
    pages = lecture.room.projectors.streams
    app = lecture_app(lecture, shows_notes=True)

    async def scenario(user):
        async def screen():
            app.poll()
            await user.wait()
            return user.screen

        assert "/stage#secret" in user.screen
        assert "/notes/secret" in user.screen
        app.window.open()
        wait_until(lambda: app.window.state == "failed")
        assert "the lecture runs here" in await screen()
        await user.type("v")
        assert "secret" not in user.screen

        pages.add("a slow browser")
        assert "press f there" in await screen()
        await user.type(*["right"] * 4, "K", "space")
        assert "type the counts" in user.screen
        await user.type("4 19 2", "enter")
        assert "✓ B   19" in user.screen
        assert (lecture.position, lecture.is_on_script) == (4, True)

        pages.clear()
        assert "The projector page is closed" in await screen()
        await user.type("v")
        assert "25 answers" in user.screen
        assert "✓ B" not in user.screen

    use(app, scenario, size=(80, 24))
