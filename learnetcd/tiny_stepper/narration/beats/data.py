"""The picture Data for a run: which store and which clients it shows.

A scene shows what its clients believe (`beliefs`). Any other run may be of wrong code, so it shows
the latest requests and responses, and where each watcher really is (`frames.v3_board`).
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_board import draw_store
from learnetcd.tiny_stepper.drawing.frames.v3_clients import Cursor, Exchange, Replica
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import version_of
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.narration.beats.stores import (
    before_compaction,
    furthest,
    is_cut_off,
    lease_times_ms,
)
from learnetcd.tiny_stepper.narration.captions.output import last_lines, output_since
from learnetcd.tiny_stepper.narration.captions.v3 import RULES
from learnetcd.tiny_stepper.simulator.client import CLIENT, Request
from learnetcd.tiny_stepper.simulator.v3_client import PROGRESS_AFTER_MS
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.focus.boards import with_boards
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import REVISION_AXIS, Board, BoardRow, Text
from learnetcd.view_model.model.sentence import READER

MAX_CLIENTS = 2
MAX_WATCHERS = 2

ASIDES = {
    "refused": "To kubectl, this is a Conflict, and the revision is the resourceVersion.",
    "compaction": "In Kubernetes, this is a 410 Gone. The client must list again, and then watch.",
    "stale-read": "A serializable read asks no other member, so it can be stale. "
    "kube-apiserver uses linearizable reads, which are etcd's default.",
}
"""The line below a response's caption, by its topic."""
STORE_RULES = {request.__name__.lower(): rule for request, rule in RULES.items()}
"""The reason for a scene's caption about one of the store's methods, in place of Raft's."""
INVITATION = "Press $ to type an etcdctl command, such as: put x 1"
ONLY_V3 = "This is the v3 store. It shares no keys with the v2 store."
NO_WILDCARDS = "To etcd, * is just a character. For many keys, leave it out and add --prefix."
SILENCE = "A member that is cut off learns of no change, so its watchers get none."
MOVED = "No error told {} to move. To get one, etcd's Go clients use WithRequireLeader."
OWN_LEASE = "This lease is etcd's own. A Kubernetes Lease is an ordinary key, without a TTL."
NEW_LEADER = "Nobody could renew without a leader, so each lease gets its whole TTL again."


def with_data(
    beat: Beat, moments: Sequence[Moment], member: str = "", *, shows_lag: bool = False
) -> Beat:
    """Show a member's store, by default that of the one that has applied the most.

    `shows_lag` adds a row for each member that has been cut off, for a view without the cluster.
    """
    earlier = moments[: beat.first] or moments
    before = _draw(earlier, member, earlier[-1], shows_lag)
    beat = with_boards(beat, before, _draw(moments, member, earlier[-1], shows_lag))
    written = moments[-1].written
    if beat.written_caption and written and not written.why and written.about in STORE_RULES:
        beat = replace(beat, why=STORE_RULES[written.about], citation="")
    aside = ASIDES.get(beat.topic, "") if beat.kind == "response" else ""
    if any(map(_has_wildcard, moments[-1].requests[len(earlier[-1].requests) :])):
        aside = NO_WILDCARDS
    for request in moments[-1].requests[len(earlier[-1].requests) :]:
        aside = _note_on(request, moments[-1]) or aside
    if beat.kind == "elected" and lease_times_ms(moments[-1]):
        aside = NEW_LEADER
    watches = filter(_is_watching, moments[-1].requests)
    if beat.kind == "partition" and any(is_cut_off(watch.name, moments[-1]) for watch in watches):
        aside = SILENCE
    if beat.kind in ("idle", "wait") and moments[-1].lasting_leader:
        seconds = (beat.after.now_ms - beat.before.now_ms) / 1000
        caption = f"{seconds:.1f} s pass, and no key changes."
        for sent in moments[-1].requests:
            is_due = beat.before.now_ms < sent.sent_ms + PROGRESS_AFTER_MS <= beat.after.now_ms
            if is_due and "progress" in sent.options and sent.response.state == "waiting":
                caption += f" {sent.client} asks for a progress notification."
        beat = replace(beat, caption=caption)
        aside = INVITATION if beat.kind == "idle" else ""
    elif not (aside or moments[-1].requests):
        aside = INVITATION
    if moments[-1].requests and not moments[-1].uses_v3:
        aside = ONLY_V3
    output = last_lines(output_since(earlier[-1].jobs, moments[-1].jobs))
    return replace(beat, aside=output or aside)


def _note_on(request: Request, now: Moment) -> str:
    """What a story's new request does not show by itself."""
    if request.job or request.client in (CLIENT, READER):
        return ""
    if isinstance(request.message, api.Grant):
        return OWN_LEASE
    for old in now.requests[: request.id - 1]:
        is_silent = old.response.state == "waiting" and is_cut_off(old.name, now)
        if is_silent and old.client == request.client and old.verb == request.verb == "watch":
            return MOVED.format(request.client)
    return ""


def _has_wildcard(request: Request) -> bool:
    match request.message:
        case api.Range(keys) | api.Watch(keys) | api.Delete(keys):
            return keys.start.endswith("*")
    return False


def _draw(moments: Sequence[Moment], member: str, since: Moment, shows_lag: bool) -> Board:
    """Only an event that has arrived after `since` gets an arrow."""
    now = moments[-1]
    state = now.states[member] if member else furthest(now)
    store = state.keyspace
    if store is None:
        down = BoardRow("empty", "", notes=(Text(f"{state.name} is down", "bad"),))
        return build_board(REVISION_AXIS, [""], [down])
    if moments[0].is_scripted:
        from learnetcd.tiny_stepper.narration.beats import beliefs  # lazy: only scenes need it

        return beliefs.draw_beliefs(store, moments, since)
    # A client's later request replaces its earlier one, and a resumed watch its predecessor.
    calls: dict[object, Request] = {}
    watches: dict[object, Request] = {}
    for request in now.requests:
        if request.verb == "watch" and isinstance(message := request.message, api.Watch):
            key = request.client, message.keys
            if (
                request.client == CLIENT
                and key in watches
                and watches[key].response.state == "waiting"
            ):
                watches[request.id] = request  # a program may watch the same keys twice
            else:
                watches[key] = request
        elif request.v3 and request.client == CLIENT:  # a program may race itself at two members
            calls[request.client, request.name] = request
        elif request.v3:
            calls[request.client] = request
    return draw_store(
        store,
        [_exchange(request) for request in _latest(calls, MAX_CLIENTS)],
        [_cursor(request, now, since) for request in _latest(watches, MAX_WATCHERS)],
        left_ms=lease_times_ms(moments[-1]),
        uncompacted=before_compaction(moments, store.compacted),
        owner=f"{state.name}'s",
        replicas=list(_once_cut_off(moments)) if shows_lag else (),
    )


def _once_cut_off(moments: Sequence[Moment]) -> Iterator[Replica]:
    now = moments[-1]
    for name, state in now.states.items():
        if state.keyspace and any(is_cut_off(name, moment) for moment in moments):
            yield Replica(name, state.keyspace.revision, is_cut_off(name, now))


def _latest[Key](requests: dict[Key, Request], count: int) -> list[Request]:
    """The latest ones, in an order that stays the same while their clients take turns."""
    latest = sorted(request.id for request in requests.values())[-count:]
    return [request for request in requests.values() if request.id in latest]


def _exchange(request: Request) -> Exchange:
    response = request.response
    error = "" if response.v3 else response.text
    remark = f"stale: {request.name} lacks {request.missed}" if request.missed else ""
    client = f"{request.client} at {request.name}"
    return Exchange(client, request.message, response.v3, error, remark, tuple(request.options))


def _cursor(watch: Request, now: Moment, since: Moment) -> Cursor:
    message = watch.message
    assert isinstance(message, api.Watch)
    seen = len(since.requests[watch.id - 1].notices) if watch.id <= len(since.requests) else 0
    events = [event for notice in watch.notices[seen:] for event in notice.events]
    problem = ""
    if watch.response.text == api.COMPACTED:
        problem = "canceled: compacted"
    elif watch.response.state != "waiting":
        problem = watch.response.text
    elif is_cut_off(watch.name, now):
        problem = f"silent: {watch.name} is cut off"
    elif (watch.name, watch.client) in now.command.delayed_links:
        problem = "slow connection"
    whose = "Your" if watch.client == READER else f"{watch.client}'s"
    return Cursor(
        f"{whose} watch at {watch.name}",
        message.keys,
        _position(watch, message.start_revision, now),
        version_of(events[-1].kv) if events else None,
        problem,
        start=message.start_revision,
        with_latest=tuple(version_of(event.kv) for event in events[:-1]),
        received=tuple(version_of(one.kv) for notice in watch.notices for one in notice.events),
    )


def _position(watch: Request, start: int, now: Moment) -> int:
    """A watch is at its start or beyond, unless wrong code has moved it back."""
    own = [one.id for one in now.requests if one.name == watch.name and _is_watching(one)]
    next_revisions = now.states[watch.name].watchers  # in the order of their creation
    if watch.id in own and len(own) == len(next_revisions):
        next_revision = next_revisions[own.index(watch.id)]
        if next_revision < start:
            return next_revision - 1
    return max(watch.position, start - 1)


def _is_watching(request: Request) -> bool:
    return bool(request.notices) and request.response.state == "waiting"
