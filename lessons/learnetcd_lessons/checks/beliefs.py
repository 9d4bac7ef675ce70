"""Common misconceptions about etcd, and the errors in the article that the chapters discuss.

Each wrong answer in a quiz names the belief that leads to it. A chapter marks a claim from the
article with its ID, such as `[A4]`, next to the run that shows what really happens. The book lists
all of them.

The first eighteen beliefs come from learners' questions and mistakes, from Raft exams, and from the
article itself. The rest are the assumptions underlying wrong answers in our own quizzes.
"""

from __future__ import annotations

BELIEFS = {
    "M1": "Any member gives fresh reads.",
    "M2": "What a majority has stored is committed.",
    "M3": "There is never more than one leader.",
    "M4": "A member that restarts may forget its vote.",
    "M5": "To lose the last entries of a log in a crash is harmless.",
    "M6": "A wrong next-index endangers safety.",
    "M7": "That Raft is correct depends on its timeouts.",
    "M8": "A write that timed out did not happen; or: it did.",
    "M9": "Even or bigger clusters are safer, or faster.",
    "M10": "A split vote is a split brain.",
    "M11": "Every vote request restarts or stops the voter's timer.",
    "M12": "An append always replaces the end of the follower's log.",
    "M13": "A lock in etcd excludes all others.",
    "M14": "Members can change in one jump, or two changes at once.",
    "M15": "A watch never misses an event; or: it loses data after a thousand events.",
    "M16": "A snapshot is a backup, the same one for v2 and v3.",
    "M17": "Index, revision and term are one number.",
    "M18": "A crash loses everything; or: it loses nothing.",
    "M19": "All members must have answered before something is decided.",
    "M20": "The member that is asked writes by itself; or: only the leader may be asked.",
    "M21": "What is committed is agreed on once more, in a round of its own.",
    "M22": "Each member counts for itself what is committed.",
    "M23": "An election without a winner needs an operator.",
    "M24": "What a leader has in its log is decided.",
    "M25": "An answer may leave before the disk has the write.",
    "M26": "Two rooms are enough to survive a fire in either.",
    "M27": "Each request passes all parts of all members.",
    "M28": "What the log has forgotten, a late member can't learn any more.",
    "M29": "A watch that hears nothing means that nothing has changed.",
    "M30": "A command that is in the log has changed a key.",
    "M31": "Numbers without gaps: each in-order key has the number after the last one.",
    "M32": "Each member removes an expired key when its own clock says so.",
    "M33": "A health check has asked each member that it names.",
    "M34": "A cluster that works is set up rightly.",
    "M35": "As long as a majority is alive, the cluster works.",
    "M36": "A member counts only while it runs.",
    "M37": "What was true when I asked is true when I act.",
    "M38": "A queue can see to it that each job is done exactly once.",
}

CLAIMS = {
    "A1": "1.5: all members are strongly consistent, so read from any",
    "A2": "1.5: what a follower has and the leader has not is overwritten",
    "A3": "1.5: what becomes of a write that is sent to a follower",
    "A4": "1.6: the others answer the candidate's request with their votes",
    "A5": "1.6: timers last for random times; 4.1: an election timeout is 1000 ms",
    "A6": "1.4: a follower is a member that lost an election",
    "A7": "1.4: a term lasts from a leader's election to the next one",
    "A8": "1.7: a write succeeds once the leader has sent it to a majority",
    "A9": "2.2: members commit, then synchronise once more",
    "A10": "1.4: an index is one number",
    "A11": "not in the article: what etcd adds to the paper",
    "A12": "1.7, 4.2: the quorum is N/2+1, and odd sizes have the best fault tolerance",
    "A13": "2.2: a write goes through the store first, and from there to Raft",
    "B1": "3.2: etcd as a message broker",
    "B2": "3.3: etcd checks the health of services, and balances load",
    "B3": "3.5: etcd gives the lock to one of the competitors",
    "B4": "3.6: etcd keeps a queue for each competitor",
    "B5": "3.7: etcd elects a leader among your processes",
    "C1": "4.1: a snapshot after 10,000 entries",
    "C2": "4.1: ids of cluster and members are random",
    "C3": "4.2.4: a member may advertise 127.0.0.1 to the others",
    "C4": "4.2.5: three lines of `cluster-health` mean three healthy members",
    "C5": "5: the verbs of etcdctl",
    "C6": "5.1: `setdir` renews the time to live of a directory that exists",
    "C7": "5.4: `get --consistent`",
    "C8": "5.5: `--after-index` watches before that index",
    "C9": "5.5: set first, then watch prints the change",
    "C10": "5.6: a backup is all that it takes",
    "C11": "5.6: a v3 snapshot of what was written by v2",
    "C12": "5.6: a snapshot of three endpoints at once",
    "C13": "5.7: remove the only member, add another under the same id",
    "C14": "6: a thousand events, so frequent updates lose data",
    "C15": "6: there is no graphical tool",
    "C16": "1.3: more than 2,000 reads a second",
    "C17": "1.3, 1.4: an HTTP API, and a proxy",
    "C18": "4.2.4: a configuration file with headings and comments after values",
}
"""Each claim and the section of the article that makes it, by ID."""
