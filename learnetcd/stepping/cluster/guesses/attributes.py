"""The rules for guesses about state, such as `cluster.logs` and `cluster.term("S2")`."""

from __future__ import annotations

import re
from dataclasses import replace

from learnetcd.stepping.cluster.guesses.call import Call, literal, member_name
from learnetcd.stepping.cluster.guesses.rewriting import rewrite

CLUSTER_ATTRIBUTES = {
    ("nodes", "servers", "peers"): "{cluster}.members",
    ("leaders",): '[member for member in {cluster} if member.role == "leader"]',
    ("get_leader",): "{cluster}.leader",
    ("time", "now", "clock"): "{cluster}.now_ms",
    ("events", "history"): "{cluster}.trace()",
    ("logs",): "[member.log for member in {cluster}]",
    ("crash_leader", "kill_leader"): "{cluster}.wait_for_leader().crash()",
    ("size",): "len({cluster})",
    ("state",): "print({cluster})",
    ("snapshot", "take_snapshot"): "Cluster(3, snapshot_entries=10)",
}
MEMBER_ATTRIBUTES = {
    ("state",): "{member}.role",
    ("alive", "is_alive", "up"): '{member}.role != "down"',
    ("data", "keys", "kv"): "{member}.store",
    ("entries", "wal"): "{member}.log",
    ("current_term",): "{member}.term",
    ("commit", "committed"): "{member}.commit_index",
    ("snapshot",): "{member}.snapshot_index",
}


def find_attribute(guess: Call, member_class: type) -> str:
    """The expression for state that a guess has looked for under another name, or elsewhere."""
    table = MEMBER_ATTRIBUTES if guess.member else CLUSTER_ATTRIBUTES
    for names, expression in table.items():
        if guess.name in names:
            return expression.format(cluster=guess.cluster, member=guess.member)
    if guess.member:
        return ""
    if re.fullmatch(r"[Ss][1-7]", guess.name):
        return guess.on_member(literal(guess.name)).member
    first, *others = guess.arguments or [literal("S1")]
    if first.is_literal and not re.fullmatch(r"S\d", member_name(first).word):
        others.insert(0, first)
        first = literal("S1")
    moved = replace(guess, arguments=tuple(others)).on_member(first)
    if guess.name in ("member", "node", "get_member"):
        return moved.member
    attribute = getattr(member_class, guess.name) if guess.name in dir(member_class) else None
    if isinstance(attribute, property):
        return f"{moved.member}.{guess.name}"
    return str(moved) if attribute and not rewrite(guess) else ""
