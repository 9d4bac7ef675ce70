"""The quiz questions that the chapters no longer ask.

Stored sheets still answer them, and a stored lecture may show them. They keep the positions that
`first_edition` records.
"""

from learnetcd_lessons.checks.exercise import Quiz, Right, Wrong

TWO_NUMBERS = Quiz(
    name="two_numbers",
    optional=True,
    question="A v2 response from a single member has `modifiedIndex` 4 and the header "
    "`X-Raft-Index: 7`. Why do the numbers differ?",
    options=(
        Right(
            "One counts changes to the store, and the other counts log entries.",
            why="some entries, such as a leader's no-op entry, change no key",
        ),
        Wrong(
            "The member lags three entries behind the cluster.",
            belief="M17",
            refuted_by="fresh-member",
            because="In a similar case, a new member is the whole cluster, and the two numbers "
            "still differ.",
            correction="A single member has nobody to lag behind.",
        ),
        Wrong(
            "Three writes have failed.",
            belief="M17",
            refuted_by="fresh-member",
            because="In a similar case, a new member's only write succeeds, and the two numbers "
            "still differ.",
            correction="Some entries, such as a leader's no-op, are not writes at all.",
        ),
    ),
)

TWO_CHANGES = Quiz(
    name="two_changes",
    optional=True,
    question="A v2 client is waiting with `wait=true`. The key is then set twice within a "
    "millisecond. What does the request return?",
    options=(
        Right("The first event only.", why="a long poll ends with its first event"),
        Wrong(
            "Both events, in order.",
            belief="M15",
            refuted_by="watch",
            because="x is set twice here, but the watcher receives only x=1.",
            correction="The request ends with its first event.",
        ),
        Wrong(
            "One event, with the latest value.",
            belief="M15",
            refuted_by="watch",
            because="Events are never merged. The watcher receives the first one.",
            correction="etcd does not merge events.",
        ),
    ),
)

WHAT_IS_LOST = Quiz(
    name="what_is_lost",
    optional=True,
    question="A v2 watch fails with errorCode 401. What has the cluster lost?",
    options=(
        Right(
            "Only the record of older changes. Every key is intact.",
            why="the event buffer is separate from the keys and their current values",
        ),
        Wrong(
            "The writes that the client was waiting for.",
            belief="M15",
            refuted_by="falls-off",
            because="After the error, the client reads x and finds the value that was written.",
            correction="Those writes were applied, and only their events are gone.",
        ),
        Wrong(
            "Nothing, because another member still has those events.",
            belief="",
            refuted_by="falls-off",
            because="S3 rejects the same watch. Members apply the same log, so their buffers hold "
            "the same events.",
            correction="Every member keeps only its latest 1,000 events.",
        ),
    ),
)

AFTER_A_RESTART = Quiz(
    name="after_a_restart",
    optional=True,
    question="S2 votes for S1 in term 5, but the response is lost, and S1 dies. S2 loses power and "
    "restarts. S3, which has the longest log, then requests its vote for term 5. How does S2 "
    "respond?",
    options=(
        Right(
            "It rejects the request, although S1 can no longer win.",
            why="S2 has reloaded its vote from disk, and can't know that it was never counted",
        ),
        Wrong(
            "It grants the vote, because S3's log is up to date.",
            belief="M4",
            refuted_by="lost-vote",
            because="In a similar case, S2 does forget its vote, and one term gets two leaders.",
            correction="S2's vote in term 5 is on its disk, and it has no second one.",
        ),
        Wrong(
            "It stays silent until it hears from a leader.",
            belief="",
            refuted_by="vote-memory",
            because="S2 responds at once, using the term and vote from its disk.",
            correction="A restarted member responds at once, from its saved state.",
        ),
    ),
)

NEW_DISK = Quiz(
    name="new_disk",
    optional=True,
    question="S2's disk has failed, and you have replaced it. What is the safe way to bring S2 "
    "back?",
    options=(
        Right(
            "Remove S2 from the cluster, and add it again as a new member.",
            why="a new member has a new ID, and no earlier promises to break",
        ),
        Wrong(
            "Start it as before, and let the leader refill its log.",
            belief="M4",
            refuted_by="lost-disk",
            because="The leader can't restore a vote, so here S2 votes twice in one term.",
            correction="S2 has forgotten its votes and the entries that it acknowledged.",
        ),
        Wrong(
            "Start it from a copy of S1's data directory.",
            belief="M4",
            refuted_by="lost-disk",
            because="The copy has S1's identity and votes, so S2's are lost. In a similar case, S2 "
            "starts with an empty disk, and votes twice in one term.",
            correction="That directory has S1's identity and S1's vote.",
        ),
    ),
)

ON_A_MAJORITY = Quiz(
    name="on_a_majority",
    optional=True,
    question="S1 leads term 4, and the logs are `1 2 4 / 1 2 4 / 1 2 / 1 2 / 1 3`. When may S1 "
    "commit the entry from term 2?",
    options=(
        Right(
            "Once it knows that a third member has the entry from term 4.",
            why="an entry from an earlier term commits only along with one from the current term",
        ),
        Wrong(
            "Now, because four members have it, and two have a later one.",
            belief="M2",
            refuted_by="fig8-on",
            because="The member with the log `1 3` could still win three votes, and overwrite it. "
            "In a similar case with three members, a majority has the entry x=1, and it is "
            "overwritten anyway.",
            correction="A leader counts replicas only for entries from its own term.",
        ),
        Wrong(
            "Once it knows that all four members have synced it.",
            belief="M2",
            refuted_by="fig8-on",
            because="Syncing it doesn't keep the member with the log `1 3` from winning. In a "
            "similar case with three members, the entry x=1 is durable on a majority, and is "
            "overwritten anyway.",
            correction="No count of an earlier term's entry commits it, even on disk.",
        ),
    ),
)

WRONG_GUESS = Quiz(
    name="wrong_guess",
    optional=True,
    question="A leader's next index for a follower is far too high. What happens?",
    options=(
        Right(
            "The follower rejects the request, and the leader backs up.",
            why="the consistency check fails when the follower lacks the previous entry",
        ),
        Wrong(
            "The follower's log gets a gap.",
            belief="M6",
            refuted_by="log-backtracking",
            because="The follower rejects every request whose previous entry it doesn't have.",
            correction="A follower accepts entries only if it has the one before them.",
        ),
        Wrong(
            "The leader counts replicas that don't exist.",
            belief="M6",
            refuted_by="log-backtracking",
            because="The leader counts by the match index, which only a response can advance.",
            correction="The leader counts match indexes, which followers have confirmed.",
        ),
    ),
)

ANY_MEMBER = Quiz(
    name="any_member",
    optional=True,
    question="x is 1 on every member, and then a write of x=2 is acknowledged. Bob now sends a "
    "serializable read to S3, a follower. What does it take for him to get 1?",
    options=(
        Right(
            "Only an ordinary delay on the network.",
            why="S3 reads its own store, and may not have applied x=2 yet",
        ),
        Wrong(
            "A lost write, because every member applied x=2 before the OK.",
            belief="M1",
            refuted_by="lagging-follower",
            because="The write is acknowledged once a majority has it. S3 receives it later.",
            correction="The OK does not wait for every member to apply the write.",
        ),
        Wrong(
            "A partition that keeps S3 from checking with the leader.",
            belief="M27",
            refuted_by="lagging-follower",
            because="S3 responds immediately, without sending any message.",
            correction="A serializable read never checks with the leader.",
        ),
    ),
)

ONE_REVISION = Quiz(
    name="one_revision",
    optional=True,
    question="A v3 store is at revision 7, and a transaction writes three keys. What is the "
    "revision afterward?",
    options=(
        Right("8", why="all the writes of a transaction share one revision"),
        Wrong(
            "10, one more for each key",
            belief="",
            refuted_by="v3-one-revision",
            because="All three keys change in revision 8. In a similar case, a transaction moves "
            "money between two accounts, and both balances change in revision 4.",
            correction="The revision rises once per transaction, not once per key.",
        ),
        Wrong(
            "It depends on the length of the Raft log.",
            belief="M17",
            refuted_by="v3-one-revision",
            because="The revision counts changes to the store, not log entries. In a similar case, "
            "a transaction changes two balances, and the revision grows by one.",
            correction="The revision counts changes to keys, not log entries.",
        ),
    ),
)

RETIRED_QUESTIONS = {
    "a_first_cluster": (TWO_NUMBERS,),
    "watches": (TWO_CHANGES, WHAT_IS_LOST),
    "leader_election": (AFTER_A_RESTART,),
    "the_write_ahead_log": (NEW_DISK,),
    "rafts_safety_rules": (ON_A_MAJORITY, WRONG_GUESS),
    "linearizable_reads": (ANY_MEMBER,),
    "partial_failures": (ONE_REVISION,),
}
"""By the folder of their chapter."""

RETIRED_IN = {
    "3.quiz": {2: "0.10.0"},
    "6.quiz": {3: "0.10.0"},
    "8.quiz": {1: "0.13.0"},
    "9.quiz": {1: "0.10.0"},
    "11.quiz": {1: "0.3.0", 2: "0.3.0"},
}
"""For those that assignments have had: by number, the first version that never hands it out."""
