"""The faults that last: cut links, paused members, what is held, and disks that fail."""

from dataclasses import dataclass

type Link = tuple[str, str]
"""A sender and a receiver."""

GATES = {"delivered": "incoming messages", "synced": "fsyncs"}
"""The inputs that a member can hold, by `Cluster`'s names for them."""
DISK_FAULTS = ("lying", "sound", "torn")


@dataclass(frozen=True)
class Faults:
    """What is wrong at one moment, apart from crashes and single messages."""

    cuts: frozenset[Link] = frozenset()
    paused: frozenset[str] = frozenset()
    holds: frozenset[tuple[str, str]] = frozenset()
    """A member with one of its `GATES`, or else a link."""
    disks: frozenset[tuple[str, str]] = frozenset()
    """A member with `lying` or `torn`."""

    @property
    def has_delays(self) -> bool:
        """Whether anything has to wait until the user resumes or releases it."""
        return bool(self.paused or self.holds)

    def separates(self, first: str, second: str) -> bool:
        """Whether a link is cut in either direction, so that no request can get a reply."""
        return (first, second) in self.cuts or (second, first) in self.cuts

    def delays_messages_to(self, name: str) -> bool:
        """Whether all messages to a member stay in flight."""
        return name in self.paused or (name, "delivered") in self.holds

    def delays_fsyncs_of(self, name: str) -> bool:
        """Whether a member's fsyncs do not return."""
        return name in self.paused or (name, "synced") in self.holds

    def disturbs(self, leader: str, follower: str) -> bool:
        """Whether a leader's heartbeats may fail to reach a follower, or to get its reply."""
        is_delayed = self.delays_messages_to(follower) or (leader, follower) in self.holds
        return is_delayed or self.delays_fsyncs_of(leader) or self.separates(leader, follower)

    def disk_of(self, name: str) -> str:
        """One of `DISK_FAULTS`."""
        return dict(self.disks).get(name, "sound")


def both_ways(first: str, second: str) -> frozenset[Link]:
    """The two links between two members."""
    return frozenset({(first, second), (second, first)})
