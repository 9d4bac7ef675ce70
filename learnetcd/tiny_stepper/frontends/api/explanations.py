"""Answers to `why`: what the TUI says at the step that decided a role or a request."""

from collections.abc import Sequence

from learnetcd.hooks.results import WhyResult
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.view_model.code.view import NO_CODE
from learnetcd.view_model.model import Beat
from learnetcd.views.pages.why import explain_beat


def explain_role(name: str, moments: Sequence[Moment]) -> WhyResult:
    """A member's role, and the step in which it took that role in its current term."""
    roles = [(moment.state_of(name).role, moment.state_of(name).term) for moment in moments]
    since = len(roles) - 1
    while since and roles[since - 1] == roles[-1]:
        since -= 1
    role, term = roles[-1]
    title = f"{name} is {'the' if role == 'leader' else 'a'} {role} in term {term}."
    return _explain_step(f"{name} is down." if role == "down" else title, moments[since].beat)


def explain_request(position: int, moments: Sequence[Moment]) -> WhyResult:
    """What a request waits for, or else the step that ended its wait."""
    label = moments[-1].requests[position].label
    for moment in moments:
        if position < len(moment.responses) and moment.responses[position].state != "waiting":
            return _explain_step(f"{label}: {moment.responses[position].text}", moment.beat)
    for need in moments[-1].beat.after.needs:
        if need.client == position + 1:
            return WhyResult(need.explain(label), ())
    return WhyResult(f"The request {label} has no response yet.", ())


def _explain_step(title: str, beat: Beat) -> WhyResult:
    answer = explain_beat(beat, lambda: beat.code or NO_CODE)
    lines = [(" ", f"At {beat.after.now_ms} ms: {beat.caption}", "")]
    if beat.why:
        lines.append((" ", answer.title, beat.citation))
    lines += (line for line in answer.lines if line[1])
    return WhyResult(title, (*lines, *((" ", text, "") for text in beat.differences)))
