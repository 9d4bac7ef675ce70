"""What guides put around an etcdctl command, which a simulated cluster does not need.

sudo ETCDCTL_API=3 /usr/local/bin/etcdctl --cacert=ca.crt get a
kubectl -n kube-system exec etcd-node1 -- etcdctl member list
docker exec -it etcd etcdctl endpoint health
"""

import getopt
import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from learnetcd.util.shell.syntax import NAME, UnsupportedError

TLS_FLAGS = ("--cacert", "--cert", "--key")
TLS_SWITCHES = ("--insecure-skip-tls-verify", "--insecure-transport")
CONTAINER_TOOLS = ("docker", "docker-compose", "podman", "nerdctl", "crictl")
PROGRAM_PATH = r".*/(etcdctl|etcdutl|kubectl)|(?:/usr)?(?:/local)?/bin/(\w+)"
TXN_TRANSCRIPT = re.compile(
    r"(\btxn\b[^\n]*\n)\s*compares: *\n(.*?)"
    r"^ *success requests \([^\n]*\n(.*?)^ *failure requests \([^\n]*\n?",
    re.DOTALL | re.MULTILINE,
)
TYPOGRAPHY = {
    r"(?:^|\s)[–—−]\S": "This line has a long dash, which starts an argument and not a flag. "
    "Flags start with two hyphens: --prefix.",
    r"[“”„]|(?:^|[\s=(])[‘’]": "This line has curly quotes, which are ordinary characters. "
    "Only \" and ' quote.",
    r"\xa0": "This line has a no-break space. A real shell would not split words there.",
    r"\\ +$": "A backslash continues a line only if no space follows it.",
    r"^# *(sudo |ETCDCTL_\S+ )*etcdctl ": "A line that starts with # is a comment.",
}
"""What web pages and word processors do to commands."""


@dataclass(slots=True)
class Unwrapped:
    """The command that `sudo`, `env` or a container's `exec` would run."""

    words: list[str]
    variables: dict[str, str] = field(default_factory=dict)
    container_tool: str = ""
    """The program that would run it in a container, if any."""
    has_user: bool = False
    """Whether it would run as a given user."""


def unwrap(words: Sequence[str]) -> Unwrapped:
    """Remove the wrappers of a command, and the directory of its program."""
    command = Unwrapped(list(words))
    while wrapper := _remove_wrapper(command):
        if not command.words:
            raise UnsupportedError(
                f"`{wrapper}` without a command", "Type etcdctl commands directly."
            )
    return command


def _remove_wrapper(command: Unwrapped) -> str:
    """Remove the outermost wrapper, and return its name, or "" if there is none."""
    command.words[0] = _program_name(command.words[0])
    match command.words:
        case ["sudo" | "env" as name, *rest]:
            letters = "EHu:" if name == "sudo" else ""
            command.words = _take_options(command, name, rest, letters, long_options=[])
            while command.words and re.match(f"{NAME}=", command.words[0]):
                _assign(command, command.words.pop(0))
            return name
        case ["kubectl" | "oc" as name, *rest] if "exec" in rest[: end_of_flags(rest)]:
            command.words = rest[end_of_flags(rest) + 1 :]
        case [name, "exec", *rest] | [name, "compose", "exec", *rest] if name in CONTAINER_TOOLS:
            long_options = ["interactive", "tty", "env="]
            operands = _take_options(command, f"{name} exec", rest, "itTe:u:", long_options)
            command.words = operands[1:]  # the first is the container
        case _:
            return ""
    command.container_tool = name
    return f"{name} exec"


def _program_name(word: str) -> str:
    if path := re.fullmatch(PROGRAM_PATH, word):
        return path[1] or path[2]
    return "kubectl" if word == "k" else word


def _take_options(
    command: Unwrapped, wrapper: str, arguments: list[str], letters: str, long_options: list[str]
) -> list[str]:
    """Record the options of a wrapper, and return the words after them."""
    try:
        options, rest = getopt.getopt(arguments, letters, long_options)
    except getopt.GetoptError as error:
        advice = f"Leave out `{wrapper}` and its options."
        raise UnsupportedError(f"the option {error.opt!r} of `{wrapper}`", advice) from None
    for option, value in options:
        if option == "-u":
            command.has_user = True
        elif option in ("-e", "--env") and "=" in value:
            _assign(command, value)
    return rest


def _assign(command: Unwrapped, assignment: str) -> None:
    name, _, value = assignment.partition("=")
    command.variables[name] = value


def without_txn_headings(text: str) -> str:
    """Remove the three headings that `txn -i` prints, which guides show between its parts."""
    return TXN_TRANSCRIPT.sub(r"\1\2\3", text)


def typography_notes(line: str) -> list[str]:
    """Notes on the characters of a typed line that are not what they look like."""
    unquoted = re.sub(r"'[^']*'|\"[^\"]*\"", "x", line)
    return [note for pattern, note in TYPOGRAPHY.items() if re.search(pattern, unquoted)]


def end_of_flags(arguments: Sequence[str]) -> int:
    """The index of `--`, or else the number of arguments."""
    if "--" in arguments:
        return arguments.index("--")
    return len(arguments)


def without_tls(arguments: Sequence[str]) -> list[str]:
    """The arguments of etcdctl, without the flags for certificates."""
    kept = []
    rest = list(arguments)
    while rest and rest[0] != "--":
        word = rest.pop(0)
        flag, _, _ = word.partition("=")
        if word in TLS_FLAGS and rest:
            del rest[0]  # its value
        elif word in TLS_FLAGS:
            kept.append(word)  # so that etcdctl reports the missing value
        elif flag not in (*TLS_FLAGS, *TLS_SWITCHES):
            kept.append(word)
    return kept + rest
