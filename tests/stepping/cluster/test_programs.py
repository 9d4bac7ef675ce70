"""`Cluster.run_program` and its clients. `test_manual.py` runs the manual's examples."""

import gc
import signal
from contextlib import suppress

import pytest
import trio

from learnetcd import Cluster, OutcomeUnknownError, RequestError, TimeLimitError, UserError, events
from learnetcd.client import v3
from learnetcd.hooks.programs import program as program_module
from learnetcd.recipes.lock import locked


@pytest.fixture
def cluster():
    cluster = Cluster(1)
    cluster.put("x", "0")
    return cluster


def test_a_program_shares_the_clusters_clock(cluster):
    start_ms = cluster.now_ms

    async def main(latency_ms):
        for _ in range(10):
            await trio.sleep(0.1)
        await cluster.client("Ann", latency_ms=latency_ms).get("x", serializable=True)
        return trio.current_time()

    assert cluster.run_program(main, 30) == pytest.approx(cluster.now_ms / 1000)
    assert cluster.now_ms == start_ms + 1060


def contend(cluster):
    async def take_turn(etcd):
        async with locked(v3.Files(etcd), "db", etcd.name, 2):
            await trio.sleep(0.8)

    async def main():
        clients = [cluster.client(name, latency_ms=(1, 2)) for name in ("Ann", "B @é", "Cy")]
        async with trio.open_nursery() as nursery:
            for etcd in clients:
                nursery.start_soon(take_turn, etcd)
            await trio.sleep(0.5)
            clients[0].pause()
            cluster.cut("S1", clients[1], one_way=True)
            await trio.sleep(3)
            clients[0].resume()
            cluster.heal()
        clients[2].crash()

    cluster.run_program(main)
    return cluster._runner.world.digest()


def test_a_run_repeats_in_a_fork_after_a_rewind_and_from_its_recording(cluster, tmp_path):
    last_event = cluster.trace()[-1]
    expected = contend(cluster.fork())
    for _ in range(3):
        cluster.back(to=last_event)
        assert contend(cluster) == expected
    cluster.save(tmp_path / "run.recording")
    loaded = Cluster.load(tmp_path / "run.recording")
    assert list(map(str, loaded.trace())) == list(map(str, cluster.trace()))
    assert loaded.is_linearizable()
    assert gc.isenabled()


def test_tasks_that_are_ready_together_run_oldest_first(cluster):
    async def main():
        async with trio.open_nursery() as nursery:
            for name in "abcdef":
                nursery.start_soon(cluster.client(name).put, "x", name)

    watch = cluster.watch("x")
    cluster.run_program(main)
    assert [change.value for change in watch.changes] == list("abcdef")


def test_a_hook_loses_the_response_to_a_write_that_takes_effect(cluster):
    ann = cluster.client("Ann")
    cluster.on(events.EntryCommitted, lambda event: cluster.isolate(ann), once=True)
    with pytest.raises(OutcomeUnknownError):
        cluster.run_program(ann.put, "x", "1")
    assert cluster.requests[-1].status == "unknown"
    with pytest.raises(v3.ClusterUnreachableError):
        cluster.run_program(ann.put, "x", "2")
    assert cluster.get("x") == "1"


def test_a_client_starts_at_its_member_and_finds_out_by_itself_that_it_is_down():
    cluster = Cluster(3)
    cluster.put("x", "1")
    follower = cluster.followers[-1]
    follower.crash()
    cluster.run_program(cluster.client("Ann", follower).put, "x", "2")
    _, refused, served = cluster.requests
    assert (refused.member, refused.status, served.status) == (follower, "rejected", "ok")


@pytest.mark.parametrize("fault", ["pause", "isolate"])
def test_nothing_passes_during_a_fault_and_everything_after_it(cluster, fault):
    ann = cluster.client("Ann")
    seen = []

    async def watch():
        async for change in ann.watch("x", after=2):
            seen.append(change.pair.value)

    async def main():
        async with trio.open_nursery() as nursery:
            nursery.start_soon(watch)
            await trio.sleep(0.1)
            ann.pause() if fault == "pause" else cluster.isolate(ann)
            nursery.start_soon(ann.put, "x", "2")
            await cluster.client("Bob").put("x", "1")
            await trio.sleep(3)
            assert (seen, cluster.requests[1].changes, cluster.leader.store) == ([], [], {"x": "1"})
            ann.resume() if fault == "pause" else cluster.heal(ann)
            await trio.sleep(0.1)
            assert seen == ["1", "2"]
            nursery.cancel_scope.cancel()

    cluster.run_program(main)


@pytest.mark.parametrize("crashes", [False, True])
def test_only_a_crash_keeps_a_cancelled_holder_from_releasing_its_lock(cluster, crashes):
    async def main():
        ann = cluster.client("Ann")
        with trio.move_on_after(1):
            async with locked(ann, "db", "Ann", 3):
                if crashes:
                    ann.crash()
                await cluster.client("Ann").put("x", "1")  # this does not revive the old one
                await trio.sleep_forever()
        await trio.sleep(3)

    cluster.run_program(main)
    assert bool(cluster.trace(events.LeaseExpired)) == crashes
    assert cluster.leader.store == {"x": "1"}


def test_a_hook_wakes_a_task_at_its_event(cluster):
    async def main():
        expired = trio.Event()
        cluster.on(events.LeaseExpired, lambda event: expired.set())
        await cluster.client("Ann").grant(2)
        await expired.wait()

    cluster.run_program(main)
    assert cluster.trace(events.LeaseExpired)[0].step == cluster.trace()[-1].step


@pytest.mark.parametrize("event_type", [events.RequestReceived, events.KeyChanged])
def test_a_hooks_exception_passes_the_programs_handlers(cluster, event_type):
    async def main():
        while True:
            with suppress(Exception):
                await cluster.client("Ann").put("x", "1")

    cluster.on(event_type, lambda event: 1 / 0, once=True)
    with pytest.raises(ZeroDivisionError):
        cluster.run_program(main)
    assert cluster.put("x", "2") == 4


def test_the_limit_leaves_the_cluster_as_it_was_then(cluster):
    async def main():
        async with locked(cluster.client("Ann"), "db", "Ann"):
            try:
                await trio.sleep_forever()
            finally:
                with trio.CancelScope(shield=True), suppress(RequestError):
                    await trio.sleep(1000)

    start_ms = cluster.now_ms
    with pytest.raises(TimeLimitError, match="500 ms"):
        cluster.run_program(main, limit_ms=500)
    assert cluster.now_ms == start_ms + 500
    assert cluster.get("db/", prefix=True)


def test_a_loop_in_which_no_time_passes_is_stopped(cluster, monkeypatch):
    async def main():
        while True:
            await trio.lowlevel.checkpoint()

    monkeypatch.setattr(program_module, "MAX_STEPS_AT_ONE_TIME", 100)
    with pytest.raises(TimeLimitError, match="no time passes"):
        cluster.run_program(main)


@pytest.mark.parametrize(
    "call",
    [
        "put('x', '1')",
        "run(5)",
        "step()",
        "back()",
        "wait_for_leader()",
        "etcdctl('get x')",
        "act('run 1 s')",
        "add_member()",
        "run_program(trio.sleep, 1)",
    ],
)
def test_running_the_cluster_from_a_program_says_what_to_await(cluster, call):
    async def main():
        eval(f"cluster.{call}", {"cluster": cluster, "trio": trio})

    before = len(cluster.trace())
    with pytest.raises(UserError, match="await"):
        cluster.run_program(main)
    assert len(cluster.trace()) == before


@pytest.mark.parametrize(
    "code",
    [
        "cluster.client('S1')",
        "cluster.client('a\\nb')",
        "cluster.client(cluster.leader)",
        "cluster.client('Bob', 'S9')",
        "cluster.client('Bob', latency_ms=-1)",
        "cluster.cut(ann, ann)",
        "cluster.partition([ann])",
        "cluster.run_program(print)",
        "cluster.run_program(None)",
        "cluster.fork().run_program(ann.get, 'x')",
        "trio.run(ann.get, 'x')",
        "ann.resume()",
        "ann.crash(); ann.pause()",
    ],
)
def test_a_mistake_is_a_user_error(cluster, code):
    with pytest.raises(UserError):
        exec(code, {"cluster": cluster, "ann": cluster.client("Ann"), "trio": trio})


def test_a_client_leaves_the_member_that_its_watch_found_without_a_leader():
    async def main():
        cut_off = cluster.followers[0]
        ann = cluster.client("Ann", cut_off)
        cluster.isolate(cut_off)
        await cluster.client("Bob", cluster.leader).put("x", "2")
        await anext(ann.watch("x", after=revision))
        with trio.fail_after(1):
            return (await ann.get("x")).value

    cluster = Cluster(3, profile="etcd-3.5")
    revision = cluster.put("x", "1")
    assert cluster.run_program(main) == "2"


def test_ctrl_c_interrupts_a_hook(cluster):
    finished = []

    @cluster.on(events.WalSynced)
    def press_ctrl_c(event):
        signal.raise_signal(signal.SIGINT)
        finished.append(event)

    with pytest.raises(KeyboardInterrupt):
        cluster.run_program(cluster.client("Ann").put, "x", "1")
    assert finished == []


def test_a_ttl_may_be_a_float_without_a_fraction(cluster):
    grant = cluster.client("Ann").grant
    assert cluster.run_program(grant, 10 / 2).ttl_s == 5
    with pytest.raises(ValueError, match="whole number of seconds"):
        cluster.run_program(grant, 2.5)
    with pytest.raises(TypeError, match="number of seconds"):
        cluster.run_program(grant, "5")
