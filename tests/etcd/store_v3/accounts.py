"""A store with users and roles, and requests in their names."""

from learnetcd.etcd.store_v3 import Mvcc
from learnetcd.etcd.store_v3.account_rules import ANONYMOUS, Caller
from learnetcd.etcd.wire.rpcpb.auth import (
    AuthEnableRequest,
    AuthRoleAddRequest,
    AuthRoleGrantPermissionRequest,
    AuthUserAddRequest,
    AuthUserGrantRoleRequest,
    Permission,
    PermissionType,
    UserAddOptions,
)
from learnetcd.etcd.wire.rpcpb.internal import FIELDS, InternalRaftRequest, RequestHeader

READ, WRITE = PermissionType.READ, PermissionType.WRITE


class AuthenticatedStore:
    """A v3 store with the accounts that are given here, and authentication switched on."""

    def __init__(self, **permissions):
        """`alice=[(READ, b"a", b"c")]`: a user, its role of the same name, and what that opens."""
        self.mvcc = Mvcc()
        self.apply_ok(AuthUserAddRequest("root", options=UserAddOptions(no_password=True)))
        self.apply_ok(AuthUserGrantRoleRequest("root", "root"))
        for name, granted in permissions.items():
            self.apply_ok(AuthUserAddRequest(name, options=UserAddOptions(no_password=True)))
            self.apply_ok(AuthRoleAddRequest(name))
            self.apply_ok(AuthUserGrantRoleRequest(name, name))
            for permission in granted:
                self.apply_ok(AuthRoleGrantPermissionRequest(name, Permission(*permission)))
        self.apply_ok(AuthEnableRequest())

    def __getattr__(self, name):
        return getattr(self.mvcc, name)

    def request_as(self, request, name=""):
        """Apply a request of a user who is let in now; `name`: or a `Caller` from before."""
        caller = Caller(name, self.accounts.revision) if name else ANONYMOUS
        header = RequestHeader(7, *(name if isinstance(name, Caller) else caller))
        raft_request = InternalRaftRequest(header=header, **{FIELDS[type(request)]: request})
        return self.apply(raft_request, self.consistent_index + 1).answer

    def apply_ok(self, request, name=""):
        """The same, for a request that is allowed."""
        response = self.request_as(request, name)
        assert not isinstance(response, Exception), f"{request}: {response}"
        return response
