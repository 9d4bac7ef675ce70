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
RESTART: KeyHint = ("U", "U", "restart")
ONE_MESSAGE: KeyHint = ("full_stop", ".", "one message")
MENU: KeyHint = ("slash", "/", "actions")
MORE: KeyHint = ("slash", "/", "more")
DESELECT: KeyHint = ("escape", "Esc", "deselect")


def footer_keys(state: StageState) -> list[KeyHint]:
    """The most important keys first. A key that undoes a fault replaces the key that caused it."""
    frame = state.view.beat.after
    is_cut = any(not (link.a_to_b and link.b_to_a) for link in frame.links)
    back = ("v", "v", "past") if state.is_live else BACK
    if state.is_read_only:
        return [back, QUIT] if state.is_live else [NEXT, back, ("v", "v", "present"), QUIT]
    put = ("P", "P", f"put {_short_name(state, state.target_member)}")
    crash = _crash_or_restart(state)
    cut = ("H", "H", "heal") if is_cut else ("C", "C", "partition")
    play = PAUSE if state.is_playing else PLAY
    if state.shows_code:
        return [NEXT, back, play, ("down", "↑↓", "scroll"), CLOSE, WHY, QUIT]
    if state.offers_loss:
        return [NEXT, back, ("Y", "Y", "show me a loss"), CLOSE, QUIT]
    if state.shows_why:
        return [NEXT, back, ("question_mark", "?", "show the code"), CLOSE, QUIT]
    switch = state.view.switch
    if switch and (state.view.beat.board or frame.log_grid or state.has_switched):
        # Before the other actions, since a narrow footer leaves out the last ones.
        show = ("tab", "tab", switch.label[0].lower() + switch.label[1:])
        write = ETCDCTL if state.has_prompt and state.view.beat.board else put
        fault = cut if is_cut else crash
        keys = [show, WHY, write, fault, play]
        if not state.view.beat.board:
            keys.insert(1, ONE_MESSAGE)
    elif is_cut:
        keys = [ONE_MESSAGE, put, cut, WHY, crash, play]
    else:
        keys = [ONE_MESSAGE, put, crash, WHY, play, cut]
    if state.selected_member:
        keys.insert(3, DESELECT)
    if state.is_playing:
        keys.remove(play)
        keys.insert(0, play)
    return [NEXT, back, *keys, QUIT]


def _crash_or_restart(state: StageState) -> KeyHint:
    members = state.view.beat.after.members
    down = [member.id for member in members if member.status == "crashed"]
    if not down:
        return ("K", "K", f"crash {_short_name(state, state.target_member)}")
    member = state.target_member if state.target_member in down else down[0]
    return ("U", "U", f"restart {_short_name(state, member)}")


def _short_name(state: StageState, member: int) -> str:
    return clip_text(state.view.beat.after.name(member), 6)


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
            kind = "vote" if "ballot" in message.kind else clip_text(message.label, 10) or "♥"
            heading = f"{kind} {frame.name(message.sender)} → {frame.name(message.receiver)}:  "
            hold = ("L", "L", "release") if message.held else ("L", "L", "delay")
            keys = [("enter", "Enter", "deliver"), ("X", "X", "drop"), hold]
            return heading, [*keys, ("D", "D", "duplicate"), WHY]
    for member in frame.members:
        if member.id == selected.member:
            keys = [("K", "K", "crash"), ("P", "P", "put here"), ("C", "C", "isolate")]
            if member.timer is not None:
                keys.append(("T", "T", "time out"))
            timer = f", timer {member.timer_ms} ms" if member.timer_ms is not None else ""
            actions = keys if member.up else [RESTART]
            return f"{member.name}{timer}:  ", [*actions, MORE, WHY]
    return "", []
