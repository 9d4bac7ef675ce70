"""Three hand-driven members that are configured as servers are."""

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.store_v3.account_rules import ANONYMOUS
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RequestOp, TxnRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from tests.etcd.member.conftest import Cluster


class V3Cluster(Cluster):
    """A cluster that member 1 leads."""

    def __init__(self, ids=(1, 2, 3), **settings):
        super().__init__(ids, **settings)
        self.elect(1)

    def send(self, member, message, caller=ANONYMOUS):
        """Submit a request, and let the cluster settle. Return the request's ID."""
        request_id = self.submit(member, V3Request(message, caller))
        self.settle()
        return request_id

    def call(self, message, member=1, caller=ANONYMOUS):
        """Return the response to a request, or the status of its error."""
        result = self.responses[self.send(member, message, caller)]
        return result.response if result.refused is None else result.refused.status

    def watch(self, member, key, start_revision=0):
        return self.send(member, WatchCreateRequest(key, start_revision=start_revision))

    def events(self, watch_id):
        """The type and revision of each event that a watcher has received."""
        notices = [notice for notice in self.v3_notices if notice.request_id == watch_id]
        events = [event for notice in notices for event in notice.response.events]
        return [(event.type.name, event.kv.mod_revision) for event in events]

    def store(self, member):
        return self.members[member].v3.store

    def isolate_until_snapshot(self, member, *messages):
        """Commit requests without a member, which then needs a snapshot to catch up."""
        self.isolated = {member}
        for message in (*messages, *[PutRequest(b"filler")] * 2 * self.config.snapshot_entries):
            self.call(message)
        assert self.leader.raft.log.first_index > self.members[member].raft.log.last_index + 1
        self.isolated = set()


def txn(*operations):
    """A transaction without comparisons."""
    fields = {
        "RangeRequest": "request_range",
        "PutRequest": "request_put",
        "DeleteRangeRequest": "request_delete_range",
        "TxnRequest": "request_txn",
    }
    return TxnRequest(
        success=tuple(RequestOp(**{fields[type(op).__name__]: op}) for op in operations)
    )
