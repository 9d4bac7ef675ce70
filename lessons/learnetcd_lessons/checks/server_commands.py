"""Parse and validate the commands in a learner's file before any of them is executed.

    parse_commands(PortMapping(), "stop m1")     [[["stop", "m1"]]]: texts, commands, words

Commands must stay within the exercise. Only a few are allowed, and they may refer only to files in
the exercise's folder and to loopback addresses. `shell_text` splits the text into commands.
"""

import re
import socket
from collections.abc import Mapping, Sequence

from learnetcd.errors import UserError
from learnetcd.etcd.server.options.setting_sources import from_command_line
from learnetcd_lessons.checks import shell_text

LOCALHOST = r"(?:127\.0\.0\.1|localhost)"
PORT = re.compile(rf"\b({LOCALHOST}):(\d+)")
ENDPOINT = re.compile(rf"(?:https?://)?{LOCALHOST}:(\d+)/?")
ADDRESS = re.compile(r"//([^\s,/]*)|([\w.\-\]]+:\d+)")
"""Matches the host and port of a URL, or else a bare `host:port`."""
OUTSIDE_PATH = re.compile(r"(^|=)[/~]|\.\.")
"""Matches `..`, or an absolute or home path, which may be the value of a flag."""
EXTERNAL_FLAGS = ("config-file", "environment-file", "discovery", "proxy")
"""Prefixes of the flags that refer to other files or machines."""
DISCOVERY_FLAGS = ("--discovery", "-d")
"""The etcdctl flags that look for servers in the DNS."""
GLOBAL_FLAGS = {
    "-w",
    "--write-out",
    "--command-timeout",
    "--dial-timeout",
    "--cacert",
    "--cert",
    "--key",
}
"""The flags of the v3 client that may come before the verb. Each takes a value."""
VARIABLES = ("ETCDCTL_API", "ETCDCTL_ENDPOINTS")
VERBS = {"backup", "restore", "member", "cluster-health", "set", "mk", "update", "rm", "get", "ls"}
V3_VERBS = {"put", "get", "del", "member", "endpoint", "snapshot", "compaction", "defrag", "alarm"}
FILE_COMMANDS = {"cp", "mv", "rm"}
DEFAULTS = {
    "listen-client-urls": "http://127.0.0.1:2379",
    "advertise-client-urls": "http://127.0.0.1:2379",
    "listen-peer-urls": "http://127.0.0.1:2380",
    "initial-advertise-peer-urls": "http://127.0.0.1:2380",
}
MAX_COMMANDS = 20
CURL_USAGE = (
    "In an exercise, curl takes one URL and optional filters, as in "
    "curl http://127.0.0.1:2379/metrics | grep fsync | head -n 4"
)


def parse_commands(ports: PortMapping, *texts: str) -> list[list[list[str]]]:
    """Parse each text's commands, substituting free ports; raise `UserError` for invalid lines."""
    try:
        parsed = [
            [ports.substitute(validate_command(command)) for command in shell_text.parse(text)]
            for text in texts
        ]
    finally:
        ports.close()
    count = max(map(len, parsed))
    if count > MAX_COMMANDS:
        raise UserError(f"Expected at most {MAX_COMMANDS} commands; found {count}.")
    return parsed


class PortMapping:
    """Maps the ports in the text to free ones, holding each until all have been assigned."""

    def __init__(self) -> None:
        self._sockets: dict[str, socket.socket] = {}
        self._original_ports: dict[str, str] = {}
        """For each free port, the one in the text."""

    def substitute(self, args: Sequence[str]) -> list[str]:
        """Replace each local port in a command by a free one, which is reserved on first use."""
        return [PORT.sub(self._free_address, arg) for arg in args]

    def _free_address(self, match: re.Match[str]) -> str:
        host, port = match.groups()
        if port not in self._sockets:
            self._sockets[port] = socket.create_server(("127.0.0.1", 0))
        free = str(self._sockets[port].getsockname()[1])
        self._original_ports[free] = port
        return f"{host}:{free}"

    def restore_ports(self, text: str) -> str:
        """Translate the ports in a program's output back to those that the learner wrote."""
        return PORT.sub(self._original_address, text)

    def _original_address(self, match: re.Match[str]) -> str:
        host, port = match.groups()
        return f"{host}:{self._original_ports.get(port, port)}"

    def close(self) -> None:
        """Release the ports for the servers to use."""
        for reserved in self._sockets.values():
            reserved.close()


def validate_command(command: shell_text.ShellCommand) -> list[str]:
    """Return a command's words; raise `UserError` if it is invalid or leaves the exercise.

    A client's command becomes `etcdctl` (v3) or `learnetcd ctl` (v2), followed by the verb. If it
    has endpoints, they come last, as `--endpoints=A,B`.
    """
    if unknown := [name for name in command.variables if name not in VARIABLES]:
        raise UserError(
            f"The only variables in an exercise are {' and '.join(VARIABLES)}; found {unknown[0]}. "
            "Write its value into the command, or use a flag."
        )
    args = _require_allowed(_normalize(command))
    for arg in args:
        require_local(arg)
    return args


def _normalize(command: shell_text.ShellCommand) -> list[str]:
    """Return a command's words, in the standard form if it is a client's."""
    match command.args:
        case ["etcdctl", *rest] | ["learnetcd", "etcdctl", *rest]:
            return normalize_client_command(rest, {"ETCDCTL_API": "3"} | command.variables)
        case ["etcdutl", *rest] | ["learnetcd", "etcdutl", *rest]:
            return normalize_client_command(rest, {"ETCDCTL_API": "3"})
        case ["learnetcd", "ctl", *rest]:
            return normalize_client_command(rest, {"ETCDCTL_API": "2"} | command.variables)
        case _:
            return command.args


def _require_allowed(args: list[str]) -> list[str]:
    """Return a command with its defaults filled in; raise `UserError` unless it is allowed."""
    match args:
        case ["etcdctl", verb, *_] if verb in V3_VERBS:
            return args
        case ["etcdctl", "compact", *rest]:  # as etcd's documentation abbreviates it
            return ["etcdctl", "compaction", *rest]
        case ["learnetcd", "serve", *_]:
            return with_default_addresses(args)
        case ["learnetcd", "ctl", verb, *_] if verb in VERBS:
            return args
        case ["curl", *rest]:
            return validate_curl(rest)
        case ["learnetcd", "certs", _, *_] | ["stop", _]:
            return args
        case [program, *_] if program in FILE_COMMANDS:
            return args
        case _:
            raise UserError(
                "A command must begin with 'learnetcd serve', with 'etcdctl' (v3) and one of "
                f"{', '.join(sorted(V3_VERBS))}, with 'learnetcd ctl' (v2) and one of "
                f"{', '.join(sorted(VERBS))}, or with 'learnetcd certs', curl, stop, cp, mv or rm; "
                f"found {' '.join(args[:3])!r}."
            )


def require_local(arg: str) -> None:
    """Raise `UserError` if an argument names another machine, or a file outside the exercise."""
    for url_host, bare_host in ADDRESS.findall(arg):
        if not re.fullmatch(rf"{LOCALHOST}:\d+", url_host or bare_host):
            raise UserError(f"Use a local address such as http://127.0.0.1:PORT; found {arg}.")
    if OUTSIDE_PATH.search(arg):
        raise UserError(f"Use a relative path such as m1.etcd; found {arg}.")


def normalize_client_command(arguments: Sequence[str], variables: Mapping[str, str]) -> list[str]:
    """Put a client's command into its standard form."""
    api = variables["ETCDCTL_API"]
    if api not in ("2", "3"):
        raise UserError(f"ETCDCTL_API must be 2 or 3; found {api!r}.")
    args: list[str] = []
    flags = []
    endpoints = []
    remaining = iter(arguments)
    for arg in remaining:
        name, equals, value = arg.partition("=")
        if name == "--endpoints":
            if not equals:
                value = next(remaining, "")
            endpoints.append(value)
        elif name in GLOBAL_FLAGS and api == "3" and not args:
            flags.append(arg)
            if not equals:
                flags.append(next(remaining, ""))
        elif arg.startswith(DISCOVERY_FLAGS) and api == "3":
            raise UserError(f"{name} is not allowed in this exercise. Use --endpoints.")
        else:
            args.append(arg)
    if not endpoints and variables.get("ETCDCTL_ENDPOINTS"):
        endpoints.append(variables["ETCDCTL_ENDPOINTS"])
    if endpoints:
        flags.append(endpoints_flag(",".join(endpoints)))
    program = ["etcdctl"] if api == "3" else ["learnetcd", "ctl"]
    return [*program, *args, *flags]


def endpoints_flag(endpoints: str) -> str:
    """Return the flag for comma-separated endpoints; raise `UserError` unless all are local."""
    if not all(ENDPOINT.fullmatch(endpoint) for endpoint in endpoints.split(",")):
        raise UserError(f"Use local endpoints such as http://127.0.0.1:2379; found {endpoints!r}.")
    return f"--endpoints={endpoints}"


def validate_curl(arguments: Sequence[str]) -> list[str]:
    """Return a `curl` command without its harmless flags, or raise `UserError`."""
    match [arg for arg in arguments if not re.fullmatch(r"-[sSLE]+|--silent", arg)]:
        case [url, *pipe] if not url.startswith("-"):
            filter_lines("", pipe)
            return ["curl", with_scheme(url), *pipe]
    raise UserError(f"{CURL_USAGE}; found {' '.join(arguments)!r}.")


def filter_lines(text: str, pipe: Sequence[str]) -> str:
    """Pass text through the `grep` and `head` commands after a `curl`, or raise `UserError`."""
    lines = text.splitlines()
    while pipe:
        match pipe:
            case ["|", "grep", "-i", pattern, *pipe]:
                lines = _grep(f"(?i){pattern}", lines)
            case ["|", "grep", pattern, *pipe]:
                lines = _grep(pattern, lines)
            case ["|", "head", "-n", number, *pipe] if number.isdecimal():
                lines = lines[: int(number)]
            case ["|", "head", *pipe]:
                lines = lines[:10]
            case _:
                raise UserError(f"{CURL_USAGE}; found {' '.join(pipe)!r}.")
    return "\n".join(lines)


def _grep(pattern: str, lines: list[str]) -> list[str]:
    try:
        return [*filter(re.compile(pattern).search, lines)]
    except re.error as error:
        raise UserError(f"{pattern!r} is not a valid pattern: {error}.") from None


def with_scheme(url: str) -> str:
    """Add `http://` to a URL that has no scheme."""
    return url if "://" in url else f"http://{url}"


def with_default_addresses(args: Sequence[str]) -> list[str]:
    """Add the default addresses to a server command, so that they also get free ports."""
    given = from_command_line(args[2:])
    if others := [name for name in given if name.startswith(EXTERNAL_FLAGS)]:
        raise UserError(f"--{others[0]} is not allowed in this exercise. Remove it.")
    missing = {name: url for name, url in DEFAULTS.items() if name not in given}
    if "listen-client-urls" in given:
        missing.pop("advertise-client-urls", None)  # as etcd does, the server asks for it
    return [*args, *(f"--{name}={url}" for name, url in missing.items())]


def serve_command(number: int, flags: str = "") -> str:
    """Return the command that starts m1, m2 or m3 of the cluster that an exercise provides."""
    peers = ",".join(f"m{n}={_member_url(n, first_port=2380)}" for n in (1, 2, 3))
    client = _member_url(number, first_port=2379)
    peer = _member_url(number, first_port=2380)
    return (
        f"learnetcd serve --name m{number} --initial-cluster {peers} --strict-reconfig-check=false "
        f"--listen-client-urls {client} --advertise-client-urls {client} --listen-peer-urls {peer} "
        f"--initial-advertise-peer-urls {peer} {flags}"
    )


def _member_url(number: int, first_port: int) -> str:
    """Return a member's URL. Each member takes two ports: 2379 and 2380, 2381 and 2382, ..."""
    port = first_port + 2 * (number - 1)
    return f"http://127.0.0.1:{port}"
