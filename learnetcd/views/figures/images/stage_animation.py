"""The stage as one animated SVG image, for slides and for pages that allow no scripts.

    Path("run.svg").write_text(animate_beats(beats), encoding="utf-8")

Each sprite gets a track of keyframes, and CSS plays all tracks in a loop. A program that does not
animate, or a reader who prefers reduced motion, sees the most telling frame.
"""

import math
from collections import defaultdict
from collections.abc import Sequence

from learnetcd.view_model.facts.messages import LOST_AT
from learnetcd.view_model.model import Beat, Flight, Frame, Hop
from learnetcd.views.figures.images.board_animation import BoardAnimationBuilder
from learnetcd.views.figures.images.caption import MARK_HEIGHT, caption
from learnetcd.views.figures.images.colors import DARK
from learnetcd.views.figures.images.entry_sprites import entry_sprites
from learnetcd.views.figures.images.film import (
    CAPTION_SIZE,
    FADE_MS,
    FLIGHT_MS,
    LAND_MS,
    Keyframe,
    KeyframeAnimation,
    Timeline,
    keyframe_css,
)
from learnetcd.views.figures.images.log_animation import LogAnimationBuilder
from learnetcd.views.figures.images.message_sprites import (
    draw_message,
    measure_message,
    message_sprites,
)
from learnetcd.views.figures.images.stage_layout import PixelBox, RingLayout, lay_out
from learnetcd.views.figures.images.stage_sprites import (
    Layer,
    Sprite,
    build_sprites,
    cross,
    draw_timer_arc,
)
from learnetcd.views.figures.images.stage_still import (
    image,
    kind_rank,
    longest_timeout,
    picture,
    timers,
)
from learnetcd.views.figures.svg import Markup, element

WIDTH = 800
DRAIN_MS = 1800
"""How long a full timer takes to run out."""
HOLD_MS = 450
"""How long a lost message stays in view."""
MIN_TIMER_CHANGE = 0.02
"""A smaller fraction of a timer is not worth animating."""


def animate_beats(
    beats: Sequence[Beat], *, light: bool = False, poster: Beat | None = None
) -> Markup:
    """An image that opens with the end of the first beat, and then plays the others.

    `poster` is the beat that is shown where nothing may move.
    """
    film: AnimationBuilder | BoardAnimationBuilder | LogAnimationBuilder
    if beats[0].board or beats[0].after.log_grid:
        builder = BoardAnimationBuilder if beats[0].board else LogAnimationBuilder
        film = builder(beats, WIDTH)
        poster = poster or beats[-1]
        frame = film.still(beats.index(poster))
    else:
        hops = [hop for beat in beats[1:] for hop in beat.hops]
        frames = [beats[0].after, *(frame for hop in hops for frame in (hop.ready, hop.after))]
        film = AnimationBuilder(lay_out(frames, WIDTH), longest_timeout(frames), beats[0])
        for beat in beats[1:]:
            film.play(beat)
        poster = poster or min(reversed(beats), key=lambda beat: kind_rank(beat.kind))
        frame = picture(poster.after, film.layout, poster.subjects, poster.subject_index)
    layout = film.layout
    poster_caption, _ = caption(poster.caption, layout, CAPTION_SIZE, poster.after.marks)
    rules, shapes = film.finish()
    marks_height = MARK_HEIGHT * max(len(beat.after.marks) for beat in beats)
    return image(
        layout.width,
        layout.height + 68 + marks_height,  # room for the captions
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

    def __init__(self, layout: RingLayout, longest_ms: int, opening: Beat) -> None:
        """Start with the frame after a beat."""
        super().__init__()
        self.layout = layout
        self.longest_ms = longest_ms
        self.arcs: dict[int, list[tuple[float, float]]] = defaultdict(list)
        """The keyframes of each member's timer: a time, and the fraction that is left then."""
        self.visible: set[Sprite] = set()
        """The sprites that are on the screen, without the messages."""
        self.last_indexes: dict[int, int] = {}
        """Where each member's log ends on the screen."""
        self.messages: dict[str, Sprite] = {}
        """The messages that rest on their links."""
        self.resting = message_sprites(opening.after, layout, opening.subjects)
        """The same at the end of the current beat."""
        for id_, sprite in self.resting.items():
            self._show_message(id_, sprite.markup, 0, sprite.at)
        self._change_to(opening.after, opening, ms=0)
        self._end_beat(opening, layout, ends=0)

    def play(self, beat: Beat) -> None:
        """In each hop, timers drain and messages travel, and then the cluster changes."""
        hops = beat.hops
        drawn = self.layout.positions.keys()
        ms = self.now
        self.resting = message_sprites(beat.after, self.layout, beat.subjects)
        for id_ in sorted(self.messages.keys() - {flight.message.id for flight in beat.flights}):
            sprite = self.messages.pop(id_)  # it had arrived, or was lost
            self._fade_out(sprite, ms, self.tracks[sprite][-1].at)
        for number, hop in enumerate(hops):
            ends = [self._drain_timers(hop, ms, beat.speed)]
            for flight in beat.flights:
                is_drawn = {flight.message.sender, flight.message.receiver} <= drawn
                if is_drawn and number in flight.moves_in(len(hops)):
                    ends.append(self._move_message(beat, flight, number, ms))
            ms = self._change_to(hop.after, beat, max(ends))
        self._end_beat(beat, self.layout, ms)

    def _drain_timers(self, hop: Hop, begins: float, speed: float) -> float:
        """Show the time that passes before a hop's first event, and return when that is done."""
        before = timers(hop.before, self.longest_ms)
        ready = timers(hop.ready, self.longest_ms)
        drained = max(left - ready[member] for member, left in before.items())
        if drained <= MIN_TIMER_CHANGE:
            return begins
        ends = begins + DRAIN_MS * drained / speed
        self._move_timers(hop.ready, begins, ends)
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

    def _move_message(self, beat: Beat, flight: Flight, hop: int, begins: float) -> float:
        """Move one message during a hop, and return when it stops."""
        message = flight.message
        layout = self.layout
        departs = begins + FADE_MS
        arrives = departs + FLIGHT_MS / beat.speed
        label, start = measure_message(message, beat.ready, layout)
        receiver = layout.positions[message.receiver]
        if message.id not in self.messages:
            markup = draw_message(message, label, start, layout)
            self._show_message(message.id, markup, begins, start.toward(receiver, flight.start))
        keys = self.tracks[self.messages[message.id]]
        rests = self.resting.get(message.id)
        is_stopped = flight.fate != "arrives" and beat.after.is_blocked(message)
        end = min(flight.end, LOST_AT) if is_stopped else flight.end
        goal = rests.at if rests else start.toward(receiver, end)
        keys.append(Keyframe(departs, keys[-1].at, opacity=1))
        if hop < flight.moves_in(len(beat.hops))[-1]:
            keys.append(Keyframe(arrives, keys[-1].at.toward(goal, 0.5), opacity=1))
            return arrives
        keys.append(Keyframe(arrives, goal, opacity=1))
        if flight.fate == "lost":
            mark = self._make_unique(cross(PixelBox(0, 0), 12))
            self._fade_in(mark, arrives, goal)
            arrives += FADE_MS + HOLD_MS / beat.speed
            self._fade_out(mark, arrives, goal)
        if not rests or rests.markup != self.messages[message.id].markup:
            self._fade_out(self.messages.pop(message.id), arrives, goal)
            if rests:
                self._show_message(message.id, rests.markup, arrives, goal)
        return arrives

    def _show_message(self, id_: str, markup: Markup, ms: float, at: PixelBox) -> None:
        self.messages[id_] = self._make_unique(markup)
        self._fade_in(self.messages[id_], ms, at)

    def _change_to(self, frame: Frame, beat: Beat, ms: float) -> float:
        """Replace the sprites that differ in a frame, and return when all are in place."""
        sprites = list(build_sprites(frame, self.layout, beat.subjects))
        sprites += entry_sprites(frame, self.layout, beat.subjects, beat.subject_index, beat.after)
        ends = ms + 2 * FADE_MS
        self._move_timers(frame, ms, ends)
        for sprite in sorted(self.visible - set(sprites)):
            self._fade_out(sprite, ms, sprite.at)
        for sprite in sprites:
            if self.visible and sprite.log_index > self.last_indexes.get(sprite.owner, 0):
                ends = ms + FADE_MS + LAND_MS
                self._fade_in(sprite, ms, self.layout.positions[sprite.owner])  # from its member
                self.tracks[sprite].append(Keyframe(ends, sprite.at, opacity=1))
            elif sprite not in self.visible:
                self._fade_in(sprite, ms, sprite.at)
        self.visible = set(sprites)
        self.last_indexes = {member.id: member.last_index for member in frame.members}
        return ends

    def _move_timers(self, frame: Frame, begins: float, ends: float) -> None:
        """Give each member's arc the length that it has in a frame."""
        for member, left in timers(frame, self.longest_ms).items():
            lengths = self.arcs[member]
            if not lengths:
                lengths.append((begins, 0 if begins else left))  # a new member has had no arc
            _, previous = lengths[-1]
            if abs(left - previous) > MIN_TIMER_CHANGE:
                lengths += [(begins, previous), (ends, left)]

    def _make_unique(self, markup: Markup) -> Sprite:
        """Return a sprite that equals no other, so that it gets a track of its own."""
        return Sprite(Layer.MESSAGE, markup, owner=len(self.tracks))
