"""Test questions about terms, votes and timers.

`start` and `then` are the scene commands before and after the question. An option has a text, the
condition under which it is correct, and, if it is wrong, the ID of a misconception in
`checks.beliefs`. In commands and conditions, `c2` is the run's second client request.
"""

from learnetcd_lessons.belief_test.question import BeliefOption, BeliefRound, Question

FOUR = "members S1 S2 S3 S4"
FIVE = "members S1 S2 S3 S4 S5"

QUESTIONS = (
    Question(
        "who_says_that_it_leads",
        "M3",
        before=BeliefRound(
            "A network partition isolates S1. Then S3's election timer fires. Which members "
            "consider themselves leader 50 ms later?",
            start="elect S1; put S1 x=1; settle",
            then="cut 1|23; time out S3; run 50 ms",
            options=(
                BeliefOption("S1 and S3", "S1 leads and S3 leads"),
                BeliefOption("only S3", "S3 leads and not S1 leads", "M3"),
                BeliefOption("only S1", "S1 leads and not S3 leads", "M3"),
            ),
            why="an isolated leader cannot learn of the new term, although it can no longer "
            "commit anything",
        ),
        after=BeliefRound(
            "A partition isolates S5, and S2's election timer fires. After 50 ms, S2 is "
            "isolated too, and S4's timer fires. Which members consider themselves leader 50 "
            "ms after that?",
            setup=FIVE,
            start="elect S5; put S5 x=1; settle",
            then="cut 5|1234; time out S2; run 50 ms; cut 5|2|134; time out S4; run 50 ms",
            options=(
                BeliefOption("S2, S4 and S5", "S2 leads and S4 leads and S5 leads"),
                BeliefOption("S2 and S4", "S2 leads and S4 leads and not S5 leads", "M3"),
                BeliefOption("only S4", "S4 leads and not S2 leads and not S5 leads", "M3"),
            ),
            why="Raft allows one leader per term, and neither isolated leader has seen a later "
            "term",
        ),
    ),
    Question(
        "a_vote_before_the_crash",
        "M4",
        before=BeliefRound(
            "S1 and S3 started elections at the same time, and S1's RequestVote to S3 was "
            "delayed. Meanwhile, S3 lost power and restarted. Now the request arrives. Who is "
            "the leader 50 ms later?",
            start="crash S2; time out S1; hold S1>S3 vote request; time out S3; run 50 ms; crash "
            "S3; restart S3",
            then="release S1>S3 vote request; run 50 ms",
            options=(
                BeliefOption("S1", "S1 leads and not S3 leads", "M4"),
                BeliefOption("no member", "not leader"),
                BeliefOption("S1 and S3", "S1 leads and S3 leads", "M10"),
            ),
            why="S3 wrote its vote for itself to disk, so it rejects S1's request",
        ),
        after=BeliefRound(
            "S2 and S5 started elections for the same term. S4 voted for S5, lost power and "
            "restarted. Only now does S2's RequestVote reach it. Who is the leader 50 ms "
            "later?",
            setup=FIVE,
            start="delay S5>S2 900 900; time out S5; drop S5>S3 vote request; time out S2; hold "
            "S2>S4 vote request; run 40 ms; crash S4; restart S4",
            then="release S2>S4 vote request; run 50 ms",
            options=(
                BeliefOption("S2 and S5", "S2 leads and S5 leads", "M4"),
                BeliefOption("S5", "S5 leads and not S2 leads"),
                BeliefOption("S2", "S2 leads and not S5 leads", "M3"),
            ),
            why="S4 wrote its vote to disk, so it cannot vote again in this term",
        ),
    ),
    Question(
        "out_of_time",
        "M7",
        before=BeliefRound(
            "S1's process was paused for longer than any timeout. It resumes now, just as a "
            "client sends it x=9. What has the client received after 100 ms?",
            start="elect S1; put S1 x=1; settle; pause S1; time out S2; run 80 ms",
            then="resume S1; put S1 x=9; run 100 ms",
            options=(
                BeliefOption("a success response", "c2 done", "M7"),
                BeliefOption("nothing yet", "c2 pending"),
                BeliefOption("an error", "not c2 done and not c2 pending", "M3"),
            ),
            why="the other members are in a later term and reject S1's entry, so it never commits",
        ),
        after=BeliefRound(
            "Messages now take three seconds, but the election timeout is only one or two, so "
            "members keep starting elections. What do you find after 30 seconds?",
            start="elect S1; put S1 x=1; settle",
            then="delay S1>S2 3000 3000; delay S1>S3 3000 3000; delay S2>S1 3000 3000; delay "
            "S2>S3 3000 3000; delay S3>S1 3000 3000; delay S3>S2 3000 3000; run 30 s",
            options=(
                BeliefOption("a term with two leaders", "violated election safety", "M7"),
                BeliefOption(
                    "a store without x=1",
                    "not violated election safety and not (S1 applied x=1 and S2 applied "
                    "x=1 and S3 applied x=1)",
                    "M7",
                ),
                BeliefOption(
                    "high terms, and x=1",
                    "term 10 and not violation and S1 applied x=1 and S2 applied x=1 and "
                    "S3 applied x=1",
                ),
            ),
            why="bad timing can cost Raft its availability, but never its safety",
        ),
    ),
    Question(
        "writes_in_a_split_vote",
        "M10",
        before=BeliefRound(
            "All three election timers fire at once. At that moment, Ann sends x=1 to S1 and "
            "Bob sends x=2 to S2. Which stores have a new value after half a second?",
            start="elect S3; put S3 x=0; settle; run 100 ms; crash S3; restart S3",
            then="time out S1; time out S2; time out S3; put S1 x=1; put S2 x=2; run 500 ms",
            options=(
                BeliefOption(
                    "S1 has x=1, and S2 has x=2", "S1 applied x=1 and S2 applied x=2", "M10"
                ),
                BeliefOption("none of them", "S1 applied x=0 and S2 applied x=0"),
                BeliefOption("all three, with x=2", "S1 applied x=2 and S3 applied x=2", "M20"),
            ),
            why="candidates append no writes, and a split vote produces no leader",
        ),
        after=BeliefRound(
            "S1 and S4 start elections at once. S2 votes for S1, and S3 for S4. Then Ann "
            "sends a=1 to S2, and Bob sends b=1 to S3. What do the stores contain after half a "
            "second?",
            setup=f"{FOUR}; link S1 S3 40 40; link S4 S2 40 40",
            start="elect S2; put S2 x=0; settle; run 100 ms; crash S2; restart S2",
            then="time out S1; time out S4; run 70 ms; put S2 a=1; put S3 b=1; run 500 ms",
            options=(
                BeliefOption(
                    "S1 and S2 have a=1, S3 and S4 have b=1",
                    "S1 applied a=1 and S4 applied b=1 and not S1 applied b=1",
                    "M10",
                ),
                BeliefOption(
                    "no store has either key", "not S1 applied a=1 and not S4 applied b=1"
                ),
                BeliefOption(
                    "all four have a=1 and b=1", "S1 applied b=1 and S4 applied a=1", "M20"
                ),
            ),
            why="two votes out of four elect no leader, and only a leader can append a write",
        ),
    ),
    Question(
        "a_late_request",
        "M11",
        before=BeliefRound(
            "In term 1, S2 voted for S1, which won and has since crashed. S3 was a candidate "
            "in the same term, and its RequestVote reaches S2 only now. Who is the leader 400 "
            "ms later?",
            start="time out S1; time out S3; hold S3>S2 vote request; run 60 ms; crash S1; timer "
            "S2 3; timer S3 19",
            then="release S3>S2 vote request; run 400 ms",
            options=(
                BeliefOption("S2", "S2 leads"),
                BeliefOption("S3", "S3 leads", "M4"),
                BeliefOption("no member", "not leader", "M11"),
            ),
            why="rejecting a vote request does not reset S2's timer, so S2 starts the next "
            "election",
        ),
        after=BeliefRound(
            "S1 was the leader of term 1 and has crashed. S5 was also a candidate in term 1. "
            "Its requests to S3 and S4 were lost, and it resends them now. Who is the leader "
            "700 ms later?",
            setup=FIVE,
            start="time out S1; time out S5; duplicate S5>S3 vote request; duplicate S5>S4 vote "
            "request; hold S5>S3 vote request; hold S5>S4 vote request; drop S5>S3 vote "
            "request; drop S5>S4 vote request; run 60 ms; crash S1; timer S2 17; timer S3 "
            "6; timer S4 18; timer S5 19",
            then="release S5>S3 vote request; release S5>S4 vote request; run 700 ms",
            options=(
                BeliefOption("S3", "S3 leads"),
                BeliefOption("S5", "S5 leads", "M4"),
                BeliefOption("no member", "not leader", "M11"),
            ),
            why="S3 has already voted in term 1, and rejecting a request does not reset its timer",
        ),
    ),
    Question(
        "who_has_answered",
        "M19",
        before=BeliefRound(
            "There is no leader yet, and S2's election timer fires. S1 and S3 are nearby, but "
            "a message to S4 or S5 takes 400 ms. What is S2's role after 50 ms?",
            setup=f"{FIVE}; link S2 S4 400 400; link S2 S5 400 400",
            then="time out S2; run 50 ms",
            options=(
                BeliefOption("leader", "S2 leads"),
                BeliefOption("candidate", "S2 is candidate", "M19"),
                BeliefOption("follower", "S2 is follower", "M7"),
            ),
            why="three votes out of five are a quorum, so S2 need not wait for the others",
        ),
        after=BeliefRound(
            "S4 and S5 are paused. A client sends x=2 to S1. What has the client received "
            "after 100 ms?",
            setup=FIVE,
            start="elect S1; put S1 x=1; settle; pause S4; pause S5",
            then="put S1 x=2; run 100 ms",
            options=(
                BeliefOption("a success response", "c2 done"),
                BeliefOption("nothing yet", "c2 pending", "M19"),
                BeliefOption("an error", "not c2 done and not c2 pending", "M19"),
            ),
            why="S1, S2 and S3 form a quorum without the paused members",
        ),
    ),
    Question(
        "nobody_won",
        "M23",
        before=BeliefRound(
            "All three election timers fire at once, and each member votes for itself. Who is "
            "the leader five seconds later?",
            then="time out S1; time out S2; time out S3; run 5 s",
            options=(
                BeliefOption("no member", "not leader", "M23"),
                BeliefOption("one, in a later term", "leader and term 2"),
                BeliefOption("all three, in term 1", "S1 leads and S2 leads and S3 leads", "M10"),
            ),
            why="the candidates time out again, and randomized timeouts let one of them go first",
        ),
        after=BeliefRound(
            "The leader, S5, has crashed. S1 and S2 start elections at once and get two votes "
            "each. What is the cluster doing five seconds later?",
            setup=f"{FIVE}; link S1 S4 40 40; link S2 S3 40 40",
            start="elect S5; put S5 x=1; settle; crash S5",
            then="time out S1; time out S2; run 5 s",
            options=(
                BeliefOption("waiting for S5 or an operator", "not leader", "M23"),
                BeliefOption("running with one leader", "leader and not (S1 leads and S2 leads)"),
                BeliefOption("running as two separate pairs", "S1 leads and S2 leads", "M10"),
            ),
            why="a split vote is followed by another election, with new random timeouts",
        ),
    ),
)
