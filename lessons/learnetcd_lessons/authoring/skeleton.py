"""Create a new chapter from `chapter_template` for its author to fill in.

    $ learnetcd lesson new 51 my_chapter

The template is a valid chapter, so `learnetcd lesson lint 51` passes from the start. Placeholder
sentences begin with TODO.
"""

import re
import shutil
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd_lessons.content.chapter import chapters

PACKAGE_DIR = Path(__file__).parents[1]
NAME = re.compile(r"[a-z][a-z0-9_]*")


def create_chapter(
    number: int, name: str, parent_dir: Path = PACKAGE_DIR / "chapters"
) -> list[Path]:
    """Write the files of a chapter; returns their paths."""
    if not NAME.fullmatch(name):
        raise UserError(
            f"Expected a Python package name such as leader_election, but got {name!r}."
        )
    taken = {chapter.number: chapter.title for chapter in chapters()}
    if number in taken:
        raise UserError(f"Chapter {number} already exists: {taken[number]}.")
    folder = parent_dir / name
    if folder.exists():
        raise UserError(f"{folder} already exists. Choose another name.")
    template = PACKAGE_DIR / "chapter_template"
    shutil.copytree(template, folder, ignore=shutil.ignore_patterns("__pycache__"))
    title = name.replace("_", " ").capitalize()
    replace_in_file(folder / "lesson.md", "# 99 TODO: a title", f"# {number} {title}")
    replace_in_file(folder / "exercises.py", "chapter N:", f"chapter {number}:")
    (folder / "__init__.py").write_text(f'"""Chapter {number}: {title}."""\n', encoding="utf-8")
    return sorted(path for path in folder.rglob("*") if path.is_file())


def replace_in_file(path: Path, old: str, new: str) -> None:
    """Replace a string in a file."""
    path.write_text(path.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")
