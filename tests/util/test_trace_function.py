"""`set_trace`."""

import sys
from concurrent.futures import ThreadPoolExecutor

from learnetcd.util.trace_function import set_trace


def test_a_thread_can_set_its_trace_function_while_another_is_setting_one():
    def tracer(*_):
        return None

    def set_and_get():
        set_trace(tracer)
        return sys.gettrace()

    class Replaced:
        def __call__(self, *_):
            return None

        def __del__(self):  # runs inside the call that replaces it
            with ThreadPoolExecutor() as threads:
                attempts.append(threads.submit(set_and_get))

    attempts = []
    original = sys.gettrace()
    set_trace(Replaced())
    set_trace(original)
    assert [attempt.result() for attempt in attempts] == [tracer]
