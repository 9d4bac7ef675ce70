"""Real servers on real sockets, whose file operations and acknowledgments are recorded."""

import itertools
from contextlib import ExitStack, asynccontextmanager
from dataclasses import replace

import trio

from learnetcd.etcd.member import cluster as members
from learnetcd.etcd.member import identity
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, MembershipRequest, Method, Outcome
from learnetcd.etcd.raft.configuration import ChangeKind
from learnetcd.etcd.raft.messages import AppendEntriesReply
from learnetcd.etcd.server.assembly import assemble
from learnetcd.etcd.server.bootstrap.preflight import find_cluster
from learnetcd.etcd.server.data_directory import is_first_start, open_or_create_data
from learnetcd.etcd.server.observe.recording import record_nothing
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from learnetcd.etcd.server.ports import open_ports
from learnetcd.etcd.server.server import run_components
from learnetcd.etcd.storage.memory_files import MemoryFiles
from learnetcd.etcd.store_v3.account_rules import Caller
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from tests.etcd.server.recorded_files import RecordingFiles
from tests.support.processes import free_url
from tests.support.waiting import TIMEOUT_S, eventually


class RecordedMember:
    def __init__(self, name, **overrides):
        clients, peers = (free_url(),), (free_url(),)
        self.address = InitialMember(name, peers)
        self.settings = Settings(
            name=name,
            data_dir="data",
            listen_client_urls=clients,
            advertise_client_urls=clients,
            listen_peer_urls=peers,
            initial_advertise_peer_urls=peers,
            initial_cluster=(self.address,),
            heartbeat_interval_ms=50,
            election_timeout_ms=1000,
            **overrides,
        )
        self.files = RecordingFiles(MemoryFiles())
        self.promises = []
        """A position in the files' log, and the index and term of an entry acknowledged by then."""
        self.is_deaf = lambda: False
        """Whether messages no longer reach it."""
        self.server = None
        self.scope = trio.CancelScope()

    @property
    def member(self):
        return self.server.driver.member

    def promise(self, index):
        self.promises.append((len(self.files.log), index, self.member.raft.log.term_at(index)))


class RecordedCluster:
    def __init__(self, nursery, size, overrides):
        self.members = [RecordedMember(f"m{number}", **overrides) for number in range(size)]
        founders = tuple(member.address for member in self.members)
        for member in self.members:
            member.settings = replace(member.settings, initial_cluster=founders)
        self.committed = {}
        """Every entry that a member has been about to apply, by index."""
        self._nursery = nursery
        self._overrides = overrides

    async def start(self, *starting):
        for member in starting:
            member.scope = trio.CancelScope()
            self._nursery.start_soon(self._run, member)
        await eventually(lambda: all(member.server for member in starting))

    async def kill(self, member):
        member.scope.cancel()
        await eventually(lambda: member.server is None)

    async def _run(self, member):
        files, settings = member.files, member.settings
        with member.scope, ExitStack() as opened:
            cluster = await find_cluster(settings) if is_first_start(files, settings) else None
            ports = open_ports(settings, opened)
            data = open_or_create_data(files, settings, cluster)
            opened.callback(data.storage.close)
            member.server = assemble(settings, data, ports, None, record_nothing)
            self._observe(member)
            await run_components(member.server, lambda _: None, trio.Event())
            raise member.server.driver.failure
        member.server = None

    def _observe(self, member):
        driver = member.server.driver
        send = driver.send

        def before_input(_):
            self.committed.update((entry.index, entry) for entry in driver.member.apply_queue)
            member.promise(driver.member.applied_index)  # its clients have seen this much

        def before_message(message):
            if isinstance(message, AppendEntriesReply) and not message.rejected:
                member.promise(message.index)
            send(message)

        deliver = member.server.peers.on_message
        member.server.peers.on_message = lambda message: member.is_deaf() or deliver(message)
        driver.observer = before_input
        driver.send = before_message

    async def leader(self):
        def find():
            running = [member for member in self.members if member.server]
            return next((it for it in running if it.member.raft.leader == it.member.id), None)

        return await eventually(find)

    async def execute(self, request):
        """Repeat a request until it has an outcome, in case a busy machine causes an election."""
        for attempt in itertools.count():
            leader = await self.leader()
            if not isinstance(request, KeyRequest | MembershipRequest):
                accounts = leader.member.v3.store.accounts
                sent = V3Request(request, Caller("root", accounts.revision))
            else:
                sent = request
            response = await leader.server.driver.execute(sent)
            if response.outcome is not Outcome.UNKNOWN:
                # A repeated request is rejected if the first one has taken effect.
                assert response.outcome is Outcome.DONE or attempt, response
                return

    async def write(self, count):
        """Write to both stores, and wait until every running member has applied that."""
        for _ in range(count):
            number = len(self.committed)
            await self.execute(KeyRequest(Method.PUT, f"/{number % 5}", f"{number:99}"))
            await self.execute(PutRequest(b"%d" % (number % 5), b"%299d" % number))
        running = [member for member in self.members if member.server]
        last = max(self.committed)
        await eventually(lambda: all(member.member.applied_index >= last for member in running))

    async def add(self):
        """Add a member to the cluster, but do not start it."""
        joining = RecordedMember(f"m{len(self.members)}", **self._overrides)
        urls = joining.address.peer_urls
        new = members.ClusterMember(identity.member_id(urls, "joining"), peer_urls=urls)
        change = members.legacy_change(ChangeKind.ADD_VOTER, new.id, members.encode_context(new))
        await self.execute(MembershipRequest(change))
        self.members.append(joining)
        joining.settings = replace(
            joining.settings,
            initial_cluster=tuple(member.address for member in self.members),
            initial_cluster_state="existing",
        )
        return joining


@asynccontextmanager
async def recorded_cluster(size, **overrides):
    async with trio.open_nursery() as nursery:
        with trio.fail_after(TIMEOUT_S):
            yield RecordedCluster(nursery, size, overrides)
        nursery.cancel_scope.cancel()
