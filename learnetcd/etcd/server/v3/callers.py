"""Callers: identifying the user behind a v3 call.

    token: kQbpYrGwMzHdLsTx.41       the user who got this token; clients that send JSON call it
                                     `Authorization`
    a certificate for alice          alice, if the server has --client-cert-auth and no token came
    neither                          no user: refused, where one is needed

A token may be issued by another member before its log entry has been applied here. Each token
therefore includes the index of its entry, and this server waits for that index.

Source: etcd 3.4 auth/store.go (AuthInfoFromCtx, AuthInfoFromTLS); auth/simple_token.go.

Differs: a client certificate also identifies the user of a JSON client. etcd's gateway does not
pass it on.

Differs: while authentication is disabled, a token is ignored. etcd 3.4 rejects the call.
"""

from __future__ import annotations

import re

import trio

from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.member_requests import execute
from learnetcd.etcd.store_v3 import access, admission
from learnetcd.etcd.store_v3.account_rules import ANONYMOUS, ROOT, Caller
from learnetcd.etcd.store_v3.accounts import FIRST_REVISION
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import INVALID_TOKEN, RpcError
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, TxnRequest
from learnetcd.util.fast_dataclass import fast_dataclass

INDEX = re.compile(r"\.([0-9]{1,20})$", re.ASCII)
"""The log index at the end of a token."""


@fast_dataclass(frozen=True, slots=True)
class Client:
    """A client on whose behalf one call submits several requests in turn."""

    driver: MemberDriver
    user: str
    """The user name; "" if the client is unauthenticated."""

    @property
    def caller(self) -> Caller:
        """The client's identity at the current auth revision."""
        return access.make_caller(self.driver.member.v3.store.accounts, self.user)

    async def execute(self, message: Message) -> Message:
        """Submit a request as this client, raising `RpcError` if it fails."""
        return await execute(self.driver, message, await self.authorize(message))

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
    """Wait until this member's users and roles are up to date. Any linearizable read will do."""
    await execute(driver, RangeRequest(b"\0"), Caller(ROOT, FIRST_REVISION))


class Authenticator:
    """Identifies the clients of one member."""

    def __init__(self, driver: MemberDriver, *, client_cert_auth: bool) -> None:
        """If `client_cert_auth`, a client certificate's common name is a user name."""
        self._driver = driver
        self._client_cert_auth = client_cert_auth

    async def identify(self, call: Call) -> Caller:
        """Identify the caller, raising `RpcError` if the token is invalid."""
        token = call.metadata.get("token") or call.metadata.get("authorization") or ""
        if token:
            await self._wait_for_token(token)
        accounts = self._driver.member.v3.store.accounts
        if not accounts.enabled:
            return ANONYMOUS
        user = call.certificate_name if self._client_cert_auth else ""
        if token:
            user = self._driver.tokens.use(token, self._driver.now_ms) or ""
            if not user:
                raise RpcError(INVALID_TOKEN)
        return access.make_caller(accounts, user)

    async def client(self, call: Call) -> Client:
        """Like `identify`, for a call that submits several requests."""
        caller = await self.identify(call)
        return Client(self._driver, caller.name)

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
