"""Determine whether a set of host configurations forms a cluster and, if not, why.

    found = formed([text, text, text])    files like /etc/etcd/etcd.conf, one of each host
    found.verdict                         "etcd-0-8 and etcd-0-17 form a cluster."
    found.hosts[2].trouble                "etcd-0-8 is in another cluster: ..."

No server is started. The settings are parsed and the IDs are computed just as a server would do it.
The outcome then depends on two questions: which hosts have the same cluster ID, and which of those
can reach each other?

**Two members can communicate if either one is reachable at its advertised address.** The other
member opens the connections, and both use them. A wrong address can therefore go unnoticed for a
long time.

Left out: firewalls, and DNS names, which are assumed to be correct.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from urllib.parse import urlsplit

from learnetcd.errors import UserError
from learnetcd.server.bootstrap import preflight
from learnetcd.server.options.configuration import is_ip_address, is_loopback, read_settings
from learnetcd.server.options.environment_file import from_environment_file
from learnetcd.server.options.settings import Settings

EVERY_ADDRESS = {"0.0.0.0", "::"}  # compared, not listened on


@dataclass(frozen=True, slots=True)
class Host:
    """A host's startup settings, or the problem that keeps it out of the cluster."""

    name: str
    settings: Settings | None = None
    cluster: preflight.Cluster | None = None
    trouble: str = ""

    @property
    def id(self) -> str:
        """Its member id, as etcd prints it; "" if there is none."""
        return "" if self.cluster is None else f"{self.cluster.own_id:x}"


@dataclass(frozen=True, slots=True)
class Formed:
    """The outcome for a set of hosts."""

    verdict: str
    hosts: tuple[Host, ...]
    """The hosts. Those that belong to no cluster have `trouble` set."""

    def __str__(self) -> str:
        """The verdict, and then a line for each host."""
        lines = [f"{one.name}: {one.trouble or f'member {one.id}'}" for one in self.hosts]
        return "\n".join([self.verdict, *lines])


def formed(texts: Sequence[str]) -> Formed:
    """Determine which clusters the hosts with these configuration files form."""
    hosts = joined([read_host(text, number) for number, text in enumerate(texts, 1)])
    groups = clusters(hosts, hosts)
    largest = groups[0] if groups else []
    names = [listed(one.name for one in group) for group in groups]
    sentences = [
        f"{name} {'form' if len(group) > 1 else 'is'} a cluster{' of its own' if place else ''}."
        for place, (name, group) in enumerate(zip(names, groups, strict=True))
    ] or ["No cluster: no member reaches a majority."]
    sentences += [
        f"But it fails if {one.name} stops, because the others cannot reach each other."
        for one in largest
        if holds_all_together(one, largest, hosts)
    ]
    inside = [one for group in groups for one in group]
    told = [one if one in inside else with_trouble(one, largest, hosts) for one in hosts]
    return Formed(" ".join(sentences), tuple(told))


# --- one host -------------------------------------------------------------------------------------


def read_host(text: str, number: int) -> Host:
    """Parse a host's settings as its server would, recording any startup error."""
    place = f"host {number}"
    try:
        variables = from_environment_file(place, text)
        place = variables.get("ETCD_NAME", place)
        settings, _ = read_settings([], variables, no_file)
        for one in settings.initial_cluster:
            advertised = settings.initial_advertise_peer_urls
            if one.name == settings.name and {*one.peer_urls} != {*advertised}:
                raise preflight.addresses_differ_error(one, advertised)
        return Host(settings.name, settings, preflight.new_cluster(settings))
    except UserError as error:
        return Host(place, trouble=f"It does not start. {error}")


def no_file(path: str) -> str:
    """Reject references to other files, which the form does not have."""
    raise UserError(f"{path} cannot be read from this form. Paste its settings here.")


def joined(hosts: Sequence[Host]) -> list[Host]:
    """Return the hosts, giving those in the `existing` state the IDs that their peers report."""
    new = [one for one in hosts if one.settings and one.settings.initial_cluster_state == "new"]
    return [one if one in new or not one.cluster else asks(one, new) for one in hosts]


def asks(host: Host, others: Iterable[Host]) -> Host:
    """Return a host as it would be after fetching the member list from another host."""
    assert host.cluster is not None, "it has settings"
    for other in others:
        if other.cluster is None or preflight.urls_of(other.cluster.members) != preflight.urls_of(
            host.cluster.members
        ):
            continue
        own = {one.name: one.id for one in other.cluster.members}.get(host.name)
        if own is not None:
            return replace(host, cluster=replace(other.cluster, own_id=own))
    return replace(
        host,
        cluster=None,
        trouble="It does not start. Its state is 'existing', so it requests the member list from "
        "its peers, but none can respond. To bootstrap a cluster, use the state 'new'.",
    )


# --- together -------------------------------------------------------------------------------------


def clusters(alive: Sequence[Host], hosts: Sequence[Host]) -> list[list[Host]]:
    """Group the live hosts into working clusters, largest first."""
    found: dict[int, list[Host]] = {}
    for leader in alive:
        if leader.cluster is None:
            continue
        group = [one for one in alive if one == leader or can_talk(leader, one, hosts)]
        is_majority = 2 * len(group) > len(leader.cluster.members)
        if is_majority and len(group) > len(found.get(leader.cluster.cluster_id, ())):
            found[leader.cluster.cluster_id] = group
    return sorted(found.values(), key=len, reverse=True)


def holds_all_together(host: Host, group: Sequence[Host], hosts: Sequence[Host]) -> bool:
    """Whether the others would be a majority without it, but can't reach each other."""
    assert host.cluster is not None, "it is in a cluster"
    are_enough = 2 * (len(group) - 1) > len(host.cluster.members)
    return are_enough and not clusters([one for one in group if one != host], hosts)


def can_talk(one: Host, other: Host, hosts: Iterable[Host]) -> bool:
    """Whether both are in one cluster, and either is reachable at its advertised address."""
    if one.cluster is None or other.cluster is None:
        return False
    is_same = one.cluster.cluster_id == other.cluster.cluster_id
    return is_same and (reaches(one, other, hosts) or reaches(other, one, hosts))


def reaches(one: Host, other: Host, hosts: Iterable[Host]) -> bool:
    """Whether the second host listens where the first one looks for it."""
    assert one.settings is not None, "it starts"
    assert other.settings is not None, "it starts"
    listening = [url for host in hosts if host.settings for url in host.settings.listen_peer_urls]
    on_one_machine = all(map(is_loopback, listening))
    routes = dict(one.settings.peer_routes)
    urls = [routes.get(url, url) for url in other.settings.initial_advertise_peer_urls]
    return any(
        leads_to(url, door)
        for url in urls
        if on_one_machine or not is_loopback(url)
        for door in other.settings.listen_peer_urls
    )


def leads_to(url: str, listening: str) -> bool:
    """Whether `url` reaches a server that listens on `listening`."""
    told, real = urlsplit(url), urlsplit(listening)
    if (told.scheme, told.port) != (real.scheme, real.port):
        return False
    is_name = not is_ip_address(told.hostname or "") and not is_loopback(url)
    return is_name or real.hostname in {told.hostname, *EVERY_ADDRESS}


def with_trouble(host: Host, largest: Sequence[Host], hosts: Iterable[Host]) -> Host:
    """Return a host that belongs to no cluster, with the reason filled in."""
    if host.trouble or host.cluster is None:
        return host
    others = largest or [one for one in hosts if one.cluster and one != host]
    for other in others:
        assert other.cluster is not None, "it starts"
        if other.cluster.cluster_id != host.cluster.cluster_id:
            why = preflight.difference(host.cluster, other.cluster.members)
            return replace(host, trouble=f"{other.name} is in another cluster: {why}")
    return replace(host, trouble="It cannot reach a majority of its members.")


# --- words ----------------------------------------------------------------------------------------


def listed(names: Iterable[str]) -> str:
    """`a`, `a and b`, `a, b and c`."""
    *first, last = names
    return f"{', '.join(first)} and {last}" if first else last
