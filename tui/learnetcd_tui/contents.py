"""The table of panes: each one's name, title, jump letter and drawing function."""

from __future__ import annotations

from learnetcd_tui.pane import Content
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
    over,
    quiz,
    safety,
    source,
    space,
    start,
    status,
    story,
    tasks,
    timeline,
    v3_store,
    wire,
)
from learnetcd_tui.panes import next as next_things
from learnetcd_tui.stage import screen

CONTENTS = {
    content.name: content
    for content in (
        Content("header", "", "", header.draw),
        Content("members", "", "m", members.draw),
        Content("flight", "in-flight", "f", flight.draw, "flight"),
        Content("story", "story", "s", story.draw),
        Content("next", "next", "n", next_things.draw),
        Content("clients", "clients", "c", clients.draw),
        Content("explain", "why", "w", explain.draw),
        Content("source", "code", "o", source.draw),
        Content("disk", "disk", "d", disk.draw),
        Content("wire", "wire-bytes", "i", wire.draw, "wire"),
        Content("http", "http", "h", http.draw),
        Content("keys", "keys", "k", keyspace.draw),
        Content("v3", "v3-store", "v", v3_store.draw, "v3"),
        Content("safety", "safety", "e", safety.draw, "safe"),
        Content("tasks", "tasks", "a", tasks.draw),
        Content("quiz", "quiz", "q", quiz.draw),
        Content("space", "space-time", "p", space.draw, "space"),
        Content("start", "start", "r", start.draw),
        Content("guide", "lesson", "l", guide.draw),
        Content("timeline", "", "t", timeline.draw),
        Content("status", "", "", status.draw),
        Content("footer", "", "", footer.draw),
        Content("stage", "", "", screen.draw),
        Content("slide", "", "", over.draw_beside),
        Content("over", "", "", over.draw),
    )
}
"""Ordered from top to bottom and left to right, which is also the Tab order."""
