"""The foreground: the beats of a live cluster that also serves background requests.

Background steps get no beats. After them, the stage shows the members and the store as they
are now. It keeps the caption and the clients of the user's last beat, which the user may still be
reading.
"""

from dataclasses import replace

from learnetcd.stepping.session.run_tree import BackgroundActivity
from learnetcd.stepping.simulator.decisions import Cancel, TellUnreachable
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.view_model.model import Beat, Frame, map_frames


class BackgroundFilter:
    """Hides background requests from one beat after another."""

    def __init__(self) -> None:
        self._last_beat: Beat | None = None
        self._hidden: set[int] = set()
        """The IDs of the requests that were in the frame after the latest background step."""

    def filter_beat(self, beat: Beat, background: BackgroundActivity) -> Beat:
        """Return the beat to show instead of the session's latest one, and remember it."""
        previous = self._last_beat
        if beat.last == background.last:  # nothing has happened since the background steps
            self._hidden = {client.id for client in beat.after.clients}
            if previous is not None and previous.last == background.after:
                shown = previous.after
                frame = replace(
                    beat.after,
                    clients=shown.clients,
                    meters=shown.meters,
                    shows_client=shown.shows_client,
                )
                return replace(previous, after=frame, board=beat.board, board_before=None)
        self._last_beat = map_frames(beat, self._without_background)
        return self._last_beat

    def _without_background(self, frame: Frame) -> Frame:
        clients = (
            client
            for client in frame.clients
            if client.id not in self._hidden and client.state != "watching"
        )
        return replace(frame, clients=tuple(clients))


def only_closes_connections(span: Span, *, hides_watchers: bool) -> bool:
    """Whether a span only notes closed connections, which real members do between two steps.

    As a beat of its own, it would replace the caption of the crash that caused it.
    """
    watchers = span.before.clients.watching if hides_watchers else ()
    return all(
        isinstance(step.decision, TellUnreachable)
        or (isinstance(step.decision, Cancel) and step.decision.request_id in watchers)
        for step in span.steps
    )
