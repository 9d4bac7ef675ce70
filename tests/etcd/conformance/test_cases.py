"""All cases are played, and each under its own name."""

from tests.etcd.conformance.cases import V2_CASES
from tests.etcd.conformance.servers import OPTIONS, PROXIES


def test_every_case_names_a_known_server_kind():
    assert {case["server"] for case in V2_CASES} <= {*OPTIONS}
    assert {*PROXIES} < {*OPTIONS}


def test_case_names_are_unique():
    assert len({case["name"] for case in V2_CASES}) == len(V2_CASES)
