"""The dialogs, in front of an application that only records what they ask of it."""

import pytest
from terminal_user import use

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.dialogs import Dialogs, show_help
from learnetcd_tui.terminal_app import TerminalApp

SMALL = (80, 24)


class RecordingHost:
    def __init__(self, app, controller):
        self.app = app
        self.controller = controller
        self.calls = []

    def __getattr__(self, name):
        def record(*arguments, **options):
            assert len(self.app.screen_stack) == 1, "the dialog is still open"
            if name != "redraw":
                self.calls.append((name, *arguments, *options.values()))
            if name == "perform":
                self.controller.do(*arguments)

        return record


class DialogApp(TerminalApp):
    BINDINGS = (
        ("slash", "open('menu')"),
        ("s", "open('start')"),
        ("g", "open('glossary')"),
        ("J", "open('table')"),
        ("u", "open('choose', 'conditions')"),
        ("x", "open('choose', 'exports')"),
        ("B", "open('choose', 'branches')"),
        ("S", "open('choose', 'scenes')"),
        ("f1", "help"),
    )

    def __init__(self, *commands, lessons=(), search=lambda query: ()):
        super().__init__()
        session = Session.open()
        for command in commands:
            session.act(command)
        self.controller = Controller(session)
        self.host = RecordingHost(self, self.controller)
        self.dialogs = Dialogs(self, self.controller, self.host, lambda: lessons, search)

    def action_open(self, method, *arguments):
        getattr(self.dialogs, method)(*arguments)

    def action_help(self):
        show_help(self)


@pytest.fixture(autouse=True)
def in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_keys_that_are_typed_ahead_reach_the_dialog_that_the_earlier_ones_opened():
    app = DialogApp("elect S1")

    async def scenario(user):
        await user.type(
            *("/kill the leader", "enter"),
            *("/skew", "tab", "ctrl+w", "700", "enter"),
            *("s", "end", "up", "enter", "5", "enter"),
            *("s", "tour", "enter"),
            *("/kill the moon", "enter", "escape"),
        )

    use(app, scenario, SMALL)
    assert app.host.calls == [
        ("run_command", "crash S1"),
        ("run_command", "skew S1 700"),
        ("perform", "new_cluster", "5 members"),
        ("open_new_cluster", True),
    ]
