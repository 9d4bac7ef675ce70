"""The lines that follow `txn`, and the mistakes in them that etcdctl would let pass."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.failures import CommandEnded
from learnetcd.etcd.etcdctl.flags import UsageError
from learnetcd.etcd.etcdctl.v3.commands import txn
from learnetcd.etcd.etcdctl.v3.flags import parse
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL

PARTS = ("compares", "success requests", "failure requests")


def read_parts(unread: Iterator[str]) -> list[str]:
    """Take lines until each part has ended with an empty one, or until there are no more."""
    lines: list[str] = []
    while lines.count("") < len(PARTS) and (line := next(unread, None)) is not None:
        if line := line.strip():
            check = _check_request if "" in lines else _check_condition
            check(line)
        lines.append(line)
    return lines


def as_stdin(lines: Sequence[str]) -> str:
    """What etcdctl reads. A part that is missing is empty."""
    missing = len(PARTS) - lines.count("")
    return "".join(f"{line}\n" for line in lines) + "\n" * missing


def check_count(name: str, arguments: Sequence[str]) -> None:
    """Differs: etcdctl ignores further words, so `put x a b` stores only `a`."""
    if len(arguments) > 2:
        extra = " ".join(arguments[2:])
        raise UserError(f"`{name}` has no use for {extra!r}. Put quotes around words with spaces.")


def _check_condition(line: str) -> None:
    if not txn.CONDITION.fullmatch(line):
        raise UserError(f'Expected a condition with quotes, such as mod("x") = "2", but got {line}')


def _check_request(line: str) -> None:
    """No shell reads these lines, so etcdctl would take a comment for the end of a range."""
    words = list(txn.WORD.finditer(line))
    if any(word[0].startswith("#") for word in words):
        raise UserError(f"A transaction's lines take no comments, but got {line}")
    with suppress(UsageError, CommandEnded):  # etcdctl itself reports those
        name, *rest = map(txn.unquote_word, words) if words else [""]
        if verb := ETCDCTL.find(name):
            check_count(name, parse(verb.flags, rest)[1])
