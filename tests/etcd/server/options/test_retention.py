"""How much of the past of v3 keys a server keeps: when it compacts, and at which revision."""

from pathlib import Path

import pytest
import trio

from learnetcd.errors import UserError
from learnetcd.etcd.server.assembly import Server
from learnetcd.etcd.server.options.retention import (
    HOUR_MS,
    PeriodicRetention,
    RevisionRetention,
    retention_from_settings,
)
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.v3.member_requests import execute
from learnetcd.etcd.wire.rpcpb.errors import COMPACTED, RpcError
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest
from tests.etcd.server.test_server import with_server
from tests.support.waiting import TIMEOUT_S

MINUTE_MS = HOUR_MS // 60


def compactions(retention: PeriodicRetention, until_ms: int) -> list[tuple[int, int]]:
    """Minute and revision of each, in a store that gets one revision a minute."""
    found = []
    for now in range(retention.pause_ms, until_ms + 1, retention.pause_ms):
        if revision := retention.due_revision(now, 1 + now // MINUTE_MS):
            found.append((now // MINUTE_MS, revision))
            retention.mark_compacted(now)
    return found


def test_one_hour_retention_compacts_every_hour():
    assert compactions(PeriodicRetention(HOUR_MS, 0, 1), 3 * HOUR_MS) == [
        (60, 1),
        (120, 55),
        (180, 115),
    ]


def test_long_retention_compacts_hourly_after_the_first_period():
    found = compactions(PeriodicRetention(24 * HOUR_MS, 0, 1), 26 * HOUR_MS)
    assert found == [(24 * 60, 1), (25 * 60, 55), (26 * 60, 115)]


def test_short_retention_compacts_once_per_period():
    assert compactions(PeriodicRetention(10 * MINUTE_MS, 0, 1), 30 * MINUTE_MS) == [
        (10, 1),
        (20, 10),
        (30, 20),
    ]


def test_a_compaction_that_fails_is_tried_again_after_a_tenth_of_the_period():
    retention = PeriodicRetention(HOUR_MS, 0, 1)
    for minute in range(6, 60, 6):
        assert not retention.due_revision(minute * MINUTE_MS, minute)
    assert retention.due_revision(60 * MINUTE_MS, 60) == 1
    assert retention.due_revision(66 * MINUTE_MS, 66) == 1
    assert retention.due_revision(72 * MINUTE_MS, 72) == 6


@pytest.mark.parametrize(
    ("mode", "text", "retained"),
    [
        ("periodic", "0", None),
        ("revision", "0", None),
        ("periodic", "0s", None),
        ("periodic", "1", HOUR_MS),
        ("periodic", "1h30m", HOUR_MS * 3 // 2),
        ("revision", "1000", 1000),
    ],
)
def test_flags_select_the_retention_policy(mode: str, text: str, retained: int | None):
    settings = Settings(auto_compaction_mode=mode, auto_compaction_retention=text)
    match retention_from_settings(settings):
        case None:
            assert retained is None
        case RevisionRetention() as by_revision:
            assert by_revision.due_revision(0, 5000) == 5000 - (retained or 0)
        case PeriodicRetention() as by_time:
            assert retained is not None
            assert by_time.due_revision(retained - 1, 9) == 0
            assert PeriodicRetention(retained, 0, 5).due_revision(retained, 9) == 5


@pytest.mark.parametrize(
    ("mode", "text"),
    [("periodic", "x"), ("periodic", "-1"), ("periodic", "-1h"), ("revision", "x")],
)
def test_invalid_retention_is_rejected(mode: str, text: str):
    with pytest.raises(UserError, match=f"a number of .*, not '{text}'"):
        retention_from_settings(Settings(auto_compaction_mode=mode, auto_compaction_retention=text))


@pytest.mark.parametrize(("mode", "text"), [("periodic", "10ms"), ("revision", "3")])
def test_leader_compacts_automatically(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, mode: str, text: str
):
    monkeypatch.setattr(RevisionRetention, "pause_ms", 1)

    async def test(server: Server) -> None:
        driver = server.driver
        for number in range(5):
            await execute(driver, PutRequest(b"a", b"%d" % number))
        with trio.fail_after(TIMEOUT_S):
            await driver.wait_until(lambda member: member.v3.store.keys.compact_revision >= 3)
        with pytest.raises(RpcError) as raised:
            await execute(driver, RangeRequest(b"a", revision=2))
        assert raised.value.status == COMPACTED
        assert mode == "periodic" or driver.member.v3.store.keys.compact_revision == 3

    settings = {"auto_compaction_mode": mode, "auto_compaction_retention": text}
    with_server(tmp_path, test, **settings)
