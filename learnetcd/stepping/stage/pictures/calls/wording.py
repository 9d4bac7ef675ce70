"""The text of the picture `history`: its captions, and the members' faults."""

from learnetcd.stepping.session.build_views.request_outcomes import is_read
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.requests import describe_absence, describe_request
from learnetcd.stepping.stage.pictures.calls.call import has_comparison, may_have_exceeded_quota
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.sentence import Actor, Look, Noun, compose
from learnetcd.view_model.requests.history import Call, state_text
from learnetcd.view_model.requests.verdicts import Point


def describe_member_fault(world: World, member: int) -> str:
    """What is wrong with a member, if anything: `cut off, deposed`."""
    if not world.alive(member):
        return "down" if member in world_queries.remaining_ids(world) else "removed"
    troubles = []
    leader = GroundTruth(world).leader
    if world.paused(member):
        troubles.append("paused")
    elif not world_queries.reaches_a_quorum(world, member):
        if any(member in link for link in world.cuts):
            troubles.append("cut off")
        else:
            troubles.append("no majority")
    elif {(member, leader), (leader, member)} & world.cuts:
        troubles.append(f"no link to S{leader}")
    if world_queries.role_name(world, member) == "leader" and leader != member:
        troubles.append("deposed")
    return ", ".join(troubles)


def build_call_caption(
    client: Actor, call: Call, record: ClientRecord, point: Point | None, trouble: str, world: World
) -> str:
    """Say what has just happened to a call."""
    bar = (f"call {call.id}",)
    member = call.member
    words = call.text if call.request else describe_request(record, world)
    if call.request and has_comparison(record):
        words = Label("conditional ", words)
    request = Noun(words, "entry", bar)
    if call.is_pending:
        template = "{client} {client:send} {request} to {member}, and {client:wait}."
        return compose(template, client=client, request=request, member=member)
    if call.has_unknown_outcome and is_read(record.request):
        template = "{client} {client:get} no response from {member}, and {client:learn} nothing."
        return compose(template, client=client, member=member)
    if call.has_unknown_outcome:
        template = (
            "{client} {client:get} no response, and cannot know whether {request} takes effect."
        )
        return compose(template, client=client, request=request)
    if record.is_connection_refused:
        template = "{member} {absence}, so the connection for {request} is refused."
        absence = describe_absence(world, record.member)
        return compose(template, member=member, absence=absence, request=request)
    if may_have_exceeded_quota(call, record):
        template = "{member} reports a full database, but {request} may have taken effect."
        return compose(template, member=member, request=request)
    if call.is_rejected:
        template = "{member} rejects {request}, so nothing changes."
        if record.outcome == "done":  # a failed comparison, or nothing to delete
            template = "{member} responds that {request} changes nothing."
        return compose(template, member=member, request=request)
    if call.request is None:
        template = "{client} {client:get} a response to {request} from {member}."
        return compose(template, client=client, request=request, member=member)

    fits = point is None or point.is_valid
    look: Look = "committed" if fits else "fault"
    if call.is_read and call.response:
        _, key = call.store_key
        value = Noun(state_text(key, call.response.found), look, bar)
        if fits:
            template = "{client} {client:read} {value} from {member}."
            return compose(template, client=client, value=value, member=member)
        if trouble:
            member += f" ({trouble})"
        template = "{client} {client:read} {value} from {member}, but that value is stale."
        return compose(template, client=client, value=value, member=member)
    write = Noun(request.text, look, bar)
    if fits:
        template = "{member} acknowledges {write} to {client}."
        return compose(template, member=member, write=write, client=client)
    template = "{member} acknowledges {write}, but no order explains it."
    return compose(template, member=member, write=write)
