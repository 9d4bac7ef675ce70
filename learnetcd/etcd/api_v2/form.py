r"""Forms: the parameters of a request, as names and values.

    PUT /v2/keys/x?ttl=5&value=old
    Content-Type: application/x-www-form-urlencoded        value   a b
                                                           dir     false
    value=a+b&dir=false                                    ttl     5

The body takes precedence over the query string. If a name is repeated, its first value is used.

The body is parsed only if its media type says that it is a form, and only for PUT and POST. A
DELETE must therefore pass its parameters in the query string.

A malformed form is rejected as a whole, with error 210 and Go's error message:

    value=%zz                               invalid URL escape "%zz"
    value=a;b                               invalid semicolon separator in query
    more than 10 MiB                        http: POST too large
    Content-Type: ;;;                       mime: no media type

Source: Go's net/http (ParseForm), net/url (ParseQuery), mime (ParseMediaType); RFC 9110 §8.3.1.

Left out: Go's rejection of a media type that repeats a parameter with different values.

Differs: a form with more than 1000 fields is rejected, because parsing it would block all other
clients. etcd has no such limit, but none of its requests needs more than a few fields.
"""

import re
from typing import TypeAlias

from learnetcd.etcd.api_v2.curl import FORM
from learnetcd.etcd.api_v2.http import MAX_FORM_BYTES, HttpRequest
from learnetcd.etcd.api_v2.target import BAD_ESCAPE, percent_decode
from learnetcd.etcd.store_v2.errors import INVALID_FORM, EtcdError
from learnetcd.util.text import bytes_to_text, go_quote

Form: TypeAlias = dict[str, str]

MAX_PAIRS = 1000


def parse_form(request: HttpRequest) -> Form:
    """Parse the request's form, raising `EtcdError` if it is malformed."""
    form: Form = {}
    if request.method in {"PUT", "POST"} and media_type(request) == FORM:
        if len(request.body) > MAX_FORM_BYTES:
            raise form_error("http: POST too large")
        add_pairs(form, request.body.decode("iso-8859-1"))  # one character per byte, like the query
    if request.query:
        add_pairs(form, request.query)
    return form


def form_error(cause: str) -> EtcdError:
    """Build the error for a malformed form."""
    return EtcdError(INVALID_FORM, cause, index=0)


# -- pairs ------------------------------------------------------------------------------------


def add_pairs(form: Form, text: str) -> None:
    """Parse `name=value&name=value` and add the pairs to a form."""
    if ";" in text:
        raise form_error("invalid semicolon separator in query")
    if text.count("&") >= MAX_PAIRS:
        raise form_error(f"more than {MAX_PAIRS} pairs")
    for pair in text.split("&"):
        if pair:
            name, _, value = pair.partition("=")
            form.setdefault(unescape(name), unescape(value))


def unescape(text: str) -> str:
    """Decode percent escapes, and convert plus signs to spaces."""
    if "%" not in text and "+" not in text and text.isascii():
        return text
    if bad := BAD_ESCAPE.search(text):
        escape = text[bad.start() : bad.start() + len("%zz")]
        raise form_error(f"invalid URL escape {quote_raw(escape)}")
    return percent_decode(text.replace("+", " "))


def quote_raw(text: str) -> str:
    """Quote part of a request target or body, which has one character per byte, as Go does."""
    return go_quote(bytes_to_text(text.encode("iso-8859-1")))


# -- media types ------------------------------------------------------------------------------

# These patterns match in linear time: character repeats are possessive (`*+`, `++`), and each group
# starts with a character that the preceding part cannot consume.
_TOKEN = r"[!#$%&'*+\-.^_`|~0-9A-Za-z]++"
_QUOTED = r'''" [^"\\\r\n]*+ (?: \\. [^"\\\r\n]*+ )* "'''
_PARAMETER = rf"; \s*+ {_TOKEN} \s*+ = \s*+ (?: {_TOKEN} | {_QUOTED} ) \s*+"
_PARAMETERS = re.compile(rf"(?: {_PARAMETER} )* ;? \s*+", re.VERBOSE)


def media_type(request: HttpRequest) -> str:
    """Return the body's media type, such as `application/x-www-form-urlencoded`."""
    header = request.headers.get("content-type") or "application/octet-stream"
    if header == FORM:
        return FORM
    name, semicolon, parameters = header.partition(";")
    name = name.strip().lower()
    validate_media_type(name)
    if not _PARAMETERS.fullmatch(semicolon + parameters):
        raise form_error("mime: invalid media parameter")
    return name


def validate_media_type(name: str) -> None:
    """Reject a media type unless it is one token, or two separated by a slash."""
    parts = re.fullmatch(rf"({_TOKEN})?(/?)({_TOKEN})?(.*)", name, re.DOTALL)
    assert parts is not None, "everything in the pattern is optional"
    kind, slash, subtype, rest = parts.groups()
    if not kind:
        raise form_error("mime: no media type")
    if rest and not slash:
        raise form_error("mime: expected slash after first token")
    if slash and not subtype:
        raise form_error("mime: expected token after slash")
    if rest:
        raise form_error("mime: unexpected content after media subtype")
