"""The v3 store: the keys, leases, users and alarms produced by applying the log.

A member applies log entries to the store one at a time. Because the outcome depends only on the
requests, every member ends up with the same store and the same responses:

    store = Mvcc()
    store.apply(InternalRaftRequest(put=PutRequest(b"a", b"1")), index=5).answer     PutResponse
    store.range(RangeRequest(b"a")).kvs[0].value                                     b"1"
    store.apply(InternalRaftRequest(put=PutRequest(b"a", lease=9)), index=6).answer  an error

This is multi-version concurrency control (MVCC): a write leaves old versions in place, so
historical reads and watches need no locks (see `key_space`).

The store is in memory. Its *consistent index* is the index of the last entry applied to it, and is
saved atomically with the keys (`server.database`). A restarting member uses it to skip the entries
that its database already has. Otherwise a put could be applied twice, and get a second revision.

Users and roles are also part of the store. A logged request names its caller, and is rejected if
the caller lacks permission (`access`).

Source: etcd 3.4 etcdserver/apply.go, mvcc/kvstore_txn.go.

Read next: `etcd.store_v3.mutations`.
"""

from hashlib import blake2b

from learnetcd.etcd.store_v3 import access, alarms
from learnetcd.etcd.store_v3.account_rules import Caller
from learnetcd.etcd.store_v3.accounts import Accounts
from learnetcd.etcd.store_v3.errors import RuleViolationError
from learnetcd.etcd.store_v3.key_space import FIRST_REVISION, NEVER_COMPACTED, KeySpace
from learnetcd.etcd.store_v3.leases import MIN_TTL, Leases
from learnetcd.etcd.store_v3.mutations import check_key, check_lease, delete, delete_range, put
from learnetcd.etcd.store_v3.reads import read_range
from learnetcd.etcd.store_v3.rules import COMPACT, WRITE, AlarmFacts, RevisionFacts, require
from learnetcd.etcd.store_v3.transaction import (
    Branch,
    check_puts,
    check_reads,
    choose_branch,
    execute_branch,
    is_read_only,
)
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest, RequestHeader, inner_request
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    CompactionResponse,
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    PutResponse,
    RangeRequest,
    RangeResponse,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseCheckpointRequest,
    LeaseGrantRequest,
    LeaseGrantResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmMember, AlarmRequest, AlarmResponse
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class ApplyResult:
    """The result of applying a request."""

    answer: Message | RuleViolationError | None
    """None for a lease checkpoint, which no client waits for."""
    branch: Branch | None = None
    """For a transaction: the branch that it took, and which comparisons held."""


class Mvcc:
    """The store of one member.

    Invariants: no transaction stays open between requests; no entry is applied twice; every key
    attached to a lease exists.
    """

    __slots__ = ("accounts", "alarms", "consistent_index", "keys", "leases")

    def __init__(self, shortest_ttl: int = MIN_TTL) -> None:
        """Create an empty store. All members must use the same `shortest_ttl`."""
        self.keys = KeySpace()
        self.leases = Leases(shortest_ttl)
        self.accounts = Accounts()
        self.alarms: tuple[AlarmMember, ...] = ()
        """The active alarms, sorted by member."""
        self.consistent_index = 0
        """The Raft index of the last entry applied to the store."""

    @property
    def revision(self) -> int:
        """The revision of the latest change."""
        return self.keys.revision

    @property
    def is_new(self) -> bool:
        """Whether the store has never been written to, as in a cluster that uses only v2."""
        keys = self.keys
        if keys.revision > FIRST_REVISION or keys.compact_revision != NEVER_COMPACTED:
            return False
        return not self.alarms and len(self.leases.by_id) == 0 and self.accounts.is_new

    # -- from the log -------------------------------------------------------------------------

    def apply(self, request: InternalRaftRequest, index: int, *, sweep: bool = True) -> ApplyResult:
        """Apply the request in the log entry at `index`.

        With `sweep=False`, a compaction is only started; the caller finishes it with `keys.sweep`.
        """
        self.advance_index(index)
        try:
            if self.accounts.enabled:
                self._check_access(request)
            if self.alarms:
                self._check_alarms(request)
            if request.txn is not None:
                return self.txn(request.txn)
            if request.compaction is not None:
                return ApplyResult(self.compact(request.compaction, sweep=sweep))
            return ApplyResult(self._execute(request, index))
        except RuleViolationError as error:
            # Results are long-lived, and a traceback would keep the whole member alive.
            return ApplyResult(error.with_traceback(None))

    def advance_index(self, index: int) -> None:
        """Advance the consistent index, even if the entry is not for this store."""
        assert index > self.consistent_index, f"entry {index} is in the store already"
        self.consistent_index = index

    def _execute(self, request: InternalRaftRequest, index: int) -> Message | None:
        """Execute any request other than a transaction or a compaction."""
        if request.put is not None:
            return self.put(request.put)
        if request.delete_range is not None:
            return self.delete_range(request.delete_range)
        if request.lease_grant is not None:
            return self.grant(request.lease_grant)
        if request.lease_revoke is not None:
            return self.revoke(request.lease_revoke)
        if request.lease_checkpoint is not None:
            self.checkpoint(request.lease_checkpoint)
            return None
        if request.alarm is not None:
            return self.alarm(request.alarm)
        if request.range is not None:
            return self.range(request.range)
        account_request = inner_request(request)
        assert account_request is not None, f"an entry without a request: {request}"
        return self.accounts.apply(account_request, self._header(), index)

    # -- keys ---------------------------------------------------------------------------------

    def range(self, request: RangeRequest) -> RangeResponse:
        """Read keys, raising `RuleViolationError` if the revision is unavailable."""
        return read_range(self.keys, request)

    def put(self, request: PutRequest) -> PutResponse:
        """Write a key. Raise `RuleViolationError` if a lease or key that it needs is missing."""
        check_lease(self.leases, request)
        check_key(self.keys, request)
        response = put(self.keys, self.leases, request)
        self.keys.finish()
        return response

    def delete_range(self, request: DeleteRangeRequest) -> DeleteRangeResponse:
        """Delete a range of keys. An empty range is not an error and creates no revision."""
        response = delete_range(self.keys, self.leases, request)
        self.keys.finish()
        return response

    def txn(self, request: TxnRequest) -> ApplyResult:
        """Execute a transaction, either from the log or read-only."""
        branch = choose_branch(self.keys, request)
        writes = not is_read_only(request)
        try:
            response = execute_branch(self.keys, self.leases, branch, writes=writes)
        except RuleViolationError as error:
            return ApplyResult(error.with_traceback(None), branch)
        return ApplyResult(response, branch)

    def check_txn(self, request: TxnRequest) -> None:
        """Check, before proposing it, that a transaction would be accepted in this state."""
        branch = choose_branch(self.keys, request)
        check_puts(self.keys, self.leases, branch)
        check_reads(self.keys, branch)

    def compact(self, request: CompactionRequest, *, sweep: bool = True) -> CompactionResponse:
        """Discard history before a revision, which must be neither future nor compacted."""
        facts = RevisionFacts(request.revision, self.revision, self.keys.compact_revision)
        require(COMPACT, facts)
        self.keys.begin_compaction(request.revision)
        if sweep:
            self.keys.sweep()
        return CompactionResponse(self._header())

    # -- leases -------------------------------------------------------------------------------

    def grant(self, request: LeaseGrantRequest) -> LeaseGrantResponse:
        """Create a lease with the ID chosen by the proposing member."""
        lease = self.leases.grant(request.ID, request.TTL)
        return LeaseGrantResponse(self._header(), lease.ID, lease.TTL)

    def revoke(self, request: LeaseRevokeRequest) -> LeaseRevokeResponse:
        """Revoke a lease, deleting all its keys in one revision."""
        self.leases.find(request.ID)  # raises if there is no such lease
        for key in self.leases.keys_of(request.ID):
            kv = self.keys.get(key)
            assert kv is not None, f"lease {request.ID} has {key!r}, which is not there"
            delete(self.keys, self.leases, kv)
        self.keys.finish()
        self.leases.remove(request.ID)
        return LeaseRevokeResponse(self._header())

    def checkpoint(self, request: LeaseCheckpointRequest) -> None:
        """Record the remaining TTL of some leases."""
        for checkpoint in request.checkpoints:
            self.leases.checkpoint(checkpoint.ID, checkpoint.remaining_TTL)

    # -- alarms -------------------------------------------------------------------------------

    def alarm(self, request: AlarmRequest) -> AlarmResponse:
        """List alarms, raise one or disarm one."""
        self.alarms, response = alarms.apply_request(self.alarms, request)
        return response

    # -- checks -------------------------------------------------------------------------------

    def _check_access(self, request: InternalRaftRequest) -> None:
        """Reject a request that its caller lacks permission for."""
        header = request.header or RequestHeader()
        inner = inner_request(request)
        assert inner is not None, f"an entry without a request: {request}"
        caller = Caller(header.username, header.auth_revision)
        access.check(self.accounts, self.leases, caller, inner)

    def _check_alarms(self, request: InternalRaftRequest) -> None:
        """Reject a request that an active alarm blocks."""
        if alarms.is_blockable_by_alarm(request):
            kinds = frozenset(alarm.alarm for alarm in self.alarms)
            require(WRITE, AlarmFacts(kinds, alarms.cost(request)))

    def _header(self) -> ResponseHeader:
        """Build a header with the revision. The member adds its IDs and term."""
        return ResponseHeader(revision=self.revision)

    # -- for comparing and rewinding ----------------------------------------------------------

    def __repr__(self) -> str:
        return f"Mvcc({len(self.keys)} records, revision={self.revision})"

    def digest(self) -> str:
        """Hash the contents. Equal contents produce the same digest on every machine."""
        leases = [(lease.ID, lease.TTL) for lease in self.leases.all()]
        contents = f"{self.keys.digest()} {leases} {self.alarms} {self.accounts.content()}"
        return blake2b(contents.encode(), digest_size=16).hexdigest()

    def fork(self) -> Mvcc:
        """Return a copy-on-write fork, which is cheap even with many keys."""
        copy = Mvcc.__new__(Mvcc)
        copy.keys = self.keys.fork()
        copy.leases = self.leases.fork()
        copy.accounts = self.accounts.fork()
        copy.alarms = self.alarms
        copy.consistent_index = self.consistent_index
        return copy
