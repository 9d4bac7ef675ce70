"""Divide a chapter into blocks, which a lecture takes or leaves as a whole.

A block teaches, asks, and then shows: it has a card from the paragraphs that lead up to it, then
a scene, whose outcome a quiz may ask for. A figure or a listing is on the card itself.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Literal

from learnetcd.stepping.simulator.language.scene_file import CAPTION, Scene
from learnetcd.stepping.simulator.language.stage_lines import parse_caption
from learnetcd_lectures.draft import excerpts
from learnetcd_lectures.figures.chapter_figures import chapter_figures
from learnetcd_lectures.lecture_lines import PREDICT_SUFFIX
from learnetcd_lessons.checks.exercise import Wrong
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter

# How long each kind of part takes in class.
CARD_S = 22
FIGURE_S = 26
STEP_S = 15
QUIZ_S = 50

MAX_LISTING_LINES = 15
TABLE_COLUMNS = 90

PREDICTIONS = {
    "at_a_follower": "forwarding",
    "guaranteed_failover": "unlucky-forever",
}
"""Quizzes that a scene answers. A reader sees the scene first, but a class predicts it."""

PARAGRAPH = re.compile(r"^```.*?^```$|\S.*?(?=\n\n|\Z)", re.M | re.S)
"""Matches a listing, which may contain empty lines, or any other paragraph."""
LISTING = re.compile(r"```(python|text)?\n")
"""Matches the start of code or of its output. Commands are for readers at a computer."""
SIDE_TOPIC = re.compile(
    r"Optional|Your |The code|What etcd adds|In etcd's source|.*\breal (?:etcd|process|one)"
)
"""Matches the heading of a section that the chapter's argument does not need."""

Kind = Literal["text", "diagram", "plot", "listing", "table", "quiz", "scene"]


@dataclass(eq=False)
class Block:
    """Some lines of a lecture."""

    heading: str
    kind: Kind
    paragraphs: Sequence[str]
    """The text that leads up to it."""
    lines: list[str] = field(default_factory=list)
    seconds: int = 0
    figure: str = ""
    scene: str = ""
    quiz: str = ""

    @property
    def is_side_topic(self) -> bool:
        """Whether the chapter's argument does not need it."""
        return SIDE_TOPIC.match(self.heading) is not None

    def add(self, lines: Sequence[str], seconds: int) -> None:
        """Append a part."""
        self.lines += ["", *lines]
        self.seconds += seconds

    def add_card(self, text: excerpts.CardText, figure: str = "") -> None:
        """Append a card, and a note with what the card leaves out."""
        title = f"card: {excerpts.capitalized(self.heading.removeprefix('Optional: '))}"
        points = [f"- {point}" for point in text.points]
        if figure:
            self.add([title, *points, figure], FIGURE_S)
        elif points:
            self.add([title, *points], CARD_S)
        self.add_note(text.paragraphs)

    def add_note(self, paragraphs: Sequence[str]) -> None:
        """Append what to say while the class sees the last part."""
        speech = excerpts.adapt_for_speech(paragraphs, already_said=" ".join(self.lines))
        if speech and self.lines:
            self.lines.append(f"# {speech}")


def extract_blocks(chapter: Chapter) -> Iterator[Block]:
    """The blocks of the text before the summary, in their order."""
    section = _Section(chapter, "Introduction")
    for item in _items(chapter):
        if isinstance(item, str) and item.startswith("## "):
            yield from section.finish()
            if item == "## Summary":
                return
            section = _Section(chapter, excerpts.plain_text(item.removeprefix("## ")))
        else:
            section.add(item)
    yield from section.finish()


def statement_blocks(chapter: Chapter) -> Iterator[Block]:
    """The scenes on which the summary rests, each after a card with its statement."""
    for statement in chapter.statements:
        section = _Section(chapter, chapter.scene(statement.scene).title or chapter.title)
        section.add(statement.text)
        section.add(lesson.ScenePart(statement.scene))
        yield from section.finish()


def _items(chapter: Chapter) -> Iterator[str | lesson.Part]:
    """The chapter's parts, with prose as single paragraphs. Folded prose holds solutions."""
    parts = list(chapter.parts())
    for quiz_name, scene_name in PREDICTIONS.items():
        quiz = lesson.QuizPart(quiz_name)
        scene = lesson.ScenePart(scene_name)
        if quiz in parts and scene in parts:
            parts.remove(quiz)
            parts.insert(parts.index(scene), quiz)
    for part in parts:
        if not isinstance(part, lesson.Prose):
            yield part
        elif not part.fold:
            yield from PARAGRAPH.findall(part.text)


class _Section:
    """Collects the blocks below one heading."""

    def __init__(self, chapter: Chapter, heading: str) -> None:
        self._chapter = chapter
        self._heading = heading
        self._blocks: list[Block] = []
        self._paragraphs: list[str] = []
        """Those that belong to no block yet."""
        self._previous: Literal["words", "picture", "omitted"] = "words"
        """What the last item was. A paragraph after any other than words comments on it."""
        self._last_paragraph = ""
        """The previous item as the chapter has it, if it was a paragraph."""
        self._shown: Block | None = None
        """The block with the latest picture."""

    def add(self, item: str | lesson.Part) -> None:
        match item:
            case str() if LISTING.match(item) and item.count("\n") <= MAX_LISTING_LINES:
                self._add_aside("listing", f"code:\n{item}")
            case str() if item.startswith("|") and (table := _table_listing(item)):
                self._add_aside("table", table)
            case str() if not item.startswith(("```", "|")):
                self._add_paragraph(item)
            case lesson.Cell() if line := _figure_line(self._chapter, item):
                example = self._example()
                self._remove_code_from_introduction()
                if item.imports("matplotlib"):
                    self._add_aside("plot", line)
                else:
                    self._begin("diagram", line, example)
            case lesson.QuizPart(name):
                block = self._begin("quiz")
                block.add([f"quiz: {self._chapter.number} {name}"], QUIZ_S)
                block.quiz = name
                self._previous = "words"
            case lesson.ScenePart(name) if not self._chapter.scene(name).incident:
                self._add_scene(name)
            case _:
                self._omit()
        self._last_paragraph = item if isinstance(item, str) else ""

    def finish(self) -> list[Block]:
        self._begin("text")
        return [block for block in self._blocks if block.lines]

    def _begin(self, kind: Kind, figure: str = "", example: str = "") -> Block:
        """Start a block with the cards for the waiting paragraphs, and then any `example`."""
        if kind in ("quiz", "scene") and any(map(excerpts.is_rule, self._paragraphs)):
            self._begin("text")  # a lecture may have time for the rule, but not for its scene
        block = Block(self._heading, kind, self._paragraphs, figure=figure)
        detail: excerpts.Detail = "normal"
        if figure:
            detail = "brief"
        elif is_attempt(self._heading):  # its argument fails without any of its steps
            detail = "full"
        *earlier, last = excerpts.fill_cards(self._paragraphs, detail)
        if example and not any(example.rstrip(".") in point for point in last.points):
            last.points.append(example)
        if figure and not last.fits_above_figure:  # the last point is the one that leads to it
            earlier.append(excerpts.CardText(last.points[:-1], []))
            last = last._replace(points=last.points[-1:])
        for text in earlier:
            block.add_card(text)
        is_transition = last.is_sparse and not any(map(excerpts.is_essential, last.paragraphs))
        if kind != "text" or not is_transition:
            block.add_card(last, figure)
        self._blocks.append(block)
        self._paragraphs = []
        self._previous = "picture"
        self._shown = block
        return block

    def _example(self) -> str:
        """The sentence that says which example the next picture shows, or ""."""
        return excerpts.find_example(self._last_paragraph)

    def _add_paragraph(self, paragraph: str) -> None:
        if self._previous == "picture" and self._shown:
            self._add_comment(paragraph, self._shown)
        elif self._previous == "words" or is_attempt(self._heading):
            self._paragraphs.append(paragraph)
        else:
            self._paragraphs.append(excerpts.only_definitions(paragraph))
        self._previous = "words"

    def _add_comment(self, paragraph: str, block: Block) -> None:
        """A comment is spoken. A rule needs a card, as does a term that no diagram shows."""
        needs_card = excerpts.is_rule if block.kind == "diagram" else excerpts.is_essential
        if needs_card(paragraph):
            self._paragraphs.append(paragraph)
        else:
            block.add_note([paragraph])

    def _is_needed(self, paragraph: str) -> bool:
        """Whether to keep it without the cell or table beside it. An attempt needs its outcome."""
        return excerpts.is_essential(paragraph) or is_attempt(self._heading)

    def _omit(self) -> None:
        """Skip what a class cannot see, such as an exercise, and the words that introduce it."""
        self._remove_code_from_introduction()
        opens_section = not self._blocks and len(self._paragraphs) == 1
        if not opens_section:
            self._pop_introduction()
        self._previous = "omitted"

    def _remove_code_from_introduction(self) -> None:
        if self._paragraphs and self._previous == "words":
            self._paragraphs[-1] = excerpts.without_code(self._paragraphs[-1])

    def _keep_announcement(self) -> None:
        """Excerpts omit a sentence that announces something. This time, the class will see it."""
        if self._paragraphs:
            self._paragraphs[-1] = re.sub(":$", ".", self._paragraphs[-1])

    def _pop_introduction(self) -> list[str]:
        has_one = self._paragraphs and self._previous == "words"
        if has_one and not self._is_needed(self._paragraphs[-1]):
            return [self._paragraphs.pop()]
        return []

    def _add_aside(self, kind: Kind, figure: str) -> None:
        """Add a listing, a table or a plot. A lecture can take the text before it alone."""
        self._keep_announcement()
        introduction = self._pop_introduction()
        if self._blocks or kind != "plot":  # an experiment's question belongs with its plot
            self._begin("text")
            self._paragraphs = introduction
        self._begin(kind, figure)

    def _add_scene(self, name: str) -> None:
        scene = self._chapter.scene(name)
        self._keep_announcement()
        quiz_line = ""
        if block := self._quiz_answered_by(name):
            quiz_line = block.lines.pop()  # it moves into the scene
            block.lines.pop()  # the empty line before it
            block.kind = "scene"
        else:
            block = self._begin("scene", example=self._example())
        block.scene = name
        prefix = f"{self._chapter.number} " if name in self._chapter.scene_names() else ""
        lines = scene_lines(prefix + name, scene, quiz_line)
        block.add(lines, STEP_S * (1 + count_key_presses(scene)))
        block.add_note(self._paragraphs)  # those after a quiz may give away its answer
        self._paragraphs = []
        self._previous = "picture"
        self._shown = block

    def _quiz_answered_by(self, scene: str) -> Block | None:
        """The latest quiz, if the scene answers it. Diagrams between the two then follow both."""
        block = next((one for one in reversed(self._blocks) if one.kind != "diagram"), None)
        if block is None or block.kind != "quiz":
            return None
        options = self._chapter.quiz(block.quiz).options
        refutes = any(isinstance(one, Wrong) and one.refuted_by == scene for one in options)
        is_adjacent = block is self._blocks[-1] and not self._paragraphs
        return block if refutes or is_adjacent else None


def is_attempt(heading: str) -> bool:
    """Whether a section tries an obvious solution, which fails."""
    return "attempt" in heading


def _table_listing(table: str) -> str:
    """A table in aligned columns, or "" if it is too long for a card."""
    text = lesson.format_for_terminal(
        lesson.strip_markup_roles(table).replace("`", ""), TABLE_COLUMNS
    )
    return f"code:\n```\n{text}\n```" if text.count("\n") < MAX_LISTING_LINES else ""


def _figure_line(chapter: Chapter, cell: lesson.Cell) -> str:
    figure = chapter_figures(chapter).get(cell)
    # A still of a cluster, which has only a caption, means little without its cell's code.
    if figure is None or cell.runs_my_etcd or figure.image.description == figure.caption:
        return ""
    return f"figure: {chapter.number} {figure.caption}"


def scene_lines(name: str, scene: Scene, quiz_line: str = "") -> list[str]:
    """Return a scene's notes, commands and captions. A quiz replaces its own question."""
    lines = [f"scene: {name}"]
    if quiz_line:
        sentences = excerpts.SENTENCE_GAP.split(scene.question)
        situation = [sentence for sentence in sentences if sentence.endswith(".")]
        opening = " ".join(situation) or "This is the starting point."
        lines += [f"question: {opening}", quiz_line + PREDICT_SUFFIX]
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
