"""Staging: a new data directory appears complete, or not at all.

    DATA/incomplete/member/snap, wal      written first
    DATA/member/snap, wal                 renamed into place, the WAL last

A member would start from a half-written directory as if it had no keys, so it refuses to start
while it finds `incomplete` but no WAL. The files are staged inside DATA rather than beside it,
because DATA is often a mount point.
"""

import os
import shutil
import signal
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.storage.directory import PRIVATE_FOLDER, Directory
from learnetcd.etcd.storage.real_files import RealFiles


@contextmanager
def staged(target: Directory) -> Iterator[Directory]:
    """Yield a directory to fill, which then becomes `target`. A failure removes all that is new."""
    root = Path(target.root)
    wal = Path(target.wal)
    if wal.exists() and not is_empty_directory(wal):
        raise UserError(f'wal-dir "{wal}" exists')
    if Path(target.snap).resolve().is_relative_to(wal.resolve()):
        raise UserError(f'wal-dir "{wal}" would contain the database: choose another directory')
    draft = target.draft
    try:
        with clean_up_on_sigterm(), ExitStack() as undo:
            _make_folder(root, undo)
            if target.wal_dir:
                _make_folder(wal.parent, undo)
            _create_draft(draft, undo)
            yield draft
            _move_into_place(draft, target, undo)
            undo.pop_all()  # success: keep everything
    except OSError as error:
        path = error.filename2 or error.filename or target.root  # filename2 is a rename's target
        raise UserError(f"cannot create {path}: {str(error.strerror).lower()}") from None


def _create_draft(draft: Directory, undo: ExitStack) -> None:
    for path in (draft.root, draft.wal_dir):
        if path:
            os.mkdir(path, PRIVATE_FOLDER)  # fails if another command is writing here
            undo.callback(shutil.rmtree, path, ignore_errors=True)
    undo.callback(shutil.rmtree, draft.temporary_wal, ignore_errors=True)


def _move_into_place(draft: Directory, target: Directory, undo: ExitStack) -> None:
    files = RealFiles()
    _make_folder(Path(target.member), undo)
    for old, new in ((draft.snap, target.snap), (draft.wal, target.wal)):
        files.rename(old, new)
        undo.callback(shutil.rmtree, new, ignore_errors=True)
        files.sync_folder(str(Path(new).parent))
    files.remove_folder(draft.root)


def _make_folder(folder: Path, undo: ExitStack) -> None:
    """Create a directory and its missing parents, which `undo` removes if they are empty."""

    def remove() -> None:
        with suppress(OSError):
            folder.rmdir()

    if not folder.is_dir():
        _make_folder(folder.parent, undo)
        RealFiles().make_folder(str(folder), PRIVATE_FOLDER)
        undo.callback(remove)
        RealFiles().sync_folder(str(folder.parent))


def is_empty_directory(path: str | Path) -> bool:
    """Whether a path is a readable, empty directory, such as a new volume."""
    try:
        return not os.listdir(path)
    except OSError:
        return False


@contextmanager
def clean_up_on_sigterm() -> Iterator[None]:
    """Let SIGTERM, with which schedulers end an overdue job, unwind the stack like an error."""
    with ExitStack() as restore:
        with suppress(ValueError):  # only the main thread receives signals
            # By the convention of shells, a process that signal N ends has exit code 128 + N.
            previous = signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
            restore.callback(signal.signal, signal.SIGTERM, previous)
        yield
