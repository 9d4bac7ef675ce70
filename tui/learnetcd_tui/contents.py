"""The table of panes: each one's name, title, jump letter and drawing function."""

from __future__ import annotations

from learnetcd_tui.pane import PaneSpec
from learnetcd_tui.panes import (
    clients,
    disk,
    explain,
    flight,
    footer,
    guide,
    header,
    http,
    keyspace,
    members,
    narration,
    quiz,
    safety,
    source,
    space,
    start,
    status,
    tasks,
    timeline,
    top_layer,
    v3_store,
    wire,
)
from learnetcd_tui.panes import next as next_things
from learnetcd_tui.stage import screen

# A pane with an empty title has no title line, and one with an empty letter cannot be focused.
CONTENTS = {
    content.name: content
    for content in (
        PaneSpec("header", "", "", header.draw),
        PaneSpec("members", "", "m", members.draw),
        PaneSpec("flight", "in-flight", "f", flight.draw, "flight"),
        PaneSpec("story", "story", "s", narration.draw),
        PaneSpec("next", "next", "n", next_things.draw),
        PaneSpec("clients", "clients", "c", clients.draw),
        PaneSpec("explain", "why", "w", explain.draw),
        PaneSpec("source", "code", "o", source.draw),
        PaneSpec("disk", "disk", "d", disk.draw),
        PaneSpec("wire", "wire-bytes", "i", wire.draw, "wire"),
        PaneSpec("http", "http", "h", http.draw),
        PaneSpec("v3", "v3-store", "v", v3_store.draw, "v3"),
        PaneSpec("keys", "v2-keys", "k", keyspace.draw, "keys"),
        PaneSpec("safety", "safety", "e", safety.draw, "safe"),
        PaneSpec("tasks", "tasks", "a", tasks.draw),
        PaneSpec("quiz", "quiz", "q", quiz.draw),
        PaneSpec("space", "space-time", "p", space.draw, "space"),
        PaneSpec("start", "start", "r", start.draw),
        PaneSpec("guide", "lesson", "l", guide.draw),
        PaneSpec("timeline", "", "t", timeline.draw),
        PaneSpec("status", "", "", status.draw),
        PaneSpec("footer", "", "", footer.draw),
        PaneSpec("stage", "", "", screen.draw),
        PaneSpec("slide", "", "", top_layer.draw_beside_stage),
        PaneSpec("over", "", "", top_layer.draw),
    )
}
"""Ordered from top to bottom and left to right, which is also the Tab order."""
