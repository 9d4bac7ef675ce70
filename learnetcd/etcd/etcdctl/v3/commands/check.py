"""Checks: is the cluster fast enough, and how much memory do keys use?

    $ learnetcd etcdctl check perf                150 writes a second, for a minute
    PASS: Throughput is 150 writes/s
    PASS: Slowest request took 0.043210s
    PASS: Stddev is 0.003210s
    PASS

    $ learnetcd etcdctl check datascale           10,000 keys at once
    PASS: Approximate system memory used : 12.34 MB.

Both checks delete their keys afterward. Old revisions remain unless `--auto-compact` is given.

This client opens a connection for each write and runs on one core, so `check perf` supports only
the small load. With a larger one, the client itself would be the bottleneck.

Source: etcd 3.4 etcdctl/ctlv3/command/check.go.

Differs: `ctl` uses the same wording for passing and failing results, after PASS or FAIL.
"""

import os
import re
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import repeat
from statistics import pstdev

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.failures import CommandEnded, print_error
from learnetcd.etcd.etcdctl.v3.commands import keys
from learnetcd.etcd.etcdctl.v3.commands.maintenance import defragment
from learnetcd.etcd.etcdctl.v3.failures import BAD_FEATURE, BAD_INPUT, REJECTED, error
from learnetcd.etcd.etcdctl.v3.gateway import send_request
from learnetcd.etcd.etcdctl.v3.output import print_lines
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    CompactionResponse,
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    PutResponse,
    RangeRequest,
    RangeResponse,
)
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.util.text import text_to_bytes

CLIENTS = 50
LOADS = {"small": "s", "medium": "m", "large": "l", "xLarge": "xl"}

WRITES_PER_SECOND = 150
SECONDS = 60
MAX_LATENCY_S = 0.5
MAX_DEVIATION_S = 0.1
MIN_THROUGHPUT_RATIO = 0.9

PAIRS = {"s": 10_000, "m": 100_000, "l": 1_000_000, "xl": 3_000_000}
"""How many keys `check datascale` writes for each load."""
MEMORY = re.compile(rb"^process_resident_memory_bytes (\S+)$", re.MULTILINE)
MIB = 1 << 20


# --- speed --------------------------------------------------------------------------------------


def perf(call: Call) -> None:
    """Write at a steady rate, and report whether the writes were fast enough."""
    if requested_load_size(call) != "s":
        text = f"learnetcd ctl can check at most {WRITES_PER_SECOND} writes per second"
        raise error(f"{text}: for larger loads use etcdctl", BAD_FEATURE)
    prefix = require_unused_prefix(call, "/etcdctl-check-perf/")
    print_error(f"Writing {WRITES_PER_SECOND} keys per second for {SECONDS} s.\n")
    began = time.monotonic()
    due = (began + number / WRITES_PER_SECOND for number in range(WRITES_PER_SECOND * SECONDS))
    with temporary_keys(call, prefix):
        latencies = write(call, prefix, length=1024, due=due)
        report_performance(latencies, time.monotonic() - began)


def report_performance(latencies: list[float], elapsed: float) -> None:
    """Report whether the writes were fast enough."""
    rate = len(latencies) / elapsed
    slowest = max(latencies)
    deviation = pstdev(latencies)
    findings = {
        f"Throughput is {rate:.0f} writes/s": rate > MIN_THROUGHPUT_RATIO * WRITES_PER_SECOND,
        f"Slowest request took {slowest:f}s": slowest <= MAX_LATENCY_S,
        f"Stddev is {deviation:f}s": deviation <= MAX_DEVIATION_S,
    }
    for finding, has_passed in findings.items():
        verdict = "PASS" if has_passed else "FAIL"
        print_lines([f"{verdict}: {finding}"])
    if not all(findings.values()):
        print_lines(["FAIL"])
        raise CommandEnded(REJECTED)
    print_lines(["PASS"])


# --- memory -------------------------------------------------------------------------------------


def datascale(call: Call) -> None:
    """Write many keys, and report how much the first endpoint's memory usage grew."""
    pairs = PAIRS[requested_load_size(call)]
    prefix = require_unused_prefix(call, "/etcdctl-check-datascale/")
    before = server_memory(call.client)
    text = f"{pairs} key-value pairs, 1024 bytes per key-value, {CLIENTS} concurrent clients"
    print_lines([f"Start data scale check for work load [{text}]."])
    with temporary_keys(call, prefix):
        write(call, prefix, length=512, due=repeat(0, pairs))  # all are due at once
        used = (server_memory(call.client) - before) / MIB
        print_lines([f"PASS: Approximate system memory used : {used:.2f} MB."])


def server_memory(client: EndpointClient) -> float:
    """Return the memory of the server, in bytes."""
    match = MEMORY.search(client.send_request(Request("GET", "/metrics")).body)
    if not match:
        raise error("the server does not report its memory use")
    return float(match[1])


# --- writing ------------------------------------------------------------------------------------


def requested_load_size(call: Call) -> str:
    """Return the requested load size."""
    given = call.text("load") or "s"
    size = LOADS.get(given, given)
    if size not in PAIRS:
        raise error(f"unknown load option {given}", BAD_FEATURE)
    return size


def require_unused_prefix(call: Call, default: str) -> bytes:
    """Return the key prefix, ending the command if keys with that prefix already exist."""
    prefix = call.text("prefix") or default
    start = text_to_bytes(prefix)
    request = RangeRequest(start, keys.end_of_prefix(start), limit=1)
    if send_request(call.client, "kv/range", request, RangeResponse).kvs:
        text = f"learnetcd etcdctl del --prefix {prefix}"
        raise error(f'prefix "{prefix}" has keys. Delete with {text} first', BAD_INPUT)
    return start


def write(call: Call, prefix: bytes, length: int, due: Iterator[float]) -> list[float]:
    """Write `length` bytes to a new key at each time in `due`, and return the latencies."""
    value = bytes(length)

    def put(client: EndpointClient) -> float:
        began = time.monotonic()
        key = prefix + os.urandom(8).hex().encode()
        send_request(client, "kv/put", PutRequest(key, value), PutResponse)
        return time.monotonic() - began

    with ThreadPoolExecutor(CLIENTS) as threads:
        try:
            writes = []
            for moment in due:
                time.sleep(max(moment - time.monotonic(), 0))
                writes.append(threads.submit(put, call.client))
            return [future.result() for future in writes]
        except BaseException:  # including Ctrl+C, which should not wait for the queued writes
            threads.shutdown(cancel_futures=True)
            raise


@contextmanager
def temporary_keys(call: Call, prefix: bytes) -> Iterator[None]:
    """Delete the keys on exit, even after Ctrl+C, then compact and defragment if requested."""
    try:
        yield
    finally:
        request = DeleteRangeRequest(prefix, keys.end_of_prefix(prefix))
        response = send_request(call.client, "kv/deleterange", request, DeleteRangeResponse)
        if call.bool_flag("auto-compact"):
            revision = (response.header or ResponseHeader()).revision
            compaction = CompactionRequest(revision, physical=True)
            send_request(call.client, "kv/compaction", compaction, CompactionResponse)
            print_lines([f"Compacted with revision {revision}"])
        if call.bool_flag("auto-defrag"):
            defragment(call)
