"""The picture Data for a scene: what its named clients believe, drawn by `view_model.store`."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import override

from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.drawing.frames.v3_versions import KeyspaceVersions
from learnetcd.tiny_stepper.narration.beats.exchanges import exchange_of
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.narration.beats.stores import (
    before_compaction,
    is_cut_off,
    lease_times_ms,
)
from learnetcd.tiny_stepper.simulator.client import CLIENT, Request
from learnetcd.view_model.model.board import Board, CountdownRing
from learnetcd.view_model.model.sentence import READER
from learnetcd.view_model.store.board import draw_run
from learnetcd.view_model.store.cards import countdown_ring
from learnetcd.view_model.store.exchanges import Exchange
from learnetcd.view_model.store.run import StoreClient, StoreRun


@dataclass(frozen=True)
class SceneRun(StoreRun):
    """The store and its clients at the last of some moments."""

    moments: Sequence[Moment]
    since: Moment

    @override
    def countdown(self, lease: int, ttl_s: int) -> CountdownRing:
        for moment in reversed(self.moments):
            if (left_ms := lease_times_ms(moment).get(lease)) is not None:
                ring = countdown_ring(left_ms, ttl_s)
                if moment is self.moments[-1]:
                    return ring
                return CountdownRing(ring.fraction, "?", measures="stopped-time")
        return CountdownRing(1.0, "?", measures="stopped-time")

    @override
    def had_lease(self, lease: int) -> bool:
        stores = (state.keyspace for state in self.since.states.values())
        return any(store and lease in store.leases for store in stores)


def draw_beliefs(store: Keyspace, moments: Sequence[Moment], since: Moment) -> Board:
    """Draw a store. Requests without a client's name only set the scene, and get no card."""
    now = moments[-1]
    requests = [request for request in now.requests if request.v3]
    by_name: dict[str, list[Exchange]] = {_name(request): [] for request in requests}
    exchanges = []
    for request in sorted(requests, key=_last_news_ms):
        exchanges.append(exchange_of(request, now, since))
        by_name[_name(request)].append(exchanges[-1])
    by_name.pop(CLIENT, None)
    clients = tuple(StoreClient(name, tuple(own), is_named=True) for name, own in by_name.items())
    stores = {name: state.keyspace for name, state in now.states.items() if state.keyspace}
    revisions = {now.id_of(name): own.revision for name, own in stores.items()}
    cut_off = [now.id_of(name) for name in stores if is_cut_off(name, now)]
    versions = KeyspaceVersions(store, before_compaction(moments, store.compacted))
    return draw_run(
        SceneRun(
            versions, tuple(exchanges), clients, revisions, min(cut_off, default=0), moments, since
        )
    )


def _name(request: Request) -> str:
    return READER if request.job else request.client


def _last_news_ms(request: Request) -> int:
    if request.verb == "watch" or request.answered_ms is None:
        return request.sent_ms
    return request.answered_ms
