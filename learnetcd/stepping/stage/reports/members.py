"""Reports of what changes inside a member."""

from __future__ import annotations

from collections.abc import Collection

from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import (
    TraceEvent,
    elections,
    member_name,
    membership,
    replication,
    storage,
    v3,
)
from learnetcd.stepping.labels import join_labels, key_label, lease_label
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.meters import voters_in
from learnetcd.stepping.stage.occurrences import BY_LEASE, ChangeKind
from learnetcd.stepping.stage.reasons.disks import lost_indexes
from learnetcd.stepping.stage.reasons.elections import is_log_behind
from learnetcd.stepping.stage.reports.report import MAX_NAMED_ENTRIES, Report, entry_names


def report_event(report: Report, member: int, event: TraceEvent) -> None:
    """Report a trace event, if it is a change that the diagram shows."""
    _report_role(report, member, event)
    _report_vote(report, member, event)
    _report_log(report, member, event)
    _report_service(report, member, event)


def report_process(report: Report) -> None:
    """Report that the step's member has stopped, paused or resumed."""
    decision = report.step.decision
    member = world_queries.member_of(decision)
    if isinstance(decision, decisions.Pause):
        report.add_change("paused", member)
    elif isinstance(decision, decisions.Resume):
        report.add_change("resumed", member)
    elif report.step.stops_member:
        kind: ChangeKind = "stopped"
        if isinstance(decision, decisions.Crash) and not (decision.is_clean or decision.is_removed):
            kind = "crashed"
        report.add_change(kind, member, names=[f"down-{member}"])
        if indexes := lost_indexes(report.span.before, report.span.after, member):
            text = _describe(report.span.before, member, indexes[0])
            report.add_change("lost-entries", member, text, indexes=indexes)


def _report_role(report: Report, member: int, event: TraceEvent) -> None:
    peers = report.span.after.member_ids
    campaign = [f"campaign-{member}"]
    match event:
        case elections.ElectionStarted() if isinstance(report.step.decision, decisions.Campaign):
            report.add_change(
                "forced", member, names=campaign, term=0 if event.pre_vote else event.term
            )
        case elections.ElectionStarted(pre_vote=True):
            report.add_change("pre-campaigned", member, names=campaign)
        case elections.ElectionStarted(term=term):
            if isinstance(report.step.decision, decisions.FireTimer):
                report.add_change("timed-out", member, str(term), names=campaign)
            else:
                pre_votes = (f"vote-{member}-{peer}-{term}" for peer in peers)
                report.add_change("campaigned", member, str(term), causes=pre_votes, names=campaign)
        case elections.BecameLeader(term=term):
            votes = [f"vote-{member}-{voter}-{term}" for voter in event.voters]
            tally = _tally(report, member, event.voters)
            report.add_change("elected", member, causes=campaign + votes, term=term, tally=tally)
        case elections.CandidateGaveUp(term=term) if report.step.has(elections.ElectionLost):
            rejections = (f"rejection-{member}-{peer}-{term}" for peer in peers)
            report.add_change("gave-up", member, causes=rejections)
        case elections.CandidateGaveUp():
            report.add_change("gave-up", member)
        case elections.LeaderSteppedDown(old_term=old_term, term=term):
            report.add_change("stepped-down", member, term=term if term > old_term else 0)
        case storage.MemberStarted():
            report.add_change("started", member)


def _report_vote(report: Report, member: int, event: TraceEvent) -> None:
    match event:
        case elections.VoteGranted(candidate=candidate):
            kind: ChangeKind = "pre-voted" if event.pre_vote else "voted"
            names = [f"decided-{member}-{candidate}"]
            report.add_change(kind, member, member_name(candidate), names=names)
        case elections.VoteRefused() if objection := _objection(event):
            report.add_change(objection, member)
        case elections.CandidateIgnored(candidate=candidate):
            report.add_change("ignored", member, member_name(candidate))
        case elections.TermRaised(new=term):
            report.add_change("entered-term", member, str(term))
        case elections.OldTermIgnored(old=term):
            kind = "rejected-old-term" if event.answered else "saw-old-term"
            report.add_change(kind, member, str(term))
        case elections.LeaderLearned(leader=leader):
            report.add_change("followed", member, member_name(leader))


def _objection(event: elections.VoteRefused) -> ChangeKind | None:
    """Why a vote is denied; None if only a student's rule knows."""
    if is_log_behind(event):
        return "has-newer-log"
    if event.verdict.facts.vote:
        return "has-voted"
    return "has-leader" if event.verdict.facts.leader else None


def _report_log(report: Report, member: int, event: TraceEvent) -> None:
    def add(kind: ChangeKind, first: int, last: int, causes: list[str], tally: str = "") -> None:
        indexes = range(first, last + 1)
        names = entry_names("committed" if kind == "learned-commit" else kind, member, indexes)
        text = _describe(report.span.after, member, last)
        report.add_change(
            kind, member, text, indexes=indexes, causes=causes, names=names, tally=tally
        )

    match event:
        case replication.LeaderAppended(first=first, last=last):
            add("appended", first, last, _requests_in(report, member, range(first, last + 1)))
        case replication.EntriesAccepted(first=first, last=last) if not event.already_there:
            add("appended", first, last, [])
        case storage.LogSynced() if report.step.saved_indexes:
            _report_save(report, member)
        case replication.EntryCommitted(first=first, last=last):
            copies = [
                f"saved-{member}-{last}" if holder == member else f"counted-{member}-{holder}"
                for holder in event.verdict.facts.copies
            ]
            add(
                "committed", first, last, copies, _tally(report, member, event.verdict.facts.copies)
            )
        case replication.CommitLearned(first=first, last=last):
            leader = report.step.packet.sender if report.step.packet else 0
            add("learned-commit", first, last, [f"committed-{leader}-{last}"])
        case replication.EntriesRemoved(first=first, last=last):
            text = _describe(report.span.before, member, first)
            report.add_change("discarded", member, text, indexes=range(first, last + 1))
        case replication.SnapshotAccepted(index=index):
            names = [f"saved-{member}-{index}", f"committed-{member}-{index}"]
            report.add_change("installed-snapshot", member, names=names)
        case storage.SnapshotSaved(index=index):
            causes = [f"committed-{member}-{index}"]
            report.add_change("took-snapshot", member, str(index), causes=causes)


def _report_save(report: Report, member: int) -> None:
    """Name what the fsync has saved, even if the log in memory has replaced it since."""
    indexes = report.step.saved_indexes
    entries = {entry.index: entry for batch in report.step.synced for entry in batch.entries}
    text = "snapshot"
    if last := entries.get(indexes[-1]):
        text = entry_label(last, GroundTruth(report.span.after).logs[member])
    causes = entry_names("appended", member, indexes)
    names = entry_names("saved", member, indexes)
    report.add_change("saved", member, text, indexes=indexes, causes=causes, names=names)


def _report_service(report: Report, member: int, event: TraceEvent) -> None:
    match event:
        case membership.ConfigurationChanged():
            sizes = map(len, voters_in(report.span.after, member).values())
            tally = " and ".join(f"{majority(size)} of {size}" for size in sizes)
            report.add_change("reconfigured", member, tally=tally)
        case membership.ReadIndexGiven():
            facts = event.verdict.facts
            replies = (f"confirmed-{member}-{peer}" for peer in facts.answered)
            tally = BY_LEASE if facts.lease else _tally(report, member, {member, *facts.answered})
            report.add_change("confirmed-read", member, causes=replies, tally=tally)
        case membership.ReadDropped():
            report.add_change("dropped-read", member)
        case replication.ProposalDropped():
            report.add_change("dropped-request", member)
        case v3.LeaseTimeUp(lease=lease):
            report.add_change("expired", member, f"lease {lease_label(lease)}")
        case storage.KeysExpired(keys=keys):
            report.add_change("expired", member, join_labels(map(key_label, keys)))


def _tally(report: Report, member: int, counted: Collection[int]) -> str:
    """`2 of 3`, or in a joint configuration `2 of 3 old, 3 of 3 new`."""
    return ", ".join(
        f"{len({*counted} & {*voters})} of {len(voters)} {group}".strip()
        for group, voters in voters_in(report.span.before, member).items()
    )


def _requests_in(report: Report, member: int, indexes: range) -> list[str]:
    """The names of the requests for some entries, which may have waited for a leader."""
    entries = (_entry(report.span.after, member, index) for index in indexes[-MAX_NAMED_ENTRIES:])
    return [f"request-{entry_request_id(entry)}" for entry in entries if entry]


def _describe(world: World, member: int, index: int) -> str:
    entry = _entry(world, member, index)
    return entry_label(entry, GroundTruth(world).logs[member]) if entry else f"entry {index}"


def _entry(world: World, member: int, index: int) -> Entry | None:
    log = GroundTruth(world).logs[member]
    return log.entry(index) if log.first_index <= index <= log.last_index else None
