"""Parts: the table of the components of a member that you can replace.

    part             functions                 chapter    what it does
    grant_vote       grant_vote                3          grants or rejects a vote
    quorum           quorum, tolerance,        4          counts members
                     commit_index
    append_entries   append_entries            5, 7       accepts entries from the leader
    wal              write_record, must_sync,  6          writes records, decides when to sync,
                     read_log                             and recovers them
    advance_commit   advance_commit            8          decides which entries are committed
    serve_read       serve_read                9          decides when a read is linearizable
    apply            apply                     10         applies a client's command to one key
    compact          compact                   12         discards entries covered by a snapshot
    start_change     start_change              14         allows one membership change at a time

`reference` contains our implementation of each function, and `feedback` explains any difference
between it and yours.
"""

from collections.abc import Callable
from functools import cache, partial
from types import UnionType
from typing import Any, get_args, get_origin, get_type_hints

from learnetcd.student_code import feedback, reference, values
from learnetcd.student_code.feedback import CallArguments, CallResult
from learnetcd.util.fast_dataclass import fast_dataclass

Describe = Callable[[CallResult, CallResult], str]
Why = Callable[[CallArguments, CallResult, CallResult], str]


@fast_dataclass(frozen=True, slots=True)
class Function:
    """One function of a part."""

    name: str
    reference: Callable[..., CallResult]
    expected: str
    """A description of the expected return type."""
    is_valid_result: Callable[[object], bool]
    describe: Describe
    """Describes an answer in the past tense ("granted"), given it and the other answer."""
    why: Why
    """Describes the deciding clause, given the arguments, your answer and the reference's."""

    def validation_error(self, answer: object) -> str:
        """Describe why `answer` is malformed, or return "" if it is well formed."""
        if self.is_valid_result(answer):
            return ""
        return f"expected {self.expected}, but it returned {short_repr(answer)}"


@fast_dataclass(frozen=True, slots=True)
class Part:
    """A part of a member."""

    name: str
    sentence: str
    """A short description of what the part does."""
    functions: tuple[Function, ...]


def short_repr(value: object) -> str:
    """Return a value's repr, truncated to 80 characters."""
    try:
        text = repr(value)
    except Exception:  # your `__repr__` may fail
        text = f"an object of type {type(value).__name__}"
    return text if len(text) <= 80 else f"{text[:77]}..."


field_types: Callable[[Any], dict[str, Any]] = cache(get_type_hints)


def has_type(hint: Any, value: object) -> bool:  # noqa: ANN401 (an annotation)
    """Whether a result, with all its fields, has its declared type. A bool is not an integer."""
    if isinstance(hint, UnionType):
        return any(has_type(option, value) for option in get_args(hint))
    if get_origin(hint) is tuple:
        item_type = get_args(hint)[0]
        return isinstance(value, tuple) and all(has_type(item_type, item) for item in value)
    if not isinstance(value, hint) or (hint is int and isinstance(value, bool)):
        return False
    if hint.__module__ != values.__name__:  # only the classes in `values` are checked in depth
        return True
    fields = field_types(hint)
    return all(has_type(kind, getattr(value, name)) for name, kind in fields.items())


def define(
    reference: Callable[..., CallResult], expected: str, describe: Describe, why: Why
) -> Function:
    """Define a function with the name and the return type of its reference."""
    is_valid = partial(has_type, field_types(reference)["return"])
    return Function(reference.__name__, reference, expected, is_valid, describe, why)


def bool_function(reference: Callable[..., bool], yes: str, no: str, why: Why) -> Function:
    """Define a function that returns a bool; `yes` and `no` describe its two results."""
    return define(reference, "True or False", lambda result, _: yes if result else no, why)


def int_function(reference: Callable[..., int], prefix: str, why: Why) -> Function:
    """Define a function that returns a number, described as `prefix` followed by that number."""
    return define(reference, "an integer", lambda result, _: f"{prefix} {result}", why)


PARTS = {
    part.name: part
    for part in (
        Part(
            "grant_vote",
            "decides whether to grant a vote",
            (
                bool_function(
                    reference.grant_vote, "granted the vote", "rejected it", feedback.why_vote
                ),
            ),
        ),
        Part(
            "quorum",
            "computes how many members must agree",
            (
                int_function(reference.quorum, "returned a quorum of", feedback.why_quorum),
                int_function(
                    reference.tolerance, "returned a fault tolerance of", feedback.why_tolerance
                ),
                int_function(reference.commit_index, "committed up to", feedback.why_commit_index),
            ),
        ),
        Part(
            "append_entries",
            "accepts or rejects entries from the leader",
            (
                define(
                    reference.append_entries,
                    "an AppendAnswer (a bool, a tuple of entries and two integers)",
                    feedback.describe_append,
                    feedback.why_append,
                ),
            ),
        ),
        Part(
            "advance_commit",
            "advances the commit index",
            (int_function(reference.advance_commit, "committed up to", feedback.why_commit),),
        ),
        Part(
            "serve_read",
            "decides when a linearizable read may be served",
            (
                bool_function(
                    reference.serve_read, "served the read", "waited", feedback.why_serve_read
                ),
            ),
        ),
        Part(
            "apply",
            "applies a client's command to one key",
            (
                define(
                    reference.apply,
                    "Write(value), Remove() or Refuse(code)",
                    feedback.describe_outcome,
                    feedback.why_outcome,
                ),
            ),
        ),
        Part(
            "compact",
            "discards the entries that a snapshot covers",
            (
                define(
                    reference.compact,
                    "a ShortLog (two integers and a tuple of entries)",
                    feedback.describe_compacted_log,
                    feedback.why_compact,
                ),
            ),
        ),
        Part(
            "start_change",
            "decides whether a membership change may start",
            (
                bool_function(
                    reference.start_change, "allowed it", "rejected it", feedback.why_change
                ),
            ),
        ),
        Part(
            "wal",
            "writes the write-ahead log, and reads it back after a crash",
            (
                define(
                    reference.write_record, "bytes", feedback.describe_bytes, feedback.why_bytes
                ),
                bool_function(
                    reference.must_sync,
                    "waited for fsync",
                    "did not wait for fsync",
                    feedback.why_sync,
                ),
                define(
                    reference.read_log,
                    "a ReadLog (a tuple of records whose data is bytes, an integer and a bool)",
                    feedback.describe_read_log,
                    feedback.why_read_log,
                ),
            ),
        ),
    )
}
"""Every part, by its name."""

FUNCTIONS = {function.name: function for part in PARTS.values() for function in part.functions}
"""Every function, by its name."""
