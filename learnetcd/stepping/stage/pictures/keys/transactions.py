"""A transaction in words. The branch that was not taken is struck out.

✕ if web's revision is 2 (it is 3)
then put web=oak+ash
else get web
"""

from collections.abc import Iterable, Sequence
from itertools import islice

from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.store_v3.rules import TARGETS
from learnetcd.etcd.wire.rpcpb.kv import Compare, CompareResult, RequestOp, TxnRequest, TxnResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.stepping.stage.pictures.keys.beliefs import tests_absence
from learnetcd.stepping.stage.pictures.keys.clients import StoreRun
from learnetcd.stepping.stage.pictures.keys.exchanges import Exchange, range_text, request_text
from learnetcd.stepping.stage.pictures.keys.versions import Version, value_text
from learnetcd.view_model.labels import Label, abbreviation, join_labels
from learnetcd.view_model.model.board import MAX_NOTES, Text

MAX_COMPARES = 3
MAX_OPERATIONS = 4
RECENT_REVISIONS = 1_000
"""How far back to look up the value that made a comparison fail."""

FIELDS = {
    "mod_revision": abbreviation("'s revision", "'s rev"),
    "create_revision": abbreviation("'s create revision", "'s create rev"),
    "value": "",
}
"""What follows the key in the words for a comparison, by the field that it compares."""
RELATIONS = {CompareResult.GREATER: ">", CompareResult.LESS: "<", CompareResult.NOT_EQUAL: "is not"}
"""The words for each operator other than equality."""


def transaction_notes(run: StoreRun, exchange: Exchange, txn: TxnRequest) -> list[Text]:
    """Return the `if`, `then` and `else` lines of a transaction, which may still be pending."""
    response = exchange.response
    has_succeeded = isinstance(response, TxnResponse) and response.succeeded
    has_failed = isinstance(response, TxnResponse) and not response.succeeded
    keyword = "then" if txn.compare else "txn:"
    branches = [_branch_note(keyword, txn.success, is_skipped=has_failed)]
    if txn.failure or (has_failed and len(txn.compare) == 1):  # or no room is left
        branches.append(_branch_note("else", txn.failure, is_skipped=has_succeeded))
    if not txn.compare:
        return branches
    lines = _condition_lines(txn.compare, MAX_NOTES - len(branches))
    return [*_with_outcome(lines, run, exchange, txn.compare), *branches]


def failed_on(run: StoreRun, exchange: Exchange) -> list[Version]:
    """The versions that the comparisons of a failed transaction found."""
    match exchange.message, exchange.response:
        case TxnRequest(compare=compares), TxnResponse(succeeded=False):
            revision = _compared_revision(exchange)
            keys = [compare.key for compare in compares[:MAX_COMPARES]]
            versions = (_version_at(run, key, revision) for key in keys)
            return [version for version in versions if version]
    return []


def _condition_lines(compares: Sequence[Compare], max_lines: int) -> list[Label]:
    """A line for each comparison. Those that are left over share the last line."""
    first, *others = _first_few(map(_describe_comparison, compares), MAX_COMPARES)
    clauses = [Label("if ", first), *(Label("and ", other) for other in others)]
    last = min(len(clauses), max_lines) - 1
    return [*clauses[:last], join_labels(clauses[last:], " ")]


def _with_outcome(
    lines: list[Label], run: StoreRun, exchange: Exchange, compares: Sequence[Compare]
) -> list[Text]:
    """A condition's lines, with a check mark or a cross once the response has arrived."""
    if not isinstance(exchange.response, TxnResponse):
        return [Text(line) for line in lines]
    if exchange.response.succeeded:
        lines[-1] = Label(lines[-1], " ✓")
        return [Text(line) for line in lines]
    # The cross comes first: between two numbers, it would read as a product.
    lines[0] = Label("✕ ", lines[0])
    if reason := _failure_reason(run, compares, _compared_revision(exchange)):
        lines[-1] = Label(lines[-1], " (", reason, ")")
    return [Text(line, style="refusal") for line in lines]


def _branch_note(keyword: str, branch: Sequence[RequestOp], *, is_skipped: bool) -> Text:
    requests = (request_text(operation.request) for operation in branch)
    body = join_labels(_first_few(requests, MAX_OPERATIONS)) or "nothing"
    if is_skipped:
        return Text(Label(f"{keyword} ", body), "muted", "struck")
    return Text(Label(f"{keyword} ", body), "active", "code")


def _describe_comparison(compare: Compare) -> str:
    """Say `web's revision is 2` for etcdctl's `mod("web") = "2"`."""
    keys = range_text(key_range(compare.key, compare.range_end))
    if tests_absence(compare):
        return Label(keys, " is missing")
    field = _compared_field(compare)
    subject = Label(keys, FIELDS.get(field, f"'s {field}"))
    relation = RELATIONS.get(compare.result, "is")
    return Label(subject, f" {relation} ", _field_text(compare, field))


def _failure_reason(run: StoreRun, compares: Sequence[Compare], revision: int) -> str | None:
    """Say what a failed comparison found at a revision, such as `it is 4`, if that is known."""
    compare = compares[0]
    if len(compares) > 1 or compare.range_end:
        return None  # the response does not say which comparison or key failed
    keys = run.store.member.v3.store.keys
    oldest = max(keys.compact_revision, keys.revision - RECENT_REVISIONS)
    if not oldest <= revision <= keys.revision:
        return None
    actual = keys.get(compare.key, revision)
    if actual is None:
        return "no such key"
    if tests_absence(compare):
        return "it exists"
    return Label("it is ", _field_text(actual, _compared_field(compare)))


def _compared_field(compare: Compare) -> str:
    """The name of the compared field, which `Compare` and `KeyValue` both have."""
    if compare.target not in TARGETS:  # a client can send any number
        return "version"
    _, field = TARGETS[compare.target]
    return field


def _field_text(message: Compare | KeyValue, field: str) -> str:
    """Format a field. An unset field counts as empty or zero."""
    if field == "value":
        return value_text(message.value or b"")
    return str(getattr(message, field) or 0)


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
