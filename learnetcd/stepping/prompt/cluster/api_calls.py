"""Calls to the simulated apiserver, from a task of the prompt's shell.

The apiserver's code blocks, so it runs with a `Journal`: it is run again from its start whenever a
response from etcd arrives, and the journal supplies the earlier responses.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import cast

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.failures import RequestError
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.stepping.prompt.cluster.connection import Connection
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.journal import Journal
from learnetcd.stepping.prompt.shell.scheduler import Interrupted, Steps, Wait
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Note
from learnetcd.stepping.simulator.kubernetes import errors, rollouts
from learnetcd.stepping.simulator.kubernetes.apiserver import ApiServer
from learnetcd.stepping.simulator.kubernetes.connection import Connection as BlockingConnection
from learnetcd.stepping.simulator.kubernetes.narration import OK, failure_note
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject
from learnetcd.stepping.simulator.kubernetes.watch_cache import stored_objects
from learnetcd.stepping.simulator.world import World

TIMEOUT_MS = 8_000


class CommandError(Exception):
    """A command ends with this message."""


class _TaskConnection(BlockingConnection):
    """The apiserver's connection to etcd, which leaves the requests to a task."""

    def __init__(self, world: World, send: Callable[[Message], Message]) -> None:
        super().__init__(world)
        self._send = send

    def call[Response](
        self, request: LoggedRequest | UnloggedRequest, kind: type[Response]
    ) -> Response:
        return cast("Response", self._send(request))


class Caller:
    """A program that calls the apiserver, in a task of the shell."""

    def __init__(self, context: Context, name: str, member: int = 0) -> None:
        """The apiserver uses `member`, or else the leader."""
        self.context = context
        self._name = name
        self._member = member
        self._connection = Connection(context.scheduler, name, context.hint)
        self.has_worker = context.scheduler.world.setup.has_worker
        self.node_name = rollouts.WORKER if self.has_worker else ""
        """The node on which all Pods run, if there is one."""

    @property
    def member(self) -> int:
        """The member that serves the next request."""
        world = self.context.scheduler.world
        leader = world_queries.leader_of_latest_term(world)
        return self._member or leader or min(world.alive_ids, default=1)

    def cached(self, kind: str) -> list[ApiObject]:
        """The objects that an informer would have. This takes no request."""
        world = self.context.scheduler.world
        member = self.member
        if world.alive(member):
            return stored_objects(world, member, kind)
        return []

    def derived(self, kind: str) -> list[ApiObject]:
        """The objects that exist only because the cluster has a worker. See `rollouts`."""
        if not self.has_worker:
            return []
        deployments = self.cached("Deployment")
        return [item for owner in deployments for item in rollouts.derive_objects(owner, kind)]

    def get_object(self, kind: str, name: str) -> Steps[ApiObject]:
        """Read one object."""
        for item in self.derived(kind):
            if item.name == name:
                yield from self.get_object("Deployment", item.owner)  # fails if etcd is down
                return item
        return (yield from self.call("get", kind, lambda api: api.get(kind, name)))

    def list_objects(self, kind: str) -> Steps[list[ApiObject]]:
        """List the objects of a kind."""
        if self.derived(kind):
            yield from self.list_objects("Deployment")  # fails if etcd is down
            return sorted(self.cached(kind) + self.derived(kind), key=lambda item: item.name)
        listing = yield from self.call("list", kind, lambda api: api.list(kind))
        return listing.items

    def call[Result](
        self, verb: str, kind: str, operation: Callable[[ApiServer], Result], version: int = 0
    ) -> Steps[Result]:
        """Run an operation between the two notes that describe it to the pictures."""
        yield from self._note(Note(f"API call: {verb} {kind}.", self._name, verb, kind, version))
        journal = Journal(errors.ApiError)

        def send(request: Message) -> Message:
            return journal.perform(lambda: self._send(request))

        def run_operation() -> Result:
            connection = _TaskConnection(self.context.scheduler.world, send)
            return operation(ApiServer(connection))

        end = Note("The API call has ended.", self._name, outcome=OK)
        try:
            result = yield from journal.run(run_operation)
        except (errors.ApiError, UserError, CommandError) as error:
            is_known = isinstance(error, errors.ApiError)
            outcome = failure_note("", error).outcome if is_known else "failed"
            yield from self._note(replace(end, outcome=outcome))
            raise
        yield from self._note(end)
        return result

    def _note(self, note: Note) -> Steps[None]:
        """Record a note. Replays compare its sentence, which therefore must not be reworded."""
        scheduler = self.context.scheduler
        now = self.context.scheduler.world.now
        quiet = replace(note, is_quiet=True)
        executed = yield Wait(lambda: scheduler.world.now > now, decision=quiet)
        if executed is None:
            raise Interrupted  # the line is from a recording that was made without kubectl

    def _send(self, request: Message) -> Steps[Message]:
        member = self.member
        deadline = self.context.scheduler.world.now + TIMEOUT_MS
        try:
            yield from self._connection.find_leader(member, deadline)
            return (yield from self._connection.call(member, request, deadline))
        except (RequestError, RpcError) as error:
            raise errors.from_etcd_error(error) from None
