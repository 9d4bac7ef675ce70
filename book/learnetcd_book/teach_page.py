"""The site's page for lecturers: each bundled lecture as slides, and the book as a PDF.

    teach.md                    the lectures, by class
    teach/election/index.html   the files of `learnetcd class election --slides`
    how-etcd-works.pdf

The slides are finished pages, so they go straight into the built site, past Sphinx.
"""

from collections.abc import Iterator
from functools import partial
from pathlib import Path

from learnetcd.util.extras import REPOSITORY_ROOT
from learnetcd.views.figures.svg import Markup, element
from learnetcd_book.chapter_page import raw_html
from learnetcd_book.printed import command as printed
from learnetcd_book.workspace import Job, Texts, Workspace, digest_of, list_package_files
from learnetcd_lectures.catalogue import lectures
from learnetcd_lectures.parts import Lecture, QuestionPart
from learnetcd_lectures.rehearsal import rehearse
from learnetcd_lectures.slides.deck import draw_slides
from learnetcd_lectures.slides.folder import INDEX, slide_files
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.jupyter.lab import require_optional_dependencies

PDF = "how-etcd-works.pdf"
PREVIEW = "preview.svg"

CLASSES = {
    "Elections and replication": (
        "architecture",
        "election",
        "split-vote",
        "one-write",
        "two-leaders",
    ),
    "Logs, disks and snapshots": ("log-repair", "majority", "wal", "snapshots"),
    "Building on etcd": ("lost-update", "locks", "kubernetes", "raft-to-etcd"),
    "Real bugs (short, and optional)": ("etcd-bugs",),
}

INTRODUCTION = f"""\
# Teach

These lectures fill three classes of 50 minutes. Each follows a real run, and stops to let the class
predict what happens next. Click one to open its slides, and page through them with a clicker or
the arrow keys. Press `f` for full screen, or print the page for a PDF.

```{{raw}} html
<p>Your students can read along in <a href="{PDF}">the book (PDF)</a>.</p>
```

The slides are still pictures. **Voting and what-ifs need `make class`**, which also animates each
step and shows your speaker notes. [Install learnetcd](manual/getting-started.md), and run:

```text
make class ARGS=election
```
"""
CLOSING = """\
[Teaching](manual/teaching.md) explains how to give a lecture and how to write your own.
For a longer unit, see the [syllabus](manual/syllabus.md).
"""


def add_files(work: Workspace, html: Path) -> None:
    """Add the slides and the PDF to the pages."""
    # A lecture can show a chapter's scenes and figures.
    packages = ("learnetcd_lectures", *(chapter.package for chapter in chapters()))
    inputs = digest_of(file for package in packages for file in list_package_files(package))
    jobs = [
        Job(f"lecture {lecture.name}", inputs, partial(build_slides, lecture))
        for lecture in lectures()
    ]
    work.run("Drawing the slides", jobs)
    (html / PDF).write_bytes(_book_pdf())


def build_slides(lecture: Lecture) -> Texts:
    """Make a lecture's slides. Its first question is also its picture in the list."""
    slides = list(draw_slides(rehearse(lecture), Path()))
    question = next(part for part in lecture.parts if isinstance(part, QuestionPart))
    preview = next(slide for slide in slides if slide.words.startswith(question.text))
    texts = slide_files(lecture, slides) | {PREVIEW: preview.svg}
    return {f"html/teach/{lecture.name}/{name}": text for name, text in texts.items()}


def page() -> str:
    """Return the Markdown of the page."""
    return "\n".join([INTRODUCTION, *_classes(), "", CLOSING])


def _classes() -> Iterator[str]:
    by_name = {lecture.name: lecture for lecture in lectures()}
    for number, (topic, names) in enumerate(CLASSES.items(), 1):
        cards = (_card(by_name[name]) for name in names)
        yield f"\n## Class {number}: {topic}\n"
        yield raw_html(element("div", *cards, class_="scene-cards lecture-cards"))


def _card(lecture: Lecture) -> Markup:
    folder = f"teach/{lecture.name}"
    return element(
        "a",
        element("img", src=f"{folder}/{PREVIEW}", alt="", loading="lazy"),
        element("strong", lecture.title),
        element("span", f"{lecture.name}, {lecture.minutes} minutes"),
        href=f"{folder}/{INDEX}",
    )


def _book_pdf() -> bytes:
    """Return the released PDF of a clone. A wheel has none, so the book is then typeset."""
    released = REPOSITORY_ROOT / "book" / PDF
    if released.is_file():
        return released.read_bytes()
    require_optional_dependencies("pdf", "typst")
    return printed.typeset([*chapters()], printed.PAPERS["a4"])
