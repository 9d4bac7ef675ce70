"""Computed captions for the store picture: one sentence about the main event of a beat.

`build_caption` takes a `SimulatedRun`. `_candidate_captions` yields what could be said, the most
important first, and the first caption wins. So a response outranks the change that it reports,
and a beat in which only Raft was busy gets the last resort:

    Time passes, and no key changes.
"""

from collections.abc import Iterator, Sequence

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.tracing.v3 import LeaseEnded
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest, DeleteRangeResponse, TxnResponse
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantResponse,
    LeaseKeepAliveResponse,
    LeaseRevokeRequest,
    LeaseTimeToLiveResponse,
)
from learnetcd.stepping.session.build_views.request_outcomes import is_read
from learnetcd.stepping.session.stale_reads import missed_change
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Note
from learnetcd.stepping.simulator.world_queries import leader_of_latest_term
from learnetcd.stepping.stage.captions.phrases import Caption, say
from learnetcd.stepping.stage.captions.requests import describe_absence
from learnetcd.stepping.stage.frames.clients import request_kind
from learnetcd.stepping.stage.pictures.keys.clients import UNNAMED, SimulatedRun
from learnetcd.stepping.stage.pictures.keys.exchanges import response_of
from learnetcd.stepping.stage.pictures.keys.surprises import unacknowledged_writes
from learnetcd.stepping.stage.reasons import leases, requests
from learnetcd.stepping.stage.reasons.replication import APPLY
from learnetcd.stepping.stage.reasons.store import LOST_UPDATE, UNCHANGED
from learnetcd.util.text import count
from learnetcd.view_model.labels import Label, join_labels, lease_label
from learnetcd.view_model.model.reason import NO_REASON
from learnetcd.view_model.model.sentence import Actor, Noun, compose
from learnetcd.view_model.store import beliefs
from learnetcd.view_model.store.exchanges import Exchange
from learnetcd.view_model.store.run import StoreClient
from learnetcd.view_model.store.versions import (
    Version,
    key_text,
    range_text,
)

FAULTS_AND_ELECTIONS = frozenset({"crash", "restart", "partition", "heal", "elected", "violation"})
"""The kinds of step that the Raft picture's captions describe best."""

ROUTINE = frozenset({"ack", "stored", "sync", "follow", "commit-learned"})
"""The kinds of step that mean nothing to a reader who is looking at the store."""

MAX_COMPARED_KEYS = 4
"""How many of a read's keys are compared with the store, to tell whether it is out of date."""


def build_caption(run: SimulatedRun) -> Caption | None:
    """Describe a beat, or return None if nothing happened to the store or its clients."""
    context = run.context
    store = run.store
    if not context.steps:
        state = f"is at {store.unit} {store.revision}" if store.key_count else "has no keys yet"
        return Caption(f"The store {state}.", NO_REASON)
    for caption in _candidate_captions(run):
        if caption:
            return caption
    return None


def _candidate_captions(run: SimulatedRun) -> Iterator[Caption | None]:
    """Yield what could be said about a beat, the most important first. Some may be None."""
    kinds = {step.cause.kind for step in run.context.steps if step.cause}
    if "violation" in kinds:
        return
    yield _describe_unacknowledged_write(run)
    if new := [exchange for exchange in run.exchanges if exchange.is_new]:
        latest = new[-1]
        if latest.outcome != "pending" or kinds.isdisjoint(FAULTS_AND_ELECTIONS):
            yield _request_caption(run, _sender_of(run, latest), latest)
    yield _program_note(run)
    yield _describe_ended_lease(run)
    yield _describe_store_change(run)
    for client in run.clients:
        yield _describe_watch(run, client)
    leader = leader_of_latest_term(run.context.world)
    if leader and "elected" in kinds and run.store.member.v3.store.leases.by_id:
        yield Caption(f"S{leader} becomes the leader, and restarts every lease.", leases.RESTARTED)
    is_replicating = kinds and run.context.world.setup.beginnings  # see `live_board`
    if leader and kinds <= ROUTINE and not is_replicating:
        reason = leases.countdown(run.context.world)
        if reason is NO_REASON:
            reason = UNCHANGED
        yield Caption("Time passes, and no key changes.", reason)


def _describe_unacknowledged_write(run: SimulatedRun) -> Caption | None:
    for client in run.clients:
        for revision in unacknowledged_writes(run.context.world.clients, run.store, client):
            if revision > run.revision_before:
                template = (
                    "{who:'s} write takes effect at revision {revision}, but no response arrives."
                )
                return say(template, requests.UNACKNOWLEDGED, who=_actor(client), revision=revision)
    return None


def _program_note(run: SimulatedRun) -> Caption | None:
    """What a demo's program says that it does, which matters more than Raft's progress."""
    notes = [step for step in run.context.steps if step.cause and isinstance(step.decision, Note)]
    if not notes or not run.context.world.clients.states:
        return None
    return Caption(notes[-1].sentence, NO_REASON)


def _sender_of(run: SimulatedRun, exchange: Exchange) -> StoreClient:
    for client in run.clients:
        if exchange in client.exchanges:
            return client
    return StoreClient(UNNAMED, (exchange,), is_named=False)


def _actor(client: StoreClient) -> Actor:
    if client.name == UNNAMED and not client.is_named:
        return Actor("A client", (client.row_id,))
    return Actor(client.name, (client.row_id,))


def _versions(versions: Sequence[Version]) -> Noun:
    """`x=1`, `x=1 and y=2`, or `5 keys`."""
    text = count(len(versions), "key")
    if len(versions) < 3:
        text = join_labels((version.label for version in versions), " and ")
    return Noun(text, "committed", tuple(version.id for version in versions))


def _key(version: Version) -> Noun:
    return Noun(key_text(version.key), "plain", (version.row_id,))


def _request_caption(run: SimulatedRun, client: StoreClient, exchange: Exchange) -> Caption:
    who = _actor(client)
    if exchange.written and (update := beliefs.find_lost_update(run.store, client)):
        template = "{who} {who:overwrite} {lost} without having seen it, so that update is lost."
        lost = Noun(update.lost.label, "fault", (update.lost.id,))
        facts = f"The client had read {update.read.label}, before {update.lost.label}."
        reason = LOST_UPDATE.given(facts)
        return say(template, reason, who=who, lost=lost)
    record = run.record(exchange)
    if record.is_connection_refused:
        template = "{who:'s} connection is refused, because S{member} {absence}."
        absence = describe_absence(run.context.world, record.member)
        sentence: str = compose(template, who=who, member=record.member, absence=absence)
    else:
        sentence = _describe_request(run, who, exchange)
    return run.context.request_caption(sentence, record)


def _describe_request(run: SimulatedRun, who: Actor, exchange: Exchange) -> str:
    record = run.record(exchange)
    revision = exchange.requested_revision
    if record.outcome == "pending":
        action = "run a transaction" if exchange.kind == "transaction" else exchange.text
        template = "{who} {who:ask} S{member} to {action}."
        return compose(template, who=who, member=record.member, action=action)
    is_program = record.client in run.context.world.clients.states
    if record.outcome == "unknown" and is_program and not run.context.world.alive(record.member):
        template = "S{member} crashes, so {who} {who:get} no response."
        return compose(template, who=who, member=record.member)
    if record.outcome == "unknown" and is_read(record.request):
        template = "{who} {who:get} no response from S{member}."
        if is_program and record.answer and not record.answer.error:
            template = "{who} {who:stop} waiting, with no response from S{member} so far."
        return compose(template, who=who, member=record.member)
    if record.outcome == "unknown":
        template = "{who} {who:get} no response, and cannot know whether the request took effect."
        return compose(template, who=who)
    if exchange.is_compacted and exchange.is_v2:
        template = "{who} {who:need} event {revision}, but the store has dropped it."
        return compose(template, who=who, revision=revision)
    if exchange.is_compacted and exchange.kind != "other":
        template = "{who} {who:need} revision {revision}, but compaction has discarded it."
        return compose(template, who=who, revision=revision)
    if exchange.error:
        return compose("{who:'s} request is rejected: {error}.", who=who, error=exchange.error)
    if record.outcome == "refused" and not exchange.seen:
        return compose("{who:'s} request is rejected.", who=who)
    if exchange.kind == "watch":
        return _describe_new_watch(run, who, exchange)
    if exchange.kind == "read":
        return _describe_read(run, who, exchange)
    return _describe_result(who, exchange, record, f"at {run.store.unit} {exchange.revision}")


def _describe_new_watch(run: SimulatedRun, who: Actor, watch: Exchange) -> str:
    keys = range_text(watch.keys)
    if watch.requested_revision:
        keys = Label(keys, f" from {run.store.unit} {watch.requested_revision}")
    first = max(1, run.store.revision - beliefs.RECENT_REVISIONS)
    if missed := beliefs.missed_events(run.store, _sender_of(run, watch), first):
        gap = f"{run.store.unit} {missed[0].revision}" if len(missed) == 1 else "several changes"
        template = "{who} {who:start} watching {keys}, having missed {gap}."
        return compose(template, who=who, keys=keys, gap=gap)
    if not watch.seen:
        return compose("{who} {who:start} watching {keys}.", who=who, keys=keys)
    events = count(len(watch.seen), "event")
    template = "{who} {who:start} watching {keys}, and {who:receive} {events}."
    return compose(template, who=who, keys=keys, events=events)


def _describe_read(run: SimulatedRun, who: Actor, read: Exchange) -> str:
    existing = [version for version in read.seen if version.value is not None]
    total = getattr(
        response_of(run.record(read)), "count", len(existing)
    )  # only v3 reports a count
    compared = read.seen[:MAX_COMPARED_KEYS]
    # A linearizable read may miss a write that overlaps it, and is still correct.
    is_local = request_kind(run.record(read).request) == "local-read"
    may_be_stale = is_local or missed_change(run.context.world, run.record(read))
    if read.requested_revision:
        ending = f", as of revision {read.requested_revision}."
    elif may_be_stale and any(beliefs.is_superseded(run.store, version) for version in compared):
        ending = f" on S{read.member}, but that is out of date."
    else:
        ending = "."
    if not total:
        return compose("There is no key {key}{ending}", key=range_text(read.keys), ending=ending)
    what = _versions(existing) if len(existing) == total else count(total, "key")
    return compose("{who} {who:read} {what}{ending}", who=who, what=what, ending=ending)


def _describe_result(who: Actor, exchange: Exchange, record: ClientRecord, at: str) -> str:
    """Describe the effect of a successful request. `at` is a phrase such as `at revision 3`."""
    written = exchange.written
    puts = [version for version in written if version.value is not None]
    message = record.request.message if isinstance(record.request, V3Request) else None
    match response_of(record), message:
        case TxnResponse(succeeded=False), _:
            template = "{who:'s} comparison fails, so the transaction takes its else branch."
            return compose(template, who=who)
        case TxnResponse(), _:
            template = " and writes {versions} {at}"
            effect = compose(template, versions=_versions(puts), at=at) if puts else ""
            return compose("{who:'s} transaction succeeds{effect}.", who=who, effect=effect)
        case DeleteRangeResponse(deleted=deleted), _ if not written:
            keys = count(deleted, "key")
            if deleted:
                keys += f" {at}"
            return compose("{who} {who:delete} {keys}.", who=who, keys=keys)
        case LeaseGrantResponse(ID=lease, TTL=ttl), _:
            template = "{who} {who:get} lease {lease}, which lasts {duration}."
            return compose(
                template, who=who, lease=lease_label(lease), duration=count(ttl, "second")
            )
        case LeaseKeepAliveResponse(ID=lease, TTL=ttl), _:
            template = "{who} {who:renew} lease {lease} for {duration}."
            if ttl <= 0:
                template = "{who} cannot renew lease {lease}, because it has ended."
            return compose(
                template, who=who, lease=lease_label(lease), duration=count(ttl, "second")
            )
        case LeaseTimeToLiveResponse(ID=lease, grantedTTL=0), _:
            template = "{who} {who:learn} that there is no lease {lease}."
            return compose(template, who=who, lease=lease_label(lease))
        case LeaseTimeToLiveResponse(ID=lease, TTL=ttl), _:
            template = "{who} {who:learn} that lease {lease} has {duration} left."
            return compose(
                template, who=who, lease=lease_label(lease), duration=count(ttl, "second")
            )
        case _, LeaseRevokeRequest(ID=lease):
            template = "{who} {who:revoke} lease {lease}, which deletes any keys attached to it."
            return compose(template, who=who, lease=lease_label(lease))
        case _, CompactionRequest(revision=revision):
            template = (
                "{who} {who:compact} the store, "
                "which discards the history before revision {revision}."
            )
            return compose(template, who=who, revision=revision)
    if not written:
        return compose("{who:'s} request to {request} succeeds.", who=who, request=exchange.text)
    if not puts:
        return compose("{who} {who:delete} {key} {at}.", who=who, key=_key(written[0]), at=at)
    if puts[0].is_dir:
        template = "{who} {who:update} the directory {key} {at}."
        if puts[0].created == puts[0].revision:
            template = "{who} {who:create} the directory {key} {at}."
        return compose(template, who=who, key=_key(puts[0]), at=at)
    attached = f", attached to lease {lease_label(puts[0].lease)}" if puts[0].lease else ""
    template = "{who} {who:write} {versions} {at}{attached}."
    return compose(template, who=who, versions=_versions(puts), at=at, attached=attached)


def _describe_ended_lease(run: SimulatedRun) -> Caption | None:
    for step in run.context.steps:
        for member, event in step.events:
            if not isinstance(event, LeaseEnded):
                continue
            ends = f"Lease {lease_label(event.lease)} ends"
            reason = leases.ended(event.lease, step, run.context.world)
            if event.keys and event.revision > run.revision_before:
                keys = count(len(event.keys), "key")
                if len(event.keys) == 1:
                    keys = key_text(event.keys[0])
                return say("{ends}, so the store deletes {keys}.", reason, ends=ends, keys=keys)
            if not event.keys and member == run.store.member.id:
                return Caption(f"{ends}, but no key is attached to it.", reason)
    return None


def _describe_store_change(run: SimulatedRun) -> Caption | None:
    """A change that no response has reported in this beat, such as an expiry."""
    store = run.store
    known = run.revision_before
    changes = store.changes_at(store.revision) if store.revision > known else []
    if not changes:
        return None
    if changes[0].is_expiry:
        template = "The key {key} expires, because its time to live has run out."
        return say(template, leases.KEY_EXPIRED, key=_key(changes[0]))
    template = "The store now has {versions}, at {unit} {revision}."
    return say(
        template, APPLY, versions=_versions(changes), unit=store.unit, revision=store.revision
    )


def _describe_watch(run: SimulatedRun, client: StoreClient) -> Caption | None:
    watch = client.watch
    who = _actor(client)
    if watch is None:
        return None
    record = run.record(watch)
    reason = requests.notified(record)
    if events := watch.new_events:
        if len(events) > 1:
            template = "{who} {who:receive} {number} events, in order."
            return say(template, reason, who=who, number=len(events))
        if events[0].value is None:
            template = "{who} {who:are} notified that {key} is gone."
            return say(template, reason, who=who, key=_key(events[0]))
        template = "{who} {who:are} notified of {versions}."
        return say(template, reason, who=who, versions=_versions(events))
    if record.watches or record.request_id not in run.context.before.clients.watching:
        return None
    if watch.is_compacted:
        template = "{who:'s} watch is canceled, because compaction has discarded its next events."
        return say(template, reason, who=who)
    reason = requests.disconnected(record, run.context.world)
    world = run.context.world
    if world.alive(record.member) and not world.member(record.member).raft.leader:
        template = "{who} {who:stop} watching on S{member}, which has no leader."
        return say(template, reason, who=who, member=record.member)
    if world.alive(record.member):
        return say("{who} {who:stop} watching.", reason, who=who)
    return say("S{member} crashes, which disconnects {who}.", reason, who=who, member=record.member)
