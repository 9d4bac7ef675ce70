"""Turn a chapter into a ten-minute lecture, using its scenes and quizzes in order.

    learnetcd class 3                       present it
    learnetcd class 3 --new votes.txt       write it to a file for editing

Scenes and quizzes that do not fit in the time are omitted.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from learnetcd.stepping.simulator.language.scene_file import CAPTION, Scene
from learnetcd.stepping.simulator.language.stage_lines import parse_caption
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter

MINUTES = 10

# How long each kind of part takes in class.
CARD_S = 20
COMMAND_S = 12
QUIZ_S = 75

QUIZZES = 3
"""The number of quizzes that get priority; the scenes share the remaining time."""

PREDICTIONS = {
    "at_a_follower": "forwarding",
    "guaranteed_failover": "unlucky-forever",
}
"""Quizzes that a scene answers. A reader sees the scene first, but a class predicts it."""

CLAIM = re.compile(r"\s*\{claim\}`[^`]+`")
"""Matches a chapter's markup for a checked claim."""
ASIDE = re.compile(r"\s*\([^()]{25,}\)")
"""Matches a long remark in parentheses."""
SENTENCE = re.compile(r"(?<=[.?!:])\s+(?=[A-Z\"`])")
"""Matches the gap between two sentences."""
READER_ONLY = re.compile(
    r"`learnetcd|`[^\w`]`|\b(press|type|pane|screen|terminal|notebook|this page|yourself|your own|"
    r"go on|go through|play with)\b",
    re.I,
)
"""Matches sentences that address a reader at a computer, and so do not suit a class."""

MIN_INTRODUCTION_LENGTH = 80
"""The minimum length, in characters, of the spoken introduction to a scene."""


class Block(NamedTuple):
    """A scene or a quiz, as lines of a lecture."""

    name: str
    seconds: int
    lines: list[str]
    is_quiz: bool = False
    conclusion: tuple[str, ...] = ()
    """The card with a scene's claim. It follows the scene's quizzes, because it may answer them."""


def generate_lecture_text(chapter: Chapter) -> str:
    """Return the text of the lecture file."""
    blocks = list(extract_blocks(chapter))
    selected = _select_blocks(blocks)
    sections: list[Sequence[str]] = [
        [f"title: {chapter.title}", f"minutes: {MINUTES}", "api: v3"],
        [f"card: {chapter.title}", f"- {chapter.summary}"],
    ]
    conclusion: Sequence[str] = ()
    for block in _with_predictions_first(blocks):
        if block not in selected:
            continue
        if not block.is_quiz:  # a new scene concludes the previous one
            sections.append(conclusion)
            conclusion = block.conclusion
        sections.append(block.lines)
    sections.append(conclusion)
    points = [f"- {statement.text}" for statement in chapter.statements]
    sections.append(["card: Summary", *points])
    return "\n\n".join("\n".join(lines) for lines in sections if lines) + "\n"


def _select_blocks(blocks: list[Block]) -> list[Block]:
    """Select the first quizzes, and then every block that still fits in the time."""
    quizzes = [block for block in blocks if block.is_quiz][:QUIZZES]
    selected = list(quizzes)
    remaining_s = MINUTES * 60 - 2 * CARD_S - QUIZ_S * len(quizzes)  # cards: title and summary
    for block in blocks:
        if block not in quizzes and block.seconds <= remaining_s:
            selected.append(block)
            remaining_s -= block.seconds
    return selected


def _with_predictions_first(blocks: list[Block]) -> list[Block]:
    """Move each of the `PREDICTIONS` in front of the scene that answers it."""
    ordered = list(blocks)
    for block in blocks:
        if block.is_quiz and block.name in PREDICTIONS:
            ordered.remove(block)
            names = [other.name for other in ordered]
            ordered.insert(names.index(PREDICTIONS[block.name]), block)
    return ordered


def extract_blocks(chapter: Chapter) -> Iterator[Block]:
    """The scenes and quizzes of the text, in their order."""
    heading = chapter.title
    introduction = ""
    for part in chapter.parts():
        match part:
            case lesson.Prose(text):
                headings = [line for line in text.split("\n") if line.startswith("#")]
                if headings:
                    heading = headings[-1].lstrip("# ")
                if speech := adapt_for_speech(text):
                    introduction = speech
            case lesson.ScenePart(name) if not chapter.scene(name).incident:
                scene = chapter.scene(name)
                chapter_prefix = f"{chapter.number} " if name in chapter.scene_names() else ""
                seconds = 2 * CARD_S + COMMAND_S * count_key_presses(scene)
                lines = scene_lines(heading, introduction, chapter_prefix + name, scene)
                conclusion = (f"card: {heading}", f"- {scene.claim}")
                yield Block(name, seconds, lines, conclusion=conclusion)
            case lesson.QuizPart(name):
                yield Block(name, QUIZ_S, [f"quiz: {chapter.number} {name}"], is_quiz=True)


def adapt_for_speech(text: str) -> str:
    """Adapt the end of a text for speaking: its last paragraph, or more if that is short."""
    text = CLAIM.sub("", text)
    text = ASIDE.sub("", text)
    text = lesson.format_for_terminal(text)
    speech = ""
    for paragraph in reversed(text.split("\n\n")):
        if not paragraph[:1].isalpha() and paragraph[:1] not in '"`':
            continue  # a heading, a list or a quotation
        sentences = SENTENCE.split(" ".join(paragraph.split()))
        if speech and sentences[-1].endswith(":"):
            sentences.pop()  # it introduces a list
        adapted = " ".join(sentence for sentence in sentences if not READER_ONLY.search(sentence))
        speech = f"{adapted} {speech}".strip()
        if len(speech) >= MIN_INTRODUCTION_LENGTH:
            break
    return re.sub(":$", ".", speech).replace("`", "")


def scene_lines(heading: str, introduction: str, name: str, scene: Scene) -> list[str]:
    """Return a scene's introduction, notes, commands and captions."""
    period = "" if heading.endswith("?") else "."
    lines = [f"# {heading}{period} {introduction}".rstrip(), f"scene: {name}"]
    for line in scene.body:
        if line.symbol == "#":
            lines.append(f"# {line.text}")
        elif line.symbol == CAPTION:
            caption = line.text.removeprefix("!").strip()  # "!" marks a scene's decisive beat
            lines.append(f"{CAPTION} {caption}".rstrip())
        elif line.command is not None:
            lines.append(line.text)
    return lines


def count_key_presses(scene: Scene) -> int:
    """Count one press for each caption, and one for each command that no caption covers."""
    presses = 0
    commands = 0
    for line in scene.body:
        if line.command is not None:
            commands += 1
        if line.symbol == CAPTION:
            if parse_caption(line.text).text:
                presses += 1
            else:
                presses += commands
            commands = 0
    return presses + commands
