"""Ids: the ones that real etcd computed for the same addresses, tokens and moments."""

import json

import pytest

from learnetcd.etcd.member.identity import added_member_id, cluster_id, first_request_id, member_id
from tests.support.paths import VECTORS

VECTORS = json.loads((VECTORS / "ids.json").read_text())


@pytest.mark.parametrize("vector", VECTORS["static"], ids=lambda vector: vector["cluster_id"])
def test_members_and_clusters_have_the_ids_that_etcd_gave_them(vector):
    ids = []
    for member in vector["members"].values():
        ids.append(member_id(member["peer_urls"], vector["token"]))
        assert ids[-1] == int(member["id"], 16)
    assert cluster_id(ids) == int(vector["cluster_id"], 16)


@pytest.mark.parametrize("added", VECTORS["added_at_runtime"], ids=lambda added: added["id"])
def test_member_added_at_runtime_gets_the_same_id_as_in_etcd(added):
    assert added_member_id(added["peer_urls"], added["unix_seconds"]) == int(added["id"], 16)


@pytest.mark.parametrize(
    ("peer_url", "token", "expected"),
    [
        ("http://172.16.0.8:2380", "etcd-token", 0x2D2E457C6A1A76CB),
        ("http://172.16.0.14:2380", "etcd-token", 0x56E0B6DAD4C53D42),
        ("http://172.16.0.17:2380", "etcd-token", 0xD2D2E9FC758E6790),
        ("http://localhost:2380", "etcd-cluster", 0x8E9E05C52164694D),
    ],
)
def test_member_ids_match_published_etcd_examples(peer_url, token, expected):
    """The ids of a published cluster of three, and those of a lone etcd by default."""
    assert member_id([peer_url], token) == expected


def test_default_cluster_id_matches_etcd():
    assert cluster_id([0x8E9E05C52164694D]) == 0xCDF818194E3A8C32


def test_request_ids_do_not_collide_across_members_or_restarts():
    first_id, other_member_id = (
        first_request_id(0xAB12, 1_500_000_000_000),
        first_request_id(0xAB13, 1),
    )
    later = first_request_id(0xAB12, 1_500_000_000_001)
    assert later - first_id == 256
    assert first_id >> 48 == 0xAB12
    assert other_member_id >> 48 == 0xAB13
