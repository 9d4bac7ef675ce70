"""Find the image that a card asks for.

figure: disk.png A disk with eight sectors      a file, and its description
figure: 23 first sync                           a chapter, and words from a caption
code: retry.py                                  a file
code: learnetcd.tiny.raft:Raft.count_vote       learnetcd's own code
"""

import re
from pathlib import Path

from rich.syntax import Syntax

from learnetcd.errors import UserError, did_you_mean
from learnetcd.util.text import read_text
from learnetcd_lectures.figures.chapter_figures import chapter_figures, find_figure
from learnetcd_lectures.figures.image import Image, read_image
from learnetcd_lectures.figures.listing import draw_listing
from learnetcd_lectures.figures.paths import DIRECTION_MARKS, QUOTES, find_file
from learnetcd_lectures.parts import FigureSource
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.lesson import source_text

PICTURE_NAME = r".+?\.(?:png|jpe?g|svg)"
PICTURE_FILE = re.compile(
    rf"([{QUOTES}]{PICTURE_NAME}[{QUOTES}]|{PICTURE_NAME}[{QUOTES}{DIRECTION_MARKS}]?)"
    r"(?:[:,]?\s+(.*))?",
    re.I,
)
"""The groups are a path, which may contain spaces, and a description."""
CHAPTER_FIGURE = re.compile(r"([0-9]{1,3})(?:\s+(.*))?")
SYMBOL = re.compile(r"learnetcd[\w.]*:[\w.]+")


class UnknownFigureError(UserError):
    """One of our figures or symbols cannot be shown. It may have been in an earlier version."""


def load_image(source: FigureSource, folder: Path) -> Image:
    """Return a card's picture or listing. Paths start at the lecture's folder."""
    try:
        if source.is_code:
            return _load_listing(source, folder)
        return load_picture(source.name, folder)
    except OSError as error:
        path = Path(error.filename or source.name)
        advice = _suggest_file(path) or "Give its path from the lecture's folder."
        raise UserError(f"{path} cannot be read: {error.strerror}. {advice}") from None


def _suggest_file(path: Path) -> str:
    try:
        names = [other.name for other in path.parent.iterdir()]
    except OSError:
        return ""
    return "" if path.name in names else did_you_mean(path.name, names)


def load_picture(name: str, folder: Path) -> Image:
    """Return the picture that follows `figure:`."""
    if match := PICTURE_FILE.fullmatch(name):
        path, description = match.groups(default="")
        return read_image(find_file(path, folder), description)
    if match := CHAPTER_FIGURE.fullmatch(name):
        number, words = match.groups(default="")
        return _load_chapter_figure(int(number), words)
    raise UserError(
        f"expected a PNG, JPEG or SVG file, but found {name!r}. For a figure from the course, "
        "give its chapter and words from its caption, as in `figure: 3 roles`."
    )


def _load_chapter_figure(number: int, words: str) -> Image:
    figures = chapter_figures(chapter_by_number(number)).values()
    if found := find_figure(figures, words):
        return found.image
    lines = [f"no figure of chapter {number} matches {words!r}, so the card shows none."]
    if figures:
        lines.append("Choose from:")
        lines += [f"  figure: {number} {figure.caption}" for figure in figures]
    raise UnknownFigureError("\n".join(lines))


def _load_listing(source: FigureSource, folder: Path) -> Image:
    if not source.name:
        return draw_listing(source.code, source.language)
    if SYMBOL.fullmatch(source.name):
        try:
            return draw_listing(source_text(source.name), "python")
        except UserError as error:  # the symbol may have moved, or grown
            raise UnknownFigureError(f"{error} For now, the card shows no code.") from None
    path = find_file(source.name, folder)
    return draw_listing(read_text(path, "listing"), Syntax.guess_lexer(path.name))
