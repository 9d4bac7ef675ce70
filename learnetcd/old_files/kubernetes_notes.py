"""The notes about Kubernetes in earlier recordings, which have a sentence but no data."""

import re
from dataclasses import replace

from learnetcd.stepping.simulator.decisions import Note

STARTS = {
    r"kubectl asks to (?P<verb>\w+) (?P<kind>\w+)(?:.* resourceVersion (?P<version>\d{1,20}))?": "",
    r"kubectl asks for (?P<kind>\w+)": "get",
    r"kubectl lists the (?P<kind>\w+)s": "list",
    r"The (?P<kind>\w+) controller compares": "reconcile",
    r"The controller manager on .* (?P<kind>Lease)": "renew",
    r"The apiserver (?:lists the|resumes its) (?P<kind>\w+)": "watch",
    r"The apiserver starts a round of (?P<kind>compaction)": "compact",
}
"""The sentences that start a call, each with its verb, or with "" if the pattern captures that."""

FAILURE = r'The apiserver responds (\d+ \w+)|The controller manager exits with the message "(.*)"'
"""The sentences that end a failed call: with an HTTP status, or with an exit message."""


def with_data(note: Note) -> Note:
    """Fill in the fields that the sentence of an old note implies. Its client stays empty."""
    if note.client:  # only newer notes have one
        return note
    for pattern, verb in STARTS.items():
        if match := re.match(pattern, note.sentence):
            version = int(match.groupdict().get("version") or 0)
            verb = verb or match["verb"]
            return replace(note, verb=verb, kind=match["kind"], resource_version=version)
    if note.sentence.endswith("database space exceeded."):
        return replace(note, outcome="500: database full")
    if match := re.match(FAILURE, note.sentence):
        status, exit_message = match.groups()
        return replace(note, outcome=status or exit_message)
    return note
