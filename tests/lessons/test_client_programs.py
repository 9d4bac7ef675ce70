"""Client programs that lessons may ask for: each with a right one, a naive one, and its judge.

An author can begin with the weathers and the judge of one of them.
"""

import re
from collections.abc import Callable

import pytest

from learnetcd_lessons.chapters.keys_revisions_and_transactions.exercises import TRANSFER
from learnetcd_lessons.checks.client_programs.check import first_mistake
from learnetcd_lessons.checks.client_programs.watchdog import StopProgram
from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused
from learnetcd_lessons.checks.exercise import ClientProgram, ClientScenario, Hints
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import exercise_by_id

NO_FAULTS = ClientScenario("calm", "elect S1; settle")
HINTS = Hints("?", "", "")


def exercise(checker: Callable[[Run, object], str], *scenarios: ClientScenario) -> ClientProgram:
    return ClientProgram("x", "X", "", HINTS, scenarios=scenarios, check_run=checker)


# --- a reader that never goes back in time --------------------------------------------------------


def check_monotonic_reads(run: Run, seen: object) -> str:
    """The values are numbers that grow."""
    assert isinstance(seen, list)
    return "" if seen == sorted(seen) else f"your program read {', '.join(seen)}: it went back."


READER = exercise(
    check_monotonic_reads,
    ClientScenario(
        "One member is behind",
        "elect S1; put S1 x=1; settle; cut 12|3; put S1 x=2; settle",
        (("request 4", "heal; settle"),),
        balanced=True,
    ),
)


def read_naively(client: Client, me: str) -> list[str]:
    return [client.get("x", quorum=False).value for _ in range(6)]


def read_monotonically(client: Client, me: str) -> list[str]:
    latest, seen = 0, []
    while len(seen) < 6:
        found = client.get("x", quorum=False)
        if found.etcd_index >= latest:
            latest = found.etcd_index
            seen.append(found.value)
    return seen


# --- a watcher that misses nothing ----------------------------------------------------------------


def check_no_missed_events(run: Run, seen: object) -> str:
    """All four values, in order."""
    return "" if seen == ["1", "2", "3", "4"] else f"your program saw {seen}."


WATCHER = exercise(
    check_no_missed_events,
    ClientScenario(
        "Another client writes between two requests",
        "elect S1; put S1 x=1; settle",
        (
            ("request 1", "settle; put S1 x=2; settle; put S1 x=3; settle"),
            ("request 3", "settle; put S1 x=4; settle"),
        ),
    ),
    ClientScenario(
        "The member dies that is watched",
        "elect S1; put S1 x=1; settle",
        (
            ("request 2", "crash S1; elect S2; put S2 x=2; settle; put S2 x=3; settle"),
            ("request 4", "put S2 x=4; settle"),
        ),
    ),
)


def watch_naively(client: Client, me: str) -> list[str]:
    return [client.get("x").value, *(client.watch("x").value for _ in range(3))]


def watch_all(client: Client, me: str) -> list[str]:
    found = client.get("x")
    seen = [found.value]
    while len(seen) < 4:
        try:
            found = client.watch("x", since=found.modified_index + 1)
        except NoAnswer:
            continue
        seen.append(found.value)
    return seen


# --- a lock with a fencing number -----------------------------------------------------------------


def check_no_stale_overwrite(run: Run, result: object) -> str:
    """What a later holder wrote must stay."""
    last = [response.value for response in written_nodes(run, "/data")][-1]
    return "" if last.endswith("other") else f"in the end /data is {last!r}, of an earlier holder."


def written_nodes(run: Run, key: str):
    responses = (record.answer for record in run.world.clients.values())
    events = (response.event for response in responses if response is not None and response.event)
    return [event.node for event in events if event.action != "get" and event.node.key == key]


PAUSE = "run 12 s; put S1 lock=other prev_exist:off; settle; put S1 data={index}:other; settle"
LOCK = exercise(
    check_no_stale_overwrite,
    ClientScenario(
        "A long pause after the lock", "elect S1; settle", (("write 1", f"settle; {PAUSE}"),)
    ),
    ClientScenario("A long pause before the write", "elect S1; settle", (("request 2", PAUSE),)),
)


def write_with_lock(client: Client, me: str) -> None:
    client.put("lock", me, prev_exist=False, ttl=5)
    client.get("data")
    client.put("data", f"0:{me}")


def write_with_fence(client: Client, me: str) -> None:
    fence = client.put("lock", me, prev_exist=False, ttl=5).modified_index
    found = client.get("data")
    try:
        if found is None:
            client.put("data", f"{fence}:{me}", prev_exist=False)
        elif int(found.value.partition(":")[0]) < fence:
            client.put("data", f"{fence}:{me}", prev_index=found.modified_index)
    except Refused:
        pass  # a later holder was faster


# --- a worker at a queue --------------------------------------------------------------------------


def check_no_job_done_twice(run: Run, done: object) -> str:
    """The other worker has taken the first job."""
    return "" if done == ["cook", "wash"] else f"your program did {done}; another one did mow."


QUEUE = exercise(
    check_no_job_done_twice,
    ClientScenario(
        "Another worker takes a job",
        "elect S1; post S1 jobs=mow; post S1 jobs=cook; post S1 jobs=wash; settle",
        (("request 1", "settle; delete S1 jobs/00000000000000000001; settle"),),
    ),
)


def work_naively(client: Client, me: str) -> list[str]:
    return [job.value for job in client.list("jobs")]


def work(client: Client, me: str) -> list[str]:
    done = []
    for job in client.list("jobs"):
        try:
            client.delete(job.key.removeprefix("/"), prev_index=job.modified_index)
        except Refused:
            continue  # another worker has it
        done.append(job.value)
    return done


@pytest.mark.parametrize(
    ("task", "right", "naive", "expected"),
    [
        (
            READER,
            read_monotonically,
            read_naively,
            "One member is behind: your program read 2, 2, 1",
        ),
        (WATCHER, watch_all, watch_naively, "waits for a change of x that never comes"),
        (LOCK, write_with_fence, write_with_lock, "in the end /data is '0:me', of an earlier"),
        (
            QUEUE,
            work,
            work_naively,
            "your program did ['mow', 'cook', 'wash']; another one did mow",
        ),
    ],
)
def test_a_correct_program_passes_and_a_naive_one_gets_its_mistake(task, right, naive, expected):
    assert first_mistake(task, right) == ("", None)
    mistake, run = first_mistake(task, naive)
    assert expected in mistake
    assert run is not None


def test_a_client_can_put_get_delete_and_see_rejections():
    client = Client(NO_FAULTS)
    assert client.put("x", "1").value == "1"
    found = client.get("x")
    assert found is not None
    assert (found.value, found.modified_index) == ("1", 1)
    with pytest.raises(Refused, match="105"):
        client.put("x", "2", prev_exist=False)
    client.delete("x", prev_value="1")
    assert client.get("x") is None


def test_external_storage_rejects_a_stale_fencing_token():
    client = Client(ClientScenario("elm", "elect S1; settle", (("save 1", "put S1 saved=7:elm"),)))
    client.save("me", 5)
    client.sleep(1)
    with pytest.raises(Refused, match="fencing token 7"):
        client.save("me", 5)
    client.save("me")  # without a number, nothing is compared
    with pytest.raises(Refused, match="fencing token 7"):
        client.save("me", 1)


def test_after_a_lost_response_a_client_tries_the_next_member():
    client = Client(
        ClientScenario("lost", "elect S1; settle", (("write 1", "cut 1|23; crash S1; elect S2"),))
    )
    with pytest.raises(NoAnswer):
        client.put("x", "1")
    assert client.member == "S2"
    assert client.get("x") is None


def test_an_idle_watch_times_out_and_the_client_tries_the_next_member():
    client = Client(NO_FAULTS)
    client.put("x", "1")
    began = client.run().world.now
    with pytest.raises(NoAnswer):
        client.watch("x", timeout_s=10)
    assert client.run().world.now - began >= 10_000
    assert client.member == "S2"
    assert client.watch("x", since=1).value == "1"


def test_a_program_that_never_ends_is_stopped():
    client = Client(NO_FAULTS)
    for _ in range(50):
        client.get("x")
    with pytest.raises(StopProgram, match="still running after 50 requests"):
        client.get("x")


@pytest.mark.parametrize("balance", ["10-7", "-", "3.0"])
def test_a_balance_that_is_not_an_integer_gets_feedback(balance: str):
    mistake, _ = first_mistake(TRANSFER, lambda etcd, me: etcd.put("ann", balance))
    assert "other than an integer" in mistake


@pytest.mark.parametrize(
    ("tries", "expected"), [(4, "none of its reads"), (999, "results vary: .*primary=bern")]
)
def test_a_loop_is_not_blamed_for_a_stale_value_that_it_ignored(tries, expected):
    def read_own_write(etcd, me):
        etcd.put("primary", me)
        values = (etcd.get("primary", serializable=True) for _ in range(tries))
        return me if me in values else None

    mistake, _ = first_mistake(exercise_by_id("9.6")[1], read_own_write)
    assert re.search(expected, mistake)
    assert "when it answered" not in mistake
