"""The appendix "Common claims about etcd", whose text is `claims.md`.

Each entry has a heading that states the claim, a correction, and a scene or a terminal session that
proves it. A chapter that discusses the claim repeats one of the heading's {claim} markers, and the
appendix then refers to that chapter.
"""

import re
from importlib.resources import files

from learnetcd.util.text import join_with_and
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import chapters

CLAIMS = frozenset(
    f"{group}{number}"
    for group, count in (("A", 13), ("B", 5), ("C", 18))
    for number in range(1, count + 1)
)
"""The IDs that a chapter may use. Each has an entry."""
ENTRY = re.compile(r"^(### .*)\n\n((?:.+\n)*.+)", re.M)
"""An entry's heading and its first paragraph."""


def text() -> str:
    """Return the appendix's source."""
    return files(__package__).joinpath("claims.md").read_text(encoding="utf-8")


def parts(
    link: str = "chapter {chapter.number}", v2_link: str = "the appendix on the v2 API"
) -> tuple[lesson.Part, ...]:
    """Return the appendix, with references to the chapters in the format of `link`.

    The format may refer to the chapter by name or by position.
    """
    texts = {
        link.format(chapter, chapter=chapter): chapter.text("lesson.md") for chapter in chapters()
    }
    texts[v2_link] = "".join(chapter.appendix_text() for chapter in chapters())
    claims_by_link = {
        place: lesson.find_markup_roles(source, "claim") for place, source in texts.items()
    }

    def with_references(match: re.Match[str]) -> str:
        entry = match[0]
        heading = match[1]
        ids = set(lesson.find_markup_roles(heading, "claim"))
        links = [place for place, claims in claims_by_link.items() if ids.intersection(claims)]
        if not links:
            return entry
        references = join_with_and(links)
        if entry.endswith(":"):  # a transcript follows
            return f"{entry.removesuffix(':')} (see {references}):"
        return f"{entry} See {references}."

    return lesson.parse(ENTRY.sub(with_references, text()))
