"""The table of truth: what each request does in each situation.

A column is one cluster of three. `play` brings it into its situation, and sends all requests to one
member, in order. It then ends the faults, and reads the keys. A cell is one of:

    ok: 600                    with the result, if the request has one
    rejected: etcd's message
    unavailable                a timeout or a refused connection, which etcdctl does not tell apart

`etcd.json` has the cells of real etcd, and tests/oracle/test_truth.py refreshes it.
"""

import json
import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

RECORDED = Path(__file__).with_name("etcd.json")
FOUNDERS = ("S1", "S2", "S3")
QUOTA_BYTES = 150_000
UNAVAILABLE = "unavailable"


class FailedError(Exception):
    """A request has failed. The message is that of the front end."""

    def cell(self):
        if "timed out" in str(self):
            return UNAVAILABLE
        if rejection := re.search(r"etcdserver: ([\w :]*\w)", str(self)):
            return f"rejected: {rejection[1]}"
        if "has been compacted" in str(self):
            return "rejected: mvcc: required revision has been compacted"
        assert re.search("deadline|refused|is down|no response|without a response", str(self)), str(
            self
        )
        return UNAVAILABLE


@dataclass(frozen=True)
class Request:
    """A request in the words of each front end. One that has none for it uses its `etcdctl`."""

    etcdctl: str
    python: Callable | None = None
    """Takes a member of a `Cluster`."""
    action: tuple[str, str] | None = None
    """An action of the TUI, and what its user types."""
    result: str = ""
    """The pattern of the result in etcdctl's output, if the result is compared."""
    stdin: str = ""


# -- requests -------------------------------------------------------------------------------------


def put(key, value):
    return Request(f"put {key} {value}", lambda at: at.put(key, value), ("put", f"{key}={value}"))


def compact(revision):
    line = f"compaction {revision} --physical"
    return Request(line, lambda at: at.compact(revision), ("ask_v3", f"compact {revision}"))


LARGE_PUT = put("filler", "x" * 15_000)
DISARM = Request("alarm disarm")


def client_requests(renewed, revoked):
    """The rows of a client. The renewal is the first, so that it meets a failover."""
    return {
        "keep_alive": Request(
            f"lease keep-alive --once {renewed:x}",
            lambda at: at.keep_alive(renewed),
            ("ask_v3", f"lease keep-alive {renewed}"),
            result=r"TTL\((\d+)\)",
        ),
        "time to live": Request(
            f"lease timetolive {renewed:x}", action=("ask_v3", f"lease timetolive {renewed}")
        ),
        "put": put("k/put", "new"),
        "get": Request("get k/read", lambda at: at.get("k/read"), ("get", "k/read"), r"\n(\w+)"),
        "get, serializable": Request(
            "get k/read --consistency=s",
            lambda at: at.get("k/read", serializable=True),
            ("get", "k/read serializable"),
            result=r"\n(\w+)",
        ),
        "get at a revision": Request(
            "get k/read --rev=2",
            lambda at: at.get("k/read", revision=2),
            ("ask_v3", "get k/read revision:2"),
            result=r"\n(\w+)",
        ),
        "watch": Request(
            "watch k/read --rev=2",
            lambda at: at.watch("k/read", revision=2),
            ("ask_v3", "watch k/read revision:2"),
            result=r"PUT\nk/read\n(\w+)",
        ),
        "delete": Request(
            "del k/delete", lambda at: at.delete("k/delete"), ("more", "delete k/delete"), r"(\d+)"
        ),
        "compare_and_swap": Request(
            "txn",
            lambda at: at.compare_and_swap("k/swap", "old", "new"),
            ("ask_v3", "txn if value(k/swap)=old then put k/swap=new"),
            stdin='value("k/swap") = "old"\n\nput k/swap new\n\n\n',
        ),
        "grant_lease": Request(
            "lease grant 600", lambda at: at.grant_lease(600), ("ask_v3", "lease grant 600")
        ),
        "revoke_lease": Request(
            f"lease revoke {revoked:x}",
            lambda at: at.revoke_lease(revoked),
            ("ask_v3", f"lease revoke {revoked}"),
        ),
        "compact": compact(3),
    }


def list_alarms(etcd, member):
    return "NOSPACE" if "NOSPACE" in etcd.etcdctl(member, "alarm list") else "none"


def list_members(etcd, member):
    return len(etcd.etcdctl(member, "member list").splitlines())


def save_snapshot(etcd, member):
    etcd.etcdctl(member, "snapshot save backup.db")


def write_after_compaction(etcd, member):
    status = etcd.etcdctl(member, "get k/read -w json")
    etcd.send(member, compact(json.loads(status)["header"]["revision"]))
    etcd.send(member, DISARM)
    etcd.send(member, LARGE_PUT)


def defragment(etcd, member):
    etcd.etcdctl(member, "defrag")


def write_after_defragmentation(etcd, member):
    if list_alarms(etcd, member) == "NOSPACE":
        etcd.etcdctl(member, "defrag --cluster")
        etcd.send(member, DISARM)
    etcd.send(member, LARGE_PUT)


def add_voter(etcd, member):
    voter = etcd.add(member, learner=False)
    etcd.let_connections_age()
    etcd.remove(member, voter)


def promote_learner(etcd, member):
    learner = etcd.add(member, learner=True)
    etcd.promote(member, learner)
    etcd.let_connections_age()
    etcd.remove(member, learner)


def remove_bystander(etcd, member):
    etcd.remove(member, etcd.bystander)


OPERATIONS = {
    "alarm list": list_alarms,
    "member list": list_members,
    "snapshot save": save_snapshot,
    "compact, disarm and put": write_after_compaction,
    "defrag": defragment,
    "defrag all, disarm and put": write_after_defragmentation,
    "add a voter": add_voter,
    "add and promote a learner": promote_learner,
    "remove a member": remove_bystander,
}
"""The rows of an operator. Each ends at its first failure."""


def check_health(etcd, member):
    try:
        etcd.etcdctl(member, "endpoint health")
    except FailedError:
        return "unhealthy"
    return "healthy"


def add_two_learners(etcd, member):
    first = etcd.add(member, learner=True, start=False)
    try:
        etcd.add(member, learner=True, start=False)
    finally:
        etcd.remove(member, first)


def undo_mistyped_addition(etcd, member):
    etcd.remove(member, etcd.add(member, learner=False, start=False))


REPAIRS = {
    "endpoint health": check_health,
    "add two learners": add_two_learners,
    "add and remove an unstarted voter": undo_mistyped_addition,
}
"""More such rows, which the paper's profile does not play."""


# -- situations: each returns the member that gets the requests -----------------------------------


def at_leader(etcd, leader, follower):
    return leader


def at_follower(etcd, leader, follower):
    return follower


def at_learner(etcd, leader, follower):
    return etcd.add(leader, learner=True)


def at_removed_member(etcd, leader, follower):
    etcd.crash(follower)
    etcd.settle()
    etcd.remove(leader, follower)
    etcd.restart(follower)
    etcd.wait_for_exit(follower)
    return follower


def after_leader_removal(etcd, leader, follower):
    etcd.remove(leader, leader)
    etcd.wait_for_exit(leader)
    etcd.make_leader(follower)
    return follower


def at_paused_member(etcd, leader, follower):
    etcd.pause(follower)
    return follower


def at_isolated_follower(etcd, leader, follower):
    return _isolate(etcd, follower)


def at_isolated_leader(etcd, leader, follower):
    return _isolate(etcd, leader)


def _isolate(etcd, member):
    etcd.isolate(member)
    etcd.wait_for_leader_loss(member)
    etcd.send(etcd.wait_for_leader(), put("k/read", "third"))
    return member


def during_failover(etcd, leader, follower):
    etcd.crash(leader)
    return follower


def with_follower_down(etcd, leader, follower):
    etcd.crash(follower)
    return leader


def without_quorum(etcd, leader, follower):
    etcd.crash(etcd.bystander)
    etcd.crash(leader)
    etcd.wait_for_leader_loss(follower)
    return follower


def restarted_alone(etcd, leader, follower):
    for member in FOUNDERS:
        etcd.crash(member)
    etcd.restart(follower)
    etcd.expect_silence(follower)
    return follower


def with_full_database(etcd, leader, follower):
    with suppress(FailedError):
        for _ in range(30):
            etcd.send(leader, LARGE_PUT)
            etcd.settle()
    return leader


def after_compaction(etcd, leader, follower):
    etcd.send(leader, compact(5))
    return leader


SITUATIONS = {
    "removed member, restarted": at_removed_member,
    "paused member": at_paused_member,
    "isolated follower": at_isolated_follower,
    "isolated leader": at_isolated_leader,
    "no quorum": without_quorum,
    "restarted without a quorum": restarted_alone,
    "learner": at_learner,
    "leader": at_leader,
    "follower": at_follower,
    "failover": during_failover,
    "leader removed": after_leader_removal,
    "one follower down": with_follower_down,
    "full database": with_full_database,
    "after a compaction": after_compaction,
}


# -- playing --------------------------------------------------------------------------------------


def recorded_table():
    return json.loads(RECORDED.read_text())


def quota_of(situation):
    return QUOTA_BYTES if situation == "full database" else 0


def play(etcd, situation, operations):
    """Return the cells of one column."""
    leader = etcd.wait_for_leader()
    follower, etcd.bystander = (name for name in FOUNDERS if name != leader)
    requests = client_requests(*_write_keys(etcd, leader))
    member = SITUATIONS[situation](etcd, leader, follower)

    cells = {row: outcome(etcd.send, member, request) for row, request in requests.items()}
    cells |= {row: outcome(operation, etcd, member) for row, operation in _in_order(operations)}

    etcd.end_faults()
    survivor = etcd.wait_for_leader()
    cells["keys"] = _read_keys(etcd, survivor)
    etcd.force_new_cluster(survivor)
    cells["keys after --force-new-cluster"] = _read_keys(etcd, survivor)
    if cells["snapshot save"] == "ok":
        etcd.restore(survivor, "backup.db")
        cells["keys after snapshot restore"] = _read_keys(etcd, survivor)
    return cells


def _in_order(operations):
    """The removal comes last, because it leaves only two members."""
    return sorted(operations.items(), key=lambda item: item[1] is remove_bystander)


def outcome(function, *arguments):
    """Call a function, and return its cell."""
    try:
        result = function(*arguments)
    except FailedError as error:
        return error.cell()
    return "ok" if result is None else f"ok: {result}"


FIRST_WRITES = (("k/read", "first"), ("k/read", "second"), ("k/delete", "old"), ("k/swap", "old"))


def _write_keys(etcd, leader):
    """Give each request a key of its own, and return two leases."""
    for key, value in FIRST_WRITES:
        etcd.send(leader, put(key, value))
    leases = []
    for key in ("k/renew", "k/revoke"):
        lease = etcd.etcdctl(leader, "lease grant 600").split()[1]
        etcd.etcdctl(leader, f"put {key} old --lease={lease}")
        leases.append(int(lease, 16))
    etcd.settle()
    return leases


def _read_keys(etcd, member):
    words = etcd.etcdctl(member, "get k/ --prefix").replace("k/", "").split()
    return " ".join(f"{key}={value}" for key, value in zip(words[::2], words[1::2], strict=True))


def result_in(output, request):
    """The result in etcdctl's output. A watch may have none."""
    if not request.result:
        return None
    found = re.search(request.result, output)
    if found is None:
        raise FailedError(output or "no response")
    return found[1]
