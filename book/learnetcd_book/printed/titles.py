"""Removes the title from a picture, since the book prints it as the figure's caption."""

import re
from xml.dom import minidom

from learnetcd_lessons.jupyter.plot_output import title_lines

PLOT_MARGIN = 7
PLOT_LINE_HEIGHT = 14
"""In points."""
LINE_HEIGHT = 22
"""In pixels."""
MAX_LINES = 3


def without_plot_title(svg: str, title: str) -> str:
    """Cut off the top of a plot, whose letters are only shapes."""
    return _cropped(_parse(svg), top=PLOT_MARGIN + PLOT_LINE_HEIGHT * len(title_lines(title)))


def without_title(svg: str, title: str) -> str:
    """Remove the lines that spell a title, and the room that they leave at the top or bottom."""
    root = _parse(svg)
    texts = root.getElementsByTagName("text")
    lines = _lines_of(title, root)
    if not lines:
        return svg
    is_first = lines[0] in (texts[0], texts[0].parentNode)
    is_last = lines[-1] in (texts[-1], texts[-1].parentNode)
    for line in lines:
        line.setAttribute("display", "none")
    room = LINE_HEIGHT * len(lines)
    return _cropped(root, top=room if is_first else 0, bottom=room if is_last else 0)


def _parse(svg: str) -> minidom.Element:
    return minidom.parseString(svg).getElementsByTagName("svg")[0]


def _lines_of(title: str, root: minidom.Element) -> list[minidom.Element]:
    """The neighboring elements that together spell a title. A line with chips is a group."""
    for parent in (root, *root.getElementsByTagName("g")):
        children = [one for one in parent.childNodes if isinstance(one, minidom.Element)]
        shown = [one for one in children if one.tagName in ("text", "g") and _letters(one)]
        for start in range(len(shown)):
            for end in range(start + 1, start + MAX_LINES + 1):
                if "".join(map(_letters, shown[start:end])) == "".join(title.split()):
                    return shown[start:end]
    return []


def _letters(node: minidom.Node) -> str:
    if isinstance(node, minidom.Text):
        return "".join(node.data.split())
    return "".join(map(_letters, node.childNodes))


def _cropped(root: minidom.Element, top: float = 0, bottom: float = 0) -> str:
    *_, width, height = map(float, root.getAttribute("viewBox").split())
    rest = height - top - bottom
    root.setAttribute("viewBox", f"0 {top:g} {width:g} {rest:g}")
    shown = root.getAttribute("height")  # it may have a unit
    root.setAttribute(
        "height", re.sub(r"[\d.]+", lambda old: f"{float(old[0]) * rest / height:g}", shown)
    )
    return root.toxml()
