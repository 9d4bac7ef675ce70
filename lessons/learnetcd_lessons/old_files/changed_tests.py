"""Notes on work that fails today's checks, but was done for those of another version.

A note changes no points, because a student could edit the version in a handout.
"""

from learnetcd import __version__
from learnetcd.util.text import printable
from learnetcd.util.versions import release_numbers, upgrade_advice
from learnetcd_lessons.checks.verdict import ExerciseResult, headline

ADDED_LAB_TESTS = {
    "a reply arrives after the leader has moved on": "0.3.0",
    "a reply arrives after the leader has moved past its snapshot": "0.3.0",
    "a deposed leader's heartbeats keep arriving": "0.4.0",
    "a command commits despite old heartbeats": "0.4.0",
    "the retry comes much later": "0.4.0",
    "many other clients append before the retry": "0.4.0",
    "a request arrives after a thousand later ones": "0.4.0",
    "a heartbeat also arrives without its entries": "0.15.0",
    "an old request is rejected after the leader's log has shrunk": "0.15.0",
    "a deposed leader no longer names itself": "0.18.0",
}
"""Each test that was added to a released stage of the Raft lab, and in which version."""

ADDED_TESTS = {
    **ADDED_LAB_TESTS,
    "Random faults": "0.6.0",
    "Many writes in a row are lost": "0.6.0",
    "Only the lagging member is up for a long time": "0.6.0",
    "Ben receives many payments": "0.6.0",
    "The list after a compaction times out": "0.6.0",
    "The request is lost, and another order follows": "0.6.0",
    "The response is lost, and all leases end": "0.6.0",
    "Many other orders are executed": "0.6.0",
    "A write is lost among other orders": "0.6.0",
    "A response is lost among other orders": "0.6.0",
    "Many responses in a row are lost": "0.6.0",
    "Your member has not applied a deposit yet": "0.6.0",
    "Oak holds the lock for a long time": "0.6.0",
    "Each member must advertise its own client URL": "0.6.0",
    "A member must listen at its advertised peer URL": "0.6.0",
    "Keep a quorum after every command": "0.6.0",
    "Do not delete any keys": "0.6.0",
    "The scene figure7-c": "0.6.0",
    "The scene figure7-d": "0.6.0",
    "The user scales from 2 to 3 just after your list": "0.7.0",
    "The disk is full, so `save_records` raises": "0.8.0",
    "S1 has been removed from the cluster": "0.21.0",
    "Your loop does not call `self.step`": "0.21.0",
    "`self.save_records` has not run": "0.21.0",
    "Raft gets its next input": "0.21.0",
    "S1's file is intact, but": "0.21.0",
}
"""Each test that was added to a released exercise, as the first line of its failure names it."""


def added_test_note(result: ExerciseResult, version: str) -> str:
    """Say so if the failed test is newer than `version`, which is "" if unknown. Else return ""."""
    failure = headline(result.sentence)
    for name, added_in in ADDED_TESTS.items():
        is_newer = release_numbers(added_in) > release_numbers(version)
        mention = f"FAILED {name} (" if name in ADDED_LAB_TESTS else name
        if is_newer and mention in failure:
            return f'the tests changed: it fails "{name}", which learnetcd {added_in} added'
    return ""


def handout_note(result: ExerciseResult, version: str) -> str:
    """Explain a failure that the version which wrote a handout may not have found, or return ""."""
    if result.passed or version == __version__:
        return ""
    if advice := upgrade_advice(version):
        return f"the handout's tests may differ. {advice.removesuffix('.')}"
    change = added_test_note(result, version)
    if not version:
        return f"{change} (the handout is from 0.4.0 or earlier)" if change else ""
    change = change or f"the tests of learnetcd {__version__} may differ"
    return f"{change} (the handout is from {printable(version[:20])})"
