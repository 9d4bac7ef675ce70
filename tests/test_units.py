"""A test that exceeds the limits of its tier fails; `conftest.py` enforces that."""

import socket
import subprocess

import pytest

from tests.suite import tiers
from tests.support.paths import ROOT

TEST_FILES = [
    file.relative_to(ROOT / "tests").as_posix() for file in (ROOT / "tests").rglob("test_*.py")
]


def test_a_unit_test_starts_no_process():
    with pytest.raises(AssertionError, match="is a unit test and not marked"):
        subprocess.run(["true"], check=True)


@pytest.mark.parametrize("method", ["bind", "connect"])
def test_a_unit_test_uses_no_socket(method):
    with socket.socket() as sock, pytest.raises(AssertionError, match="is a unit test and not"):
        getattr(sock, method)(("127.0.0.1", 1))


@pytest.mark.outside
def test_a_test_marked_outside_may_use_processes_and_sockets():
    subprocess.run(["true"], check=True)
    with socket.create_server(("127.0.0.1", 0)) as server:
        socket.create_connection(server.getsockname()).close()


@pytest.mark.outside
def test_a_quick_test_runs_no_program_from_a_system_package():
    with pytest.raises(AssertionError, match="runs tmux: remove it from"):
        subprocess.run(["tmux", "-V"], check=True)


@pytest.mark.parametrize(
    "entry",
    [
        *tiers.QUICK,
        *tiers.LONG,
        *tiers.SAMPLED,
        *tiers.SAMPLED_BY_NAME,
        *tiers.UNITS,
    ],
)
def test_each_tier_entry_matches_a_test(entry: str):
    """An entry that a rename left behind would silently move its tests to another tier."""
    assert matches_a_test(entry)


def test_each_line_of_the_periodic_list_matches_a_test():
    entries = [*tiers.PERIODIC, *tiers.NOT_PERIODIC]
    assert [entry for entry in entries if not matches_a_test(entry)] == []
    assert [entry for entry in tiers.NOT_PERIODIC if not entry.startswith(tiers.PERIODIC)] == []


def matches_a_test(entry):
    path, _, test = entry.partition("::")
    if test:
        name, bracket, _ = test.partition("[")
        source = (ROOT / "tests" / path).read_text(encoding="utf-8")
        return f"def {name}{'(' if bracket else ''}" in source
    return any(file.startswith(path) for file in TEST_FILES)
