"""The captions for a v3 client: what it sends, and what its response or its notification means."""

from collections.abc import Sequence

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_clients import (
    Condition,
    change_label,
    compare_label,
    conditions_of,
)
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace, version_of
from learnetcd.tiny_stepper.drawing.frames.v3_labels import key_name, lease_name, pair
from learnetcd.tiny_stepper.narration.captions.words import Words, members, short
from learnetcd.tiny_stepper.simulator.client import TIMEOUT, Request
from learnetcd.util.text import count, join_with_and
from learnetcd.view_model.model.kinds import Topic
from learnetcd.view_model.model.sentence import READER, compose

MAX_NAMED_EVENTS = 2
MAX_NAMED_KEYS = 4


def describe_response(
    request: Request, store: Keyspace, requests: Sequence[Request]
) -> Words | None:
    """Say what a response means, if there is more to say than that it has been sent."""
    message, response = request.message, request.response.v3
    is_refused = request.response.state == "failed" and request.response.text != api.COMPACTED
    if isinstance(message, api.Watch) and not is_refused:
        return _notification(request, message)
    whose = _possessive(request)
    what = short(request.label.without_options)
    if request.response == TIMEOUT and request.verb == "get":
        reason = f"{request.name} cannot confirm that its store is current"
        return _words("read", f"{whose} {what} times out: {reason}.")
    if request.response.state == "failed":
        return _words("rejected", f"{whose} {what} fails: {request.response.text}.")
    if response is None or request.missed:
        return None
    match message:
        case api.Txn() if conditions := conditions_of(store, message, response):
            return _transaction(request, conditions, requests)
        case api.Put():
            return _words("write", f"{whose} {what} becomes revision {response.revision}.")
        case api.Delete(keys) if response.results and keys != api.only(keys.start):
            deleted = count(response.results[0].count, "key")
            return _words("write", f"{whose} {what} removes {deleted}.")
        case api.Delete() if response.results and response.results[0].count:
            return _words("write", f"{whose} {what} becomes revision {response.revision}.")
        case api.Range(keys) if response.results:
            return _words("read", f"{whose} {what} finds {_found(request, keys)}.")
        case api.TimeLeft() if lease := response.lease:
            caption = f"{lease_name(lease.id).capitalize()} has {lease.ttl} s left."
            if "keys" in request.options:
                names = [
                    short(key_name(key))
                    for key, one in store.current.items()
                    if one.lease == lease.id
                ]
                caption += f" {request.name}'s store attaches {_listed(names)} to it."
            return _words("read", caption)
        case api.Compact(revision):
            return _words(
                "write", f"{whose} compaction drops the history before revision {revision}."
            )
        case api.Grant() if lease := response.lease:
            name = lease_name(lease.id)
            return _words("write", f"{whose} {name} is granted, with a TTL of {lease.ttl} s.")
        case api.Renew(lease):
            return _words("write", f"{whose} renewal restarts the clock of {lease_name(lease)}.")
    return None


def describe_request(request: Request) -> Words | None:
    """Name a request's sender, if it has a name."""
    if not request.client.istitle() or request.client == READER:
        return None
    return _words("request", f"{request.client} sends {short(request.label)} to {request.name}.")


def _words(topic: Topic, caption: str) -> Words:
    return Words(compose("{0}", caption), topic=topic)


def _possessive(request: Request) -> str:
    if request.client == READER:
        return "Your"
    return f"{request.client}'s" if request.client.istitle() else "The client's"


def _found(request: Request, keys: api.Keys) -> str:
    result = request.response.v3.results[0]
    if "count-only" in request.options:
        return count(result.count, "key")
    if not result.kvs and keys == api.only(keys.start):
        return "no such key"
    if "keys-only" in request.options:
        return _listed([short(key_name(kv.key)) for kv in result.kvs])
    pairs = [short(pair(kv.key, kv.value)) for kv in result.kvs]
    if len(pairs) == 1:
        return f"{pairs[0]}, last changed at revision {result.kvs[0].mod_revision}"
    return _listed(pairs) if request.client == READER else count(len(pairs), "key")


def _listed(keys: Sequence[str]) -> str:
    """`2 keys (a and b)`, or only their number if there are many."""
    number = count(len(keys), "key")
    return f"{number} ({join_with_and(keys)})" if 0 < len(keys) <= MAX_NAMED_KEYS else number


def _transaction(
    request: Request, conditions: Sequence[Condition], requests: Sequence[Request]
) -> Words:
    whose = _possessive(request)
    false = next((condition for condition in conditions if not condition.holds), None)
    condition = false or conditions[0]
    compare = condition.compare
    key = short(key_name(compare.key))
    test = short(compare_label(compare))
    if request.response.v3.succeeded != (false is None):  # only an edit can do this
        outcome = "succeeds" if false else "fails"
        verdict = "false" if false else "true"
        return _words(
            "transaction", f"{whose} transaction {outcome}, although {test} is {verdict}."
        )
    is_update = (compare.target, compare.relation) == ("mod_revision", "=") and compare.operand
    if false is None and is_update:
        unchanged = f"{key} was unchanged since revision {compare.operand}"
        return _words("transaction", f"{whose} transaction succeeds, because {unchanged}.")
    if false is None:
        return _words("transaction", f"{whose} transaction succeeds, because {test} is true.")
    if is_update and false.met and false.met.revision > int(compare.operand):
        revision = false.met.revision
        expected = f"it expects {key} from revision {compare.operand}"
        change = f"{_author(revision, requests)} changed it at {revision}"
        return _words("refused", f"{whose} transaction fails: {expected}, but {change}.")
    return _words(
        "transaction", f"{whose} transaction fails: it requires {test}, but {false.finding}."
    )


def _author(revision: int, requests: Sequence[Request]) -> str:
    """The client whose write has become a revision, if that is certain."""
    clients = {
        request.client
        for request in requests
        if request.response.index == revision and _has_put(request)
    }
    client = clients.pop() if len(clients) == 1 else ""
    if client == READER:
        return "you"
    return client if client.istitle() else "a write"


def _has_put(request: Request) -> bool:
    message, response = request.message, request.response.v3
    if response and isinstance(message, api.Txn):
        branch = message.success if response.succeeded else message.failure
        return any(isinstance(operation, api.Put) for operation in branch)
    return isinstance(message, api.Put)


def _notification(request: Request, watch: api.Watch) -> Words:
    notice = request.notices[-1]
    whose = _possessive(request).replace("The", "the").replace("Your", "your")
    who = members(request.name)
    if notice.kind == "compacted":
        needed = max(request.position + 1, watch.start_revision)
        reason = f"it needs revision {needed}, but the history before {notice.revision} is gone"
        caption = compose("{who} cancels {0} watch: {1}.", whose, reason, who=who)
        return Words(caption, label="watch canceled", topic="compaction")
    if not notice.events:
        template = (
            "{who} reports progress to {whose} watcher: "
            "no change is missing up to revision {revision}."
        )
        caption = compose(template, who=who, whose=whose, revision=notice.revision)
        return Words(caption, topic="notify")
    changes = f"{len(notice.events)} changes"
    if 0 < len(notice.events) <= MAX_NAMED_EVENTS:
        labels = [short(change_label(version_of(event.kv))) for event in notice.events]
        changes = join_with_and(labels)
    is_first = sum(bool(earlier.events) for earlier in request.notices) == 1
    if is_first and 0 < watch.start_revision <= request.notices[0].revision:
        template = "{0} watch starts at revision {1}, so {who} sends it {2}."
        caption = compose(template, _possessive(request), watch.start_revision, changes, who=who)
        return Words(caption, topic="notify")
    return Words(
        compose("{who} notifies {0} watcher of {1}.", whose, changes, who=who), topic="notify"
    )
