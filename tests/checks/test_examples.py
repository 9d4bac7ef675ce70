"""The examples in the documentation of the public calls are true."""

import doctest

import pytest

from learnetcd.checks import jepsen_history
from learnetcd.stepping.simulator.histories import history
from learnetcd.util import linearizability


@pytest.mark.parametrize(
    ("module", "examples"), [(linearizability, 9), (jepsen_history, 5), (history, 10)]
)
def test_the_doctests_of_the_public_api_pass(module, examples: int):
    result = doctest.testmod(module)
    assert (result.failed, result.attempted) == (0, examples)
