"""Links between real members that can be cut. In a thread, they would stall whenever tests do."""

import json
import subprocess
import sys
from random import Random

import trio

from learnetcd.etcd.server.local.network import RelayNetwork
from tests.support.paths import ROOT
from tests.support.processes import free_ports, url_of


class Relays:
    """A process with a relay in front of each member's peer port."""

    def __init__(self, peer_ports):
        ports = dict(zip(peer_ports, free_ports(len(peer_ports)), strict=True))
        self.urls = {name: url_of(port) for name, port in ports.items()}
        command = [sys.executable, "-m", "tests.truth.relays", json.dumps([ports, peer_ports])]
        self._process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=ROOT, text=True
        )
        self.heal()  # returns once it has started

    def isolate(self, member):
        print(member, file=self._process.stdin, flush=True)
        assert self._process.stdout.readline(), "the relays have stopped"

    def heal(self):
        self.isolate("")

    def close(self):
        self._process.communicate()


async def serve(ports, peer_ports):
    """Relay until stdin closes. Each of its lines names the isolated member, or is empty."""
    network = RelayNetwork({name: url_of(port) for name, port in ports.items()}, Random(1))
    async with trio.open_nursery() as nursery:
        for name, port in ports.items():
            nursery.start_soon(network.relay, name, url_of(port), url_of(peer_ports[name]))
        async for line in trio.wrap_file(sys.stdin):
            network.heal()
            if isolated := line.strip():
                network.isolate(isolated)
            print("done", flush=True)
        nursery.cancel_scope.cancel()


if __name__ == "__main__":
    trio.run(serve, *json.loads(sys.argv[1]))
