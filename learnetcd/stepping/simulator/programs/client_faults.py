"""Faults of named clients, and the responses that they hold up.

    cut-client Ann S1 requests:off     Ann's requests reach S1, but its responses do not reach her
    put S1 c4@Ann ...                  S1 applies the put; its response is withheld
    heal-client Ann                    it arrives, as TCP would resend it, unless Ann has given up

These are steps of the run, so a recording shows what each client knew without its program.

Left out: requests that cannot be sent. They never become part of the run.
"""

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.etcd.member.effects import NotifyV3Watcher, NotifyWatcher, Reply
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.clients import ClientState, Delivery
from learnetcd.stepping.simulator.decisions import (
    ClientDecision,
    CrashClient,
    CutClient,
    HealClient,
    ImpossibleDecisionError,
    PauseClient,
    ResumeClient,
    StartClient,
)
from learnetcd.stepping.simulator.server import silence
from learnetcd.util.text import printable

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.world import World


def decide(world: World, decision: ClientDecision) -> None:
    """Change a client's state, and deliver what it can now receive."""
    clients = world.clients
    state = _state_after(world, decision)
    world.begin_step(world.now)
    clients.states = clients.states | {decision.client: state}
    if isinstance(decision, CrashClient):
        for request_id in clients.open_ids():
            if clients[request_id].client == decision.client:
                silence.abandon(world, request_id)
    withheld = clients.withheld
    clients.withheld = ()
    for delivery in withheld:
        deliver(world, delivery)


def _state_after(world: World, decision: ClientDecision) -> ClientState:
    state = world.clients.state_of(decision.client)
    match decision:
        case StartClient():
            return replace(state, status="running")
        case PauseClient() if state.status == "running":
            return replace(state, status="paused")
        case ResumeClient() if state.status == "paused":
            return replace(state, status="running")
        case CrashClient() if state.status != "crashed":
            return replace(state, status="crashed", crashes=state.crashes + 1)
        case CutClient(member=member):
            if decision.requests:
                state = replace(state, cut_to=state.cut_to | _selected(world, member))
            if decision.responses:
                state = replace(state, cut_from=state.cut_from | _selected(world, member))
            return state
        case HealClient(member=member):
            members = _selected(world, member)
            return replace(state, cut_to=state.cut_to - members, cut_from=state.cut_from - members)
    if state.status == "crashed":
        raise ImpossibleDecisionError(f"{decision.client} has crashed.")
    raise ImpossibleDecisionError(f"{decision.client} is already {state.status}.")


def _selected(world: World, member: int) -> set[int]:
    return {member} if member else set(world.member_ids)


def deliver(world: World, delivery: Delivery) -> None:
    """Pass a response or an event to its client, or withhold it until the client can receive it."""
    clients = world.clients
    if clients.is_blocked(delivery.request_id):
        clients.dequeue(delivery.request_id)  # its server is done with it
        clients.withheld += (delivery,)
        return
    match delivery:
        case Reply(request_id, response):
            clients.record_response(request_id, response, world.now, world.step)
        case NotifyWatcher(request_id, event, done):
            clients.notify(request_id, event, done=done)
        case NotifyV3Watcher(request_id, events, done):
            clients.notify(request_id, events, done=done)


def describe_decision(decision: ClientDecision) -> str:
    """Say what happens to a client."""
    client = printable(decision.client)
    match decision:
        case StartClient():
            return f"{client} starts."
        case PauseClient():
            return f"{client} is paused, and sends and receives nothing."
        case ResumeClient():
            return f"{client} resumes."
        case CrashClient():
            return f"{client} crashes, without cleaning up."
        case CutClient(member=member, requests=False):
            return f"Responses from {_peer(member)} no longer reach {client}."
        case CutClient(member=member, responses=False):
            return f"Requests from {client} no longer reach {_peer(member)}."
        case CutClient(member=member):
            return f"{client} is cut off from {_peer(member)}."
        case HealClient(member=member):
            return f"The link between {client} and {_peer(member)} works again."


def _peer(member: int) -> str:
    return member_name(member) if member else "the cluster"


def describe_fault(world: World, client: str) -> str:
    """What is wrong with a client, if anything: `paused`, `cut off from S1`."""
    state = world.clients.state_of(client)
    if state.status != "running":
        return state.status
    if not state.cuts:
        return ""
    if state.cuts.issuperset(world.member_ids):
        return "cut off"
    return "cut off from " + ", ".join(map(member_name, sorted(state.cuts)))
