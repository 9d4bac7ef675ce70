"""What becomes of a request that the user has followed down to Raft, in Kubernetes' terms."""

from collections.abc import Sequence

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.frontends.kubectl.outage.story import NO_EFFECT
from learnetcd.tiny_stepper.frontends.kubectl.story import (
    APISERVER,
    KUBECTL,
    WRITES,
    describe,
    key_of,
)
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.simulator.client import Response
from learnetcd.tiny_stepper.simulator.loading.recording import RECORDED_CLIENT
from learnetcd.util.text import printable

REJECTIONS = {"conflict": "Conflict", "exists": "AlreadyExists", "retried": ""}


def fate_below_caption(step: Step, moments: Sequence[Moment], first: int) -> str:
    """Once the user has sent a request, say only what has changed since the moment `first`.

    An older fate would seem to be that of the user's request.
    """
    fate = describe_fate(step, moments)
    has_others = any(request.client != RECORDED_CLIENT for request in moments[-1].requests)
    return "" if has_others and fate == describe_fate(step, moments[: first or 1]) else fate


def describe_fate(step: Step, moments: Sequence[Moment]) -> str:
    """What the request's sender has learned by the last moment, and what the stores have done."""
    response = _response(moments[-1])
    if response is None:
        return ""
    actor = printable(step.record.actor) or "its client"
    kind = describe(step).kind
    if response.state == "unknown":
        whose = "" if actor == APISERVER else f" for {actor}"
        text = f"{APISERVER} gets no response{whose}."
        if isinstance(step.record.message, api.Range):
            return f"{text} A read changes nothing, so it is safe to repeat."
        if kind in REJECTIONS:
            return f"{text} Its txn fails even if it is committed."
        if kind in WRITES:
            return f"{text} {_describe_effect(step, moments)}"
        return f"{text} It cannot tell what its request has done."
    if response.v3 and kind in REJECTIONS and not response.v3.succeeded:
        text = f"The txn for {actor} is committed, but its condition fails, so it writes nothing."
        if kind == "retried":
            return f"{text} kube-apiserver tries again."
        return f"{text} kubectl reports {REJECTIONS[kind]}." if actor == KUBECTL else text
    if response.v3 and kind in WRITES and response.v3.succeeded:
        return f"Now {actor} knows that its write has taken effect."
    return ""


def _response(moment: Moment) -> Response | None:
    recorded = (request for request in moment.requests if request.client == RECORDED_CLIENT)
    return next((request.response for request in recorded if request.verb != "watch"), None)


def _has_failed(moment: Moment) -> bool:
    response = _response(moment)
    return response is not None and response.state == "unknown"


def _describe_effect(step: Step, moments: Sequence[Moment]) -> str:
    """An earlier moment may have settled it: a crash hides a store, but undoes no commit."""
    if any(_has_taken_effect(step, moment) for moment in moments):
        return "Yet its write has taken effect: a lost response does not mean that it failed."
    if not any(moment.leader for moment in moments if not _has_failed(moment)):
        return NO_EFFECT
    for moment in moments:
        leader = moment.states.get(moment.lasting_leader)
        # Once a leader has applied its whole log, no entry of an earlier term can be added to it.
        if _has_failed(moment) and leader and leader.applied_index == leader.log.last_index:
            return f"Its write is lost: {leader.name} has led without it. It must be sent again."
    return "Its write may still take effect, if the next leader has it in its log."


def _has_taken_effect(step: Step, moment: Moment) -> bool:
    assert step.outcome.response is not None
    assert isinstance(step.record.message, api.Txn)
    key, revision = key_of(step.record), step.outcome.response.revision
    value = getattr(step.record.message.success[0], "value", None)  # the user may write the key too
    stores = (state.keyspace for state in moment.states.values() if state.keyspace)
    histories = (store.history for store in stores if store.revision >= revision)
    since = (one for history in histories for one in history if one.revision >= revision)
    return any((one.key, one.value) == (key, value) for one in since)
