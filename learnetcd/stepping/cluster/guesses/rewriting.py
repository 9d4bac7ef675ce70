"""Chooses the rule that rewrites a guess. A correct call stays as it is."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace

from learnetcd.stepping.cluster.guesses import faults, requests
from learnetcd.stepping.cluster.guesses.call import Call, literal

SYNONYMS = {
    "crash": ("kill", "stop", "shutdown", "fail"),
    "restart": ("start", "recover", "revive"),
    "pause": ("freeze", "suspend"),
    "resume": ("unfreeze", "unpause"),
    "campaign": ("time_out", "timeout", "start_election"),
    "wipe": ("wipe_disk", "erase"),
    "partition": ("split",),
    "cut": ("disconnect", "cut_link"),
    "heal": ("connect", "reconnect", "unpartition"),
    "put": ("set", "write"),
    "get": ("read",),
    "delete": ("del_", "rm"),
    "compact": ("compaction",),
    "compare_and_swap": ("cas",),
    "txn": ("transaction",),
    "grant_lease": ("lease", "lease_grant", "grant"),
    "revoke_lease": ("lease_revoke", "revoke"),
    "endpoint_status": ("status",),
    "snapshot_save": ("backup",),
    "act": ("command", "execute", "type", "do"),
}
RULES: dict[tuple[str, ...], Callable[[Call], list[Call]]] = {
    ("sleep", "run", "wait", "advance", "run_for"): faults.duration,
    ("crash", "restart", "pause", "resume", "campaign"): faults.member_fault,
    ("transfer_leadership", "move_leader"): faults.transfer,
    ("add_member", "member_add", "add_node"): faults.add_member,
    ("wipe",): faults.wipe,
    ("partition",): faults.partition,
    ("isolate",): faults.isolate,
    ("cut",): faults.cut,
    ("heal",): faults.heal,
    ("delay",): faults.delay,
    ("configure",): faults.configure,
    ("settle", "elect", "timer", "skew", "transfer", "lose_disk", "rule"): faults.scene_command,
    ("put", "get", "delete", "watch", "compare_and_swap"): requests.key_request,
    ("compact", "grant_lease", "revoke_lease"): requests.numeric_request,
    ("txn",): requests.transaction,
    ("endpoint_status", "endpoint_health", "member_list", "snapshot_save"): requests.subcommand,
    ("act", "etcdctl"): requests.typed_line,
}


def rewrite(call: Call) -> list[Call]:
    """The calls that do on a `Cluster` what a guess means. Empty if its meaning is unknown."""
    name = next((name for name, words in SYNONYMS.items() if call.name in words), call.name)
    for names, rule in RULES.items():
        if name in names:
            return rule(replace(call, name=name))
    return []


def rewrite_typed_line(call: Call) -> list[Call]:
    """The methods that do what `cluster.act("crash S1")` does, for a cluster without `act`."""
    line = " ".join(argument.word for argument in call.arguments)
    if not re.fullmatch(r"\w[\w |>./]*", line):
        return []  # flags, quotes and variables need the prompt
    verb, *words = line.strip().removeprefix("etcdctl ").replace("time out", "time_out").split()
    return rewrite(call.on_cluster(verb, *map(literal, words)))
