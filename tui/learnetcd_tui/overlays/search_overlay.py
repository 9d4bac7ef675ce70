"""A list that also searches the course, as `learnetcd lesson search` does.

    › quorum loss▏    4 Losing the quorum         Without a majority, ...
                      glossary: quorum            A majority of the voting members ...

The lessons supply the search, and build their index when the first word is typed.
"""

from __future__ import annotations

from collections.abc import Callable

from learnetcd.controller.lists import Row
from learnetcd.search import normalize
from learnetcd_tui.canvas import Line, wrap
from learnetcd_tui.guide import CourseSearch, Lesson, SearchResult
from learnetcd_tui.overlays.list_overlay import ListOverlay
from learnetcd_tui.overlays.overlay import Overlay
from learnetcd_tui.overlays.text_overlay import TextOverlay

MIN_QUERY_LENGTH = 2
MIN_HEIGHT = 18
NAME_WIDTH = 34
DEFINITION_WIDTH = 70


class SearchOverlay(ListOverlay):
    """A list, followed or preceded by the sections, scenes and terms that match the typed text."""

    def __init__(
        self,
        listed: ListOverlay,
        search: CourseSearch,
        open_scene: Callable[[str], Overlay | None],
        open_lesson: Callable[[Lesson], None],
        *,
        is_list_first: bool = True,
    ) -> None:
        """Extend a list. A row whose name begins with the typed text always comes first."""
        super().__init__(listed.title, listed.rows, self.open, more_rows=listed.more_rows)
        self.open_row = listed.handle_selection
        self.open_scene = open_scene
        self.open_lesson = open_lesson
        self.search = search
        self.is_list_first = is_list_first
        self.query = ""
        self.results: dict[str, SearchResult] = {}
        """The results for `query`, by their names."""

    def matching_rows(self) -> list[Row]:
        """Return the list's own matches and the course's, without duplicates."""
        self._refresh_results()
        own = super().matching_rows()
        prefix = normalize(self.typed)
        first = [row for row in own if self.is_list_first or normalize(row.name).startswith(prefix)]
        results = [Row(result.name, "", result.text) for result in self.results.values()]
        rows: dict[str, Row] = {}
        for row in (*first, *results, *own):
            rows.setdefault(row.name, row)
        return list(rows.values())

    def _refresh_results(self) -> None:
        """Search the course, unless the cached results are those for the typed text."""
        if self.query == self.typed:
            return
        self.query = self.typed
        self.results = {}
        if len(self.query.strip()) >= MIN_QUERY_LENGTH:
            self.results = {result.name: result for result in self.search(self.query)}

    def full_height(self, width: int) -> int:
        """Reserve room for some results, even in a short list."""
        height = super().full_height(width)
        return max(height, MIN_HEIGHT) if self.typed else height

    def name_width(self, width: int) -> int:
        """Keep the column steady while the results change."""
        return min(NAME_WIDTH, width // 2) if self.typed else super().name_width(width)

    def count(self, matches: int) -> str:
        """Return the number of results, since the list alone is not what was searched."""
        return f"{matches} found" if self.typed else super().count(matches)

    def placeholder(self) -> str:
        """Return the text of the empty search field."""
        return " type words or an etcd error to search the course"

    def open(self, name: str) -> Overlay | None:
        """Open a row of the list, a section or a scene, or show a term's definition."""
        if any(row.name == name for row in (*self.rows, *self.more_rows)):
            return self.open_row(name)
        result = self.results[name]
        if result.lesson is not None:
            self.open_lesson(result.lesson)
            return None
        if not result.term:
            return self.open_scene(name)
        return TextOverlay(
            result.term,
            lambda width: [Line(line) for line in wrap(result.text, min(width, DEFINITION_WIDTH))],
        )
