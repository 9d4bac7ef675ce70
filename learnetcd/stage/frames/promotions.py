"""Promotions: Raft promotes a learner by adding it again, but users say "promote".

log     add S4 learner      add S4
shown   add S4 learner      promote S4
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace

from learnetcd.core.raft.configuration import ChangeKind, ConfigChange
from learnetcd.core.raft.log import RaftLog
from learnetcd.session.ground_truth import GroundTruth
from learnetcd.stage.model import Frame, Member, Message

_ADDITION = re.compile(r"add S(\d)")


def with_promotions(member: Member, truth: GroundTruth) -> Member:
    """Rename each of a member's tiles that adds a learner as a voter."""
    tiles = []
    for tile in member.log:
        added = _ADDITION.fullmatch(tile.text)
        if added and _is_learner_before(truth, member.id, tile.index, int(added[1])):
            tiles.append(replace(tile, text=f"promote S{added[1]}"))
        else:
            tiles.append(tile)
    return replace(member, log=tuple(tiles))


def as_promotion(message: Message, frame: Frame) -> Message:
    """Rename a message that carries what a frame shows as a promotion."""
    if not _ADDITION.fullmatch(message.label):
        return message
    promotion = message.label.replace("add", "promote")
    texts = [tile.text for member in frame.members for tile in member.log]
    texts += [client.request for client in frame.clients]
    candidates = [text for text in texts if text in (message.label, promotion)]
    return replace(message, label=candidates[-1]) if candidates else message


def _is_learner_before(truth: GroundTruth, owner: int, index: int, member: int) -> bool:
    """Whether the entries before an index in the owner's log have left a member as a learner."""
    log = truth.logs[owner]
    for earlier in reversed(range(log.first_index, index)):
        if kind := _changes_at(log, earlier).get(member):
            return kind is ChangeKind.ADD_LEARNER
    return member in log.snapshot.configuration.learners


def _changes_at(log: RaftLog, index: int) -> Mapping[int, ChangeKind]:
    """What an entry does to the role of each member that it names."""
    payload = log.entry(index).payload
    if not isinstance(payload, ConfigChange):
        return {}
    changes = (change for change in payload.changes if change.kind is not ChangeKind.UPDATE)
    return {change.member: change.kind for change in changes}
