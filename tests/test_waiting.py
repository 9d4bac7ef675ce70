"""`tests/support/waiting.py`, on which most tests with processes rely."""

import asyncio

import pytest
import trio

from tests.support.waiting import eventually, wait_until


def in_trio(*args, **options):
    return trio.run(lambda: eventually(*args, **options))


def in_asyncio(*args, **options):
    return asyncio.run(eventually(*args, **options))


every_form = pytest.mark.parametrize("wait", [wait_until, in_trio, in_asyncio])


@every_form
def test_the_first_true_value_is_returned(wait):
    assert wait(iter([None, 0, "found", "later"]).__next__) == "found"


@every_form
def test_only_the_listed_exceptions_are_ignored(wait):
    divisors = [0, 0, 2, 0]
    assert wait(lambda: 6 / divisors.pop(0), ignoring=ZeroDivisionError) == 3
    with pytest.raises(ZeroDivisionError):
        wait(lambda: 6 / divisors.pop(0), ignoring=OSError)


@every_form
def test_a_timeout_reports_the_last_value_and_the_explanation(wait):
    with pytest.raises(AssertionError, match=r"list gives \[\]\nthe log"):
        wait(list, lambda: "the log", timeout_s=0)


def test_an_async_condition_is_awaited():
    values = [False, "found"]

    async def condition():
        return values.pop(0)

    assert in_trio(condition) == "found"
