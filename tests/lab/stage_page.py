"""The widget on a bare page, connected to a real cluster in this process instead of a kernel."""

import json

from playwright.sync_api import Locator, Page, expect

from learnetcd.stepping.session.session import Session
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.kinds import BeatKind
from learnetcd.views.widgets import scripts
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd.views.widgets.styles import style_sheet
from learnetcd.views.widgets.transcript import Transcript
from tests.stepping.stage.beat_lookup import latest_beat

CONNECT = """
const listeners = new Set();
window.model = {
  get: () => window.shown,
  on: (_, listener) => listeners.add(listener),
  off() {},
  async send(message) {
    if (window.isKernelDead) return;
    window.unanswered += 1;
    window.shown = JSON.parse(await window.kernel(message));
    window.unanswered -= 1;
    for (const listener of listeners) listener();
  },
};
window.unanswered = 0;
widget.render({ model, el: document.body.appendChild(document.createElement("div")) });
"""


class StagePage:
    """A page that shows a session."""

    def __init__(self, page: Page, run: Session | Transcript, theme: str = "light") -> None:
        is_session = isinstance(run, Session)
        self.bridge = (
            StageBridge.for_session(run) if is_session else StageBridge.for_transcript(run)
        )
        self.session = self.bridge.controller.session
        self._open(page, theme)

    def _open(self, page: Page, theme: str) -> None:
        self.page = page
        page.expose_function("kernel", self._respond)
        page.set_content(f'<!doctype html><body style="margin: 0" data-theme="{theme}">')
        page.add_style_tag(content=style_sheet())
        page.evaluate("shown => { window.shown = JSON.parse(shown) }", self._state_json())
        widget = f"const widget = {scripts.script('player/widget.js')}.default;"
        page.add_script_tag(content=widget + CONNECT)
        self.stage = page.locator(".le-stage")
        self.panel = self.stage.get_by_role("tabpanel")
        self.caption = self.stage.get_by_role("status")
        expect(self.stage.locator(".member, .board").first).to_be_visible()

    def button(self, name: str) -> Locator:
        """The button with this name. In the picture, a name goes on with the visible text."""
        is_in_picture = ", term " in name or " from S" in name
        return self.stage.get_by_role("button", name=name, exact=not is_in_picture)

    def press(self, *names: str) -> None:
        """Press buttons, and wait for Python's response to each."""
        for name in names:
            self.button(name).click()
            self.wait()

    def type(self, *keys: str) -> None:
        """Press keys, and wait for Python's response to each."""
        for key in keys:
            self.page.keyboard.press(key)
            self.wait()

    def latest_beat(self, kind: BeatKind, member: int) -> Beat:
        """The last beat of a kind that the page has reached, which must be about `member`."""
        return latest_beat(self.bridge.controller.stage, kind, member)

    def open_tab(self, name: str) -> None:
        self.stage.get_by_role("tab", name=name).click()
        self.wait()

    def wait(self) -> None:
        self.page.wait_for_function("window.unanswered === 0")

    def _respond(self, message: dict[str, object]) -> str:
        self.bridge.handle_message(message)
        return self._state_json()

    def _state_json(self) -> str:
        return json.dumps(self.bridge.display_state())
