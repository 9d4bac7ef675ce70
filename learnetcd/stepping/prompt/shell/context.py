"""The context of a command: its variables, functions, files and streams."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from learnetcd.stepping.prompt.shell.file_system import HOME, FileSystem, Tree, absolute, world_path
from learnetcd.stepping.prompt.shell.scheduler import Scheduler, Steps
from learnetcd.stepping.prompt.shell.streams import Reader, Transcript, Writer
from learnetcd.util.shell.syntax import Script, ShellError, UnsupportedError

SPECIAL_VARIABLES = re.compile(
    r"0|_|BASH\w*|EPOCH\w+|E?UID|FUNCNAME|HOSTNAME|LINENO|PATH|PIPESTATUS|PPID"
    r"|S?RANDOM|SECONDS|SHELL|SHLVL|USER"
)
"""A real shell starts with values for these."""


@dataclass(slots=True)
class Context:
    """What a command can reach. Copies share everything that is mutable."""

    interpreter: Callable[[Context, Sequence[str]], Steps[int]]
    scheduler: Scheduler
    transcript: Transcript
    stdin: Reader
    stdout: Writer
    stderr: Writer
    files: FileSystem
    variables: dict[str, str] = field(default_factory=lambda: {"?": "0", "HOME": HOME, "PWD": HOME})
    exported: set[str] = field(default_factory=lambda: {"HOME", "PWD"})
    """The names that `sh -c` and other programs inherit. A function's ends in empty parentheses."""
    functions: dict[str, Script] = field(default_factory=dict)
    arguments: Sequence[str] = ()
    depth: int = 0

    def with_variables(self, variables: Mapping[str, str]) -> Context:
        """The context of another process, whose assignments do not affect this one."""
        return replace(
            self,
            variables={**self.variables, **variables},
            exported={*self.exported, *variables},
            functions=dict(self.functions),
        )

    def assign(self, name: str, value: str) -> None:
        """Set a variable."""
        if name in ("IFS", "PWD", "RANDOM", "SECONDS"):
            raise UnsupportedError(f"setting {name}")
        self.variables[name] = value

    def value_of(self, name: str) -> str:
        """The value of a variable or an argument, which is empty if it is not set."""
        if name.isdigit() and int(name) < len(self.arguments):
            return self.arguments[int(name)]
        if name not in self.variables and SPECIAL_VARIABLES.fullmatch(name):
            raise UnsupportedError(f"the variable ${name}")
        return self.variables.get(name, "")

    def tree(self) -> Tree:
        """The files, as seen from the working folder. Changes take effect with `Tree.commit`."""
        return Tree(self.files, self.variables.get("PWD", HOME), self.hint)

    def world_path(self, name: str) -> str:
        """Return the name under which the simulator stores the file at a typed path."""
        return world_path(absolute(name, self.variables.get("PWD", HOME)))

    def hint(self, text: str) -> None:
        """Add advice to the transcript. It is never part of a command's output."""
        if text and self.transcript.lines[-1].text != text:
            self.transcript.add("hint", text)

    def hint_once(self, text: str) -> None:
        """Add advice, unless the transcript already has it."""
        if all(line.text != text for line in self.transcript.lines):
            self.hint(text)

    def report(self, error: ShellError) -> None:
        """Print the error that has ended a task."""
        self.variables["?"] = "2"
        self.transcript.add("error", f"sh: {error}")

    def run(self, words: Sequence[str]) -> Steps[int]:
        """Run another command."""
        return self.interpreter(self, words)


Builtin = Callable[[Context, list[str]], Steps[int] | int]


def run_builtin(builtin: Builtin, context: Context, arguments: list[str]) -> Steps[int]:
    """Run a built-in command, which is a generator only if it can take time."""
    result = builtin(context, arguments)
    if isinstance(result, int):
        return result
    return (yield from result)
