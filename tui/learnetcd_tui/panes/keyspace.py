"""The selected member's v2 store: its keys, watchers and recent events.

    S2: etcd index 9
      msg = hello            7
      jobs/                  8
        1 = a             8→9, lives 4 s
    c12 watches /jobs and below
    ▓╌╌╌╌╌ 9/1000 events since 1
    9 set jobs/1=a · 8 create jobs/1=b · 7 set msg=hello

The number is the etcd index of the key's last change; `8→9` means created at 8 and modified at 9. A
ring buffer holds the last 1,000 events. A client that tries to watch from an older index gets an
error and must read the keys again.
"""

from __future__ import annotations

from math import ceil

from learnetcd.figures.symbols import no_keys_text
from learnetcd.session.views import KeyspaceView, KeyView
from learnetcd.simulator.setup import V2
from learnetcd_tui.canvas import Line, Target, fit, visible_lines
from learnetcd_tui.picture import Picture

GAUGE_WIDTH = 6


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the keys in the space left by the watchers and events, using at least one line."""
    member = picture.selected_member
    if member is None:
        return []
    target = Target("member", member.id)
    if not member.alive:
        return [Line(f" {member.name} is down, so it serves no reads", "dim", target)]
    skip = picture.scroll.get("keys", 0)
    keyspace = member.keyspace(height + skip)
    lines = [Line(f" {member.name}: etcd index {keyspace.etcd_index}", "strong", target)]
    below = [Line(fit(f" {text}", width), "candidate", target) for text in keyspace.watchers[-3:]]
    below += draw_events(keyspace, width, target)
    keys = [draw_key(key, width, target) for key in keyspace.keys]
    if not keys:
        keys = [Line(f"   {no_keys_text(picture.view, V2)}", "dim", target)]
    room = max(1, height - len(lines) - len(below))
    return [*lines, *visible_lines(keys, skip, room), *below][:height]


def draw_key(key: KeyView, width: int, target: Target) -> Line:
    """Draw a key and its value, with its indexes and TTL on the right."""
    ttl = "" if key.seconds_left is None else f", TTL {key.seconds_left} s"
    name = key.path.rpartition("/")[2]
    indent = "  " * key.path.count("/")
    label = f"{name}/" if key.is_dir else f"{name} = {key.value}"
    created = f"{key.created_index}→" if key.created_index != key.modified_index else ""
    indexes = f"{created}{key.modified_index}{ttl} "
    line = Line(fit(f" {indent}{label}", width - len(indexes) - 1), "", target)
    style = "warn" if ttl else "dim"
    return line.right(indexes, width, style, target)


def draw_events(keyspace: KeyspaceView, width: int, target: Target) -> list[Line]:
    """Draw the event buffer's gauge and the most recent events."""
    oldest, count = keyspace.ring
    if not count or not keyspace.ring_size:
        return []
    line = Line(" ").append(gauge(count, keyspace.ring_size, "▓", target))
    text = f" {count}/{keyspace.ring_size} events since {oldest}"
    last = fit(f" {' · '.join(keyspace.events)}", width)
    return [line.add(fit(text, width - line.width), "dim", target), Line(last, "dim", target)]


def gauge(part: int, whole: int, glyph: str, target: Target) -> Line:
    """Draw a bar that is empty only if `part` is 0."""
    full = ceil(part * GAUGE_WIDTH / whole)
    return Line(glyph * full, "timer", target).add("╌" * (GAUGE_WIDTH - full), "rule", target)
