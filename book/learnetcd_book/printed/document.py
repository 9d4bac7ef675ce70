"""The whole printed book: the title page, the contents, the chapters and the appendices."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from string import ascii_uppercase

from learnetcd import __version__
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.stage import Stage
from learnetcd.views.figures.stage.stage_still import thumbnail
from learnetcd_book.printed.chapter import IMPORT, image
from learnetcd_book.printed.markup import blocks, call, inline, string
from learnetcd_lessons.content import claims, lesson, unnumbered, v2_appendix
from learnetcd_lessons.content.chapter import Chapter, chapters
from learnetcd_lessons.content.glossary import GLOSSARY
from learnetcd_lessons.terminal.pages import played

COVER_SCENE = "one-write"

ABOUT = """\
Every figure in this book comes from a run of a simulated cluster, and the code that it shows
is the code that ran. The command below a figure plays the whole run, so that you can step through
it, rewind it and break it.

To do the exercises, install learnetcd and run `learnetcd lesson start raft`, which creates a folder
with a file for each of them. Run this book's commands in that folder, because some of them open its
files. Where an exercise asks for commands, write them in its file, or type them in the chapter that
`learnetcd lesson NUMBER` opens. You can answer the quizzes and the predictions on paper.
"""


def main_file(printed: Sequence[Chapter], paper: str) -> str:
    """Return the file that includes all others."""
    cover = image(thumbnail(Stage(played(load_scene(COVER_SCENE)))))
    edition = inline(f"Made with learnetcd {__version__}. Licensed under Apache-2.0.")
    return "".join(
        [
            IMPORT,
            f"#show: book.with(paper: {string(paper)})\n\n",
            call("front-matter", cover, blocks(ABOUT), edition),
            *(f'#include "{chapter.slug}.typ"\n\n' for chapter in printed),
            *_appendices(printed),
        ]
    )


def _appendices(printed: Sequence[Chapter]) -> Iterator[str]:
    """Yield the appendices. Only the complete book has the claims and the error messages."""
    letters = iter(ascii_uppercase)
    if v2_chapters := [chapter for chapter in printed if chapter.appendix_text()]:
        yield v2_api(next(letters), v2_chapters)
    yield _answers(next(letters), printed)
    if len(printed) == len(chapters()):
        yield common_claims(next(letters))
        yield error_messages(next(letters))
    yield _glossary(next(letters))


def _answers(letter: str, printed: Sequence[Chapter]) -> str:
    includes = "\n".join(f'#include "{chapter.slug}_answers.typ"' for chapter in printed)
    return call("appendix", letter, inline("Hints and answers")) + call("answers", includes)


def _glossary(letter: str) -> str:
    cells = []
    for term, definition in GLOSSARY.items():
        cells += [inline(term), inline(definition)]
    return call("appendix", letter, inline("Glossary")) + call("glossary", *cells)


def v2_api(letter: str, owners: Sequence[Chapter]) -> str:
    """Return the appendix on the v2 API, with the sections of these chapters."""
    sections = "".join(f'#include "{chapter.slug}_v2.typ"\n\n' for chapter in owners)
    opening = call("appendix", letter, inline(v2_appendix.TITLE))
    return opening + blocks(v2_appendix.INTRODUCTION) + sections


def common_claims(letter: str) -> str:
    """Return the appendix of claims, each with its transcript or the command for its run."""
    texts = []
    for part in claims.parts():
        match part:
            case lesson.Prose(text):
                texts.append(text)
            case lesson.ScenePart(name):
                texts.append(f"`learnetcd tui --scene {name}`")
            case lesson.TerminalPart(_, text):
                texts.append(f"```\n{text}\n```")
    heading, _, body = "\n\n".join(texts).partition("\n")
    return call("appendix", letter, inline(heading.removeprefix("# "))) + blocks(body)


def error_messages(letter: str) -> str:
    """Return the appendix of etcd's error messages."""
    page = unnumbered.ERRORS
    _, _, body = page.text().partition(f"# {page.title}\n")
    return call("appendix", letter, inline(page.title)) + blocks(body)
