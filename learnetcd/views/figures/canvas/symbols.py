"""The shapes, letters and marks shared by all user interfaces and figures.

    ◆ L leader    ● F follower    ◈ C candidate    ✕ - down
    x=1· stored   x=1▪ durable    x=1▣ committed   x=1█ applied

A symbol has the same meaning in the terminal, in a notebook and in the book. Color is never the
only difference between symbols, so all are distinguishable in black and white.
"""

import re

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.views import (
    ClientView,
    ClusterView,
    Mark,
    MemberView,
    Narration,
    PacketView,
    ProxyView,
)
from learnetcd.stepping.simulator.formatting import outcome_text
from learnetcd.util.text import format_ms

MARKS = {Mark.STORED: "·", Mark.DURABLE: "▪", Mark.COMMITTED: "▣", Mark.APPLIED: "█"}
"""The four marks of an entry."""

ROLES = {
    "follower": ("F", "●"),
    "pre-candidate": ("P", "◇"),
    "candidate": ("C", "◈"),
    "leader": ("L", "◆"),
    "down": ("-", "✕"),
}
"""Each role's letter and shape."""

OUTCOMES = {
    "pending": "…",
    "done": "✓",
    "refused": "✗",
    "unknown": "?",
    "watching": "◉",
    "told": "✓",
    "ended": "✗",
}
"""The outcomes of a client's request."""

SHAPES = "".join([*MARKS.values(), *(shape for _, shape in ROLES.values())])

SCREEN_READER_EXPANSIONS = (
    (re.compile(f" [{SHAPES}]"), ","),
    (re.compile("→"), "to"),
    (re.compile("⇏"), " not to "),
    (re.compile(r"\b0@0\b"), "nothing"),
    (re.compile(r"\b(\d+)@(\d+)\b"), r"entry \1 of term \2"),
    (re.compile(r"\bt(\d+)\b"), r"term \1"),
)
"""Abbreviations used in the display, with their expansions for screen readers."""

CRASHED = "crashed: only its disk survives"
PAUSED = "PAUSED: it sends and receives nothing"

VOTES = {True: "yes", False: "no", None: "–"}
"""A vote that was granted, rejected, or not yet received."""


def for_screen_reader(text: str) -> str:
    """Expand abbreviations: `t2 after 3@2` becomes `term 2 after entry 3 of term 2`."""
    for short, expansion in SCREEN_READER_EXPANSIONS:
        text = short.sub(expansion, text)
    return text


def role_label(member: MemberView) -> str:
    """The role's display name, treating "learner" as a role."""
    if member.role == "follower" and member.learner:
        return "learner"
    if member.may_be_learner:
        return "follower or learner"
    return "pre-vote" if member.role == "pre-candidate" else member.role


def timer_text(member: MemberView) -> str:
    """The next timer: `election fires in 820 ms`."""
    if not member.alive:
        return CRASHED
    if member.paused:
        return PAUSED
    if member.timer is None:
        return "no timer"
    return f"{member.timer.kind} fires in {format_ms(member.timer.fires_in_ms)}"


def votes_text(member: MemberView) -> str:
    """A candidate's count: `votes 1 of 3`."""
    granted = sum(1 for _, vote in member.votes if vote)
    return f"votes {granted} of {len(member.votes)}"


def after_crash_text(member: MemberView) -> str:
    """What is safe on a member's disk."""
    verb = "a crash now would leave" if member.alive else "its disk holds"
    return f"{verb} {member.after_crash()}"


def role_details(member: MemberView) -> str:
    """A candidate's votes, a leader's match indexes, or a follower's leader."""
    if not member.alive:
        return ""
    if member.votes:
        tally = " ".join(f"{member_name(voter)} {VOTES[vote]}" for voter, vote in member.votes)
        return f"{votes_text(member)}: {tally}"
    if member.peers:
        matches = (f"{member_name(peer.member)}:{peer.match_index}" for peer in member.peers)
        return f"match {' '.join(matches)}"
    return f"follows {member_name(member.leader)}" if member.leader else "no known leader"


_RESULT_LABELS = {
    "timed out: nobody can say": "(timed out)",
    "nobody listens there": "(the member is down)",
}
"""Display text for results whose own wording is fixed, because scenes and programs compare it."""


def client_response_text(client: ClientView) -> str:
    """The response that a client received: `✓ done set at 4`."""
    status = f"{OUTCOMES.get(client.outcome, '•')} {outcome_text(client.outcome)}"
    result = _RESULT_LABELS.get(client.result, client.result)
    return f"{status} {result}" if result not in ("", client.outcome) else status


def with_citation(narration: Narration) -> str:
    """`S2 voted for S1 in term 1. [Raft §5.2]`."""
    if not narration.citation:
        return narration.text
    return f"{narration.text} [{narration.citation}]"


def arrival_text(packet: PacketView) -> str:
    """The time until a message arrives, or the reason why it does not."""
    if packet.blocked:
        return "✕ cut"
    if packet.held:
        return "‖ held"
    return f"in {format_ms(packet.arrives_in_ms)}" if packet.arrives_in_ms else "now"


def proxy_text(proxy: ProxyView) -> str:
    """The proxy in one line, like each member."""
    _, _, port = proxy.url.rpartition(":")
    forwards = "has no endpoints"
    if proxy.endpoints:
        forwards = f"forwards to {' '.join(proxy.endpoints)}"
    avoids = "".join(f", skips {name}" for name, _ in proxy.avoided)
    waits = "".join(f", {request} waits for {name}" for request, name in proxy.under_way)
    return f"P :{port} {forwards}{avoids}{waits}"


def no_keys_text(view: ClusterView, api: str) -> str:
    """What the pane of an empty store says."""
    can_put = view.api == api and not view.is_part
    return "no keys: P puts one" if can_put else f"no {api} keys"
