"""The v3 handlers: which function serves each RPC.

    /etcdserverpb.KV/Put                    the member, unchanged: `_execute`
    /etcdserverpb.KV/Range                  the member, or a thread: `large_reads`
    /etcdserverpb.Lease/LeaseKeepAlive      the leader: `leases`
    /etcdserverpb.Watch/Watch               a stream of events: `watch`
    /etcdserverpb.Auth/Authenticate         a token for a password: `accounts`
    /etcdserverpb.Cluster/MemberAdd         the cluster: `members`
    /etcdserverpb.Maintenance/Status        this member's own state: `maintenance`
    /v3lockpb.Lock/Lock                     a queue of keys: `lock_service`

A client can require that the cluster has a leader (`hasleader`). Its calls then fail immediately
when there is none, and its streams end after three election timeouts without one.

Some calls affect the membership or the database as a whole, which key permissions do not cover.
When authentication is enabled, they require the root role, or at least a user.

Source: etcd 3.4 etcdserver/api/v3rpc (interceptor.go for the checks before each call).

Read next: `etcd.server.database`.
"""

from functools import partial

import trio

from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v3 import state
from learnetcd.etcd.api_v3.services import METHODS, Method, path_of
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.transport.peers import Peers
from learnetcd.etcd.server.v3 import lock_service
from learnetcd.etcd.server.v3.accounts import AccountService
from learnetcd.etcd.server.v3.auth_status import auth_status
from learnetcd.etcd.server.v3.call import Call, Handler
from learnetcd.etcd.server.v3.callers import Authenticator
from learnetcd.etcd.server.v3.health import check_health, watch_health
from learnetcd.etcd.server.v3.large_reads import LargeReadExecutor
from learnetcd.etcd.server.v3.leases import keep_alive, time_to_live
from learnetcd.etcd.server.v3.maintenance import (
    compact,
    defragment,
    hash_all,
    hash_keys,
    move_leader,
    snapshot,
    status,
)
from learnetcd.etcd.server.v3.member_requests import execute
from learnetcd.etcd.server.v3.members import change_members, list_members, promote
from learnetcd.etcd.server.v3.watch import watch
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import NO_LEADER, Code, RpcError, Status
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, TxnRequest

PASS_THROUGH_METHODS = (
    "KV/Put",
    "KV/DeleteRange",
    "Lease/LeaseGrant",
    "Lease/LeaseRevoke",
    "Lease/LeaseLeases",
    "Maintenance/Alarm",
    "Auth/AuthEnable",
    "Auth/AuthDisable",
    "Auth/UserDelete",
    "Auth/UserGet",
    "Auth/UserList",
    "Auth/UserGrantRole",
    "Auth/UserRevokeRole",
    "Auth/RoleAdd",
    "Auth/RoleDelete",
    "Auth/RoleGet",
    "Auth/RoleList",
    "Auth/RoleGrantPermission",
    "Auth/RoleRevokePermission",
)
"""Calls whose request is passed to the member unchanged."""

ROOT_METHODS = {
    "Cluster/MemberAdd",
    "Cluster/MemberRemove",
    "Cluster/MemberUpdate",
    "Cluster/MemberPromote",
    "Maintenance/Hash",
    "Maintenance/HashKV",
    "Maintenance/Defragment",
    "Maintenance/Snapshot",
    "Maintenance/MoveLeader",
}
"""Calls that need the root role, apart from user and role calls, which the member checks."""

AUTHENTICATED_METHODS = ("Cluster/MemberList", "Maintenance/Status")
"""Calls that any user may make, but no anonymous client. `admission` covers further ones."""

CATCH_UP_METHODS = {
    *PASS_THROUGH_METHODS,
    "KV/Compact",
    "Auth/UserAdd",
    "Auth/UserChangePassword",
    "Cluster/MemberAdd",
    "Cluster/MemberRemove",
    "Cluster/MemberUpdate",
    "Cluster/MemberPromote",
    "Maintenance/MoveLeader",
} - {"KV/Put", "KV/DeleteRange", "Lease/LeaseLeases"}
"""Calls that need a quorum, but whose entries are applied even if the token was revoked earlier."""


class V3Api:
    """The calls of one member."""

    def __init__(
        self,
        driver: MemberDriver,
        peers: Peers,
        facts: ServerInfo,
        workers: trio.CapacityLimiter,
        progress_s: float,
    ) -> None:
        """Serve the driver's member. `workers` limits the threads used for passwords."""
        self._driver = driver
        self._callers = Authenticator(driver, facts)
        self._accounts = AccountService(driver, peers, self._callers, facts.passwords, workers)
        self._large_reads = LargeReadExecutor(driver)
        self._streams_requiring_leader: set[Call] = set()
        """Streams that must end if the leader is lost."""
        self.handlers: dict[str, Handler] = {}
        """The handler for each path, wrapped in the checks that precede every call."""
        for name, handler in self._handlers_by_name(peers, facts, progress_s).items():
            path = path_of(name)
            self.handlers[path] = partial(self._respond, name, METHODS[path], handler)

    def _handlers_by_name(
        self, peers: Peers, facts: ServerInfo, progress_s: float
    ) -> dict[str, Handler]:
        driver = self._driver
        return {
            **dict.fromkeys(PASS_THROUGH_METHODS, self._execute),
            **dict.fromkeys(("KV/Range", "KV/Txn"), self._execute_read),
            "KV/Compact": partial(compact, driver, self._callers),
            "Watch/Watch": partial(watch, driver, self._callers, progress_s=progress_s),
            "Lease/LeaseKeepAlive": partial(keep_alive, driver, peers, self._callers),
            "Lease/LeaseTimeToLive": partial(time_to_live, driver, peers, self._callers),
            "Cluster/MemberList": partial(list_members, driver),
            "Cluster/MemberAdd": partial(change_members, driver, facts),
            "Cluster/MemberRemove": partial(change_members, driver, facts),
            "Cluster/MemberUpdate": partial(change_members, driver, facts),
            "Cluster/MemberPromote": partial(promote, driver, peers),
            "Maintenance/Status": partial(status, driver),
            "Maintenance/Hash": partial(hash_all, driver),
            "Maintenance/HashKV": partial(hash_keys, driver),
            "Maintenance/Defragment": partial(defragment, driver),
            "Maintenance/Snapshot": partial(snapshot, driver),
            "Maintenance/MoveLeader": partial(move_leader, driver),
            "grpc.health.v1.Health/Check": check_health,
            "grpc.health.v1.Health/Watch": watch_health,
            "Auth/AuthStatus": partial(auth_status, driver),
            "Auth/Authenticate": self._accounts.authenticate,
            "Auth/UserAdd": self._accounts.set_password,
            "Auth/UserChangePassword": self._accounts.set_password,
            "v3lockpb.Lock/Lock": partial(lock_service.lock, self._callers),
            "v3lockpb.Lock/Unlock": partial(lock_service.unlock, self._callers),
            "v3electionpb.Election/Campaign": partial(lock_service.campaign, self._callers),
            "v3electionpb.Election/Proclaim": partial(lock_service.proclaim, self._callers),
            "v3electionpb.Election/Leader": partial(lock_service.get_leader, self._callers),
            "v3electionpb.Election/Observe": partial(lock_service.observe, self._callers),
            "v3electionpb.Election/Resign": partial(lock_service.resign, self._callers),
        }

    # -- before each call ---------------------------------------------------------------------

    async def _respond(
        self, name: str, method: Method, handler: Handler, call: Call
    ) -> Message | None:
        """Run a call's handler, if this member may serve it."""
        member = self._driver.member
        state.check_learner(member, method.request)
        await self._check_caller(name, call)
        needs_leader = "hasleader" in call.metadata
        if needs_leader and member.raft.leader == NO_MEMBER:
            raise RpcError(NO_LEADER)
        if name in CATCH_UP_METHODS:
            await call.request()  # authentication may be enabled while it is on its way
            await self._callers.catch_up()
            await self._check_caller(name, call)
        if not (needs_leader and method.streaming):
            return await handler(call)
        self._streams_requiring_leader.add(call)
        try:
            return await handler(call)
        finally:
            self._streams_requiring_leader.remove(call)

    async def _check_caller(self, name: str, call: Call) -> None:
        if name in ROOT_METHODS:
            await self._require_root(name, call)
        elif name in AUTHENTICATED_METHODS:
            await self._callers.require_user(call)

    async def _require_root(self, name: str, call: Call) -> None:
        """Require the root role. etcd's Maintenance service has its own error format."""
        try:
            await self._callers.require_root(call)
        except RpcError as error:
            if not name.startswith("Maintenance/") or name == "Maintenance/MoveLeader":
                raise
            message = error.status.message.replace("etcdserver:", "auth:")
            raise RpcError(Status(Code.UNKNOWN, message)) from None

    async def end_streams_without_leader(self) -> None:
        """End `hasleader` streams whenever the leader stays missing, until cancelled."""
        driver = self._driver
        timeout_ms = state.leaderless_limit_ms(driver.member)
        while True:
            await driver.wait_until(lambda member: member.raft.leader == NO_MEMBER)
            # Use the member's clock, which can be paused for teaching.
            until_ms = driver.member.now_ms + timeout_ms
            await driver.wait_until(partial(has_leader_or_timed_out, until_ms))
            if driver.member.raft.leader == NO_MEMBER:
                for call in self._streams_requiring_leader:
                    call.end_soon(NO_LEADER)
                await driver.wait_until(lambda member: member.raft.leader != NO_MEMBER)

    # -- calls --------------------------------------------------------------------------------

    async def _execute(self, call: Call) -> Message:
        """Submit the request as its user (`callers`), and wait in `MemberDriver.execute`."""
        request = await call.request()
        return await execute(self._driver, request, await self._callers.authorize(call, request))

    async def _execute_read(self, call: Call) -> Message:
        request = await call.request()
        assert isinstance(request, RangeRequest | TxnRequest), f"unexpected request: {request}"
        state.check_learner(self._driver.member, request)
        client = await self._callers.client(call)
        try:
            response = await self._large_reads.execute(request, await client.authorize(request))
        except RpcError:
            client.check_read(request)  # "invalid auth token" makes a client log in again
            raise
        client.check_read(request)
        self._driver.meters.store.record_served(response)
        return response


def has_leader_or_timed_out(until_ms: int, member: Member) -> bool:
    """Whether the wait for a leader is over."""
    return member.raft.leader != NO_MEMBER or member.now_ms >= until_ms
