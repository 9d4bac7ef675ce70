"""The keys that the stage offers, as (Textual's name for the key, its label, what it does)."""

from __future__ import annotations

from learnetcd_tui.stage.grid import clip_text
from learnetcd_tui.stage.state import StageState

KeyHint = tuple[str, str, str]

NEXT: KeyHint = ("right", "→", "next")
BACK: KeyHint = ("left", "←", "back")
CLOSE: KeyHint = ("escape", "Esc", "close")
HELP: KeyHint = ("f1", "F1", "help")
QUIT: KeyHint = ("q", "q", "quit")
ETCDCTL: KeyHint = ("dollar_sign", "$", "etcdctl")
WHY: KeyHint = ("question_mark", "?", "why")
PLAY: KeyHint = ("space", "space", "play")
PAUSE: KeyHint = ("space", "space", "pause")
PUT: KeyHint = ("P", "P", "put")
RESTART: KeyHint = ("U", "U", "restart")

ESSENTIAL = (
    ("→ ←", "step forward or back"),
    ("space", "play or pause"),
    ("P", "put a key, as a client"),
    ("$", "type etcdctl commands"),
    ("K U", "crash a member, or restart it"),
    ("C H", "partition the network, or heal it"),
    ("?", "explain what just happened; again, show its code"),
    ("↑ ↓", "select a member or a message; or click it, or click a link"),
    ("tab", "show Raft, or the scene's own picture, such as the store"),
    ("s", "open a scene or a lesson"),
    ("I", "switch between the stage and Inspect, the detailed view"),
    ("q", "quit"),
)
"""The first section of the help."""


def footer_keys(state: StageState, member: int) -> list[KeyHint]:
    """At most eight keys. A key that undoes a fault replaces the key that caused it."""
    frame = state.view.beat.after
    down = [other for other in frame.members if not other.up and other.has_started]
    is_cut = any(not (link.a_to_b and link.b_to_a) for link in frame.links)
    back = ("v", "v", "past") if state.is_live else BACK
    if state.is_read_only:
        return [back, QUIT] if state.is_live else [NEXT, back, ("v", "v", "present"), QUIT]
    crash = RESTART if down else ("K", "K", f"crash {clip_text(frame.name(member), 6)}")
    cut = ("H", "H", "heal") if is_cut else ("C", "C", "partition")
    play = PAUSE if state.is_playing else PLAY
    if state.shows_code:
        return [NEXT, back, play, ("down", "↑↓", "scroll"), CLOSE, WHY, QUIT]
    if state.offers_loss:
        return [NEXT, back, ("Y", "Y", "show me a loss"), CLOSE, QUIT]
    if state.shows_why:
        return [NEXT, back, ("question_mark", "?", "show the code"), CLOSE, QUIT]
    switch = state.view.switch
    if switch and (state.view.beat.board or state.has_switched):
        # Before the other actions, since a narrow footer leaves out the last ones.
        show = ("tab", "tab", switch.label[0].lower() + switch.label[1:])
        write = ETCDCTL if state.has_prompt and state.view.beat.board else PUT
        fault = cut if is_cut else crash
        return [NEXT, back, show, play, WHY, write, fault, QUIT]
    return [NEXT, back, play, PUT, crash, cut, WHY, QUIT]


def film_keys(state: StageState) -> list[KeyHint]:
    """The keys for a run that can only be watched."""
    play = PAUSE if state.is_playing else PLAY
    if state.view.beat.kind == "walk":
        return [NEXT, BACK, ("down", "↑↓", "scroll the code"), QUIT]
    details = ("question_mark", "?", "calls and messages")
    return [NEXT, BACK, play, ("end", "End", "the failure"), details, QUIT]


def selection_keys(state: StageState) -> tuple[str, list[KeyHint]]:
    """A heading for the selected member or message, and the keys that act on it."""
    frame = state.view.beat.after
    selected = state.selected
    assert selected is not None
    for message in frame.messages:
        if message.id == selected.name:
            heading = f"{frame.name(message.sender)} → {frame.name(message.receiver)}:  "
            hold = ("L", "L", "release") if message.held else ("L", "L", "delay")
            return heading, [("X", "X", "drop"), hold, ("D", "D", "duplicate"), WHY]
    for member in frame.members:
        if member.id == selected.member:
            keys = [("K", "K", "crash"), ("P", "P", "put here"), ("C", "C", "isolate")]
            if member.timer is not None:
                keys.append(("T", "T", "time out"))
            timer = f", timer {member.timer_ms} ms" if member.timer_ms is not None else ""
            actions = keys if member.up else [RESTART]
            return f"{member.name}{timer}:  ", [*actions, WHY]
    return "", []
