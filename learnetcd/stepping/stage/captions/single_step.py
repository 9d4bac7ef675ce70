"""The text of a single step: one message or timer, and the disk and store work that follows it.

The key `.` takes such a step. It gets a beat of its own, which is not among the stops of Next.

S1's acknowledgment makes a majority, so S2 commits x=1. S2 responds: OK.
S2's vote request arrives. S1 votes for S2 in term 1.
S3's vote arrives, but S2 has already won.

A recorded step can hold unrelated things (see `chains`), and each gets a sentence of its own:

S2 applies put x=1 and responds to the client: OK. S3's acknowledgment was not needed.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from learnetcd.etcd.raft.messages import AppendEntriesReply
from learnetcd.etcd.tracing import elections, replication, storage
from learnetcd.etcd.tracing.clients import LocalReadAnswered
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.stage.captions.arrivals import Arrival, name_message
from learnetcd.stepping.stage.captions.chains import Chain, chains_in
from learnetcd.stepping.stage.captions.details import detail_caption
from learnetcd.stepping.stage.captions.fsyncs import fsync_sentences
from learnetcd.stepping.stage.captions.messages import command_caption, loss_caption
from learnetcd.stepping.stage.captions.phrases import BOTH_MAJORITIES, is_joint
from learnetcd.stepping.stage.captions.replication import committed_entries
from learnetcd.stepping.stage.captions.requests import describe_response, notified_watchers
from learnetcd.stepping.stage.captions.text import BeatText, beat_text, build_text
from learnetcd.stepping.stage.reasons.routine import SURPLUS
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import RANKS, Step
from learnetcd.view_model import wording
from learnetcd.view_model.model.sentence import Sentence, compose
from learnetcd.view_model.wording import CaptionSubject

CLIENT_KINDS = ("request", "response", "notify", "violation")
"""The caption of such a cause needs no mention of a client after it."""


def step_text(
    span: Span, client_names: Mapping[int, str], reword: Callable[[BeatText, Span], BeatText | None]
) -> BeatText:
    """The caption and the reason of a single step. The keys of `client_names` are request IDs.

    `reword` gives a picture's own text for a chain that changes that picture.
    """
    chains = chains_in(span)
    leading = next(chain for chain in chains if leading_step(span.steps) in chain.steps)
    others = [chain for chain in chains if chain is not leading]
    told = [*filter(_deserves_sentence, others), leading]
    texts = {chain: _chain_text(chain.span, client_names) for chain in told}
    most_important = _main_cause([step for chain in told for step in chain.steps])
    main = next((chain for chain in told if most_important in chain.steps), leading)
    has_only_fsyncs = most_important is None and leading.steps[0].has(storage.LogSynced)
    for chain in reversed(chains):
        if not chain.steps[0].is_lost and (reworded := reword(texts[main], chain.span)):
            main = chain
            texts[main] = reworded
            has_only_fsyncs = False
            break
    if has_only_fsyncs:
        return _fsyncs_text(texts[leading], chains)
    if texts[leading].kind == "lost":
        texts[leading] = beat_text(_losses_like(leading.steps[0], span), client_names)
    texts[leading] = _with_arrival(texts[leading], leading.steps[0])
    return texts[main]._replace(caption=_join(_sentences(chains, texts, leading, main)))


def _sentences(
    chains: Sequence[Chain], texts: Mapping[Chain, BeatText], leading: Chain, main: Chain
) -> Iterator[str]:
    """Tell the arrival after the other events, so that it does not seem to be their cause.

    Only the main chain keeps its nouns, so that the highlights have one subject.
    """
    arrival = leading.steps[0]
    captions = {chain: str(text.caption) for chain, text in texts.items()}
    if arrival.packet and texts[leading].topic == SURPLUS.topic:
        captions[leading] = f"{name_message(arrival.packet)} was not needed."
    captions[main] = texts[main].caption
    untold = [chain for chain in chains if not _tells_its_fsync(chain, texts)]
    later = [chain for chain in untold if chain not in texts and _belongs_after(chain, arrival)]
    yield from map(str, fsync_sentences(chain for chain in untold if chain not in later))
    yield from (caption for chain, caption in captions.items() if chain is not leading)
    yield captions[leading]
    if sentences := list(fsync_sentences(later)):
        yield f"Meanwhile, {_join(sentences)}"


def _belongs_after(chain: Chain, arrival: Step) -> bool:
    """Whether an fsync follows an arrival, or would be mistaken for its cause."""
    if chain.steps[0].number > arrival.number:
        return True
    packet = arrival.packet
    if packet is None or packet.receiver == chain.member:
        return False
    return (
        isinstance(packet.message, AppendEntriesReply) and packet.sent_in <= chain.whole.before.step
    )


def _deserves_sentence(chain: Chain) -> bool:
    """Whether a chain deserves a sentence, even beside another one."""
    step = _main_cause(chain.steps)
    if step is None:
        return chain.steps[0].has(LocalReadAnswered)
    return not step.is_lost


def _tells_its_fsync(chain: Chain, texts: Mapping[Chain, BeatText]) -> bool:
    return chain in texts and texts[chain].topic in ("sync", "lying-disk", "commit")


def _chain_text(span: Span, client_names: Mapping[int, str]) -> BeatText:
    main = _main_cause(span.steps)
    if main is None:
        return _routine_text(span.steps[0], span)
    rest = Span(span.before, span.steps[span.steps.index(main) :], span.after)
    return _with_clients(_cause_text(rest, client_names), span)


def _fsyncs_text(last: BeatText, chains: Sequence[Chain]) -> BeatText:
    """The text of a step in which only disks finish, given that of the last one."""
    first = next((chain for chain in chains[:-1] if any(fsync_sentences([chain]))), None)
    if first is None:
        return last
    text = _routine_text(first.steps[0], first.span)
    return text._replace(caption=_join(fsync_sentences(chains)))


def _losses_like(loss: Step, span: Span) -> Span:
    """The steps of a span that lose a message from the same sender."""
    assert loss.packet is not None
    sent = (step for step in span.steps if step.packet and step.packet.sender == loss.packet.sender)
    return Span(span.before, tuple(step for step in sent if step.is_lost), span.after)


def _join(sentences: Iterable[str]) -> Sentence:
    joined, *rest = dict.fromkeys(sentences)
    for sentence in rest:
        joined = Sentence(joined, " ", sentence)
    return Sentence(joined)


def _with_arrival(text: BeatText, step: Step) -> BeatText:
    """Begin a caption with the message that has arrived, unless it names that already."""
    if step.packet is None or step.is_lost:
        return text
    message = name_message(step.packet)
    if set(message.elements) <= set(Sentence(text.caption).elements):
        return text
    caption = Sentence(compose(wording.ARRIVES, message=message), ". ", text.caption)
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
        template = wording.DECIDING_COPY
        return text._replace(caption=compose(template, trigger=trigger, who=who, entries=entries))
    if is_joint(span.after, step.cause.member):
        if text.topic == "vote-counted" and step.packet:
            template = "{trigger} reaches {who}, but " + BOTH_MAJORITIES
            return text._replace(caption=compose(template, trigger=trigger, who=who))
        return text
    if isinstance(event, elections.BecameLeader) and text.topic == "elected" and step.packet:
        template = wording.DECIDING_VOTE
        return text._replace(caption=compose(template, trigger=trigger, who=who, term=event.term))
    if text.kind in ("vote-counted", "ack") and text.topic in ("vote-counted", "ack", "pre-vote"):
        template = "{trigger} arrives. {who} counts it, but has no majority yet."
        if step.packet:
            return text._replace(caption=compose(template, trigger=trigger, who=who))
    return text


def _with_clients(text: BeatText, span: Span) -> BeatText:
    """Add what the member then tells its clients."""
    first = span.steps[0]
    is_append = text.kind == "request" and first.has(replication.LeaderAppended)
    is_untold = text.topic == "no-quorum" or (is_append and not first.client_updates)
    if text.kind in CLIENT_KINDS and not is_untold:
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
    responds = compose(template, who=CaptionSubject(records[0].member), response=response)
    clients = (f"client-{record.request_id}" for record in records)
    return text._replace(
        caption=Sentence(text.caption, responds), subjects=(*text.subjects, *clients)
    )
