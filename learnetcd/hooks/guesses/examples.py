"""Common guesses, and an example of what to write instead.

`$owner` is the cluster or the member on which the guess was made. `$member` is that member, or else
S1, and `$name` is its name.
"""

from collections.abc import Mapping

WIPE = 'cluster.act("lose disk $name")\ncluster.act("start $name empty")'

METHODS = {
    "run sleep wait advance run_for": "cluster.run(seconds=2)",
    "crash kill stop shutdown fail": "$member.crash()",
    "crash_leader kill_leader": "cluster.wait_for_leader().crash()",
    "restart start recover revive": "$member.restart()",
    "pause freeze suspend": "$member.pause()",
    "resume unfreeze unpause": "$member.resume()",
    "campaign time_out timeout start_election": "$member.campaign()",
    "transfer_leadership transfer move_leader": 'cluster.leader.transfer_leadership("S3")',
    "add_member member_add add_node": "cluster.add_member()",
    "wipe wipe_disk lose_disk erase": WIPE,
    "partition split": 'cluster.partition(["S1"], ["S2", "S3"])',
    "isolate": 'cluster.isolate("$name")',
    "cut disconnect cut_link": 'cluster.cut("S1", "S3")',
    "heal connect reconnect unpartition": "cluster.heal()",
    "delay": 'cluster.act("delay S1>S3 50")',
    "configure": "$member.configure(fsync_ms=100)",
    "settle": 'cluster.act("settle")',
    "elect": 'cluster.act("elect $name")',
    "timer": 'cluster.act("timer $name 15")',
    "skew": "$member.configure(clock_rate=2)",
    "rule": 'cluster.act("rule vote-memory off")',
    "put set write": '$owner.put("x", "1")',
    "get read": '$owner.get("x")',
    "delete del_ rm": '$owner.delete("x")',
    "watch": '$owner.watch("x", revision=2)',
    "compare_and_swap cas": '$owner.compare_and_swap("x", "1", "2")',
    "txn transaction": "from learnetcd.client.v3 import Key, put\n"
    '$owner.txn(when=[Key("x").value == "1"], then=[put("x", "2")])',
    "compact compaction": "$owner.compact(revision=1)",
    "grant_lease lease_grant lease grant": "lease = $owner.grant_lease(ttl_s=5)",
    "revoke_lease lease_revoke revoke": "$owner.revoke_lease(lease)",
    "endpoint_status status": 'cluster.act("etcdctl endpoint status --cluster")',
    "endpoint_health": 'cluster.act("etcdctl endpoint health --cluster")',
    "member_list": 'cluster.act("etcdctl member list")',
    "snapshot_save backup": 'cluster.act("etcdctl snapshot save backup.db")',
    "act command execute type do": 'cluster.act("crash $name")',
    "etcdctl": 'cluster.etcdctl("get x --endpoints=$name")',
}
OPTIONS = {
    "endpoints endpoint member node server at via on to": '$member.get("x")',
    "consistency linearizable quorum local stale": '$member.get("x", serializable=True)',
    "timeout command_timeout": 'cluster.act("etcdctl get x --command-timeout=3s")',
    "prev_kv keys_only from_key limit write_out w": 'cluster.act("etcdctl get x --keys-only")',
    "ttl": 'cluster.put("x", "1", lease=cluster.grant_lease(ttl_s=5))',
    "empty wipe": WIPE,
}
SETTINGS = """
size learners seed profile election_timeout_ms heartbeat_ms latency_ms fsync_ms loss pre_vote
check_quorum snapshot_entries rules_off keep_entries request_timeout_ms
"""
"""The arguments of `Cluster` that the manual shows, and that users try to pass to `configure`."""
CLUSTER_ATTRIBUTES = {
    "nodes servers peers": "cluster.members",
    "member node get_member": "$member",
    "leaders": '[member for member in cluster if member.role == "leader"]',
    "get_leader": "cluster.leader",
    "time now clock": "cluster.now_ms",
    "events history": "cluster.trace()",
    "logs": "[member.log for member in cluster]",
    "size": "len(cluster)",
    "state": "print(cluster)",
    "snapshot take_snapshot": "Cluster(3, snapshot_entries=10)",
}
MEMBER_ATTRIBUTES = {
    "state": "$member.role",
    "alive is_alive up": '$member.role != "down"',
    "data keys kv": "$member.store",
    "entries wal": "$member.log",
    "current_term": "$member.term",
    "commit committed": "$member.commit_index",
    "snapshot": "$member.snapshot_index",
}


def look_up(table: Mapping[str, str], *guesses: str) -> str:
    """The text for any of some guessed names, or "". A key lists names, separated by spaces."""
    found = (text for names, text in table.items() if set(guesses) & set(names.split()))
    return next(found, "")
