"""Plays the recorded command lines, with any program of etcdctl's kind, against any cluster."""

import json
import os
import re
import select
import signal
import subprocess
from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, Protocol
from urllib.parse import urlencode
from urllib.request import Request

from tests.etcd.conformance.clusters import wait_until_a_change_is_applied
from tests.etcd.conformance.normalise import Normaliser, named_addresses, replace_member_ids
from tests.etcd.conformance.templates import Templates
from tests.support.certificates import pki
from tests.support.openers import OPENER
from tests.support.paths import ROOT
from tests.support.processes import PATIENT_V2, free_ports, is_asleep
from tests.support.waiting import TIMEOUT_S, wait_until

FILE = ROOT / "tests" / "etcd" / "conformance" / "ctl_cases.json"

CASES = {case["name"]: case for case in json.loads(FILE.read_text(encoding="utf-8"))["cases"]}

UNSUPPORTED_CASES = {
    "art-snapshot-v3": "the v3 API",
}
"""Cases without a player yet, and what they wait for."""

ONE_MEMBER = [
    name
    for name, case in CASES.items()
    if case["server"] == "one" and name not in UNSUPPORTED_CASES
]
WITH_CERTIFICATES = [name for name, case in CASES.items() if case["server"] == "mtls"]
WITH_ACCOUNTS = [name for name, case in CASES.items() if case["server"] == "auth"]
"""Each of them wants a server of its own: they switch accounts on."""
THREE_MEMBERS = [name for name, case in CASES.items() if case["server"] == "three"]


Runner = Callable[[Sequence[str], bytes, Mapping[str, str], float], tuple[int, bytes, bytes]]
"""Runs a command line with this on stdin, in this environment, for so many seconds at most."""


def run_in_subprocess(
    command: Sequence[str], stdin: bytes, environment: Mapping[str, str], timeout_s: float
) -> tuple[int, bytes, bytes]:
    result = subprocess.run(
        command, input=stdin, capture_output=True, env=environment, timeout=timeout_s, check=False
    )
    return result.returncode, result.stdout, result.stderr


class Cluster(Protocol):
    """What a case is played against."""

    clients: Sequence[str]
    peers: Sequence[str]
    folder: Path
    processes: Mapping[int, object]
    """Those that run."""

    def kill(self, member: int) -> None: ...

    def leader(self) -> int | None: ...

    def wait_for_leader(self) -> int: ...

    def wait_until_changes_are_allowed(self) -> None: ...


class Player:
    """One case, played by one program against one cluster."""

    def __init__(
        self,
        program: Sequence[str],
        cluster: Cluster,
        case: dict[str, Any],
        tmp: Path,
        runner: Runner = run_in_subprocess,
    ):
        self._program = list(program)
        self._runner = runner
        self._cluster = cluster
        self._case = case
        self._tmp = tmp
        self._spares = free_ports(6)
        self._started: dict[str, subprocess.Popen[bytes]] = {}
        self._opener = getattr(cluster, "opener", OPENER)
        self._empty_the_store()
        addresses = named_addresses(cluster.clients, cluster.peers, self._spares)
        self._normaliser = Normaliser(
            self._etcd_index(), addresses, case.get("index", "") == "ignore"
        )
        self._variables = self._named_variables()
        self._started_at = datetime.now(UTC)

    def play(self) -> None:
        """Carry out all steps, and compare what each of them brings."""
        try:
            for number, step in enumerate(self._case["steps"]):
                # Ours play everything; a step "modes" is left to those that can do more.
                result = getattr(self, f"_{step['op']}")(step)
                if step.get("quiet") or "expect" not in step:
                    continue
                result = self._comparable_result(result, step)
                expected = [step["expect"], *([step["also"]] if "also" in step else [])]
                label = f"{self._case['name']} step {number}: {step.get('args', step['op'])}"
                if result not in expected:
                    assert result == step["expect"], f"{label}: got {result}, not {step['expect']}"
        finally:
            for process in self._started.values():
                if process.poll() is None:
                    process.kill()
                process.communicate()

    # --- steps ----------------------------------------------------------------------------------

    def _run(self, step: dict[str, Any]) -> dict[str, Any]:
        if {"member", "add"} <= set(step["args"]) and len(self._cluster.clients) > 1:
            self._cluster.wait_until_changes_are_allowed()
        stdin = (step.get("stdin") or "").encode()
        command, environment = self._command(step), self._environment(step)
        result = _result(*self._runner(command, stdin, environment, TIMEOUT_S))
        is_change = {"member"} < {"member", "add", "update", "remove"}.intersection(step["args"])
        if is_change and result["exit"] == 0 and len(self._cluster.clients) > 1:
            wait_until_a_change_is_applied(self._cluster.clients)
        return result

    def _start(self, step: dict[str, Any]) -> None:
        running = sum(process.poll() is None for process in self._started.values())
        wait_until(lambda: self._watchers() <= running, "the watches before are forgotten")
        before = self._watchers()
        process = subprocess.Popen(
            self._command(step),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            env=self._environment(step),
        )
        self._started[step["id"]] = process
        if not step.get("nowait"):
            wait_until(lambda: self._watchers() > before, "its watch is registered")

    def _finish(self, step: dict[str, Any]) -> dict[str, Any]:
        process = self._started[step["id"]]
        out = b""
        if "signal" in step:
            out = _read_lines(process, _expected_output(step).count("\n"))
            self._get("/v2/keys/?quorum=true")  # by now, any further event has reached it
            wait_until(lambda: is_asleep(process.pid))
            process.send_signal(signal.Signals[f"SIG{step['signal']}"])
        rest, err = process.communicate(timeout=TIMEOUT_S)
        return _result(process.returncode, out + rest, err)

    def _sleep(self, step: dict[str, Any]) -> None:
        """A case pauses for a key to expire, or for an election, which `_kill` waits for."""
        wait_until(lambda: "expiration" not in str(self._get("/v2/keys/")))

    def _http(self, step: dict[str, Any]) -> None:
        form = urlencode([(name, text) for name, text in step["form"]]).encode()
        url = self._cluster.clients[0] + self._fill(step["path"])
        for _ in range(step.get("times", 1)):
            with self._opener.open(Request(url, form, method=step["method"]), timeout=TIMEOUT_S):
                pass

    def _kill(self, step: dict[str, Any]) -> None:
        self._cluster.kill(step["member"])
        if self._has_quorum():
            self._cluster.wait_for_leader()
        else:
            wait_until(lambda: self._cluster.leader() is None)

    def _has_quorum(self) -> bool:
        return 2 * len(self._cluster.processes) > len(self._cluster.clients)

    def _saveid(self, step: dict[str, Any]) -> None:
        peer = self._fill(step["peer"])
        members = self._get("/v2/members")["members"]
        (found,) = [member["id"] for member in members if peer in member["peerURLs"]]
        self._variables[step["name"]] = found

    # --- what is typed --------------------------------------------------------------------------

    def _command(self, step: dict[str, Any]) -> list[str]:
        endpoints = [] if step.get("ep") == "none" else ["--endpoints", self._cluster.clients[0]]
        timeouts = [*PATIENT_V2]
        if "set" in step["args"] and not self._has_quorum():
            timeouts[0] = "--timeout=1s"  # no response will come
        args = [*map(self._fill, step["args"])]
        if args and args[0].endswith("-timeout") and step["expect"]["exit"] == 0:
            args[1] = f"{TIMEOUT_S}s"  # the recorded one was that of an idle machine
        return [*self._program, *timeouts, *endpoints, *args]

    def _environment(self, step: dict[str, Any]) -> dict[str, str]:
        inherited = {name: text for name, text in os.environ.items() if not name.startswith("ETCD")}
        overrides = {name: self._fill(text) for name, text in step.get("env", {}).items()}
        return {**inherited, "ETCDCTL_API": "2", "PYTHONPATH": str(ROOT), **overrides}

    def _named_variables(self) -> dict[str, str]:
        clients, peers = self._cluster.clients, self._cluster.peers
        variables = {
            "EP": clients[0],
            "EPS": ",".join(clients),
            "HOSTPORT": clients[0].partition("://")[2],
            "TMP": str(self._tmp),
            "DATA": str(self._cluster.folder),
        }
        if self._case.get("server") == "mtls":
            files = {"CA": "ca", "CERT": "client", "KEY": "client-key"}
            variables |= {name: str(pki() / f"{file}.pem") for name, file in files.items()}
        variables |= {f"EP{number}": url for number, url in enumerate(clients, 1)}
        variables |= {f"peer{number}": url for number, url in enumerate(peers, 1)}
        for number, port in enumerate(self._spares, 1):
            variables["spare" if number == 1 else f"spare{number}"] = str(port)
        return variables

    def _fill(self, text: str) -> str:
        base = self._normaliser.base
        return Templates(f"c-{self._case['name']}", base, self._variables).fill(text)

    # --- the cluster ----------------------------------------------------------------------------

    def _empty_the_store(self) -> None:
        for node in self._get("/v2/keys/")["node"].get("nodes", []):
            url = f"{self._cluster.clients[0]}/v2/keys{_escape_key(node['key'])}?recursive=true"
            with self._opener.open(Request(url, method="DELETE"), timeout=TIMEOUT_S):
                pass

    def _etcd_index(self) -> int:
        url = f"{self._cluster.clients[0]}/v2/keys/"
        with self._opener.open(url, timeout=TIMEOUT_S) as response:
            return int(response.headers["X-Etcd-Index"])

    def _watchers(self) -> int:
        return int(self._get("/v2/stats/store")["watchers"])

    def _get(self, path: str) -> Any:
        with self._opener.open(self._cluster.clients[0] + path, timeout=TIMEOUT_S) as response:
            return json.load(response)

    # --- what is compared -----------------------------------------------------------------------

    def _comparable_result(self, result: dict[str, Any], step: dict[str, Any]) -> dict[str, Any]:
        look = step.get("look")
        out, err = self._normalise(result["stdout"], step), self._normalise(result["stderr"], step)
        match look:
            case None:
                return {"exit": result["exit"], "stdout": out, "stderr": err}
            case "code":
                return {"exit": result["exit"]}
            case "first":
                return {
                    "exit": result["exit"],
                    "stdout": _first_line(out),
                    "stderr": _first_line(err),
                }
            case "stdout-first":
                return {"exit": result["exit"], "stdout": _first_line(out)}
            case "stderr-first":
                return {"exit": result["exit"], "stderr": _first_line(err)}
        raise AssertionError(f"nobody looks at {look}")

    def _normalise(self, text: str, step: dict[str, Any]) -> str:
        text = self._normaliser.replace_addresses(
            replace_member_ids(self._normaliser.replace_in_order_names(text))
        )
        text = re.sub(r"; error #\d+:.*", "; error <detail>\n", text, flags=re.DOTALL)
        text = re.sub(r"(?m)^(failed to check .* on \S+): .*", r"\1: <detail>", text)
        text = re.sub(r"(?m)^(\d{4}-\d\d-\d\d [\d:.]+) ", "<time> ", text)
        text = re.sub(r'(?m)(?<=^ETCD_INITIAL_CLUSTER=").*(?="$)', _sorted_list, text)
        text = text.replace(str(self._tmp), "<tmp>").replace(str(self._cluster.folder), "<data>")
        text = self._normalise_indexes(self._normalise_times(text, _expected_output(step)))
        return _with_sorted_lines(text) if step.get("sort_lines") else text

    def _normalise_times(self, text: str, expected: str) -> str:
        """An expiration as far ahead as its ttl says, and a ttl less the age of the case."""
        age_s = (datetime.now(UTC) - self._started_at).total_seconds()
        for expiration, ttl in re.findall(r'"expiration":"([^"]+)","ttl":(\d+)', text):
            seconds = (_parse_time(expiration) - self._started_at).total_seconds()
            assert -1.5 <= seconds - int(ttl) <= age_s + 1.5
            text = text.replace(expiration, "<exp>")
        expected_ttls = re.findall(r'"ttl":(\d+)', expected)
        for actual_ttl, expected_ttl in zip(
            re.findall(r'"ttl":(\d+)', text), expected_ttls, strict=False
        ):
            if -1 <= int(expected_ttl) - int(actual_ttl) <= age_s + 1:
                text = text.replace(f'"ttl":{actual_ttl}', f'"ttl":{expected_ttl}')
        return text

    def _normalise_indexes(self, text: str) -> str:
        def index(match: re.Match[str]) -> str:
            return match[1] + self._normaliser.index(int(match[2])) + match[3]

        def cause(match: re.Match[str]) -> str:
            return match[1] + self._normaliser.replace_indexes(match[2]) + match[3]

        text = re.sub(r"(?m)^(Error:  (?:101|401): .*? \()(.*)(\) \[\d+\])$", cause, text)
        text = re.sub(r"(?m)^(Error:  .*\[)(\d+)(\])$", index, text)
        text = re.sub(r"(?m)^((?:Created-|Modified-)?Index: )(\d+)()$", index, text)
        return re.sub(r'("(?:created|modified)Index":)(\d+)()', index, text)


# --- helpers ------------------------------------------------------------------------------------


def _result(code: int, out: bytes, err: bytes) -> dict[str, Any]:
    exit_status = f"signal {signal.Signals(-code).name}" if code < 0 else code
    return {"exit": exit_status, "stdout": out.decode(), "stderr": err.decode()}


def _first_line(text: str) -> str:
    return text.partition("\n")[0]


def _expected_output(step: Mapping[str, Any]) -> str:
    return str(step.get("expect", {}).get("stdout", ""))


def _parse_time(text: str) -> datetime:
    """Go writes nanoseconds; Python reads microseconds."""
    return datetime.fromisoformat(re.sub(r"(\.\d{1,6})\d*Z", r"\1+00:00", text))


def _sorted_list(match: re.Match[str]) -> str:
    return ",".join(sorted(match[0].split(",")))


def _with_sorted_lines(text: str) -> str:
    leaders = text.count("isLeader=true")
    is_listing = "isLeader=" in text
    text = re.sub(r"isLeader=\w+", "isLeader=<bool>", text)
    lines = sorted(text.splitlines())
    if is_listing:
        lines.append(f"leaders: {leaders}")
    return "".join(f"{line}\n" for line in lines)


def _escape_key(key: str) -> str:
    return urlencode({"": key}, safe="/").removeprefix("=").replace("+", "%20")


def _read_lines(process: subprocess.Popen[bytes], line_count: int) -> bytes:
    """What it prints until there are so many lines, or it ends or stays silent."""
    assert process.stdout is not None
    out = b""
    while out.count(b"\n") < line_count and select.select([process.stdout], [], [], TIMEOUT_S)[0]:
        if not (chunk := os.read(process.stdout.fileno(), 1 << 16)):
            break
        out += chunk
    return out
