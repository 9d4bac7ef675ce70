"""What Cluster adds to a caption in the user's own run. A scene's author says such things."""

from dataclasses import replace

from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantResponse
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.reasons import restarts
from learnetcd.view_model.facts.restarts import restarted_member
from learnetcd.view_model.model import Beat, StageView

ATTACH_KEY = "A lease deletes its keys when it expires. To give it one, type /attach."

ATTACH_WITHIN_MS = 100
"""The suggestion lasts until the followers have the lease too, and ends before it can expire."""


def remark_on(beat: Beat, world: World) -> str:
    """One line about a beat that has ended in this world, or ""."""
    if beat.kind == "restart":
        member = restarted_member(beat)
        return restarts.describe_differences(world, member.id) if member else ""
    if any(_has_new_lease(record, world) for record in world.clients.latest(1)):
        return ATTACH_KEY
    return ""


def with_remark(view: StageView, remark: str) -> StageView:
    """Put a remark on the line below the caption."""
    return replace(view, beat=replace(view.beat, aside=remark)) if remark else view


def _has_new_lease(record: ClientRecord, world: World) -> bool:
    match record.answer:
        case V3MemberResponse(response=LeaseGrantResponse()):
            return world.alive(record.member) and world.now - record.answered_at <= ATTACH_WITHIN_MS
        case _:
            return False
