r"""The tutorial cluster: the three hosts of a published etcd tutorial, on this machine.

    etcd-0-8     172.16.0.8      here 127.16.0.8
    etcd-0-17    172.16.0.17     here 127.16.0.17
    etcd-0-14    172.16.0.14     here 127.16.0.14

A member's ID is a hash of its advertised peer URLs and the cluster token, so reproducing the
tutorial's IDs (2d2e457c6a1a76cb, d2d2e9fc758e6790, 56e0b6dad4c53d42) requires the 172.16.0.x URLs.
The members advertise those URLs but listen on loopback addresses, and routes map each advertised
URL to its real address:

    ETCD_PEER_ROUTES="http://172.16.0.17:2380=http://127.16.0.17:2380,..."

The files match the tutorial's, except for the data directories, the loopback addresses and that
line. Clients get the loopback addresses too, because 172.16.0.x does not exist here. Only the first
host, on which the tutorial runs its commands, also listens on 127.0.0.1. Because all three
advertise that address, as in the tutorial, `cluster-health` checks the first host three times.
"""

from collections.abc import Iterator
from pathlib import Path

from learnetcd.etcd.server.local.local_member import LEARNETCD_SERVE, LocalMember

HOSTS = {"etcd-0-8": "16.0.8", "etcd-0-17": "16.0.17", "etcd-0-14": "16.0.14"}
"""Each host, and its address without the first number."""
COMMAND_HOST = "etcd-0-8"
"""The host on which the tutorial's commands are run."""
DEFAULT_CLIENT_URL = "http://127.0.0.1:2379"
"""The default address of etcdctl."""

CONFIGURATION = """\
[Member]
ETCD_CORS=""
ETCD_DATA_DIR="{data}"
ETCD_WAL_DIR=""
ETCD_LISTEN_PEER_URLS="{peer}"
ETCD_LISTEN_CLIENT_URLS="{listens}"
ETCD_MAX_SNAPSHOTS="5"
#ETCD_MAX_WALS="5"
ETCD_NAME="{name}"
#ETCD_SNAPSHOT_COUNT="100000"
#ETCD_HEARTBEAT_INTERVAL="100"
#ETCD_ELECTION_TIMEOUT="1000"

[Clustering]
ETCD_INITIAL_ADVERTISE_PEER_URLS="{advertised}"
ETCD_ADVERTISE_CLIENT_URLS="{typed_at},{client}"
ETCD_INITIAL_CLUSTER="{cluster}"
ETCD_INITIAL_CLUSTER_TOKEN="etcd-token"
ETCD_INITIAL_CLUSTER_STATE="new"
ETCD_STRICT_RECONFIG_CHECK="true"
#ETCD_ENABLE_V2="true"

# Not in the tutorial: the addresses of the other hosts on this machine.
ETCD_PEER_ROUTES="{routes}"
"""


def advertised_url(name: str) -> str:
    """The peer URL of a host, as all members know it: its id is a hash of it."""
    return f"http://172.{HOSTS[name]}:2380"


def local_url(name: str, port: int) -> str:
    """The URL of a host on this machine."""
    return f"http://127.{HOSTS[name]}:{port}"


def urls() -> Iterator[str]:
    """All addresses at which the cluster listens."""
    yield DEFAULT_CLIENT_URL
    for name in HOSTS:
        yield from (local_url(name, 2379), local_url(name, 2380))


def configuration(name: str, folder: Path) -> str:
    """The file /etc/etcd/etcd.conf of a host."""
    client = local_url(name, 2379)
    listen_urls = f"{DEFAULT_CLIENT_URL},{client}" if name == COMMAND_HOST else client
    return CONFIGURATION.format(
        name=name,
        data=folder / name,
        peer=local_url(name, 2380),
        listens=listen_urls,
        typed_at=DEFAULT_CLIENT_URL,
        client=client,
        advertised=advertised_url(name),
        cluster=",".join(f"{host}={advertised_url(host)}" for host in HOSTS),
        routes=",".join(f"{advertised_url(host)}={local_url(host, 2380)}" for host in HOSTS),
    )


def create_tutorial_members(folder: Path) -> list[LocalMember]:
    """Write the files, and return the members that read them."""
    members = []
    for name in HOSTS:
        path = folder / f"{name}.conf"
        path.write_text(configuration(name, folder), encoding="utf-8")
        command = (*LEARNETCD_SERVE, f"--environment-file={path}")
        members.append(LocalMember(name, local_url(name, 2379), command))
    return members
