"""Turns what the members report about themselves (see `tiny_tap.py`) into incidents."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

from learnetcd.etcd.server.local.tiny_tap import CLOSED
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.recording import Incident, Restore
from learnetcd.tiny_stepper.drawing.frames.v3_json import decode_known
from learnetcd.tiny_stepper.frontends.kubectl.incidents import Members, Stall
from learnetcd.tiny_stepper.frontends.kubectl.live.privacy import abridge, abridge_snapshot

type Report = dict[str, Any]


def ticket_of(write_id: str, request: str) -> int:
    """Identify a write by its ID, or else its text. A salted hash gives no secret away."""
    return hash(write_id or request)


class Reports:
    """Give it the reports in the order of their times."""

    def __init__(self, find_actor: Callable[[object, float], str]) -> None:
        self._find_actor = find_actor
        self._led_terms: dict[str, int] = {}
        """For each member that is up, the term in which it leads, or 0."""
        self._members: Members | None = None
        self._clusters: set[int] = set()
        self._calls: dict[tuple[str, int], Stall] = {}

    def read(self, report: Report) -> Iterator[Incident]:
        """Yield what is new in a report."""
        name = report["member"]
        match report:
            case {"cluster": cluster, "backup": backup}:
                if backup and self._clusters and cluster not in self._clusters:
                    yield Restore(abridge_snapshot(backup))
                self._clusters.add(cluster)
                self._led_terms[name] = 0
            case {"led_term": term}:
                self._led_terms[name] = term
            case {"call": number, "request": text, "began": began, "stack": stack}:
                request = decode_known(text)
                known = self._calls.get((name, number))
                actor = known.actor if known else self._find_actor(request, began)
                stall = Stall(
                    api.encode(abridge(request)), name, actor, stack, ticket_of(report["id"], text)
                )
                self._calls[name, number] = stall
                if stack:
                    yield stall
            case {"ended": number, "error": error}:
                stall = self._calls.pop((name, number))
                if error:
                    yield replace(stall, error=error)
            case {"has_exited": True}:
                self._led_terms.pop(name, None)
        yield from self._changed_members()
        if name not in self._led_terms:
            for key in [key for key in self._calls if key[0] == name]:
                yield replace(self._calls.pop(key), error=CLOSED)

    def _changed_members(self) -> Iterator[Members]:
        """A replaced leader may not know it yet. Nothing counts before the first election."""
        leaders = [name for name, term in self._led_terms.items() if term]
        leader = max(leaders, key=self._led_terms.__getitem__, default="")
        members = Members(sorted(self._led_terms), leader)
        if members != self._members and (self._members or leader):
            self._members = members
            yield members
