"""Random requests that often meet: few keys, near revisions, leases that may be there."""

import random

from learnetcd.etcd.wire.rpcpb import kv, lease

KEYS = [b"a", b"ab", b"b", b"b\0", b"c", b"d", b"e", b"\xff"]
ENDS = [b"", b"", b"b", b"d", b"z", b"a\0", b"\0"]
VALUES = [b"", b"1", b"2", b"v" * 30]
LEASES = [11, 12, 13]
COMPARE_FIELDS = ["version", "create_revision", "mod_revision", "value", "lease"]


class RequestGenerator:
    """What a client may ask at a revision. Each seed gives another client."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.revision = 1

    def next(self, revision):
        """A path below `/v3/`, and a request."""
        self.revision = revision
        kinds = {
            "kv/range": (30, self.range),
            "kv/put": (25, self.put),
            "kv/deleterange": (10, self.delete),
            "kv/txn": (25, self.txn),
            "kv/compaction": (3, self.compaction),
            "lease/grant": (4, self.grant),
            "lease/revoke": (3, lambda: lease.LeaseRevokeRequest(self.choose(LEASES))),
        }
        [path] = self.random.choices(list(kinds), [weight for weight, _ in kinds.values()])
        return path, kinds[path][1]()

    def choose(self, options):
        return self.random.choice(options)

    def nearby_revision(self):
        """A revision around the current one, or none."""
        return self.choose([0, 0, 0, self.revision + self.random.randrange(-6, 2)])

    def range(self):
        bounds = ("min_mod", "max_mod", "min_create", "max_create")
        return kv.RangeRequest(
            self.choose(KEYS),
            self.choose(ENDS),
            limit=self.choose([0, 0, 1, 2, 3]),
            revision=self.nearby_revision(),
            sort_order=self.choose(list(kv.SortOrder)),
            sort_target=self.choose(list(kv.SortTarget)),
            keys_only=self.choose([False, False, True]),
            count_only=self.choose([False, False, False, True]),
            **{
                f"{bound}_revision": self.choose([0, 0, self.nearby_revision()]) for bound in bounds
            },
        )

    def put(self):
        ignores = self.choose([(False, False)] * 8 + [(True, False), (False, True)])
        value = b"" if ignores[0] else self.choose(VALUES)
        lease_id = 0 if ignores[1] else self.choose([0, 0, 0, *LEASES])
        return kv.PutRequest(
            self.choose(KEYS), value, lease_id, self.choose([False, True]), *ignores
        )

    def delete(self, ends=ENDS):
        return kv.DeleteRangeRequest(
            self.choose(KEYS), self.choose(ends), self.choose([False, True])
        )

    def txn(self, depth=0):
        compares = [self.compare() for _ in range(self.random.randrange(3))]
        branches = [
            tuple(self.operation(depth) for _ in range(self.random.randrange(4))) for _ in range(2)
        ]
        return kv.TxnRequest(tuple(compares), *branches)

    def compare(self):
        number = self.random.randrange(len(COMPARE_FIELDS))
        candidates = [VALUES, LEASES, [0, 1, 2, 3], [self.nearby_revision()]]
        value = self.choose(candidates[{3: 0, 4: 1, 0: 2}.get(number, 3)])
        return kv.Compare(
            self.choose(list(kv.CompareResult)),
            kv.CompareTarget(number),
            self.choose(KEYS),
            range_end=self.choose(ENDS),
            **{COMPARE_FIELDS[number]: value},
        )

    def operation(self, depth):
        kind = self.choose(["range", "put", "put", "delete_range", "txn" if depth < 3 else "put"])
        if kind == "delete_range":
            # Without an end, and with a put that keeps a value, it would end the real etcd.
            return kv.RequestOp(request_delete_range=self.delete(ENDS[:-1]))
        request = self.txn(depth + 1) if kind == "txn" else getattr(self, kind)()
        return kv.RequestOp(**{f"request_{kind}": request})

    def compaction(self):
        revision = self.revision - self.random.randrange(-1, 30)
        return kv.CompactionRequest(revision, physical=True)

    def grant(self):
        return lease.LeaseGrantRequest(self.choose([600, 600, 9_000_000_001]), self.choose(LEASES))
