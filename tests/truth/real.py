"""Real etcd, as `table.play` operates it."""

import json
import re
import shlex
import signal
import subprocess

from learnetcd.etcd.api_v2.member_changes import CONNECTED_S
from tests.support.openers import OPENER
from tests.support.processes import Process, environment, free_ports, url_of
from tests.support.waiting import TIMEOUT_S, elapsed, wait_until
from tests.truth.relays import Relays
from tests.truth.table import FOUNDERS, FailedError, result_in

ETCD = ("env", "GOMAXPROCS=1", "etcd", "--heartbeat-interval=200")
"""With these settings, an idle member needs less CPU time."""
LONG_WAIT_S = 30
SHORT_WAIT_S = 1
"""For a member with a fault, which responds at once or never."""


class RealEtcd:
    def __init__(self, folder, quota_bytes, *, cuts_links):
        self._folder = folder
        self._quota_bytes = quota_bytes
        self._ports = {name: free_ports(2) for name in FOUNDERS}
        peer_ports = {name: port for name, (_, port) in self._ports.items()}
        self._peer_urls = {name: url_of(port) for name, port in peer_ports.items()}
        self._relays = Relays(peer_ports) if cuts_links else None
        if self._relays:
            self._peer_urls |= self._relays.urls
        self._processes = {}
        self._ids = {}
        self._members = set(FOUNDERS)
        self._faulty = set()

    def start(self):
        for name in FOUNDERS:
            self.restart(name)
        for name in FOUNDERS:
            self._processes[name].wait_until_ready()
            self._ids[name] = f"{int(self._status(name)['header']['member_id']):x}"
        self._founders_are_healthy = elapsed(CONNECTED_S + 1)

    def close(self):
        self._kill_all()
        if self._relays:
            self._relays.close()

    # -- requests ---------------------------------------------------------------------------------

    def send(self, member, request):
        return result_in(self.etcdctl(member, request.etcdctl, request.stdin), request)

    def etcdctl(self, member, line, stdin=""):
        is_watch = line.startswith("watch")
        limit_s = SHORT_WAIT_S if is_watch or member in self._faulty else LONG_WAIT_S
        endpoint = f"--endpoints={self._processes[member].url}"
        try:
            done = subprocess.run(
                ["etcdctl", endpoint, f"--command-timeout={limit_s}s", *shlex.split(line)],
                input=stdin.encode(),
                capture_output=True,
                cwd=self._folder,
                env=environment(),
                timeout=limit_s + 1,  # streams ignore the flag
                check=False,
            )
        except subprocess.TimeoutExpired as timeout:
            if is_watch and timeout.stdout:
                return timeout.stdout.decode()
            raise FailedError(f"no response: {timeout.stderr}") from None
        if done.returncode:
            raise FailedError(done.stderr.decode())
        return done.stdout.decode()

    def add(self, member, *, learner, start=True):
        wait_until(self._founders_are_healthy)
        name = f"S{len(self._ports) + 1}"
        _, peer_port = self._ports[name] = free_ports(2)
        url = self._peer_urls[name] = url_of(peer_port)
        output = self.etcdctl(member, f"member add {name} --peer-urls={url} --learner={learner}")
        self._ids[name] = re.search(r"Member +(\w+) added", output)[1]
        self._members.add(name)
        if not start:
            return name
        wait_until(lambda: self._join(name), ignoring=AssertionError)
        if learner:
            self._faulty.add(name)
        return name

    def _join(self, name):
        """Start a new member. It exits if it asks a peer that has yet to apply its addition."""
        self.restart(name, "--initial-cluster-state=existing")
        return self._processes[name].wait_until_ready()

    def promote(self, member, learner):
        self.etcdctl(member, f"member promote {self._ids[learner]}")

    def remove(self, member, removed):
        wait_until(self._founders_are_healthy)
        self.etcdctl(member, f"member remove {self._ids[removed]}")
        self._members.remove(removed)

    def make_leader(self, member):
        self.etcdctl(self.wait_for_leader(), f"move-leader {self._ids[member]}")

    # -- faults and repairs -----------------------------------------------------------------------

    def crash(self, member):
        self._processes[member].kill()

    def restart(self, member, *flags, data=""):
        self._processes[member] = Process(
            ETCD,
            self._folder / (data or member),
            f"--quota-backend-bytes={self._quota_bytes}",
            *self._cluster_flags(member),
            *flags,
            ports=self._ports[member],
        )

    def _cluster_flags(self, member):
        peers = ",".join(f"{name}={self._peer_urls[name]}" for name in {member, *self._members})
        return [
            f"--name={member}",
            f"--initial-cluster={peers}",
            f"--initial-advertise-peer-urls={self._peer_urls[member]}",
        ]

    def pause(self, member):
        self._processes[member].send_signal(signal.SIGSTOP)
        self._faulty.add(member)

    def isolate(self, member):
        self._relays.isolate(member)

    def end_faults(self):
        if self._relays:
            self._relays.heal()
        self._faulty.clear()
        for member in self._members:
            if self._is_running(member):
                self._processes[member].send_signal(signal.SIGCONT)
            else:
                self.restart(member)

    def force_new_cluster(self, member):
        self.settle()
        self._kill_all()
        self._members = {member}
        self.restart(member, "--force-new-cluster")
        self._processes[member].wait_until_ready()

    def restore(self, member, backup):
        self._kill_all()
        flags = " ".join(self._cluster_flags(member))
        self.etcdctl(member, f"snapshot restore {backup} --data-dir=restored {flags}")
        self.restart(member, data="restored")
        self._processes[member].wait_until_ready()

    def _kill_all(self):
        for process in self._processes.values():
            process.kill()

    # -- waiting ----------------------------------------------------------------------------------

    def wait_for_leader(self):
        return wait_until(self._agreed_leader, ignoring=OSError)

    def _agreed_leader(self):
        members = [name for name in self._members - self._faulty if self._is_running(name)]
        leaders = {f"{int(self._status(name).get('leader', 0)):x}" for name in members}
        return next((name for name in members if leaders == {self._ids[name]}), None)

    def wait_for_leader_loss(self, member):
        wait_until(lambda: "leader" not in self._status(member))
        self._faulty.add(member)

    def expect_silence(self, member):
        self._faulty.add(member)

    def wait_for_exit(self, member):
        self._processes[member].exit_code()
        self._faulty.add(member)

    def let_connections_age(self):
        """A new member counts as healthy only then, which matters unless there are three others."""
        if len(self._members) <= 3:
            wait_until(elapsed(CONNECTED_S + 1))

    def settle(self):
        """Outlast the 100 ms after which etcd commits its database, whose size the quota limits."""
        wait_until(elapsed(0.2))

    def _is_running(self, member):
        return self._processes[member].process.poll() is None

    def _status(self, member):
        url = f"{self._processes[member].url}/v3/maintenance/status"
        with OPENER.open(url, b"{}", timeout=TIMEOUT_S) as response:
            return json.load(response)
