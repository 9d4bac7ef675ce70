"""Add bytecode to the site's archives, so that a page need not compile Python at each visit.

Bytecode is specific to a version of Python, so this module runs in Pyodide, under node, while the
site is built (`python_runtime`). It compiles only the modules that a page imports. Python checks
the bytecode of our packages against a hash of the source, and ignores it if the source has changed.
"""

import json
import marshal
import sys
from collections.abc import Iterable, Iterator
from importlib import import_module
from importlib.util import MAGIC_NUMBER, cache_from_source, source_hash
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile

from learnetcd_book.source_archive import read_archive, write_archive

# The flags of a `.pyc` file that say whether Python compares it with its source (PEP 552).
UNCHECKED_HASH = 0b01
CHECKED_HASH = 0b11

COMMON_REQUESTS: tuple[dict[str, object], ...] = (
    {"playground": True, "code": "", "step": 0},
    {"transcript": {"title": "Rehearsal", "commands": [], "members": 3}},
    {"hears": {"stage": {"do": "next"}}},
    {"hears": {"stage": {"do": "run", "words": "etcdctl put x 1"}}},
    {"hears": {"stage": {"do": "run", "words": "etcdctl get x"}}},
    {"hears": {"stage": {"do": "show", "picture": "raft"}}},
)
TINY_REQUESTS: tuple[dict[str, object], ...] = (
    {"scene": "split", "beat": 1, "picture": "raft"},
    {"hears": {"stage": {"do": "tab", "words": "code"}}},
)


def add_bytecode(standard_library: str, source: str) -> None:
    """Add `.pyc` files to the archives of the standard library and of our packages."""
    rehearse_visit()
    # The standard library never changes. It stays zipped, so its bytecode goes next to the source.
    with ZipFile(standard_library, "a", ZIP_DEFLATED) as archive:
        for name in list(imported_files(archive.namelist())):
            archive.writestr(f"{name}c", compile_to_pyc(archive.read(name), name, UNCHECKED_HASH))
    files = read_archive(Path(source))
    for name in list(imported_files(files)):
        files[cache_from_source(name)] = compile_to_pyc(files[name], name, CHECKED_HASH)
    write_archive(Path(source), files)


def rehearse_visit() -> None:
    """Do what readers commonly do, to import the modules that it needs."""
    import_module("learnetcd_book.startup")
    import_module("learnetcd_book.exercises_in_page")
    page = import_module("learnetcd_book.in_page")
    for request in COMMON_REQUESTS:
        page.reply(json.dumps({"cluster": 0, **request}))
    for request in TINY_REQUESTS:
        page.reply(json.dumps({"cluster": 1, **request}))


def imported_files(names: Iterable[str]) -> Iterator[str]:
    """Yield those of an archive's modules that have been imported."""
    paths = {getattr(module, "__file__", None) or "" for module in list(sys.modules.values())}
    for name in names:
        if name.endswith(".py") and any(path.endswith(f"/{name}") for path in paths):
            yield name


def compile_to_pyc(source: bytes, path: str, flags: int) -> bytes:
    """Compile a module to the contents of a `.pyc` file."""
    code = compile(source, path, "exec", dont_inherit=True)
    header = MAGIC_NUMBER + flags.to_bytes(4, "little") + source_hash(source)  # PEP 552
    return header + marshal.dumps(code)
