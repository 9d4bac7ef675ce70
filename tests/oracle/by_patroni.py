"""What two nodes of Patroni do at the server with this port, by Patroni's class for the v3 API.

No PostgreSQL runs. It is a program of its own: Patroni's threads never end, and it replaces the
function by which urllib3 connects.
"""

import json
import sys

from patroni.dcs.etcd3 import Etcd3
from patroni.postgresql.mpp import Null

from tests.support.waiting import TIMEOUT_S, wait_until


def node(name):
    config = {"host": f"127.0.0.1:{sys.argv[1]}", "scope": "shop", "name": name}
    return Etcd3({**config, "ttl": 60, "loop_wait": 10, "retry_timeout": TIMEOUT_S}, Null())


def wait_for_cluster(reader, predicate):
    """A node reads from its own copy of the keys, which follows the server a moment later."""
    return wait_until(
        lambda: [cluster] if predicate(cluster := reader.get_cluster()) else [], reader.get_cluster
    )[0]


def wait_for_watch_event(reader, predicate):
    """Only an event of its watch wakes a node; reading all keys anew does not."""
    while True:
        assert reader.watch(None, TIMEOUT_S), "the watch brought nothing"
        if predicate(cluster := reader.get_cluster()):
            return cluster


first, second = node("first"), node("second")
assert first.get_cluster().initialize is None
assert first.initialize(sysid="42")
assert not second.initialize(sysid="43")

assert first.touch_member({"role": "primary"})
assert second.touch_member({"role": "replica"})
assert first.attempt_to_acquire_leader()
assert not second.attempt_to_acquire_leader()

# A node that was refused reads all keys anew, and begins another watch. When it has seen this later
# write, all news comes by that watch.
assert first.set_config_value(json.dumps({"ttl": 60}))
cluster = wait_for_cluster(second, lambda cluster: cluster.config)
assert (cluster.initialize, cluster.leader.name) == ("42", "first")
roles = {member.name: member.data["role"] for member in cluster.members}
assert roles == {"first": "primary", "second": "replica"}
assert cluster.leader.session == cluster.get_member("first").session  # one lease holds both keys
second.event.clear()

version = cluster.config.version
assert first.set_config_value(json.dumps({"ttl": 90}), version)
wait_for_watch_event(second, lambda cluster: cluster.config.data == {"ttl": 90})

led_by_first = wait_for_cluster(first, lambda cluster: cluster.leader)
assert first.update_leader(led_by_first, 1000)
cluster = wait_for_watch_event(second, lambda cluster: cluster.status.last_lsn == 1000)
assert not second.update_leader(cluster, None)

assert first.delete_leader(led_by_first.leader)
wait_for_watch_event(second, lambda cluster: cluster.leader is None)
assert second.attempt_to_acquire_leader()
led_by_second = second.get_cluster()
wait_for_watch_event(first, lambda cluster: cluster.leader and cluster.leader.name == "second")
assert not first.delete_leader(led_by_first.leader)
assert not first.set_config_value(json.dumps({"ttl": 30}), version)

# A leader whose key is gone, and whose lease is another, makes the key anew: by a transaction
# inside of a transaction.
assert second.delete_leader(led_by_second.leader)
second.set_ttl(90)
assert second.update_leader(led_by_second, None)
old_lease = led_by_second.leader.session
cluster = wait_for_cluster(
    first,
    lambda cluster: (
        cluster.leader and cluster.leader.name == "second" and cluster.leader.session != old_lease
    ),
)
assert cluster.config.data == {"ttl": 90}

assert second.delete_cluster()
wait_for_cluster(first, lambda cluster: cluster.initialize is None and not cluster.members)
print("done")
