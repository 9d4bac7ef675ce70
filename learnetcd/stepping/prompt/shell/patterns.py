"""POSIX regular expressions for `grep`, `sed` and `crictl`, matched in bounded time.

Python's `re` cannot be used for a whole pattern. It takes the first alternative that matches, where
POSIX takes the longest, and on `([a-z]+)+x` it needs exponential time and cannot be interrupted.
So a pattern becomes a small program, and a search visits each pair of an instruction and a position
at most once.

    ab*     0  Test a
            1  Branch +1, +3
            2  Test b
            3  Branch -2

Left out: back references, and named classes such as `[[:digit:]]`.
"""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from learnetcd.util.shell.syntax import MAX_DEPTH, UnsupportedError

MAX_INSTRUCTIONS = 10_000
MAX_STEPS = 2_000_000
"""The limit for all searches with one pattern."""

TOKEN = re.compile(r"\[\^?\]?[^\]]*\]|\\.|.", re.DOTALL)
"""A bracket expression, an escape, or one character."""
EXTENDED_TOKEN = re.compile(rf"\{{(?:\d{{1,9}}|\d{{0,9}},\d{{0,9}})\}}|{TOKEN.pattern}", re.DOTALL)
"""The same, or an interval such as `{2,5}`."""
UNSUPPORTED_TOKEN = re.compile(r"\\[^\W_wWsSb]|\\[<>`']|\[.*([\[\\]|--|&&|~~|\|\|).*\]")
"""The escapes and brackets to which Python gives another meaning."""
EXTENDED_OPERATORS = frozenset("(){}|+?")
"""In a basic expression, these are special only after a backslash."""
INTERVALS = {"*": "{0,}", "+": "{1,}", "?": "{0,1}"}
ADVICE = "Use plain text, or classes such as [0-9]."


class Test(NamedTuple):
    """Consume one character, or check an anchor."""

    atom: re.Pattern[str]


class Branch(NamedTuple):
    """Continue at each of these distances, preferring the first."""

    offsets: tuple[int, ...]


class Mark(NamedTuple):
    """Record the position. Group n starts at slot 2n, and ends at slot 2n + 1."""

    slot: int


Program = list[Test | Branch | Mark]


class Match(NamedTuple):
    """Where a pattern has matched."""

    text: str
    start: int
    end: int
    marks: dict[int, int]

    def group(self, number: int = 0) -> str:
        """The text of a group, or of the whole match."""
        if number == 0:
            return self.text[self.start : self.end]
        start = self.marks.get(2 * number, 0)
        end = self.marks.get(2 * number + 1, 0)
        return self.text[start:end]


class Pattern:
    """Finds the leftmost, longest match of any of some expressions."""

    def __init__(
        self,
        expressions: Sequence[str],
        *,
        is_extended: bool,
        ignores_case: bool = False,
        is_word: bool = False,
    ) -> None:
        """Compile the expressions, or raise `UnsupportedError`."""
        compilers = [_Compiler(text, is_extended, ignores_case) for text in expressions]
        self._program = _either([compiler.compile() for compiler in compilers])
        if is_word:
            self._program.insert(0, Test(re.compile(r"(?<!\w)", re.ASCII)))
            self._program.append(Test(re.compile(r"(?!\w)", re.ASCII)))
        self.group_count = compilers[0].group_count
        self._steps = 0

    def search(self, text: str, start: int = 0) -> Match | None:
        """The first match at or after a position."""
        visited: set[tuple[int, int]] = set()  # what has failed from one start fails from any
        for position in range(start, len(text) + 1):
            if match := self._longest_match(text, position, visited):
                return match
        return None

    def find_all(self, text: str) -> Iterator[Match]:
        """The matches that do not overlap. An empty one never directly follows another."""
        position = 0
        previous_end = -1
        while match := self.search(text, position):
            if match.end != previous_end:
                yield match
            previous_end = match.end
            position = max(match.end, match.start + 1)

    def _longest_match(self, text: str, start: int, visited: set[tuple[int, int]]) -> Match | None:
        longest: Match | None = None
        # The paths still to explore: an instruction's index, a position in the text, and the marks.
        pending: list[tuple[int, int, dict[int, int]]] = [(0, start, {})]
        while pending:
            index, position, marks = pending.pop()
            if (index, position) in visited:
                continue
            visited.add((index, position))
            self._count_step()
            if index == len(self._program):
                if longest is None or position > longest.end:
                    longest = Match(text, start, position, marks)
                continue
            match self._program[index]:
                case Test(atom):
                    if found := atom.match(text, position):
                        pending.append((index + 1, found.end(), marks))
                case Branch(offsets):
                    for offset in reversed(offsets):
                        pending.append((index + offset, position, marks))
                case Mark(slot):
                    pending.append((index + 1, position, marks | {slot: position}))
        return longest

    def _count_step(self) -> None:
        self._steps += 1
        if self._steps > MAX_STEPS:
            raise UnsupportedError("so long a search", "Use a simpler pattern, or less text.")


class _Compiler:
    """A recursive descent parser that returns programs."""

    def __init__(self, expression: str, is_extended: bool, ignores_case: bool) -> None:
        self._expression = expression
        self._flags = re.DOTALL
        if ignores_case:
            self._flags |= re.IGNORECASE
        if not is_extended:
            expression = "".join(map(_to_extended, TOKEN.findall(expression)))
        self._tokens: list[str] = EXTENDED_TOKEN.findall(expression)
        self._is_extended = is_extended
        self.group_count = 0

    def compile(self) -> Program:
        self._check_length(len(self._tokens))
        program = self._alternatives(depth=0)
        if self._tokens:
            raise self._refusal("an unmatched )")
        return program

    def _alternatives(self, depth: int) -> Program:
        if depth > MAX_DEPTH:
            raise self._refusal("so many nested groups")
        choices = [self._sequence(depth)]
        while self._take("|"):
            choices.append(self._sequence(depth))
            self._check_length(sum(map(len, choices)))
        return _either(choices)

    def _sequence(self, depth: int) -> Program:
        program: Program = []
        while not self._is_at_end():
            token = self._tokens.pop(0)
            is_misplaced = (token == "^" and program) or (token == "$" and not self._is_at_end())
            if is_misplaced and not self._is_extended:
                raise self._refusal(token)
            item = self._item(token, depth)
            if self._tokens and _is_repetition(self._tokens[0]) and token not in ("^", "$", r"\b"):
                item = self._repeat(item, self._tokens.pop(0))
            program += item
            self._check_length(len(program))
        return program

    def _item(self, token: str, depth: int) -> Program:
        if token == "(":
            self.group_count += 1
            slot = 2 * self.group_count
            body = self._alternatives(depth + 1)
            if not self._take(")"):
                raise self._refusal("an unmatched (")
            return [Mark(slot), *body, Mark(slot + 1)]
        if _is_repetition(token) or UNSUPPORTED_TOKEN.fullmatch(token):
            raise self._refusal(token)
        if token == "$":
            token = r"\Z"  # Python's `$` also matches before a final newline
        try:
            return [Test(re.compile(token, self._flags))]
        except re.error:
            raise self._refusal(token) from None

    def _repeat(self, item: Program, token: str) -> Program:
        bounds = INTERVALS.get(token, token).strip("{}").split(",")
        least = int(bounds[0] or 0)
        most = int(bounds[-1] or least)
        if most < least:
            raise self._refusal(token)
        self._check_length(most * len(item))
        if bounds[-1]:  # there is an upper bound, so no loop is needed
            optional: Program = [Branch((1, len(item) + 1)), *item]
            return item * least + optional * (most - least)
        loop: Program = [Branch((1, len(item) + 2)), *item, Branch((-len(item) - 1,))]
        return item * least + loop

    def _is_at_end(self) -> bool:
        return not self._tokens or self._tokens[0] in ("|", ")")

    def _take(self, token: str) -> bool:
        if self._tokens[:1] != [token]:
            return False
        del self._tokens[0]
        return True

    def _check_length(self, length: int) -> None:
        if length > MAX_INSTRUCTIONS:
            raise UnsupportedError("so large a pattern")

    def _refusal(self, construct: str) -> UnsupportedError:
        return UnsupportedError(f"{construct} in the pattern {self._expression}", ADVICE)


def _to_extended(token: str) -> str:
    if token in EXTENDED_OPERATORS:
        return f"\\{token}"
    if token.removeprefix("\\") in EXTENDED_OPERATORS:
        return token[1]
    return token


def _is_repetition(token: str) -> bool:
    return token in INTERVALS or (token.startswith("{") and token.endswith("}"))


def _either(choices: Sequence[Program]) -> Program:
    """Join programs as alternatives."""
    program = choices[-1]
    for choice in reversed(choices[:-1]):
        # Enter this choice or skip it. At its end, jump over the later choices.
        program = [Branch((1, len(choice) + 2)), *choice, Branch((len(program) + 1,)), *program]
        if len(program) > MAX_INSTRUCTIONS:
            raise UnsupportedError("so large a pattern")
    return program
