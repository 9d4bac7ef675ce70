"""The commands that change files and folders, with the messages of GNU coreutils."""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from posixpath import basename, join
from typing import NamedTuple

from learnetcd.stepping.prompt.shell import hints, permissions
from learnetcd.stepping.prompt.shell.arguments import Options, UsageError, parse_options
from learnetcd.stepping.prompt.shell.context import Builtin, Context
from learnetcd.stepping.prompt.shell.file_system import (
    IS_A_FOLDER,
    MAX_INODES,
    MISSING,
    NOT_A_FOLDER,
    FileError,
    Inode,
    Tree,
    is_in,
)
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.streams import Pipe, join_lines
from learnetcd.util.shell.syntax import ShellError, UnsupportedError

NOT_EMPTY = "Directory not empty"


@dataclass(slots=True)
class Edit:
    """One command's work on its copy of the tree."""

    tree: Tree
    options: Options
    operand: str = ""
    """What all names share: the target of `cp` and `mv`, a mode or an owner."""
    report: list[str] = field(default_factory=list)
    """The lines that `-v` prints."""


class _Transfer(NamedTuple):
    """The absolute paths of a copy or a move."""

    source: str
    destination: str
    target: str
    """The destination as messages spell it."""


def _run(
    command: str, change: Callable[[Edit, str], None], context: Context, arguments: list[str]
) -> Steps[int]:
    """Apply a change to each name. After a failure, the other names are still changed."""
    edit, names = _parse(command, context, arguments)
    errors = []
    for name in names:
        try:
            change(edit, name)
        except FileError as error:
            errors.append(f"{command}: {error}")
        if len(edit.tree.inodes) > MAX_INODES:
            raise ShellError(f"the prompt handles at most {MAX_INODES:,} files")
    yield from edit.tree.commit()
    if "v" in edit.options:
        context.stdout.write(join_lines(edit.report))
    context.stderr.write(join_lines(errors))
    if command in ("chmod", "chown") and not context.scheduler.node:
        context.hint_once(hints.RUNS_AS_ROOT)
    return 1 if errors else 0


def _parse(command: str, context: Context, arguments: list[str]) -> tuple[Edit, list[str]]:
    has_target = command in ("cp", "mv")
    sets_permissions = command in ("chmod", "chown")
    if sets_permissions:
        arguments = permissions.normalize_arguments(context, arguments)
    options, names = parse_options(command, arguments)
    operand = ""
    if names and has_target:
        operand = names.pop()
    elif names and sets_permissions:
        operand = names.pop(0)
    if not names and not (command == "rm" and "f" in options):
        raise UsageError("missing operand", exit_code=1)
    tree = context.tree()
    if any(name.startswith("/dev/") for name in (*names, operand)):
        raise UnsupportedError(f"`{command}` on a device")
    if has_target and len(names) > 1 and not tree.is_folder(operand):
        raise UsageError(f"target '{operand}': {_why_no_folder(tree, operand)}", exit_code=1)
    return Edit(tree, options, operand), names


def _why_no_folder(tree: Tree, name: str) -> str:
    return NOT_A_FOLDER if tree.find(name) else MISSING


@contextmanager
def _attempt(action: str) -> Iterator[None]:
    """Prefix the message of a `FileError` with the action that failed."""
    try:
        yield
    except FileError as error:
        raise FileError(f"cannot {action}: {error}") from None


def _mkdir(edit: Edit, name: str) -> None:
    if "p" in edit.options:
        # Each slash between two names ends a parent: `/a/b/c` needs `/a` and `/a/b`.
        for slash in re.finditer("(?<=[^/])/+(?=[^/])", name):
            _create_folder(edit, name[: slash.start()], is_parent=True)
    _create_folder(edit, name, is_parent=False)


def _create_folder(edit: Edit, name: str, *, is_parent: bool) -> None:
    if "p" in edit.options and edit.tree.is_folder(name):
        return
    with _attempt(f"create directory '{name}'"):
        path = edit.tree.locate(name)
        if path in edit.tree.inodes:
            reason = NOT_A_FOLDER if is_parent else "File exists"
            raise FileError(reason)
    inode = Inode()
    if "m" in edit.options and not is_parent:
        inode = Inode(mode=permissions.changed_mode(Inode(mode=0o777), edit.options["m"][-1]))
    edit.tree.put(path, inode)
    edit.report.append(f"mkdir: created directory '{name}'")


def _touch(edit: Edit, name: str) -> None:
    tree = edit.tree
    with _attempt(f"touch '{name}'"):
        path = tree.require(name) if name.endswith("/") else tree.locate(name)
    tree.put(path, tree.inodes.get(path, Inode(Pipe(is_closed=True), 0o644)))


def _rmdir(edit: Edit, name: str) -> None:
    tree = edit.tree
    with _attempt(f"remove '{name}'"):
        path = tree.require(name)
        if not tree.is_folder(name):
            raise FileError(NOT_A_FOLDER)
        if tree.children(path) or _is_dots(name):
            raise FileError(NOT_EMPTY)
    del tree.inodes[path]


def _rm(edit: Edit, name: str) -> None:
    tree = edit.tree
    if "f" in edit.options and not tree.find(name):
        return
    with _attempt(f"remove '{name}'"):
        root = tree.require(name)
        if tree.is_folder(name) and "r" not in edit.options:
            raise FileError(IS_A_FOLDER)
    if root == "/":
        raise FileError("it is dangerous to operate recursively on '/'")
    if _is_dots(name):
        raise FileError(f"refusing to remove '.' or '..' directory: skipping '{name}'")
    for path in reversed(tree.below(root)):
        inode = tree.inodes.pop(path)
        action = "removed directory" if inode.is_folder else "removed"
        edit.report.append(f"{action} '{_extend(name, path.removeprefix(root))}'")


def _is_dots(name: str) -> bool:
    return basename(name.rstrip("/")) in (".", "..")


def _extend(name: str, rest: str) -> str:
    """Append a subpath such as `/snap/db` to a name as it was typed."""
    return name.rstrip("/") + rest if rest else name


def _resolve_paths(tree: Tree, name: str, target: str) -> _Transfer:
    """Work out where `cp` or `mv` puts a file. If the target is a folder, it goes inside."""
    with _attempt(f"stat '{name}'"):
        source = tree.require(name)
    if tree.is_folder(target):
        entry = "." if _is_dots(name) else basename(source)
        target = join(target, entry)
    with _attempt(f"create '{target}'"):
        path = tree.locate(target)
        if target.endswith("/") and not tree.is_folder(name):
            raise FileError(NOT_A_FOLDER)
    if path == source:
        raise FileError(f"'{name}' and '{target}' are the same file")
    return _Transfer(source, path, target)


def _check_overwrite(tree: Tree, source: str, path: str, target: str) -> None:
    if path not in tree.inodes or tree.is_folder(path) == tree.is_folder(source):
        return
    if tree.is_folder(path):
        raise FileError(f"cannot overwrite directory '{target}' with non-directory")
    raise FileError(f"cannot overwrite non-directory '{target}' with directory")


def _mv(edit: Edit, name: str) -> None:
    tree = edit.tree
    source, destination, target = _resolve_paths(tree, name, edit.operand)
    _check_overwrite(tree, source, destination, target)
    if is_in(destination, source):
        raise FileError(f"cannot move '{name}' to a subdirectory of itself, '{target}'")
    with _attempt(f"move '{name}' to '{target}'"):
        if _is_dots(name):
            raise FileError("Device or resource busy")
        if tree.children(destination):
            raise FileError(NOT_EMPTY)
    for path in tree.below(source):
        tree.inodes[destination + path.removeprefix(source)] = tree.inodes.pop(path)
    edit.report.append(f"renamed '{name}' -> '{target}'")


def _cp(edit: Edit, name: str) -> None:
    tree = edit.tree
    is_recursive = "a" in edit.options or "r" in edit.options
    if tree.is_folder(name) and not is_recursive:
        raise FileError(f"-r not specified; omitting directory '{name}'")
    source, destination, target = _resolve_paths(tree, name, edit.operand)
    if is_in(destination, source):  # the real one fails too, after it has copied a part
        raise UnsupportedError(f"copying {name} into itself")
    for path in tree.below(source):
        rest = path.removeprefix(source)
        _check_overwrite(tree, path, destination + rest, _extend(target, rest))
        if not tree.is_folder(destination + rest):
            edit.report.append(f"'{_extend(name, rest)}' -> '{_extend(target, rest)}'")
        _copy_inode(edit, tree.inodes[path], destination + rest)


def _copy_inode(edit: Edit, inode: Inode, path: str) -> None:
    content = inode.content
    if isinstance(content, Pipe):
        content = Pipe(content.text, is_closed=True)
    old = edit.tree.inodes.get(path)
    if "a" in edit.options or "p" in edit.options:
        edit.tree.inodes[path] = replace(inode, content=content)
    elif old is None:
        edit.tree.put(path, Inode(content, inode.mode & ~permissions.UMASK))
    elif not old.is_folder:
        edit.tree.put(path, replace(old, content=content))


def _affected(edit: Edit, name: str) -> list[str]:
    with _attempt(f"access '{name}'"):
        path = edit.tree.require(name)
    if "R" in edit.options:
        return edit.tree.below(path)
    return [path]


def _chmod(edit: Edit, name: str) -> None:
    for path in _affected(edit, name):
        inode = edit.tree.inodes[path]
        edit.tree.inodes[path] = replace(inode, mode=permissions.changed_mode(inode, edit.operand))


def _chown(edit: Edit, name: str) -> None:
    for path in _affected(edit, name):
        edit.tree.inodes[path] = permissions.with_owner(edit.tree.inodes[path], edit.operand)


def _cd(context: Context, arguments: list[str]) -> int:
    _, names = parse_options("cd", arguments)
    if len(names) > 1:
        raise UsageError("too many arguments", exit_code=1)
    typed = names[0] if names else context.value_of("HOME")
    name = typed or "."
    if typed == "-":
        name = context.value_of("OLDPWD")
        if not name:
            raise UsageError("OLDPWD not set", exit_code=1)
    tree = context.tree()
    if not tree.is_folder(name):
        raise UsageError(f"{name}: {_why_no_folder(tree, name)}", exit_code=1)
    context.variables.update(OLDPWD=tree.working_folder, PWD=tree.locate(name))
    if typed == "-":
        return _pwd(context, [])
    return 0


def _pwd(context: Context, arguments: list[str]) -> int:
    parse_options("pwd", arguments)  # refuses any option
    context.stdout.write(f"{context.value_of('PWD')}\n")
    return 0


COMMANDS: dict[str, Builtin] = {
    "cd": _cd,
    "chmod": partial(_run, "chmod", _chmod),
    "chown": partial(_run, "chown", _chown),
    "cp": partial(_run, "cp", _cp),
    "mkdir": partial(_run, "mkdir", _mkdir),
    "mv": partial(_run, "mv", _mv),
    "pwd": _pwd,
    "rm": partial(_run, "rm", _rm),
    "rmdir": partial(_run, "rmdir", _rmdir),
    "touch": partial(_run, "touch", _touch),
}
