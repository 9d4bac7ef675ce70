"""The stall benchmark: how long one large request blocks a member from serving others.

    Range of all keys, gRPC        0.03 s    etcd 0.01 s

The member has 100,000 keys of 1 KB. While it handles the request, a second client asks for
`/version` repeatedly. The stall is the most CPU time that the server used during one of these
probes. A leader that stalls for an election timeout loses its leadership.
"""

import json
import time
from argparse import Namespace
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from http.client import HTTPConnection, HTTPResponse
from pathlib import Path

from learnetcd.checks.bench import grpc_load
from learnetcd.checks.bench.figure import Figure, at_most, measure_in_folder
from learnetcd.checks.bench.load import connect, encode_request, read_response
from learnetcd.checks.bench.servers import Server, require_linux_and_etcd, running_server
from learnetcd.etcd.api_v3.message_json import to_json
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest

KEYS = 100_000
VALUE = b"x" * 1024
PREFIXES = 100
PUTS_IN_TXN = 20
NESTED = 64
"""The number of operations at each of the two levels of the nested transaction."""
LEASE = 7
"""The ID of the lease that all keys are attached to."""
ALL = b"/", b"0"
"""The range of all keys. `0` is the character after `/`, so it ends the range of that prefix."""
GOAL_S = 0.2
PROBE_PAUSE_S = 0.005
TIMEOUT_S = 300


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    require_linux_and_etcd("stalls")
    print(f"Measuring the longest stall with {KEYS:,} keys of 1 KB; this takes minutes.\n")
    return measure_in_folder(lambda folder: [("Stalls", partial(figures, folder))])


def figures(folder: Path) -> Iterator[Figure]:
    """The stall of each request, and the longest of all, next to etcd's."""
    ours = _measure_stalls("learnetcd", folder)
    etcd = _measure_stalls("etcd", folder)
    for case, seconds in ours.items():
        goal = at_most(seconds, GOAL_S, "s")
        yield Figure(case, f"{seconds:.2f} s", f"etcd: {etcd[case]:.2f} s", missed_goal=goal)


def _measure_stalls(program: str, folder: Path) -> dict[str, float]:
    """Run all cases against a new server, and return the stall of each in seconds."""
    with running_server(program, folder / program) as server:
        client = LoadClient(server.port)
        stalls = {case: longest_stall(server, job) for case, job in cases(client)}
    return stalls | {"Longest stall": max(stalls.values())}


def cases(load: LoadClient) -> Iterator[tuple[str, Callable[[], object]]]:
    """Yield each case's name and job. Run each job before taking the next, which needs its keys."""
    yield "Writing the keys", load.fill
    yield "Range of all keys, JSON gateway", partial(load.post, "kv/range", RangeRequest(*ALL))
    yield "Range of all keys, gRPC", partial(grpc_load.read_range, load.port, RangeRequest(*ALL))
    yield "Watch from revision 1", partial(load.watch, [ALL])
    prefixes = [(b"/%02d/" % number, b"/%02d0" % number) for number in range(PREFIXES)]
    yield f"{PREFIXES} prefix watchers resume", partial(load.watch, prefixes)
    # Each read counts the keys under the first two prefixes.
    read = RequestOp(request_range=RangeRequest(b"/00/", b"/010", count_only=True))
    inner = RequestOp(request_txn=TxnRequest(success=(read,) * NESTED))
    nested = TxnRequest(success=(inner,) * NESTED)
    range_count = NESTED**2
    yield f"Nested transaction of {range_count:,} ranges", partial(load.post, "kv/txn", nested)
    yield "Delete of all keys", partial(load.post, "kv/deleterange", DeleteRangeRequest(*ALL))
    yield "Compaction after that", load.compact
    load.fill()  # not measured: it restores the deleted keys for the last case
    revoke = LeaseRevokeRequest(LEASE)
    yield "Revoking a lease with all keys", partial(load.post, "kv/lease/revoke", revoke)


def longest_stall(server: Server, job: Callable[[], object]) -> float:
    """Run a job, and return the most CPU seconds that passed during one probe."""
    longest = 0.0
    with ThreadPoolExecutor(1) as pool, connect(server.port) as probe:
        running_job = pool.submit(job)
        while not running_job.done():
            before = server.cpu_seconds
            probe.send(encode_request("GET", "/version"))
            read_response(probe)
            longest = max(longest, server.cpu_seconds - before)
            time.sleep(PROBE_PAUSE_S)
        running_job.result()
    return longest


class LoadClient:
    """A JSON gateway client that barely parses its responses."""

    def __init__(self, port: int) -> None:
        """Ask the server for the lease that `fill` uses."""
        self.port = port
        self.post("lease/grant", LeaseGrantRequest(TTL=3600, ID=LEASE))

    def fill(self) -> None:
        """Write all keys."""
        for first in range(0, KEYS, PUTS_IN_TXN):
            keys = (b"/%02d/%d" % (n % PREFIXES, n) for n in range(first, first + PUTS_IN_TXN))
            puts = tuple(RequestOp(request_put=PutRequest(key, VALUE, LEASE)) for key in keys)
            self.post("kv/txn", TxnRequest(success=puts))

    def compact(self) -> None:
        """Compact everything, and wait until the records are gone."""
        revision = json.loads(self.post("kv/range", RangeRequest(b"/")))["header"]["revision"]
        self.post("kv/compaction", CompactionRequest(int(revision), physical=True))

    def watch(self, ranges: list[tuple[bytes, bytes]]) -> None:
        """Watch ranges from the first revision, until there was an event for every key."""
        requests = [
            WatchRequest(WatchCreateRequest(*key_range, start_revision=1)) for key_range in ranges
        ]
        with closing(HTTPConnection("127.0.0.1", self.port, TIMEOUT_S)) as connection:
            response = send(connection, "watch", *requests)
            events = 0
            while events < KEYS:
                line = response.readline()
                assert line, "the watch has ended"
                events += line.count(b'"kv":')

    def post(self, path: str, message: Message) -> bytes:
        """Send a request, read the response, and return its beginning."""
        with closing(HTTPConnection("127.0.0.1", self.port, TIMEOUT_S)) as connection:
            response = send(connection, path, message)
            beginning = response.read(1 << 16)
            while response.read(1 << 16):
                pass
            return beginning


def send(connection: HTTPConnection, path: str, *messages: Message) -> HTTPResponse:
    """Begin a call, which must succeed."""
    connection.request("POST", f"/v3/{path}", "".join(map(to_json, messages)))
    response = connection.getresponse()
    assert response.status == 200, f"{path} has failed: {response.read(200)!r}"
    return response
