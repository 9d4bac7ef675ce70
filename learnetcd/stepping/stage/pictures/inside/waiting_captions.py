"""The captions of overlapping requests: who has a response now, or waits for something new."""

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import ApplyCommitted, FinishBackendCommit
from learnetcd.stepping.stage.captions.phrases import Caption
from learnetcd.stepping.stage.captions.requests import describe_request, describe_response
from learnetcd.stepping.stage.frames.clients import request_kind
from learnetcd.stepping.stage.pictures.inside.waiting import (
    Crowd,
    ended_requests,
    is_about_commit,
    moved_requests,
)
from learnetcd.stepping.stage.pictures.inside.waits import (
    APPLIER,
    LOCK,
    READ_INDEX,
    Backlog,
)
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.stepping.stage.pictures.request.path import find_entry
from learnetcd.stepping.stage.reasons import disks
from learnetcd.stepping.stage.reasons.store import CONCURRENT
from learnetcd.util.text import count
from learnetcd.view_model.layout.member_map.wires import QUEUE


def describe(context: BeatContext, crowd: Crowd) -> Caption | None:
    """Say which requests have ended in this beat, or else which wait for something new."""
    if not context.world.alive(crowd.member):
        return None
    if ended := ended_requests(context, crowd):
        return _describe_responses(context, ended)
    kinds = {step.cause.kind for step in context.steps if step.cause}
    if kinds & {"action", "elected", "partition", "heal"}:
        return None  # the cards show the effect, so the caption names the cause
    moved = moved_requests(context, crowd)
    if not moved or is_about_commit(context, crowd, moved[-1]):
        return None
    return _describe_wait(context, Backlog(context.world, crowd.member), moved)


def _describe_responses(context: BeatContext, ended: list[ClientRecord]) -> Caption | None:
    if any(record.outcome == "unknown" or record.is_connection_refused for record in ended):
        return None
    first = ended[0]
    name = member_name(first.member)
    number = len(ended)
    request = describe_request(first, context.world)
    sentence = f"{name} responds to {request}: {describe_response(first)}."
    is_read = request_kind(first.request) in ("read", "local-read")
    if not is_read and first.outcome == "done" and find_entry(context.world, first):
        sentence = f"{name} applies {request} and responds: {describe_response(first)}."
    if number > 1:
        sentence = f"{name} responds to {number:,} requests that have waited."
    if FinishBackendCommit(first.member) in (step.decision for step in context.steps):
        return Caption(f"The backend commit ends. {sentence}", disks.BACKEND_LOCKS)
    if number == 1:
        return context.request_caption(sentence, first)
    if _applies_queue_at_once(context, first.member):
        sentence = (
            f"{name} applies its whole queue as one batch, and responds to {number:,} requests."
        )
        return Caption(sentence, disks.APPLY_BATCH)
    return Caption(sentence, CONCURRENT)


def _applies_queue_at_once(context: BeatContext, member: int) -> bool:
    """Whether one step of this beat has applied several entries, and none is left in the queue."""
    applies = sum(step.decision == ApplyCommitted(member) for step in context.steps)
    old, new = Backlog(context.before, member), Backlog(context.world, member)
    return applies == 1 and len(old.rows[QUEUE]) > 1 and not new.rows[QUEUE]


def _describe_wait(context: BeatContext, backlog: Backlog, moved: list[ClientRecord]) -> Caption:
    record = moved[-1]
    wait = backlog.wait_of(record)
    name = member_name(record.member)
    request = describe_request(record, context.world)
    alike = sum(backlog.wait_of(record).what == wait.what for record in moved)
    who = f"{request} and {count(alike - 1, 'other')} wait" if alike > 1 else f"{request} waits"
    sentence = f"At {name}, {who} for {wait.what}."
    if wait == READ_INDEX:
        sentence = f"At {name}, {who} for a read index: the last entry that a read must see."
    if wait == LOCK:
        return Caption(sentence, disks.BACKEND_LOCKS)
    if wait.what == APPLIER:
        entry = backlog.entry_text(wait.entry)
        return Caption(
            f"{name} queues the committed {entry}. Its client waits for the applier.",
            disks.APPLY_QUEUE,
        )
    if wait.entry and request_kind(record.request) == "read":
        entry = backlog.entry_text(wait.entry)
        sentence = (
            f"The read must see the committed {entry}, so it waits until {name} applies that."
        )
    return context.request_caption(sentence, record)
