"""The exercises of chapter 10: conditions that travel with a write, and what the indexes count."""

from __future__ import annotations

from learnetcd.core.member.request import KeyRequest, Method, Outcome
from learnetcd.core.store.errors import KEY_EXISTS
from learnetcd.simulator.clients import ClientRecord
from learnetcd_lessons.checks.exercise import (
    ClientProgram,
    Code,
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
from learnetcd_lessons.checks.goals import carried_out
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- make it happen -------------------------------------------------------------------------------


def first_is_refused(run: Run) -> str:
    """Two clients create the same key; the one that asked first gets error 105."""
    asked = [
        record
        for record in run.world.clients.values()
        if isinstance(record.request, KeyRequest)
        and record.request.method is Method.PUT
        and record.request.key == "/lock"
    ]
    if not asked:
        return "No client has asked for the key `lock` yet."
    if any(getattr(one.request, "prev_exist", None) is not False for one in asked):
        return "A plain `set` is never refused. Ask with `prev_exist:off`, as `mk` does."
    refused = [one for one in asked if was_refused(one)]
    if not refused:
        return "No client has been refused yet."
    winner = next(one for one in asked if one.answer and one.answer.outcome is Outcome.DONE)
    if winner.request_id < refused[0].request_id:
        return f"c{winner.request_id} asked first, and has the lock."
    return ""


def was_refused(record: ClientRecord) -> bool:
    """Whether the key was there already."""
    error = record.answer.error if record.answer else None
    return error is not None and error.code == KEY_EXISTS


ASKED_FIRST = MakeIt(
    name="asked_first",
    title="Asked first, and refused",
    task="""
Ann and Bob both want the lock. Each asks etcd for `mk /lock NAME`. As an act, this is
`put S1 lock=ann prev_exist:off`. (On the screen: `Z`, then `ctl mk /lock ann`.)

Ann asks first. Make it happen that Bob gets the lock, and that Ann is told error 105. Fewer acts
are better.
""",
    hints=Hints(
        question="What decides who is first: when a client asks, or something that happens later? "
        "And where does it happen?",
        rule="Raft §5.3: the leader appends each command to its log as a new entry. All members "
        "apply the entries in the order of the log.",
        near="Ann asks a follower, which has to pass the command on to the leader. Bob asks the "
        "leader itself, before Ann's command has arrived there. Then wait for the answers.",
    ),
    goal=first_is_refused,
)

# --- predict --------------------------------------------------------------------------------------

SESSION = (
    ("set /msg hello", "put S1 msg=hello", 1),
    ("mk /msg again", "put S1 msg=again prev_exist:off", 1),
    ("set /msg hello", "put S1 msg=hello", 2),
    ("get --quorum /msg", "get S1 msg quorum", 2),
    ("mkdir /team", "put S1 team is_dir:on prev_exist:off", 3),
    ("setdir --ttl 60 /team", "put S1 team is_dir:on ttl:60", 3),
    ("set /team/a/lead ann", "put S1 team/a/lead=ann", 4),
    ("rmdir /team", "delete S1 team is_dir:on", 4),
    ("update --ttl 1 /msg bye", "put S1 msg=bye prev_exist:on ttl:1", 5),
    ("", "run 2 s", 6),
    ("rm --recursive /team", "delete S1 team recursive:on", 7),
    ("mk --in-order /queue mow", "post S1 queue=mow", 8),
)
"""Twelve lines: what the client types, the act, and the etcd index after it."""

NOTES = {
    2: "The key is there already.",
    3: "The key has this value already.",
    4: "This read goes through the log.",
    6: "The directory is there already.",
    7: "The directory `/team/a` is missing.",
    8: "The directory is not empty.",
    10: "Nothing is typed. Two seconds pass, and the key `/msg` had one second to live.",
    11: "There are three nodes: `/team`, `/team/a` and `/team/a/lead`.",
}
"""About some of the lines, by their numbers."""


def round_of(number: int) -> Round:
    """A question about one line: the index before it is known."""
    typed, act, _ = SESSION[number - 1]
    before = SESSION[number - 2][2] if number > 1 else 0
    said = f"The client types `{typed}`. " if typed else ""
    return Round(
        f"The etcd index is {before}. {said}{NOTES.get(number, '')}".strip(),
        tuple(Option(f"{index}", exactly(index)) for index in (before, before + 1, before + 3)),
        setup="members S1",
        start="; ".join(["elect S1", *(f"{one}; settle" for _, one, _ in SESSION[: number - 1])]),
        then=f"{act}; settle",
    )


def exactly(index: int) -> str:
    """The condition that the store of S1 has this index, and no higher one."""
    return f"S1 etcd index {index} and not S1 etcd index {index + 1}"


WHICH_INDEX = Predict(
    name="which_index",
    title="Which index comes next?",
    task="""
A client types twelve lines, one after the other. Which etcd index does the store have after each of
them?
""",
    hints=Hints(
        question="What does the etcd index count? Is the line such a thing?",
        rule="etcd's v2 API: the index is incremented by each change of the key space. Commands "
        "that are refused, and reads, are no changes.",
        near="Each line adds 0 or 1. One command that changes several nodes gives all of them one "
        "index. A key that expires is a change, too.",
    ),
    rounds=tuple(map(round_of, range(1, len(SESSION) + 1))),
)

# --- code -----------------------------------------------------------------------------------------

APPLY = Code(
    name="apply",
    title="Compare, then swap",
    task="""
Write `apply(there, command)`. The command is committed, so each member asks your function what it
does to the key: `Write(value)`, `Remove()`, or `Refuse(code)`. `there` is the key as it is in the
store of this member, or None.

The check compares your answers with ours. Then a whole cluster runs with your function.
""",
    hints=Hints(
        question="Which actions need a key that is there? Which one needs a key that is not there? "
        "And which ones look at what is in it?",
        rule="etcd's v2 API: compareAndSwap sets the value only if the conditions given by the "
        "client match the current ones: prevValue checks the previous value of the key, prevIndex "
        "its previous modifiedIndex. Two conditions must both match.",
        near="First refuse what needs a key and has none, then what needs no key and has one. Then "
        'compare. An expected value of "" and an expected index of 0 were not given, and fit '
        "each key. What is left writes or removes.",
    ),
    part="apply",
    our_code=("learnetcd.core.store.store:Store._compare",),
)

# --- a client program -----------------------------------------------------------------------------

ME = "me"


def nobody_is_lost(run: Run, result: object) -> str:
    """Each server that was added is in the list, once."""
    written = [
        event.node
        for _, event in carried_out(run)
        if event.action != "get" and event.node.key == "/web"
    ]
    wanted = {name for node in written for name in (node.value or "").split(",")} | {ME}
    found = run.world.member(min(run.world.alive_ids)).node_at("web")
    names = found.value.split(",") if found is not None and found.value else []
    for name in sorted(wanted):
        if names.count(name) != 1:
            how = "is missing" if name not in names else "is there twice"
            return f"in the end the list is {','.join(names) or 'empty'}: {name} {how}."
    return ""


START = "elect S1; put S1 web=a; settle"

ADD_SERVER = ClientProgram(
    name="add_server",
    title="A list that loses nobody",
    task="""
The key `web` has a list of names: `a,b,c`. Write `add_server(client, me)`. It adds the name
`me` to the end of the list. Other clients do the same at the same time, each with its own name.

    found = client.get("web")              the key, or None if there is none
    found.value, found.modified_index
    client.put("web", "a,b", prev_index=7)      also: prev_value="a", prev_exist=False

Both may raise `NoAnswer`; then the client asks another member next time. `put` raises `Refused` if
its condition does not hold. In the end each name must be there once.

The check runs your program in a simulated cluster, under several faults.
""",
    hints=Hints(
        question="Your write was refused: what has happened since you read the list? Your write "
        "got no answer: what may have happened?",
        rule="etcd's v2 API: with prevIndex, the key is set only if it was last modified at this "
        "index; with prevExist=false, only if it is not there. After a timeout, a write may have "
        "been done.",
        near="Go round in a loop: read, stop if your name is in the list, and else write the "
        "longer list under the condition that the key is as you read it. After `Refused` and after "
        "`NoAnswer`, begin again.",
    ),
    weathers=(
        Weather("No fault", START),
        Weather(
            "Another client adds a name after your read",
            START,
            (("request 1", "settle; put S1 web=a,b; settle"),),
        ),
        Weather(
            "There is no list yet, and another client begins one after your read",
            "elect S1; settle",
            (("request 1", "settle; put S1 web=b; settle"),),
        ),
        Weather(
            "Your write was done, but its answer got lost",
            START,
            (("write 1", "deliver S1>S2 append; run 3 ms; crash S1; elect S2; settle"),),
        ),
        Weather(
            "Your write got lost, and another client adds a name",
            START,
            (("write 1", "cut 1|23; crash S1; elect S2; put S2 web=a,b; settle"),),
        ),
    ),
    judge=nobody_is_lost,
)

# --- quizzes --------------------------------------------------------------------------------------

WHO_COMPARES = Quiz(
    name="who_compares",
    question="Two clients swap the same old value, at the same moment and at two members. In both "
    "stores the old value is still there. What happens?",
    options=(
        Right(
            "Both commands go into the log, and the second one is refused.",
            "Each member compares when it applies the entry. By then the first one has changed "
            "the value, at every member.",
        ),
        Wrong(
            "Both are done: each member has compared, and found the old value.",
            belief="M20",
            refuted_by="one-wins",
            because="The member that is asked compares nothing. It only passes the command on.",
        ),
        Wrong(
            "Only one command goes into the log. The leader has refused the other one.",
            belief="M30",
            refuted_by="one-wins",
            because="The log has both commands. The leader does not look into them.",
        ),
    ),
)

THE_NEXT_NAME = Quiz(
    name="the_next_name",
    question="A queue has the keys 21 and 22. `mk --in-order` makes the next one, and its name is "
    "30. What has happened?",
    options=(
        Right(
            "Other keys have been changed seven times.",
            "The name is the etcd index, which all keys share. It grows, and that is all that a "
            "queue needs.",
        ),
        Wrong(
            "Seven jobs of this queue were taken out, or lost.",
            belief="M31",
            refuted_by="in-order",
            because="In this run the names are 1 and 4, and no job was ever taken out.",
        ),
        Wrong(
            "Each directory counts for itself, and seven commands were refused.",
            belief="M17",
            refuted_by="in-order",
            because="No command is refused here. The store has one counter, and another key has "
            "moved it.",
        ),
    ),
)

WHOSE_CLOCK = Quiz(
    name="whose_clock",
    question="A key has 60 seconds to live. The clock of S2, a follower, runs twice as fast. When "
    "does the key go at S2?",
    options=(
        Right(
            "When S2 applies an entry with the leader's time.",
            "So the key goes at the same place of the log everywhere.",
        ),
        Wrong(
            "After 30 seconds: S2 looks at its own clock.",
            belief="M32",
            refuted_by="ttl",
            because="By the clock of S2 the time is long up, and x is still there.",
        ),
        Wrong(
            "After 60 seconds of the real time, to the second.",
            belief="M7",
            refuted_by="ttl-leader-dies",
            because="Here no member leads for a while. So no member says what time it is, and x "
            "outlives its time.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Change a key without losing another client's change, and say what an index counts.",
    exercises=(ASKED_FIRST, APPLY, ADD_SERVER, WHICH_INDEX),
    quizzes=(WHO_COMPARES, THE_NEXT_NAME, WHOSE_CLOCK),
    statements=(
        Statement("Of two clients that swap the same old value, exactly one wins.", "one-wins"),
        Statement("To read, change and write back may undo the work of others.", "lost-server"),
        Statement("An expired key goes when the log says so, not when a clock does.", "ttl"),
    ),
)
