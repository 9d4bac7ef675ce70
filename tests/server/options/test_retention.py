"""How much of the past of v3 keys a server keeps: when it compacts, and at which revision."""

from pathlib import Path

import pytest
import trio

from learnetcd.core.wire.rpcpb.errors import COMPACTED, Refused
from learnetcd.core.wire.rpcpb.kv import PutRequest, RangeRequest
from learnetcd.errors import UserError
from learnetcd.server.options.retention import HOUR_MS, ByRevision, ByTime, retention_of
from learnetcd.server.options.settings import Settings
from learnetcd.server.server import Server
from learnetcd.server.v3.member_requests import execute
from tests.processes import TIMEOUT_S
from tests.server.test_server import with_server

MINUTE_MS = HOUR_MS // 60


def compactions(retention: ByTime, until_ms: int) -> list[tuple[int, int]]:
    """Minute and revision of each, in a store that gets one revision a minute."""
    found = []
    for now in range(retention.pause_ms, until_ms + 1, retention.pause_ms):
        if revision := retention.due(now, 1 + now // MINUTE_MS):
            found.append((now // MINUTE_MS, revision))
            retention.done(now)
    return found


def test_a_period_of_an_hour_is_kept_and_looked_at_every_hour():
    assert compactions(ByTime(HOUR_MS, 0, 1), 3 * HOUR_MS) == [(60, 1), (120, 55), (180, 115)]


def test_a_long_period_is_looked_at_every_hour_once_it_is_over():
    found = compactions(ByTime(24 * HOUR_MS, 0, 1), 26 * HOUR_MS)
    assert found == [(24 * 60, 1), (25 * 60, 55), (26 * 60, 115)]


def test_a_short_period_is_looked_at_as_often():
    assert compactions(ByTime(10 * MINUTE_MS, 0, 1), 30 * MINUTE_MS) == [
        (10, 1),
        (20, 10),
        (30, 20),
    ]


def test_a_compaction_that_fails_is_tried_again_after_a_tenth_of_the_period():
    retention = ByTime(HOUR_MS, 0, 1)
    for minute in range(6, 60, 6):
        assert not retention.due(minute * MINUTE_MS, minute)
    assert retention.due(60 * MINUTE_MS, 60) == 1
    assert retention.due(66 * MINUTE_MS, 66) == 1
    assert retention.due(72 * MINUTE_MS, 72) == 6


@pytest.mark.parametrize(
    ("mode", "text", "kept"),
    [
        ("periodic", "0", None),
        ("revision", "0", None),
        ("periodic", "0s", None),
        ("periodic", "1", HOUR_MS),
        ("periodic", "1h30m", HOUR_MS * 3 // 2),
        ("revision", "1000", 1000),
    ],
)
def test_the_flags_say_what_is_kept(mode: str, text: str, kept: int | None):
    settings = Settings(auto_compaction_mode=mode, auto_compaction_retention=text)
    match retention_of(settings):
        case None:
            assert kept is None
        case ByRevision() as by_revision:
            assert by_revision.due(0, 5000) == 5000 - (kept or 0)
        case ByTime() as by_time:
            assert kept is not None
            assert by_time.due(kept - 1, 9) == 0
            assert ByTime(kept, 0, 5).due(kept, 9) == 5


@pytest.mark.parametrize(
    ("mode", "text"),
    [("periodic", "x"), ("periodic", "-1"), ("periodic", "-1h"), ("revision", "x")],
)
def test_a_value_that_means_nothing_is_refused(mode: str, text: str):
    with pytest.raises(UserError, match=f"a number of .*, not '{text}'"):
        retention_of(Settings(auto_compaction_mode=mode, auto_compaction_retention=text))


@pytest.mark.parametrize(("mode", "text"), [("periodic", "10ms"), ("revision", "3")])
def test_the_leader_forgets_the_past_by_itself(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, mode: str, text: str
):
    monkeypatch.setattr(ByRevision, "pause_ms", 1)

    async def test(server: Server) -> None:
        driver = server.driver
        for number in range(5):
            await execute(driver, PutRequest(b"a", b"%d" % number))
        with trio.fail_after(TIMEOUT_S):
            await driver.until(lambda member: member.v3.store.keys.compact_revision >= 3)
        with pytest.raises(Refused) as refused:
            await execute(driver, RangeRequest(b"a", revision=2))
        assert refused.value.status == COMPACTED
        assert mode == "periodic" or driver.member.v3.store.keys.compact_revision == 3

    more = {"auto_compaction_mode": mode, "auto_compaction_retention": text}
    with_server(tmp_path, test, **more)
