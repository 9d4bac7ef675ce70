"""A transaction in words. The branch that was not taken is struck out.

✕ if web's revision is 2 (it is 3)
then put web=oak+ash
else get web
"""

from collections.abc import Iterable, Sequence
from itertools import islice

from learnetcd.view_model.labels import Label, abbreviation, join_labels
from learnetcd.view_model.model.board import MAX_NOTES, Text
from learnetcd.view_model.store.exchanges import Comparison, Exchange, Transaction
from learnetcd.view_model.store.run import StoreRun
from learnetcd.view_model.store.versions import (
    SCAN_LIMIT,
    Version,
    range_text,
)

MAX_COMPARES = 3
MAX_OPERATIONS = 4

FIELDS = {
    "mod_revision": abbreviation("'s revision", "'s rev"),
    "create_revision": abbreviation("'s create revision", "'s create rev"),
    "value": "",
}
"""What follows the key in the words for a comparison, by the field that it compares."""
RELATIONS = {"=": "is", "!=": "is not", "<": "<", ">": ">"}


def transaction_notes(run: StoreRun, exchange: Exchange, txn: Transaction) -> list[Text]:
    """Return the `if`, `then` and `else` lines of a transaction, which may still be pending."""
    has_succeeded = txn.has_succeeded is True
    has_failed = txn.has_succeeded is False
    keyword = "then" if txn.compares else "txn:"
    branches = [_branch_note(keyword, txn.success, is_skipped=has_failed)]
    if txn.failure or (has_failed and len(txn.compares) == 1):  # or no room is left
        branches.append(_branch_note("else", txn.failure, is_skipped=has_succeeded))
    if not txn.compares:
        return branches
    lines = _condition_lines(txn.compares, MAX_NOTES - len(branches))
    return [*_with_outcome(lines, run, exchange, txn), *branches]


def failed_on(run: StoreRun, exchange: Exchange) -> list[Version]:
    """The versions that the comparisons of a failed transaction found."""
    revision = _compared_revision(exchange)
    keys = [compare.keys.low for compare in exchange.failed_compares[:MAX_COMPARES]]
    versions = (_version_at(run, key, revision) for key in keys)
    return [version for version in versions if version]


def _condition_lines(compares: Sequence[Comparison], max_lines: int) -> list[Label]:
    """A line for each comparison. Those that are left over share the last line."""
    first, *others = _first_few(map(_describe_comparison, compares), MAX_COMPARES)
    clauses = [Label("if ", first), *(Label("and ", other) for other in others)]
    last = min(len(clauses), max_lines) - 1
    return [*clauses[:last], join_labels(clauses[last:], " ")]


def _with_outcome(
    lines: list[Label], run: StoreRun, exchange: Exchange, txn: Transaction
) -> list[Text]:
    """A condition's lines, with a check mark or a cross once the response has arrived."""
    if txn.has_succeeded is None:
        return [Text(line) for line in lines]
    if txn.has_succeeded:
        lines[-1] = Label(lines[-1], " ✓")
        return [Text(line) for line in lines]
    # The cross comes first: between two numbers, it would read as a product.
    lines[0] = Label("✕ ", lines[0])
    if reason := _failure_reason(run, txn.compares, _compared_revision(exchange)):
        lines[-1] = Label(lines[-1], " (", reason, ")")
    return [Text(line, style="refusal") for line in lines]


def _branch_note(keyword: str, branch: Sequence[str], *, is_skipped: bool) -> Text:
    body = join_labels(_first_few(branch, MAX_OPERATIONS)) or "nothing"
    if is_skipped:
        return Text(Label(f"{keyword} ", body), "muted", "struck")
    return Text(Label(f"{keyword} ", body), "active", "code")


def _describe_comparison(compare: Comparison) -> str:
    """Say `web's revision is 2` for etcdctl's `mod("web") = "2"`."""
    keys = range_text(compare.keys)
    if compare.tests_absence:
        return Label(keys, " is missing")
    subject = Label(keys, FIELDS.get(compare.field, f"'s {compare.field}"))
    return Label(subject, f" {RELATIONS[compare.relation]} ", compare.operand)


def _failure_reason(run: StoreRun, compares: Sequence[Comparison], revision: int) -> str | None:
    """Say what a failed comparison found at a revision, such as `it is 4`, if that is known."""
    compare = compares[0]
    if len(compares) > 1 or not compare.keys.is_one_key:
        return None  # the response does not say which comparison or key failed
    history = list(run.store.history(compare.keys.low))
    actual = _version_at(run, compare.keys.low, revision)
    is_too_old = actual is None and len(history) == SCAN_LIMIT
    if is_too_old or not run.store.compacted <= revision <= run.store.revision:
        return None
    if actual is None or actual.value is None:
        return "no such key"
    if compare.tests_absence:
        return "it exists"
    numbers = {
        "version": actual.number,
        "create_revision": actual.created,
        "mod_revision": actual.revision,
        "lease": actual.lease,
    }
    found = actual.value_text if compare.field == "value" else str(numbers[compare.field])
    return Label("it is ", found)


def _compared_revision(exchange: Exchange) -> int:
    """The revision that a transaction's comparisons saw, before its own writes."""
    return exchange.revision - 1 if exchange.written else exchange.revision


def _version_at(run: StoreRun, key: bytes, revision: int) -> Version | None:
    for version in run.store.history(key):  # the newest first
        if version.revision <= revision:
            return version
    return None


def _first_few(labels: Iterable[str], limit: int) -> list[str]:
    """The first labels, and an ellipsis for any others."""
    first = list(islice(labels, limit + 1))
    if len(first) > limit:
        first[-1] = "…"
    return first
