"""Brief sentences for the fsyncs that end in a single step, beside its main event.

S1 and S3 fsync x=1 and acknowledge it.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from learnetcd.etcd.raft.messages import AppendEntriesReply, RequestVoteReply
from learnetcd.etcd.tracing.storage import LogSynced
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import member_of
from learnetcd.stepping.stage.captions.chains import Chain
from learnetcd.stepping.stage.captions.evidence import entry_ids
from learnetcd.stepping.stage.captions.phrases import entries_noun, pronoun
from learnetcd.stepping.stage.reasons.disks import is_lying
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model import wording
from learnetcd.view_model.model.sentence import Noun, Sentence, compose
from learnetcd.view_model.wording import CaptionSubject


class Fsync(NamedTuple):
    """What a member's fsyncs have done. Members share a sentence only if all of this is equal."""

    template: str
    entries: str = ""
    first: int = 0
    last: int = 0


def fsync_sentences(chains: Iterable[Chain]) -> Iterator[Sentence]:
    """Say which entries and votes the first steps of some chains have made durable."""
    by_member: dict[int, list[Chain]] = {}
    for chain in chains:
        if chain.steps[0].has(LogSynced):
            by_member.setdefault(chain.member, []).append(chain)
    groups: dict[Fsync, list[int]] = {}
    for member, own in by_member.items():
        if fsync := _describe(member, own):
            groups.setdefault(fsync, []).append(member)
    for fsync, members in groups.items():
        who = CaptionSubject(*members)
        yield compose(
            fsync.template,
            who=who,
            entries=Noun(fsync.entries, "entry", entry_ids(members, fsync.first, fsync.last)),
            them=pronoun(fsync.first, fsync.last),
            votes="their votes" if who.is_plural else "its vote",
        )


def _describe(member: int, chains: list[Chain]) -> Fsync | None:
    steps = [chain.steps[0] for chain in chains]
    sent = [packet.message for step in steps for packet in step.sent]
    world = chains[-1].span.after
    saved = [index for step in steps for index in saved_in_log(step, world)]
    has_voted = any(isinstance(reply, RequestVoteReply) and reply.granted for reply in sent)
    if not saved and not has_voted:
        return None
    if is_lying(world, member):
        return Fsync("{who} {who:fsync}, but nothing is really saved.")
    if not saved:
        return Fsync(wording.FSYNC_AND_VOTE)
    first = min(saved)
    last = saved[-1]
    template = wording.FSYNC
    replies = [reply for reply in sent if isinstance(reply, AppendEntriesReply)]
    if any(not reply.rejected and reply.index >= last for reply in replies):
        template = wording.FSYNC_AND_ACKNOWLEDGE
    return Fsync(template, entries_noun(world, [member], first, last).text, first, last)


def saved_in_log(step: Step, world: World) -> list[int]:
    """The indexes that a step has saved, except those that were overwritten during the fsync."""
    log = GroundTruth(world).logs[member_of(step.decision)]
    terms = {entry.index: entry.term for batch in step.synced for entry in batch.entries}
    return [
        index
        for index in step.saved_indexes
        if index < log.first_index or log.term_at(index) == terms.get(index)
    ]
