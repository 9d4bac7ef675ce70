"""Keys that arrive in one burst reach the widget that the user meant."""

from textual.screen import ModalScreen
from textual.widgets import Input

from learnetcd_tui.terminal_app import TerminalApp
from tests.tui.terminal_user import screen_after


class Question(ModalScreen):
    def compose(self):
        yield Input()

    def on_input_submitted(self, event):
        self.dismiss(event.value)


class Recorder(TerminalApp):
    BINDINGS = (("P", "ask"), ("K", "record('crash')"))

    def __init__(self):
        super().__init__()
        self.actions = []

    def action_ask(self):
        self.push_screen(Question(), self.action_record)

    def action_record(self, text):
        self.actions.append(text)


def test_a_burst_goes_into_a_dialog_and_out_of_it_again():
    app = Recorder()
    screen_after(app, *["P", "ab", "backspace", "K=1", "enter", "K"] * 3)
    assert app.actions == ["aK=1", "crash"] * 3
