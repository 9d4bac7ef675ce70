"""Plays the recorded command lines of etcdctl's v3 interface, by it or by ours, on any cluster.

What was recorded is a pattern: `<id>` stands for any id, `@+2` for the revision at the start of the
case plus two. tests/etcd/conformance/README.md has the steps.
"""

import json
import os
import re
import select
import signal
import subprocess
from base64 import b64encode
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from tests.etcd.conformance.clusters import Cluster, watcher_count
from tests.etcd.conformance.normalise import named_addresses
from tests.etcd.conformance.templates import Templates
from tests.etcd.etcdctl.player import Runner, run_in_subprocess
from tests.etcd.etcdctl.running import interrupt
from tests.support.late_runs import SHORT_S, LateRunError
from tests.support.paths import ROOT
from tests.support.processes import PATIENT_V3, Process, free_ports
from tests.support.waiting import TIMEOUT_S, elapsed, wait_until

FILE = ROOT / "tests/etcd/conformance/v3_ctl_cases.json"
CASES = {case["name"]: case for case in json.loads(FILE.read_text(encoding="utf-8"))["cases"]}

PLACEHOLDER_PATTERNS = {
    "<n>": "[0-9]+",
    "<id>": " *[0-9a-f]+",  # etcdctl fills a short id with spaces
    "<hash>": "[0-9a-f]+",
    "<time>": "[0-9.]+[µnm]?s",
    "<size>": r"[0-9.]+ [kM]?B",
    "<version>": r"[0-9]+\.[0-9]+\.[0-9]+",
    "<endpoint>": "[^]]+",
}
"""What differs from run to run."""
CLIENT_LOG_LINES = re.compile(r'^(\{"level"|error #\d+: |cURL Command: ).*\n', re.MULTILINE)
"""The lines that its library logs, and those in which ours says why."""
MEMBER_CHANGES = (["member", "add"], ["member", "update"], ["member", "remove"])

Step = dict[str, Any]


class Player:
    """One case."""

    def __init__(
        self,
        program: Sequence[str],
        cluster: Cluster,
        case: dict[str, Any],
        tmp: Path,
        runner: Runner = run_in_subprocess,
    ) -> None:
        self.program = program
        self.runner = runner
        self.case = case
        self.clients = cluster.clients
        self.server = cluster.specs[0].command
        self.started: dict[str, subprocess.Popen[str]] = {}
        spare = free_ports(6)
        names = named_addresses(cluster.clients, cluster.peers, spare)
        self.fixed = {name: address for address, name in names.items()} | {"<tmp>": str(tmp)}
        """What stands for the same thing in the whole case."""
        self.values = {"EP": self.clients[0], "EPS": ",".join(self.clients), "TMP": str(tmp)}
        self.values |= {f"EP{number}": url for number, url in enumerate(self.clients, 1)}
        self.values |= {
            "spare" if n == 1 else f"spare{n}": str(port) for n, port in enumerate(spare, 1)
        }
        self.timers = cluster.short_timers()
        self.base = 0

    def empty_the_store(self) -> None:
        self.run_ctl("del", "", "--from-key")
        for lease in self.run_ctl("lease", "list").split()[3:]:
            self.run_ctl("lease", "revoke", lease)

    def find_leader(self) -> None:
        def all_know_a_leader() -> bool:
            return all("leader" in endpoint["Status"] for endpoint in self.status())

        wait_until(all_know_a_leader, lambda: str(self.status()))
        for endpoint in self.status():
            status, member = endpoint["Status"], endpoint["Status"]["header"]["member_id"]
            if member == status["leader"]:
                self.values["EPL"] = endpoint["Endpoint"]
            else:
                self.values |= {"EPF": endpoint["Endpoint"], "IDF": f"{member:x}"}

    def status(self) -> Any:
        return json.loads(self.run_ctl("endpoint", "status", "--cluster", "--write-out=json"))

    def run_ctl(self, *args: str) -> str:
        """What etcdctl prints for something that belongs to no step."""
        command = [*self.program, *PATIENT_V3, "--endpoints", self.clients[0], *args]
        code, out, err = self.runner(command, b"", self.environment({}), TIMEOUT_S)
        assert code == 0, err
        return out.decode()

    def play(self) -> None:
        """Carry out all steps, and compare what each of them brings."""
        self.empty_the_store()
        self.base = self.status()[0]["Status"]["header"]["revision"]
        try:
            for number, step in enumerate(self.case["steps"], 1):
                code, out, err = getattr(self, step["op"])(step)
                for name, pattern in step.get("save", {}).items():
                    found = re.search(pattern, out)
                    assert found, f"{pattern} is not in {out}"
                    self.values[name] = found[1]
                if "expect" in step and step["op"] != "restored" and not step.get("quiet"):
                    mismatch = self.difference(step, code, out, CLIENT_LOG_LINES.sub("", err))
                    if mismatch:
                        self.timers.raise_if_late(mismatch)
                    assert not mismatch, (
                        f"step {number}, {step.get('args', step['op'])}: {mismatch}"
                    )
        except LateRunError:
            return
        finally:
            self.timers.clear()
            for process in self.started.values():
                process.kill()
                process.communicate()
            self.started.clear()

    # -- steps --------------------------------------------------------------------------------

    def run(self, step: Step) -> tuple[int, str, str]:
        if any("$(EPL)" in arg or "$(EPF)" in arg for arg in step["args"]):
            self.find_leader()  # only now: a busy machine may have a new one
        expected = step.get("expect", {})
        if granted := re.search(r"granted with TTL\((\d+)s\)\n", expected.get("stdout", "")):
            self.timers.start(int(granted[1]))
        if "--command-timeout=1s" in step["args"] and "is healthy" in expected["stderr"]:
            patient = f"--command-timeout={SHORT_S}s"  # one endpoint responds, and one never does
            args = [patient if "-timeout" in arg else arg for arg in step["args"]]
            step = step | {"args": args}
        stdin = self.fill(step.get("stdin", "")).encode()
        environment = self.environment(step.get("env", {}))
        code, out, err = self.runner(self.command(step), stdin, environment, TIMEOUT_S)
        if step["args"][:2] in MEMBER_CHANGES and code == 0:
            # etcd may respond to a change before its Raft counts it as applied, and until then
            # drops the next one. A linearizable read returns only after that.
            self.run_ctl("get", "any-key")
        return code, out.decode(), err.decode()

    def start(self, step: Step) -> tuple[int, str, str]:
        pipe = subprocess.PIPE
        is_from_now = step["args"][0] == "watch" and "--rev=" not in " ".join(step["args"])
        if is_from_now:
            wait_until(lambda: watcher_count(self.clients[0]) == 0, "an earlier watch is left")
        process = self.started[step["id"]] = subprocess.Popen(
            self.command(step),
            env=self.environment({}),
            stdin=pipe,
            stdout=pipe,
            stderr=pipe,
            text=True,
        )
        if is_from_now:
            wait_until(lambda: watcher_count(self.clients[0]) == 1, "its watch does not exist")
        else:  # it prints as soon as it has begun, or ends
            assert select.select([process.stdout], [], [], TIMEOUT_S)[0], "it prints nothing"
        return 0, "", ""

    def finish(self, step: Step) -> tuple[int, str, str]:
        process = self.started.pop(step["id"])
        assert process.stdout is not None
        count = max(step.get("lines", 0), step["expect"]["stdout"].count("\n"))
        lines = [process.stdout.readline() for _ in range(count)]
        if "signal" in step:
            interrupt(process)
        rest, err = process.communicate(timeout=TIMEOUT_S)
        return process.returncode, "".join(lines) + rest, err

    def sleep(self, step: Step) -> tuple[int, str, str]:
        self.timers.clear()
        if self.started:  # a command keeps a lease alive for longer than its TTL
            wait_until(elapsed(step["seconds"]))
        else:
            wait_until(lambda: self.run_ctl("lease", "list") == "found 0 leases\n")
        return 0, "", ""

    def restored(self, step: Step) -> tuple[int, str, str]:
        """Start a server on what was restored, and see what it has: keys with their revisions."""
        server = Process(self.server, Path(self.fill(step["dir"])))
        try:
            server.wait_until_serving()
            everything = ("get", "", "--from-key", "--write-out=json")
            command = ["etcdctl", *PATIENT_V3, "--endpoints", server.url, *everything]
            found = json.loads(subprocess.check_output(command, env=self.environment({})))
        finally:
            server.kill()
        expected = step["expect"]
        assert found["header"]["revision"] == self.base + int(expected["revision"][1:])
        assert [(kv["key"], kv["mod_revision"]) for kv in found["kvs"]] == [
            (b64encode(kv["key"][4:].encode()).decode(), self.base + int(kv["mod_revision"][1:]))
            for kv in expected["kvs"]
        ]
        return 0, "", ""

    # -- what is typed ------------------------------------------------------------------------

    def command(self, step: Step) -> list[str]:
        is_named = step.get("ep") == "none" or "ETCDCTL_ENDPOINTS" in step.get("env", {})
        endpoints = [] if is_named else ["--endpoints", self.clients[0]]
        timeouts = () if "-timeout" in " ".join(step["args"]) else PATIENT_V3
        return [*self.program, *timeouts, *endpoints, *map(self.fill, step["args"])]

    def fill(self, text: str) -> str:
        return Templates("", self.base, self.values).fill(text)

    def environment(self, overrides: dict[str, str]) -> dict[str, str]:
        inherited = {name: text for name, text in os.environ.items() if not name.startswith("ETCD")}
        return {**inherited, "ETCDCTL_API": "3", "PYTHONPATH": str(ROOT), **overrides}

    # -- what is printed ----------------------------------------------------------------------

    def difference(self, step: Step, code: int, out: str, err: str) -> str:
        """What is not as recorded; "" if all is."""
        expected, look = step["expect"], step.get("look")
        exit_status = "signal SIGINT" if code in {-signal.SIGINT, 130} else code
        if exit_status != expected["exit"]:
            return f"it ended with {exit_status}, not {expected['exit']}: {out}{err}"
        if look == "json-keys":
            return "" if value_types(json.loads(out)) == expected["keys"] else out
        for name, text in (("stdout", out), ("stderr", err.replace("learnetcd ctl", "etcdctl"))):
            if name not in expected:
                continue
            if look == f"{name}-first":
                text = text.partition("\n")[0]
            text = re.sub("-+", "-", re.sub(" +", " ", text)) if "+-" in text else text
            text = re.sub('(?<=INITIAL_CLUSTER=")[^"]+', sort_members, text)
            if step.get("sort_lines"):
                text = "".join(sorted(text.splitlines(keepends=True), key=self.without_ids))
            if not re.fullmatch(self.pattern(expected[name]), text):
                return f"{name} is {text!r}, not {expected[name]!r}"
        return ""

    def without_ids(self, line: str) -> str:
        """A line as it was sorted when it was recorded."""
        for name, address in self.fixed.items():
            line = re.sub(rf"{re.escape(address)}(?!\d)", name, line)
        return re.sub("^[0-9a-f]+, ", "", line)

    def pattern(self, recorded: str) -> str:
        """A text as it was recorded, as a regular expression."""
        parts = re.split(r"(<\w+>|@[+-]\d+)", recorded)
        return "".join(map(self.part_pattern, parts))

    def part_pattern(self, text: str) -> str:
        if text in PLACEHOLDER_PATTERNS:
            return PLACEHOLDER_PATTERNS[text]
        if re.fullmatch(r"@[+-]\d+", text):
            return str(self.base + int(text[1:]))
        return re.escape(self.fixed.get(text, text))


def sort_members(match: re.Match[str]) -> str:
    """The members of a cluster, which etcdctl names in the order of their ids."""
    return ",".join(sorted(match[0].split(",")))


def value_types(value: Any) -> Any:
    """The names in a JSON text, and what kind of value each has."""
    if isinstance(value, dict):
        return {name: value_types(item) for name, item in value.items()}
    if isinstance(value, list):
        return [value_types(item) for item in value]
    return "string" if isinstance(value, str) else "number"
