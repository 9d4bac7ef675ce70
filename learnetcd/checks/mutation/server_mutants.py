"""Server mutants: incorrect responses and stalled clusters (S11, S12, S21 to S29).

Two of the known bugs can't be reproduced exactly in this design, so their mutants approximate them:

    S25  A leader with a hung disk keeps sending heartbeats, so it is never replaced. That is
         harmless here, because entries commit without its copy (scene commit-by-followers).
         The mutant therefore sends only entries that are on its own disk.
    S28  A program assumes that its lock is exclusive, which no distributed lock can guarantee.
         The mutant omits the check of the fencing token, which protects against a former holder.

Source: the issues named at each mutant.
"""

from learnetcd.checks.mutation.mutant import (
    API_SEMANTICS,
    DURABILITY,
    LINEARIZABILITY,
    LIVENESS,
    NO_RUN,
    Mutant,
)

CLIENTS = (
    Mutant(
        "S11",
        "all-reads-local",
        "serves every read from its own store, even a linearizable one",
        LINEARIZABILITY,
        module="etcd.member.request",
        old="return self.method is Method.GET and self.read is ReadKind.LOCAL",
        new="return self.method is Method.GET",
        hint="reads",
        known_from="Jepsen 2014; etcd #741",
    ),
    Mutant(
        "S12",
        "one-round-for-all",
        "confirms a read with the heartbeat responses of an earlier read",
        LINEARIZABILITY,
        module="etcd.raft.reads",
        old="leader.read_round += 1",
        new="leader.read_round = 1",
        hint="reads",
        known_from="etcd #20418",
    ),
    Mutant(
        "S22",
        "timeout-is-no",
        "reports a write as failed when its outcome is unknown",
        API_SEMANTICS,
        module="etcd.member.clients",
        old="MemberResponse(Outcome.UNKNOWN, error=timed_out)",
        new="MemberResponse(Outcome.REFUSED, error=timed_out)",
        hint="cuts",
    ),
    Mutant(
        "S23",
        "answered-too-early",
        "acknowledges a write when it is proposed, before it commits",
        f"{DURABILITY}, {API_SEMANTICS}",
        module="etcd.member.clients",
        old="            register_pending(member, request_id, request)\n"
        "            payload = command_of(member, request_id, request).encode()\n",
        new="            payload = command_of(member, request_id, request).encode()\n"
        "            result = result_of(\n"
        "                member.store.fork(), request, now_ns=member.wall_ns\n"
        "            )\n"
        "            reply(member, request_id, request, to_client_result(result), "
        "effects)\n",
    ),
    Mutant(
        "S29",
        "reads-wait-for-nothing",
        "serves a read before its store has reached the read index",
        LINEARIZABILITY,
        module="etcd.member.clients",
        old="        if read_index <= applied_index:\n",
        new="        if True:\n",
        hint="slow apply",
    ),
    Mutant(
        "S27",
        "transfer-for-ever",
        "rejects writes forever after a failed leadership transfer",
        LIVENESS,
        module="etcd.raft.transfer",
        old="        raft.role.transfer_target = NO_MEMBER\n",
        new="        pass\n",
        hint="transfers",
        known_from="hashicorp/raft #696",
    ),
    Mutant(
        "S21",
        "asks-again",
        "retries a write on the next member after a timeout, so it may be applied twice",
        API_SEMANTICS,
        module="client.failover",
        old="if not idempotent:",
        new="if False:",
        hint=NO_RUN,
        known_from="etcd #18424, #14890",
        tests=("tests/client",),
    ),
    Mutant(
        "S28",
        "unfenced",
        "ignores fencing tokens, so a former lock holder can overwrite newer data",
        API_SEMANTICS,
        module="recipes.lock",
        old="        if fence < self.fence:\n",
        new="        if False:\n",
        hint=NO_RUN,
        known_from="Jepsen: etcd 3.4.3",
        tests=("tests/recipes",),
    ),
)
"""Bugs in responses, and in the clients that use them."""

CLUSTERS = (
    Mutant(
        "S24",
        "forgets-the-change",
        "as a new leader, starts a membership change while an older one may be pending",
        "one change at a time",
        module="etcd.raft.election",
        old="Leader({}, pending_change_index=last_index, elected_by=elected_by)",
        new="Leader({}, pending_change_index=0, elected_by=elected_by)",
        hint="members",
        known_from="Ongaro, raft-dev, July 2015",
    ),
    Mutant(
        "S25",
        "hung-disk",
        "as leader, sends only entries that are on its own disk, so a hung disk blocks all",
        LIVENESS,
        module="etcd.raft.flow_control",
        old="last_index, max_bytes = raft.log.last_index,",
        new="last_index, max_bytes = raft.log.durable_index,",
        hint=NO_RUN,
        known_from="hashicorp/raft #503, #612",
    ),
    Mutant(
        "S26",
        "easily-deposed",
        "grants votes while it has a live leader, so one broken link causes repeated elections",
        LIVENESS,
        module="etcd.raft.raft",
        old="return self.config.check_quorum and self.leader != NO_MEMBER and has_recent_contact",
        new="return False",
        hint=NO_RUN,
        known_from="Cloudflare, November 2020",
    ),
)
"""Bugs that prevent a cluster from making progress."""

SERVER_MUTANTS = (*CLIENTS, *CLUSTERS)
