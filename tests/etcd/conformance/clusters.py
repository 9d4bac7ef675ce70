"""Several members in one cluster, each a process of its own: ours, real ones, or some of both."""

import json
import re
import signal
from base64 import b64encode
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from tests.etcd.conformance.exchange import (
    Connection,
    ConnectionClosedError,
    RawResponse,
    ReadTimeoutError,
)
from tests.support.late_runs import ShortTimers
from tests.support.openers import OPENER
from tests.support.processes import Process, free_ports, url_of
from tests.support.waiting import TIMEOUT_S, elapsed, wait_until

CONNECTED_FOR_S = 5
"""etcd rejects membership changes until all members have been connected for this long."""
STABLE_LEADER = "--election-timeout=4000"
"""For a cluster that should keep its leader. With the default, a stall causes an election."""
NO_RESPONSE = (OSError, ConnectionClosedError, ReadTimeoutError)
FORM = ("Content-Type", "application/x-www-form-urlencoded")
JSON = ("Content-Type", "application/json")


@dataclass
class MemberSpec:
    """Where a member is, whether it runs or not."""

    name: str
    command: Sequence[str]
    data: Path
    ports: tuple[int, int]

    @property
    def url(self) -> str:
        return url_of(self.ports[0])

    @property
    def peer_url(self) -> str:
        return url_of(self.ports[1])


class Cluster:
    """Members n1, n2 ..., that can be ended and started again. They are counted from 1."""

    def __init__(self, folder: Path, commands: Sequence[Sequence[str]], *options: str) -> None:
        """Start a member by each of the commands."""
        folder.mkdir(exist_ok=True)
        self.options = options
        self.specs: list[MemberSpec] = []
        self.processes: dict[int, Process] = {}
        self.earlier_logs = ""
        """What members said that were ended."""
        # Rising: `/v2/machines` sorts by URL, and cases tell members apart by their number.
        ports = iter(free_ports(2 * len(commands)))
        for command in commands:
            self.add_member_spec(folder, command, (next(ports), next(ports)))
        for number in self.numbers:
            self.start(number)

    # -- members ----------------------------------------------------------------------------------

    def add_member_spec(
        self, folder: Path, command: Sequence[str], ports: tuple[int, int] | None = None
    ) -> int:
        """Make room for one more member; nothing is started."""
        name = f"n{len(self.specs) + 1}"
        if ports is None:
            client, peer = free_ports(2)
            ports = client, peer
        self.specs.append(MemberSpec(name, command, folder / name, ports))
        return len(self.specs)

    @property
    def numbers(self) -> range:
        return range(1, len(self.specs) + 1)

    @property
    def clients(self) -> list[str]:
        return [spec.url for spec in self.specs]

    @property
    def peers(self) -> list[str]:
        return [spec.peer_url for spec in self.specs]

    @property
    def folder(self) -> Path:
        return self.specs[0].data

    def start(self, number: int, *options: str) -> Process:
        """Start a member, for the first time or again."""
        spec = self.specs[number - 1]
        initial_cluster = ",".join(f"{spec.name}={spec.peer_url}" for spec in self.specs)
        process = Process(
            spec.command,
            spec.data,
            *self.options,
            *options,
            name=spec.name,
            ports=spec.ports,
            cluster=initial_cluster,
        )
        self.processes[number] = process
        return process

    def wait_until_they_serve(self) -> None:
        for process in self.processes.values():
            process.wait_until_serving()

    def wait_until_changes_are_allowed(self) -> None:
        def is_connected(number: int) -> bool:
            metrics = self.request(number, "GET", "/metrics").body
            peers = re.findall(rb"(?m)^etcd_network_active_peers\S+ 1$", metrics)
            return len(peers) == len(self.processes) - 1

        wait_until(lambda: all(map(is_connected, self.processes)), self.server_logs)
        wait_until(elapsed(CONNECTED_FOR_S))

    def short_timers(self) -> ShortTimers:
        return ShortTimers(member.process for member in self.processes.values())

    def kill(self, number: int) -> None:
        self.end(number, signal.SIGKILL)

    def end(self, number: int, signal_number: int = signal.SIGTERM) -> None:
        process = self.processes.pop(number)
        process.stop(signal_number)
        self.earlier_logs += process.server_log()

    def kill_all(self) -> None:
        for number in list(self.processes):
            self.kill(number)

    def server_logs(self) -> str:
        """What all members have ever said."""
        return self.earlier_logs + "".join(
            process.server_log() for process in self.processes.values()
        )

    # -- as a client ------------------------------------------------------------------------------

    def request(
        self,
        number: int,
        method: str,
        target: str,
        *,
        form: dict[str, str] | None = None,
        json_body: object = None,
        timeout_s: float = TIMEOUT_S,
    ) -> RawResponse:
        """Ask one member, once."""
        headers, body = [], None
        if form is not None:
            headers, body = [FORM], urlencode(form).encode()
        elif json_body is not None:
            headers, body = [JSON], json.dumps(json_body).encode()
        with closing(Connection(self.specs[number - 1].ports[0])) as connection:
            return connection.request(method, target, headers, body, timeout_s)

    def put(self, number: int, key: str, value: str, **options: str) -> int:
        """Write, again and again until it is acknowledged; gives the index of that."""

        def write() -> int | None:
            response = self.request(
                number, "PUT", f"/v2/keys{key}", form={"value": value, **options}
            )
            return int(response.headers["x-etcd-index"]) if response.status in {200, 201} else None

        return wait_until(write, self.server_logs, ignoring=NO_RESPONSE)

    def put_many(
        self, number: int, folder: str, count: int, concurrency: int = 32, user: str = ""
    ) -> None:
        """Write so many keys of the same few names, by several clients at a time."""
        headers = [FORM]
        if user:
            headers.append(("Authorization", f"Basic {b64encode(user.encode()).decode()}"))

        def write(client: int) -> None:
            with closing(Connection(self.specs[number - 1].ports[0])) as connection:
                for turn in range(count // concurrency):
                    request = ("PUT", f"/v2/keys{folder}/{client}", headers, b"value=%d" % turn)
                    # An election can lose a write.
                    wait_until(
                        lambda request=request: (
                            connection.request(*request, TIMEOUT_S).status in {200, 201}
                        )
                    )

        with ThreadPoolExecutor(concurrency) as threads:
            list(threads.map(write, range(concurrency)))

    def members(self, number: int) -> list[dict[str, Any]]:
        found = json.loads(self.request(number, "GET", "/v2/members").body)["members"]
        return sorted(found, key=lambda member: str(member["peerURLs"]))

    def leader(self) -> int | None:
        """The member that leads, if all that run agree about it."""
        leader_urls = set()
        for number in self.processes:
            try:
                response = self.request(number, "GET", "/v2/members/leader")
            except NO_RESPONSE:
                return None
            leader_urls.add(json.loads(response.body).get("peerURLs", [""])[0])
        numbers = [self.peers.index(url) + 1 for url in leader_urls if url in self.peers]
        return numbers[0] if len(leader_urls) == len(numbers) == 1 else None

    def wait_for_leader(self) -> int:
        """Wait until there is a leader among those that run."""
        return wait_until(
            lambda: leader if (leader := self.leader()) in self.processes else None,
            self.server_logs,
        )

    def tree(self, number: int) -> tuple[object, str, list[dict[str, Any]]]:
        """All that a member has: keys with their indexes, its etcd index, the members."""
        response = self.request(number, "GET", "/v2/keys/?recursive=true&sorted=true")
        node = json.loads(response.body)["node"]
        return without_times(node), response.headers["x-etcd-index"], self.members(number)

    def check_that_trees_are_equal(self) -> None:
        """All that run have the same, as soon as the slowest has caught up."""
        first = next(iter(self.processes))

        def are_equal() -> bool:
            expected = self.tree(first)
            return all(self.tree(other) == expected for other in self.processes)

        def trees() -> str:
            return "\n".join(str(self.tree(number))[-2000:] for number in self.processes)

        wait_until(are_equal, trees)


def wait_until_a_change_is_applied(members: Sequence[str]) -> None:
    """Wait until all members, by their URLs, know of the same members.

    A leader that has not applied a change yet ignores the next one, in etcd too: after a long wait
    the client hears of an error.
    """

    def member_lists() -> list[bytes]:
        bodies = []
        for url in members:
            with OPENER.open(f"{url}/v2/members", timeout=TIMEOUT_S) as response:
                bodies.append(response.read())
        return bodies

    wait_until(lambda: len(set(member_lists())) == 1, lambda: str(member_lists()))


def watcher_count(url: str) -> int:
    """How many v3 watchers a member has."""
    with OPENER.open(f"{url}/metrics", timeout=TIMEOUT_S) as response:
        return int(re.findall(rb"(?m)^etcd_debugging_mvcc_watcher_total (\d+)", response.read())[0])


def without_times(node: dict[str, Any]) -> dict[str, Any]:
    """A node, without what changes while one looks."""
    filtered = {name: value for name, value in node.items() if name != "ttl"}
    if "nodes" in filtered:
        filtered["nodes"] = [without_times(child) for child in node["nodes"]]
    return filtered
