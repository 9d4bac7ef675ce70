"""The exercises of chapter 15: programs that share work by etcd, and that may stand still."""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.core.member.namespace import event_outside, is_clients
from learnetcd.core.member.request import KeyRequest, Method, Outcome
from learnetcd.core.store.event import Event
from learnetcd.core.tracing.storage import KeysExpired
from learnetcd.simulator.clients import ClientRecord
from learnetcd_lessons.checks.clients import ME, SAVED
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
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import read_chapter

# --- what the judges read from a run --------------------------------------------------------------


def writes(run: Run, key: str) -> Iterator[tuple[ClientRecord, KeyRequest]]:
    """The requests that set a key, in the order of asking."""
    for record in run.world.clients.values():
        request = record.request
        if isinstance(request, KeyRequest) and request.method is Method.PUT and request.key == key:
            yield record, request


def is_done(record: ClientRecord) -> bool:
    """Whether the client was told that its request is done."""
    return record.answer is not None and record.answer.outcome is Outcome.DONE


def changes(run: Run) -> Iterator[Event]:
    """All changes of keys, in the order of the store; none if all members are down."""
    stores = (run.world.member(member).store for member in run.world.alive_ids)
    newest = max(stores, key=lambda store: store.etcd_index, default=None)
    for event in () if newest is None else newest.history:
        if is_clients(event.node.key):
            yield event_outside(event)


# --- make it happen -------------------------------------------------------------------------------


def a_write_comes_late(run: Run) -> str:
    """Oak sends its prices while it has the lock, and they arrive after those of elm."""
    sent = [record for record, request in writes(run, "/prices") if request.value == "oak"]
    if not sent:
        return "Oak has not sent its prices yet: `put S3 prices=oak`, at a member of your choice."
    ended = [one.at_ms for one in run.events(KeysExpired) if "lock" in str(one)]
    if not ended:
        if later := [event for event in changes(run) if event.node.key == "/lock"][1:]:
            how = "deleted" if later[0].is_removal else "written again"
            return (
                f"Oak's lock was {how}, so it did not end by its time. Begin again, and let the "
                "five seconds pass."
            )
        return "Oak still has the lock. It lives for five seconds."
    if late := [one for one in sent if one.asked_at >= ended[0]]:
        return (
            f"Oak sent its prices after {late[0].asked_at} ms. But its lock had ended after "
            f"{ended[0]} ms. Let it send them while it has the lock."
        )
    locks = [one for one, asked in writes(run, "/lock") if asked.value == "elm" and is_done(one)]
    if not locks:
        return "Elm has no lock yet: `put S1 lock=elm prev_exist:off`."
    theirs = [one for one, asked in writes(run, "/prices") if asked.value == "elm" and is_done(one)]
    if not theirs:
        return "Elm has the lock now. Let it write its prices: `put S1 prices=elm`."
    if theirs[-1].asked_at < locks[0].answered_at:
        wait = f"run until answered c{locks[0].request_id}"
        return f"Elm wrote its prices before it knew that it has the lock. Let it wait: `{wait}`."
    prices = [event.node.value for event in changes(run) if event.node.key == "/prices"]
    if prices[-1:] != ["oak"]:
        return "In the end the prices are those of elm, as they should be."
    return ""


LATE_WRITE = MakeIt(
    name="late_write",
    title="Too late without a pause",
    task="""
Oak has the lock for five seconds. It sends `prices=oak` in this time, and never stands still. After
that, elm gets the lock and writes `prices=elm`. And still, in the end the prices are those of oak.

Make that happen. Fewer acts are better.
""",
    hints=Hints(
        question="Oak's request leaves in time. Where can it be for five seconds?",
        rule="Raft §8: a client may ask any member, and a follower passes the request on to the "
        "leader. A network may delay any message for any time (§2).",
        near="Let oak ask S3, and hold the message in which S3 passes the write on: `hold S3>S1 "
        "proposal`. Release it when elm has written.",
    ),
    goal=a_write_comes_late,
)

# --- predict --------------------------------------------------------------------------------------

SEVEN_STATEMENTS = Predict(
    name="seven_statements",
    title="Seven statements",
    task="""
Each question begins with what the article says about one of the seven uses. Then some programs rely
on it. What comes of it? The run is played after your answer.
""",
    hints=Hints(
        question="What does etcd know in this situation? Which requests has it got, and from whom?",
        rule="etcd's v2 API: a key goes when a client deletes it, or when its time to live is over "
        "by the leader's clock. Nothing else removes it. Each watcher of a key gets its events.",
        near="Write down the keys after each act, and ask only what the store does with them. No "
        "member calls your programs, and no member knows what a value means.",
    ),
    rounds=(
        Round(
            "Section 3.1: services are found in etcd. Oak's key has a time to live of 5 s. Oak "
            "burns down, and two seconds later a program asks for its address. What does it get?",
            (
                Option("oak's address", "c2 done"),
                Option("error 100: there is no such key", "c2 refused 100"),
            ),
            start="elect S1; put S1 web/oak=10.0.0.1 ttl:5; settle",
            then="run 2 s; get S1 web/oak quorum; settle",
        ),
        Round(
            "Section 3.2: etcd can be a message broker. Two workers wait for jobs at the key "
            "`job`. The boss writes `job=mow`. Who mows?",
            (
                Option("both workers", "told c1 and told c2"),
                Option("one of them", "told c1 and not told c2 or told c2 and not told c1"),
                Option("neither of them", "not told c1 and not told c2"),
            ),
            start="elect S1; watch S1 job; watch S2 job",
            then="put S1 job=mow; settle",
        ),
        Round(
            "Section 3.3: etcd checks the health of the services. Oak's disk is full, and it "
            "answers each customer with an error. Its program still refreshes the key. Is oak "
            "listed after ten seconds?",
            (
                Option("yes", "S1 applied web/oak=10.0.0.1"),
                Option("no", "not S1 applied web/oak=10.0.0.1"),
            ),
            setup="members S1",
            start="elect S1; put S1 web/oak=10.0.0.1 ttl:5; settle",
            then="run 4 s; put S1 web/oak ttl:5 prev_exist:on refresh:on; run 4 s; "
            "put S1 web/oak ttl:5 prev_exist:on refresh:on; run 2 s; get S1 web/oak",
        ),
        Round(
            "Section 3.4: etcd notices the loss of a service, and notifies the others. A guard "
            "watches oak's key, which lives for 5 s. Oak dies. What does the guard know two "
            "seconds later?",
            (
                Option("that oak's key is gone", "told c2"),
                Option("nothing yet", "c2 watching"),
            ),
            start="elect S1; put S1 web/oak=10.0.0.1 ttl:5; settle; watch S1 web/oak",
            then="run 2 s",
        ),
        Round(
            "Section 3.5: etcd gives the lock to one of the competitors. Oak has it, by a key "
            "without a time to live. Oak dies, and ten seconds later elm asks for the lock. What "
            "does elm get?",
            (Option("the lock", "c2 done"), Option("error 105: the key exists", "c2 refused 105")),
            start="elect S1; put S1 lock=oak prev_exist:off; settle",
            then="run 10 s; put S1 lock=elm prev_exist:off; settle",
        ),
        Round(
            "Section 3.6: etcd has a queue for each worker. Oak takes the job `mow` by deleting "
            "its key. Oak dies before it has mown. Where is the job?",
            (
                Option("in the queue again", "S1 applied jobs/00000000000000000001=mow"),
                Option("nowhere", "not S1 applied jobs/00000000000000000001=mow"),
            ),
            start="elect S1; post S1 jobs=mow; settle",
            then="delete S1 jobs/00000000000000000001; settle; run 10 s",
        ),
        Round(
            "Section 3.7: etcd elects a leader among your programs by Raft. Oak leads them: it "
            "has written `boss=oak`. Now S1 dies, the leader of etcd, and S2 is elected. Who "
            "leads your programs?",
            (
                Option("oak", "S2 applied boss=oak"),
                Option("the program that asked S2", "not S2 applied boss=oak and S2 leads"),
            ),
            start="elect S1; put S1 boss=oak prev_exist:off; settle",
            then="crash S1; elect S2; get S2 boss; settle",
        ),
    ),
)

# --- a lock with a number -------------------------------------------------------------------------

LOST_ANSWER = "deliver S1>S2 append; run 3 ms; cut 1|23; elect S2; put S2 z=1; settle"
"""The write is done, and the client hears nothing."""
ELM_HAS_THE_LOCK = "run 15 s; put S1 lock=elm prev_exist:off ttl:60; settle"
ELM_SAVES = "put S1 saved={index}:elm; settle"
TTL_S = 10


def later_holders_win(run: Run, result: object) -> str:
    """No program writes over the prices of a later holder, or frees the lock of another one."""
    if any(asked.ttl != TTL_S for _, asked in writes(run, "/lock") if asked.value == ME):
        return "your lock needs `ttl=10`. If your program died, no other one would get it."
    locks, holder = dict[str, int](), ""
    latest, writer = 0, ""
    for event in changes(run):
        value, before = event.node.value or "", event.prev_node
        if event.node.key == "/lock":
            if event.action != "expire" and event.is_removal and before and before.value == "elm":
                return "elm had got the lock after you, and your program has freed it."
            locks[value], holder = event.node.created_index, value
        if event.node.key == f"/{SAVED}":
            number, _, name = value.partition(":")
            if not (own := locks.get(name, 0)):
                return "your program saved the prices, and did not have the lock."
            if own < latest:
                how = f"with the number {number}" if int(number) else "without a number"
                return f"{writer} had saved newer prices. Your program wrote over them, {how}."
            latest, writer = own, name
    if holder == ME:
        return "your program has not given the lock back."
    return "" if writer in (ME, "elm") else "your program has saved nothing."


UPDATE_PRICES = ClientProgram(
    name="update_prices",
    title="A lock with a number",
    task="""
Write `update_prices(client, me)`. It gets the lock, saves the prices, and gives the lock back. The
storage is no part of etcd:

    client.save(me, number)     raises `Refused` if a higher number was there before

The lock is the key `lock`, with your name as its value, and it lives for 10 s:

    client.put("lock", me, prev_exist=False, ttl=10)
    client.get("lock")                              None if there is no such key
    client.watch("lock", since=7, timeout_s=10)     its first change from index 7 on
    client.delete("lock", prev_value="x")           only if it has this value

`put` and `get` return an answer with `value` and `modified_index`. All of them may raise `Refused`,
if etcd says no, or `NoAnswer`. After `NoAnswer`, you don't know whether it was done.

If another program has the lock, wait for it. If another one got it after you and has saved, its
prices are newer: then leave them as they are. No program refreshes its lock here.
""",
    hints=Hints(
        question="What does etcd tell you about your lock that it will tell no later holder? And "
        "whose lock may be in the key when you give it back?",
        rule="Kleppmann, How to do distributed locking: each holder gets a number that is higher "
        "than all before, and sends it with each write. In etcd this is the index at which the "
        "lock was created.",
        near="Try to create the key until it succeeds. After a refusal, read it: if your own name "
        "is there, an answer got lost, and the lock is yours. Save with its index, and take a "
        "refusal for an answer. Delete the key only if it still has your name.",
    ),
    weathers=(
        Weather("No fault", "elect S1; settle"),
        Weather(
            "Oak has the lock, and frees it while you read the refusal",
            "elect S1; put S1 lock=oak ttl:60; settle",
            (("request 1", f"settle; {ELM_SAVES.replace('elm', 'oak')}; delete S1 lock; settle"),),
        ),
        Weather(
            "You get the lock, and the member is cut off before it can tell you",
            "elect S1; settle",
            (("write 1", LOST_ANSWER),),
        ),
        Weather(
            "Your program stands still for 15 s after it got the lock",
            "elect S1; settle",
            (("write 1", f"settle; {ELM_HAS_THE_LOCK}; {ELM_SAVES}"),),
        ),
        Weather(
            "Your program stands still for 15 s after its second request",
            "elect S1; settle",
            (("request 2", f"settle; {ELM_HAS_THE_LOCK}; {ELM_SAVES}"),),
        ),
    ),
    judge=later_holders_win,
    our_code=("learnetcd.recipes.lock:locked",),
)

# --- a worker at a queue --------------------------------------------------------------------------

QUEUE = "elect S1; post S1 jobs=mow; post S1 jobs=cook; post S1 jobs=wash; settle"
FIRST = "00000000000000000001"
CLAIM_BY_ELM = f"put S1 claims/{FIRST}=elm prev_exist:off ttl:10; settle"
NOTE_BY_ELM = f"put S1 jobs/{FIRST}=done:elm; settle"


def each_job_is_done_once(run: Run, result: object) -> str:
    """Each job has one note, and the program knows which ones are its own."""
    names, notes, claims = dict[str, str](), dict[str, str](), set[str]()
    for event in changes(run):
        directory, _, place = event.node.key.rpartition("/")
        value = event.node.value or ""
        if directory == "/claims" and value == ME:
            claims.add(place)
        if directory != "/jobs":
            continue
        job = names.setdefault(place, value)
        if event.is_removal:
            return (
                f"your program took {job} out of the queue. If it died now, no other would do it."
            )
        if value.startswith("done:"):
            if place in notes:
                return f"{notes[place]} had done {job}. Your program wrote its note over that."
            notes[place] = value.removeprefix("done:")
            if notes[place] == ME and place not in claims:
                return f"your program has done {job} without a claim."
    if undone := [job for place, job in names.items() if place not in notes]:
        return f"nobody has done {' and '.join(undone)}."
    mine = sorted(names[place] for place, who in notes.items() if who == ME)
    if not isinstance(result, list) or sorted(result) != mine:
        return f"your program has done {', '.join(mine) or 'nothing'}, and returned {result!r}."
    return ""


DO_JOBS = ClientProgram(
    name="do_jobs",
    title="A worker that loses no job",
    task="""
Write `do_jobs(client, me)`. It works until all jobs in the directory `jobs` are done, and returns
those that it has done itself, as a list: `["mow", "cook"]`. Other workers do the same.

    client.list("jobs")                 its keys: key, value, modified_index
    client.put("x", "1", prev_exist=False, ttl=10)
    client.put("x", "2", prev_index=7)  only if x was last changed at index 7
    client.get("x")                     None if there is no such key
    client.sleep(1)                     one second

For each job there are three steps:

1. **Claim** it. The job `jobs/0041` is claimed by the key `claims/0041`, with your name, for 10 s.
2. **Do** it: `client.sleep(3)`.
3. **Note** it. Write `done:` and your name into the job, such as `done:elm`.

The requests may raise `Refused` or `NoAnswer`. If you can claim no job, look again a second later.
""",
    hints=Hints(
        question="A worker has claimed a job, and is dead. Who does it? And if that worker was "
        "only slow, which of the two notes counts?",
        rule="A claim ends by itself, so that no job is lost with its worker. Therefore two "
        "workers may do the same job. Only a write with a condition decides which of them has "
        "done it (chapter 10).",
        near="List the jobs again and again, until each has a note. If a claim is refused, come "
        "back later. Write the note only if the job has not changed since you listed it. If that "
        "write gets no answer, read whose note is there.",
    ),
    weathers=(
        Weather("No fault", QUEUE),
        Weather(
            "Elm does the first job while you read the list",
            QUEUE,
            (("request 1", f"settle; {CLAIM_BY_ELM}; {NOTE_BY_ELM}"),),
        ),
        Weather("Elm has claimed the first job, and is dead", f"{QUEUE}; {CLAIM_BY_ELM}"),
        Weather(
            "Your program stands still for 15 s after its first claim",
            QUEUE,
            (("write 1", f"settle; run 15 s; {CLAIM_BY_ELM}; {NOTE_BY_ELM}"),),
        ),
        Weather(
            "The member is cut off that takes your first note",
            QUEUE,
            (("write 2", LOST_ANSWER),),
        ),
    ),
    judge=each_job_is_done_once,
    our_code=("learnetcd.recipes.queue:claimed", "learnetcd.recipes.queue:Claimed.done"),
)

# --- quizzes --------------------------------------------------------------------------------------

NEVER_AGAIN = Quiz(
    name="never_again",
    question="Oak must never again write over the prices of elm. Which change is enough?",
    options=(
        Right(
            "None of the others.",
            "A longer time makes it rarer. A look before the write leaves a gap between the look "
            "and the write. Whatever oak checks, it can stand still right after it.",
        ),
        Wrong(
            "The lock lives for a minute.",
            belief="M13",
            refuted_by="frozen-holder",
            because="Oak has the lock for two seconds here, and stands still for three. With a "
            "minute it takes a pause of a minute, and until then nobody can replace a dead oak.",
        ),
        Wrong(
            "Right before each write, oak asks etcd whether it still has the lock.",
            belief="M37",
            refuted_by="looked-before",
            because="Oak asks, and the answer is right: it has the lock. Then it stands still.",
        ),
    ),
)

DEAD_IN_THE_LIST = Quiz(
    name="dead_in_the_list",
    question="Oak's address has a time to live of one second. Oak dies. A minute later, a program "
    "asks S3 for the address, by a plain read. S3 was cut off before. What does it get?",
    options=(
        Right(
            "Oak's address.",
            "The leader decides that a key is over, and S3 does not hear the leader. It will list "
            "oak until the cable is repaired.",
        ),
        Wrong(
            "Error 100: all members have the same keys.",
            belief="M1",
            refuted_by="dead-service",
            because="S1 and S2 have removed the key. S3 can't know that, and answers all the same.",
        ),
        Wrong(
            "Error 100: S3 has a clock, and removes the key itself.",
            belief="M32",
            refuted_by="dead-service",
            because="If each member went by its own clock, their stores would differ.",
        ),
    ),
)

HOW_OFTEN = Quiz(
    name="how_often",
    question="A worker sends a letter to a customer, and then notes that the job is done. How many "
    "letters can the customer get?",
    options=(
        Right(
            "One or more.",
            "A worker that dies between the letter and the note leaves a job that looks undone. "
            "If it wrote the note first, the customer might get no letter at all.",
        ),
        Wrong(
            "Exactly one: only one worker can claim the job.",
            belief="M38",
            refuted_by="done-by-two",
            because="The claim of oak ends while it works. So elm does the same job.",
        ),
        Wrong(
            "Exactly one: only one worker can write the note.",
            belief="M38",
            refuted_by="done-by-two",
            because="Oak's note is refused. But by then it has done its work.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Share work between programs that may stand still, and say what etcd can't know.",
    exercises=(LATE_WRITE, UPDATE_PRICES, SEVEN_STATEMENTS, DO_JOBS),
    quizzes=(NEVER_AGAIN, DEAD_IN_THE_LIST, HOW_OFTEN),
    statements=(
        Statement("A lock does not stop the program that had it before.", "frozen-holder"),
        Statement("A number that travels with the write does.", "old-number"),
        Statement("A key that is there does not prove that its program is.", "dead-service"),
    ),
)
