"""Glosses: what a figure's key says about the terse labels in that figure."""

from __future__ import annotations

import re
from collections.abc import Mapping

SCENE_GLOSSES = {
    r"times out(: term \d+)?": "times out: no heartbeat has reset its timer in time",
    r"\d of \d confirm the leader": "the leader counts itself",
    r"have entry \d+\?": "have entry?: the leader checks where the logs match",
    r"ignores S\d": "ignores: it does not vote while it believes that there is a leader",
    r"has a newer log": "has a newer log: so it refuses its vote",
    r"pre-vote\?": "pre-vote?: “would you vote for me?”",
    r"read index": "read index: the entry to apply before reading",
    r"appends .*": "appends: in memory, not yet on disk",
    r".* \(to .*\)": "unnamed clients share one line",
    r".*; outdated.*": "outdated: it has not heard of the later term",
    r"S\d votes for S\d.*": "a candidate also votes for itself",
    r"no-op.*": "no-op: an empty entry",
    r"-[a-z]": "a minus sign marks a delete",
    r"catch up": "catch up: wait for the store, if it is still behind",
    r"Watch cache": "Watch cache: the apiserver's copy of the objects",
    r"\d+ . v\d": "a Deployment's value is its replicas and its image",
    r"compacted": "hatched: these revisions cannot be read or watched, but current versions stay",
    r"quota: .*": "the quota's bar follows the last record that fits",
    r"compact revision .*": "a record's number is its position, not its revision",
    r"consistent index \d+": "consistent index: the last entry that the database claims to have",
}


def glosses_for(svg: str, glosses: Mapping[str, str] = SCENE_GLOSSES) -> list[str]:
    """Select the glosses whose pattern matches a whole label in a drawing."""
    labels = re.findall(r">([^<>]+)</(?:text|tspan)>", svg)
    return [
        gloss
        for pattern, gloss in glosses.items()
        if any(re.fullmatch(pattern, label) for label in labels)
    ]
