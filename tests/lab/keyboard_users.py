"""Plays one script of keys in the TUI and in a browser, for either edition.

A script is a generator. It yields keys, by the browser's names, and receives what is then `Seen`.
"""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import NamedTuple

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.model import StageView
from learnetcd.views.widgets.display import tiny_player
from tests.lab.stage_page import StagePage
from tests.tui.screen_helpers import new_app, tiny_app
from tests.tui.terminal_user import use

READ_PAGE = """stage => ({
  text: stage.innerText,
  tab: shown.stage.pane?.name ?? "",
  selected_member: shown.stage.selected?.member ?? 0,
  asks: document.activeElement.matches("input, textarea"),
})"""


class Seen(NamedTuple):
    view: StageView
    text: str
    tab: str
    selected_member: int
    asks: bool
    """Whether a field or a dialog is open."""
    is_light: bool = False
    has_quit: bool = False

    @property
    def frame(self):
        return self.view.beat.after

    @property
    def step(self):
        return self.view.beat.last


def play_in_terminal(script, edition):
    app = new_app() if edition == "full" else tiny_app("--seed=1")

    def look(user):
        state = app.state
        if app.return_code is not None:
            return Seen(state.view, "", "", 0, asks=False, has_quit=True)
        tab = app.pane.widget.section if app.pane.tab else ""
        asks = app.is_typing or app.screen is not app.main_screen
        text = " ".join(user.screen.split())
        return Seen(state.view, text, tab, state.selected_member, asks, app.is_light)

    async def scenario(user):
        with suppress(StopIteration):
            keys = next(script)
            while True:
                await user.type(*map(_terminal_name, keys))
                keys = script.send(look(user))

    with ThreadPoolExecutor() as thread:  # Playwright has this thread's event loop
        thread.submit(use, app, scenario, (100, 32)).result()


def _terminal_name(key):
    if len(key) == 1:
        return key
    return key.lower().removeprefix("arrow").replace("control", "ctrl")


class TinyPage(StagePage):
    """A page that shows the tiny edition."""

    def __init__(self, page, run, theme="light"):
        self.widget = tiny_player(run, str)
        self._open(page, theme)

    def _respond(self, message):
        self.widget._handle_message(None, message, None)
        return self._state_json()

    def _state_json(self):
        return json.dumps(self.widget.shown)


def play_in_browser(script, edition, page):
    page.emulate_media(reduced_motion="reduce")
    if edition == "full":
        user = StagePage(page, Session(new_cluster()))
        run = user.bridge.stage
    else:
        run = open_run()
        user = TinyPage(page, run)
    user.stage.focus()
    with suppress(StopIteration):
        keys = next(script)
        while True:
            user.type(*keys)
            keys = script.send(Seen(run.view(), **user.stage.evaluate(READ_PAGE)))
