"""Reports of what changes inside a member."""

from collections.abc import Collection, Iterable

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
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.disks.disk_faults import LYING
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.meters import voters_in
from learnetcd.stepping.stage.steps.reports.report import MAX_NAMED_ENTRIES, Report, entry_names
from learnetcd.stepping.stage.steps.spans import is_log_behind, lost_indexes
from learnetcd.view_model.labels import join_labels, key_label, lease_label
from learnetcd.view_model.model.occurrences import MAX_LISTED_ENTRIES, REMOVALS, ChangeKind, Tally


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
            _report_entries(report, "lost-entries", member, indexes)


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
            tallies = _tallies(report, member, event.voters)
            report.add_change(
                "elected", member, causes=campaign + votes, term=term, tallies=tallies
            )
        case elections.CandidateGaveUp(term=term) if report.step.has(elections.ElectionLost):
            rejections = (f"rejection-{member}-{peer}-{term}" for peer in peers)
            report.add_change("gave-up", member, causes=rejections)
        case elections.CandidateGaveUp():
            report.add_change("gave-up", member)
        case elections.LeaderSteppedDown(old_term=old_term, term=term):
            report.add_change("stepped-down", member, term=term if term > old_term else 0)
        case elections.TransferEnded():
            report.add_change("aborted-transfer", member)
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
    match event:
        case replication.LeaderAppended(first=first, last=last):
            indexes = range(first, last + 1)
            _report_entries(
                report, "appended", member, indexes, _requests_in(report, member, indexes)
            )
        case replication.EntriesAccepted(first=first, last=last) if not event.already_there:
            _report_entries(report, "appended", member, range(first, last + 1))
        case storage.LogSynced() if report.step.saved_indexes:
            indexes = report.step.saved_indexes
            _report_entries(
                report, "saved", member, indexes, entry_names("appended", member, indexes)
            )
        case replication.EntryCommitted(first=first, last=last):
            copies = [
                f"saved-{member}-{last}" if holder == member else f"counted-{member}-{holder}"
                for holder in event.verdict.facts.copies
            ]
            tallies = _tallies(report, member, event.verdict.facts.copies)
            _report_entries(report, "committed", member, range(first, last + 1), copies, tallies)
        case replication.CommitLearned(first=first, last=last):
            leader = report.step.packet.sender if report.step.packet else 0
            causes = [f"committed-{leader}-{last}"]
            _report_entries(report, "learned-commit", member, range(first, last + 1), causes)
        case replication.EntriesRemoved(first=first, last=last):
            _report_entries(report, "discarded", member, range(first, last + 1))
        case replication.SnapshotAccepted(index=index):
            names = [f"saved-{member}-{index}", f"committed-{member}-{index}"]
            report.add_change("installed-snapshot", member, names=names)
        case storage.SnapshotSaved(index=index):
            causes = [f"committed-{member}-{index}"]
            report.add_change("took-snapshot", member, str(index), causes=causes)


def _report_entries(
    report: Report,
    kind: ChangeKind,
    member: int,
    indexes: range,
    causes: Iterable[str] = (),
    tallies: Iterable[Tally] = (),
) -> None:
    is_removal = kind in REMOVALS
    log = GroundTruth(report.span.before if is_removal else report.span.after).logs[member]
    named = indexes[0] if is_removal else indexes[-1]
    listed = indexes if len(indexes) <= MAX_LISTED_ENTRIES else range(0)
    if kind == "saved":  # the log in memory may have replaced what the fsync has saved
        entries = {entry.index: entry for batch in report.step.synced for entry in batch.entries}
    else:
        in_log = range(log.first_index, log.last_index + 1)
        entries = {index: log.entry(index) for index in (named, *listed) if index in in_log}

    def label(index: int) -> str:
        if index in entries:
            return entry_label(entries[index], log)
        return "snapshot" if kind == "saved" else f"entry {index}"

    fact = "committed" if kind == "learned-commit" else kind
    report.add_change(
        kind,
        member,
        label(named),
        indexes=indexes,
        causes=causes,
        names=() if is_removal else entry_names(fact, member, indexes),
        tallies=tallies,
        entries=map(label, listed),
        request=entry_request_id(entries[named]) if named in entries else None,
        is_faked=kind == "saved" and report.span.after.machine(member).disk_fault == LYING,
    )


def _report_service(report: Report, member: int, event: TraceEvent) -> None:
    match event:
        case membership.ConfigurationChanged():
            sizes = map(len, voters_in(report.span.after, member).values())
            tallies = [Tally(majority(size), size) for size in sizes]
            report.add_change("reconfigured", member, tallies=tallies)
        case membership.ReadIndexGiven():
            facts = event.verdict.facts
            replies = (f"confirmed-{member}-{peer}" for peer in facts.answered)
            tallies = _tallies(report, member, {member, *facts.answered})
            report.add_change(
                "confirmed-read", member, causes=replies, tallies=tallies, by_lease=facts.lease
            )
        case membership.ReadDropped():
            report.add_change("dropped-read", member)
        case replication.ProposalDropped():
            report.add_change("dropped-request", member)
        case v3.LeaseTimeUp(lease=lease):
            report.add_change("expired", member, f"lease {lease_label(lease)}")
        case storage.KeysExpired(keys=keys):
            report.add_change("expired", member, join_labels(map(key_label, keys)))


def _tallies(report: Report, member: int, counted: Collection[int]) -> list[Tally]:
    return [
        Tally(len({*counted} & {*voters}), len(voters), group)
        for group, voters in voters_in(report.span.before, member).items()
    ]


def _requests_in(report: Report, member: int, indexes: range) -> list[str]:
    """The names of the requests for some entries, which may have waited for a leader."""
    entries = (_entry(report.span.after, member, index) for index in indexes[-MAX_NAMED_ENTRIES:])
    return [f"request-{entry_request_id(entry)}" for entry in entries if entry]


def _entry(world: World, member: int, index: int) -> Entry | None:
    log = GroundTruth(world).logs[member]
    return log.entry(index) if log.first_index <= index <= log.last_index else None
