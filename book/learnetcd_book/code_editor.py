"""The code editor of the site's exercises: Ace, copied into the site so that it works offline.

    install_editor(out / "_static" / "editor")

Without these files the pages use a plain text area (`theme/work.js`).
"""

import tempfile
from pathlib import Path

from learnetcd_book.python_runtime import npm_pack, unpack_files

PACKAGE = "ace-builds@1.45.2"
FILES = (
    "LICENSE",
    "src-min-noconflict/ace.js",
    "src-min-noconflict/mode-python.js",
    "src-min-noconflict/theme-github_dark.js",
)


def install_editor(folder: Path) -> None:
    """Fetch the editor with npm, and copy the files that a page needs."""
    with tempfile.TemporaryDirectory(prefix="learnetcd-editor-") as work:
        unpack_files(npm_pack(PACKAGE, Path(work)), folder, FILES)
