"""Follow member processes from trio tasks: their output, their exit, and who leads."""

import json
import os
import subprocess
from collections.abc import Callable, Sequence
from contextlib import closing, suppress

import trio
from trio.lowlevel import FdStream

from learnetcd.etcd.net.http_client import HttpClient, NoResponseError

POLL_S = 0.05


async def follow_output(process: subprocess.Popen[bytes], on_line: Callable[[str], None]) -> int:
    """Pass on each line that a process prints to its pipe, and return its exit status."""
    assert process.stdout is not None, "it was started with a pipe"
    rest = b""
    with process.stdout, closing(FdStream(os.dup(process.stdout.fileno()))) as stream:
        async for chunk in stream:
            *lines, rest = (rest + chunk).split(b"\n")
            for line in lines:
                on_line(line.decode(errors="backslashreplace"))
    if rest:
        on_line(rest.decode(errors="backslashreplace"))
    return await wait_for_exit(process)


async def wait_for_exit(process: subprocess.Popen[bytes]) -> int:
    """Return a process's exit status."""
    while process.poll() is None:  # noqa: ASYNC110 (there is no event to wait for)
        await trio.sleep(POLL_S)
    return process.returncode


async def wait_until_responding(
    client: HttpClient, url: str, is_running: Callable[[], bool] = lambda: True
) -> bool:
    """Wait for a member to respond, which it does once it has a quorum. False if it has exited."""
    while is_running():
        with suppress(NoResponseError):
            await client.request(url, "GET", "/version")
            return True
        await trio.sleep(POLL_S)
    return False


async def find_leader(client: HttpClient, urls: Sequence[str]) -> int:
    """Wait until a member believes that it is the leader, and return its position in `urls`."""
    while True:
        for position, url in enumerate(urls):
            with suppress(NoResponseError):
                response = await client.request(url, "GET", "/v2/stats/self")
                if response.status == 200 and json.loads(response.body)["state"] == "StateLeader":
                    return position
        await trio.sleep(POLL_S)
