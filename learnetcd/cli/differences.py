"""`learnetcd differences`: list the intentional differences from etcd or the Raft paper.

    $ learnetcd differences disk
    learnetcd.etcd.storage.record
      a record of the log is padded to a multiple of eight bytes. Ours refuses a record whose
      padding is not zero, so that no changed byte goes unnoticed; etcd ignores the padding.

Each difference is documented in the source, in a docstring paragraph or comment that begins with
`Differs:`. This module collects those notes, along with the enclosing module, class or function.
With `--markdown`, it prints the list that the site's manual shows.
"""

import ast
import re
import textwrap
from argparse import Namespace
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.text import count

ROOT = Path(__file__).parents[1]
"""The sources of the package."""

WIDTH = 96
MARKDOWN_WIDTH = 100

FOLDERS = {
    (
        "etcd.raft",
        "etcd.store_v2",
        "etcd.store_v3",
        "etcd.member",
        "etcd.kubernetes",
        "etcd.wire",
        "etcd.tracing",
    ): "Raft, the store and the member",
    (
        "etcd.storage",
        "etcd.peer",
        "etcd.api_v2",
        "etcd.api_v3",
    ): "Files, peer protocol and HTTP API",
    ("etcd.server",): "The server (`etcd/server/`)",
    ("etcd.net",): "TLS and outgoing connections (`etcd/net/`)",
    ("tiny", "tiny_grpc", "tiny_stepper"): "The tiny edition, its gRPC and its prompt",
    ("client",): "The Python client (`client/`)",
    ("etcd.etcdctl",): "The command-line client (`etcd/etcdctl/`)",
    ("student_code",): "Your own code in a member (`student_code/`)",
    ("checks",): "Checks (`checks/`)",
}
"""The sections of the Markdown list."""

_NOTE_START = re.compile(r"(?<!`)\bDiffers: ")  # not a mention of the marker in backticks
_NOTE_END = re.compile(r"\s(?=(?:Source|Left out|Read next|Raises): )")


@dataclass(frozen=True, slots=True)
class Difference:
    """One difference."""

    symbol: str
    """`learnetcd.etcd.store_v2.tree:build_listing`; without the colon, the whole module."""
    line: int
    sentence: str
    """The text of the note."""


def differences(root: Path = ROOT) -> Iterator[Difference]:
    """Return all differences, module by module."""
    for path in sorted(root.rglob("*.py")):
        module = ".".join([root.name, *path.relative_to(root).with_suffix("").parts])
        yield from differences_in_module(
            module.removesuffix(".__init__"), path.read_text(encoding="utf-8")
        )


def differences_in_module(module: str, text: str) -> Iterator[Difference]:
    """Return the differences of one module."""
    if not _NOTE_START.search(text):
        return
    lines = text.splitlines()
    tree = ast.parse(text)
    for number, line in enumerate(lines, 1):
        if match := _NOTE_START.search(line):
            name = find_enclosing_symbol(tree, number)
            symbol = f"{module}:{name}" if name else module
            yield Difference(symbol, number, read_paragraph(lines, number, match.end()))


def read_paragraph(lines: list[str], number: int, start: int) -> str:
    """Return the text from column `start` of line `number` to the end of its paragraph."""
    first = lines[number - 1]
    is_comment = first.lstrip().startswith("#")
    parts = [first[start:]]
    for line in lines[number:]:
        if '"""' in parts[-1]:
            break
        if not line.strip() or is_comment != line.lstrip().startswith("#"):
            break
        parts.append(line)
    text = " ".join(part.strip().lstrip("# ") for part in parts)
    paragraph, _, _ = text.partition('"""')
    note, *_ = _NOTE_END.split(paragraph)
    return note.strip()


def find_enclosing_symbol(tree: ast.Module, line: int) -> str:
    """Return the full name of the innermost class or function around a line."""
    names: list[str] = []
    body: list[ast.stmt] = tree.body
    while True:
        enclosing = [
            node
            for node in body
            if isinstance(node, ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef)
            and node.lineno <= line <= (node.end_lineno or 0)
        ]
        if not enclosing:
            return ".".join(names)
        names.append(enclosing[0].name)
        body = enclosing[0].body


def markdown() -> str:
    """Return all differences, with a section for each package."""
    all_differences = list(differences())
    lines = []
    for folders, title in FOLDERS.items():
        lines.append(f"\n## {title}\n")
        lines += [
            markdown_item(difference)
            for difference in all_differences
            if difference.symbol.startswith(tuple(f"learnetcd.{name}." for name in folders))
        ]
    return "\n".join(lines).lstrip() + "\n"


def markdown_item(difference: Difference) -> str:
    """Return a difference as an item of a list, with a link to its module."""
    module = difference.symbol.partition(":")[0].removeprefix("learnetcd.")
    path = module.replace(".", "/")
    file = f"{path}.py" if (ROOT / f"{path}.py").exists() else f"{path}/__init__.py"
    sentence = difference.sentence
    if not sentence.startswith("etcd"):  # the name is never capitalized
        sentence = sentence[0].upper() + sentence[1:]
    return textwrap.fill(
        f"- [`{path}`](../learnetcd/{file}): {sentence}",
        MARKDOWN_WIDTH,
        subsequent_indent="  ",
        break_long_words=False,
        break_on_hyphens=False,
    ).replace("-\n  [", "- [", 1)


def run(args: Namespace) -> int:
    """Print all differences, or those that mention a word."""
    if args.markdown:
        print(markdown(), end="")
        return 0
    word = (args.word or "").lower()
    matches = [
        difference
        for difference in differences()
        if word in f"{difference.symbol} {difference.sentence}".lower()
    ]
    if not matches:
        raise UserError(f"No difference mentions {args.word!r}. Omit the word to list them all.")
    for difference in matches:
        print(difference.symbol)
        print(
            textwrap.fill(
                difference.sentence,
                WIDTH,
                initial_indent="  ",
                subsequent_indent="  ",
                break_on_hyphens=False,
            )
        )
        print()
    print(f"{count(len(matches), 'difference')}.")
    return 0
