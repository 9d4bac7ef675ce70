"""One etcdctl command in a world, from its start to its exit."""

from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

import trio

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.failures import CommandEnded, RequestError
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.simulator.backups import find_backup
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.etcdctl.client import ThreadClient
from learnetcd.tiny_stepper.simulator.etcdctl.gateway import FounderIds
from learnetcd.tiny_stepper.simulator.etcdctl.host import SimulatedHost
from learnetcd.tiny_stepper.simulator.etcdctl.invocation import Invocation, parse_line
from learnetcd.tiny_stepper.simulator.etcdctl.verbs import call_verb
from learnetcd.tiny_stepper.simulator.jobs import CommandLine, EtcdctlJob
from learnetcd.tiny_stepper.simulator.loading.modules import client_url
from learnetcd.tiny_stepper.simulator.machine import Gate

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.world import World

INTERRUPTED = 130
"""A shell's exit code for a program that Ctrl+C has killed."""


class Terminal:
    """A command's threads, and what they have printed."""

    def __init__(self, world: World, line: CommandLine, name: str, client: str) -> None:
        """Prepare to send a member the requests of a line, or raise `UserError`."""
        self.world = world
        self.line = line
        self.invocation = parse_line(line)
        self.number = len(world.terminals) + 1
        self.client = client
        if self.invocation.holds_lease:  # its renewals are not the user's doing
            holders = [other for other in world.terminals if other.invocation.holds_lease]
            self.client = f"Client {len(holders) + 1}"
        self.unshown = ""
        """What it has printed during an operation, whose response has yet to take its step."""
        self._name = name
        self._has_sent = False
        self._output = ""
        self._exit_code: int | None = None
        self._failure: CommandEnded | None = None
        self._main = SimulatedHost(self)
        self._nursery = world.nursery

    @property
    def job(self) -> EtcdctlJob:
        """How far it has come."""
        invocation = self.invocation
        return EtcdctlJob(
            self.number,
            invocation.title,
            self._name,
            self.client,
            is_endless=invocation.is_endless,
            has_program=invocation.verb.name == "lock" and len(invocation.arguments) > 1,
            output=self._output,
            is_busy=self._main.client.is_busy,
            exit_code=self._exit_code,
        )

    async def run(self) -> None:
        """Run the command until it ends."""
        client = self._main.client
        async with trio.open_nursery() as self._nursery:
            ended = await self._main.run(self._execute)
            self._nursery.cancel_scope.cancel()
        self.unshown += ended.text
        if client.has_waited_unseen and not client.open_operation:
            await client.wait_at(Gate("exit", self._name, job=self.number))
        await client.finish()
        self.flush()
        self._exit_code = (self._failure or ended).exit_code

    def interrupt(self) -> None:
        """Press Ctrl+C."""
        self._main.client.hang_up()
        self.unshown = ""
        self._main.client.has_waited_unseen = False
        self._main.task.interrupt()

    def sign(self, request: Request) -> None:
        """Mark a request as this command's."""
        request.client, request.job = self.client, self.number
        request.is_follow_up, self._has_sent = self._has_sent, True
        if isinstance(grant := request.message, api.Grant):
            request.v3 = api.encode(replace(grant, id=self.line.lease))

    def flush(self) -> None:
        """Show what has been printed."""
        self._output += self.unshown
        self.unshown = ""

    def fail(self, text: str) -> None:
        """Show an error in place of an operation's output."""
        self._failure = CommandEnded(1, text)
        self.unshown = text

    def read_backup(self, name: str) -> str:
        """Return one of the run's backups, or raise `UserError`."""
        return find_backup(name, self.world.requests)

    # What its threads wait for

    async def sleep(self, client: ThreadClient, seconds: float) -> None:
        """Let time pass."""
        if not self._has_sent:  # a watch would try again, but its first step must show something
            raise UserError("none of the endpoints is up")
        if client.open_operation:
            await client.finish()
            self.flush()
        await trio.sleep(seconds)
        client.has_waited_unseen = True

    async def start_thread(
        self, host: SimulatedHost, function: Callable[[], object]
    ) -> trio.CancelScope:
        """Start a thread, which ends with the command or with the scope."""
        scope = trio.CancelScope()

        async def run() -> None:
            with scope:
                try:
                    await host.run(function)
                finally:
                    host.client.hang_up()

        self._nursery.start_soon(run)
        return scope

    async def stop_thread(self, scope: trio.CancelScope) -> None:
        """End a thread."""
        scope.cancel()

    # In its main thread

    def _execute(self) -> CommandEnded:
        try:
            call_verb(self._with_cluster())
        except CommandEnded as ended:
            return ended
        except (UserError, RequestError) as error:
            return CommandEnded(1, f"Error: {error}\n")
        except KeyboardInterrupt:
            return CommandEnded(INTERRUPTED)
        return CommandEnded(0)

    def _with_cluster(self) -> Invocation:
        """Fill in the endpoints, and any member's ID."""
        rosters, invocation = self.world.rosters, self.invocation
        # A lease must outlive any one member, so its holder knows them all.
        names = dict.fromkeys([self._name, *(rosters.members if invocation.holds_lease else ())])
        flags = {"endpoints": ",".join(map(client_url, names)), **invocation.flags}
        arguments = invocation.arguments
        if subject := rosters.identities.get(self.line.subject):
            number = FounderIds().to_number(subject.id)
            arguments = [f"{number:x}" if invocation.api == 3 else subject.id, *arguments[1:]]
        return invocation._replace(flags=flags, arguments=arguments)
