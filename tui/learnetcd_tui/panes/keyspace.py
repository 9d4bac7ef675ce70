"""The selected member's keys, watchers and recent events.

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

from learnetcd.session.views import KeyspaceView, KeyView
from learnetcd_tui.canvas import Line, Target, fit, scrolled
from learnetcd_tui.picture import Picture

RING = 6
"""The width of the gauge that shows how full the event buffer is."""


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the keys in the space left by the watchers and events, using at least one line."""
    member = picture.chosen_member
    if member is None:
        return []
    target = Target("member", member.id)
    if not member.alive:
        return [Line(f" {member.name} is down, so it serves no reads", "dim", target)]
    skip = picture.scroll.get("keys", 0)
    shown = member.keyspace(height + skip)
    lines = [Line(f" {member.name}: etcd index {shown.etcd_index}", "strong", target)]
    below = [Line(fit(f" {words}", width), "candidate", target) for words in shown.watchers[-3:]]
    below += draw_events(shown, width, target)
    keys = [draw_key(key, width, target) for key in shown.keys]
    if not keys:
        keys = [Line("   no keys: P puts one", "dim", target)]
    room = max(1, height - len(lines) - len(below))
    return [*lines, *scrolled(keys, skip, room), *below][:height]


def draw_key(key: KeyView, width: int, target: Target) -> Line:
    """Draw a key and its value, with its indexes and TTL on the right."""
    lives = "" if key.seconds_left is None else f", TTL {key.seconds_left} s"
    name = key.path.rpartition("/")[2]
    what = "  " * key.path.count("/") + (f"{name}/" if key.is_dir else f"{name} = {key.value}")
    made = f"{key.created_index}→" if key.created_index != key.modified_index else ""
    when = f"{made}{key.modified_index}{lives} "
    line = Line(fit(f" {what}", width - len(when) - 1), "", target)
    return line.right(when, width, "warn" if lives else "dim", target)


def draw_events(shown: KeyspaceView, width: int, target: Target) -> list[Line]:
    """Draw the event buffer's gauge and the most recent events."""
    oldest, count = shown.ring
    if not count or not shown.ring_size:
        return []
    full = -(-count * RING // shown.ring_size)
    line = Line(" ").add("▓" * full, "timer", target).add("╌" * (RING - full), "rule", target)
    words = f" {count}/{shown.ring_size} events since {oldest}"
    last = fit(f" {' · '.join(shown.events)}", width)
    return [line.add(fit(words, width - line.width), "dim", target), Line(last, "dim", target)]
