"""Finds the files of a folder that its members import, without running any of them.

    find_modules(folder)    {"raft": folder / "raft.py", "util.config": folder / "util/config.py"}

Other files, such as an editor's backup, are never read, so a mistake in one does not matter.
"""

import ast
from collections.abc import Iterator
from functools import lru_cache
from os.path import isfile
from pathlib import Path

from learnetcd.util.edits import FOLDER, RELEASED, SUBFOLDERS

PARTS = {
    "": "commands state etcd routes",
    "v2/": "__init__ deadlines tree watches formats keys",
    "v3/": "__init__ api store watch messages writes reads leases streams order",
    "cluster/": "__init__ roster membership transport peers members bootstrap backup urls",
}
WHOLE_FILES = tuple(f"{part}{name}.py" for part, names in PARTS.items() for name in names.split())
"""What a whole member runs besides the core."""
V3_FILES = {"etcd.py", "state.py", "cluster/peers.py"} | {
    name for name in WHOLE_FILES if name.startswith("v3/")
}
"""Those on which v3 requests depend."""
PROCESS_MODULES = "files launcher options outboxes ports printer reports settings startup upgrade"
PROCESS_FILES = {"__main__.py", *(f"process/{name}.py" for name in PROCESS_MODULES.split())}
UNSIMULATED = PROCESS_FILES | {"v3/compactor.py"}
"""The files that only a real member runs."""
PACKAGE = "__init__"
"""The name of the folder's own module."""


def simulated_files(*, whole: bool) -> tuple[str, ...]:
    """The released files that a cluster runs."""
    return (*RELEASED, *(WHOLE_FILES if whole else ()))


def module_name(file: str) -> str:
    """`v3.store` for `v3/store.py`."""
    return file.removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def find_modules(folder: Path, *, whole: bool = False) -> dict[str, Path]:
    """The file of each module, by its name within the folder. A package is its `__init__.py`."""
    found: dict[str, Path] = {}
    names = [module_name(name) for name in simulated_files(whole=whole)]
    tried = set()
    while names:
        name = names.pop(0)
        if name in tried:
            continue
        tried.add(name)
        path = folder.joinpath(*name.split("."))
        for file in path / "__init__.py", path.with_name(f"{path.name}.py"):
            if name not in found and isfile(file):  # `Path.is_file` raises in a locked folder
                found[name] = file
                names += _imported_by(file, folder)
    return found


@lru_cache(maxsize=2048)
def local_name(name: str, level: int, importer: Path, folder: Path) -> str | None:
    """What an import calls a module within the folder: "" for the folder, or None if outside."""
    if level:
        parts = importer.parent.parts[len(folder.parts) :] if folder in importer.parents else ()
        if level > len(parts) + 1:
            return None
        return ".".join(filter(None, [*parts[: len(parts) + 1 - level], name]))
    package = "learnetcd.tiny" if is_own_folder(folder) else folder.name
    if name == package or name.startswith(f"{package}."):
        return name.removeprefix(package).removeprefix(".")
    return None


@lru_cache(maxsize=64)
def is_own_folder(folder: Path) -> bool:
    """Whether a folder is `learnetcd/tiny/`, and not a copy."""
    return folder.resolve() == FOLDER.resolve()


def _imported_by(file: Path, folder: Path) -> Iterator[str]:
    """The names that may be modules: `from .util import config` does not say which are."""
    try:
        imports = _imports(file.read_bytes())
    except OSError, SyntaxError, ValueError:  # whoever loads the file reports that
        return
    for name, level in imports:
        local = local_name(name, level, file, folder)
        if local == "":
            yield PACKAGE
        elif local:
            parts = local.split(".")
            yield from (".".join(parts[:end]) for end in range(1, len(parts) + 1))


@lru_cache(maxsize=64)
def _imports(source: bytes) -> list[tuple[str, int]]:
    """Each imported name, with the number of dots before it."""
    found = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            found += [(alias.name, 0) for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            module = node.module or ""
            found.append((module, node.level))
            found += [(f"{module}.{alias.name}".lstrip("."), node.level) for alias in node.names]
    return found


@lru_cache(maxsize=64)
def file_name(path: str) -> str:
    """How to refer to a file. IPython names a cell by a number, or as `<ipython-input-1>`."""
    stem = Path(path).stem
    if Path(path).parent.name in SUBFOLDERS:
        return f"{Path(path).parent.name}/{Path(path).name}"
    return "your cell" if stem.isdigit() or stem.startswith("<") else Path(path).name
