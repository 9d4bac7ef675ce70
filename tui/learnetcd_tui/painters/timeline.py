"""The timeline: a clickable track of the nearby beats, in which idle time is folded.

     Click to rewind ──── S1 leads ──── put x=1 ───── S1 crashes ──◉── (S2 leads) ─

It leaves out no label between two that it shows, so a restart always follows its crash.
"""

from bisect import bisect_left

from learnetcd.view_model.layout.idle_beats import unfolded_beats
from learnetcd.view_model.model import StageView
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line
from learnetcd_tui.painters.state import StageState

HEADING = " Click to rewind "
UNLABELED_KINDS = ("start", "commit", "timeout")


def draw_timeline(state: StageState, width: int, height: int) -> list[Line]:
    """Draw the track. If it is too long, each `…` leads to that end of the run."""
    view = state.view
    numbers = sorted({*unfolded_beats(view.stops), view.number})
    if len(numbers) == 1:
        return []
    room = width - len(HEADING) - len("…… ")
    current = bisect_left(numbers, view.number)
    shown: dict[int, Line] = {}
    for position in sorted(range(len(numbers)), key=lambda position: abs(position - current)):
        stop = _draw_stop(state, numbers[position])
        room -= stop.width
        if room < 0:
            break
        shown[numbers[position]] = stop
    for end in (numbers[0], numbers[-1]):
        shown.setdefault(end, Line("…", "dim", Target("beat", index=end)))
    track = Line(HEADING, "dim")
    for number in sorted(shown):
        track.append(shown[number])
    return [track][:height]


def _draw_stop(state: StageState, number: int) -> Line:
    view = state.view
    stop = view.stops[number]
    target = Target("beat", index=number)
    line = Line("─", "link", target)
    is_ahead = _is_ahead(number, view)
    is_secret = (number == view.number and state.is_in_flight) or (state.hides_future and is_ahead)
    if stop.label and not is_secret and stop.kind not in UNLABELED_KINDS:
        # A bare "S1 crashes" would read as if S1 were down.
        line.add(f" ({stop.label}) " if is_ahead else f" {stop.label} ", "dim", target)
    return line.add("◉", "key") if number == view.number else line


def _is_ahead(number: int, view: StageView) -> bool:
    """Whether a stop's label is still to come. A single step can end before its beat does."""
    if number != view.number:
        return number > view.number
    stop = view.stops[number]
    return view.beat.last < stop.step and view.beat.label != stop.label
