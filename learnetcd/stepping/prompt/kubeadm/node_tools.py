"""`crictl`, `systemctl`, `journalctl` and `ps`, in the forms that guides use."""

import re
from typing import TYPE_CHECKING

from learnetcd.stepping.prompt.cluster.kubectl_output import table
from learnetcd.stepping.prompt.cluster.processes import INACTIVE
from learnetcd.stepping.prompt.kubeadm.kubelet import Container
from learnetcd.stepping.prompt.kubeadm.manifest import ETCD, NODE
from learnetcd.stepping.prompt.shell.arguments import (
    Options,
    UsageError,
    parse_number,
    parse_options,
)
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.patterns import Pattern
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.streams import join_lines, last_lines
from learnetcd.stepping.simulator.incidents.node import MEMBER
from learnetcd.util.shell.syntax import UnsupportedError

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.kubeadm.node import Node

CRICTL = "It has `ps [-a] [-q] [--name NAME]`, `logs [--tail COUNT] ID` and `stop ID`."
STATIC_POD = "etcd and the apiserver are static Pods. See `crictl ps -a` and `crictl logs ID`."
KEEPS_CONTAINERS = "The containers keep running. Only their manifests or `crictl stop` end them."
JOURNAL = "Type `journalctl -u kubelet`, with -n COUNT."


def crictl(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    """List, read or stop the containers."""
    verb, *rest = arguments or [""]
    if verb not in ("ps", "logs", "stop"):
        raise UnsupportedError(f"`crictl {verb}`", CRICTL)
    options, prefixes = parse_options(f"crictl {verb}", rest, CRICTL)
    containers = [container for _, container in sorted(node.kubelet.containers.items())]
    if verb == "ps" and not prefixes:
        context.stdout.write(_list(containers, options, context.scheduler.world.now))
        return 0
    if verb == "ps" or not prefixes:
        raise UsageError(f"wrong number of arguments. {CRICTL}", exit_code=1)
    for prefix in prefixes:
        container = _find(context, containers, prefix)
        if verb == "logs":
            context.stdout.write(last(log_of(context, container), options.get("tail")))
        else:
            node.edits += 1
            yield from node.kubelet.stop(container)
            context.stdout.write(f"{prefix}\n")
    return 0


def _find(context: Context, containers: list[Container], prefix: str) -> Container:
    for container in containers:
        if prefix and container.id.startswith(prefix):
            return container
    context.hint("`crictl ps -a` shows the IDs. A restart gives a container a new one.")
    raise UsageError(f'container "{prefix}": not found', exit_code=1)


def _list(containers: list[Container], options: Options, now: int) -> str:
    if "name" in options:
        pattern = Pattern([options["name"][-1]], is_extended=True)
        containers = [container for container in containers if pattern.search(container.pod.name)]
    if "a" not in options:
        containers = [container for container in containers if container.is_running]
    if "q" in options:
        return join_lines(container.id for container in containers)
    header = ("CONTAINER", "CREATED", "STATE", "NAME", "ATTEMPT")
    rows = [_row(container, now) for container in containers]
    return table([header, *rows])


def _row(container: Container, now: int) -> tuple[str, ...]:
    seconds = (now - container.started_at) // 1000
    age = f"{seconds} seconds ago" if seconds < 120 else f"{seconds // 60} minutes ago"
    state = "Running" if container.is_running else "Exited"
    return container.id, age, state, container.pod.name, str(container.attempt)


def log_of(context: Context, container: Container) -> list[str]:
    """A container's log. etcd's includes the member's log."""
    entries = list(container.log)
    scheduler = context.scheduler
    if container.pod.name == ETCD:
        scheduler.monitor.catch_up(scheduler.world)
        log = scheduler.monitor.logs[MEMBER]
        inside = container.pod.flag("data-dir")
        starts = [index for index, (_, line) in enumerate(log) if "starting an etcd server" in line]
        member_started_at, _ = log[starts[-1]]
        if member_started_at >= container.started_at:  # or else it ran in an earlier container
            for at, line in log[starts[-1] :]:
                entries.append((at, line.replace(container.data_dir, inside)))
    return [line for _, line in sorted(entries, key=lambda entry: entry[0])]


def last(lines: list[str], counts: list[str] | None) -> str:
    """As many lines as an option such as `--tail` asks for, or else all."""
    if counts:
        lines = last_lines(lines, parse_number("logs", counts[-1], "[0-9]{1,9}"))
    return join_lines(lines)


def systemctl(node: Node, context: Context, arguments: list[str]) -> int:
    """Control the kubelet, which is the only service here."""
    kubelet = node.kubelet
    match [word.removesuffix(".service") for word in arguments if word != "--no-pager"]:
        case ["daemon-reload"]:
            return 0
        case ["stop" | "start" | "restart" as verb, "kubelet"]:
            was_active = kubelet.is_active
            kubelet.is_active = verb != "stop"
            if kubelet.is_active != was_active:
                node.edits += 1
            kubelet.write(kubelet.log, "I", f"systemd: {verb} kubelet.service")
            if verb != "start":
                context.hint_once(KEEPS_CONTAINERS)
            return 0
        case ["status" | "is-active" as verb, "kubelet"]:
            state = "active (running)" if kubelet.is_active else "inactive (dead)"
            if verb == "status":
                context.stdout.write(f"kubelet.service\n  Active: {state}\n")
            else:
                context.stdout.write(f"{state.split()[0]}\n")
            return 0 if kubelet.is_active else INACTIVE
        case [_, unit] if re.fullmatch("etcd|kube-.*", unit):
            context.hint(STATIC_POD)
            raise UsageError(f"Unit {unit}.service not found.", exit_code=5)
    advice = "It has stop, start, restart and status, for the kubelet."
    raise UnsupportedError(f"`systemctl {' '.join(arguments)}`", advice)


def journalctl(node: Node, context: Context, arguments: list[str]) -> int:
    """Print the kubelet's log. It is short and never paged, so `-xe` changes nothing."""
    options, rest = parse_options("journalctl", arguments, JOURNAL)
    if rest or any(letter in options for letter in "Sfpr"):  # since, follow, priority, reverse
        raise UnsupportedError("this form of `journalctl`", JOURNAL)
    is_kubelet = options.get("u", ["kubelet"])[-1].removesuffix(".service") == "kubelet"
    lines = [f"{NODE} kubelet: {line}" for _, line in node.kubelet.log if is_kubelet]
    context.stdout.write(last(lines, options.get("n")) or "-- No entries --\n")
    if not is_kubelet:
        context.hint(STATIC_POD)
    return 0


def ps(node: Node, context: Context, arguments: list[str]) -> int:
    """List the commands of the running containers."""
    # Plain `ps`, and the forms that list everything, such as `ps aux` and `ps -ef`.
    if not re.fullmatch(r"|-?(ax|aux)w*|-[eA]f?w*", " ".join(arguments)):
        raise UnsupportedError("this form of `ps`", "Type `ps aux`.")
    context.stdout.write("COMMAND\n")
    for name in sorted(node.kubelet.containers):
        if container := node.kubelet.running(name):
            context.stdout.write(" ".join(container.pod.command) + "\n")
    return 0
