"""Stubs that let a type checker resolve old import paths such as `learnetcd.raft`.

    learnetcd-stubs/raft/__init__.pyi     from learnetcd.etcd.raft import *

`learnetcd/old_names/` resolves old paths at run time. Type checkers read a `PACKAGE-stubs` folder
instead (PEP 561). Each build generates these folders from the same tables (`build_hook.py`), so no
generated file is checked in. `partial` sends the checker to the package for all other modules.

Only the paths that a release made public get a stub. `public_old_paths.txt` lists them.
"""

import runpy
import sys
from pathlib import Path

ROOT = Path(__file__).parents[1]
MOVED = runpy.run_path(str(ROOT / "learnetcd/old_names/moved.py"))
RENAMED = runpy.run_path(str(ROOT / "learnetcd/old_names/renamed.py"))["RENAMED"]
PUBLIC = Path(__file__).with_name("public_old_paths.txt").read_text(encoding="utf-8").split()


def write_stubs(folder: Path, package: str = "learnetcd") -> None:
    """Write one stub for each old public path within a top-level package."""
    folder.mkdir(exist_ok=True)
    (folder / "py.typed").write_text("partial\n")
    source = ROOT / package.partition("_")[2] / package
    for old_path in public_paths(package):
        module = MOVED["new_path"](old_path, package)
        if module == old_path:
            continue
        is_package = source.joinpath(*module.split("."), "__init__.py").exists()
        location = folder.joinpath(*old_path.split("."))
        stub = location / "__init__.pyi" if is_package else location.with_suffix(".pyi")
        stub.parent.mkdir(parents=True, exist_ok=True)
        stub.write_text(generate_stub(f"{package}.{module}"))


def public_paths(package: str) -> set[str]:
    """The listed paths within a top-level package, and the packages that contain them."""
    paths: set[str] = set()
    for path in PUBLIC:
        top, *parts = path.split(".")
        if top == package:
            paths.update(".".join(parts[: end + 1]) for end in range(len(parts)))
    return paths


def generate_stub(module: str) -> str:
    """One line for the module, and one for each name that has changed in it."""
    lines = [f"from {module} import *"]
    lines += [
        f"{old} = {new}" for old, new in RENAMED.get(module, {}).items() if old.isidentifier()
    ]
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    for name in MOVED["MOVED_IN"]:
        write_stubs(Path(sys.argv[1], f"{name}-stubs"), name)
