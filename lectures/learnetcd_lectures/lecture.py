"""Parse a lecture: a text file of title cards, scenes, keys, speaker notes and questions.

    title: Leader election
    minutes: 6
    api: v3

    card: Leader election
    - Three equal members: which one becomes the leader?

    scene: first-leader
    . .
    ask: When does S2 become the leader?
    - when S1's vote arrives: S2 leads and not S3 term 1
    why: Two of three votes are a majority.
    - when S3 has responded too: S2 leads and S3 term 1

    # Watch S3 while the vote arrives.
    .
    > S2 L t1 v2 c0 []

The syntax resembles the body of a scene. A line without a prefix contains either TUI keys, in the
form that `learnetcd tui --narrate` accepts, or a scene command. A note (`#`) holds what the
lecturer says before the next line. The other scene prefixes mark expected results that the class
will see. The only new prefix is `-`, which marks a bullet point on the preceding card, or an option
of a question together with the condition that makes it correct. A `why:` line explains the option
or the caption above it.

As in a scene, `Ann: v3 put S1 x=1` names a client, and a `"` line ends a beat and gives it its
caption. The lines of such a beat form one part. `picture:` and `question:` may follow `scene:`.

Habits from Markdown and word processors are accepted: other bullets, numbered lists, rules such as
`---`, a capitalized keyword, and a missing space after a colon.

A lecture therefore contains no correct answers; `rehearsal` runs it to find them.

Left out: slides with images. The cluster itself is the illustration.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from string import ascii_uppercase

from learnetcd.controller.keys import key_of_label
from learnetcd.controller.lists import LISTS
from learnetcd.errors import UserError, did_you_mean, unknown_name_error
from learnetcd.simulator.language import conditions, scene_commands, scene_file
from learnetcd.simulator.language.free_text import is_decoration, without_comment
from learnetcd.simulator.language.stage_lines import parse_caption
from learnetcd.simulator.setup import V2, V3
from learnetcd.text import normalize_newlines, printable
from learnetcd_lectures.room import Question
from learnetcd_lessons.checks.beliefs import BELIEFS
from learnetcd_lessons.checks.exercise import Right, Wrong
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading.answer_sheet import right_option, shuffled_options
from learnetcd_tui.narrate import parse_keys

HEADER_KEYWORDS = ("title", "minutes", "api")
SCENE_KEYWORDS = ("picture", "question")
PART_KEYWORDS = ("card", "scene", *SCENE_KEYWORDS, "ask", "why", "quiz")
KEYWORD_LINE = re.compile(r"(\w+):(?: (.*))?")
LOOSE_KEYWORD = re.compile(r"([A-Za-z]{2,}) *: *(.*)")
"""Matches a keyword line before it is normalized, such as `Card :Summary`."""
BULLET = re.compile(r"[•◦▪‣·●\u2013—] *|(?:[*+]|\d{1,2}[.)]|[A-Ha-h][.)]) +")
"""Matches the list markers that stand for `-`: a symbol, or a label such as `1.` or `a)`."""
V3_COMMAND = re.compile(r"(?:^|: )(?:v3|kubectl) ")
"""Matches a command that uses the v3 API, with or without a client's name before it."""
MEMBER_CONDITION = re.compile(r"[Ss]\d+[ .[]\S")
"""Matches the start of a condition on a member, such as `S1 leads` or `S1.term`."""
LINE_HINT = "Start a bullet point with `- `, and a note with `# `."
DEFAULT_MINUTES = 10
MAX_MINUTES = 600
MAX_OPTIONS = 8


class InvalidLectureError(UserError):
    """An invalid lecture. The message says what was found and expected on each bad line."""

    def __init__(self, name: str, errors: list[tuple[int, str]]) -> None:
        super().__init__(
            "\n".join(f"Lecture {name}, line {number}: {message}" for number, message in errors)
        )


@dataclass(frozen=True, slots=True)
class Part:
    """One step of a lecture, reached by pressing `page down`."""

    number: int
    """Its line in the file."""
    speaker_note: str = ""
    """What the lecturer says before this part."""


@dataclass(frozen=True, slots=True)
class Card(Part):
    """A title in big type, with some points below it."""

    title: str = ""
    points: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Option:
    """One option of a question."""

    number: int
    text: str
    condition: str
    """The condition that makes it correct. Without one, it is correct if no other option is."""
    explanation: str = ""
    """One sentence on why it is correct or incorrect."""


@dataclass(frozen=True, slots=True)
class QuestionPart(Part):
    """A question to the class."""

    text: str = ""
    options: tuple[Option, ...] = ()

    @property
    def question(self) -> Question:
        """The question as the class sees it."""
        return Question(self.text, tuple(option.text for option in self.options))

    def answer_part(self, number: int, right: int, explanation: str = "") -> AnswerPart:
        """The part that reveals the answer.

        The lecture's own explanation replaces `explanation`.
        """
        reasons = tuple(option.explanation for option in self.options)
        return AnswerPart(
            number,
            question=self.question,
            right=right,
            explanation=reasons[right] or explanation,
            reasons=reasons,
        )


NO_QUESTION = Question("", ())


@dataclass(frozen=True, slots=True)
class AnswerPart(Part):
    """The counts of the question, the right answer, and why."""

    question: Question = NO_QUESTION
    right: int = 0
    explanation: str = ""
    reasons: tuple[str, ...] = ()
    """The explanation of each option, where the lecture has one."""

    def misconception(self, counts: Sequence[int]) -> str:
        """The explanation of the most popular wrong answer, if anyone chose one."""
        wrong = [
            index
            for index, explanation in enumerate(self.reasons)
            if explanation and index != self.right
        ]
        most_popular = max(wrong, key=counts.__getitem__, default=None)
        if most_popular is None or not counts[most_popular]:
            return ""
        return f"Not {ascii_uppercase[most_popular]}: {self.reasons[most_popular]}"


@dataclass(frozen=True, slots=True)
class ClusterPart(Part):
    """A change to the cluster, and what the class should see afterward."""

    expected: tuple[scene_file.SceneLine, ...] = ()
    caption: str = ""
    """What the stage says afterward; empty if the stage chooses."""


@dataclass(frozen=True, slots=True)
class ScenePart(ClusterPart):
    """A scene, at its beginning."""

    scene: str = ""
    picture: str = ""
    """The picture that replaces the scene's own."""
    uses_v2: bool = False
    """Whether a bundled scene opens with `api v2`, as all did before lectures had an `api` line."""


@dataclass(frozen=True, slots=True)
class ActionPart(ClusterPart):
    """A line of keys or a scene command."""

    line: str = ""
    """Empty if the part only continues a line that an earlier caption has divided."""
    earlier: tuple[ActionPart, ...] = ()
    """The lines before this one that share its caption, and so are played by the same press."""
    until: conditions.Condition | None = None
    """Ends the part before the end of its lines. The next action plays the rest of this
    *divided* line."""
    resume_step: int | None = None
    stop_step: int | None = None
    """Where a divided line ends, and where `until` first holds. The rehearsal finds both."""
    why: str = ""
    """The caption's explanation, if the stage is not to choose one."""

    @property
    def actions(self) -> tuple[ActionPart, ...]:
        """All lines of the part, in order."""
        return (*self.earlier, self)

    @property
    def is_keys(self) -> bool:
        """Whether the line consists of keys, rather than a scene command."""
        return key_of_label(self.line.split(" ")[0]) is not None


@dataclass(frozen=True, slots=True)
class Lecture:
    """A parsed lecture file."""

    name: str
    title: str
    minutes: int
    parts: tuple[Part, ...]
    text: str
    """The file's contents."""


def latest_question(parts: Sequence[Part], position: int) -> QuestionPart | None:
    """Return the last question at or before a position."""
    return next((part for part in parts[position::-1] if isinstance(part, QuestionPart)), None)


def parse(name: str, text: str) -> Lecture:
    """Parse a lecture; an `InvalidLectureError` names each invalid line."""
    lines = normalize_newlines(text).expandtabs().rstrip().split("\n")
    parser = _Parser()
    errors: list[tuple[int, str]] = []
    for number, line in enumerate(map(normalize_line, lines), 1):
        try:
            parser.add_line(number, line)
        except UserError as error:
            errors.append((number, str(error)))
    errors += parser.omissions(last_line=len(lines))
    if errors:
        raise InvalidLectureError(name, sorted(errors))
    parts = tuple(parser.parts)
    if parser.header.get("api") != V3:
        parts = tuple(keep_scenes_on_v2(parts))
    minutes = int(parser.header.get("minutes", DEFAULT_MINUTES))
    return Lecture(name, parser.header["title"], minutes, parts, text)


class _Parser:
    """Collects a lecture's header and parts, one normalized line at a time."""

    def __init__(self) -> None:
        self.header: dict[str, str] = {}
        self.parts: list[Part] = []
        self._notes: list[str] = []
        """The speaker notes that don't belong to a part yet."""
        self._beat_start = 0
        """The index of the first part after the last caption."""

    def add_line(self, number: int, line: str) -> None:
        if not line:
            return
        keyword, value = split_keyword(line)
        symbol = line[0]
        text = line[1:].strip()
        is_arrow_key = line.startswith("->") and is_key_line(line)
        if keyword in HEADER_KEYWORDS:
            self.header[keyword] = read_header(keyword, value, begun=bool(self.parts))
        elif keyword == "why":
            add_explanation(self.parts, value)
        elif keyword in SCENE_KEYWORDS:
            add_scene_setting(self.parts, keyword, value)
        elif symbol == scene_file.CAPTION:
            group_actions_into_part(self.parts, self._beat_start, number, line, self._notes)
            self._beat_start = len(self.parts)
        elif symbol == "#":
            self._notes.append(line.lstrip("#").strip())
        elif symbol == "-" and text and not is_arrow_key:
            add_bullet_point(self.parts, number, text)
        elif symbol in scene_file.LINE_SYMBOLS and text:
            add_expected_result(self.parts, number, line)
        else:
            self.parts += read_parts(number, " ".join(self._notes), line)
            self._notes = []

    def omissions(self, last_line: int) -> Iterator[tuple[int, str]]:
        """Yield a line number and a message for each thing that the lecture lacks."""
        if "title" not in self.header:
            yield 1, "a lecture must begin with a title, such as `title: Elections`."
        for part in self.parts:
            if isinstance(part, QuestionPart) and len(part.options) < 2:
                message = "a question needs at least two options, such as `- S1: S1 leads`."
                yield part.number, message
        if not self.parts:
            yield last_line, "the lecture has no card or scene."


def keep_scenes_on_v2(parts: Sequence[Part]) -> Iterator[Part]:
    """Mark the scenes of a lecture that lacks `api: v3`.

    If it sends v3 requests, it was written for those scenes of the chapters that always used v3.
    """
    lines = []
    for part in parts:
        if isinstance(part, ActionPart):
            lines += [action.line for action in part.actions]
    sends_v3 = any(V3_COMMAND.search(line) for line in lines)
    for part in parts:
        if isinstance(part, ScenePart):
            is_from_chapter = part.scene[:1].isdigit()
            if not (sends_v3 and is_from_chapter):
                part = replace(part, uses_v2=True)
        yield part


def normalize_line(line: str) -> str:
    """Rewrite a line with a `-` for its bullet, and a lowercase keyword followed by one space."""
    line = printable(re.sub(r"\s", " ", line).strip())
    line = line.removeprefix("$ ").lstrip()  # a shell's prompt, although `$` is also a key
    if is_decoration(line):
        return ""
    if all(map(key_of_label, without_comment(line).split())):  # only keys, with no arguments
        return without_comment(line)
    if is_key_line(line) or has_client_prefix(line):
        return line
    if bullet := BULLET.match(line):
        return f"- {line[bullet.end() :]}".rstrip()
    match = LOOSE_KEYWORD.fullmatch(line)
    if match is None or key_of_label(match[1]):
        return line
    keyword, value = match.groups()
    keyword = keyword.lower()
    if keyword in ("minutes", "api", "scene", "picture", "quiz"):  # the others take free text
        value = without_comment(value)
    return f"{keyword}: {value}".rstrip()


def split_keyword(line: str) -> tuple[str, str]:
    """Return a line's keyword and its value. Both are empty if it has no keyword."""
    match = KEYWORD_LINE.fullmatch(line)
    if match is None:
        return "", ""
    keyword, value = match.groups(default="")
    return keyword, value


def has_client_prefix(line: str) -> bool:
    """Whether a line is like `Ann: put S1 x=1`, and not like `Card: put and get`."""
    named = scene_commands.NAMED_CLIENT.match(line)
    return named is not None and named[1].lower().strip() not in (*HEADER_KEYWORDS, *PART_KEYWORDS)


def is_key_line(line: str) -> bool:
    """Whether a line is valid as keys, like `+ P x=1`, which is therefore not a bullet point."""
    try:
        return bool(list(parse_keys(line)))
    except UserError:
        return False


def read_header(keyword: str, value: str, *, begun: bool) -> str:
    """Validate a header line, and return its value."""
    if begun:
        raise UserError(f"`{keyword}:` must come before the first card or scene.")
    if not value:
        raise UserError(f"`{keyword}:` has no value.")
    if keyword == "api" and value not in (V2, V3):
        raise unknown_name_error("API", value, (V2, V3))
    if keyword == "minutes" and not (value.isdecimal() and 0 < int(value) <= MAX_MINUTES):
        raise UserError(f"`minutes:` must be an integer from 1 to {MAX_MINUTES}, not {value!r}.")
    return value


def add_bullet_point(parts: list[Part], number: int, text: str) -> None:
    """Add a bullet point to the preceding card, or an option to the preceding question."""
    match parts[-1:]:
        case [Card() as card]:
            parts[-1] = replace(card, points=(*card.points, text))
        case [QuestionPart(options=options) as part] if len(options) < MAX_OPTIONS:
            parts[-1] = replace(part, options=(*options, read_option(number, text)))
        case [QuestionPart()]:
            raise UserError("a question can have at most eight options.")
        case _:
            raise UserError("a `-` line must follow `card:` or `ask:`.")


def read_option(number: int, text: str) -> Option:
    """Split an option at its last colon. Without a space after it, `12:30` is only text."""
    before, colon, condition = text.rpartition(":")
    if colon and not condition.startswith(" ") and looks_like_condition(condition):
        return Option(number, before.rstrip(), condition)
    before, colon, condition = text.rpartition(": ")
    return Option(number, before.rstrip(), condition) if colon else Option(number, text, "")


def looks_like_condition(text: str) -> bool:
    """Whether this is a condition, or begins like one, so that a typo in it gets reported."""
    try:
        conditions.parse(text)
    except UserError:
        return MEMBER_CONDITION.match(text) is not None
    return True


def add_explanation(parts: list[Part], reason: str) -> None:
    """Add an explanation to the preceding option or caption."""
    match parts[-1:]:
        case [QuestionPart(options=[*others, last]) as part] if reason and not last.explanation:
            parts[-1] = replace(part, options=(*others, replace(last, explanation=reason)))
        case [ActionPart(why="") as action] if reason and action.caption:
            parts[-1] = replace(action, why=reason)
        case _:
            raise UserError(
                "`why:` must follow an option or a caption, once, and contain a sentence."
            )


def add_expected_result(parts: list[Part], number: int, line: str) -> None:
    """Add an expected result to the preceding part."""
    if line[0] in (scene_file.LABEL, scene_file.SUBJECTS):
        raise UserError("a lecture shows the labels of its scenes. Move this line to the scene.")
    (expected,) = scene_file.parse_body_line(number, line)
    match parts[-1:]:
        case [ScenePart() | ActionPart() as part]:
            parts[-1] = replace(part, expected=(*part.expected, expected))
        case _:
            raise UserError(f"a `{line[0]}` line must follow keys, a command or `scene:`.")


def add_scene_setting(parts: list[Part], keyword: str, value: str) -> None:
    """Set the picture or the opening caption of the preceding scene."""
    match parts[-1:]:
        case [ScenePart() as part]:
            scene_file.parse_header(f"{keyword}: {value}")  # raises if the value is invalid
            if keyword == "picture":
                parts[-1] = replace(part, picture=value)
            else:
                parts[-1] = replace(part, caption=value)
        case _:
            message = f"`{keyword}:` must directly follow `scene:`."
            if keyword == "question":
                message += " To ask the class, use `ask:`."
            raise UserError(message)


def group_actions_into_part(
    parts: list[Part], start: int, number: int, line: str, notes: list[str]
) -> None:
    """Join the latest actions, starting at `start`, into one part if the line has a caption.

    That part also takes the pending speaker notes, which are removed from `notes`.
    """
    (written,) = scene_file.parse_body_line(number, line)
    caption, _, until = parse_caption(written.text)
    if _continues_divided_line(parts, start):
        parts.append(ActionPart(number))  # the rest of a divided line
    if not (caption or until):
        return
    actions = _pop_actions(parts, start)
    if not actions:
        raise UserError("a caption must follow the keys or commands that it describes.")
    *earlier, last = actions
    all_notes = [action.speaker_note for action in actions] + notes
    note = " ".join(text for text in all_notes if text)
    notes.clear()
    parts.append(
        replace(last, speaker_note=note, caption=caption, until=until, earlier=tuple(earlier))
    )


def _continues_divided_line(parts: list[Part], start: int) -> bool:
    """Whether the last action stopped early, and the new caption has no action of its own."""
    latest = next((part for part in reversed(parts) if isinstance(part, ClusterPart)), None)
    if not isinstance(latest, ActionPart) or not latest.until:
        return False
    return len(parts) == start or latest is not parts[-1]


def _pop_actions(parts: list[Part], start: int) -> list[ActionPart]:
    """Remove and return the actions at the end of `parts`, going no further back than `start`."""
    actions: list[ActionPart] = []
    while len(parts) > start and isinstance(action := parts[-1], ActionPart):
        actions.insert(0, action)
        parts.pop()
    return actions


def read_parts(number: int, speaker_note: str, line: str) -> Iterator[Part]:
    """Yield the parts for a line: two for a quiz, and otherwise one."""
    keyword, value = split_keyword(line)
    if not keyword or has_client_prefix(line):
        check_action(line)
        yield ActionPart(number, speaker_note, line=line)
        return
    if keyword not in PART_KEYWORDS:
        hint = did_you_mean(keyword, (*PART_KEYWORDS, *HEADER_KEYWORDS))
        known = ", ".join(f"`{name}:`" for name in (*HEADER_KEYWORDS, *PART_KEYWORDS))
        message = f"unknown keyword `{keyword}:`. {hint} Keywords: {known}."
        raise UserError(message.replace("  ", " "))  # an empty hint leaves two spaces
    if not value:
        raise UserError(f"`{keyword}:` has no value.")
    match keyword:
        case "card":
            yield Card(number, speaker_note, title=value)
        case "scene":
            yield ScenePart(number, speaker_note, scene=value)
        case "ask":
            yield QuestionPart(number, speaker_note, text=value)
        case _:
            yield from read_quiz(number, speaker_note, value)


def check_action(line: str) -> None:
    """Reject a line that is neither keys nor a scene command."""
    if key_of_label(line.split(" ")[0]) is None:
        try:
            next(scene_file.parse_body_line(0, line))  # parse it only to see whether that fails
        except UserError as error:
            fault, _, _ = str(error).partition(" Choose from: ")  # omit the list of all commands
            raise UserError(
                f"{fault} Expected a scene command, or keys such as `.` or `2 K`. {LINE_HINT}"
            ) from None
        return
    try:
        keys = list(parse_keys(line))
    except UserError as error:
        raise UserError(f"{error} {LINE_HINT}") from None
    for key, args in keys:
        if (key.prompt or key.action in LISTS) and not args:
            raise UserError(f"the key {key.label} needs an argument: {key.prompt or key.help}.")


def read_quiz(number: int, speaker_note: str, args: str) -> Iterator[Part]:
    """Yield the question and the answer of a chapter's quiz, given as in `3 who_is_needed`."""
    chapter_number, _, name = args.partition(" ")
    if not (chapter_number.isdecimal() and name):
        raise UserError(
            f"expected a chapter and a quiz, as in `quiz: 3 split`, but found {args!r}."
        )
    chapter = chapter_by_number(int(chapter_number))
    names = [quiz.name for quiz in chapter.quizzes]
    if name not in names:
        raise unknown_name_error(f"quiz in chapter {chapter_number}", name, names)
    quiz = chapter.quiz(name)
    options = tuple(
        Option(number, without_backticks(option.text), condition="", explanation=reason(option))
        for option in shuffled_options(quiz)
    )
    question_part = QuestionPart(number, speaker_note, without_backticks(quiz.question), options)
    yield question_part
    right, _ = right_option(quiz)
    yield question_part.answer_part(number, right)


def reason(option: Right | Wrong) -> str:
    """One sentence on why a quiz option is correct or incorrect."""
    if isinstance(option, Right):
        return without_backticks(option.because)
    if option.why:
        return without_backticks(f"This is incorrect, because {option.why}.")
    return without_backticks(f"This is a common misconception: {BELIEFS[option.belief]}")


def without_backticks(text: str) -> str:
    """Remove backticks from chapter text, because a slide would display them literally."""
    return text.replace("`", "")
