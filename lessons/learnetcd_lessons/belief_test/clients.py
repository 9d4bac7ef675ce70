"""Test questions about reads, timeouts, locks, watches and indexes.

`start` and `then` are the scene commands before and after the question. An option has a text, the
condition under which it is correct, and, if it is wrong, the ID of a misconception in
`checks.beliefs`. In commands and conditions, `c2` is the run's second client request.
"""

from learnetcd_lessons.belief_test.question import BeliefOption, BeliefRound, Question

ACQUIRE = "v3 txn S1 if version(lock)=0 then put lock"
INCREMENT = "if value(n)=7 then put n=8"
LOCK_CHANGES_HANDS = (
    f"v3 lease S1 grant 2 id:7; settle; {ACQUIRE}=ann lease:7; run 6 s; {ACQUIRE}=bob; settle"
)

QUESTIONS = (
    Question(
        "a_plain_read",
        "M1",
        before=BeliefRound(
            "S2's process was paused for two seconds. Just as it resumes, a client sends it a "
            "serializable read of x. What is the response?",
            start="elect S1; put S1 x=5; settle; run 100 ms; pause S2; put S1 x=7; run 2 s",
            then="resume S2; v3 get S2 x serializable; run 6 s",
            options=(
                BeliefOption("x is 5", "c3 done x=5"),
                BeliefOption("x is 7", "c3 done x=7", "M1"),
                BeliefOption("none: S2 is lagging", "c3 unknown", "M27"),
            ),
            why="a serializable read is served from the member's own store, which may be stale",
        ),
        after=BeliefRound(
            "S1 acknowledges a write of x=8. After 300 ms, another client sends S3 a "
            "serializable read of x. A message from S1 to S3 takes 700 ms. What is "
            "the response?",
            setup="link S1 S3 700 700",
            start="elect S1; put S1 x=6; settle; run 900 ms",
            then="put S1 x=8; run until answered c2; run 300 ms; v3 get S3 x serializable; run 6 s",
            options=(
                BeliefOption("x is 6", "c3 done x=6"),
                BeliefOption("x is 8", "c3 done x=8", "M1"),
                BeliefOption("none until S3 has x=8", "c3 unknown", "M27"),
            ),
            why="a serializable read does not wait for S3 to catch up with the leader",
        ),
    ),
    Question(
        "no_answer_and_once_more",
        "M8",
        before=BeliefRound(
            "n was 7. A client asked S3 to compare-and-swap it from 7 to 8, but S3 lost power "
            "before responding. Now the client retries at S1. What is the response?",
            start=f"elect S1; put S1 n=7; settle; v3 txn S3 {INCREMENT}; run 12 ms; crash S3; "
            "run 1 s",
            then=f"v3 txn S1 {INCREMENT}; run 1 s",
            options=(
                BeliefOption("success", "c3 done then:", "M8"),
                BeliefOption("compare failed", "c3 done else:"),
                BeliefOption("none again", "c3 pending", "M19"),
            ),
            why="S3 had already forwarded the first attempt, which committed",
        ),
        after=BeliefRound(
            "n was 7. A client sent n=8 to S1, which lost power before responding. Now S1 "
            "restarts. What is n in S1's store two seconds later?",
            start="elect S1; put S1 n=7; settle; run 100 ms; cut 1|23; put S1 n=8; run 20 ms; "
            "crash S1; heal; elect S2; put S2 m=1; settle",
            then="restart S1; run 2 s",
            options=(
                BeliefOption("8", "S1 applied n=8", "M8"),
                BeliefOption("7", "S1 applied n=7"),
                BeliefOption(
                    "n does not exist", "not S1 applied n=7 and not S1 applied n=8", "M18"
                ),
            ),
            why="n=8 was only in S1's log, and the new leader's entry overwrites it",
        ),
    ),
    Question(
        "who_holds_the_lock",
        "M13",
        before=BeliefRound(
            "Ann acquires the key `lock` with a two-second lease, and her process "
            "pauses. Later, Bob acquires the lock and writes job=bob. Ann resumes and writes "
            "job=ann. What is job now?",
            start="elect S1",
            picture="store",
            then=f"{LOCK_CHANGES_HANDS}; put S1 job=bob; settle; put S1 job=ann; settle",
            options=(
                BeliefOption("ann", "S1 applied job=ann and S1 applied lock=bob"),
                BeliefOption(
                    "bob: Ann lost the lock",
                    "S1 applied job=bob and S1 applied lock=bob",
                    "M13",
                ),
                BeliefOption("ann: Bob never got the lock", "S1 applied lock=ann", "M13"),
            ),
            why="a lock is only a key, and etcd does not check it for other writes unless they "
            "ask it to",
        ),
        after=BeliefRound(
            "Ann acquires the key `lock` with a two-second lease, and her process "
            "pauses. Later, Bob acquires the lock. Ann resumes and deletes `lock` as usual. "
            "Now Cid tries to acquire it. Who holds it?",
            start="elect S1",
            picture="store",
            then=f"{LOCK_CHANGES_HANDS}; delete S1 lock; settle; {ACQUIRE}=cid; settle",
            options=(
                BeliefOption("Bob", "S1 applied lock=bob", "M13"),
                BeliefOption("Cid", "S1 applied lock=cid"),
                BeliefOption(
                    "nobody", "not S1 applied lock=bob and not S1 applied lock=cid", "M13"
                ),
            ),
            why="Ann's unconditional delete removed Bob's lock",
        ),
    ),
    Question(
        "between_two_watches",
        "M15",
        before=BeliefRound(
            "A client watches x and is notified of x=1. It loses its connection, and "
            "x becomes 2. Then the client starts the same watch again. What does it receive "
            "within ten seconds?",
            start="elect S1; put S1 x=0; settle",
            then="watch S1 x; put S1 x=1; settle; cancel c2; put S1 x=2; settle; watch S1 x; "
            "run 10 s",
            options=(
                BeliefOption("nothing", "c5 watching and not c5 watching put"),
                BeliefOption("x=2", "c5 watching put x=2", "M15"),
                BeliefOption("an error", "not c5 watching", "M15"),
            ),
            why="a watch without a start revision reports only future changes",
        ),
        after=BeliefRound(
            "A client reads x=4. Then x becomes 5, and then 6. Now the client "
            "watches x without a start revision, and x becomes 7. Which event does it receive "
            "first?",
            start="elect S1; put S1 x=4; settle; v3 get S1 x; settle; put S1 x=5; "
            "put S1 x=6; settle",
            picture="store",
            then="watch S1 x; run 1 s; put S1 x=7; settle",
            options=(
                BeliefOption("x=5", "c5 watching put x=5", "M15"),
                BeliefOption("x=6", "c5 watching put x=6", "M15"),
                BeliefOption("x=7", "c5 watching put x=7"),
            ),
            why="a watch without a start revision reports only future changes",
        ),
    ),
    Question(
        "five_events",
        "M15",
        before=BeliefRound(
            "A client set x at revision 2, and then set y three times. The history before "
            "revision 5 has been compacted. Now the client reads x. What is the response?",
            start="elect S1; put S1 x=1; put S1 y=1; put S1 y=2; put S1 y=3; settle; "
            "v3 compact S1 5; settle",
            then="get S1 x; run 6 s",
            options=(
                BeliefOption("x is 1", "c6 done x=1"),
                BeliefOption("x does not exist", "c6 done and not c6 done x=1", "M15"),
                BeliefOption("error: revision compacted", "c6 rejected", "M15"),
            ),
            why="compaction discards old versions, but never the current value of a key",
        ),
        after=BeliefRound(
            "The key a was written once, at revision 2. The history before revision 4 has been "
            "compacted. A client watches a from revision 2, and then reads a. What does it "
            "receive?",
            start="elect S1; put S1 a=1; put S1 b=1; put S1 b=2; settle; v3 compact S1 4; settle",
            then="watch S1 a revision:2; settle; get S1 a; run 6 s",
            options=(
                BeliefOption("the event, and then a is 1", "c5 watching put a=1", "M15"),
                BeliefOption("an error, and then a is 1", "not c5 watching and c6 done a=1"),
                BeliefOption(
                    "an error, and then another one", "not c5 watching and c6 rejected", "M15"
                ),
            ),
            why="the old event is gone from the history, but the key is still in the store",
        ),
    ),
    Question(
        "three_numbers",
        "M17",
        before=BeliefRound(
            "The store began at revision 1, and the key z never existed. Now a client creates "
            "the key c. What is the revision afterward?",
            setup="members S1",
            start="elect S1; put S1 a=1; settle; delete S1 z; settle; put S1 b=1; settle; crash "
            "S1; restart S1; elect S1; delete S1 z; settle; delete S1 z; settle",
            then="put S1 c=1; settle",
            options=(
                BeliefOption("2", "S1 revision 2 and not S1 revision 3", "M17"),
                BeliefOption("4", "S1 revision 4 and not S1 revision 5"),
                BeliefOption("6", "S1 revision 6 and not S1 revision 7", "M17"),
            ),
            why="the revision counts changes to the store, not log entries or terms",
        ),
        after=BeliefRound(
            "The store began at revision 1, and the key z never existed. A client reads b from "
            "S3. What is the revision in the header of the response?",
            start="elect S1; put S1 a=1; delete S1 z; put S1 a=2; settle; elect S2; delete S2 z; "
            "put S2 b=1; put S2 b=2; settle; elect S3; settle; run 300 ms",
            then="get S3 b; settle",
            options=(
                BeliefOption("3", "S3 revision 3 and not S3 revision 4", "M17"),
                BeliefOption("5", "S3 revision 5 and not S3 revision 6"),
                BeliefOption("6", "S3 revision 6 and not S3 revision 7", "M17"),
            ),
            why="the revision counts changes to the store, not log entries or terms",
        ),
    ),
    Question(
        "a_member_that_is_back",
        "M1",
        before=BeliefRound(
            "S3 was down while x was changed. According to its disk, two entries are "
            "committed. Just as it restarts, a client sends it a serializable read of x. "
            "What is the response?",
            setup="knob remember_commit_index on",
            start="elect S1; put S1 x=3; settle; put S1 y=1; settle; run 300 ms; crash S3; put "
            "S1 x=4; settle",
            then="restart S3; get S3 x; run 6 s",
            options=(
                BeliefOption("x is 3", "c4 done x=3"),
                BeliefOption("x is 4", "c4 done x=4", "M1"),
                BeliefOption("x does not exist", "c4 done and not request get x done x=*", "M18"),
            ),
            why="S3 rebuilds its store from its own log, and a serializable read does not "
            "consult the leader",
        ),
        after=BeliefRound(
            "S4 is a new member with an empty disk. Just as it starts, a client sends it a "
            "serializable read of x. What is the response?",
            start="elect S1; put S1 x=3; settle; change S1 +S4; settle",
            then="start S4; get S4 x; run 6 s",
            options=(
                BeliefOption("x is 3", "c3 done x=3", "M1"),
                BeliefOption("x does not exist", "c3 done and not c3 done x=3"),
                BeliefOption("none: S4 asks S1 first", "c3 unknown", "M27"),
            ),
            why="a serializable read is served from S4's store, which is still empty",
        ),
    ),
    Question(
        "long_after_the_timeout",
        "M8",
        before=BeliefRound(
            "A client sends x=1 to S3. The message from S3 to S1 is delayed, and the request "
            "times out. The client then sends x=2 to S1, which succeeds. What is x once all "
            "messages have arrived?",
            start="elect S1; put S1 x=0; settle; run 100 ms",
            then="put S3 x=1; hold S3>S1 proposal; run 6 s; put S1 x=2; settle; release S3>S1 "
            "proposal; run 500 ms",
            options=(
                BeliefOption("1", "S1 applied x=1"),
                BeliefOption("2", "S1 applied x=2", "M8"),
                BeliefOption("0", "S1 applied x=0", "M8"),
            ),
            why="a request that timed out can still commit later",
        ),
        after=BeliefRound(
            "A client sends x=1 to S2. The message from S2 to S1 is delayed, and the request "
            "times out. Another client then deletes x successfully. What is x once all "
            "messages have arrived?",
            start="elect S1; put S1 x=0; settle; run 100 ms",
            then="put S2 x=1; hold S2>S1 proposal; run 6 s; delete S1 x; settle; release S2>S1 "
            "proposal; run 500 ms",
            options=(
                BeliefOption("0", "S1 applied x=0", "M8"),
                BeliefOption("1", "S1 applied x=1"),
                BeliefOption("x does not exist", "not S1 applied x=0 and not S1 applied x=1", "M8"),
            ),
            why="a request that timed out can still commit later",
        ),
    ),
)
