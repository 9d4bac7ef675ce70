"""`--explain`: describe how the cluster handled a command.

    $ learnetcd ctl --explain set /msg hello
    hello
    1. Request to http://10.0.0.2:2379: PUT /v2/keys/msg.
       S2d2e receives request 75... from a client: put /msg=hello.   [Raft §8: client interaction]
       S2d2e forwards the proposal to the leader, S8e9e.   [etcd/raft stepFollower; Raft §8]
       ...
       The store counts its changes: this is etcd index 9. /msg was created at 9 ...
       Watchers of /msg and of its parent directories were notified: set.

If a request has the `X-Learnetcd-Explain` header, a learnetcd member includes its trace in the
response (`learnetcd/etcd/server/http/explain_header.py`). For a real etcd, the explanation relies
on three things that a client can observe. Every response has the headers `X-Etcd-Index` (store
changes), `X-Raft-Index` (log entries) and `X-Raft-Term`. `/v2/members/leader` identifies the
leader. Finally, a watch starting at the change's index immediately returns its event from the
history.

This does not reveal what the other members did; use `learnetcd tui` to see that.

Source: etcd 3.4 Documentation/v2/api.md.
"""

import json
from collections.abc import Callable, Iterator
from dataclasses import replace
from http import HTTPStatus

from learnetcd.etcd.etcdctl import keys
from learnetcd.etcd.etcdctl.accounts import AUTH
from learnetcd.etcd.etcdctl.client import KEYS, EndpointClient
from learnetcd.etcd.etcdctl.exchange import Request, Response
from learnetcd.etcd.etcdctl.failures import CommandEnded, RequestError, print_error
from learnetcd.etcd.etcdctl.keys import Result, StoreError
from learnetcd.etcd.etcdctl.members import fetch_leader, list_members
from learnetcd.util.text import printable

TRACE_REQUEST_HEADERS = {"X-Learnetcd-Explain": "yes"}
"""learnetcd responds to this header with its trace; etcd ignores it."""


def run_and_explain(client: EndpointClient, command: Callable[[], None]) -> None:
    """Run a command, then explain what the cluster did, even if the command failed."""
    exchanges = record_exchanges(client)
    exit_code = 0
    try:
        command()
    except CommandEnded as end:
        print_error(end.text)
        exit_code = end.exit_code
    if not exchanges:
        print_error("There is nothing to explain, because no endpoint responded over HTTP/1.1.\n")
    for line in explain_exchanges(exchanges, client):
        print_error(f"{line}\n")
    if exit_code:
        raise CommandEnded(exit_code)


def record_exchanges(client: EndpointClient) -> list[tuple[Request, Response]]:
    """Record all subsequent responses, and request a trace with each."""
    exchanges: list[tuple[Request, Response]] = []
    client.on_response = lambda request, response: exchanges.append((request, response))
    client.headers = client.headers | TRACE_REQUEST_HEADERS
    return exchanges


def _stop_recording(client: EndpointClient) -> None:
    client.on_response = lambda request, response: None
    client.headers = {
        name: text for name, text in client.headers.items() if name not in TRACE_REQUEST_HEADERS
    }


def explain_exchanges(
    exchanges: list[tuple[Request, Response]], client: EndpointClient
) -> Iterator[str]:
    """Yield the explanation: a numbered line for each request, followed by its outcome."""
    _stop_recording(client)  # explaining a write sends further requests
    for number, (request, response) in enumerate(exchanges, 1):
        yield f"{number}. Request to {response.endpoint}: {request.method} {request.target()}."
        for sentence in explain_request(request, response, client):
            yield f"   {sentence}"


def explain_request(request: Request, response: Response, client: EndpointClient) -> Iterator[str]:
    """Explain one request."""
    trace = extract_trace(response)
    yield from trace
    if request.path.startswith("/v3/"):
        from learnetcd.etcd.etcdctl.v3 import explain  # here: few commands need it

        yield from explain.explain_request(request, response, is_traced=bool(trace))
        return
    if not request.path.startswith(KEYS):
        yield from explain_admin_request(request, response)
        return
    try:
        result = keys.parse_result(response)
    except StoreError as rejection:
        yield from explain_rejection(request, rejection)
    except RequestError as error:
        yield f"Cannot parse the response: {error}"
    else:
        if request.method == "GET":
            yield from explain_read(request, response)
        else:
            yield from explain_write(response, result, client)


def extract_trace(response: Response) -> list[str]:
    """Return the sentences of the member's trace, which are absent for a real etcd."""
    try:
        events = json.loads(response.headers.get("x-learnetcd-trace", "[]"))
        lines = [f"{event['sentence']}   [{event['citation']}]" for event in events]
    except ValueError, LookupError, TypeError:
        return []  # the header was not set by learnetcd
    return [printable(sentence) for sentence in lines]


def explain_admin_request(request: Request, response: Response) -> Iterator[str]:
    """Explain a request about members, users or roles."""
    if response.status >= HTTPStatus.BAD_REQUEST:
        yield f"The member rejected it ({response.status}). Nothing changed."
        return
    is_read = request.method == "GET"
    if request.path.startswith(AUTH):
        yield "Users and roles are kept in a hidden part of the store."
        if is_read:
            yield "This member served the read locally, from its own store."
        else:
            yield "The change went through the Raft log, so every member applies it."
    elif is_read:
        yield "Every member has the member list, so this one responded locally."
    else:
        yield "A membership change goes through the Raft log, so all members agree on it."


def explain_rejection(request: Request, rejection: StoreError) -> Iterator[str]:
    """Explain a request that the store rejected."""
    if not rejection.index:
        yield "This member rejected the request itself, so it never reached the other members."
        return
    if request.method != "GET":
        yield (
            "The write still became a Raft log entry, and every member rejects it when applying it."
        )
    yield f"The store rejected it ({rejection}) and stayed at etcd index {rejection.index}."
    yield "No watchers were notified."


def explain_read(request: Request, response: Response) -> Iterator[str]:
    """Explain a read or a watch."""
    raft_index = response.headers.get("x-raft-index")
    etcd_index = response.headers.get("x-etcd-index")
    if request.waits:
        yield f"The watch started at etcd index {etcd_index}, and then received the event."
    elif request.query.get("quorum") == "true":
        yield "The read went through the Raft log like a write, so it is linearizable:"
        yield f"the log was at entry {raft_index}, and the store at etcd index {etcd_index}."
    else:
        yield "This was a local read: the member served it from its own store, with no log entry."
        yield (
            f"Its log was at entry {raft_index}, and its store at etcd index {etcd_index}. "
            "If it was lagging,"
        )
        yield "the result is stale. Use `--quorum` for a linearizable read."


def explain_write(response: Response, result: Result, client: EndpointClient) -> Iterator[str]:
    """Explain a write."""
    term = response.headers.get("x-raft-term")
    raft_index = response.headers.get("x-raft-index")
    if "x-learnetcd-trace" not in response.headers:
        yield explain_path_to_leader(response, client, term)
        yield f"The request became a Raft log entry, at index {raft_index} or earlier. A majority"
        yield "has it on disk, so it survives the failure of any minority."
    node = result.node
    yield (
        f"The store counts its changes: this is etcd index {node.modified_index}. {node.key} was "
        f"created at {node.created_index} and last modified at {node.modified_index}."
    )
    if result.prev_node:
        yield f"Its previous write was at etcd index {result.prev_node.modified_index}."
    if node.expiration:
        yield f"It expires at {node.expiration} by the leader's clock."
    yield explain_watch_event(node, client)


def explain_path_to_leader(response: Response, client: EndpointClient, term: str | None) -> str:
    """Explain how the request got to the leader."""
    try:
        leader = fetch_leader(client)
        members = {member.id: member for member in list_members(client)}
        leader = members.get(leader.id, leader)
    except RequestError:
        return f"There was a leader in term {term}, but no member reports a current one."
    if str(response.endpoint) in leader.client_urls:
        return f"This member is the leader of term {term}, so it appended the request to its log."
    name = leader.name or leader.id
    return f"This member forwarded the request to {name}, the leader of term {term}."


def explain_watch_event(node: keys.Node, client: EndpointClient) -> str:
    """Say which watchers a change notified, by fetching its event from the store's history."""
    request = keys.watch(node.key, wait_index=node.modified_index, recursive=True)
    try:
        # No wait: the event is in the history.
        event = keys.parse_result(client.send_request(replace(request, waits=False)))
    except RequestError:
        return "The event is no longer in the member's history."
    if event.node.modified_index != node.modified_index:
        return "No watchers were notified, because a refresh creates no event."
    return f"Watchers of {node.key} and of its parent directories were notified: {event.action}."
