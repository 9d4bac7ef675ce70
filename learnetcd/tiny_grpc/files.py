"""What `snapshot status`, `snapshot restore` and `backup` do with the tiny edition's files."""

import shlex
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import NamedTuple
from zlib import crc32

import trio

from learnetcd.errors import UserError
from learnetcd.tiny.process import files, options, startup
from learnetcd.tiny.state import State
from learnetcd.tiny.v3.api import Keys
from learnetcd.tiny.wal import WalError


class Summary(NamedTuple):
    """What a backup holds."""

    checksum: int
    revision: int
    keys: int
    size: int


def summarize(file: Path) -> Summary:
    """Check a backup. As in etcd, only the v3 store's keys are counted."""
    with _reporting_errors():
        state = files.read_backup(file)
    return summarize_state(state, file.stat().st_size)


def summarize_state(state: State, size: int) -> Summary:
    """Summarize a backup that has been read."""
    checksum = crc32(state.snapshot().encode())
    return Summary(checksum, state.v3.revision, len(state.v3.current(Keys())), size)


def restore(file: Path, name: str, directory: Path, flags: list[str]) -> str:
    """Fill one member's data directory, and return the command that starts it."""
    member = ["--v3", f"--name={name}", f"--data-dir={directory}"]
    parsed = options.parse_options([*member, *flags, f"--restore={file}"], "snapshot restore")
    with _reporting_errors():
        trio.run(startup.restore, parsed)
    return shlex.join(["learnetcd", "tiny", *member])


def back_up(source: Path, target: Path) -> str:
    """Copy a member's data as a new cluster of one, and return the command that starts it."""
    name = source.resolve().name
    with _reporting_errors():
        us, log = files.peek(source, name, {name: options.PEER_URL})
        if log.last.index == 0:
            raise UserError(f"{source} has no data yet, because its member has only just joined.")
        if not files.is_blank(target) or (target / "member").exists():
            raise UserError(f"{target} already has data. Choose another --backup-dir.")
        with closing(files.open_wal(target)) as wal:
            trio.run(files.save, wal, *startup.found_alone(us.url, log))
    member = [f"--name={name}", f"--data-dir={target}"]
    return shlex.join(["learnetcd", "tiny", *member, "--force-new-cluster"])


@contextmanager
def _reporting_errors() -> Iterator[None]:
    try:
        yield
    except (OSError, WalError) as error:
        raise UserError(str(error)) from None
