"""A session may be used from any thread."""

import threading

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session, StepSize
from tests.support.waiting import TIMEOUT_S


def in_threads(*functions) -> list[BaseException]:
    """Run these at the same time; what they raised."""
    raised: list[BaseException] = []

    def guarded(work) -> None:
        try:
            work()
        except BaseException as error:
            raised.append(error)

    threads = [threading.Thread(target=guarded, args=(work,)) for work in functions]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(timeout=TIMEOUT_S)
    assert not any(thread.is_alive() for thread in threads)
    return raised


def test_one_thread_steps_while_another_draws(elected: Session):
    drawn = []

    def draw() -> None:
        for _ in range(80):
            view = elected.view()
            for member in view.members:
                entries = member.entries(1, 50)
                assert len(entries) == member.last_index
                member.after_crash()
            elected.narration(view.step - 3, view.step)
            drawn.append((view.step, elected.choices()))

    def work() -> None:
        for number in range(40):
            elected.put(1, "x", str(number))
            elected.forward(StepSize.MESSAGE)
            elected.forward(StepSize.EFFECT)
            elected.back()

    assert in_threads(draw, work) == []
    assert len(drawn) == 80


def test_actions_from_two_threads_leave_a_replayable_run(elected: Session):
    def make_worker(member: int):
        def work() -> None:
            for number in range(25):
                try:
                    elected.put(member, "k", str(number))
                    elected.forward(StepSize.MESSAGE)
                    elected.cut(f"{member}|1")
                    elected.heal()
                except UserError:
                    pass

        return work

    assert in_threads(make_worker(2), make_worker(3)) == []
    end, step = elected.digest(), elected.view().step
    elected.seek(0)
    elected.seek(step)
    assert elected.digest() == end


def test_a_long_run_until_stops_when_another_thread_moves_the_session(elected: Session):
    reached = []
    started = threading.Event()

    def run() -> None:
        started.set()
        reached.append(elected.run_until("S3 leads", limit_ms=100_000_000))

    def interrupt() -> None:
        started.wait()
        while not reached:
            elected.crash(2) if elected.view().members[1].alive else elected.restart(2)

    assert in_threads(run, interrupt) == []
    assert not reached[0].came_true
    assert "another view moved" in reached[0].sentence
