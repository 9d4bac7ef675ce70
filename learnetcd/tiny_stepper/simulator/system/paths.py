"""`pathlib.Path`: on the simulated calls inside a data directory, and the real one elsewhere."""

import sys
from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import partial
from pathlib import Path, PurePath
from types import GeneratorType
from typing import Any, Self

from learnetcd.tiny_stepper.simulator.system import calls
from learnetcd.tiny_stepper.simulator.system.files import open_file
from learnetcd.tiny_stepper.simulator.system.hiding import is_hidden
from learnetcd.tiny_stepper.simulator.system.routing import is_simulated
from learnetcd.tiny_stepper.simulator.system.unsupported import Unsupported

if sys.platform == "win32":
    from pathlib import PureWindowsPath as NativePath
else:
    from pathlib import PurePosixPath as NativePath

DISK_METHODS = {
    name
    for name in dir(Path)
    if not (name.startswith("_") or hasattr(PurePath, name)) and callable(getattr(Path, name))
}
WITH_TARGET = ("rename", "replace", "copy", "copy_into", "move", "move_into")
CHANGING = ("chmod", "lchmod", "hardlink_to", "mkdir", "rmdir", "symlink_to", "touch", "unlink")
"""The methods that write do so through `open`."""


class SimulatedPath(NativePath):
    """The methods of `pathlib.Path` that a WAL needs."""

    exists = calls.exists
    is_dir = calls.isdir
    is_file = calls.isfile
    stat = calls.stat
    open = open_file

    @classmethod
    def cwd(cls) -> Self:
        """The real working directory."""
        return cls(Path.cwd())

    @classmethod
    def home(cls) -> Self:
        """The user's real home directory."""
        return cls(Path.home())

    def resolve(self, strict: bool = False) -> Self:
        """Make the path absolute."""
        return type(self)(calls.abspath(self))

    absolute = expanduser = resolve

    def mkdir(self, mode: int = 0, parents: bool = False, exist_ok: bool = False) -> None:
        """Create the directory."""
        calls.makedirs(self, mode, exist_ok)

    def iterdir(self) -> Iterator[Self]:
        """The paths in the directory."""
        return (self / name for name in calls.listdir(self))

    def glob(self, pattern: str) -> Iterator[Self]:
        """The paths in the directory whose names match."""
        if "/" in pattern:
            raise Unsupported("`Path.glob` across directories")
        return (path for path in self.iterdir() if fnmatchcase(path.name, pattern))

    def touch(self, mode: int = 0, exist_ok: bool = True) -> None:
        """Create the file."""
        open_file(self, "ab" if exist_ok else "xb").close()

    def read_bytes(self) -> bytes:
        """Read the whole file."""
        with open_file(self, "rb") as file:
            return bytes(file.read())

    def read_text(self, encoding: str = "utf-8", errors: str = "strict") -> str:
        """Read the whole file as text."""
        return self.read_bytes().decode(encoding, errors)

    def write_bytes(self, data: bytes) -> int:
        """Overwrite the file, without an fsync."""
        with open_file(self, "wb") as file:
            return file.write(data)

    def write_text(self, data: str, encoding: str = "utf-8", errors: str = "strict") -> int:
        """Overwrite the file with text."""
        return self.write_bytes(data.encode(encoding, errors))

    def replace(self, target: object) -> Self:
        """Rename the file."""
        calls.replace(self, target)
        return type(self)(str(target))

    rename = replace

    def unlink(self, missing_ok: bool = False) -> None:
        """Remove the file."""
        if calls.exists(self) or not missing_ok:
            calls.unlink(self)

    def __fspath__(self) -> str:
        if is_simulated(self):
            raise Unsupported("this call, which would use the real disk")
        return str(self)

    def __getattribute__(self, name: str) -> object:
        if name in DISK_METHODS and not is_simulated(self):
            return partial(_call_real, self, name)
        return super().__getattribute__(name)

    def __getattr__(self, name: str) -> object:
        if not name.startswith("_") and hasattr(Path, name):
            raise Unsupported(f"`Path.{name}`")
        raise AttributeError(f"'Path' object has no attribute {name!r}")


def _call_real(path: SimulatedPath, method: str, *arguments: Any, **options: Any) -> object:  # noqa: ANN401 (the method's)
    if method in WITH_TARGET:
        target = SimulatedPath(arguments[0] if arguments else options["target"])
        if is_simulated(target):
            raise Unsupported("moving a file from the real disk into the data directory")
        if is_hidden():
            return target
    if method in CHANGING and is_hidden():
        return None
    return _from_real(getattr(Path(str(path)), method)(*arguments, **options))


def _from_real(result: object) -> object:
    if isinstance(result, Path):
        return SimulatedPath(result)
    if isinstance(result, GeneratorType | map):
        return map(_from_real, result)
    return result
