"""`$((...))`: sums, products and quotients of 64-bit integers."""

import ast
import re
from collections.abc import Callable

from learnetcd.util.shell.syntax import NAME, ShellError, UnsupportedError

DECIMAL = r"(?:0|[1-9][0-9]{0,18})(?!\w)"
"""To bash, a number with a leading zero is octal."""
EXPRESSION = re.compile(rf"(?:{DECIMAL}|{NAME}\b|[-+*/%()\s])*")
OTHER_OPERATOR = re.compile(r"\*\*|//|(\+\+|--)\s*[A-Za-z_]|[A-Za-z_]\w*\s*(\+\+|--)")
"""Operators that consist of the same characters, such as `**` and `x++`."""
MAX_LENGTH = 200


def calculate(expression: str, value_of: Callable[[str], str]) -> int:
    """Evaluate an expression, whose names are variables."""

    def substitute(name: re.Match[str]) -> str:
        value = value_of(name[0]).strip() or "0"
        if not re.fullmatch(f"-?{DECIMAL}", value):
            raise ShellError(f"cannot calculate with {name[0]}, which is {value!r}")
        return f"({value})"

    advice = "It has decimal integers, + - * / % and parentheses."
    refusal = UnsupportedError(f"this arithmetic: $(({expression}))", advice)
    is_simple = len(expression) <= MAX_LENGTH and EXPRESSION.fullmatch(expression)
    if not is_simple or OTHER_OPERATOR.search(expression):
        raise refusal
    words = re.sub(NAME, substitute, expression).split()
    if not words:
        return 0
    try:
        return _evaluate(ast.parse(" ".join(words), mode="eval").body)
    except SyntaxError:
        raise refusal from None


def _evaluate(node: ast.expr) -> int:
    match node:
        case ast.Constant(int(number)):
            return _wrap(number)
        case ast.UnaryOp(ast.UAdd(), operand):
            return _evaluate(operand)
        case ast.UnaryOp(ast.USub(), operand):
            return _wrap(-_evaluate(operand))
        case ast.BinOp(left, operator, right):
            return _wrap(_apply(operator, _evaluate(left), _evaluate(right)))
    raise SyntaxError("valid only in Python")


def _apply(operator: ast.operator, left: int, right: int) -> int:
    match operator:
        case ast.Add():
            return left + right
        case ast.Sub():
            return left - right
        case ast.Mult():
            return left * right
    # Only `/` and `%` are left.
    if not right:
        raise ShellError("division by 0")
    quotient = abs(left) // abs(right)  # bash rounds toward zero, and Python downward
    if (left < 0) != (right < 0):
        quotient = -quotient
    if isinstance(operator, ast.Div):
        return quotient
    return left - quotient * right


def _wrap(number: int) -> int:
    """Overflow as a signed 64-bit integer does."""
    return (number + 2**63) % 2**64 - 2**63
