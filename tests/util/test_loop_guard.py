"""The one guard against endless loops."""

import sys
from concurrent.futures import ThreadPoolExecutor
from itertools import count

import pytest

from learnetcd.util.blame import EndlessLoop
from learnetcd.util.loop_guard import LoopGuard

PATH = "<a student's file>"


def function_with(body):
    names = {"count": count}
    exec(compile(f"def run(n):\n    {body}", PATH, "exec"), names)
    return names["run"]


@pytest.mark.parametrize(
    "body", ["while True: pass", "[x for x in count()]", "any(x < 0 for x in count())"]
)
def test_a_loop_is_stopped_without_a_trace_function(body):
    tracer = sys.gettrace()
    with pytest.raises(EndlessLoop), LoopGuard([PATH], 100):
        function_with(body)(0)
    assert sys.gettrace() is tracer


def test_a_loop_that_has_run_unguarded_is_still_stopped():
    run, guard = function_with("for _ in range(n): pass"), LoopGuard([PATH], 100)
    for _ in range(2):
        run(1000)
        with guard:
            run(100)
        with pytest.raises(EndlessLoop), guard:
            run(101)


def test_other_files_and_other_threads_are_not_limited():
    run = function_with("for _ in range(n): pass")
    with LoopGuard([PATH], 100), ThreadPoolExecutor() as threads:
        assert sum(1 for _ in range(1000)) == 1000
        threads.submit(run, 1000).result()
        with pytest.raises(EndlessLoop):
            run(1000)


def test_a_stopped_loop_cleans_up():
    run = function_with("try:\n        while True: pass\n    finally: n.append(1)")
    cleaned = []
    with pytest.raises(EndlessLoop), LoopGuard([PATH], 100):
        run(cleaned)
    assert cleaned
