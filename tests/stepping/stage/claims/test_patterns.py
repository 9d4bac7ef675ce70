r"""The audit finds a statement by its words, so a rewording would silently end that check.

    @premise("<member> is down|<member> was not running")       "is down", "was not running"

This test fails instead: each phrase of each pattern must occur in a text of the product. Where a
caption is joined from two strings, the pattern has `\s` between them.
"""

import ast
import re
from functools import cache
from pathlib import Path
from re import _constants, _parser

import pytest

import learnetcd
import learnetcd_tui
from learnetcd.view_model.model.sentence import Actor

AUDIT = [path for path in Path(__file__).parent.glob("*.py") if not path.name.startswith("test_")]
FOLDERS = ("stepping", "tiny_stepper", "view_model", "etcd/tracing")
PRODUCT = [
    *(Path(learnetcd.__file__).parent / name for name in FOLDERS),
    Path(learnetcd_tui.__file__).parent,
]
SEARCHES = ("premise", "re.search", "re.findall", "re.fullmatch", "re.sub")
TABLES = ("FUNCTIONS", "DEPARTURES", "DEEDS")
"""Their keys are patterns."""
VERB = re.compile(r"\{\w+:([a-z]+)\}")


def text_of(node):
    """A string, with `.*` for each value of an f-string; None for any other expression."""
    match node:
        case ast.Constant(value=str(text)):
            return text
        case ast.JoinedStr(values=values):
            return "".join(text_of(value) or ".*" for value in values)


def patterns_in(path):
    """Its searches, its tests of a caption with `in`, and the keys of its `TABLES`."""
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        match node:
            case ast.Call(args=[_, ast.Name(id="svg")]):
                pass  # markup, which has no words
            case ast.Call(args=[pattern, *_]) if ast.unparse(node.func) in SEARCHES:
                yield text_of(pattern)
            case ast.Compare(ops=[ast.In() | ast.NotIn()], comparators=[text]):
                if ast.unparse(text).endswith(("caption", "why")) and text_of(node.left):
                    yield re.escape(text_of(node.left))
            case ast.Assign(targets=[ast.Name(id=name)], value=ast.Dict(keys=keys)):
                if name in TABLES:
                    yield from map(text_of, keys)


def phrases_in(pattern):
    """The runs of plain words in a pattern, in all of its alternatives."""
    plain = _flattened(_parser.parse(re.sub(r"<\w+>", ".", pattern)))
    return re.findall(r"[A-Za-z][A-Za-z' -]*[a-z]{2}", plain)


def _flattened(parsed):
    """Its literal characters, with a line break for anything else."""
    if isinstance(parsed, tuple) and parsed[:1] == (_constants.LITERAL,):
        return chr(parsed[1])
    if isinstance(parsed, _parser.SubPattern):
        return "".join(map(_flattened, parsed))
    if isinstance(parsed, tuple | list):
        return "\n" + "\n".join(map(_flattened, parsed)) + "\n"
    return ""


@cache
def product_text():
    """Every string but the docstrings. A template has its verbs in both numbers."""
    texts = []
    for path in (path for folder in PRODUCT for path in folder.rglob("*.py")):
        nodes = list(ast.walk(ast.parse(path.read_text(encoding="utf-8"))))
        docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
        strings = (node for node in nodes if isinstance(node, ast.Constant))
        texts += (text_of(node) or "" for node in strings if node not in docstrings)
    text = "\n".join(texts).replace(":'s}", "}'s")
    return VERB.sub(r"\1", text) + VERB.sub(lambda verb: Actor("S1").verb(verb[1]), text)


def unknown_phrases(patterns):
    phrases = {phrase for pattern in filter(None, patterns) for phrase in phrases_in(pattern)}
    return sorted(phrase for phrase in phrases if phrase not in product_text())


@pytest.mark.parametrize("path", sorted(AUDIT), ids=lambda path: path.name)
def test_the_product_still_says_every_phrase_that_the_audit_looks_for(path):
    assert unknown_phrases(patterns_in(path)) == []


def test_a_reworded_alternative_is_found(tmp_path):
    audit = tmp_path / "audit.py"
    audit.write_text('@premise("<member>(?: is down| has keeled over)")\ndef is_down(): ...')
    assert unknown_phrases(patterns_in(audit)) == ["has keeled over"]
