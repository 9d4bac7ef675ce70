"""`learnetcd kubernetes --tiny`: follow its suggestions, and restart members from their disks."""

import os
import re
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

from learnetcd.tiny_stepper.frontends.kubectl.recording import read_recording
from learnetcd.tiny_stepper.frontends.kubectl.story import tell
from learnetcd.util.edits import write_released
from tests.etcd.etcdctl.running import run_program
from tests.real_kubernetes.programs import Kubectl
from tests.support.waiting import TIMEOUT_S, wait_until

NAMES = ("m1", "m2", "m3")
SECRET = "hunter2"
SNAPSHOT_COUNT = 50


class Command:
    """The running command, and what it has printed."""

    def __init__(self, process, log):
        self.process, self.log = process, log
        self.kubectl = Kubectl(Path(self.wait_for(r"alias kubectl=(\S+)")[1]))

    def wait_for(self, pattern):
        def find():
            assert self.process.poll() is None, self.log.read_text()
            return re.search(pattern, self.log.read_text())

        return wait_until(find, self.log.read_text)

    def starts(self):
        return re.findall(r"(m\d) serves clients at (\S+) \(process (\d+)\)", self.log.read_text())

    def etcdctl(self, name, *args):
        url = next(url for each, url, _ in self.starts() if each == name)
        return run_program("etcdctl", f"--endpoints={url}", *args).out

    def leader(self):
        return re.findall(r"(m\d) is (?:elected|the) leader", self.log.read_text())[-1]

    def kill(self, *names):
        pids = {name: int(pid) for name, _, pid in self.starts()}
        expected = self.log.read_text().count("has exited") + len(names)
        for name in names:
            os.kill(pids[name], signal.SIGKILL)
        wait_until(lambda: self.log.read_text().count("has exited") == expected)

    def restart(self, count):
        expected = len(self.starts()) + count
        self.process.stdin.write(b"\n")
        wait_until(lambda: len(self.starts()) == expected, self.log.read_text)

    def scale(self, replicas):
        """Retry, because a request may be lost with a leader."""
        command = "scale", "deployment", "web", f"--replicas={replicas}"
        wait_until(lambda: self.kubectl.attempt(*command).returncode == 0)
        wait_until(lambda: len(self.pods()) == replicas)

    def pods(self):
        """A deletion that times out leaves its Pod Terminating, since no kubelet finishes it."""
        return {row.split()[0] for row in self.rows() if "Terminating" not in row}

    def rows(self):
        return self.kubectl.attempt("get", "pods", "--no-headers").stdout.splitlines()

    def has_local_pods(self, name, count):
        keys = "get", "/registry/pods/", "--prefix", "--keys-only", "--consistency=s"
        return len(self.etcdctl(name, *keys).split()) == count

    def snapshot_index(self, name):
        first = (self.kubectl.script.parent / name / "tiny.wal").read_text().partition("\n")[0]
        found = re.search(r'"type": "Snapshot", "index": (\d+)', first)
        return int(found[1]) if found else 0


def set_snapshot_count(folder, count):
    """Edit the copy. A member loads the edit when it restarts."""
    file = folder / "member.py"
    text = re.sub(r"SNAPSHOT_COUNT = \d+", f"SNAPSHOT_COUNT = {count}", file.read_text())
    file.write_text(re.sub(r"CATCH_UP_ENTRIES = \d+", f"CATCH_UP_ENTRIES = {count // 2}", text))


def use(command, folder):
    kubectl = command.kubectl
    wait_until(lambda: "exists" in kubectl.attempt("create", "configmap", "once").stderr)
    create = "create", "deployment", "web", "--image=nginx", "--replicas=2"
    wait_until(lambda: "exists" in kubectl.attempt(*create).stderr)
    wait_until(lambda: len(command.pods()) == 2)

    command.wait_for("replicaset-controller creates Pod web-")
    kubectl("create", "secret", "generic", "db", f"--from-literal=password={SECRET}")
    command.wait_for("kubectl creates Secret db")
    kubectl("create", "configmap", "db", f"--from-literal=url=postgres://app:{SECRET}@db/shop")

    # The members recover from their WALs alone.
    pods = wait_until(command.pods)
    command.kill(*NAMES)
    assert not any(map(command.snapshot_index, NAMES))
    set_snapshot_count(folder, SNAPSHOT_COUNT)
    command.restart(3)
    assert wait_until(command.pods) == pods

    victim = command.leader()
    command.kill(victim)
    command.scale(5)

    # The others discard the entries that the victim lacks, so it needs the leader's snapshot.
    survivors = [name for name in NAMES if name != victim]
    beyond = max(map(command.snapshot_index, NAMES)) + 2 * SNAPSHOT_COUNT
    wait_until(
        lambda: (
            command.etcdctl(survivors[0], "put", "filler", "1")
            and min(map(command.snapshot_index, survivors)) > beyond
        )
    )
    command.restart(1)
    wait_until(lambda: command.has_local_pods(victim, 5))
    assert command.snapshot_index(victim) > beyond

    # Each member recovers from its own snapshot, and from the entries that follow it in its WAL.
    command.scale(7)
    pods = wait_until(command.pods)
    command.kill(*NAMES)
    command.restart(3)
    assert wait_until(command.pods) == pods
    command.scale(3)
    wait_until(lambda: all(command.has_local_pods(name, len(command.rows())) for name in NAMES))


def test_a_deployment_is_scaled_through_failovers_and_restarts(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    folder = tmp_path / "mine"
    write_released(folder)
    set_snapshot_count(folder, 10**6)
    log = tmp_path / "log"
    arguments = [sys.executable, "-m", "learnetcd", "kubernetes", "--tiny", folder]
    with (
        log.open("wb") as file,
        subprocess.Popen(arguments, 0, stdin=subprocess.PIPE, stdout=file, stderr=file) as process,
    ):
        try:
            command = Command(process, log)
            use(command, folder)
        finally:
            process.terminate()
            with suppress(subprocess.TimeoutExpired):
                process.wait(TIMEOUT_S)
            process.kill()
    assert "has failed" not in log.read_text()
    assert log.read_text().count("The quorum is lost") == 2
    assert "becomes candidate" not in log.read_text()
    assert "Kubernetes has run on mine." in log.read_text()
    assert not command.kubectl.script.exists()
    (path,) = (tmp_path / "learnetcd").glob("kubectl-*.jsonl.gz")
    recording = read_recording(path)
    assert SECRET not in repr([recording.snapshot, recording.items])
    story = list(tell(recording))
    assert "kubectl creates Secret db" in story
    assert "kubectl updates Deployment web: spec.replicas 7 → 3" in story
