"""A real process: the core's member, with your Raft, connected to a disk and to two ports.

    python -m mine              a process for each of three members
    python -m mine --name m1    only one of them

It serves v2's single keys. Directories, v3 and changes of members need more than the core.
"""

import os
import shlex
import signal
import sys
from argparse import ArgumentParser, Namespace
from functools import partial
from pathlib import Path
from random import Random
from urllib.parse import urlsplit

import trio

from learnetcd.tiny import server
from learnetcd.tiny.member import Member
from learnetcd.tiny.process.outboxes import Outboxes
from learnetcd.tiny.raft import Message
from learnetcd.tiny.wal import Wal, WalError

CLUSTER = "m1=http://127.0.0.1:2380,m2=http://127.0.0.1:2382,m3=http://127.0.0.1:2384"


async def run_member(options: Namespace) -> None:
    """Assemble a member from its parts, and run all its tasks in one nursery."""
    name, cluster = options.name, options.initial_cluster
    peers = [peer for peer in cluster if peer != name]
    host, peer_port = cluster[name]
    host, port = options.listen_client_urls or (host, peer_port - 1)
    url = f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"
    wal = Wal(options.data_dir or Path(f"{__package__}.etcd", name))
    async with trio.open_nursery() as nursery:
        outboxes = Outboxes(nursery, lambda peer: cluster[peer])
        member = Member(
            name, peers, wal, outboxes.send, partial(trace, options.trace, {}), Random()
        )
        peer_address = options.listen_peer_urls or cluster[name]
        await listen(nursery, peer_address, partial(server.handle_peer, member))
        await listen(nursery, (host, port), partial(server.handle_client, member, url))
        log(f"{name} serves clients at {url} (process {os.getpid()})")
        await member.run()


async def listen(nursery: trio.Nursery, address: server.Address, handler: server.Handler) -> None:
    """Start accepting connections."""
    host, port = address
    try:
        listeners = await trio.open_tcp_listeners(port, host=host)
    except OSError as error:
        raise OSError(f"can't listen on port {port} of {host}: {error}") from None
    nursery.start_soon(trio.serve_listeners, partial(server.serve_connection, handler), listeners)


async def run_cluster(options: Namespace) -> None:
    """Run each member in a process of its own, so that you can kill one and restart it."""

    async def run_process(name: str) -> None:
        directory = Path(options.data_dir or f"{__package__}.etcd", name)
        command = [sys.executable, "-m", str(__package__), *sys.argv[1:]]
        command += [f"--name={name}", f"--data-dir={directory}"]
        await trio.run_process(command, check=False)
        log(f"{name} has exited. To restart it: {shlex.join(command)}")

    async with trio.open_nursery() as nursery:
        for name in options.initial_cluster:
            nursery.start_soon(run_process, name)
    raise OSError("all members have exited")


async def run_until_signal(options: Namespace) -> None:
    """Stop on Ctrl+C or SIGTERM. There is nothing to flush: a member can crash at any time."""
    with trio.open_signal_receiver(signal.SIGINT, signal.SIGTERM) as signals:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(run_member if options.name else run_cluster, options)
            await anext(signals)
            nursery.cancel_scope.cancel()


def trace(
    verbose: bool, previous: dict[str, object], member: Member, verb: str, subject: object
) -> None:
    """Print role changes, or every step except repeated heartbeats."""
    if isinstance(subject, Message):
        verb += f" to {subject.receiver}" if verb == "sends" else f" from {subject.sender}"
        if previous.get(verb) == subject:
            return
        previous[verb], subject = subject, subject.body
    if verbose or verb == "becomes":
        log(f"{member.raft.name} term {member.raft.term}: {verb} {subject}"[:200])


def log(line: str) -> None:
    """Print a line in one write, because the members share a terminal."""
    print(line + "\n", end="", flush=True)


def url(text: str) -> server.Address:
    """Parse `http://HOST:PORT`."""
    parts = urlsplit(text)
    if parts.scheme != "http" or not parts.hostname or not parts.port:
        raise ValueError(text)
    return parts.hostname, parts.port


def members(text: str) -> dict[str, server.Address]:
    """Parse `NAME=URL,NAME=URL`."""
    pairs = (member.split("=") for member in text.split(","))
    return {name: url(address) for name, address in pairs}


def main(arguments: list[str], program: str) -> None:
    """Run one member, or a process for every member."""
    parser = ArgumentParser(program, description="Run your Raft as real processes.")
    parser.add_argument("--name", help="run only this member")
    parser.add_argument("--initial-cluster", type=members, default=CLUSTER, help="NAME=URL,...")
    parser.add_argument("--data-dir", type=Path, help=f"default: {__package__}.etcd")
    parser.add_argument("--listen-client-urls", type=url, help="default: the peer port, minus 1")
    parser.add_argument("--listen-peer-urls", type=url, help="default: as in --initial-cluster")
    parser.add_argument("--trace", action="store_true", help="print every step")
    options = parser.parse_args(arguments)
    if options.name not in (None, *options.initial_cluster):
        parser.error(f"--name must be one of {', '.join(options.initial_cluster)}")
    try:
        trio.run(run_until_signal, options)
    except* (OSError, WalError) as group:
        error: BaseException = group
        while isinstance(error, BaseExceptionGroup):  # each nursery adds a layer
            error = error.exceptions[0]
        sys.exit(f"error: {error}")


if __name__ == "__main__":
    main(sys.argv[1:], f"python -m {__package__}")
