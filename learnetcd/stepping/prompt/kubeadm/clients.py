"""etcdctl, etcdutl and curl on the node: the prompt's own, behind the node's TLS and addresses."""

import re
from typing import TYPE_CHECKING

from learnetcd.etcd.etcdctl.v3.lookup import split_verb
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.etcd.etcdctl.v3.settings import conflict_warnings, parse_endpoint, variable_of
from learnetcd.stepping.prompt.cluster import diagnosis, etcdctl, v2
from learnetcd.stepping.prompt.cluster.endpoints import peer_url
from learnetcd.stepping.prompt.kubeadm import pki
from learnetcd.stepping.prompt.kubeadm.control_plane import listener_at
from learnetcd.stepping.prompt.kubeadm.kubelet import quiet
from learnetcd.stepping.prompt.kubeadm.manifest import ADDRESS, ETCD
from learnetcd.stepping.prompt.shell.arguments import UsageError
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.simulator.incidents.node import MEMBER
from learnetcd.util.shell.pasted import end_of_flags
from learnetcd.util.shell.syntax import UnsupportedError

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.kubeadm.node import Node

OFFLINE_VERBS = ("", "help", "version", "snapshot restore", "snapshot status")
TLS_FILES = ("cacert", "cert", "key")
SKIP_VERIFY = ("--insecure-skip-tls-verify", "--insecure-skip-tls-verify=true")
COMMAND_TIMEOUT_S = 5
NEEDS_TLS = "etcd needs --cacert, --cert and --key. Its manifest shows where its own files are."
MEMBER_NAME = "The simulator calls this member S1, and shows it with local addresses."
MOVED = "From etcd 3.6 on, only `etcdutl` has this command."
RESTORED = "The snapshot has been restored into a new data directory."


def take_flag(arguments: list[str], *names: str) -> str:
    """Remove a flag with its value from the arguments, and return the value or ""."""
    values = []
    index = 0
    while index < end_of_flags(arguments):
        word = arguments[index]
        name, equals, value = word.partition("=")
        if name in names and equals:
            values.append(value)
        elif name in names and index + 1 < len(arguments):
            values.append(arguments.pop(index + 1))
        elif word[:2] in names and word[2:]:  # as in -owide
            values.append(word[2:])
        else:
            index += 1
            continue
        del arguments[index]
    return values[-1] if values else ""


def run_etcdctl(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    """Connect as the flags and variables say, and then run the command on the member."""
    if v2.is_selected(context):
        advice = "Its etcd 3.6 has no v2 API. Type `unset ETCDCTL_API`."
        raise UnsupportedError("ETCDCTL_API=2 on this node", advice)
    flags = {name: take_flag(arguments, f"--{name}") for name in ("endpoints", *TLS_FILES)}
    verb, _ = split_verb(ETCDCTL, arguments)
    if verb not in OFFLINE_VERBS and not _asks_for_help(arguments):
        verifies = not any(word in SKIP_VERIFY for word in arguments)
        is_connected = yield from _connect(node, context, flags, verifies=verifies)
        if not is_connected:
            return 1
    inner = quiet(context).with_variables({"ETCDCTL_ENDPOINTS": "127.0.0.1:2379"})
    exit_code = yield from etcdctl.run(inner, _with_local_peer(arguments))
    if verb.startswith("member"):
        context.hint_once(MEMBER_NAME)
    if verb in ("snapshot restore", "snapshot status"):
        context.hint_once(MOVED)
    if verb == "snapshot restore" and exit_code == 0:
        context.hint(RESTORED)
    return exit_code


def _connect(node: Node, context: Context, flags: dict[str, str], *, verifies: bool) -> Steps[bool]:
    """Whether etcdctl can connect to one of its endpoints. If not, print why."""

    def setting(name: str) -> str:
        return flags[name] or context.variables.get(variable_of(name), "")

    given = [name for name, value in flags.items() if value]
    context.stderr.write(conflict_warnings(given, context.variables))
    paths = [setting(name) for name in TLS_FILES]
    try:
        client = pki.load(lambda name: node.read(context, name), *paths)
    except pki.TlsError as error:
        context.stderr.write(f"Error: {error}\n")
        return False
    urls = (setting("endpoints") or "127.0.0.1:2379").split(",")
    errors = [node.plane.etcd_error(url, client, verifies=verifies) for url in urls]
    if not all(errors):
        return True
    yield from context.scheduler.sleep(COMMAND_TIMEOUT_S)
    warning = f'{{"level":"warn","msg":"retrying of unary invoker failed","error":"{errors[0]}"}}'
    context.stderr.write(f"{warning}\nError: context deadline exceeded\n")
    if not all(paths):
        context.hint(NEEDS_TLS)
    return False


def run_etcdutl(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    """Run etcdutl, which works on files and so needs no connection."""
    exit_code = yield from etcdctl.run_etcdutl(quiet(context), _with_local_peer(arguments))
    if exit_code == 0 and "restore" in arguments and not _asks_for_help(arguments):
        context.hint(RESTORED)
    return exit_code


def _asks_for_help(arguments: list[str]) -> bool:
    return "-h" in arguments or "--help" in arguments


def _with_local_peer(arguments: list[str]) -> list[str]:
    return [word.replace(f"https://{ADDRESS}:2380", peer_url(MEMBER)) for word in arguments]


def run_curl(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    """Reach etcd's port for probes and metrics, which has no TLS."""
    words = [re.sub(r"^(http://)?(localhost|127.0.0.1):2381/", "S1/", word) for word in arguments]
    if words == arguments:
        raise UnsupportedError("this request with `curl`", "Try `curl 127.0.0.1:2381/health`.")
    etcd = node.kubelet.running(ETCD)
    endpoint = parse_endpoint("127.0.0.1:2381", is_secure=False)
    if etcd and not listener_at(etcd.pod.flag("listen-metrics-urls"), endpoint):
        raise UsageError(
            "(7) Failed to connect to 127.0.0.1 port 2381: Connection refused", exit_code=7
        )
    return (yield from diagnosis.curl(quiet(context), words))


def in_container(node: Node, words: list[str]) -> list[str]:
    """Turn the paths of a command in etcd's container into the node's."""
    container = node.kubelet.running(ETCD)
    if container is None or words[0] not in ("etcdctl", "etcdutl"):
        raise UnsupportedError("this `exec`", "etcdctl and etcdutl are also on the node itself.")

    def translate(found: re.Match[str]) -> str:
        if not (path := container.pod.host_path(found[0])):
            advice = f"{found[0]} is in no volume. Run {words[0]} on the node instead."
            raise UnsupportedError("a file of the container", advice)
        return path

    # A path starts a word or follows `=`. What starts with /registry is a key, not a file.
    return [re.sub(r"(?:^|(?<==))/(?!registry)\S+", translate, word) for word in words]
