"""Attached servers as a run of beats. Nothing is animated, because the servers do not wait."""

from bisect import bisect_left
from dataclasses import replace
from functools import lru_cache

from learnetcd.stepping.session.real.member_status import UNREACHABLE
from learnetcd.stepping.session.real.read_only import ReadableSession, ReadOnlySession
from learnetcd.stepping.session.real.remote_events import RemoteEvents, RemoteStep
from learnetcd.stepping.session.real.status_changes import STATUS
from learnetcd.stepping.session.session import StepSize
from learnetcd.stepping.stage.assembly.attached.grouping import Group, group_steps, timeline_label
from learnetcd.stepping.stage.assembly.attached.occurrences import occurrences_of
from learnetcd.stepping.stage.assembly.building import build_still_beat
from learnetcd.stepping.stage.captions import BeatText, shorten
from learnetcd.stepping.stage.frames import frame_from_view
from learnetcd.stepping.stage.pictures.catalog import LABELS
from learnetcd.view_model.focus.logs import with_log_grid
from learnetcd.view_model.model import Beat, Frame, PictureSwitch, StageView, Stop, map_frames
from learnetcd.view_model.model.occurrences import Change, Occurrence, Transit
from learnetcd.view_model.model.titles import LIVE_TITLE
from learnetcd.view_model.pictures import LOGS, RAFT, PictureCycle

CACHED_BEATS = 256

POLLED = "This comes from comparing two status reports, which give no reason and no exact time."
REMARKS = {
    "Attached": "What happened before that is not known.",
    "Unreachable": (
        "It may have stopped, be frozen, or only be cut off from this terminal. "
        "Its card and its log show what it last reported."
    ),
    "Reachable": "What it did in the meantime was not reported.",
    "Skipped": "The cards still follow each member's status, and elections are still shown.",
    "MembersChanged": "This member was the first to list the change.",
    "ClusterChanged": "Its members, terms and log indexes do not continue the earlier ones.",
    "AlarmRaised": "An alarm is an entry in the log, so it applies to every member.",
    "KeyChanged": "A watch on this member reported the change. The request itself is not visible.",
}


class AttachedRun:
    """The beats of an attached session, or of its replay."""

    def __init__(self, session: ReadableSession) -> None:
        assert isinstance(session, ReadOnlySession), "other sessions have an outline"
        self._session: ReadableSession = session
        self._source: ReadOnlySession = session
        self._grouped: RemoteEvents | None = None
        self._groups: list[Group] = []
        self._stops: tuple[Stop, ...] = ()
        self._beat = lru_cache(CACHED_BEATS)(self._build_beat)
        self._frame = lru_cache(CACHED_BEATS)(self._build_frame)

    def view(self, picture: str) -> StageView:
        """The beat that led to the current step. Within a beat, the caption is the step's own."""
        cluster = self._session.view()
        number = self._number()
        group = self._groups[number]
        step = self._source.events.at(cluster.step)
        beat = self._beat(group.headline if step.number == group.last else step, group.first, step)
        beat = replace(beat, after=frame_from_view(cluster))
        cycle = self.pictures()
        if picture not in cycle.names:
            picture = RAFT
        if picture == LOGS:
            beat = map_frames(beat, with_log_grid)
        other = cycle.neighbor(picture, +1)
        switch = None if other == picture else PictureSwitch(other, LABELS[other])
        return StageView(
            title=LIVE_TITLE,
            layers=("votes", "logs", "client"),
            beat=beat,
            number=number,
            stops=self._stops,
            can_go_back=number > 0 and not self._session.is_live,
            at_end=cluster.step >= cluster.length,
            picture=picture,
            switch=switch,
            lanes=tuple(member.id for member in cluster.members),
        )

    def pictures(self) -> PictureCycle:
        """The logs are a picture only if all of them are known."""
        has_logs = all(member.reports_log for member in self._session.view().members)
        return PictureCycle((RAFT, LOGS) if has_logs else (RAFT,))

    def beats(self, first: int, last: int | None) -> tuple[Beat, ...]:
        """The beats with the numbers `first` to `last`, for the diagram."""
        self._update()
        stop = None if last is None else max(0, last + 1)
        beats = (
            self._beat(group.headline, group.first, self._source.events.at(group.last))
            for group in self._groups[max(0, first) : stop]
        )
        lanes = {member.id for member in self._session.view().members}
        return tuple(_within_lanes(beat, lanes) for beat in beats)

    def beat_at(self, number: int) -> Beat:
        """A beat of one step alone."""
        step = self._source.events.at(number)
        beat = self._beat(step, step.number, step)
        return replace(beat, after=frame_from_view(self._source.view_at(number)))

    def next(self) -> None:
        """Go to the end of the next beat, or let a held server continue."""
        if self._session.is_live:
            self._session.forward(StepSize.MESSAGE)
            return
        self._update()
        here = self._session.view().step
        self._session.seek(next((stop.step for stop in self._stops if stop.step > here), here))

    def _number(self) -> int:
        self._update()
        return bisect_left(self._stops, self._session.view().step, key=lambda stop: stop.step)

    def _update(self) -> None:
        events = self._source.events
        if events is not self._grouped:
            self._grouped = events
            self._groups = group_steps(events.steps)
            self._stops = tuple(
                Stop(group.last, timeline_label(group.headline), "event") for group in self._groups
            )

    def _build_beat(self, headline: RemoteStep, first: int, last: RemoteStep) -> Beat:
        events = self._source.events
        steps = map(events.at, range(first, last.number + 1))
        before = self._frame(events.at(first - 1))
        return replace(
            build_still_beat(self._frame(last), _text(headline)),
            first=first,
            before=before,
            ready=before,
            occurrences=tuple(item for step in steps for item in occurrences_of(step)),
        )

    def _build_frame(self, step: RemoteStep) -> Frame:
        """Without the logs, which are slow to build, and which the diagram does not need."""
        cluster = self._source.view_at(step.number)
        members = (replace(view, entries=lambda first, last: ()) for view in step.members)
        return frame_from_view(replace(cluster, members=tuple(members), clients=step.clients[-1:]))


def _within_lanes(beat: Beat, lanes: set[int]) -> Beat:
    """Leave out what a member did whose address, and with it the lane, has passed to another."""

    def has_lane(item: Occurrence) -> bool:
        if isinstance(item, Transit):
            return all(isinstance(party, str) or party in lanes for party in item.link)
        return not isinstance(item, Change) or item.party in lanes

    kept = tuple(filter(has_lane, beat.occurrences))
    return beat if kept == beat.occurrences else replace(beat, occurrences=kept)


def _text(step: RemoteStep) -> BeatText:
    event = step.narration
    remark = REMARKS.get(step.kind, POLLED if step.line.get("cause") == STATUS else "")
    if step.kind == "Unreachable" and step.fields["absence"] != UNREACHABLE:
        remark = ""  # the sentence has the reason
    return BeatText(
        "event",
        caption=shorten(event.text),
        label=timeline_label(step),
        why=f"{event.text} {remark}".strip(),
        citation=event.citation,
        focus=(event.member,) if event.member else (),
    )
