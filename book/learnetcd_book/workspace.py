"""The workspace: a folder in the user's cache that lets a build reuse the previous one.

    with workspace("site") as work:
        work.run("Chapters", [Job("chapter 3", digest_of(its_files), make_its_pages)])

A job runs again only if its inputs have changed. A change to learnetcd itself, or to the title or
summary of any chapter, can affect every page, and therefore empties the workspace.
"""

import fcntl
import shutil
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ProcessPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from hashlib import blake2b
from importlib.metadata import distributions
from importlib.resources import files
from pathlib import Path

from platformdirs import user_cache_path

from learnetcd.errors import UserError
from learnetcd.util.progress import show_elapsed, with_progress
from learnetcd_book.python_runtime import PACKAGES
from learnetcd_lessons.content.chapter import chapters

Texts = Mapping[str, str]
"""The contents of files, by their paths in the workspace."""


@dataclass(frozen=True, slots=True)
class Job:
    """A part of the build that can run in another process."""

    name: str
    inputs: str
    """A digest of what it depends on, apart from learnetcd itself."""
    make: Callable[[], Texts]


@dataclass(frozen=True, slots=True)
class Workspace:
    """The files of the last build. Each finished job leaves a *stamp*: a file with its inputs."""

    folder: Path

    def run(self, label: str, jobs: Sequence[Job]) -> None:
        """Run the jobs that are out of date, on all cores, and write their files."""
        stale = [job for job in jobs if not self.is_up_to_date(job.name, job.inputs)]
        pool = ProcessPoolExecutor()
        try:
            futures = [pool.submit(job.make) for job in stale]
            for job, future in zip(with_progress(label, stale), futures, strict=True):
                with self.stamp_on_success(job.name, job.inputs):
                    self.write(future.result())
        finally:
            pool.shutdown(cancel_futures=True)

    def run_once(self, label: str, inputs: str, work: Callable[[], None]) -> None:
        """Call a function that writes into the workspace, unless that was done before."""
        if not self.is_up_to_date(label, inputs):
            with show_elapsed(label), self.stamp_on_success(label, inputs):
                work()

    def write(self, texts: Texts) -> None:
        """Write the files that differ, so that Sphinx does not read the others again."""
        for name, text in texts.items():
            path = self.folder / name
            data = text.encode(errors="surrogateescape")  # the manual's pictures may be binary
            if not path.is_file() or path.read_bytes() != data:
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(data)

    def is_up_to_date(self, name: str, inputs: str) -> bool:
        """Whether this work was finished with the same inputs."""
        stamp = self.folder / "stamps" / name
        return stamp.is_file() and stamp.read_text(encoding="utf-8") == inputs

    @contextmanager
    def stamp_on_success(self, name: str, inputs: str) -> Iterator[None]:
        """Count some work as finished only if it ends without an error."""
        (self.folder / "stamps" / name).unlink(missing_ok=True)
        yield
        self.write({f"stamps/{name}": inputs})


@contextmanager
def workspace(name: str) -> Iterator[Workspace]:
    """Open the workspace of one kind of build, waiting for any other build that uses it."""
    work = Workspace(user_cache_path("learnetcd") / name)
    try:
        work.folder.parent.mkdir(parents=True, exist_ok=True)
        lock = work.folder.with_suffix(".lock").open("w")
    except OSError as error:
        raise UserError(
            f"Can't write to the cache folder {work.folder.parent}: {error.strerror}. "
            "Set XDG_CACHE_HOME to a writable folder."
        ) from None
    with lock:
        with show_elapsed("Waiting for another build"):
            fcntl.flock(lock, fcntl.LOCK_EX)
        common = common_inputs_digest()
        # Every job depends on these inputs, so a change discards all results.
        if not work.is_up_to_date("learnetcd", common):
            shutil.rmtree(work.folder, ignore_errors=True)
            work.write({"stamps/learnetcd": common})
        yield work


def common_inputs_digest() -> str:
    """Return a digest of everything but the contents of the chapters."""
    chapter_files = set(_files_of(chapter.package for chapter in chapters()))
    code = [path for path in _files_of(PACKAGES) if path not in chapter_files]
    outline = [(chapter.slug, chapter.title, chapter.summary) for chapter in chapters()]
    installed = sorted(
        f"{distribution.name} {distribution.version}" for distribution in distributions()
    )
    return digest_of(code, repr([outline, installed, sys.version]))


def build_version() -> str:
    """Return a digest of the code and the chapters, which identifies a build to browsers."""
    return digest_of(_files_of(PACKAGES))[:8]


def _files_of(packages: Iterable[str]) -> Iterator[Path]:
    for package in packages:
        yield from list_package_files(package)


def list_package_files(package: str) -> list[Path]:
    """Return the source and data files of a package."""
    paths = Path(str(files(package))).rglob("*")
    return sorted(path for path in paths if path.is_file() and "__pycache__" not in path.parts)


def digest_of(paths: Iterable[Path], extra: str = "") -> str:
    """Return a digest of the names and contents of files."""
    hasher = blake2b(extra.encode(), digest_size=16)
    for path in paths:
        hasher.update(bytes(path) + b"\0" + path.read_bytes())
    return hasher.hexdigest()
