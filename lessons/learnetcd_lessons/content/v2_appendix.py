"""The appendix on the v2 API, which consists of the chapters' `v2.md` files.

Each section stays in the folder of its chapter, which owns its exercises, quizzes and scenes.
Their labels, files and stored answers are therefore those of that chapter.
"""

from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter, chapters

NAME = "v2"
"""What takes the place of a chapter's number in `learnetcd lesson v2`."""
TITLE = "The v2 API"
SLUG = "appendix_v2_api"
SUMMARY = "An optional appendix on the older API, which etcd 3.6 removed."
INTRODUCTION = """\
Most of the course uses the **v3 API**. It's based on gRPC, and it's what Kubernetes and today's
client libraries speak. The older **v2 API** is plain HTTP and JSON, so curl can show you everything
that goes over the wire. That is why the tiny edition, and the etcd that you build, begin with v2.
In etcd 3.4 and 3.5, it needs `--enable-v2` for the server and `ETCDCTL_API=2` for `etcdctl`, and
3.6 removed it. learnetcd still serves both.

Everything here is optional. Each section continues the chapter that its title names, and shows what
v2 does differently. To type a section's commands, run `learnetcd serve` in an empty directory,
unless the section needs three members."""


def owners() -> list[Chapter]:
    """Return the chapters that have a section."""
    return [chapter for chapter in chapters() if chapter.appendix_text()]


def sections() -> list[tuple[Chapter, tuple[lesson.Part, ...]]]:
    """Return each section with its chapter. The first begins with the title and introduction."""
    first, *others = owners()
    opening = lesson.Prose(f"# {TITLE}\n\n{INTRODUCTION}")
    first_parts = (opening, *first.appendix())
    later_sections = [(chapter, chapter.appendix()) for chapter in others]
    return [(first, first_parts), *later_sections]


def has_heading(chapter: Chapter, heading: str) -> bool:
    """Whether one of a chapter's headings is in the appendix."""
    return f"## {heading}\n" in chapter.appendix_text()


def link() -> str:
    """Return the sentence that leads from a chapter's notebook or web page to the appendix."""
    return f"If you use an older client, see [{TITLE}]({SLUG}.ipynb)."
