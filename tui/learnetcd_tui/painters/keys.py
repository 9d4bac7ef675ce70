"""The keys that the footer offers in each situation, the most important first."""

from collections.abc import Callable

from learnetcd.view_model.model import Frame
from learnetcd_tui.painters.grid import clip_text
from learnetcd_tui.painters.state import KeyHint, StageState

NEXT = KeyHint("right", "→", "next")
BACK = KeyHint("left", "←", "back")
QUIT = KeyHint("q", "q", "quit")
MENU = KeyHint("slash", "/", "actions")
ETCDCTL = KeyHint("dollar_sign", "$", "etcdctl")
PLAY = KeyHint("space", "space", "play")
PAUSE = KeyHint("space", "space", "pause")
ONE_MESSAGE = KeyHint("full_stop", ".", "one message")
SELECT = KeyHint("down", "↑↓", "select")
DESELECT = KeyHint("escape", "Esc", "deselect")
CLOSE = KeyHint("escape", "Esc", "close")
DELIVER = KeyHint("enter", "Enter", "deliver")
DROP = KeyHint("X", "X", "drop")
TIME_OUT = KeyHint("T", "T", "time out")
HEAL = KeyHint("H", "H", "heal")
PARTITION = KeyHint("C", "C", "partition")

KEPT_KEYS = (MENU, QUIT)
"""These stay at the end of a footer that is too narrow for all keys."""

REPAIR_KEYS = ("H", "U")

MAX_KEYS = 7
"""Even a wide footer has no more keys than this, besides those."""

TOUR_KEYS = ("right", "left", "space", "tab", "question_mark", "escape", "slash", "q")
"""During the tour, its hint names the next key, so the footer has only these."""

GAP = 2


def normalize_case(name: str) -> str:
    """Partition without Shift too, since the help gives `c` no meaning of its own."""
    return PARTITION.name if name == "c" else name


def shift_reminder(name: str, state: StageState | None) -> str:
    """Point out that the footer offers a letter's capital, because people overlook the Shift."""
    for key in state.keys if state else ():
        if key.name == name.upper() != name:
            return f"To {key.text}, press Shift-{key.name}."
    return ""


def fit_keys(state: StageState, width: int) -> tuple[KeyHint, ...]:
    """Leave out the last keys until the rest fit."""
    keys = state.keys
    has_tour_hint = state.is_touring and (state.hint or state.is_in_flight)  # it waits in flight
    if has_tour_hint and not (state.selected or state.is_playing):
        keys = tuple(key for key in keys if key.name in TOUR_KEYS)
    kept = [key for key in keys if key in KEPT_KEYS]
    others = [key for key in keys if key not in KEPT_KEYS][:MAX_KEYS]
    while others and sum(len(f"{key.label} {key.text}") + GAP for key in others + kept) > width:
        others.pop()
    return (*others, *kept)


def move_keys(state: StageState, *steps: KeyHint) -> list[KeyHint]:
    """The keys that step. During play, they leave their room to the faults."""
    if state.is_playing and not state.selected:
        return [PAUSE]
    if state.is_playing or state.is_racing:
        return [PLAY, *steps]
    return list(steps)


def pane_keys(tab: str, next_tab: str, *, has_focus: bool) -> list[KeyHint]:
    """The keys of the pane, given its open tab and the one that `?` opens. Each may be ""."""
    if not tab:
        return [KeyHint("question_mark", "?", next_tab)]
    focus = KeyHint("j", "j", "leave pane" if has_focus else "enter pane")
    if not next_tab:
        return [CLOSE, focus]
    return [KeyHint("question_mark", "?", next_tab), CLOSE, focus]


def cluster_keys(
    state: StageState, target_of: Callable[[str], int], *, has_prompt: bool
) -> list[KeyHint]:
    """What can be done to a cluster. A key that undoes a fault replaces the key that caused it."""
    view = state.view
    frame = view.beat.after
    put = KeyHint("P", "P", "put")
    if state.selected_member:
        put = put._replace(text=f"put at {_short_name(frame, target_of('put'))}")
    keys = [put, _crash_or_restart(frame, target_of)]
    is_cut = any(not (link.a_to_b and link.b_to_a) for link in frame.links)
    if is_cut:
        keys.insert(1, HEAL)
    if state.is_racing:
        keys.insert(0, TIME_OUT)
    if view.beat.board and has_prompt:
        keys[0] = ETCDCTL
    if not (state.is_playing or state.is_racing):
        if not view.beat.board:
            keys.insert(0, ONE_MESSAGE)
        keys += [SELECT, PLAY]
    if not is_cut:
        keys.append(PARTITION)
    if has_prompt and ETCDCTL not in keys:
        keys.append(ETCDCTL)
    return keys


def selection_keys(state: StageState) -> list[KeyHint]:
    """The keys that act on the selected member or message."""
    frame = state.view.beat.after
    if state.row_caption or state.selected_stage:
        return [SELECT]
    for message in frame.messages:
        if message.id == state.selected_message:
            hold = KeyHint("L", "L", "release" if message.held else "hold")
            return [DELIVER, DROP, hold, KeyHint("b", "b", "bytes"), KeyHint("D", "D", "duplicate")]
    for member in frame.members:
        if state.selected and member.id == state.selected.member and member.up:
            keys = [KeyHint("K", "K", "crash"), KeyHint("P", "P", "put here")]
            keys.append(KeyHint("C", "C", "isolate"))
            if member.timer is not None:
                keys.append(TIME_OUT)
            return keys
    return [KeyHint("U", "U", "restart")]


def _crash_or_restart(frame: Frame, target_of: Callable[[str], int]) -> KeyHint:
    new = [member.id for member in frame.members if member.is_new and not member.membership]
    if new and frame.voters and target_of("restart") in new:  # it counts, but has yet to run
        return KeyHint("U", "U", f"start {_short_name(frame, target_of('restart'))}")
    has_crashed = any(member.status == "crashed" for member in frame.members)
    key, action = ("U", "restart") if has_crashed else ("K", "crash")
    return KeyHint(key, key, f"{action} {_short_name(frame, target_of(action))}")


def _short_name(frame: Frame, member: int) -> str:
    return clip_text(frame.name(member), 6)
