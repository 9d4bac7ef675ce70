"""The exercises of chapter 10: revisions, transactions, and their v2 counterparts."""

from typing import NamedTuple

from learnetcd_lessons.chapters.keys_revisions_and_transactions.checks import (
    check_first_attempt_rejected,
    check_no_lost_update,
)
from learnetcd_lessons.chapters.keys_revisions_and_transactions.transfer_checks import (
    AMOUNT,
    BUSY_ACCOUNT,
    FUNDED,
    LAGGING_MEMBER,
    TRANSFER_FAULTS,
    check_transfer,
    explain_transfer,
)
from learnetcd_lessons.checks.client_programs.requests import ME
from learnetcd_lessons.checks.client_programs.scenarios import (
    CLIENT_RULES,
    first_request_lost_scenario,
)
from learnetcd_lessons.checks.exercise import (
    ClientProgram,
    ClientScenario,
    Code,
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


ASKED_FIRST = MakeIt(
    name="asked_first",
    optional=True,
    required_on="operator",
    letter="b",
    title="First to ask, second in the log",
    task="""
Ann and Bob each try to create the key `lock`. Make Ann send her transaction first, but Bob's enter
the log before hers, so that he gets the lock. S1 is the leader. This sends Ann's attempt to S1.
An empty line ends each of its three parts, of which the last has no requests:

    Ann$ etcdctl --endpoints=S1 txn -i
    version("lock") = "0"

    put lock ann


    sleep 5  # let time pass

Either of them can use any member, and Ann may time out. You also control the network: after
`delay S3>S1 8000`, messages from S3 to S1 take 8 seconds.
""",
    hints=Hints(
        question="What determines the order of two requests, and where is it determined?",
        rule="Raft §5.3: the leader appends commands to its log as they reach it, and every member "
        "applies them in that order.",
        near_solution="Send Ann's request to a follower, which has to forward it over a slow "
        "link. Send Bob's straight to the leader, and wait until Ann's arrives there.",
    ),
    goal=check_first_attempt_rejected,
)

# --- predict --------------------------------------------------------------------------------------


FOUR_KEYS = (
    "elect S1; v3 put S1 a=1; v3 put S1 web/1=up; v3 put S1 web/2=up; v3 put S1 web/3=up; settle"
)
UNCHANGED = Option("it stays the same", "S1.revision == 5")
ONE_MORE = Option("it increases by one", "S1.revision == 6")
THREE_MORE = Option("it increases by three", "S1.revision == 8")


def revision_question(
    question: str, command: str, why: str, options: tuple[Option, ...] = (UNCHANGED, ONE_MORE)
) -> Round:
    """Ask about one command. All start from the same store, so none reveals another's answer."""
    return Round(
        f"The client runs {question}",
        options,
        setup="members S1",
        start=FOUR_KEYS,
        picture="store",
        then=f"{command}; settle",
        why=why,
    )


WHICH_REVISION = Predict(
    name="which_revision",
    optional=True,
    required_on="operator",
    number=5,
    letter="a",
    title="Predict the revision",
    task="""
Each question starts from the same store, which has `a=1` and three keys that begin with `web/`. A
client runs one command. What happens to the store's revision?
""",
    hints=Hints(
        question="Does the command add anything to the history of any key?",
        rule="etcd's data model: the revision increases once for each request that modifies the "
        "key space.",
        near_solution="etcd never checks whether a put changes the value. It does know whether a "
        "delete found a key.",
    ),
    question="What happens to the revision?",
    rounds=(
        revision_question(
            "`etcdctl put b ''`, with an empty value.",
            "v3 put S1 b=",
            "every put creates a revision",
        ),
        revision_question(
            "`etcdctl put a 1`, although a is already 1.",
            "v3 put S1 a=1",
            "a put adds a version even if the value is unchanged",
        ),
        revision_question(
            "`etcdctl get a`, a linearizable read.", "v3 get S1 a", "a read changes nothing"
        ),
        revision_question(
            "`etcdctl del b`, although there is no such key.",
            "v3 delete S1 b",
            "a delete that matches nothing takes a log entry, but changes no key",
        ),
        revision_question(
            "`etcdctl del --prefix web/`, which deletes all three of those keys.",
            "v3 delete S1 web/ prefix",
            "one request creates one revision, however many tombstones it adds",
            options=(THREE_MORE, ONE_MORE),
        ),
    ),
)

CHANGE = "each successful change takes one index"


class Step(NamedTuple):
    """One command in a series of questions."""

    question: str
    command: str
    counter_after: int
    """The etcd index afterward."""
    why: str


def _commands_after_election(steps: tuple[Step, ...]) -> str:
    """Return the scene commands that elect a leader and then play some steps."""
    commands = [f"{step.command}; settle" for step in steps]
    return "; ".join(["elect S1", *commands])


V2_STEPS = (
    Step("`set /msg hello`.", "put S1 msg=hello", 1, CHANGE),
    Step(
        "`mk /msg again`. The key already exists.",
        "put S1 msg=again prev_exist:off",
        1,
        "a rejected command changes nothing",
    ),
    Step(
        "`set /msg hello`. The key already has this value.",
        "put S1 msg=hello",
        2,
        "a write counts as a change even if the value is the same",
    ),
    Step(
        "`get --quorum /msg`, which goes through the log.",
        "get S1 msg quorum",
        2,
        "the read advances the Raft index, but does not change the store",
    ),
    Step(
        "`mkdir /team`.",
        "put S1 team is_dir:on prev_exist:off",
        3,
        "creating a directory is a change",
    ),
    Step(
        "`setdir --ttl 60 /team`. The directory already exists.",
        "put S1 team is_dir:on ttl:60",
        3,
        "`setdir` is rejected for an existing directory",
    ),
    Step(
        "`set /team/a/lead ann`. The directory `/team/a` does not exist yet.",
        "put S1 team/a/lead=ann",
        4,
        "the key and its new parent directory share one index",
    ),
    Step(
        "`rmdir /team`. The directory is not empty.",
        "delete S1 team is_dir:on",
        4,
        "`rmdir` is rejected unless the directory is empty",
    ),
    Step("`update --ttl 1 /msg bye`.", "put S1 msg=bye prev_exist:on ttl:1", 5, CHANGE),
    Step("`sleep 2`.", "run 2 s", 6, "`/msg` expires, which is a change like any other"),
    Step(
        "`rm --recursive /team`, which removes three nodes.",
        "delete S1 team recursive:on",
        7,
        "one command takes one index, however many nodes it removes",
    ),
    Step("`mk --in-order /queue mow`.", "post S1 queue=mow", 8, CHANGE),
)


def etcd_index_question(position: int) -> Round:
    """Ask for the etcd index after one step."""
    question, command, _, why = V2_STEPS[position]
    before = V2_STEPS[position - 1].counter_after if position else 0
    # The options name no index, which would give away the answer to the previous question.
    outcomes = ((UNCHANGED, before), (ONE_MORE, before + 1), (THREE_MORE, before + 3))
    return Round(
        f"The client runs {question}",
        tuple(
            Option(option.text, f"S1 etcd index {index} and not S1 etcd index {index + 1}")
            for option, index in outcomes
        ),
        setup="api v2; members S1",
        picture="store" if position else "raft",  # an empty store is drawn with v3's revision
        start=_commands_after_election(V2_STEPS[:position]),
        then=f"{command}; settle",
        why=why,
    )


WHICH_INDEX = Predict(
    name="which_index",
    letter="f",
    title="Predict the etcd index (v2)",
    optional=True,
    task="""
A client runs a series of v2 `etcdctl` commands against a simulated member, whose etcd index starts
at 0. Each step starts from the result of the previous one. What happens to the index?
""",
    hints=Hints(
        question="What does the etcd index count?",
        rule="etcd's v2 API: the index increases with each change to the store. Reads and rejected "
        "commands are not changes.",
        near_solution="Each step adds 0 or 1. A command that changes several nodes takes a single "
        "index, and an expiry is a change too.",
    ),
    question="What happens to the etcd index?",
    rounds=tuple(map(etcd_index_question, range(len(V2_STEPS)))),
)

# --- code -----------------------------------------------------------------------------------------

APPLY = Code(
    name="apply",
    letter="d",
    title="Implement compare-and-swap (v2)",
    optional=True,
    task="""
Write `apply(there, command)`, which every member calls for each committed v2 command. `there` is
the key's current state, with `value` and `modified_index`, or None if the key does not exist.
Return `Write(command.value)`, `Remove()` or `Refuse(code)`, depending on `command.action`:

    set                 write
    create              write; KEY_EXISTS if the key exists
    update              write; KEY_NOT_FOUND if it does not
    delete              remove; KEY_NOT_FOUND likewise
    compareAndSwap      like update, but COMPARE_FAILED unless the conditions hold
    compareAndDelete    like delete, with the same conditions

The conditions are `command.prev_value` and `command.prev_index`. An empty value or an index of 0
means that the client did not set that condition.
""",
    hints=Hints(
        question="Which actions need an existing key, and which one needs a missing key?",
        rule="etcd's v2 API: prevValue is compared with the key's value, and prevIndex with its "
        "modifiedIndex. If both are given, both must match.",
        near_solution="Check for existence first, and then check each condition that is set. A "
        "command that passes these checks either writes or removes the key.",
    ),
    part="apply",
    reference_symbols=("learnetcd.tiny.store:Store.compare",),
)

# --- client programs ------------------------------------------------------------------------------


def interference_scenarios(name: str, change: str) -> tuple[ClientScenario, ...]:
    """The scenarios in which another client writes after the program's first or second request."""
    return tuple(
        ClientScenario(
            f"{name} after your {which} request",
            FUNDED,
            ((f"request {number}", f"settle; v3 txn S1 {change}; settle"),),
        )
        for number, which in ((1, "first"), (2, "second"))
    )


TRANSFER = ClientProgram(
    name="transfer",
    optional=True,
    required_on="operator",
    number=6,
    letter="c",
    title="An atomic transfer",
    task=f"""
The keys `ann` and `ben` hold account balances, such as `"10"`. Write `transfer(etcd, me)`, which
moves {AMOUNT} from `ann` to `ben` in one revision and returns True. If Ann has less than {AMOUNT},
change nothing and return False. Other clients update both accounts while you work, any number of
times. They take no locks, and never delete an account. Your member may lag behind the leader, but
no request times out. You won't need `me`, your client's name.

    response = etcd.txn(then=[get("a"), get("b")])      read keys, with their revisions
    pair = response.results[0].pair
    pair.value, pair.mod_revision
    etcd.txn(when=[Key("a").mod_revision == 3], then=[put("a", "1")]).succeeded

`txn` runs the operations in `then` if all the conditions in `when` hold, or else those in
`otherwise`. A condition can also compare a key's `value`. `etcd.get("a")` returns only the value.

{CLIENT_RULES}
""",
    hints=Hints(
        question="Which keys did you compute the new balances from? What if one of them changes?",
        rule="etcd's v3 API: a transaction is applied atomically, and only if every one of its "
        "comparisons holds.",
        near_solution="In a loop, read both accounts and check Ann's balance. Write both in one "
        "transaction that compares the mod revision of each. If it fails, start again with the "
        "reads.",
    ),
    scenarios=(
        ClientScenario("No other clients", FUNDED),
        ClientScenario(
            "Ann has too little", "elect S1; v3 txn S1 then put ann=6, put ben=0; settle"
        ),
        ClientScenario(
            "Ann has just enough", "elect S1; v3 txn S1 then put ann=7, put ben=0; settle"
        ),
        *interference_scenarios("Ann receives 100", "if value(ann)=10 then put ann=110"),
        *interference_scenarios("Ben receives 100", "if value(ben)=0 then put ben=100"),
        *interference_scenarios("Ann spends 5", "if value(ann)=10 then put ann=5"),
        BUSY_ACCOUNT,
        LAGGING_MEMBER,
    ),
    check_run=check_transfer,
    random_faults=TRANSFER_FAULTS,
    explain=explain_transfer,
)


START = "elect S1; put S1 web=a; settle"

ADD_SERVER = ClientProgram(
    name="add_server",
    letter="e",
    title="Prevent a lost update (v2)",
    optional=True,
    task="""
The v2 key `web` holds a list of names, such as `a,b,c`. Write `add_server(client, me)`, which
appends `me` to the list, creating the key if necessary. Other clients add their names at the same
time. In the end, every name must appear exactly once.

    found = client.get("web")                   None if the key does not exist
    found.value, found.modified_index
    client.put("web", "a,b", prev_index=7)      or prev_value="a", or prev_exist=False

`put` raises `Refused` if its condition does not hold. Either call can raise `NoAnswer`, in which
case the request may or may not have taken effect, and the next one goes to another member.
""",
    hints=Hints(
        question="What has happened if your write is rejected? What may have, if it times out?",
        rule="etcd's v2 API: prevIndex makes a write depend on the key's modifiedIndex, and "
        "prevExist=false on its absence. A write that timed out may have been committed.",
        near_solution="In a loop, read the list and stop if it has your name. Otherwise, write the "
        "longer list on the condition that the key is as you read it. After either exception, loop "
        "again.",
    ),
    scenarios=(
        ClientScenario("No faults", START),
        ClientScenario(
            "Another client adds a name after your read",
            START,
            (("request 1", "settle; put S1 web=a,b; settle"),),
        ),
        ClientScenario(
            "Another client creates the list after your read",
            "elect S1; settle",
            (("request 1", "settle; put S1 web=b prev_exist:off; settle"),),
        ),
        ClientScenario(
            "Your write commits, but the response is lost",
            START,
            (("write 1", "deliver S1>S2 append; run 3 ms; crash S1; elect S2; settle"),),
        ),
        ClientScenario(
            "Your write is lost, and another client adds a name",
            START,
            (("write 1", "cut 1|23; crash S1; elect S2; put S2 web=a,b; settle"),),
        ),
        ClientScenario(
            "Your name is part of another name", f"elect S1; put S1 web={ME}dia; settle"
        ),
        ClientScenario("The key does not exist yet", "elect S1; settle"),
        first_request_lost_scenario(START),
    ),
    check_run=check_no_lost_update,
)

# --- your etcd ------------------------------------------------------------------------------------

RANGE = Method(
    name="range",
    optional_on="operator",
    number=7,
    letter="g",
    title="Write the read",
    task="""
This `range` knows only the present. Check it as it is, and then fix one failure at a time. It must
return the keys in `request.keys` as they were at `request.revision`, sorted by name.

    self.history         every change, oldest first; each has a `kv`
    kv                   key, mod_revision, version (0 in a tombstone)
    request.revision     0 means the whole history, even any changes
                         that `self.revision` does not count yet
    request.limit        how many keys to return; 0 means all
    Result(kvs, count)   `count` ignores the limit

Raise `RequestError(FUTURE_REVISION)` for a revision after `self.revision`, and
`RequestError(COMPACTED)` for one before `self.compact_revision`.
""",
    hints=Hints(
        question="Which one change to a key decides what a read at some revision sees of it?",
        rule="etcd's data model: a read sees each key's last change at or before its revision. If "
        "that change is a tombstone, the key does not exist.",
        near_solution="Reject the two kinds of bad revision, of which 0 is neither. Go through the "
        "history up to the revision, and keep each key's last `kv` in a dict. Only then drop the "
        "tombstones. Sort the rest, count them, and apply the limit last.",
    ),
    class_name="Store",
    function="range",
    succeeds="asked_first",
)

TXN = Method(
    name="txn",
    optional_on="operator",
    number=8,
    letter="h",
    title="Write the transaction",
    task="""
This `txn` ignores its conditions, so Bob still overwrites Ann. Check it, and then make it perform
`request.success` if all of `request.compares` hold, and `request.failure` otherwise. A plain get,
put or delete also comes here, as a transaction without conditions.

    self.holds(compare)       tests one condition
    self.perform(operation)   returns its result, and appends any changes
                              to `self.history`, at `self.revision + 1`

Increase `self.revision` only if a key has changed. If an operation raises `RequestError`, the
client must get that error, and the store must be as it was before the transaction.
""",
    hints=Hints(
        question="How can you tell that a branch has changed something, and how can you undo that?",
        rule="etcd's v3 API: a transaction is atomic. It increases the revision once if it "
        "modifies the store, however many keys it writes, and otherwise not at all.",
        near_solution="Choose the branch, and note the length of the history. If an operation "
        "raises, cut the history back to that length, and raise again. If the history has grown "
        "in the end, count one revision.",
    ),
    class_name="Store",
    function="txn",
    succeeds="transfer",
)

# --- quizzes --------------------------------------------------------------------------------------

WHO_COMPARES = Quiz(
    name="who_compares",
    question="A key has version 1 on all three members. The leader has appended a put of that key, "
    "but has not committed it yet. Now a transaction that requires version 2 arrives at a "
    "follower, and reaches the leader before the commit. Nothing fails. Does its comparison hold?",
    background=(
        "A key's version counts its puts since it was created.",
        "A transaction can write a key on the condition that it has a given version.",
    ),
    options=(
        Right(
            "Yes, although no member had version 2 when it arrived.",
            why="comparisons are evaluated when an entry is applied, after the entries before it",
        ),
        Wrong(
            "No, because the follower had version 1 when it arrived.",
            belief="",
            refuted_by="one-transaction-wins",
            because="The follower only forwards the transaction. In a similar case, two followers "
            "forward conflicting transactions, and their order in the log decides.",
            correction="The follower forwards the transaction without evaluating it.",
        ),
        Wrong(
            "No, because the leader still had version 1.",
            belief="M30",
            refuted_by="one-transaction-wins",
            because="The leader appends the transaction after the put, without evaluating it. In a "
            "similar case, it appends two conflicting transactions, and the second fails only when "
            "it is applied.",
            correction="The leader appends it after the put, without evaluating it yet.",
        ),
    ),
)

ATOMIC_REVISION = Quiz(
    name="atomic_revision",
    question="The store is at revision 7, and a transaction creates three keys. Later, a client "
    "reads the whole store with `--rev=8`. Which of the three keys does it see?",
    options=(
        Right("All three.", why="all the writes of a transaction share one revision"),
        Wrong(
            "Only the first, because the others have revisions 9 and 10.",
            belief="",
            refuted_by="v3-one-revision",
            because="All three keys are created in revision 8. In a similar case, a transaction "
            "moves money between two accounts, and both balances change in revision 4.",
            correction="The revision rises once per transaction, not once per key.",
        ),
        Wrong(
            "Those that fit into log entry 8.",
            belief="M17",
            refuted_by="v3-one-revision",
            because="Revision 8 is the whole transaction, whichever log entry holds it. In a "
            "similar case, a transaction moves money between two accounts, and one revision has "
            "both balances.",
            correction="A transaction is one entry, and a revision is not a log index.",
        ),
    ),
)

THE_NEXT_NAME = Quiz(
    name="the_next_name",
    optional=True,
    question="A v2 queue has the keys 21 and 22. The next `mk --in-order` creates key 30. What "
    "explains the gap?",
    options=(
        Right(
            "There were seven changes to other keys.",
            why="an in-order key is named after the etcd index, which all keys share",
        ),
        Wrong(
            "Seven jobs in this queue must have been removed or lost.",
            belief="M31",
            refuted_by="in-order",
            because="In a similar case, the keys are 1 and 4, although no job was ever removed.",
            correction="The keys of a queue increase, but need not be consecutive.",
        ),
        Wrong(
            "Each directory has its own counter, and seven commands were rejected.",
            belief="",
            refuted_by="in-order",
            because="In a similar case, nothing is rejected, but two writes to another key leave a "
            "gap between the keys 1 and 4.",
            correction="All directories share one counter, the etcd index.",
        ),
    ),
)

WHOSE_CLOCK = Quiz(
    name="whose_clock",
    optional=True,
    question="A v2 key has a TTL of 60 seconds. The clock of S2, a follower, runs twice as fast as "
    "it should. When does the key expire on S2?",
    options=(
        Right(
            "When S2 applies an entry in which the leader's time has passed the deadline.",
            why="expiry goes through the log, so it happens at the same index on every member",
        ),
        Wrong(
            "After 30 seconds, by S2's own clock.",
            belief="M32",
            refuted_by="ttl",
            because="In a similar case, x has a TTL of one second. By S2's clock, the deadline has "
            "long passed, but x is still there.",
            correction="A follower never expires a key by its own clock.",
        ),
        Wrong(
            "After exactly 60 seconds of real time.",
            belief="",
            refuted_by="ttl-leader-dies",
            because="In a similar case, the leader crashes. Until there is a new one, nobody logs "
            "the time, so a key outlives its TTL.",
            correction="The entry that expires the key must first reach S2.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    is_lettered=True,
    summary="Use revisions and transactions to update keys without losing other clients' changes.",
    exercises=(ASKED_FIRST, APPLY, ADD_SERVER, WHICH_INDEX, WHICH_REVISION, TRANSFER, RANGE, TXN),
    quizzes=(WHO_COMPARES, THE_NEXT_NAME, WHOSE_CLOCK, ATOMIC_REVISION),
    statements=(
        Statement("An unconditional read-modify-write can lose an update.", "lost-server"),
        Statement(
            "Comparisons are evaluated in log order, so only one of two conflicting transactions "
            "succeeds.",
            "one-transaction-wins",
        ),
        Statement("All the writes of a transaction share one revision.", "v3-one-revision"),
    ),
)
