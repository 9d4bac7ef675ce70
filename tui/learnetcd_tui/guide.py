"""The guide: a lesson's pages, shown next to the cluster. A page may open its own cluster.

    guide = Guide([Page("When votes split", "All three may wake ...", opens=scene("split"))])
    Application(Controller(guide.page.opens()), guide=guide)

A page may check the run after each action (`looks`: has the goal been reached?) and may ask a
multiple-choice question (`asks`). The lessons supply the pages and the correct answers; the TUI
knows neither.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from learnetcd.session.controller.keys import Key
from learnetcd.session.session import Session

Answered = tuple[str, Session | None]
"""The verdict on an answer, and the run that shows why, if there is one."""

AFTER = Key(
    "pagedown,right_parenthesis",
    ")",
    "page_after",
    "open",
    "scroll down, then go to the next page",
)
BEFORE = Key("pageup,left_parenthesis", "(", "page_before", "open", "go to the previous page")
ANSWER = Key("a", "a", "answer", "open", "answer this page's question", "", "your answer: A")
GUIDE_KEYS = {name: key for key in (AFTER, BEFORE, ANSWER) for name in key.keys.split(",")}
"""The keys that a lesson adds, which its last line lists."""


def looks_at_nothing(session: Session) -> str:
    """The default check, since most pages check nothing."""
    return ""


@dataclass(frozen=True, slots=True)
class Page:
    """One page."""

    title: str
    text: str
    """Paragraphs separated by blank lines; indented lines are shown verbatim."""
    opens: Callable[[], Session] | None = None
    """Opens this page's cluster; if None, the previous cluster remains."""
    looks: Callable[[Session], str] = looks_at_nothing
    """Called after each action; returns a verdict on the run so far."""
    asks: Callable[[str], Answered] | None = None
    """Returns the verdict on an answer."""


@dataclass(frozen=True, slots=True)
class Lesson:
    """A lesson that the TUI offers but hasn't opened yet."""

    number: str
    title: str
    summary: str
    """What a learner can do afterwards."""
    opens: Callable[[], tuple[Session, Guide]]
    """Its first cluster and its pages."""


def no_lessons() -> Sequence[Lesson]:
    """The default when no lessons are available."""
    return ()


class Guide:
    """A sequence of pages and the reader's position in it."""

    def __init__(self, pages: Sequence[Page], place: int = 0) -> None:
        """Open the guide at a page."""
        self.pages = tuple(pages)
        self.place = place
        self.said = ""
        """The verdict on the last answer, or on the run."""

    @property
    def page(self) -> Page:
        """The open page."""
        return self.pages[self.place]

    def turn(self, by: int) -> Session | None:
        """Turn the page; returns the cluster that the new page opens, if any."""
        place = max(0, min(self.place + by, len(self.pages) - 1))
        if place == self.place:
            return None
        self.place, self.said = place, ""
        return self.page.opens() if self.page.opens else None

    def look(self, session: Session) -> None:
        """Check the run after an action."""
        if said := self.page.looks(session):
            self.said = said

    def answer(self, words: str) -> Session | None:
        """Check an answer, and return the run that demonstrates it, if there is one."""
        if self.page.asks is None:
            self.said = "This page has no question."
            return None
        self.said, session = self.page.asks(words)
        return session
