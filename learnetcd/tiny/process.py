"""Starting and stopping processes, and what they print. You can skip this module."""

import argparse
import shlex
import signal
import sys
import traceback
from collections.abc import AsyncIterator, Awaitable, Callable
from pathlib import Path

import trio

from . import guards, identity
from .layers import backup
from .member import Member
from .raft import Message
from .wal import WalError

MISMATCH = (
    "cluster ID mismatch: {} refuses {}, which is from another cluster (ID {:x}). All members must "
    "start with the same --initial-cluster-token, and from the same backup, if any."
)

Task = Callable[[argparse.Namespace], Awaitable[None]]


def run(task: Task, options: argparse.Namespace) -> None:
    """Run a task until it is stopped. If it fails, say why, and exit."""
    try:
        trio.run(run_until_signal, task, options)
    except* Exception as group:
        error: BaseException = group
        while isinstance(error, BaseExceptionGroup):  # each nursery adds a layer
            error = error.exceptions[0]
        sys.stderr.write(describe(error))  # in one write, as in `log`
    else:
        return
    sys.exit(1)


def describe(error: BaseException) -> str:
    """Explain an operator's mistake in a line, and a bug with its traceback."""
    if isinstance(error, OSError | WalError):
        return f"error: {error}\n"
    if guards.is_v3_command(error):
        return "error: the other members run with --v3. Add --v3 to join them.\n"
    return "".join(traceback.format_exception(error))


async def run_until_signal(task: Task, options: argparse.Namespace) -> None:
    """Stop on Ctrl+C or SIGTERM. There is nothing to flush: a member can crash at any time."""
    with trio.open_signal_receiver(signal.SIGINT, signal.SIGTERM) as signals:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(cancel_on_signal, signals, nursery.cancel_scope)
            await task(options)
            nursery.cancel_scope.cancel()


async def cancel_on_signal(signals: AsyncIterator[int], scope: trio.CancelScope) -> None:
    """Wait for the first signal."""
    await anext(signals)
    scope.cancel()


async def restore(options: argparse.Namespace) -> None:
    """Restore a backup for one member, or for all."""
    await identity.restore(options)
    log(f"Restored to {options.data_dir}. To start, repeat the command without --restore.")


def report_removal(name: str, directory: Path) -> None:
    """Say why a member stops, now and at any later start. As in etcd, this is not an error."""
    (directory / guards.REMOVED).touch()
    log(f"{name} has been permanently removed from the cluster. You can delete {directory}.")


async def run_cluster(options: argparse.Namespace) -> None:
    """Run each member in a process of its own, so that you can kill one and restart it."""

    async def run_process(name: str) -> None:
        directory = Path.cwd() / options.data_dir / name
        if guards.is_lost(directory):
            return log(f"{guards.LOST.format(name, directory)} Ignore this if you have removed it.")
        command = [sys.executable, "-m", str(__package__), *token, *options.arguments]
        command += added.get(name, [])
        command += [f"--name={name}", f"--data-dir={directory}"]
        await trio.run_process(command, check=False)
        if not (directory / guards.REMOVED).exists():
            log(f"{name} has exited. To restart it: {shlex.join(command)}")

    token, added = identity.token_flags(options), identity.added_members(options)
    async with trio.open_nursery() as nursery:
        for name in [*options.initial_cluster, *added]:
            nursery.start_soon(run_process, name)
    raise OSError("all members have exited")


class Printer:
    """The trace hook. It prints role changes, or every step except repeated heartbeats."""

    def __init__(self, verbose: bool) -> None:
        self.verbose = verbose
        self.previous: dict[str, object] = {}

    def __call__(self, member: Member, verb: str, subject: object) -> None:
        """Print one step."""
        if verb == "refuses" and isinstance(subject, Message):
            return self.report_mismatch(subject)
        if isinstance(subject, Message):
            verb += f" to {subject.receiver}" if verb == "sends" else f" from {subject.sender}"
            if self.previous.get(verb) == subject:
                return
            self.previous[verb], subject = subject, subject.body
        if self.verbose or verb == "becomes":
            log(f"{member.raft.name} term {member.raft.term}: {verb} {subject}"[:200])

    def report_mismatch(self, message: Message) -> None:
        """Explain, once for each sender, why its messages are refused."""
        key, theirs = f"refuses {message.sender}", backup.cluster_id_of(message)
        if self.previous.get(key) != theirs:
            self.previous[key] = theirs
            log(MISMATCH.format(message.receiver, message.sender, theirs))


def log(line: str) -> None:
    """Print a line in one write, because the members may share a terminal."""
    print(line + "\n", end="", flush=True)
