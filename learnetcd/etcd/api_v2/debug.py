"""Debug endpoints: server internals for troubleshooting.

    GET /debug/vars          the command line, memory usage and Raft status
    PUT /config/local/log    {"Level":"DEBUG"}: change the log level

Source: etcd 3.4 etcdserver/api/etcdhttp/base.go; Go's expvar.

Differs: `memstats` in `/debug/vars` holds only the fields that a Python process can fill.
"""

import json

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.api_v2.responses import json_error
from learnetcd.etcd.api_v2.stats import state_name
from learnetcd.etcd.member.cluster import format_id
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.store_v2.event_json import encode_value

JSON_TEXT = ("Content-Type", "application/json; charset=utf-8")

LEVELS = {
    "CRITICAL": "fatal",
    "ERROR": "error",
    "WARNING": "warn",
    "NOTICE": "info",
    "INFO": "info",
    "DEBUG": "debug",
    "TRACE": "debug",
}
"""Maps etcd's log levels to ours. A level may be abbreviated to its first letter."""


def debug_vars(call: Call) -> HttpResponse:
    """GET /debug/vars."""
    usage = call.facts.usage()
    variables: dict[str, object] = {
        "cmdline": call.facts.command_line,
        "file_descriptor_limit": usage.max_open_files,
        "memstats": {"Sys": usage.virtual_bytes, "HeapSys": usage.resident_bytes},
        "raft.status": raft_status(call),
    }
    # Go's expvar prints a JSON object with one variable per line.
    body = ",\n".join(f'"{name}": {encode_value(value)}' for name, value in variables.items())
    return HttpResponse(200, (JSON_TEXT,), f"{{\n{body}\n}}\n".encode())


def raft_status(call: Call) -> dict[str, object]:
    """This member's Raft status, including follower progress if it is the leader."""
    raft = call.member.raft
    role = raft.role
    progress = role.progress if isinstance(role, Leader) else {}
    transfer_target = role.transfer_target if isinstance(role, Leader) else NO_MEMBER
    followers = {
        format_id(member): {
            "match": follower.match_index,
            "next": follower.next_index,
            "state": f"State{follower.mode.value.capitalize()}",
        }
        for member, follower in sorted(progress.items())
    }
    return {
        "id": format_id(call.member.id),
        "term": raft.term,
        "vote": format_id(raft.vote),
        "commit": raft.log.commit_index,
        "lead": format_id(raft.leader),
        "raftState": state_name(role),
        "applied": call.member.applied_index,
        "progress": followers,
        "leadtransferee": format_id(transfer_target),
    }


def handle_log_level(call: Call) -> HttpResponse:
    """PUT /config/local/log."""
    try:
        document = json.loads(call.request.body)
    except ValueError, RecursionError:
        return json_error(400, "Invalid json body")
    level = document.get("Level", "") if isinstance(document, dict) else None
    if not isinstance(level, str):
        return json_error(400, "Invalid json body")
    for etcd_level, our_level in LEVELS.items():
        if level.upper() in (etcd_level, etcd_level[0]):
            call.facts.set_log_level(our_level)
            return HttpResponse(204, ())
    return json_error(400, f"Invalid log level {level}")
