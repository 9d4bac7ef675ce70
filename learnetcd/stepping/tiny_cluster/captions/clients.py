"""The words for a client's request, and for its response."""

from __future__ import annotations

from learnetcd.stepping.tiny_cluster.beats.step import Step
from learnetcd.stepping.tiny_cluster.captions.changes import clauses, joined
from learnetcd.stepping.tiny_cluster.captions.words import Words, first_that_fits, short
from learnetcd.stepping.tiny_cluster.client import Request


def describe_request(step: Step, request: Request) -> Words:
    """A request has reached a member's HTTP server."""
    name = step.name
    text = short(request.label)
    caption = f"A client sends {text} to {name}'s HTTP server."
    if changes := clauses(step):
        caption = first_that_fits(
            f"A client sends {text} to {name}, which {joined(changes)}.",
            f"{name} gets a request, and {joined(changes)}.",
        )
    why = f"A task of its own parses `{request.method} {request.target}`. {_wait(step, request)}"
    return Words(caption, why, text)


def describe_response(step: Step, request: Request) -> Words:
    """A handler has written its response."""
    response = request.response
    caption = f"{step.name} responds to {short(request.label)}: {short(response.text) or 'empty'}."
    why = "The handler's task writes the response to the socket."
    if response.state == "unknown":
        why = "The client has no result."
        if request.method != "GET":
            why += " The request may still take effect, or never."
    elif request.verb == "watch" and response.state == "ok":
        caption = f"{step.name} notifies the watcher: {short(response.text)}."
        why = "The watch's task has found a change to its key, and writes it to the socket."
    elif request.is_local:
        why = "This read has consulted no other member, so it may be stale."
    return Words(caption, why)


def _wait(step: Step, request: Request) -> str:
    """How far the handler has come."""
    if request in step.woken:
        return "It has its response at once, without asking another member."
    if request.verb == "watch":
        return "It waits for a change to the key."
    if any(gate.kind == "proposal" for gate in step.gates):
        return "It puts a command into the member's inbox, and waits for the result."
    if not step.new.leader:
        return f"It waits, because {step.name} knows no leader."
    return "It waits for the result."
