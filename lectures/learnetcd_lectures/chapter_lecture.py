"""A chapter as a lecture of ten minutes: its scenes and its quizzes, in their order.

    learnetcd class 3                       give it
    learnetcd class 3 --new votes.txt       write it to a file, to change it

What no longer fits into the time is left out.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from learnetcd.simulator.language.scene_file import Scene
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter

MINUTES = 10
CARD_S, ACT_S, QUIZ_S = 20, 12, 75
"""How long each takes in front of a class, in seconds."""

QUIZZES = 3
"""So many questions come first; the scenes share the rest of the time."""

CLAIM = re.compile(r"\s*\{claim\}`[^`]+`")
ASIDE = re.compile(r"\s*\([^()]{25,}\)")
SENTENCE = re.compile(r"(?<=[.?!:])\s+(?=[A-Z\"`])")
FOR_READERS = re.compile(
    r"`learnetcd|`[^\w`]`|\b(press|type|pane|screen|terminal|notebook|this page|yourself|your own|"
    r"go on|go through|play with)\b",
    re.I,
)
"""A sentence with such words is for a reader in front of a screen, not for a class."""

SHORTEST = 80
"""Letters of what is said before a scene."""


class Block(NamedTuple):
    """A scene or a quiz, as lines of a lecture."""

    seconds: int
    lines: list[str]
    is_quiz: bool = False


def chapter_text(chapter: Chapter) -> str:
    """The file of the lecture."""
    title = chapter.title
    head = [f"title: {title}", f"minutes: {MINUTES}", "", f"card: {title}", f"- {chapter.summary}"]
    end = ["card: What you can defend now", *(f"- {one.text}" for one in chapter.statements)]
    blocks = [*blocks_of(chapter)]
    quizzes = [one for one in blocks if one.is_quiz][:QUIZZES]
    chosen, left = list(quizzes), MINUTES * 60 - 2 * CARD_S - QUIZ_S * len(quizzes)
    for block in blocks:
        if block not in quizzes and block.seconds <= left:
            chosen.append(block)
            left -= block.seconds
    body = [block.lines for block in blocks if block in chosen]
    return "\n\n".join("\n".join(lines) for lines in [head, *body, end]) + "\n"


def blocks_of(chapter: Chapter) -> Iterator[Block]:
    """The scenes and quizzes of the text, in their order."""
    heading, before = chapter.title, ""
    for part in chapter.parts():
        match part:
            case lesson.Prose(text):
                headings = [line for line in text.split("\n") if line.startswith("#")]
                heading = headings[-1].lstrip("# ") if headings else heading
                before = spoken(text) or before
            case lesson.Played(name):
                scene = chapter.scene(name)
                own = f"{chapter.number} " if name in chapter.scene_names() else ""
                seconds = 2 * CARD_S + ACT_S * len(scene.acts)
                yield Block(seconds, scene_lines(heading, before, own + name, scene))
            case lesson.Asked(name):
                yield Block(QUIZ_S, [f"quiz: {chapter.number} {name}"], is_quiz=True)
            case _:
                pass


def spoken(text: str) -> str:
    """The end of a text, as a lecturer can say it: a paragraph, or two short ones."""
    text, said = lesson.for_terminal(ASIDE.sub("", CLAIM.sub("", text))), ""
    for paragraph in reversed(text.split("\n\n")):
        if not paragraph[:1].isalpha() and paragraph[:1] not in '"`':
            continue  # a heading, a list or a quotation
        sentences = SENTENCE.split(" ".join(paragraph.split()))
        if said and sentences[-1].endswith(":"):
            sentences.pop()  # it leads to a list
        words = " ".join(one for one in sentences if not FOR_READERS.search(one))
        said = f"{words} {said}".strip()
        if len(said) >= SHORTEST:
            break
    return re.sub(":$", ".", said).replace("`", "")


def scene_lines(heading: str, before: str, name: str, scene: Scene) -> list[str]:
    """A scene with the words before it, its notes and acts, and then its claim on a card."""
    stop = "" if heading.endswith("?") else "."
    lines = [f"# {heading}{stop} {before}".rstrip(), f"scene: {name}"]
    for line in scene.body:
        if line.sign == "#":
            lines.append(f"# {line.text}")
        elif line.act is not None:
            lines.append(line.text)
    return [*lines, "", f"card: {heading}", f"- {scene.claim}"]
