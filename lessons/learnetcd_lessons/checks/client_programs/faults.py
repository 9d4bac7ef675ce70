"""The faults that an exercise can allow for its client program, and seeded schedules of them.

    RandomFaults(start, (PAUSE, LOST_RESPONSE, Fault("Elm claims the key", claim_as_elm)))

A `Fault` happens between two of the program's requests, and a `Timeout` happens to one of them. A
*schedule* says when: `(("request 2", PAUSE), ("write 1", LOST_RESPONSE))`.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from itertools import product
from random import Random
from typing import TYPE_CHECKING, TypeAlias

from learnetcd.etcd.member.request import Request
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.decisions import CutClient, HealClient, PauseClient, ResumeClient

if TYPE_CHECKING:
    from learnetcd_lessons.checks.connection import Connection
    from learnetcd_lessons.checks.exercise import ClientScenario
    from learnetcd_lessons.checks.run import Run

TIMEOUT_S = 1
"""How long the client waits before it gives up on a request that a fault has hit."""
MAX_FAULTS = 8
"""The most faults in one seeded schedule."""


@dataclass(frozen=True, slots=True)
class Fault:
    """Something that happens between two requests, such as another client's write."""

    description: str
    """A clause: `Elm claims the key`."""
    action: Callable[[Connection], object]


@dataclass(frozen=True, slots=True)
class Timeout:
    """A way in which a request ends without a response."""

    description: str
    """What follows the request's name: `is lost`."""
    send: Callable[[Connection, Request], int]
    """Sends the request in this way, and returns its ID."""
    only_writes: bool = True


Schedule: TypeAlias = tuple[tuple[str, Fault | Timeout], ...]


@dataclass(frozen=True, slots=True)
class RandomFaults:
    """The faults that a task allows, and the runs that mix them."""

    scenario: ClientScenario
    """The name, cluster and start of each run."""
    allowed: tuple[Fault | Timeout, ...]
    seeds: int = 20
    """The number of seeded runs."""
    requests: int = 6
    """Faults are scheduled for this many of the program's first requests."""
    at_each_request: tuple[Fault | Timeout, ...] = ()
    """Faults that also get a run of their own for each of those requests."""
    last: Fault | None = None
    """What happens after the other faults in every run, even if the program has already ended."""
    check_run: Callable[[Run, object], str] | None = None
    """A stricter check, which follows the exercise's own in these runs."""

    def schedules(self) -> Iterator[Schedule]:
        """Yield a schedule for each run. They are the same in every check."""
        for fault, number in product(self.at_each_request, range(1, self.requests + 1)):
            yield ((f"request {number}", fault),)
        for fault in self.allowed:  # so that no fault depends on the luck of a seed
            if isinstance(fault, Fault) and fault not in self.at_each_request:
                yield (("request 2", fault),)
        for seed in range(self.seeds):
            random = Random(seed)
            faults = random.choices(self.allowed, k=random.randint(2, MAX_FAULTS))
            yield tuple((self._choose_time(fault, random), fault) for fault in faults)

    def _choose_time(self, fault: Fault | Timeout, random: Random) -> str:
        if isinstance(fault, Timeout) and fault.only_writes:
            return f"write {random.randint(1, self.requests // 2)}"
        return f"request {random.randint(1, self.requests)}"


def at_first_requests(count: int, fault: Fault | Timeout) -> Schedule:
    """Schedule a fault for each of the program's first requests."""
    return tuple((f"request {number + 1}", fault) for number in range(count))


def shrink(schedule: Schedule, fails: Callable[[Schedule], object]) -> Schedule:
    """Remove faults from a failing schedule until each remaining one is needed for the failure."""
    for position in range(len(schedule)):
        shorter = schedule[:position] + schedule[position + 1 :]
        if fails(shorter):
            return shrink(shorter, fails)
    return schedule


# --- between requests -----------------------------------------------------------------------------


def pause(seconds: int) -> Fault:
    """The program's process stands still, while the cluster goes on."""

    def stand_still(connection: Connection) -> None:
        connection.runner.execute(PauseClient(connection.name))
        connection.wait_until(lambda: False, seconds * 1000)
        connection.runner.execute(ResumeClient(connection.name))

    return Fault(f"your program pauses for {seconds} s", stand_still)


def replace_leader(connection: Connection) -> None:
    """Crash the leader, and restart it once the others have elected a new one."""
    leader = member_name(connection.wait_for_leader())
    connection.execute(f"heal; crash {leader}")
    connection.wait_for_leader()
    connection.execute(f"restart {leader}; run 300 ms")


def isolate_member(connection: Connection) -> None:
    """Partition the program's member from the other two, and end any earlier partition."""
    isolated = connection.member.removeprefix("S")
    others = "123".replace(isolated, "")
    connection.execute(f"heal; run 300 ms; partition {isolated}|{others}")
    connection.wait_for_leader()


def compact_history(connection: Connection) -> None:
    """Compact at the latest revision, after two writes that move it past every bookmark."""
    etcd = connection.other_client("Elm")
    etcd.put("clock", "1")
    etcd.compact(etcd.put("clock", "2"))
    connection.execute("settle")


FAILOVER = Fault("the leader crashes, and is replaced", replace_leader)
PARTITION = Fault("your member is partitioned from the others", isolate_member)
COMPACTION = Fault("the history is compacted", compact_history)
UNRELATED_WRITE = Fault(
    "Elm writes an unrelated key", lambda connection: connection.other_client("Elm").put("y", "1")
)

# --- timeouts -------------------------------------------------------------------------------------


def lose_response(connection: Connection, request: Request) -> int:
    """Let the member execute a request, while its responses do not reach the client."""
    connection.runner.execute(CutClient(connection.name, requests=False))
    request_id = connection.submit(connection.member_id, request)
    _give_up(connection, request_id)
    connection.runner.execute(HealClient(connection.name))
    return request_id


def lose_write(connection: Connection, request: Request) -> int:
    """Drop a write on its way from a follower to the leader."""
    request_id, link = _send_to_follower(connection, request)
    connection.execute(f"drop {link} proposal")
    _give_up(connection, request_id)
    return request_id


def delay_write(responses: int, connection: Connection, request: Request) -> int:
    """Hold a write on its way to the leader, until the program has had some more responses."""
    request_id, link = _send_to_follower(connection, request)
    connection.hold_write(link, responses)
    _give_up(connection, request_id)
    return request_id


def crash_leader(connection: Connection, request: Request) -> int:
    """Crash the leader just after it has sent a write to its followers."""
    connection.member = member_name(connection.wait_for_leader())
    request_id = connection.submit(connection.member_id, request)
    connection.execute("run 3 ms")
    replace_leader(connection)
    return request_id


def _send_to_follower(connection: Connection, request: Request) -> tuple[int, str]:
    """Return the request's ID, and the link on which the follower is forwarding it."""
    leader = connection.wait_for_leader()
    if connection.member_id == leader:
        connection.switch_member()
    follower = connection.member_id
    connection.wait_until(lambda: connection.runner.world.member(follower).raft.leader == leader)
    return connection.submit(follower, request), f"{connection.member}>{member_name(leader)}"


def _give_up(connection: Connection, request_id: int) -> None:
    connection.wait_until(lambda: False, TIMEOUT_S * 1000)
    connection.cancel(request_id)


def late_commit(responses: int) -> Timeout:
    """A write times out, but commits after this many further responses."""
    later = "your next request" if responses == 1 else f"{responses} more requests"
    return Timeout(
        f"times out, but reaches the leader after {later}", partial(delay_write, responses)
    )


LOST_RESPONSE = Timeout("is executed, but its response is lost", lose_response, only_writes=False)
LOST_WRITE = Timeout("is lost on its way to the leader", lose_write)
WRITE_TIMEOUTS = (
    Timeout(LOST_RESPONSE.description, lose_response),
    LOST_WRITE,
    Timeout("is in progress when the leader crashes", crash_leader),
    late_commit(1),
    late_commit(2),
    late_commit(3),
)
"""All the ways in which a write can time out."""
