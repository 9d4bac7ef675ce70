"""The races: faults that strike while a request is under way, so that it has several outcomes.

Each race starts from a healthy cluster in which x=old, and returns what its clients saw. A request
that `begin` sends uses a connection that is already open, as a client library does.

`races.json` has the outcomes that real etcd has shown, and tests/oracle/test_truth.py adds to it.
"""

import json
from contextlib import suppress
from itertools import count
from pathlib import Path

from tests.truth.table import DISARM, FOUNDERS, FailedError, compact, outcome, put

RECORDED = Path(__file__).with_name("races.json")
QUOTA_BYTES = 700_000
LARGE_PUT = put("filler", "x" * 100_000)

SHORT_S = 0.3
LONG_S = 7.5
"""Longer than a member takes to time a request out, and shorter than a client's deadline."""


def read(etcd, member, flags=""):
    return etcd.etcdctl(member, f"get x --print-value-only {flags}").strip()


def final_value(etcd):
    """End the faults, and let whatever is still under way take effect."""
    etcd.end_faults()
    for member in FOUNDERS:
        etcd.wait_until_serving(member)
    etcd.settle()
    return f"x={read(etcd, etcd.wait_for_leader())}"


def overwrite(etcd):
    etcd.send(etcd.wait_for_leader(), put("x", "Bob"))


# -- SIGSTOP --------------------------------------------------------------------------------------


def wait_at_paused_follower(etcd, leader, follower, other):
    connection = etcd.connect(follower)
    etcd.pause(follower)
    connection.begin(put_value="Ann")
    during = connection.response_within(LONG_S)
    connection.close()
    return during


def outlast_pause(etcd, leader, follower, other):
    connection = etcd.connect(follower)
    etcd.pause(follower)
    connection.begin(put_value="Ann")
    during = connection.response_within(SHORT_S)
    value = final_value(etcd)
    return f"{during}, then {connection.response_within(LONG_S)}, {value}"


def give_up_at_paused_follower(etcd, leader, follower, other):
    _give_up_at_paused(etcd, follower)
    overwrite(etcd)
    return final_value(etcd)


def give_up_at_paused_leader(etcd, leader, follower, other):
    _give_up_at_paused(etcd, leader)
    etcd.wait_for_new_leader(leader)
    overwrite(etcd)
    return final_value(etcd)


def give_up_and_kill(etcd, leader, follower, other):
    _give_up_at_paused(etcd, follower)
    overwrite(etcd)
    etcd.crash(follower)
    return final_value(etcd)


def _give_up_at_paused(etcd, member):
    connection = etcd.connect(member)
    etcd.pause(member)
    connection.begin(put_value="Ann")
    connection.response_within(SHORT_S)
    connection.close()


def etcdctl_at_paused_follower(etcd, leader, follower, other):
    etcd.pause(follower)
    response = outcome(etcd.etcdctl, follower, "put x Ann")
    overwrite(etcd)
    return f"{response}, {final_value(etcd)}"


# -- SIGKILL and restarts -------------------------------------------------------------------------


def kill_follower_during_write(etcd, leader, follower, other):
    return _kill_during_write(etcd, follower)


def kill_leader_during_write(etcd, leader, follower, other):
    return _kill_during_write(etcd, leader)


def _kill_during_write(etcd, member):
    connection = etcd.connect(member)
    connection.begin(put_value="Ann")
    etcd.wait_for_a_moment()
    etcd.crash(member)
    return f"{connection.response_within(LONG_S)}, {final_value(etcd)}"


def write_without_quorum(etcd, leader, follower, other):
    connection = etcd.connect(leader)
    etcd.crash(follower)
    etcd.crash(other)
    connection.begin(put_value="Ann")
    early = connection.response_within(6)
    return f"{early}, then {connection.response_within(LONG_S)}, {final_value(etcd)}"


def read_after_restart(etcd, leader, follower, other):
    etcd.crash(follower)
    overwrite(etcd)
    etcd.restart(follower)
    return f"x={etcd.read_serializably(follower)}"


def give_up_before_quorum(etcd, leader, follower, other):
    for member in FOUNDERS:
        etcd.crash(member)
    etcd.restart(follower)
    connection = etcd.connect(follower, is_ready=False)
    connection.begin(put_value="Ann")
    response = connection.response_within(SHORT_S)
    connection.close()
    return f"{response}, {final_value(etcd)}"


# -- repairs --------------------------------------------------------------------------------------


def disarm_without_defrag(etcd, leader, follower, other):
    with suppress(FailedError):
        for _ in count():
            etcd.send(leader, LARGE_PUT)
    etcd.settle()
    revision = json.loads(etcd.etcdctl(leader, "get x -w json"))["header"]["revision"]
    etcd.send(leader, compact(revision))
    etcd.send(leader, DISARM)
    response = outcome(etcd.send, leader, put("x", "Ann"))
    etcd.etcdctl(leader, "defrag --cluster")
    etcd.settle()
    etcd.send(leader, DISARM)
    return response


RACES = {
    "wait at a paused follower": wait_at_paused_follower,
    "outlast a pause": outlast_pause,
    "give up at a paused follower": give_up_at_paused_follower,
    "give up at a paused leader": give_up_at_paused_leader,
    "give up at a paused follower, and kill it": give_up_and_kill,
    "etcdctl at a paused follower": etcdctl_at_paused_follower,
    "kill a follower during its write": kill_follower_during_write,
    "kill a leader during its write": kill_leader_during_write,
    "write without a quorum": write_without_quorum,
    "serializable read after a restart": read_after_restart,
    "give up at a member that restarts alone": give_up_before_quorum,
    "compact and disarm without defrag": disarm_without_defrag,
}


def recorded_outcomes():
    """The number of times that each outcome of each race has occurred."""
    return json.loads(RECORDED.read_text())


def quota_of(race):
    return QUOTA_BYTES if RACES[race] is disarm_without_defrag else 0


def play(etcd, race):
    """Return the outcome of one trial."""
    leader = etcd.wait_for_leader()
    etcd.send(leader, put("x", "old"))
    etcd.settle()
    followers = (name for name in FOUNDERS if name != leader)
    return RACES[race](etcd, leader, *followers)
