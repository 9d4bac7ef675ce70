"""Stats: three small reports on one member, older and simpler than `/metrics`.

    GET /v2/stats/self      its name, its role, its start time and the leader
    GET /v2/stats/leader    latency and failures for each follower; 403 from a follower
    GET /v2/stats/store     how often each operation of the store was used

Source: etcd 3.4 etcdserver/api/v2stats, etcdserver/api/v2http/client.go (statsHandler).

`latency` is the time taken to send an append to a follower, in milliseconds. As in etcd, it does
not include the wait for the acknowledgment.

Differs: the failures in `/v2/stats/leader` count all messages that could not be delivered to a
follower; etcd counts only appends.

Left out: inbound and outbound bandwidth rates, which etcd also omits while they are 0.
"""

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.api_v2.meters import SendStats
from learnetcd.etcd.api_v2.responses import json_error, json_response
from learnetcd.etcd.duration import format_duration
from learnetcd.etcd.member.cluster import format_id
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.roles import Candidate, Follower, Leader, Role
from learnetcd.etcd.store_v2 import timestamp
from learnetcd.etcd.store_v2.event_json import encode_value


def self_stats(call: Call) -> HttpResponse:
    """GET /v2/stats/self."""
    member = call.member
    meters = call.facts.meters
    meters.refresh_leader(member)  # the leader may have changed since the last tick
    since_ns = meters.leader_since_ns
    leader = format_id(meters.leader) if meters.leader != NO_MEMBER else ""
    uptime_ns = member.wall_ns - since_ns if since_ns else 0
    report = {
        "name": call.facts.name,
        "id": format_id(member.id),
        "state": state_name(member.raft.role),
        "startTime": timestamp.format_ns(call.facts.started_ns),
        "leaderInfo": {
            "leader": leader,
            "uptime": format_duration(uptime_ns),
            "startTime": timestamp.format_ns(since_ns),
        },
        "recvAppendRequestCnt": meters.appends_received,
        "sendAppendRequestCnt": meters.appends_sent,
    }
    return json_response(encode_value(report))


def leader_stats(call: Call) -> HttpResponse:
    """GET /v2/stats/leader."""
    member = call.member
    if not isinstance(member.raft.role, Leader):
        return json_error(403, "not current leader")
    by_id = {format_id(peer): stats for peer, stats in call.facts.meters.followers.items()}
    followers = {peer_id: describe_follower(by_id[peer_id]) for peer_id in sorted(by_id)}
    return json_response(encode_value({"leader": format_id(member.id), "followers": followers}))


def describe_follower(stats: SendStats) -> dict[str, object]:
    """The send statistics for one follower."""
    latency = {
        "current": stats.current,
        "average": stats.average,
        "standardDeviation": stats.standard_deviation,
        "minimum": stats.minimum,
        "maximum": stats.maximum,
    }
    return {"latency": latency, "counts": {"fail": stats.failed, "success": stats.succeeded}}


def store_stats(call: Call) -> HttpResponse:
    """GET /v2/stats/store."""
    return json_response(encode_value(call.member.statistics))


def state_name(role: Role) -> str:
    """Return etcd's name for a Raft role."""
    match role:
        case Follower():
            return "StateFollower"
        case Candidate(pre_vote=True):
            return "StatePreCandidate"
        case Candidate():
            return "StateCandidate"
        case Leader():
            return "StateLeader"
