"""The folder of a lecture's slides: the numbered images, and a page that shows and prints them.

Each file ends with a comment that holds a checksum of its content and the lecture's name. Writing
the slides again replaces only the files for which that still matches, and so never a file of the
lecturer's, a slide that they have edited, or a slide of another lecture.
"""

from collections.abc import Sequence
from hashlib import sha256
from html import escape
from importlib.resources import files
from pathlib import Path
from string import Template

from learnetcd.errors import UserError
from learnetcd_lectures.parts import Lecture
from learnetcd_lectures.slides.deck import HEIGHT, WIDTH, Slide

INDEX = "index.html"


def slide_files(lecture: Lecture, slides: Sequence[Slide]) -> dict[str, str]:
    """The slides in order, and then their page, by file name."""
    digits = max(2, len(str(len(slides))))
    numbered = {f"{number:0{digits}}.svg": slide for number, slide in enumerate(slides, start=1)}
    contents: dict[str, str] = {name: slide.svg for name, slide in numbered.items()}
    return contents | {INDEX: _index_page(lecture.title, numbered)}


def write_slides(lecture: Lecture, slides: Sequence[Slide], folder: Path) -> None:
    """Write the slides and their page. If another file is in the way, write nothing."""
    contents = slide_files(lecture, slides)
    if folder.exists() and not folder.is_dir():
        raise UserError(f"{folder} is a file, but --slides needs the name of a folder.")
    try:
        folder.mkdir(parents=True, exist_ok=True)
        _remove_earlier_slides(lecture, folder, needed=list(contents))
        for name, content in contents.items():
            with (folder / name).open("xb") as file:
                file.write(_with_checksum(lecture, content.encode()))
    except OSError as error:
        raise UserError(f"The slides cannot be written to {folder}: {error.strerror}.") from None


def _remove_earlier_slides(lecture: Lecture, folder: Path, needed: Sequence[str]) -> None:
    """Remove all of them, since the lecture may have become shorter."""
    numbered = (path for path in folder.glob("*.svg") if path.stem.isdecimal())
    earlier = [path for path in (*numbered, folder / INDEX) if _is_unchanged_slide(lecture, path)]
    for path in (folder / name for name in needed):
        if (path.exists() or path.is_symlink()) and path not in earlier:
            raise UserError(
                f"{path} already exists, and has been edited or does not belong to this lecture. "
                "Move it away, or choose another folder for --slides."
            )
    for path in earlier:
        path.unlink()


def _is_unchanged_slide(lecture: Lecture, path: Path) -> bool:
    if path.is_symlink() or not path.is_file():
        return False
    data = path.read_bytes()
    content, _, _ = data.rpartition(b"\n<!--")
    return data == _with_checksum(lecture, content)


def _with_checksum(lecture: Lecture, content: bytes) -> bytes:
    checksum = sha256(f"{lecture.name!a}".encode() + content).hexdigest()
    return content + f"\n<!-- learnetcd slides {checksum[:16]} -->\n".encode()


def _index_page(title: str, slides: dict[str, Slide]) -> str:
    package = files("learnetcd_lectures.slides")
    images = (f'<img src="{name}" alt="{escape(slide.words)}">' for name, slide in slides.items())
    return Template(package.joinpath("page.html").read_text("utf-8")).substitute(
        title=escape(title),
        size=f"{WIDTH}px {HEIGHT}px",
        images="\n".join(images),
        script=package.joinpath("paging.js").read_text("utf-8"),
    )
