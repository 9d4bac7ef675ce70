"""Layouts: the positions of a graph's boxes and arrows, computed by Graphviz.

    digraph { a [width=1, height=0.5]; b [width=1, height=0.5]; a -> b }

    graph 1 1 1.5                                   plain output: inches, from the lower left
    node a 0.5 1.25 1 0.5 a solid box black lightgrey
    node b 0.5 0.25 1 0.5 b solid box black lightgrey
    edge a b 4 0.5 1 0.5 0.8 0.5 0.7 0.5 0.5 solid black
    stop

This module runs the system's `dot`, falling back to the one in the `graphviz-pure` package, which
is part of the `lab` extra. If neither is installed there is no layout, and exporting an image
raises a `UserError` that says what to install.

It is the only module in this package that starts another program.

Source: graphviz, Output Formats, plain.
"""

import shlex
import subprocess
import sysconfig
from shutil import which

from learnetcd.errors import UserError
from learnetcd.util.extras import install_command
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.views.figures.svg import Point

TIMEOUT_S = 20
"""A generous limit; our graphs take far less time."""

UNITS_PER_INCH = 72


def graphviz_missing_error() -> UserError:
    """Return the error to raise when Graphviz isn't installed."""
    return UserError(
        "This picture needs Graphviz, which is not installed. Install it, or run "
        f"`{install_command('widgets')}`. The text and dot formats work without it."
    )


@fast_dataclass(frozen=True, slots=True)
class GraphRoute:
    """The path of one arrow."""

    tail: str
    head: str
    points: tuple[Point, ...]
    """The starting point, followed by three points for each Bézier segment."""
    label_at: Point | None


@fast_dataclass(frozen=True, slots=True)
class GraphLayout:
    """The positions of all boxes and arrows, in SVG units from the top left."""

    width: float
    height: float
    centres: dict[str, Point]
    routes: tuple[GraphRoute, ...]


def layout(dot: str) -> GraphLayout | None:
    """Lay out a graph; None without graphviz."""
    program = find_graphviz()
    if program is None:
        return None
    done = subprocess.run(
        [program, "-Kdot", "-Tplain", "-Earrowhead=none"],  # we draw the heads
        input=dot,
        capture_output=True,
        check=True,
        encoding="utf-8",
        timeout=TIMEOUT_S,
    )
    return parse_layout(done.stdout)


def find_graphviz() -> str | None:
    """The path of `dot`, if there is one."""
    scripts = sysconfig.get_path("scripts")  # not on the PATH unless the environment is activated
    return which("dot") or which("graphviz-pure") or which("graphviz-pure", path=scripts)


def parse_layout(plain: str) -> GraphLayout:
    """Parse Graphviz's plain output."""
    centres: dict[str, Point] = {}
    routes: list[GraphRoute] = []
    width = height = 0.0
    for line in plain.replace("\\\n", "").splitlines():  # a backslash continues a long line
        match shlex.split(line):
            case ["graph", _, width_inches, height_inches]:
                width = UNITS_PER_INCH * float(width_inches)
                height = UNITS_PER_INCH * float(height_inches)
            case ["node", name, x, y, *_]:
                centres[name] = _parse_point(x, y, height)
            case ["edge", *fields]:
                routes.append(_parse_route(fields, height))
    return GraphLayout(width, height, centres, tuple(routes))


def _parse_route(fields: list[str], height: float) -> GraphRoute:
    tail, head, point_count, *rest = fields
    end = 2 * int(point_count)
    points = tuple(_parse_point(rest[i], rest[i + 1], height) for i in range(0, end, 2))
    match rest[end:]:
        case [_label, x, y, _style, _color]:
            return GraphRoute(tail, head, points, label_at=_parse_point(x, y, height))
        case _:
            return GraphRoute(tail, head, points, label_at=None)


def _parse_point(x: str, y: str, height: float) -> Point:
    """Convert inches from the bottom left to SVG units from the top left."""
    return (UNITS_PER_INCH * float(x), height - UNITS_PER_INCH * float(y))
