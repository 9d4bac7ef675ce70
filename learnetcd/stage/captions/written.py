"""Written captions: which of a beat's events an author's sentence is about.

    " S3 commits a client's x=1 with S1's help.       request, stored, *commit*, response

A written beat can cover many events. It takes its emphasis from the one that its words name, and
also its reason, unless the author has written one. If it names none, it has no reason.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from learnetcd.stage.captions.text import BeatText

_READS = r"read|asks for|returns"
_REJECTS = r"reject|refus|loses"
_TIMES_OUT = r"times? out|timer|runs out|election|candidate|for (their )?votes|starts term|campaign"

WORDS = {
    "violation": r"",
    "lost-commit": r"overwr|replace|discard|erase|lost",
    "overwrite": r"overwr|replace|discard|erase|remove|truncat",
    "stale-read": rf"stale|old|{_READS}",
    "two-leaders": r"wins|elect|two leaders|leads",
    "elected": r"wins?\b|elect(s|ed)?\b|becomes (the )?leader|leads\b|takes over|are enough",
    "step-down": r"steps? down",
    "log-behind": _REJECTS,
    "vote-denied": _REJECTS,
    "defeat": rf"{_REJECTS}|gives up",
    "vote-ignored": r"ignor",
    "learner": r"learner",
    "membership": r"membership|voter|learner|joins?\b|promot|remov|adds?\b|joint",
    "expire": r"expir|runs out",
    "unknown": r"times out|timeout|no response|unknown|gives up",
    "refused": r"refus|down",
    "rejected": r"reject|fail|error|cannot|gone|too late",
    "compaction": r"compact",
    "transaction": r"transaction|compar|only if|lock|token|reject|fail|succeed",
    "lease": r"lease|renew",
    "disconnect": r"disconnect",
    "notify": r"notif|event|watch|receives",
    "watch": r"watch",
    "held-back": r"commit",
    "unsound-commit": r"commit",
    "indirect-commit": r"commit",
    "commit": r"commit|majority",
    "commit-learned": r"learns?\b|commit index",
    "snapshot": r"snapshot",
    "no-quorum": r"crash|fail|partition|majority|stops",
    "crash": r"crash|power|dies|stops",
    "restart": r"restart|comes? back|returns",
    "pause": r"pause|freez|resume|wakes",
    "partition": r"partition|cut|isolat|link",
    "heal": r"heal|reconnect",
    "rule": r"rule",
    "lying-disk": r"disk|sync",
    "disk-fault": r"disk|corrupt",
    "transfer": r"transfer|hands? over|TimeoutNow",
    "pre-vote": r"pre-?vote|asks whether|would",
    "timeout": _TIMES_OUT,
    "vote": r"votes? for|grants",
    "mismatch": r"reject|match|goes back|retries",
    "read": _READS,
    "local-read": _READS,
    "quorum-read": _READS,
    "read-index": r"confirm",
    "write": r"writes|responds|acknowledg|deletes|OK\b",
    "apply": r"appl(y|ies)",
    "ack": r"commit|majority",
    "lost-copy": r"lost|reach",
    "lost": r"lost",
    "stored": r"stores?\b|saves?\b|acknowledg|disk",
    "sync": r"f?sync",
    "append": r"append",
    "request": r"sends|append|forward|writes",
    "network": r"delay|duplicat",
    "follow": r"follows?\b",
    "countdown": r"lease|renew",
    "heartbeat": r"heartbeat",
}
"""For each topic, how the words that name it begin. The first topic that a caption names counts."""


def named_event(caption: str, events: Iterable[BeatText]) -> BeatText | None:
    """The event that a caption names. Of several with the same topic, it is the last."""
    by_topic = {event.topic: event for event in events}
    for topic, words in WORDS.items():
        if topic in by_topic and re.search(rf"\b({words})", caption, re.IGNORECASE):
            return by_topic[topic]
    return None
