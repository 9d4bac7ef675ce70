"""`$((...))`: sums, products and quotients of 64-bit integers."""

from __future__ import annotations

import ast
import re
from collections.abc import Callable

from learnetcd.prompt.shell.syntax import NAME, ShellError, UnsupportedError

DECIMAL = r"(?:0|[1-9][0-9]{0,18})(?!\w)"
"""To bash, a number with a leading zero is octal."""
MAX_LENGTH = 200


def calculate(expression: str, value_of: Callable[[str], str]) -> int:
    """Evaluate an expression, whose names are variables."""
    refusal = UnsupportedError(
        f"this arithmetic: $(({expression}))", "It has decimal integers, + - * / % and parentheses."
    )

    def substitute(name: re.Match[str]) -> str:
        value = value_of(name[0]).strip() or "0"
        if not re.fullmatch(f"-?{DECIMAL}", value):
            raise ShellError(f"cannot calculate with {name[0]}, which is {value!r}")
        return f"({value})"

    def evaluate(node: ast.expr) -> int:
        match node:
            case ast.Constant(int(number)):
                return _wrap(number)
            case ast.UnaryOp(ast.USub() | ast.UAdd() as sign, operand):
                return _wrap(evaluate(operand) * (-1 if isinstance(sign, ast.USub) else 1))
            case ast.BinOp(left, operator, right):
                return _wrap(_apply(operator, evaluate(left), evaluate(right)))
        raise refusal

    is_simple = re.fullmatch(rf"(?:{DECIMAL}|{NAME}\b|[-+*/%()\s])*", expression[:MAX_LENGTH])
    has_other_operator = re.search(
        r"\*\*|//|(\+\+|--)\s*[A-Za-z_]|[A-Za-z_]\w*\s*(\+\+|--)", expression
    )
    if not is_simple or has_other_operator or len(expression) > MAX_LENGTH:
        raise refusal
    try:
        text = " ".join(re.sub(NAME, substitute, expression).split()) or "0"
        return evaluate(ast.parse(text, mode="eval").body)
    except SyntaxError:
        raise refusal from None


def _apply(operator: ast.operator, left: int, right: int) -> int:
    match operator:
        case ast.Add():
            return left + right
        case ast.Sub():
            return left - right
        case ast.Mult():
            return left * right
    if not right:
        raise ShellError("division by 0")
    quotient = abs(left) // abs(right) * (1 if (left < 0) == (right < 0) else -1)
    return quotient if isinstance(operator, ast.Div) else left - quotient * right


def _wrap(number: int) -> int:
    return (number + 2**63) % 2**64 - 2**63
