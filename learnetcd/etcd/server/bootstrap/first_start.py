"""The rules for a member that starts without a WAL. The server and the prompt both apply them.

Each error begins with etcd's words, because those are what an operator searches for.

Source: etcd 3.4 etcdserver/config.go, VerifyBootstrap; etcdserver/cluster_util.go,
isMemberBootstrapped; etcdserver/api/membership/cluster.go, ValidateClusterAndAssignIDs.
"""

from collections.abc import Callable, Iterable, Sequence

from learnetcd.errors import UserError
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.server.options.settings import InitialMember, Settings


def own_entry(settings: Settings) -> InitialMember:
    """Find this member in `--initial-cluster`."""
    for member in settings.initial_cluster:
        if member.name == settings.name:
            return member
    names = ", ".join(member.name for member in settings.initial_cluster)
    raise UserError(
        f'couldn\'t find local name "{settings.name}" in the initial cluster configuration: '
        f"--initial-cluster lists {names}, but not this member's --name."
    )


def remote_peer_urls(settings: Settings) -> list[str]:
    """The peer URLs of the other members, in etcd's order."""
    others = [member for member in settings.initial_cluster if member.name != settings.name]
    return sorted(url for member in others for url in member.peer_urls)


def addresses_differ_error(listed: InitialMember, advertised: Iterable[str]) -> UserError:
    """Build the error for conflicting peer URLs."""
    return UserError(
        f"--initial-cluster has {listed.name}={','.join(listed.peer_urls)} but missing from "
        f"--initial-advertise-peer-urls={','.join(advertised)}."
    )


def no_peer_error(reasons: Iterable[str]) -> UserError:
    """Build the error for a member that finds no cluster to join."""
    tried = "; ".join(reasons) or "--initial-cluster lists no other member"
    return UserError(f"cannot fetch cluster info from peer urls ({tried}).")


def check_not_bootstrapped(own_id: int, members: Iterable[ClusterMember], url: str) -> None:
    """Reject an ID that has started before, according to the member list of the peer at `url`."""
    # A member has client URLs only if it has started before and published them.
    if any(member.id == own_id and member.client_urls for member in members):
        raise UserError(
            f"member {own_id:x} has already been bootstrapped, according to {url}. "
            "Without its data, it cannot rejoin with its old ID. Remove it from the cluster, "
            "add it as a new member, and start it with --initial-cluster-state existing."
        )


def find_own_id(
    members: Sequence[ClusterMember],
    settings: Settings,
    url: str,
    resolve: Callable[[Iterable[str]], frozenset[str]],
) -> int:
    """Find this member in the list of the peer at `url`, and check that both lists are the same."""
    theirs = {resolve(member.peer_urls): member for member in members}
    ours = {resolve(member.peer_urls): member for member in settings.initial_cluster}
    is_unequal = len(members) != len(settings.initial_cluster)
    problem = "member count is unequal" if is_unequal else "no match found for existing member"
    if missing := [member for urls, member in ours.items() if urls not in theirs]:
        raise UserError(
            f"error validating peerURLs: {problem}. --initial-cluster lists {missing[0]}, but "
            f"{url} knows no member with these URLs. Add it first (`etcdctl member add`), or "
            "correct the list."
        )
    if unknown := [member for urls, member in theirs.items() if urls not in ours]:
        member = unknown[0]
        name = member.name or f"{member.id:x}"  # a member has no name until it has started
        raise UserError(
            f"error validating peerURLs: {problem}. --initial-cluster is missing the member "
            f"{name} at {','.join(member.peer_urls)}, which {url} knows."
        )
    return theirs[resolve(own_entry(settings).peer_urls)].id
