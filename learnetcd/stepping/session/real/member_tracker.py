"""The member tracker: turns one server's reports into events, each with the state that follows."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from learnetcd.etcd.server.observe.reports import Arrival, Report
from learnetcd.etcd.server.observe.trace_client import MEMBER
from learnetcd.stepping.session.real import etcd_status
from learnetcd.stepping.session.real.member_state import after_event, with_contents
from learnetcd.stepping.session.real.member_status import (
    NOT_OBSERVED,
    REMOVED,
    UNREACHABLE,
    placeholder_view,
    view_with_changes,
)
from learnetcd.stepping.session.real.roster import ListedMember, Roster
from learnetcd.stepping.session.real.status_changes import (
    alarm_changes,
    observation,
    status_changes,
)
from learnetcd.stepping.session.views import MemberView, TimerView
from learnetcd.util.text import count, printable

Json = dict[str, Any]

MALFORMED_JSON_ERRORS = (LookupError, TypeError, ValueError, AttributeError)
"""What reading a response can raise if it does not have the expected structure."""


class MemberEvent(NamedTuple):
    """An event of one server, and its state afterward."""

    url: str
    at_ms: int
    line: Json
    """Empty for a status, which updates the state without being a step."""
    view: MemberView


class MemberTracker:
    """What one server has reported so far."""

    def __init__(self, url: str, number: int, roster: Roster) -> None:
        """`number` stands in for the member's ID until it responds."""
        self.url = url
        self._number = number
        self._roster = roster
        self.error = "it has not responded yet"
        self.complete_until_ms = 0
        """Everything that the member did before this time has been reported."""
        self.reset(urlsplit(url).netloc)

    def reset(self, name: str) -> None:
        """Know nothing about the server, except what to call it."""
        self.view = replace(placeholder_view(self._number), name=name)
        self.status: Json = {}
        self.listed: tuple[ListedMember, ...] = ()
        self.listed_at_ms = 0
        """When `listed` last changed."""
        self.cluster_id = 0
        """0 if it is unknown."""
        self.member_id = self.leader = 0
        """As reported. The view has a stand-in for an ID that another server has too."""
        self.fingerprint = ""
        """Differs only between different servers."""
        self.is_outsider = False
        """Whether it is in another cluster than the roster's."""
        self._reported = self.view
        """The view of `status`."""

    @property
    def is_removed(self) -> bool:
        """Whether its member has been seen to be removed, which it may not know yet."""
        return self.member_id in self._roster.removed

    def read(
        self, report: Report, committed_terms: dict[int, int], taken_ids: set[int]
    ) -> list[MemberEvent]:
        """Process a report; raise one of `MALFORMED_JSON_ERRORS` if it makes no sense."""
        earlier = self._reported
        if not report.error:
            status = report.responses.get(MEMBER) or etcd_status.parse_status(report.responses)
            self._identify(status)
            if self.member_id in taken_ids:
                own = [name for name in ("id", "leader", "vote") if status[name] == self.member_id]
                status = status | dict.fromkeys(own, self._number)
            listed = self.listed
            self._parse(self._with_name(status), committed_terms)
            if self.listed != listed or self.error:
                self.listed_at_ms = report.at_ms
        self.error = printable(report.error)
        self.complete_until_ms = report.asked_at_ms
        if not self.view.alive:
            return list(self._while_absent(report))
        traced = [event for event in report.events if "kind" in event.line]
        events = list(self._follow_trace(traced, earlier))
        events += (self._apply(line, report.at_ms) for line in self._observations(report))
        if report.error:
            return [*events, self._lose_contact(report)]
        self.view = self._reported
        return [*events, MemberEvent(self.url, report.at_ms, {}, self.view)]

    def _identify(self, status: Json) -> None:
        member_id = int(status["id"])
        if member_id == self.member_id or member_id in self._roster.removed:
            self.is_outsider |= self._has_started_over(status)
        if self.error or status.get("cluster_id"):  # a running server stays in its cluster
            self.cluster_id = int(status.get("cluster_id", 0))
        self.member_id = member_id
        self.leader = int(status["leader"])
        self.fingerprint = f"{status.get('name')} {status.get('command_line')}"

    def _has_started_over(self, status: Json) -> bool:
        """A restore with the old token keeps the IDs, but the terms and the log begin again."""
        old = self._reported
        # After a crash, the commit index may lag until a leader has committed an entry. An etcd
        # does not respond before that.
        is_current = status["leader"] and (status["term"] == old.term or not old.reports_log)
        has_lost_entries = is_current and status["commit_index"] < old.commit_index
        return bool(self.error and (status["term"] < old.term or has_lost_entries))

    def _with_name(self, status: Json) -> Json:
        """An etcd that serves no member list, as a learner, may not tell its own name."""
        if status.get("name") != "":
            return status
        member = self._roster.members.get(status["id"])
        name = member.published_name if member else ""
        return status | {"name": name or urlsplit(self.url).netloc}

    def _parse(self, status: Json, committed_terms: dict[int, int]) -> None:
        timer = status["timer"]
        if status == self.status | {"timer": timer}:  # share the log and the keys between steps
            self._reported = replace(self._reported, timer=TimerView(**timer) if timer else None)
            return
        view = view_with_changes(status, committed_terms, self._reported)
        view.keyspace(1)  # check that both stores can be rendered
        view.v3_store(1)
        self.listed = tuple(_listed_members(status))
        self.status = status
        self._reported = view

    def _while_absent(self, report: Report) -> Iterator[MemberEvent]:
        if not report.error:
            view = self.view = self._reported
            role = "learner" if view.learner else view.role
            text = f"{view.name} responds now: it reports being a {role} in term {view.term}."
            if view.may_be_learner and role == "follower":
                text = f"{view.name} responds now, in term {view.term}."
            if report.missed:
                text += f" The watch missed {count(report.missed, 'revision')}."
            yield MemberEvent(self.url, report.at_ms, observation("Reachable", text), view)
        elif replacement := self._replacement():
            self.view = replace(placeholder_view(replacement.id), name=replacement.name)
            yield self._lose_contact(report)
        elif report.is_rejection != (self.view.absence == NOT_OBSERVED):  # it fails in a new way
            yield self._lose_contact(report)

    def _replacement(self) -> ListedMember | None:
        """The member that has taken over this address from a removed one."""
        if self.view.id not in self._roster.removed:
            return None
        members = self._roster.members.values()
        return next((member for member in members if self.url in member.client_urls), None)

    def _follow_trace(self, trace: Sequence[Arrival], earlier: MemberView) -> Iterator[MemberEvent]:
        """Until the member discards entries, its log is that of the earlier status."""
        removals = sum(line["kind"] == "EntriesRemoved" for _, line in trace)
        for at_ms, line in trace:
            if line["kind"] == "EntriesRemoved":
                removals -= 1
            yield self._apply(line, at_ms, earlier if removals else None)

    def _observations(self, report: Report) -> Iterator[Json]:
        """What the trace has not told, if there is one."""
        before = self.view
        name = before.name
        if not report.error:
            yield from status_changes(before, self._reported)
        if report.missed:
            what = count(report.missed, "revision")
            text = f"The watch on {name} was interrupted, and missed the changes of {what}."
            yield observation("Skipped", text, count=report.missed)
        if report.skipped:
            what = count(report.skipped, "event" if self.view.reports_log else "key change")
            text = f"Skipped {what} of {name}, which came too fast to show."
            yield observation("Skipped", text, count=report.skipped)
        for _, line in report.events:
            if "kind" not in line:
                yield etcd_status.event_to_trace_line(line, name)
        if not report.error:
            yield from alarm_changes(before, self._reported)

    def _apply(self, line: Json, at_ms: int, contents: MemberView | None = None) -> MemberEvent:
        view = after_event(self.view, line["kind"], line.get("fields", {}))
        if (
            line["kind"] in ("KeyChanged", "Skipped", "AlarmRaised", "AlarmCleared")
            and not self.error
        ):
            self.view = self._reported  # these follow all changes of the status
        elif view is not self.view:
            self.view = with_contents(view, contents or self._reported)
        return MemberEvent(self.url, at_ms, line, self.view)

    def _lose_contact(self, report: Report) -> MemberEvent:
        """Whether it has crashed, is frozen or is only cut off from us, nobody can tell."""
        view = self.view
        absence = NOT_OBSERVED if report.is_rejection else UNREACHABLE
        if view.id not in self._roster.removed:
            who = f"The leader, {view.name}," if view.role == "leader" else view.name
            text = f"{who} is {absence}: {self.error}."
        elif view.alive and not report.is_rejection:
            absence = REMOVED
            text = f"{view.name} no longer responds: a removed member shuts down."
        else:  # perhaps a replacement that no member lists yet
            text = f"The server at {view.name}'s former address is {absence}: {self.error}."
        self.view = replace(
            view, alive=False, role="down", absence=absence, timer=None, votes=(), peers=()
        )
        line = observation("Unreachable", text, absence=absence)
        return MemberEvent(self.url, report.at_ms, line, self.view)


def _listed_members(status: Json) -> Iterator[ListedMember]:
    """A trace stream names the learners separately, and those of earlier releases not at all."""
    for member in status.get("members", ()):
        member_id, name, urls, is_learner = ListedMember(*member)
        if "learners" in status:
            is_learner = member_id in status["learners"]
        yield ListedMember(int(member_id), printable(name), tuple(map(printable, urls)), is_learner)
