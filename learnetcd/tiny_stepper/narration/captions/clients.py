"""The words for a client's request, and for its response."""

from learnetcd.tiny_stepper.narration.captions.changes import clauses, joined
from learnetcd.tiny_stepper.narration.captions.words import Words, first_that_fits, members, short
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import TIMEOUT, Request
from learnetcd.tiny_stepper.simulator.jobs import EtcdctlJob
from learnetcd.view_model import wording
from learnetcd.view_model.model.sentence import READER, Actor, Noun, Sentence, compose


def describe_request(step: Step, request: Request) -> Words:
    """A request has reached a member's HTTP server."""
    if step.name in step.faults.paused:
        caption = _say(wording.SENDS + ", which is paused.", request, "A client")
        return Words(caption, label=short(request.label)).given("It waits in the socket.")
    ending = wording.AND_WAITS
    if request.verb == "watch":
        ending = wording.AND_WATCHES
    elif not (step.new.leader or step.gates):
        ending = wording.KNOWS_NO_LEADER
    caption = _say(wording.SENDS + ending, request, "A client")
    if changes := clauses(step):
        caption = first_that_fits(
            _say(
                wording.SENDS + ", which {changes}.", request, "A client", changes=joined(changes)
            ),
            f"{step.name} gets a request, and {joined(changes)}.",
        )
    why = f"A task of its own parses `{request.method} {request.target}`."
    label = short(request.label)
    if wait := _wait(step, request):
        return Words(caption, f"{why} {wait}", label)
    return Words(caption, why, label).given(f"It waits, because {step.name} knows no leader.")


def describe_saved_request(request: Request) -> str:
    """The caption of a request together with its append and its fsync."""
    return _say(wording.SENDS + ", which saves it in its log.", request, "A client")


def describe_forwarded_request(request: Request, leader: str) -> str:
    """The caption of a request together with the step in which a follower passes it on."""
    template = wording.SENDS + ", which forwards it to {leader}."
    return _say(template, request, "A client", leader=members(leader).name)


def describe_request_before(request: Request, news: str) -> str:
    """The caption of a request together with a step that concerns an earlier one."""
    sent = _say(wording.SENDS + ".", request, "A client")
    return first_that_fits(Sentence(sent, " ", news), sent)


def describe_response(request: Request) -> Words:
    """A handler has written its response."""
    response = request.response
    template = wording.RESPONDS
    why = "The handler's task writes the response to the socket."
    if response.state == "unknown":
        why = "The client has no result."
        ending = wording.READ_TIMES_OUT
        if request.method != "GET":
            why += " For all that it knows, the request may still take effect."
            ending = wording.WRITE_TIMES_OUT
        if response.text == TIMEOUT.text:
            template = wording.REQUEST + ending
    elif request.verb == "watch" and response.state == "ok":
        why = "The watch's task has found a change to its key, and writes it to the socket."
        caption = _say(wording.NOTIFIES, request, "the watcher", notification=short(response.text))
        return Words(caption, why, topic="notify")
    elif request.missed:
        fact = f"This read has consulted no other member, and {request.name}'s store is behind."
        value = "no value" if response.value is None else short(response.text) or "an empty value"
        result = Noun(value, "fault", (f"client-{request.id}",))
        member = members(request.name)
        change = short(request.missed)
        caption = compose(wording.STALE_READ, member=member, result=result, change=change)
        return Words(caption, label="stale read", topic="stale-read").given(fact)
    elif request.is_local:
        why = "This read has consulted no other member, so it may be stale."
    return Words(
        _say(template, request, "the client", response=short(response.text) or "empty"), why
    )


def describe_ending(job: EtcdctlJob, *, is_interrupted: bool) -> Words:
    """An etcdctl command ends, but not because of a response."""
    title = short(job.title)
    if is_interrupted:
        rule = "etcdctl disconnects, and revokes any lease that it has been granted for itself."
        return Words(compose("Ctrl+C interrupts {title}.", title=title), rule, "Ctrl+C")
    caption = compose("The command {title} ends.", title=title)
    return Words(caption, "It sends no further request.")


def _say(template: str, request: Request, client: str, **values: str) -> str:
    actor = Actor(READER if request.client == READER else client, (f"client-{request.id}",))
    noun = Noun(short(request.label), "plain", actor.elements)
    member = members(request.name)
    return compose(template, client=actor, watcher=actor, request=noun, member=member, **values)


def _wait(step: Step, request: Request) -> str:
    """How far the handler has come; "" if it waits for a leader."""
    if request in step.woken:
        return "It has its response at once, without asking another member."
    if request.verb == "watch":
        return "It waits for a change to the key."
    if any(gate.kind == "proposal" for gate in step.gates):
        return "It puts a command into the member's inbox, and waits for the result."
    return "It waits for the result." if step.new.leader else ""
