"""The player's ring, as a part of a program's own figure."""

from __future__ import annotations

import re
from dataclasses import replace

from learnetcd.stepping.session.views import ClusterView, PacketView
from learnetcd.stepping.stage.frames import frame_from_view
from learnetcd.view_model.model import Frame, Message
from learnetcd.view_model.model.ids import message_id
from learnetcd.views.figures.images import stage_still
from learnetcd.views.figures.images.stage_layout import lay_out
from learnetcd.views.figures.svg import Markup, element

__all__ = ["HEIGHT", "WIDTH", "ring"]

WIDTH = 560
HEIGHT = 436
CORNER_HEIGHT = 70
"""The room above the ring, for the labels in the corners."""


def ring(view: ClusterView, chosen: int = 0) -> Markup:
    """Draw the members and the messages. `chosen` is the ID of the selected member, or 0."""
    frame = frame_with_messages(view)
    layout = lay_out([replace(frame, last_index=0)], WIDTH)
    shapes = stage_still.picture(frame, layout, [f"member-{chosen}"] if chosen else ())
    image = stage_still.image(WIDTH, layout.height, "The cluster", with_text_colors(shapes))
    return element("g", image, transform=f"translate(0 {CORNER_HEIGHT})")


def frame_with_messages(view: ClusterView) -> Frame:
    """The frame of a view without its session, in which messages show only their kind."""
    return replace(frame_from_view(view), messages=tuple(map(_message, view.packets)))


def with_text_colors(shapes: Markup) -> Markup:
    """Keep the stage's colors inside `svg.picture`, which fills text with its `color`."""
    return Markup(re.sub(r'(<text[^>]* fill=("[^"]*"))', r"\1 color=\2", shapes))


def _message(packet: PacketView) -> Message:
    name = message_id(*packet.link, packet.number, packet.copy_number)
    return Message(
        name, "other", *packet.link, packet.kind, packet.text, position=0.5, held=packet.held
    )
