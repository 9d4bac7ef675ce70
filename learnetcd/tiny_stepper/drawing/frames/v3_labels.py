"""The labels of the tiny edition's v3 requests: `put x=1`, `compact 7`, `update Deployment web`."""

import re
import shlex
from functools import lru_cache

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_json import decode_known
from learnetcd.util.text import bytes_to_text
from learnetcd.view_model.labels import Label, abbreviation, key_label, option, value_label
from learnetcd.view_model.labels.label import Part

BATCH = "v3\n"
"""How a v3 command begins."""
REGISTRY = "/registry/"
OBJECT = "k8s\0"
"""How the keys and the values of Kubernetes begin."""
TEMPLATE_HASH = re.compile(r"(?<=-)[0-9b-f]{8,10}$")
"""A ReplicaSet's name ends with this, but its start says more."""
SPECIAL = " \t\n'\"\\#;&|()<>$`{~!"
"""The characters that mean something to a shell without files."""


@lru_cache(maxsize=1024)
def requests_in(command: str) -> tuple[api.Request, ...]:
    """The requests of an entry. A no-op or a v2 command has none."""
    lines = command.splitlines()[1:] if command.startswith(BATCH) else []
    return tuple(request for _, request in map(decode_known, lines))


def expired_in(command: str) -> list[int]:
    """The leases that an entry revokes although no client has asked for that."""
    lines = command.splitlines()[1:] if command.startswith(f'{BATCH}["", ') else []
    return [one.id for _, one in map(decode_known, lines) if isinstance(one, api.Revoke)]


def question_name(body: object) -> str:
    """`ForwardRead`, if a message is one of `v3/messages.py`, and otherwise ""."""
    prefix, _, name = type(body).__name__.partition(".")
    return name if prefix == "v3" and hasattr(body, "id") else ""  # a copy may rename it


def is_answer(body: object, question: int) -> bool:
    """Whether a message answers the question with this ID."""
    return question_name(body).endswith("Reply") and getattr(body, "id", None) == question


def is_read(request: object) -> bool:
    """Whether a request is a range, or a transaction of nothing else."""
    if isinstance(request, api.Txn):
        return all(map(is_read, request.success + request.failure))
    return isinstance(request, api.Range)


def skips_log(request: object) -> bool:
    """Whether a request is a read or a renewal, which no member writes anywhere."""
    return is_read(request) or isinstance(request, api.Renew)


def logged_form(request: object) -> object:
    """What a request and its line in a batch have in common."""
    match request:
        case api.Grant():
            return api.Grant(0)
    return request


def entry_label(command: str) -> Label:
    """A batch, as its tile shows it."""
    requests = requests_in(command)
    match requests:
        case [api.Put(key, value)]:
            return pair(key, value)
        case [api.Txn([api.Compare(key), *_])] if is_object(key):
            # It is committed even if its condition fails, which "commits update" would deny.
            return Label("txn on ", _object_name(key), verb="txn")
        case [request]:
            return request_label(request).without_options
    return Label(f"{len(requests)} requests", verb="txn")


def request_label(request: object) -> Label:
    """A request, as its client would say it."""
    match request:
        case api.Put(key, value, lease):
            return Label(
                "put ", pair(key, value), option(lease_name(lease) if lease else ""), verb="put"
            )
        case api.Range(keys, revision):
            at = option(f"revision {revision}" if revision else "")
            at = Label(at, option("serializable" if request.serializable else ""))
            return Label("get ", keys_name(keys), at, verb="get")
        case api.Watch(keys, revision):
            since = option(f"from revision {revision}" if revision else "")
            return Label("watch ", keys_name(keys), since, verb="watch")
        case api.Delete(keys):
            return Label("delete ", keys_name(keys), verb="delete")
        case api.Compact(revision):
            return Label(f"compact {revision}", verb="compact")
        case api.Grant(ttl):
            return Label(f"grant {ttl} s", verb="grant")
        case api.Renew(lease):
            return Label("renew ", _lease_label(lease), verb="renew")
        case api.TimeLeft(lease):
            return Label(f"timetolive {lease_name(lease)}", verb="get")
        case api.Revoke(lease):
            return Label("revoke ", _lease_label(lease), verb="revoke")
        case api.Txn([api.Compare(key, "mod_revision", "=", old)], [write]) if is_object(key):
            verb = "update" if old else "create"
            verb = "delete" if isinstance(write, api.Delete) else verb
            return Label(
                f"{verb} ", _object_name(key), option(f"if at {old}" if old else ""), verb="txn"
            )
        case api.Txn(_, [api.Put(key, value)]):
            return Label("txn ", pair(key, value), verb="txn")
        case api.Txn([], [api.Range(keys)]):
            return Label("txn get ", keys_name(keys), verb="txn")
    return Label("txn", verb="txn")


def lease_name(lease: int) -> str:
    """The start of a lease's ID, in etcdctl's hexadecimal."""
    if lease <= 0xFFFF:  # an ID that a check has chosen begins with zeros only
        return f"lease {lease:x}"
    return f"lease {lease:016x}"[: len("lease 0000")]


def _lease_label(lease: int) -> Label:
    return abbreviation(lease_name(lease), lease_name(lease).removeprefix("lease "))


def pair(key: str, value: str) -> Label:
    """`x=1`."""
    return Label(key_name(key), "=", value_label(text_of(value)))


def keys_name(keys: api.Keys) -> Label:
    """As etcdctl takes them: `x`, `pods/ --prefix`, `a --from-key` or `a c`."""
    start, end = keys.start, keys.end
    if keys == api.only(start):
        return key_word(start)
    if end == api.Keys().end:
        is_all = start in ("", "\0")  # etcdctl starts all keys at \0
        return Label("'' --prefix") if is_all else Label(key_word(start), " --from-key")
    if start and end == start[:-1] + chr(ord(start[-1]) + 1):
        if is_object(start) and start != REGISTRY:
            return abbreviation(f"{word_of(start)} --prefix", text_of(start).split("/")[2])
        return Label(key_label(word_of(start)), " --prefix")
    return Label(key_word(start), " ", key_word(end))


def key_word(key: str) -> Label:
    """A key as a word of a command, or else the name of its object."""
    return _object_name(key) if is_object(key) else key_label(word_of(key))


def word_of(text: str) -> str:
    """A key or a value, in quotes if the prompt needs them."""
    text = text_of(text)
    return text if text and set(text).isdisjoint(SPECIAL) else shlex.quote(text)


def is_object(key: str) -> bool:
    """Whether a key is one of Kubernetes."""
    return key.startswith(REGISTRY)


def key_name(key: str) -> Label:
    """A key, or the kind and the name of its object."""
    if is_object(key):
        from learnetcd.stepping.labels import kubernetes  # lazy: it is a part of the full edition

        return Label(kubernetes.label(key.encode("latin-1")) or key_label(key))
    return key_label(key.encode("latin-1"))


def _object_name(key: str) -> Label:
    """`Pod web-qh6qq`. In a narrow space, the kind gives way to the name."""
    name = key_name(key)
    brief = TEMPLATE_HASH.sub("…", name.key)
    own = Part(name.key, "key", None if brief == name.key else brief)
    return Label(abbreviation(name.removesuffix(name.key), ""), own)


@lru_cache(maxsize=8192)
def text_of(value: str) -> str:
    """The text that a key's or a value's bytes spell, or the summary of an object."""
    if value.startswith(OBJECT):
        from learnetcd.stepping.labels import kubernetes  # lazy, as above

        return kubernetes.summarize(value.encode("latin-1")).text or f"{len(value)} B"
    return bytes_to_text(value.encode("latin-1"))
