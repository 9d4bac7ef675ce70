"""Three real processes, a hanging fsync, SIGKILL and a delayed vote request lose no write.

This is the scene `campaign-before-sync`. No election timer fires, so the test decides every step.
"""

import json
import socket
import subprocess
import sys
from contextlib import ExitStack
from urllib.request import Request

import pytest

from learnetcd.etcd.server.local.local_member import Address, local_members
from tests.support.openers import OPENER
from tests.support.paths import ROOT
from tests.support.processes import environment, free_ports, free_url, url_of
from tests.support.waiting import TIMEOUT_S, wait_until

pytestmark = pytest.mark.plain("replaces a setting, and the server's fsync")


class Puppet:
    """The process of one member (see `puppet.py`)."""

    def __init__(self, member, peer_port, folder):
        self.member = member
        self.peer_port = peer_port
        self.log_path = folder / f"{member.name}.journal"
        self.start()

    def start(self):
        with self.log_path.open("ab") as log_file:
            self.process = subprocess.Popen(
                self.member.command,
                cwd=ROOT,
                env=environment(),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log_file,
                text=True,
            )

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.process.stdin.close()
        self.process.stdout.close()

    def tell(self, command="state"):
        print(command, file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        assert line, self.log_path.read_text("utf-8")
        return json.loads(line)

    def wait_for(self, **expected):
        wait_until(lambda: expected.items() <= self.tell().items(), self.tell)

    def wait_until_started(self):
        self.wait_for(voters=3)
        socket.create_connection(("127.0.0.1", self.peer_port), TIMEOUT_S).close()

    def request(self, method, path, body=None):
        request = Request(f"{self.member.client_url}/v2/keys/{path}", body, method=method)
        with OPENER.open(request, timeout=TIMEOUT_S) as response:
            return json.load(response)["node"]["value"]


@pytest.fixture
def members(tmp_path, edition):
    ports = free_ports(3)
    addresses = [Address(free_url(), url_of(port)) for port in ports]
    program = (sys.executable, "-m", "tests.etcd.server.puppet", edition)
    with ExitStack() as stack:
        puppets = []
        for member, port in zip(
            local_members(tmp_path, addresses, program, ["--election-timeout=50000"]),
            ports,
            strict=True,
        ):
            puppets.append(Puppet(member, port, tmp_path))
            stack.callback(puppets[-1].kill)
        yield puppets


@pytest.mark.parametrize("edition", ["fixed", "unfixed"])
def test_a_candidate_that_lost_an_acknowledged_write_wins_only_without_the_fix(members, edition):
    leader, victim, voter = members
    for member in members:
        member.wait_until_started()
    leader.tell("campaign")
    for member in members:
        member.request("PUT", "ready", b"value=yes")

    # SIGKILL spares the page cache. But while one fsync hangs, later entries are only in memory.
    victim.tell("hang fsync")
    leader.request("PUT", "filler", b"value=0")
    victim.wait_for(is_hanging=True)
    leader.request("PUT", "x", b"value=1")
    index = leader.tell()["last_index"]
    wait_until(lambda: victim.tell()["last_index"] >= index)
    leader.kill()

    voter.tell("delay messages")
    term = victim.tell("campaign")["term"]
    held = 1 if edition == "unfixed" else 0
    voter.wait_for(delayed_requests=held)
    assert victim.tell()["durable_index"] < index
    victim.kill()

    victim.start()
    victim.wait_until_started()
    assert victim.tell()["last_index"] < index
    assert victim.tell("campaign")["term"] == term
    wait_until(lambda: voter.tell()["delayed_requests"] > held)
    voter.tell("forget leader")  # as it would after an election timeout
    # Only one: responses to two could arrive in either order, and the candidate counts the first.
    voter.tell("deliver the oldest request")

    if edition == "unfixed":
        victim.wait_for(role="leader", term=term)
        return
    victim.wait_for(role="candidate", responses=2)  # its own vote, and a rejection
    voter.tell("deliver messages")
    voter.tell("campaign")
    voter.wait_for(role="leader")
    assert victim.request("GET", "x?quorum=true") == "1"
