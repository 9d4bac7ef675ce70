"""A transaction in words. The branch that was not taken is struck out.

✕ if web's revision is 2 (it is 3)
then put web=oak+ash
else get web
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.core.mvcc.key_range import key_range
from learnetcd.core.mvcc.rules import TARGETS
from learnetcd.core.wire.rpcpb.kv import Compare, CompareResult, RequestOp, TxnRequest, TxnResponse
from learnetcd.stage.board import Text
from learnetcd.stage.pictures.keys.beliefs import tests_absence
from learnetcd.stage.pictures.keys.clients import Run
from learnetcd.stage.pictures.keys.exchanges import Exchange, range_text, request_text
from learnetcd.stage.pictures.keys.versions import Version, value_text
from learnetcd.text import shorten

NOTE_WIDTH = 44
MAX_COMPARES = 3
MAX_OPERATIONS = 4
RECENT_REVISIONS = 1_000
FIELDS = {"mod_revision": "'s revision", "create_revision": "'s create revision", "value": ""}
"""What follows the key in the words for a comparison, by the field that it compares."""
RELATIONS = {CompareResult.GREATER: ">", CompareResult.LESS: "<", CompareResult.NOT_EQUAL: "is not"}


def transaction_notes(run: Run, exchange: Exchange, txn: TxnRequest) -> list[Text]:
    """The comparison and both branches."""
    response = exchange.response
    has_succeeded = isinstance(response, TxnResponse) and response.succeeded
    has_failed = isinstance(response, TxnResponse) and not response.succeeded
    notes = []
    if txn.compare:
        condition = "if " + " and ".join(map(_condition, txn.compare[:MAX_COMPARES]))
        if has_failed:  # the cross comes first: between two numbers, it would read as a product
            text = _with_verdict(f"✕ {condition}", _finding(run, exchange, txn))
            notes.append(Text(text, style="refusal"))
        else:
            verdict = " ✓" if has_succeeded else ""
            notes.append(Text(_with_verdict(condition, verdict)))
    notes.append(_branch_note("then", txn.success, is_skipped=has_failed))
    if txn.failure or has_failed:
        notes.append(_branch_note("else", txn.failure, is_skipped=has_succeeded))
    return notes


def failed_on(run: Run, exchange: Exchange) -> list[Version]:
    """The versions that the comparisons of a failed transaction found."""
    match exchange.message, exchange.response:
        case TxnRequest(compare=compares), TxnResponse(succeeded=False):
            revision = _compared_revision(exchange)
            keys = [compare.key for compare in compares[:MAX_COMPARES]]
            versions = (_version_at(run, key, revision) for key in keys)
            return [version for version in versions if version]
    return []


def _version_at(run: Run, key: bytes, revision: int) -> Version | None:
    for version in run.store.history(key):
        if version.revision <= revision:
            return version
    return None


def _with_verdict(condition: str, verdict: str) -> str:
    return shorten(condition, NOTE_WIDTH - len(verdict)) + verdict


def _branch_note(keyword: str, branch: Sequence[RequestOp], *, is_skipped: bool) -> Text:
    requests = ", ".join(request_text(op.request) for op in branch[:MAX_OPERATIONS]) or "nothing"
    if is_skipped:
        return Text(f"{keyword} {requests}", "muted", "struck")
    return Text(f"{keyword} {requests}", "active", "code")


def _compared_revision(exchange: Exchange) -> int:
    """The revision that a transaction's comparisons saw, before its own writes."""
    return exchange.revision - 1 if exchange.written else exchange.revision


def _condition(compare: Compare) -> str:
    """`web's revision is 2` for etcdctl's `mod("web") = "2"`."""
    keys = range_text(key_range(compare.key, compare.range_end))
    field = _field(compare)
    if tests_absence(compare):
        return f"{keys} is missing"
    subject = keys + FIELDS.get(field, f"'s {field}")
    return f"{subject} {RELATIONS.get(compare.result, 'is')} {_operand(compare, field)}"


def _finding(run: Run, exchange: Exchange, txn: TxnRequest) -> str:
    """What a single comparison found, if the store still knows: ` (it is 4)`."""
    compare = txn.compare[0]
    keys = run.store.member.v3.store.keys
    revision = _compared_revision(exchange)
    oldest = max(keys.compact_revision, keys.revision - RECENT_REVISIONS)
    is_known = oldest <= revision <= keys.revision
    if len(txn.compare) > 1 or compare.range_end or not is_known:
        return ""
    if (found := keys.get(compare.key, revision)) is None:
        return " (no such key)"
    if tests_absence(compare):
        return " (it exists)"
    return f" (it is {_operand(found, _field(compare))})"


def _field(compare: Compare) -> str:
    _, field = TARGETS.get(compare.target, ("", "version"))
    return field


def _operand(message: object, field: str) -> str:
    value = getattr(message, field)
    return value_text(value or b"") if field == "value" else str(value or 0)
