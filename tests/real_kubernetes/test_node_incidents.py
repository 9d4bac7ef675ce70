"""The repairs and traps of the kubeadm incidents, at the prompt and on the real programs.

tests/stepping/prompt/kubeadm/test_incidents.py cites the kubelet's source for the traps that are
its own.
"""

import json
import re

import pytest
import yaml

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.prompt.kubeadm import manifest, pki
from learnetcd.stepping.simulator.language.library import load_scene
from tests.real_kubernetes.node import PODS, Node
from tests.stepping.prompt.kubeadm import repairs
from tests.stepping.prompt.kubeadm.repairs import BACKUP, ETCD, NEW, SET_FLAG, SET_VOLUME, UNPACK
from tests.support.waiting import wait_until

ETCDCTL = f"etcdctl --endpoints=https://127.0.0.1:2379 {repairs.TLS}"
STORED = f"{ETCDCTL} get /registry/deployments/default/ --prefix --keys-only"
LISTED = "kubectl get deployments -o name"
CACHED = "kubectl get --raw '/apis/apps/v1/deployments?resourceVersion=0'"
"""An apiserver serves a plain list from its cache only if etcd is 3.4.31 or later."""
BOTH = {"orders", "shop"}


class Pair:
    """An incident, and a real node on which each line also runs."""

    def __init__(self, name, node):
        self.prompt, self.node = Prompt(repairs.play(name, ["true"])[0]), node

    def simulated(self, line):
        return "\n".join(one.text for one in self.prompt.run(line)[1:])

    def run(self, *lines):
        for line in lines:
            printed = self.simulated(line), self.node.run(line)
            self.node.sync()
        self.simulated("sleep 12")
        return printed

    def expect(self, stored, listed):
        """Check the Deployments that etcd has and that the apiserver lists, on both sides."""
        assert names(self.simulated(STORED)) == stored
        assert names(self.simulated(LISTED)) == listed
        assert names(self.node.run(STORED)) == stored
        self.wait_for("kubectl get deploy shop -o name", "apps/shop" if stored else "NotFound")
        wait_until(
            lambda: "DeploymentList" in (text := self.node.run(CACHED)) and names(text) == listed
        )
        if not self.node.is_etcd_3_4():
            assert names(self.node.run(LISTED)) == listed

    def wait_for(self, line, text):
        def has_text():
            self.node.sync()
            return text in self.node.run(line)

        wait_until(has_text, explain=self.log)

    def log(self):
        return self.node.log("kube-apiserver")[-3000:]


def names(text):
    return {name for name in BOTH if name in text}


@pytest.fixture
def open_pair(tmp_path):
    nodes = []

    def open_(name, validity):
        nodes.append(Node(tmp_path, validity))
        nodes[-1].sync()
        return Pair(name, nodes[-1])

    yield open_
    for node in nodes:
        node.stop(*PODS)


def test_the_node_has_the_files_that_kubeadm_writes(tmp_path):
    node = Node(tmp_path)
    real = {
        name: yaml.safe_load((node.manifests / f"{name}.yaml").read_text())
        for name in manifest.COMPONENTS
    }
    for name, pod in real.items():
        own = yaml.safe_load(manifest.original(name))
        assert pod["spec"]["containers"][0]["command"] == own["spec"]["containers"][0]["command"]
        assert all(volume in pod["spec"]["volumes"] for volume in own["spec"]["volumes"])
    own, theirs = (
        re.sub("image: .*", "", text)
        for text in (manifest.original("etcd"), (node.manifests / "etcd.yaml").read_text())
    )
    assert own == theirs
    files = (path for path in (tmp_path / "etc/kubernetes/pki").rglob("*") if path.is_file())
    assert {f"/{path.relative_to(tmp_path)}" for path in files} == {
        path for path in pki.create(10**12) if path.startswith(pki.PKI)
    }


def test_the_restore_and_its_traps(open_pair):
    pair = open_pair(repairs.RESTORE, "8760h")
    real = pair.node.run
    pair.wait_for("kubectl get namespace default", "Active")
    for name in sorted(BOTH):
        assert "created" in real(f"kubectl create deployment {name} --image=none")
    assert "saved" in real(f"{ETCDCTL} snapshot save {BACKUP}")
    real("kubectl delete deployments --all")
    pair.expect(stored=set(), listed=set())

    for printed in pair.run(f"etcdutl snapshot restore {BACKUP} --data-dir /var/lib/etcd"):
        assert re.search("data-dir .* (exists|not empty)", printed)

    pair.run(f"cp {ETCD} /root/", UNPACK, SET_VOLUME)
    pair.expect(stored=BOTH, listed=set())

    pair.run(
        "mv /etc/kubernetes/manifests/kube-apiserver.yaml /root/", f"cp /root/etcd.yaml {ETCD}"
    )
    pair.run(SET_FLAG)
    status = pair.run(f"{ETCDCTL} endpoint status -w json")
    assert [json.loads(text)[0]["Status"]["header"]["revision"] for text in status] == [1, 1]

    pair.run(f"cp /root/etcd.yaml {ETCD}", f"rm -r {NEW}")
    pair.run(*load_scene(repairs.RESTORE).incident.repair[1:])
    pair.expect(stored=BOTH, listed=BOTH)


def test_the_certificates_and_their_traps(open_pair):
    pair = open_pair(repairs.CERTIFICATES, "1s")
    node, logs = pair.node, "crictl logs $(crictl ps -aq --name {})"

    def both_log(name, text):
        pair.wait_for(f"cat {name}.log", text)
        assert text in pair.simulated(logs.format(name))

    both_log("kube-apiserver", "tls: failed to verify certificate: x509: certificate has expired")

    simulated, real = pair.run("kubeadm certs renew etcd-server")
    assert simulated in real
    both_log("etcd", "x509: certificate has expired")

    assert "saved" in node.run(f"{ETCDCTL} snapshot save {BACKUP}")
    node.run("rm etcd.log")
    pair.run(UNPACK, SET_VOLUME)
    both_log("etcd", "x509: certificate has expired")

    *renewal, copy, _ = load_scene(repairs.CERTIFICATES).incident.repair
    pair.run(*renewal)
    rejected = "You must be logged in to the server"
    pair.wait_for("kubectl get --raw /api", rejected)
    assert rejected in pair.simulated(LISTED)
    pair.run(copy)
    pair.wait_for("kubectl get --raw /readyz", "ok")
    assert pair.simulated("kubectl get --raw /readyz") == "ok"
