"""Formatting a request as a curl command.

    curl -X PUT http://127.0.0.1:2379/v2/keys/msg -d 'ttl=5&value=a+b'

`learnetcd ctl shell` prints this command above each response, and the TUI shows it next to each
client, to make clear that a key operation is one HTTP request whichever tool sends it. Arguments
are shell-quoted.

Left out: tool-specific headers, which do not change the meaning of the request.

Source: Go's net/url for what is escaped.
"""

import shlex
from collections.abc import Mapping
from urllib.parse import quote, quote_plus

FORM = "application/x-www-form-urlencoded"
"""The media type that curl gives a body by default."""

UNESCAPED_IN_PATHS = "/$&+,:;=@"
"""Characters that Go does not escape in a path, besides letters, digits and -_.~"""


def format_command(
    method: str, url: str, body: str | None, content_type: str = FORM, options: str = ""
) -> str:
    """Build a curl command to copy and paste. `options` must already be quoted."""
    command = f"curl{options}"
    if method != "GET":
        command += f" -X {method}"
    command += f" {shlex.quote(url)}"
    if body is not None:
        command += f" -d {shlex.quote(body)}"
        if content_type != FORM:
            header = f"Content-Type: {content_type}"
            command += f" -H {shlex.quote(header)}"
    return command


def encode_form(fields: Mapping[str, str]) -> str:
    """URL-encode a query string or form, sorted by name."""
    return "&".join(
        f"{name}={quote_plus(value, errors='surrogateescape')}"
        for name, value in sorted(fields.items())
    )


def escape_path(path: str) -> str:
    """Percent-encode a path for use in a request target."""
    return quote(path, UNESCAPED_IN_PATHS, "utf-8", "surrogateescape")


def is_shell_safe(word: str) -> bool:
    """Whether a word survives being copied into a shell: it is valid UTF-8 without a NUL."""
    # `surrogateescape` represents each byte that is not valid UTF-8 as a surrogate.
    has_surrogate = any(0xD800 <= ord(character) <= 0xDFFF for character in word)
    return not has_surrogate and "\0" not in word
