"""Captions for what members do without a client: applying entries, and confirming reads."""

from collections import Counter
from collections.abc import Sequence

from learnetcd.etcd.raft.messages import ForwardRead
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import TraceEvent, membership, storage, v3
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import Caption, say
from learnetcd.stepping.stage.reasons import leases, requests, store
from learnetcd.stepping.stage.reasons.membership import CHANGE, changed
from learnetcd.stepping.stage.reasons.replication import REPLAY
from learnetcd.stepping.stage.reasons.safety import bypassed_rule
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.util.text import count
from learnetcd.view_model.labels import join_labels, key_label, lease_label
from learnetcd.view_model.wording import CaptionSubject

MAX_NAMED_KEYS = 3

MIN_REPLAYED_ENTRIES = 3
"""A new cluster may apply its no-op and its first request in one step."""


def store_caption(event: TraceEvent, who: CaptionSubject, span: Span) -> Caption | None:
    """The caption of an applied entry or a confirmed read; None for any other trace event."""
    if replay := _replay(who, span):
        return replay
    match event:
        case storage.KeysExpired(keys=keys):
            names = _name_keys([key.lstrip("/") for key in keys])
            template = "{who} {who:delete} {keys}, because the TTL has expired."
            return say(template, leases.KEY_EXPIRED, who=who, keys=names)
        case v3.LeaseEnded(lease=lease, keys=attached):
            template = "{who} {who:revoke} lease {lease}, which has no keys."
            if attached:
                template = "{who} {who:revoke} lease {lease} and {who:delete} {keys}."
            reason = leases.ended(lease, span.causes[0], span.after)
            names = _name_keys(attached)
            return say(template, reason, who=who, lease=lease_label(lease), keys=names)
        case membership.ConfigurationChanged():
            return _membership_changed(who, span)
        case v3.KeysCompacted(revision=revision):
            template = "{who} {who:discard} the key history before revision {revision}."
            return say(template, store.compacted(revision), who=who, revision=revision)
        case membership.ReadIndexGiven():
            return _read_confirmed(event, who, span)
        case _:
            return None


def _name_keys(keys: Sequence[str | bytes]) -> str:
    if len(keys) > MAX_NAMED_KEYS:
        return count(len(keys), "key")
    return join_labels(map(key_label, keys))


def _replay(who: CaptionSubject, span: Span) -> Caption | None:
    """The caption for a member that applies its log from the start. None of that is news."""
    member = who.members[0]
    events = span.causes[0].events
    handled = (event for _, event in events if isinstance(event, storage.EntryApplied))
    applied = [event.index for event in handled if not event.is_skipped]
    if who.is_plural or len(applied) < MIN_REPLAYED_ENTRIES or not span.before.alive(member):
        return None
    if applied[0] != span.before.member(member).raft.log.first_index:
        return None
    template = "{who} builds its store by replaying entries {first} to {last} of its log."
    return say(template, REPLAY, who=who, first=applied[0], last=applied[-1])


def _membership_changed(who: CaptionSubject, span: Span) -> Caption:
    running = [member for member in who.members if span.after.alive(member)]
    if not running:
        return say("{who} {who:adopt} the new membership.", CHANGE, who=who)
    configurations = {member: span.after.member(member).raft.configuration for member in running}
    configuration = configurations[running[0]]
    # A member that is catching up may have applied an earlier change in the same beat.
    who = CaptionSubject(*(member for member in running if configurations[member] == configuration))
    members = count(len(configuration.voters), "voter")
    if configuration.joint:
        members = "the old and new voters together"
    elif configuration.learners:
        members += f" and {count(len(configuration.learners), 'learner')}"
    template = "{who} {who:adopt} the new membership: {members}."
    return say(template, changed(span.after, running[0]), who=who, members=members)


def _read_confirmed(event: membership.ReadIndexGiven, who: CaptionSubject, span: Span) -> Caption:
    if _is_abandoned(who.members[0], span):
        template = "{who} confirms an earlier read, whose client has stopped waiting."
        return say(template, requests.ABANDONED_READ, who=who)
    facts = event.verdict.facts
    reason = requests.READ_INDEX
    if facts.lease:
        template = "{who} trusts its lease, so the read can proceed without a majority."
        reason = requests.LEASE_READ
    elif facts.confirmed:
        template = "A majority confirms that {who} still leads, so the read can proceed."
    else:
        template = "{who} lets the read proceed without checking that it still leads."
    return say(template, bypassed_rule("read-index", span.causes, span.after) or reason, who=who)


def _is_abandoned(leader: int, span: Span) -> bool:
    """Whether no client waits for the reads that a leader confirms in a span."""
    reads = _held_reads(span.before, leader)
    for step in span.steps:
        if step.packet and not step.is_lost and isinstance(step.packet.message, ForwardRead):
            reads[step.packet.message.context] += 1
    confirmed = reads - _held_reads(span.after, leader)
    clients = span.before.clients
    return bool(confirmed) and all(id_ in clients and clients[id_].answer for id_ in confirmed)


def _held_reads(world: World, leader: int) -> Counter[int]:
    """The IDs of the requests that await a majority. A member that retries adds its own again."""
    role = world.member(leader).raft.role if world.alive(leader) else None
    if not isinstance(role, Leader):
        return Counter()
    return Counter(read.context for read in role.pending_reads)
