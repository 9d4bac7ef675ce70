"""The text of the picture `history`: on bars, on cards and in captions."""

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import Method, ReadKind
from learnetcd.etcd.wire.rpcpb.kv import TxnRequest
from learnetcd.stepping.labels.requests import request_label
from learnetcd.stepping.session.build_views.request_outcomes import is_read
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.histories.history import Present
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.requests import describe_absence, describe_request
from learnetcd.stepping.stage.pictures.calls.call import ClientCall
from learnetcd.stepping.stage.pictures.calls.single_key import sole_put
from learnetcd.stepping.stage.pictures.calls.verdicts import Point, State
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.view_model.labels import Label, key_label, pair_label
from learnetcd.view_model.labels.entries import brief_label
from learnetcd.view_model.model.board import Card, Text, Tone
from learnetcd.view_model.model.sentence import Actor, Look, Noun, compose


def state_text(key: str, value: State) -> str:
    """A key with its value: `x=1`, `no x`."""
    if isinstance(value, Present):
        return key_label(key)
    return Label("no ", key_label(key)) if value is None else pair_label(key, value)


def call_text(call: ClientCall) -> str:
    """A request, or the result of a read: `put x=1`, `get x`, `got x=1`."""
    if call.request is None:
        request = call.record.request
        if isinstance(request, V3Request) and (put := sole_put(request.message)):
            return Label("put ", pair_label(put.key, put.value), verb="put")
        return brief_label(request_label(request))
    if call.is_read and call.response:
        return Label("got ", state_text(call.key, call.response.found), verb="got")
    if call.request.method is Method.PUT:
        return Label("put ", state_text(call.key, call.request.value), verb="put")
    return Label(f"{call.request.method.value.lower()} ", key_label(call.key))


def _has_comparison(call: ClientCall) -> bool:
    match call.record.request:
        case V3Request(TxnRequest(compare=comparisons)):
            return bool(comparisons)
    return False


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


def describe_fault_during_call(context: BeatContext, call: ClientCall) -> str:
    """What was wrong with the member of a call when it ended, if that is still known."""
    worlds = (*context.earlier, context.world)
    if call.end < worlds[0].step:
        return ""
    world = next((world for world in worlds if world.step + 1 > call.end), context.world)
    return describe_member_fault(world, call.record.member)


def build_client_card(context: BeatContext, call: ClientCall, point: Point | None) -> Card:
    """What a client asked last, and of which member. The result is on the bar of the call."""
    request = call_text(call)
    member = f"S{call.record.member}"
    if call.request and call.is_read:
        local = "serializable" if call.is_v3 else "local"
        kinds = {ReadKind.LOCAL: local, ReadKind.QUORUM: "quorum"}
        request = f"{kinds.get(call.request.read, 'linearizable')} read"
    elif Label(request).verb == "put" and _has_comparison(call):
        request = "conditional put"
    trouble = describe_fault_during_call(context, call)
    has_failed = not point.is_valid if point else call.has_unknown_outcome
    if trouble and not describe_member_fault(context.world, call.record.member):
        first_trouble, _, _ = trouble.partition(",")
        trouble = f"then {first_trouble}"  # the member has recovered since
    tone: Tone = "bad" if has_failed else "plain"
    if trouble:
        source = Text(f"{member}: {trouble}", tone)
    elif point and point.is_stale:
        source = Text(f"{member}: behind", tone)
    elif call.is_pending:
        source = Text(f"waits for {member}", "muted")
    else:
        source = Text(f"asked {member}", "muted")
    return Card((Text(request), source), tone)


def build_call_caption(
    client: Actor, call: ClientCall, point: Point | None, trouble: str, world: World
) -> str:
    """Say what has just happened to a call."""
    bar = (f"call {call.id}",)
    member = f"S{call.record.member}"
    words = call_text(call) if call.request else describe_request(call.record, world)
    if call.request and _has_comparison(call):
        words = Label("conditional ", words)
    request = Noun(words, "entry", bar)
    if call.is_pending:
        template = "{client} {client:send} {request} to {member}, and {client:wait}."
        return compose(template, client=client, request=request, member=member)
    if call.has_unknown_outcome and is_read(call.record.request):
        template = "{client} {client:get} no response from {member}, and {client:learn} nothing."
        return compose(template, client=client, member=member)
    if call.has_unknown_outcome:
        template = (
            "{client} {client:get} no response, and cannot know whether {request} takes effect."
        )
        return compose(template, client=client, request=request)
    if call.record.is_connection_refused:
        template = "{member} {absence}, so the connection for {request} is refused."
        absence = describe_absence(world, call.record.member)
        return compose(template, member=member, absence=absence, request=request)
    if call.may_have_exceeded_quota:
        template = "{member} reports a full database, but {request} may have taken effect."
        return compose(template, member=member, request=request)
    if call.is_rejected:
        template = "{member} rejects {request}, so nothing changes."
        if call.record.outcome == "done":  # a failed comparison, or nothing to delete
            template = "{member} responds that {request} changes nothing."
        return compose(template, member=member, request=request)
    if call.request is None:
        template = "{client} {client:get} a response to {request} from {member}."
        return compose(template, client=client, request=request, member=member)

    fits = point is None or point.is_valid
    look: Look = "committed" if fits else "fault"
    if call.is_read and call.response:
        value = Noun(state_text(call.key, call.response.found), look, bar)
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
