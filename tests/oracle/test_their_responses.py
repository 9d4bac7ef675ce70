"""The real etcd still gives the recorded answers, so the cases and their players can be trusted."""

import pytest

from tests.etcd.conformance.cases import V2_CASES, Case, run_cases, selected_cases
from tests.support.processes import REAL


@pytest.fixture(scope="module")
def case_results(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> dict[str, str]:
    return run_cases(REAL, tmp_path_factory.mktemp("servers"), selected_cases(request))


@pytest.mark.parametrize("case", V2_CASES, ids=[case["name"] for case in V2_CASES])
def test_real_etcd_matches_the_recorded_responses(case_results: dict[str, str], case: Case):
    assert case_results[case["name"]] == ""
