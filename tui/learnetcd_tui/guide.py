"""The guide: a lesson's pages, shown next to the cluster. A page may open its own cluster.

    guide = Guide([GuidePage("When votes split", "All three ...", open_run=open_split)])
    Application(Controller(guide.page.open_run()), guide=guide)

A page may check the run after each action (`check_run`: has the goal been reached?) and may ask a
multiple-choice question (`check_answer`). The lessons supply the pages and the correct answers; the
TUI knows neither. A page's run is a session of the full edition, or a scene of the tiny one.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from learnetcd.stepping.session.session import Session
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.views.controller.keys import Key

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.runs.run import TinyRun

OPTION = re.compile(r"^  ([A-Z])  ", re.MULTILINE)
"""Matches the start of an answer option."""

NO_QUESTION = "This page has no question."


class TinyScene(NamedTuple):
    """A scene of the tiny edition. Playing it takes a second, so that waits until it is seen."""

    name: str
    play: Callable[[], TinyRun]


PageRun = Session | TinyScene

AnswerResult = tuple[str, PageRun | None]
"""The verdict on an answer, and the run that shows why, if there is one."""

NEXT_PAGE = Key(
    keys="pagedown,right_parenthesis",
    label=")",
    action="page_after",
    group="open",
    help="scroll down, then go to the next page",
)
PREVIOUS_PAGE = Key(
    keys="pageup,left_parenthesis",
    label="(",
    action="page_before",
    group="open",
    help="scroll up, then go to the previous page",
)
ANSWER = Key(
    keys="a",
    label="a",
    action="answer",
    group="open",
    help="answer this page's question",
    prompt="your answer: type its letter, or just Enter for A",
)
GUIDE_KEYS = {
    name: key for key in (NEXT_PAGE, PREVIOUS_PAGE, ANSWER) for name in key.keys.split(",")
}
"""The keys that a lesson adds, which its last line lists."""


@fast_dataclass(frozen=True, slots=True)
class GuidePage:
    """One page."""

    title: str
    text: str
    """Markdown, in which a line such as `  A  S1 leads` is an answer option."""
    open_run: Callable[[], PageRun] | None = None
    """Opens this page's cluster; if None, the previous cluster remains."""
    check_run: Callable[[Session], str] = lambda session: ""
    """Called after each action; returns a verdict on the run so far."""
    check_answer: Callable[[str], AnswerResult] | None = None
    """Returns the verdict on an answer."""
    command: str = ""
    """A `learnetcd` command that needs the whole terminal, and that → runs."""
    is_text_only: bool = False
    """Whether the text has left the last cluster behind, and gets the whole screen."""


@fast_dataclass(frozen=True, slots=True)
class Lesson:
    """A lesson that the TUI offers but hasn't opened yet."""

    number: str
    title: str
    summary: str
    """What a learner can do afterwards."""
    open: Callable[[], tuple[PageRun, Guide]]
    """Its first cluster and its pages."""
    part: str = ""
    """The heading under which the menu lists it."""


@fast_dataclass(frozen=True, slots=True)
class SearchResult:
    """A section of a lesson, a term of the glossary, or else the scene that has this name."""

    name: str
    text: str
    lesson: Lesson | None = None
    """Opens at the section."""
    term: str = ""


CourseSearch = Callable[[str], Sequence[SearchResult]]


class Guide:
    """A sequence of pages and the reader's position in it."""

    def __init__(
        self,
        pages: Sequence[GuidePage],
        position: int = 0,
        folds: Callable[[], Mapping[str, str]] = dict,
    ) -> None:
        self.pages = tuple(pages)
        self.position = position
        self.folds = folds
        """The methods that Code folds, each with a note."""
        self.verdict = ""
        """The verdict on the last answer, or on the run."""
        self.shows_run = not self.page.is_text_only
        """An answer's run, or a key for the cluster, also brings the picture to a page of text."""

    @property
    def page(self) -> GuidePage:
        """The open page."""
        return self.pages[self.position]

    @property
    def answer_keys(self) -> list[str]:
        """The letters that answer the page's question. After a prediction, they are keys again."""
        page = self.page
        if page.check_answer is None or (page.open_run and self.verdict):
            return []
        return OPTION.findall(page.text)

    def turn_page(self, by: int) -> PageRun | None:
        """Turn the page; returns the cluster that the new page opens, if any."""
        position = max(0, min(self.position + by, len(self.pages) - 1))
        if position == self.position:
            return None
        left = self.page
        self.position = position
        self.verdict = ""
        self.shows_run = not self.page.is_text_only
        opener = self.page.open_run
        if by < 0 and self.shows_run and (left.open_run or left.is_text_only):
            opener = self.latest_opener  # a later page may have replaced this one's cluster
        return opener() if opener else None

    @property
    def latest_opener(self) -> Callable[[], PageRun] | None:
        """Opens the cluster of the open page, or else of the nearest page before it."""
        pages = reversed(self.pages[: self.position + 1])
        return next((page.open_run for page in pages if page.open_run), None)

    def check_run(self, session: Session) -> None:
        """Check the run after an action."""
        if verdict := self.page.check_run(session):
            self.verdict = verdict

    def answer(self, text: str) -> PageRun | None:
        """Check an answer, and return the run that demonstrates it, if there is one."""
        if self.page.check_answer is None:
            self.verdict = NO_QUESTION
            return None
        self.verdict, run = self.page.check_answer(text)
        self.shows_run |= run is not None
        return run
