"""The stage as one animated SVG image, for slides and for pages that allow no scripts.

    Path("run.svg").write_text(animation(session), encoding="utf-8")

Each sprite gets a track of keyframes, and CSS plays all tracks in a loop. A program that does not
animate, or a reader who prefers reduced motion, sees the most telling frame.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Sequence

from learnetcd.errors import UserError
from learnetcd.figures.stage.board_animation import BoardAnimationBuilder
from learnetcd.figures.stage.caption import caption
from learnetcd.figures.stage.colors import DARK
from learnetcd.figures.stage.film import (
    FADE_MS,
    FLIGHT_MS,
    LAND_MS,
    Keyframe,
    KeyframeAnimation,
    Timeline,
    keyframe_css,
)
from learnetcd.figures.stage.stage_layout import Box, Layout, lay_out
from learnetcd.figures.stage.stage_sprites import (
    Layer,
    Sprite,
    build_sprites,
    cross,
    draw_message,
    draw_timer_arc,
)
from learnetcd.figures.stage.stage_still import (
    KIND_PRIORITY,
    image,
    longest_timeout,
    picture,
    timers,
)
from learnetcd.figures.svg import Markup, element
from learnetcd.session.session import Session
from learnetcd.stage import Beat, Flight, Stage

WIDTH = 800
MAX_BEATS = 60
DRAIN_MS = 1800
HOLD_MS = 600


def animation(
    session: Session, first: int | None = None, last: int | None = None, *, light: bool = False
) -> Markup:
    """The steps `first` to `last` of a run; without `light`, in the colors of the browser."""
    view = session.view()
    stage = Stage(session)
    if first is None and session.history.storyboard.question:  # open with the scene's question
        first = min(stage.opening_step() + 1, last or view.length + 1)
    session.seek(max(0, (first or 0) - 1))
    start = stage.view()
    count = sum(stop.step < (last or view.length) for stop in start.stops[start.number :])
    beats = stage.beats(start.number, start.number + min(count, MAX_BEATS))
    poster = dict(enumerate(beats, start.number)).get(stage.decisive_beat() or -1)
    session.seek(view.step)
    if beats[-1].last < (last or view.length):
        raise UserError(
            f"This run is too long for an animation, which has room for its steps up to "
            f"{beats[-1].last}. Select a part with --from and --to."
        )
    return animate_beats(beats, light=light, poster=poster)


def animate_beats(
    beats: Sequence[Beat], *, light: bool = False, poster: Beat | None = None
) -> Markup:
    """An image that opens with the end of the first beat, and then plays the others.

    `poster` is the beat that is shown where nothing may move.
    """
    film: AnimationBuilder | BoardAnimationBuilder
    if beats[0].board:
        film = BoardAnimationBuilder(beats, WIDTH)
        poster = poster or beats[-1]
        frame = film.still(beats.index(poster))
    else:
        frames = [frame for beat in beats for frame in (beat.ready, beat.after)][1:]
        film = AnimationBuilder(lay_out(frames, WIDTH), longest_timeout(frames), beats[0])
        for beat in beats[1:]:
            film.play(beat)
        poster = poster or min(
            reversed(beats), key=lambda beat: (*KIND_PRIORITY, beat.kind).index(beat.kind)
        )
        frame = picture(poster.after, film.layout, poster.subjects)
    layout = film.layout
    still = frame, caption(poster.caption, layout, 19)[0]
    rules, shapes = film.finish()
    dark = "".join(
        f'[{part}="{color}"]{{{part}:{other}}}'
        for color, other in DARK.items()
        for part in ("fill", "stroke")
    )
    style = (
        f"@media(prefers-reduced-motion:no-preference){{.still{{display:none}}"
        f".film{{display:inline}}{rules}}}"
    )
    if not light:
        style += f"@media(prefers-color-scheme:dark){{{dark}}}"
    return image(
        layout.width,
        layout.height + 68,
        " ".join(beat.caption for beat in beats),
        element("style", Markup(style)),
        element("g", *still, class_="still"),
        element("g", *shapes, class_="film", display="none"),
    )


class AnimationBuilder(KeyframeAnimation):
    """The keyframes of the cluster's sprites, recorded beat by beat."""

    def __init__(self, layout: Layout, longest_ms: int, opening: Beat) -> None:
        """Start with the frame after a beat."""
        super().__init__()
        self.layout = layout
        self.longest_ms = longest_ms
        self.arcs: dict[int, list[tuple[float, float]]] = defaultdict(list)
        self.visible: set[Sprite] = set()
        """The sprites that are on the screen, without the messages."""
        self.messages: dict[str, Sprite] = {}
        """The messages that rest on their links."""
        resting = layout.resting_positions(opening.after)
        for message in opening.after.messages:
            if message.id in resting:
                sprite = self.messages[message.id] = self._make_unique(
                    draw_message(message, layout)
                )
                self._fade(sprite, 0, resting[message.id], 1)
        self._swap_sprites(opening, {}, 0)
        self._show_caption(opening, layout, 0)

    def play(self, beat: Beat) -> None:
        """Timers drain, messages travel, and each member changes when its message arrives."""
        before, ready = (timers(frame, self.longest_ms) for frame in (beat.before, beat.ready))
        drained = max(left - ready[member] for member, left in before.items())
        begins = self.now
        if drained > 0.02:
            begins += DRAIN_MS * drained
        for member, left in ready.items():
            self.arcs[member] += [(self.now, before[member]), (begins, left)]
        arrivals: dict[int, float] = {}
        ends = [begins]
        for flight in sorted(beat.flights, key=lambda flight: flight.departs):
            message = flight.message
            if {message.sender, message.receiver} <= self.layout.positions.keys():
                departs = arrivals.get(message.sender, begins) if flight.departs else begins
                if not flight.start:
                    departs += self._pause_at_majority(beat, message.sender)
                ends.append(self._move_message(beat, flight, departs + 2 * FADE_MS))
                if flight.fate == "arrives":
                    arrivals[message.receiver] = ends[-1]
        ends.append(self._swap_sprites(beat, arrivals, begins))
        self._show_caption(beat, self.layout, max(ends))

    def _keyframe_rules(self) -> list[Timeline]:
        """The timers' arcs drain continuously, so they are not sprites."""
        timelines = super()._keyframe_rules()
        ring = 2 * math.pi * (self.layout.radius + 6)
        for member, lengths in self.arcs.items():
            at = keyframe_css(Keyframe(0, self.layout.positions[member], 1))
            shape = draw_timer_arc(self.layout.radius, 1)
            steps = [(ms, f"{at};stroke-dashoffset:{ring * (1 - n):.0f}") for ms, n in lengths]
            timelines.append((Layer.TIMER, shape, steps))
        return timelines

    @staticmethod
    def _pause_at_majority(beat: Beat, member: int) -> int:
        """A meter that reaches the majority is seen for a moment before its effect."""
        old, new = (
            {(meter.kind, meter.owner, meter.index) for meter in frame.meters if meter.reached}
            for frame in (beat.ready, beat.after)
        )
        has_new_majority = any(owner == member for _, owner, _ in new - old)
        return HOLD_MS if has_new_majority else 0

    def _move_message(self, beat: Beat, flight: Flight, departs: float) -> float:
        """Move one message, and return when it stops."""
        message = flight.message
        layout = self.layout
        arrives = departs + FLIGHT_MS
        sprite = self.messages.pop(message.id, None)
        if sprite is None:
            sprite = self._make_unique(draw_message(message, layout))
            self._fade(sprite, departs - FADE_MS, layout.position_on_link(message, flight.start), 1)
        keys = self.tracks[sprite]
        rests = layout.resting_positions(beat.after).get(message.id)
        goal = rests or layout.position_on_link(message, flight.end)
        keys += [Keyframe(departs, keys[-1].at, 1), Keyframe(arrives, goal, 1)]
        if flight.fate == "lost":
            mark = self._make_unique(cross(Box(0, 0), 12))
            self._fade(mark, arrives, goal, 1)
            self._fade(mark, arrives := arrives + HOLD_MS, goal, 0)
        if rests:
            self.messages[message.id] = sprite
        else:
            self._fade(sprite, arrives, goal, 0)
        return arrives

    def _swap_sprites(self, beat: Beat, arrivals: dict[int, float], begins: float) -> float:
        """Replace the sprites that differ after a beat, and return when the last one has."""
        after = list(build_sprites(beat.after, self.layout, beat.subjects))
        latest = begins
        tiles = {one.at for one in self.visible if one.depth is Layer.TILE}
        for sprite in [*sorted(self.visible - set(after)), *after]:
            ms = begins if sprite.depth is Layer.BACKDROP else arrivals.get(sprite.owner, begins)
            if sprite.depth in (Layer.MEMBER, Layer.TILE):
                ms += self._pause_at_majority(beat, sprite.owner)
            if sprite not in after:
                self._fade(sprite, ms, sprite.at, 0)
            elif sprite.depth is Layer.TILE and self.visible and sprite.at not in tiles:
                self._fade(sprite, ms, self.layout.positions[sprite.owner], 1)  # from its member
                self.tracks[sprite].append(Keyframe(ms + FADE_MS + LAND_MS, sprite.at, 1))
            elif sprite not in self.visible:
                self._fade(sprite, ms, sprite.at, 1)
            latest = max(latest, ms)
        for member, left in timers(beat.after, self.longest_ms).items():
            ms = arrivals.get(member, begins) + self._pause_at_majority(beat, member)
            lengths = self.arcs[member]
            previous = left
            if lengths:
                _, previous = lengths[-1]
            lengths += [(ms, previous), (ms + LAND_MS, left)]
        self.visible = set(after)
        return latest

    def _make_unique(self, markup: Markup) -> Sprite:
        """A moving sprite needs a track of its own, even if another one looks the same."""
        return Sprite(Layer.MESSAGE, markup, owner=len(self.tracks))
