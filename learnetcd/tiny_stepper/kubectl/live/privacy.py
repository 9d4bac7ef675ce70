"""What a recording may keep of a request and of a command line.

Each function lists what it keeps, because a Secret's value can be anywhere else: in an annotation,
an environment variable, a custom resource, a patch or a flag.

    >>> censor(["create", "secret", "generic", "db", "--from-literal=key=hunter2", "-n", "shop"])
    'kubectl create secret generic db --from-literal=… -n shop'
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from learnetcd.etcd.kubernetes.objects import is_secret
from learnetcd.etcd.kubernetes.values import MAGIC, Json, decode, encode
from learnetcd.tiny.v3 import api
from learnetcd.util.text import shorten

HIDDEN = "…"
METADATA = ("name", "namespace", "labels", "deletionTimestamp")
MAX_TEXT_LENGTH = 60
"""A multiple of 4, so that base64 stays valid."""
MAX_LINE_LENGTH = 200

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
    "--wait",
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
}
NAME = re.compile(r"[\w./,:-]+")
FLAG_ALONE = re.compile(r"--[\w-]+|-\w")
FLAG = re.compile(r"(--[\w-]+|-\w)(=?)(.*)", re.DOTALL)


def abridge[Message](request: Message) -> Message:
    """Reduce the values in a request to the fields that the story and the picture use."""
    match request:
        case api.Txn(compares, success, failure):
            parts = ([abridge(part) for part in group] for group in (compares, success, failure))
            return api.Txn(*parts)  # type: ignore[return-value, arg-type]
        case api.Put(key, value):
            return replace(request, value=_abridge_value(key, value))
        case api.Compare(key, "value", _, str(value)):
            return replace(request, operand=_abridge_value(key, value))
    return request


def _abridge_value(key: str, value: str) -> str:
    data = value.encode("latin-1")
    obj = decode(data)
    if not isinstance(obj, dict):
        return "" if key.startswith("/registry/") else value[:MAX_TEXT_LENGTH]
    if not data.startswith(MAGIC):  # JSON is decoded whole, and protobuf only by our schema
        obj = {name: obj[name] for name in ("apiVersion", "kind", "metadata")}
    elif is_secret(obj):
        obj["data"] = dict.fromkeys(obj.get("data", ()), "")
    try:
        return encode(_prune(obj)).decode("latin-1")
    except ValueError, TypeError, RecursionError:  # not written by Kubernetes
        return ""


def _prune(value: Json, name: str = "") -> Json:
    match value:
        case dict():
            kept = [each for each in value if name != "metadata" or each in METADATA]
            return {each: _prune(value[each], each) for each in kept}
        case list():
            return [_prune(item) for item in value]
        case str():
            return value[:MAX_TEXT_LENGTH]
    return value


def censor(arguments: Sequence[str]) -> str:
    """A command line with its names and its harmless flags, and nothing else."""
    return shorten(" ".join(["kubectl", *_censored_words(arguments)]), MAX_LINE_LENGTH)


def _censored_words(words: Sequence[str]) -> Iterator[str]:
    """Any flag that is not listed may take a value, so the word after it is hidden too."""
    names: list[str] = []
    previous = ""
    for word in words:
        flag = FLAG.fullmatch(word)
        if previous in PUBLIC_FLAGS:
            yield HIDDEN if "://" in word else word
        elif FLAG_ALONE.fullmatch(previous) and previous not in SWITCHES:
            yield HIDDEN
        elif word == "--" or [*names, word] == ["config"]:  # arguments or credentials follow
            yield from (word, HIDDEN)
            return
        elif flag:
            name, equals, value = flag.groups()
            is_public = not value or (name in PUBLIC_FLAGS and "://" not in value)
            yield word if is_public else f"{name}{equals}{HIDDEN}"
        elif NAME.fullmatch(word) or names[:1] == ["label"] or names[:2] == ["set", "image"]:
            names.append(word)
            yield word
        else:
            name, equals, _ = word.partition("=")
            yield f"{name}={HIDDEN}" if equals and NAME.fullmatch(name) else HIDDEN
        previous = word
