"""Reads calls from the source of the program that is running.

`cluster.sleep(10)` fails before Python evaluates the 10, so only the source has the arguments. It
also has the program's own names, such as `mine`. Nothing in it is executed.
"""

from __future__ import annotations

import ast
import linecache
from collections.abc import Iterator, Mapping
from itertools import islice
from types import FrameType

from learnetcd.stepping.cluster.guesses.call import (
    UNKNOWN,
    Argument,
    Call,
    is_cluster,
    is_member,
    literal,
)

INSTRUCTION_BYTES = 2


class CallSite:
    """The place where a program is using a cluster or a member."""

    def __init__(self, frame: FrameType, owner: object) -> None:
        self._owner = owner
        self._variables = {**frame.f_globals, **frame.f_locals}
        self._source = "".join(linecache.getlines(frame.f_code.co_filename))
        positions = islice(frame.f_code.co_positions(), frame.f_lasti // INSTRUCTION_BYTES, None)
        _, end_line, _, end_column = next(positions)
        self._end = (end_line or 0, end_column or 0)

    def bare_call(self, name: str) -> Call:
        """A call without arguments, which needs no source."""
        cluster = self._cluster_variable()
        member = f'{cluster}["{self._owner}"]' if is_member(self._owner) else ""
        return Call(cluster, member, name)

    def written_call(self, name: str) -> Call | None:
        """The call of this method that is being made, or None if the source does not show it."""
        for node, method in self._method_calls():
            if method.attr == name and self._end in (_end_of(node), _end_of(method)):
                receiver = self._text(method.value)
                if is_member(self._owner):
                    return self._read(node, self._cluster_variable(), receiver, self._variables)
                return self._read(node, receiver, "", self._variables)
        return None

    def later_calls(self, cluster: str) -> Iterator[tuple[int, Call]]:
        """The calls on a cluster and its members further down, with their line numbers."""
        for node, method in self._method_calls():
            if _end_of(method) <= self._end:
                continue
            # Variables may have other values by then, so only literals are known.
            match method.value:
                case ast.Name(name) if name == cluster:
                    yield node.lineno, self._read(node, cluster, "", {})
                case ast.Subscript(ast.Name(name)) | ast.Attribute(ast.Name(name), "leader"):
                    if name == cluster:
                        yield node.lineno, self._read(node, cluster, self._text(method.value), {})

    def _cluster_variable(self) -> str:
        for name, value in self._variables.items():
            # A notebook keeps earlier results in variables such as `_3`.
            if is_cluster(value) and not name.startswith("_") and _owns(value, self._owner):
                return name
        return "cluster"

    def _method_calls(self) -> list[tuple[ast.Call, ast.Attribute]]:
        try:
            tree = ast.parse(self._source)
        except SyntaxError:  # the file has changed since it was imported
            return []
        calls = [
            (node, node.func)
            for node in ast.walk(tree)
            if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute)
            if not _unpacks_arguments(node)
        ]
        return sorted(calls, key=lambda call: _end_of(call[1]))

    def _read(
        self, node: ast.Call, cluster: str, member: str, variables: Mapping[str, object]
    ) -> Call:
        def read_argument(expression: ast.expr) -> Argument:
            text = self._text(expression)
            try:
                return literal(ast.literal_eval(expression))
            except (ValueError, TypeError):
                return Argument(text, variables.get(text, UNKNOWN))

        assert isinstance(node.func, ast.Attribute)
        options = {str(keyword.arg): read_argument(keyword.value) for keyword in node.keywords}
        return Call(cluster, member, node.func.attr, tuple(map(read_argument, node.args)), options)

    def _text(self, node: ast.expr) -> str:
        return ast.get_source_segment(self._source, node) or ast.unparse(node)


def _end_of(node: ast.expr) -> tuple[int, int]:
    return node.end_lineno or 0, node.end_col_offset or 0


def _unpacks_arguments(node: ast.Call) -> bool:
    has_star = any(isinstance(argument, ast.Starred) for argument in node.args)
    return has_star or any(keyword.arg is None for keyword in node.keywords)


def _owns(cluster: object, owner: object) -> bool:
    """Whether `owner` is this cluster or its member. In the full edition, they share a runner."""
    if runner := getattr(owner, "_runner", None):
        return runner is getattr(cluster, "_runner", None)
    return cluster is getattr(owner, "_cluster", owner)
