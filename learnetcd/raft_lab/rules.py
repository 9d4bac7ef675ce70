"""Failures, and the rules of the Raft paper that they send a student back to."""

VOTE_ONCE = "Figure 2, RequestVote RPC, rules 1 and 2: vote for at most one candidate in a term."
COUNT_VOTES = (
    "Figure 2, Rules for Servers, Candidates: win with the votes of a majority of all members, "
    "each counted once, and all from the current term."
)
NEWER_TERM = (
    "Figure 2, Rules for Servers, All Servers: on seeing a higher term, adopt it and become a "
    "follower. A term never decreases."
)
OLDER_TERM = "Figure 2, AppendEntries RPC, rule 1: reject a request from an earlier term."
ELECTIONS = (
    "Figure 2, Rules for Servers, Followers and Candidates: after each random timeout, start an "
    "election in a new term. Every member has a new vote in a new term."
)
FOLLOW = (
    "Figure 2, Rules for Servers: a leader sends heartbeats, and whoever receives one of a current "
    "term becomes its follower. Set `leader` then, and on winning an election."
)
HEARTBEATS = (
    "Figure 2, Rules for Servers, Leaders and Followers: the leader repeats its heartbeats, and "
    "each one restarts the follower's election timer."
)
UP_TO_DATE = (
    "Figure 2, RequestVote RPC, rule 2, and §5.4.1: vote only for a log that is at least as up to "
    "date as yours. Compare the last terms first, then the lengths."
)
CONSISTENCY_CHECK = (
    "Figure 2, AppendEntries RPC, rules 2 to 4: accept entries only after a matching previous "
    "entry, replace a conflicting entry and all that follow it, and append only what is new."
)
TRUNCATE = (
    "Figure 2, AppendEntries RPC, rule 3: delete entries only if one conflicts with a new entry. "
    "A request may be late or repeated."
)
FOLLOWER_COMMIT = (
    "Figure 2, AppendEntries RPC, rules 2, 3 and 5: check the previous entry, replace conflicting "
    "ones, and commit no further than the last entry that this request has shown to match."
)
LEADER_COMMIT = (
    "Figure 2, Rules for Servers, Leaders, last rule: commit what a majority is known to store. "
    "Only a successful reply of the current term raises a match index."
)
OWN_TERM = (
    "Figure 2, Rules for Servers, Leaders, last rule, and Figure 8: count replicas only for an "
    "entry of the leader's own term."
)
APPEND_ONLY = "Figure 2, Rules for Servers, Leaders: a leader only ever appends to its log."
REPLICATE = (
    "Figure 2, Rules for Servers, Leaders: keep sending from each follower's next index, move it "
    "back after a rejection, and commit what a majority stores. Followers learn the commit index "
    "from AppendEntries (rule 5)."
)
FORWARD = "the docstring of `propose`, and §8: a follower passes a command on to its leader."
PERSIST = (
    "Figure 2, State: the term, the vote and the log are on disk before a member responds, and a "
    "restart recovers all three. The role and the commit index start afresh."
)
SNAPSHOTS = (
    "Figure 13 and §7: a snapshot replaces only the entries that it covers, and never a newer "
    "snapshot. The leader sends it to a follower that needs discarded entries."
)
SAVE_SNAPSHOT = (
    "Figure 2, State, and the docstring of `compact`: a snapshot starts a new file, so save the "
    "term, the vote and the remaining entries after it. A restart recovers all four."
)


class PropertyError(Exception):
    """A run violated a property, or the student's code failed."""

    def __init__(self, title: str, detail: str, rule: str = "") -> None:
        super().__init__(f"{title}: {detail}")
        self.title, self.detail, self.rule = title, detail, rule
