"""Callers: identifying the user behind a v3 call.

    token: kQbpYrGwMzHdLsTx.41       the user who got this token; clients that send JSON call it
                                     `Authorization`
    a certificate for alice          alice, if the server has --client-cert-auth and no token came
    neither                          no user: refused, where one is needed

A token may be issued by another member before its log entry has been applied here. Each token
therefore includes the index of its entry, and this server waits for that index.

Likewise, a member that lags may accept a token that has been revoked. That is caught later:

    a write of keys                  its entry names the auth revision, which `access` checks
    a linearizable read              `check_read`, once the member has caught up
    any other write, a lease's keys  `catch_up`, before the token is looked up
    a watch, a lock, an observer     `Client.caller`, as the call goes on

The rest is judged by this member's own state, like a serializable read: keepalives, and the calls
that must work without a quorum, such as Status and Snapshot.

`catch_up` costs a read, which the leader of a cluster without accounts can skip (`must_catch_up`).

Source: etcd 3.4 auth/store.go (AuthInfoFromCtx, AuthInfoFromTLS); auth/simple_token.go.

Differs: a client certificate also identifies the user of a JSON client. etcd's gateway does not
pass it on.

Differs: while authentication is disabled, a token is ignored. etcd 3.4 rejects the call.

Differs: a member that lags rejects a revoked token, or an anonymous client, also for a watch and
for requests that change users, leases or members. etcd does so only for reads and writes of keys.
"""

import re

import trio

from learnetcd.etcd.api_v2.credentials import CATCH_UP_READ, must_catch_up
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v3.outcomes import failure_status
from learnetcd.etcd.member.api_v3 import v3_reads
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import Outcome
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.member_requests import execute
from learnetcd.etcd.store_v3 import access, admission
from learnetcd.etcd.store_v3.account_rules import Caller
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import INVALID_TOKEN, RpcError
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, TxnRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.util.fast_dataclass import fast_dataclass

INDEX = re.compile(r"\.([0-9]{1,20})$", re.ASCII)
"""The log index at the end of a token."""


@fast_dataclass(frozen=True, slots=True)
class Client:
    """A client on whose behalf one call submits several requests in turn."""

    driver: MemberDriver
    user: str
    """The user name; "" if the client is unauthenticated."""
    token_generation: int | None = None
    """`Tokens.generation` when its token was accepted; None if it sent none."""

    @property
    def is_revoked(self) -> bool:
        """Whether its token has been revoked since. A long call may outlast the token's TTL."""
        if self.token_generation is None or not self.driver.member.v3.store.accounts.enabled:
            return False
        return self.driver.tokens.generation(self.user) != self.token_generation

    @property
    def caller(self) -> Caller:
        """The client's identity at the current auth revision. Raises `RpcError` if it has none."""
        if self.is_revoked:
            raise RpcError(INVALID_TOKEN)
        return access.make_caller(self.driver.member.v3.store.accounts, self.user)

    async def execute(self, message: Message) -> Message:
        """Submit a request as this client, raising `RpcError` if it fails."""
        response = await execute(self.driver, message, await self.authorize(message))
        self.check_read(message)
        return response

    def check_read(self, message: Message) -> None:
        """Withhold the result of a read if the token was revoked while the member caught up."""
        if not self.is_revoked:
            return
        is_read_only_txn = isinstance(message, TxnRequest) and is_read_only(message)
        if isinstance(message, RangeRequest) or is_read_only_txn:
            raise RpcError(INVALID_TOKEN)

    def check_watch(self, key: bytes, range_end: bytes) -> None:
        """Raise `RpcError` if the client may no longer watch these keys."""
        store = self.driver.member.v3.store
        if store.accounts.enabled:  # this may run for every event
            v3_reads.check_access(store, V3Request(WatchCreateRequest(key, range_end), self.caller))

    async def authorize(self, message: Message) -> Caller:
        """Return the identity to submit a request with, raising `RpcError` if it is not allowed."""
        try:
            return await self._check_permission(message)
        except RpcError:
            if not (self.user and isinstance(message, TxnRequest)):
                raise
        # A write must not fail just because this member has yet to apply a new permission.
        await catch_up(self.driver)
        return await self._check_permission(message)

    async def _check_permission(self, message: Message) -> Caller:
        member = self.driver.member
        caller = self.caller
        store = member.v3.store
        if admission.is_expensive_to_check(store, caller, message, member.config.step_work):
            await trio.to_thread.run_sync(admission.check, store.fork(), caller, message)
        else:
            admission.check(store, caller, message)
        return caller


async def catch_up(driver: MemberDriver) -> None:
    """Wait until this member's users and roles are up to date."""
    response = await driver.execute(CATCH_UP_READ)
    if response.outcome is Outcome.UNKNOWN:
        driver.meters.failed_reads += 1
        raise RpcError(failure_status(response))


class Authenticator:
    """Identifies the clients of one member."""

    def __init__(self, driver: MemberDriver, facts: ServerInfo) -> None:
        self._driver = driver
        self._facts = facts

    async def client(self, call: Call) -> Client:
        """Identify the client, raising `RpcError` if its token is invalid."""
        driver = self._driver
        token = call.metadata.get("token") or call.metadata.get("authorization") or ""
        if not token:
            name = call.certificate_name if self._facts.client_certificates_count else ""
            return Client(driver, name)
        await self._wait_for_token(token)
        if not driver.member.v3.store.accounts.enabled:
            return Client(driver, "")
        user = driver.tokens.use(token, driver.now_ms)
        if not user:
            raise RpcError(INVALID_TOKEN)
        return Client(driver, user, driver.tokens.generation(user))

    async def identify(self, call: Call) -> Caller:
        """Like `client`, for a call that needs the identity only once."""
        client = await self.client(call)
        return client.caller

    async def catch_up(self) -> None:
        """Learn of every revocation so far, if authentication may be enabled."""
        if must_catch_up(self._driver.member, self._facts):
            await catch_up(self._driver)

    async def authorize(self, call: Call, request: Message) -> Caller:
        """Identify the caller, raising `RpcError` if it may not make this request."""
        client = await self.client(call)
        return await client.authorize(request)

    async def _wait_for_token(self, token: str) -> None:
        """Wait a limited time for the entry that issued a token to be applied here."""
        if match := INDEX.search(token):
            index = int(match[1])
            timeout_ms = self._driver.member.config.request_timeout_ms
            with trio.move_on_after(timeout_ms / 1000):
                await self._driver.wait_until(lambda member: member.applied_index >= index)

    async def require_user(self, call: Call) -> None:
        """Reject an anonymous client, if authentication is enabled."""
        if self._driver.member.v3.store.accounts.enabled:
            admission.require_user(await self.identify(call))

    async def require_root(self, call: Call) -> None:
        """Require the root role, if authentication is enabled."""
        caller = await self.identify(call)
        access.require_root(self._driver.member.v3.store.accounts, caller)
