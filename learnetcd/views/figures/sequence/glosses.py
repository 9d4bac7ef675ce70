"""Glosses: what a figure's key says about its terse labels.

The code that draws such a label adds its gloss to `Sheet.glosses`.
"""

from collections.abc import Iterator
from enum import Enum

from learnetcd.view_model.labels import Label
from learnetcd.view_model.labels.entries import is_no_op


class Gloss(Enum):
    """A line of the key. They are printed in this order."""

    TIMEOUT = "times out: no heartbeat came in time, or this run forced it"
    READ_TALLY = "the leader counts itself"
    PROBE = "have entry?: the leader checks where the logs match"
    IGNORED = "ignores: it does not vote while it believes that there is a leader"
    NEWER_LOG = "has a newer log: so it refuses its vote"
    PRE_VOTE = "pre-vote?: “would you vote for me?”"
    READ_INDEX = "read index: the entry to apply before reading"
    APPENDED = "appends: in memory, not yet on disk"
    SHARED_LANE = "unnamed clients share one line"
    NO_RESPONSE = "no response: the client cannot know the outcome"
    TOO_LATE = "too late: its receiver no longer leads"
    OUTDATED = "outdated: it has not heard of the later term"
    OWN_VOTE = "a candidate also votes for itself"
    NO_OP = "no-op: an empty entry"
    DELETE = "a minus sign marks a delete"
    TRANSACTION = "txn x=1: a transaction, which may write x=1"
    BEHIND = "behind: it has yet to apply a committed entry"
    INDEX = "#3: log index 3"
    TABLE_ENTRY = "t2: an entry of term 2"
    TRANSFER = "during a transfer, this leader holds writes, which etcd would drop"
    CATCH_UP = "catch up: wait for the store, if it is still behind"
    WATCH_CACHE = "Watch cache: the apiserver's copy of the objects"
    DEPLOYMENT = "a Deployment's value is its replicas and its image"
    COMPACTED = "hatched: these revisions cannot be read or watched, but current versions stay"
    QUOTA = "the quota's bar follows the last record that fits"
    RECORD_NUMBER = "a record's number is its position, not its revision"
    CONSISTENT_INDEX = "consistent index: the last entry that the database claims to have"


def entry_glosses(label: str) -> Iterator[Gloss]:
    """The gloss for an entry's label, if it needs one."""
    if is_no_op(label):
        yield Gloss.NO_OP
    elif Label(label).verb == "delete":
        yield Gloss.DELETE
