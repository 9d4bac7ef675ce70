"""The cluster version: the highest version that all members support.

    8e9e...: 3.4.45    2d2e...: 3.3.25    b7f1...: 3.4.45       the cluster speaks 3.3.0
    8e9e...: 3.4.45    2d2e...: 3.4.45    b7f1...: 3.4.45       ... and 3.4.0 after the upgrade

An operator upgrades a running cluster one member at a time. Until the last member has been
upgraded, nothing may be written to the log that an old member would not understand. The leader
therefore polls all members for their versions and writes the lowest to `/0/version`.

The cluster version never decreases, because the log may already use the features it allowed. It
increases only when every member has responded, since an unreachable member might be running an old
version. A cluster with no version yet gets one immediately; if a member is unreachable, that is the
oldest supported version.

Source: etcd 3.4 etcdserver/cluster_util.go, decideClusterVersion; server.go, monitorVersions.

Left out: stopping when the cluster version is newer than ours. etcd treats that as an invalid
downgrade and exits.
"""

from collections.abc import Sequence

SERVER_VERSION = "3.4.45"
"""The etcd version that we report. kube-apiserver trusts watch progress only from 3.4.31 on.

Differs: a member reports version 3.4.45, the last release of etcd 3.4, and has its correctness and
security fixes. Its flags and log messages are those of etcd 3.4.23.
"""
MIN_VERSION = (3, 0)
"""The version of a new cluster while any member is unreachable."""

Release = tuple[int, int]
"""The major and minor version numbers, which are all that matter here."""


def version_to_write(agreed: str, versions: Sequence[str]) -> str:
    """Return the version to write to `/0/version`, or "" to leave it unchanged.

    `agreed` is the current cluster version, or "" if there is none. `versions` has each member's
    version, or "" for a member that did not respond.

    >>> version_to_write("", ["3.4.45", "3.3.25", "3.4.45"])
    '3.3.0'
    >>> version_to_write("3.3.0", ["3.4.45", "", "3.4.45"])
    ''
    """
    current = parse_release(agreed)
    lowest = lowest_version(versions)
    if current is None:
        return format_release(lowest or MIN_VERSION)
    if lowest is None or lowest <= current:
        return ""
    return format_release(lowest)


def is_supported(version: str) -> bool:
    """Whether we can join a cluster with this version, or with no version yet.

    etcdserver/cluster_util.go, isCompatibleWithVers.
    """
    theirs = parse_release(version)
    ours = parse_release(SERVER_VERSION)
    assert ours is not None, "our own version is valid"
    return theirs is None or MIN_VERSION <= theirs <= ours


def lowest_version(versions: Sequence[str]) -> Release | None:
    """Return the lowest member version, or None if any version is unknown."""
    releases = [parse_release(version) for version in versions]
    valid = [parsed for parsed in releases if parsed is not None]
    return min(valid) if len(valid) == len(releases) else None


def parse_release(version: str) -> Release | None:
    """Parse the major and minor numbers of a version, or return None if it is invalid."""
    parts = version.split(".")
    if len(parts) < 2 or not all(part.isascii() and part.isdigit() for part in parts[:2]):
        return None
    return int(parts[0]), int(parts[1])


def format_release(release: Release) -> str:
    """Format a release as a cluster version, such as `3.4.0`."""
    major, minor = release
    return f"{major}.{minor}.0"
