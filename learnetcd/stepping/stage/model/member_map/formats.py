"""The map's four formats. They differ in their heights: lines in a terminal, and else pixels."""

from __future__ import annotations

from typing import NamedTuple


class Band(NamedTuple):
    """The heights within the frame of a part or a peer."""

    top: int
    title: int
    texts: tuple[int, ...]
    """The lines below the title. A part without any has its purpose beside its title."""
    tile: int
    bottom: int
    items: int = 0
    """The line of a part's contents; 0 if they are left out."""
    reply: int = 0
    """The line on which a reply travels. For the WAL, 0 if there is no room below it."""


class Format(NamedTuple):
    """The heights of everything, from the top down."""

    client: Band
    member: Band
    """Its only text is the footnote."""
    server: Band
    shortcut: int
    """The gap below the server, for a request that skips Raft."""
    store: Band
    raft: Band
    memory_label: int
    disk_line: int
    disk_label: int
    disk: Band
    far_peer: Band
    near_peer: Band
    """It is level with Raft. If a peer leads, it is this one."""
    line_height: int = 1

    @property
    def is_image(self) -> bool:
        """Whether its unit is the pixel."""
        return self.line_height > 1


TERMINAL = Format(
    client=Band(top=0, title=0, texts=(), tile=0, bottom=0),
    member=Band(top=1, title=1, texts=(16,), tile=0, bottom=16),
    server=Band(top=2, title=2, texts=(), tile=3, items=3, bottom=3),
    shortcut=4,
    store=Band(top=5, title=5, texts=(), tile=6, items=6, bottom=6),
    raft=Band(top=8, title=8, texts=(), tile=8, items=9, reply=10, bottom=10),
    memory_label=12,
    disk_line=12,
    disk_label=12,
    disk=Band(top=13, title=13, texts=(), tile=14, items=14, reply=15, bottom=14),
    far_peer=Band(top=0, title=0, texts=(1,), tile=2, reply=3, bottom=3),
    near_peer=Band(top=5, title=5, texts=(6, 7), tile=8, reply=10, bottom=10),
)

LOW = Format(
    client=Band(top=0, title=0, texts=(), tile=0, bottom=0),
    member=Band(top=1, title=1, texts=(10,), tile=0, bottom=10),
    server=Band(top=2, title=2, texts=(), tile=2, bottom=2),
    shortcut=3,
    store=Band(top=4, title=4, texts=(), tile=4, bottom=4),
    raft=Band(top=5, title=5, texts=(), tile=5, reply=7, bottom=7),
    memory_label=8,
    disk_line=8,
    disk_label=8,
    disk=Band(top=9, title=9, texts=(), tile=9, bottom=9),
    far_peer=Band(top=0, title=0, texts=(), tile=1, reply=2, bottom=2),
    near_peer=Band(top=4, title=4, texts=(), tile=5, reply=7, bottom=7),
)
"""For a terminal in which the code takes most of the room. It leaves out the contents."""

WIDE = Format(
    client=Band(top=4, title=19, texts=(), tile=19, bottom=34),
    member=Band(top=41, title=53, texts=(367,), tile=0, bottom=378),
    server=Band(top=64, title=77, texts=(), tile=88, items=98, bottom=112),
    shortcut=118,
    store=Band(top=124, title=137, texts=(), tile=148, items=158, bottom=172),
    raft=Band(top=182, title=195, texts=(), tile=200, items=216, reply=242, bottom=258),
    memory_label=269,
    disk_line=279,
    disk_label=289,
    disk=Band(top=300, title=313, texts=(), tile=324, items=334, reply=354, bottom=348),
    far_peer=Band(top=41, title=54, texts=(70,), tile=93, reply=116, bottom=130),
    near_peer=Band(top=135, title=148, texts=(164, 180), tile=200, reply=242, bottom=258),
    line_height=16,
)

TALL = Format(
    client=Band(top=4, title=19, texts=(37,), tile=27, bottom=50),
    member=Band(top=58, title=71, texts=(460,), tile=0, bottom=473),
    server=Band(top=83, title=97, texts=(114,), tile=135, items=135, bottom=152),
    shortcut=158,
    store=Band(top=164, title=178, texts=(195,), tile=216, items=216, bottom=233),
    raft=Band(top=243, title=257, texts=(274,), tile=276, items=295, reply=322, bottom=338),
    memory_label=349,
    disk_line=359,
    disk_label=369,
    disk=Band(top=380, title=393, texts=(410,), tile=414, items=431, bottom=448),
    far_peer=Band(top=58, title=72, texts=(90, 106, 122), tile=146, reply=173, bottom=189),
    near_peer=Band(top=199, title=215, texts=(234, 252), tile=276, reply=322, bottom=338),
    line_height=16,
)
"""For a phone, and for the map that illustrates a text."""
