"""Configuration of a core: every knob, and the profiles, which are named sets of knobs.

A profile is data. No code asks for a profile's name; it asks for the knob, so that each difference
between the paper and etcd is one line here and one lesson.

    paper      the extended paper, to the letter where it speaks
    etcd-3.3   an empty entry at each new term, check-quorum, commit index remembered
    etcd-3.5   adds pre-vote
"""

from __future__ import annotations

from enum import Enum

from learnetcd.core.raft.overrides import OURS, Overrides
from learnetcd.core.raft.rules import SOUND, Rules
from learnetcd.fast_dataclass import fast_dataclass

UNLIMITED = 1 << 62
"""A limit that nothing reaches."""


class ReadOption(Enum):
    """How a leader makes sure that it still leads before it gives out a read index."""

    SAFE = "safe"
    """By a round of heartbeats."""
    LEASE = "lease"
    """By its clock: rests on check-quorum and on clocks that run at nearly one speed."""


@fast_dataclass(frozen=True, slots=True)
class Config:
    """The knobs of one member."""

    election_ticks: int = 10
    """A follower waits from this many ticks to just under twice as many, drawn anew each time."""
    heartbeat_ticks: int = 1
    """A leader sends heartbeats this often."""
    tick_ms: int = 100
    """The length of a tick."""

    max_append_bytes: int = 1 << 20
    """Entries in one message: together no more bytes than this, but at least one entry."""
    max_apply_bytes: int = UNLIMITED
    """Committed entries that are being applied at one time: together no more bytes than this."""
    max_uncommitted_bytes: int = UNLIMITED
    """Payloads that a leader holds uncommitted before it drops proposals."""
    max_inflight_appends: int = 256
    """Appends on the way to one follower before the leader waits for an answer."""
    max_inflight_bytes: int = UNLIMITED

    pre_vote: bool = False
    """Ask whether an election could be won before raising the term (Thesis §9.6)."""
    check_quorum: bool = False
    """A leader that hears no quorum for an election timeout steps down; members that hear a leader
    ignore candidates (Raft §6, Thesis §6.2)."""
    read_option: ReadOption = ReadOption.SAFE
    forward_proposals: bool = True
    """A follower passes proposals to its leader instead of dropping them."""
    check_changes: bool = True
    """Changes of members are checked by `START_CHANGE` before they enter the log. Unsafe to switch
    off: two changes side by side may make two majorities that share no member."""
    step_down_on_removal: bool = False
    """A leader that removed itself steps down when the change is applied."""

    empty_entry: bool = True
    """A new leader begins its term with an empty entry, and so commits what is older (Raft §8)."""
    answer_old_terms: bool = False
    """Requests of an older term are refused aloud (Raft Figure 2), not in silence as in etcd."""
    remember_commit_index: bool = True
    """The commit index is part of the hard state, as in etcd; in the paper it is volatile.
    (Up to the last committed change of members, and up to the last snapshot, it is remembered in
    any case.)"""

    snapshot_entries: int = UNLIMITED
    """The member takes a snapshot when more entries than this were applied since the last one."""
    keep_entries: int = 5_000
    """Entries kept before a snapshot, for followers that are only a little behind."""
    request_timeout_ms: int = 5_000
    """A client gets the outcome "unknown" when its request has waited this long."""
    hold_proposals: bool = False
    """A member holds proposals back while there is no leader, as etcd's servers do; otherwise they
    are dropped, as by etcd's Raft core. It also holds proposals back while its disk is busy, and
    then proposes them together; otherwise it proposes each at once."""
    expiry_ms: int = 500
    """A leader tells the cluster the time this often, while a key may expire. As often, it ends
    leases of the v3 interface whose time is over."""

    rules: Rules = SOUND
    """The safety rules; a broken rule is for lessons only."""
    parts: Overrides = OURS
    """What a learner's code does in place of ours; for lessons only, too."""

    # Programs may give the fields above by their place, so newer ones come after them.
    skip_terms: bool = True
    """After a refusal a leader goes back by whole terms, as etcd does since 3.5; otherwise by one
    entry. The paper describes both (§5.3)."""
    ask_again_ms: int = UNLIMITED
    """A member asks again for a read index that has not come after this time. Etcd's servers do so
    every 500 ms; etcd's Raft core leaves it to them."""
    quota_bytes: int = 2 << 30
    """Writes of the v3 interface are refused when the database is as large as this."""
    max_txn_ops: int = 128
    """The most operations in one list of a transaction of the v3 interface."""
    max_request_bytes: int = 1536 * 1024
    """The largest entry that a request of the v3 interface may need."""
    kept_events: int = 1000
    """How many events the v2 store keeps for watchers that come late: 1000 in etcd, and at most."""
    step_work: int = UNLIMITED
    """How many records one step may handle for compaction, and for v3 watchers; the rest follows in
    later steps. A server also runs every request that needs more outside its event loop."""
    confirm_renewals: bool = False
    """A leader renews a lease only after a quorum has confirmed that it still leads. Otherwise it
    answers from memory, as etcd 3.4 does, even if it was deposed while it was frozen."""

    def __post_init__(self) -> None:
        """Refuse knobs that can't work together."""
        if self.heartbeat_ticks <= 0:
            raise ValueError(f"heartbeat_ticks is {self.heartbeat_ticks}, expected at least 1")
        if self.election_ticks <= self.heartbeat_ticks:
            raise ValueError(
                f"election_ticks is {self.election_ticks}, expected more than "
                f"heartbeat_ticks ({self.heartbeat_ticks}): followers must not give up between"
            )
        if self.step_work <= 0:
            raise ValueError(f"step_work is {self.step_work}, expected at least 1")
        if not 1 <= self.kept_events <= 1000:
            raise ValueError(f"kept_events is {self.kept_events}, expected 1 to 1000")
        if self.read_option is ReadOption.LEASE and not self.check_quorum:
            raise ValueError("lease reads need check_quorum: without it a lease never ends")


PROFILES = {
    "paper": Config(empty_entry=False, answer_old_terms=True, remember_commit_index=False),
    "etcd-3.3": Config(check_quorum=True),
    "etcd-3.5": Config(check_quorum=True, pre_vote=True),
}
