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
from learnetcd_tui.canvas import side_by_side
from learnetcd_tui.tabs import store
from learnetcd_tui.tabs.page import Page
from learnetcd_tui.tabs.subject import Subject

PARTS_WIDTH = 34
MIN_REASON_WIDTH = 36
"""A pane that has room for both puts them side by side, because it is then also a low one."""
GAP = 3


def draw(subject: Subject, page: Page) -> None:
    """The reason, followed by the member's parts."""
    page.anchor = 0
    reason = Page(page.width - PARTS_WIDTH - GAP)
    if reason.width < MIN_REASON_WIDTH:
        _reason(subject, page)
        _parts(subject, page)
        return
    parts = Page(PARTS_WIDTH)
    _reason(subject, reason)
    _parts(subject, parts)
    page.lines = side_by_side(reason.lines, parts.lines, reason.width + GAP)


def _reason(subject: Subject, page: Page) -> None:
    if subject.explanation is not None:
        _explanation(subject.explanation, page)
        return
    beat = subject.view.beat
    for line in (beat.why or beat.caption).split("\n"):
        page.add(line)
    page.add(beat.citation, "comment")
    if clauses := [found for line in subject.code.lines for found in line.clauses]:
        page.begin_part()
    for holds, text in clauses:
        page.clause(holds, text)


def _explanation(explanation: Explanation, page: Page) -> None:
    """The answer and its reasons. The clauses of one rule share a citation, which follows them."""
    page.add(explanation.title, "strong")
    following = [citation for _, _, citation in explanation.lines[1:]]
    for (sign, text, citation), next_citation in zip_longest(explanation.lines, following):
        if sign in ("+", "-"):
            page.clause(sign == "+", text)
        elif sign == "~":  # a misconception
            page.add(text, "down", label="~ ", label_style="dim")
        else:
            page.add(text, label="  ")
        if citation and citation != next_citation:
            page.add(citation, "comment", label="  ")


def _parts(subject: Subject, page: Page) -> None:
    """One line for each part of the member, in the order in which a write passes through them."""
    members = subject.view.beat.after.members
    member = next((other for other in members if other.id == subject.member), None)
    if member is None:
        return
    committed = f"committed up to entry {member.commit_index}"
    if not member.commit_index:
        committed = f"{member.status}, no commits yet"
    parts = {
        "HTTP": _http(subject, member) if member.up else "not listening",
        "Raft": committed if member.up else member.status,
        "WAL": _wal(subject, member),
        "Store": _store(subject, member) if member.up else "serves no reads",
        "Snapshot": f"up to entry {member.snapshot_index}" if member.snapshot_index else "none yet",
    }
    page.begin_part(f"Inside {member.name}")
    for name, text in parts.items():
        page.add(text, label=f"{name:9}", label_style="dim")


def _http(subject: Subject, member: Member) -> str:
    if subject.controller is not None and subject.cluster.is_part:
        return "see Clients, under More"  # the frame does not say which member each one asked
    clients = [client for client in subject.view.beat.after.clients if client.member == member.id]
    if not clients:
        return "no requests"
    waiting = [client for client in clients if client.state == "waiting"]
    client = (waiting or clients)[-1]
    return f"{client.request}: {client.status}"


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
    if subject.controller is not None:
        return store.summary(subject)
    applied_index = max((tile.index for tile in member.log if tile.applied), default=0)
    applied_index = max(applied_index, member.snapshot_index)
    return f"applied up to entry {applied_index}" if applied_index else "nothing applied yet"
