"""The real etcd still gives the recorded answers of its JSON gateway."""

import pytest

from tests.etcd.conformance.cases import selected_cases
from tests.etcd.conformance.v3_cases import CASES, Case, run_v3_cases
from tests.support.processes import REAL


@pytest.fixture(scope="module")
def case_results(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> dict[str, str]:
    return run_v3_cases(REAL, tmp_path_factory.mktemp("servers"), selected_cases(request))


@pytest.mark.parametrize("case", CASES, ids=[case["name"] for case in CASES])
def test_real_gateway_matches_the_recorded_responses(case_results: dict[str, str], case: Case):
    assert case_results[case["name"]] == ""
