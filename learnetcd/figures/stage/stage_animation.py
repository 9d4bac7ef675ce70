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
    CAPTION_SIZE,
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
    image,
    kind_rank,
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
"""How long a full timer takes to run out."""
HOLD_MS = 600
"""How long a new majority or a lost message stays in view."""


def animation(
    session: Session, first: int | None = None, last: int | None = None, *, light: bool = False
) -> Markup:
    """Animate the steps `first` to `last`; without `light`, in the colors of the browser."""
    view = session.view()
    stage = Stage(session)
    if first is None and session.history.storyboard.question:  # open with the scene's question
        first = min(stage.opening_step() + 1, last or view.length + 1)
    session.seek(max(0, (first or 0) - 1))
    start = stage.view()
    last_step = last or view.length
    count = sum(stop.step < last_step for stop in start.stops[start.number :])
    beats = stage.beats(start.number, start.number + min(count, MAX_BEATS))
    beats_by_number = dict(enumerate(beats, start.number))
    decisive = stage.decisive_beat()
    poster = beats_by_number.get(decisive) if decisive else None
    session.seek(view.step)  # leave the session where it was
    if beats[-1].last < last_step:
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
        frames = [frame for beat in beats for frame in (beat.ready, beat.after)]
        del frames[0]  # only the end of the first beat is shown
        film = AnimationBuilder(lay_out(frames, WIDTH), longest_timeout(frames), beats[0])
        for beat in beats[1:]:
            film.play(beat)
        poster = poster or min(reversed(beats), key=lambda beat: kind_rank(beat.kind))
        frame = picture(poster.after, film.layout, poster.subjects)
    layout = film.layout
    poster_caption, _ = caption(poster.caption, layout, CAPTION_SIZE)
    rules, shapes = film.finish()
    return image(
        layout.width,
        layout.height + 68,  # room for the captions
        " ".join(beat.caption for beat in beats),
        element("style", _style_sheet(rules, light=light)),
        element("g", frame, poster_caption, class_="still"),
        element("g", *shapes, class_="film", display="none"),
    )


def _style_sheet(rules: str, *, light: bool) -> Markup:
    """Return CSS that swaps the poster for the film, and the light colors for the dark ones."""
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
    return Markup(style)


class AnimationBuilder(KeyframeAnimation):
    """The keyframes of the cluster's sprites, recorded beat by beat."""

    def __init__(self, layout: Layout, longest_ms: int, opening: Beat) -> None:
        """Start with the frame after a beat."""
        super().__init__()
        self.layout = layout
        self.longest_ms = longest_ms
        self.arcs: dict[int, list[tuple[float, float]]] = defaultdict(list)
        """The keyframes of each member's timer: a time, and the fraction that is left then."""
        self.visible: set[Sprite] = set()
        """The sprites that are on the screen, without the messages."""
        self.messages: dict[str, Sprite] = {}
        """The messages that rest on their links."""
        resting = layout.resting_positions(opening.after)
        for message in opening.after.messages:
            if message.id in resting:
                sprite = self._make_unique(draw_message(message, layout))
                self.messages[message.id] = sprite
                self._fade_in(sprite, 0, resting[message.id])
        self._swap_sprites(opening, arrivals={}, begins=0)
        self._end_beat(opening, layout, ends=0)

    def play(self, beat: Beat) -> None:
        """Timers drain, messages travel, and each member changes when its message arrives."""
        begins = self._drain_timers(beat)
        arrivals: dict[int, float] = {}
        ends = [begins]
        for flight in sorted(beat.flights, key=lambda flight: flight.departs):
            message = flight.message
            if {message.sender, message.receiver} <= self.layout.positions.keys():
                # A message that departs later in the beat reacts to one that its sender received.
                departs = arrivals.get(message.sender, begins) if flight.departs else begins
                if not flight.start:
                    departs += self._pause_at_majority(beat, message.sender)
                ends.append(self._move_message(beat, flight, departs + 2 * FADE_MS))
                if flight.fate == "arrives":
                    arrivals[message.receiver] = ends[-1]
        ends.append(self._swap_sprites(beat, arrivals, begins))
        self._end_beat(beat, self.layout, max(ends))

    def _drain_timers(self, beat: Beat) -> float:
        """Show the time that passes before a beat's first event, and return when that is done."""
        before = timers(beat.before, self.longest_ms)
        ready = timers(beat.ready, self.longest_ms)
        drained = max(left - ready[member] for member, left in before.items())
        ends = self.now
        if drained > 0.02:  # less is not worth waiting for
            ends += DRAIN_MS * drained
        for member, left in ready.items():
            self.arcs[member] += [(self.now, before[member]), (ends, left)]
        return ends

    def _timelines(self) -> list[Timeline]:
        """Add the timers' arcs, which drain continuously and so are not sprites."""
        timelines = super()._timelines()
        circumference = 2 * math.pi * (self.layout.radius + 6)
        for member, lengths in self.arcs.items():
            at = keyframe_css(Keyframe(0, self.layout.positions[member], opacity=1))
            shape = draw_timer_arc(self.layout.radius, 1)
            steps = []
            for ms, left in lengths:
                offset = circumference * (1 - left)
                steps.append((ms, f"{at};stroke-dashoffset:{offset:.0f}"))
            timelines.append((Layer.TIMER, shape, steps))
        return timelines

    @staticmethod
    def _pause_at_majority(beat: Beat, member: int) -> int:
        """Return how long a member waits, so that its new majority is seen before the effect."""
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
            self._fade_in(sprite, departs - FADE_MS, layout.position_on_link(message, flight.start))
        keys = self.tracks[sprite]
        rests = layout.resting_positions(beat.after).get(message.id)
        goal = rests or layout.position_on_link(message, flight.end)
        keys += [Keyframe(departs, keys[-1].at, opacity=1), Keyframe(arrives, goal, opacity=1)]
        if flight.fate == "lost":
            mark = self._make_unique(cross(Box(0, 0), 12))
            self._fade_in(mark, arrives, goal)
            arrives += HOLD_MS
            self._fade_out(mark, arrives, goal)
        if rests:
            self.messages[message.id] = sprite
        else:
            self._fade_out(sprite, arrives, goal)
        return arrives

    def _swap_sprites(self, beat: Beat, arrivals: dict[int, float], begins: float) -> float:
        """Replace the sprites that differ after a beat, and return when the last one has."""
        after = list(build_sprites(beat.after, self.layout, beat.subjects))
        latest = begins
        tiles = {sprite.at for sprite in self.visible if sprite.depth is Layer.TILE}
        for sprite in [*sorted(self.visible - set(after)), *after]:
            ms = begins if sprite.depth is Layer.BACKDROP else arrivals.get(sprite.owner, begins)
            if sprite.depth in (Layer.MEMBER, Layer.TILE):
                ms += self._pause_at_majority(beat, sprite.owner)
            if sprite not in after:
                self._fade_out(sprite, ms, sprite.at)
            elif sprite.depth is Layer.TILE and self.visible and sprite.at not in tiles:
                self._fade_in(sprite, ms, self.layout.positions[sprite.owner])  # from its member
                self.tracks[sprite].append(Keyframe(ms + FADE_MS + LAND_MS, sprite.at, opacity=1))
            elif sprite not in self.visible:
                self._fade_in(sprite, ms, sprite.at)
            latest = max(latest, ms)
        self._update_timers(beat, arrivals, begins)
        self.visible = set(after)
        return latest

    def _update_timers(self, beat: Beat, arrivals: dict[int, float], begins: float) -> None:
        """Give each member's arc its new length when the member's message arrives."""
        for member, left in timers(beat.after, self.longest_ms).items():
            ms = arrivals.get(member, begins) + self._pause_at_majority(beat, member)
            lengths = self.arcs[member]
            previous = left
            if lengths:
                _, previous = lengths[-1]
            lengths += [(ms, previous), (ms + LAND_MS, left)]

    def _make_unique(self, markup: Markup) -> Sprite:
        """Return a sprite that equals no other, so that it gets a track of its own."""
        return Sprite(Layer.MESSAGE, markup, owner=len(self.tracks))
