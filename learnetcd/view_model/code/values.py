"""The values in a statement that has just run, as short text.

    index > self.commit_index and self.log.term_at(index) == self.term      2 == 3 is False

No code of the traced program runs here, so looking cannot change the run. A call or a property has
the value that the tracer saw it return. Whatever cannot be read that way is left out.
"""

import ast
import operator
from collections import Counter
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import fields, is_dataclass
from enum import Enum
from functools import lru_cache
from inspect import getattr_static
from itertools import islice
from types import FrameType, MemberDescriptorType
from typing import Any

from learnetcd.util.fast_dataclass import fast_dataclass

MAX_WIDTH = 56
MAX_ITEMS = 5
MAX_DEPTH = 3
SCALARS = (bool, int, float, str, bytes, type(None))
CONTAINERS: dict[type, str] = {list: "[]", tuple: "()", set: "{}", frozenset: "{}", dict: "{}"}
BUILTINS: dict[str, Callable[..., object]] = {"min": min, "max": max}
OPERATORS: dict[type[ast.AST], tuple[str, Callable[[Any, Any], object]]] = {
    ast.Eq: ("==", operator.eq),
    ast.NotEq: ("!=", operator.ne),
    ast.Lt: ("<", operator.lt),
    ast.LtE: ("<=", operator.le),
    ast.Gt: (">", operator.gt),
    ast.GtE: (">=", operator.ge),
    ast.Is: ("is", operator.is_),
    ast.IsNot: ("is not", operator.is_not),
    ast.In: ("in", lambda item, items: item in items),
    ast.NotIn: ("not in", lambda item, items: item not in items),
    ast.Add: ("+", operator.add),
    ast.Sub: ("-", operator.sub),
    ast.Div: ("/", operator.truediv),
    ast.FloorDiv: ("//", operator.floordiv),
}
UNREADABLE = (LookupError, AttributeError, TypeError, ValueError, ArithmeticError)


@fast_dataclass(frozen=True)
class ValueNote:
    """What to show beside a statement."""

    text: str
    depends_on: str = ""
    """The variable that decided a condition, if it was a single one."""
    is_comparison: bool = False


@fast_dataclass(frozen=True)
class Reader:
    """Reads expressions in a frame."""

    frame: FrameType
    results: Mapping[str, list[object]]
    """What the statement's calls and properties returned, by their names."""

    def note(self, statement: ast.AST, outcome: object) -> ValueNote | None:
        """The note for a statement. `outcome` is the value of its condition or its `return`."""
        try:
            match statement:
                case ast.If(test=test) | ast.While(test=test):
                    return self.condition(test, bool(outcome))
                case ast.Match(subject=subject):
                    return ValueNote(short(self.read(subject)))
                case ast.Return(value=ast.expr() as source):
                    value = outcome
                case (
                    ast.Assign(targets=[target, *_], value=source)
                    | ast.AnnAssign(target=target, value=ast.expr() as source)
                    | ast.AugAssign(target=target, value=source)
                ):
                    value = self.read(target)
                case _:
                    return None
        except UNREADABLE:
            return None
        if _is_literal(source):
            return None  # the line already says it
        return self.condition(source, value) if isinstance(value, bool) else ValueNote(short(value))

    def condition(self, test: ast.expr, outcome: bool) -> ValueNote:
        """The part of a condition that decided it, with its values filled in."""
        try:
            match test:
                case ast.BoolOp(op=op) if isinstance(op, ast.Or) == outcome:
                    if (part := self.deciding_part(test, outcome)) is not test:
                        return self.condition(part, outcome)
                case ast.BoolOp(op=op, values=parts):
                    if all(isinstance(part, ast.Compare) for part in parts):
                        word = " and " if isinstance(op, ast.And) else " or "
                        compared = [part for part in parts if not _tests_for_none(part)] or parts
                        text = word.join(map(self._filled_in, compared))
                        return ValueNote(f"{text} is {outcome}", is_comparison=True)
                    return ValueNote(str(outcome), self.condition(parts[-1], outcome).depends_on)
                case ast.UnaryOp(op=ast.Not(), operand=operand):
                    return ValueNote(str(outcome), self.condition(operand, not outcome).depends_on)
                case ast.Compare(ops=[op, *_]) if not isinstance(op, ast.Is | ast.IsNot):
                    if self.read(test) == outcome:  # otherwise, the statement changed an operand
                        return ValueNote(
                            f"{self._filled_in(test)} is {outcome}", is_comparison=True
                        )
                case ast.Name(id=name):
                    return ValueNote(str(outcome), name)
                case ast.Call(func=ast.Name(id="bool"), args=[argument]):
                    return self.condition(argument, outcome)
                case ast.Call(func=callee, args=[left, right]):  # `operator.eq(a, b)` is `a == b`
                    for kind, (_, function) in OPERATORS.items():
                        if issubclass(kind, ast.cmpop) and function is self.read(callee):
                            return self.condition(ast.Compare(left, [kind()], [right]), outcome)
        except UNREADABLE:
            pass  # show the outcome alone
        return ValueNote(str(outcome))

    def deciding_part(self, test: ast.expr, outcome: bool) -> ast.expr:
        """The part at which a true `or` or a false `and` stopped, or else the whole condition."""
        if isinstance(test, ast.BoolOp) and isinstance(test.op, ast.Or) == outcome:
            with suppress(*UNREADABLE):
                for part in test.values:
                    if bool(self._read_plain(part)) == outcome:
                        return part
        return test

    def _filled_in(self, test: ast.expr) -> str:
        """Format a comparison with values in place of its operands: `2 == 3`."""
        assert isinstance(test, ast.Compare)
        words = [short(self._read_plain(test.left))]
        for op, operand in zip(test.ops, test.comparators, strict=True):
            symbol, _ = OPERATORS[type(op)]
            words += [symbol, short(self._read_plain(operand))]
        return " ".join(words)

    def read(self, node: ast.expr) -> Any:  # noqa: ANN401 (any value of the traced program)
        """The value of an expression. Raise one of `UNREADABLE` if that would take running code."""
        match node:
            case ast.Constant(value=value):
                return value
            case ast.Name(id=name) | ast.NamedExpr(target=ast.Name(id=name)):
                variables = self.frame.f_locals
                return variables[name] if name in variables else self.frame.f_globals[name]
            case ast.Tuple(elts=items) | ast.List(elts=items):
                return tuple(map(self.read, items))
            case ast.Attribute(value=owner, attr=name):
                attribute = getattr_static(self.read(owner), name)
                if isinstance(attribute, MemberDescriptorType):  # a slot
                    return attribute.__get__(self.read(owner))
                return self._result(name) if isinstance(attribute, property) else attribute
            case ast.Subscript(value=owner, slice=key):
                items = self.read(owner)
                if type(items) in CONTAINERS:
                    return items[self._read_plain(key)]
            case ast.Call(func=ast.Name(id="len"), args=[argument]):
                items = self.read(argument)
                if type(items) in (*CONTAINERS, str, bytes):
                    return len(items)
            case ast.Call(func=ast.Name(id="getattr"), args=[owner, attribute_name]):
                return self.read(ast.Attribute(owner, self._read_plain(attribute_name)))
            case ast.Call(func=ast.Name(id=name), args=arguments, keywords=[]) if name in BUILTINS:
                return BUILTINS[name](*map(self._read_plain, arguments))
            case ast.Call(func=ast.Name(id=name) | ast.Attribute(attr=name)):
                return self._result(name)
            case ast.UnaryOp(op=ast.Not() | ast.USub() as op, operand=operand):
                value = self._read_plain(operand)
                return not value if isinstance(op, ast.Not) else -value
            case ast.BinOp(left=left, op=op, right=right):
                return self._apply(op, left, right)
            case ast.BoolOp(op=op, values=parts):
                values = map(self._read_plain, parts)
                return any(values) if isinstance(op, ast.Or) else all(values)
            case ast.Compare(left=left, ops=ops, comparators=others):
                # `a < b < c` means `a < b and b < c`.
                return all(map(self._apply, ops, [left, *others], others, strict=False))
        raise LookupError(node)

    def _apply(self, op: ast.AST, left: ast.expr, right: ast.expr) -> object:
        _, function = OPERATORS[type(op)]
        return function(self._read_plain(left), self._read_plain(right))

    def _result(self, name: str) -> object:
        """Return what the tracer saw a function or property of this name return."""
        first, *others = self.results[name]
        if any(other is not first for other in others):
            raise LookupError(name)  # called twice, and we cannot tell which call this is
        return first

    def _read_plain(self, node: ast.expr) -> Any:  # noqa: ANN401
        """Read a value to which operators can be applied without running the program's code."""
        value = self.read(node)
        if not _is_plain(value):
            raise TypeError(node)
        return value


def _tests_for_none(test: ast.expr) -> bool:
    match test:
        case ast.Compare(ops=[ast.Is() | ast.IsNot()], comparators=[ast.Constant(value=None)]):
            return True
    return False


@lru_cache(maxsize=1024)
def _is_literal(node: ast.expr) -> bool:
    """Whether an expression is a constant, or a tuple, list or set of constants."""
    parts = node.elts if isinstance(node, ast.Tuple | ast.List | ast.Set) else [node]
    return all(isinstance(part, ast.Constant) for part in parts)


def _is_plain(value: Any, depth: int = 2) -> bool:  # noqa: ANN401
    """Whether operators on a value are Python's own."""
    if type(value) in CONTAINERS:
        items = [*value, *value.values()] if isinstance(value, dict) else value
        return depth > 0 and all(_is_plain(item, depth - 1) for item in items)
    return type(value) in SCALARS or isinstance(value, Enum)


def short(value: object) -> str:
    """A value in a few characters, or "" if it has no short form."""
    text = _format(value, MAX_DEPTH)
    if len(text) <= MAX_WIDTH:
        return "" if text == "…" else text
    if isinstance(value, list | tuple) and is_dataclass(value[0]):
        counts = Counter(type(item).__name__ for item in value)
        return ", ".join(f"{count} × {name}" for name, count in counts.items())
    for depth in range(MAX_DEPTH, 0, -1):
        text = _format(value, depth)
        if len(text) > MAX_WIDTH and is_dataclass(type(value)) and depth > 1:
            text = _format_dataclass(value, depth, omits_defaults=True)
        if len(text) <= MAX_WIDTH:
            return "" if text == "…" else text
    return _truncate(text)


def _truncate(text: str) -> str:
    """Shorten a long text. A collection is cut after an item, and keeps its closing bracket."""
    items, comma, _ = text[: MAX_WIDTH - 2].rpartition(", ")
    if comma and text[-1] in ")]}":
        return f"{items}, …{text[-1]}"
    return text[: MAX_WIDTH - 1] + "…"


def _format(value: Any, depth: int) -> str:  # noqa: ANN401
    """Format a value with `depth` levels of its contents. What cannot be shown becomes "…"."""
    kind = type(value)
    max_length = 12 * (depth + 1)  # nested strings get less room
    if kind in (str, bytes) and len(value) > max_length:
        return repr(value[:max_length]) + "…"
    if kind is float and round(value, 3) != value:
        return f"≈{round(value, 3)}"
    if kind is int and value >= 2**48:  # a random ID, which etcd and the pictures write in hex
        return f"0x{value:016x}"
    if kind in SCALARS:
        return repr(value)
    if isinstance(value, Enum):
        return value.name
    if is_dataclass(kind):
        return _format_dataclass(value, depth)
    if kind in CONTAINERS and depth:
        return _format_container(value, depth)
    return "…"


def _format_dataclass(value: Any, depth: int, *, omits_defaults: bool = False) -> str:  # noqa: ANN401
    kind = type(value)
    name: str = kind.__name__
    if not depth:
        return name
    parts = []
    for field in fields(kind):
        item = getattr(value, field.name, ...)  # an object under construction lacks some fields
        text = _format(item, depth - 1)
        is_omitted = omits_defaults and text == _format(field.default, depth - 1)
        if text != "…" and not is_omitted:
            parts.append(f"{field.name}={text}")
    return f"{name}({', '.join(parts)})" if parts else name


def _format_container(value: Any, depth: int) -> str:  # noqa: ANN401
    kind = type(value)
    if not value:
        return repr(value)  # an empty set is not `{}`
    items = sorted(value, key=short) if kind in (set, frozenset) else value
    parts = []
    for item in islice(items, MAX_ITEMS):
        part = _format(item, depth - 1)
        if kind is dict:
            part += f": {_format(value[item], depth - 1)}"
        parts.append(part)
    if "…" in parts:
        return "…"
    opening, closing = tuple(CONTAINERS[kind])
    if kind is tuple and len(value) == 1:
        closing = ",)"
    if len(value) > MAX_ITEMS:
        parts.append("…")
    return opening + ", ".join(parts) + closing
