"""The pane of tabs by itself, wired to a controller as the application does it."""

from dataclasses import replace

from textual.binding import Binding

from learnetcd.views.pages import Subject, catalog
from learnetcd_tui.tabs.layout import lay_out
from learnetcd_tui.tabs.pane import DetailsPane
from learnetcd_tui.terminal_app import TerminalApp


def subject_of(controller):
    return replace(Subject.of(controller), has_keys=True)


def page_text(name, subject, width=100):
    """The words of a page, in one line."""
    page = catalog.build(name, subject)
    lines = lay_out(page, width).lines
    return " ".join(" ".join([page.heading, *(line.text for line in lines)]).split())


class Host(TerminalApp):
    AUTO_FOCUS = None
    BINDINGS = (Binding("right", "next", priority=True), ("j", "enter_pane"))

    def __init__(self, subject, tab):
        super().__init__()
        self.subject = subject
        self.tab = tab
        self.pane = DetailsPane()
        self.activated = []

    def on_mount(self):
        self.mount(self.pane)
        self.pane.open(self.tab)
        self.pane.show(self.subject)

    def action_next(self):
        self.subject.run.next()
        self.pane.show(subject_of(self.subject.controller))

    def action_enter_pane(self):
        self.pane.focus_content()

    def on_row_selected(self, event):
        controller = self.subject.controller
        controller.select(event.target)
        self.pane.show(subject_of(controller))

    def on_row_activated(self, event):
        self.activated.append(event.target)
