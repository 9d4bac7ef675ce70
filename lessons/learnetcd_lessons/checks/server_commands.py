"""Parse and validate the commands in a learner's file before any of them is executed.

    read("learnetcd serve --name m1")     one command, as its words

Commands must stay within the exercise. Only a few are allowed, and they may refer only to files in
the exercise's folder and to loopback addresses.
"""

from __future__ import annotations

import re
import shlex
import socket
from collections.abc import Sequence

from learnetcd.errors import UserError
from learnetcd.server.options.setting_sources import from_command_line

HERE = r"(?:127\.0\.0\.1|localhost)"
PORT = re.compile(rf"\b({HERE}):(\d+)")
ADDRESS = re.compile(r"//([^\s,/]*)|([\w.\-\]]+:\d+)")
ELSEWHERE = re.compile(r"(^|=)[/~]|\.\.")
FLAGS_OF_OTHERS = ("config-file", "environment-file", "discovery", "proxy")
"""Prefixes of the flags that refer to other files or machines."""
DESTINATION_FLAGS = ("--endpoints", "--discovery", "-d")
"""The etcdctl flags that choose a server."""
VERBS = {"backup", "restore", "member", "cluster-health", "set", "mk", "update", "rm", "get", "ls"}
V3_VERBS = {"put", "get", "del", "member", "endpoint", "snapshot", "compaction", "defrag", "alarm"}
SPELLINGS = {
    ("ETCDCTL_API=2", "etcdctl"): ("learnetcd", "ctl"),
    ("ETCDCTL_API=2", "learnetcd", "ctl"): ("learnetcd", "ctl"),
    ("ETCDCTL_API=3", "etcdctl"): ("etcdctl",),
    ("ETCDCTL_API=3", "learnetcd", "ctl"): ("etcdctl",),
    ("etcdutl",): ("etcdctl",),
}
"""Other names of the two clients: `learnetcd ctl` uses the v2 API, and `etcdctl` v3."""
FILES = {"cp", "mv", "rm"}
DEFAULTS = {
    "listen-client-urls": "http://127.0.0.1:2379",
    "advertise-client-urls": "http://127.0.0.1:2379",
    "listen-peer-urls": "http://127.0.0.1:2380",
    "initial-advertise-peer-urls": "http://127.0.0.1:2380",
}
MOST_COMMANDS = 20


def read(ports: Ports, *texts: str) -> list[list[list[str]]]:
    """Parse each text's commands, substituting free ports; raise `UserError` for invalid lines."""
    try:
        found = [[ports.replaced(words_of(line)) for line in lines_of(text)] for text in texts]
    finally:
        ports.close()
    if (most := max(map(len, found))) > MOST_COMMANDS:
        raise UserError(f"Expected at most {MOST_COMMANDS} commands; found {most}.")
    return found


class Ports:
    """Maps the ports in the text to free ones, holding each until all have been assigned."""

    def __init__(self) -> None:
        """Begin without any."""
        self._held: dict[str, socket.socket] = {}
        self._written: dict[str, str] = {}
        """For each free port, the one in the text."""

    def replaced(self, words: Sequence[str]) -> list[str]:
        """The words with free ports."""
        return [PORT.sub(self._free, word) for word in words]

    def _free(self, found: re.Match[str]) -> str:
        host, port = found.groups()
        if port not in self._held:
            self._held[port] = socket.create_server(("127.0.0.1", 0))
        free = str(self._held[port].getsockname()[1])
        self._written[free] = port
        return f"{host}:{free}"

    def as_written(self, text: str) -> str:
        """Translate the ports in a program's output back to those that the learner wrote."""
        return PORT.sub(lambda found: f"{found[1]}:{self._written.get(found[2], found[2])}", text)

    def close(self) -> None:
        """Release the ports for the servers to use."""
        for held in self._held.values():
            held.close()


def lines_of(text: str) -> list[str]:
    """The commands in a text: without comments, and with continued lines as one."""
    lines = text.replace("\\\n", " ").split("\n")
    return [line for line in lines if line.strip() and not line.lstrip().startswith("#")]


def words_of(line: str) -> list[str]:
    """Split a command into words; raise `UserError` if it is invalid or leaves the exercise."""
    try:
        words = shlex.split(line)
    except ValueError as error:
        raise UserError(f"Cannot parse {line!r}: {error}.") from None
    for spelling, usual in SPELLINGS.items():
        if tuple(words[: len(spelling)]) == spelling:
            words = [*usual, *words[len(spelling) :]]
    match words:
        case ["etcdctl", *rest] if any(word.startswith(DESTINATION_FLAGS) for word in rest):
            raise UserError(
                "Leave out --endpoints and --discovery-srv: the check sends each etcdctl command "
                "to the first running server."
            )
        case ["etcdctl", verb, *_] if verb in V3_VERBS:
            pass
        case ["learnetcd", "serve", *_]:
            words = with_defaults(words)
        case ["learnetcd", "ctl", verb, *_] if verb in VERBS:
            pass
        case ["curl", *rest]:
            words = checked_curl(rest)
        case ["learnetcd", "certs", _, *_] | ["stop", _]:
            pass
        case [command, *_] if command in FILES:
            pass
        case _:
            raise UserError(
                "A command must begin with 'learnetcd serve', with 'etcdctl' (v3) and one of "
                f"{', '.join(sorted(V3_VERBS))}, with 'learnetcd ctl' (v2) and one of "
                f"{', '.join(sorted(VERBS))}, or with 'learnetcd certs', curl, stop, cp, mv or rm; "
                f"found {' '.join(words[:3])!r}."
            )
    for word in words:
        for host, pair in ADDRESS.findall(word):
            if not re.fullmatch(rf"{HERE}:\d+", host or pair):
                raise UserError(f"Use a local address such as http://127.0.0.1:PORT; found {word}.")
        if ELSEWHERE.search(word):
            raise UserError(f"Use a relative path such as m1.etcd; found {word}.")
    return words


def checked_curl(arguments: Sequence[str]) -> list[str]:
    """Return a `curl` command without its harmless flags, or raise `UserError`."""
    match [word for word in arguments if word not in ("-s", "-E")]:
        case [url] | [url, "|", "grep", _] as words if not url.startswith("-"):
            words[0] = url if "://" in url else f"http://{url}"
            try:
                re.compile(words[-1])
            except re.error as error:
                raise UserError(f"{words[-1]!r} is not a valid pattern: {error}.") from None
            return ["curl", *words]
    raise UserError(
        "In an exercise, curl takes one URL and an optional filter, as in "
        f"curl http://127.0.0.1:2379/metrics | grep fsync; found {' '.join(arguments)!r}."
    )


def with_defaults(words: Sequence[str]) -> list[str]:
    """Add the default addresses to a server command, so that they also get free ports."""
    given = from_command_line(words[2:])
    if others := [name for name in given if name.startswith(FLAGS_OF_OTHERS)]:
        raise UserError(f"--{others[0]} is not allowed in this exercise. Remove it.")
    missing = {name: url for name, url in DEFAULTS.items() if name not in given}
    if "listen-client-urls" in given:
        missing.pop("advertise-client-urls", None)  # as etcd does, the server asks for it
    return [*words, *(f"--{name}={url}" for name, url in missing.items())]
