"""Record what `learnetcd tui --scenario kubectl-outage` replays. It takes about three minutes.

    python -m tests.real_kubernetes.record_outage [FILE]       default: the bundled recording

It needs `etcdctl` and `jq`. Each recording has other names and revisions, which chapter 20's
stored outputs have.
"""

import os
import re
import shutil
import signal
import subprocess
import sys
from contextlib import closing, contextmanager
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.etcd.server.local.tiny_kubernetes import find_leader
from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.recording import Command, Record
from learnetcd.tiny_stepper.frontends.kubectl.incidents import Stall
from learnetcd.tiny_stepper.frontends.kubectl.live.session import Session
from learnetcd.tiny_stepper.frontends.kubectl.recording import OUTAGE, write_recording
from learnetcd.tiny_stepper.frontends.kubectl.story import APISERVER
from learnetcd.util.edits import FOLDER
from tests.real_kubernetes.record_kubectl import Script
from tests.support.waiting import elapsed, wait_until
from tests.tiny_stepper.kubectl.test_outage import assert_is_whole_outage

FROM_CACHE = "kubectl get --raw '/api/v1/pods?resourceVersion=0'"
REPAIR = "--bump-revision 1000000000 --mark-compacted"
TOLD = (
    "/registry/pods/",
    "/registry/deployments/",
    "/registry/replicasets/",
    "/registry/configmaps/",
)


class OutageScript(Script):
    """Types shell commands, and keeps what they print."""

    def __init__(self, session):
        super().__init__(session)
        self.members = session.members
        self.endpoint = ""

    @property
    def items(self):
        return self.session.tape.recording.items

    def wait_for(self, is_wanted):
        """Wait for a new item. An outage is never quiet, because kube-apiserver keeps retrying."""
        start = len(self.items)
        wait_until(lambda: self.follow() or any(map(is_wanted, self.items[start:])))

    def pause(self, seconds):
        is_over = elapsed(seconds)
        wait_until(lambda: self.follow() or is_over())

    @contextmanager
    def typed(self, line, purpose=""):
        """Run a command while the block runs."""
        self.session.tape.add(Command(line, purpose))
        position = len(self.items) - 1
        path = f"{self.folder}:{os.environ['PATH']}"
        with subprocess.Popen(
            ["sh", "-c", line],
            cwd=self.folder,
            env=os.environ | {"PATH": path, "ETCDCTL_ENDPOINTS": self.endpoint},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        ) as process:
            yield
            wait_until(lambda: self.follow() or process.poll() is not None)
            output = re.sub(r'(?m)^\{"level":"info".*\n', "", process.stdout.read())
            self.items[position] = Command(line, purpose, output.rstrip())
        self.pause(1.5)

    def type(self, line, purpose=""):
        with self.typed(line, purpose):
            pass

    def note(self, purpose):
        self.session.tape.add(Command("", purpose))

    def leader(self):
        return wait_until(lambda: find_leader(self.members))

    def aim_at_leader(self):
        """kube-apiserver takes the members in turn. Send writes until the leader is next."""
        receivers = []
        reports = self.session.recorder.reports
        read = reports.read

        def spy(report):
            if "configmaps/kube-public/probe" in report.get("request", "") and not report["id"]:
                receivers.append(report["member"])
            return read(report)

        reports.read = spy
        while receivers[-3:-2] != [self.leader()] or len(set(receivers[-3:])) < len(NAMES):
            self.start("create configmap probe -n kube-public").communicate()
            self.pause(0.5)
        reports.read = read

    def kill_leader_during(self, line, key):
        """Kill it after a follower has stored a key, but before it has heard so.

        That moment lasts a millisecond. So the leader and its followers take turns to run.
        """
        leader = self.leader()
        followers = [name for name in NAMES if name != leader]
        wals = [self.folder / name / "tiny.wal" for name in followers]
        self.run_only([leader])
        with self.typed(line):
            self.wait_for(lambda item: isinstance(item, Stall) and item.actor == "kubectl")
            while not any(key in wal.read_text() for wal in wals):
                self.run_only([leader])
                self.run_only(followers)
            self.members.processes.kill(leader)
        self.leader()

    def run_only(self, names):
        running = self.members.processes.running
        for name in running.keys() - names:
            running[name].send_signal(signal.SIGSTOP)
        for name in names:
            running[name].send_signal(signal.SIGCONT)
        self.pause(0.05)

    def wait_for_reload(self):
        self.wait_for(lambda item: isinstance(item, Stall) and "/pods/" in item.request)

    def wait_for_watches(self):
        """Each resource has its own connection to etcd, and so its own time to come back."""
        start = len(self.items)

        def is_watched(prefix):
            requests = (item.message for item in self.items[start:] if isinstance(item, Record))
            return any(isinstance(one, api.Watch) and prefix in one.keys for one in requests)

        wait_until(lambda: self.follow() or all(map(is_watched, TOLD)), timeout_s=180)
        self.pause(3)

    def back_up(self):
        url = self.members.urls[self.leader()]
        command = "etcdctl", f"--endpoints={url}", "snapshot", "save", self.folder / "backup"
        subprocess.run(command, check=True, capture_output=True)

    def restore(self, *flags):
        self.members.processes.kill(*NAMES)
        for name in NAMES:
            shutil.rmtree(self.folder / name)
            command = *self.members._command(name), "--restore", self.folder / "backup", *flags
            subprocess.run(command, check=True, capture_output=True)
        self.members.start()
        self.wait_for_watches()

    def wait_for_pods(self, number):
        pods = api.Range(api.Keys("/registry/pods/default/", "/registry/pods/default0"))
        wait_until(lambda: self.follow() or self.session.tape.store.range(pods).count == number)
        self.wait_until_quiet()


def play(script):
    members = script.members
    script.aim_at_leader()
    script.type("kubectl create deployment web --image=nginx")
    script.wait_until_quiet()
    script.back_up()

    script.kill_leader_during("kubectl create configmap a", "/configmaps/default/a")
    script.wait_until_quiet()
    script.type("kubectl create configmap a", "the same again")
    script.type("kubectl scale deployment web --replicas=3")
    script.wait_until_quiet()

    script.note("a second member crashes")
    members.processes.kill(script.leader())
    script.pause(3)  # until the survivor has noticed
    (survivor,) = members.processes.running
    script.endpoint = members.urls[survivor]
    script.type("etcdctl get /registry/deployments/ --prefix --keys-only --consistency=s")
    script.type("etcdctl snapshot save survivor.db")
    script.type("kubectl create configmap b")
    script.type("kubectl get pods --request-timeout=3s")
    script.type(f"{FROM_CACHE} | jq '.items | length'")
    script.note("the outage goes on")
    script.wait_for_reload()
    script.type(f"{FROM_CACHE} --request-timeout=15s")

    script.note("both members are restarted")
    members.start(next(name for name in NAMES if name != survivor))
    script.leader()
    members.start()
    script.wait_for_watches()
    script.type("kubectl get configmaps")

    script.note("etcd is restored from a backup, made after the first command")
    script.restore()
    script.type("kubectl get configmaps")
    script.type("kubectl get configmap a")
    script.type("kubectl scale deployment web --replicas=2")
    script.pause(3)
    script.type("kubectl get pods")

    script.back_up()
    script.note(f"a new snapshot is restored, with {REPAIR}")
    script.restore(*REPAIR.split())
    script.wait_for_pods(2)
    script.type("kubectl get pods")


def is_worth_keeping(item):
    """kube-apiserver caches fifty resources, and tries to reload each again and again."""
    if isinstance(item, Stall) and item.actor == APISERVER:
        return any(prefix in item.request for prefix in TOLD)
    return True


def record():
    with TemporaryDirectory() as folder, closing(Session(Path(folder), FOLDER)) as session:
        session.start()
        play(OutageScript(session))
        recording = session.tape.recording
        return replace(recording, items=list(filter(is_worth_keeping, recording.items)))


if __name__ == "__main__":
    path = Path(sys.argv[1]) if sys.argv[1:] else OUTAGE
    recording = record()
    assert_is_whole_outage(recording)
    write_recording(recording, path)
    path.chmod(0o644)
