"""Test questions about disks, cluster sizes, membership and snapshots.

`start` and `then` are the scene commands before and after the question. An option has a text, the
condition under which it is correct, and, if it is wrong, the ID of a misconception in
`checks.beliefs`. In commands and conditions, `c2` is the run's second client request.
"""

from learnetcd_lessons.belief_test.question import BeliefOption, BeliefRound, Question

FIVE = "members S1 S2 S3 S4 S5"

QUESTIONS = (
    Question(
        "a_disk_that_lied",
        "M5",
        before=BeliefRound(
            "S2's disk reported that x=2 was synced, but it was not. S2 loses power and "
            "restarts. Then S1 crashes, and the partition heals. What is x in S2's store in "
            "the end?",
            start="elect S1; put S1 x=1; settle; run 100 ms; cut 12|3; disk S2 lying; put S1 "
            "x=2; settle",
            then="crash S2; disk S2 sound; restart S2; crash S1; heal; elect S2; put S2 y=1; run "
            "1 s",
            options=(
                BeliefOption("1", "S2 applied x=1 and S2 applied y=1"),
                BeliefOption("2", "S2 applied x=2", "M5"),
                BeliefOption(
                    "x does not exist", "not S2 applied x=1 and not S2 applied x=2", "M18"
                ),
            ),
            why="the commit of x=2 relied on S2's copy, and no surviving member has the entry",
        ),
        after=BeliefRound(
            "S3's disk lost its last entry, x=8, in a crash. S3 restarts, and the partition "
            "heals. Then S1 and S2 crash. What is x in S3's store in the end?",
            setup=FIVE,
            start="elect S1; put S1 x=7; settle; run 100 ms; cut 123|45; disk S3 lying; put S1 "
            "x=8; settle; crash S3; disk S3 sound",
            then="restart S3; heal; crash S1; crash S2; elect S3; put S3 y=1; run 1 s",
            options=(
                BeliefOption("7", "S3 applied x=7 and S3 applied y=1"),
                BeliefOption("8", "S3 applied x=8", "M5"),
                BeliefOption(
                    "x does not exist", "not S3 applied x=7 and not S3 applied x=8", "M18"
                ),
            ),
            why="the commit of x=8 relied on S3's copy, and no surviving member has the entry",
        ),
    ),
    Question(
        "one_more_for_safety",
        "M9",
        before=BeliefRound(
            "S6 was added for more fault tolerance. Now S6, S5, S4 and S3 crash one by one, "
            "and a client writes after each crash. After which crash does a write first time "
            "out?",
            setup="members S1 S2 S3 S4 S5 S6",
            start="elect S1; put S1 x=1; settle",
            then="crash S6; put S1 x=2; run 6 s; crash S5; put S1 x=3; run 6 s; crash S4; put S1 "
            "x=4; run 6 s; crash S3; put S1 x=5; run 6 s",
            options=(
                BeliefOption("the first", "not c2 done", "M19"),
                BeliefOption("the third", "c3 done and not c4 done"),
                BeliefOption("the fourth", "c4 done and not c5 done", "M9"),
            ),
            why="six members need a quorum of four, so they tolerate two failures, just as five do",
        ),
        after=BeliefRound(
            "S4 was added for more fault tolerance. Now S2, S3 and S4 crash one by one, and a "
            "client writes after each crash. After which crash does a write first time out?",
            setup="members S1 S2 S3 S4",
            start="elect S1; put S1 x=1; settle",
            then="crash S2; put S1 x=2; run 6 s; crash S3; put S1 x=3; run 6 s; crash S4; put S1 "
            "x=4; run 6 s",
            options=(
                BeliefOption("the first", "not c2 done", "M19"),
                BeliefOption("the second", "c2 done and not c3 done"),
                BeliefOption("the third", "c3 done and not c4 done", "M9"),
            ),
            why="four members need a quorum of three, so they tolerate one failure, just as three "
            "do",
        ),
    ),
    Question(
        "one_more_for_speed",
        "M9",
        before=BeliefRound(
            "With S1, S2 and S3 in one city, a write took 23 ms. Four members have been added "
            "in other cities, and a message from S1 takes 90 ms to reach them. How long does "
            "a write take now?",
            setup="members S1 S2 S3 S4 S5 S6 S7; link S1 S4 90 90; link S1 S5 90 90; link S1 S6 "
            "90 90; link S1 S7 90 90",
            start="elect S1; put S1 x=1; run until time 5 s",
            then="put S1 x=2; run until answered c2",
            options=(
                BeliefOption("10 ms", "not time 5015 ms", "M9"),
                BeliefOption("23 ms", "time 5015 ms and not time 5030 ms", "M9"),
                BeliefOption("103 ms", "time 5095 ms and not time 5110 ms"),
            ),
            why="a quorum of four must include one distant member",
        ),
        after=BeliefRound(
            "With S1, S2 and S3 in one city, a write took 23 ms. Two members have been added "
            "in other cities, and a message from S1 takes 90 ms to reach them. How long does "
            "a write take now?",
            setup=f"{FIVE}; link S1 S4 90 90; link S1 S5 90 90",
            start="elect S1; put S1 x=1; run until time 5 s",
            then="put S1 x=2; run until answered c2",
            options=(
                BeliefOption("14 ms", "not time 5015 ms", "M9"),
                BeliefOption("23 ms", "time 5015 ms and not time 5030 ms"),
                BeliefOption("103 ms", "time 5095 ms", "M19"),
            ),
            why="the three nearby members still form a quorum",
        ),
    ),
    Question(
        "two_requests_at_once",
        "M14",
        before=BeliefRound(
            "An operator sends the requests to add S4 and S5 at the same time. Both new "
            "machines are ready. Which requests have succeeded after three seconds?",
            start="elect S1; put S1 x=1; settle",
            then="start S4; start S5; change S1 +S4; change S1 +S5; run 3 s",
            options=(
                BeliefOption("both of them", "c2 done and c3 done", "M14"),
                BeliefOption("only one", "c2 done and not c3 done"),
                BeliefOption("neither", "not c2 done and not c3 done", "M19"),
            ),
            why="the leader allows only one membership change at a time",
        ),
        after=BeliefRound(
            "An operator sends the requests to remove S4 and S5 at the same time. A second "
            "later, a client writes x=2. Which members besides S1 apply it?",
            setup=FIVE,
            start="elect S1; put S1 x=1; settle",
            then="change S1 -S4; change S1 -S5; run 1 s; put S1 x=2; run 500 ms",
            options=(
                BeliefOption(
                    "S2 and S3",
                    "S3 applied x=2 and not S4 applied x=2 and not S5 applied x=2",
                    "M14",
                ),
                BeliefOption(
                    "S2, S3 and S5", "S3 applied x=2 and not S4 applied x=2 and S5 applied x=2"
                ),
                BeliefOption("all four", "S4 applied x=2 and S5 applied x=2", "M19"),
            ),
            why="the leader allows only one membership change at a time, so S5 remains a member",
        ),
    ),
    Question(
        "two_interfaces",
        "M16",
        before=BeliefRound(
            "A v2 client wrote x=1, and then a v3 client wrote x=2. Now the v2 client reads "
            "x. What is the response?",
            setup="api v2",
            start="elect S1; put S1 x=1; settle; v3 put S1 x=2; settle",
            then="get S1 x; run 1 s",
            options=(
                BeliefOption("x is 1", "c3 done x=1"),
                BeliefOption("x is 2", "c3 done x=2", "M16"),
                BeliefOption("key not found", "c3 refused 100", "M16"),
            ),
            why="the v2 and v3 APIs have separate stores",
        ),
        after=BeliefRound(
            "A v2 client wrote x=1, and a v3 client wrote x=2. Now the v2 client deletes x. "
            "What does the v3 client read afterward?",
            setup="api v2",
            start="elect S1; put S1 x=1; settle; v3 put S1 x=2; settle",
            then="delete S1 x; settle",
            options=(
                BeliefOption("x is 1", "S1 applied v3 x=1", "M16"),
                BeliefOption("x is 2", "S1 applied v3 x=2"),
                BeliefOption(
                    "x does not exist", "not S1 applied v3 x=1 and not S1 applied v3 x=2", "M16"
                ),
            ),
            why="the v2 and v3 APIs have separate stores",
        ),
    ),
    Question(
        "after_the_snapshot",
        "M16",
        before=BeliefRound(
            "Each member has a snapshot with x=1 on its disk. A client has since deleted x. "
            "Now all members lose power and restart. What is x in the end?",
            setup="knob snapshot_entries 3; knob keep_entries 1",
            start="elect S1; put S1 x=1; put S1 a=1; put S1 b=1; put S1 c=1; settle; delete S1 "
            "x; settle; run 200 ms",
            then="crash S1; crash S2; crash S3; restart S1; restart S2; restart S3; elect S1; "
            "put S1 d=1; run 1 s",
            options=(
                BeliefOption("1 on every member", "S1 applied x=1 and S2 applied x=1", "M16"),
                BeliefOption(
                    "1 on the old leader only", "S1 applied x=1 and not S2 applied x=1", "M16"
                ),
                BeliefOption("x does not exist", "not S1 applied x=1 and not S2 applied x=1"),
            ),
            why="a member replays the log after its snapshot, including the delete",
        ),
        after=BeliefRound(
            "Each member has a snapshot with x=good on its disk. A script has since written "
            "x=bad. The operator restarts S3. What is x in S3's store two seconds later?",
            setup="knob snapshot_entries 3; knob keep_entries 1",
            start="elect S1; put S1 x=good; put S1 a=1; put S1 b=1; put S1 c=1; settle; put S1 "
            "x=bad; settle; run 200 ms",
            then="crash S3; restart S3; run 2 s",
            options=(
                BeliefOption("good", "S3 applied x=good", "M16"),
                BeliefOption("bad", "S3 applied x=bad"),
                BeliefOption(
                    "x does not exist", "not S3 applied x=good and not S3 applied x=bad", "M18"
                ),
            ),
            why="a member replays the log after its snapshot, so a snapshot is not a backup",
        ),
    ),
    Question(
        "in_this_moment",
        "M18",
        before=BeliefRound(
            "All three members lose power now. They restart, S1 is elected, and a client "
            "writes z=3. Which keys exist in the end?",
            setup="disk 40 40",
            start="elect S1; put S1 x=1; settle; run 300 ms; put S3 y=2; run 35 ms",
            then="crash S1; crash S2; crash S3; restart S1; restart S2; restart S3; elect S1; "
            "put S1 z=3; run 1 s",
            options=(
                BeliefOption("x and z", "S1 applied x=1 and not S1 applied y=2 and S1 applied z=3"),
                BeliefOption("x, y and z", "S1 applied x=1 and S1 applied y=2", "M18"),
                BeliefOption("only z", "not S1 applied x=1 and S1 applied z=3", "M18"),
            ),
            why="x was synced to disk before the crash, but y was only in memory",
        ),
        after=BeliefRound(
            "S2 and S3 lose power now, and S1 is destroyed. S2 and S3 restart, S2 is elected, "
            "and a client writes d=4. Which keys exist in the end?",
            setup="disk 30 30",
            start="elect S1; put S1 a=1; settle; put S1 b=2; settle; run 300 ms; put S2 c=3; run "
            "25 ms",
            then="crash S1; crash S2; crash S3; restart S2; restart S3; elect S2; put S2 d=4; "
            "run 1 s",
            options=(
                BeliefOption("a, b, c and d", "S2 applied a=1 and S2 applied c=3", "M18"),
                BeliefOption(
                    "a, b and d", "S2 applied a=1 and S2 applied b=2 and not S2 applied c=3"
                ),
                BeliefOption("only d", "not S2 applied a=1 and S2 applied d=4", "M18"),
            ),
            why="a and b were synced to disk before the crash, but c was only in memory",
        ),
    ),
    Question(
        "copies_that_do_not_vote",
        "M2",
        before=BeliefRound(
            "S4 and S5 are learners, which receive entries but do not vote. S2 and S3 crash, "
            "and a client sends x=2 to S1. After a second, how many disks have x=2, and is "
            "the write acknowledged?",
            setup="learners S4 S5",
            start="elect S1; put S1 x=1; settle",
            then="crash S2; crash S3; put S1 x=2; run 1 s",
            options=(
                BeliefOption("three, and yes", "c2 done and S5 stored 2", "M2"),
                BeliefOption("three, and no", "not c2 done and S5 stored 2"),
                BeliefOption("one, and no", "not c2 done and not S5 stored 2", "M19"),
            ),
            why="learners do not count toward the quorum",
        ),
        after=BeliefRound(
            "S5 is a learner, which receives entries but does not vote. S3 and S4 crash, and "
            "a client sends x=2 to S1. After a second, how many disks have x=2, and is the "
            "write acknowledged?",
            setup="members S1 S2 S3 S4; learners S5",
            start="elect S1; put S1 x=1; settle",
            then="crash S3; crash S4; put S1 x=2; run 1 s",
            options=(
                BeliefOption("three, and yes", "c2 done and S5 stored 2", "M2"),
                BeliefOption("three, and no", "not c2 done and S5 stored 2"),
                BeliefOption("one, and no", "not c2 done and not S5 stored 2", "M19"),
            ),
            why="learners do not count toward the quorum",
        ),
    ),
)
