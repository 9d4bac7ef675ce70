"""A client of a stepped cluster. The judge's replay says what it must receive."""

from dataclasses import replace
from typing import Any

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import released
from learnetcd.tiny_judge.recording import record_of
from learnetcd.tiny_judge.replay import Outcome, Replay, as_sent
from learnetcd.tiny_judge.symptoms import symptom_of
from learnetcd.tiny_stepper.beats.moment import v3_command
from learnetcd.tiny_stepper.scenarios.driver import Driver, Script, require
from learnetcd.tiny_stepper.simulation.client import Request
from learnetcd.tiny_stepper.v3.client import describe_response
from learnetcd.tiny_stepper.v3.prompt import parse_command


class Client:
    """Sends one request at a time, to the cluster and to the judge's replay."""

    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        self.replay = Replay("", released())
        self.outcomes: dict[int, Outcome] = {}
        """The right one for each request, by its ID, which is also a watcher's name."""

    @property
    def lease(self) -> int:
        """The latest lease that has been granted."""
        return int(list(self.replay.store.leases)[-1])

    def send(self, *lines: str | api.Request | api.Watch, at: str = "") -> Script:
        """Send each command, and check its response and what the watchers receive."""
        driver = self.driver
        for line in lines:
            yield from driver.wait(lambda: at or driver.moment.leader, "no leader was elected")
            message = parse_command(line) if isinstance(line, str) else line
            yield v3_command(message, at or driver.moment.leader)
            request = driver.moment.requests[-1]
            if isinstance(message, api.Watch):
                self.outcomes[request.id] = self._expect(message, str(request.id))
            else:
                yield from driver.serve(request)
                self._check_response(driver.moment.requests[-1])
            yield from driver.wait(lambda: driver.moment.next_gate != "response")
            for watcher in self.replay.streams:
                self._check_watcher(driver.moment.requests[int(watcher) - 1])

    def _expect(self, message: Any, watcher: str = "") -> Outcome:  # noqa: ANN401 (any request)
        if isinstance(message, api.Renew):  # it reaches no store
            store = self.replay.store
            if lease := store.leases.get(message.id):
                return Outcome(api.Response(store.revision, lease=api.Lease(lease.id, lease.ttl)))
            return Outcome(error=api.LEASE_NOT_FOUND)
        [step] = self.replay.play([record_of(message, watcher)])
        return step.outcome

    def _check_response(self, request: Request) -> None:
        message, found = request.message, request.response
        if isinstance(message, api.Grant) and found.v3 and found.v3.lease:
            message = replace(message, id=found.v3.lease.id)
        ours = self.outcomes[request.id] = self._expect(message)
        text = describe_response(request, ours.response).text if ours.response else ours.error
        texts = f"the response is “{text}”", f"the response is “{found.text}”"
        if text == found.text and ours.response != found.v3:
            texts = symptom_of(Outcome(ours.response), Outcome(found.v3))
        sentence = f"`{request.label}`: {texts[1]}. With the original code: {texts[0]}."
        require((text, ours.response) == (found.text, found.v3), sentence)

    def _check_watcher(self, watch: Request) -> None:
        name, compacted = str(watch.id), self.replay.store.compact_revision
        wanted = [event for one in self.outcomes.values() for event in one.events.get(name, [])]
        got = [event for notice in watch.notices for event in notice.events]
        is_canceled = any(notice.kind == "compacted" for notice in watch.notices)
        errors = self.outcomes[watch.id].error, api.COMPACTED if is_canceled else ""
        ours, theirs = (
            Outcome(error=error, events={name: [as_sent(event, compacted) for event in events]})
            for error, events in zip(errors, (wanted, got), strict=True)
        )
        if ours != theirs:
            expected, found = symptom_of(ours, theirs)
            require(False, f"`{watch.label}`: {found}. With the original code: {expected}.")

    def expire(self, ms: int) -> Script:
        """Let time pass, after which all leases must have ended."""
        yield from self.driver.run(ms)
        for lease in list(self.replay.store.leases):
            self._expect(api.Revoke(lease))
