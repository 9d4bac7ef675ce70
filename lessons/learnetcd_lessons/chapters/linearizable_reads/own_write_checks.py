"""The checks of the exercise `read_own_write`, and the faults that its task allows."""

from functools import partial

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.cluster.request import status_of
from learnetcd_lessons.checks.client_programs.faults import UNRELATED_WRITE, Fault, RandomFaults
from learnetcd_lessons.checks.client_programs.requests import (
    ME,
    header_revision,
    own_requests,
    request_number,
)
from learnetcd_lessons.checks.client_programs.scenarios import RANDOM_FAULTS
from learnetcd_lessons.checks.connection import Connection
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.goals import Operation, reads, writes
from learnetcd_lessons.checks.run import Run


def applied_index(operation: Operation) -> int:
    """How much of the log the member had applied when it responded."""
    assert operation.record.answer is not None, "the operation was acknowledged"
    return operation.record.answer.raft_index


def check_reads_own_write(run: Run, result: object) -> str:
    """The result was read from a store that had applied the program's write."""
    own_writes = [
        write for write in writes(run, "primary") if write.value == ME and write.api == "v3"
    ]
    if not own_writes:
        return "your program did not write its name to the key `primary`."
    matching = [read for read in reads(run, "primary") if read.value == result and read.api == "v3"]
    if not matching:
        return f"your program returned {result!r}, but none of its reads returned that value."
    if all(applied_index(read) < applied_index(own_writes[0]) for read in matching):
        stale = matching[-1].record
        return (
            f"your program returned {result!r} from a member that had not applied your write. "
            f"Your write created revision {header_revision(own_writes[0].record)}, but "
            f"{member_name(stale.member)} was at revision {header_revision(stale)} when it "
            f"answered request {request_number(run, stale)}."
        )
    return ""


def check_value_is_not_older(run: Run, result: object) -> str:
    """The result is not from an earlier revision, which even a current member can be asked for."""
    values = [write.value for write in writes(run, "primary")]
    if result not in values[values.index(ME) :]:
        return f"your program returned {result!r}, which was written before your own value."
    return ""


def explain_own_write(run: Run) -> str:
    """Name the mistake of a program whose last read failed, or was good enough to return."""
    own_writes = [write for write in writes(run, "primary") if write.value == ME]
    if not own_writes:
        return ""
    last = own_requests(run)[-1]
    if status_of(last) == "unknown":
        return "Only a serializable read works without a quorum."
    if status_of(last) == "rejected":
        return "A lagging member rejects a read at a revision that it has not reached. Try again."
    written_at = applied_index(own_writes[0])
    current = [read for read in reads(run, "primary") if applied_index(read) >= written_at]
    created = f"Your write created revision {header_revision(own_writes[0].record)}"
    if len(current) > 3:  # the program kept reading after it had a valid result
        if current[-1].value != ME:
            newer = current[-1].value
            return (
                f"Another client has written {newer!r} since, which is a valid result. Your own "
                "value will never come back."
            )
        return f"{created}, and a member at that revision or a later one has applied it."
    return ""


def overwrite(connection: Connection) -> None:
    """Write a value that the key has not had before."""
    connection.other_client("Elm").put("primary", f"db{connection.latest_revision()}")
    connection.execute("settle")


def lag(follower: int, connection: Connection) -> None:
    """Let all members catch up, and then partition a follower."""
    connection.execute(f"heal; run 300 ms; cut 1>{follower}")


OWN_WRITE_FAULTS = RandomFaults(
    ClientScenario(
        RANDOM_FAULTS,
        "elect S1; v3 put S1 primary=rome; settle; cut 1>2; v3 put S1 primary=oslo; settle",
        setup="api v3; profile etcd-3.5",
        balanced=True,
    ),
    (
        Fault("Elm writes the key", overwrite),
        UNRELATED_WRITE,
        Fault("S2 starts to lag", partial(lag, 2)),
        Fault("S3 starts to lag", partial(lag, 3)),
    ),
    requests=4,
    check_run=check_value_is_not_older,
)
