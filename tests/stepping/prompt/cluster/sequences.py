"""Seeded sequences of an operator's lines, most of them wrong repairs.

A sequence begins as an incident's reference repair, as another correct procedure, or as both. Its
lines are then dropped, repeated, reordered and misdirected, and unrelated lines are mixed in.
"""

import re
from random import Random

from learnetcd.stepping.prompt.cluster.endpoints import client_url, peer_url

MEMBERS = (1, 2, 3)
FLAG = re.compile(r" --[a-z-]+(?:=\S+| (?!-)\S+(?= -|$))?")
ID_BY_NAME = re.compile(r"\$\(etcdctl [^|]*member list[^|]*\| grep S(\d) \| cut -d, -f1\)")
SERVER_FLAGS = (
    *("--force-new-cluster", "--initial-cluster-state existing", "--initial-cluster-state new"),
    *("--initial-cluster-token other", "--data-dir empty", "--strict-reconfig-check=false"),
    *("--heartbeat-interval=500", "--election-timeout=200", "--election-timeout=60000"),
    *("--heartbeat-interval=150 --election-timeout=1500", "--election-timout=2000"),
    "--quota-backend-bytes=8000000",
)


def wrong_repair(scene, random: Random) -> list[str]:
    """Lines to type in an incident. About one sequence in ten has no mistake added."""
    commands = (command.text.split() for command in scene.start)
    lost = [int(words[2][1:]) for words in commands if words[:2] == ["lose", "machine"]]
    procedures = Procedures(random, [member for member in MEMBERS if member not in lost])
    reference, other = reference_repair(scene), procedures.any()
    lines = random.choice(
        [reference, reference, other, other, other + procedures.any(), other[:4] + reference]
    )[:16]
    for _ in range(random.choice([0, 1, 1, 1, 2, 2, 2, 3, 3, 4])):
        lines = _mutate(lines, random) or lines
    for _ in range(random.randint(1, 3)):
        lines.insert(random.randint(0, len(lines)), procedures.unrelated())
    return [*lines, f"{procedures.etcdctl()} put last 1"]


def reference_repair(scene) -> list[str]:
    """The scene's lines without pauses, and with IDs and constants written out."""
    lines = [ID_BY_NAME.sub(r"\1", line) for line in scene.incident.repair]
    for line in list(lines):
        if constant := re.fullmatch(r"(\w+)=([^$ ]+)", line):
            lines = [one.replace(f"${constant[1]}", constant[2]) for one in lines if one != line]
    return [line for line in lines if not line.startswith(("sleep ", "curl "))]


def peers(*members):
    return ",".join(f"S{member}={peer_url(member)}" for member in sorted({*members}))


class Procedures:
    """What operators do correctly elsewhere. Here, it may be needless or harmful."""

    def __init__(self, random, machines):
        self.random, self.machines = random, machines

    def any(self):
        procedures = (
            *(self.replace, self.add_learner, self.restore_all, self.restore_one, self.force),
            *(self.wipe, self.move_data, self.maintain, self.use_lease, self.roll, self.shrink),
        )
        machines = self.random.sample(self.machines, len(self.machines))
        return self.random.choice(procedures)(machines[0], machines[-1])

    def etcdctl(self, member=0):
        member = member or self.random.choice([1, *self.machines, *self.machines, 4])
        return "etcdctl" if member == 1 else f"etcdctl --endpoints={client_url(member)}"

    def join(self, member, at, members, flags=""):
        return [
            f"{self.etcdctl(at)} member add S{member} --peer-urls={peer_url(member)}{flags}",
            f"start S{member} --initial-cluster-state existing "
            f"--initial-cluster {peers(member, *members)}",
        ]

    def restore(self, member, members, flags):
        return (
            f"etcdutl snapshot restore now.db --data-dir S{member}.new --name S{member} "
            f"--initial-advertise-peer-urls {peer_url(member)} "
            f"--initial-cluster {peers(*members)}{flags}"
        )

    def stop_all(self):
        return "stop " + " ".join(f"S{member}" for member in self.machines)

    def replace(self, one, other):
        remove = f"{self.etcdctl(other)} member remove {one}"
        return [f"stop S{one}", remove, f"rm -rf S{one}.etcd", *self.join(one, other, MEMBERS)]

    def add_learner(self, one, other):
        return [
            *self.join(4, one, MEMBERS, " --learner"),
            self.unrelated(4),
            f"{self.etcdctl(other)} member promote 4",
            f"{self.etcdctl(4)} member remove {one}",
        ]

    def restore_all(self, one, other):
        token = self.random.choice(["", "", " --initial-cluster-token new"])
        restores = [self.restore(member, MEMBERS, token) for member in self.machines]
        if self.random.random() < 0.3:
            restores = [line.partition(" --name")[0] for line in restores]
        starts = [f"start S{member} --data-dir S{member}.new" for member in self.machines]
        return [f"{self.etcdctl(one)} snapshot save now.db", self.stop_all(), *restores, *starts]

    def restore_one(self, one, other):
        flags = self.random.choice(["", " --bump-revision 1000 --mark-compacted"])
        restore = self.restore(one, self.random.choice([[one], [one], MEMBERS]), flags)
        source = self.random.choice(["now.db", f"S{one}.etcd/member/snap/db --skip-hash-check"])
        return [
            f"{self.etcdctl(one)} snapshot save now.db",
            self.random.choice([self.stop_all(), f"stop S{one}"]),
            restore.replace("now.db", source),
            f"start S{one} --data-dir S{one}.new",
            *self.join(4, one, [one]),
        ]

    def force(self, one, other):
        return [
            self.stop_all(),
            f"start S{one} --force-new-cluster",
            f"rm -rf S{other}.etcd",
            *self.join(other if other != one else 4, one, [one]),
        ]

    def wipe(self, one, other):
        wiped = [f"S{member}" for member in self.machines[: self.random.randint(1, 3)]]
        part = self.random.choice(["", "", "/member", "/member/wal"])
        flags = self.random.choice(["", " --initial-cluster-state existing"])
        return [
            f"stop {' '.join(wiped)}",
            *(f"rm -rf {name}.etcd{part}" for name in wiped),
            *(f"start {name}{flags}" for name in wiped),
        ]

    def move_data(self, one, other):
        away = self.random.choice([f"mv S{one}.etcd old", f"cp -r S{one}.etcd old"])
        back = self.random.choice([one, one, one, other])
        return [
            *(f"stop S{one}", away, f"start S{one}", f"{self.etcdctl(other)} put moved 1"),
            *(f"stop S{back}", f"rm -rf S{back}.etcd", f"mv old S{back}.etcd", f"start S{back}"),
        ]

    def maintain(self, one, other):
        status = f"{self.etcdctl(one)} endpoint status -w fields"
        return [
            f"rev=$({status} | grep Revision | cut -d' ' -f3)",
            f"{self.etcdctl(one)} compaction $rev --physical",
            *(f"{self.etcdctl(member)} defrag" for member in self.machines),
            f"{self.etcdctl(other)} alarm disarm",
        ]

    def use_lease(self, one, other):
        return [
            f"lease=$({self.etcdctl(one)} lease grant 9000 | cut -d' ' -f2)",
            f"{self.etcdctl(other)} put leased 1 --lease=$lease",
            f"restart S{one}",
            f"{self.etcdctl()} lease keep-alive --once $lease",
            f"{self.etcdctl()} lease revoke $lease",
        ]

    def roll(self, one, other):
        flags = self.random.choice(SERVER_FLAGS)
        return [f"restart S{member} {flags}" for member in self.machines]

    def shrink(self, one, other):
        removed = self.random.sample(MEMBERS, 2)
        return [
            *(f"{self.etcdctl(one)} member remove {member}" for member in removed),
            f"start S{removed[0]}",
            *self.join(removed[0], one, {*MEMBERS} - {*removed}),
        ]

    def unrelated(self, at=0):
        """One line, which goes to the member `at` if there is one."""
        member, choice = self.random.randint(1, 4), self.random.choice
        if not at and self.random.random() < 0.3:
            name = f"S{choice(self.machines)}"
            restart = f"restart {name} {choice(SERVER_FLAGS)}"
            return choice([f"stop {name}", f"start S{member}", f"restart {name}", restart])
        commands = (
            *(f"put x {member}", "put y 1", "get x", "get x --consistency=s", "get x --rev=2"),
            *("del orders/ --prefix", "lease grant 9000", "lease list", "compaction 3", "defrag"),
            *("defrag --cluster", "alarm list", "alarm disarm", "snapshot save now.db"),
            *("endpoint status", "endpoint health", "endpoint hashkv", "member list"),
            *(f"move-leader {member}", f"member remove {member}", f"member promote {member}"),
            f"member add S{member} --peer-urls={peer_url(member)}{choice(['', ' --learner'])}",
            f"member update {member} --peer-urls={peer_url(choice([member, member, 1, 5]))}",
        )
        return f"{self.etcdctl(at)} {choice(commands)}"


def _mutate(lines, random):
    lines, at = list(lines), random.randrange(len(lines))
    line, member = lines[at], random.randint(1, 4)
    flags = [flag for flag in FLAG.findall(line) if "$(" not in line]
    match random.choice(["drop", "drop", "repeat", "move", "misdirect", "forget", "forget", "add"]):
        case "repeat":
            lines.insert(random.randint(at, len(lines)), line)
        case "move":
            lines.insert(random.randrange(len(lines)), lines.pop(at))
        case "misdirect" if targets := [*re.finditer(r"S\d|127.0.0.1:\d+|(?<= )\d$", line)]:
            found = random.choice(targets)
            url = random.choice([peer_url, client_url, peer_url if "peer" in line else client_url])
            new = {1: f"{member}", 2: f"S{member}"}.get(len(found[0]), url(member)[7:])
            if not line.startswith("etcdctl --endpoints") or found.start() > 30 or len(new) < 3:
                lines[at] = line[: found.start()] + new + line[found.end() :]
            else:
                lines[at] = line.replace(found[0], client_url(member)[7:], 1)
        case "forget" if flags:  # in one line, or in all
            name = re.match(r" --[a-z-]+", random.choice(flags))[0]
            for number in random.choice([[at], range(len(lines))]):
                for flag in FLAG.findall(lines[number]) if "$(" not in lines[number] else ():
                    if re.match(rf"{name}(?![a-z-])", flag):
                        lines[number] = lines[number].replace(flag, "", 1)
        case "add" if line.startswith(("start", "restart")):
            lines[at] += f" {random.choice(SERVER_FLAGS)}"
        case _:
            del lines[at]
    return lines
