"""The pictures of a program's run, which show what each of its clients knew."""

import re
from contextlib import closing, suppress
from functools import partial
from random import Random

import pytest
import trio

from learnetcd import Cluster, RequestError
from learnetcd.client.v3 import Key, put
from learnetcd.recipes.demo.simulated_demo import simulate_demo
from learnetcd.recipes.lock import locked
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from tests.stepping.stage.claims.frames import check_animations
from tests.stepping.stage.claims.reasons import check_reasons
from tests.suite.tiers import IS_LONG


def stage_of(cluster):
    """The stage of a cluster's recording, which has no program."""
    return Stage(Session.load(cluster._runner.session.share_code()))


def markers(board):
    return {(marker.row, marker.label) for marker in board.markers if marker.label}


@pytest.mark.parametrize("unchanged", [[Key("n").value == "0"], [Key("n").mod_revision == 2]])
def test_of_two_equal_writes_without_a_response_only_the_first_takes_effect(unchanged):
    async def main():
        for name in ("Ann", "Bob"):
            etcd = cluster.client(name)
            cluster.cut("S1", etcd, one_way=True)
            with trio.move_on_after(0.1):
                await etcd.txn(when=unchanged, then=[put("n", "1")])

    cluster = Cluster(1)
    cluster.put("n", "0")
    cluster.run_program(main)
    stage = stage_of(cluster)
    assert markers(stage.view().beat.board) == {("client Ann", "wrote, not told")}
    assert sum("takes effect at revision 3" in beat.caption for beat in stage.beats()) == 1
    history = markers(stage.show(stage.view().switch.picture).beat.board)
    assert ("client Ann", "takes effect") in history
    assert ("client Bob", "takes effect") not in history


def test_a_paused_holder_stays_in_view_and_its_late_write_is_marked():
    async def main():
        ann = cluster.client("Ann")
        async with locked(ann, "lock", "Ann", 2):
            ann.pause()
            for _ in range(60):
                await cluster.client("Bob", latency_ms=25).get("x")
            assert "Ann: thinks it has the lock, token 2, paused" in cluster.draw("store").text
            ann.resume()
            await ann.put("x", "1")

    cluster = Cluster(1)
    cluster.wait_for_leader()
    cluster.run_program(main)
    board = stage_of(cluster).view().beat.board
    assert markers(board) == {("client Ann", "wrote, no lock")}
    assert "key expired" in [tile.text for tile in board.tiles]


def test_a_skipped_revision_stays_marked_until_the_client_reads_again():
    async def watch_briefly(after):
        with trio.move_on_after(0.1), closing(ann.watch("x", after=after)) as changes:
            await anext(changes)

    cluster = Cluster(1)
    cluster.put("x", "0")
    ann = cluster.client("Ann")
    cluster.run_program(ann.get, "x")
    skipped = cluster.put("x", "1")
    for _ in range(2):
        cluster.run_program(watch_briefly, skipped)
        assert markers(stage_of(cluster).view().beat.board) == {("client Ann", "missed")}
    cluster.run_program(ann.get, "x")
    cluster.run_program(watch_briefly, skipped)
    assert not markers(stage_of(cluster).view().beat.board)


def test_a_lock_that_is_released_without_a_response_can_be_acquired_again():
    async def main():
        ann = cluster.client("Ann")
        lease = await ann.grant(60)
        claim = put("lock", "Ann", lease=lease.id)
        await ann.txn(when=[Key("lock").version == 0], then=[claim])
        cluster.cut("S1", ann, one_way=True)
        with trio.move_on_after(0.1):
            await ann.delete("lock")
        assert "thinks it has the lock" not in cluster.draw("store").text
        cluster.heal()
        await ann.txn(when=[Key("lock").version == 0], then=[claim])

    cluster = Cluster(1)
    cluster.wait_for_leader()
    cluster.run_program(main)
    assert markers(stage_of(cluster).view().beat.board) == {("client Ann", "wrote, not told")}
    assert "may take effect" not in cluster.draw("history").text


def test_the_history_marks_a_stale_read_of_a_range():
    cluster = Cluster(3)
    cluster.put("x", "old")
    ann = cluster.client("Ann", cluster.followers[0])
    cluster.isolate(cluster.followers[0])
    cluster.put("x", "new")
    cluster.run_program(partial(ann.get, "x", prefix=True, serializable=True))
    assert "stale, from" in cluster.draw("history").text


def test_only_a_request_that_fails_is_drawn_as_rejected():
    cluster = Cluster(1)
    ann = cluster.client("Ann")
    cluster.run_program(ann.delete, "x")
    assert "rejected" not in cluster.draw("history").text
    with pytest.raises(RequestError):
        cluster.run_program(partial(ann.put, "x", "1", lease=7))
    cluster.run_program(ann.get, "x")
    assert "rejected" in cluster.draw("history").text
    assert "uses lease 7" in cluster.draw("store").text
    assert "Ann" in cluster.draw("operations").svg


@pytest.mark.parametrize(("name", "fault"), [("lock", "paused"), ("election", "cut")])
def test_a_demo_shows_two_clients_that_both_believe_in_their_lock(name, fault):
    beats = stage_of(simulate_demo(name, fault, naive=True).cluster).beats()
    takeover = next(beat for beat in beats if beat.caption.startswith(("Bob holds", "Bob leads")))
    assert "Alice: thinks it has the lock" in takeover.board.description
    assert "Bob: holds the lock" in takeover.board.description
    assert "broken" in beats[-1].caption


@pytest.mark.parametrize("name", ["discovery", "balance"])
def test_a_registered_instance_is_not_said_to_hold_a_lock(name):
    beats = stage_of(simulate_demo(name, "paused", naive=False).cluster).beats()
    boards = "\n".join(beat.board.description for beat in beats)
    assert "/services/" in boards
    assert not re.search("holds|the lock", boards)


async def work_under_random_faults(cluster, chance):
    async def work(etcd):
        while True:
            with suppress(RequestError), trio.move_on_after(1.5):
                async with locked(etcd, "lock", etcd.name, 2):
                    await etcd.put("x", etcd.name)
                    await trio.sleep(0.5)

    clients = [cluster.client(name, chance.choice(cluster.members)) for name in ("Ann", "Bob")]
    async with trio.open_nursery() as nursery:
        for etcd in clients:
            nursery.start_soon(work, etcd)
        for _ in range(3):
            await trio.sleep(chance.uniform(0, 0.1))
            etcd = chance.choice(clients)
            member = chance.choice(cluster.members)
            begin, end = chance.choice(
                [
                    (etcd.pause, etcd.resume),
                    (partial(cluster.isolate, etcd), cluster.heal),
                    (partial(cluster.cut, member, etcd, one_way=True), cluster.heal),
                    (member.crash, member.restart),
                    (member.pause, member.resume),
                ]
            )
            begin()
            await trio.sleep(chance.choice([0.1, 2.5]))
            end()
        clients[0].crash()
        nursery.cancel_scope.cancel()


@pytest.mark.parametrize("seed", range(12) if IS_LONG else [5])
def test_a_program_under_random_faults_has_true_reasons_and_frames(seed):
    cluster = Cluster(3, seed=seed, profile="etcd-3.5")
    cluster.wait_for_leader()
    cluster.run_program(work_under_random_faults, cluster, Random(seed))
    assert cluster.is_linearizable()
    assert all(cluster.why(request).title for request in cluster.requests)
    stage = stage_of(cluster)
    for picture in ("store", "history", "member", "raft"):
        stage.show(picture)
        check_reasons(stage.session.history, stage.beats())
    check_animations(stage.session.history.timeline, stage.beats())
