"""The node's editor, nano, which `vi` and `vim` also open.

Its text box belongs to the view. Saving types the `sed` command that makes the same change, so an
edit can be undone, reviewed and shared like any other line.
"""

import shlex
from difflib import SequenceMatcher
from typing import TYPE_CHECKING, NamedTuple

from learnetcd.stepping.prompt.shell.arguments import UsageError
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.file_system import FileError
from learnetcd.stepping.prompt.shell.streams import split_lines
from learnetcd.util.shell.syntax import UnsupportedError

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.kubeadm.node import Node


class OpenFile(NamedTuple):
    """A file in the text box."""

    step: int
    """The step at which it was opened."""
    path: str
    text: str
    program: str = "nano"
    """The name by which the editor was started."""

    def command(self, text: str) -> str:
        """The line that gives the file a new text, or "" if that is no change."""
        old = split_lines(self.text)
        new = split_lines(text)
        path = shlex.quote(self.path)
        if old == new:
            return ""
        if not old:
            return f"printf '%s\\n' {shlex.join(new)} > {path}"
        scripts = " ".join(f"-e {shlex.quote(script)}" for script in _sed_scripts(old, new))
        return f"sed -i {scripts} {path}"


def _sed_scripts(old: list[str], new: list[str]) -> list[str]:
    """The sed commands that turn some lines into others: append, change, insert and delete."""
    appends: list[str] = []
    changes: list[str] = []
    matcher = SequenceMatcher(a=old, b=new, autojunk=False)
    for kind, start, end, new_start, new_end in matcher.get_opcodes():
        if kind == "equal":
            continue
        lines = [line.replace("\\", "\\\\") for line in new[new_start:new_end]]
        if start == len(old):
            appends = [f"$a\\{line}" for line in lines]
        elif len(lines) == end - start:
            changes += [f"{number}c\\{line}" for number, line in enumerate(lines, start + 1)]
        else:
            changes += [f"{start + 1}i\\{line}" for line in lines]
            if end > start:
                changes.append(f"{start + 1},{end}d")
    return appends + changes  # after `c` or `d`, no other command would see the last line


def edit(program: str, node: Node, context: Context, arguments: list[str]) -> int:
    """Ask the view to open a file."""
    if len(arguments) != 1 or arguments[0].startswith(("-", "+")):
        raise UnsupportedError("this form of the editor", "Name one file.")
    tree = context.tree()
    try:
        path = tree.locate(arguments[0])
        text = tree.read(path) if path in tree.inodes else ""
    except FileError as error:
        raise UsageError(f"{arguments[0]}: {error}", exit_code=1) from None
    node.open_file = OpenFile(context.scheduler.world.step, path, text, program)
    if program != "nano":
        context.hint_once("The editor on this node is nano, so the keys of vi do not work.")
    context.hint_once("Saving types the `sed` command that makes the same change.")
    return 0
