"""Stats: three small reports on one member, older and simpler than `/metrics`.

    GET /v2/stats/self      its name, its role, its start time and the leader
    GET /v2/stats/leader    how its followers answer; 403 from a follower
    GET /v2/stats/store     how often each operation of the store was used

Source: etcd 3.4 etcdserver/api/v2stats, etcdserver/api/v2http/client.go (statsHandler).

`latency` is the time taken to send an append to a follower, in milliseconds. As in etcd, it does
not include the wait for the acknowledgment.

Differs: the failures in `/v2/stats/leader` count all messages that could not be delivered to a
follower; etcd counts only appends.

Left out: inbound and outbound bandwidth rates, which etcd also omits while they are 0.
"""

from __future__ import annotations

from learnetcd.core.member.cluster import format_id
from learnetcd.core.raft.entry import NO_MEMBER
from learnetcd.core.raft.roles import Candidate, Follower, Leader, Role
from learnetcd.core.store import timestamp
from learnetcd.core.store.event_json import encode_object, encode_string
from learnetcd.duration import format_duration
from learnetcd.etcd.api.call import Call
from learnetcd.etcd.api.http import HttpResponse
from learnetcd.etcd.api.meters import SendStats
from learnetcd.etcd.api.responses import json_error, json_response


def self_stats(call: Call) -> HttpResponse:
    """GET /v2/stats/self."""
    member, meters = call.member, call.facts.meters
    meters.refresh_leader(member)
    since_ns = meters.leader_since_ns
    leader = [
        ("leader", encode_string(format_id(meters.leader) if meters.leader != NO_MEMBER else "")),
        ("uptime", encode_string(format_duration(member.wall_ns - since_ns if since_ns else 0))),
        ("startTime", encode_string(timestamp.format_ns(since_ns))),
    ]
    return json_response(
        encode_object(
            [
                ("name", encode_string(call.facts.name)),
                ("id", encode_string(format_id(member.id))),
                ("state", encode_string(state_name(member.raft.role))),
                ("startTime", encode_string(timestamp.format_ns(call.facts.started_ns))),
                ("leaderInfo", encode_object(leader)),
                ("recvAppendRequestCnt", str(meters.appends_received)),
                ("sendAppendRequestCnt", str(meters.appends_sent)),
            ]
        )
    )


def leader_stats(call: Call) -> HttpResponse:
    """GET /v2/stats/leader."""
    member = call.member
    if not isinstance(member.raft.role, Leader):
        return json_error(403, "not current leader")
    by_name = {
        format_id(peer_id): deliveries
        for peer_id, deliveries in call.facts.meters.followers.items()
    }
    followers = encode_object((name, format_follower(by_name[name])) for name in sorted(by_name))
    return json_response(
        encode_object([("leader", encode_string(format_id(member.id))), ("followers", followers)])
    )


def format_follower(deliveries: SendStats) -> str:
    """Format the send statistics for one follower."""
    latency = [
        ("current", format_float(deliveries.current)),
        ("average", format_float(deliveries.average)),
        ("standardDeviation", format_float(deliveries.standard_deviation)),
        ("minimum", format_float(deliveries.minimum)),
        ("maximum", format_float(deliveries.maximum)),
    ]
    counts = [("fail", str(deliveries.failed)), ("success", str(deliveries.succeeded))]
    return encode_object([("latency", encode_object(latency)), ("counts", encode_object(counts))])


def store_stats(call: Call) -> HttpResponse:
    """GET /v2/stats/store."""
    member = call.member
    counters = member.statistics
    return json_response(encode_object((name, str(count)) for name, count in counters.items()))


# -- words ------------------------------------------------------------------------------------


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


def format_float(value: float) -> str:
    """Format a float like Go's JSON encoder: `0.00008`, but `8e-7` below 1e-6."""
    if value and abs(value) < 1e-6:
        return repr(value).replace("e-0", "e-")
    mantissa, _, exponent = repr(value).partition("e")
    if not exponent:
        return mantissa.removesuffix(".0")
    digits, power = mantissa.replace(".", ""), int(exponent)
    return "0." + "0" * (-power - 1) + digits if power < 0 else digits.ljust(power + 1, "0")
