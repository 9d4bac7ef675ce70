"""Our server answers as the real etcd did, request by request, over real sockets.

The cases are played once, all together, because most of their time they wait; each test looks at
the outcome of one. `tests/oracle` plays the same cases on the real etcd.
"""

import pytest

from tests.etcd.conformance.cases import V2_CASES, Case, run_cases, selected_cases
from tests.support.processes import OURS


@pytest.fixture(scope="module")
def case_results(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> dict[str, str]:
    return run_cases(OURS, tmp_path_factory.mktemp("servers"), selected_cases(request))


@pytest.mark.parametrize("case", V2_CASES, ids=[case["name"] for case in V2_CASES])
def test_our_server_matches_recorded_etcd_responses(case_results: dict[str, str], case: Case):
    assert case_results[case["name"]] == ""
