"""Raft mutants: consensus bugs, B01 to B42.

They involve votes, logs, quorums, and messages that are sent before a sync. Each is a bug that a
Raft implementation has had, or that its authors were concerned about.

Source: etcd/raft, its issues and its fixes; Ongaro's thesis; the trackers named at each mutant.
"""

from learnetcd.checks.mutation.mutant import (
    DURABILITY,
    ELECTION_SAFETY,
    LEADER_COMPLETENESS,
    LINEARIZABILITY,
    LIVENESS,
    LOG_MATCHING,
    STATE_MACHINE_SAFETY,
    Edit,
    Mutant,
)

ELECTIONS = (
    Mutant(
        "B02",
        "second-vote",
        "votes for every candidate, even twice in one term",
        ELECTION_SAFETY,
        module="etcd.raft.conditions",
        old="return undecided or facts.vote == facts.candidate or not_binding",
        new="return True",
    ),
    Mutant(
        "B03",
        "any-log-wins",
        "votes without checking the candidate's log",
        LEADER_COMPLETENESS,
        module="etcd.raft.conditions",
        old="return candidate_last >= (facts.last_term, facts.last_index)",
        new="return True",
        hint="elections",
    ),
    Mutant(
        "B04",
        "longer-log-wins",
        "compares logs by length alone, ignoring their last terms",
        LEADER_COMPLETENESS,
        module="etcd.raft.conditions",
        old="return candidate_last >= (facts.last_term, facts.last_index)",
        new="return facts.candidate_last_index >= facts.last_index",
        hint="cuts",
    ),
    Mutant(
        "B05",
        "equal-log-loses",
        "votes only for logs that are strictly ahead of its own",
        LIVENESS,
        module="etcd.raft.conditions",
        old="return candidate_last >= (facts.last_term, facts.last_index)",
        new="return candidate_last > (facts.last_term, facts.last_index)",
    ),
    Mutant(
        "B06",
        "vote-before-sync",
        "sends its vote before the vote is on disk",
        ELECTION_SAFETY,
        module="etcd.raft.election",
        old="raft.send_promise(reply_type(raft.id, request.sender, request.term, granted=True))",
        new="raft.send(reply_type(raft.id, request.sender, request.term, granted=True))",
    ),
    Mutant(
        "B15",
        "deaf-timer",
        "does not reset its election timer when it hears from the leader",
        LIVENESS,
        module="etcd.raft.election",
        old="    raft.election_started_at = raft.now\n    return True",
        new="    return True",
        hint="healthy",
    ),
    Mutant(
        "B16",
        "restless-voter",
        "does not reset its election timer when it votes",
        LIVENESS,
        module="etcd.raft.election",
        old="        raft.vote = request.sender\n"
        "        raft.election_started_at = raft.now  "
        "# Raft §5.2: granting a vote restarts the timer\n",
        new="        raft.vote = request.sender\n",
    ),
    Mutant(
        "B17",
        "stubborn-leader",
        "as leader, ignores messages with a higher term",
        f"{ELECTION_SAFETY}, {LIVENESS}",
        module="etcd.raft.raft",
        old="if self.ignores_candidate(message):",
        new="if isinstance(self.role, Leader) or self.ignores_candidate(message):",
    ),
    Mutant(
        "B18",
        "stubborn-candidate",
        "as candidate, ignores the leader of its own term",
        LIVENESS,
        module="etcd.raft.election",
        old="    role = raft.role\n    if isinstance(role, Leader):\n        return False",
        new="    role = raft.role\n    if isinstance(role, Leader | Candidate):\n"
        "        return False",
    ),
    Mutant(
        "B19",
        "duplicate-vote",
        "counts responses instead of voters, so a duplicated vote counts twice",
        ELECTION_SAFETY,
        module="etcd.raft.election",
        old="    candidate.votes.setdefault(reply.sender, reply.granted)"
        "  # a duplicate counts once\n",
        new="    silent = [voter for voter in voters(raft) if voter not in candidate.votes]\n"
        "    candidate.votes[(silent or [reply.sender])[0]] = reply.granted\n",
        hint="duplicates",
        known_from="akka-raft #45",
    ),
    Mutant(
        "B29",
        "blind-candidate",
        "starts an election before applying a committed membership change",
        ELECTION_SAFETY,
        module="etcd.raft.election",
        old="    elif membership.has_unapplied_change(raft):\n"
        "        # etcd #7280: a member that has not applied a committed change counts a "
        "wrong quorum.\n"
        '        raft.trace(ElectionNotStarted("it has not applied a committed '
        'membership change"))\n',
        new="",
        hint="slow apply",
        known_from="etcd #7280",
    ),
    Mutant(
        "B30",
        "pre-vote-raises-term",
        "adopts the term proposed in a PreVote",
        LIVENESS,
        module="etcd.raft.raft",
        old="if not (is_granted_pre_vote or isinstance(message, RequestPreVote)):",
        new="if not is_granted_pre_vote:",
        hint="pre-vote",
    ),
    Mutant(
        "B31",
        "pre-vote-binds",
        "records a PreVote as if it were a vote",
        LIVENESS,
        module="etcd.raft.election",
        old="    if not pre_vote:\n        raft.vote = request.sender\n",
        new="    raft.vote = request.sender\n    if not pre_vote:\n",
        hint="pre-vote",
    ),
    Mutant(
        "B35",
        "old-vote-kept",
        "keeps its vote when the term increases",
        LIVENESS,
        module="etcd.raft.election",
        old="        raft.term = term\n        raft.vote = NO_MEMBER\n",
        new="        raft.term = term\n",
    ),
    Mutant(
        "B37",
        "silent-refusal",
        "ignores a PreVote with a lower term",
        LIVENESS,
        module="etcd.raft.raft",
        old="        elif isinstance(message, RequestPreVote):"
        "  # or its sender might never learn the term\n"
        "            self.send_promise(\n"
        "                RequestPreVoteReply(self.id, message.sender, self.term, "
        "granted=False)\n"
        "            )\n",
        new="",
        hint="upgrades",
    ),
    Mutant(
        "B38",
        "stuck-candidate",
        "ignores messages with an older term, so a stuck candidate can never rejoin",
        LIVENESS,
        module="etcd.raft.raft",
        old="config.check_quorum or config.pre_vote or config.answer_old_terms",
        new="config.answer_old_terms",
        hint="check-quorum",
    ),
    Mutant(
        "B39",
        "silent-learner",
        "does not vote while it believes that it is a learner",
        LIVENESS,
        module="etcd.raft.election",
        old="    if not verdict.allowed:\n        raft.trace(VoteRefused(",
        new="    if not verdict.allowed or not raft.configuration.is_voter(raft.id):\n"
        "        raft.trace(VoteRefused(",
        hint="members",
    ),
)
"""Bugs in elections."""

REPLICATION = (
    Mutant(
        "B01",
        "figure-8",
        "commits an entry from an older term by counting replicas",
        f"{LEADER_COMPLETENESS}, {STATE_MACHINE_SAFETY}",
        module="etcd.raft.conditions",
        old="return facts.entry_term == facts.current_term",
        new="return True",
        hint="elections",
        known_from="Raft Figure 8; LogCabin #44, PySyncObj #169",
    ),
    Mutant(
        "B07",
        "acknowledge-before-sync",
        "acknowledges entries before they are on disk",
        f"{DURABILITY}, {LEADER_COMPLETENESS}",
        module="etcd.raft.replication",
        old="raft.send_promise(AppendEntriesReply(raft.id, leader, raft.term, last_new))",
        new="raft.send(AppendEntriesReply(raft.id, leader, raft.term, last_new))",
    ),
    Mutant(
        "B08",
        "always-truncate",
        "truncates its log after every AppendEntries, even a delayed one",
        f"{LEADER_COMPLETENESS}, {DURABILITY}",
        module="etcd.raft.conditions",
        old="return facts.own_term != facts.arriving_term",
        new="return True",
        hint="overtaking",
    ),
    Mutant(
        "B09",
        "never-truncate",
        "keeps its own entries where they conflict with the leader's",
        LOG_MATCHING,
        module="etcd.raft.conditions",
        old="return facts.own_term != facts.arriving_term",
        new="return False",
    ),
    Mutant(
        "B10",
        "any-previous-entry",
        "accepts entries without checking the term of the preceding entry",
        LOG_MATCHING,
        module="etcd.raft.conditions",
        old="return facts.term_there is None or facts.term_there == facts.previous_term",
        new="return True",
    ),
    Mutant(
        "B11",
        "commit-unverified-tail",
        "as follower, commits to the end of its log instead of the part known to match",
        STATE_MACHINE_SAFETY,
        module="etcd.raft.replication",
        old="update_commit_index(raft, min(append.commit_index, last_new))",
        new="update_commit_index(raft, min(append.commit_index, raft.log.last_index))",
        hint="small messages",
        known_from="ScyllaDB #9965",
    ),
    Mutant(
        "B12",
        "raw-heartbeat",
        "sends its own commit index in a heartbeat, even if the follower's log is shorter",
        STATE_MACHINE_SAFETY,
        module="etcd.raft.replication",
        old="commit_index = min(progress.match_index, raft.log.commit_index)",
        new="commit_index = raft.log.commit_index",
    ),
    Mutant(
        "B13",
        "commit-falls",
        "adopts a commit index that is lower than its own",
        STATE_MACHINE_SAFETY,
        module="etcd.raft.replication",
        old="    if commit_index > old_commit_index:\n        raft.log.commit_to(commit_index)\n",
        new="    if commit_index != old_commit_index:\n"
        "        raft.log.commit_index = commit_index\n",
        known_from="PySyncObj #166",
    ),
    Mutant(
        "B14",
        "match-falls",
        "as leader, trusts a delayed, stale acknowledgment",
        f"{LEADER_COMPLETENESS}, {LIVENESS}",
        module="etcd.raft.progress",
        old="        if index <= self.match_index:\n            return False",
        new="        if index == self.match_index:\n            return False",
        hint="overtaking",
        known_from="PySyncObj #167, RaftOS #25",
    ),
    Mutant(
        "B32",
        "old-match-kept",
        "when reelected, reuses the match indexes from its earlier term",
        LEADER_COMPLETENESS,
        module="etcd.raft.raft",
        old='        "id",\n        "last_batch",',
        new='        "id",\n        "known_before",\n        "last_batch",',
        further_edits=(
            Edit(
                "etcd.raft.raft",
                "        self.role: Role = Follower()\n",
                "        self.role: Role = Follower()\n        self.known_before = {}\n",
            ),
            Edit(
                "etcd.raft.election",
                "    if isinstance(old_role, Leader):\n        is_voter = ",
                "    if isinstance(old_role, Leader):\n"
                "        raft.known_before = {m: p.match_index for m, p in "
                "old_role.progress.items()}\n"
                "        is_voter = ",
            ),
            Edit(
                "etcd.raft.election",
                "        leader.progress[member] = new_progress(raft, next_index=last_index + 1)\n",
                "        leader.progress[member] = new_progress(raft, next_index=last_index + 1)\n"
                "        known = min(raft.known_before.get(member, 0), last_index)\n"
                "        leader.progress[member].match_index = known\n",
            ),
        ),
        hint="elections",
        known_from="Copycat #29",
    ),
    Mutant(
        "B33",
        "never-resumed",
        "as leader, waits forever for a lost probe, even after heartbeat responses",
        LIVENESS,
        module="etcd.raft.replication",
        old="    progress.waiting = False"
        "  # the probe, or an acknowledgement, may have been lost\n",
        new="",
    ),
    Mutant(
        "B34",
        "same-guess-again",
        "as leader, does not decrement the next index after a rejection",
        LIVENESS,
        module="etcd.raft.progress",
        old="            self.next_index = max(min(previous_index, hint_index + 1), "
        "self.match_index + 1)\n",
        new="",
    ),
    Mutant(
        "B42",
        "old-tail-kept",
        "keeps its old entries after those that it accepts from the leader",
        LOG_MATCHING,
        module="etcd.raft.log",
        old="            self.remove_from(first)\n",
        new="            behind = min(entries[-1].index, self.last_index) + 1\n"
        "            entries = [*entries, *self._entries.slice(behind, "
        "self._entries.end)]\n"
        "            self.remove_from(first)\n",
        hint="small messages",
    ),
)
"""Bugs in replication."""

DISKS = (
    Mutant(
        "B27",
        "stale-sync",
        "counts a completed disk write for the entry that has since replaced it",
        f"{LOG_MATCHING}, {DURABILITY}",
        module="etcd.raft.send_after_sync",
        old="        if finished.term == raft.term:\n"
        "            log.mark_durable_to(finished.last_index, finished.last_term)\n",
        new="        log.durable_index = max(\n"
        "            log.durable_index, min(finished.last_index, log.last_index)\n"
        "        )\n",
        hint="slow disk",
    ),
    Mutant(
        "B28",
        "apply-before-sync",
        "applies entries that are not yet on its own disk",
        DURABILITY,
        module="etcd.raft.log",
        old="high = min(self.commit_index, self.durable_index)",
        new="high = self.commit_index",
        hint="slow disk",
    ),
    Mutant(
        "B36",
        "count-before-sync",
        "as leader, counts its own copy before it is on disk",
        DURABILITY,
        module="etcd.raft.replication",
        old="raft.send_promise(own_copy)",
        new="handle_append_response(raft, own_copy)",
        known_from="etcd #14370",
    ),
    Mutant(
        "B20",
        "old-snapshot",
        "lets a stale snapshot replace newer state",
        f"{STATE_MACHINE_SAFETY}, {DURABILITY}",
        module="etcd.raft.compaction",
        old="    if snapshot.index <= log.commit_index:\n"
        '        reason = f"it has committed up to entry {log.commit_index}"\n'
        "    elif not snapshot",
        new="    if not snapshot",
        hint="snapshots",
    ),
    Mutant(
        "B21",
        "snapshot-drops-tail",
        "discards its log for a snapshot that the log already matches",
        DURABILITY,
        module="etcd.raft.compaction",
        old="    elif log.matches(snapshot.index, snapshot.term):\n"
        "        # Figure 13, step 6: what follows the snapshot's last entry may be "
        "acknowledged; keep it.\n"
        "        replication.update_commit_index(raft, snapshot.index)\n"
        '        reason = "its log already has that entry"\n',
        new="",
        hint="snapshots",
    ),
)
"""Bugs in durability."""

QUORUMS = (
    Mutant(
        "B22",
        "two-changes",
        "as leader, starts a membership change before the last one is applied",
        f"{ELECTION_SAFETY}, {STATE_MACHINE_SAFETY}",
        module="etcd.raft.conditions",
        old="return facts.pending_index <= facts.applied_index",
        new="return True",
        hint="members",
    ),
    Mutant(
        "B23",
        "joint-commit-by-half",
        "commits with only the new half of a joint configuration",
        STATE_MACHINE_SAFETY,
        module="etcd.raft.quorum",
        old="return min(committed_index(voters, acknowledged), "
        "committed_index(outgoing, acknowledged))",
        new="return committed_index(voters, acknowledged)",
        hint="members",
    ),
    Mutant(
        "B24",
        "joint-election-by-half",
        "wins elections with only the new half of a joint configuration",
        ELECTION_SAFETY,
        module="etcd.raft.quorum",
        old=", vote_result(outgoing, votes, majority))",
        new=",)",
        hint="members",
    ),
    Mutant(
        "B25",
        "half-is-enough",
        "treats half of an even number of voters as a majority",
        f"{ELECTION_SAFETY}, {STATE_MACHINE_SAFETY}",
        module="etcd.raft.quorum",
        old="return size // 2 + 1",
        new="return (size + 1) // 2",
        hint="even",
    ),
    Mutant(
        "B26",
        "learner-counts",
        "counts learners toward a commit as if they were voters",
        DURABILITY,
        module="etcd.raft.replication",
        old="voters, outgoing = raft.configuration.voters,",
        new="voters, outgoing = raft.configuration.members,",
        hint="members",
    ),
)
"""Bugs in quorums and membership."""

READS = (
    Mutant(
        "B40",
        "read-too-early",
        "as a new leader, serves reads before committing an entry in its own term",
        LINEARIZABILITY,
        module="etcd.raft.conditions",
        old="return facts.commit_term == facts.current_term",
        new="return True",
        hint="reads",
        known_from="etcd #7331",
    ),
    Mutant(
        "B41",
        "read-without-quorum",
        "as leader, serves reads without confirming its leadership",
        LINEARIZABILITY,
        module="etcd.raft.conditions",
        old="return facts.confirmed",
        new="return True",
        hint="reads",
        known_from="etcd #741",
    ),
)
"""Bugs in reads that bypass the log."""

RAFT_MUTANTS = (*ELECTIONS, *REPLICATION, *DISKS, *QUORUMS, *READS)
