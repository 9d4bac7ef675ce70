"""Prepare an SVG file for a slide, where it is an image within another image.

There, a browser stretches a drawing that has no `viewBox`, and applies its own dark theme although
the slide is light. The bytes are edited in place, so that everything else stays as it was written.
"""

import re
from xml.etree import ElementTree

ROOT_TAG = re.compile(rb"<!--.*?-->|(<(?:\w+:)?svg)(?=\s)", re.S)
"""The group is empty for a comment, which may mention the tag."""
LENGTH = re.compile(r"(\d*\.?\d+)(px|pt|pc|mm|cm|in|em|)")
PIXELS = {
    "": 1,
    "px": 1,
    "pt": 96 / 72,
    "pc": 16,
    "mm": 96 / 25.4,
    "cm": 96 / 2.54,
    "in": 96,
    "em": 16,
}

LIGHT_THEME = (
    (rb"\(\s*prefers-color-scheme\s*:\s*dark\s*\)", b"(max-width:0)"),  # never true
    (rb"\(\s*prefers-color-scheme\s*:\s*light\s*\)", b"(min-width:0)"),  # always true
    (rb"color-scheme\s*:\s*(light\s+dark|dark\s+light)", b"color-scheme:light"),  # for light-dark()
)


def for_embedding(svg: bytes) -> bytes:
    """Return a drawing that keeps its proportions and its light colors."""
    for pattern, replacement in LIGHT_THEME:
        svg = re.sub(pattern, replacement, svg)
    return _with_view_box(svg)


def _with_view_box(svg: bytes) -> bytes:
    root = ElementTree.fromstring(svg)
    width = _pixels(root.get("width", ""))
    height = _pixels(root.get("height", ""))
    end = next((tag.end() for tag in ROOT_TAG.finditer(svg) if tag[1]), None)
    if "viewBox" in root.attrib or not (width and height and end):
        return svg
    return svg[:end] + f' viewBox="0 0 {width:g} {height:g}"'.encode() + svg[end:]


def _pixels(length: str) -> float | None:
    match = LENGTH.fullmatch(length.strip())
    return float(match[1]) * PIXELS[match[2]] if match else None
