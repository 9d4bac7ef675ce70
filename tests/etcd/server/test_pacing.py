"""Paced tasks share one time slice, so other tasks run between any two slices."""

import trio

from learnetcd.etcd.server import pacing


def test_another_task_runs_between_the_slices_of_many_paced_tasks(monkeypatch):
    monkeypatch.setattr(pacing, "SLICE_S", 0)
    done, max_per_round = [], 0

    async def job(number: int) -> None:
        for _ in range(3):
            await pacing.yield_if_slice_expired()
            done.append(number)

    async def main() -> None:
        nonlocal max_per_round
        async with trio.open_nursery() as nursery:
            for number in range(50):
                nursery.start_soon(job, number)
            while (before := len(done)) < 150:
                await trio.lowlevel.checkpoint()
                max_per_round = max(max_per_round, len(done) - before)

    trio.run(main)
    assert max_per_round <= 2  # trio varies the order within a round
    assert len(set(done[:50])) == 50, "each task has a turn before any has a second one"
