"""`examples/plain_driver.py` as three processes, and the tour that follows it."""

import json
import re
import shutil
import signal
import subprocess
import sys
from base64 import b64decode, b64encode
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException
from threading import Event

import pytest

from learnetcd_book.manual.source_links import SOURCE_LINK, symbol_of
from tests.support.paths import ROOT
from tests.support.processes import OURS, Process, free_port_range
from tests.support.waiting import TIMEOUT_S, wait_until

EXAMPLE = ROOT / "examples/plain_driver.py"
NAMES = ("m1", "m2", "m3")
TOUR = (ROOT / "docs/tour.md").read_text("utf-8")

# Runs a program, and prints each call of the functions that its first argument lists.
TRACER = """
import os, runpy, sys, threading
sys.stdout.reconfigure(write_through=False)  # so that its lines stay whole
import learnetcd.etcd.member.member, trio  # importing is slow under a profile function

_, symbols, *sys.argv = sys.argv
symbols = set(symbols.split())

def record(frame, event, _):
    if event == "call":
        symbol = f"{frame.f_globals.get('__name__')}:{frame.f_code.co_qualname}"
        if symbol in symbols:
            os.write(1, f"{symbol}\\n".encode())

threading.setprofile(record)
sys.setprofile(record)
runpy.run_path(sys.argv[0], run_name="__main__")
"""


def post(port, path, body):
    with closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_S)) as connection:
        connection.request("POST", path, body)
        response = connection.getresponse()
        return response.status, json.load(response)


def try_request(port, method, **fields):
    """The response, or None if the request failed."""
    body = json.dumps({name: b64encode(text.encode()).decode() for name, text in fields.items()})
    with suppress(OSError, HTTPException, json.JSONDecodeError):
        status, response = post(port, f"/v3/kv/{method}", body)
        if status == 200:
            return response
    return None


def keys_at(port):
    response = wait_until(lambda: try_request(port, "range", key="\0", range_end="\0"))
    return {b64decode(pair["key"]).decode() for pair in response.get("kvs", [])}


class Members:
    def __init__(self, folder):
        self.folder = folder
        first = free_port_range(5)
        self.ports = dict(zip(NAMES, range(first, first + 5, 2), strict=True))
        self.processes = {}

    def arguments(self, name):
        return [EXAMPLE, name, f"--first-port={self.ports['m1']}", "--snapshot-count=20"]

    def start(self, *names, traced=()):
        tracer = ["-c", TRACER, " ".join(traced)] if traced else []
        for name in names:
            with (self.folder / name).open("w") as log:
                command = [sys.executable, *tracer, *self.arguments(name), "--trace"]
                self.processes[name] = subprocess.Popen(
                    command, cwd=self.folder, stdout=log, stderr=log
                )
        wait_until(
            lambda: all("serves clients" in self.log(name) for name in names),
            lambda: [*map(self.log, names)],
        )

    def kill(self, *names):
        for name in names:
            self.processes[name].kill()
        for name in names:
            assert self.processes.pop(name).wait() == -signal.SIGKILL, self.log(name)

    def log(self, name):
        return (self.folder / name).read_text()

    def put(self, name, key):
        wait_until(lambda: try_request(self.ports[name], "put", key=key, value="1"))


@pytest.fixture
def members(tmp_path):
    members = Members(tmp_path)
    yield members
    members.kill(*members.processes)


def test_no_acknowledged_write_is_lost_and_the_server_opens_the_data(members):
    acknowledged = set()
    done = Event()

    def write(name):
        for number in range(100_000):
            if done.wait(0.02):
                return
            if try_request(members.ports[name], "put", key=f"{name}/{number}", value="1"):
                acknowledged.add(f"{name}/{number}")

    def wait_for_writes():
        goal = len(acknowledged) + 15
        wait_until(lambda: len(acknowledged) > goal)

    members.start(*NAMES)
    with ThreadPoolExecutor() as pool:
        writers = [pool.submit(write, name) for name in NAMES]
        try:
            for victims in ["m1"], ["m2"], ["m3"], NAMES:
                wait_for_writes()
                members.kill(*victims)
                members.start(*victims)
        finally:
            done.set()
    for writer in writers:
        writer.result()
    for port in members.ports.values():
        assert acknowledged <= keys_at(port)

    members.put("m1", "last")  # its fsync saves the commit index of the earlier writes
    members.kill(*NAMES)
    server = Process(OURS, members.folder / "m1.etcd", "--force-new-cluster")
    try:
        assert acknowledged <= keys_at(server.wait_until_ready().port)
    finally:
        server.kill()


def test_a_lagging_follower_gets_a_snapshot_and_keeps_it(members):
    restore = "learnetcd.etcd.member.snapshots:restore"
    keys = [f"k{number}" for number in range(80)]
    members.start(*NAMES)
    for key in keys[:30]:
        members.put("m3", key)
    members.kill("m3")
    for key in keys[30:]:
        members.put("m1", key)
    members.start("m3", traced=[restore])
    assert keys_at(members.ports["m3"]) == set(keys)
    assert restore in members.log("m3")
    assert trace_in(passage("## A snapshot", "## A restart")) in anonymous(members.log("m3"))
    members.kill("m3")
    members.start("m3")
    assert keys_at(members.ports["m3"]) == set(keys)


def test_a_bad_request_gets_an_error_and_the_member_keeps_running(members):
    members.start("m1")
    for path, body, status, words in [
        ("/", "", 404, "/v3/kv/put"),
        ("/v3/kv/put", "{", 400, ""),
        ("/v3/kv/put", '{"key": "!"}', 400, "base64"),
        ("/v3/kv/put", "{}", 400, "key is not provided"),
        ("/v3/kv/put", " " * (2**20 + 1), 413, "exceeds"),
        ("/raft", "not a message", 400, ""),
        ("/raft", "", 400, ""),
    ]:
        found, response = post(members.ports["m1"], path, body)
        assert found == status, response
        assert words in response["message"]


def test_a_member_that_cannot_start_says_why(members):
    def error_of(name, *flags):
        command = [sys.executable, *members.arguments(name), *flags]
        result = subprocess.run(
            command,
            cwd=members.folder,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_S,
            check=False,
        )
        assert result.returncode in (1, 2)
        assert "Traceback" not in result.stderr
        return result.stderr

    members.start("m1")
    assert "another --first-port" in error_of("m1")
    assert "at least 1" in error_of("m2", "--tick-ms=0")
    members.kill("m1")
    (members.folder / "m1.etcd").rename(members.folder / "m2.etcd")
    assert "belongs to another member" in error_of("m2")


def passage(start, end):
    return TOUR[TOUR.index(start) : TOUR.index(end)]


def anonymous(trace):
    """Any member may lead, and either follower may reply first."""
    return re.sub(r"\bm\d", "m", trace)


def trace_in(text):
    return anonymous(text.split("```")[1])


def test_the_trace_of_a_put_is_the_tours_and_a_wiped_member_says_how_to_start_over(members):
    expected = trace_in(passage("## A put", "### From"))

    def find_leader():
        for name in NAMES:
            members.put(name, "x")
            if expected in anonymous(members.log(name)):
                return name
        return None

    members.start(*NAMES)
    leader = wait_until(find_leader, lambda: [*map(members.log, NAMES)])
    assert not re.search(r"^MessageReceived: Heartbeat.*\n\w", members.log(leader), re.M)

    def fails_after_a_wipe():
        """Only a leader that remembers m3's log notices, and that may take another try."""
        members.put("m3", "y")
        members.kill("m3")
        shutil.rmtree(members.folder / "m3.etcd")
        members.start("m3")
        process = members.processes["m3"]
        wait_until(lambda: process.poll() or try_request(members.ports["m3"], "range", key="y"))
        return process.poll()

    assert wait_until(fails_after_a_wipe) == 1
    del members.processes["m3"]
    assert "delete m1.etcd, m2.etcd and m3.etcd" in members.log("m3")
    assert "Traceback" not in members.log("m3")


def symbols_in(text):
    return [symbol_of(link) for link in SOURCE_LINK.finditer(text)]


def ran_in_order(symbols, log):
    calls = iter(log.split())
    return all(symbol in calls for symbol in symbols)


def test_a_put_and_a_restart_run_the_functions_of_the_tour_in_its_order(members):
    put = passage("## A put", "## A snapshot")
    linked = {link["text"]: symbol_of(link) for link in SOURCE_LINK.finditer(put)}
    table = [linked[name] for name in re.findall("`(.+?)`", passage("| input |", "### From"))]
    restart = symbols_in(passage("## A restart", "If m1 was the leader"))
    assert min(len(table), len(restart)) > 5

    members.start(*NAMES, traced=linked.values())
    for name in NAMES:  # one of them is the leader
        members.put(name, "x")
    logs = [*map(members.log, NAMES)]
    assert set(linked.values()) - set(" ".join(logs).split()) == set()
    assert any(ran_in_order(table, log) for log in logs)

    members.kill("m1")
    members.put("m2", "y")  # m1 must learn a commit index, whatever its WAL says
    members.start("m1", traced=restart)
    assert keys_at(members.ports["m1"]) == {"x", "y"}
    assert ran_in_order(restart, members.log("m1"))
