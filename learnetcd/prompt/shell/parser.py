"""The parser turns typed lines into the tree of `syntax`, and names what it does not support.

It also skips the prompt of another shell, which is often copied along with a command.
"""

from __future__ import annotations

import re

from learnetcd.prompt.shell.syntax import (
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
)

WORD_END = r"(?=[\s;&|()<>]|$)"
CLOSERS = rf"(?:then|elif|else|fi|do|done|\}}){WORD_END}|\)"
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
UNSUPPORTED_QUOTES = {r"\$['\"]": ("dollar quotes", "Use `\"$(printf 'a\\tb')\"`.")}


def parse(text: str) -> Script:
    """Parse whole lines."""
    parser = _Parser(text)
    script = parser.script()
    if parser.rest:
        raise parser.unexpected()
    if parser.here_documents:
        raise IncompleteInputError(f"the line {literal(parser.here_documents[0].target)}")
    return script


def _check_expansions(word: Word, text: str = "", *, is_value: bool = False) -> None:
    """Refuse braces and tildes. Bash does not expand braces in the value of an assignment."""
    bare = "".join(map(_bare_text, word))
    if not is_value and (braces := re.search(r"\{.*,.*\}|\{[-+\w]+\.\.[-+\w.]+\}", bare)):
        advice = "To count, use `$(seq 1 3)`." if ".." in braces[0] else AS_TEXT
        raise UnsupportedError(f"brace expansion: {text}", advice)
    tilde = r"(.*:)?~" if is_value else rf"({NAME}=(.*:)?)?~"
    if re.match(tilde, bare):
        raise UnsupportedError("this tilde expansion: ~", f"Use $HOME. {AS_TEXT}")


def _bare_text(part: Part) -> str:
    """The text of a part in which characters can be special, or else a placeholder."""
    if part.is_quoted or part.kind != "text":
        return "…"
    return part.text


class _Parser:
    """A recursive descent parser."""

    def __init__(self, text: str, depth: int = 0) -> None:
        self.text = text
        self.position = 0
        self.depth = depth
        self.here_documents: list[Redirection] = []
        """Those whose text begins on the next line."""

    @property
    def rest(self) -> str:
        return self.text[self.position :]

    def unexpected(self, wanted: str = "a command") -> ShellError:
        if not self.rest.strip():
            return IncompleteInputError(wanted)
        return ShellError(f"syntax error near unexpected token `{self.rest.split()[0]}'")

    def consume(self, pattern: str) -> re.Match[str] | None:
        """Consume a pattern if it matches at the current position."""
        found = re.compile(pattern, re.DOTALL).match(self.text, self.position)
        if found:
            self.position = found.end()
        return found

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
            if found := self.consume(pattern):
                raise UnsupportedError(f"{name}: {found[0]}", advice)

    def descend(self) -> None:
        self.depth += 1
        if self.depth > MAX_DEPTH:
            raise ShellError("the commands are nested too deeply")

    def skip_newlines(self) -> None:
        self.consume(PASTED_PROMPT)
        while self.take("\n"):
            while self.here_documents:
                self.read_here_document(self.here_documents.pop(0))
            self.consume(PASTED_PROMPT)

    def read_here_document(self, redirection: Redirection) -> None:
        """Replace a redirection's target, such as `EOF`, by the lines up to that word."""
        end = literal(redirection.target)
        tabs = r"\t*" if redirection.operator == "<<-" else ""
        found = self.consume(rf"((?:[^\n]*\n)*?){tabs}{re.escape(end)}(?:\n|$)")
        if found is None:
            raise IncompleteInputError(f"the line {end}")
        text = re.sub(f"(?m)^{tabs}", "", found[1])
        if any(part.is_quoted for part in redirection.target):
            redirection.target = (Part("text", text, is_quoted=True),)
        else:
            redirection.target = tuple(_Parser(text, self.depth).quoted_parts(end=""))

    # -- commands -------------------------------------------------------------------------------

    def script(self) -> Script:
        self.descend()
        statements = []
        self.skip_newlines()
        while not self.take(rf"(?={CLOSERS})|\Z"):
            statements.append(self.statement())
            self.skip_newlines()
        self.depth -= 1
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
            return Command(words=[(Part("text", text, is_quoted=True),) for text in fault.groups()])
        self.refuse(UNSUPPORTED_COMMANDS)
        command = self.compound_command()
        while True:
            if placeholder := self.take(PLACEHOLDER):
                raise ShellError(f"{placeholder[0]} is a placeholder. Replace it with a value.")
            self.refuse(UNSUPPORTED_OPERATORS)
            if not command.words:
                self.refuse(UNSUPPORTED_ASSIGNMENTS)
            if operator := self.take(r"<<<|<<-?|<|[12]?>&|[12]?>>?|&>"):
                command.redirections.append(self.redirection(operator[0]))
            elif command.keyword:
                return command
            elif not command.words and (name := self.take(f"({NAME})=")):
                value = self.adjacent_word()
                _check_expansions(value, is_value=True)
                command.assignments.append((name[1], value))
            elif word := self.word():
                command.words.append(word)
            elif command.words or command.assignments or command.redirections:
                return command
            else:
                raise self.unexpected()

    def redirection(self, operator: str) -> Redirection:
        redirection = Redirection(operator, self.word())
        if not redirection.target:
            self.refuse(UNSUPPORTED_OPERATORS)
            raise ShellError(f"syntax error: `{operator}' needs a word after it")
        if operator in ("<<", "<<-"):
            self.here_documents.append(redirection)
        return redirection

    def compound_command(self) -> Command:
        """Parse a compound command, or return an empty simple one."""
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
        return Command()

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
        if re.match(rf"~(/|{WORD_END})", self.text[start : self.position]):
            word = (
                Part("variable", "HOME", is_quoted=True),
                Part("text", word[0].text[1:], is_quoted=False),
                *word[1:],
            )
        _check_expansions(word, self.text[start : self.position])
        return word

    def adjacent_word(self) -> Word:
        """Parse a word without skipping blanks first, as after the `=` of an assignment."""
        parts: list[Part] = []
        while True:
            self.refuse(UNSUPPORTED_SUBSTITUTIONS | UNSUPPORTED_QUOTES)
            if found := self.consume(r"[^\s;&|()<>'\"\\$`]+"):
                parts.append(Part("text", found[0], is_quoted=False))
            elif found := self.consume(r"'([^']*)'|\\([^\n])"):
                parts.append(Part("text", found[1] or found[2] or "", is_quoted=True))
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
        parts = [Part("text", "", is_quoted=True)]
        while not self.consume(end or r"\Z"):
            self.refuse(UNSUPPORTED_SUBSTITUTIONS)
            # An escaped newline, which is dropped; an escaped character; or plain text.
            if found := self.consume(rf"\\\n|\\([$`\\{end}])|([^$`\\{end}]+|\\)"):
                parts.append(Part("text", found[1] or found[2] or "", is_quoted=True))
            elif self.consume(r"\$"):
                parts.append(self.substitution(is_quoted=True))
            else:
                raise IncompleteInputError('a closing "')
        return parts

    def substitution(self, *, is_quoted: bool) -> Part:
        """Parse what follows a `$`."""
        if self.consume(r"\(\("):
            return Part("arithmetic", "", is_quoted, expression=self.expression())
        if self.consume(r"\(\s*<(?!<)"):
            raise UnsupportedError("this substitution: $(< FILE)", "Use `$(cat FILE)`.")
        if self.consume(r"\("):
            script = self.script()
            self.expect(")")
            return Part("command", "", is_quoted, script)
        if found := self.consume(rf"({NAME}|[0-9!?])|\{{({NAME}|[0-9]{{1,3}}|[!?])\}}"):
            return Part("variable", found[1] or found[2], is_quoted)
        return Part("text", "$", is_quoted)

    def expression(self) -> Word:
        """Parse up to the `))` that ends an arithmetic expression."""
        self.descend()
        parts: list[Part] = []
        open_parentheses = 0
        while open_parentheses or not self.consume(r"\)\)"):
            self.refuse(UNSUPPORTED_SUBSTITUTIONS)
            if self.consume(r"\$"):
                parts.append(self.substitution(is_quoted=True))
            elif self.consume(r"\("):
                open_parentheses += 1
                parts.append(Part("text", "(", is_quoted=True))
            elif open_parentheses and self.consume(r"\)"):
                open_parentheses -= 1
                parts.append(Part("text", ")", is_quoted=True))
            elif found := self.consume(r"[^$`()]+"):
                parts.append(Part("text", found[0], is_quoted=True))
            else:
                raise self.unexpected("`))`")
        self.depth -= 1
        return tuple(parts)
