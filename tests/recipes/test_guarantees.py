"""Each recipe's stated guarantee, as its demo checks it, under generated faults of the clients."""

from functools import partial
from random import Random

import pytest
import trio

from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.stepping.cluster.programs.transport import SimulatedTransport
from tests.recipes.test_plays import APIS, run_demo
from tests.suite.tiers import IS_LONG

SEEDS = range(10 if IS_LONG else 1)
STRIDE = 1 if IS_LONG else 7
"""Every this many requests, one run loses a response."""


@pytest.mark.parametrize("api", APIS if IS_LONG else ["v3"])
@pytest.mark.parametrize("name", DEMOS)
def test_a_guarantee_survives_the_loss_of_each_response(name, api, monkeypatch):
    start_request = SimulatedTransport.start_request
    countdown = 0

    async def lose_one_response(*arguments):
        nonlocal countdown
        response, call = await start_request(*arguments)
        countdown -= 1
        if countdown == 0:
            call.close()
            raise NoResponseError("the response was lost")
        return response, call

    monkeypatch.setattr(SimulatedTransport, "start_request", lose_one_response)
    run = partial(run_demo, name, False, DEMOS[name].breaks_naive[0], api=api)
    run()
    requests = -countdown
    assert requests > 2
    for position in range(1, requests + 1, STRIDE):
        countdown = position
        verdict = run()
        assert countdown <= 0
        assert verdict.held, (position, verdict)


async def disturb_clients(cluster, rng):
    """Cut the requests or the responses of one client after the other, some for over a TTL."""
    for _ in range(3):
        await trio.sleep(rng.uniform(0.001, 1))
        name = rng.choice(list(cluster._runner.world.clients.states))
        cluster.cut(*rng.sample([name, "S1"], 2), one_way=True)
        await trio.sleep(rng.choice([0.1, 1, 9]))
        cluster.heal(name)


def run_with_generated_faults(name, seed, *, naive):
    # Healing a generated cut would also end the demo's own.
    faults = [fault for fault in DEMOS[name].faults if fault in ("killed", "paused")]
    rng = Random(seed)
    return run_demo(
        name, naive, rng.choice(faults), seed, disturb_clients, rng.choice(APIS), size=1
    )


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("name", DEMOS)
def test_a_guarantee_survives_generated_faults(name, seed):
    verdict = run_with_generated_faults(name, seed, naive=False)
    assert verdict.held, verdict


@pytest.mark.parametrize("name", DEMOS)
def test_generated_faults_break_the_naive_version_but_not_the_recipe(name):
    seed = next(
        seed for seed in range(20) if not run_with_generated_faults(name, seed, naive=True).held
    )
    assert run_with_generated_faults(name, seed, naive=False).held
