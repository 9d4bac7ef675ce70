"""Parse a chapter's text into its parts.

A `lesson.md` file is written in the Markdown dialect that jupytext calls MyST, so Jupyter can open
it as a notebook. The following fences are recognized between paragraphs:

    ```{code-cell} python            a cell; it can include the tiny edition's code (`definitions`)
    ```{try} slow_leader             a suggestion: a question, a cell, and an answer to reveal
    ```{fold} Answer                 paragraphs, and lines `{tiny} ...`, that the reader can unfold
    ```{source} learnetcd.etcd.raft.rules:GRANT_VOTE
    ```{tiny} raft Raft.tick         the tiny edition's code; the body can select some of its lines
    ```{answer} raft Raft.follow     the same, folded with the paragraphs that explain it
    ```{scene} vote-memory           the scene, played when the page is made
    ```{strip} fig8                  the same in small pictures, with its rule and without
    ```{quiz} who_is_needed
    ```{exercise} grant_vote
    ```{worked} elections            the way to a lab stage's worked version, behind a warning
    ```{walk} tiny                   the guided walk through the tiny edition
    ```{terminal} alone v3           commands and their output, with the cluster and the API used
    ```{form} hosts                  a form for the configurations of three hosts
    ```{editor} raft                 the tiny edition's Raft, to edit and run again
    ```{etcd-bugs}                   a table of the bugs of etcd that `check tiny --bug` plants

Within a paragraph, {term}`quorum` marks a glossary term (use {term}`terms <term>` for an inflected
form), and {claim}`A4` invisibly marks the place that an entry of the appendix refers to. Code is
referenced by symbol rather than pasted, so the text always shows the code that actually runs. A
test runs the terminal commands against both learnetcd and the real etcd, and compares the output.

The notebook, the book and the pages of `learnetcd lesson` are all generated from these parts.
"""

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import partial
from importlib.resources import files
from itertools import pairwise, takewhile

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language.stage_lines import Goal, parse_goal
from learnetcd.util.source_lookup import source_of
from learnetcd.util.tables import format_as_list, format_columns
from learnetcd.view_model.transcript_format import COMMAND
from learnetcd_lessons.content import definitions

FENCE = re.compile(r"^```\{([\w-]+)\}[ \t]*(.*)$")
"""The line that opens a directive. The groups are its kind and its arguments."""
ROLE = re.compile(r"\{(claim|term)\}`([^`<]+?)(?: <([^`>]+)>)?`")
"""An inline marker. The groups are its kind, the text to show, and the target if that differs."""
CLAIM = re.compile(r"\s*\(\{claim\}`\w+`(?:,\s+\{claim\}`\w+`)*\)|[ ]*\{claim\}`\w+`")
"""A claim marker, with the space or the parentheses around it."""
APIS = {
    "v2": re.compile(r"/v2/|ETCDCTL_API=2|(?<!ETCDCTL_API=3 )learnetcd ctl"),
    "v3": re.compile(r"/v3/|ETCDCTL_API=3|(?<!ETCDCTL_API=2 )\betcd[cu]tl "),
}
"""How to recognize the API that a shell command uses."""

SOLUTION_LABEL = "Our solution"
ANSWER_LABELS = ("Answer", "Hint", "What happened", "What to expect", "The cause")
"""How the label of a fold begins if it answers a question. Any other fold is a side note."""
CHECK_CLIENT = "lesson.check_client(globals())"
CODE = re.compile(r"^```\w*\n(.*?)\n```$", re.M | re.S)
EMPHASIS = re.compile(r"(^    [^\n]*|`[^`]+`)|(\*\*?)(?=\S)(.+?)\2", re.M | re.S)
"""Matches either code, in which asterisks are literal, or emphasized text."""
LINK = re.compile(r"(^    .*$|`[^`]+`)|\[([^\]]+)\]\((https?://[^)]+)\)", re.M)
"""Matches either code or a link."""
PAGE_LINK = re.compile(r"\[([^\[\]]+)\]\((\w+\.ipynb)\)")
"""A link to a page of the course."""
FOR_A_NOTEBOOK = re.compile(r"\s*In\sa\snotebook,.*?\.(?=\s|\Z)", re.S)
"""A sentence with the space before it. Any space in it may be a line break."""
QUOTATION = re.compile(r"^>.*(?:\n>.*)*", re.M)
ITEM = re.compile(r"^(?:- |\d+\. )", re.M)
TABLE = re.compile(r"^\|.*\|(?:\n\|.*\|)+$", re.M)


@dataclass(frozen=True, slots=True)
class Prose:
    """Paragraphs."""

    text: str
    fold: str = ""
    """If they give something away: the label behind which notebooks and web pages fold them."""

    @property
    def is_solution(self) -> bool:
        """Whether they solve an exercise, so that formats without folds must set them apart."""
        return self.fold.startswith(SOLUTION_LABEL)

    @property
    def is_answer(self) -> bool:
        """Whether they answer a question in the text, and so must be set apart too."""
        return self.fold.startswith(ANSWER_LABELS)


@dataclass(frozen=True, slots=True)
class Cell:
    """An executable code cell."""

    code: str

    def imports(self, package: str) -> bool:
        """Whether it imports a package."""
        return re.search(rf"^(import|from) {package}\b", self.code, re.M) is not None

    @property
    def is_plot(self) -> bool:
        """Whether it draws the results of earlier cells with a package from the extra `lab`."""
        return self.imports("matplotlib") or self.imports("graphviz")

    @property
    def is_collapsed(self) -> bool:
        """Whether only its output is meant to be read. Its first line is then a caption."""
        return self.code.startswith("# Run this cell to ")

    @property
    def client_program(self) -> str:
        """Its code as a file for `learnetcd check client`, if it searches the reader's client."""
        return self.code.removesuffix(CHECK_CLIENT) if self.code.endswith(CHECK_CLIENT) else ""

    @property
    def is_interactive(self) -> bool:
        """Whether it shows a slider, which needs a running notebook."""
        return "\n@interact" in self.code

    @property
    def needs_real_members(self) -> bool:
        """Whether it starts a `LiveCluster`, or says in a comment that it uses one's results."""
        return "LiveCluster" in self.code

    @property
    def needs_unix(self) -> bool:
        """Whether it uses real members, opens the tiny edition's `Wal`, or says that it does."""
        return self.needs_real_members or "(Wal(" in self.code or "# needs Unix" in self.code

    @property
    def runs_my_etcd(self) -> bool:
        """Whether it asks `lesson` to run the learner's etcd, or uses `mine`, its cluster."""
        pattern = r"\blesson\.((my_)?cluster|use|kubectl|outage|kubernetes)\(|^mine[.\[]"
        return re.search(pattern, self.code, re.M) is not None

    @property
    def runs_solution(self) -> bool:
        """Whether it says that its output depends on code that the reader has yet to write."""
        return "# runs your solution" in self.code

    @property
    def runs_in_browser(self) -> bool:
        """Whether the site's Python, which cannot plot and has no sockets or threads, runs it."""
        needs_thread = re.search(
            r"\blesson\.(use|check_client|kubernetes)\(|\bmine\.etcdctl\(", self.code
        )
        return not (self.is_plot or self.needs_unix or needs_thread)


@dataclass(frozen=True, slots=True)
class Suggestion:
    """A question, the cell that settles it, and an answer that the reader has to ask for."""

    name: str
    question: str
    cell: Cell
    answer: str

    @property
    def prompt(self) -> str:
        """The question with its label, in Markdown."""
        return f"**Predict.** {self.question}"


@dataclass(frozen=True, slots=True)
class Source:
    """A piece of our own code, by its symbol."""

    symbol: str


@dataclass(frozen=True, slots=True)
class ScenePart:
    """A scene, played."""

    scene: str
    in_strip: bool = False
    """Whether its picture is a strip: the run with a rule and without it."""


@dataclass(frozen=True, slots=True)
class QuizPart:
    """A quiz."""

    quiz: str


@dataclass(frozen=True, slots=True)
class ExercisePart:
    """An exercise."""

    exercise: str


@dataclass(frozen=True, slots=True)
class WorkedPart:
    """The worked version of a lab stage, which a reader sees only by asking for it."""

    exercise: str


@dataclass(frozen=True, slots=True)
class WalkPart:
    """The guided walk through the tiny edition."""

    name: str


@dataclass(frozen=True, slots=True)
class FormPart:
    """A form for the reader's own configurations, shown as a table in static formats."""

    form: str


@dataclass(frozen=True, slots=True)
class EditorPart:
    """An editor for the tiny edition's Raft, shown as its suggested edits in static formats."""

    name: str


@dataclass(frozen=True, slots=True)
class StatementPart:
    """A statement that the reader can now defend, and its run. These end a chapter, unfenced."""

    text: str
    scene: str


@dataclass(frozen=True, slots=True)
class TerminalPart:
    """Commands for a second terminal, and what they print."""

    server: str
    """What runs in the first terminal: `alone` is one member, `three` is a cluster, and
    `article` is a cluster whose members all advertise the first one's client URL."""
    text: str
    """The commands and their output, as `learnetcd.view_model.transcript_format` describes them."""
    apis: tuple[str, ...] = ()
    """The APIs that the commands use: `v2`, `v3`, both or neither."""
    goals: tuple[Goal, ...] = ()
    """What the reader is invited to try at the prompt, from the `goal:` lines before the text."""

    @property
    def label(self) -> str:
        """The caption that names the APIs, such as `v3 API`, or ""."""
        if not self.apis:
            return ""
        noun = "APIs" if len(self.apis) > 1 else "API"
        return f"{' and '.join(self.apis)} {noun}"


Part = (
    Prose
    | Cell
    | Suggestion
    | Source
    | ScenePart
    | QuizPart
    | ExercisePart
    | WorkedPart
    | WalkPart
    | TerminalPart
    | FormPart
    | EditorPart
    | StatementPart
)

SERVER_COMMANDS = {
    "alone": "learnetcd serve",
    "three": "learnetcd cluster",
    "article": "learnetcd cluster tutorial",
}
"""The command in the first terminal; the real etcd may run there instead."""

KINDS: dict[str, Callable[[str], Part]] = {
    "source": Source,
    "scene": ScenePart,
    "strip": partial(ScenePart, in_strip=True),
    "quiz": QuizPart,
    "exercise": ExercisePart,
    "walk": WalkPart,
    "worked": WorkedPart,
    "form": FormPart,
    "editor": EditorPart,
}


def parse(text: str) -> tuple[Part, ...]:
    """Split a text into its parts; raise a `UserError` that names any invalid line."""
    lines = text.rstrip("\n").split("\n")
    start = lines.index("---", 1) + 1 if lines[0] == "---" else 0  # the head is for jupytext
    parts: list[Part] = []
    prose: list[str] = []
    number = start
    while number < len(lines):
        fence = FENCE.match(lines[number])
        if fence is None:
            prose.append(lines[number])
            number += 1
            continue
        try:
            end = lines.index("```", number + 1)
        except ValueError:
            raise UserError(f"Line {number + 1} opens a fence that is never closed.") from None
        _flush_prose(prose, parts)
        kind, arguments = fence.groups()
        body = lines[number + 1 : end]
        parts.append(_parse_part(kind, arguments.strip(), body, number + 1))
        number = end + 1
    _flush_prose(prose, parts)
    return tuple(parts)


def _flush_prose(prose: list[str], parts: list[Part]) -> None:
    """Move the lines collected in `prose` to the end of `parts`."""
    text = "\n".join(prose).strip("\n")
    if text:
        parts.append(Prose(text))
    prose.clear()


def _parse_part(kind: str, name: str, body: list[str], number: int) -> Part:
    if kind == "code-cell":
        return Cell(definitions.expand("\n".join(body)))
    if kind == "fold":
        return _parse_fold(name, body, number)
    if kind in ("tiny", "answer"):
        return _parse_listing(kind, name, body, number)
    if kind == "try":
        return _parse_suggestion(name, body, number)
    if kind == "terminal":
        return _parse_terminal_part(name, body, number)
    if kind == "etcd-bugs":
        return _list_etcd_bugs()
    if kind not in KINDS:
        known = ", ".join(["code-cell", "fold", "terminal", *KINDS, "try", "tiny", "answer"])
        raise UserError(f"Line {number}: unknown directive {{{kind}}}. Expected one of: {known}.")
    if not name or any(body):
        raise UserError(f"Line {number}: {{{kind}}} takes one name and an empty body.")
    return KINDS[kind](name)


def _list_etcd_bugs() -> Prose:
    from learnetcd.tiny_stepper.frontends.scenarios.v3.etcd_bugs import (
        ETCD_BUGS,  # lazy: only one chapter needs it
    )

    rows = ["| bug | what happened | fixed in |", "|---|---|---|"]
    for name, bug in ETCD_BUGS.items():
        link = f"[{name}](https://github.com/etcd-io/etcd/issues/{bug.issue})"
        rows.append(f"| {link} | {bug.symptom} | {bug.fixed_in} |")
    return Prose("\n".join(rows))


def _parse_fold(label: str, body: list[str], number: int) -> Prose:
    lines = []
    for line_number, line in enumerate(body, number + 1):
        directive, _, arguments = line.partition(" ")
        if directive == "{tiny}":
            lines.append(_parse_listing("tiny", arguments, [], line_number).text)
        elif directive == "{solution}":
            lines.append(_solution_listing(arguments, line_number))
        else:
            lines.append(line)
    return Prose("\n".join(lines), fold=label or "Answer")


def _solution_listing(folder: str, number: int) -> str:
    """List the `solution.py` in an exercise's folder, such as `linearizable_reads/serve_read`."""
    path = files("learnetcd_lessons").joinpath("chapters", *folder.split("/"), "solution.py")
    if not path.is_file():
        raise UserError(f"Line {number}: there is no chapters/{folder}/solution.py.")
    return f"```python\n{path.read_text(encoding='utf-8')}```"


def _parse_listing(kind: str, arguments: str, body: list[str], number: int) -> Prose:
    module, *names = arguments.split() or [""]
    if not names:
        raise UserError(f"Line {number}: {{{kind}}} takes a module and names: `raft Raft.tick`.")
    if kind == "tiny":
        return Prose(definitions.markdown_listing(module, names, excerpts=body))
    text = "\n".join([definitions.markdown_listing(module, names), "", *body])
    return Prose(text.rstrip(), fold=f"{SOLUTION_LABEL}: {names[0]}")


def folded_reference(symbol: str) -> Prose:
    """Return the listing of our code for an exercise's job. It is not an answer to the task."""
    _, _, name = symbol.partition(":")
    text = f"`{symbol}`\n\n```python\n{source_text(symbol)}\n```"
    return Prose(text, fold=f"How learnetcd does it (a spoiler): {name}")


def _parse_suggestion(name: str, body: list[str], number: int) -> Suggestion:
    sections = [section.strip() for section in "\n".join(body).split("\n---\n")]
    if not name or len(sections) != 3 or not all(sections):
        raise UserError(
            f"Line {number}: {{try}} takes a name. Its body is a question, code and an answer, "
            "with a line `---` between them."
        )
    question, code, answer = sections
    return Suggestion(name, strip_markup_roles(question), Cell(code), strip_markup_roles(answer))


def _parse_terminal_part(arguments: str, body: list[str], number: int) -> TerminalPart:
    # Both names select the same cluster.
    server, *apis = arguments.replace("misconfigured", "article").split() or [""]
    goals, body = _split_goals(body, number)
    has_valid_arguments = server in SERVER_COMMANDS and all(api in APIS for api in apis)
    if not (has_valid_arguments and body and COMMAND.match(body[0])):
        raise UserError(
            f"Line {number}: {{terminal}} takes alone, three or misconfigured, optionally followed "
            "by v2 or v3. Its body must start with a command: `$ ...`."
        )
    commands = "\n".join(line for line in body if COMMAND.match(line))
    apis = apis or [api for api, pattern in APIS.items() if pattern.search(commands)]
    return TerminalPart(server, "\n".join(body), tuple(apis), goals)


def _split_goals(body: list[str], number: int) -> tuple[tuple[Goal, ...], list[str]]:
    """Parse the goals at the top of a terminal block. Return them, and the remaining lines."""
    if not body or not body[0].startswith("goal:"):
        return (), body
    goal_lines = list(takewhile(lambda line: line.startswith(("goal:", "why: ")), body))
    goal_texts = "\n".join(goal_lines).removeprefix("goal:").split("\ngoal:")
    try:
        goals = tuple(map(parse_goal, goal_texts))
    except UserError as error:
        raise UserError(f"Line {number}: {error}") from None
    return goals, body[len(goal_lines) :]


def scenes_that_answer_a_quiz(parts: Iterable[Part]) -> set[str]:
    """The next scene in each quiz's section, which therefore must not open on its outcome."""
    scenes = set()
    is_asked = False
    for part in parts:
        match part:
            case QuizPart():
                is_asked = True
            case Prose(text) if re.search(r"^## ", text, re.MULTILINE):
                is_asked = False
            case ScenePart(scene) if is_asked:
                scenes.add(scene)
                is_asked = False
    return scenes


def predicted_cells(parts: Iterable[Part]) -> dict[Prose, Cell]:
    """By its folded answer, each cell whose output the text has asked the reader to predict."""
    cells = {}
    is_asked = False
    for before, part in pairwise(parts):
        if isinstance(before, Prose):
            is_asked = before.text.rpartition("\n\n")[2].startswith("**Predict.**")
        if is_asked and isinstance(before, Cell) and isinstance(part, Prose) and part.is_answer:
            cells[part] = before
    return cells


def is_shown_after_quiz(parts: Iterable[Part], quiz: str, scene: str) -> bool:
    """Whether a scene directly follows a quiz, whose feedback then needs no player of its own."""
    return any(
        before == QuizPart(quiz) and isinstance(part, ScenePart) and part.scene == scene
        for before, part in pairwise(parts)
    )


def find_markup_roles(text: str, kind: str) -> tuple[str, ...]:
    """All claims or all terms that are marked in a text."""
    return tuple(match[3] or match[2] for match in ROLE.finditer(text) if match[1] == kind)


def strip_markup_roles(text: str) -> str:
    """Remove the claim and term markup, for formats that have no index."""
    return ROLE.sub(lambda match: match[2], without_claims(text))


def without_claims(text: str) -> str:
    """Remove the claim markers, and any line that holds nothing else."""
    text = re.sub(r"^(?:\{claim\}`\w+` ?)+$\n?|^(?:\{claim\}`\w+` +)+", "", text, flags=re.M)
    return CLAIM.sub("", text)


def format_for_terminal(text: str, width: int = 0) -> str:
    """Format text for a terminal: indent code, lay out tables, and remove emphasis.

    If the width is unknown, tables become lists.
    """
    text = strip_markup_roles(text)
    text = CODE.sub(lambda match: re.sub("^", "    ", match[1], flags=re.M), text)
    # In EMPHASIS and LINK, the first group is code, which stays as it is.
    text = EMPHASIS.sub(lambda match: match[1] or match[3], text)
    text = QUOTATION.sub(lambda match: _format_quotation(match[0]), text)
    text = without_page_links(text)
    text = LINK.sub(lambda match: match[1] or f"{match[2]} ({match[3]})", text)
    if width:
        return TABLE.sub(lambda match: format_columns(match[0], width), text)
    return TABLE.sub(lambda match: format_as_list(match[0]), text)


def outside_notebook(text: str) -> str:
    """Drop the sentences that begin with "In a notebook,"."""
    kept = []
    for paragraph in text.split("\n\n"):
        rest, dropped = FOR_A_NOTEBOOK.subn("", paragraph)
        if not dropped:
            kept.append(paragraph)
        elif rest.strip():
            kept.append(rest.strip())
    return "\n\n".join(kept)


def without_page_links(text: str) -> str:
    """Replace each link to a page of the course with its text, in quotes if that is a title."""
    return PAGE_LINK.sub(
        lambda link: link[1] if link[1].lower().startswith("chapter ") else f'"{link[1]}"', text
    )


def _format_quotation(quotation: str) -> str:
    """Prefix a quotation with a single `>`, unless it contains a list."""
    text = re.sub("^> ?", "", quotation, flags=re.M)
    return text if ITEM.search(text) else f"> {text}"


def source_text(symbol: str) -> str:
    """Return a symbol's source code; raise `UserError` if the symbol does not exist."""
    _, _, lines = source_of(symbol)
    return "\n".join(lines)
