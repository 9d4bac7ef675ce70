"""The TLS cluster of chapter 13, built from the chapter's text."""

import json
import re

from tests.advice.machine import Machine, Terminal
from tests.advice.printed import blocks, span
from tests.support.waiting import wait_until

HEALTH = "etcdctl --endpoints $S1 endpoint health --cluster"
CHECK = "bash check.sh"
AUTHENTICATING = "Turning on authentication"
BACKING_UP = "Taking a backup"
REPLACING = "Replacing a member"
RESTORING = "Losing the quorum, and restoring"


def shows_one_cluster(output: str) -> bool:
    """Read the check's output as chapter 13 says: own IDs, and the same three voters everywhere."""
    ids = re.findall(r"^https://\S+, (\w+), ", output, re.M)
    listed = re.findall(r"^(\w+), (\w+), (\w*), (\S+), \S*, (\w+)$", output, re.M)
    expected = [
        (member_id, "started", f"s{number}", f"https://127.0.0.1{number}:2380", "false")
        for number, member_id in enumerate(ids, 1)
    ]
    return len(set(ids)) == 3 and sorted(listed) == sorted(expected * 3)


def hashes(output: str) -> list[str]:
    """What `endpoint hashkv` printed for each member, in the order of their addresses."""
    return [value for _, value in sorted(re.findall(r"^(https://\S+), (\d+)$", output, re.M))]


def shows_equal_hashes(output: str) -> bool:
    first, second, third = hashes(output)
    return first == second == third


class TlsCluster:
    """The operator's terminal, and one for each member."""

    def __init__(self, machine: Machine, version: str) -> None:
        self._machine, self.folder, self.version = machine, machine.folder, version
        self.operator = machine.open_terminal()
        self.members: dict[int, Terminal] = {}

    def build(self) -> None:
        (settings,) = blocks(13, "Securing a cluster with TLS")
        (certificates,) = blocks(13, "The certificates")
        script, _ = blocks(13, "The members")
        check, first_write = blocks(13, "The check")
        (self.folder / "check.sh").write_text(check)
        (self.folder / "cluster.sh").write_text(settings)
        (self.folder / "member.sh").write_text(script)
        self.operator.run(certificates)
        for number in (1, 2, 3):
            self.start_in_new_terminal(number)
        self.wait_until_ready(1, 2, 3)
        self.finish(first_write)

    def finish(self, commands: str = CHECK) -> str:
        """Run the end of a recipe, once. Its check must pass."""
        output = self.operator.run(commands)
        assert shows_one_cluster(output), output
        return output

    def turn_on_authentication(self) -> None:
        (commands,) = blocks(19, AUTHENTICATING)
        assert "Authentication Enabled" in self.finish(commands)

    def back_up(self) -> None:
        (commands,) = blocks(19, BACKING_UP)
        self.finish(self.for_version(commands))

    def back_up_unequally(self, change: str = "put greeting newer") -> None:
        """Give each member a file, `$NAME.db`. That of s3 is older than the others'."""
        self.back_up()
        self.operator.run(f"cp backup.db s3.db; etcdctl --endpoints $S1 {change}")
        self.back_up()
        self.operator.run("cp backup.db s1.db; cp backup.db s2.db")

    def for_version(self, commands: str) -> str:
        """Change commands as the drill says for etcd 3.4.23."""
        if self.version != "3.4":
            return commands
        newer_flags = span(19, RESTORING, "--bump-revision")
        return commands.replace("etcdutl", "etcdctl").replace(newer_flags, "")

    def start(self, *numbers: int) -> None:
        for number in numbers:
            self.members[number].start(span(19, RESTORING, "bash"))

    def start_in_new_terminal(self, number: int) -> None:
        _, start = blocks(13, "The members")
        self.members[number] = self._machine.open_terminal()
        self.members[number].start(start.replace("s1", f"s{number}").replace("IP1", f"IP{number}"))

    def stop(self, *numbers: int) -> None:
        for number in numbers:
            self.members[number].interrupt()

    def wait_until_ready(self, *numbers: int) -> None:
        """Wait for the line in the server log that the reader waits for."""
        ready = span(13, "The check", "ready")
        for number in numbers:
            output = self.members[number].output
            wait_until(lambda output=output: ready in output(), output)

    def wait_until_healthy(self) -> None:
        """`--cluster` alone can pass too early: it omits a member that has never started."""
        wait_until(lambda: self.operator.repeat(HEALTH).count("is healthy") == 3)

    def status(self, number: int) -> dict:
        command = f"etcdctl --endpoints $S{number} endpoint status -w json"
        return json.loads(self.operator.repeat(command).splitlines()[-1])[0]["Status"]

    def leader_last(self) -> list[int]:
        def is_leader(number: int) -> bool:
            status = self.status(number)
            return status["leader"] == status["header"]["member_id"]

        return sorted(self.members, key=is_leader)

    def make_leader(self, number: int) -> None:
        leader, member_id = self.leader_last()[-1], self.status(number)["header"]["member_id"]
        self.operator.run(f"etcdctl --endpoints $S{leader} move-leader {member_id:x}")

    def value(self, key: str, number: int = 1) -> str:
        command = f"etcdctl --endpoints $S{number} get {key} --print-value-only"
        return self.operator.repeat(command).strip()
