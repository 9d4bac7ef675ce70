"""An event as a run records it, before any cluster has a hook for it.

    events.LeaderLearned(*at("S1", RAFT, "{member} follows {leader}."), leader=member("S2"), term=1)

Forks share their past, so a recorded event has only stand-ins for members, requests and messages.
`api.handles.bind` replaces those with one cluster's objects, and adds the time and the step.
"""

from typing import TYPE_CHECKING, Any, NamedTuple, cast

from learnetcd.events import Origin

if TYPE_CHECKING:
    from learnetcd.events import Member, Message, Request

RAFT = "learnetcd.tiny.raft:Raft"
MEMBER = "learnetcd.tiny.member:Member"
SERVER = "learnetcd.tiny.server:handle_client"
WAL = "learnetcd.tiny.wal:Wal"
STORE = "learnetcd.tiny.store:Store"
V3_STORE = "learnetcd.tiny.v3.store:Store"
V3_MEMBER = "learnetcd.tiny.etcd:Etcd"
READS = "learnetcd.tiny.v3.reads:Reads"
LAYER = "learnetcd.tiny.cluster.membership:Membership"
NETWORK = "learnetcd.tiny_stepper.simulator.world:World"
SAFETY = "learnetcd.tiny_stepper.simulator.safety:Safety"


class MemberName(str):
    """The stand-in for a member."""

    __slots__ = ()


class RequestId(int):
    """The stand-in for a request."""

    __slots__ = ()


class SentMessage(NamedTuple):
    """The stand-in for a message."""

    id: str
    envelope: Any
    is_lost_at_once: bool = False


def at(name: str, source: str, sentence: str) -> tuple[int, int, Member, Origin]:
    """The fields that every event begins with. The sentence names the others in braces."""
    return 0, 0, member(name), Origin(sentence, source)


def member(name: str) -> Member:
    """The value for a field that holds a member."""
    return cast("Member", MemberName(name))


def request(id_: int) -> Request:
    """The value for a field that holds a request."""
    return cast("Request", RequestId(id_))


def message(sent: SentMessage) -> Message:
    """The value for a field that holds a message."""
    return cast("Message", sent)
