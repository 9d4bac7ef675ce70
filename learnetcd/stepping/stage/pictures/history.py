"""The picture Requests of a simulated run. `view_model.requests` draws it, from the `calls`."""

from collections.abc import Hashable
from typing import override

from learnetcd.stepping.session.build_views.request_outcomes import RequestOutcomes
from learnetcd.stepping.session.ground_truth import EntryStatus
from learnetcd.stepping.session.stale_reads import missed_change
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import Caption, say
from learnetcd.stepping.stage.pictures.calls import wording
from learnetcd.stepping.stage.pictures.calls.call import may_change_key, recent_calls
from learnetcd.stepping.stage.pictures.contents import client_fault_notes
from learnetcd.stepping.stage.pictures.picture import BeatContext, Picture
from learnetcd.stepping.stage.reasons.requests import LATE_WRITE
from learnetcd.view_model.model.board import Board, Text
from learnetcd.view_model.model.sentence import Noun
from learnetcd.view_model.pictures import REQUESTS
from learnetcd.view_model.requests.board import draw_requests
from learnetcd.view_model.requests.chart import HistoryChart
from learnetcd.view_model.requests.history import RECENT, Call, History


class RunHistory(History):
    """The history at the end of a beat."""

    def __init__(self, context: BeatContext) -> None:
        self._world = context.world
        self._worlds = (*context.earlier, context.world)
        self.calls = recent_calls(context.world)
        self.total = len(context.world.clients)
        self.last_id = context.world.clients.last_id
        self.names = context.client_names
        self.background_until = context.background_until
        self.typed = context.typed_requests

    def record_of(self, call: Call) -> ClientRecord:
        """The request behind a call."""
        return self._world.clients[call.id]

    @override
    def member_faults(self) -> dict[str, str]:
        world = self._world
        return {f"S{id_}": wording.describe_member_fault(world, id_) for id_ in world.member_ids}

    @override
    def fault_during(self, call: Call) -> str:
        if call.end < self._worlds[0].step:
            return ""
        world = next((world for world in self._worlds if world.step + 1 > call.end), self._world)
        return wording.describe_member_fault(world, self.record_of(call).member)

    @override
    def client_notes(self, name: str) -> tuple[Text, ...]:
        return client_fault_notes(self._world, name)

    @override
    def is_judged(self, call: Call) -> bool:
        return not any(may_change_key(other, call, self._world) for other in self.calls)

    @override
    def has_missed_write(self, call: Call) -> bool:
        return bool(missed_change(self._world, self.record_of(call)))

    @override
    def never_commits(self, write: Call) -> bool:
        outcomes = RequestOutcomes(self._world)
        entry = outcomes.find_entry(self.record_of(write))
        return bool(entry and entry.status is EntryStatus.RULED_OUT and not outcomes.truth.risk)

    @override
    def was_applied_at(self, write: Call, step: float) -> bool:
        then = next(world for world in self._worlds if world.step >= step)
        return all(other.applied_at for other in recent_calls(then) if other.id == write.id)


def draw(context: BeatContext) -> Board:
    """Draw the keys, the clients, and the members that are in trouble."""
    return draw_requests(RunHistory(context))


def describe(context: BeatContext) -> Caption | None:
    """Report the beat's stale read if it has one, or else its latest request or response."""
    history = RunHistory(context)
    chart = HistoryChart(history)
    start = context.before.step + 1
    new = [call for call in chart.calls if _last_event_time(call) >= start]
    misfits = [call for call in new if (point := chart.point_of.get(call)) and not point.is_valid]
    if new:
        call = misfits[-1] if misfits else new[-1]
        record = history.record_of(call)
        point = chart.point_of.get(call)
        sentence = wording.build_call_caption(
            chart.actor(call), call, record, point, history.fault_during(call), context.world
        )
        return context.request_caption(sentence, record)
    known = {call.id for call in recent_calls(context.before) if call.applied_at}
    for call in chart.calls:
        takes_effect = call.applied_at and not call.had_no_effect
        if takes_effect and call.is_indeterminate_write and call.id not in known:
            write = Noun(call.text, "entry", (f"call {call.id}",))
            template = "The {write} takes effect after all, and {client} {client:are} not told."
            return say(template, LATE_WRITE, client=chart.actor(call), write=write)
    return None


def _last_event_time(call: Call) -> float:
    return call.start if call.is_pending else call.end


def progress(world: World, member: int) -> Hashable:
    """Summarize the outcomes of the requests, including those that no client has learned."""
    records = world.clients.latest(RECENT)
    has_unknown = any(record.outcome == "unknown" for record in records)
    calls = recent_calls(world) if has_unknown else []
    late = tuple(call.id for call in calls if call.has_unknown_outcome and call.applied_at)
    return tuple((record.request_id, record.outcome) for record in records), late


HISTORY = Picture(REQUESTS, draw, describe, progress)
