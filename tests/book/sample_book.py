"""Runs `learnetcd book` on one chapter, and on the pages that differ from those of the site.

$ python -m tests.book.sample_book FOLDER
"""

import io
import sys
from unittest.mock import patch

from sphinx.application import Sphinx

from learnetcd.cli import main
from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd_book import frames, source_files
from learnetcd_lessons.content.chapter import chapter_by_number

CHAPTER = chapter_by_number(21)
PAGES = ("index", "course", "evening", "evening/*", CHAPTER.slug)


def sample_sphinx(*args, **options) -> Sphinx:
    """A Sphinx that reads only our pages, and so is not alarmed by links to the others."""
    overrides = options["confoverrides"] | {"include_patterns": [f"{page}.*" for page in PAGES]}
    return Sphinx(*args, **options | {"warning": io.StringIO(), "confoverrides": overrides})


def blank_reference():
    return {"source/lists/api.md": ""}


def omit_page(name, has_python):
    """An unnumbered page is the same on the site, whose build makes it."""
    return {}


if __name__ == "__main__":
    with (
        patch("sphinx.application.Sphinx", sample_sphinx),
        patch.object(source_files, "chapters", lambda: [CHAPTER]),
        patch.object(source_files, "build_reference", blank_reference),
        patch.object(source_files, "build_page", omit_page),
        patch.object(frames, "MAX_STOPS", 3),  # `test_book.py` compares one whole run
        patch.object(source_files, "library_scenes_in_book", lambda: ["split", INCIDENTS[0]]),
    ):
        sys.exit(main(["book", sys.argv[1]]))
