"""The observed cluster: one history, made from the reports of all attached servers.

    reports  ->  `member_tracker`, for each server  ->  `causal_order`  ->  `remote_events`

The history lags about one poll behind the servers, because an event becomes a step only when every
server that responds has reported up to that time.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.server.observe.reports import Report
from learnetcd.stepping.session.lock import RLock, locked
from learnetcd.stepping.session.real.causal_order import CausalOrder
from learnetcd.stepping.session.real.member_status import (
    NOT_OBSERVED,
    committed_terms,
    placeholder_view,
)
from learnetcd.stepping.session.real.member_tracker import (
    MALFORMED_JSON_ERRORS,
    ListedMember,
    MemberEvent,
    MemberTracker,
)
from learnetcd.stepping.session.real.remote_events import RemoteEvents
from learnetcd.stepping.session.real.status_changes import observation
from learnetcd.stepping.session.views import MemberView
from learnetcd.util.text import join_with_and

CANNOT_PARSE = "this version of learnetcd cannot parse its response"


class ObservedCluster:
    """One thread adds reports, while another reads the history."""

    def __init__(self, urls: Sequence[str]) -> None:
        self.lock = RLock()
        self.trackers = {url: MemberTracker(url, number) for number, url in enumerate(urls, 1)}
        self.now_ms = 0
        self.skipped = 0
        """How many events have been left out under load."""
        self._events = RemoteEvents()
        self._order = CausalOrder()
        self._views: dict[str, MemberView] = {}
        """Each server as of the last step; empty until `start`."""

    @locked
    def start(self) -> None:
        """Begin the history with what the servers have reported so far, which must be something."""
        if all(tracker.error for tracker in self.trackers.values()):
            first = next(iter(self.trackers.values()))
            raise UserError(f"Cannot attach to {first.url}: {first.error}.")
        self._views = {url: tracker.view for url, tracker in self.trackers.items()}
        for url, view in self._views.items():
            self._order.add(MemberEvent(url, 0, {}, view), ())
        members = self._members()
        self._events.add_event(observation("Attached", _introduce(members)), "", 0, members)

    @locked
    def add(self, report: Report) -> None:
        """Process a report, and extend the history as far as all streams are complete."""
        self.now_ms = max(self.now_ms, report.at_ms)
        self.skipped += report.skipped
        try:
            self._queue(report)
        except MALFORMED_JSON_ERRORS:
            self._queue(replace(report, events=(), error=CANNOT_PARSE, is_rejection=True))
        complete = (one.complete_until_ms for one in self.trackers.values() if not one.error)
        for event, sender in self._order.release(min(complete, default=self.now_ms)):
            self._show(event, sender)

    @locked
    def history(self) -> RemoteEvents:
        """A copy of the steps so far."""
        return self._events.fork()

    @locked
    def unobserved(self) -> list[ListedMember]:
        """The members of the cluster whose addresses the user has not given."""
        known = {tracker.view.id for tracker in self.trackers.values()}
        return [
            member
            for member in self._listed()
            if member.id not in known and self.trackers.keys().isdisjoint(member.client_urls)
        ]

    def _queue(self, report: Report) -> None:
        trackers = self.trackers.values()
        terms = committed_terms([tracker.status for tracker in trackers if not tracker.error])
        tracker = self.trackers[report.url]
        taken_ids = {one.view.id for one in trackers if one is not tracker and one.status}
        events = tracker.read(report, terms, taken_ids)
        if self._views:
            for event in events:
                self._order.add(event, [one.view.id for one in trackers])

    def _show(self, event: MemberEvent, sender: int) -> None:
        view = event.view
        self._views[event.url] = view
        members = self._members()
        if not event.line:
            self._events.update_members(members)
            return
        line = event.line | {"at_ms": max(event.at_ms, self._events.now_ms), "sender": sender}
        try:
            self._events.add_event(line, view.name, view.id, members)
        except MALFORMED_JSON_ERRORS:
            text = f"Skipped an event of {view.name}, which this version cannot parse."
            line |= observation("Skipped", text, count=1)
            self._events.add_event(line, view.name, view.id, members)

    def _listed(self) -> tuple[ListedMember, ...]:
        """The members according to the server that has applied the most."""
        informed = (tracker for tracker in self.trackers.values() if tracker.listed)
        newest = max(informed, key=lambda tracker: tracker.view.applied_index, default=None)
        return newest.listed if newest else ()

    def _members(self) -> tuple[MemberView, ...]:
        """All members by name, including those that only the others tell of."""
        listed = self._listed()
        by_url = {url: member for member in listed for url in member.client_urls}
        members: dict[int, MemberView] = {}
        for url, view in self._views.items():
            member = by_url.get(url)
            if member and not (view.alive or view.term):  # it has never responded
                members.setdefault(member.id, replace(view, id=member.id, name=member.name))
            else:
                members.setdefault(view.id, view)
        for member in listed:
            if member.id not in members:
                view = placeholder_view(member.id)
                members[member.id] = replace(view, name=member.name, absence=NOT_OBSERVED)
        return tuple(sorted(members.values(), key=lambda view: view.name))


def _introduce(members: Sequence[MemberView]) -> str:
    running = [member for member in members if member.alive]
    text = f"Observing {join_with_and([member.name for member in running])}."
    names = {member.id: member.name for member in members}
    newest = max(running, key=lambda member: (member.term, member.leader))
    if newest.leader in names:
        return f"{text} The leader is {names[newest.leader]}, in term {newest.term}."
    return text if newest.leader else f"{text} No leader is known."
