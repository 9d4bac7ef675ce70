"""Each recipe keeps its promise in every trouble; each naive form breaks its own where it is said.

Over a simulated cluster, in its time: the very plays that `learnetcd demo` performs.
"""

from contextlib import suppress
from functools import partial
from random import Random

import pytest
import trio
from hypothesis import given, settings
from hypothesis import strategies as st
from trio.testing import MockClock

from learnetcd import Cluster, UserError
from learnetcd.client import Client, Node, OutcomeUnknownError
from learnetcd.recipes import lock
from learnetcd.recipes.demo.demo_runner import FAULTS, DemoRunner, Program
from learnetcd.recipes.demo.demos import DEMOS, TTL_S, DemoResult, check_queue_result
from learnetcd.recipes.demo.simulated_demo import SimulatedConnection
from learnetcd.recipes.presence import Presence
from tests.client.simulation import new_transport, run_on_cluster, urls_of

FAULTS_S = 15
RECOVERY_S = 15
"""A program may still wait for an answer that is lost; then a key must expire and a job be done."""


APIS = ("v2", "v3")


def run_demo(
    name: str,
    naive: bool,
    fault: str | None,
    seed: int = 7,
    inject_faults=None,
    api: str = "v2",
    size=None,
) -> DemoResult:
    async def program(cluster, nursery):
        async def kill_leader():
            if cluster.leader is not None:
                cluster.leader.crash()

        def connect(name):
            connection = SimulatedConnection(cluster, name)
            if api == "v2":
                connection.client = Client(urls_of(cluster), cluster.client(name)._transport)
            return connection

        calm = trio.Event()
        runner = DemoRunner(
            connect,
            nursery,
            log=lambda name, text: None,
            kill_leader=kill_leader,
            fault=fault,
            wait_for_recovery=calm.wait,
        )
        if inject_faults is None:
            calm.set()
        else:
            nursery.start_soon(inject_faults, cluster, Random(seed), calm)
        return await DEMOS[name].run(runner, naive)

    if size is None:
        size = 3 if fault == "leader" or inject_faults else 1
    return run_on_cluster(program, size=size, seed=seed)


async def inject_random_faults(cluster, rng: Random, calm: trio.Event) -> None:
    """One member after the other is cut off, paused or crashes, every second one a leader."""
    ends_at = trio.current_time() + FAULTS_S
    while trio.current_time() < ends_at:
        await trio.sleep(rng.uniform(0.5, 6))
        victim = rng.choice([*cluster, *[cluster.leader or cluster["S1"]] * len(cluster)])
        cut = (partial(cluster.isolate, victim), partial(cluster.heal, *cluster))
        begin, end = rng.choice(
            [cut, (victim.pause, victim.resume), (victim.crash, victim.restart)]
        )
        with suppress(UserError):  # the demo itself has killed it
            begin()
        await trio.sleep(rng.uniform(0.1, 2 * TTL_S))
        with suppress(UserError):
            end()
    for member in cluster:
        if member.crashed:
            member.restart()
    await trio.sleep(RECOVERY_S)
    calm.set()


CASES = [(name, fault) for name, demo in DEMOS.items() for fault in (None, *demo.faults)]


@pytest.mark.parametrize("api", APIS)
@pytest.mark.parametrize(("name", "fault"), CASES)
def test_a_recipe_keeps_its_guarantee_under_faults(name, fault, api):
    verdict = run_demo(name, False, fault, api=api)
    assert verdict.held, verdict


@pytest.mark.parametrize("api", APIS)
@pytest.mark.parametrize(("name", "fault"), CASES)
def test_a_naive_recipe_breaks_under_exactly_the_listed_faults(name, fault, api):
    verdict = run_demo(name, True, fault, api=api)
    assert verdict.held == (fault not in DEMOS[name].breaks_naive), verdict


@pytest.mark.parametrize("name", DEMOS)
def test_the_default_fault_breaks_the_naive_version(name):
    assert DEMOS[name].default_fault in DEMOS[name].breaks_naive


@pytest.mark.parametrize("fault", [Program.kill, Program.pause, Program.cut])
@pytest.mark.parametrize("name", DEMOS)
def test_a_demo_ends_and_blames_no_recipe_whichever_program_gets_another_fault(name, fault):
    async def program(cluster, nursery, victim, delay_s):
        async def interfere():
            await trio.sleep(delay_s)
            fault(list(runner.programs.values())[victim])

        runner = DemoRunner(
            partial(SimulatedConnection, cluster),
            nursery,
            log=lambda name, text: None,
            kill_leader=trio.lowlevel.checkpoint,
            fault=DEMOS[name].default_fault,
        )
        nursery.start_soon(interfere)
        with trio.fail_after(60):
            return await DEMOS[name].run(runner, False)

    for victim, delay_s in [(0, 0.001), (1, 5), (-1, 0.001)]:
        verdict = run_on_cluster(partial(program, victim=victim, delay_s=delay_s), size=1)
        assert verdict.held is not False, (victim, verdict)


def test_presence_survives_an_unresponsive_member():
    async def program(cluster, nursery: trio.Nursery) -> None:
        mute = next(member for member in cluster.members if member != cluster.leader)
        urls = sorted(urls_of(cluster), key=lambda url: url != f"http://{mute}")
        presence = Presence(Client(urls, new_transport(cluster)), "/here", "me", 4)
        await presence.create()
        nursery.start_soon(presence.keep_alive)
        await trio.sleep(2)
        mute.pause()
        for _ in range(80):
            await trio.sleep(0.1)
            assert presence._renewal.seconds_left > 0.5

    run_on_cluster(program)


def test_a_restarted_owner_takes_over_its_key_and_keeps_it_alive():
    async def program(cluster, nursery: trio.Nursery) -> None:
        before, again = (
            Presence(Client(urls_of(cluster), new_transport(cluster)), "/here", "me", 4)
            for _ in range(2)
        )
        await before.create()
        await trio.sleep(3)
        await again.create()
        assert again.index == before.index
        await trio.sleep(3)
        assert again.is_valid
        assert (await Client(urls_of(cluster), new_transport(cluster)).get("/here")).node.value

    run_on_cluster(program)


@pytest.mark.parametrize("name", ["discovery", "queue"])
def test_a_program_recovers_after_a_long_cluster_outage(name):
    async def blackout(cluster, _: Random, calm: trio.Event) -> None:
        for member in cluster.members:
            member.pause()
        await trio.sleep(30)
        for member in cluster.members:
            member.resume()
        await trio.sleep(RECOVERY_S)
        calm.set()

    verdict = run_demo(name, False, None, inject_faults=blackout)
    assert verdict.held, verdict


def test_a_restarting_program_logs_the_reason():
    messages: list[str] = []

    async def main() -> None:
        async with trio.open_nursery() as nursery:

            async def give_up(_: Program) -> None:
                if not messages:
                    raise ExceptionGroup(
                        "", [ExceptionGroup("", [OutcomeUnknownError("no answer")])]
                    )
                nursery.cancel_scope.cancel()

            runner = DemoRunner(
                partial(SimulatedConnection, Cluster(1)),
                nursery,
                log=lambda name, text: messages.append(text),
                kill_leader=trio.lowlevel.checkpoint,
            )
            runner.program("a").start(give_up)

    trio.run(main, clock=MockClock(autojump_threshold=0))
    assert messages == ["restarts: no answer"]


def test_queue_verdict_distinguishes_pending_jobs_from_lost_ones():
    jobs = [Node(f"/queues/mail/jobs/{number}", f"job {number}") for number in range(1, 5)]
    kept = [Node(jobs[1].key, "done by w1", created_index=2, modified_index=9), jobs[2]]
    late = check_queue_result(jobs[:3], [jobs[0].key], kept)
    assert late.held is None
    assert late.observed == "Done: job 1, job 2; not done yet: job 3"
    lost = check_queue_result(jobs, [jobs[0].key], kept)
    assert not lost.held
    assert lost.observed == "Done: job 1, job 2; not done yet: job 3; lost: job 4"
    assert not check_queue_result(jobs[:1], [jobs[0].key] * 2, []).held


def test_two_clients_with_the_same_name_do_not_share_a_lock():
    """Or one that was started again beside its former self, which was only paused."""

    async def program(cluster, nursery: trio.Nursery) -> None:
        fences: list[int] = []
        is_held = False

        async def hold() -> None:
            nonlocal is_held
            client = Client(urls_of(cluster), new_transport(cluster))
            async with lock.locked(client, "db", "me", TTL_S) as held:
                assert not is_held
                is_held = True
                await trio.sleep(1)
                is_held = False
                fences.append(held.index)

        async with trio.open_nursery() as both:
            both.start_soon(hold)
            both.start_soon(hold)
        assert len(set(fences)) == 2

    run_on_cluster(program)


@settings(max_examples=7)
@given(
    name=st.sampled_from(list(DEMOS)),
    fault=st.sampled_from(FAULTS),
    seed=st.integers(0, 9999),
    api=st.sampled_from(list(APIS)),
)
def test_recipes_keep_their_guarantees_under_random_faults(name, fault, seed, api):
    fault = fault if fault in DEMOS[name].faults else None
    verdict = run_demo(name, False, fault, seed, inject_random_faults, api)
    assert verdict.held, verdict
    assert "not done yet" not in verdict.observed.lower()


def test_reelection_after_a_pause_is_not_a_violation():
    assert run_demo("election", False, "paused", 4795, inject_random_faults, "v3").held
