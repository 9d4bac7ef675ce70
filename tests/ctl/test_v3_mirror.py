"""Verbs of the v3 API that write many keys: mirrors and checks."""

import http.client
import subprocess
import time

import pytest

from learnetcd.ctl.v3.commands import check
from tests.ctl.running import CTL, environment, interrupt, run
from tests.processes import TIMEOUT_S


@pytest.fixture
def url(ours):
    url = ours.clients[0]
    ctl(url, "del", "--prefix", "")
    return url


def ctl(url, *words):
    return run("--endpoints", url, *words, ETCDCTL_API="3")


def has(url, prefix, *lines):
    """Whether these are the keys and values below a prefix, at last."""
    deadline = time.monotonic() + TIMEOUT_S
    while (found := ctl(url, "get", "--prefix", prefix).out.split()) != [*lines]:
        assert time.monotonic() < deadline, f"{found} is not {lines}"
    return True


def test_a_mirror_has_all_keys_and_follows_each_change(url):
    """Here into the same cluster, below another prefix."""
    ctl(url, "put", "a/1", "one")
    ctl(url, "put", "b", "not below a/")
    words = ["make-mirror", "--prefix=a/", "--dest-prefix=copy/", url]
    mirror = subprocess.Popen([*CTL, "--endpoints", url, *words], env=environment(ETCDCTL_API="3"))
    try:
        assert has(url, "copy/", "copy/1", "one")
        ctl(url, "put", "a/2", "two")
        assert has(url, "copy/", "copy/1", "one", "copy/2", "two")
        ctl(url, "del", "a/1")
        assert has(url, "copy/", "copy/2", "two")
    finally:
        interrupt(mirror)
    assert mirror.returncode == 130


def test_ctrl_c_is_not_lost_while_a_response_is_closed(url, monkeypatch):
    close = http.client.HTTPResponse.close

    def interrupted(response):
        close(response)
        raise KeyboardInterrupt

    monkeypatch.setattr(http.client.HTTPResponse, "close", interrupted)
    assert ctl(url, "put", "a", "1").code == 130


def test_a_mirror_needs_one_place_for_the_keys(url):
    ended = ctl(url, "make-mirror", "--dest-prefix=x", "--no-dest-prefix", url)
    assert ended.code == 128
    assert "choose one" in ended.err


@pytest.fixture
def small_loads(monkeypatch):
    monkeypatch.setattr(check, "SECONDS", 1)
    monkeypatch.setattr(check, "PAIRS", {"s": 100})
    monkeypatch.setattr(check, "SLOWEST_S", TIMEOUT_S)
    monkeypatch.setattr(check, "MOST_DEVIATION_S", TIMEOUT_S)
    monkeypatch.setattr(check, "LEAST_SHARE", 0)


@pytest.mark.usefixtures("small_loads")
def test_a_check_says_what_it_found_and_leaves_no_keys(url, monkeypatch):
    ended = ctl(url, "check", "perf", "--auto-compact")
    assert ended.code == 0
    assert [line.split()[0] for line in ended.out.splitlines()] == [
        *["PASS:"] * 3,
        "PASS",
        "Compacted",
    ]
    monkeypatch.setattr(check, "SLOWEST_S", 0)
    ended = ctl(url, "check", "perf")
    assert ended.code == 1
    assert "FAIL: Slowest request took " in ended.out
    ended = ctl(url, "check", "datascale")
    assert ended.code == 0
    assert "[100 key-value pairs, 1024 bytes per key-value" in ended.out
    assert ctl(url, "get", "--prefix", "").out == ""


def test_a_check_refuses_what_it_can_not_do(url):
    ctl(url, "put", "/etcdctl-check-perf/mine", "1")
    for words, code, why in (
        (["perf"], 3, 'prefix "/etcdctl-check-perf/" has keys'),
        (["perf", "--load=huge"], 4, "unknown load option huge"),
        (["perf", "--load=xLarge"], 4, "for larger loads use etcdctl"),
    ):
        ended = ctl(url, "check", *words)
        assert (ended.code, why in ended.err) == (code, True)
