"""All events of a step, in order, and those that belong to clients and to the network."""

from collections.abc import Callable, Iterator
from typing import cast

from learnetcd import events
from learnetcd.events import Event
from learnetcd.hooks.literals import Kind
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_labels import expired_in, skips_log
from learnetcd.tiny_stepper.narration.events.members import member_events
from learnetcd.tiny_stepper.narration.events.recorded import (
    MEMBER,
    NETWORK,
    SAFETY,
    SERVER,
    V3_MEMBER,
    SentMessage,
    at,
    member,
    message,
    request,
)
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import Request, status_of
from learnetcd.tiny_stepper.simulator.world import Packet


def events_of(step: Step, id_of: Callable[[Packet], str]) -> Iterator[Event]:
    """What has happened in a step: its cause, each member's changes, and then what leaves."""

    def about(packet: Packet) -> tuple[Kind, events.Member, events.Member, events.Message]:
        envelope = packet.message
        name = type(envelope.body).__name__.removeprefix("v3.")
        kind = cast("Kind", name)  # a copy may add its own
        sent = SentMessage(id_of(packet), envelope, packet in step.lost and packet in step.sent)
        return kind, member(envelope.sender), member(envelope.receiver), message(sent)

    yield from _arrivals_of_requests(step)
    if step.cause == "message" and step.packet and not step.gate:
        place = at(step.packet.message.receiver, SERVER, "{member} receives {kind} from {sender}.")
        yield events.MessageDelivered(*place, *about(step.packet))
    yield from _changes_of_links(step)
    if step.action == "pause":
        yield events.MemberPaused(*at(step.name, NETWORK, "{member} is paused."))
    elif step.action == "resume":
        yield events.MemberResumed(*at(step.name, NETWORK, "{member} resumes."))
    for own in step.by_active_member():
        yield from member_events(own)
    for packet in step.sent:
        place = at(packet.message.sender, MEMBER, "{member} sends {kind} to {receiver}.")
        yield events.MessageSent(*place, *about(packet))
    for packet in step.lost:
        place = at(packet.message.receiver, NETWORK, "{kind} from {sender} to {member} is lost.")
        yield events.MessageDropped(*place, *about(packet))
    yield from _expiries(step)
    yield from _ends_of_requests(step)
    for name, invariant, reason in step.violations:
        yield events.InvariantViolated(*at(name, SAFETY, "{reason}"), invariant, reason)


def _arrivals_of_requests(step: Step) -> Iterator[Event]:
    if step.cause == "request" and (sent := step.request):
        if not sent.v3:
            place = at(sent.name, SERVER, "{member}'s HTTP server receives {method} {path}.")
            yield events.HttpRequestReceived(*place, sent.method, sent.path, request(sent.id))
        place = at(sent.name, _server_of(sent), "{member} receives {request.command}.")
        yield events.RequestReceived(*place, request(sent.id))


def _server_of(sent: Request) -> str:
    return V3_MEMBER if sent.v3 else SERVER


def _changes_of_links(step: Step) -> Iterator[Event]:
    for name, peer in sorted(step.cut):
        yield events.LinkCut(*at(name, NETWORK, "{member} no longer reaches {peer}."), member(peer))
    for name, peer in sorted(step.healed):
        yield events.LinkHealed(*at(name, NETWORK, "{member} reaches {peer} again."), member(peer))


def _expiries(step: Step) -> Iterator[Event]:
    """Of the leases that run out together, some may wait for the leader's next entry."""
    for own in step.by_active_member():
        entries = own.appended if own.old.role == own.new.role == "leader" else ()
        for lease in (lease for entry in entries for lease in expired_in(entry.command)):
            place = at(own.name, V3_MEMBER, "{member} finds that lease {lease:x} has expired.")
            yield events.LeaseExpired(*place, lease=lease)


def _ends_of_requests(step: Step) -> Iterator[Event]:
    notifies = "{member} notifies {request.command}."
    watch = step.request if step.cause == "response" else None
    if watch and watch.notices and watch.response.text in ("", api.COMPACTED):
        yield events.WatchNotified(*at(step.name, V3_MEMBER, notifies), request(watch.id))
    for done in step.finished:
        if isinstance(done.message, api.Txn) and skips_log(done.message):
            # lazy: most runs have no transaction
            from learnetcd.tiny_stepper.narration.events.transactions import read_only_events

            yield from read_only_events(step, done)
        if done.verb == "watch" and done.response.action:
            yield events.WatchNotified(*at(done.name, SERVER, notifies), request(done.id))
        yield events.RequestCompleted(
            *at(done.name, _server_of(done), "{request.command} at {member} is done: {status}."),
            request=request(done.id),
            status=status_of(done),
            latency_ms=(done.answered_ms or 0) - done.sent_ms,
        )
