"""The differences between the profiles, each with a scene that demonstrates it.

    F -> pre-vote -> the pre-vote scene, ready to step through

The names are the settings in `etcd.raft.config`, spelled with hyphens. A test checks them against
the profiles.
"""

from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class ProfileDifference:
    """A setting that differs between profiles."""

    scene: str
    sentence: str


DIFFERENCES = {
    "empty-entry": ProfileDifference(
        "fig8-etcd",
        "etcd, and any new cluster here: a new leader appends a no-op entry, which commits older "
        "entries (chapter 8)",
    ),
    "check-quorum": ProfileDifference(
        "check-quorum", "etcd: a leader steps down if it loses contact with a majority (chapter 3)"
    ),
    "remember-commit-index": ProfileDifference(
        "persistent-commit-index",
        "etcd: the commit index is saved to disk and survives a crash (chapter 6)",
    ),
    "answer-old-terms": ProfileDifference(
        "old-candidate", "paper: a candidate with a stale term gets a rejection; etcd ignores it"
    ),
    "pre-vote": ProfileDifference(
        "pre-vote",
        "etcd-3.5: a member checks that it could win before it starts an election (chapter 3)",
    ),
}
"""Listed in the order in which a learner encounters them."""
