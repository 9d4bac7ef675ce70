"""`learnetcd cluster`: a cluster on this machine, with a process for each member.

    m1 | process 4711
    m1 | 2026-11-22 18:52:08.438 I | starting a new member (member id: 8e9e05c52164694d, ...)
    m3 | 2026-11-22 18:52:08.441 I | starting a new member (member id: 91bc3c398fb3c146, ...)
       | ready: learnetcd etcdctl --endpoints=... put greeting hello
       | processes: m1 4711, m2 4712, m3 4713

The members share nothing but the terminal. If you kill one (`kill -9` with its process ID), the
others keep running, and the message about its exit includes the command to restart it.

Ctrl+C reaches only this program, which then stops them all in the same way. A second signal kills
any members that are still running.

Left out: automatic restarts. A student who kills a member should see the effect of its absence.
"""

import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from argparse import Namespace
from collections.abc import AsyncIterator, Iterator, Sequence
from contextlib import closing, contextmanager
from itertools import cycle
from pathlib import Path
from typing import NoReturn

import trio

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.net.tls import Tls
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.etcd.server.local import tutorial_cluster
from learnetcd.etcd.server.local.local_member import (
    ENABLE_V2,
    ETCD,
    ETCD_PROGRAM,
    LocalMember,
    consecutive_addresses,
    environment,
    etcd_has_v2,
    local_members,
    require_compatible_etcd,
    require_etcd,
    require_free_ports,
)
from learnetcd.etcd.server.local.monitoring import follow_output, wait_until_responding
from learnetcd.etcd.server.local.processes import Processes
from learnetcd.etcd.server.secure import certificates
from learnetcd.etcd.server.shutdown import exit_with_signal
from learnetcd.util.platforms import STOP_SIGNALS

DEFAULT_SIZE = 3
FIRST_PORT = 2379
PKI = "pki"
"""The certificate directory, next to the members' data directories."""
RESPONSE_TIMEOUT_S = 5
COLOURS = (36, 33, 35, 32, 34, 31)
"""The ANSI codes that color the members' names: cyan, yellow, magenta, green, blue and red."""


def run(args: Namespace) -> int:
    """Run a cluster until a signal arrives, then exit with that signal."""
    if args.member is not None:
        become_member(args)
    with data_folder(args.data_dir) as folder:
        members = members_from_args(args, folder)
        terminal = Terminal([member.name for member in members])
        terminal.print_line("", f"member data: {folder}")
        pki = folder / PKI if args.tls else None
        with closing(Processes(folder)) as processes:
            ended_by = trio.run(run_until_stopped, members, processes, terminal, pki)
    if terminal.failure is not None:
        raise terminal.failure
    if ended_by:
        exit_with_signal(ended_by)
    return 1  # all members have ended by themselves


def become_member(args: Namespace) -> NoReturn:
    """Replace this process by one member, so that Ctrl+C and Ctrl+Z reach only that member."""
    members = {member.name: member for member in members_from_args(args, Path(args.data_dir or ""))}
    if args.member not in members:
        raise unknown_name_error("member", args.member, list(members))
    command = members[args.member].command
    if args.data_dir is None:  # the member's default is NAME.etcd
        command = tuple(word for word in command if not word.startswith("--data-dir="))
    os.execvpe(command[0], command, environment())


@contextmanager
def data_folder(named: str | None) -> Iterator[Path]:
    """The named folder; without one, a temporary folder that is deleted at the end."""
    if named is not None:
        Path(named).mkdir(parents=True, exist_ok=True)
        yield Path(named).absolute()
        return
    folder = Path(tempfile.mkdtemp(prefix="learnetcd-cluster-"))
    try:
        yield folder
    finally:
        shutil.rmtree(folder)


def members_from_args(args: Namespace, folder: Path) -> list[LocalMember]:
    """The members that the command line describes."""
    if args.what == "tutorial":
        return tutorial_members(args, folder)
    if args.profile is not None and args.profile not in PROFILES:
        raise unknown_name_error("profile", args.profile, list(PROFILES))
    scheme = "https" if args.tls else "http"
    addresses = consecutive_addresses(
        args.first_port or FIRST_PORT, args.size or DEFAULT_SIZE, scheme
    )
    urls = [url for address in addresses for url in (address.client_url, address.peer_url)]
    if args.member is None:  # otherwise, the others may be running
        require_free_ports(urls, "Use --first-port=N to choose other ports.")
    options = tls_flags(folder / PKI) if args.tls else ()
    if args.etcd:
        members = local_members(folder, addresses, _etcd_command(args), options)
    else:
        options += _learnetcd_flags(args)
        members = local_members(folder, addresses, options=options)
    if args.own is not None:  # --impl: the first member is a learnetcd with the student's code
        options += (f"--impl={Path(args.own).absolute()}",)
        members[0] = local_members(folder, addresses, options=options)[0]
    return members


def _etcd_command(args: Namespace) -> tuple[str, ...]:
    """Return the command for a real etcd, raising `UserError` if it cannot run this cluster."""
    require_etcd()
    reject_learnetcd_flags(args)
    if args.own is not None:
        require_compatible_etcd()
    return ETCD if etcd_has_v2() else (ETCD_PROGRAM,)


def _learnetcd_flags(args: Namespace) -> tuple[str, ...]:
    """Return the requested flags that only `learnetcd serve` has."""
    flags = []
    if args.profile is not None:
        flags.append(f"--profile={args.profile}")
    if args.trace_stream:
        flags += ["--trace-stream", "--allow-hold"]
    return tuple(flags)


def tls_flags(pki: Path) -> tuple[str, ...]:
    """Create the certificates unless they exist, and return the flags that use them."""
    if not pki.exists():
        certificates.make_certificates(pki)
    return certificates.server_flags(pki)


def reject_learnetcd_flags(args: Namespace) -> None:
    """Reject learnetcd-only settings when running real etcd members."""
    if args.profile is not None:
        raise UserError("--profile cannot be used with --etcd.")
    if args.trace_stream:
        raise UserError("--trace-stream cannot be used with --etcd.")


def tutorial_members(args: Namespace, folder: Path) -> list[LocalMember]:
    """The tutorial cluster, which has no settings."""
    for flag, value in (
        ("--size", args.size),
        ("--member", args.member),
        ("--profile", args.profile),
        ("--first-port", args.first_port),
        ("--etcd", args.etcd),
        ("--impl", args.own),
        ("--tls", args.tls),
        ("--trace-stream", args.trace_stream),
    ):
        if value:
            raise UserError(
                f"`learnetcd cluster tutorial` has fixed settings, so it does not accept {flag}."
            )
    require_free_ports(
        list(tutorial_cluster.urls()),
        "This cluster needs port 2379 on 127.0.0.1, and the addresses 127.16.0.8, .14 and .17 (on "
        "macOS: `sudo ifconfig lo0 alias 127.16.0.8`, and so on).",
    )
    return tutorial_cluster.create_tutorial_members(folder)


# --- from the start to the end ------------------------------------------------------------------


async def run_until_stopped(
    members: Sequence[LocalMember], processes: Processes, terminal: Terminal, pki: Path | None
) -> int:
    """Run all members; return the signal that ended us, or 0 if all members ended."""
    with trio.open_signal_receiver(*STOP_SIGNALS) as signals:
        async with trio.open_nursery() as nursery:
            running = MemberProcesses(processes, nursery, terminal)
            for member in members:
                running.start(member)
            nursery.start_soon(running.listen, signals)
            nursery.start_soon(report_when_ready, members, running, terminal, pki)
    return running.ended_by


class MemberProcesses:
    """The running members."""

    def __init__(self, processes: Processes, nursery: trio.Nursery, terminal: Terminal) -> None:
        self.ended_by = 0
        """The signal that stopped the cluster; 0 until one arrives."""
        self._nursery = nursery
        self._terminal = terminal
        self._processes = processes

    def start(self, member: LocalMember) -> None:
        """Start a member, and a task that follows its output."""
        process = self._processes.start(member.name, member.command, output="pipe")
        self._terminal.print_line(member.name, f"process {process.pid}")
        self._nursery.start_soon(self._follow_output, member, process)

    def processes(self) -> str:
        """List the running members' process IDs: `m1 4711, m2 4712`."""
        running = self._processes.running
        return ", ".join(f"{name} {process.pid}" for name, process in running.items())

    async def _follow_output(self, member: LocalMember, process: subprocess.Popen[bytes]) -> None:
        """Print the output of a member, until it ends."""

        def on_line(line: str) -> None:
            self._terminal.print_line(member.name, line)
            if self._terminal.failure is not None:
                self.stop(signal.SIGTERM)

        returncode = await follow_output(process, on_line)
        del self._processes.running[member.name]
        if not self.ended_by:
            self._terminal.print_line(
                member.name,
                f"exited ({describe_exit(returncode)}). To restart it: "
                f"{shlex.join(member.command)}",
            )
        if not self._processes.running:
            self._nursery.cancel_scope.cancel()

    async def listen(self, signals: AsyncIterator[int]) -> None:
        """Stop the members gracefully on the first signal, and kill them on the second."""
        async for number in signals:
            if self.ended_by:
                self.stop(signal.SIGKILL)
            else:
                self.stop(signal.SIGTERM)
                self.ended_by = number

    def stop(self, number: int) -> None:
        """Send a signal to each member that runs."""
        for process in self._processes.running.values():
            process.send_signal(number)


def describe_exit(returncode: int) -> str:
    """How a process ended."""
    if returncode < 0:
        return f"killed by {signal.Signals(-returncode).name}"
    return f"exit code {returncode}"


async def report_when_ready(
    members: Sequence[LocalMember], running: MemberProcesses, terminal: Terminal, pki: Path | None
) -> None:
    """Wait until all members respond, then print how to use them."""
    tls = Tls(certificates.client_files(pki)) if pki else None
    async with HttpClient(RESPONSE_TIMEOUT_S, tls=tls) as client:
        for member in members:
            await wait_until_responding(client, member.client_url)
    _print_example_commands(members, terminal, pki)
    # Repeat the process IDs, which have scrolled out of view by now.
    terminal.print_line("", f"processes: {running.processes()}")


def _print_example_commands(
    members: Sequence[LocalMember], terminal: Terminal, pki: Path | None
) -> None:
    urls = [member.client_url for member in members]
    flags = f" {shlex.join(certificates.client_flags(pki))}" if pki else ""
    v3_flags = f" {shlex.join(certificates.v3_client_flags(pki))}" if pki else ""
    curl_flags = f" {shlex.join(certificates.curl_flags(pki))}" if pki else ""
    endpoints = f"--endpoints={','.join(urls)}"
    terminal.print_line("", f"ready: learnetcd etcdctl{v3_flags} {endpoints} put greeting hello")
    command = members[0].command
    has_v2 = command[0] != ETCD_PROGRAM or ENABLE_V2 in command  # a newer etcd has no v2 API
    if has_v2:
        terminal.print_line(
            "",
            f"v2: curl{curl_flags} {urls[0]}/v2/keys/greeting -XPUT -d value=hello, "
            f"or learnetcd ctl{flags} {endpoints} member list",
        )
    if "--trace-stream" in command or command[0] == ETCD_PROGRAM:
        terminal.print_line("", f"watch: learnetcd tui{flags} --attach {' '.join(urls)}")


# --- the output ---------------------------------------------------------------------------------


class Terminal:
    """Prints the lines of all members, each after the name of its member."""

    def __init__(self, names: Sequence[str]) -> None:
        """Use colours on a terminal only, and not if NO_COLOR is set."""
        self.failure: OSError | None = None
        """The error that ended all output."""
        self._width = max(map(len, names))
        self._colours: dict[str, int] = {}
        if sys.stdout.isatty() and not os.environ.get("NO_COLOR"):
            self._colours = dict(zip(names, cycle(COLOURS)))

    def print_line(self, name: str, line: str) -> None:
        """Print a line after a member's name, which is "" for lines about the whole cluster."""
        label = f"{name:<{self._width}} |"
        if name in self._colours:
            label = f"\x1b[{self._colours[name]}m{label}\x1b[m"
        try:
            print(label, line, flush=True)
        except OSError as error:  # the reader is gone, or the disk is full
            self.failure = self.failure or error
