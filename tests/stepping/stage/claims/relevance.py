"""What each reason is about. A reason that no row recognizes fails the check."""

import re
from typing import NamedTuple


class Concern(NamedTuple):
    reason: str
    """Words that identify a reason."""
    caption: str
    """A computed caption with that reason has some of these words."""
    causes: str = ""
    """Its beat has a trace event or a decision of one of these classes, if any are listed."""


SENDS = r"sends?\b|asks?\b|receives"
READS = rf"{SENDS}|get|read|no key|responds|returns|serves|waits|list|There is no|transaction|txn"
SUCCEEDS = "OK|writes?|acknowledges|respon|succeeds|delete"
FAILS = "reject|cannot renew|no such lease|gets?|need|responds to"
ANSWERED = "RequestAnswered LocalReadAnswered"

CONCERNS = [
    # Single steps
    Concern("never acts on one from", "from term", "OldTermIgnored"),
    Concern("would start next", "pre-vote.* for term", "OldTermIgnored"),
    Concern("set of its voters", "already has", "VoteCounted"),
    Concern("logical clock", "term", "TermRaised"),
    Concern("takes time to arrive", "no longer", "Deliver"),
    Concern("nobody waits for the remaining", "already", "Deliver"),
    Concern("even if its sender stops", "in flight", "Deliver"),
    Concern("not a veto", "rejection", "VoteCounted"),
    Concern("replies to every AppendEntries", "nothing new", "Deliver"),
    Concern("has a heartbeat timer", "heartbeat", "HeartbeatsSent"),
    Concern("says nothing about the log", "heartbeat reply", "Deliver"),
    Concern("a round of heartbeats", "read", "Deliver"),
    Concern("A read index is", "read|delays request"),
    Concern("keeps a forwarded write", "holds it", "Deliver"),
    Concern("no second leader", "same term", "Deliver"),
    Concern("enters the log only", "propos", "ProposalDropped ProposalForwarded ProposalHeld"),
    Concern("takes the same path", "append|commit|acknowledge"),
    Concern("Members act only when", "clock|deadline|gives up|quorum"),
    Concern("from outside Raft", "request|client|snapshot|connection|now|type|database|node"),
    Concern("which this run leaves out", "A no-op or a new write"),
    # Elections
    Concern("there are no heartbeats", "Time passes"),
    Concern("sends heartbeats much more often", "Heartbeat", "HeartbeatHeard"),
    Concern("receives no heartbeat", "times? out", "FireTimer"),
    Concern("timer expire early", "times? out|tries again", "Campaign"),
    Concern("describes the candidate's log", "vote requests"),
    Concern("leads only once its term", "own vote", "VoteCounted"),
    Concern("cannot be a candidate", "does not start", "ElectionNotStarted"),
    Concern("Only followers and candidates wait", "no election timer", "Campaign"),
    Concern("Timeouts are normally random", "election timers? .*(set|changed)", "SetTimer"),
    Concern("neither wins nor hears", "times? out|tries again", "ElectionStarted"),
    Concern("With PreVote", "pre-?vote|would vote|starts? term"),
    Concern("To transfer leadership", "transfer|TimeoutNow|starts? term"),
    Concern(
        "votes at most once|would grant this vote|stopped S.'s vote", "votes? for", "VoteGranted"
    ),
    Concern("splits the vote", "is split", "VoteRefused VoteCounted"),
    Concern("one vote per term", "already voted", "VoteRefused"),
    Concern("election is over", "a leader", "VoteRefused"),
    Concern(
        "A voter rejects a log that is behind", "is behind|gives? up", "VoteRefused ElectionLost"
    ),
    Concern("never waits for the rest", "already decided", "VoteGranted"),
    Concern("ignore vote requests", "ignore", "CandidateIgnored"),
    Concern("needs votes from a majority", "majority", "VoteCounted"),
    Concern("too few voters are left", "gives? up", "ElectionLost"),
    Concern("later term only from a message", "wins term", "BecameLeader"),
    Concern("learns who leads", "as leader", "LeaderLearned"),
    Concern("A higher term means", "learns of term", "LeaderSteppedDown"),
    Concern("steps down unless", "not heard from a majority", "LeaderSteppedDown"),
    # The log
    Concern("decides the order", "appends|saves it|in its log"),
    Concern("only after syncing", "acknowledge", "EntriesAccepted"),
    Concern("its own copy counts only after", "its own copy", "MatchAdvanced"),
    Concern("An entry in memory", "receive", "EntriesAccepted"),
    Concern("committed only when", "cannot commit|no majority yet|awaits ack|no leader has"),
    Concern(
        "committed once the leader knows|stopped S.'s commit", "majority has|makes a majority|again"
    ),
    Concern("is not on S.'s disk", "not on disk|really saved", "EntryCommitted"),
    Concern("only indirectly", "earlier term", "CommitHeldBack"),
    Concern("also commits all entries", "also commits", "EntryCommitted"),
    Concern("another leader has committed", "does not know"),
    Concern("carry the commit index", "is committed"),
    Concern("committed a conflicting entry", "never commit|conflicts"),
    Concern("even if it lacks a committed", "is lost|lacks it"),
    Concern("Where two logs conflict", "discards|overwrites|replaces"),
    Concern("stopped S.'s truncation", "truncates", "EntriesRemoved"),
    Concern(
        "names the entry that precedes", "match|lack|retries", "AppendRefused NextIndexMovedBack"
    ),
    Concern("that its leader lacks", "falls back", "SnapshotSent"),
    Concern("A snapshot contains", "snapshot"),
    Concern("applies an entry only once", "applies|store now has"),
    Concern("repeats old changes", "replaying", "EntryApplied"),
    # Faults
    Concern("disk has lied", "nothing is really saved|disk|WAL|commits"),
    Concern("loses its memory|system's cache", "crashes|shuts down", "Crash"),
    Concern("Elections and commits need", "No majority|no side|Without a majority"),
    Concern(
        "between two sectors|cannot write its WAL",
        "fail|torn|power",
        "Crash MemberStopped FailDisk Restart",
    ),
    Concern("its next write|now reports fsyncs|WAL is corrupt", "disk|power|WAL", "FailDisk"),
    Concern("writes reach its disk|had no such fault", "disk works", "FailDisk"),
    Concern("only as fast as", "fsync", "SlowDisk"),
    Concern("data directory holds", "data directory|machine is lost", "LoseData"),
    Concern("A backup is", "saved|restored", "SaveBackup RestoreBackup"),
    Concern("Forcing a new cluster", "removes all other", "ForceNewCluster"),
    Concern("measures time by", "clock", "Skew"),
    Concern("Holding up a member", "held up", "HoldGate OpenGate"),
    Concern("may lose any message", "los[et]", "LoseNext"),
    Concern("durable only after fsync", "sync|to its WAL"),
    Concern("role is not stored|has only its disk", "starts", "MemberStarted"),
    Concern("An empty disk", "empty disk", "StartMember"),
    Concern("A paused process", "paused|resumes", "Pause Resume"),
    Concern("A paused client", "paused|resumes", "PauseClient ResumeClient"),
    Concern("A crashed client", "crashes", "CrashClient"),
    Concern("from a slow member", "cut off|no longer reach|works again", "CutClient HealClient"),
    Concern("across a broken link", "partition|link|no longer reach", "Cut"),
    Concern("link works again|still down when it is due", r"heals?\b", "Heal Cut"),
    Concern("lost message|message is lost", "lost|cannot reach|Nobody resends", "Drop Deliver"),
    Concern("delay, reorder or duplicate", "delayed|duplicates", "Hold Release Duplicate"),
    Concern("keeps starting elections", "cannot win a majority", "ElectionStarted"),
    Concern("replies never arrive", "replies are lost|prevent an election"),
    Concern("or an expiry changes a key", "no key changes"),
    Concern("a leader stays until", "nothing more"),
    Concern("a leader keeps its role", "still acts as leader"),
    Concern("Without the rule", "safety rule", "SetRule"),
    # Membership
    Concern("A membership change is", "membership|promote|add|remove|change|joint|[+-]S|OK"),
    Concern("A removed member", "removed", "Crash Submit"),
    Concern("its own removal", "no longer a voter", "LeaderSteppedDown"),
    Concern("must not overlap", "no-op instead", "ChangeRefused"),
    Concern("During joint consensus", "the old and the new"),
    Concern("A learner receives", "acknowledge", "EntriesAccepted MatchAdvanced"),
    # Leases
    Concern("never granted", f"{FAILS}|no lease", ANSWERED),
    Concern("has a TTL of|The grant succeeded", "lease|OK", ANSWERED),
    Concern("how much time a lease has left", "lease|TTL|responds|renewal"),
    Concern("counts from the full TTL", "restarts (every )?lease", "LeaseClockStarted"),
    Concern("countdowns again", "restarts every lease", "BecameLeader"),
    Concern("The put attaches|it detaches", SUCCEEDS, ANSWERED),
    Concern("the store deletes its keys", "ends|revoke", "LeaseEnded"),
    Concern("No renewal", "expired|ends|revokes?", "LeaseTimeUp LeaseEnded"),
    Concern("has revoked lease", "revo|ends|OK", "LeaseEnded"),
    Concern("unless a client renews it", "Time passes"),
    Concern("when a TTL ends", "expire", "KeysExpired"),
    # Requests
    Concern("followers forward writes", f"{SENDS}|waits? for"),
    Concern("wait in a queue for the applier", "queues|has not applied"),
    Concern("takes all queued entries", "one batch", "ApplyCommitted"),
    Concern("waits in its own handler", r"responds to \d+ requests"),
    Concern("cannot accept the write", "drop", "ProposalDropped"),
    Concern("responds to a write only after", f"{SUCCEEDS}|creates the directory", ANSWERED),
    Concern("tombstone|No key matches", "delete|OK", ANSWERED),
    Concern("A plain put overwrites", "update is lost", ANSWERED),
    Concern("runs one branch", f"transaction|txn|resourceVersion|409|{SUCCEEDS}", ANSWERED),
    Concern("Compaction removes the versions", "compact|history|OK"),
    Concern("request fails because|has no key|a condition|only create|latest events", FAILS),
    Concern("connection was refused", "is down", "Submit"),
    Concern("missing response|safe to send again", "times out|no response|Timeout"),
    Concern("its client finds out", "no response arrives", "EntryApplied"),
    Concern("stopped waiting", "after all"),
    Concern("may have been replaced|stopped S.'s read", "read .*proceed", "ReadIndexGiven"),
    Concern("Raft confirms every copy", "confirms an earlier read", "ReadIndexGiven"),
    Concern("linearizable read|local .* read|quorum read|lease reads|old versions", READS),
    Concern("A watch adds|notifies its watchers", "watch|notified|events"),
    Concern("watch existed only|Disconnecting", "disconnect|stops? watching"),
    Concern("database file", "file"),
    Concern("holds the store's locks", "backend commit"),
    Concern("in a queue for the applier", "applier"),
    Concern("A backend commit saves the store", "commits its backend", "CommitBackend"),
    Concern("starts from its database", "restarts|loads its store|skips"),
    Concern("apiserver", "apiserver|asks? to|409"),
    # A disabled rule is mentioned only where it applies.
    Concern('"(one-vote|up-to-date|vote-memory)" is off', "vote"),
    Concern('"sync-before-(reply|counting)" is off', "receive|acknowledge|commit|sync|WAL"),
    Concern('"(read-quorum|own-entry-before-read)" is off', READS),
    Concern('"leaders-clock" is off', "expire"),
    Concern('"torn-tail" is off', "torn|fails|power"),
    Concern('"(save-index|index-with-data)" is off', "backend|restarts|loads its store|skips"),
]


def concern_of(reason):
    """The first row that recognizes a reason, or None."""
    return next((row for row in CONCERNS if re.search(row.reason, reason)), None)
