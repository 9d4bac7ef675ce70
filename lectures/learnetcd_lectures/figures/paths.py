r"""Find a file by a name that was pasted from a shell, a file manager or a browser.

"my disk.png"      my\ disk.png      ~/disk.png      img\disk.png      file:///img/my%20disk.png
"""

import os
import re
import unicodedata
from collections.abc import Iterator
from pathlib import Path
from urllib.request import url2pathname

from learnetcd.errors import UserError

QUOTES = "\"'`“”\u2018\u2019<>"
DIRECTION_MARKS = "\u202a\u202c"
"""Windows puts these invisible characters around a path that is copied from a file's properties."""


def find_file(name: str, folder: Path) -> Path:
    """Return the first reading of the name that exists, or else the one to report as missing."""
    if "\0" in name:
        raise UserError(f"a file's name cannot contain a null character, as {name!r} does.")
    bare = name.strip(QUOTES + DIRECTION_MARKS)
    for spelling in (name, *_spellings(bare)):
        for path in (folder / spelling, folder / os.path.expanduser(spelling)):  # it never raises
            if path.exists():
                return path
    return folder / bare


def _spellings(name: str) -> Iterator[str]:
    readings = (
        name,
        name.replace("\\", "/"),  # from Windows
        re.sub(r"\\(.)", r"\1", name),  # from a shell
        url2pathname(name.removeprefix("file://")),
        re.sub(r"\s", " ", name),  # from a word processor
    )
    for reading in readings:
        yield reading
        # macOS may store an accent apart from its letter.
        yield unicodedata.normalize("NFC", reading)
        yield unicodedata.normalize("NFD", reading)
