"""Chapter 19's restore on three nodes, played by the members of chapter 13's cluster."""

import re

from tests.advice.printed import listings
from tests.advice.tls_cluster import CHECK, shows_equal_hashes, shows_one_cluster

RESTORE, NODE_CHECK, COMPARISON = listings(19, "Restoring etcd with kubeadm")
PATHS = {
    "/opt/backup/etcd.db": "backup.db",
    "/var/lib/etcd-restored": "$NAME.restored",
    "/etc/kubernetes/pki/etcd": ".",
    "/server.": "/$NAME.",
}


def with_local_paths(commands):
    for printed, local in PATHS.items():
        commands = commands.replace(printed, local)
    return commands


def restore_each(cluster, listing):
    # The first line sets NAME, IP and PEERS, which each member's terminal already has.
    _, command = listing.split("\n", 1)
    cluster.back_up()
    cluster.stop(1, 2, 3)
    for member in cluster.members.values():
        member.run(cluster.for_version(with_local_paths(command)))
        member.start("bash member.sh --data-dir $NAME.restored")
    cluster.wait_until_ready(1, 2, 3)


def check_each(cluster):
    check = with_local_paths(NODE_CHECK)
    cluster.finish("".join(f"NAME=s{number} IP=$IP{number}\n{check}" for number in (1, 2, 3)))


def test_three_restored_nodes_form_one_cluster(cluster):
    restore_each(cluster, RESTORE)
    check_each(cluster)
    assert shows_equal_hashes(cluster.operator.run(COMPARISON))
    assert [cluster.value("greeting", number) for number in cluster.members] == ["hello"] * 3


def test_only_the_hashes_reveal_a_node_with_an_older_backup(cluster):
    cluster.back_up_unequally()
    restore_each(cluster, RESTORE.replace("/opt/backup/etcd.db", "$NAME.db"))
    check_each(cluster)
    assert not shows_equal_hashes(cluster.operator.run(COMPARISON))


def test_without_the_membership_flags_only_the_ids_and_lists_show_three_clusters(cluster):
    flags = r"--(name|initial-advertise-peer-urls|initial-cluster) \S+"
    restore_each(cluster, re.sub(flags, "", RESTORE))
    output = cluster.operator.run(CHECK)
    assert output.count("is healthy") == 3
    assert len({cluster.status(number)["header"]["cluster_id"] for number in cluster.members}) == 1
    assert not shows_one_cluster(output)
