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

from learnetcd import UserError
from learnetcd.client import Client
from learnetcd.recipes import lock
from learnetcd.recipes.demo.demos import DEMOS, FAULTS, read_use_file
from learnetcd.recipes.demo.simulated_demo import SimulatedConnection
from learnetcd.recipes.demo.site import DemoSite
from learnetcd.recipes.presence import Presence
from learnetcd.recipes.system.history import Fault, Verdict
from learnetcd.recipes.system.runner import Runner
from learnetcd.recipes.uses.lock import TTL_S
from tests.client.simulation import new_transport, run_on_cluster, urls_of

FAULTS_S = 15
TROUBLE_S = 30
"""By then, the last of them has ended."""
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
    further=(),
) -> Verdict:
    async def program(cluster, nursery):
        def kill_leader():
            if cluster.leader is not None:
                cluster.leader.crash()

        def connect(name):
            connection = SimulatedConnection(cluster, name)
            if api == "v2":
                connection.client = Client(urls_of(cluster), cluster.client(name)._transport)
            return connection

        site = DemoSite(connect, lambda event: None, kill_leader)
        system = read_use_file(name, naive=naive)
        runner = Runner(system, site, (*DEMOS[name].plan(fault), *further))
        if inject_faults:
            runner.seconds = TROUBLE_S + RECOVERY_S
            nursery.start_soon(inject_faults, cluster, Random(seed))
        return await runner.run()

    if size is None:
        size = 3 if fault == "leader" or inject_faults else 1
    return run_on_cluster(program, size=size, seed=seed)


async def inject_random_faults(cluster, rng: Random) -> None:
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


@pytest.mark.parametrize("verb", ["kill", "pause", "cut"])
@pytest.mark.parametrize("name", DEMOS)
def test_a_demo_ends_and_blames_no_recipe_whichever_program_gets_another_fault(name, verb):
    programs = read_use_file(name, naive=False).programs
    for victim, delay_s in [(0, 0.001), (1, 5), (-1, 0.001)]:
        fault = Fault(verb, programs[victim], "The programs start", delay_s=delay_s)
        verdict = run_demo(name, False, DEMOS[name].default_fault, api="v3", further=[fault])
        assert verdict.held, (victim, verdict)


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
    async def blackout(cluster, _: Random) -> None:
        for member in cluster.members:
            member.pause()
        await trio.sleep(30)
        for member in cluster.members:
            member.resume()

    verdict = run_demo(name, False, None, inject_faults=blackout)
    assert verdict.held, verdict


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


def test_reelection_after_a_pause_is_not_a_violation():
    assert run_demo("election", False, "paused", 4795, inject_random_faults, "v3").held
