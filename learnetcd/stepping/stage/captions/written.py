"""Written captions: which of a beat's events an author's sentence is about.

    " S3 commits a client's x=1 with S1's help.       request, stored, *commit*, response

A written beat can cover many events. It takes its emphasis from the one that its words name, and
also its reason, unless the author has written one. If it names none, it has no reason.
Only an author's words are searched: a generated caption states the kind of its event.
"""

import re
from collections.abc import Sequence

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.language.storyboard import Caption
from learnetcd.stepping.stage.captions.text import BeatText
from learnetcd.view_model.model.kinds import Topic

_READS = r"read|asks\b|returns|gets|checks|lists?\b"
_REJECTS = r"reject|refus|loses|split|voted for itself"
_WINS = r"wins?\b|elect(s|ed)?\b|(becomes|makes S\d) the (new )?leader|leads\b|takes over"

WORDS = {
    "violation": r"",
    "lost-commit": r"overwr|replace|discard|erase|lost",
    "overwrite": r"overwr|replace|discard|erase|remove|truncate",
    "stale-read": rf"stale|old|{_READS}",
    "two-leaders": rf"{_WINS}|two leaders",
    "elected": rf"{_WINS}|enough|has a majority",
    "step-down": r"steps? down",
    "log-behind": _REJECTS,
    "vote-denied": _REJECTS,
    "split-vote": rf"{_REJECTS}|split",
    "defeat": rf"{_REJECTS}|gives up",
    "vote-ignored": r"ignor",
    "learner": r"learner",
    "membership": r"membership|voter|learner|joins?\b|promot|remov|adds?\b|joint",
    "expire": r"expir|runs out",
    "unknown": r"(?<!S\d )times? out|no response|unknown|gives up",
    "refused": r"refus|down",
    "rejected": r"reject|fail|error|cannot|no longer|gone|dropped",
    "compaction": r"compact|canceled|gone",
    "transaction": r"transaction|compar|lock|token|reject|fail|succeed|creates|claims|tries",
    "lease": r"lease|renew",
    "disconnect": r"disconnect",
    "notify": r"notif|event|watch|receives",
    "watch": r"watch|stream",
    "held-back": r"cannot commit|earlier term",
    "unsound-commit": r"commit",
    "indirect-commit": r"commit",
    "commit": r"commit|majority",
    "commit-learned": r"learns?\b|commit index",
    "snapshot": r"snapshot",
    "no-quorum": r"crash|fail|partition|majority|stops",
    "crash": r"crash|power|dies|stops|goes down",
    "restart": r"restart|comes? back|empty disk",
    "pause": r"pause|freeze|resume|wakes",
    "partition": r"partition|cut|isolat|link|messages",
    "heal": r"heal|reconnect|recovers",
    "rule": r"rule|bug",
    "lying-disk": r"disk|sync",
    "disk-fault": r"disk|corrupt",
    "transfer": r"transfer|hands? over|TimeoutNow",
    "pre-vote": r"pre-?vote|asks whether|would",
    "timeout": r"times? out|timeouts|expires|starts \w+ election|election begins|for votes|tries",
    "vote": r"votes? for|grants",
    "mismatch": r"reject|match|backs up|resends|catches up|whole log",
    "read": _READS,
    "local-read": _READS,
    "quorum-read": _READS,
    "read-index": r"confirm",
    "write": r"(over)?writes|write succeeds|responds|acknowledges|deletes|attaches|OK\b",
    "apply": r"appl(y|ies|ied)|replays",
    "ack": r"commit|majority",
    "lost-copy": r"lost|reach",
    "lost-write": r"lost|reach",
    "lost": r"lost",
    "stored": r"(S\d|members?|three|can) stores?\b|acknowledges?\b|to disk",
    "sync": r"f?sync",
    "append": r"append",
    "request": r"sends?\b|append|forward|client writes|accepts|drops",
    "network": r"delay|duplicate",
    "follow": r"follows?\b|as leader|becomes a follower",
    "countdown": r"lease|renew",
    "heartbeat": r"heartbeats",
    "database": r"file",
    "start": r"leader|timer",
}
"""For each topic, how the words that name it begin. The first topic that a caption names counts."""

INSTANTS = (
    "timeout",
    "vote",
    "log-behind",
    "vote-denied",
    "elected",
    "two-leaders",
    "follow",
    "step-down",
    "unknown",
    "crash",
    "violation",
)
"""The topics that one step completes."""

OUTCOMES = ("response", "elected", "crash", "restart", "partition", "heal", "action")
"""An author may describe these kinds of event in any words."""


def members_named_in(caption: Caption, members: Sequence[int]) -> tuple[int, ...]:
    """Those of some members that a caption names."""
    return tuple(member for member in members if has_phrase(caption.text, member_name(member)))


def has_phrase(text: str, phrase: str) -> bool:
    """Whether an author's text has a phrase, and not only as the start of a longer word."""
    return re.search(rf"(?<!\w){re.escape(phrase)}(?!\w)", text) is not None


def named_event(caption: Caption, events: Sequence[BeatText]) -> BeatText | None:
    """The event that a caption names. Of several with the same topic, it is the last."""
    if caption.kind:
        return next((event for event in reversed(events) if event.kind == caption.kind), None)
    by_topic = {event.topic: event for event in events}
    for topic in WORDS:
        if topic in by_topic and names_topic(caption.text, topic):
            return by_topic[topic]
    return None


def last_mentioned(caption: Caption, events: Sequence[BeatText]) -> int | None:
    """The position of the last event that a caption may be about; None if that is unclear."""
    named = named_event(caption, events)
    if named is None or not _is_instant(named, caption.text):
        return None
    # A winner's majority is not that of the no-op that it then commits.
    text = caption.text.replace("majority", "") if named.kind == "elected" else caption.text
    return max(
        position
        for position, event in enumerate(events)
        if event is named
        or event.kind in OUTCOMES
        or (event.topic in WORDS and names_topic(text, event.topic))
    )


def _is_instant(event: BeatText, text: str) -> bool:
    """Whether a caption is true from its event on, unlike "S4 catches up" or "all commit it"."""
    if event.topic == "commit":
        return not re.search(r"\b(all|each|every)\b|\. ", text, re.IGNORECASE)
    return event.topic in INSTANTS


def names_topic(caption: str, topic: Topic) -> bool:
    """Whether an author's caption has one of the words for a topic."""
    return bool(re.search(rf"\b({WORDS[topic]})", caption, re.IGNORECASE))
