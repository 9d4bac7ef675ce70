"""Copy a chapter's figures next to a saved lecture, so that no later edition can change them.

figure: 3 A member's roles      becomes      figure: mine-figures/a-members-roles.svg
"""

import re
from pathlib import Path

from learnetcd_lectures.figures.loading import load_picture

FIGURE_LINE = re.compile(r"^figure: (\d+ (.+))$", re.M)
WORDS_IN_NAME = 4


def write_figure_files(text: str, lecture_path: Path) -> str:
    """Write a review's figures, and return a text that refers to those files."""
    folder = lecture_path.with_name(f"{lecture_path.stem}-figures")

    def copy(line: re.Match[str]) -> str:
        name, caption = line.groups()
        data = load_picture(name, folder).data
        words = re.findall(r"\w+", caption.lower().replace("'", ""))
        path = _free_path(folder, "-".join(words[:WORDS_IN_NAME]), data)
        try:
            folder.mkdir(exist_ok=True)
            path.write_bytes(data)
        except OSError:  # the lecture also works with the chapter's own figure
            return line[0]
        return f"figure: {folder.name}/{path.name}"

    return FIGURE_LINE.sub(copy, text)


def _free_path(folder: Path, stem: str, data: bytes) -> Path:
    """A path that holds no other picture, such as an earlier copy that the lecturer has edited."""
    path = folder / f"{stem}.svg"
    number = 1
    while path.is_file() and path.read_bytes() != data:
        number += 1
        path = folder / f"{stem}-{number}.svg"
    return path
