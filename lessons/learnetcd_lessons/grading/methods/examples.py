"""The runs that the chapters tell, which show a mistake better than the first test that it fails.

They never decide whether a method passes. Their leader appends no no-op, and sends empty
heartbeats, as etcd's does. The tiny edition's repeat the missing entries, which hides some harm.
"""

from pathlib import Path

from learnetcd.checks.raft_lab.cluster import Cluster
from learnetcd.checks.raft_lab.driver import Driver
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.rules import PropertyError
from learnetcd.checks.raft_lab.runner import Failure, Shrinker
from learnetcd.checks.raft_lab.stages.lab_test import Stage

FOLLOWER = Stage(has_log=True)
FULL_HEARTBEAT = """\
            self.broadcast_append()
            return
        self.election_elapsed += 1
"""
EMPTY_HEARTBEAT = """\
            self.broadcast_heartbeat()
            return
        self.election_elapsed += 1
"""
BROADCAST_HEARTBEAT = '''
def broadcast_heartbeat(self):
    """In this run, a heartbeat carries no entries, as in the Raft paper."""
    for peer in self.peers:
        index = self.next_index[peer] - 1
        self.send(peer, AppendEntries(index, self.log.term_at(index), [], self.commit_index))
Raft.broadcast_heartbeat = broadcast_heartbeat
'''


def follower_example(source: str, path: Path) -> tuple[Program, Failure] | None:
    """Return the first run in which a `handle_append` does harm, with the program that ran."""
    source = source.replace(FULL_HEARTBEAT, EMPTY_HEARTBEAT) + BROADCAST_HEARTBEAT
    path.write_text(source, encoding="utf-8")
    program = Program.load(path, limits_loops=True)
    with program.watchdog():
        for test in FOLLOWER.tests:
            cluster = Cluster(program, test.setup(seed=0))
            try:
                cluster.start()
                test.script(Driver(cluster))
            except PropertyError as error:
                events = [step.event for step in cluster.steps]
                failure = Failure(test, cluster.setup, events, None, error)
                return program, Shrinker(program, failure).shrink()
    return None


@FOLLOWER.test("a request arrives late")
def _late_request(run: Driver) -> None:
    run.elect("m1", "m2")
    run.propose("m1")
    late = run.in_flight("m1", "m2")[-1]
    run.propose("m1")
    run.deliver_latest("m1", "m2")
    run.deliver_link("m2", "m1")
    run.deliver(late)


@FOLLOWER.test("a new entry follows one that conflicts")
def _conflict_before_the_entries(run: Driver) -> None:
    _diverge(run)
    run.elect("m3", "m2")
    run.propose("m3")
    run.deliver_latest("m3", "m1")


@FOLLOWER.test("a heartbeat reaches a follower with a conflicting entry")
def _empty_heartbeat(run: Driver) -> None:
    _diverge(run)
    run.time_out("m2")
    run.deliver_latest("m2", "m1")


def _diverge(run: Driver) -> None:
    """Only m1 has x=1. The others commit x=2 at the same index."""
    run.elect("m1", "m2")
    run.propose("m1")
    run.elect("m2", "m3")
    run.propose("m2")
    run.exchange("m2", "m3")
