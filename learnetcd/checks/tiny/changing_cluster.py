"""A simulated cluster whose members join, move, lose their disks and leave.

Each member has a machine, and goes by its ID here. Messages travel by URL, a new member may get a
removed one's, and each direction of each link can be cut. A member without data starts only if
`cluster/bootstrap.py` lets it.
"""

# ruff: noqa: ANN401 (a copy's classes)

from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

import trio

from learnetcd.checks.tiny.cluster import Cluster, Disk, Step
from learnetcd.checks.tiny.editions import Edition
from learnetcd.tiny.member import Trace
from learnetcd.tiny.raft import Message

URLS = [f"http://host{number}:2380" for number in range(1, 11)]
TOKEN = "etcd-cluster"
MAX_WRITE_S = 0.005


class ChangingCluster(Cluster):
    """The members, their machines, and what an operator can do to them."""

    members: dict[str, Any]

    def __init__(self, edition: Edition, seed: int, nursery: trio.Nursery, size: int = 3) -> None:
        super().__init__(edition, seed, nursery)
        self.names, self.disks = [], {}
        self.roster: dict[str, str] = {}
        """Each member's URL, in the latest state that any member has applied."""
        self.roster_index = 0
        self.urls: dict[str, str] = {}
        """Where each machine listens, which changes only when it restarts."""
        self.cuts: list[tuple[str, str]] = []
        """The links that lose every message, each as a sender and a receiver."""
        self.strangers: dict[str, Any] = {}
        """The members of other clusters, by the member whose machine each has taken."""
        self.on_write: Callable[[str, object], None] = lambda *_: None
        """Called with each record that reaches a member's disk."""
        self.observers.append(self._note_roster)
        self._found(URLS[:size])

    def new_disk(self, name: str) -> Disk:
        """A blank disk, fast enough for hundreds of writes."""
        disk = super().new_disk(name)
        disk.max_write_s = MAX_WRITE_S
        return disk

    def is_change(self, subject: object) -> bool:
        """Whether a step's subject is an entry that changes the members."""
        raft = self.edition.raft
        return isinstance(subject, raft.Entry) and subject.command.startswith(raft.CHANGE)

    def applies_change(self, step: Step) -> bool:
        """Whether a member applies a change, other than in a restart, when it knows no leader."""
        is_apply = step.verb == "applies" and self.is_change(step.subject)
        return is_apply and bool(self.members[step.name].raft.leader)

    # The network

    def cut(self, sender: str, receiver: str) -> None:
        """Cut one direction of a link."""
        if sender != receiver and (sender, receiver) not in self.cuts:
            self.cuts.append((sender, receiver))

    def partition(self, *side: str) -> None:
        """Separate some members from the others, and heal all other links."""
        self.cuts.clear()
        for inner in side:
            for outer in self.names:
                if outer not in side:
                    self.cut(inner, outer)
                    self.cut(outer, inner)

    def reachable_from(self, name: str) -> list[Any]:
        """The running members with which a machine can exchange a request and its response."""
        return [
            member
            for peer, member in self.members.items()
            if (name, peer) not in self.cuts and (peer, name) not in self.cuts
        ]

    # The machines

    def is_down(self, name: str) -> bool:
        """Whether a machine runs nothing."""
        return name not in self._tasks

    def crash(self, name: str) -> None:
        """Cut a machine's power, whatever it runs."""
        if name in self.members:
            super().crash(name)
        elif self.strangers.pop(name, None):
            self._tasks.pop(name).cancel_scope.cancel()

    def switch_off(self, name: str) -> None:
        """Stop a member for good."""
        if name in self.names:
            self.names.remove(name)
            self.crash(name)

    async def wipe(self, name: str) -> None:
        """Restart a member on a blank disk. If that is refused, it gets its own disk back."""
        self.crash(name)
        # As in etcd, nothing stops it unless a member that it can reach has seen it publish.
        is_known = any(name in member.roster.names for member in self.reachable_from(name))
        if is_known and (disk := self._join(name)):
            self.disks[name] = disk
            self.report(name, "has lost its disk")
            await self.nursery.start(self._run, name)

    async def restore(self, name: str, backup: str, urls: list[str], token: str) -> None:
        """Let a founder of another cluster take a member's machine, until that next crashes."""
        self.crash(name)
        state = self.edition.module("state").State()
        state.restore(backup)
        bootstrap = self.edition.module("cluster.bootstrap")
        us, snapshot = bootstrap.found(urls, self.urls[name], token, state)
        if us.cluster_id != self.cluster_id:  # otherwise it would be a wiped founder
            await self.nursery.start(self._run_stranger, name, us, snapshot)

    def _found(self, urls: list[str]) -> None:
        bootstrap, state = self.edition.module("cluster.bootstrap"), self.edition.module("state")
        for url in urls:
            us, snapshot = bootstrap.found(urls, url, TOKEN, state.State())
            self.cluster_id = us.cluster_id
            self.roster[us.id] = url
            self._add_machine(us.id)
            self.disks[us.id].keep([snapshot])

    def _add_machine(self, name: str) -> None:
        self.names.append(name)
        self.urls[name] = self.roster[name]
        self.disks[name] = self.new_disk(name)

    def _note_roster(self, step: Step) -> None:
        if step.verb == "applies" and step.subject.index > self.roster_index:
            self.roster_index = step.subject.index
            self.roster = dict(self.members[step.name].roster.urls)
            for name in self.roster:
                if name not in self.disks:
                    self._add_machine(name)

    def _join(self, name: str) -> Disk | None:
        """Return the disk with which a member without data may start, if it may."""
        bootstrap = self.edition.module("cluster.bootstrap")
        reports = [
            bootstrap.Report(self.cluster_id, one.applied_index, one.roster.urls, one.roster.names)
            for one in self.reachable_from(name)
        ]
        with suppress(bootstrap.BootstrapError):
            us, snapshot = bootstrap.join(self.urls[name], reports)
            if us.id == name:  # an old report may name an earlier member at this URL
                disk = self.new_disk(name)
                disk.keep([snapshot])
                return disk
        self.report(name, "may not start without data")
        return None

    async def _run(self, name: str, task_status: trio.TaskStatus[None]) -> None:
        url = self.roster.get(name, self.urls[name])
        # It may have been started or switched off meanwhile, or another may still have its port.
        if name in self._tasks or name not in self.names or self._listener(url):
            return task_status.started()
        self.urls[name] = url
        if not self.disks[name].records:
            if not (disk := self._join(name)):
                return task_status.started()
            self.disks[name] = disk
        self.disks[name].on_write = lambda record: self.on_write(name, record)
        await super()._run(name, task_status)

    async def _run_stranger(
        self, name: str, us: Any, snapshot: Any, task_status: trio.TaskStatus[None]
    ) -> None:
        if name in self._tasks or self._listener(us.url):
            return task_status.started()
        disk = self.new_disk(name)
        disk.keep([snapshot])
        arguments = us, disk, partial(self._post, name), lambda *_: None, self.random(name)
        async with trio.open_nursery() as self._tasks[name]:
            self.strangers[name] = self.edition.module("etcd").Etcd(*arguments)
            self.report(name, "is restored into another cluster")
            task_status.started()
            await self.strangers[name].run()

    def _create(self, name: str, send: Callable[[Message], None], trace: Trace) -> Any:
        identity = self.edition.module("cluster.transport").Identity
        us = identity(self.cluster_id, name, self.urls[name], name)
        return self.edition.module("etcd").Etcd(
            us, self.disks[name], send, trace, self.random(name)
        )

    async def _serve(self, member: Any) -> None:
        await member.run()
        self.report(member.raft.name, "leaves")
        self.switch_off(member.raft.name)

    def _send(self, message: Message) -> None:
        self._post(message.sender, message)

    def _post(self, sender: str, message: Message) -> None:
        if member := self._program_of(sender):
            name = self._listener(member.transport.url_of(message.receiver))
            if (sender, name) not in self.cuts:
                self._send_to(name, self._program_of(name), message)

    def _program_of(self, name: str) -> Any:
        return self.members.get(name) or self.strangers.get(name)

    def _listener(self, url: str) -> str:
        return next((name for name in self._tasks if self.urls[name] == url), "")
