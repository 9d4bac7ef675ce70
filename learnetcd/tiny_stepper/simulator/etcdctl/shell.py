"""What a shell does before etcdctl starts, with the parser of the full edition's prompt.

    >>> [command.words for command in Shell("$ K=x; sudo etcdctl get $K  # a comment").commands()]
    [['etcdctl', 'get', 'x']]

Left out, and refused by name: pipes, redirections, jobs, loops and `$(...)`.
"""

import re
import shlex
from collections.abc import Iterator, Mapping

from learnetcd.errors import UserError
from learnetcd.util.shell import pasted
from learnetcd.util.shell.parser import AS_TEXT, PASTED_PROMPT, parse
from learnetcd.util.shell.syntax import (
    Command,
    IncompleteInputError,
    Part,
    Script,
    Statement,
    UnsupportedError,
    Word,
)

PROMPT = re.compile(rf"\s*\$( |$)|{PASTED_PROMPT}")


def not_at_this_prompt(feature: str) -> UserError:
    """The error for something that only the full edition's prompt has."""
    return UserError(f"For {feature}, use the full edition's prompt, which * opens.")


class Shell:
    """One input, which may have many lines. Its variables end with it."""

    def __init__(self, text: str, environment: Mapping[str, str] | None = None) -> None:
        """With an environment, it runs a script, in which a variable that is not set is empty."""
        self.lines = iter(pasted.without_txn_headings(text).split("\n"))
        """The unread lines, from which `txn` takes its parts."""
        self.line = ""
        self.notes: list[str] = []
        self.operator = ""
        """What precedes the latest command, such as `&&`."""
        self.variables = dict(environment or {})
        self._is_script = environment is not None
        self.unset: list[str] = []
        """An unset variable stays as `${NAME}`, which is harmless in a flag without effect."""

    def commands(self) -> Iterator[pasted.Unwrapped]:
        """Each command's words, with the variables that it sees."""
        is_transcript = False
        for line in self.lines:
            self.line = line
            if PROMPT.match(self.line):
                is_transcript = True
            elif is_transcript and self.line.partition("#")[0].strip():
                self.notes.append("The lines without a prompt were skipped, as the guide's output.")
                continue
            self.notes += pasted.typography_notes(self.line)
            for statement in self._parse_line():
                for self.operator, command in _simple_commands(statement):
                    yield from self._run(command)

    def check_set(self, words: list[str]) -> None:
        """Raise `UserError` if one of these words has a variable that is not set."""
        for variable in self.unset:
            if any(variable in word for word in words):
                raise UserError(f"{variable} is not set. Set it in the same input: KEY=x; get $KEY")

    def _parse_line(self) -> Script:
        while True:
            try:
                return () if self.line.strip() == "$" else parse(f"{self.line}\n")
            except IncompleteInputError as error:
                if (more := next(self.lines, None)) is None:
                    raise UserError(f"The command is unfinished. Expected {error}.") from None
                self.line += f"\n{more}"
            except UnsupportedError as error:  # its advice needs the full edition's prompt
                raise UnsupportedError(error.construct, AS_TEXT) from None

    def _run(self, command: Command) -> Iterator[pasted.Unwrapped]:
        assigned = {name: self._text(value) for name, value in command.assignments}
        words = [text for word in command.words for text in self._split(word)]
        if words[:1] == ["export"]:
            texts = map(self._text, command.words)
            self.variables |= dict(text.split("=", 1) for text in texts if "=" in text)
        elif words:
            unwrapped = pasted.unwrap(words)
            unwrapped.variables = self.variables | assigned | unwrapped.variables
            yield unwrapped
        else:
            self.variables |= assigned

    def _text(self, word: Word) -> str:
        return "".join(map(self._substitute, word))

    def _split(self, word: Word) -> list[str]:
        """As in `sh`, a variable's value is split at spaces, unless it is in quotes."""
        quoted = ""
        for part in word:
            text = self._substitute(part)
            if part.is_quoted:
                quoted += shlex.quote(text)
            else:
                quoted += re.sub(r"\S+", lambda piece: shlex.quote(piece[0]), text)
        return shlex.split(quoted)

    def _substitute(self, part: Part) -> str:
        if part.kind == "text":
            return part.text
        if part.kind != "variable":
            raise not_at_this_prompt("`$(...)`")
        if part.text in self.variables or self._is_script:
            return self.variables.get(part.text, "")
        self.unset.append(f"${{{part.text}}}")
        return self.unset[-1]


def _simple_commands(statement: Statement) -> Iterator[tuple[str, Command]]:
    for pipeline in statement.pipelines:
        command, *piped = pipeline.commands
        features = {
            "`&`": statement.is_background,
            "`||`": pipeline.operator == "||",
            "`!`": pipeline.is_negated,
            "pipes": piped,
            "redirections and here-documents": command.redirections,
            f"`{command.keyword}`": command.keyword,
        }
        for feature, is_used in features.items():
            if is_used:
                raise not_at_this_prompt(feature)
        yield pipeline.operator, command
