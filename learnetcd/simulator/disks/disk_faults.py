"""Disk faults: what can go wrong with a member's disk, and what that breaks or keeps.

    disk S2 full       S2 stops at its next write                 keeps all promises
    disk S2 torn       the power fails in the middle of a write   keeps all promises
    disk S2 flipped    S2 can't start from its disk any more      keeps them at the others
    disk S2 lying      syncs report success and keep nothing      breaks them: votes, entries
    disk S2 sound      it works again

A member sends a promise (a vote, an acknowledgement) only after its disk has reported the sync. So
a disk that fails openly costs a member, and no more. A disk that lies about a sync breaks the rule
on which all of Raft's safety rests.

A fault waits for its moment: the next write, the next crash, or the next start.
"""

from __future__ import annotations

from typing import ClassVar

from learnetcd.core.tracing import TraceEvent, member_name
from learnetcd.core.tracing.elections import Name
from learnetcd.fast_dataclass import fast_dataclass

SOUND, FULL, TORN, LYING, FLIPPED = "sound", "full", "torn", "lying", "flipped"

DISK_FAULTS = {
    FULL: "{me}'s disk is full: {me} stops at its next write. It keeps all that it promised, and "
    "starts again when there is room.",
    TORN: "{me} will lose power in the middle of its next write. The torn record has a wrong "
    "checksum and is cut off at the next start. No promise is lost, because {me} sends none "
    "before the sync.",
    LYING: "{me}'s disk reports syncs from now on and keeps nothing. A crash takes the votes and "
    "entries that {me} promised since: then a term can get two leaders, and a committed entry can "
    "vanish.",
    FLIPPED: "A byte in {me}'s log has changed. The checksum shows it at the next start, and {me} "
    "refuses to start from this disk. The others keep all that is committed.",
    SOUND: "{me}'s disk is sound again.",
}
"""By name: what happens, and what that breaks or keeps."""

NO_START = {
    FULL: "its disk is full: make room first (disk {me} sound)",
    FLIPPED: "the checksum of a record in its log is wrong. It can only start with an empty disk "
    "(start {me}), and must not vote before it has the log again",
}
"""By fault: why a member can't start from such a disk."""


def fault_sentence(member: int, fault: str) -> str:
    """What a fault of this member's disk means."""
    return DISK_FAULTS[fault].format(me=member_name(member))


class WriteFailed(Exception):
    """The disk could not take a write: the member stops at once, and that is no violation."""

    def __init__(self, reason: str, kept: int = 0) -> None:
        """`kept`: how many of the unsynced records reached the disk all the same."""
        super().__init__(reason)
        self.kept = kept


@fast_dataclass(slots=True)
class MemberStopped(TraceEvent):
    """A member stopped because of its machine, not by a mistake of its own."""

    source: ClassVar[str] = "learnetcd.simulator.world:World.feed"
    citation: ClassVar[str] = "etcd stops when its log can't be written"
    landmark: ClassVar[bool] = True
    reason: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        """As in: S2 stops: its disk is full."""
        return f"{me} stops: {self.reason}."
