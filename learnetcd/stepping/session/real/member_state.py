"""The state of an attached member between two status reports, derived from its events.

    status: commit 9      EntriesAccepted 10      CommitLearned 10      status: commit 10
                          last 10, commit 9       last 10, commit 10

Events give only the indexes of entries. Their contents come from the reports on either side.
"""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from learnetcd.stepping.session.build_views.marks import entry_records
from learnetcd.stepping.session.real.member_status import entry_mark
from learnetcd.stepping.session.views import EntryView, Mark, MemberView
from learnetcd.view_model.labels.label import Label, pack_label

Fields = Mapping[str, Any]


def after_event(view: MemberView, kind: str, fields: Fields) -> MemberView:
    """Apply one of a member's events to its Raft state."""
    match kind:
        case "ElectionStarted" if fields["pre_vote"]:
            return _in_role(view, "pre-candidate")
        case "ElectionStarted" | "BecameCandidate" | "CampaignSeen":
            return replace(_in_role(view, "candidate"), term=int(fields["term"]), vote=view.id)
        case "BecameLeader":
            return replace(_in_role(view, "leader", view.id), term=int(fields["term"]))
        case "TermRaised":
            return replace(_in_role(view, "follower"), term=int(fields["new"]), vote=0)
        case "LeaderSteppedDown" | "CandidateGaveUp" | "LeaderForgot":
            return _in_role(view, "follower")
        case "LeaderLearned":
            return _in_role(view, "follower", int(fields["leader"]))
        case "VoteGranted" | "VoteSeen" if not fields.get("pre_vote"):
            return replace(view, vote=int(fields["candidate"]))
        case "LeaderAppended" | "EntriesAccepted":
            return replace(view, last_index=max(view.last_index, int(fields["last"])))
        case "EntriesRemoved":
            last = int(fields["first"]) - 1
            return replace(view, last_index=last, durable_index=min(view.durable_index, last))
        case "EntriesDurable":
            return replace(view, durable_index=int(fields["last"]))
        case "EntryCommitted" | "CommitLearned":
            last = int(fields["last"])
            return replace(view, commit_index=last, last_index=max(view.last_index, last))
        case "EntryApplied":
            return replace(view, applied_index=int(fields["index"]))
        case "SnapshotAccepted":
            index = int(fields["index"])
            return replace(view, snapshot_index=index, last_index=index, commit_index=index)
        case "MatchAdvanced":
            return _with_match_index(view, fields["member"], int(fields["match_index"]))
        case _:
            return view


def _in_role(view: MemberView, role: str, leader: int = 0) -> MemberView:
    return replace(view, role=role, leader=leader, timer=None, votes=(), peers=())


def _with_match_index(view: MemberView, member: int, index: int) -> MemberView:
    peers = []
    for peer in view.peers:
        if peer.member == member:
            next_index = max(peer.next_index, index + 1)
            peers.append(replace(peer, match_index=index, next_index=next_index))
        else:
            peers.append(peer)
    return replace(view, peers=tuple(peers))


def with_contents(view: MemberView, report: MemberView) -> MemberView:
    """Give a state the entries of a report, and its store once the state has caught up with it."""
    indexes = {
        "applied_index": view.applied_index,
        "commit_index": view.commit_index,
        "durable_index": view.durable_index,
    }
    term = view.term
    last_index = view.last_index
    durable_index = view.durable_index

    def entries(first: int, last: int) -> tuple[EntryView, ...]:
        known = report.entries(first, min(last, last_index))
        # A member that stops responding has not reported its last entries.
        unreported = range(max(first, report.last_index + 1), min(last, last_index) + 1)
        known += tuple(_unknown_entry(index, term) for index in unreported)
        return tuple(replace(entry, mark=entry_mark(indexes, entry.index)) for entry in known)

    store = report if report.reports_log and view.applied_index >= report.applied_index else view
    return replace(
        view,
        entries=entries,
        records=lambda n: entry_records(entries(last_index - n + 1, last_index), durable_index),
        after_crash=lambda: f"its log up to at least entry {durable_index}",
        keyspace=store.keyspace,
        v3_store=store.v3_store,
    )


def _unknown_entry(index: int, term: int) -> EntryView:
    text = f"entry {index}"
    label = pack_label(Label(text))
    return EntryView(
        index, term, text, Mark.STORED, conflicts=False, changed=False, packed_label=label
    )
