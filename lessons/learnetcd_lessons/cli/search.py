"""`learnetcd lesson search`: print the best matches, each with the command that opens it."""

import argparse
from collections.abc import Sequence
from textwrap import fill

from learnetcd.errors import UserError
from learnetcd.util.platforms import shell_command
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.unnumbered import PAGES, V2
from learnetcd_lessons.search.entries import course_index
from learnetcd_lessons.search.index import Entry, Index

SHOWN_RESULTS = 5
EXCERPT_CHARS = 150
DEFINITION_CHARS = 400
WIDTH = 80


def with_literal_words(argv: Sequence[str]) -> list[str]:
    """Move the query behind `--`, so that a search for one of etcd's flags works."""
    options = [word for word in argv if word in ("--all", "--help", "-h")]
    query = [word for word in argv if word not in options and word != "--"]
    return [*options, "--", *query]


def run_search(args: argparse.Namespace) -> int:
    """Search the chapters, the scenes and the glossary."""
    query = " ".join(args.words)
    index = course_index()
    results = index.search(query)
    notes = []
    if unknown := index.unknown_words(query):
        notes.append(f"Words that matched nothing: {', '.join(unknown)}.")
    if not results:
        advice = "Try other words, in English, or paste an error message."
        raise UserError(" ".join(["Nothing in the course matches this query.", *notes, advice]))
    for note in notes:
        print(fill(note, WIDTH), end="\n\n")
    shown = results if args.all else results[:SHOWN_RESULTS]
    for entry in shown:
        print_result(index, entry, query)
    if len(shown) < len(results):
        print(f"Showing {len(shown)} of {len(results)} results. Add --all for the rest.")
    return 0


def print_result(index: Index, entry: Entry, query: str) -> None:
    """Print a result's heading, an excerpt, and the command that opens it."""
    length = DEFINITION_CHARS if entry.kind == "glossary" else EXCERPT_CHARS
    excerpt = index.excerpt(entry, query, length)
    print(heading(entry))
    print(fill(excerpt, WIDTH, initial_indent="  ", subsequent_indent="  "))
    if command := open_command(entry):
        print(f"  $ {command}")
    print()


def heading(entry: Entry) -> str:
    """Return the line that says what a result is."""
    if not entry.chapter:
        return f"{entry.kind.capitalize()}: {entry.title}"
    if page := PAGES.get(entry.page):
        place = f"Appendix, {page.title}" if page is V2 else page.title
        return place if entry.title == page.title else f"{place}: {entry.title}"
    title = chapter_by_number(entry.chapter).title
    if entry.title == title:
        return f"Chapter {entry.chapter}, {title}"
    return f"Chapter {entry.chapter}, {title}: {entry.title}"


def open_command(entry: Entry) -> str:
    """Return the command that opens a result, or "" if the result is already complete."""
    if entry.kind == "scene":
        return f"learnetcd tui --scene {entry.name}"
    if not entry.chapter:
        return ""
    page = PAGES.get(entry.page) or chapter_by_number(entry.chapter)
    command = f"learnetcd lesson {entry.page or entry.chapter}"
    if entry.title == page.title:
        return command
    return f"{command} --section {shell_command(entry.title)}"
