"""The compiled core: the same pages as machine code, two to four times as fast.

    make fast                     compiles the core into the environment
    learnetcd serve ...           uses them, as all commands do that compute for long
    LEARNETCD_COMPILED=0          no command uses them
    LEARNETCD_COMPILED=1          each program does that imports learnetcd

Both forms do the same, byte for byte. Where code is shown, edited or replaced, in the screen and in
lessons, the plain source runs. One process uses one form: that is decided before it imports a page
of the core.

The package `learnetcd_compiled` has a file for each compiled page, and a stamp. When the source has
changed since, the plain source runs, and a sentence says so.

`packaging/compile.py` makes that package.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from hashlib import blake2b
from importlib.machinery import EXTENSION_SUFFIXES, ExtensionFileLoader, ModuleSpec
from importlib.util import find_spec
from pathlib import Path
from types import ModuleType

SWITCH = "LEARNETCD_COMPILED"
"""The environment variable."""

SOURCE = Path(__file__).parent
"""The folder of the plain pages."""

COMPILED_FROM = ("core", "etcd", "server", "simulator", "verification")
"""The folders whose pages are compiled."""


class CompiledFinder:
    """Finds the compiled pages, before Python finds their source."""

    def __init__(self, folder: Path) -> None:
        """`folder` is the package `learnetcd_compiled`."""
        self._folder = folder

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Find a page."""
        if not name.startswith("learnetcd"):
            return None
        file = f"{self._folder.joinpath(*name.split('.'))}{EXTENSION_SUFFIXES[0]}"
        if not os.path.exists(file):
            return None
        spec = ModuleSpec(name, ExtensionFileLoader(name, file), origin=file)
        spec.has_location = True
        return spec


def use() -> None:
    """Let this process use the compiled core, if there is one and nothing speaks against it."""
    if os.environ.get(SWITCH) == "0" or in_use() or "learnetcd.core" in sys.modules:
        return
    folder = compiled_folder()
    if folder is None:
        return
    if is_current(folder):
        sys.meta_path.insert(0, CompiledFinder(folder))
        return
    print(
        "learnetcd: the compiled core is older than the source, so the plain source runs. "
        "`make fast` compiles it again.",
        file=sys.stderr,
    )


def in_use() -> bool:
    """Whether this process uses the compiled core."""
    return any(isinstance(finder, CompiledFinder) for finder in sys.meta_path)


def compiled_folder() -> Path | None:
    """The folder of the compiled core, if there is one for this version of Python."""
    package = find_spec("learnetcd_compiled")
    if package is None or package.origin is None:
        return None
    folder = Path(package.origin).parent
    shared = folder / f"learnetcd__mypyc{EXTENSION_SUFFIXES[0]}"
    return folder if shared.exists() else None


# --- is it as new as the source? ----------------------------------------------------------------


def is_current(folder: Path) -> bool:
    """Whether the source is still what was compiled.

    The times of the files say it at once, nearly always. A page that was copied or checked out is
    newer than the stamp and may have the same text, so then a digest decides.
    """
    stamp = folder / "stamp"
    compiled_at = stamp.stat().st_mtime_ns
    if all(page.stat().st_mtime_ns < compiled_at for page in pages()):
        return True
    if stamp.read_text() != digest():
        return False
    with suppress(OSError):  # the folder may belong to another user: then the digest decides again
        os.utime(stamp)
    return True


def pages() -> Iterator[Path]:
    """The plain pages of which one may have changed."""
    for folder in COMPILED_FROM:
        yield from (SOURCE / folder).rglob("*.py")


def digest() -> str:
    """One short text for all that they say."""
    hasher = blake2b(digest_size=16)
    for page in sorted(pages()):
        hasher.update(page.read_bytes())
    return hasher.hexdigest()
