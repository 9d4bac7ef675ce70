"""Remarks: why the logs, the stores and the requests of the user's own run look as they do.

    S1's store is missing x=2        put x=3 was lost on its way to S2

A caption reports one event, but its consequences last. In a scene, the author's captions recall
them. A view shows as many remarks as fit, the most important first.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import TYPE_CHECKING

from learnetcd.stepping.labels import Label, fit_label
from learnetcd.stepping.labels.requests import message_label
from learnetcd.util.text import count, join_with_and

if TYPE_CHECKING:
    from learnetcd.stepping.stage.model import Frame, Member
    from learnetcd.stepping.stage.stores import Stores

MAX_LABEL_WIDTH = 16
MAX_LISTED = 3


def remarks_on(frame: Frame) -> tuple[str, ...]:
    """The remarks of a frame. Only one with stores has any."""
    if frame.stores is None:
        return ()
    remarks = [
        *_describe_need(frame),
        *(_describe_inbox(member) for member in frame.members if member.inbox),
        _describe_uncommitted_write(frame),
        _describe_other_requests(frame),
        _describe_restarts(frame),
        _describe_logged_read(frame),
        _describe_resends(frame),
        _describe_unapplied_write(frame),
    ]
    if lag := _describe_lag(frame, frame.stores):
        # It matters most if no store is left to compare with.
        is_evident = any(row.state == "current" for row in frame.stores.rows)
        remarks.insert(len(remarks) if is_evident else 0, lag)
    # A need is on the client's card, where it looks like something that the client knows.
    need = frame.need_of(frame.client)
    if need and not need.is_lost:
        remarks.append("the client cannot see why it waits")
    return tuple(filter(None, remarks))


def _describe_need(frame: Frame) -> list[str]:
    client = frame.client
    need = frame.need_of(client)
    if not (client and need and need.remark):
        return []
    cause = f"{_fit(client.request)} {need.remark}"
    return [cause, "its client is not told"] if need.is_lost else [cause]


def _describe_other_requests(frame: Frame) -> str:
    """Name the requests that a card only counts."""
    others = [one for one in frame.clients if one.state == "waiting" and one is not frame.client]
    lost = {need.client for need in frame.needs if need.is_lost}
    labels = [_fit(message_label(one.request)) for one in others if one.id not in lost]
    # A lost write is in no log, so its name below the stores would suggest a loss of data.
    if len(labels) < len(others) and (labels or frame.client):
        text = count(len(others) - len(labels), "lost request")
        labels = [f"{_join(labels)}, and {text}" if labels else text]
    return f"{'also waiting' if frame.client else 'waiting'}: {_join(labels)}" if labels else ""


def _describe_inbox(member: Member) -> str:
    labels = Counter(map(_fit, member.inbox))
    inputs = [text if copies == 1 else f"{copies}× {text}" for text, copies in labels.items()]
    return f"{member.name} has yet to handle {_join(inputs)}"


def _describe_restarts(frame: Frame) -> str:
    names = [member.name for member in _relearning_members(frame)]
    return f"{join_with_and(names)} restarted, and must relearn what is committed" if names else ""


def _describe_lag(frame: Frame, stores: Stores) -> str:
    """What the stores lack, unless a restart explains all of them."""
    behind = {row.member for row in stores.rows if row.state == "behind"}
    if not stores.missing or behind <= {member.id for member in _relearning_members(frame)}:
        return ""
    names = [frame.name(member) for member in sorted(behind)]
    if len(names) == 1:
        return f"{names[0]}'s store is missing {_fit(stores.missing)}"
    return f"the stores of {join_with_and(names)} are missing {_fit(stores.missing)}"


def _relearning_members(frame: Frame) -> list[Member]:
    return [one for one in frame.members if one.up and any(tile.is_forgotten for tile in one.log)]


def _describe_uncommitted_write(frame: Frame) -> str:
    """Why the latest write that a majority has on disk is not committed."""
    tiles = [tile for member in frame.members for tile in member.log]
    committed = max((tile.index for tile in tiles if tile.is_committed), default=0)
    uncommitted = (tile for tile in tiles if tile.state == "disk" and tile.index > committed)
    copies = Counter(
        (one.index, one.term, one.text) for one in uncommitted if Label(one.text).pairs
    )
    replicated = [entry for entry, total in copies.items() if 2 * total > len(frame.members)]
    if not replicated or frame.is_at_risk:
        return ""
    _, term, text = max(replicated)
    leader = next((one for one in frame.members if (one.role, one.term) == ("leader", term)), None)
    if leader is None:  # Raft §5.4.2
        return f"{_fit(text)} can commit only with an entry of a later term"
    if not leader.inbox and all(link.a_to_b and link.b_to_a for link in frame.links):
        return ""  # the acknowledgments are on their way, as in every write
    return f"{leader.name} has counted too few acks for {_fit(text)}"


def _describe_logged_read(frame: Frame) -> str:
    tiles = (tile for member in frame.members for tile in member.log)
    if any(Label(tile.text).verb == "get" and not tile.is_committed for tile in tiles):
        return "here, reads go through the log too"
    return ""


def _describe_resends(frame: Frame) -> str:
    """Whether a message has an entry that its receiver has, or that is already on its way."""
    copies = {(member.id, tile.index, tile.term) for member in frame.members for tile in member.log}
    members = {member.id: member for member in frame.members}
    for message in (*frame.lost, *frame.messages):
        sender = members.get(message.sender)
        if sender is None or sender.role != "leader":
            continue
        tiles = (tile for tile in sender.log if tile.index in message.entry_indexes)
        carried = {(message.receiver, tile.index, tile.term) for tile in tiles}
        if carried & copies:
            return f"{sender.name} resends until it counts an ack"
        copies |= carried
    return ""


def _describe_unapplied_write(frame: Frame) -> str:
    """A committed write makes no store behind until some member has applied it."""
    if frame.stores is None or all(row.state != "current" for row in frame.stores.rows):
        return ""
    tiles = [tile for member in frame.members if member.up for tile in member.log]
    applied = max((tile.index for tile in tiles if tile.applied), default=0)
    for tile in tiles:
        if tile.state == "committed" and tile.index > applied and Label(tile.text).pairs:
            return f"{_fit(tile.text)} is committed, but in no store yet"
    return ""


def _fit(label: str) -> str:
    return fit_label(Label(label).without_options, MAX_LABEL_WIDTH)


def _join(labels: Sequence[str]) -> str:
    if len(labels) <= MAX_LISTED:
        return ", ".join(labels)
    return f"{', '.join(labels[: MAX_LISTED - 1])} and {len(labels) - MAX_LISTED + 1} more"
