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

from learnetcd.controller.explanations import explain_target
from learnetcd.errors import UserError
from learnetcd.pages import store
from learnetcd.pages.causes import add_causes
from learnetcd.pages.page import Clause, Heading, Page, Row
from learnetcd.pages.subject import Subject
from learnetcd.session.explain.subjects import Explanation
from learnetcd.stage.model import Member
from learnetcd.text import count

LASTING_KINDS = ("entry", "client", "message", "lease")
"""The fate of such a selection unfolds as the run moves, so Why keeps explaining it."""
UNEXPLAINED_KINDS = ("row", "record", "step")


def build(subject: Subject, page: Page) -> None:
    """The reason, followed by a row's causes or the member's parts."""
    page.starts_over = True
    if explanation := subject.answer or _explain_selection(subject):
        _explanation(explanation, page)
    else:
        _reason(subject, page)
    selected = subject.selected
    if selected and selected.kind == "row":
        add_causes(subject, selected, page)
    elif selected and selected.kind == "message":
        return  # it is between two members, and its story needs the room
    elif subject.beat.verdicts is None:  # a table of logs does not say what its members know
        _parts(subject, page)


def _explain_selection(subject: Subject) -> Explanation | None:
    controller = subject.controller
    selected = subject.selected
    if controller is None or selected is None or selected.kind in UNEXPLAINED_KINDS:
        return None
    if selected.kind not in LASTING_KINDS and controller.selected_at != subject.cluster.step:
        return None
    try:
        return explain_target(subject.session, selected)
    except UserError:  # it does not exist at this step, or the servers run elsewhere
        return None


def _reason(subject: Subject, page: Page) -> None:
    beat = subject.beat
    for line in (beat.why or beat.caption).split("\n"):
        page.say(line)
    page.say(beat.citation, "comment")
    if clauses := [found for line in subject.code.lines for found in line.clauses]:
        page.add(Heading())
    for holds, text in clauses:
        page.add(Clause(holds, text))


def _explanation(explanation: Explanation, page: Page) -> None:
    """The answer and its reasons. The clauses of one rule share a citation, which follows them."""
    page.say(explanation.title, "strong")
    following = [citation for _, _, citation in explanation.lines[1:]]
    for (sign, text, citation), next_citation in zip_longest(explanation.lines, following):
        if sign in ("+", "-"):
            page.add(Clause(sign == "+", text))
        elif sign == "~":  # a misconception
            page.add(Row(text, "down", label="~"))
        else:
            page.add(Row(text, label=" "))
        if citation and citation != next_citation:
            page.add(Row(citation, "comment", label=" "))


def _parts(subject: Subject, page: Page) -> None:
    """One line for each part of the member, in the order in which a write passes through them."""
    members = subject.beat.after.members
    member = next((other for other in members if other.id == subject.member), None)
    if member is None:
        return
    parts = {
        "HTTP": _http(subject, member) if member.up else "not listening",
        "Raft": _raft(member) if member.up else member.status,
        "WAL": _wal(subject, member),
        "Store": _store(subject, member) if member.up else "serves no reads",
        "Snapshot": f"up to entry {member.snapshot_index}" if member.snapshot_index else "none yet",
    }
    page.add(Heading(f"Inside {member.name}", is_aside=True))
    for name, text in parts.items():
        page.add(Row(text, label=name))


def _raft(member: Member) -> str:
    """A member's commit index is only what it knows, whereas its tiles show the truth."""
    index = max((tile.index for tile in member.log if tile.state == "committed"), default=0)
    if index > member.commit_index:
        return f"entry {index} is committed, but {member.name} does not know that yet"
    if member.commit_index:
        return f"committed up to entry {member.commit_index}"
    return f"{member.status}, no commits yet"


def _http(subject: Subject, member: Member) -> str:
    if subject.controller is not None and subject.cluster.is_part:
        return "see Clients, under More"  # the frame does not say which member each one asked
    clients = [client for client in subject.beat.after.clients if client.member == member.id]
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
    lines = subject.lines_about("store")
    if not lines:
        applied_index = max((tile.index for tile in member.log if tile.applied), default=0)
        return f"applied up to entry {applied_index}" if applied_index else "not visible from here"
    shown = ", ".join(lines[: store.SUMMARY_KEYS])
    return f"{shown}, …" if len(lines) > store.SUMMARY_KEYS else shown
