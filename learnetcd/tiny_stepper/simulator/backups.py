"""The backups that a run has taken. None of them is a real file."""

import json
from collections.abc import Iterable
from contextlib import suppress
from zlib import crc32

from learnetcd.errors import UserError
from learnetcd.tiny.process.upgrade import convert_backup
from learnetcd.tiny_stepper.simulator.client import Request

OPERATIONS = ("backup", "snapshot save")


def find_backup(name: str, requests: Iterable[Request]) -> str:
    """Return the latest backup that was saved under a name, or raise `UserError`."""
    saves = (request for request in requests if request.operation in OPERATIONS)
    saved = {save.key: save.response.value for save in saves if save.response.value}
    if name not in saved:
        advice = f"It has: {', '.join(saved)}" if saved else f"First type: snapshot save {name}"
        raise UserError(f"This run has no backup named {name!r}. {advice}")
    return saved[name]


def check_backup(text: str) -> str:
    """Return the state in a backup, or raise `UserError`."""
    with suppress(ValueError, TypeError, RecursionError):
        match json.loads(text):
            case {"data": str(data), "crc32": checksum} if checksum == crc32(data.encode()):
                return convert_backup(data)
    raise UserError("Expected what `backup()` has returned, but this is damaged or something else.")
