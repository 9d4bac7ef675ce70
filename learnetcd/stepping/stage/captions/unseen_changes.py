"""Captions for what would otherwise change in the picture without a word.

Members work at the same time, so one may apply an entry in a beat that is about another. And a
member that restarts loses its check marks, which must not look as if commits were undone.
"""

from collections.abc import Collection

from learnetcd.etcd.tracing.storage import EntryApplied
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.stage.captions.phrases import entries_noun, say
from learnetcd.stepping.stage.captions.text import BeatText, build_text
from learnetcd.stepping.stage.frames.stores import changed_stores
from learnetcd.stepping.stage.reasons.replication import APPLY
from learnetcd.stepping.stage.steps.memory import BeatPart
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.view_model.facts.losses import describe_forgotten_commits
from learnetcd.view_model.model.sentence import Noun, Sentence
from learnetcd.view_model.wording import CaptionSubject

APPLYING_KINDS = ("commit", "snapshot", "expire")
"""Such a caption accounts for a change to the stores of its own members."""


def with_forgotten_commits(text: BeatText, part: BeatPart) -> BeatText:
    """Reword a restart after which the member knows of fewer commits than before its crash."""
    world = part.span.after
    if text.kind != "restart" or not world.alive(member := text.focus[0]):
        return text
    raft = world.member(member).raft
    has_other_loss = (
        "vote-memory" in raft.config.rules.broken or part.span.before.machine(member).has_torn_write
    )
    known = max(
        (commit.log_index for commit in part.memory.committed if commit.member == member), default=0
    )
    forgotten = range(raft.log.commit_index + 1, min(known, raft.log.last_index) + 1)
    if has_other_loss or not forgotten or not GroundTruth(world).is_intact:
        return text
    name = CaptionSubject(member).name
    words = describe_forgotten_commits(forgotten, GroundTruth(world).commit_index)
    return text._replace(caption=Sentence(name, words))


def with_applies(text: BeatText, span: Span) -> BeatText:
    """Name the members whose stores change, unless the caption accounts for that already."""
    told = _told_members(text, span)
    members = [member for member in changed_stores(span.before, span.after) if member not in told]
    if not members:
        return text
    who = CaptionSubject(*members)
    entries = _applied_entries(span, members)
    stores = "their stores" if who.is_plural else "its store"
    action = "{who:apply} {entries}." if entries else "{who:update} {stores}."
    if text.kind == "heartbeat":
        subject = "{who} "
    elif set(members) == set(text.focus):
        subject = "{who} also "
    else:
        subject = "Meanwhile, {who} "
    caption = say(subject + action, APPLY, who=who, entries=entries or "", stores=stores)
    if text.kind == "heartbeat":
        return build_text(text.kind, caption, span.after, tuple(members))
    # Only the main sentence keeps its nouns, so that the highlights have one subject.
    return text._replace(caption=Sentence(text.caption, f" {caption.sentence}"))


def _told_members(text: BeatText, span: Span) -> Collection[int]:
    if text.kind == "commit-learned":  # it leaves out those that learn of another entry
        named = Sentence(text.caption).elements
        return [member for member in text.focus if f"member-{member}" in named]
    if text.kind in APPLYING_KINDS or text.topic == APPLY.topic:
        return text.focus
    if text.kind in ("response", "notify"):
        # A timeout is a response too, but no apply causes it.
        causes = (step.cause for step in span.steps if step.has(EntryApplied))
        return [cause.member for cause in causes if cause and cause.kind == text.kind]
    return ()


def _applied_entries(span: Span, members: list[int]) -> Noun | None:
    """None unless all of the members have applied the same entries."""
    applied: dict[int, list[int]] = {member: [] for member in members}
    for step in span.steps:
        for member, event in step.events:
            if member in applied and isinstance(event, EntryApplied) and not event.is_skipped:
                applied[member].append(event.index)
    indexes, *others = applied.values()
    if not indexes or any(other != indexes for other in others):
        return None
    return entries_noun(span.after, members, indexes[0], indexes[-1])
