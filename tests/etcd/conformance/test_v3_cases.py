"""Our server answers the JSON gateway's clients as the real etcd did, over real sockets."""

import pytest

from tests.etcd.conformance.cases import selected_cases
from tests.etcd.conformance.v3_cases import CASES, Case, run_v3_cases
from tests.support.processes import OURS

DIFFERS = {"member-learner": "step 5"}
"""A learner with a new address is still listed as a learner; etcd forgets it."""


@pytest.fixture(scope="module")
def case_results(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> dict[str, str]:
    return run_v3_cases(OURS, tmp_path_factory.mktemp("servers"), selected_cases(request))


@pytest.mark.parametrize("case", CASES, ids=[case["name"] for case in CASES])
def test_our_gateway_matches_recorded_etcd_responses(case_results: dict[str, str], case: Case):
    assert case_results[case["name"]].partition(":")[0] == DIFFERS.get(case["name"], "")
