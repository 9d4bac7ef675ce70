"""`learnetcd demo NAME`: run a recipe or its naive version, with a fault of your choice.

    learnetcd demo queue --naive --fault killed
    learnetcd demo queue --fault killed
    learnetcd demo lock --fault paused --endpoint http://127.0.0.1:2379    any etcd
    learnetcd demo lock --v3                                               use the v3 API
    learnetcd demo lock --endpoint https://10.0.0.1:2379 --ca-file ca.pem --username alice

By default, the command starts three members and stops them afterward. With `--endpoint`, the demo
uses keys under `/services`, `/topics`, `/config`, `/locks`, `/queues` and `/elections` in your
cluster, and deletes them at the end. It won't start if any such keys already exist.

The exit code is 0 if the guarantee held, 1 if it was violated, and 2 if the cluster failed during
the demo and there is no verdict. Pressing Ctrl+C or closing the terminal also stops the members and
deletes the keys.
"""

import os
import signal
import tempfile
from argparse import Namespace
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import ExitStack, asynccontextmanager, closing
from pathlib import Path

import trio

from learnetcd.client.client import RESPONSE_TIMEOUT_S
from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.etcdctl import credentials
from learnetcd.etcd.net.credentials import credentials_from_environment
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.server.local.local_cluster import Terminal
from learnetcd.etcd.server.local.local_member import (
    free_addresses,
    local_members,
)
from learnetcd.etcd.server.local.monitoring import find_leader, wait_until_responding
from learnetcd.etcd.server.local.processes import Processes
from learnetcd.etcd.server.options.flag_values import InvalidValueError, read_url
from learnetcd.etcd.server.shutdown import exit_with_signal
from learnetcd.recipes.demo.access import Access
from learnetcd.recipes.demo.demos import DEMOS, Demo, read_use_file
from learnetcd.recipes.demo.external_cluster import run_on_external_cluster
from learnetcd.recipes.demo.link import Link
from learnetcd.recipes.demo.simulated_demo import simulate_demo
from learnetcd.recipes.demo.site import DemoSite
from learnetcd.recipes.system.history import Verdict
from learnetcd.recipes.system.runner import Runner
from learnetcd.util.platforms import STOP_SIGNALS, shell_command

SIZE = 3
NAMES = ("", "Alice", "Bob", "Carol", "web1", "web2", "proxy")
"""The programs that print lines, in the order of their colors."""


def run(args: Namespace) -> int:
    """Run a demo, and print its verdict. `args.against` holds the value of `--endpoint`."""
    if args.name not in DEMOS:
        raise unknown_name_error("demo", args.name, DEMOS)
    demo = DEMOS[args.name]
    if args.fault is not None and args.fault not in demo.faults:
        raise unknown_name_error(f"{args.name} fault", args.fault, demo.faults)
    if args.against and args.fault == "leader":
        raise UserError(
            "--fault leader kills a member, so it cannot be used with --endpoint. Omit --endpoint, "
            "and the demo will start its own cluster."
        )
    if args.against is not None:
        args.against = parse_cluster_url(args.against)
    elif given := [name for name in credentials.FLAGS if getattr(args, name)]:
        name = given[0].replace("_", "-")
        raise UserError(f"--{name} requires --endpoint URL.")
    if getattr(args, "save", None):  # programs that build their own `args` may not set it
        return simulate_and_save(args)
    verdict = trio.run(run_until_signal, args)
    if isinstance(verdict, signal.Signals):
        exit_with_signal(verdict)
        return 128 + verdict
    print(verdict)
    if verdict.held is None:
        return 2
    if args.naive and verdict.held and args.fault not in demo.breaks_naive:
        print(suggest_fault(demo, args.fault))
    return 0 if verdict.held else 1


def simulate_and_save(args: Namespace) -> int:
    """Run a demo on a simulated cluster, and save it for the stage."""
    if args.against:
        raise UserError("--save simulates a cluster, so it cannot be used with --endpoint.")
    demo = simulate_demo(args.name, args.fault, naive=args.naive, size=SIZE)
    demo.cluster.save(args.save)
    print(demo)
    print("Watch it:", shell_command("learnetcd", "tui", "--recording", args.save))
    return 0 if demo.result.held else 1


def suggest_fault(demo: Demo, fault: str | None) -> str:
    """After a naive run succeeds, suggest a fault that would break it."""
    other = next(other for other in demo.breaks_naive if other)
    reason = "This fault does not break" if fault else "Without a fault, nothing breaks"
    return f"{reason} the naive version; try --fault {other}."


def parse_cluster_url(text: str) -> str:
    """Check the URL of a cluster."""
    try:
        return read_url(text.rstrip("/"))
    except InvalidValueError as error:
        raise UserError(f"--endpoint: {error}.") from None


async def run_until_signal(args: Namespace) -> Verdict | signal.Signals:
    """Run a demo to its end, or until a signal; return the verdict or the signal."""
    outcomes: list[Verdict | signal.Signals] = []
    with trio.open_signal_receiver(*STOP_SIGNALS) as signals:
        async with trio.open_nursery() as nursery:

            async def listen() -> None:
                outcomes.append(signal.Signals(await anext(signals)))
                nursery.cancel_scope.cancel()

            nursery.start_soon(listen)
            outcomes.append(await run_demo(args))
            nursery.cancel_scope.cancel()
    return outcomes[0]


async def run_demo(args: Namespace) -> Verdict:
    """Run a demo on the cluster of `--endpoint`, or on a new one."""
    if args.against:
        print(f"Connecting to the cluster at {args.against} ...", flush=True)
        variables = credentials.credential_env_vars(
            credentials.env_vars_from_args(args), os.environ
        )
        access = Access(credentials_from_environment(variables), args.v3)
        return await run_on_external_cluster(
            args.against,
            access,
            lambda: run_demo_on_cluster(args, [args.against], access, no_leader_to_kill),
        )
    async with temporary_cluster() as (urls, kill_leader):
        return await run_demo_on_cluster(args, urls, Access(use_v3=args.v3), kill_leader)


async def run_demo_on_cluster(
    args: Namespace,
    urls: Sequence[str],
    access: Access,
    kill_leader: Callable[[], Awaitable[None]] | None = None,
) -> Verdict:
    """Run a demo on this cluster."""
    terminal = Terminal(NAMES)
    with ExitStack() as cleanup:

        def connect(_name: str) -> Link:
            return cleanup.enter_context(closing(Link(urls, access)))

        async with trio.open_nursery() as nursery:
            site = DemoSite(
                connect,
                lambda event: terminal.print_line(event.actor, event.action),
                lambda: nursery.start_soon(kill_leader or no_leader_to_kill),
            )
            system = read_use_file(args.name, naive=args.naive)
            verdict = await Runner(system, site, DEMOS[args.name].plan(args.fault)).run()
            nursery.cancel_scope.cancel()
    return verdict


async def no_leader_to_kill() -> None:
    """Do nothing: `run` rejects `--fault leader` with `--endpoint`."""


@asynccontextmanager
async def temporary_cluster(
    size: int = SIZE,
) -> AsyncIterator[tuple[list[str], Callable[[], Awaitable[None]]]]:
    """Run a cluster of this size. Yield its URLs and a function that kills the leader."""
    with (
        tempfile.TemporaryDirectory(prefix="learnetcd-demo-") as folder,
        closing(Processes(Path(folder))) as processes,
    ):
        members = local_members(Path(folder), free_addresses(size))
        urls = [member.client_url for member in members]
        for member in members:
            processes.start(member.name, member.command)
        async with HttpClient(RESPONSE_TIMEOUT_S) as client:
            for url in urls:
                await wait_until_responding(client, url)

            async def kill_leader() -> None:
                processes.kill(members[await find_leader(client, urls)].name)

            yield urls, kill_leader
