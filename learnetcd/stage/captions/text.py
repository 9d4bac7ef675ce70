"""The text of a beat: its caption, its label and its reason."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from learnetcd.session.ground_truth import GroundTruth
from learnetcd.simulator import world_queries
from learnetcd.simulator.disks.disk_faults import MemberStopped
from learnetcd.simulator.sentences import event_sentence
from learnetcd.stage.captions.actions import action_caption, failed_write_caption
from learnetcd.stage.captions.elections import election_caption
from learnetcd.stage.captions.messages import idle_caption, loss_caption
from learnetcd.stage.captions.phrases import Caption
from learnetcd.stage.captions.replication import overwrite_caption, replication_caption
from learnetcd.stage.captions.requests import request_caption, response_caption, store_caption
from learnetcd.stage.frames import frame_from_world
from learnetcd.stage.model import MAX_CAPTION_WORDS, Frame
from learnetcd.stage.nouns import CaptionSubject
from learnetcd.stage.reasons import REASONS
from learnetcd.stage.sentence import Actor, Sentence
from learnetcd.stage.spans import Span
from learnetcd.stage.steps import Cause
from learnetcd.stage.subjects import evidence

GUARANTEES = frozenset(
    {
        "ack",
        "commit",
        "crash",
        "elected",
        "overwrite",
        "read",
        "read-index",
        "stored",
        "two-leaders",
        "vote",
    }
)
"""The reasons for these topics promise something that depends on the safety rules."""


class BeatText(NamedTuple):
    """The text of a beat."""

    kind: str
    caption: str
    label: str
    why: str
    citation: str
    focus: tuple[int, ...]
    subjects: tuple[str, ...] = ()
    """The evidence in the Raft picture, which also serves an author's caption."""
    topic: str = ""
    """The key of its reason in `REASONS`."""


def beat_text(span: Span, client_names: Mapping[int, str]) -> BeatText:
    """The caption, label and reason of a beat. The keys of `client_names` are request IDs."""
    causes = [step.cause for step in span.causes if step.cause]
    if not causes:
        topic = "heartbeat" if world_queries.has_leader(span.after) else "leaderless"
        return build_text("heartbeat", Caption(idle_caption(span), topic=topic))
    who = CaptionSubject(*(cause.member for cause in causes))
    caption = _caption(causes[0], who, span, client_names)
    focus = tuple(member for member in who.members if member)  # a network fault has member 0
    text = build_text(causes[0].kind, caption, focus)
    why = _why(text, causes[0], span) or span.causes[0].sentence or str(caption.sentence)
    return text._replace(why=why, subjects=(*text.subjects, *evidence(span)))


def opening_text(frame: Frame) -> BeatText:
    """The text of the beat in which nothing has happened yet."""
    leaders = [member for member in frame.members if member.role == "leader"]
    if not leaders:
        sentence = "There is no leader yet. Each member's election timer is running."
        return build_text("start", Caption(sentence, label="start"))
    leader = max(leaders, key=lambda member: member.term)
    sentence = f"{leader.name} is the leader of term {leader.term}."
    caption = Caption(sentence, label="start", topic="heartbeat")
    return build_text("start", caption, focus=(leader.id,))


def build_text(kind: str, caption: Caption, focus: tuple[int, ...] = ()) -> BeatText:
    """Complete a caption with its reason, and with the elements that it names."""
    topic = caption.topic or kind
    why, citation = REASONS.get(topic, ("", ""))
    members = [f"member-{member}" for member in focus]
    subjects = (*members, *Sentence(caption.sentence).elements)
    sentence = shorten(caption.sentence)
    return BeatText(kind, sentence, caption.label, why, citation, focus, subjects, topic)


def shorten(sentence: str) -> str:
    """Fit any text into a caption, preferably by dropping what follows a colon or a period."""
    text = str(sentence)
    for separator in (": ", ". "):
        if len(text.split()) > MAX_CAPTION_WORDS and separator in text:
            text = text.partition(separator)[0] + "."
    words = text.replace("….", "…").split()
    text = " ".join(words[:MAX_CAPTION_WORDS])
    if len(words) > MAX_CAPTION_WORDS:
        text += "…"
    if text == sentence:
        return sentence  # with its nouns, if it is a `Sentence`
    return text


def _caption(
    cause: Cause, who: CaptionSubject, span: Span, client_names: Mapping[int, str]
) -> Caption:
    step = span.causes[0]
    world = span.after
    if cause.kind == "violation":
        return Caption(f"{frame_from_world(world).violation}.", label="unsafe")
    if cause.kind == "lost":
        return loss_caption(span)
    request_id = getattr(cause.event or step.decision, "request_id", 0)  # 0 without a client
    anonymous = "the client" if cause.event else "A client"  # an action's caption starts with it
    client = Actor(client_names.get(request_id, anonymous), (f"client-{request_id}",))
    if cause.kind == "request":
        return request_caption(step, world.clients[request_id], client, world)
    if isinstance(cause.event, MemberStopped):
        return failed_write_caption(who, span)
    if cause.event is None:
        return action_caption(step, who, client, span)
    if request_id and (record := world.clients.get(request_id)):
        caption = response_caption(cause.event, record, client, world)
    else:
        caption = (
            overwrite_caption(span)
            or election_caption(cause.event, who, span)
            or replication_caption(cause.event, who, span)
            or store_caption(cause.event, who)
        )
    return caption or Caption(event_sentence(cause.event, who.members[0]))


def _why(text: BeatText, cause: Cause, span: Span) -> str:
    """The rule behind a beat, with whatever is particular to this run."""
    if cause.kind == "violation":
        return f"{world_queries.violations(span.after)[-1]}. {text.why}"
    if cause.kind == "event" and cause.event:
        return event_sentence(cause.event, cause.member)
    if cause.kind == "vote-denied" and cause.event:
        return f"{event_sentence(cause.event, cause.member)} {text.why}"
    if text.topic in GUARANTEES and (risk := GroundTruth(span.after).risk):
        return f"{risk.capitalize()}, this may not hold: {text.why}"
    return text.why
