"""What etcd does in a run of a system, as events. Their words fit any program."""

import re
from collections.abc import Iterator, Sequence

from learnetcd.recipes.system.history import Event, Verb, about_to
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_labels import text_of
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.util.text import count, join_with_and

REQUESTS = {
    "range": ("read", "get"),
    "put": ("send a put", "put"),
    "deleterange": ("send a delete", "delete"),
    "txn": ("send a transaction", "txn"),
    "watch": ("open a watch", "watch"),
    "grant": ("ask for a lease", "grant"),
    "keepalive": ("renew its lease", "renew"),
    "revoke": ("revoke its lease", "revoke"),
    "compaction": ("compact", "compact"),
}
"""By the end of a request's path: what a program does, and its label."""
MEMBER_FAULTS = {
    "kill": ("crashes", "down"),
    "resume": ("restarts", "up"),
    "cut": ("is cut off from the other members", "cut off"),
    "heal": ("is reconnected", "back"),
}
RANDOM_OR_PADDING = re.compile(r"\b0{4,}(?=\d)|(?P<id>\b(?=\d*[a-f])[0-9a-f]{8,}\b)")


def request_event(name: str, path: str) -> Event:
    """A program is about to send a request."""
    action, label = REQUESTS[path.rpartition("/")[2]]
    return about_to("request", name, action, label)


def silence_event(name: str, path: str) -> Event:
    """A request has failed without a response."""
    action, label = REQUESTS[path.rpartition("/")[2]]
    text = f"{name} tries to {action}, and gets no response"
    return Event("response", name, text, label, has_failed=True, is_routine=label == "renew")


def response_event(request: Request, *, is_direct: bool) -> Event:
    """Etcd has executed a request. A recipe's own reads are routine."""
    message, response = request.message, request.response
    label = request.label.partition(" ")[0]
    action = _action(message)
    is_write = _is_write(message)
    outcome = f"rev {response.index}"
    has_failed = response.state not in ("ok", "waiting")
    if has_failed:
        action = f"sends a {label}, which fails: {response.text}"
        outcome = "error"
    elif isinstance(message, api.Txn) and message.compares:
        branch = message.success if response.v3.succeeded else message.failure
        action = _actions(branch)
        if is_direct:
            action = f"sends a transaction that {action}"
        else:  # how a recipe writes is no part of the story
            label = action.partition(" ")[0].removesuffix("s")
        if has_failed := not response.v3.succeeded:
            action = "sends a transaction whose condition is false"
            outcome = "false"
    elif isinstance(message, api.Range):
        found = response.v3.results[0].kvs
        values = [text_of(kv.value) for kv in found]
        is_one = message.keys == api.only(message.keys.start)
        outcome = "".join(map(repr, values)) or "nothing" if is_one else count(len(values), "key")
        action += f", and finds {outcome}"
        if not is_one and len(found) == 1:
            action += f" ({text_of(found[0].key)})"
    elif isinstance(message, api.Watch):
        outcome = f"from {message.start_revision}"
    elif isinstance(message, api.Put) and is_direct:
        label += f" {text_of(message.key)}"
    elif isinstance(message, api.Delete) and is_direct:
        label += f" {text_of(message.keys.start)}"
    is_lease = isinstance(message, api.Grant | api.Renew) and not has_failed
    if isinstance(message, api.Revoke) and has_failed:  # the client ignores that
        is_lease = True
    return Event(
        "response",
        request.client,
        f"{request.client} {_plain(action)}",
        _plain(label),
        _plain(outcome),
        has_failed,
        is_routine=is_lease or not (is_direct or is_write),
        is_write=is_write,
        is_serializable=isinstance(message, api.Range) and message.serializable,
    )


def notice_events(name: str, notice: api.Notice) -> Iterator[Event]:
    """A program's own watch has delivered changes, or has failed."""
    if notice.kind == "compacted":
        text = f"{name}'s watch fails, because the revisions that it needs are compacted"
        yield Event("notice", name, text, "too late", has_failed=True)
    for change in notice.events:
        key = text_of(change.kv.key)
        news = f"{key} = {text_of(change.kv.value)!r}"
        if not change.kv.version:
            news = f"that {key} is deleted"
        yield Event("notice", name, f"{name}'s watch reports {_plain(news)}", _plain(f"sees {key}"))


def expiry_event(owner: str, keys: Sequence[str]) -> Event:
    """A lease has run out."""
    deleted = _plain(text_of(keys[0])) if len(keys) == 1 else count(len(keys), "key")
    if "…" in deleted:
        deleted = "its key"
    return Event("expiry", owner, f"{owner}'s lease runs out, so etcd deletes {deleted}", "expired")


def election_event(name: str) -> Event:
    """Etcd has a new leader."""
    return Event("election", name, f"etcd's members elect {name} as their leader", f"{name} leads")


def compaction_event(revision: int) -> Event:
    """Etcd has discarded what came before a write that no program has made."""
    text = f"etcd compacts its history, up to another client's write at revision {revision}"
    return Event("fault", "", text, "compacts", has_failed=True)


def member_event(verb: Verb, name: str) -> Event:
    """A member's fault has begun or ended."""
    action, state = MEMBER_FAULTS[verb]
    text = f"etcd's member {name} {action}"
    return Event("fault", name, text, f"{name} {state}", has_failed=verb in ("kill", "cut"))


def _action(request: object) -> str:
    match request:
        case api.Put(key, value):
            return f"puts {text_of(key)} = {text_of(value)!r}"
        case api.Delete(keys):
            return f"deletes {text_of(keys.start)}"
        case api.Range(keys):
            return f"reads {text_of(keys.start)}"
        case api.Watch(keys, revision):
            return f"watches {text_of(keys.start)} from revision {revision}"
        case api.Txn(success=operations):
            return _actions(operations)
        case api.Grant(ttl):
            return f"gets a lease of {ttl} s"
        case api.Renew():
            return "renews its lease"
        case api.Revoke():
            return "revokes its lease, which deletes its keys"
    return "compacts etcd's history"


def _actions(operations: Sequence[api.Operation]) -> str:
    """A key such as `jobs/` only counts the files in a directory."""
    told = (one for one in operations if not (isinstance(one, api.Put) and one.key.endswith("/")))
    return join_with_and([*map(_action, told)] or ["does nothing"])


def _is_write(request: object) -> bool:
    if isinstance(request, api.Txn):
        return any(map(_is_write, [*request.success, *request.failure]))
    return isinstance(request, api.Put | api.Delete | api.Revoke)


def _plain(text: str) -> str:
    """A random ID would say nothing, and would differ from one cluster to the next."""
    return RANDOM_OR_PADDING.sub(lambda found: "…" if found["id"] else "", text)
