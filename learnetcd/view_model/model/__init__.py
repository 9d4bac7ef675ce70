"""The model: what a view receives. Its words are decided here, once for all renderers.

Modules, in reading order: `kinds`, `ids`, `sentence`, `reason`, `palette`, `message_labels`,
`occurrences`, `stores`, `needs`, `log_grid`, `board`, `member`, `meter`, `frame`, `badges`, `beat`,
`view`, `titles`, `tasks`.
"""

from learnetcd.view_model.model.beat import (
    MAX_CAPTION_WORDS,
    Beat,
    Fate,
    Flight,
    Hop,
    Waypoint,
    map_frames,
    partitions_in,
)
from learnetcd.view_model.model.frame import (
    CLIENT,
    Client,
    ClientState,
    Frame,
    Link,
    Message,
    Sides,
)
from learnetcd.view_model.model.member import (
    NOT_STARTED,
    Copies,
    EntryState,
    Member,
    Progress,
    Tile,
)
from learnetcd.view_model.model.meter import Meter, MeterKind
from learnetcd.view_model.model.view import Layer, PictureSwitch, StageView, Stop

__all__ = [
    "CLIENT",
    "MAX_CAPTION_WORDS",
    "NOT_STARTED",
    "Beat",
    "Client",
    "ClientState",
    "Copies",
    "EntryState",
    "Fate",
    "Flight",
    "Frame",
    "Hop",
    "Layer",
    "Link",
    "Member",
    "Message",
    "Meter",
    "MeterKind",
    "PictureSwitch",
    "Progress",
    "Sides",
    "StageView",
    "Stop",
    "Tile",
    "Waypoint",
    "map_frames",
    "partitions_in",
]
