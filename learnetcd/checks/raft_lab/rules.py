"""Failures, and the rules of the Raft paper that they send a student back to."""

EXACTLY_ONCE = "Exactly-once execution"
LINEARIZABILITY = "Linearizability"
PROPERTIES = (
    "Election Safety",
    "Leader Append-Only",
    "Log Matching",
    "Leader Completeness",
    "State Machine Safety",
    "Monotonic terms",
    "Durability",
    "Progress",
    EXACTLY_ONCE,
    LINEARIZABILITY,
)
NOT_REPEATABLE = "Not repeatable"

_ALL = "Figure 2, Rules for Servers"
_LEADERS = f"{_ALL}, Leaders"
_APPEND = "Figure 2, AppendEntries RPC"
_VOTE = "Figure 2, RequestVote RPC"

NEWER_TERM = (
    f"{_ALL}, All Servers: on seeing a higher term, adopt it and become a follower. A term never "
    "decreases."
)
OLDER_TERM = "Figure 2, rule 1 of both RPCs: reject a request from an earlier term."
SEND_TERM = "Figure 2, both RPCs: every request and every reply carries its sender's current term."
ANSWER = (
    "§5.1 and §5.5: answer every request of the leader, even an old or a repeated one. The leader "
    "retries because your first answer may have been lost."
)

ELECTIONS = (
    f"{_ALL}, Followers and Candidates: whenever the election timeout elapses, increment the term, "
    "vote for yourself, and ask all peers for their votes."
)
RESET_TIMER = f"{_ALL}, Followers: each request from the leader restarts the election timer."
CURRENT_LEADER = (
    f"{_ALL}, Followers: only a request from the current leader restarts the election timer, not "
    "one from an earlier term."
)
RANDOM_TIMEOUT = "§5.2: draw a new random timeout for each election, so that one member is first."
VOTE_REQUEST = f"{_VOTE}, Arguments: send the index and the term at which your log ends."
VOTE_ONCE = (
    f"{_VOTE}, rule 2: vote for at most one candidate in a term. A candidate votes for itself, "
    "and only a new term clears a vote."
)
GRANT_VOTE = (
    f"{_VOTE}, rule 2: grant the vote if you have not voted in this term, and the candidate's log "
    "is at least as up to date as yours. Each new term brings a new vote."
)
EMPTY_LOG = " A log without entries ends with its snapshot."
UP_TO_DATE = (
    f"{_VOTE}, rule 2, and §5.4.1: vote only for a log that is at least as up to date as yours. "
    f"Compare the last terms first, then the last indexes.{EMPTY_LOG}"
)
COUNT_VOTES = (
    f"{_ALL}, Candidates: win only with the votes of a majority of all members, each counted "
    "once, and all granted in the current term."
)
FORGET_VOTES = (
    f"{_ALL}, Candidates: only a candidate can win, and only with the votes of its current term. "
    "Votes from an earlier election must not count again."
)
WIN = f"{_ALL}, Candidates: become the leader as soon as a majority, you included, has voted."
FOLLOW = (
    f"{_ALL}, Candidates: whoever hears from the leader of its term becomes its follower. Set "
    "`leader` then, and on winning an election."
)
HEARTBEATS = f"{_LEADERS}: repeat the heartbeats while idle, to prevent election timeouts."

ONLY_LEADERS = f"{_LEADERS}: only the leader appends commands and sends AppendEntries."
FORWARD = "the docstring of `propose`: a follower passes a command on to its leader."
APPEND_COMMAND = f"{_LEADERS}: append a command at the next index, with the current term."
APPEND_ONLY = "Figure 3, Leader Append-Only: a leader never overwrites or deletes its entries."
APPEND_REQUEST = (
    f"{_APPEND}, Arguments: send the index and the term of the entry just before the new ones, "
    "and your commit index."
)
CONSISTENCY_CHECK = (
    f"{_APPEND}, rule 2: reject a request, even a heartbeat, unless your log has the previous "
    "index with the previous term."
)
ACCEPT = f"{_APPEND}, rule 2: reject a request only if your log lacks its previous entry."
TRUNCATE = (
    f"{_APPEND}, rule 3: delete entries only if one conflicts with a new entry. A request may be "
    "late or repeated."
)
REPLACE_CONFLICT = (
    f"{_APPEND}, rule 3: if an entry conflicts with a new one (same index, different term), "
    "delete it and all that follow it."
)
APPEND_NEW = f"{_APPEND}, rule 4: append exactly those entries that are not yet in the log."
FOLLOWER_COMMIT = (
    f"{_APPEND}, rule 5: once the previous entry matches, raise the commit index to the leader's, "
    "but no further than the last entry that this request has shown to match."
)
ACKNOWLEDGE = (
    f"{_APPEND}, Results: a success vouches only for the previous entry and those in the request. "
    "Later entries may be left over from another leader."
)
REPLICATE = f"{_LEADERS}: keep sending each follower the entries from its next index on."
BACK_UP = (
    f"{_LEADERS}: after a rejection, move that follower's next index back, and retry. A rejection "
    "shows no match, so it never raises the match index."
)
CREDIT_REQUEST = (
    f"{_LEADERS}, and §7: a success vouches only for what its request carried, not for what the "
    "leader has when the reply arrives. A follower that is still behind needs the newer snapshot."
)
LEADER_COMMIT = (
    f"{_LEADERS}, last rule: commit only what a majority is known to store. A match index starts "
    "at 0 in each term, and rises only to what a success of this term acknowledges."
)
COMMIT_MAJORITY = f"{_LEADERS}, last rule: commit an entry of your term once a majority stores it."
OWN_TERM = f"{_LEADERS}, last rule, and Figure 8: count replicas only for an entry of your term."

PERSIST = "Figure 2, State: the term, the vote and the log are on disk before a member responds."
RECOVER = (
    "Figure 2, State: a restart recovers the term, the vote and the log. Of two records, the "
    "later one counts, and an entry replaces the one at its index and all that follow."
)
VOLATILE = (
    "Figure 2, State: the role and the commit index are volatile. A member restarts as a follower, "
    "and knows only its snapshot to be committed."
)

COMPACT = "§7 and Figure 12: a member's own snapshot replaces only the entries that it covers."
SEND_SNAPSHOT = "§7: if a follower needs entries that the leader has discarded, send the snapshot."
OLD_SNAPSHOT = "Figure 13, rule 5: a snapshot replaces only one with a smaller index."
KEEP_TAIL = (
    "Figure 13, rule 6: if the log has an entry with the snapshot's last index and term, keep the "
    "entries that follow it."
)
DISCARD_LOG = (
    "Figure 13, rule 7: unless the log has an entry with the snapshot's last index and term, "
    "discard the entire log."
)
INSTALL = "Figure 13, rules 7 and 8: if the log lacks the snapshot's last entry, install it."
ACKNOWLEDGE_SNAPSHOT = (
    "Figure 13, rule 6, and the docstring of `AppendEntriesReply`: a snapshot shows a match only "
    "up to its own index. Later entries may be left over from another leader."
)
SAVE_SNAPSHOT = (
    "Figure 2, State, and the docstring of `compact`: a snapshot starts a new file, so save it, "
    "and then the term, the vote and the remaining entries."
)

SAME_SERIAL = "§8: a retry repeats the client's name and the serial number of the first attempt."
NEW_SERIAL = "§8: each new command carries its client's name and a higher serial number."
DETECT_IN_APPLY = (
    "§8: the state machine records each client's latest serial number, and does not execute it "
    "again. Check that in `apply`, because the log can hold a request twice."
)
EXECUTE_NEW = (
    "§8: execute a client's first request, and each one with a higher serial number, whatever its "
    "key and value. Respond with the key's new value."
)
FIRST_REQUEST = (
    "§8: a client's first request is always new. Check what you compare its serial number with "
    "when the table has no row for the client."
)
PER_CLIENT = "§8: track the latest serial number and its response separately for each client."
STORED_RESPONSE = (
    "§8: store the response with the serial number, and give a duplicate the same one."
)
OLDER_REQUEST = "§8: a serial number below the client's latest has been executed, too."
SKIP_DUPLICATE = "§8: a duplicate changes nothing, not even the stored serial number or response."
ONLY_APPLY = (
    "§2 and §8: the state changes only when a committed entry is applied. Only the leader sees "
    "`receive`, and the request may never be committed."
)
RESPOND_LATER = f"{_LEADERS}: respond only after the entry has been applied to the state machine."
SAVE_TABLE = (
    "§7 and §8: a snapshot holds the whole state, including the serial numbers and the responses. "
    "JSON turns tuples into lists, and the keys of a dict into strings."
)
NO_CLOCK = (
    "§2 and §8: a state machine is deterministic, and a retry may come at any time. Do not let a "
    "clock decide what is a duplicate."
)
KEEP_ROWS = (
    "§8: keep each client's latest serial number and response, however many requests follow. One "
    "row for each client is enough."
)
RESTORE_TABLE = "Figure 13, rule 8: a snapshot replaces the whole state of the state machine."


class PropertyError(Exception):
    """A run violated a property, or the student's code failed."""

    def __init__(self, title: str, detail: str) -> None:
        super().__init__(f"{title}: {detail}")
        self.title = title
        self.detail = detail

    @property
    def is_violation(self) -> bool:
        """Whether the title names a property, rather than an exception or a misuse."""
        return self.title in PROPERTIES

    @property
    def headline(self) -> str:
        """`Log Matching is violated`, or only the title if it does not name a property."""
        return f"{self.title} is violated" if self.is_violation else self.title


class LostRecordError(PropertyError):
    """A member restarted without something on which it had already acted."""

    def __init__(self, detail: str) -> None:
        super().__init__("Durability", detail)
