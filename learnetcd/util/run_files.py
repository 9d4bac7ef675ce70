"""The files in which runs are saved: their names, and how to recognize the tiny edition's."""

from codecs import BOM_UTF8
from collections.abc import Callable, Collection
from contextlib import suppress
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.text import user_path

HEADER = "learnetcd tiny run"
USE_HEADER = f"{HEADER} of a use"
CLIENT_HEADER = f"{HEADER} of a client"


def is_tiny_run(name: str, header: str = HEADER) -> bool:
    """Whether a file has a run of the tiny edition. A pipe is left unread."""
    path = user_path(name)
    with suppress(OSError, ValueError):  # a share code may be too long for a file's name
        if path.is_file():
            with path.open("rb") as file:
                start = file.read(len(BOM_UTF8) + len(header))
            return start.removeprefix(BOM_UTF8).startswith(header.encode())
    return False


def save_as(text: str, write: Callable[[Path], object], overwritable: Collection[str] = ()) -> str:
    """Write the file that the user has named, and return its name. Only `name!` overwrites."""
    name = text.removesuffix("!")
    try:
        if not (text.endswith("!") or name in overwritable) and user_path(name).is_file():
            raise UserError(
                f"{name} already exists. Type another name, or {name}! to overwrite it."
            )
        write(user_path(name))
    except OSError as error:
        raise UserError(f"Cannot write {name}: {error.strerror}.") from error
    return name
