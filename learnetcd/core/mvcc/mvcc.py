"""The v3 store: keys, leases, users and alarms, as the log has made them.

A member applies the entries of the log to it, one after the other. Because it looks at nothing but
the requests, all members get the same store and the same answers:

    store = Mvcc()
    store.apply(InternalRaftRequest(put=PutRequest(b"a", b"1")), index=5).answer     PutResponse
    store.range(RangeRequest(b"a")).kvs[0].value                                     b"1"
    store.apply(InternalRaftRequest(put=PutRequest(b"a", lease=9)), index=6).answer  RefusedByRule

This is multi-version concurrency control: a write leaves the old versions where they are, so reads
and watchers of the past need no locks (see `key_space`).

The *consistent index* is that of the last entry in the store. It is saved together with what the
entry did. So a member that starts again knows which entries are in its database, and does none
twice: a put that is done twice raises the version of its key once too often.

Users and roles are part of the store, too. A request from the log names the client that asked, and
is refused if that client may not do it (`access`).

Source: etcd 3.4 etcdserver/apply.go, mvcc/kvstore_txn.go.
"""

from __future__ import annotations

from hashlib import blake2b

from learnetcd.core.mvcc import access, alarms
from learnetcd.core.mvcc.account_rules import Caller
from learnetcd.core.mvcc.accounts import Accounts
from learnetcd.core.mvcc.errors import RefusedByRule
from learnetcd.core.mvcc.key_space import FIRST_REVISION, NEVER_COMPACTED, KeySpace
from learnetcd.core.mvcc.leases import SHORTEST_TTL, Leases
from learnetcd.core.mvcc.reading import read_range
from learnetcd.core.mvcc.rules import COMPACT, WRITE, AlarmFacts, RevisionFacts, require
from learnetcd.core.mvcc.transaction import (
    Branch,
    carry_out,
    check_puts,
    check_reads,
    choose,
    only_reads,
)
from learnetcd.core.mvcc.writing import check_key, check_lease, delete, delete_range, put
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.internal import InternalRaftRequest, RequestHeader, content
from learnetcd.core.wire.rpcpb.kv import (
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
from learnetcd.core.wire.rpcpb.lease import (
    LeaseCheckpointRequest,
    LeaseGrantRequest,
    LeaseGrantResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
)
from learnetcd.core.wire.rpcpb.maintenance import AlarmMember, AlarmRequest, AlarmResponse
from learnetcd.core.wire.rpcpb.values import ResponseHeader
from learnetcd.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Applied:
    """What became of a request."""

    answer: Message | RefusedByRule | None
    """None if no client waits for one: for a lease's checkpoint."""
    branch: Branch | None = None
    """Of a transaction: the branch that it took, and which comparisons held."""


class Mvcc:
    """The store of one member.

    Invariants: no transaction is open between two requests; no entry is applied twice; the keys of
    each lease are there.
    """

    __slots__ = ("accounts", "alarms", "consistent_index", "keys", "leases")

    def __init__(self, shortest_ttl: int = SHORTEST_TTL) -> None:
        """Begin empty. All members need the same `shortest_ttl`."""
        self.keys = KeySpace()
        self.leases = Leases(shortest_ttl)
        self.accounts = Accounts()
        self.alarms: tuple[AlarmMember, ...] = ()
        """Those that stand, by member."""
        self.consistent_index = 0
        """The Raft index of the last entry that is in the store."""

    @property
    def revision(self) -> int:
        """That of the last change."""
        return self.keys.revision

    @property
    def is_new(self) -> bool:
        """Whether nothing was ever written here, as in a cluster that uses only the v2 store."""
        keys = self.keys
        touched = keys.revision > FIRST_REVISION or keys.compact_revision != NEVER_COMPACTED
        return not (touched or self.alarms or len(self.leases.by_id)) and self.accounts.are_new

    # -- from the log -------------------------------------------------------------------------

    def apply(self, request: InternalRaftRequest, index: int, *, sweep: bool = True) -> Applied:
        """Carry out the request of the log entry with this index.

        With `sweep=False` a compaction only begins, and the caller continues it by `keys.sweep`.
        """
        self.pass_by(index)
        try:
            if self.accounts.enabled:
                self._check_access(request)
            if self.alarms:
                self._check_alarms(request)
            if request.txn is not None:
                return self.txn(request.txn)
            if request.compaction is not None:
                return Applied(self.compact(request.compaction, sweep=sweep))
            return Applied(self._answer(request, index))
        except RefusedByRule as error:
            # An answer is kept for long, and a traceback would keep the whole member with it.
            return Applied(error.with_traceback(None))

    def pass_by(self, index: int) -> None:
        """Note that the log is applied up to this index, also where an entry is not for us."""
        assert index > self.consistent_index, f"entry {index} is in the store already"
        self.consistent_index = index

    def _answer(self, request: InternalRaftRequest, index: int) -> Message | None:
        """Carry out any request but a transaction or a compaction."""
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
        about_accounts = content(request)
        assert about_accounts is not None, f"an entry without a request: {request}"
        return self.accounts.apply(about_accounts, self._header(), index)

    # -- keys ---------------------------------------------------------------------------------

    def range(self, request: RangeRequest) -> RangeResponse:
        """Read keys; `RefusedByRule` if the revision can't be read."""
        return read_range(self.keys, request)

    def put(self, request: PutRequest) -> PutResponse:
        """Write a key; `RefusedByRule` if its lease is not there, or nothing that it could keep."""
        check_lease(self.leases, request)
        check_key(self.keys, request)
        response = put(self.keys, self.leases, request)
        self.keys.finish()
        return response

    def delete_range(self, request: DeleteRangeRequest) -> DeleteRangeResponse:
        """Delete keys. If there are none, that is no error, and makes no revision."""
        response = delete_range(self.keys, self.leases, request)
        self.keys.finish()
        return response

    def txn(self, request: TxnRequest) -> Applied:
        """Carry out a transaction, from the log or one that only reads."""
        branch = choose(self.keys, request)
        writes = not only_reads(request)
        try:
            return Applied(carry_out(self.keys, self.leases, branch, writes=writes), branch)
        except RefusedByRule as error:
            return Applied(error.with_traceback(None), branch)

    def check_txn(self, request: TxnRequest) -> None:
        """Refuse a transaction before it is proposed if it would be refused now."""
        branch = choose(self.keys, request)
        check_puts(self.keys, self.leases, branch)
        check_reads(self.keys, branch)

    def compact(self, request: CompactionRequest, *, sweep: bool = True) -> CompactionResponse:
        """Forget the past before a revision, which must be there and not forgotten yet."""
        facts = RevisionFacts(request.revision, self.revision, self.keys.compact_revision)
        require(COMPACT, facts)
        self.keys.begin_compaction(request.revision)
        if sweep:
            self.keys.sweep()
        return CompactionResponse(self._header())

    # -- leases -------------------------------------------------------------------------------

    def grant(self, request: LeaseGrantRequest) -> LeaseGrantResponse:
        """Make a lease. The member that proposed it has chosen the id."""
        lease = self.leases.grant(request.ID, request.TTL)
        return LeaseGrantResponse(self._header(), lease.ID, lease.TTL)

    def revoke(self, request: LeaseRevokeRequest) -> LeaseRevokeResponse:
        """End a lease: delete its keys as one revision, and forget it."""
        self.leases.find(request.ID)
        for key in self.leases.keys_of(request.ID):
            kv = self.keys.get(key)
            assert kv is not None, f"lease {request.ID} has {key!r}, which is not there"
            delete(self.keys, self.leases, kv)
        self.keys.finish()
        self.leases.remove(request.ID)
        return LeaseRevokeResponse(self._header())

    def checkpoint(self, request: LeaseCheckpointRequest) -> None:
        """Remember how long some leases have still to live."""
        for one in request.checkpoints:
            self.leases.checkpoint(one.ID, one.remaining_TTL)

    # -- alarms -------------------------------------------------------------------------------

    def alarm(self, request: AlarmRequest) -> AlarmResponse:
        """List alarms, raise one or disarm one."""
        self.alarms, response = alarms.after(self.alarms, request)
        return response

    # -- what may not be done -----------------------------------------------------------------

    def _check_access(self, request: InternalRaftRequest) -> None:
        """Refuse what the client may not do."""
        header, asked = request.header or RequestHeader(), content(request)
        assert asked is not None, f"an entry without a request: {request}"
        caller = Caller(header.username, header.auth_revision)
        access.check(self.accounts, self.leases, caller, asked)

    def _check_alarms(self, request: InternalRaftRequest) -> None:
        """Refuse what may not happen while an alarm stands."""
        if alarms.concern(request):
            kinds = frozenset(one.alarm for one in self.alarms)
            require(WRITE, AlarmFacts(kinds, alarms.cost(request)))

    def _header(self) -> ResponseHeader:
        """The store knows the revision; the member adds its ids and its term."""
        return ResponseHeader(revision=self.revision)

    # -- what watches over it -----------------------------------------------------------------

    def __repr__(self) -> str:
        return f"Mvcc({len(self.keys)} records, revision={self.revision})"

    def digest(self) -> str:
        """Name this content: equal for equal content, on every machine."""
        leases = [(one.ID, one.TTL) for one in self.leases.all()]
        told = f"{self.keys.digest()} {leases} {self.alarms} {self.accounts.content()}"
        return blake2b(told.encode(), digest_size=16).hexdigest()

    def fork(self) -> Mvcc:
        """Copy it, at a small price for any number of keys: both share what does not change."""
        copy = Mvcc.__new__(Mvcc)
        copy.keys = self.keys.fork()
        copy.leases = self.leases.fork()
        copy.accounts = self.accounts.fork()
        copy.alarms = self.alarms
        copy.consistent_index = self.consistent_index
        return copy
