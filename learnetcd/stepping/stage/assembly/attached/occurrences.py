"""The arrows and notes for an event of an attached server.

A message is drawn when its receiver reports it, so an etcd, which reports none, has only notes.
Heartbeats are left out.
"""

from collections.abc import Sequence

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.labels.reported import parse_entry
from learnetcd.stepping.session.real.hidden_values import HIDDEN
from learnetcd.stepping.session.real.remote_events import RemoteStep
from learnetcd.stepping.session.real.status_changes import STATUS
from learnetcd.stepping.stage.frames import client_from_view
from learnetcd.view_model.labels import Label, abbreviation
from learnetcd.view_model.model.message_labels import Gist
from learnetcd.view_model.model.occurrences import (
    AS_LEADER,
    Change,
    ChangeKind,
    MessageKind,
    Occurrence,
    Party,
    Transit,
)

CLIENT = "client"
MAX_NAMED_ENTRIES = 50
"""Of a longer range of entries, only the last ones can be found as causes."""
MEMBERSHIP_NOTES: dict[str, ChangeKind] = {
    "added": "added-member",
    "started": "saw-member-start",
    "promoted": "promoted-member",
    "removed": "removed-member",
}


def occurrences_of(step: RemoteStep) -> list[Occurrence]:
    """What to draw for a step."""
    builder = _Builder(step)
    try:
        for add in (_add_observation, _add_election, _add_replication, _add_request):
            add(builder, step)
    except LookupError, TypeError, ValueError:  # another release may trace other fields
        return []
    return builder.occurrences


def entry_text(step: RemoteStep, index: int) -> str:
    """The label of an entry of the step's member, or else its index."""
    member = step.member(step.narration.member)
    entries = member.entries(index, index) if member else ()
    return entries[0].label if entries else abbreviation(f"entry {index}", str(index))


def key_change_text(step: RemoteStep) -> str:
    """`x=1`, `delete x`, or only `x` if its value is hidden."""
    change = step.fields["change"].removeprefix("set ")
    return parse_entry(change.removesuffix(HIDDEN))  # the room is better spent on the key


class _Builder:
    """Collects the occurrences of a step. Each is a cause of the next."""

    def __init__(self, step: RemoteStep) -> None:
        self.occurrences: list[Occurrence] = []
        self.member = step.narration.member
        self._step = step

    def name(self, member: int) -> str:
        view = self._step.member(member)
        return view.name if view else member_name(member)

    def arrow(
        self,
        kind: MessageKind,
        link: tuple[Party, Party],
        label: str,
        causes: Sequence[str] = (),
        names: Sequence[str] = (),
    ) -> None:
        if all(isinstance(party, str) or self._step.member(party) for party in link):
            sent = Transit(*self._identity(), "sent", kind, *link, label, self._causes(causes))
            self.occurrences += [sent, sent._replace(phase="arrived", names=tuple(names))]

    def note(
        self,
        kind: ChangeKind,
        text: str = "",
        causes: Sequence[str] = (),
        names: Sequence[str] = (),
        indexes: range = range(0),
    ) -> None:
        change = Change(*self._identity(), kind, self.member, text, indexes)
        self.occurrences.append(change._replace(causes=self._causes(causes), names=tuple(names)))

    def _identity(self) -> tuple[str, int, int]:
        number = self._step.number
        return f"event-{number}-{len(self.occurrences)}", number, self._step.narration.at_ms

    def _causes(self, causes: Sequence[str]) -> tuple[str, ...]:
        return *causes, *(previous.id for previous in self.occurrences[-1:])


def _add_observation(add: _Builder, step: RemoteStep) -> None:
    match step.kind:
        case "Unreachable":
            add.note("unreachable", step.fields["absence"])
        case "ClusterChanged" if not step.fields["has_returned"]:
            add.note("new-cluster")
        case "Reachable" | "ClusterChanged":
            member = step.member(add.member)
            add.note("reachable", AS_LEADER if member and member.role == "leader" else "")
            if step.kind == "ClusterChanged":
                add.note("new-cluster")
        case "Skipped":
            add.note("skipped", f"{step.fields['count']:,}")
        case "MembersChanged":
            add.note(MEMBERSHIP_NOTES[step.fields["change"]], step.fields["name"])
        case "AlarmRaised":
            add.note("alarm", step.fields["alarm"])
        case "AlarmCleared":
            add.note("alarm-cleared", step.fields["alarm"])
        case "KeyChanged":
            add.note("applied", key_change_text(step), [f"commit-at-{add.member}"])


def _add_election(add: _Builder, step: RemoteStep) -> None:
    me = add.member
    fields = step.fields
    match step.kind:
        case "ElectionStarted" if fields["pre_vote"]:
            add.note("pre-campaigned", names=[f"campaign-{me}"])
        case "ElectionStarted" | "CampaignSeen":
            kind: ChangeKind = "timed-out" if "timer" in fields.get("reason", "") else "campaigned"
            add.note(kind, str(fields["term"]), names=[f"campaign-{me}"])
        case "VoteGranted" | "VoteRefused":
            candidate = fields["candidate"]
            label = Gist("pre-vote" if fields["pre_vote"] else "vote-request").on_arrow
            names = [f"vote-{me}"]
            add.arrow("vote-request", (candidate, me), label, [f"campaign-{candidate}"], names)
            if step.kind == "VoteGranted":
                kind = "pre-voted" if fields["pre_vote"] else "voted"
                add.note(kind, add.name(candidate), names=names)
        case "VoteSeen":
            candidate = fields["candidate"]
            add.note("voted", add.name(candidate), [f"campaign-{candidate}"])
        case "VoteCounted" if fields["voter"] != me:
            _add_ballot(add, step)
        case "BecameLeader":
            ballots = (f"ballot-{voter}-{me}" for voter in fields.get("voters", ()))
            add.note("elected", "", [f"campaign-{me}", *ballots], [f"leader-{me}"])
        case "LeaderLearned":
            add.note("followed", add.name(fields["leader"]), [f"leader-{fields['leader']}"])
        case "LeaderSteppedDown":
            add.note("stepped-down")
        case "CandidateGaveUp":
            add.note("gave-up")
        case "LeaderForgot":
            add.note("lost-leader")


def _add_ballot(add: _Builder, step: RemoteStep) -> None:
    voter = step.fields["voter"]
    candidate = step.member(add.member)
    kind: MessageKind = "ballot" if step.fields["granted"] else "crossed-ballot"
    is_pre_vote = kind == "ballot" and candidate and candidate.role == "pre-candidate"
    label = Gist("pre-ballot" if is_pre_vote else kind).on_arrow
    add.arrow(kind, (voter, add.member), label, [f"vote-{voter}"], [f"ballot-{voter}-{add.member}"])


def _add_replication(add: _Builder, step: RemoteStep) -> None:
    me = add.member
    fields = step.fields
    match step.kind:
        case "MatchAdvanced" if fields["member"] != me:
            sender = fields["member"]
            index = fields["match_index"]
            causes = [f"saved-{sender}-{index}"]
            label = Gist("ack", index).on_arrow
            add.arrow("ack", (sender, me), label, causes, [f"ack-{sender}-{index}"])
        case "AppendRefused":
            label = Gist("unknown-entries").on_arrow
            add.arrow("entry", (fields["leader"], me), label, names=[f"mismatch-{me}"])
        case "NextIndexMovedBack":
            label = Gist("reject").on_ring
            add.arrow("reject", (fields["member"], me), label, [f"mismatch-{fields['member']}"])
        case "SnapshotAccepted":
            add.arrow("snapshot", (fields["leader"], me), Gist("snapshot").on_arrow)
            add.note("installed-snapshot", str(fields["index"]))
        case "SnapshotSaved":
            add.note("took-snapshot", str(fields["index"]))
        case _ if "first" in fields and fields["first"] <= fields["last"]:
            _add_entries(add, step, range(fields["first"], fields["last"] + 1))


def _add_entries(add: _Builder, step: RemoteStep, indexes: range) -> None:
    def each(name: str) -> list[str]:
        return [f"{name}-{index}" for index in indexes[-MAX_NAMED_ENTRIES:]]

    me = add.member
    last = indexes[-1]
    text = entry_text(step, last)
    # A check mark would suggest that a write has succeeded, which a status does not tell: an alarm
    # may be unreadable or not yet read, and a write without permission is also committed.
    is_polled = step.line.get("cause") == STATUS
    match step.kind:
        case "LeaderAppended":
            causes = []
            if sender := step.line.get("sender"):
                label = Gist("unknown-forward").on_arrow
                add.arrow("other", (sender, me), label, [f"request-at-{sender}"])
            elif step.fields["empty"]:
                causes = [f"leader-{me}"]
            elif step.line.get("cause") == "RequestSubmitted":
                causes = [f"request-at-{me}"]
            add.note("appended", text, causes, each(f"entry-{me}"), indexes)
        case "EntriesAccepted":
            leader = step.fields["leader"]
            label = text if len(indexes) == 1 else Gist("entries", len(indexes)).on_arrow
            add.arrow("entry", (leader, me), label, [f"entry-{leader}-{last}"], each(f"entry-{me}"))
        case "EntriesRemoved":
            add.note("discarded", f"entry {indexes[0]}", indexes=indexes)
        case "EntriesDurable":
            add.note("saved", text, [f"entry-{me}-{last}"], each(f"saved-{me}"), indexes)
        case "EntryCommitted":
            copies = [f"saved-{me}-{last}", *(f"ack-{member.id}-{last}" for member in step.members)]
            kind: ChangeKind = "reported-commit" if is_polled else "committed"
            add.note(kind, text, copies, [*each("commit"), f"commit-at-{me}"], indexes)
        case "CommitLearned":
            kind = "reported-learning" if is_polled else "learned-commit"
            add.note(kind, text, [f"commit-{last}"], [f"commit-at-{me}"], indexes)


def _add_request(add: _Builder, step: RemoteStep) -> None:
    me = add.member
    client = client_from_view(step.client) if step.client else None
    match step.kind:
        case "RequestReceived" if client:
            names = [f"request-{client.id}", f"request-at-{me}"]
            add.arrow("request", (CLIENT, me), client.request, names=names)
        case "RequestAnswered" | "LocalReadAnswered" | "RequestTimedOut" if client:
            causes = [f"request-{client.id}"]
            if step.kind == "RequestAnswered" and client.state == "ok":
                is_read = Label(client.request).verb == "get"
                causes.append(f"read-at-{me}" if is_read else f"commit-at-{me}")
            add.arrow("response", (me, CLIENT), client.response, causes)
        case "ReadIndexGiven":
            reader = step.fields["member"]
            causes = [f"request-at-{reader}"]
            if reader != me:
                add.arrow("other", (reader, me), Gist("read-request").on_arrow, causes)
            add.note("confirmed-read", "", causes, [f"read-at-{reader}"])
        case "ProposalDropped":
            add.note("dropped-request")
        case "ProposalHeld" if "know of a leader" not in step.fields["reason"]:
            add.note("queued")
        case "ProposalHeld" | "ReadDropped":
            add.note("dropped-read")
