"""The text of a single step: one message or timer, and the disk and store work that follows it.

S1's acknowledgment makes a majority, so S2 commits x=1. S2 responds: OK.
S2's vote request arrives. S1 votes for S2 in term 1.
S3's vote arrives, but S2 has already won.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from learnetcd.core.tracing import elections, replication, storage
from learnetcd.simulator import world_queries
from learnetcd.stage.captions.arrivals import Arrival, name_message
from learnetcd.stage.captions.details import detail_caption
from learnetcd.stage.captions.messages import command_caption, loss_caption
from learnetcd.stage.captions.phrases import is_joint
from learnetcd.stage.captions.replication import committed_entries
from learnetcd.stage.captions.requests import describe_response, notified_watchers
from learnetcd.stage.captions.text import BeatText, beat_text, build_text
from learnetcd.stage.nouns import CaptionSubject
from learnetcd.stage.sentence import Sentence, compose
from learnetcd.stage.spans import Span
from learnetcd.stage.steps import RANKS, Step

CLIENT_KINDS = ("request", "response", "notify", "violation")
"""The caption of such a cause needs no mention of a client after it."""


def step_text(span: Span, client_names: Mapping[int, str]) -> BeatText:
    """The caption and the reason of a single step. The keys of `client_names` are request IDs."""
    first = leading_step(span.steps)
    steps = span.steps[span.steps.index(first) :]
    main = _main_cause(steps)
    if main is None:
        return _routine_text(first, span)
    rest = Span(span.before, steps[steps.index(main) :], span.after)
    return _with_clients(_cause_text(rest, client_names), rest)


def with_arrival(text: BeatText, span: Span) -> BeatText:
    """Begin a caption with the message that has arrived, unless it names that already."""
    step = leading_step(span.steps)
    if step.packet is None or step.is_lost:
        return text
    message = name_message(step.packet)
    if set(message.elements) <= set(Sentence(text.caption).elements):
        return text
    caption = Sentence(message, " arrives. ", text.caption)
    return text._replace(caption=caption, subjects=(*text.subjects, *message.elements))


def leading_step(steps: Sequence[Step]) -> Step:
    """The arrival, or else what matters most. Timers and losses before it only pass the time."""
    arrivals = (step for step in steps if step.packet and not step.is_lost)
    return next(arrivals, None) or _main_cause(steps) or steps[-1]


def _main_cause(steps: Sequence[Step]) -> Step | None:
    """A violation or an action, or else the most important event, or else a loss."""

    def rank(step: Step) -> int:
        assert step.cause is not None
        if step.cause.kind == "lost":
            return len(RANKS) + 1
        if step.cause.kind in ("response", "notify"):
            return len(RANKS)  # `_with_clients` adds it to any other caption
        return RANKS[type(step.cause.event)] if step.cause.event else -1

    caused = [step for step in steps if step.cause and step.cause.kind != "sync"]
    return min(caused, key=rank, default=None)


def _routine_text(step: Step, span: Span) -> BeatText:
    member = world_queries.member_of(step.decision)
    if step.packet is None:
        caption = command_caption(span) or detail_caption(step, span)
    elif step.is_lost:
        caption = loss_caption([step.packet], span.after)
    else:
        caption = Arrival(step, span.after).caption()
    focus = (member,) if member else ()
    text = build_text("routine", caption, span.after, focus)
    return text._replace(caption=caption.sentence)


def _cause_text(span: Span, client_names: Mapping[int, str]) -> BeatText:
    """The text of a beat with this cause, reworded where one message has been counted."""
    text = beat_text(span, client_names)
    step = span.steps[0]
    assert step.cause is not None
    event = step.cause.event
    who = CaptionSubject(step.cause.member)
    trigger = name_message(step.packet) if step.packet else compose("{who:'s} own fsync", who=who)
    is_count = step.packet is not None or step.has(storage.LogSynced)
    if isinstance(event, replication.EntryCommitted) and text.topic == "commit" and is_count:
        entries = committed_entries(event, who, span)
        template = "{trigger} makes a majority, so {who} commits {entries}."
        return text._replace(caption=compose(template, trigger=trigger, who=who, entries=entries))
    if isinstance(event, elections.BecameLeader) and text.topic == "elected" and step.packet:
        template = "{trigger} makes a majority, so {who} becomes the leader of term {term}."
        return text._replace(caption=compose(template, trigger=trigger, who=who, term=event.term))
    if text.kind in ("vote-counted", "ack") and text.topic in ("vote-counted", "ack", "pre-vote"):
        template = "{trigger} arrives. {who} counts it, but has no majority yet."
        if step.packet and not is_joint(span.after, step.cause.member):
            return text._replace(caption=compose(template, trigger=trigger, who=who))
    return text


def _with_clients(text: BeatText, span: Span) -> BeatText:
    """Add what the member then tells its clients."""
    if text.kind in CLIENT_KINDS:
        return text
    updates = [update for step in span.steps for update in step.client_updates]
    answered = [new for _, new in updates if new.outcome in ("done", "refused")]
    notified = notified_watchers(span.steps)
    if not answered and not notified:
        return text
    actions = ["notifies the watcher"] if notified else []
    response = ""
    if len(answered) == 1:
        actions.append("responds: {response}")
        response = describe_response(answered[0])
    elif answered:
        actions.append(f"responds to {len(answered)} requests")
    records = answered + notified
    template = " {who} " + " and ".join(actions) + "."
    news = compose(template, who=CaptionSubject(records[0].member), response=response)
    clients = (f"client-{record.request_id}" for record in records)
    return text._replace(caption=Sentence(text.caption, news), subjects=(*text.subjects, *clients))
