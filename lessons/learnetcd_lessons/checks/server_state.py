"""Explain why an exercise's servers cannot work, from their flags and their data directories.

    explain_outage(servers.running)     "The cluster has lost its quorum: it has 4 voters, ..."

A cluster without a quorum looks like a slow one from outside, and a member that has never had a
leader does not respond at all. Its files tell the two apart, however busy the machine is.
`OldData` tells from those files whether a learner has destroyed the only copy of the data.
"""

import subprocess
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import combinations
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.member import cluster
from learnetcd.etcd.raft.configuration import ConfigChange, Configuration, apply_config_change
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.server.options.setting_sources import GivenSetting
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.recovery import RecoveredState, recover
from learnetcd.etcd.store_v2.store import Store
from learnetcd.util.text import count, join_with_and

FINGERPRINT_BYTES = 64 * 1024
DESTROYED = (
    "`{command}` destroyed the only copy of the old data directory. If the next step fails, "
    "there is no way back. Move it aside with `mv`, and keep it until the data is confirmed."
)
REWRITTEN = (
    "--force-new-cluster rewrote the only copy of the data. If that fails, there is no way back. "
    "Copy the directory with `cp -r` first, and keep the copy until the data is confirmed."
)


@dataclass(frozen=True, slots=True)
class Server:
    """A server that an exercise has started."""

    name: str
    url: str
    """Its address for clients."""
    process: subprocess.Popen[bytes]
    log_path: Path
    data_dir: Path = Path()
    flags: dict[str, GivenSetting] = field(default_factory=dict, compare=False)

    @property
    def has_exited(self) -> bool:
        """Whether its process has ended."""
        return self.process.poll() is not None

    def last_line(self) -> str:
        """The last line that it wrote, without the time."""
        return last_log_line(self.log_path)

    def urls(self, flag: str) -> list[str]:
        """Return the URLs in one of its flags."""
        return urls_in(self.flags, flag)

    def listens_at(self, url: str, flag: str) -> bool:
        """Whether a URL leads to one of those in a flag. All hosts here are the same machine."""
        return port_of(url) in map(port_of, self.urls(flag))


@dataclass(frozen=True, slots=True)
class Quorum:
    """A cluster's voters, and those of them that are running."""

    voter_count: int
    running: tuple[str, ...]

    @property
    def size(self) -> int:
        """How many voters must be running."""
        return self.voter_count // 2 + 1

    @property
    def is_lost(self) -> bool:
        """Whether the cluster cannot commit."""
        return len(self.running) < self.size

    def __str__(self) -> str:
        verb = "is" if len(self.running) == 1 else "are"
        running = f"only {join_with_and(self.running)} {verb}" if self.running else "none is"
        voters = count(self.voter_count, "voter")
        return f"with {voters}, the quorum is {self.size}, but {running} running"


def explain_outage(servers: Sequence[Server]) -> str:
    """Say why some of the servers can never commit, or return "" if waiting may help."""
    states = _read_states(servers)
    for (first, one), (second, other) in combinations(states, 2):
        if first.data_dir == second.data_dir:
            return f"{first.name} and {second.name} share a data directory. Each needs its own."
        if one.metadata == other.metadata and len(latest_configuration(one.stored).voters) > 1:
            return (
                f"{first.name} and {second.name} have the same member ID. A data directory "
                "belongs to one member, so it cannot be copied or restored under another's name."
            )
    quorum = _lost_quorum(servers, states)
    if quorum is None:
        return ""
    for (first, one), (second, other) in combinations(states, 2):
        if one.metadata.cluster_id != other.metadata.cluster_id:
            return (
                f"{second.name} belongs to a different cluster than {first.name}. All members "
                "need the same --initial-cluster and the same --initial-cluster-token."
            )
    return f"The cluster has lost its quorum: {quorum}."


def lost_quorum(servers: Sequence[Server]) -> Quorum | None:
    """Return the quorum of a cluster that has too few running voters, if there is one."""
    return _lost_quorum(servers, _read_states(servers))


def _lost_quorum(
    servers: Sequence[Server], states: Sequence[tuple[Server, RecoveredState]]
) -> Quorum | None:
    known = [server for server, _ in states]
    # A server that has not written its data directory yet may turn out to be a voter.
    starting = [server.name for server in servers if not server.has_exited and server not in known]
    for cluster_id in dict.fromkeys(state.metadata.cluster_id for _, state in states):
        members = [pair for pair in states if pair[1].metadata.cluster_id == cluster_id]
        newest = max((state.stored for _, state in members), key=_last_index)
        voters = latest_configuration(newest).voters
        running = [server.name for server, state in members if state.metadata.node_id in voters]
        quorum = Quorum(len(voters), (*running, *starting))
        if voters and quorum.is_lost:
            return quorum
    return None


def longest_log(servers: Sequence[Server]) -> StoredState:
    """Return the log of the live server that is furthest ahead; raise `UserError` if none is."""
    logs = [state.stored for _, state in _read_states(servers)]
    if not logs:
        raise UserError("No running server has a data directory that can be read.")
    return max(logs, key=_last_index)


def latest_configuration(stored: StoredState) -> Configuration:
    """Return the configuration at the end of a log."""
    *_, configuration = configurations(stored)
    return configuration


def configurations(stored: StoredState) -> Iterator[Configuration]:
    """Yield the configuration at the start of a log, and after each membership change in it."""
    configuration = stored.snapshot.configuration
    yield configuration
    for entry in stored.entries:
        if isinstance(entry.payload, ConfigChange):
            configuration = apply_config_change(configuration, entry.payload)
            yield configuration


def find_wrong_peer_url(servers: Sequence[Server]) -> str:
    """Describe a member that its peers cannot connect to, or return "".

    The cluster can work all the same, as long as that member connects to the others.
    """
    for server in servers:
        for url in server.urls("initial-advertise-peer-urls"):
            if not server.listens_at(url, "listen-peer-urls"):
                return (
                    f"A member must listen at its advertised peer URL, but {server.name} "
                    f"advertises {url} and listens at {server.urls('listen-peer-urls')[0]}."
                )
    return ""


def find_wrong_client_url(servers: Sequence[Server]) -> str:
    """Describe a member that sends its clients somewhere else, or return ""."""
    for server in servers:
        for url in server.urls("advertise-client-urls"):
            if not server.listens_at(url, "listen-client-urls"):
                others = (each for each in servers if each.listens_at(url, "listen-client-urls"))
                listener = next((other.name for other in others), "no member")
                return f"{server.name} advertises {url} to clients, but {listener} listens there."
    return ""


def find_wrong_restored_url(servers: Sequence[Server]) -> str:
    """Describe a member that does not listen at the peer URL in its snapshot, or return ""."""
    for server, state in _read_states(servers):
        store = state.stored.snapshot.state
        members = cluster.members(store) if isinstance(store, Store) else ()
        for member in members:
            is_heard = any(server.listens_at(url, "listen-peer-urls") for url in member.peer_urls)
            if member.id == state.metadata.node_id and len(members) > 1 and not is_heard:
                return (
                    f"{server.name} was restored with the peer URL {member.peer_urls[0]}, but "
                    f"listens for peers at {server.urls('listen-peer-urls')[0]}."
                )
    return ""


def _read_states(servers: Sequence[Server]) -> list[tuple[Server, RecoveredState]]:
    """Read the data directory of each live server that has one by now."""
    states = []
    for server in servers:
        if "force-new-cluster" in server.flags:  # it may be about to rewrite its membership
            continue
        try:
            state = recover(RealFiles(), Directory(str(server.data_dir)), with_v3=False)
        except OSError, UserError:
            continue
        if not server.has_exited:
            states.append((server, state))
    return states


def _last_index(stored: StoredState) -> int:
    return stored.snapshot.index + len(stored.entries)


def urls_in(flags: dict[str, GivenSetting], flag: str) -> list[str]:
    """Return the URLs that a server was given in a flag."""
    if flag not in flags:
        return []
    return [*map(str, flags[flag].value)]  # type: ignore[call-overload]  # a list


def last_log_line(path: Path) -> str:
    """The last line of a server log, without the time."""
    lines = path.read_text("utf-8", "replace").strip().split("\n")
    return lines[-1].split(" | ")[-1]


def port_of(url: str) -> str:
    """The port in a URL that has no path."""
    return url.rstrip("/").rpartition(":")[2]


# --- the only copy --------------------------------------------------------------------------------


class OldData:
    """The data directories in a folder before the learner's commands, and their copies.

    A WAL only grows, so its first bytes identify it wherever it is moved or copied.
    """

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._fingerprints = set(filter(None, map(_fingerprint, folder.rglob("*.wal"))))
        self.warning = ""
        """About the first command that destroyed the only copy."""

    def after_file_command(self, command: str) -> None:
        """Warn if a `cp`, `mv` or `rm` has left no copy."""
        if self._fingerprints and not self._copies():
            self._warn(DESTROYED.format(command=command))

    def before_forced_start(self, data_dir: Path) -> None:
        """Warn if `--force-new-cluster` is about to rewrite the only copy."""
        copies = self._copies()
        if copies and all(copy.is_relative_to(data_dir) for copy in copies):
            self._warn(REWRITTEN)

    def after_response(self, data_dirs: Iterable[Path], snapshot: Path | None) -> None:
        """Note that the servers with these directories have served a command, maybe a snapshot."""
        copies = self._copies()
        if not any(copy.is_relative_to(data_dir) for data_dir in data_dirs for copy in copies):
            self._fingerprints.clear()  # the new cluster works, so the old data may go
        elif snapshot:
            self._fingerprints.add(_fingerprint(snapshot))

    def _warn(self, warning: str) -> None:
        self.warning = warning
        self._fingerprints.clear()

    def _copies(self) -> list[Path]:
        fingerprints = tuple(self._fingerprints)
        files = self._folder.rglob("*") if fingerprints else ()
        return [file for file in files if _fingerprint(file).startswith(fingerprints)]


def _fingerprint(path: Path) -> bytes:
    """The start of a file, without the zeros with which a WAL is preallocated."""
    try:
        with path.open("rb") as file:
            return file.read(FINGERPRINT_BYTES).rstrip(b"\0")
    except OSError:  # a directory, or a temporary file that a server has just removed
        return b""
