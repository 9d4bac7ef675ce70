"""The exercises of chapter 11: watches."""

from learnetcd_lessons.chapters.watches.cache_checks import (
    check_cache_matches_store,
    explain_watches,
)
from learnetcd_lessons.chapters.watches.checks import (
    SILENT_S,
    check_watch_stays_silent,
)
from learnetcd_lessons.chapters.watches.scenarios import (
    MANY_RESPONSES_LOST,
    MIRROR_FAULTS,
    SECOND_LIST_LOST,
    TWO_SERVERS,
)
from learnetcd_lessons.checks.client_programs.scenarios import (
    CLIENT_RULES,
    first_request_lost_scenario,
)
from learnetcd_lessons.checks.exercise import (
    ClientProgram,
    ClientScenario,
    Hints,
    MakeIt,
    Method,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------


SILENCE = MakeIt(
    name="silence",
    optional=True,
    required_on="operator",
    letter="b",
    title="A watch that stays silent",
    task=f"""
Make Ann watch `x` at a member of your choice. Then write `x`, and get an OK. After
{SILENT_S} seconds, her watch must still be open, and must have received nothing. S1 is the leader.
Don't crash or pause any member. You may use these commands:

    Ann$ etcdctl --endpoints=S2 watch x  # Ann watches x at S2
    etcdctl put x 1                      # write x
    partition 1|23                       # separate S1 from S2 and S3
    sleep 6                              # let time pass
""",
    hints=Hints(
        question="Which member sends a watcher its events, and what does that member need first?",
        rule="A member notifies its watchers when it applies an entry. Raft §5.3: a majority can "
        "commit an entry without the other members.",
        near_solution="Watch at a follower, and partition that follower from the other two, which "
        "can still commit a write. Then wait.",
    ),
    goal=check_watch_stays_silent,
)

# --- predict --------------------------------------------------------------------------------------


def v3_watch_options(watch: str) -> tuple[Option, ...]:
    """What a watch of x can receive from `HISTORY`."""
    return (
        Option("the put of x=2, then the delete", f"{watch} watching put x=2, delete x"),
        Option("only the delete", f"{watch} watching delete x"),
        Option("nothing so far", f"{watch} watching and not told {watch}"),
        Option("an error: the revision has been compacted", f"{watch} ended"),
    )


FIRST_PUT = "elect S1; v3 put S1 x=1; settle"
LATER_CHANGES = "v3 put S1 x=2; v3 put S1 y=1; v3 delete S1 x; settle"
HISTORY = f"{FIRST_PUT}; {LATER_CHANGES}"
COMPACTED = f"{HISTORY}; v3 compact S1 4; settle"

WHICH_EVENTS = Predict(
    name="which_events",
    optional=True,
    required_on="operator",
    number=5,
    letter="a",
    title="Predict the events",
    task="""
Every cluster in this exercise has the same history:

    revision 2    put x=1
    revision 3    put x=2
    revision 4    put y=1
    revision 5    delete x

A client now watches `x`, and nothing else is written. What does the client receive? Recall from
chapter 10 that a compaction discards the history before a revision.
""",
    hints=Hints(
        question="Where does the watch start, and which revisions does that member have?",
        rule="etcd's v3 API: the start revision is inclusive, and defaults to the next revision. A "
        "compaction at revision N discards the history before N.",
        near_solution="List the changes of x at or after the start revision. The watch fails only "
        "if it starts before the compaction. A member can't report what it has not applied.",
    ),
    question="What does the client receive?",
    rounds=(
        Round(
            "The client runs `etcdctl watch x`.",
            v3_watch_options("c5"),
            start=HISTORY,
            picture="store",
            then="v3 watch S1 x; run 1 s",
            why="without a start revision, a watch reports only future changes",
            outcome="A second later, the watcher has received no event.",
        ),
        Round(
            "The client runs `etcdctl watch --rev=3 x`.",
            v3_watch_options("c5"),
            start=HISTORY,
            picture="store",
            then="v3 watch S1 x revision:3; run 1 s",
            why="the start revision is inclusive, and a delete is an event too",
        ),
        Round(
            "The store has been compacted at revision 4. The client watches from revision 3.",
            v3_watch_options("c6"),
            start=COMPACTED,
            picture="store",
            then="v3 watch S1 x revision:3; run 1 s",
            why="etcd cancels a watch rather than deliver a history with a gap",
        ),
        Round(
            "The store has been compacted at revision 4. The client watches from revision 4.",
            v3_watch_options("c6"),
            start=COMPACTED,
            picture="store",
            then="v3 watch S1 x revision:4; run 1 s",
            why="revision 4 itself is kept, and the only change of x since then is the delete",
        ),
        Round(
            "The client watches from revision 3 at S3, which has been partitioned from the others "
            "since revision 2.",
            v3_watch_options("c5"),
            start=f"{FIRST_PUT}; cut 12|3; {LATER_CHANGES}",
            then="v3 watch S3 x revision:3; run 1 s",
            why="revision 3 is still in the future for S3, so the watch waits for it",
            outcome="S3 lacks revision 3, so its watcher has received no event.",
        ),
    ),
)


# --- client programs ------------------------------------------------------------------------------


def server_change_commands(member: str) -> str:
    """One server joins and another leaves."""
    return f"v3 put {member} web/c=3; v3 delete {member} web/a; settle"


OTHER_WRITES = "v3 put S1 y=1; v3 put S1 y=2; settle"

MIRROR = ClientProgram(
    name="mirror",
    optional=True,
    required_on="operator",
    number=6,
    letter="c",
    title="List, then watch",
    task=f"""
Write `mirror(etcd, me)`, which maintains a dict of all keys with the prefix `web/` and their
values. Return the dict once it contains `web/end`, which is the last key to be written. Don't poll:
read the keys once at the start, and once more after each compaction that you fall behind.
You won't need `me`, your client's name.

    response = etcd.txn(then=[get("a/", prefix=True)])      list the keys
    response.revision                                       the store's revision
    [(pair.key, pair.value) for pair in response.results[0]]

    watch = etcd.watch("a/", prefix=True, revision=7)
    etcd.sleep(1)           wait for changes to arrive
    watch.changes           all so far, each with key, value (None for a deletion) and revision
    watch.done              True if the watch has ended, for example because its member crashed
    watch.cancel()

`watch` raises `RequestRejectedError` if the revision has been compacted. Both requests can raise
`OutcomeUnknownError`, any number of times. A member may be partitioned for good, and its watches
then stay silent. Each new watch, and each request after a timeout, goes to another member.

{CLIENT_RULES}
""",
    hints=Hints(
        question="What must you remember so that any member can continue where the last one ended?",
        rule="etcd's API guarantees: a broken watch can be resumed after the last revision that it "
        "delivered, as long as that revision has not been compacted.",
        near_solution="Keep one revision, which both a list and an event advance, and always watch "
        "from the next one. Replace a watch that has ended or been silent for a few seconds. "
        "After a compaction, discard the dict and list again.",
    ),
    scenarios=(
        ClientScenario(
            "Keys change between your list and your watch",
            TWO_SERVERS,
            (
                ("request 1", f"settle; {server_change_commands('S1')}"),
                ("request 3", "settle; v3 put S1 web/end=1; settle"),
            ),
        ),
        ClientScenario(
            "Your member crashes",
            TWO_SERVERS,
            (
                ("request 2", f"crash S1; elect S2; {server_change_commands('S2')}"),
                ("request 4", "v3 put S2 web/end=1; settle"),
            ),
        ),
        ClientScenario(
            "Your member is partitioned",
            TWO_SERVERS,
            (
                (
                    "request 2",
                    f"cut 1|23; elect S2; {server_change_commands('S2')}; v3 put S2 web/end=1; "
                    "settle",
                ),
            ),
        ),
        ClientScenario(
            "The history is compacted before your watch starts",
            TWO_SERVERS,
            (
                (
                    "request 1",
                    f"settle; {server_change_commands('S1')}; {OTHER_WRITES}; v3 compact S1 7; "
                    "settle",
                ),
                ("request 4", "settle; v3 put S1 web/end=1; settle"),
            ),
        ),
        ClientScenario(
            "A key gets a new value",
            TWO_SERVERS,
            (("request 2", "settle; v3 put S1 web/b=4; v3 put S1 web/end=1; settle"),),
        ),
        first_request_lost_scenario(TWO_SERVERS, then="v3 put S2 web/end=1; settle"),
        SECOND_LIST_LOST,
        MANY_RESPONSES_LOST,
    ),
    check_run=check_cache_matches_store,
    random_faults=MIRROR_FAULTS,
    explain=explain_watches,
)


# --- your etcd ------------------------------------------------------------------------------------

POLL = Method(
    name="poll",
    optional_on="operator",
    number=7,
    letter="g",
    title="Write the watcher",
    task="""
This `poll` reports only a change that has just happened. Check it, and see what a client misses.
Then return every change to the watcher's keys exactly once, oldest first, however seldom it is
polled.

    self.next_revision    the first revision that the client lacks
    self.request.keys     the watched keys; test one with `in`
    self.store.revision   the latest revision that this member has
    self.store.history    every change, as an `Event`, oldest first
    event.kv              its `key` and its `mod_revision`

The client may come from a member that was ahead of this one. If it needs a revision before
`self.store.compact_revision`, raise `RequestError(COMPACTED)`.
""",
    hints=Hints(
        question="After a poll, up to which revision does the client know everything? Can that be "
        "less than it knew before?",
        rule="etcd's API guarantees: a watch's events are ordered by revision, none appears twice, "
        "and none is skipped. A watch that needs a compacted revision is canceled.",
        near_solution="First check for a compaction. Select the events of your keys from "
        "`next_revision` on. Then move `next_revision` just past the store's revision, even if "
        "you found nothing, unless it is already further.",
    ),
    class_name="Watcher",
    function="poll",
    succeeds="mirror",
)

# --- quizzes --------------------------------------------------------------------------------------


NO_NEWS = Quiz(
    name="no_news",
    question="A client uses progress notifications, and no other defense. For an hour, it has "
    "received no event, and every notification has reported revision 40. What does it know?",
    background=(
        "With progress notifications, a member reports its revision to a watcher from time to "
        "time, even if there are no events.",
        "Another defense is to require a leader: a member without one then cancels the watch.",
    ),
    options=(
        Right(
            "Only that it has missed no change up to revision 40.",
            why="the member may be partitioned from a majority that has changed the key",
        ),
        Wrong(
            "That the key has not changed during that hour.",
            belief="M29",
            refuted_by="silence",
            because="In a similar case, a client watches x at S3, which is partitioned. A write of "
            "x is acknowledged, but the watcher receives nothing.",
            correction="A member reports only the changes that have reached it.",
        ),
        Wrong(
            "That the member is in touch with the leader, or the notifications would have stopped.",
            belief="M29",
            refuted_by="silence",
            because="A member sends those notifications without asking the leader. In a similar "
            "case, S3 is partitioned from the other members, and its client's watch stays open.",
            correction="A member sends these notifications by itself, even without a leader.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    is_lettered=True,
    summary="Follow changes without missing any, and recover when a watch falls behind.",
    exercises=(SILENCE, WHICH_EVENTS, MIRROR, POLL),
    quizzes=(NO_NEWS,),
    statements=(
        Statement("A watch that resumes from a revision misses nothing.", "v3-watch-resumes"),
        Statement(
            "When its revision has been compacted, a watcher must list again.", "v3-watch-compacted"
        ),
        Statement("A silent watch does not prove that nothing has changed.", "silence"),
    ),
)
