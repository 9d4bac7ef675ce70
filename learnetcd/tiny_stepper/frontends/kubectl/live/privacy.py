"""What a recording may keep of a request and of a command line.

Only what is listed here is kept, because a secret can be anywhere else: in a ConfigMap, an
annotation, an Event's message, a custom resource, a flag or a mistyped argument. Any other field
leaves its name and a digest, so that the story can say which one an update has changed.

    >>> censor(["create", "secret", "generic", "db", "-n", "shop", "--from-literal=key=hunter2"])
    'kubectl create secret generic db -n shop …'
"""

import json
import re
import secrets
from collections.abc import Iterator, Sequence
from dataclasses import replace
from hashlib import blake2b
from math import inf

from learnetcd.etcd.kubernetes.values import MAGIC, Object, decode, encode
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_json import decode_known
from learnetcd.util.text import shorten

HIDDEN = "…"
MAX_TEXT_LENGTH = 60
MAX_LINE_LENGTH = 200

ANY_NAME = "*"
IDENTITY = {
    "apiVersion": str,
    "kind": str,
    "metadata": {
        "name": str,
        "namespace": str,
        "labels": {ANY_NAME: str},
        "deletionTimestamp": str,
    },
}
POD = {"containers": {"image": str}}
FIELDS = IDENTITY | {
    "spec": POD | {"replicas": int, "template": {"spec": POD}},
    "status": {"phase": str, "replicas": int, "updatedReplicas": int, "unavailableReplicas": int},
    "reason": str,
}
"""What the story and the picture show of a built-in object. A list has the fields of its items."""
BOOKKEEPING = ("managedFields", "generation", "uid", "creationTimestamp")
DIGEST_KEY = secrets.token_bytes()
"""It is never stored, so nobody can test a guess against a digest."""

COMMANDS = {
    **dict.fromkeys(["get", "describe", "delete", "scale", "wait", "rollout", "explain"], inf),
    **dict.fromkeys(["create", "label", "annotate", "patch", "edit", "expose", "autoscale"], 2),
    **dict.fromkeys(["set image", "set env", "set resources", "create service"], 2),
    **dict.fromkeys(["create secret generic", "create secret tls"], 1),
    **dict.fromkeys(["create secret docker-registry", "run", "exec", "logs"], 1),
    **dict.fromkeys(["create secret", "set", "apply", "replace", "diff", "events"], 0),
    **dict.fromkeys(["config", "version", "api-resources", "cluster-info"], 0),
}
"""How many kinds and names may follow each command. Any further word may be a value."""
PUBLIC_FLAGS = {
    "-f",
    "--filename",
    "-l",
    "--selector",
    "-n",
    "--namespace",
    "-o",
    "--output",
    "--image",
    "--replicas",
    "--current-replicas",
    "--resource-version",
    "--raw",
    "--type",
    "--port",
    "--grace-period",
    "--chunk-size",
    "--cascade",
    "--timeout",
    "--request-timeout",
    "--for",
}
SWITCHES = {
    "-w",
    "--watch",
    "-A",
    "--all",
    "--all-namespaces",
    "--force",
    "--overwrite",
    "--now",
    "--no-headers",
    "--wait",
    "--wait=false",
}
NAME = re.compile(r"[a-z0-9][a-z0-9./,:-]*")
VALUE = re.compile(r"(?!-.|.*://)[\w./,:-]+(=[\w./:-]+)?")
"""A word, a path or a pair such as `app=web`. No URL, and no flag, as in `logs -f --token=...`."""
FLAG = re.compile(r"(--[\w-]+|-\w)=?(.*)", re.DOTALL)


def abridge[Message](request: Message) -> Message:
    """Reduce the values in a request to the fields that the story and the picture use."""
    match request:
        case api.Txn(compares, success, failure):
            parts = ([abridge(part) for part in group] for group in (compares, success, failure))
            return api.Txn(*parts)  # type: ignore[return-value, arg-type]
        case api.Put(_, value):
            return replace(request, value=_abridge_value(value))
        case api.Compare(_, "value"):
            return replace(request, operand="")
    return request


def abridge_snapshot(snapshot: str) -> str:
    """Do the same for each version in a store."""

    def build(fields: dict[str, object]) -> object:
        if isinstance(value := fields.get("value"), str):
            fields["value"] = _abridge_value(value)
        return fields

    return api.encode(decode_known(json.dumps(json.loads(snapshot, object_hook=build))))


def _abridge_value(value: str) -> str:
    data = value.encode("latin-1")
    obj = decode(data)
    if not isinstance(obj, dict):
        return ""
    is_built_in = data.startswith(MAGIC)  # a custom resource's fields may mean anything
    digests: dict[str, str] = {}
    kept = _select(obj, FIELDS if is_built_in else IDENTITY | {"spec": {}}, digests)
    kept["metadata"]["annotations"] = digests
    return encode(kept).decode("latin-1") if is_built_in else json.dumps(kept)


def _select(obj: Object, allowed: Object, digests: dict[str, str], prefix: str = "") -> Object:
    """Keep the fields that are listed, if they have the listed type. Add the others' digests."""
    kept: Object = {}
    for name, value in obj.items():
        path = prefix + name[:MAX_TEXT_LENGTH]
        match value, allowed.get(name, allowed.get(ANY_NAME)):
            case dict(), dict(fields):
                kept[name] = _select(value, fields, digests, f"{path}.")
            case list(), dict(fields):
                items = enumerate(item for item in value if isinstance(item, dict))
                kept[name] = [_select(one, fields, digests, f"{path}[{i}].") for i, one in items]
            case _, kind if type(value) is kind:
                kept[name] = value[:MAX_TEXT_LENGTH] if kind is str else value
            case _ if name not in BOOKKEEPING:
                text = json.dumps(value, sort_keys=True).encode()
                digests[path] = blake2b(text, digest_size=4, key=DIGEST_KEY).hexdigest()
    return kept


def censor(arguments: Sequence[str]) -> str:
    """A command line, up to its first word that may be a secret."""
    kept = list(_public_words(arguments))
    if len(kept) < len(arguments):
        kept.append(HIDDEN)
    return shorten(" ".join(["kubectl", *kept]), MAX_LINE_LENGTH)


def _public_words(words: Sequence[str]) -> Iterator[str]:
    """Stop at a word that is not listed, since nothing tells how many more belong to it."""
    names: list[str] = []
    for previous, word in zip(["", *words], words, strict=False):
        if previous in PUBLIC_FLAGS:
            is_public = bool(VALUE.fullmatch(word))
        elif word in SWITCHES or word in PUBLIC_FLAGS:
            is_public = True
        elif flag := FLAG.fullmatch(word):
            is_public = flag[1] in PUBLIC_FLAGS and bool(VALUE.fullmatch(flag[2]))
        elif "=" in word:
            is_shown = names[:1] == ["label"] or names[:2] == ["set", "image"]
            is_public = is_shown and bool(VALUE.fullmatch(word))
        else:
            names += word.split("/")  # `deployment/web` is a kind and a name
            is_public = bool(NAME.fullmatch(word)) and _is_command(names)
        if not is_public:
            return
        yield word


def _is_command(words: Sequence[str]) -> bool:
    """Whether these are a listed command, and no more names than it takes."""
    for length in range(len(words), 0, -1):
        if (command := " ".join(words[:length])) in COMMANDS:
            return len(words) - length <= COMMANDS[command]
    return False
