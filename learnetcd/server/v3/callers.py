"""Callers: which user a client of the v3 API is.

    token: kQbpYrGwMzHdLsTx.41       the user who got this token; clients that send JSON call it
                                     `Authorization`
    a certificate for alice          alice, if the server has --client-cert-auth and no token came
    neither                          no user: refused, where one is needed

The log may give a token at another member before it is applied here. So the token names its log
entry, and this server waits for that.

Source: etcd 3.4 auth/store.go (AuthInfoFromCtx, AuthInfoFromTLS); auth/simple_token.go.

Differs: the certificate also counts for clients that send JSON. etcd does not see it there.

Differs: while authentication is off, a token is ignored. etcd 3.4 refuses the call.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

import trio

from learnetcd.core.mvcc import access
from learnetcd.core.mvcc.account_rules import NOBODY, Caller
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import INVALID_TOKEN, Refused
from learnetcd.server.member_driver import MemberDriver
from learnetcd.server.v3.call import Call
from learnetcd.server.v3.member_requests import ask

INDEX = re.compile(r"\.([0-9]{1,20})$", re.ASCII)


@dataclass(frozen=True, slots=True)
class Client:
    """A client for whom a call asks the member several things, one after the other."""

    driver: MemberDriver
    user: str
    """Its name; "" for a client without one."""

    @property
    def caller(self) -> Caller:
        """The name in which it asks now."""
        return access.known_as(self.driver.member.v3.store.accounts, self.user)

    async def ask(self, message: Message) -> Message:
        """Ask in its name; `Refused` if it can't be done."""
        return await ask(self.driver, message, self.caller)


class Callers:
    """Knows the clients of one member."""

    def __init__(self, driver: MemberDriver, *, certificates_count: bool) -> None:
        """`certificates_count`: the common name of a client's certificate is that of a user."""
        self._driver = driver
        self._certificates_count = certificates_count

    async def of(self, call: Call) -> Caller:
        """The user who calls; `Refused` if the token is not accepted."""
        token = call.metadata.get("token") or call.metadata.get("authorization") or ""
        if token:
            await self._wait_for(token)
        accounts = self._driver.member.v3.store.accounts
        if not accounts.enabled:
            return NOBODY
        user = call.certificate_name if self._certificates_count else ""
        if token:
            user = self._driver.tokens.use(token, self._driver.at) or ""
            if not user:
                raise Refused(INVALID_TOKEN)
        return access.known_as(accounts, user)

    async def client(self, call: Call) -> Client:
        """The same, for a call that asks for several things."""
        return Client(self._driver, (await self.of(call)).name)

    async def _wait_for(self, token: str) -> None:
        """Wait until the entry that made a token is applied here, if that comes in time."""
        if found := INDEX.search(token):
            index, timeout_ms = int(found[1]), self._driver.member.config.request_timeout_ms
            with trio.move_on_after(timeout_ms / 1000):
                await self._driver.until(lambda member: member.applied_index >= index)

    async def require_root(self, call: Call) -> None:
        """Refuse a client without the role root, while authentication is on."""
        caller = await self.of(call)
        access.require_root(self._driver.member.v3.store.accounts, caller)
