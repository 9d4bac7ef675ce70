"""Where each notebook is in a learner's folder, and how the notebooks link to each other.

    00_contents.ipynb
    03_leader_election/03_leader_election.ipynb
    03a_a_server_and_a_store/03a_a_server_and_a_store.ipynb

JupyterLab lists folders before files, so a tutorial needs a folder to appear between its chapters.
One that is already at the top stays there.

Texts link to a notebook by its file name alone, which suits `notebooks/` and the site.
"""

import os
import re
from pathlib import Path
from urllib.parse import quote

from learnetcd_lessons.content.chapter import Chapter, chapters
from learnetcd_lessons.content.lesson import PAGE_LINK
from learnetcd_lessons.content.unnumbered import IN_SEQUENCE, UnnumberedPage, all_notebooks
from learnetcd_lessons.grading import folder

CONTENTS_FILE = "00_contents.ipynb"
LINK_TARGET = re.compile(r"(?<=\]\()(?:\.\./)?(?:[\w%-]+/)?(?P<name>\w+\.ipynb)(?=[)#])")


def file_name(page: Chapter | UnnumberedPage) -> str:
    """Return the name of a notebook: `03_leader_election.ipynb`."""
    if isinstance(page, UnnumberedPage):
        return page.file_name
    words = re.findall(r"\w+", page.former_title.lower().replace("'", ""))
    return f"{page.number:02}_{'_'.join(words)}.ipynb"


def notebook_path(lessons_dir: Path, page: Chapter | UnnumberedPage) -> Path:
    """Return where a notebook is, or will be written."""
    if isinstance(page, Chapter):
        return folder.chapter_dir(lessons_dir, page) / file_name(page)
    if page.former_slug:  # a learner's notebook stays where it is
        name = f"{page.former_slug}.ipynb"
        if former := min([*lessons_dir.glob(f"*/{name}"), *lessons_dir.glob(name)], default=None):
            return former
    at_top = lessons_dir / page.file_name
    in_folder = lessons_dir / page.slug / page.file_name
    if page in IN_SEQUENCE and not in_folder.exists():  # the learner may have renamed its folder
        number, _, _ = page.slug.partition("_")
        in_folder = min(lessons_dir.glob(f"{number}*/{page.file_name}"), default=in_folder)
    if page not in IN_SEQUENCE or (at_top.exists() and not in_folder.exists()):
        return at_top
    return in_folder


def resolve_links(text: str, lessons_dir: Path, start: Path) -> str:
    """Make each Markdown link to one of the course's notebooks lead there from `start`."""
    paths = {file_name(page): notebook_path(lessons_dir, page) for page in all_notebooks()}
    paths[CONTENTS_FILE] = lessons_dir / CONTENTS_FILE

    def resolve(link: re.Match[str]) -> str:
        if link["name"] not in paths:
            return link[0]
        return quote(Path(os.path.relpath(paths[link["name"]], start)).as_posix())

    return LINK_TARGET.sub(resolve, PAGE_LINK.sub(_link_to_section, text))


def _link_to_section(link: re.Match[str]) -> str:
    """Make a link whose text is a heading of its chapter lead to that heading."""
    label, target = link.groups()
    heading = label.capitalize()
    for chapter in chapters():
        if file_name(chapter) == target and f"\n## {heading}\n" in chapter.text("lesson.md"):
            return f"[{label}]({target}#{heading.replace(' ', '-')})"
    return link[0]
