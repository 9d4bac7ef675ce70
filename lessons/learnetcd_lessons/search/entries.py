"""The entries of the course's index: each section, each scene and each term of the glossary.

A section is found by its prose and its transcripts, and by the titles and claims of its scenes and
the titles of its exercises. Solutions and the answers to quizzes are left out.
"""

import re
from collections.abc import Iterator
from functools import cache

from learnetcd.stepping.simulator.language import library
from learnetcd.stepping.simulator.language.scene_file import parse_header
from learnetcd.util.progress import checkpoint
from learnetcd.views.controller import glossary
from learnetcd_lessons.content import lesson, unnumbered, v2_appendix
from learnetcd_lessons.content.chapter import Chapter, chapters
from learnetcd_lessons.search.index import Entry, Index

HEADING = re.compile(r"^(?:```.*?^```|#+ ([^\n]+))$", re.M | re.S)
"""Matches either code, in which `#` begins a comment, or a heading."""

MESSAGE_TABLE = re.compile(r"^\| message \|.*\n((?:\|.*\n?)+)", re.M)
"""Captures the rows of a table whose first column is headed `message`."""

CODE_FENCE = re.compile(r"^ *```.*\n?", re.M)
LINK_OR_IMAGE = re.compile(r"!?\[([^]]*)\]\([^)]*\)")
SOFT_LINE_BREAK = re.compile(r"(?<=\S)\n(?!\n|- |\d+\. |\|)(?:> )?")
"""Matches a line break that starts no paragraph, list item or table row."""
BLOCK_MARKUP = re.compile(r"^(?:[->|:] |\|[-|: ]+$)| \|$|<!--.*?-->", re.M)
"""Matches the marker of a list item, quote or definition, a table's borders, or a comment."""

REPEATED_SECTIONS = ("Key terms", "Further reading")
"""These only repeat the words of a chapter's other sections."""


@cache
def course_index() -> Index:
    """Return the index of the whole course."""
    sections: list[Entry] = []
    for done, chapter in enumerate(chapters()):
        checkpoint("Indexing the course", done, len(chapters()))
        sections += section_entries(chapter)
    for page in unnumbered.PAGES.values():
        if page.owner:
            sections += section_entries(page.subfolder(), page.name)
    terms = [
        Entry("glossary", term.name, term.name, term.meaning, ", ".join(term.keywords))
        for term in glossary.ENTRIES
    ]
    scenes = []
    for scene in library.scenes():
        keywords = ", ".join([scene.name, *scene.keywords])
        scenes.append(Entry("scene", scene.name, scene.title, scene.claim, keywords))
    for name in library.INCIDENTS:
        scenes.append(Entry("scene", name, "On call", library.load_scene(name).summary, name))
    return Index([*sections, *terms, *scenes])


def section_entries(chapter: Chapter, page: str = "") -> Iterator[Entry]:
    """Yield the sections of a chapter, or of a page's subfolder. The first has its title."""
    text = "\n\n".join(part_markdown(chapter, part) for part in lesson.parse(chapter.full_text()))
    for number, (heading, body) in enumerate(split_sections(text)):
        if number == 0:
            body = f"{chapter.summary}\n\n{body}"
        if heading not in REPEATED_SECTIONS:
            name = plain(heading)
            title = name if number else chapter.title
            messages = tuple(table_messages(body))
            yield Entry(
                "tutorial" if unnumbered.PAGES.get(page) in unnumbered.IN_SEQUENCE else "section",
                name,
                title,
                plain(body),
                keywords=chapter.title,
                chapter=chapter.number,
                messages=messages,
                page=unnumbered.V2.name if v2_appendix.has_heading(chapter, name) else page,
            )


def table_messages(markdown: str) -> Iterator[tuple[str, str]]:
    """Yield each log message in the first column of a table, with the rest of its row."""
    for table in MESSAGE_TABLE.findall(markdown):
        for row in table.splitlines():
            messages, *explanation = row.strip("| ").split(" | ")
            for message in re.findall("`(.+?)`", messages):
                yield message, plain(" ".join(explanation))


def part_markdown(chapter: Chapter, part: lesson.Part) -> str:
    """Return the searchable text of one part of a chapter."""
    match part:
        case lesson.Prose(text) if not (part.is_solution or text.startswith("```python")):
            return text
        case lesson.TerminalPart(_, text):
            return f"```\n{text}\n```"
        case lesson.ScenePart(name) if scene := chapter.tiny_scene(name):
            return f"{scene.title}\n\n{scene.summary}"
        case lesson.ScenePart(name):
            header = parse_header(chapter.scene_text(name))
            return f"{header.get('title', '')}\n\n{header['claim']}"
        case lesson.ExercisePart(name):
            owner = chapter.owner_of(name)
            exercise = owner.exercise(name)
            full_stop = "" if exercise.title.endswith("?") else "."
            return f"Exercise: {exercise.title}{full_stop}"
        case _:
            return ""


def split_sections(markdown: str) -> list[tuple[str, str]]:
    """Split a text into headings, each with the text below it."""
    headings = [match for match in HEADING.finditer(markdown) if match[1]]
    ends = [*(heading.start() for heading in headings[1:]), len(markdown)]
    return [
        (heading[1], markdown[heading.end() : end])
        for heading, end in zip(headings, ends, strict=False)  # there may be no heading
    ]


def plain(markdown: str) -> str:
    """Remove the markup. Each paragraph, list item, table row and line of code becomes a line."""
    pieces = CODE_FENCE.split(lesson.strip_markup_roles(markdown))
    for number in range(0, len(pieces), 2):  # prose and code alternate
        text = LINK_OR_IMAGE.sub(r"\1", pieces[number])
        text = SOFT_LINE_BREAK.sub(" ", text)
        text = BLOCK_MARKUP.sub("", text)
        text = lesson.EMPHASIS.sub(lambda match: match[1] or match[3], text)
        pieces[number] = text.replace("`", "")
    lines = (" ".join(line.split()) for line in "\n".join(pieces).split("\n"))
    return "\n".join(filter(None, lines))
