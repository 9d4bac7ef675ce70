"""The exercises of chapter 16: half-ill clusters, and what v3 gives their clients."""

from __future__ import annotations

from itertools import pairwise

from learnetcd.simulator.decisions import Campaign, SetTimer, Skew
from learnetcd_lessons.checks.clients import ME
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    ClientProgram,
    Hints,
    MakeIt,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Weather,
    Wrong,
)
from learnetcd_lessons.checks.goals import disturbed
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------

HIGHEST_TERM = 20


def terms_rose(run: Run) -> str:
    """All members live and are in a high term, and no timer was touched."""
    if disturbed(run):
        return "All three must be alive, all the time: no crash and no pause."
    by_hand = [*run.decided(Campaign)[1:], *run.decided(SetTimer), *run.decided(Skew)]
    if by_hand:  # the first one made S1 the leader
        return "You have set off a timer yourself, or changed a clock. Only cables may fail here."
    terms = {member: run.world.member(member).raft.term for member in run.world.member_ids}
    lowest = min(terms, key=terms.__getitem__)
    if terms[lowest] <= HIGHEST_TERM:
        return f"S{lowest} is in term {terms[lowest]}. All three must get above {HIGHEST_TERM}."
    return ""


TERMS_RISE = MakeIt(
    name="terms_rise",
    title="Twenty elections, and all are alive",
    task="""
S1 leads in term 1. Bring all three members above term 20. No member may crash or pause, and you may
not touch a timer or a clock. Only cables may fail: `cut` and `heal`.

`cut 1>3` cuts one direction. `run 40 s` lets time pass, and does not count as an act.
""",
    hints=Hints(
        question="What makes a member stand for election, again and again? And which members hear "
        "of its new term?",
        rule="Raft §5.2: a follower that hears no leader for an election timeout stands, in a new "
        "term. §5.1: a member that hears of a higher term takes it over, and a leader steps down.",
        near="S3 must hear no other member, and all others must hear S3.",
    ),
    goal=terms_rose,
)

# --- predict --------------------------------------------------------------------------------------

WHO_LEADS = (
    Option("S1 still leads, and has led all the time", "S1 leads and not S1 term 2"),
    Option("S1 has lost its office, though it may have it again", "S1 term 2"),
)
DEAF = "cut 2>1 3>1; run 10 s"
COMES_BACK = "cut 12|3; run 10 s; heal; run 5 s"

WHOSE_RULES = Predict(
    name="whose_rules",
    title="The same fault, other rules",
    task="""
S1 leads term 1. Then there is a fault. Does S1 stay the leader?

`paper` has none of the new rules. `etcd-3.3` has check-quorum, and members that hear their leader
ignore candidates. `etcd-3.5` also has pre-vote.
""",
    hints=Hints(
        question="Which member hears too little: the leader, or a follower? And what does it do "
        "then, under these rules?",
        rule="Thesis §6.2: a leader that hears no majority for an election timeout steps down. "
        "§9.6: with pre-vote, a member raises its term only if a majority would vote for it.",
        near="The paper's leader never asks itself whether it is heard. A member that comes back "
        "with a higher term deposes the leader, also under etcd-3.3: the leader's own message is "
        "refused, with that term. With pre-vote the term has not risen.",
    ),
    rounds=(
        Round(
            "S1 hears no other member for ten seconds. The rules are those of the paper.",
            WHO_LEADS,
            start="elect S1; settle",
            then=DEAF,
        ),
        Round(
            "The same, with the rules of etcd-3.3.",
            WHO_LEADS,
            setup="profile etcd-3.3",
            start="elect S1; settle",
            then=f"{DEAF}; heal; run 3 s",
        ),
        Round(
            "S3 hears no other member for ten seconds, and all hear S3. The rules are those of "
            "etcd-3.3.",
            WHO_LEADS,
            setup="profile etcd-3.3",
            start="elect S1; settle",
            then="cut 1>3 2>3; run 10 s",
        ),
        Round(
            "S3 is cut off for ten seconds, in both directions, and comes back. The rules are "
            "those of etcd-3.3.",
            WHO_LEADS,
            setup="profile etcd-3.3",
            start="elect S1; settle",
            then=COMES_BACK,
        ),
        Round(
            "The same, with the rules of etcd-3.5.",
            WHO_LEADS,
            setup="profile etcd-3.5",
            start="elect S1; settle",
            then=COMES_BACK,
        ),
    ),
)

# --- break it -------------------------------------------------------------------------------------

UNKNOWN_BUILD = BreakIt(
    name="unknown_build",
    title="A build that was changed",
    task="""
These three members run a build in which one rule is missing. On a quiet day it passes every test.
Find a schedule under which any invariant breaks, in at most 6 acts.

You choose the faults: cables, crashes, pauses, clocks, and what clients ask for meanwhile.
`learnetcd lesson acts` lists all of them. After a success you are told which rule it was.
""",
    hints=Hints(
        question="Elections, logs and disks have had their chapters. Which other thing do members "
        "have, that is never quite the same at two of them?",
        rule="etcd #2802: whether a key has expired must be decided by an entry, and not by the "
        "clock of each member.",
        near="Write a key that ends by itself: `put S1 x=1 ttl:5`. Then let one member believe "
        "that it is later than it is.",
    ),
    twin="leaders-clock",
    breaks="same content",
    most_acts=6,
    unknown=True,
)

# --- a client program -----------------------------------------------------------------------------


def promoted_once(run: Run, result: object) -> str:
    """Each change of the primary is counted in the same revision, and there is one by the order."""
    keys = run.world.member(min(run.world.alive_ids)).v3.store.keys
    seen = list[tuple[str, int]]()
    for revision in range(2, keys.current_revision + 1):
        primary, promotions = (keys.get(key, revision) for key in (b"primary", b"promotions"))
        assert primary is not None, "it was there before the program"
        assert promotions is not None, "it was there before the program"
        now = primary.value.decode(), int(promotions.value)
        if now not in seen[-1:]:
            seen.append(now)
    for (_, earlier), (primary_now, later) in pairwise(seen):
        if later != earlier + 1:
            return f"{primary_now} became the primary, and promotions stayed at {earlier}."
    times = sum(one == ME for one, _ in seen)
    if times == 0:
        return "the order was not carried out."
    return f"the order was carried out {times} times." if times > 1 else ""


START = "elect S1; v3 txn S1 then put primary=db1, put promotions=0; settle"
DONE_UNANSWERED = "deliver S1>S2 append; run 3 ms; crash S1; run until leader; settle"
LOST = "cut 1|23; crash S1; run until leader; settle"
ETCD = "profile etcd-3.5"

PROMOTE = ClientProgram(
    name="promote",
    title="Both, and once",
    task="""
The key `primary` names the database that takes all writes, and `promotions` counts how often that
has changed. An operator has given order 7: make `me` the primary. Write `promote(client, me)`,
which carries it out. In v2 that takes two requests. In v3 it takes one.

Each promotion costs hours of copying, so one order must not cause two. But answers get lost. And
other programs carry out other orders meanwhile.

    found = client.v3_get("primary")      None if there is no such key
    found.value, found.mod_revision       also: version, create_revision
    client.v3_txn("mod(a)=3", "put a=1, put b=2")

`v3_txn` does all of it if the condition holds, and says whether it did. `version(a)=0 and mod(b)=3`
are two conditions; the first one holds if there is no key `a`. You may write more keys than those
two. Both functions may raise `NoAnswer`; then the client asks another member next time.
""",
    hints=Hints(
        question="Your transaction got no answer. What could it have left behind, by which you "
        "recognise later that it was done?",
        rule="etcd's v3 API: a transaction is one revision. All of its writes are there, or none. "
        "So one of them can testify for the others.",
        near="Write a third key in the same transaction, a receipt for order 7. Look for it before "
        "each try. And let the transaction fail if `promotions` has changed since you read it.",
    ),
    weathers=(
        Weather("No fault", START, setup=ETCD),
        Weather(
            "Another order is carried out between your requests",
            START,
            (("request 1", "settle; v3 txn S1 then put primary=db3, put promotions=1; settle"),),
            ETCD,
        ),
        Weather(
            "It was done, but the answer got lost", START, (("write 1", DONE_UNANSWERED),), ETCD
        ),
        Weather("It got lost", START, (("write 1", LOST),), ETCD),
        Weather(
            "It was done, the answer got lost, and another order came next",
            START,
            (
                (
                    "write 1",
                    f"{DONE_UNANSWERED}; v3 txn S2 then put primary=db3, put promotions=2; settle",
                ),
            ),
            ETCD,
        ),
    ),
    judge=promoted_once,
)

# --- quizzes --------------------------------------------------------------------------------------

DEAD_OR_DEAF = Quiz(
    name="dead_or_deaf",
    question="Two clusters have three members each. In the first one the leader dies. In the "
    "second one the leader lives, and all that it says arrives, but it hears no answer. Which "
    "cluster is better off, by the rules of the paper?",
    options=(
        Right(
            "The first one. It has a new leader soon, and the second one never.",
            "The followers of a dead leader hear nothing, so one of them stands. Those of a deaf "
            "one hear heartbeats, and wait.",
        ),
        Wrong(
            "The second one: all its members are alive.",
            belief="M35",
            refuted_by="deaf-leader",
            because="x=2 is never decided here, and no member stands for election.",
        ),
        Wrong(
            "Both are alike: S2 and S3 are a majority, and go on without S1.",
            belief="M35",
            refuted_by="deaf-leader",
            because="They could go on. But nothing tells them that they should.",
        ),
    ),
)

WAIT_LONGER = Quiz(
    name="wait_longer",
    question="A deaf follower stands for election again and again. An engineer makes all election "
    "timeouts ten times as long. What is the result?",
    options=(
        Right(
            "The same trouble, less often. And after a real crash, clients wait ten times as long.",
            "S3 still hears no leader, however long it waits. A timeout says when a member acts, "
            "and not whether it should.",
        ),
        Wrong(
            "The cluster is calm: now S3 waits long enough for the leader.",
            belief="M7",
            refuted_by="one-way-cut",
            because="No heartbeat reaches S3, also not a late one. So its timer fires in the end.",
        ),
        Wrong(
            "It is dangerous: with wrong timeouts, members may decide different things.",
            belief="M7",
            refuted_by="fast-clock",
            because="Here a timer is wrong by a factor of twenty. There is an election too many, "
            "and all invariants hold.",
        ),
    ),
)

BEHIND_THE_CUT = Quiz(
    name="behind_the_cut",
    question="S1 leads. The cable between S1 and S3 is cut, and S2 reaches both. With the rules of "
    "etcd-3.5, S1 leads on. A client sends its write to S3. What happens?",
    options=(
        Right(
            "It gets no answer, and should ask another member.",
            "S3 knows no leader to which it could pass the write.",
        ),
        Wrong(
            "S3 passes it to S2, and S2 passes it to S1.",
            belief="M20",
            refuted_by="ask-another",
            because="Members pass a write only to the leader, and never through each other.",
        ),
        Wrong(
            "It is done: two of three members can reach S3's log or the leader's.",
            belief="M35",
            refuted_by="ask-another",
            because="The cluster works, and S3 still can't serve. x=3, sent to S2, is done.",
        ),
    ),
)

ONE_REVISION = Quiz(
    name="one_revision",
    question="A v3 store is at revision 7. A transaction writes three keys. At which revision is "
    "the store then?",
    options=(
        Right(
            "8",
            "A transaction is one change. A client that reads at 7 sees none of its writes, and "
            "one that reads at 8 sees all of them.",
        ),
        Wrong(
            "10: each key that is written counts.",
            belief="M17",
            refuted_by="v3-one-revision",
            because="Ann and Ben change in the same revision, 4. There is none in between.",
        ),
        Wrong(
            "That depends on how many entries the log has.",
            belief="M17",
            refuted_by="v3-one-revision",
            because="The reads and the refused transaction change nothing, and get no revision.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Say what a half-ill cluster does to its clients, and write clients that survive it.",
    exercises=(TERMS_RISE, WHOSE_RULES, UNKNOWN_BUILD, PROMOTE),
    quizzes=(DEAD_OR_DEAF, WAIT_LONGER, BEHIND_THE_CUT, ONE_REVISION),
    statements=(
        Statement("A deaf leader does more harm than a dead one.", "deaf-leader"),
        Statement("A wrong clock costs time, and no decision.", "fast-clock"),
        Statement(
            "After an outage, a new leader gives all v3 leases their whole time again.", "all-there"
        ),
    ),
)
