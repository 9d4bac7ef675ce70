"""A cluster speaks what its oldest member can."""

import pytest

from learnetcd.etcd.member.version import is_supported, version_to_write

NEW, OLD, VERY_OLD, UNKNOWN = "3.4.23", "3.3.25", "2.3.8", ""


@pytest.mark.parametrize(
    ("member_versions", "version"),
    [
        ([NEW], "3.4.0"),
        ([NEW, NEW, NEW], "3.4.0"),
        ([NEW, OLD, NEW], "3.3.0"),
        ([NEW, OLD, VERY_OLD], "2.3.0"),
        ([NEW, "3.5.0-rc.1+git", "10.0.1"], "3.4.0"),  # no more than we can
        ([NEW, UNKNOWN, OLD], "3.0.0"),
        ([NEW, "new", NEW], "3.0.0"),
    ],
)
def test_initial_cluster_version_is_the_lowest_member_version_or_the_minimum(
    member_versions, version
):
    assert version_to_write("", member_versions) == version


@pytest.mark.parametrize(
    ("current", "member_versions", "version"),
    [
        ("3.0.0", [NEW, UNKNOWN], ""),
        ("3.0.0", [NEW, NEW], "3.4.0"),
        ("3.3.0", [NEW, NEW], "3.4.0"),
        ("3.3.0", [NEW, OLD], ""),
        ("3.4.0", [NEW, OLD], ""),  # it was spoken already, and is in the log
        ("3.4.0", [NEW, NEW], ""),
    ],
)
def test_cluster_version_rises_when_all_members_support_it_and_never_falls(
    current, member_versions, version
):
    assert version_to_write(current, member_versions) == version


@pytest.mark.parametrize(
    ("version", "may_join"),
    [("3.4.0", True), ("3.0.0", True), ("not_decided", True), ("3.5.0", False), ("2.3.0", False)],
)
def test_member_does_not_join_a_cluster_with_an_incompatible_version(version, may_join):
    """etcd: "incompatible with current running cluster"."""
    assert is_supported(version) is may_join
