"""The lists of scenes and lessons, which also search the course as `learnetcd lesson search` does.

    › quorum loss     4 Losing the quorum         Without a majority, ...
                      glossary: quorum            A majority of the voting members ...

The lessons supply the search, and build their index when the first word is typed.
"""

from collections.abc import Sequence

from learnetcd.stepping.simulator.language.library import INCIDENTS, load_scene
from learnetcd.stepping.simulator.language.scene_index import USES
from learnetcd.util.search import normalize, search
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.lists import scene_rows
from learnetcd.views.controller.menu.item import ListRow
from learnetcd.views.controller.start_here import START_HERE
from learnetcd_tui.dialogs.list_dialog import ListDialog
from learnetcd_tui.guide import CourseSearch, SearchResult
from learnetcd_tui.terminal_app import TerminalApp

MIN_QUERY_LENGTH = 2
RESULT_NAME_WIDTH = 34

START_ROWS = START_HERE | {
    "uses": "What etcd is for: service discovery, locks, queues.",
    "v3-watch-compacted": "A watch asks for history that has been compacted.",
    "lessons": "Chapters with questions and exercises, next to a cluster.",
    "own cluster": "Three members that do nothing until you press a key.",
    "tour": "An election, a write and a crash, in two minutes.",
    "on call": "Repair a broken cluster at the prompt.",
    "other size": "A new cluster of 1 to 7 members.",
    "your logs": "Type a table of logs. Is it possible? Who can win?",
}


class CourseDialog(ListDialog):
    """A list, with the sections, scenes and terms of the course that match the typed text."""

    def __init__(
        self,
        title: str,
        rows: Sequence[ListRow],
        search_course: CourseSearch,
        unlisted_rows: Sequence[ListRow] = (),
    ) -> None:
        """Only a search finds the `unlisted_rows`."""
        super().__init__(title, rows)
        self.field.placeholder = "type words or an etcd error to search the course"
        self.search_course = search_course
        listed = {row.name for row in rows}
        self.all_rows = [*rows, *(row for row in unlisted_rows if row.name not in listed)]
        self.is_about_everything = bool(unlisted_rows)
        self.results: dict[str, SearchResult] = {}
        """What the course has found, other than the rows of the list."""

    def find(self, typed: str) -> Sequence[ListRow]:
        """Return the list's own matches and the course's, without duplicates."""
        if not typed:
            return self.rows
        self.frame.styles.height = "100%"  # room for the results, however short the list is
        found = self._search(typed) if len(typed) >= MIN_QUERY_LENGTH else ()
        names = {row.name for row in self.all_rows}
        self.results = {result.name: result for result in found if result.name not in names}
        own = search(typed, self.all_rows, lambda row: f"{row.text} {row.group}")
        first = own
        if self.is_about_everything:  # a section explains more than a scene that has the word
            first = [row for row in own if normalize(row.name).startswith(normalize(typed))]
            first += [row for row in own if row.name in USES and typed.lower() in row.keywords]
        rows: dict[str, ListRow] = {}
        for row in (*first, *(ListRow(result.name, "", result.text) for result in found), *own):
            rows.setdefault(row.name, row)
        return list(rows.values())

    def _search(self, typed: str) -> Sequence[SearchResult]:
        """The first search builds the index. If the user cancels that, search only the list."""
        assert isinstance(self.app, TerminalApp)
        found: Sequence[SearchResult] = ()
        with self.app.working():
            found = self.search_course(typed)
        if self.app.long_work.was_cancelled:
            self.search_course = lambda query: ()
        return found

    def name_width(self) -> int:
        """Keep the column steady while the results change."""
        return RESULT_NAME_WIDTH if self.typed else super().name_width()


def start_dialog(controller: Controller, search_course: CourseSearch) -> CourseDialog:
    """List the ways to begin. A search also finds all other scenes, and the incidents."""
    scenes = scene_rows(controller)
    keywords = {row.name: row.keywords for row in scenes}
    rows = [
        ListRow(name, "", text, keywords=keywords.get(name, ()))
        for name, text in START_ROWS.items()
    ]
    incidents = [
        ListRow(name, "", load_scene(name).summary, keywords=("incident",)) for name in INCIDENTS
    ]
    return CourseDialog("Scenes and lessons", rows, search_course, [*scenes, *incidents])


def uses_dialog(controller: Controller) -> ListDialog:
    """List the scenes that show what etcd is used for."""
    claims = {row.name: row.text for row in scene_rows(controller)}
    return ListDialog("Uses of etcd", [ListRow(name, "", claims[name]) for name in USES])
