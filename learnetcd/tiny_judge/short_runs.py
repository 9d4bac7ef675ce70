"""Short runs for each method of the v3 store, so that a learner meets the simplest failure first.

A run holds no answers and no reason. The released store gives the answers, and the reason follows
from how the responses differ.
"""

from learnetcd.tiny.v3.api import (
    Compact,
    Compare,
    Delete,
    Grant,
    Keys,
    Put,
    Range,
    Revoke,
    Txn,
    Watch,
    only,
)
from learnetcd.tiny_judge.recording import POLL, Message

A, ALL = only("a"), Keys()
PUT_A, PUT_B, PUT_C, PUT_A_AGAIN = Put("a", "1"), Put("b", "1"), Put("c", "1"), Put("a", "2")
LEASED_A, LEASED_B, LEASED_C = (Put(key, "1", lease=7) for key in "abc")
DELETE_A, GET_A, GET_ALL, GRANT = Delete(A), Range(A), Range(ALL), Grant(60, 7)
TRUE, FALSE = Compare("a", "version", "=", 0), Compare("a", "version", "=", 1)

SHORT_RUNS: dict[str, list[list[Message]]] = {
    "range": [
        [PUT_A, Range(A, 1)],
        [PUT_A, GET_A],
        [PUT_A, PUT_A_AGAIN, GET_A],
        [PUT_A, PUT_B, GET_A],
        [PUT_A, PUT_A_AGAIN, Range(A, 2)],
        [PUT_A, DELETE_A, GET_A],
        [PUT_A, DELETE_A, Range(A, 2)],
        [PUT_B, PUT_A, GET_ALL],
        [PUT_B, PUT_A, Range(ALL, limit=1)],
        [Range(A, 2)],
        [PUT_A, Compact(2), Range(A, 1)],
        [PUT_A, Compact(2), Range(A, 2), GET_A],
        [Txn([], [PUT_A, GET_A])],
        [Put("a", ""), GET_A],
    ],
    "txn": [
        [PUT_A],
        [Txn([FALSE], [PUT_A], [PUT_B])],
        [Txn([TRUE, FALSE], [PUT_A]), Txn([FALSE, TRUE], [PUT_A])],
        [Txn([TRUE], [PUT_A, PUT_B])],
        [GET_A, DELETE_A],
        [Txn([], [PUT_A, PUT_B, GET_A], [PUT_C]), GET_ALL],
        [PUT_C, Txn([], [PUT_A, LEASED_B]), GET_ALL],
        [Txn([], [PUT_A, PUT_B, LEASED_C]), GET_ALL, PUT_C, GET_ALL],
    ],
    "poll": [
        [PUT_A, Watch(ALL, 1)],
        [PUT_A, PUT_B, PUT_A_AGAIN, Watch(ALL, 3)],
        [PUT_A, DELETE_A, Watch(ALL, 2)],
        [PUT_B, Watch(A, 1)],
        [Watch(ALL), PUT_A, PUT_B, POLL, POLL],
        [Watch(ALL), PUT_A, POLL, PUT_B, POLL],
        [Watch(ALL, 3), PUT_A, POLL],
        [PUT_A, PUT_B, Compact(3), Watch(ALL, 2)],
        [PUT_A, Compact(2), Watch(ALL, 2)],
        [Watch(A), PUT_B, PUT_B, POLL, Compact(3), POLL],
        [Watch(ALL, 1), PUT_A, Compact(2), POLL],
        [PUT_A, PUT_A_AGAIN, Watch(ALL, 3, wants_previous=True)],
    ],
    "compact": [
        [PUT_A, PUT_B, Compact(3), GET_A],
        [PUT_A, PUT_B, PUT_A_AGAIN, Compact(3), Range(A, 3), GET_A],
        [PUT_A, Compact(2), Range(A, 1)],
        [PUT_A, PUT_A_AGAIN, Compact(3)],
        [PUT_A, DELETE_A, PUT_B, Compact(4), GET_A],
        [PUT_A, DELETE_A, PUT_B, PUT_B, Compact(3), Watch(ALL, 3)],
        [Txn([], [PUT_B, PUT_A]), Compact(2), Watch(ALL, 2)],
        [Txn([], [PUT_A, PUT_B]), Compact(2), Watch(ALL, 2)],
        [PUT_B, PUT_A, Compact(3)],
        [PUT_A, Compact(2), Compact(2), Compact(1)],
        [PUT_A, Compact(3), Range(A, 1)],
    ],
    "revoke": [
        [GRANT, LEASED_A, LEASED_B, Revoke(7), GET_ALL],
        [GRANT, LEASED_A, LEASED_B, PUT_A_AGAIN, Revoke(7), GET_A],
        [GRANT, LEASED_B, LEASED_C, LEASED_A, Watch(ALL), Revoke(7), POLL],
        [GRANT, Grant(60, 8), LEASED_A, Revoke(8), GET_A],
        [GRANT, Revoke(7), Revoke(7)],
    ],
}
