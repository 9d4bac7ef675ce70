"""What an attached session cannot show, and what the user can do about it."""

from __future__ import annotations

import shlex
from collections.abc import Sequence

from learnetcd.etcd.server.observe.trace_client import VARIABLES, WatchedServer
from learnetcd.stepping.session.real.member_tracker import ListedMember
from learnetcd.stepping.session.real.observed_cluster import ObservedCluster
from learnetcd.stepping.session.views import MemberView
from learnetcd.util.text import join_with_and, printable

NO_MESSAGES = "etcd reports its state and its keys, but not its messages or its log."
NO_TRACE = "To see messages and logs, start learnetcd with --trace-stream."
USUAL = "Send requests from another terminal. Press ← to step back through them."


def hint(
    cluster: ObservedCluster, servers: Sequence[WatchedServer], members: Sequence[MemberView]
) -> str:
    """The most important remark about the present."""
    running = [member for member in members if member.alive]
    if others := [member for member in cluster.unobserved() if member.client_urls]:
        return _invite(others, list(cluster.trackers))
    if not running:
        return "No member responds. Each appears again as soon as it does."
    needed = max(member.votes_needed for member in running)
    voters = sum(not member.learner for member in running)
    if voters < needed and not any(member.leader for member in running):
        return f"A leader needs {needed} votes, and only {voters} of the voters can be reached."
    for server in servers:
        tracker = cluster.trackers[server.url]
        if not tracker.status:
            return f"Cannot observe {server.url}: {tracker.error}."
        if tracker.has_duplicate_id:
            return f"{server.url} has another server's member ID. Give each member's URL once."
        if server.v3_error and not tracker.error:
            return f"{tracker.view.name}'s v3 keys are not shown: {printable(server.v3_error)}."
        if server.has_many_keys:
            return f"{tracker.view.name} has too many v2 keys to list. Their changes are shown."
    if cluster.skipped:
        return f"So far, {cluster.skipped:,} events came too fast to show. The cards are current."
    untraced = [server for server in servers if server.is_etcd]
    if any(map(_is_learnetcd, untraced)):
        return NO_TRACE
    return NO_MESSAGES if untraced else USUAL


def _invite(others: Sequence[ListedMember], urls: Sequence[str]) -> str:
    others = sorted(others, key=lambda member: member.name)
    names = join_with_and([member.name for member in others])
    addresses = [*urls, *(member.client_urls[0] for member in others)]
    if len(set(addresses)) < len(addresses):
        return f"To observe {names} too, add their client URLs to --attach."
    words = shlex.join(url.removeprefix("http://") for url in addresses)
    options = ", with the same certificates" if "https://" in words else ""
    return f"To observe {names} too{options}:\nlearnetcd tui --attach {words}"


def _is_learnetcd(server: WatchedServer) -> bool:
    """Learnetcd imitates etcd's variables, but has no Go garbage collector to report on."""
    memory = server.responses.get(VARIABLES, {}).get("memstats")
    return isinstance(memory, dict) and "NumGC" not in memory
