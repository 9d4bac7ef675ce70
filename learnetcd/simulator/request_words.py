"""The text format of client requests, and its parser.

    put /x 2 prev_value:1              set /x to 2 if it is 1
    get /x quorum                      read it through the log
    watch /x recursive since:7         watch for changes, starting at etcd index 7
    change add-voter:S4                a membership change
    auth put /2/users/ann {...}        an internal request that updates accounts
    v3 Put {"key":"eA==","value":"MQ=="}    a v3 request, in the gRPC gateway's JSON format
    v3 Put {...} by:5:alice            sent by alice, at auth revision 5

Each request has exactly one text form. A word that would not parse correctly on its own is written
as a JSON string: `put "/a b" "two words"`.
"""

from __future__ import annotations

import json
import re
from typing import Any, get_args

from learnetcd.core.member.api_v3.v3_request import Logged, Unlogged, V3Request
from learnetcd.core.member.request import (
    AuthRequest,
    ClusterRequest,
    KeyRequest,
    MembershipRequest,
    Method,
    ReadKind,
    Request,
    WatchRequest,
)
from learnetcd.core.mvcc.account_rules import NOBODY, Caller
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange, Transition
from learnetcd.etcd.v3.message_json import from_json, to_json

VERBS = (*(method.value.lower() for method in Method), "watch", "cluster", "auth", "change", "v3")
"""The keywords that start a request."""

V3_MESSAGES = {
    message.__name__.removesuffix("Request"): message
    for message in (*get_args(Logged), *get_args(Unlogged))
}
"""The v3 request types that a member accepts, by name."""

WRITERS = (Method.PUT, Method.POST)
"""The methods that take a value."""


# --- writing --------------------------------------------------------------------------------------


def words_of(request: Request) -> list[str]:
    """Format a request as a list of words, starting with its verb."""
    match request:
        case MembershipRequest(change):
            return ["change", *_change_words(change)]
        case WatchRequest():
            return ["watch", _quoted(request.path), *_watch_words(request)]
        case ClusterRequest(path, value):
            return ["cluster", _quoted(path), _quoted(value)]
        case AuthRequest(asked):
            return ["auth", *words_of(asked)]
        case V3Request(message, caller):
            words = ["v3", type(message).__name__.removesuffix("Request"), to_json(message)]
            by = _quoted(f"by:{caller.auth_revision}:{caller.name}")
            return words if caller == NOBODY else [*words, by]
        case KeyRequest():
            return _key_words(request)


def _key_words(request: KeyRequest) -> list[str]:
    words = [request.method.value.lower(), _quoted(request.path)]
    if request.value or request.method in WRITERS:
        words.append(_quoted(request.value))
    if request.read is not ReadKind.LOCAL:
        words.append(request.read.value)
    return words + [_quoted(f"{name}:{word_of(value)}") for name, value in request.options.items()]


def word_of(value: object) -> str:
    """Format a value for a recording: `on` or `off` for booleans, otherwise `str(value)`."""
    if isinstance(value, bool):
        return "on" if value else "off"
    return str(value)


def _watch_words(request: WatchRequest) -> list[str]:
    """The options of a watch: `recursive stream since:7`."""
    words = ["recursive"] if request.recursive else []
    words += ["stream"] if request.stream else []
    return [*words, f"since:{request.since_index}"] if request.since_index else words


def _change_words(change: ConfigChange) -> list[str]:
    """Format a membership change: `add-voter:S4 remove:S1 joint-implicit`, or `leave`."""
    if change.leaves_joint:
        return ["leave"]
    words = [f"{one.kind.value.replace(' ', '-')}:S{one.member}" for one in change.changes]
    if change.transition is not Transition.AUTO:
        words.append(change.transition.value.replace(" ", "-"))
    if change.context:
        words.append(f"context:{change.context.hex()}")
    return [*words, "legacy"] if change.legacy else words


def _quoted(word: str) -> str:
    """Quote a word as a single-line JSON string, unless it parses correctly unquoted."""
    return word if re.fullmatch("[!#-~][!-~]*", word) else json.dumps(word)


# --- reading --------------------------------------------------------------------------------------

_TOKEN = re.compile(r'"(?:[^"\\]|\\.)*"|[^ "][^ ]*')


def split(line: str) -> list[str]:
    """Split a line into words, treating a JSON string as one word."""
    return [match[0] for match in _TOKEN.finditer(line)]


def request_of(verb: str, words: list[str]) -> Request:
    """Parse the output of `words_of`. Anything else raises `ValueError` or `KeyError`."""
    match verb:
        case "change":
            return MembershipRequest(_parse_change(words))
        case "watch":
            return parse_watch(words)
        case "cluster":
            path, value = _unquoted(words)
            return ClusterRequest(path, value)
        case "v3":
            kind, message, *by = words
            return V3Request(from_json(V3_MESSAGES[kind], message.encode()), _parse_caller(by))
        case "auth":
            return AuthRequest(_parse_key_request(Method(words[0].upper()), words[1:]))
        case _:
            return _parse_key_request(Method(verb.upper()), words)


def _parse_caller(words: list[str]) -> Caller:
    """Parse the caller, as in `by:5:alice`. Anonymous clients omit it."""
    if not words:
        return NOBODY
    _, revision, name = _unquoted(words)[0].split(":", 2)
    return Caller(name, int(revision))


def _parse_key_request(method: Method, words: list[str]) -> KeyRequest:
    path, *rest = _unquoted(words)
    value = rest.pop(0) if method in WRITERS and rest else ""
    read = ReadKind(rest.pop(0)) if rest and ":" not in rest[0] else ReadKind.LOCAL
    return KeyRequest(method, path, value, read, **dict(parse_option(word) for word in rest))


def parse_watch(words: list[str]) -> WatchRequest:
    """Read the words of a watch: `/x recursive stream since:7`."""
    path, *options = _unquoted(words)
    since = [option for option in options if option.startswith("since:")]
    since_index = int(since[0].removeprefix("since:")) if since else 0
    return WatchRequest(path, "recursive" in options, "stream" in options, since_index)


def _unquoted(words: list[str]) -> list[str]:
    return [json.loads(word) if word[0] == '"' else word for word in words]


def parse_option(word: str) -> tuple[str, Any]:
    """Read an option of a request: `recursive:on`, `prev_index:7`."""
    name, _, value = word.partition(":")
    match name:
        case "prev_value":
            return name, value
        case "prev_index" | "ttl":
            return name, int(value)
        case "is_dir" | "recursive" | "prev_exist" | "refresh":
            return name, {"on": True, "off": False}[value]
    raise KeyError(name)


def _parse_change(words: list[str]) -> ConfigChange:
    changes, transition, context, legacy = [], Transition.AUTO, b"", False
    for word in words:
        name, _, value = word.partition(":")
        spaced = name.replace("-", " ")
        if word == "leave":
            return ConfigChange(())
        if word == "legacy":
            legacy = True
        elif name == "context":
            context = bytes.fromhex(value)
        elif value.startswith("S"):
            changes.append(Change(ChangeKind(spaced), int(value[1:])))
        else:
            transition = Transition(spaced)
    return ConfigChange(tuple(changes), transition, context, legacy)
