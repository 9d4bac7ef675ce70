"""The AuthStatus call, which etcd has had since 3.5: is authentication enabled?

As in etcd 3.7, a client may ask before it has logged in.

Differs: AuthStatus is served by a linearizable read. etcd puts the request in the log, but a 3.4
member of the same cluster could not apply that entry.

Source: etcd 3.7 server/etcdserver/v3_server.go.
"""

from learnetcd.etcd.member.api_v3.v3_clients import header
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.callers import catch_up
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.auth import AuthStatusResponse


async def auth_status(driver: MemberDriver, call: Call) -> Message:
    """Report whether authentication is enabled, and the auth revision."""
    await call.request()
    await catch_up(driver)
    accounts = driver.member.v3.store.accounts
    return AuthStatusResponse(header(driver.member), accounts.enabled, accounts.revision)
