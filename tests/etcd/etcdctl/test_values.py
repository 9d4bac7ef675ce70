"""Values may have any bytes, come from any source, and go to a closed output."""

import subprocess

import pytest

from tests.etcd.etcdctl.running import CTL, environment, run, run_as_subprocess


@pytest.fixture
def url(our_cluster):
    return our_cluster.clients[0]


@pytest.mark.parametrize("value", [b"-", b"two\nlines\n", b" ", b"0", b"h\xc3\xa9 \xe4\xbd\xa0"])
def test_value_round_trips_exactly(url, value):
    expected = value.decode() + "\n"
    assert run("--endpoints", url, "set", "/v", value.decode()) == (0, expected, "")
    assert run("--endpoints", url, "set", "/v", stdin=value) == (0, expected, "")
    assert run("--endpoints", url, "get", "/v") == (0, expected, "")


@pytest.mark.parametrize("locale", ["C", "POSIX", "C.UTF-8"])
def test_output_is_utf_8_in_every_terminal(url, locale):
    key, value = "/schlüssel".encode(), "wért".encode()
    assert run_as_subprocess("--endpoints", url, "set", key, value, LC_ALL=locale) == (
        0,
        "wért\n",
        "",
    )
    found = run_as_subprocess("--endpoints", url, "get", key, LC_ALL=locale, PYTHONUTF8="0")
    assert found.out == "wért\n"


def test_invalid_utf8_bytes_become_replacement_characters(url):
    """JSON has no place for them: etcd puts U+FFFD there."""
    assert run_as_subprocess("--endpoints", url, "set", "/v", b"a\xff\xfeb") == (
        0,
        "a\ufffd\ufffdb\n",
        "",
    )


def test_empty_value_is_valid_as_an_argument_but_not_on_stdin(url):
    assert run("--endpoints", url, "set", "/v", "") == (0, "\n", "")
    assert run("--endpoints", url, "set", "/v") == (1, "", "Error:  value required\n")


def test_a_closed_output_ends_the_command_quietly(url):
    for number in range(30):
        assert run("--endpoints", url, "mk", f"/many/{number}", "x" * 4000).code == 0
    result = subprocess.run(
        [
            *("bash", "-c", '"$@" | head -c 1; exit ${PIPESTATUS[0]}', "bash", *CTL),
            *("--endpoints", url, "-o", "json", "ls", "-r", "/many"),
        ],
        env=environment(),
        capture_output=True,
        check=False,
    )
    assert (result.returncode, result.stdout, result.stderr) == (141, b"{", b"")


@pytest.mark.parametrize("line", ["set --swap-with-value 0 /count 1", "rm --with-value 0 /count"])
def test_a_comparison_with_the_value_zero_is_checked(url, line):
    run("--endpoints", url, "set", "/count", "5")
    _, _, error = run("--endpoints", url, *line.split())
    assert "Compare failed" in error
    assert run("--endpoints", url, "get", "/count") == (0, "5\n", "")
