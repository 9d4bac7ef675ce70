"""Are the attached servers one cluster? Each needs its own member ID, and the same member list.

Different cluster IDs prove that there are several clusters, but equal ones prove nothing: a restore
with the default flags always yields the same ID, and `--force-new-cluster` keeps the old one. And
without its JSON gateway, an etcd reports no cluster ID at all. So leaders and lists count too.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import combinations

from learnetcd.stepping.session.real.member_tracker import MemberTracker
from learnetcd.util.text import join_with_and

SETTLE_MS = 4_000
"""Members apply a change at different times, so their lists may differ for a moment."""
COMPARE_LISTS = "Compare etcdctl member list at each."


def are_separate(a: MemberTracker, b: MemberTracker) -> bool:
    """Whether two responding servers are known to be in different clusters."""
    if a.cluster_id and b.cluster_id and a.cluster_id != b.cluster_id:
        return True
    if a.member_id == b.member_id:
        return a.fingerprint != b.fingerprint and a.leader == b.leader == a.member_id
    if a.leader == b.leader:
        return False
    has_rival_leaders = bool(a.leader and b.leader) and a.view.term == b.view.term
    return has_rival_leaders or _omits(a, b) or _omits(b, a)


def _omits(server: MemberTracker, other: MemberTracker) -> bool:
    """Whether a leader lists neither another server nor its leader. A follower's list may lag."""
    listed = {member.id for member in server.listed}
    if server.view.role != "leader" or not listed or other.is_removed:
        return False
    return listed.isdisjoint({other.member_id, other.leader})


def clusters(servers: Sequence[MemberTracker]) -> list[list[MemberTracker]]:
    """Group responding servers by cluster, the largest first."""
    groups: list[list[MemberTracker]] = []
    # Leaders go first, since they tell the most.
    for server in sorted(servers, key=lambda one: (one.view.role != "leader", one.view.name)):
        possible = [group for group in groups if not any(are_separate(server, o) for o in group)]
        if possible:
            max(possible, key=lambda group: group[0].leader == server.leader).append(server)
        else:
            groups.append([server])
    return sorted(groups, key=lambda group: (-len(group), _names(group)))


def problems(servers: Sequence[MemberTracker], now_ms: int) -> Iterator[str]:
    """Why the responding servers are not one sound cluster, the most serious reason first."""
    groups = clusters(servers)
    yield from _shared_ids(servers, len(groups))
    if len(groups) > 1:
        yield _describe_split(groups)
    settled = [one for one in servers if one.leader and now_ms - one.listed_at_ms >= SETTLE_MS]
    yield from _wrong_lists([one for one in settled if one.listed])


def _shared_ids(servers: Sequence[MemberTracker], cluster_count: int) -> Iterator[str]:
    for server in servers:
        twins = [one for one in servers if one.member_id == server.member_id]
        if len({one.fingerprint for one in twins}) > 1:
            split = f"These are {cluster_count} clusters: " if cluster_count > 1 else ""
            yield (
                f"{split}{_names(twins)} are different servers, but claim to be one member, "
                f"{server.member_id:x}. {COMPARE_LISTS}"
            )
        elif len(twins) > 1:
            yield (
                f"{join_with_and([one.url for one in twins])} report the same member ID. Unless "
                "they are one server, the cluster is split."
            )


def _describe_split(groups: Sequence[Sequence[MemberTracker]]) -> str:
    ids = [max(one.cluster_id for one in group) for group in groups]
    parts = [
        f"{_names(group)} (ID {cluster_id:x})" if cluster_id else _names(group)
        for group, cluster_id in zip(groups, ids, strict=True)
    ]
    return f"These are {len(groups)} clusters: {'; '.join(parts)}. {COMPARE_LISTS}"


def _wrong_lists(servers: Sequence[MemberTracker]) -> Iterator[str]:
    for a, b in combinations(servers, 2):
        ours, theirs = ({one.id: one.is_learner for one in server.listed} for server in (a, b))
        if ours.keys() != theirs.keys():
            yield f"{_names([a, b])} list different members. {COMPARE_LISTS}"
        elif any({ours[member], theirs[member]} == {True, False} for member in ours):
            yield f"{_names([a, b])} list different learners. {COMPARE_LISTS}"
    for server in servers:
        entries = Counter((one.name, one.client_urls) for one in server.listed)
        if repeated := sorted(name for (name, _), times in entries.items() if times > 1):
            yield (
                f"{server.view.name} lists {len(server.listed)} members, with more than one ID for "
                f"{join_with_and(repeated)}. Each voter counts toward the quorum. {COMPARE_LISTS}"
            )


def _names(servers: Sequence[MemberTracker]) -> str:
    names = sorted(server.view.name for server in servers)
    return join_with_and(names if len(set(names)) == len(names) else [one.url for one in servers])
