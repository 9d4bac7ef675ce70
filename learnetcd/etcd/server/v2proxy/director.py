"""The director: which members a proxy forwards to, and which it currently avoids.

    --initial-cluster            peer URLs of the members at the beginning
      GET /members, at one of them       --> client URLs: the endpoints, in a new random order
                                         --> peer URLs: the members to ask the next time
    DATA/proxy/cluster           {"PeerURLs":["http://10.0.0.1:2380", ...]}

Because membership changes, the director periodically refetches the member list and saves the latest
peer URLs to a file. A restarted proxy can then find its cluster even if every member on its command
line is gone. The file has etcd's format, so either program can start from the other's file.

A failed endpoint is avoided for a while, so that not every client has to wait for it. Endpoints are
shuffled on each refresh to spread the load of different proxies across members.

Source: etcd 3.4 proxy/httpproxy/director.go; etcdmain/etcd.go, startProxy.

Differs: the v2 proxy avoids a failed endpoint for the full waiting period. etcd's proxy retries it
as soon as it refreshes the member list.
"""

import json
import os
import random

import trio

from learnetcd.errors import UserError
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.etcd.net.tls import Tls
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.bootstrap.discovery import wait_for_cluster
from learnetcd.etcd.server.bootstrap.preflight import fetch_cluster
from learnetcd.etcd.server.bootstrap.srv import fetch_records
from learnetcd.etcd.server.data_directory import proxy_folder
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.secure.tls_settings import peer_tls_files
from learnetcd.etcd.storage.directory import PRIVATE_FOLDER
from learnetcd.util.private_files import open_privately

TIMEOUT_S = 5
"""The timeout for each request for the member list."""
FAST_REFRESH_S = 1
"""With no endpoints no client can be served, so refresh sooner."""


class Director:
    """The endpoints of a cluster, as a proxy knows them."""

    def __init__(self, settings: Settings, peer_urls: list[str]) -> None:
        """Nothing is fetched before `refresh`."""
        self._settings = settings
        self._peer_urls = peer_urls
        self._tls = Tls(peer_tls_files(settings))
        self._endpoints: list[str] = []
        self._failed: dict[str, tuple[float, str]] = {}
        """For each endpoint that failed: until when it is avoided, and why."""

    def endpoints(self) -> list[str]:
        """Return the client URLs to try, in order, skipping those being avoided."""
        if not self._failed:
            return self._endpoints
        avoided = self.avoided()
        return [url for url in self._endpoints if url not in avoided]

    def avoided(self) -> dict[str, str]:
        """Forget failures whose waiting period is over, and return the rest: URL and reason."""
        now = trio.current_time()
        self._failed = {url: failure for url, failure in self._failed.items() if failure[0] > now}
        return {url: reason for url, (_, reason) in self._failed.items()}

    def mark_failed(self, url: str, reason: str) -> None:
        """Avoid an endpoint for a while."""
        wait_ms = self._settings.proxy_failure_wait_ms
        self._failed[url] = (trio.current_time() + wait_ms / 1000, reason)
        server_log.warn("marked an endpoint unavailable", url=url, reason=reason, for_ms=wait_ms)

    async def run(self) -> None:
        """Refresh the member list periodically."""
        while True:
            interval_s = self._settings.proxy_refresh_interval_ms / 1000
            if not self.endpoints():
                interval_s = min(interval_s, FAST_REFRESH_S)
            await trio.sleep(interval_s)
            await self.refresh()

    async def refresh(self) -> None:
        """Fetch the member list. If no member responds, there are no endpoints."""
        before = set(self._endpoints)
        members = await self._current_members()
        endpoints = sorted({url for member in members for url in member.client_urls})
        if set(endpoints) != before:
            server_log.info("endpoints found", urls=endpoints)
        # Shuffle into a new list, so that requests in progress keep using the old one.
        self._endpoints = random.sample(endpoints, len(endpoints))
        peer_urls = sorted({url for member in members for url in member.peer_urls})
        if peer_urls:
            self._peer_urls = peer_urls
            save_peer_urls(self._settings, peer_urls)

    async def _current_members(self) -> tuple[ClusterMember, ...]:
        for url in self._peer_urls:
            try:
                _, members = await fetch_cluster(
                    url, TIMEOUT_S, self._settings.peer_routes, self._tls
                )
            except NoResponseError as error:
                server_log.warn_rarely("a member returned no endpoints", url=url, why=str(error))
            else:
                # A member that was started alone by mistake knows no endpoints.
                if any(member.client_urls for member in members):
                    return members
        return ()


# -- what is kept -----------------------------------------------------------------------------


def save_peer_urls(settings: Settings, peer_urls: list[str]) -> None:
    """Atomically write the peer URLs to the file."""
    target = proxy_folder(settings) / "cluster"
    draft = target.with_name("cluster.bak")
    try:
        with open(draft, "wb", opener=open_privately) as file:
            file.write(json.dumps({"PeerURLs": peer_urls}, separators=(",", ":")).encode())
            file.flush()
            os.fsync(file.fileno())
        draft.replace(target)
    except OSError as error:
        server_log.warn("failed to save the member list", file=target, why=str(error))


async def initial_peer_urls(settings: Settings) -> list[str]:
    """The peer URLs to ask first: those in the file, or else those in the settings."""
    folder = proxy_folder(settings)
    try:
        folder.mkdir(PRIVATE_FOLDER, parents=True, exist_ok=True)
        text = (folder / "cluster").read_text(encoding="utf-8")
    except FileNotFoundError:
        return await configured_peer_urls(settings)
    except (OSError, UnicodeError) as error:
        raise UserError(f"Cannot use {folder}/cluster: {error}.") from error
    return read_peer_urls(text, f"{folder}/cluster")


def read_peer_urls(text: str, name: str) -> list[str]:
    """Read the file that `save_peer_urls`, or etcd, has written."""
    try:
        match json.loads(text):
            case {"PeerURLs": [*urls]} if all(isinstance(url, str) for url in urls):
                return urls
    except ValueError:
        pass
    raise UserError(f'{name} should contain {{"PeerURLs":["http://...", ...]}}, not {text[:80]!r}.')


async def configured_peer_urls(settings: Settings) -> list[str]:
    """The peer URLs in the settings, by any of the three ways to name members."""
    if settings.discovery:
        members = await wait_for_cluster(settings)
    elif settings.discovery_srv:
        return [record.url for record in await fetch_records(settings)]
    else:
        members = settings.initial_cluster
    return sorted(url for member in members for url in member.peer_urls)
