"""Captions for what clients send and receive, and for changes to the store."""

from __future__ import annotations

from learnetcd.core.tracing import TraceEvent, clients, membership, replication, storage, v3
from learnetcd.session.build_views.request_outcomes import RequestOutcomes, is_read
from learnetcd.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.session.stale_reads import missed_change
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.disks.disk_faults import MemberStopped
from learnetcd.simulator.world import World
from learnetcd.stage.captions.phrases import Caption, say
from learnetcd.stage.frames import client_from_record
from learnetcd.stage.labels import clip, short_request
from learnetcd.stage.nouns import CaptionSubject
from learnetcd.stage.reasons import request_kind
from learnetcd.stage.sentence import Actor, Noun
from learnetcd.stage.steps import Step

SENDS = "{client} {client:send} {request} to {member}"


def request_caption(step: Step, record: ClientRecord, client: Actor, world: World) -> Caption:
    """The caption of the step in which a client sends a request."""
    if stale := _stale_read(record, client, world):
        return stale
    request = _request_noun(record, client)
    return say(
        _request_template(step, record, world),
        client=client,
        request=request,
        member=CaptionSubject(record.member),
        leader=CaptionSubject(_forwarded_to(step)),
        response=clip(client_from_record(record).response, max_words=5, length=40),
        label=request.text,
        topic=_topic(record),
    )


def response_caption(
    event: TraceEvent, record: ClientRecord, client: Actor, world: World
) -> Caption | None:
    """The caption of a response or a notification; None if the client has received nothing."""
    if stale := _stale_read(record, client, world):
        return stale
    member = CaptionSubject(record.member)
    response = client_from_record(record).response
    match event:
        case clients.RequestTimedOut():
            template = _timeout_template(record, world)
        case clients.RequestAnswered() if response == "OK":
            template = "{member} applies {request} and responds to {client}: OK."
        case clients.RequestAnswered():
            template = "{member} responds to {request}: {response}."
        case _ if response:
            watcher = Actor("the watcher", client.elements)
            latest_event = response.split(", ")[-1]
            news = clip(latest_event, max_words=6, length=40)
            template = "{member} notifies {watcher}: {news}."
            return say(template, member=member, watcher=watcher, news=news)
        case _:
            return None
    return say(
        template,
        member=member,
        client=client,
        request=_request_noun(record, client),
        response=clip(response, max_words=6, length=40),
        topic=_topic(record),
    )


def store_caption(event: TraceEvent, who: CaptionSubject) -> Caption | None:
    """The caption of an applied entry or a confirmed read; None for any other trace event."""
    match event:
        case storage.KeysExpired(keys=keys):
            names = clip(", ".join(key.lstrip("/") for key in keys))
            template = "{who} {who:delete} {keys}, because the TTL has expired."
            return say(template, who=who, keys=names)
        case membership.ConfigurationChanged(new=new):
            return say("{who} {who:adopt} the new membership: {new}.", who=who, new=str(new))
        case v3.KeysCompacted(revision=revision):
            template = "{who} {who:discard} the key history before revision {revision}."
            return say(template, who=who, revision=revision)
        case membership.ReadIndexGiven() if event.verdict.facts.lease:
            template = "{who} trusts its lease, so the read can proceed without a majority."
            return say(template, who=who)
        case membership.ReadIndexGiven() if not event.verdict.facts.confirmed:
            return say("{who} lets the read proceed without checking that it still leads.", who=who)
        case membership.ReadIndexGiven():
            template = "A majority confirms that {who} still leads, so the read can proceed."
            return say(template, who=who)
        case _:
            return None


def _request_template(step: Step, record: ClientRecord, world: World) -> str:
    if step.has(MemberStopped):
        return SENDS + ", which stops, because its write fails."
    # If the request was rejected at once, the appended entry is the alarm that it raised.
    if step.has(replication.LeaderAppended) and not step.has(clients.RequestAnswered):
        if world.alive(record.member) and GroundTruth(world).is_deposed(record.member):
            return SENDS + ", a stale leader, which appends it anyway."
        return SENDS + ", which appends it to its log."
    if leader := _forwarded_to(step):
        if leader == GroundTruth(world).leader or world.setup.others_outside:
            return SENDS + ", which forwards it to the leader."
        return SENDS + ", which forwards it to ex-leader {leader}."
    if record.outcome == "watching":
        return SENDS + " and {client:wait} for changes."
    if step.has(clients.LocalReadAnswered):
        return "{member} serves {request} from its local store: {response}."
    if record.outcome == "refused" and not world.alive(record.member):
        return SENDS + ", which is down."
    if record.outcome != "pending":
        return SENDS + " and {client:get}: {response}."
    if step.has(replication.ProposalDropped):
        return SENDS + ", which has to drop it."
    if not world.member(record.member).raft.leader:
        return SENDS + ", which knows of no leader yet."
    return SENDS + " and {client:wait}."


def _timeout_template(record: ClientRecord, world: World) -> str:
    if is_read(record.request):
        return "The request {request} times out without a result."
    entry = RequestOutcomes(world).find_entry(record)
    if entry and entry.status is EntryStatus.COMMITTED:
        return "The request {request} times out, although it is committed."
    return "The request {request} times out, so {client} cannot know its outcome."


def _stale_read(record: ClientRecord, client: Actor, world: World) -> Caption | None:
    change = missed_change(world, record)
    if change is None:
        return None
    response = client_from_record(record).response
    if response.endswith("not found"):
        response = "no value"
    result = Noun(clip(response, max_words=4), "fault", client.elements)
    return say(
        "{member} returns {result}, which is stale: it misses {change}.",
        member=CaptionSubject(record.member),
        result=result,
        change=clip(short_request(change.text)),
        label="stale read",
        topic="stale-read",
    )


def _forwarded_to(step: Step) -> int:
    """The member to which a step forwards a request, or 0."""
    for _, event in step.events:
        if isinstance(event, replication.ProposalForwarded | membership.ReadForwarded):
            return event.leader
    return 0


def _request_noun(record: ClientRecord, client: Actor) -> Noun:
    return Noun(clip(short_request(client_from_record(record).request)), "plain", client.elements)


def _topic(record: ClientRecord) -> str:
    kind = request_kind(record.request)
    if kind == "write":
        return ""  # its request and its response have separate reasons
    return kind
