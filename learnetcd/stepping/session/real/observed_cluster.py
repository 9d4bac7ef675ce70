"""The observed cluster: one history, made from the reports of all attached servers.

    reports  ->  `member_tracker`, for each server  ->  `causal_order`  ->  `remote_events`

The history lags about one poll behind the servers, because an event becomes a step only when every
server that responds has reported up to that time.

The roster follows one cluster. A server of another is an *outsider*: it has a card, but its member
list is ignored. Once only outsiders respond, as after a restore, the roster starts over with them.
"""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.server.observe.reports import Report
from learnetcd.stepping.session.lock import RLock, locked
from learnetcd.stepping.session.real.causal_order import CausalOrder
from learnetcd.stepping.session.real.cluster_check import are_separate, clusters
from learnetcd.stepping.session.real.member_status import (
    NOT_OBSERVED,
    NOT_STARTED,
    REMOVED,
    UNREACHABLE,
    committed_terms,
    placeholder_view,
)
from learnetcd.stepping.session.real.member_tracker import (
    MALFORMED_JSON_ERRORS,
    Json,
    MemberEvent,
    MemberTracker,
)
from learnetcd.stepping.session.real.remote_events import RemoteEvents
from learnetcd.stepping.session.real.roster import ListedMember, Roster
from learnetcd.stepping.session.real.status_changes import observation
from learnetcd.stepping.session.views import MemberView
from learnetcd.util.text import join_with_and

CANNOT_PARSE = "this version of learnetcd cannot parse its response"
CHECK_ADDRESS = (
    "Check the address, and that etcd is running. A member that starts without a quorum serves "
    "nothing until it has one."
)


class ObservedCluster:
    """One thread adds reports, while another reads the history."""

    def __init__(self, urls: Sequence[str]) -> None:
        self.lock = RLock()
        self.roster = Roster()
        self.trackers = {
            url: MemberTracker(url, number, self.roster) for number, url in enumerate(urls, 1)
        }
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
            lines = [f"Cannot attach to {one.url}: {one.error}." for one in self.trackers.values()]
            if any(one.view.absence == UNREACHABLE for one in self.trackers.values()):
                lines.append(CHECK_ADDRESS)
            raise UserError("\n".join(lines))
        self._begin_cluster()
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
            for member in self.roster.members.values()
            if member.id not in known and self.trackers.keys().isdisjoint(member.client_urls)
        ]

    @locked
    def current_urls(self) -> list[str]:
        """The addresses that the user has given, except those of removed members."""
        return [url for url, one in self.trackers.items() if one.view.id not in self.roster.removed]

    @property
    def responding(self) -> list[MemberTracker]:
        """The servers whose last report was a status."""
        return [tracker for tracker in self.trackers.values() if not tracker.error]

    def _begin_cluster(self) -> None:
        """Take the roster from the largest cluster that responds. No list is news yet."""
        insiders = clusters(self.responding)[0]
        self.roster.clear()
        for tracker in self.responding:
            tracker.is_outsider = tracker not in insiders
        for tracker in sorted(insiders, key=lambda one: -one.view.commit_index):
            self._update_roster(tracker, tracker.listed)
        self._views = {url: tracker.view for url, tracker in self.trackers.items()}
        self._order = CausalOrder()
        for url, view in self._views.items():
            self._order.add(MemberEvent(url, 0, {}, view), ())

    def _switch_cluster(self, tracker: MemberTracker) -> None:
        """End the history of the old cluster, and go on with this server's."""
        for event, sender in self._order.release(self.now_ms):
            self._show(event, sender)
        for other in self.trackers.values():
            if other.error:
                other.reset(other.view.name)
        absent = {url for url, view in self._views.items() if not view.alive}
        is_new_id = tracker.cluster_id not in (0, self.roster.cluster_id)
        which = f", {tracker.cluster_id:x}" if is_new_id else ""
        self._begin_cluster()
        insiders = [one for one in self.responding if not one.is_outsider]
        names = join_with_and(sorted(one.view.name for one in insiders))
        verb = "is" if len(insiders) == 1 else "are"
        text = f"{names} {verb} in a new cluster{which}, as after a restore."
        for one in insiders:
            line = observation("ClusterChanged", text, has_returned=one.url in absent)
            self._show(MemberEvent(one.url, self.now_ms, line, one.view), sender=0)

    def _is_outsider(self, tracker: MemberTracker) -> bool:
        roster = self.roster
        insiders = [one for one in self.responding if one is not tracker and not one.is_outsider]
        if any(are_separate(tracker, one) for one in insiders):
            return True
        if tracker.leader and any(one.leader == tracker.leader for one in insiders):
            return False
        if tracker.cluster_id and roster.cluster_id:
            return tracker.is_outsider or tracker.cluster_id != roster.cluster_id
        known = roster.members.keys() | roster.removed
        mentioned = {tracker.member_id, tracker.leader, *(one.id for one in tracker.listed)}
        return tracker.is_outsider or bool(known and tracker.leader and not known & mentioned)

    def _queue(self, report: Report) -> None:
        trackers = self.trackers.values()
        terms = committed_terms([tracker.status for tracker in trackers if not tracker.error])
        tracker = self.trackers[report.url]
        taken_ids = {one.view.id for one in trackers if one is not tracker and one.status}
        listed = tracker.listed
        events = tracker.read(report, terms, taken_ids)
        if not self._views:
            return
        if not report.error:
            tracker.is_outsider = self._is_outsider(tracker)
            if all(one.is_outsider for one in self.responding):
                self._switch_cluster(tracker)
                return
        if not (report.error or tracker.is_outsider):
            changes = self._update_roster(tracker, listed)
            events += (MemberEvent(report.url, report.at_ms, one, tracker.view) for one in changes)
        for event in events:
            self._order.add(event, [one.view.id for one in trackers])

    def _update_roster(self, tracker: MemberTracker, listed: Sequence[ListedMember]) -> list[Json]:
        self.roster.cluster_id = tracker.cluster_id or self.roster.cluster_id
        if tracker.view.vote:
            self.roster.have_voted.add(tracker.view.id)
        is_leader = tracker.view.role == "leader"
        changes = list(self.roster.update(listed, tracker.listed, is_leader=is_leader))
        for one in self.responding:
            self.roster.set_name(one.view.id, one.view.name)
        return changes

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

    def _members(self) -> tuple[MemberView, ...]:
        """All members by name, including those that only the others tell of."""
        listed = self.roster.members
        by_url = {url: member for member in listed.values() for url in member.client_urls}
        members: dict[int, MemberView] = {}
        has_unidentified = False
        taken_urls = {url for url, tracker in self.trackers.items() if tracker.is_outsider}
        for url, view in self._labeled_views().items():
            has_responded = view.alive or view.term
            if url in by_url and not has_responded:
                members.setdefault(by_url[url].id, replace(view, id=by_url[url].id))
            else:
                members.setdefault(view.id, view)
                has_unidentified |= not has_responded or url in taken_urls
        for member in listed.values():
            if member.id in members:
                members[member.id] = _with_listed_name(members[member.id], member)
            elif not taken_urls.isdisjoint(member.client_urls):
                continue  # its address already has a card
            # Without an address, it may be the server that already has a card under its own.
            elif member.client_urls or not has_unidentified:
                absence = NOT_STARTED if member.is_unstarted else NOT_OBSERVED
                view = placeholder_view(member.id)
                members[member.id] = replace(view, name=member.name, absence=absence)
        for member_id in self.roster.removed & members.keys():
            members[member_id] = replace(members[member_id], absence=REMOVED)
        return tuple(sorted(map(self._with_role, members.values()), key=lambda view: view.name))

    def _labeled_views(self) -> dict[str, MemberView]:
        """If there are several clusters, each card says which one it is in."""
        views = dict(self._views)
        if len(groups := clusters(self.responding)) > 1:
            for number, group in enumerate(groups, 1):
                for one in group:
                    views[one.url] = replace(views[one.url], cluster_label=f"cluster {number}")
        return views

    def _with_role(self, view: MemberView) -> MemberView:
        """Find out whether a member is a learner, if it does not say so itself."""
        if not view.may_be_learner:
            return view
        member = self.roster.members.get(view.id)
        is_voter = view.id in self.roster.have_voted or (member and member.is_learner is False)
        if is_voter or view.vote or view.role != "follower":
            return replace(view, may_be_learner=False)
        # Not from the roster, which misses a promotion once the lists have only IDs.
        listed = (one for tracker in self.responding for one in tracker.listed)
        is_learner = any(one.id == view.id and one.is_learner for one in listed)
        return replace(view, learner=is_learner, may_be_learner=not is_learner)


def _with_listed_name(view: MemberView, member: ListedMember) -> MemberView:
    """An etcd may not tell its own name. With several clusters, the list may mean another."""
    if view.reports_log or view.cluster_label:
        return view
    return replace(view, name=member.published_name or view.name)


def _introduce(members: Sequence[MemberView]) -> str:
    running = [member for member in members if member.alive]
    text = f"Observing {join_with_and([member.name for member in running])}."
    if any(member.cluster_label for member in running):
        return f"{text} They are not one cluster."
    names = {member.id: member.name for member in members}
    newest = max(running, key=lambda member: (member.term, member.leader))
    if newest.alarms:
        return f"{text} The {newest.alarms[0]} alarm is raised."
    if newest.leader in names:
        return f"{text} The leader is {names[newest.leader]}, in term {newest.term}."
    return text if newest.leader else f"{text} No leader is known."
