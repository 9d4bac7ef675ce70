"""Graphs: boxes and arrows, laid out by Graphviz and drawn by learnetcd.

    Graph("Roles", "...",
          boxes=(GraphBox("follower", ("follower",)), GraphBox("leader", ("leader",))),
          arrows=(GraphArrow("leader", "follower", "a higher term"),))

Graphviz only receives the sizes of the boxes and returns their positions (`layout`). We do the
drawing ourselves so that graphs match the other figures in both light and dark mode. Without
Graphviz there is no image, but the text form and the DOT source are still available.
"""

from collections.abc import Iterable
from textwrap import wrap

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.canvas.layout import UNITS_PER_INCH, GraphLayout, GraphRoute, layout
from learnetcd.views.figures.svg import (
    Markup,
    Point,
    arrowhead,
    draw_backed_text,
    draw_text,
    opaque_box,
    outlined,
    picture,
    points_text,
    width_of,
)

LABEL_FONT_SIZE = 13
"""The font size of arrow labels."""

LINE_HEIGHT = 19

LABEL_COLUMNS = 22
"""Arrow labels are wrapped at this many characters."""

TITLE_HEIGHT = 44
"""The height reserved for the title."""


@fast_dataclass(frozen=True, slots=True)
class GraphBox:
    """A node in the graph."""

    name: str
    """The name that arrows use."""
    lines: tuple[str, ...]
    """The lines of text in the box, starting with its heading."""
    text: str = ""
    """Text that replaces the lines after the heading in the text form."""
    color: str = "ink"
    strong: bool = False
    """Whether to highlight the box with a thick border."""


@fast_dataclass(frozen=True, slots=True)
class GraphArrow:
    """A directed edge between two boxes."""

    tail: str
    head: str
    label: str = ""
    dashed: bool = False


@fast_dataclass(frozen=True, slots=True)
class Graph:
    """Boxes and arrows."""

    title: str
    description: str
    boxes: tuple[GraphBox, ...]
    arrows: tuple[GraphArrow, ...]

    def figure(self) -> Figure:
        """Draw the graph; without Graphviz, the figure has no image."""
        dot = "\n".join(generate_dot(self)) + "\n"
        placed = layout(dot)
        svg = draw_graph(self, placed) if placed else ""
        return Figure(svg=svg, text="\n".join(format_as_text(self)) + "\n", dot=dot)


def wrap_text(text: str, columns: int = 26) -> tuple[str, ...]:
    """Wrap a sentence into short lines."""
    return tuple(wrap(text, columns))


# --- the input of graphviz ------------------------------------------------------------------------


def generate_dot(graph: Graph) -> Iterable[str]:
    """Yield the graph in DOT, which measures sizes in inches."""
    yield "digraph {"
    yield f"  label={dot_quote(graph.title)}; labelloc=t; nodesep=0.35; ranksep=0.45;"
    yield "  node [shape=box, style=rounded, fixedsize=true, fontname=Courier, fontsize=15];"
    yield f"  edge [fontname=Courier, fontsize={LABEL_FONT_SIZE + 2}];"
    for box in graph.boxes:
        width, height = box_size(box)
        inches = f"width={width / UNITS_PER_INCH:.2f}, height={height / UNITS_PER_INCH:.2f}"
        yield f"  {dot_quote(box.name)} [{inches}, label={dot_quote(*box.lines)}];"
    for arrow in graph.arrows:
        style = ", style=dashed" if arrow.dashed else ""
        ends = f"{dot_quote(arrow.tail)} -> {dot_quote(arrow.head)}"
        yield f"  {ends} [label={dot_quote(*wrap_text(arrow.label, LABEL_COLUMNS))}{style}];"
    yield "}"


def dot_quote(*lines: str) -> str:
    """Quote lines of text as a DOT string."""
    inner = "\\n".join(text.replace("\\", "\\\\").replace('"', '\\"') for text in lines)
    return f'"{inner}"'


def box_size(box: GraphBox) -> tuple[float, float]:
    """Return the size that a box needs for its text."""
    return (max(map(width_of, box.lines)) + 28, LINE_HEIGHT * len(box.lines) + 16)


# --- the picture ----------------------------------------------------------------------------------


def draw_graph(graph: Graph, placed: GraphLayout) -> str:
    """Draw each box and arrow at the position that Graphviz computed."""
    width = max(placed.width + 32, width_of(graph.title) + 32)
    left = (width - placed.width) / 2
    routes = list(placed.routes)
    arrows = [_draw_arrow(arrow, _pop_route(routes, arrow), left) for arrow in graph.arrows]
    boxes = [_draw_box(box, _translate(placed.centres[box.name], left)) for box in graph.boxes]
    return picture(
        width,
        placed.height + TITLE_HEIGHT + 20,
        graph.title,
        graph.description,
        draw_text(width / 2, 22, graph.title, at="middle"),
        *arrows,
        *boxes,
    )


def _translate(point: Point, left: float) -> Point:
    x, y = point
    return (x + left, y + TITLE_HEIGHT)


def _pop_route(routes: list[GraphRoute], arrow: GraphArrow) -> GraphRoute:
    """Remove and return an arrow's route, so that parallel arrows get different routes."""
    ends = (arrow.tail, arrow.head)
    route = next(route for route in routes if (route.tail, route.head) == ends)
    routes.remove(route)
    return route


def _draw_box(box: GraphBox, center: Point) -> Markup:
    x, y = center
    width, height = box_size(box)
    bounds = {"x": x - width / 2, "y": y - height / 2, "width": width, "height": height, "rx": 9}
    top = y - LINE_HEIGHT * (len(box.lines) - 1) / 2
    edge = 3 if box.strong else 1.4
    parts = [opaque_box(box.color, edge, **bounds)]
    for row, text in enumerate(box.lines):
        color = box.color if row == 0 else "ink"
        parts.append(draw_text(x, top + LINE_HEIGHT * row, text, color, at="middle"))
    return Markup("".join(parts))


def _draw_arrow(arrow: GraphArrow, route: GraphRoute, left: float) -> Markup:
    """Draw a curved arrow and its label."""
    points = [_translate(point, left) for point in route.points]
    start, *rest = points
    path = f"M{points_text(start)}C{points_text(*rest)}"
    dash = "5 4" if arrow.dashed else None
    color = "dim" if arrow.dashed else "ink"
    curve = outlined("path", color, d=path, stroke_width=1.4, stroke_dasharray=dash)
    tip = points[-1]
    # A control point that coincides with the tip gives the arrowhead no direction.
    control_point = points[-3] if points[-2] == tip else points[-2]
    _, head = arrowhead(control_point, tip, color)
    return Markup(curve + head + _draw_arrow_label(arrow, route, left))


def _draw_arrow_label(arrow: GraphArrow, route: GraphRoute, left: float) -> Markup:
    if not arrow.label or route.label_at is None:
        return Markup()
    x, y = _translate(route.label_at, left)
    lines = wrap_text(arrow.label, LABEL_COLUMNS)
    pitch = LABEL_FONT_SIZE + 2
    top = y - pitch * (len(lines) - 1) / 2
    labels = (
        draw_backed_text(x, top + pitch * row, text, "ink", "middle", LABEL_FONT_SIZE)
        for row, text in enumerate(lines)
    )
    return Markup("".join(labels))


# --- the words ------------------------------------------------------------------------------------


def format_as_text(graph: Graph) -> Iterable[str]:
    """Yield each box, followed by its outgoing arrows."""
    yield graph.title
    names = {box.name: box.lines[0] for box in graph.boxes}
    for box in graph.boxes:
        text = box.text or " ".join(box.lines[1:])
        if text:
            yield f"  {box.lines[0]}: {text}"
        else:
            yield f"  {box.lines[0]}"
        for arrow in graph.arrows:
            if arrow.tail == box.name:
                text = f": {arrow.label}" if arrow.label else ""
                yield f"    → {names[arrow.head]}{text}"
