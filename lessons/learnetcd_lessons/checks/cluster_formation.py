"""Determine whether a set of host configurations forms a cluster and, if not, why.

    found = form_clusters([text, text, text])  files like /etc/etcd/etcd.conf, one of each host
    found.verdict                              "s1 and s2 form a cluster. s3 runs, but ..."
    found.hosts[2].error                       "s1 is in another cluster: ..."

No server is started. The settings are parsed and the IDs are computed just as a server would do it.
The outcome then depends on two questions: which hosts have the same cluster ID, and which of those
can reach each other?

**Two members can communicate if either one is reachable at its advertised address.** The other
member opens the connections, and both use them. A wrong address can therefore go unnoticed for a
long time.

Left out: firewalls, and DNS names, which are assumed to be correct.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import product
from urllib.parse import urlsplit

from learnetcd.errors import UserError
from learnetcd.etcd.server.bootstrap import first_start, preflight
from learnetcd.etcd.server.options.configuration import is_ip_address, is_loopback, read_settings
from learnetcd.etcd.server.options.environment_file import from_environment_file
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.util.text import join_with_and

WILDCARD_ADDRESSES = {"0.0.0.0", "::"}  # compared, not listened on


@dataclass(frozen=True, slots=True)
class Host:
    """A host's startup settings, or the problem that keeps it out of the cluster."""

    name: str
    settings: Settings | None = None
    cluster: preflight.Cluster | None = None
    error: str = ""

    @property
    def id(self) -> str:
        """Its member id, as etcd prints it; "" if there is none."""
        return "" if self.cluster is None else f"{self.cluster.own_id:x}"


@dataclass(frozen=True, slots=True)
class FormationResult:
    """The outcome for a set of hosts."""

    verdict: str
    hosts: tuple[Host, ...]
    """The hosts. Those that belong to no cluster have `error` set."""

    def __str__(self) -> str:
        """The verdict, and then a line for each host."""
        lines = [self.verdict]
        for host in self.hosts:
            status = host.error or f"member {host.id}"
            lines.append(f"{host.name}: {status}")
        return "\n".join(lines)


def form_clusters(texts: Sequence[str]) -> FormationResult:
    """Determine which clusters the hosts with these configuration files form."""
    hosts = join_existing_hosts([read_host(text, number) for number, text in enumerate(texts, 1)])
    groups = find_clusters(hosts, hosts)
    largest = groups[0] if groups else []
    sentences = [describe_cluster(group, is_largest=group is largest) for group in groups]
    if hosts and not any(host.cluster for host in hosts):
        sentences.append("No cluster: no member can start.")
    elif not groups:
        sentences.append("No cluster: no member reaches a majority.")
    sentences += [
        f"But it fails if {host.name} stops, because the others cannot reach each other."
        for host in largest
        if is_single_point_of_failure(host, largest, hosts)
    ]
    inside = [host for group in groups for host in group]
    if groups:
        sentences += [
            describe_outsider(host, number)
            for number, host in enumerate(hosts, 1)
            if host not in inside
        ]
    diagnosed = [host if host in inside else diagnose_host(host, largest, hosts) for host in hosts]
    return FormationResult(" ".join(sentences), tuple(diagnosed))


def describe_cluster(group: Sequence[Host], is_largest: bool) -> str:
    """Say that some hosts form a cluster."""
    names = join_with_and(host.name for host in group)
    verb = "form" if len(group) > 1 else "is"
    if is_largest:
        return f"{names} {verb} a cluster."
    return f"{names} {verb} a cluster of its own."


def describe_outsider(host: Host, number: int) -> str:
    """Say what becomes of a host that is in no cluster."""
    if host.cluster is None:  # its name may be the mistake
        return f"Host {number} does not start."
    return f"{host.name} runs, but cannot join."


# --- one host -------------------------------------------------------------------------------------


def read_host(text: str, number: int) -> Host:
    """Parse a host's settings as its server would, recording any startup error."""
    label = f"host {number}"
    try:
        variables = from_environment_file(label, text)
        label = variables.get("ETCD_NAME", label)
        settings, _ = read_settings([], variables, reject_file_reference)
        for member in settings.initial_cluster:
            advertised = settings.initial_advertise_peer_urls
            if member.name == settings.name and {*member.peer_urls} != {*advertised}:
                raise first_start.addresses_differ_error(member, advertised)
        return Host(settings.name, settings, preflight.new_cluster(settings))
    except UserError as error:
        return Host(label, error=f"It does not start. {error}")


def reject_file_reference(path: str) -> str:
    """Reject references to other files, which the form does not have."""
    raise UserError(f"{path} cannot be read from this form. Paste its settings here.")


def join_existing_hosts(hosts: Sequence[Host]) -> list[Host]:
    """Return the hosts, giving those in the `existing` state the IDs that their peers report."""
    new = [host for host in hosts if host.settings and host.settings.initial_cluster_state == "new"]
    return [
        host if host in new or not host.cluster else fetch_member_list(host, new) for host in hosts
    ]


def fetch_member_list(host: Host, others: Iterable[Host]) -> Host:
    """Return a host as it would be after fetching the member list from another host."""
    assert host.cluster is not None, "it has settings"
    urls = preflight.all_peer_urls(host.cluster.members)
    for other in others:
        if other.cluster is None or preflight.all_peer_urls(other.cluster.members) != urls:
            continue
        own_id = {member.name: member.id for member in other.cluster.members}.get(host.name)
        if own_id is not None:
            return replace(host, cluster=replace(other.cluster, own_id=own_id))
    return replace(
        host,
        cluster=None,
        error="It does not start. Its state is 'existing', so it requests the member list from "
        "its peers, but none can respond. To bootstrap a cluster, use the state 'new'.",
    )


# --- together -------------------------------------------------------------------------------------


def find_clusters(alive: Sequence[Host], hosts: Sequence[Host]) -> list[list[Host]]:
    """Group the live hosts into working clusters, largest first."""
    groups: dict[int, list[Host]] = {}
    # Try each host as the leader. Its followers need to reach only it, not each other.
    for leader in alive:
        if leader.cluster is None:
            continue
        group = [host for host in alive if host == leader or can_communicate(leader, host, hosts)]
        is_majority = 2 * len(group) > len(leader.cluster.members)
        if is_majority and len(group) > len(groups.get(leader.cluster.cluster_id, ())):
            groups[leader.cluster.cluster_id] = group
    return sorted(groups.values(), key=len, reverse=True)


def is_single_point_of_failure(host: Host, group: Sequence[Host], hosts: Sequence[Host]) -> bool:
    """Whether the others would be a majority without it, but can't reach each other."""
    assert host.cluster is not None, "it is in a cluster"
    are_enough = 2 * (len(group) - 1) > len(host.cluster.members)
    return are_enough and not find_clusters([other for other in group if other != host], hosts)


def can_communicate(host: Host, other: Host, hosts: Iterable[Host]) -> bool:
    """Whether both are in one cluster, and either is reachable at its advertised address."""
    if host.cluster is None or other.cluster is None:
        return False
    is_same = host.cluster.cluster_id == other.cluster.cluster_id
    return is_same and (can_reach(host, other, hosts) or can_reach(other, host, hosts))


def can_reach(host: Host, other: Host, hosts: Iterable[Host]) -> bool:
    """Whether the second host listens where the first one looks for it.

    If all `hosts` listen only on loopback addresses, they are taken to share one machine.
    """
    assert host.settings is not None, "it starts"
    assert other.settings is not None, "it starts"
    listening = [url for each in hosts if each.settings for url in each.settings.listen_peer_urls]
    on_one_machine = all(map(is_loopback, listening))
    routes = dict(host.settings.peer_routes)
    urls = [routes.get(url, url) for url in other.settings.initial_advertise_peer_urls]
    if not on_one_machine:  # a loopback address would lead back to the caller
        urls = [url for url in urls if not is_loopback(url)]
    pairs = product(urls, other.settings.listen_peer_urls)
    return any(url_reaches_listener(url, listen_url) for url, listen_url in pairs)


def url_reaches_listener(url: str, listening: str) -> bool:
    """Whether `url` reaches a server that listens on `listening`."""
    advertised = urlsplit(url)
    listener = urlsplit(listening)
    if (advertised.scheme, advertised.port) != (listener.scheme, listener.port):
        return False
    is_dns_name = not is_ip_address(advertised.hostname or "") and not is_loopback(url)
    return is_dns_name or listener.hostname in {advertised.hostname, *WILDCARD_ADDRESSES}


def diagnose_host(host: Host, largest: Sequence[Host], hosts: Iterable[Host]) -> Host:
    """Return a host that belongs to no cluster, with the reason filled in."""
    if host.error or host.cluster is None:
        return host
    others = largest or [other for other in hosts if other.cluster and other != host]
    for other in others:
        assert other.cluster is not None, "it starts"
        if other.cluster.cluster_id != host.cluster.cluster_id:
            why = preflight.explain_cluster_mismatch(host.cluster, other.cluster.members)
            return replace(host, error=f"{other.name} is in another cluster: {why}")
    return replace(host, error="It cannot reach a majority of its members.")
