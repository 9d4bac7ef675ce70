"""The journal names the leader, as this member knows it."""

from types import SimpleNamespace

import pytest
import trio

from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.observe import leadership


class NoMoreStates(Exception):
    """There is nothing more to wait for."""


class FakeDriver:
    """Waits as a driver does, for a member that sees one (leader, term) after the other."""

    def __init__(self, *states: tuple[int, int]) -> None:
        self.states = list(states)
        self.member = SimpleNamespace(raft=SimpleNamespace(leader=NO_MEMBER, term=0))

    async def wait_until(self, condition) -> None:
        await trio.lowlevel.checkpoint()
        while not condition(self.member):
            if not self.states:
                raise NoMoreStates
            self.member.raft.leader, self.member.raft.term = self.states.pop(0)


def logged_lines(monkeypatch: pytest.MonkeyPatch, *states: tuple[int, int]) -> list[str]:
    lines: list[str] = []

    def write(message: str, *, leader: str, term: int) -> None:
        lines.append(f"{message}: {leader}, {term}")

    monkeypatch.setattr(server_log, "info", write)
    with pytest.raises(NoMoreStates):
        trio.run(leadership.report_leaders, FakeDriver(*states))
    return lines


def test_each_leader_change_logs_one_line(monkeypatch: pytest.MonkeyPatch):
    assert logged_lines(monkeypatch, (0xA, 2), (NO_MEMBER, 3), (0xB, 3), (0xC, 5)) == [
        "elected leader: a, 2",
        "lost leader: a, 3",
        "elected leader: b, 3",
        "changed leader: c, 5",
    ]


def test_new_term_with_the_same_leader_logs_nothing(monkeypatch: pytest.MonkeyPatch):
    assert logged_lines(monkeypatch, (0xA, 2), (0xA, 3), (0xA, 4)) == ["elected leader: a, 2"]
