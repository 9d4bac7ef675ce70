"""An incident on real etcd processes, and a shell in which the prompt's `start` and `stop` work.

The members get the writes, the backup and the losses of the simulated incident. Slow disks and
links are left out, because `tests.oracle.timing` compares their effects.
"""

import json
import re
import shlex
import subprocess
import sys
import time
from base64 import b64decode, b64encode
from contextlib import suppress
from functools import cache
from http.client import HTTPException
from itertools import takewhile
from pathlib import Path
from typing import NamedTuple

from learnetcd.stepping.prompt.cluster.endpoints import client_url
from learnetcd.stepping.simulator.decisions import LoseData, SaveBackup
from learnetcd.stepping.simulator.world import World
from tests.stepping.prompt.cluster import outcomes
from tests.support.openers import OPENER
from tests.support.processes import REAL, Process, environment, url_of
from tests.support.waiting import TIMEOUT_S, wait_until

PORTS = range(2379, 2389)
ASSIGNMENT = re.compile(r"(?:export )?(\w+)=.*")
HEALTH_INTERVAL_S = 5.3
"""etcd counts a peer as running only after five seconds of connection."""
REMOVAL_S = 1.3
"""A member exits one second after it has applied its own removal."""
HEARTBEAT_MS = 150
"""Each member gets this interval, which keeps it cheap, and five of them at most as its timeout."""
NO_RESPONSE = (OSError, HTTPException)
START_LINES = (
    r"(?:starting|forcing restart of) member (?P<id>\w+) in cluster (?P<cluster>\w+)",
    r'starting local member","local-member-id":"(?P<id>\w+)","cluster-id":"(?P<cluster>\w+)',
    r'start(?:ing local)? member","cluster-id":"(?P<cluster>\w+)","local-member-id":"(?P<id>\w+)',
)
"""How a member logs its IDs: etcd 3.4 always, and 3.5 at its first start and at a later one."""


class View(NamedTuple):
    """What a process says about itself. It has no status until it serves clients."""

    id: int
    cluster: str
    members: list
    status: dict | None


@cache
def opening(incident, seed):
    """The simulated incident's first leader, its world, and what has happened in it."""
    simulation = outcomes.Simulation(incident, seed)
    timeline = simulation.session.history.timeline
    world, events, revision = World(timeline.setup), [], 1
    for decision in timeline.decisions_between(0, timeline.step):
        world.decide(decision)
        events += [decision] * isinstance(decision, SaveBackup | LoseData)
        for keys in (world.member(member).v3.store.keys for member in world.alive_ids):
            while revision < keys.revision:
                revision += 1
                events.append([record.kv for record in keys.changes(revision, revision)])
    return simulation.first_leader, world, events


class Operator:
    """`patience` multiplies each wait whose end is itself an outcome, such as a timeout."""

    def __init__(self, sequence, folder, ports, patience=1):
        self.folder, self.members, self.variables = folder, {}, {}
        self._first_leader, self._world, self._events = opening(sequence.incident, sequence.seed)
        self._ports, self._patience = dict(zip(PORTS, ports, strict=True)), patience
        self._lost, self._ids, self._views, self._connected_at = set(), {}, {}, 0
        config = self._world.config(1)
        self._flags = {
            member: {
                "data-dir": f"S{member}.etcd",
                "initial-cluster": self._with_real_ports(
                    ",".join(
                        f"S{n}=http://127.0.0.1:{2378 + 2 * n}"
                        for n in ((1, 2, 3) if member < 4 else (member,))
                    )
                ),
                "initial-cluster-token": "learnetcd",
                "heartbeat-interval": str(config.tick_ms),
                "election-timeout": str(config.tick_ms * config.election_ticks),
                "pre-vote": str(config.pre_vote),
                "quota-backend-bytes": str(config.quota_bytes),
            }
            for member in outcomes.MACHINES
        }

    def close(self):
        for process in self.members.values():
            process.kill()

    def run(self, lines):
        """Cause the incident, and yield the outcome of each line."""
        self._cause()
        yield outcomes.Step("", "", self._states())
        for line in lines:
            result = self.type(line)
            yield outcomes.Step(line, result, self._states())

    def _cause(self):
        store = self._world.member(self._world.alive_ids[0]).v3.store
        quota = self._flags[1]["quota-backend-bytes"]
        for member in (1, 2, 3):  # a real file has more overhead, so it would be full earlier
            self._start(member, ["--quota-backend-bytes=0"] if store.alarms else [])
        self._settle(limit_s=TIMEOUT_S)
        for event in self._events:
            if isinstance(event, SaveBackup):
                self._settle(limit_s=TIMEOUT_S)
                save = f"etcdctl --endpoints={client_url(event.member)} snapshot save {event.path}"
                assert self.shell(save) == "ok"
            elif isinstance(event, LoseData):
                self._settle(limit_s=TIMEOUT_S)
                self._lost.add(event.member)
                self.members.pop(event.member).kill()
            else:
                changes = [_as_request(kv) for kv in event]
                self._call(min(self.members), "kv/txn", success=changes)
        if store.keys.compact_revision > 0:
            self._call(min(self.members), "kv/compaction", revision=store.keys.compact_revision)
        if store.alarms:
            for member in (1, 2, 3):
                self.type(f"restart S{member} --quota-backend-bytes={quota}")
            self.type("etcdctl put full 1")
        self._settle()

    # -- lines ----------------------------------------------------------------------------------

    def type(self, line):
        """Run a line, wait for its effects, and return the kind of its error."""
        verb, *words = shlex.split(self._with_real_ports(line))
        if verb in ("stop", "start", "restart"):
            return self._control(verb, words)
        if re.search("member (add|remove)", line):
            wait_until(lambda: time.time() > self._connected_at + HEALTH_INTERVAL_S)
        result = self.shell(line)
        for member, process in self.members.items():
            if not (self.folder / self._flags[member]["data-dir"] / "member/wal").exists():
                process.exit_code()  # it notices at its next purge, within 30 seconds
        is_removal = "member remove" in line and result == "ok"
        self._settle(REMOVAL_S if is_removal else 0)
        return result

    def _control(self, verb, words):
        members = [int(word[1]) for word in takewhile(re.compile(r"S\d").fullmatch, words)]
        started = []
        for member in members:
            if verb != "stop" and member in self._lost:
                return outcomes.result_of(True, "machine is gone")
            if verb == "start" and member in self.members:
                return outcomes.result_of(True, "already running")
            if member in self.members:
                self.members.pop(member).stop()
            if verb != "stop":
                started.append(self._start(member, words[len(members) :]))
        self._settle(0.5 if started else 0)
        ended = [one.server_log() for one in started if one.process.poll() is not None]
        last_words = re.findall(r"(?m)^(?!.* [IWN] \| ).*|.*permanently removed.*", "".join(ended))
        return outcomes.result_of(bool(ended), "\n".join(last_words))

    def _start(self, member, words):
        """Start a member with the flags of its last start, unless etcd rejects their values."""
        flags = dict(self._flags[member])
        for flag in " ".join(["", *words]).split(" --")[1:]:
            name, value = (*re.split("[= ]", flag, maxsplit=1), "true")[:2]
            flags[name] = value
        arguments = {
            **flags,
            "unsafe-no-fsync": "true",
            "data-dir": self.folder / flags["data-dir"],
        }
        # Timeouts are scaled down, unless they are no numbers or beyond etcd's absolute limits.
        election, heartbeat = (
            int(value) if str(value).isdecimal() else 0
            for value in (flags["election-timeout"], flags["heartbeat-interval"])
        )
        if heartbeat and 0 < election <= 50_000:
            ratio = min(5, election / heartbeat)
            arguments["heartbeat-interval"] = HEARTBEAT_MS * self._patience
            arguments["election-timeout"] = int(HEARTBEAT_MS * self._patience * ratio)
        self.members[member] = process = Process(
            REAL,
            self.folder / f"S{member}",
            *(f"--{name}={value}" for name, value in arguments.items()),
            name=f"S{member}",
            ports=(self._ports[2377 + 2 * member], self._ports[2378 + 2 * member]),
        )
        wait_until(lambda: process.process.poll() is not None or self._view(member))
        if not re.search("error verifying flags|but not defined", process.server_log()):
            flags.pop("force-new-cluster", None)
            self._flags[member] = flags
        self._connected_at = time.time() + 0.5
        return process

    def shell(self, line):
        """Run a line in bash, and return the kind of its error."""
        line = re.sub(r"(member \w+|move-leader) (\d)\b", lambda n: self._with_id(line, n), line)
        command = self._with_real_ports(_for_etcd_3_4(line))
        if assigned := ASSIGNMENT.fullmatch(line):
            command += f'; code=$?; printf %s "${assigned[1]}"; exit $code'
        variables = environment() | {"ETCDCTL_ENDPOINTS": url_of(self._ports[2379])}
        variables["PATH"] = f"{Path(sys.executable).parent}:{variables['PATH']}"
        timeout_s = self._timeout_s(line) * self._patience
        variables["ETCDCTL_COMMAND_TIMEOUT"] = variables["ETCDCTL_DIAL_TIMEOUT"] = f"{timeout_s}s"
        limit_s = 3 * timeout_s + 5  # `lease keep-alive` has no timeout
        etcdctl = f"""etcdctl() (
            case "$*" in *--endpoints*) unset ETCDCTL_ENDPOINTS ;; esac
            case "$*" in *--command-timeout*) unset ETCDCTL_COMMAND_TIMEOUT ;; esac
            timeout {limit_s} etcdctl "$@"; code=$?
            [ $code != 124 ] || echo "Error: timed out" >&2; exit $code
        )"""
        result = subprocess.run(
            ["bash", "-c", f"{etcdctl}\n{command}"],
            cwd=self.folder,
            env=variables | self.variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
            timeout=TIMEOUT_S,
        )
        if assigned:
            self.variables[assigned[1]] = result.stdout
        # etcdctl 3.4 retries at a learner until its deadline, and only its log has the reason.
        errors = re.sub(r'(?m)^\{"level"(?!.*for learner).*\n', "", result.stderr)
        return outcomes.result_of(result.returncode != 0, errors)

    def _timeout_s(self, line):
        """A short wait is enough where no response can come."""
        member = outcomes.endpoint_of(line)
        if not (member in self._views and self._views[member].status) and ",http" not in line:
            return 0.2
        return 4 if member not in self._views or self._leader(member) else 2

    def _with_real_ports(self, text):
        return re.sub(r"(?<=:)23[78]\d\b", lambda port: str(self._ports[int(port[0])]), text)

    def _with_id(self, line, found):
        """Replace a member's number with its ID, as the line's endpoint knows it."""
        view = self._views.get(outcomes.endpoint_of(line))
        ids = [one["id"] for one in view.members] if view else []
        number = int(found[2])
        own = [one.id for n, one in self._views.items() if n == number and one.id in ids]
        known = own or [
            one for one in ids if self._ids[one] == url_of(self._ports[2378 + 2 * number])
        ]
        return f"{found[1]} {known[0]:x}" if known else f"{found[1]} 77"

    # -- states ---------------------------------------------------------------------------------

    def _call(self, member, path, timeout_s=TIMEOUT_S, **request):
        url, body = f"{self.members[member].url}/v3/{path}", json.dumps(request).encode()
        with OPENER.open(url, body, timeout=timeout_s) as response:
            return json.load(response)

    def _view(self, member):
        process = self.members[member]
        log = process.server_log()
        started = next(filter(None, (re.search(line, log) for line in START_LINES)), None)
        with suppress(*NO_RESPONSE):
            if started:
                with OPENER.open(f"{process.peer_url}/members", timeout=TIMEOUT_S) as response:
                    members = json.load(response) or []
                is_ready = "ready to serve client requests" in log
                status = self._call(member, "maintenance/status") if is_ready else None
                return View(int(started["id"], 16), started["cluster"], members, status)
        return None

    def _voters(self, member):
        """The running voters of a member's cluster, if they are a quorum."""
        view = self._views[member]
        voters = [one["id"] for one in view.members if not one.get("isLearner")]
        running = [
            other
            for other, its in self._views.items()
            if its.cluster == view.cluster and its.id in voters
            if its.id != view.id or other == member
        ]
        return running if 2 * len(running) > len(voters) else []

    def _leader(self, member):
        view = self._views[member]
        leader = int((view.status or {}).get("leader", 0)), view.cluster
        members = (member, *self._views)
        return next((n for n in members if self._views[n][:2] == leader), 0)

    def _is_settled(self):
        self.members = {n: one for n, one in self.members.items() if one.process.poll() is None}
        views = {member: self._view(member) for member in self.members}
        if None in views.values():
            return False
        self._views = views
        for member, view in views.items():
            for listed in view.members:
                self._ids.setdefault(listed["id"], listed["peerURLs"][0])
            voters, leader = self._voters(member), self._leader(member)
            if not voters:
                leaders = (one for one in views.values() if "leader" in (one.status or {}))
                if any(  # it still has a leader, or is catching up with one
                    one.cluster == view.cluster and view.id in (m["id"] for m in one.members)
                    for one in leaders
                ):
                    return False
                continue
            if not (leader and views[leader].status and self._leader(leader) == leader):
                return False
            if view.status["raftAppliedIndex"] != views[leader].status["raftIndex"]:
                return False
            heartbeats = {n: int(self._flags[n]["heartbeat-interval"]) for n in voters}
            if (wanted := outcomes.preferred_leader(heartbeats, self._first_leader)) != leader:
                with suppress(*NO_RESPONSE):
                    self._call(
                        leader, "maintenance/transfer-leadership", 2, targetID=views[wanted].id
                    )
                return False
        return True

    def _settle(self, at_least_s=0, limit_s=8):
        """Wait until each quorum has a leader that its members have caught up with.

        Members can look like a quorum and still not form one, so the limit is an outcome too.
        """
        start, looked_at = time.time() + at_least_s * self._patience, 0

        def is_over():
            nonlocal looked_at
            if time.time() < max(start, looked_at + 0.35):
                return False
            is_settled, looked_at = self._is_settled(), time.time()
            return is_settled or looked_at > start + limit_s * self._patience

        wait_until(is_over, timeout_s=8 * TIMEOUT_S)

    def _states(self):
        return tuple(self._state(n) if n in self._views else "down" for n in outcomes.MACHINES)

    def _state(self, member):
        view, shown = self._views[member], {str(real): port for port, real in self._ports.items()}
        members = [
            (
                re.sub(r"\d+$", lambda port: str(shown[port[0]]), one["peerURLs"][0]),
                bool(one.get("name")),
                bool(one.get("isLearner")),
            )
            for one in view.members
        ]
        if not view.status:
            return outcomes.describe(members)
        try:
            found = self._call(member, "kv/range", key="AA==", range_end="AA==", serializable=True)
        except NO_RESPONSE:
            return "exiting"
        pairs = [
            (b64decode(kv["key"]), b64decode(kv.get("value", ""))) for kv in found.get("kvs", [])
        ]
        alarms = sorted({*re.findall(r"alarm:(\w+)", str(view.status.get("errors")))})
        revision = int(found["header"]["revision"])
        return outcomes.describe(members, (self._leader(member), revision, pairs, alarms))


def _as_request(kv):
    key, value = b64encode(kv.key).decode(), b64encode(kv.value).decode()
    if kv.version:
        return {"request_put": {"key": key, "value": value}}
    return {"request_delete_range": {"key": key}}


def _for_etcd_3_4(line):
    """etcd 3.4 has no etcdutl and no `--bump-revision`, so ours repeats a restore that has it."""
    if not line.startswith("etcdutl snapshot"):
        return line
    if " restore " in line:  # the defaults are written out, to get a port of this test
        default = "http://localhost:2380"
        line += (
            ""
            if re.search("--initial-cluster[ =]", line)
            else f" --initial-cluster default={default}"
        )
        line += "" if "--initial-advertise" in line else f" --initial-advertise-peer-urls {default}"
    plain = re.sub(r" --bump-revision[ =]\d+| --mark-compacted", "", line)
    if plain == line:
        return line.replace("etcdutl", "etcdctl", 1)
    name = re.search(r"--name[ =](\S+)|$", line)[1] or "default"
    folder = re.search(r"--data-dir[ =](\S+)|$", line)[1] or f"{name}.etcd"
    return f"{plain.replace('etcdutl', 'etcdctl', 1)} && rm -r {folder} && learnetcd {line}"
