"""What the lecture's terminal shows: the notes, a slide, or the picture without its spoilers."""

import time
from dataclasses import replace
from functools import partial

from learnetcd.util.text import count
from learnetcd.view_model.layout.diagram.history import History
from learnetcd_lectures.lecturer.cues import NO_PHONES_ADVICE, NO_PHONES_TITLE, hands_example
from learnetcd_lectures.lecturer.keys import Shown
from learnetcd_lectures.lecturer.notes_mode import NotesMode
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.parts import AnswerPart, Card, QuestionPart
from learnetcd_lectures.presentation import FINAL_NOTICE, LEFT_LECTURE_NOTICE
from learnetcd_lectures.terminal import notes, slides
from learnetcd_lectures.terminal.page import Page, Wrap, no_lines
from learnetcd_tui.canvas import Line, prose
from learnetcd_tui.painters.keys import BACK, MENU, NEXT, QUIT
from learnetcd_tui.painters.state import KeyHint, StageState

BLANK = KeyHint("b", "b", "blank")
QR_CODE = KeyHint("Q", "Q", "QR code")
HELP = KeyHint("slash", "/", "keys")
PROJECTOR = KeyHint("J", "J", "projector page")
RETURN = KeyHint("backspace", "Backspace", "return")
WHY = KeyHint("question_mark", "?", "why")
LECTURE = KeyHint("v", "v", "lecture here")
NOTES = KeyHint("v", "v", "notes")
KEEP = KeyHint("k", "k", "keep the votes")
VOTE_AGAIN = KeyHint("a", "a", "vote again")

WINDOW_NOTES = {
    "opening": "Opening the projector page in your browser…",
    "closed": "The projector page is closed. J opens it again, and v shows the lecture here.",
}
COVER_NOTES = {
    "blank": "The projector is blank. Press b to restore it.",
    "address": "The projector shows whether and how phones can connect. Press → to go on.",
}
FIRST_NOTE = "Move the browser's window to the projector, and press f there for full screen."


class LectureView:
    """Chooses the widgets and the words for the state of a lecture."""

    def __init__(self, presenter: Presenter, notes_mode: NotesMode) -> None:
        self._presenter = presenter
        self._presentation = presenter.presentation
        self._notes_mode = notes_mode
        self._window = notes_mode.window
        self.is_slide_aside = False
        """Whether the lecturer has set the slide aside, to see or change the cluster."""
        self._full_page = Page()
        self._scrolled_position: int | None = None
        """The part whose slide the lecturer has scrolled."""
        self._question_page = Page(classes="-brief")

    @property
    def shows_notes(self) -> bool:
        """Whether the class is watching the projector page instead."""
        return self._notes_mode.is_on

    @property
    def has_slide(self) -> bool:
        """Whether this part of the lecture is a card, a question or an answer."""
        is_slide = isinstance(self._presentation.part, Card | QuestionPart | AnswerPart)
        return is_slide and not self._presentation.record.is_away

    @property
    def shown(self) -> Shown:
        """What is in front."""
        if self.shows_notes or self._presentation.rewording:
            return "notes"
        is_aside = self.is_slide_aside or self._presenter.shows_why
        return "slide" if self._presenter.cover or (self.has_slide and not is_aside) else "picture"

    @property
    def takes_tui_keys(self) -> bool:
        """Whether the terminal shows the cluster alone."""
        return self.shown == "picture" and not self._presentation.is_recorded

    @property
    def is_covered(self) -> bool:
        """Whether this terminal is blank, or shows the address for phones."""
        return bool(self._presenter.cover) and not self.shows_notes

    @property
    def hides_picture(self) -> bool:
        """Whether words fill the terminal. Unlike a quiz, a question leaves the picture."""
        is_full = isinstance(self._presentation.part, Card) or self._presentation.is_at_quiz
        return self.shown == "notes" or self.is_covered or (self.shown == "slide" and is_full)

    # --- the TUI's parts ------------------------------------------------------------------------

    def adapt(self, state: StageState, *, is_typing: bool) -> StageState:
        """Remove the spoilers from the TUI's state, and give it the lecture's hint and keys."""
        presentation = self._presentation
        run = presentation.shown_run
        if presentation.what_if and not presentation.is_recorded:
            run = presentation.what_if.run  # the diagram shows its single steps
        elif presentation.film:
            view = run.view()
            why = view.beat.why if self._presenter.shows_why else ""
            state = StageState(view, History(run, view), aside=why, clock=" ", hides_answers=True)
        view = presentation.spoilers.remove_from_view(state.view)
        lanes = tuple(member.id for member in view.beat.after.members)  # even under a partition
        view = replace(view, stops=view.stops[: view.number + 1], lanes=lanes)
        if self.shown == "slide":  # an answer's explanation replaces the caption
            view = replace(view, beat=replace(view.beat, caption=presentation.spoilers.edit))
        history = History(run, view)
        if presentation.is_recorded:  # it gets no timeline, on which a click could not rewind it
            view = replace(view, stops=view.stops[-1:], number=0)
        state = replace(state, view=view, history=history, hides_future=False)
        if not is_typing:
            state = replace(state, keys=self._keys(state))
        if HELP in state.keys:  # `/` then opens the help itself, instead of the menu
            state = replace(state, help_key="/ ")
        if self.hides_picture:
            return replace(state, notice="", hint="")
        marks = (*state.marks, self._mark())
        return replace(state, marks=marks, notice=state.notice or self._notice(), hint=self._hint())

    def _mark(self) -> str:
        if self._presentation.record.is_away:
            return "left the lecture"
        is_open = self._presentation.is_voting and self._presentation.room.is_open
        return "vote open" if is_open and self.is_slide_aside else ""

    def _notice(self) -> str:
        return self._presenter.controller.notice or self._presentation.room.server_failure

    def _hint(self) -> str:
        presentation = self._presentation
        if presentation.record.is_away:
            return LEFT_LECTURE_NOTICE
        if not isinstance(presentation.part, QuestionPart):
            return ""
        if not presentation.room.is_open:
            return FINAL_NOTICE
        answers = sum(presentation.room.counts())
        if presentation.room.has_typed_counts:
            typed = " ".join(map(str, presentation.room.counts()))
            return (
                f"{count(answers, 'answer')}: {typed}. Type them again to correct them, or press →."
            )
        if answers:
            return f"The vote is open, with {count(answers, 'answer')}. Press → to close it."
        example = hands_example(len(presentation.part.options))
        return f"The vote is open. For hands, type the counts, as in {example}, and Enter."

    def _keys(self, state: StageState) -> tuple[KeyHint, ...]:
        presentation = self._presentation
        if rewording := presentation.rewording:
            return (KEEP, VOTE_AGAIN, QUIT) if rewording.can_keep else (VOTE_AGAIN, QUIT)
        keys = [NEXT, BACK]
        if presentation.is_voting and presentation.room.is_open:
            keys[0] = NEXT._replace(text="close the vote")
        if presentation.record.is_away:
            keys.append(RETURN)
        if self.shows_notes:
            return (*keys, BLANK, LECTURE, HELP, PROJECTOR, QR_CODE, QUIT)
        if self.shown == "picture" and (state.selected or state.shows_why):
            return (*keys[2:], *state.keys)
        if self.has_slide:
            keys.append(KeyHint("escape", "Esc", "slide" if self.is_slide_aside else "set aside"))
        if presentation.record.is_away:
            return (*keys, *(key for key in state.keys if key not in keys))
        if not (presentation.is_voting or self.hides_picture):
            keys.append(WHY)
        keys.append(NOTES if self._window.state == "connected" else PROJECTOR)
        keys.append(MENU if self.takes_tui_keys else HELP)
        return (*keys, BLANK, QR_CODE, QUIT)

    def question_page(self) -> Page | None:
        """The question or the answer that is below the picture."""
        if self.shown != "slide" or self.hides_picture:
            return None
        self._question_page.show(self._slide())
        return self._question_page

    def full_page(self, height: int, *, light: bool, ascii_only: bool) -> Page | None:
        """The words that take the place of the picture."""
        presenter = self._presenter
        page = self._full_page
        if self._scrolled_position not in (None, self._presentation.position):
            self._scrolled_position = None
            page.scroller.scroll_y = 0
        if rewording := self._presentation.rewording:
            page.show(partial(notes.rewording_lines, rewording))
        elif self.shows_notes:
            rehearsed = self._presentation.rehearsed
            record = self._presentation.record
            page.show(
                lambda width: notes.note_lines(rehearsed, record, width, time.time),
                self._notes_footer,
            )
        elif presenter.cover == "blank":
            page.show(no_lines)
        elif presenter.cover and presenter.address:
            invitation = partial(slides.invitation_lines, presenter.address, height=height - 1)
            body = partial(invitation, can_draw=not ascii_only, light=light)
            page.show(body, self._invitation_footer, is_centered=True)
        elif presenter.cover:
            card = Card(0, title=NO_PHONES_TITLE, points=NO_PHONES_ADVICE)
            page.show(partial(slides.card_lines, card), is_centered=True)
        elif self.hides_picture:
            page.show(self._slide(), partial(self._slide_footer, height), is_centered=True)
        else:
            return None
        return page

    def scroll_slide(self, direction: int) -> bool:
        """Scroll a tall slide down (1) or up (-1) by half a page; return whether it has moved."""
        if self.shown != "slide" or not self.hides_picture:
            return False
        scroller = self._full_page.scroller
        before = scroller.scroll_y
        scroller.scroll_y += direction * (scroller.size.height // 2)
        self._scrolled_position = self._presentation.position
        return scroller.scroll_y != before

    def _slide(self) -> Wrap:
        match part := self._presentation.part:
            case QuestionPart():
                return partial(slides.question_lines, part)
            case AnswerPart():
                return partial(slides.answer_lines, part, self._presentation.vote_counts(part))
        assert isinstance(part, Card)
        return partial(slides.card_lines, part)

    def _slide_footer(self, height: int, width: int) -> list[Line]:
        lines = prose(self._notice() or self._hint(), width, "warn")
        if len(self._slide()(width)) + len(lines) >= height:  # the keys take one line
            lines += prose("↓ and ↑ scroll this slide.", width, "dim")
        return lines

    def _invitation_footer(self, width: int) -> list[Line]:
        return prose(self._notice() or "Press → to go on.", width, "dim")

    def _notes_footer(self, width: int) -> list[Line]:
        """What needs the lecturer's attention, and then the addresses."""
        presentation = self._presentation
        messages = [WINDOW_NOTES.get(self._window.state), COVER_NOTES.get(self._presenter.cover)]
        if self._window.state == "connected" and presentation.position == 0:
            messages.insert(0, FIRST_NOTE)
        if self._presenter.shows_why:
            messages.append("The projector shows an explanation. Esc closes it.")
        if self._notice() != LEFT_LECTURE_NOTICE:  # the notes already say that
            messages.append(self._notice())
        lines = []
        for message in (*messages, presentation.room.save_warning):
            lines += prose(message or "", width, "warn")
        return lines + notes.address_lines(presentation.record, width)
