"""An exercise's task and hints as its prompt prints them. Each command can be pasted back."""

import re

from learnetcd.stepping.prompt import is_scene_command
from learnetcd.stepping.session.views.run import Briefing
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.typed_commands import is_shell_line
from learnetcd_lessons.content.chapter import Chapter

INDENT = "    "
SEPARATOR = " · "
TRANSACTION_INPUT = re.compile(r"(?<=txn -i\n).*?\n\n\n", re.DOTALL)
GAP_IN_BLOCK = re.compile(rf"^({INDENT}.*\n)(\n+)(?={INDENT})", re.MULTILINE)


def briefing_for(chapter: Chapter, exercise: MakeIt | BreakIt, opening_step: int) -> Briefing:
    """Return what the prompt says about an exercise."""
    commands = SEPARATOR.join(task_commands(exercise.task))
    return Briefing(
        welcome=f"Use commands like: {commands}" if commands else "Type `help` for the task.",
        task=_unwrap(exercise.task),
        hints=tuple(map(_unwrap, chapter.hints(exercise))),
        opening_step=opening_step,
    )


def task_commands(task: str) -> list[str]:
    """The commands that a task names: the first column of its tables, or else its code spans."""
    lines = TRANSACTION_INPUT.sub("", task).splitlines()
    rows = [line.strip() for line in lines if line.startswith(INDENT)]
    cells = [row.partition("  ")[0] for row in rows]
    candidates = [command for cell in cells for command in cell.split(", ")]
    if not candidates or TRANSACTION_INPUT.search(task):  # an example is no table of commands
        candidates += re.findall("`([^`]+)`", " ".join(task.split()))
    return [text for text in dict.fromkeys(candidates) if _is_command(text)]


def _is_command(text: str) -> bool:
    """A single word, such as `x=1` or `lock`, is rarely meant for the shell."""
    return is_scene_command(text) or (" " in text and is_shell_line(text))


def _unwrap(markdown: str) -> str:
    """Give each paragraph, list item and command one line. Only a command's input has gaps."""
    joined = re.sub(r"(?<=\S)\n(?![\s-])", " ", markdown.strip())
    marked = GAP_IN_BLOCK.sub(lambda gap: gap[1] + f"{INDENT}\n" * len(gap[2]), joined)
    return "\n".join(line.removeprefix(INDENT) for line in marked.splitlines() if line)
