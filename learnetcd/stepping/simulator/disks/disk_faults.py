"""Disk faults, and how each one affects Raft's safety guarantees.

    disk S2 full       S2 stops at its next write                 safe
    disk S2 torn       the power fails in the middle of a write   safe
    disk S2 flipped    S2 can no longer start from its disk       safe on the other members
    disk S2 lying      syncs succeed but persist nothing          unsafe: loses votes and entries
    disk S2 sound      the disk works again

A member sends a vote or an acknowledgement only after its disk has confirmed the sync. A disk that
fails visibly therefore costs the cluster one member and nothing more. A disk that falsely confirms
a sync, however, breaks the assumption on which all of Raft's safety depends.

A fault stays latent until the next write, crash or restart.
"""

from typing import ClassVar

from learnetcd.etcd.tracing import TraceEvent, member_name
from learnetcd.etcd.tracing.event import Name
from learnetcd.util.fast_dataclass import fast_dataclass

SOUND = "sound"
FULL = "full"
TORN = "torn"
LYING = "lying"
FLIPPED = "flipped"

DISK_FAULTS = {
    FULL: "{me}'s disk is full: {me} will stop at its next write. It loses nothing that it "
    "acknowledged, and can restart once there is space.",
    TORN: "{me} will lose power in the middle of its next write. The torn record will fail its "
    "checksum and be truncated at restart. This is safe, because {me} acknowledges nothing "
    "before the fsync.",
    LYING: "{me}'s disk now reports fsyncs without saving anything. A crash will lose votes and "
    "entries that {me} has acknowledged, so a term can get two leaders and a committed entry can "
    "disappear.",
    FLIPPED: "A byte in {me}'s WAL is corrupt. The checksum will reveal it at restart, and {me} "
    "will refuse to start from this disk. Only other members' copies of its entries remain.",
    SOUND: "{me}'s disk works again.",
}
"""For each fault, a description of what happens and which guarantees survive."""

FAULT_LABELS = {
    FULL: "disk is full",
    TORN: "next write tears",
    LYING: "disk lies",
    FLIPPED: "WAL is corrupt",
}
"""What views say about a member for as long as its disk has the fault."""

STARTUP_FAULTS = {
    FULL: "its disk is full. Free some space first with `disk {me} sound`",
    FLIPPED: "a record in its WAL is corrupt. It can start only with an empty disk "
    "(`start {me} empty`), which is safe only after you remove it and add it again",
}
"""The faults that prevent a member from starting, with the reason for each."""


def describe_fault(member: int, fault: str) -> str:
    """Describe a fault in this member's disk."""
    return DISK_FAULTS[fault].format(me=member_name(member))


class WriteFailedError(Exception):
    """A write failed, so the member stops immediately. This is not an invariant violation."""

    def __init__(self, reason: str, kept: int = 0) -> None:
        """`kept` is the number of unsynced records that reached the disk anyway."""
        super().__init__(reason)
        self.kept = kept


@fast_dataclass(slots=True)
class MemberStopped(TraceEvent):
    """A member stopped because of a machine fault rather than a bug."""

    source: ClassVar[str] = "learnetcd.stepping.simulator.world:World.feed"
    citation: ClassVar[str] = "etcd stops when it cannot write its WAL"
    landmark: ClassVar[bool] = True
    reason: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        """Describe the event, as in `S2 stops: its disk is full`."""
        return f"{me} stops: {self.reason}."
