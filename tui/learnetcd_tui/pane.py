"""The pane widget, which caches its lines and redraws only those that have changed.

    pane.show(picture)   -> draw(picture, width, height) -> compare -> refresh the changed rows

A single widget that manages its own lines is five times as fast as one widget per word. It handles
a click by looking up the target at that column of the line.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from itertools import groupby

from rich.segment import Segment
from textual import events
from textual.geometry import Region, Size
from textual.message import Message
from textual.reactive import reactive
from textual.strip import Strip
from textual.widget import Widget

from learnetcd.fast_dataclass import fast_dataclass
from learnetcd_tui.canvas import Line, Target, fill
from learnetcd_tui.layout import PaneLayout, Rect
from learnetcd_tui.picture import Picture
from learnetcd_tui.theme import ASCII, style_of

Draw = Callable[[Picture, int, int], list[Line]]


@fast_dataclass(frozen=True, slots=True)
class PaneSpec:
    """A pane's definition: its name, title, jump letter and drawing function."""

    name: str
    title: str
    """Empty for panes without a title line."""
    letter: str
    draw: Draw
    short: str = ""
    """A shorter title for jump mode, where every pane's letter should be visible."""


class Pane(Widget):
    """A widget that shows the pane `content`. `contents` has all panes, for the titles of tabs."""

    virtual_size = reactive(Size(0, 0), repaint=False)
    """The widget never scrolls itself; a repaint here would lay out and draw every pane twice."""

    @dataclass
    class Clicked(Message):
        """The user clicked on something."""

        pane: Pane
        target: Target | None

    @dataclass
    class Scrolled(Message):
        """The user scrolled with the mouse wheel; positive `lines` are down."""

        pane: Pane
        lines: int

    def __init__(self, content: PaneSpec, contents: dict[str, PaneSpec]) -> None:
        super().__init__(id=content.name)
        self.content = content
        self.contents = contents
        self.rect = Rect(0, 0, 0, 0)
        self.lines: list[Line] = []
        self.light = False
        self.ascii = False

    def move(self, rect: Rect | None) -> None:
        """Move the pane to `rect`, or hide it if `rect` is None."""
        self.display = rect is not None
        if rect is not None and rect != self.rect:
            self.rect = rect
            self.styles.offset = (rect.x, rect.y)
            self.styles.width = rect.width
            self.styles.height = rect.height
            self.lines = []

    def show(self, picture: Picture, layout: PaneLayout, light: bool) -> None:
        """Draw the pane, and refresh the rows that have changed."""
        lines = self.draw_lines(picture, layout)
        if light != self.light or len(lines) != len(self.lines):
            self.light = light
            self.lines = lines
            self.refresh()
            return
        changed = [y for y, line in enumerate(lines) if line != self.lines[y]]
        self.lines = lines
        if changed:
            self.refresh(*(Region(0, y, self.rect.width, 1) for y in changed))

    def draw_lines(self, picture: Picture, layout: PaneLayout) -> list[Line]:
        """Return the pane's border, title and content, as lines of exactly its width."""
        width, height = self.rect.width, self.rect.height
        border = Line("│", "rule") if self.rect.x and self.content.title else Line()
        inner = width - border.width
        head = []
        if self.content.title:
            head = [title_line(self.content, self.contents, picture, layout, inner)]
        body = self.content.draw(picture, inner, height - len(head))
        rows = fill([*head, *body], height)
        return [Line().append(border).append(row).fit(width) for row in rows]

    def render_line(self, y: int) -> Strip:
        """Render one row for Textual."""
        if y >= len(self.lines):
            return Strip.blank(self.rect.width, style_of("", self.light))
        segments = []
        for style, spans in groupby(self.lines[y].spans, key=lambda span: span.style):
            text = "".join(span.text for span in spans)
            if self.ascii:
                text = text.translate(ASCII)
            segments.append(Segment(text, style_of(style, self.light)))
        return Strip(segments, self.lines[y].width)

    def on_click(self, event: events.Click) -> None:
        """Notify the application of the clicked target."""
        target = self.lines[event.y].target_at(event.x) if event.y < len(self.lines) else None
        self.post_message(self.Clicked(self, target))

    def on_mouse_scroll_down(self) -> None:
        """Scroll down."""
        self.post_message(self.Scrolled(self, 1))

    def on_mouse_scroll_up(self) -> None:
        """Scroll up."""
        self.post_message(self.Scrolled(self, -1))


def title_line(
    content: PaneSpec,
    contents: dict[str, PaneSpec],
    picture: Picture,
    layout: PaneLayout,
    width: int,
) -> Line:
    """Draw a title such as `── NEXT ──────`, with a tab for each pane in the same position.

    If the names don't all fit, the last ones are omitted, but this pane's name is always shown.
    """
    if picture.jumping:
        contents = {
            name: replace(spec, title=spec.short or spec.title) for name, spec in contents.items()
        }
    line = Line("─", "rule")
    room = width - line.width - len(contents[content.name].title) - 1
    for name in tab_names(content.name, contents, layout):
        length = len(contents[name].title) + 1
        if name == content.name:
            add_title(line, contents[name], is_visible=True, picture=picture)
        elif length <= room:
            add_title(line, contents[name], is_visible=False, picture=picture)
            room -= length
    return line.add(" ").add("─" * (width - line.width - 1), "rule")


def tab_names(name: str, contents: dict[str, PaneSpec], layout: PaneLayout) -> tuple[str, ...]:
    """Return the tabs in a pane's title; two side-by-side panes split their tabs between them."""
    first_group = layout.groups[0]
    is_narrow_layout = "next" in first_group
    if not is_narrow_layout or name not in ("story", *first_group):
        return next((group for group in layout.groups if name in group), (name,))
    others = first_group[1:]  # the first tab holds two panes, story and next
    if name not in ("story", "next"):
        return ("story", *others)
    room = layout.rects["story"].width - len(" story ─")
    fitting = 0
    while fitting < len(others) and room > len(contents[others[fitting]].title):
        room -= 1 + len(contents[others[fitting]].title)
        fitting += 1
    return ("story", *others[:fitting]) if name == "story" else ("next", *others[fitting:])


def add_title(line: Line, content: PaneSpec, is_visible: bool, picture: Picture) -> None:
    """Add a name, in capitals if the pane is visible; jump mode capitalizes only its letter."""
    target = Target("tab", name=content.name)
    has_focus = is_visible and picture.focus == content.name
    if picture.jumping:
        text = content.title.replace(content.letter, content.letter.upper(), 1)
        style = "key"
    elif is_visible:
        text = content.title.upper()
        style = "focus" if has_focus else "title"
    else:
        text = content.title
        style = "dim"
    pointer = "▸" if has_focus else " "
    line.add(pointer + text, style, target)
