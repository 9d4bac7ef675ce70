"""The commands that list files, their sizes and their checksums: `ls`, `du`, `df`, `sha256sum`."""

from collections.abc import Iterable, Iterator
from hashlib import sha256
from math import ceil
from posixpath import join
from stat import S_IFDIR, S_IFREG, filemode
from typing import NamedTuple

from learnetcd.stepping.prompt.cluster import backups
from learnetcd.stepping.prompt.shell import hints
from learnetcd.stepping.prompt.shell.arguments import open_input, parse_options
from learnetcd.stepping.prompt.shell.context import Builtin, Context
from learnetcd.stepping.prompt.shell.file_system import MISSING, WAL, FileError, Stored, Tree
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.streams import Pipe, join_lines
from learnetcd.stepping.prompt.shell.utilities import format_time
from learnetcd.stepping.simulator.disks.disk_faults import FULL
from learnetcd.util.shell.syntax import UnsupportedError
from learnetcd.util.text import text_to_bytes

BLOCK_BYTES = 4096
WAL_BYTES = 64_000_000
DISK_BYTES = 50 * 2**30


class Entry(NamedTuple):
    """A file under the name by which it is listed."""

    name: str
    path: str


class Listing:
    """The options and files of one command."""

    def __init__(self, command: str, context: Context, arguments: list[str]) -> None:
        """Parse the arguments, and report the names that do not exist."""
        self.options, self.typed = parse_options(command, arguments)
        self.tree = context.tree()
        self.world = context.scheduler.world
        self.names = [] if self.typed else ["."]
        self.has_failed = False
        for name in self.typed:
            if self.tree.find(name):
                self.names.append(name)
            else:
                context.stderr.write(f"{command}: cannot access '{name}': {MISSING}\n")
                context.hint(hints.missing_file_hint(name))
                self.has_failed = True

    def size(self, path: str) -> int:
        """The length of a file in bytes."""
        match self.tree.inodes[path].content:
            case Stored() as file if file.part == WAL:
                return WAL_BYTES
            case Stored() as file:
                return backups.size(self.world, file)
            case Pipe(text=text):
                return len(text_to_bytes(text))
        return BLOCK_BYTES

    def usage(self, paths: Iterable[str]) -> int:
        """The bytes that some files occupy, in whole blocks."""
        return sum(ceil(self.size(path) / BLOCK_BYTES) for path in paths) * BLOCK_BYTES

    def format_size(self, size: int, unit: int = 1024) -> str:
        """A size as a number of units or, with `-h`, rounded up as in `4.0K` and `62M`."""
        if "h" not in self.options:
            return str(size // unit)
        for suffix, factor in (("G", 1024**3), ("M", 1024**2), ("K", 1024)):
            if size >= factor:
                rounded = ceil(10 * size / factor) / 10
                if rounded >= 10:
                    rounded = ceil(rounded)
                return f"{rounded}{suffix}"
        return str(size)


def _ls(context: Context, arguments: list[str]) -> int:
    listing = Listing("ls", context, arguments)
    files = []
    sections: list[str] = []
    for entry in _sorted_entries(listing, folder="", names=listing.names):
        if listing.tree.is_folder(entry.path) and "d" not in listing.options:
            sections += _sections(listing, entry.name)
        else:
            files.append(entry)
    if files:
        sections.insert(0, join_lines(_rows(listing, files)))
    context.stdout.write("\n".join(sections))
    return 2 if listing.has_failed else 0


def _sorted_entries(listing: Listing, folder: str, names: list[str]) -> list[Entry]:
    tree = listing.tree
    entries = [Entry(name, tree.locate(join(folder, name))) for name in sorted(names)]
    if "t" in listing.options:
        entries.sort(key=lambda entry: tree.inodes[entry.path].modified, reverse=True)
    if "r" in listing.options:
        entries.reverse()
    return entries


def _sections(listing: Listing, folder: str) -> Iterator[str]:
    """The contents of a folder and, with `-R`, those of each folder below it."""
    tree = listing.tree
    names = [".", "..", *tree.children(tree.locate(folder))]
    if "a" not in listing.options:
        names = [name for name in names if not name.startswith(".")]
    entries = _sorted_entries(listing, folder, names)
    heading = []
    if len(listing.typed) > 1 or "R" in listing.options:
        heading.append(f"{folder}:")
    if "l" in listing.options:
        total = listing.usage(entry.path for entry in entries)
        heading.append(f"total {listing.format_size(total)}")
    yield join_lines(heading + _rows(listing, entries))
    if "R" in listing.options:
        for name, path in entries:
            if name not in (".", "..") and tree.is_folder(path):
                yield from _sections(listing, join(folder, name))


def _rows(listing: Listing, entries: list[Entry]) -> list[str]:
    if "l" not in listing.options:
        return [entry.name for entry in entries]
    sizes = [listing.format_size(listing.size(entry.path), unit=1) for entry in entries]
    width = max(map(len, sizes), default=0)
    rows = []
    for (name, path), size in zip(entries, sizes, strict=True):
        inode = listing.tree.inodes[path]
        kind = S_IFDIR if inode.is_folder else S_IFREG
        mode = filemode(kind | inode.mode)
        links = _count_links(listing.tree, path)
        modified_ms, _ = inode.modified
        when = format_time(listing.world.setup.wall_ms + modified_ms, "%b %e %H:%M")
        rows.append(f"{mode} {links} {inode.owner} {inode.group} {size:>{width}} {when} {name}")
    return rows


def _count_links(tree: Tree, path: str) -> int:
    """Count hard links. A folder has its name, its own `.`, and the `..` of each folder in it."""
    if not tree.is_folder(path):
        return 1
    return 2 + sum(tree.is_folder(join(path, name)) for name in tree.children(path))


def _du(context: Context, arguments: list[str]) -> int:
    listing = Listing("du", context, arguments)
    tree = listing.tree
    counted: set[str] = set()  # a file under two of the names counts only for the first
    for name in listing.names:
        root = tree.locate(name)
        paths = [path for path in tree.below(root) if path not in counted]
        for path in reversed(paths):
            if path == root:
                shown = name
            elif tree.is_folder(path) and "s" not in listing.options:
                shown = join(name, path.removeprefix(root).lstrip("/"))
            else:
                continue
            size = listing.usage(set(tree.below(path)) - counted)
            context.stdout.write(f"{listing.format_size(size)}\t{shown}\n")
        counted.update(paths)
    return 1 if listing.has_failed else 0


def _df(context: Context, arguments: list[str]) -> int:
    listing = Listing("df", context, arguments)
    used = listing.usage(listing.tree.inodes)
    available = max(0, DISK_BYTES - used)
    sizes = "".join(f"{listing.format_size(size):>10}" for size in (DISK_BYTES, used, available))
    title = "Size" if "h" in listing.options else "1K-blocks"
    if listing.names:
        context.stdout.write(f"Filesystem{title:>10}      Used Available Use% Mounted on\n")
    percent = ceil(100 * used / DISK_BYTES)
    for _ in listing.names:  # all files are on the same disk
        context.stdout.write(f"/dev/sda1 {sizes} {percent:3}% /\n")
    world = listing.world
    full = [f"S{member}" for member in world.member_ids if world.machine(member).disk_fault == FULL]
    if full:
        context.hint(f"The disk of {', '.join(full)} is full, but not listed.")
    else:
        context.hint(hints.QUOTA)
    return 1 if listing.has_failed else 0


def _sha256sum(context: Context, arguments: list[str]) -> Steps[int]:
    exit_code = 0
    _, names = parse_options("sha256sum", arguments)
    for name in names or ["-"]:
        try:
            data = yield from _read_bytes(context, name)
        except FileError as error:
            context.stderr.write(f"sha256sum: {name}: {error}\n")
            exit_code = 1
        else:
            context.stdout.write(f"{sha256(data).hexdigest()}  {name}\n")
    return exit_code


def _read_bytes(context: Context, name: str) -> Steps[bytes]:
    if name == "-":
        text = yield from open_input(context, "sha256sum", []).read_all()
        return text_to_bytes(text)
    tree = context.tree()
    inode = tree.find(name)
    if inode is None or not isinstance(inode.content, Stored):
        return text_to_bytes(tree.read(name))
    if inode.content.part == WAL:  # the simulator keeps its records, but not its bytes
        raise UnsupportedError("the checksum of a WAL")
    return backups.read(context, name)


COMMANDS: dict[str, Builtin] = {"ls": _ls, "du": _du, "df": _df, "sha256sum": _sha256sum}
