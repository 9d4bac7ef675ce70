"""The playground's page: a running cluster, and the "break it" exercises as levels.

The page holds the first picture and its graph, so it is complete before Python has started.
`theme/playground.js` brings it to life.
"""

import html
import re
from collections.abc import Iterator
from textwrap import dedent

from learnetcd.errors import UserError
from learnetcd.stepping.playground.sandbox import Sandbox
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.views.widgets.playground_bridge import PlaygroundBridge
from learnetcd_book import frames
from learnetcd_lessons.checks.exercise import BreakIt
from learnetcd_lessons.content import lesson, v2_appendix
from learnetcd_lessons.content.chapter import chapters, exercise_names_in_text
from learnetcd_lessons.content.markup import hints_html, inline_html

EASIEST_FIRST = ("21.2", "3.4", "6.2", "9.3", "7.4", "14.1", "8.4", "16.3", "22.2")
"""The order of the levels, by the IDs of their exercises."""


def page() -> str:
    """The page's Markdown."""
    return f"# Playground\n\n```{{raw}} html\n{playground_element()}\n```\n"


def playground_element() -> str:
    """Return the element for `theme/playground.js`, with the initial state and the levels."""
    data = {
        "first": PlaygroundBridge(Sandbox.open()).state(),
        "levels": sorted(levels(), key=lambda level: EASIEST_FIRST.index(level["id"])),
    }
    return f'<div class="playground" data-playground="{frames.pack_run(data)}"></div>'


def levels() -> Iterator[dict[str, str]]:
    """Every "break it" exercise that a chapter shows, in reading order."""
    for chapter in chapters():
        exercises = {exercise.name: exercise for exercise in chapter.exercises}
        for name in exercise_names_in_text(chapter.package):
            exercise = exercises.get(name)
            if isinstance(exercise, BreakIt):
                is_in_appendix = lesson.ExercisePart(name) in chapter.appendix()
                slug = v2_appendix.SLUG if is_in_appendix else chapter.slug
                yield {
                    "id": chapter.id_of(exercise),
                    "title": exercise.title,
                    "task": task_html(exercise.task),
                    "hints": hints_html(chapter.hints(exercise)),
                    "chapter": f"Chapter {chapter.number}: {chapter.title}",
                    "address": f"{slug}.html",
                }


def task_html(task: str) -> str:
    """Convert a task's paragraphs. An indented one lists commands, each with its meaning."""
    markup = ""
    for paragraph in task.strip().split("\n\n"):
        if paragraph.startswith("    "):
            markup += commands_html(dedent(paragraph))
        else:
            line = paragraph.replace("\n", " ")
            markup += f"<p>{inline_html(line)}</p>"
    with_buttons = re.sub("<code>([^<]*)</code>", as_button_if_command, markup)
    if with_buttons == markup:  # the task mentions no command
        return markup
    usage = '<p class="usage">Click a command, edit it if you need to, and press Enter.</p>'
    return with_buttons + usage


def as_button_if_command(code: re.Match[str]) -> str:
    """Make a command a button, which copies it to the prompt."""
    if not _is_command(html.unescape(code[1])):
        return code[0]
    return f'<button type="button" class="command" title="Copy to the prompt">{code[1]}</button>'


def _is_command(line: str) -> bool:
    """Whether a line is a scene command, or `etcdctl` or `sleep` with arguments."""
    if re.match(r"etcdctl \S+ |sleep \d", line):
        return True
    try:
        return scene_commands.try_parse(line) is not None
    except UserError:
        return False


def commands_html(lines: str) -> str:
    """Convert two aligned columns to a list, which can wrap in a narrow panel."""
    items = []
    for line in lines.splitlines():
        commands, _, meaning = html.escape(line).partition("  ")
        terms = " ".join(f"<code>{command}</code>" for command in commands.split(", "))
        items.append(f"<dt>{terms}</dt><dd>{meaning.strip()}</dd>")
    return f"<dl>{''.join(items)}</dl>"
