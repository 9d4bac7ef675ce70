"""A kubeadm node in a folder: real files and programs, with a few lines in place of the kubelet."""

import re
import shlex
import subprocess
import sys
from contextlib import suppress

import yaml

from learnetcd.stepping.prompt.kubeadm import pki
from tests.support.openers import OPENER
from tests.support.processes import environment, free_ports
from tests.support.waiting import TIMEOUT_S, wait_until

ADDRESS = "10.0.0.10"
"""It appears only in files. Every program gets the loopback address instead."""
PODS = ("etcd", "kube-apiserver")
LOOPBACK_FLAGS = ("--bind-address=127.0.0.1", "--endpoint-reconciler-type=none")
NEWER_FLAGS = ("--feature-gates=", "--watch-progress-notify-interval=")
"""etcd 3.4 lacks these."""


class Node:
    """Paths in lines and manifests are the node's, and lead into `root`."""

    def __init__(self, root, validity="8760h"):
        """Let kubeadm write the certificates, which last that long, and the manifests."""
        self.root, self.running, self.starts = root, {}, 0
        self.ports = dict(zip(("2379", "2380", "2381", "6443"), free_ports(4), strict=True))
        self.manifests = root / "etc/kubernetes/manifests"
        for folder in (self.manifests, root / "root/.kube", root / "opt/backup", root / "var/lib"):
            folder.mkdir(parents=True)
        self._kubeadm("init phase certs all", certificateValidityPeriod=validity)
        self._write_admin_conf(certificateValidityPeriod=validity)
        self.run("cp /etc/kubernetes/admin.conf /root/.kube/config")
        for phase in ("etcd local", "control-plane all"):
            self._kubeadm(f"init phase {phase} --dry-run", certificatesDir=pki.PKI)

    def _kubeadm(self, words, **settings):
        version = {"apiVersion": "kubeadm.k8s.io/v1beta4"}
        node = {
            "kind": "InitConfiguration",
            "localAPIEndpoint": {"advertiseAddress": ADDRESS},
            "nodeRegistration": {"name": "cp1", "criSocket": f"unix://{self.root}/none"},
        }
        cluster = {
            "kind": "ClusterConfiguration",
            "kubernetesVersion": "v1.34.3",
            "certificatesDir": f"{self.root}{pki.PKI}",
            "encryptionAlgorithm": "ECDSA-P256",
            "apiServer": {"certSANs": ["127.0.0.1"]},
        }
        config = self.root / "kubeadm.yaml"
        config.write_text(yaml.safe_dump_all([version | node, version | cluster | settings]))
        result = self._execute(["kubeadm", *words.split(), f"--config={config}"])
        assert result.returncode == 0, result.stdout
        return result.stdout

    def _write_admin_conf(self, **settings):
        """kubeadm renews only the machine's own kubeconfig files, so this writes a new one."""
        self._kubeadm(f"init phase kubeconfig super-admin --kubeconfig-dir={self.root}", **settings)
        (self.root / "super-admin.conf").replace(self.root / "etc/kubernetes/admin.conf")

    def _execute(self, command):
        variables = {
            "HOME": str(self.root / "root"),
            "KUBEADM_INIT_DRYRUN_DIR": str(self.manifests),
        }
        variables["KUBECONFIG"] = str(self.root / "root/.kube/config")
        return subprocess.run(
            command,
            env=environment() | variables,
            cwd=self.root,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=TIMEOUT_S,
            check=False,
        )

    def _on_loopback(self, text):
        return re.sub(
            r"(?<=:)(2379|238[01])\b|(?<==)6443", lambda port: str(self.ports[port[0]]), text
        ).replace(ADDRESS, "127.0.0.1")

    def run(self, line):
        """Run a line of a repair, and return what it prints."""
        if line.startswith("sleep"):
            return ""
        if line.startswith("kubeadm certs renew"):
            return self._renew(line.split()[-1])
        if "--bump-revision" in line:  # etcd 3.4 has no such flag
            line = f"{sys.executable} -m learnetcd {line}"
        elif line.startswith("etcdutl") and self.is_etcd_3_4():
            line = line.replace("etcdutl", "etcdctl")
        server = f"--server=https://127.0.0.1:{self.ports['6443']}"
        line = line.replace("kubectl ", f"kubectl {server} ")
        path = r"(?<=[ =])(?=/(etc|var|opt|root)/)"
        parts = re.split("('.*?')", self._on_loopback(line))
        parts[::2] = (re.sub(path, shlex.quote(str(self.root)), part) for part in parts[::2])
        return self._execute(["sh", "-c", "".join(parts)]).stdout

    def _renew(self, name):
        if name == "all":
            self._write_admin_conf()
        names = [one for one in pki.LEAVES if name in ("all", one) and not one.endswith(".conf")]
        offline = f"--kubeconfig={self.root}/none"
        return "".join(self._kubeadm(f"certs renew {one} {offline}") for one in names)

    def is_etcd_3_4(self):
        return "Version: 3.4." in self._execute(["etcd", "--version"]).stdout

    def sync(self):
        """Stop and start programs as the kubelet would, and wait until etcd is up."""
        for name in PODS:
            path = self.manifests / f"{name}.yaml"
            text = path.read_text() if path.exists() else ""
            old_text, process = self.running.get(name, ("", None))
            if text != old_text or (process and process.poll() is not None):
                self.stop(name)
                if text:
                    self.running[name] = text, self._start(name, yaml.safe_load(text)["spec"])
            if name == "etcd" and text:
                wait_until(self._is_etcd_healthy, explain=lambda: self.log("etcd"))

    def _is_etcd_healthy(self):
        url = f"http://127.0.0.1:{self.ports['2381']}/health"
        with suppress(OSError), OPENER.open(url, timeout=TIMEOUT_S) as response:
            return response.status == 200

    def _start(self, name, spec):
        self.starts += 1
        container = spec["containers"][0]
        volumes = {volume["name"]: volume["hostPath"]["path"] for volume in spec["volumes"]}

        def outside(found):
            for mount in container["volumeMounts"]:
                if f"{found[0]}/".startswith(f"{mount['mountPath']}/"):
                    rest = found[0].removeprefix(mount["mountPath"])
                    return f"{self.root}{volumes[mount['name']]}{rest}"
            return f"{self.root}/container-{self.starts}{found[0]}"

        command = [
            self._on_loopback(
                re.sub(r"(?<==)/.*", outside, word.replace(f",https://{ADDRESS}:2379", ""))
            )
            for word in container["command"]
            if not (word.startswith(NEWER_FLAGS) and self.is_etcd_3_4())
        ]
        command += LOOPBACK_FLAGS if name == "kube-apiserver" else ()
        with (self.root / f"{name}.log").open("ab") as log:
            return subprocess.Popen(
                command, stdout=log, stderr=log, env=environment(), cwd=self.root
            )

    def log(self, name):
        return (self.root / f"{name}.log").read_text()

    def stop(self, *names):
        for name in names:
            if process := self.running.pop(name, ("", None))[1]:
                process.kill()
                process.wait()
