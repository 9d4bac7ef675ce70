"""Answers to `why`: the session's explanations, for the objects that a program holds."""

from learnetcd.errors import UserError
from learnetcd.events import Event
from learnetcd.hooks import arguments
from learnetcd.stepping.cluster.member import Member
from learnetcd.stepping.cluster.message import Message
from learnetcd.stepping.cluster.request import Request
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.session.session import Explanation, Subject


def explain(runner: Runner, subject: object, index: int | None) -> Explanation:
    """Explain a member's role or one of its entries, a request, a message or an event."""
    session = runner.session_to_show()
    match subject, index:
        case Member() as member, None:
            ask = session.why_not if "candidate" in member.role else session.why
            return ask(Subject.role(member._id))
        case Member() as member, _:
            index = arguments.whole_number("A Raft index", index, low=1)
            ask = session.why_not if index > member.commit_index else session.why
            return ask(Subject.entry(member._id, index))
        case Request() as request, None:
            return session.why(Subject.client(request._record().request_id))
        case Message() as message, None:
            return session.why(Subject.message(*message._current_packet().key))
        case Event() as event, None:
            return _explain_event(runner, event)
    raise UserError(
        "why() explains a member, a request, a message or an event, and why(member, index) "
        f"explains an entry. Found {subject!r}."
    )


def _explain_event(runner: Runner, event: Event) -> Explanation:
    """Explain the event's sentence or, if the narration lacks it, the step that contains it."""
    require_in_past(runner, event)
    narration = runner.session.narration(event.step, event.step)
    for sentence in narration:
        if sentence.text == event.sentence:
            return runner.session.why(Subject.event(sentence.event_id))
    step = runner.session.why(Subject.event(narration[0].event_id))
    heading = (" ", f"step {event.step}: {step.title}", "")  # no sign and no citation
    return Explanation(event.sentence, (heading, *step.lines))


def require_in_past(runner: Runner, event: object) -> None:
    """Reject an event of another run, or one that has been undone."""
    if not isinstance(event, Event):
        raise UserError(f"Expected an event from trace() or run_until(), found {event!r}.")
    types = frozenset([type(event)])
    is_ahead = event.step > runner.world.step
    if is_ahead or event not in runner.past_events(types, event.step, event.step):
        raise UserError(f"{runner.describe(event)} is not in this cluster's past.")
