"""A task of the pool does one job after the other, and no job sees anything of the one before."""

import weakref
from collections.abc import Awaitable, Callable

import trio
from trio.testing import MockClock, wait_all_tasks_blocked

from learnetcd.etcd.server.http.task_pool import MAX_IDLE, TaskPool


class Job:
    """Sleeps for some seconds, and notes how that has ended."""

    def __init__(self, seconds: float = 0) -> None:
        self.seconds = seconds
        self.task: trio.lowlevel.Task | None = None
        self.is_done = False

    async def __call__(self) -> None:
        self.task = trio.lowlevel.current_task()
        await trio.sleep(self.seconds)
        self.is_done = True


def with_pool(test: Callable[[TaskPool, trio.Nursery], Awaitable[None]]) -> Callable[[], None]:
    """Run a test on a clock that jumps."""

    async def main() -> None:
        async with trio.open_nursery() as nursery:
            await test(TaskPool(nursery), nursery)
            nursery.cancel_scope.cancel()

    return lambda: trio.run(main, clock=MockClock(autojump_threshold=0))


@with_pool
async def test_pool_reuses_idle_tasks_but_not_busy_ones(pool, nursery):
    first, second, third = Job(), Job(5), Job()
    for job in (first, second, third):
        pool.start_soon(job)
        await trio.sleep(1)
    assert first.task is second.task is not third.task
    assert (first.is_done, second.is_done, third.is_done) == (True, False, True)


@with_pool
async def test_a_job_is_cancelled_when_its_time_is_up(pool, nursery):
    pool.start_soon(Job())
    await trio.sleep(1)
    pool.start_soon(late := Job(5), timeout_s=2)
    await trio.sleep(10)
    assert late.task is not None
    assert not late.is_done


@with_pool
async def test_job_timeout_does_not_carry_over_to_the_next_job(pool, nursery):
    pool.start_soon(first := Job(), timeout_s=2)
    await trio.sleep(1)
    pool.start_soon(second := Job(5))
    await trio.sleep(10)
    assert second.task is first.task
    assert second.is_done


@with_pool
async def test_job_cancelled_before_it_starts_does_not_cancel_others(pool, nursery):
    pool.start_soon(Job())
    await trio.sleep(1)
    pool.start_soon(cancelled := Job()).cancel()
    await trio.sleep(1)
    pool.start_soon(later := Job())
    await trio.sleep(1)
    assert cancelled.task is not None, "it has begun, so that it can clean up"
    assert (cancelled.is_done, later.is_done) == (False, True)


@with_pool
async def test_job_that_cancels_itself_does_not_cancel_others(pool, nursery):
    async def cancel() -> None:
        scope.cancel()

    scope = pool.start_soon(cancel)
    pool.start_soon(other := Job())
    await trio.sleep(1)
    for job in (later := [Job(), Job()]):
        pool.start_soon(job)
    await trio.sleep(1)
    assert all(job.is_done for job in (other, *later))


@with_pool
async def test_pool_shrinks_and_releases_jobs_after_a_burst(pool, nursery):
    jobs = weakref.WeakSet()
    for _ in range(10 * MAX_IDLE):
        jobs.add(job := Job(1))
        pool.start_soon(job)
    del job
    await wait_all_tasks_blocked()
    assert len(nursery.child_tasks) == len(jobs) == 10 * MAX_IDLE
    await trio.sleep(2)
    assert (len(nursery.child_tasks), len(jobs)) == (MAX_IDLE, 0)


def test_job_can_be_submitted_just_after_the_nursery_is_cancelled():
    job = Job()

    async def main() -> None:
        async with trio.open_nursery() as nursery:
            pool = TaskPool(nursery)
            pool.start_soon(Job())
            await wait_all_tasks_blocked()
            nursery.cancel_scope.cancel()
            pool.start_soon(job)

    trio.run(main)
    assert job.task is not None
    assert not job.is_done
