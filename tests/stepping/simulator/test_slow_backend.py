"""A backend commit that takes time: who waits for it, and who does not."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.decisions import CommitBackend
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.language.scene_runner import start_scene

LOCK = "backend commit S2 slow 2000"


def act(world, *commands):
    for command in commands:
        for decision in scene_commands.parse(command).plan(world):
            world.decide(decision)
    return world.clients[world.clients.last_id]


@pytest.fixture
def world():
    header = (
        "claim: Reads wait.\nsetup: api v3; profile etcd-3.5\n"
        "start: elect S1; put S1 x=1; v3 lease S1 grant 60 id:7; settle\n"
    )
    runner, error = start_scene(parse("slow", header))
    assert not error
    return runner.world


@pytest.mark.parametrize(
    "command",
    [
        "v3 get {} x serializable",
        "v3 get {} x",
        "v3 txn {} if version(x)=1 then get x",
        "v3 put {} y=2",
        "v3 lease {} keep-alive 7",
    ],
)
def test_a_request_waits_only_at_the_locked_member(world, command):
    act(world, LOCK)
    assert act(world, command.format("S3"), "run 200 ms").outcome == "done"
    assert act(world, command.format("S2"), "run 1700 ms").outcome == "pending"
    assert act(world, "run 200 ms").outcome == "done"
    assert world.member(2).raft.term == 1
    assert not world.judge.violations


def test_an_admitted_read_gets_its_read_index_and_then_waits(world):
    read = act(world, "v3 get S2 x", LOCK, "run 1 s")
    assert read.request_id in world.member(2).fresh_reads
    assert act(world, "settle").outcome == "done"


def test_a_crash_loses_the_commit_and_releases_the_locks(world):
    act(world, LOCK, "run 1 s", "crash S2", "restart S2", "run 500 ms")
    assert world.machine(2).database.saved is None
    assert act(world, "v3 get S2 x", "run 200 ms").outcome == "done"


@pytest.mark.parametrize("command", [LOCK, "backend commit S2", "apply S2"])
def test_nothing_else_can_take_the_lock(world, command):
    act(world, LOCK, "put S1 y=2", "run 200 ms")
    with pytest.raises(UserError, match="S2 is in a backend commit"):
        act(world, command)


def test_a_commit_without_a_duration_is_recorded_as_in_earlier_releases():
    assert CommitBackend(2).text() == "commit-backend S2"
