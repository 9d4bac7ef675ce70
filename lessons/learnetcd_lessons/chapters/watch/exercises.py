"""The exercises of chapter 11: watches."""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.core.member.request import WatchRequest
from learnetcd.core.store.event import Event
from learnetcd.core.store.node import Node
from learnetcd.core.tracing import member_name
from learnetcd.simulator.clients import ClientRecord
from learnetcd_lessons.checks.exercise import (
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
from learnetcd_lessons.checks.goals import carried_out, disturbed
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- what the judges read from a run --------------------------------------------------------------


def changes(run: Run, key: str) -> list[tuple[ClientRecord, Node]]:
    """The writes of a key that were answered with "done", in the order of the store."""
    found = [
        (record, event.node)
        for record, event in carried_out(run)
        if event.action != "get" and event.node.key == key
    ]
    return sorted(found, key=lambda one: one[1].modified_index)


def watches(run: Run, key: str) -> Iterator[tuple[ClientRecord, WatchRequest]]:
    """The watches of a key."""
    for record in run.world.clients.values():
        request = record.request
        if isinstance(request, WatchRequest) and request.key == key:
            yield record, request


# --- make it happen -------------------------------------------------------------------------------

ALARM = "/alarm"


def the_alarm_was_missed(run: Run) -> str:
    """A client that asks for "the next change" again and again, and misses alarm=fire."""
    heard = set[int]()
    for record, request in watches(run, ALARM):
        if request.since_index or request.stream:
            return f"This client's loop is simpler. It only asks `watch S{record.member} alarm`."
        heard |= {one.node.modified_index for one in record.notices if isinstance(one, Event)}
    fires = [node.modified_index for _, node in changes(run, ALARM) if node.value == "fire"]
    if not fires:
        return "No client was told yet that alarm=fire is written."
    missed = [index for index in fires if index not in heard]
    if not missed:
        return "The client has heard of the fire."
    if not any(index > missed[0] for index in heard):
        return (
            "The client has not heard of the fire yet, but it may still ask. It must hear of a "
            "later change, and so believe that it is up to date."
        )
    return ""


MISSED_ALARM = MakeIt(
    name="missed_alarm",
    title="Nobody heard the alarm",
    task="""
A program rings a bell when the key `alarm` becomes `fire`. It is a simple loop: it waits for the
next change, handles it, and waits for the next change again. Its first watch has begun.

You play the writers, and the loop: its next turn is `watch S1 alarm` (on the screen: `G`, then
`alarm watch`). Let a client write `alarm=fire`. The program must miss it, but hear of a later
change. Fewer acts are better.
""",
    hints=Hints(
        question="How many events does one `watch` bring? And what happens to a change that comes "
        "before the next one?",
        rule="etcd's v2 API, Waiting for a change: the request returns after the first event. A "
        "new one without waitIndex waits for events from that moment on.",
        near="A harmless change ends the first watch. The fire comes before the second watch has "
        "begun. Then the program waits again, and another change comes.",
    ),
    goal=the_alarm_was_missed,
)

SILENT_S = 5


def a_watcher_hears_nothing(run: Run) -> str:
    """A watch that is open and silent, though the cluster has changed the key."""
    if disturbed(run):
        return "All three must be alive and awake from the start to the end of the run."
    watchers = [record for record, _ in watches(run, "/x")]
    if not watchers:
        return "No client watches x yet."
    written = changes(run, "/x")
    if not written:
        return 'No client was told "done" for a write of x.'
    write, _ = written[0]
    asked_before = [one for one in watchers if one.asked_at <= write.asked_at]
    if not any(one.watches and not one.notices for one in asked_before):
        told = [member_name(one.member) for one in asked_before if one.notices]
        if told:
            return f"{told[0]} has applied the write, and has told its watcher."
        return "A client must watch x before the write, and go on until the end."
    passed = run.world.now - write.answered_at
    if passed < SILENT_S * 1000:
        return f"The write was answered {passed} ms ago. The watcher may still hear of it."
    return ""


SILENCE = MakeIt(
    name="silence",
    title="Silence",
    task=f"""
Let a client watch `x` at a member of your choice. Then let another client write `x`, and be told
"done". After {SILENT_S} seconds the watcher has still heard nothing, and its connection is open.
(On the screen, `G` and `x watch` begin a watch at the chosen member.)

Do not crash or pause a member. Fewer acts are better.
""",
    hints=Hints(
        question="Which member tells a watcher of an event, and when? What must not reach that "
        "member?",
        rule="A watcher belongs to the member that it asked. That member tells it of an event when "
        "it applies the entry, and it applies only what it knows to be committed. Two of three "
        "members are enough to commit.",
        near="Watch at S3. Cut S3 off from both others. They are a majority, so they can commit a "
        "write. Then let the time pass.",
    ),
    goal=a_watcher_hears_nothing,
)

# --- predict --------------------------------------------------------------------------------------


def ends_of(watch: str) -> tuple[Option, ...]:
    """What may become of a watch."""
    return (
        Option("It gets an event.", f"told {watch}"),
        Option("It waits.", f"{watch} watching"),
        Option("It fails: error 401.", f"{watch} refused 401"),
    )


RETURNS_OR_WAITS = Predict(
    name="returns_or_waits",
    title="Does this watch return?",
    task="""
Seven times a client watches `x`. Does its request get an event, does it wait, or does it fail? The
run is played after your answer.

`watch S1 x` is `?wait=true`, and `etcdctl watch /x`. `watch S1 x since:2` is `&waitIndex=2`, and
`etcdctl watch --after-index 1 /x`.
""",
    hints=Hints(
        question="From which index on does the client want events? Is there one in the history, "
        "and will there be one?",
        rule="etcd's v2 API: without waitIndex, a watch waits for events from now on. With it, the "
        "first event of this key with that index or a later one counts, also one of the past. An "
        "index before the oldest kept event is refused with error 401.",
        near="Write down the index of each change: the first one in a cluster is 1, and each "
        "change of any key adds one. An event needs no new value, only a write. A key in a "
        "directory is another key than the directory.",
    ),
    rounds=(
        Round(
            "The article's order: first a client sets x, then another one watches it. What becomes "
            "of the watch?",
            ends_of("c2"),
            start="elect S1; put S1 x=hello; settle",
            then="watch S1 x; run 10 s",
        ),
        Round(
            "The change of x has the index 1. The client watches from index 1 on.",
            ends_of("c2"),
            start="elect S1; put S1 x=hello; settle",
            then="watch S1 x since:1; run 10 s",
        ),
        Round(
            "The same, but with `--after-index 1`. The article says that this watches before that "
            "index.",
            ends_of("c2"),
            start="elect S1; put S1 x=hello; settle",
            then="watch S1 x since:2; run 10 s",
        ),
        Round(
            "x is 1, a client watches it, and another client sets it to 1 again.",
            ends_of("c2"),
            start="elect S1; put S1 x=1; settle",
            then="watch S1 x; put S1 x=1; settle",
        ),
        Round(
            "x is a directory, and a client makes a key in it. The watch is not recursive.",
            ends_of("c2"),
            start="elect S1; put S1 x/old=1; settle",
            then="watch S1 x; put S1 x/new=1; settle",
        ),
        Round(
            "Each member keeps 4 events here. x was set once, at index 1, and y five times after "
            "it. The client wants to know what happened to x since then.",
            ends_of("c7"),
            setup="knob kept_events 4",
            start="elect S1; put S1 x=1; put S1 y=1; put S1 y=2; put S1 y=3; put S1 y=4; "
            "put S1 y=5; settle",
            then="watch S1 x since:2; run 10 s",
        ),
        Round(
            "The client watches at S3, which no message reaches. Another client sets x at S1.",
            ends_of("c1"),
            start="elect S1; settle; cut 12|3",
            then="watch S3 x; put S1 x=1; run 10 s",
        ),
    ),
)

# --- code -----------------------------------------------------------------------------------------

LAST = "end"


def values_are_complete(run: Run, told: object) -> str:
    """All values that x has had, each once, in their order."""
    wanted = [node.value for _, node in changes(run, "/x")]
    if told == wanted:
        return ""
    if not isinstance(told, list):
        return f"your program returned {told!r}; a list of values is wanted."
    values = ", ".join(map(str, told)) or "nothing"
    for value in wanted:
        if (times := told.count(value)) != 1:
            how_often = "is missing" if not times else "was set once"
            return f"your program returned {values}; x={value} {how_often}."
    return f"your program returned {values}; x had other values, or another order."


def writes(*values: str, to: str = "S1") -> str:
    """Clients that write x, one after the other."""
    return "; ".join(f"put {to} x={value}; settle" for value in values)


OTHER_KEYS = "; ".join(f"put S1 y={number}" for number in range(1, 10))
START = f"elect S1; {writes('1')}"

FOLLOW = ClientProgram(
    name="follow",
    title="A watcher that misses nothing",
    task=f"""
Write `follow(client, me)`. It returns all values that the key `x` has, from the present one to the
value `{LAST}`, as a list: each once, in their order. No client deletes `x`.

    client.get("x")                            the key now
    client.watch("x", since=7, timeout_s=10)   its first change from index 7 on

Both return an answer with `value`, `modified_index` (of the last change of the key) and
`etcd_index` (of the store). Both may raise `NoAnswer`; then the client asks another member next
time. `watch` also does so after `timeout_s` seconds without an event. It raises `Refused` if the
member has forgotten events from that index on.

The check runs your program in a simulated cluster, under several faults. In two of them each member
keeps only 8 events. (`me` is the name of your program. You don't need it here.)
""",
    hints=Hints(
        question="What must your program remember, so that any member can go on where the last one "
        "stopped? And what can it still find out if no member can?",
        rule="etcd's v2 API, Watch from cleared event index: after error 401, get the key, and "
        "watch from the X-Etcd-Index of that answer + 1. An index of the key itself may be too old "
        "again.",
        near="Keep the index from which on you know nothing. An event moves it behind its own "
        "index, a read behind the index of the store. After `NoAnswer`, ask the same again. After "
        "`Refused`, read. Such a read may show a change that you have seen already.",
    ),
    weathers=(
        Weather(
            "Other clients write while your program is busy",
            START,
            (
                ("request 1", f"settle; {writes('2', '3')}"),
                ("request 2", f"settle; {writes(LAST)}"),
            ),
        ),
        Weather(
            "The member dies that you watch",
            START,
            (("request 2", f"crash S1; elect S2; {writes('2', '3', LAST, to='S2')}"),),
        ),
        Weather(
            "The member is cut off that you watch",
            START,
            (("request 2", f"cut 1|23; elect S2; {writes('2', '3', LAST, to='S2')}"),),
        ),
        Weather(
            "Other keys change often, and x does not",
            START,
            (
                ("request 1", f"settle; {OTHER_KEYS}; settle"),
                ("request 4", f"settle; {writes('2', LAST)}"),
            ),
            setup="knob kept_events 8",
        ),
        Weather(
            "x changes once, and then other keys change often",
            START,
            (
                ("request 1", f"settle; {writes('2')}; {OTHER_KEYS}; settle"),
                ("request 4", f"settle; {writes('3', LAST)}"),
            ),
            setup="knob kept_events 8",
        ),
    ),
    judge=values_are_complete,
    our_code=("learnetcd.client.mirror:Mirror.follow",),
)

# --- quizzes --------------------------------------------------------------------------------------

TWO_CHANGES = Quiz(
    name="two_changes",
    question="A client waits with `?wait=true`. Then the key is set twice, within a millisecond. "
    "What does the client get from this request?",
    options=(
        Right(
            "The first of the two events.",
            "One request brings one event. The client must ask for the second one.",
        ),
        Wrong(
            "Both events, in their order.",
            belief="M15",
            refuted_by="watch",
            because="x is set twice here, and the client is told of x=1 only.",
        ),
        Wrong(
            "One event, with the newest value.",
            belief="M15",
            refuted_by="watch",
            because="An event is what happened at one index. The client is told of the first one.",
        ),
    ),
)

WHAT_IS_LOST = Quiz(
    name="what_is_lost",
    question="A watcher gets error 401. What has the cluster lost?",
    options=(
        Right(
            "No key: only the list of the older changes.",
            "The client can read the present values. It can't find out how they came about.",
        ),
        Wrong(
            "The changes that the client wanted to hear of.",
            belief="M15",
            refuted_by="falls-off",
            because="After the error, the client reads x, and finds the value of the change.",
        ),
        Wrong(
            "Nothing: another member still has these events.",
            belief="M15",
            refuted_by="falls-off",
            because="S3 refuses the same request. All members apply the same log, so they keep the "
            "same events.",
        ),
    ),
)

NO_NEWS = Quiz(
    name="no_news",
    question="A client has watched a key for an hour and heard nothing. The connection is open. "
    "What does the client know?",
    options=(
        Right(
            "That this member has applied no change of the key.",
            "The cluster may have changed it: the member may be cut off.",
        ),
        Wrong(
            "That the key has not changed.",
            belief="M29",
            refuted_by="silence",
            because="x is written and answered here, and the watcher at S3 hears nothing.",
        ),
        Wrong(
            "That the member is well: otherwise the connection would break.",
            belief="M29",
            refuted_by="silence",
            because="The cable between the members is broken, not the one to the client.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Write a watcher that misses no change, and say what its silence means.",
    exercises=(MISSED_ALARM, RETURNS_OR_WAITS, SILENCE, FOLLOW),
    quizzes=(TWO_CHANGES, WHAT_IS_LOST, NO_NEWS),
    statements=(
        Statement(
            "A watcher that names an index misses nothing between two requests.", "watch-gap"
        ),
        Statement("Error 401 means: read again. No key was lost.", "falls-off"),
        Statement("An open watch that says nothing proves nothing.", "silence"),
    ),
)
