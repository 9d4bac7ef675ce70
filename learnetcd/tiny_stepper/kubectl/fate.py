"""What becomes of a request that the user has followed down to Raft, in Kubernetes' terms."""

from __future__ import annotations

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.kubectl.replay import Step
from learnetcd.tiny_stepper.kubectl.story import KUBECTL, WRITES, describe, key_of
from learnetcd.tiny_stepper.runs.moment import Moment
from learnetcd.tiny_stepper.v3.recording import RECORDED_CLIENT
from learnetcd.util.text import printable

REJECTIONS = {"conflict": "Conflict", "exists": "AlreadyExists"}


def describe_fate(step: Step, moment: Moment) -> str:
    """What the request's sender learns, and what the stores do. Empty if there is no news."""
    responses = (
        request.response
        for request in moment.requests
        if request.client == RECORDED_CLIENT and request.verb != "watch"
    )
    response = next(responses, None)
    if response is None:
        return ""
    actor = printable(step.record.actor) or "its client"
    kind = describe(step).kind
    if response.state == "unknown":
        if isinstance(step.record.message, api.Range):
            return "kube-apiserver gets no response. A read changes nothing, so it can try again."
        if kind in REJECTIONS:
            return f"No response, so {actor} gets an error. The txn fails even if it is committed."
        if kind in WRITES:
            return f"No response, so {actor} gets an error. {_describe_effect(step, moment)}"
        return "kube-apiserver gets no response, so it cannot tell whether this has taken effect."
    if response.v3 and kind in REJECTIONS and not response.v3.succeeded:
        text = "The txn is committed, but its condition fails, so it writes nothing."
        return f"{text} kubectl reports {REJECTIONS[kind]}." if actor == KUBECTL else text
    if response.v3 and kind in WRITES and response.v3.succeeded:
        return f"The write has taken effect, and {actor} learns that it has."
    return ""


def _describe_effect(step: Step, moment: Moment) -> str:
    assert step.outcome.response is not None
    key, revision = key_of(step), step.outcome.response.revision
    stores = (state.keyspace for state in moment.states.values() if state.keyspace)
    if any(one.key == key and one.revision >= revision for own in stores for one in own.history):
        return "Yet the write has taken effect: an error does not mean that it failed."
    leader = moment.states.get(moment.lasting_leader)
    # Once a leader has applied its whole log, no entry of an earlier term can be added to it.
    if leader and leader.applied_index == leader.log.last_index:
        return f"The write is lost: {leader.name} leads without it. It must be sent again."
    return "The write may still take effect, if the next leader has it in its log."
