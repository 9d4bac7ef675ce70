"""Journeys: the messages that a beat shows, each with the steps in which it left and arrived.

Heartbeats that change nothing are left out, except for the last round of a wait.
"""

from collections.abc import Iterator
from dataclasses import replace

from learnetcd.etcd.member.request import ClusterRequest
from learnetcd.stepping.labels.requests import with_locality
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Drop, Submit
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames import client_from_record, client_records, message_from_packet
from learnetcd.stepping.stage.frames.clients import request_summary
from learnetcd.stepping.stage.frames.messages import message_kind
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.facts.messages import LOST_AT, as_heartbeat_reply, client_message
from learnetcd.view_model.model import Fate, Frame, Message
from learnetcd.view_model.model.ids import message_id


@fast_dataclass(slots=True)
class Journey:
    """What happens to one message during a beat."""

    message: Message
    sent_in: int | None = None
    """The step that sent it; None for a client's request, and if it was already in flight."""
    ended_in: int | None = None
    """The step that delivered or lost it; None for a response, and if it stays in flight."""
    start: float = 0.0
    end: float = 1.0
    """Positions on its link: 0 is the sender, and 1 the receiver."""
    fate: Fate = "arrives"
    is_routine: bool = False
    """It is a heartbeat that changes nothing, or the reply to one."""


def journeys_in(span: Span, before: Frame, after: Frame) -> list[Journey]:
    """The messages to show between the frames before and after a span."""
    return [*_member_journeys(span, before, after), *_client_journeys(span)]


def _member_journeys(span: Span, before: Frame, after: Frame) -> Iterator[Journey]:
    endings = {message_id(*step.packet.key): step for step in span.steps if step.packet}
    resting = {message.id: message for message in after.messages}
    journeys = [Journey(message, start=message.position) for message in before.messages]
    last_round = _last_round(span)
    for step in span.steps:
        for packet in step.sent:
            start = LOST_AT if packet.copy else 0.0  # the network made the copy, not the sender
            journey = Journey(_sent_message(packet, step, span.after), step.number, start=start)
            ending = endings.get(journey.message.id)
            if ending and not journey.message.label:
                journey.is_routine = not (ending.cause or ending.changes_member)
            if not journey.is_routine or step.number in last_round:
                journeys.append(journey)
    for journey in journeys:
        ending = endings.get(journey.message.id)
        if message := resting.get(journey.message.id):
            yield replace(journey, message=message, end=message.position, fate="travels")
        elif ending and isinstance(ending.decision, Drop):
            end = max(LOST_AT, journey.start)
            yield replace(journey, ended_in=ending.number, end=end, fate="lost")
        elif ending:
            yield replace(journey, ended_in=ending.number)


def _last_round(span: Span) -> set[int]:
    """The steps that sent each leader's last complete round of heartbeats, and the replies."""
    ended = [(step.packet, step.number) for step in span.steps if step.packet]
    last_sent = {packet.sender: packet.sent_in for packet, _ in ended if _is_heartbeat(packet)}
    rounds = set(last_sent.values())
    return rounds | {number for packet, number in ended if packet.sent_in in rounds}


def _is_heartbeat(packet: Packet) -> bool:
    return message_kind(packet.message) == "heartbeat"


def _sent_message(packet: Packet, step: Step, world: World) -> Message:
    """An empty AppendEntries is drawn as a heartbeat, and so is its acknowledgment."""
    message = message_from_packet(packet, step.at_ms, world)
    if message.kind == "ack" and step.packet and _is_heartbeat(step.packet):
        return as_heartbeat_reply(message)
    return message


def _client_journeys(span: Span) -> Iterator[Journey]:
    for step in span.steps:
        if isinstance(step.decision, Submit):
            record = span.after.clients[step.decision.request_id]
            if isinstance(record.request, ClusterRequest):  # it is the member's own
                continue
            request = with_locality(request_summary(record, span.after), record.request)
            client = replace(client_from_record(record), request=request)
            yield Journey(client_message(client, "request"), ended_in=step.number)
    for number, record in responses_in(span):
        response = client_message(client_from_record(record), "response")
        if record.outcome == "unknown":
            yield Journey(response, number, end=LOST_AT, fate="lost")
        else:
            yield Journey(response, number)


def responses_in(span: Span) -> list[tuple[int, ClientRecord]]:
    """The clients that received something during a span, each with the step in which it did."""
    responses = []
    for record in client_records(span.after):
        earlier = span.before.clients.get(record.request_id)
        if earlier is record:
            continue
        old_response = "" if earlier is None else client_from_record(earlier).response
        response = client_from_record(record).response
        if response and response != old_response:
            step = record.answered_in if not record.notices else span.steps[-1].number
            responses.append((max(step, span.steps[0].number), record))
    return responses
