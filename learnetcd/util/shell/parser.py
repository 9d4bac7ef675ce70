"""The parser turns typed lines into the tree of `syntax`, and names what it does not support.

    script       statements, each ended by a newline, `;` or `&`
    statement    pipelines, joined by `&&` or `||`
    pipeline     commands, joined by `|`
    command      assignments and words, or a compound command such as `if`; with redirections
    word         text, quotes and substitutions, with no blank between them

It also skips the prompt of another shell, which is often copied along with a command.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager

from learnetcd.util.shell.syntax import (
    MAX_DEPTH,
    NAME,
    Command,
    IncompleteInputError,
    Part,
    Pipeline,
    Redirection,
    Script,
    ShellError,
    Statement,
    UnsupportedError,
    Word,
    literal,
    unescape,
)

WORD_END = r"(?=[\s;&|()<>]|$)"
CLOSERS = rf"(?:then|elif|else|fi|do|done|\}}){WORD_END}|\)"
"""What ends a nested script."""
REDIRECTION = r"<<<|<<-?|<|[12]?>&|[12]?>>?|&>"
LINKS = r"(partition|cut) +([0-9Ss][^;&#\n]*?) *(?=[;&#\n]|$)"
"""In these fault commands, `|` and `>` are not operators."""
PASTED_PROMPT = (
    r"(?m:^) *(?:\([\w.-]+\) )?(?:(?:"
    r"\[[\w.-]+@[^\]\n]+\] ?[$#%]"  # [root@node0 ~]#
    r"|(?:[\w.-]+@[\w.-]+(?:[: ][~/\w][^\s$#%]*)?|[\w.-]+:[~/][^\s$#%]*) ?[$#%]"  # user@host:~$
    r"|(?:ba)?sh-[0-9.]+[$#]|(?:/|~\S*) ?[$#%]"  # sh-4.2#
    r"|(?:[\w.-]+ [~/]\S* )?[%\u276f\u279c](?: +~\S*)?"  # zsh's, with arrows
    r")(?= |\n)|[\w.-]+(?: \$|#)(?= +(?:sudo|etcd[cu]tl|kubectl|ETCDCTL_\S+) ))"  # master $
)
"""Another shell's prompt, copied with the command."""
PLACEHOLDER = r"<[A-Za-z][\w.:/-]*(?: [A-Za-z][\w-]*)*>"
"""What a guide leaves for its reader to fill in, such as `<member ID>`."""
AS_TEXT = "If it is text, put it in single quotes."
OTHER_REDIRECTION = (
    rf"[0-9]*(?:<&|<>|>\||>&(?! *[12]{WORD_END}))"  # <&  <>  >|  >&3
    rf"|(?:[0-9]+<|(?![12]>)[0-9]+>|\{{{NAME}\}}[<>])"  # 0<  3>  {fd}>
)
PARAMETER_OPERATOR = rf"\$\{{(?!(?:{NAME}|[0-9]{{1,3}}|[!?])\}})[^}}\n]*\}}?"
"""Braces with more than a name in them, such as `${x:-default}`."""

# Each table maps a pattern to the name of its construct, and advice on what to type instead.
UNSUPPORTED_COMMANDS = {
    r"\(\(": ("arithmetic commands", "Use `x=$((x + 1))` or `[ $x -lt 3 ]`."),
    r"for\s*\(\(": ("counting loops", "Use `for i in $(seq 3)`."),
    r"\(": ("subshells", "Group commands with `{ a; b; }`."),
    rf"\[\[{WORD_END}": ("extended tests", "Use `[ ... ]`."),
    rf"(?:case|select|coproc){WORD_END}": ("this keyword", ""),
    rf"function{WORD_END}": ("this keyword", "Use `name() { ...; }`."),
}
UNSUPPORTED_ASSIGNMENTS = {
    rf"{NAME}(?:=\(|\[[^\]\s]*\]\+?=)": ("arrays", ""),
    rf"{NAME}\+=": ("appending", 'Use `x="${x}more"`.'),
}
UNSUPPORTED_OPERATORS = {
    r"[<>]\(": ("process substitution", "Use a pipe."),
    r"\|&|&>>": ("this redirection", "Use `2>&1`."),
    OTHER_REDIRECTION: ("this redirection", ""),
    r"![^\s=(;&|]\S*": ("history expansion", f"Press ↑ for earlier lines. {AS_TEXT}"),
}
UNSUPPORTED_SUBSTITUTIONS = {
    r"`[^`\n]*`?": ("backticks", "Use `$(...)`."),
    PARAMETER_OPERATOR: ("parameter operators", "Use `$NAME`."),
    r"\$[-@*#$]": ("this special parameter", AS_TEXT),
    r"\$\[": ("this form of arithmetic", "Use `$((...))`."),
}
UNSUPPORTED_QUOTES = {r'\$"': ("dollar quotes", "Leave out the $.")}


def parse(text: str) -> Script:
    """Parse whole lines."""
    parser = _Parser(text)
    script = parser.script()
    if parser.rest:
        raise parser.unexpected()
    if parser.here_documents:
        raise IncompleteInputError(f"the line {literal(parser.here_documents[0].target)}")
    return script


class _Scanner:
    """A position in a text, which advances over the patterns that match there."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.position = 0

    @property
    def rest(self) -> str:
        return self.text[self.position :]

    def unexpected(self, wanted: str = "a command") -> ShellError:
        """Return the error for the next token, or for input that ends before what is `wanted`."""
        if not self.rest.strip():
            return IncompleteInputError(wanted)
        return ShellError(f"syntax error near unexpected token `{self.rest.split()[0]}'")

    def consume(self, pattern: str) -> re.Match[str] | None:
        """Consume a pattern if it matches at the current position."""
        match = re.compile(pattern, re.DOTALL).match(self.text, self.position)
        if match:
            self.position = match.end()
        return match

    def skip_blanks(self) -> None:
        """Skip spaces, escaped newlines and a comment."""
        self.consume(r"(?:[^\S\n]|\\\n(?=.))*(?:#[^\n]*)?")

    def take(self, pattern: str) -> re.Match[str] | None:
        """Skip blanks, and then consume a pattern if it comes next."""
        self.skip_blanks()
        return self.consume(pattern)

    def expect(self, word: str) -> None:
        pattern = re.escape(word)
        if word != ")":
            pattern += WORD_END
        if not self.take(pattern):
            raise self.unexpected(f"`{word}`")

    def refuse(self, constructs: dict[str, tuple[str, str]]) -> None:
        """Raise `UnsupportedError` if one of these constructs comes next."""
        for pattern, (name, advice) in constructs.items():
            if match := self.consume(pattern):
                raise UnsupportedError(f"{name}: {match[0]}", advice)


class _Parser(_Scanner):
    """A recursive descent parser, with a method for each rule of the grammar."""

    def __init__(self, text: str, depth: int = 0) -> None:
        super().__init__(text)
        self.depth = depth
        self.here_documents: list[Redirection] = []
        """The redirections whose text begins on the next line."""

    @contextmanager
    def nested(self) -> Iterator[None]:
        """Count a level of nesting, so that no input can overflow Python's stack."""
        self.depth += 1
        if self.depth > MAX_DEPTH:
            raise ShellError("the commands are nested too deeply")
        yield
        self.depth -= 1

    def skip_newlines(self) -> None:
        """Skip line breaks and pasted prompts, and read the here-documents that begin there."""
        self.consume(PASTED_PROMPT)
        while self.take("\n"):
            while self.here_documents:
                self.read_here_document(self.here_documents.pop(0))
            self.consume(PASTED_PROMPT)

    def read_here_document(self, redirection: Redirection) -> None:
        """Replace a redirection's target, such as `EOF`, by the lines up to that word."""
        end = literal(redirection.target)
        tabs = r"\t*" if redirection.operator == "<<-" else ""
        match = self.consume(rf"((?:[^\n]*\n)*?){tabs}{re.escape(end)}(?:\n|$)")
        if match is None:
            raise IncompleteInputError(f"the line {end}")
        text = re.sub(f"(?m)^{tabs}", "", match[1])
        if any(part.is_quoted for part in redirection.target):
            redirection.target = (_quoted(text),)
        else:
            redirection.target = tuple(_Parser(text, self.depth).quoted_parts(end=""))

    # -- commands -------------------------------------------------------------------------------

    def script(self) -> Script:
        statements = []
        with self.nested():
            self.skip_newlines()
            while not self.take(rf"(?={CLOSERS})|\Z"):
                statements.append(self.statement())
                self.skip_newlines()
        return tuple(statements)

    def script_until(self, keyword: str) -> Script:
        script = self.script()
        if not script and self.rest:
            raise self.unexpected()
        self.expect(keyword)
        return script

    def statement(self) -> Statement:
        start = self.position
        pipelines = [self.pipeline(operator="")]
        while operator := self.take(r"&&|\|\|"):
            self.skip_newlines()
            pipelines.append(self.pipeline(operator[0]))
        text = self.text[start : self.position].strip()
        end = self.take(rf"[;&]|(?=\n|{CLOSERS})|\Z")
        if end is None:
            raise self.unexpected()
        return Statement(tuple(pipelines), is_background=end[0] == "&", text=text)

    def pipeline(self, operator: str) -> Pipeline:
        self.take(r"\$(?= +\S)")  # the prompt of a guide, copied with the command
        is_negated = bool(self.take(r"!(?=\s)"))
        commands = [self.command()]
        while self.take(r"\|(?!\|)"):
            self.skip_newlines()
            commands.append(self.command())
        return Pipeline(operator, is_negated, tuple(commands))

    def command(self) -> Command:
        if fault := self.take(LINKS):
            return Command(words=[(_quoted(text),) for text in fault.groups()])
        self.refuse(UNSUPPORTED_COMMANDS)
        command = self.compound_command()
        if command is None:
            return self.simple_command()
        while True:
            self.check_next_token(follows_word=bool(command.words))
            operator = self.take(REDIRECTION)
            if operator is None:
                return command
            command.redirections.append(self.redirection(operator[0]))

    def simple_command(self) -> Command:
        command = Command()
        while True:
            self.check_next_token(follows_word=bool(command.words))
            if operator := self.take(REDIRECTION):
                command.redirections.append(self.redirection(operator[0]))
            elif not command.words and (name := self.take(f"({NAME})=")):
                command.assignments.append((name[1], self.assigned_value()))
            elif word := self.word():
                command.words.append(word)
            elif command.words or command.assignments or command.redirections:
                return command
            else:
                raise self.unexpected()

    def check_next_token(self, *, follows_word: bool) -> None:
        """Raise an error if a command continues with a placeholder or with unsupported syntax."""
        if placeholder := self.take(PLACEHOLDER):
            raise ShellError(f"{placeholder[0]} is a placeholder. Replace it with a value.")
        self.refuse(UNSUPPORTED_OPERATORS)
        if not follows_word:  # after a word, `x+=1` is an ordinary argument
            self.refuse(UNSUPPORTED_ASSIGNMENTS)

    def redirection(self, operator: str) -> Redirection:
        redirection = Redirection(operator, self.word())
        if not redirection.target:
            self.refuse(UNSUPPORTED_OPERATORS)
            raise ShellError(f"syntax error: `{operator}' needs a word after it")
        if operator in ("<<", "<<-"):
            self.here_documents.append(redirection)
        return redirection

    def compound_command(self) -> Command | None:
        """Parse a compound command, if one comes next."""
        if function := self.take(rf"({NAME}) *\(\)\s*\{{(?=\s)"):
            return Command("function", function[1], scripts=[self.script_until("}")])
        if self.take(rf"\{{{WORD_END}"):
            return Command("{", scripts=[self.script_until("}")])
        if self.take(f"if{WORD_END}"):
            return self.if_command()
        if self.take(f"while{WORD_END}"):
            return Command("while", scripts=[self.script_until("do"), self.script_until("done")])
        if self.take(f"until{WORD_END}"):
            return Command("until", scripts=[self.script_until("do"), self.script_until("done")])
        if self.take(f"for{WORD_END}"):
            return self.for_command()
        return None

    def if_command(self) -> Command:
        scripts = [self.script_until("then"), self.script()]
        while self.take("elif"):
            scripts += [self.script_until("then"), self.script()]
        if self.take("else"):
            scripts.append(self.script())
        self.expect("fi")
        return Command("if", scripts=scripts)

    def for_command(self) -> Command:
        variable = self.take(rf"({NAME})\s+in{WORD_END}")
        if variable is None:
            raise UnsupportedError("this form of `for`", "Use `for NAME in WORDS; do`.")
        words = []
        while word := self.word():
            words.append(word)
        self.take(";")
        self.skip_newlines()
        self.expect("do")
        return Command("for", variable[1], words=words, scripts=[self.script_until("done")])

    # -- words ----------------------------------------------------------------------------------

    def word(self) -> Word:
        """Parse the next word, which is empty if there is none. A leading `~` is `$HOME`."""
        self.skip_blanks()
        start = self.position
        word = self.adjacent_word()
        typed = self.text[start : self.position]
        if re.match(rf"~(/|{WORD_END})", typed):
            word = _expand_home(word)
        _refuse_braces(word, typed)
        _refuse_tilde(word, rf"({NAME}=(.*:)?)?~")  # ~ann  x=~  x=a:~
        return word

    def assigned_value(self) -> Word:
        """Parse what follows the `=` of an assignment, where bash does not expand braces."""
        value = self.adjacent_word()
        _refuse_tilde(value, r"(.*:)?~")  # ~  a:~
        return value

    def adjacent_word(self) -> Word:
        """Parse a word without skipping blanks first."""
        parts: list[Part] = []
        while True:
            self.refuse(UNSUPPORTED_SUBSTITUTIONS | UNSUPPORTED_QUOTES)
            if match := self.consume(r"[^\s;&|()<>'\"\\$`]+"):
                parts.append(Part("text", match[0], is_quoted=False))
            elif quoted := self.consume(r"'([^']*)'"):
                parts.append(_quoted(quoted[1]))
            elif quoted := self.consume(r"\$'((?:[^'\\]|\\.)*)'"):
                text = re.sub(r"(?s)\\.", lambda escape: unescape("$'...'", escape[0]), quoted[1])
                parts.append(_quoted(text))
            elif escaped := self.consume(r"\\([^\n])"):
                parts.append(_quoted(escaped[1]))
            elif self.consume('"'):
                parts += self.quoted_parts(end='"')
            elif self.consume(r"\$"):
                parts.append(self.substitution(is_quoted=False))
            elif self.consume("'"):
                raise IncompleteInputError("a closing '")
            elif self.consume(r"\\\n?\Z"):
                raise IncompleteInputError("the next line")
            elif not self.consume(r"\\\n"):
                return tuple(parts)

    def quoted_parts(self, end: str) -> list[Part]:
        """Parse up to a closing quote, or to the end of a here-document if `end` is empty."""
        parts = [_quoted("")]  # so that empty quotes are still a word
        while not self.consume(end or r"\Z"):
            self.refuse(UNSUPPORTED_SUBSTITUTIONS)
            if self.consume(r"\\\n"):  # an escaped newline stands for nothing
                parts.append(_quoted(""))
            elif escaped := self.consume(rf"\\([$`\\{end}])"):
                parts.append(_quoted(escaped[1]))
            elif plain := self.consume(rf"[^$`\\{end}]+|\\"):
                parts.append(_quoted(plain[0]))
            elif self.consume(r"\$"):
                parts.append(self.substitution(is_quoted=True))
            else:
                raise IncompleteInputError('a closing "')
        return parts

    def substitution(self, *, is_quoted: bool) -> Part:
        """Parse what follows a `$`."""
        if self.consume(r"\(\("):
            with self.nested():
                return Part("arithmetic", "", is_quoted, expression=self.expression())
        if self.consume(r"\(\s*<(?!<)"):
            raise UnsupportedError("this substitution: $(< FILE)", "Use `$(cat FILE)`.")
        if self.consume(r"\("):
            script = self.script()
            self.expect(")")
            return Part("command", "", is_quoted, script)
        if match := self.consume(rf"({NAME}|[0-9!?])|\{{({NAME}|[0-9]{{1,3}}|[!?])\}}"):
            return Part("variable", match[1] or match[2], is_quoted)
        return Part("text", "$", is_quoted)

    def expression(self) -> Word:
        """Parse up to the `))` that ends an arithmetic expression."""
        parts: list[Part] = []
        open_parentheses = 0
        while open_parentheses or not self.consume(r"\)\)"):
            self.refuse(UNSUPPORTED_SUBSTITUTIONS)
            if self.consume(r"\$"):
                parts.append(self.substitution(is_quoted=True))
            elif self.consume(r"\("):
                open_parentheses += 1
                parts.append(_quoted("("))
            elif open_parentheses and self.consume(r"\)"):
                open_parentheses -= 1
                parts.append(_quoted(")"))
            elif match := self.consume(r"[^$`()]+"):
                parts.append(_quoted(match[0]))
            else:
                raise self.unexpected("`))`")
        return tuple(parts)


def _quoted(text: str) -> Part:
    return Part("text", text, is_quoted=True)


def _expand_home(word: Word) -> Word:
    """Replace the `~` at the start of a word with `$HOME`."""
    first, *rest = word
    home = Part("variable", "HOME", is_quoted=True)
    path = Part("text", first.text.removeprefix("~"), is_quoted=False)
    return (home, path, *rest)


def _refuse_braces(word: Word, typed: str) -> None:
    """Raise `UnsupportedError` for a list such as `{a,b}`, or a range such as `{1..3}`."""
    if braces := re.search(r"\{.*,.*\}|\{[-+\w]+\.\.[-+\w.]+\}", _bare_text(word)):
        advice = "To count, use `$(seq 1 3)`." if ".." in braces[0] else AS_TEXT
        raise UnsupportedError(f"brace expansion: {typed}", advice)


def _refuse_tilde(word: Word, pattern: str) -> None:
    if re.match(pattern, _bare_text(word)):
        raise UnsupportedError("this tilde expansion: ~", f"Use $HOME. {AS_TEXT}")


def _bare_text(word: Word) -> str:
    """Return a word's unquoted text, with `…` for each part in which no character is special."""
    text = ""
    for part in word:
        if part.kind == "text" and not part.is_quoted:
            text += part.text
        else:
            text += "…"
    return text
