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

import json
import re
from typing import Any, get_args

from learnetcd.etcd.api_v3.message_json import from_json, to_json
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest, V3Request
from learnetcd.etcd.member.request import (
    AuthRequest,
    ClusterRequest,
    KeyRequest,
    MembershipRequest,
    Method,
    ReadKind,
    Request,
    WatchRequest,
)
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange, Transition
from learnetcd.etcd.store_v3.account_rules import ANONYMOUS, Caller

VERBS = (*(method.value.lower() for method in Method), "watch", "cluster", "auth", "change", "v3")
"""The keywords that start a request."""

V3_MESSAGES = {
    message.__name__.removesuffix("Request"): message
    for message in (*get_args(LoggedRequest), *get_args(UnloggedRequest))
}
"""The v3 request types that a member accepts, by name."""

WRITE_METHODS = (Method.PUT, Method.POST)
"""The methods that take a value."""


# --- writing --------------------------------------------------------------------------------------


def format_request(request: Request) -> list[str]:
    """Format a request as a list of words, starting with its verb."""
    match request:
        case MembershipRequest(change):
            return ["change", *_format_change(change)]
        case WatchRequest():
            return ["watch", _quote(request.path), *_format_watch_options(request)]
        case ClusterRequest(path, value):
            return ["cluster", _quote(path), _quote(value)]
        case AuthRequest(inner):
            return ["auth", *format_request(inner)]
        case V3Request(message, caller):
            args = ["v3", type(message).__name__.removesuffix("Request"), to_json(message)]
            if caller != ANONYMOUS:
                args.append(_quote(f"by:{caller.auth_revision}:{caller.name}"))
            return args
        case KeyRequest():
            return _format_key_request(request)


def _format_key_request(request: KeyRequest) -> list[str]:
    args = [request.method.value.lower(), _quote(request.path)]
    if request.value or request.method in WRITE_METHODS:
        args.append(_quote(request.value))
    if request.read is not ReadKind.LOCAL:
        args.append(request.read.value)
    for name, value in request.options.items():
        args.append(_quote(f"{name}:{format_value(value)}"))
    return args


def format_value(value: object) -> str:
    """Format a value for a recording: `on` or `off` for booleans, otherwise `str(value)`."""
    if isinstance(value, bool):
        return "on" if value else "off"
    return str(value)


def _format_watch_options(request: WatchRequest) -> list[str]:
    """The options of a watch: `recursive stream since:7`."""
    args = []
    if request.recursive:
        args.append("recursive")
    if request.stream:
        args.append("stream")
    if request.since_index:
        args.append(f"since:{request.since_index}")
    return args


def _format_change(change: ConfigChange) -> list[str]:
    """Format a membership change: `add-voter:S4 remove:S1 joint-implicit`, or `leave`."""
    if change.leaves_joint:
        return ["leave"]
    args = [f"{item.kind.value.replace(' ', '-')}:S{item.member}" for item in change.changes]
    if change.transition is not Transition.AUTO:
        args.append(change.transition.value.replace(" ", "-"))
    if change.context:
        args.append(f"context:{change.context.hex()}")
    if change.legacy:
        args.append("legacy")
    return args


def _quote(word: str) -> str:
    """Quote a word as a single-line JSON string, unless it parses correctly unquoted."""
    # Visible ASCII characters, of which the first is not a double quote.
    is_plain = re.fullmatch("[!#-~][!-~]*", word) is not None
    return word if is_plain else json.dumps(word)


# --- reading --------------------------------------------------------------------------------------

_TOKEN = re.compile(r'"(?:[^"\\]|\\.)*"|[^ "][^ ]*')
"""A JSON string with its escapes, or else everything up to the next space."""


def split(line: str) -> list[str]:
    """Split a line into words, treating a JSON string as one word."""
    return [match[0] for match in _TOKEN.finditer(line)]


def parse_request(verb: str, args: list[str]) -> Request:
    """Parse the output of `format_request`. Anything else raises `ValueError` or `KeyError`."""
    match verb:
        case "change":
            return MembershipRequest(_parse_change(args))
        case "watch":
            return parse_watch(args)
        case "cluster":
            path, value = _unquote(args)
            return ClusterRequest(path, value)
        case "v3":
            kind, body, *caller_words = args
            message = from_json(V3_MESSAGES[kind], body.encode())
            return V3Request(message, _parse_caller(caller_words))
        case "auth":
            return AuthRequest(_parse_key_request(Method(args[0].upper()), args[1:]))
        case _:
            return _parse_key_request(Method(verb.upper()), args)


def _parse_caller(args: list[str]) -> Caller:
    """Parse the caller, as in `by:5:alice`. Anonymous clients omit it."""
    if not args:
        return ANONYMOUS
    _, revision, name = _unquote(args)[0].split(":", 2)
    return Caller(name, int(revision))


def _parse_key_request(method: Method, args: list[str]) -> KeyRequest:
    """Parse `PATH [VALUE] [READ-KIND] [NAME:VALUE ...]`."""
    path, *rest = _unquote(args)
    value = ""
    if rest and method in WRITE_METHODS:
        value = rest.pop(0)
    read = ReadKind.LOCAL
    if rest and ":" not in rest[0]:
        read = ReadKind(rest.pop(0))
    options = dict(parse_option(word) for word in rest)
    return KeyRequest(method, path, value, read, **options)


def parse_watch(args: list[str]) -> WatchRequest:
    """Read the words of a watch: `/x recursive stream since:7`."""
    path, *options = _unquote(args)
    since = [option for option in options if option.startswith("since:")]
    since_index = int(since[0].removeprefix("since:")) if since else 0
    return WatchRequest(path, "recursive" in options, "stream" in options, since_index)


def _unquote(args: list[str]) -> list[str]:
    return [json.loads(word) if word[0] == '"' else word for word in args]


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


def _parse_change(args: list[str]) -> ConfigChange:
    changes = []
    transition = Transition.AUTO
    context = b""
    legacy = False
    for word in args:
        name, _, value = word.partition(":")
        spaced = name.replace("-", " ")  # the enums spell `add-voter` as `add voter`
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
