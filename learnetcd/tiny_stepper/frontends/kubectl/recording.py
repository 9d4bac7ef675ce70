"""What etcd received while someone typed kubectl commands, and the file that stores it.

The file is gzipped, with one JSON object on each line:

    {"format": "learnetcd kubectl", "version": 2, "snapshot": "..."}
    {"line": "kubectl scale deployment web --replicas=3", "purpose": "", "output": ""}
    {"request": "...", "watcher": "", "actor": "kubectl", "status": 200, "ticket": 7}

Version 2 has added `output`, `ticket`, and the lines of an outage:

    {"up": ["m1", "m3"], "leader": ""}
    {"request": "...", "member": "m1", "actor": "kubectl", "stack": [], "ticket": 7, "error": ""}
    {"snapshot": "..."}

It has no responses: whichever store replays it supplies those.
"""

import gzip
import json
import re
import zlib
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import NamedTemporaryFile

from learnetcd.errors import UserError
from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.recording import Command, Item, Record, Recording, Restore
from learnetcd.tiny_stepper.frontends.kubectl.incidents import Members, Stall
from learnetcd.tiny_stepper.frontends.kubectl.validation import (
    build,
    check,
    decode_checked,
    type_hints,
)
from learnetcd.util.input_limits import KUBECTL_RECORDING

FORMAT = "learnetcd kubectl"
VERSION = 2
BUNDLED = Path(__file__).with_name("bundled.jsonl.gz")
"""`python -m tests.real_kubernetes.record_kubectl` writes it."""
OUTAGE = Path(__file__).with_name("outage.jsonl.gz")
"""`python -m tests.real_kubernetes.record_outage` writes it."""
KINDS = {"line": Command, "up": Members, "stack": Stall, "snapshot": Restore}
"""A field that only one kind of line has. Any other line is a `Record`."""
RENEWALS = re.compile(rb', \\"renewals\\": (\d+|null)(?=})')
"""A field that a `Lease` and a `Revoke` had up to 0.20. No replay reads it."""
SNAPSHOT = {
    "revision": int,
    "compacted": int,
    "history": list[api.Event],
    "leases": list[api.Lease],
}


def write_recording(recording: Recording, path: Path) -> None:
    """Replace a file at once with one that only its owner can read."""
    header = {"format": FORMAT, "version": VERSION, "snapshot": recording.snapshot}
    lines = [json.dumps(header), *map(encode_item, recording.items)]
    data = "\n".join(lines).encode()
    KUBECTL_RECORDING.check(len(data), "The recording")
    with NamedTemporaryFile(dir=path.parent, delete_on_close=False) as file:
        file.write(gzip.compress(data, compresslevel=6))
        file.close()
        Path(file.name).replace(path)


def encode_item(item: Item) -> str:
    """One line of the file."""
    kind: type = type(item)
    return json.dumps({name: getattr(item, name) for name in type_hints(kind)})


def read_recording(path: Path = BUNDLED) -> Recording:
    """Read a file, or raise `UserError`."""
    try:
        with gzip.open(path) as file:
            data = file.read(KUBECTL_RECORDING.maximum + 1)
        KUBECTL_RECORDING.check(len(data), path)
        first, *lines = RENEWALS.sub(b"", data).splitlines()
        header = json.loads(first)
        if header["format"] != FORMAT:
            raise ValueError(header["format"])
    except (FileNotFoundError, IsADirectoryError, PermissionError) as error:
        raise UserError(f"Cannot read {path}: {error.strerror}.") from None
    except gzip.BadGzipFile, zlib.error, EOFError, ValueError, KeyError, TypeError, RecursionError:
        raise UserError(
            f"{path} is corrupt, or is not a recording of `learnetcd kubernetes --tiny`."
        ) from None
    with _at_line(path, 1):
        check(header.get("version"), int, "version")
        if header["version"] > VERSION:
            raise UserError(f"{path} was recorded by a newer learnetcd. Upgrade to open it.")
        _check_snapshot(header.get("snapshot"))
    recording = Recording(header["snapshot"])
    for number, line in enumerate(lines, 2):
        if line.strip():
            with _at_line(path, number):
                recording.items.append(_decode_item(line))
    return recording


@contextmanager
def _at_line(path: Path, number: int) -> Iterator[None]:
    try:
        yield
    except (ValueError, RecursionError, api.RequestError) as error:
        problem = (
            f"invalid JSON ({error.msg})" if isinstance(error, json.JSONDecodeError) else error
        )
        raise UserError(f"{path} is corrupt at line {number}: {problem}.") from None


def _check_snapshot(text: object) -> None:
    parts = decode_checked(text, list, "snapshot")
    if len(parts) != len(SNAPSHOT):
        raise ValueError(f"`snapshot` must be a list of {', '.join(SNAPSHOT)}")
    for part, (name, hint) in zip(parts, SNAPSHOT.items(), strict=True):
        check(part, hint, f"snapshot.{name}")


def _decode_item(line: bytes) -> Item:
    fields = json.loads(line)
    check(fields, dict, "the line")
    item: Item = build(next((KINDS[name] for name in KINDS if name in fields), Record), fields)
    match item:
        case Record() | Stall():
            decode_checked(item.request, api.Request | api.Watch | api.Cancel, "request")
        case Restore():
            _check_snapshot(item.snapshot)
    if isinstance(item, Members | Stall):
        _check_names(item)
    return item


def _check_names(item: Members | Stall) -> None:
    names = [item.member] if isinstance(item, Stall) else [*item.up, *filter(None, [item.leader])]
    for name in names:
        if name not in NAMES:
            raise ValueError(f"a member is {name!r:.40}, but must be one of {', '.join(NAMES)}")
