"""Test questions about log replication and commitment.

`start` and `then` are the scene commands before and after the question. An option has a text, the
condition under which it is correct, and, if it is wrong, the ID of a misconception in
`checks.beliefs`. In commands and conditions, `c2` is the run's second client request.
"""

from learnetcd_lessons.belief_test.question import BeliefOption, BeliefRound, Question

FIVE = "members S1 S2 S3 S4 S5"

QUESTIONS = (
    Question(
        "on_three_of_five",
        "M2",
        before=BeliefRound(
            "S1 has replicated x=1 to three of five disks. Now it crashes, and S4 and S5 "
            "restart. S5 starts an election, and a client sends it z=3. What does S2's store "
            "contain then?",
            setup=FIVE,
            start="elect S1; cut 1|2345; put S1 x=1; run 20 ms; elect S5; cut 1|2|3|4|5; put S5 "
            "y=2; run 20 ms; crash S4; crash S5; heal; run until S1 term 2; elect S1; "
            "settle",
            then="crash S1; restart S4; restart S5; elect S5; put S5 z=3; run 300 ms",
            options=(
                BeliefOption("x=1 and z=3", "S2 applied x=1 and S2 applied z=3", "M2"),
                BeliefOption("y=2 and z=3", "S2 applied y=2 and S2 applied z=3"),
                BeliefOption(
                    "only z=3", "S2 applied z=3 and not S2 applied x=1 and not S2 applied y=2", "M8"
                ),
            ),
            why="x=1 was from an earlier term and was never committed, so S5 can win and "
            "overwrite it",
        ),
        after=BeliefRound(
            "S1 is the leader, and S2 has just acknowledged that it stored x=1. No client "
            "writes. What does S1 do with x=1 in the next 500 ms?",
            start="elect S1; cut 1|23; put S1 x=1; run 20 ms; elect S3; cut 1|2|3; put S3 y=2; "
            "run 20 ms; crash S3; heal; run until S1 term 2; elect S1; settle",
            then="run 500 ms",
            options=(
                BeliefOption("it commits x=1", "S1 committed 1", "M2"),
                BeliefOption(
                    "it leaves x=1 uncommitted", "S1 leads and S1 stored 1 and not S1 committed 1"
                ),
                BeliefOption("it removes x=1", "not S1 stored 1", "M8"),
            ),
            why="a leader commits by counting replicas only for entries of its own term",
        ),
    ),
    Question(
        "a_guess_too_high",
        "M6",
        before=BeliefRound(
            "S2 is elected now. It appends a no-op entry, and assumes that S3's log is as "
            "long as its own. What does S3's log contain after S2's first AppendEntries "
            "arrives?",
            setup="knob empty_entry on",
            start="elect S1; put S1 a=1; settle; crash S3; put S1 b=2; put S1 c=3; settle; crash "
            "S1; restart S3",
            then="time out S2; run until S2 leads; deliver S2>S3 append",
            options=(
                BeliefOption("the same as now", "S3 stored 2 and not S3 stored 3"),
                BeliefOption("a gap, and then the new entry", "S3 stored 5", "M6"),
                BeliefOption(
                    "the new entry right after a=1", "S3 stored 3 and not S3 stored 4", "M6"
                ),
            ),
            why="S3 rejects an AppendEntries whose preceding entry is not in its log",
        ),
        after=BeliefRound(
            "S1 is the leader, and replicates its log to S3. What does S3's log contain one "
            "second later?",
            start="elect S3; put S3 a=1; settle; cut 12|3; put S3 b=2; put S3 c=3; put S3 d=4; "
            "run 20 ms; crash S3; heal; elect S1; put S1 e=5; settle; restart S3",
            then="run 1 s",
            options=(
                BeliefOption("a=1 and e=5", "S3 stored 2 and not S3 stored 3"),
                BeliefOption("a=1, b=2, c=3, d=4 and e=5", "S3 stored 5", "M6"),
                BeliefOption("a=1, e=5, c=3 and d=4", "S3 stored 4 and not S3 stored 5", "M6"),
            ),
            why="a follower deletes a conflicting entry together with all entries after it",
        ),
    ),
    Question(
        "a_late_copy",
        "M12",
        before=BeliefRound(
            "A duplicate of the first AppendEntries, which carried only a=1, was delayed and "
            "reaches S2 now. What does S2's log contain afterward?",
            start="elect S1; crash S3; put S1 a=1; duplicate S1>S2 append; hold S1>S2 append; "
            "settle; put S1 b=2; put S1 c=3; settle",
            then="release S1>S2 append; run 1 ms",
            options=(
                BeliefOption("a=1, b=2 and c=3", "S2 stored 3 and not S2 stored 4"),
                BeliefOption("a=1", "not S2 stored 2", "M12"),
                BeliefOption("a=1, b=2, c=3 and a=1", "S2 stored 4", "M6"),
            ),
            why="a follower truncates its log only when an entry conflicts, and a=1 matches",
        ),
        after=BeliefRound(
            "S1 has crashed, and S4 and S5 have elected S2, which never received c=3. Now the "
            "partition heals, and no client writes. What does S3's log contain after 500 ms?",
            setup=FIVE,
            start="elect S1; put S1 a=1; put S1 b=2; settle; cut 13|245; put S1 c=3; settle; "
            "crash S1; time out S2; run until S2 leads; settle",
            then="heal; run 500 ms",
            options=(
                BeliefOption("a=1, b=2 and c=3", "S3 stored 3"),
                BeliefOption("a=1 and b=2", "S3 stored 2 and not S3 stored 3", "M12"),
                BeliefOption("nothing, until S2 resends it", "not S3 stored 1", "M12"),
            ),
            why="c=3 stays until the leader sends a conflicting entry at its index",
        ),
    ),
    Question(
        "asked_at_a_follower",
        "M20",
        before=BeliefRound(
            "A client sends x=5 to S3, a follower. A message takes 10 ms. Which logs contain "
            "x=5 after 12 ms?",
            start="elect S1; put S1 x=1; settle",
            then="put S3 x=5; run 12 ms",
            options=(
                BeliefOption(
                    "only S1's log", "S1 stored 2 and not S2 stored 2 and not S3 stored 2"
                ),
                BeliefOption("only S3's log", "S3 stored 2 and not S1 stored 2", "M20"),
                BeliefOption("none: S3 rejects it", "not stored 2", "M20"),
            ),
            why="a follower forwards writes to the leader, which appends them first",
        ),
        after=BeliefRound(
            "S1 and S3 cannot reach each other, but S2 can reach both. A client sends x=5 to "
            "S3. Which logs contain x=5 after 200 ms?",
            start="elect S1; put S1 x=1; settle; cut 1>3 3>1",
            then="put S3 x=5; run 200 ms",
            options=(
                BeliefOption("none of them", "not stored 2"),
                BeliefOption(
                    "S2's and S3's", "S2 stored 2 and S3 stored 2 and not S1 stored 2", "M20"
                ),
                BeliefOption("all three, via S2", "all stored 2", "M27"),
            ),
            why="a follower forwards writes only to the leader, and members do not relay messages",
        ),
    ),
    Question(
        "how_long",
        "M21",
        before=BeliefRound(
            "A client sends x=2 to S1. A message takes 10 ms, and an fsync takes 2 ms. When "
            "is the write acknowledged?",
            start="elect S1; put S1 x=1; run until time 5 s",
            then="put S1 x=2; run until answered c2",
            options=(
                BeliefOption("after 2 to 4 ms", "not time 5010 ms", "M24"),
                BeliefOption("after 22 to 24 ms", "time 5015 ms and not time 5030 ms"),
                BeliefOption("after 42 to 48 ms", "time 5040 ms", "M21"),
            ),
            why="a commit takes one round trip to a quorum, including the follower's fsync",
        ),
        after=BeliefRound(
            "S1 acknowledged x=2 to its client, and crashed before any follower learned of "
            "the commit. S2 is elected, and a client sends it y=1. What does S3's store "
            "contain?",
            start="elect S1; put S1 x=1; settle; run 100 ms; put S1 x=2; run until answered c2; "
            "drop all S1>S2; drop all S1>S3; crash S1",
            then="time out S2; run 100 ms; put S2 y=1; run 200 ms",
            options=(
                BeliefOption("x=1 and y=1", "S3 applied x=1 and S3 applied y=1", "M21"),
                BeliefOption("x=2 and y=1", "S3 applied x=2 and S3 applied y=1"),
                BeliefOption("x=1, and no y", "S3 applied x=1 and not S3 applied y=1", "M19"),
            ),
            why="a committed entry is in every later leader's log, whether or not anyone knows "
            "that it is committed",
        ),
    ),
    Question(
        "who_counts",
        "M22",
        before=BeliefRound(
            "From now on, all messages to S1 are lost, but its own messages arrive. A client "
            "sends x=2 to S1, and all five members store it. Which of them consider it "
            "committed after 300 ms?",
            setup=FIVE,
            start="elect S1; put S1 x=1; settle; run 100 ms",
            then="cut 2>1 3>1 4>1 5>1; put S1 x=2; run 300 ms",
            options=(
                BeliefOption("no member", "not committed 2"),
                BeliefOption("only S1", "S1 committed 2 and not S2 committed 2", "M24"),
                BeliefOption("all five", "all committed 2", "M22"),
            ),
            why="only the leader advances the commit index, and it receives no acknowledgments",
        ),
        after=BeliefRound(
            "x=2 has just reached S2 and S3, and S1 has crashed. No timer fires in the next "
            "800 ms. Which of the two consider x=2 committed by then?",
            start="elect S1; put S1 x=1; settle; run 100 ms; put S1 x=2; run 13 ms; crash S1; "
            "timer S2 15; timer S3 16",
            then="run 800 ms",
            options=(
                BeliefOption("neither of them", "not committed 2"),
                BeliefOption(
                    "one of them", "committed 2 and not (S2 committed 2 and S3 committed 2)", "M24"
                ),
                BeliefOption("both of them", "S2 committed 2 and S3 committed 2", "M22"),
            ),
            why="followers learn the commit index only from a leader",
        ),
    ),
)
