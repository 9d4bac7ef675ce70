"""Why: the reason for the beat or the selection, and the five parts of a member.

An entry is committed once the leader knows that a majority has it on disk.
✓ a quorum has stored it
✓ entry is from the current term

Inside S2
HTTP      put x=1 is waiting
Raft      leader, committed up to entry 2
...
"""

from __future__ import annotations

from itertools import zip_longest

from learnetcd.session.explain.subjects import Explanation
from learnetcd.stage.model import Member
from learnetcd.text import count
from learnetcd_tui.canvas import Line
from learnetcd_tui.tabs import store
from learnetcd_tui.tabs.page import Page, clause, item, prose
from learnetcd_tui.tabs.subject import Subject

PARTS_WIDTH = 34
MIN_REASON_WIDTH = 36
"""A pane that has room for both puts them side by side, because it is then also a low one."""
GAP = 3


def draw(subject: Subject, width: int) -> Page:
    """The reason, followed by the member's parts."""
    reason_width = width - PARTS_WIDTH - GAP
    if reason_width < MIN_REASON_WIDTH:
        return Page("", [*_reason(subject, width), Line(), *_parts(subject, width)], anchor=0)
    rows = zip_longest(
        _reason(subject, reason_width), _parts(subject, PARTS_WIDTH), fillvalue=Line()
    )
    lines = [Line().append(left).pad_to(reason_width + GAP).append(right) for left, right in rows]
    return Page("", lines, anchor=0)


def _reason(subject: Subject, width: int) -> list[Line]:
    if subject.explanation is not None:
        return _explanation(subject.explanation, width)
    beat = subject.view.beat
    lines = prose(beat.why or beat.caption, width)
    lines += prose(beat.citation, width, "comment")
    clauses = [found for line in subject.code.lines for found in line.clauses]
    if clauses:
        lines.append(Line())
    for holds, text in clauses:
        lines += clause(holds, text, width)
    return lines


def _explanation(explanation: Explanation, width: int) -> list[Line]:
    """The answer and its reasons. The clauses of one rule share a citation, which follows them."""
    lines = prose(explanation.title, width, "strong")
    following = [citation for _, _, citation in explanation.lines[1:]]
    for (sign, text, citation), next_citation in zip_longest(explanation.lines, following):
        if sign in ("+", "-"):
            lines += clause(sign == "+", text, width)
        elif sign == "~":  # a misconception
            lines += item("~ ", text, width, "down", label_style="dim")
        else:
            lines += item("  ", text, width)
        if citation and citation != next_citation:
            lines += item("  ", citation, width, "comment")
    return lines


def _parts(subject: Subject, width: int) -> list[Line]:
    """One line for each part of the member, in the order in which a write passes through them."""
    members = subject.view.beat.after.members
    member = next((other for other in members if other.id == subject.member), None)
    if member is None:
        return []
    snapshot = f"up to entry {member.snapshot_index}" if member.snapshot_index else "none yet"
    parts = {
        "HTTP": _http(subject, member),
        "Raft": _raft(member),
        "WAL": _wal(subject, member),
        "Store": _store(subject, member),
        "Snapshot": snapshot,
    }
    lines = [Line(f"Inside {member.name}", "title")]
    for name, text in parts.items():
        lines += item(f"{name:9}", text, width, label_style="dim")
    return lines


def _http(subject: Subject, member: Member) -> str:
    if not member.up:
        return "not listening"
    if subject.controller is not None and subject.cluster.is_part:
        return "see Clients, under More"  # the frame does not say which member each one asked
    clients = [client for client in subject.view.beat.after.clients if client.member == member.id]
    if not clients:
        return "no requests"
    waiting = [client for client in clients if client.state == "waiting"]
    client = (waiting or clients)[-1]
    return f"{client.request}: {client.status}"


def _raft(member: Member) -> str:
    if not member.up:
        return member.status
    if not member.commit_index:
        return f"{member.status}, no commits yet"
    return f"committed up to entry {member.commit_index}"


def _wal(subject: Subject, member: Member) -> str:
    if subject.controller is None:
        on_disk = [tile.index for tile in member.log if tile.state != "memory"]
        durable_index = max(on_disk, default=member.snapshot_index)
        unsynced = member.last_index - durable_index
    else:
        durable_index = subject.member_view.durable_index
        unsynced = subject.member_view.unsynced_records
    parts = []
    if durable_index:
        parts.append(f"synced up to entry {durable_index}")
    if unsynced > 0:
        parts.append(f"{count(unsynced, 'record')} not synced yet")
    return "; ".join(parts) or "no entries yet"


def _store(subject: Subject, member: Member) -> str:
    if not member.up:
        return "serves no reads"
    if subject.controller is not None:
        return store.summary(subject)
    applied_index = max((tile.index for tile in member.log if tile.applied), default=0)
    applied_index = max(applied_index, member.snapshot_index)
    return f"applied up to entry {applied_index}" if applied_index else "nothing applied yet"
