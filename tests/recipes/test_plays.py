"""Each recipe keeps its promise in every trouble; each naive form breaks its own where it is said.

Over a simulated cluster, in its time: the very plays that `learnetcd demo` performs.
"""

from contextlib import suppress
from random import Random

import pytest
import trio
from hypothesis import given, settings
from hypothesis import strategies as st
from trio.testing import MockClock

from learnetcd.client import Client, Node, OutcomeUnknownError
from learnetcd.recipes import lock
from learnetcd.recipes.demo.access import Access
from learnetcd.recipes.demo.demo_runner import FAULTS, DemoRunner, Program
from learnetcd.recipes.demo.demos import DEMOS, TTL_S, DemoResult, check_queue_result
from learnetcd.recipes.demo.simulated_cluster import (
    SimulatedCluster,
    SimulatedTransport,
    run_on_simulated_cluster,
)
from learnetcd.recipes.presence import Presence
from learnetcd.simulator.decisions import (
    Crash,
    Cut,
    Heal,
    ImpossibleDecisionError,
    Pause,
    Restart,
    Resume,
)

FAULTS_S = 15
RECOVERY_S = 15
"""A program may still wait for an answer that is lost; then a key must expire and a job be done."""


APIS = {"v2": Access(), "v3": Access(use_v3=True)}


def run_demo(
    name: str, naive: bool, fault: str | None, seed: int = 7, inject_faults=None, api: str = "v2"
) -> DemoResult:
    verdicts: list[DemoResult] = []

    async def program(cluster: SimulatedCluster, nursery: trio.Nursery) -> None:
        async def kill_leader() -> None:
            if cluster.leader is not None:
                cluster.decide(Crash(cluster.leader, 0))

        calm = trio.Event()
        runner = DemoRunner(
            cluster.urls,
            lambda: SimulatedTransport(cluster),
            nursery,
            log=lambda name, text: None,
            kill_leader=kill_leader,
            fault=fault,
            wait_for_recovery=calm.wait,
            connect=APIS[api].client,
        )
        if inject_faults is None:
            calm.set()
        else:
            nursery.start_soon(inject_faults, cluster, Random(seed), calm)
        verdicts.append(await DEMOS[name].run(runner, naive))

    run_on_simulated_cluster(program, seed=seed)
    return verdicts[0]


async def inject_random_faults(cluster: SimulatedCluster, rng: Random, calm: trio.Event) -> None:
    """One member after the other is cut off, paused or crashes, every second one a leader."""
    ends_at = trio.current_time() + FAULTS_S
    while trio.current_time() < ends_at:
        await trio.sleep(rng.uniform(0.5, 6))
        victim = rng.choice([*cluster.members, *[cluster.leader or 1] * len(cluster.members)])
        others = [member for member in cluster.members if member != victim]
        links = tuple(link for other in others for link in ((victim, other), (other, victim)))
        cut, pause = (Cut(links), Heal()), (Pause(victim), Resume(victim))
        begin, end = rng.choice([cut, pause, (Crash(victim), Restart(victim))])
        with suppress(ImpossibleDecisionError):  # the play itself has killed it
            cluster.decide(begin)
        await trio.sleep(rng.uniform(0.1, 2 * TTL_S))
        with suppress(ImpossibleDecisionError):
            cluster.decide(end)
    for member in set(cluster.members) - set(cluster.world.alive_ids):
        cluster.decide(Restart(member))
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


def test_presence_survives_an_unresponsive_member():
    async def program(cluster: SimulatedCluster, nursery: trio.Nursery) -> None:
        mute = next(member for member in cluster.members if member != cluster.leader)
        urls = [cluster.urls[mute - 1], *cluster.urls[: mute - 1], *cluster.urls[mute:]]
        presence = Presence(Client(urls, SimulatedTransport(cluster)), "/here", "me", 4)
        await presence.create()
        nursery.start_soon(presence.keep_alive)
        await trio.sleep(2)
        cluster.decide(Pause(mute))
        for _ in range(80):
            await trio.sleep(0.1)
            assert presence._renewal.seconds_left > 0.5

    run_on_simulated_cluster(program)


def test_a_restarted_owner_takes_over_its_key_and_keeps_it_alive():
    async def program(cluster: SimulatedCluster, nursery: trio.Nursery) -> None:
        before, again = (
            Presence(Client(cluster.urls, SimulatedTransport(cluster)), "/here", "me", 4)
            for _ in range(2)
        )
        await before.create()
        await trio.sleep(3)
        await again.create()
        assert again.index == before.index
        await trio.sleep(3)
        assert again.is_valid
        assert (await Client(cluster.urls, SimulatedTransport(cluster)).get("/here")).node.value

    run_on_simulated_cluster(program)


@pytest.mark.parametrize("name", ["discovery", "queue"])
def test_a_program_recovers_after_a_long_cluster_outage(name):
    async def blackout(cluster: SimulatedCluster, _: Random, calm: trio.Event) -> None:
        for member in cluster.members:
            cluster.decide(Pause(member))
        await trio.sleep(30)
        for member in cluster.members:
            cluster.decide(Resume(member))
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
                ["http://S1"],
                lambda: SimulatedTransport(None),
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
    assert late.held
    assert late.observed == "done: job 1, job 2; not done yet: job 3"
    lost = check_queue_result(jobs, [jobs[0].key], kept)
    assert not lost.held
    assert lost.observed == "done: job 1, job 2; not done yet: job 3; lost: job 4"
    assert not check_queue_result(jobs[:1], [jobs[0].key] * 2, []).held


def test_two_clients_with_the_same_name_do_not_share_a_lock():
    """Or one that was started again beside its former self, which was only paused."""

    async def program(cluster: SimulatedCluster, nursery: trio.Nursery) -> None:
        fences: list[int] = []
        is_held = False

        async def hold() -> None:
            nonlocal is_held
            client = Client(cluster.urls, SimulatedTransport(cluster))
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

    run_on_simulated_cluster(program)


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
    assert "not done yet" not in verdict.observed


def test_reelection_after_a_pause_is_not_a_violation():
    assert run_demo("election", False, "paused", 4795, inject_random_faults, "v3").held
