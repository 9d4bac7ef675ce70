"""The prompt's files: one tree, with the shell's folders and text files, and the world's files.

    /root/notes.txt                 text, which the shell keeps
    /root/backup.db                 the world's `backup.db` (see `stepping.simulator.disks.files`)
    /root/S1.etcd/member/snap/db    the world's `S1.etcd`, together with member/wal
    /root/member.old/snap/db        the world's `member.old/`: a `member` folder with another name

The *world* is the simulated cluster, which holds the backups and the members' data directories.
A command edits its own copy of the tree, and then commits it. That turns the changes into the
world's decisions, or refuses all of them if the world cannot represent the result.

Left out: links, and access checks, because everything runs as root.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from posixpath import basename, dirname, join, normpath
from typing import NamedTuple

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.prompt.shell.scheduler import Scheduler, Steps, Wait
from learnetcd.stepping.prompt.shell.streams import Pipe
from learnetcd.stepping.simulator.decisions import CopyFile, MoveData, RemoveFile
from learnetcd.stepping.simulator.disks import files
from learnetcd.util.shell.syntax import ShellError, UnsupportedError

HOME = "/root"
FOLDERS = ("/", HOME, "/etc", "/home", "/mnt", "/opt", "/tmp", "/var", "/var/lib")
MAX_INODES = 2_000
DB = "/snap/db"
WAL = "/wal/0000000000000000-0000000000000000.wal"
"""The parts of a data directory, within its folder `member`."""
MISSING = "No such file or directory"
NOT_A_FOLDER = "Not a directory"
IS_A_FOLDER = "Is a directory"
SPLIT = (
    "separating a WAL from its database is not simulated, so nothing has changed. "
    "Move or remove the whole `member` folder, or use `etcdutl snapshot restore`."
)


class FileError(Exception):
    """A system call fails. The message is the operating system's."""


class Stored(NamedTuple):
    """A backup, or a part of a data directory, by its path in the world."""

    path: str
    part: str = ""
    """`DB` or `WAL`, or empty for a backup."""

    @property
    def database(self) -> str:
        """The path at which the world finds the backup, or the directory's database."""
        if self.part:
            return self.path + files.DATABASE
        return self.path


@dataclass(frozen=True, slots=True)
class Inode:
    """A file or, without content, a folder."""

    content: Pipe | Stored | None = None
    mode: int = 0o755
    modified: tuple[int, int] = (0, 0)
    """The time on the cluster's clock, and a count that orders the changes of one instant."""
    owner: str = "root"
    group: str = "root"

    @property
    def is_folder(self) -> bool:
        """Whether it is a folder."""
        return self.content is None


def absolute(name: str, folder: str = HOME) -> str:
    """The absolute path of a name, whether or not it exists."""
    return "/" + normpath(join(folder, name)).lstrip("/")


def world_path(path: str) -> str:
    """The world's name for an absolute path, which is relative within the home folder."""
    return "." if path == HOME else path.removeprefix(f"{HOME}/")


class FileSystem:
    """The inodes that all terminals share, by absolute path."""

    def __init__(self, scheduler: Scheduler) -> None:
        self.scheduler = scheduler
        self.inodes = dict.fromkeys(FOLDERS, Inode())
        self.changes = 0
        """The count in `Inode.modified`."""
        self.mounted = ""
        """The folder that etcd's container has mounted. The mount follows it if it is renamed."""

    def refresh(self) -> None:
        """Follow the world, whose files also appear and disappear without the shell."""
        world = self.scheduler.world
        stored = self._stored_files()
        for path, inode in list(self.inodes.items()):
            if isinstance(inode.content, Stored) and path not in stored:
                self._discard(path.removesuffix(inode.content.part))
        now = (world.now, self.changes)
        created = now if self.changes else (0, 0)  # what is there at first is old
        self.changes += 1
        for path, content in stored.items():
            inode = self.inodes.get(path, Inode(mode=0o600, modified=created))
            if content.part and world.alive(files.user_of(world, content.path)):
                inode = replace(inode, modified=now)
            self.inodes[path] = replace(inode, content=content)
            folder = dirname(path)
            while folder not in self.inodes:
                self.inodes[folder] = Inode(mode=0o700, modified=created)
                folder = dirname(folder)

    def _stored_files(self) -> dict[str, Stored]:
        """The world's backups and the parts of its data directories, by absolute path."""
        world = self.scheduler.world
        stored: dict[str, Stored] = {}
        for path in files.paths(world):
            if isinstance(world.files.get(path), files.Backup):
                stored.setdefault(absolute(path), Stored(path))
                continue
            folder = path if path.endswith("/") else f"{path}/member"
            for part in (DB, WAL):
                stored[absolute(folder) + part] = Stored(path, part)
        return stored

    def _discard(self, root: str) -> None:
        self.inodes = {path: inode for path, inode in self.inodes.items() if not is_in(path, root)}


def is_in(path: str, folder: str) -> bool:
    """Whether a path is a folder's own, or below it."""
    return path == folder or path.startswith(join(folder, ""))


class Tree:
    """One command's copy of the file system. A `name` is as typed, and a `path` is absolute."""

    def __init__(self, system: FileSystem, folder: str, hint: Callable[[str], None]) -> None:
        system.refresh()
        self._system = system
        self._hint = hint
        self._before = dict(system.inodes)
        self.inodes = dict(system.inodes)
        self.working_folder = folder

    def locate(self, name: str) -> str:
        """The path of a name. Raises `FileError` unless the folders that lead to it exist."""
        path = "/" if name.startswith("/") else self.working_folder
        for part in name.rstrip("/").split("/"):
            if not name or path not in self.inodes:
                raise FileError(MISSING)
            if not self.inodes[path].is_folder:
                raise FileError(NOT_A_FOLDER)
            path = absolute(part, path)
        if name.endswith("/") and path in self.inodes and not self.inodes[path].is_folder:
            raise FileError(NOT_A_FOLDER)
        return path

    def require(self, name: str) -> str:
        """The path of a name that exists, or else raise `FileError`."""
        if (path := self.locate(name)) not in self.inodes:
            raise FileError(MISSING)
        return path

    def find(self, name: str) -> Inode | None:
        """The inode of a name, if it exists."""
        try:
            return self.inodes[self.require(name)]
        except FileError:
            return None

    def is_folder(self, name: str) -> bool:
        """Whether a name refers to a folder."""
        inode = self.find(name)
        return inode is not None and inode.is_folder

    def is_vacant(self, name: str) -> bool:
        """Whether a name is an empty folder, or could be created as one with its parents."""
        target = absolute(name, self.working_folder)
        ancestors = [inode for path, inode in self.inodes.items() if is_in(target, path)]
        return all(inode.is_folder for inode in ancestors) and not self.children(target)

    def children(self, folder: str) -> list[str]:
        """The sorted names in a folder."""
        paths = [path for path in self.inodes if dirname(path) == folder and path != "/"]
        return sorted(map(basename, paths))

    def below(self, root: str) -> list[str]:
        """A path and all below it, each folder before its contents."""
        paths = [path for path in self.inodes if is_in(path, root)]
        return sorted(paths, key=lambda path: path.split("/"))

    def glob(self, pattern: str) -> list[str]:
        """The names that match a pattern. Only a dot matches the dot that hides a file."""
        names = [""]
        for part in pattern.split("/"):
            matches: list[str] = []
            for name in names:
                matches += [f"{name}{entry}/" for entry in self._matching(name or ".", part)]
                if len(matches) > MAX_INODES:
                    raise UnsupportedError(f"a wildcard with more than {MAX_INODES:,} matches")
            names = matches
        return sorted(name.removesuffix("/") for name in names)

    def _matching(self, folder: str, pattern: str) -> list[str]:
        if not self.is_folder(folder):
            return []
        if pattern in ("", ".", ".."):
            return [pattern]
        entries = self.children(self.locate(folder))
        if not pattern.startswith("."):
            entries = [entry for entry in entries if not entry.startswith(".")]
        return [entry for entry in entries if fnmatchcase(entry, pattern)]

    def read(self, name: str) -> str:
        """The text of a file."""
        if name == "/dev/null":
            return ""
        content = self.inodes[self.require(name)].content
        if isinstance(content, Stored):
            raise UnsupportedError(f"reading {name} as text", "Try `etcdutl snapshot status FILE`.")
        if content is None:
            raise FileError(IS_A_FOLDER)
        return content.text

    def put(self, path: str, inode: Inode) -> None:
        """Create or replace an inode, which is then the latest to have been modified."""
        self._system.changes += 1
        now = (self._system.scheduler.world.now, self._system.changes)
        self.inodes[path] = replace(inode, modified=now)

    def open(self, name: str, *, appends: bool = False) -> Pipe:
        """Create or empty a text file, unless it is appended to, and return it for writing."""
        path = self.locate(name)
        inode = self.inodes.get(path, Inode(Pipe(is_closed=True), 0o644))
        if inode.is_folder or name.endswith("/"):
            raise FileError(IS_A_FOLDER)
        if isinstance(inode.content, Stored) and (appends or inode.content.part):
            raise ShellError(f"writing into {name} is not simulated, so nothing has changed.")
        file = inode.content
        if not isinstance(file, Pipe):
            file = Pipe(is_closed=True)  # it replaces a backup
        if not appends:
            file.truncate()
        self.put(path, replace(inode, content=file))
        return file

    def commit(self) -> Steps[None]:
        """Make the changes real, or raise `ShellError` and make none."""
        removed = self._before.keys() - self.inodes.keys()
        added = self.inodes.keys() - self._before.keys()
        if self.working_folder in removed:
            raise UnsupportedError("moving or removing the working folder", "Leave it with `cd`.")
        yield from self._update_world()
        for folder in sorted({dirname(path) for path in added | removed}):
            if folder in self._before and folder in self.inodes:
                self.put(folder, self.inodes[folder])  # updates its modification time
        # Other jobs may have changed the shared inodes meanwhile, so copy only the differences.
        for path, inode in self.inodes.items():
            if inode is not self._before.get(path):
                self._system.inodes[path] = inode
        for path in removed:
            self._system.inodes.pop(path, None)

    def _update_world(self) -> Steps[None]:
        """Copy and remove the world's files until they match this tree."""
        scheduler = self._system.scheduler
        wanted = self._world_files()
        present = {_normalize(path): path for path in files.paths(scheduler.world)}
        if move := self._move_mount(wanted):
            moved = wanted.pop(move.path)
            del present[moved.path]
            yield Wait(lambda: not scheduler.world.alive(move.member), decision=move)
        for path, stored in wanted.items():
            if present.get(path) == stored.path:
                continue
            if files.user_of(scheduler.world, path):
                yield from self._remove(path)
            source = stored.path if stored.part == WAL else stored.database
            yield from scheduler.decide(CopyFile(source, path))
        for path in sorted(present.keys() - wanted.keys()):
            yield from self._remove(present[path])

    def _world_files(self) -> dict[str, Stored]:
        """What the world must have at each path. A WAL stands for its whole data directory."""
        stored: dict[str, Stored] = {}
        wanted: dict[str, Stored] = {}
        for path, inode in self.inodes.items():
            is_wal = isinstance(inode.content, Stored) and inode.content.part == WAL
            # A WAL must keep its name, and no other file may take that name.
            if is_wal != path.endswith(WAL):
                raise ShellError(SPLIT)
            if isinstance(inode.content, Stored):
                stored[path] = inode.content
        for folder in [path.removesuffix(WAL) for path in stored if path.endswith(WAL)]:
            wal = stored.pop(folder + WAL)
            if stored.pop(folder + DB, None) != Stored(wal.path, DB):
                raise ShellError(SPLIT)
            if basename(folder) == "member":
                wanted[world_path(dirname(folder))] = wal
            else:
                wanted[f"{world_path(folder)}/"] = wal
        return wanted | {world_path(path): backup for path, backup in stored.items()}

    def _move_mount(self, wanted: dict[str, Stored]) -> MoveData | None:
        """If the mounted folder has been renamed, follow it, and say where its member now runs."""
        mounted = self._system.mounted
        world = self._system.scheduler.world
        if not mounted or mounted in self.inodes:
            return None
        for path, stored in wanted.items():
            member = files.user_of(world, stored.path)
            old_path = absolute(stored.path)
            if world.alive(member) and is_in(old_path, mounted):
                # The path below the mount is unchanged, so what precedes it is the new mount.
                self._system.mounted = absolute(path).removesuffix(old_path.removeprefix(mounted))
                return MoveData(member, path)
        return None

    def _remove(self, path: str) -> Steps[None]:
        scheduler = self._system.scheduler
        member = files.user_of(scheduler.world, path)
        if scheduler.world.alive(member):
            self._hint(
                f"{member_name(member)} was running on {path}, so it has crashed. "
                "A real etcd exits within 30 seconds, when it next looks for old files."
            )
        yield from scheduler.decide(RemoveFile(path))


def _normalize(path: str) -> str:
    """The standard spelling of a path of the world, which keeps its final slash."""
    slash = "/" if path.endswith("/") else ""
    return world_path(absolute(path)) + slash
