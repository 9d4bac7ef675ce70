"""Expansion turns the words of a command into its arguments.

    x="a b"; echo $x "$x" $((1 + 2)) *.db        a, b, "a b", 3, backup.db

First, variables, arithmetic and commands are substituted. Their unquoted results are then split at
whitespace, and finally wildcards are matched against the files.
"""

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from learnetcd.stepping.prompt.shell import arithmetic
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.streams import Pipe, check_size
from learnetcd.util.shell.syntax import (
    NAME,
    Part,
    Redirection,
    Script,
    ShellError,
    UnsupportedError,
    Word,
)


@dataclass(slots=True)
class _Field:
    """One argument, before its wildcards are matched."""

    text: str = ""
    pattern: str = ""
    """The same text, in which quoted wildcards are escaped."""

    def extend(self, text: str, *, is_quoted: bool) -> None:
        self.text = check_size(self.text + text)
        if is_quoted:
            text = re.sub(r"[*?[]", r"[\g<0>]", text)  # `*` becomes `[*]`
        self.pattern += text


@dataclass(frozen=True, slots=True)
class Expander:
    """Expands words in one context."""

    context: Context
    run_script: Callable[[Script, Context], Steps[int]]
    """Runs the commands in `$(...)`."""

    def arguments(self, words: Sequence[Word]) -> Steps[list[str]]:
        """Expand the words of a command. The assignments after `export` are not split."""
        arguments: list[str] = []
        for word in words:
            if arguments[:1] == ["export"] and re.match(f"{NAME}=", word[0].text):
                assignment = yield from self.text(word)
                arguments.append(assignment)
            else:
                arguments += yield from self._expand(word)
        return arguments

    def target(self, redirection: Redirection) -> Steps[str]:
        """Expand the file name of a redirection, or the text of a here-document."""
        if redirection.operator.startswith("<<"):
            return (yield from self.text(redirection.target))
        names = yield from self._expand(redirection.target)
        if len(names) != 1:
            raise ShellError(f"expected one file name after `{redirection.operator}'")
        return names[0]

    def text(self, word: Word) -> Steps[str]:
        """Expand a word without splitting or wildcards, as in the value of an assignment."""
        text = ""
        for part in word:
            text += yield from self._substitute(part)
            check_size(text)
        return text

    def _expand(self, word: Word) -> Steps[list[str]]:
        fields = yield from self._split(word)
        arguments = []
        for field in fields:
            arguments += self._glob(field.pattern) or [field.text]
        return arguments

    def _split(self, word: Word) -> Steps[list[_Field]]:
        """Substitute the parts of a word, and split the unquoted results at whitespace."""
        fields: list[_Field] = []
        is_in_field = False
        for part in word:
            text = yield from self._substitute(part)
            is_split = not part.is_quoted and part.kind != "text"
            pieces = re.findall(r"[ \t\n]+|[^ \t\n]+", text) if is_split else [text]
            for piece in pieces:
                if is_split and piece[0] in " \t\n":
                    is_in_field = False
                    continue
                if not is_in_field:
                    fields.append(_Field())
                    is_in_field = True
                fields[-1].extend(piece, is_quoted=part.is_quoted)
        return fields

    def _glob(self, pattern: str) -> list[str]:
        """Return the matching file names, or none if the pattern has no unquoted wildcard."""
        without_escapes = re.sub(r"\[[*?[]\]", "", pattern)
        if not re.search(r"[*?]|\[.*\]", without_escapes):
            return []
        if re.search(r"\[\[:\w+:\]", pattern):
            raise UnsupportedError(
                f"the character class in {pattern}", "Use a range such as [0-9]."
            )
        return self.context.tree().glob(pattern.replace("[^", "[!"))  # fnmatch negates with `!`

    def _substitute(self, part: Part) -> Steps[str]:
        context = self.context
        match part.kind:
            case "text":
                return part.text
            case "variable":
                value = context.value_of(part.text)
                if part.text.isidentifier() and part.text not in context.variables:
                    context.hint(f"${part.text} is not set, so it stands for nothing.")
                return value
            case "arithmetic":
                expression = yield from self.text(part.expression)
                return str(arithmetic.calculate(expression, context.value_of))
            case "command":
                output = Pipe()
                subshell = replace(context.with_variables({}), stdout=output)
                exit_code = yield from self.run_script(part.script, subshell)
                context.variables["?"] = str(exit_code)
                return output.text.rstrip("\n")
