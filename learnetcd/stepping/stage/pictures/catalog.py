"""The list of pictures, and the rule by which a run gets one."""

from __future__ import annotations

from collections.abc import Iterable

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmRequest
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.pictures.contents import RECENT_REQUESTS
from learnetcd.stepping.stage.pictures.database import DATABASE
from learnetcd.stepping.stage.pictures.disk import DISK
from learnetcd.stepping.stage.pictures.history import HISTORY
from learnetcd.stepping.stage.pictures.kubernetes.picture import KUBERNETES, has_objects
from learnetcd.stepping.stage.pictures.member import MEMBER
from learnetcd.stepping.stage.pictures.store import STORE

RAFT = "raft"
"""The picture of the cluster, which is drawn from frames and has no board."""

LOGS = "logs"
"""Another layout of Raft's frames, in which the logs take the whole stage."""

PICTURES = {
    picture.name: picture for picture in (STORE, HISTORY, KUBERNETES, DISK, MEMBER, DATABASE)
}

ABOUT_A_MEMBER = (DISK.name, MEMBER.name, DATABASE.name)

LABELS = {RAFT: "Show Raft", LOGS: "Show the logs"} | {
    name: picture.label for name, picture in PICTURES.items()
}
"""The button that leads to each picture."""

TITLES = {
    RAFT: "Raft",
    MEMBER.name: "Inside a member",
    LOGS: "Logs",
    STORE.name: "Store",
    DISK.name: "Memory and disk",
    HISTORY.name: "Requests over time",
    DATABASE.name: "Database size",
    KUBERNETES.name: "Kubernetes",
}
"""The names in the player's list of pictures."""


def available_pictures(own: str, *, has_requests: bool) -> tuple[str, ...]:
    """The pictures that have something to show in a run."""
    names = {own, RAFT, LOGS, DISK.name}
    if has_requests:
        names |= {MEMBER.name, STORE.name, HISTORY.name, DATABASE.name}
    return tuple(name for name in TITLES if name in names)


def source_of_beats(picture: str) -> str:
    """The picture whose beats and captions a picture shows."""
    return RAFT if picture == LOGS else picture


def next_picture(
    picture: str,
    own: str,
    *,
    has_requests: bool,
    has_programs: bool = False,
    has_recovery: bool = False,
    is_scene: bool = False,
) -> str:
    """The picture that follows another, in a cycle that starts with the run's `own`."""
    cycle = [own, HISTORY.name, RAFT] if has_programs else [own, RAFT]
    if has_recovery and not is_scene:
        cycle.append(DISK.name)
    if has_requests and not is_scene:
        cycle.append(MEMBER.name)
    if has_requests and own not in PICTURES:
        cycle.append(STORE.name)
    cycle.append(LOGS)
    if has_requests:
        cycle.append(MEMBER.name)  # a scene's own subject comes first
    cycle = list(dict.fromkeys(cycle))
    if picture not in cycle:
        return RAFT
    return cycle[(cycle.index(picture) + 1) % len(cycle)]


def default_picture(world: World, *, is_scene: bool = False) -> str:
    """Choose the picture for a run that names none, given the world at its end.

    A run with Kubernetes objects shows those, and one with recent v3 requests shows the store. But
    a scene (such as an exercise's file), real members and a cluster that uses v3 by default keep
    showing Raft.
    """
    if has_objects(world):
        return KUBERNETES.name
    if world.clients.states:  # the clients of a program
        return STORE.name
    if is_scene or world.setup.api == V3 or world.setup.beginnings:
        return RAFT
    requests = [record.request for record in world.clients.latest(RECENT_REQUESTS)]
    return STORE.name if any(isinstance(request, V3Request) for request in requests) else RAFT


def picture_of_new_cluster(world: World, typed: Iterable[ClientRecord]) -> str:
    """Choose the picture for a cluster that the user drives, given the typed requests.

    Keys and clicks follow a request through Raft, whereas a typed command shows its effect on the
    store. A read has no effect, so reading back a key does not change the picture.
    """
    messages = (record.request.message for record in typed if isinstance(record.request, V3Request))
    has_effect = any(not isinstance(message, RangeRequest | AlarmRequest) for message in messages)
    picture = default_picture(world, is_scene=True)
    return STORE.name if has_effect and picture == RAFT else picture
