"""The etcd command line, certificates and probes that kubeadm generates."""

import json
import subprocess
from contextlib import suppress

import yaml

from tests.real_kubernetes.programs import apiserver
from tests.support.openers import OPENER
from tests.support.processes import OURS, Process, environment, free_ports
from tests.support.waiting import TIMEOUT_S, wait_until

ADDRESS = "192.0.2.1"
"""kubeadm wants an address that is not loopback. It appears only in files, and is replaced."""


def kubeadm_pod(folder):
    """Let kubeadm write etcd's certificates and static Pod into a folder."""
    version = {"apiVersion": "kubeadm.k8s.io/v1beta4"}
    node = {
        "kind": "InitConfiguration",
        "localAPIEndpoint": {"advertiseAddress": ADDRESS},
        "nodeRegistration": {"name": "cp1", "criSocket": f"unix://{folder}/none"},
    }
    cluster = {
        "kind": "ClusterConfiguration",
        "kubernetesVersion": "v1.34.0",
        "certificatesDir": str(folder / "pki"),
        "etcd": {"local": {"dataDir": str(folder / "data")}},
    }
    (folder / "config").write_text(yaml.safe_dump_all([version | node, version | cluster]))
    certificates = ("etcd-ca", "etcd-server", "etcd-peer", "apiserver-etcd-client")
    for phase in (*(["certs", name] for name in certificates), ["etcd", "local", "--dry-run"]):
        subprocess.run(
            ["kubeadm", "init", "phase", *phase, f"--config={folder}/config"],
            env=environment() | {"HOME": str(folder), "KUBEADM_INIT_DRYRUN_DIR": str(folder)},
            stdout=subprocess.DEVNULL,
            timeout=TIMEOUT_S,
            check=True,
        )
    return yaml.safe_load((folder / "etcd.yaml").read_text())


def test_kubeadms_command_line_starts_a_member_that_serves_the_apiserver(tmp_path):
    client, peer, metrics = free_ports(3)
    text = json.dumps(kubeadm_pod(tmp_path)["spec"]["containers"][0]).replace(ADDRESS, "127.0.0.1")
    for default, free in ((2379, client), (2380, peer), (2381, metrics)):
        text = text.replace(f"127.0.0.1:{default}", f"127.0.0.1 {free}")
    container = json.loads(text.replace("127.0.0.1 ", "127.0.0.1:"))

    def passes(probe):
        url = f"http://127.0.0.1:{metrics}{container[probe]['httpGet']['path']}"
        with suppress(OSError), OPENER.open(url, timeout=TIMEOUT_S) as response:
            return response.status == 200

    member = Process(OURS, tmp_path / "data", *container["command"][1:], ports=(client, peer))
    try:
        member.wait_until_ready()
        wait_until(lambda: all(map(passes, ("startupProbe", "livenessProbe", "readinessProbe"))))
        with apiserver(
            tmp_path / "plane",
            [f"https://127.0.0.1:{client}"],
            f"--etcd-cafile={tmp_path}/pki/etcd/ca.crt",
            f"--etcd-certfile={tmp_path}/pki/apiserver-etcd-client.crt",
            f"--etcd-keyfile={tmp_path}/pki/apiserver-etcd-client.key",
        ) as kubectl:
            kubectl("create", "configmap", "over-tls")
    finally:
        member.kill()
