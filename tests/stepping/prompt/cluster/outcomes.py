"""What is compared with real etcd after each line, and the prompt's side of that comparison.

    $ stop S3
    ok
    S3: down

An outcome is the kind of a line's error and the state of each member, once the cluster has
settled. Timing and IDs are left out. So is who wins an election: after each line, both sides give
the leadership of every cluster to the same member.

The prompt follows etcd 3.6 in these cases, which are skipped or translated: `--bump-revision`, a
linearizable `member list`, `endpoint health` during an alarm, adding a member while one of four is
down, and updating a learner or saving its snapshot.
"""

import re
from pathlib import Path
from typing import NamedTuple
from zlib import crc32

from learnetcd.etcd.wire.rpcpb.maintenance import AlarmType
from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.prompt.cluster import roster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.language.library import load_scene

CASES = Path(__file__).with_name("recorded_repairs.txt")
MACHINES = (1, 2, 3, 4, 5)
NOT_SIMULATED, NEWER_ETCD = "not simulated", "changed since etcd 3.4"
"""The results of the lines that real etcd is not given."""
ERRORS = {
    "not simulated|does not support": NOT_SIMULATED,
    "already running|machine is gone": "no such process can start",
    "flag provided but not defined|There is no flag": "unknown flag",
    "at least (as 5|five) times": "election timeout too short",
    "is too long|must be at most": "election timeout too long",
    "find local name": "name not in --initial-cluster",
    "but missing from": "peer URL not in --initial-cluster",
    "duplicate url|same peer URL|twice. Each member": "duplicate peer URL",
    "cannot fetch cluster info": "cannot fetch cluster info",
    "member count is unequal": "member count is unequal",
    "no match found for existing member": "peer URLs do not match",
    "has already been bootstrapped": "already bootstrapped",
    r"tocommit\(\d+\) is out of range": "tocommit is out of range",
    "permanently removed": "permanently removed",
    "not supported for learner": "not supported for learner",
    "deadline exceeded|timed out|connection refused|no leader$": "no response",
    r"etcdserver: (mvcc: )?[^\"\n)]*": "",
}
"""The kind of error that each pattern stands for; "" for the text that it matches."""


class Sequence(NamedTuple):
    incident: str
    seed: int
    lines: tuple[str, ...]


class Step(NamedTuple):
    line: str
    result: str
    states: tuple[str, ...]


def result_of(has_failed, errors):
    """The kind of an error. A command in a pipeline can fail although the line succeeds."""
    if has_failed or re.search("^Error: |^Failed ", errors, re.M):
        for pattern, kind in ERRORS.items():
            if found := re.search(pattern, errors, re.M):
                return kind or found[0]
        return "error"
    return "ok"


def endpoint_of(line):
    """The member that a line is sent to first."""
    port = re.search(r"--endpoints=\S*?:(\d{4})", line)
    return (int(port[1]) - 2377) // 2 if port else 1


def describe(members, store=None):
    """A running member's state. Without a store, it does not serve clients."""

    def listed(peer_url, is_started, is_learner):
        name = re.sub(r"http://127.0.0.1:(23\d[02468])", _machine_at, peer_url)
        return name + "(unstarted)" * (not is_started) + "(learner)" * is_learner

    text = "members " + " ".join(sorted(listed(*member) for member in members))
    if store is None:
        return "not ready"
    leader, revision, pairs, alarms = store
    checksum = crc32(repr(sorted((key, value[:20]) for key, value in pairs)).encode())
    text += f"; leader S{leader}" if leader else "; no leader"
    return "; ".join([text, f"revision {revision}", f"{len(pairs)} keys {checksum:x}", *alarms])


def _machine_at(port):
    return f"S{(int(port[1]) - 2378) // 2}"


def preferred_leader(heartbeats, first_leader):
    """Choose among voters. A leader with slower heartbeats than theirs might not stay one."""
    return min(heartbeats, key=lambda member: (heartbeats[member], member != first_leader, member))


def transcript(steps):
    """The text of a recorded case, which shows a member's state only where it changes."""
    lines, before = [], ("down",) * len(MACHINES)
    for line, result, states in steps:
        lines += [f"$ {line}", f"  {result}"] if line else []
        for state in dict.fromkeys(states):
            changed = [n for n in MACHINES if before[n - 1] != states[n - 1] == state]
            lines += [f"  {' '.join(f'S{n}' for n in changed)}: {state}"] if changed else []
        before = states
    return "\n".join(lines)


def recorded_cases():
    """Each case's title, its sequence, and real etcd's transcript."""
    for case in CASES.read_text().split("== ")[1:]:
        incident, seed, title, text = re.fullmatch(r"(?s)(\S+) (\d): (.*?)\n(.*)", case).groups()
        lines = tuple(re.findall(r"(?m)^\$ (.*)", text))
        yield title, Sequence(incident, int(seed), lines), text.rstrip()


class Simulation:
    """An incident at the prompt, without its clients and its slow links."""

    def __init__(self, incident, seed):
        self.session = Session.open(incident, seed=seed, api="scene")
        self.prompt = Prompt(self.session)
        words = [command.text.split() for command in load_scene(incident, seed).start]
        self.first_leader = next(int(one[1][1:]) for one in words if one[0] == "elect")
        self.session.act("load 0")
        for link in (one[1] for one in words if one[0] == "delay"):
            self.session.act(f"delay {link} 1 1")
        self.prompt.run("true")
        self._settle()

    @property
    def world(self):
        return self.session.history.timeline.world

    def run(self, lines):
        yield Step("", "", self._states())
        for line in lines:
            result = NEWER_ETCD if self._differs_in_3_4(line) else self._type(line)
            yield Step(line, result, self._states())

    def _type(self, line):
        typed = line.replace("member list", "member list --consistency=s")  # as etcdctl 3.4 asks
        if re.search("member (add|remove)", line):  # etcd counts connections after five seconds
            self.prompt.run("sleep 3")
        printed = self.prompt.run(f"{typed}; echo exit $?")
        errors = "\n".join(one.text for one in printed if one.kind == "error")
        self._settle()
        return result_of(all(one.text != "exit 0" for one in printed), errors)

    def _differs_in_3_4(self, line):
        """Whether the prompt follows a later etcd here."""
        world, member = self.world, endpoint_of(line)
        if not world.alive(member):
            return False
        configuration = world.member(member).raft.configuration
        voters, reached = configuration.voters, world_queries.reachable_voters(world, member)
        updated = re.search(r"member update (\d)", line)
        return (
            ("snapshot save" in line and member in configuration.learners)
            or ("endpoint health" in line and bool(world.member(member).v3.store.alarms))
            or ("member add" in line and (len(voters) + 1) // 2 < len(reached) < len(voters))
            or bool(updated and int(updated[1]) in configuration.learners)
        )

    def _settle(self):
        """Wait until each quorum has the preferred leader, and no other member has one."""
        for _ in range(30):
            world, is_settled = self.world, True
            for member in world.alive_ids:
                leader = world.member(member).raft.leader
                voters = world_queries.reachable_voters(world, member)
                has_quorum = world_queries.reaches_a_quorum(world, member)
                heartbeats = {one: world.config(one).tick_ms for one in voters}
                wanted = preferred_leader(heartbeats, self.first_leader) if has_quorum else 0
                is_settled &= leader == wanted and bool(
                    world.machine(member).is_ready or not wanted
                )
                if wanted and member == leader != wanted:
                    self.session.transfer(leader, wanted)
            if is_settled:
                return
            self.prompt.run("true")  # in an incident, time passes after each line

    def _states(self):
        return tuple(self._state(one) if self.world.alive(one) else "down" for one in MACHINES)

    def _state(self, number):
        world, scheduler = self.world, self.session.history.jobs.shell.scheduler
        member, listed = world.member(number), roster.members(scheduler, number)
        members = [(one.peer_urls[0], bool(one.name), one.is_learner) for one in listed]
        if not world.machine(number).is_ready:
            return describe(members)
        store = member.v3.store
        latest = {record.kv.key: record for record in store.keys.changes(0)}
        pairs = [(key, one.kv.value) for key, one in latest.items() if one.kv.version]
        alarms = sorted({AlarmType(alarm.alarm).name for alarm in store.alarms})
        return describe(members, (member.raft.leader, store.revision, pairs, alarms))
