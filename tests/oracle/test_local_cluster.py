"""`learnetcd cluster --etcd`: real etcds in one terminal."""

import signal

from tests.etcd.server.local.test_local_cluster import Terminal
from tests.support.processes import free_port_range
from tests.support.waiting import TIMEOUT_S


def test_cluster_command_starts_and_stops_real_etcds(folder):
    terminal = Terminal(folder, "--etcd", "--size=2", f"--first-port={free_port_range(4)}")
    try:
        terminal.wait_for(r"m2 \| .*ready to serve client requests")
        terminal.wait_for(r" \| ready: learnetcd etcdctl ")
    finally:
        terminal.process.send_signal(signal.SIGTERM)
        assert terminal.process.wait(TIMEOUT_S) == -signal.SIGTERM
