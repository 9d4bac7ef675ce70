"""Paced tasks share one time slice, so other tasks run between any two slices."""

import trio

from learnetcd.server import pacing


def test_another_task_runs_between_the_slices_of_many_paced_tasks(monkeypatch):
    monkeypatch.setattr(pacing, "SLICE_S", 0)
    done, most_in_a_round = [], 0

    async def job(number: int) -> None:
        for _ in range(3):
            await pacing.pace()
            done.append(number)

    async def main() -> None:
        nonlocal most_in_a_round
        async with trio.open_nursery() as nursery:
            for number in range(50):
                nursery.start_soon(job, number)
            while (before := len(done)) < 150:
                await trio.lowlevel.checkpoint()
                most_in_a_round = max(most_in_a_round, len(done) - before)

    trio.run(main)
    assert most_in_a_round <= 2  # trio varies the order within a round
    assert len(set(done[:50])) == 50, "each task has a turn before any has a second one"
