"""The prompt, Python and the TUI, as `table.play` operates them.

Each starts as a reader starts it, and runs `etcdctl` for the requests that it has no word for.
"""

import re
from contextlib import contextmanager, suppress

from learnetcd import Cluster, RequestError
from learnetcd.stepping.cluster.request import Request
from learnetcd.stepping.prompt.cluster.endpoints import client_url, peer_url
from learnetcd.stepping.prompt.prompt import Prompt
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.views.controller.controller import Controller
from tests.truth.table import FOUNDERS, FailedError, result_in


def number(member):
    return int(member[1:])


@contextmanager
def reporting_failure():
    try:
        yield
    except RequestError as error:
        raise FailedError(str(error)) from None


def result_of(sent, cluster):
    """Wait for a request's result, or for a watch's first value."""
    cluster.run_until(lambda: sent.done or sent.changes)
    if sent.changes:
        sent.cancel()
        return sent.changes[0].value
    return sent.result()


def send_from_python(cluster, member, request):
    with reporting_failure():
        result = request.python(cluster[member])
        if isinstance(result, Request):
            result = result_of(result, cluster)
    return result if request.result else None


class AtPrompt:
    """Types every request. The faults and the waiting go through a `Cluster` on the same run."""

    faulty = ""
    """The member for which etcdctl does not wait long."""

    def __init__(self, profile, quota_bytes, seed=1):
        self.open(Session(new_cluster(default_setup(seed=seed, profile=profile))))
        if quota_bytes:
            self.type(f"restart S1 S2 S3 --quota-backend-bytes={quota_bytes}")
            self.let_connections_age()

    def open(self, session):
        self.cluster = Cluster._of(session)
        self.prompt = Prompt(session)

    def type(self, line):
        lines = self.prompt.run(line)
        if " watch " in line:
            lines += self.prompt.run("^C")
        output = "\n".join(line.text for line in lines if line.kind in ("output", "error"))
        if re.search("Error|Failed|canceled|has exited", output):
            raise FailedError(output)
        return output

    # -- requests ---------------------------------------------------------------------------------

    def send(self, member, request):
        return result_in(self.etcdctl(member, request.etcdctl, request.stdin), request)

    def etcdctl(self, member, line, stdin=""):
        command = f"etcdctl --endpoints={client_url(number(member))} {line}"
        if member == self.faulty:
            command += " --command-timeout=1s"
        return self.type(f"printf {stdin!r} | {command}" if stdin else command)

    def add(self, member, *, learner, start=True):
        name = f"S{len(self.cluster) + 1}"
        url = peer_url(number(name))
        self.etcdctl(member, f"member add {name} --peer-urls={url} --learner={learner}")
        if start and self.cluster[name].crashed:
            peers = ",".join(f"{peer}={peer_url(number(peer))}" for peer in self._listed(member))
            self.type(f"start {name} --initial-cluster={peers} --initial-cluster-state=existing")
        return name

    def _listed(self, member):
        lines = self.etcdctl(member, "member list --consistency=s").splitlines()
        return [f"S{line.partition(',')[0]}" for line in lines]

    def promote(self, member, learner):
        self.etcdctl(member, f"member promote {number(learner)}")

    def remove(self, member, removed):
        self.etcdctl(member, f"member remove {number(removed)}")

    def make_leader(self, member):
        self.etcdctl(self.wait_for_leader(), f"move-leader {number(member)}")

    # -- faults and repairs -----------------------------------------------------------------------

    def crash(self, member):
        self.cluster[member].crash()

    def restart(self, member):
        with suppress(FailedError):  # a removed member exits
            self.type(f"restart {member}")

    def pause(self, member):
        self.cluster[member].pause()
        self.faulty = member

    def isolate(self, member):
        self.cluster.isolate(member)

    def end_faults(self):
        self.faulty = ""
        self.cluster.heal()
        for name in FOUNDERS:
            if self.cluster[name].paused:
                self.cluster[name].resume()
            elif self.cluster[name].crashed:
                self.restart(name)
        self.cluster.run(seconds=1)

    def force_new_cluster(self, member):
        for running in self.cluster:
            if running.running:
                running.crash()
        self.type(f"start {member} --force-new-cluster")

    def restore(self, member, backup):
        self.crash(member)
        url = peer_url(number(member))
        self.type(
            f"etcdutl snapshot restore {backup} --data-dir=restored --name={member} "
            f"--initial-cluster={member}={url} --initial-advertise-peer-urls={url}"
        )
        self.type(f"start {member} --data-dir=restored")

    # -- waiting ----------------------------------------------------------------------------------

    def wait_for_leader(self):
        return self.cluster.wait_for_leader().name

    def wait_for_leader_loss(self, member):
        self.cluster.run(seconds=3)
        self.faulty = member

    def expect_silence(self, member):
        self.faulty = member

    def wait_for_exit(self, member):
        self.cluster.run_until(lambda: self.cluster[member].crashed, limit_ms=2000)

    def let_connections_age(self):
        if len(self.cluster.wait_for_leader().voters) <= 3:
            self.cluster.run(seconds=5.5)

    def settle(self):
        self.cluster.run(ms=200)

    def leads(self, member):
        """Python and the TUI send membership changes only to the leader."""
        return self.cluster.leader == member


class InPython(AtPrompt):
    def __init__(self, profile, quota_bytes, seed=1):
        settings = {"quota_bytes": quota_bytes} if quota_bytes else {}
        self.cluster = Cluster(3, seed=seed, profile=profile, **settings)

    def type(self, line):
        with reporting_failure():
            return self.cluster.etcdctl(line)

    def send(self, member, request):
        if request.python is None:
            return super().send(member, request)
        return send_from_python(self.cluster, member, request)

    def add(self, member, *, learner, start=True):
        if not self.leads(member):
            return super().add(member, learner=learner, start=start)
        with reporting_failure():
            return self.cluster.add_member(learner=learner, start=start).name

    def promote(self, member, learner):
        if not self.leads(member):
            return super().promote(member, learner)
        with reporting_failure():
            return self.cluster.promote(learner)

    def remove(self, member, removed):
        if not self.leads(member):
            return super().remove(member, removed)
        with reporting_failure():
            return self.cluster.remove_member(removed)

    def restart(self, member):
        self.cluster[member].restart()


class InTui(AtPrompt):
    def open(self, session):
        self.cluster = Cluster._of(session)
        self.controller = Controller(session)
        self.prompt = self.controller.prompt

    def do(self, member, action, text=""):
        self.controller.do("choose_member", member)
        self.controller.do(action, text)
        if self.controller.was_rejected:
            raise FailedError(self.controller.notice)

    def request(self, member, action, text):
        self.do(member, action, text)
        with reporting_failure():
            return result_of(self.cluster.requests[-1], self.cluster)

    def send(self, member, request):
        if request.action is None:
            return super().send(member, request)
        result = self.request(member, *request.action)
        return result if request.result else None

    def add(self, member, *, learner, start=True):
        if not self.leads(member) or not start:
            return super().add(member, learner=learner, start=start)
        new = len(self.cluster) + 1
        self.request(member, "more", f"learner {new}" if learner else f"add {new}")
        self.settle()
        return f"S{new}"

    def promote(self, member, learner):
        if not self.leads(member):
            return super().promote(member, learner)
        return self.request(member, "more", f"add {number(learner)}")

    def remove(self, member, removed):
        if not self.leads(member):
            return super().remove(member, removed)
        return self.request(member, "more", f"remove {number(removed)}")

    def restart(self, member):
        self.do(member, "restart")


FRONT_ENDS = {"prompt": AtPrompt, "Python": InPython, "TUI": InTui}
