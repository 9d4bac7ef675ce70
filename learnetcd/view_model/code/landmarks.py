"""Landmarks: finding a statement in code that a student may have written in any way.

    Landmark(method="advance_commit")       that method, whatever its variables are called
    Landmark(assigns="commit_index")        `self.commit_index = n`, or `self.commit_index += 1`

They rely only on the names of methods and attributes, which the rest of the program fixes.
"""

import ast
from collections.abc import Iterator
from functools import lru_cache
from typing import NamedTuple

from learnetcd.view_model.code.tracer import Call


class Landmark(NamedTuple):
    """What a statement does, and where. An empty field matches anything."""

    method: str = ""
    calls: str = ""
    assigns: str = ""
    """An attribute, which the statement assigns as a whole or by item."""

    def line_in(self, call: Call) -> int:
        """The line of the last such statement that ran in a call; 0 if none did."""
        if self.method not in ("", call.function):
            return 0
        statements = (node for node in reversed(call.ran) if isinstance(node, ast.stmt))
        return next((node.lineno for node in statements if self._matches(node)), 0)

    def _matches(self, statement: ast.stmt) -> bool:
        called, assigned = _names_in(statement)
        return self.calls in called and self.assigns in assigned


@lru_cache(maxsize=4096)
def _names_in(statement: ast.stmt) -> tuple[set[str], set[str]]:
    """The functions that a statement calls, and the attributes that it assigns."""
    called = {""}
    assigned = {""}
    for node in _own_expressions(statement):
        match node:
            case ast.Call(func=ast.Name(id=name) | ast.Attribute(attr=name)):
                called.add(name)
            case ast.Attribute(attr=name, ctx=ast.Store()):
                assigned.add(name)
            case ast.Subscript(value=ast.Attribute(attr=name), ctx=ast.Store()):
                assigned.add(name)
    return called, assigned


def _own_expressions(statement: ast.stmt) -> Iterator[ast.AST]:
    """Without those of the statements in its blocks."""
    for child in ast.iter_child_nodes(statement):
        if isinstance(child, ast.expr):
            yield from ast.walk(child)
