"""Guarantee mutants: broken promises about leases, TTLs, the backend and quorums, M01 to M08.

A lease that ends early ends early on every member, so no comparison of members reveals it. These
bugs get no help from a hint, and must be found by the very runs of `learnetcd check swarm`.
"""

from functools import partial

from learnetcd.checks.mutation.mutant import (
    API_SEMANTICS,
    ELECTION_SAFETY,
    LINEARIZABILITY,
    STATE_MACHINE_SAFETY,
    Edit,
    Mutant,
)

guarantee_mutant = partial(Mutant, hint="shipped")

GUARANTEE_MUTANTS = (
    guarantee_mutant(
        "M01",
        "short-lease",
        "revokes a lease half a second before its deadline",
        API_SEMANTICS,
        module="etcd.store_v3.lease_clock",
        old="first_not_due = (now_ns + 1, ",
        new="first_not_due = (now_ns + SECOND_NS // 2, ",
    ),
    guarantee_mutant(
        "M02",
        "immortal-key",
        "proposes the time only when a lease exists, so v2 keys may never expire",
        API_SEMANTICS,
        module="etcd.member.expiry",
        old="elif not (member.store.deadlines or member.v3.lease_clock):",
        new="elif not member.v3.lease_clock:",
    ),
    guarantee_mutant(
        "M03",
        "idle-refresh",
        "keeps a v2 key's old deadline when a client refreshes it",
        API_SEMANTICS,
        module="etcd.store_v2.store",
        old="        new_value = old.value if refresh or old.is_dir else value\n",
        new="        new_value = old.value if refresh or old.is_dir else value\n"
        "        expires_ns = old.expires_ns if refresh else expires_ns\n",
    ),
    guarantee_mutant(
        "M04",
        "expired-too-soon",
        "tells a client that its lease has expired before the revocation is committed",
        LINEARIZABILITY,
        module="etcd.member.leases",
        old="return message.ID if isinstance(message, LeaseKeepAliveRequest) else None",
        new="return None",
        further_edits=(
            Edit(
                "etcd.member.leases",
                "clock.restart(lease, now_ns(member))\n"
                "    return LeaseKeepAliveResponse(header, lease_id, lease.TTL)",
                "ttl = clock.renew(lease, now_ns(member))\n"
                "    return LeaseKeepAliveResponse(header, lease_id, ttl)",
            ),
        ),
        known_from="learnetcd 0.16",
    ),
    guarantee_mutant(
        "M05",
        "revoked-while-renewing",
        "revokes a lease whose renewal arrived in time, and waits for a quorum",
        API_SEMANTICS,
        module="etcd.member.leases",
        old="if lease_id in renewing:",
        new="if False:",
        further_edits=(
            Edit(
                "etcd.member.api_v3.v3_reads",
                "leases.begin_renewal(member, clock, request)",
                "pass",
            ),
        ),
        known_from="learnetcd 0.16",
    ),
    guarantee_mutant(
        "M06",
        "replayed-database",
        "after a restart, applies the entries that its database already has",
        STATE_MACHINE_SAFETY,
        module="etcd.member.api_v3.v3_apply",
        old="if entry.index <= store.consistent_index:",
        new="store.consistent_index = min(store.consistent_index, entry.index - 1)\n    if False:",
    ),
    guarantee_mutant(
        "M07",
        "learner-confirms",
        "counts members that are not voters when it confirms a read",
        LINEARIZABILITY,
        module="etcd.raft.reads",
        old="election.tally_votes(raft, dict.fromkeys(responders, True)) is VoteResult.WON",
        new="len(responders) >= election.votes_needed(raft)",
    ),
    guarantee_mutant(
        "M08",
        "hasty-takeover",
        "starts a transfer's election before it has applied a committed membership change",
        ELECTION_SAFETY,
        module="etcd.raft.election",
        old="elif membership.has_unapplied_change(raft):",
        new="elif membership.has_unapplied_change(raft) and not transfer:",
        further_edits=(
            Edit(
                "etcd.raft.transfer",
                "must_wait = must_postpone_takeover(raft)",
                "must_wait = False",
            ),
        ),
    ),
)
"""Bugs that Raft's invariants miss, or that need a rare coincidence."""
