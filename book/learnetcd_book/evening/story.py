"""The parts of the evening, read from their Markdown files.

These fences have a meaning:

    ```{task} TITLE     a terminal with a goal. Its four paragraphs are a scene's header, the
                        transcript that shows the symptom, a hint, and the commands of a solution.
                        In the header, `before:` is a command that has already been typed.
    ```{scene} NAME     a run from `scenes/`, or an incident of the library
    ```{question}       a question, and options such as `- [x] Yes`, each above its explanation
    ```{handover}       what to remember; the last page collects these notes
    ```{history}        scene commands for what has happened since the last such fence. They are
                        not shown. Every later task and scene starts from their result, so that
                        terms and revisions keep growing through the night.

Browsers store their progress by the name of the part and the position of each task and question,
so add new ones after the others.
"""

import re
from collections import Counter
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import cache
from pathlib import Path

from learnetcd.stepping.simulator.language import scene_file
from learnetcd.stepping.simulator.language.library import INCIDENTS, scene_text
from learnetcd.view_model.transcript_format import parse_steps
from learnetcd.views.widgets.transcript import Transcript
from learnetcd_lessons.content.course import EVENING
from learnetcd_lessons.content.transcripts import id_lines

HERE = Path(__file__).parent
NAMES = ("failover", "quorum", "stale-read", "conflict", "too-old", "two-leaders", "no-space")
SETUP = "setup: worker on"
"""The header line that lets the shop's Pods run."""
NOON = datetime(2025, 11, 27, 12, tzinfo=UTC)
"""The noon before the sale."""
FENCE = re.compile(
    r"^```\{(task|scene|question|handover|history)\} ?(.*?)\n(.*?)^```$", re.M | re.S
)
OPTION = re.compile(r"^- \[([ x])\] (.+)\n  (.+)", re.M)


@dataclass(frozen=True, slots=True)
class Task:
    """A symptom that the reader causes or repairs at the prompt."""

    id: str
    transcript: Transcript
    printed: str
    """The transcript's commands with their output."""
    hint: str
    solution: str
    """A transcript, of which the page shows only the commands."""


@dataclass(frozen=True, slots=True)
class Run:
    """A scene or an incident."""

    id: str
    history: tuple[str, ...]
    """The header lines that replay the night so far."""

    @property
    def is_incident(self) -> bool:
        """Whether the reader repairs it, instead of watching it."""
        return self.id in INCIDENTS

    @property
    def file_name(self) -> str:
        """The name of its recording, which must differ from that of the library's incident."""
        return f"shop-{self.id}" if self.is_incident else self.id

    def scene(self) -> scene_file.Scene:
        """Read the scene, and insert the night so far before its own opening."""
        if self.is_incident:
            text = scene_text(self.id).replace("elect {leader}; ", "")
        else:
            text = (HERE / "scenes" / f"{self.id}.txt").read_text("utf-8")
        lines = ["start: elect S1; settle", *self.history, text]
        return scene_file.parse(self.id, "\n".join(lines))


@dataclass(frozen=True, slots=True)
class Option:
    """One answer to a question."""

    is_right: bool
    text: str
    explanation: str


@dataclass(frozen=True, slots=True)
class Question:
    """A multiple-choice question."""

    id: str
    text: str
    options: tuple[Option, ...]


@dataclass(frozen=True, slots=True)
class Handover:
    """The cause of a symptom and its remedy, for the colleague on the next shift."""

    text: str


Block = str | Task | Run | Question | Handover


@dataclass(frozen=True, slots=True)
class Part:
    """One page of the story: a symptom that appears during the night, and its investigation."""

    name: str
    time: str
    symptom: str
    chapter: int
    """The chapter on the same subject."""
    blocks: tuple[Block, ...]

    @property
    def title(self) -> str:
        """The time and the symptom."""
        return f"{self.time} {self.symptom}"

    def task_ids(self) -> list[str]:
        """Return the IDs of what the reader solves at a prompt."""
        return [
            block.id
            for block in self.blocks
            if isinstance(block, Task) or (isinstance(block, Run) and block.is_incident)
        ]

    def question_ids(self) -> list[str]:
        """Return the IDs of the questions."""
        return [block.id for block in self.blocks if isinstance(block, Question)]


@cache
def parts() -> tuple[Part, ...]:
    """Return the parts, in order."""
    history = [SETUP]
    return tuple(
        _read_part(name, chapter, history)
        for name, chapter in zip(NAMES, EVENING.numbers, strict=True)
    )


def _read_part(name: str, chapter: int, history: list[str]) -> Part:
    """Read a part's file: a `# TIME SYMPTOM` heading, then prose that alternates with fences.

    The events of the part are appended to `history`.
    """
    heading, text = (HERE / "text" / f"{name}.md").read_text("utf-8").split("\n", 1)
    time, symptom = heading.removeprefix("# ").split(" ", 1)
    blocks: list[Block] = []
    counts: Counter[str] = Counter()
    position = 0
    for fence in FENCE.finditer(text):
        kind, argument, body = fence.groups()
        counts[kind] += 1
        id_ = f"{name}-{kind}-{counts[kind]}"
        if prose := text[position : fence.start()].strip():
            blocks.append(prose)
        if kind == "history":
            history += [f"start: {line}; settle" for line in body.splitlines()]
        else:
            header = (f"setup: wall-clock {_wall_clock_ms(time)}", *history)
            blocks.append(_parse_fence(id_, kind, argument, body.strip(), header))
        position = fence.end()
    return Part(name, time, symptom, chapter, (*blocks, text[position:]))


def _wall_clock_ms(time: str) -> int:
    """Convert a time of the night, such as `05:15`, to milliseconds since 1970."""
    hours, minutes = map(int, time.split(":"))
    moment = NOON + timedelta(hours=(hours - NOON.hour) % 24, minutes=minutes)
    return round(moment.timestamp() * 1000)


def _parse_fence(id_: str, kind: str, argument: str, body: str, history: tuple[str, ...]) -> Block:
    match kind:
        case "task":
            return _parse_task(id_, argument, body, history)
        case "scene":
            return Run(argument, history)
        case "question":
            options = (Option(mark == "x", text, why) for mark, text, why in OPTION.findall(body))
            return Question(id_, body.splitlines()[0], tuple(options))
        case _:
            return Handover(body)


def _parse_task(id_: str, title: str, body: str, history: tuple[str, ...]) -> Task:
    header, printed, hint, solution = body.split("\n\n")
    picture, *lines = header.splitlines()
    earlier = [line.removeprefix("before: ") for line in lines if line.startswith("before: ")]
    header_lines = [line for line in lines if not line.startswith("before: ")]
    steps = parse_steps(printed)
    transcript = Transcript(
        title,
        commands=[step.line for step in steps],
        earlier=earlier,
        members=3,
        # For each command, the output lines that contain IDs. Earlier commands show no output.
        id_lines=[() for _ in earlier] + [id_lines(step) for step in steps],
        picture=picture.removeprefix("picture: "),
        header=[*history, *header_lines],
    )
    return Task(id_, transcript, printed, hint.removeprefix("Hint: "), solution)
