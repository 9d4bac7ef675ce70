"""Saves a session of the full edition as a recording."""

from typing import TYPE_CHECKING

from learnetcd.stepping.session.session import Session
from learnetcd_tui.app.saver import Saver
from learnetcd_tui.players import hints

if TYPE_CHECKING:
    from learnetcd_tui.app.application import Application


class SessionSaver(Saver):
    """In a lesson, each page may have a run of its own."""

    app: Application

    def is_worth_saving(self) -> bool:
        """Whether the run is unsaved, and more than the tour or a few steps."""
        session = self.app.controller.session
        if self.app.guide is not None:
            return session.unsaved
        has_toured = self.app.player.tour.is_on or self.app.player.tour.is_complete
        is_trivial = hints.has_only_tour if has_toured else hints.has_only_few_steps
        return session.unsaved and not (isinstance(session, Session) and is_trivial(session))

    def warning(self) -> str:
        """A warning if a recording would leave out other branches."""
        if self.app.is_guided:  # the lesson's pages have made branches of their own
            return "You have changed this run. In a lessons folder, progress is kept."
        session = self.app.controller.session
        others = len(session.branches()) - 1
        if others < 1:
            return ""
        omitted = "the other one" if others == 1 else f"the {others} others"
        return f'Only the branch "{session.view().branch}" is saved, not {omitted} (B).'

    def save(self, name: str) -> str:
        """Save a recording."""
        controller = self.app.controller
        controller.do("save", name)
        if self.app.guide is not None and not controller.was_rejected:
            if not self.is_worth_saving():
                return controller.notice
            self.app.quit()  # offer the reader's next run
        return "" if controller.session.unsaved else controller.notice

    def save_recovery_file(self) -> None:
        """Save a recording of each unsaved branch, such as those of a lesson's pages."""
        if not self.app.controller.session.unsaved:
            return
        session = self.app.controller.session.full()
        for branch in session.unsaved_branches():
            if branch != session.view().branch:
                session.switch(branch)
            self.keep_run(session.save, ".recording")

    def quit(self) -> None:
        """The offer to save takes the prompt's place."""
        self.app.close_console()
        self._return_to_own_run()
        super().quit()

    def _return_to_own_run(self) -> None:
        """Only the run on screen is saved, and a later page may have replaced the reader's."""
        if self.app.guide is None:
            return
        session = self.app.controller.session.full()
        if own := session.unsaved_branches():
            self.app.guide.shows_run = True
            self.app.show_scene(None)
            if session.view().branch not in own:
                self.app.player.pause()
                session.switch(own[-1])
                session.seek(session.view().length)
