r"""Environment files: variables as systemd reads them for a service.

    [Member]
    ETCD_NAME="etcd-0-8"        # systemd would treat this comment as part of the name
    #ETCD_MAX_WALS="5"
    ETCD_INITIAL_CLUSTER="etcd-0-8=http://172.16.0.8:2380,
        etcd-0-14=http://172.16.0.14:2380"

The CentOS and Debian packages keep etcd's settings in such a file. `--environment-file` reads it
without systemd.

    NAME=a b\      a backslash joins the next line; before another character it is dropped
    NAME='a\b'     taken literally, even across lines
    NAME="a\"b"    the same, but a backslash before one of " \ ` $ is dropped, and joins lines

Differs: the file of `--environment-file` may have comments after a value, and `export` before a
name, because a shell may read the same file. systemd ignores lines that are not assignments, and
appends text after a closing quote; here both are errors.

Source: systemd.exec(5), EnvironmentFile=.
"""

import re

from learnetcd.errors import UserError
from learnetcd.etcd.server.options.flags import FLAG_OF_NAME

ASSIGNMENT = re.compile(
    r"""[ \t]* (?:export[ \t]+)? (?P<name>\w+) [ \t]*= (?:(?=[ \t]+\#) | [ \t]*)
    (?: "(?P<double_quoted>(?:[^"\\]|\\.)*)"
      | '(?P<single_quoted>[^']*)'
      | (?P<unquoted>(?!["'])(?:[^\n\\]|\\.|\\\Z)*?)
    )
    (?:[ \t]+\#[^\n]*)? [ \t]* (?:\n|\Z)""",
    re.VERBOSE | re.DOTALL,
)
"""`NAME=`, a value in one of the three forms above, and an optional comment."""
NO_SETTING = re.compile(r"[ \t]*(\[[^]\n]*\][ \t]*)?([#;][^\n]*)?(?:\n|\Z)")
"""Empty lines, comments, and the headings that make such a file easier to read."""


def from_environment_file(path: str, text: str) -> dict[str, str]:
    """The variables that systemd would set; `$NAME` is not replaced."""
    variables: dict[str, str] = {}
    text = text.replace("\r\n", "\n")
    at = 0
    while at < len(text):
        if assignment := ASSIGNMENT.match(text, at):
            variables[assignment["name"]] = _unescaped_value(assignment)
            at = assignment.end()
        elif ignored := NO_SETTING.match(text, at):
            at = ignored.end()
        else:
            raise assignment_error(path, text, at)
    return variables


def _unescaped_value(assignment: re.Match[str]) -> str:
    """Return the value without its escapes. An escaped newline is removed altogether."""
    if assignment["single_quoted"] is not None:
        return assignment["single_quoted"]
    if assignment["double_quoted"] is not None:
        return re.sub(r'\\(?:\n|(["\\`$]))', r"\1", assignment["double_quoted"])
    return re.sub(r"\\(?:\n|\Z|(.))", r"\1", assignment["unquoted"])


def assignment_error(path: str, text: str, at: int) -> UserError:
    """Build the error for a line that is neither an assignment nor a comment."""
    line = text[at:].partition("\n")[0].strip()
    hint = ""
    if line.partition(":")[0].strip() in FLAG_OF_NAME:
        hint = " Is it etcd's YAML file? Use --config-file for it."
    elif re.search("=[ \t]*[\"']", line):
        hint = " Check for an unclosed quote, or for text after the closing quote."
    number = text.count("\n", 0, at) + 1
    return UserError(f"{path}, line {number}: expected NAME=VALUE, not {line[:80]!r}.{hint}")
