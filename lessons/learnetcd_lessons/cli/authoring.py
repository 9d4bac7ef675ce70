"""The commands for authors: `learnetcd lesson new` and `learnetcd lesson lint`."""

import argparse

from learnetcd.util.progress import with_progress
from learnetcd.util.text import count
from learnetcd_lessons.authoring.lint import lint, rules_missing_from_chapters
from learnetcd_lessons.authoring.skeleton import create_chapter
from learnetcd_lessons.content.chapter import chapter_by_number, chapters


def run_new_chapter(args: argparse.Namespace) -> int:
    """Write a chapter to fill in."""
    for path in create_chapter(args.number, args.name):
        print(f"  {path}")
    print(f"Replace each TODO in these files, then run: learnetcd lesson lint {args.number}")
    return 0


def run_lint(args: argparse.Namespace) -> int:
    """Print the problems in one chapter, or in all of them."""
    checked = chapters() if args.number is None else (chapter_by_number(args.number),)
    problems = [
        problem for chapter in with_progress("Linting", checked) for problem in lint(chapter)
    ]
    for problem in problems:
        print(problem)
    if args.number is None:
        print(f"Rules whose code no chapter shows: {', '.join(rules_missing_from_chapters())}.")
    print(f"{count(len(checked), 'chapter')}, {count(len(problems), 'problem')}.")
    return 1 if problems else 0
