"""The cells in which a front end differs from etcd 3.4.23, each with its reason."""

from dataclasses import dataclass

from tests.truth.table import UNAVAILABLE, recorded_table

PROFILES = ("paper", "etcd-3.5")
WITHOUT_LEADER = ("isolated follower", "isolated leader", "no quorum")
ADDITIONS = ("add a voter", "add and promote a learner")
CHANGES = (*ADDITIONS, "remove a member")


@dataclass(frozen=True)
class Difference:
    reason: str
    situations: tuple[str, ...]
    cells: dict[str, str]
    """What learnetcd does instead."""
    profiles: tuple[str, ...] = PROFILES
    front_ends: tuple[str, ...] = ("prompt", "Python", "TUI")


DIFFERENCES = (
    # The paper's profile.
    Difference(
        "The paper accepts a membership change that endangers the quorum.",
        ("failover", "one follower down"),
        dict.fromkeys(CHANGES, "ok"),
        profiles=("paper",),
    ),
    Difference(
        "The paper also accepts a membership change that cannot commit.",
        WITHOUT_LEADER,
        dict.fromkeys(ADDITIONS, UNAVAILABLE),
        profiles=("paper",),
    ),
    Difference(
        "Without CheckQuorum, an isolated leader keeps leading, and responds from memory.",
        ("isolated leader",),
        {"time to live": "ok"},
        profiles=("paper",),
    ),
    # Later etcd.
    Difference(
        "In later etcd, `etcdctl member list` is linearizable.",
        WITHOUT_LEADER,
        {"member list": UNAVAILABLE},
    ),
    Difference(
        "In later etcd, a learner serves snapshots.",
        ("learner",),
        {
            "snapshot save": "ok",
            "keys after snapshot restore": "delete=old read=second renew=old revoke=old swap=old",
        },
    ),
    # Documented shortcuts, and the choices of a client.
    Difference(
        "etcdctl's watch requires a leader. Ours do not, which is the default of etcd's client.",
        WITHOUT_LEADER,
        {"watch": "ok: first"},
    ),
    Difference(
        "etcdctl keeps retrying a watch that a learner rejects. Ours report the rejection.",
        ("learner",),
        {"watch": "rejected: rpc not supported for learner"},
    ),
)


def expected_column(situation, profile, front_end):
    column = recorded_table()[situation]
    for difference in DIFFERENCES:
        applies = profile in difference.profiles and front_end in difference.front_ends
        if applies and situation in difference.situations:
            column |= difference.cells
    return column
