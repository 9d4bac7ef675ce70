"""Flag values: the text that each kind of flag accepts, and how it is parsed.

    --max-wals=5                     5
    --enable-v2=false                False
    --listen-client-urls=http://127.0.0.1:2379,http://10.0.0.7:2379     a tuple of two

A `ValueKind` parses the text, or briefly states what it expected. It accepts the same syntax as Go,
the language that etcd is written in.

Differs: etcd rejects a list of URLs with an empty item, as in `URL,`; ours accepts it.

Source: etcd 3.4 pkg/flags, pkg/types/urls.go; Go's packages flag, strconv and time.
"""

import re
from collections.abc import Callable
from urllib.parse import urlsplit

from learnetcd.etcd.duration import parse_duration
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.util.fast_dataclass import fast_dataclass

MAX_INT64 = (1 << 63) - 1


class InvalidValueError(ValueError):
    """A bad value; the message says in a few words what is expected."""


@fast_dataclass(frozen=True, slots=True)
class ValueKind:
    """One kind of value."""

    read: Callable[[str], object]
    """Turns the text into the value; raises `InvalidValueError`."""
    in_yaml: type = str
    """The type in a configuration file: `max-wals: 5`, not `max-wals: "5"`."""
    placeholder: str = "..."
    """The value in a usage message."""
    is_switch: bool = False
    """Whether the flag can be used without a value (`--pre-vote`). If so, a value must be attached
    with an equals sign, as in `--pre-vote=false`.
    """


def read_boolean(text: str) -> bool:
    """True or false, in Go's spellings."""
    if text in {"1", "t", "T", "true", "TRUE", "True"}:
        return True
    if text in {"0", "f", "F", "false", "FALSE", "False"}:
        return False
    raise InvalidValueError("expected 'true' or 'false'")


def read_number(text: str) -> int:
    """A whole number, 0 or more. As in Go, `0x10` is sixteen and `010` is eight."""
    try:
        if not re.fullmatch("[0-9][0-9a-zA-Z_]*", text):
            raise ValueError(text)
        base = 8 if re.match("0[0-9_]", text) else 0  # with 0, the prefix selects the base
        number = int(text, base)
    except ValueError:
        raise InvalidValueError("expected a non-negative integer") from None
    if number > MAX_INT64:
        raise InvalidValueError(f"expected an integer up to {MAX_INT64}")
    return number


def read_integer(text: str) -> int:
    """A whole number, with or without a sign."""
    try:
        if text.startswith("-"):
            return -read_number(text[1:])
        return read_number(text.removeprefix("+"))
    except InvalidValueError as error:
        raise InvalidValueError("expected an integer") from error


def read_duration(text: str) -> str:
    """Validate a duration in Go's syntax. It is kept as a string, including its unit."""
    if parse_duration(text) is None:
        raise InvalidValueError("expected a duration such as '5s' or '2h30m'")
    return text


def split_commas(text: str) -> list[str]:
    """Split at commas, skipping the empty items that templates may leave."""
    return [item.strip() for item in text.split(",") if item.strip()]


def read_urls(text: str) -> tuple[str, ...]:
    """URLs separated by commas; sorted and without repetition, as in etcd."""
    return tuple(sorted({read_url(item) for item in split_commas(text)}))


def read_url(text: str) -> str:
    """Parse one URL. etcd requires a scheme, a host and a port."""
    try:
        url = urlsplit(text)
        has_port = url.port is not None
    except ValueError:
        raise InvalidValueError(f"{text!r} is not a URL such as 'http://127.0.0.1:2379'") from None
    if url.scheme not in {"http", "https", "unix", "unixs"}:
        raise InvalidValueError(f"{text!r} must begin with 'http://' or 'https://'")
    if url.scheme.startswith("unix"):
        return text
    is_visible_ascii = re.fullmatch(r"[\x21-\x7e]*", text) is not None
    has_credentials = "@" in url.netloc
    if not has_port or has_credentials or not is_visible_ascii:
        raise InvalidValueError(
            f"{text!r} must have a host and a port, as in 'http://127.0.0.1:2379'"
        )
    if url.path or url.query or url.fragment:
        raise InvalidValueError(f"{text!r} must end with the port, without a path")
    return f"{url.scheme}://{url.netloc}"


def read_origins(text: str) -> tuple[str, ...]:
    """Web origins, which are URLs; an empty list and `*` mean all."""
    return ("*",) if split_commas(text) in ([], ["*"]) else read_urls(text)


def read_names(text: str) -> tuple[str, ...]:
    """Names separated by commas; an empty list and `*` mean all."""
    return tuple(sorted({*split_commas(text)})) or ("*",)


def read_list(text: str) -> tuple[str, ...]:
    """Words separated by commas."""
    return tuple(split_commas(text))


def read_routes(text: str) -> tuple[tuple[str, str], ...]:
    """Pairs of addresses: `http://10.0.0.7:2380=http://127.0.0.1:2390`."""
    return tuple(read_route(item) for item in split_commas(text))


def read_route(text: str) -> tuple[str, str]:
    """A URL, and the URL to connect to instead."""
    url, equals, route = text.partition("=")
    if not equals:
        raise InvalidValueError(f"{text!r} must have the form URL=URL")
    return read_url(url), read_url(route)


def one_of(*choices: str, may_be_empty: bool = False) -> ValueKind:
    """One of a few words; an empty value, if allowed, means the default."""

    def read_choice(text: str) -> str:
        if text in choices or (may_be_empty and not text):
            return text
        raise InvalidValueError(f"expected one of {', '.join(map(repr, choices))}")

    return ValueKind(read_choice, placeholder="|".join(choices))


TEXT = ValueKind(str)
SWITCH = ValueKind(read_boolean, in_yaml=bool, placeholder="true|false", is_switch=True)
NUMBER = ValueKind(read_number, in_yaml=int, placeholder="N")
INTEGER = ValueKind(read_integer, in_yaml=int, placeholder="N")
DURATION = ValueKind(read_duration, placeholder="TIME")
URLS = ValueKind(read_urls, placeholder="URL,...")
ROUTES = ValueKind(read_routes, placeholder="URL=URL,...")
ORIGINS = ValueKind(read_origins, placeholder="URL,...")
NAMES = ValueKind(read_names, placeholder="NAME,...")
LIST = ValueKind(read_list, in_yaml=list, placeholder="WORD,...")
IGNORED = ValueKind(str, is_switch=True)
PROFILE = one_of(*sorted(PROFILES))
