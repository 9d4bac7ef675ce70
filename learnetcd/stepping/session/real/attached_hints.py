"""What is wrong with an attached cluster, what cannot be shown, and what the user can do."""

import shlex
from collections.abc import Iterator, Sequence

from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.server.observe.endpoint import HTTP_URLS_FLAG
from learnetcd.etcd.server.observe.etcd_observer import PROBLEMS, VARIABLES
from learnetcd.etcd.server.observe.gateway import IS_LEARNER, RANGE, STATUS
from learnetcd.etcd.server.observe.known_keys import KEYS
from learnetcd.etcd.server.observe.trace_client import WatchedServer
from learnetcd.stepping.session.real import cluster_check
from learnetcd.stepping.session.real.member_status import NOT_OBSERVED, REMOVED, UNREACHABLE
from learnetcd.stepping.session.real.observed_cluster import ObservedCluster
from learnetcd.stepping.session.real.roster import ListedMember, Roster
from learnetcd.stepping.session.views import MemberView
from learnetcd.util.text import join_with_and, printable

NO_MESSAGES = "etcd reports its state and its keys, but not its messages or its log."
NO_TRACE = "To see messages and logs, start learnetcd with --trace-stream."
USUAL = "Send requests from another terminal. Press ← to step back through them."
NO_RESPONSE = "No member responds. A member that starts without a quorum serves nothing."
ALARM_ADVICE = {
    "NOSPACE": "NOSPACE: puts fail. Use etcdctl to compact, defrag, and then alarm disarm.",
    # The alarm names nobody, or a member that differs from the leader, which may be the bad one.
    "CORRUPT": "CORRUPT: a member's data differs. Find it with etcdctl endpoint hashkv --cluster.",
}


def hint(
    cluster: ObservedCluster, servers: Sequence[WatchedServer], members: Sequence[MemberView]
) -> str:
    """The most important remarks about the present. A command follows on a line of its own."""
    if problem := next(cluster_check.problems(cluster.responding, cluster.now_ms), ""):
        return problem
    remarks = [
        _cluster_problem(cluster.roster, members) or _unknown_roles(members),
        _observation_problem(cluster, servers),
    ]
    if any(remarks):
        return " ".join(filter(None, remarks))
    if others := [member for member in cluster.unobserved() if member.client_urls]:
        return _invite(others, cluster, _leader(members))
    if cluster.skipped:
        return f"So far, {cluster.skipped:,} events came too fast to show. The cards are current."
    untraced = [server for server in servers if server.is_etcd]
    if any(map(_is_learnetcd, untraced)):
        return NO_TRACE
    return NO_MESSAGES if untraced else USUAL


def _cluster_problem(roster: Roster, members: Sequence[MemberView]) -> str:
    """Why the cluster does not accept writes, if it does not."""
    running = [member for member in members if member.alive]
    unreachable = {member.id for member in members if member.absence == UNREACHABLE}
    if not running:
        return NO_RESPONSE if unreachable else ""
    if not any(member.leader for member in running):
        voters = roster.voters or set()
        unstarted = {member.id for member in roster.members.values() if member.is_unstarted}
        missing = voters & (unreachable | unstarted)
        needed = majority(len(voters))
        if missing and len(voters - missing) < needed:
            return (
                f"No quorum, so writes fail: a leader needs {needed} of {len(voters)} voters, and "
                f"{len(missing)} cannot be reached."
            )
        # Not a count, because a card may be that of a removed member, or of a wrong address.
        return " ".join(["No leader is known, so writes fail.", *_absences(members)])
    alarms = sorted({alarm for member in running for alarm in member.alarms or ()})
    return ALARM_ADVICE.get(alarms[0], "See etcdctl alarm list.") if alarms else ""


def _unknown_roles(members: Sequence[MemberView]) -> str:
    names = [member.name for member in members if member.may_be_learner]
    if not names:
        return ""
    return f"{join_with_and(names)} may be {'a learner' if len(names) == 1 else 'learners'}."


def _absences(members: Sequence[MemberView]) -> Iterator[str]:
    for absence in (UNREACHABLE, NOT_OBSERVED):
        if names := [member.name for member in members if member.absence == absence]:
            yield f"{join_with_and(names)} {'is' if len(names) == 1 else 'are'} {absence}."


def _observation_problem(cluster: ObservedCluster, servers: Sequence[WatchedServer]) -> str:
    """What cannot be shown, and why."""
    trackers = [cluster.trackers[server.url] for server in servers]
    for tracker in trackers:
        if tracker.error and tracker.view.absence not in (UNREACHABLE, REMOVED):
            return f"Cannot observe {tracker.url}: {tracker.error}."
    for server, tracker in zip(servers, trackers, strict=True):
        if not tracker.error and (problem := _missing_parts(server, tracker.view)):
            return printable(problem)
    for tracker in trackers:
        if not tracker.status:
            is_unlisted = cluster.roster.lacks_address(tracker.url) and not _has_http_urls(cluster)
            remark = " No member lists that address." if is_unlisted else ""
            return f"Cannot observe {tracker.url}: {tracker.error}.{remark}"
    return ""


def _missing_parts(server: WatchedServer, member: MemberView) -> str:
    problems = server.responses.get(PROBLEMS, {})
    if member.learner or problems.get(RANGE) == IS_LEARNER:  # the voters show what it cannot
        return ""
    if KEYS in problems and problems[KEYS] != problems.get(RANGE):
        return f"{member.name} shows no v2 keys: {problems[KEYS]}."
    if RANGE in problems:
        parts = "keys" if KEYS not in server.responses else "v3 keys"
        if member.alarms is None:
            parts += " or alarms"
        return f"{member.name} shows no {parts}: {problems[RANGE]}."
    if STATUS in problems and member.alarms is None:
        return f"{member.name} shows no alarms: {problems[STATUS]}."
    return ""


def _leader(members: Sequence[MemberView]) -> int:
    """The leader that the running members know of in the latest term, or 0."""
    return max(((one.term, one.leader) for one in members if one.alive), default=(0, 0))[1]


def _invite(others: Sequence[ListedMember], cluster: ObservedCluster, leader: int) -> str:
    others = sorted(others, key=lambda member: member.name)
    names = join_with_and(
        [f"{one.name} (the leader)" if one.id == leader else one.name for one in others]
    )
    if _has_http_urls(cluster):
        return f"To observe {names} too, add their {HTTP_URLS_FLAG} to --attach."
    addresses = [*cluster.current_urls(), *(member.client_urls[0] for member in others)]
    if len(set(addresses)) < len(addresses):
        return f"To observe {names} too, add their client URLs to --attach."
    words = shlex.join(url.removeprefix("http://") for url in addresses)
    options = ", with the same certificates" if "https://" in words else ""
    return f"To observe {names} too{options}:\nlearnetcd tui --attach {words}"


def _has_http_urls(cluster: ObservedCluster) -> bool:
    """Whether HTTP has its own port, so that the URLs in the member list serve only gRPC."""
    return any(HTTP_URLS_FLAG in one.status.get("command_line", "") for one in cluster.responding)


def _is_learnetcd(server: WatchedServer) -> bool:
    """Learnetcd imitates etcd's variables, but has no Go garbage collector to report on."""
    memory = server.responses.get(VARIABLES, {}).get("memstats")
    return isinstance(memory, dict) and "NumGC" not in memory
