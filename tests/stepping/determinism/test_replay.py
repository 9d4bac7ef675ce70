"""Same decisions, same bytes: in another process, with other hashes, on another Python.

`golden.txt` was recorded once; every Python that CI runs must play it to the same end. When a
change of ours makes another run of it, record it anew and look at the difference:

    python tests/stepping/determinism/test_replay.py
"""

import os
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.checks.random_runs.swarm import run
from learnetcd.checks.random_runs.swarm_plans import draw_plan
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.timeline import Timeline
from tests.stepping.simulator.worlds import replay

GOLDEN = Path(__file__).parent / "golden.txt"
SEED = 27

PRINT_DIGESTS = """
from dataclasses import replace
from learnetcd.checks.random_runs.swarm_plans import draw_plan
from learnetcd.checks.random_runs.swarm import run
from tests.stepping.simulator.worlds import replay
for seed in (1, 2, 17, 27):
    result = run(replace(draw_plan(seed), steps=600))
    world = replay(result.setup, result.decisions)
    print(seed, len(result.decisions), world.digest(), world.checkpoint_digest())
"""


def record():
    """Record the golden run from its seed."""
    result = run(replace(draw_plan(SEED), steps=700))
    timeline = Timeline(result.setup)
    for decision in result.decisions:
        timeline.decide(decision)
    return replace(
        Recording.from_timeline(timeline, "a golden run"), written_by=""
    )  # the same in each version


def test_the_golden_recording_is_played_to_its_end():
    Recording.parse(GOLDEN.read_text(encoding="utf-8")).play()


def test_golden_recording_is_reproduced_from_its_seed():
    assert record().text() == GOLDEN.read_text(encoding="utf-8")


@pytest.fixture(scope="module")
def digests():
    return {seed: digests_of(seed) for seed in ("0", "1", "4711")}


def digests_of(hash_seed):
    environment = {
        **os.environ,
        "PYTHONHASHSEED": hash_seed,
        "PYTHONPATH": os.pathsep.join(sys.path),
    }
    command = [sys.executable, "-c", PRINT_DIGESTS]
    completed = subprocess.run(command, env=environment, capture_output=True, text=True, check=True)
    return completed.stdout


def test_runs_do_not_depend_on_the_hash_seed(digests):
    assert len(digests["0"].splitlines()) == 4
    assert len(set(digests.values())) == 1


def test_the_same_process_makes_the_same_run_twice():
    result = run(replace(draw_plan(SEED), steps=700))
    first, second = (replay(result.setup, result.decisions) for _ in range(2))
    assert first.digest() == second.digest()


if __name__ == "__main__":
    GOLDEN.write_text(record().text(), encoding="utf-8")
