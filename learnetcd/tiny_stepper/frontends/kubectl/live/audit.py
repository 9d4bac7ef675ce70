"""Who caused a request to etcd, according to kube-apiserver's audit log.

etcd cannot tell, because kube-apiserver is its only client. So a request is matched with the calls
to kube-apiserver that were in progress at that time, and that were about the same object.

Source: kubernetes.io/docs/tasks/debug/debug-cluster/audit.
"""

import json
import os
from contextlib import suppress
from datetime import datetime
from math import inf
from pathlib import Path
from typing import Any, NamedTuple

from learnetcd.etcd.kubernetes.keys import parse_key
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.frontends.kubectl.story import APISERVER, is_event, resource_of

POLICY = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "rules": [{"level": "None", "nonResourceURLs": ["*"]}, {"level": "Metadata"}],
}
"""The level `Metadata` leaves out the objects themselves."""
WRITES = ("create", "update", "patch", "delete", "deletecollection")
LISTS = ("list", "deletecollection")
WATCH_START_S = 1
"""A watch lasts for minutes, but creates a watcher only at its start."""


class Call(NamedTuple):
    """A request to kube-apiserver."""

    start: float
    end: float
    verb: str
    target: dict[str, str]
    actor: str
    status: int


class AuditLog:
    """The recent calls in a log that kube-apiserver is writing."""

    def __init__(self, folder: Path) -> None:
        policy = folder / "audit-policy.json"
        policy.write_text(json.dumps(POLICY), encoding="utf-8")
        self._path = folder / "audit.log"
        self._path.touch(0o600)
        self._file = self._path.open("rb")
        self._unfinished = b""
        self._calls: dict[str, Call] = {}
        self.flags = (
            f"--audit-policy-file={policy}",
            f"--audit-log-path={self._path}",
            "--audit-log-maxsize=10",
            "--audit-log-maxbackup=1",
        )

    def close(self) -> None:
        """Stop reading."""
        self._file.close()

    def read(self, since: float) -> None:
        """Read the new lines, and forget the calls that had ended by some time."""
        data = self._unfinished + self._file.read()
        with suppress(FileNotFoundError):  # it is being rotated
            if self._path.stat().st_ino != os.fstat(self._file.fileno()).st_ino:
                with self._file as old:
                    self._file = self._path.open("rb")
                    data += old.read() + self._file.read()
        *lines, self._unfinished = data.split(b"\n")
        for entry in map(json.loads, lines):
            if "objectRef" in entry:  # a call's later stage replaces the earlier one
                self._calls[entry["auditID"]] = _parse_call(entry)
        self._calls = {id_: call for id_, call in self._calls.items() if call.end >= since}

    def is_unfinished(self, time: float) -> bool:
        """Whether a write that was in progress at some time still has no status."""
        calls = self._calls.values()
        return any(call.verb in WRITES and call.start <= time and call.end == inf for call in calls)

    def cause_of(self, request: object, time: float) -> tuple[str, int]:
        """Return the actor and its HTTP status. Each is empty unless all possible causes agree."""
        during = (call for call in self._calls.values() if call.start <= time <= call.end)
        causes = [call for call in during if _could_cause(call, request)]
        if not causes:
            return APISERVER, 0
        actors, statuses = {call.actor for call in causes}, {call.status for call in causes}
        return actors.pop() if len(actors) == 1 else "", statuses.pop() if len(statuses) == 1 else 0


def _parse_call(entry: dict[str, Any]) -> Call:
    start = datetime.fromisoformat(entry["requestReceivedTimestamp"]).timestamp()
    end = datetime.fromisoformat(entry["stageTimestamp"]).timestamp()
    if entry["verb"] == "watch":
        end = start + WATCH_START_S
    elif entry["stage"] == "RequestReceived":
        end = inf
    # kubectl/v1.34.3 (linux/amd64) kubernetes/df11db1, and for a controller also /ITS-NAME
    agent = entry.get("userAgent", "").split("/")
    actor = agent[-1] if agent[-1].endswith("-controller") else agent[0]
    status = entry.get("responseStatus", {}).get("code", 0)
    return Call(start, end, entry["verb"], entry["objectRef"], actor, status)


def _could_cause(call: Call, request: object) -> bool:
    target = call.target
    match request:
        case api.Txn([api.Compare(key, operand=expected)]):
            # An update states the resourceVersion that it expects, but a patch does not.
            stated = target.get("resourceVersion") or str(expected)
            fits = call.verb in WRITES and stated == str(expected)
            if expected and call.verb == "create" and "subresource" not in target:
                return False  # only creating a Pod's binding, say, changes an existing object
        case api.Range(api.Keys(key)):
            is_list = parse_key(key.encode("latin-1", "replace")) is None
            fits = call.verb in LISTS if is_list else call.verb != "watch"
        case api.Watch(api.Keys(key)):
            fits = call.verb == "watch" and is_event(key)  # any other is the watch cache's
        case _:
            return False
    is_same_name = target.get("name") in (None, key.rpartition("/")[2])
    return fits and target.get("resource") == resource_of(key) and is_same_name
