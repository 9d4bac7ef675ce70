"""The key table: each key's name, action, help text and prompt.

The TUI's bindings, footer, help and command palette, the `--narrate` commands, the notebook's
buttons and the table in `docs/using-the-screen.md` are all generated from this table. This ensures
that every key appears in the help and every action has a key.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Key:
    """One key."""

    keys: str
    """Textual's names for the keys, separated by commas."""
    label: str
    """The label shown to the user, which `--narrate` expects at the start of a line."""
    act: str
    """The name of a controller action, a list, or one of the application's `do_...` methods."""
    group: str
    help: str
    short: str = ""
    """The label in the footer; empty if the key isn't shown there."""
    asks: str = ""
    """The prompt, with examples, for a key that takes an argument."""
    words: str = ""
    """A fixed argument for the action, such as a member number or a pane name."""


MEMBER_KEYS = tuple(
    Key(str(n), str(n), "choose_member", "choose", f"choose member S{n}", words=str(n))
    for n in range(1, 8)
)

# fmt: off
KEYS = (
    Key("full_stop,pagedown", ".", "step", "go", "one step: a message arrives, or a timer fires",
        "step"),
    Key("comma,pageup", ",", "back", "go", "one step back; nothing is lost", "back"),
    Key("n", "n", "next_change", "go", "on to a change of role, term, commit or disk",
        "next change"),
    Key("N", "N", "next_event", "go", "on to the next election, leader or commit"),
    Key("space", "space", "run", "go", "run or pause; quiet times pass faster", "run"),
    Key("question_mark", "?", "why", "ask", "why, or why not? about the chosen thing", "why"),
    Key("P", "P", "put", "ask", "put a key, as a client", "put",
        "put at the chosen member: x=1, or x=1 ttl:5"),
    Key("T", "T", "time_out", "break", "let the chosen member's timer fire now", "time out"),
    Key("K", "K", "crash", "break", "kill the chosen member: its memory is lost", "kill"),
    Key("U", "U", "restart", "break", "restart the chosen member from its disk", "restart"),
    Key("C", "C", "cut", "break", "cut links", "cut", "cut into groups: 1|23, or one way: 1>3"),
    Key("H", "H", "heal", "break", "heal all cuts", "heal"),
    Key("S", "S", "scenes", "open", "choose a scene", "scenes"),
    Key("s", "s", "start", "open", "start here: five scenes, and the lessons"),
    Key("f1", "F1", "help", "open", "all keys, signs and lessons", "all keys"),
    Key("G", "G", "get", "ask", "get a key", "",
        "get at the chosen member: x, x quorum, x index, x watch"),
    Key("e", "e", "effect", "go", "the smallest step: one effect"),
    Key("m", "m", "turn", "go", "all that one member does with its next input"),
    Key("u,colon", "u", "conditions", "go", "run until a condition holds"),
    Key("plus,equals_sign", "+", "faster", "go", "run faster"),
    Key("minus", "-", "slower", "go", "run slower"),
    Key("z", "z", "undo", "go", "undo the last act of any kind"),
    Key("y", "y", "redo", "go", "redo it"),
    Key("r", "r", "play", "go", "play the script of this scene"),
    Key("home", "home", "first", "go", "to the first step"),
    Key("end", "end", "last", "go", "to the last step"),
    Key("left_square_bracket", "[", "landmark_before", "go", "to the mark before, on the timeline"),
    Key("right_square_bracket", "]", "landmark_after", "go", "to the next mark on the timeline"),
    *MEMBER_KEYS,
    Key("up,down,left,right", "arrows", "", "choose", "choose another thing in this pane"),
    Key("enter", "enter", "enter", "choose", "let the chosen thing happen, or open it"),
    Key("tab", "tab", "pane_after", "choose", "the next pane"),
    Key("shift+tab", "shift+tab", "pane_before", "choose", "the pane before"),
    Key("j", "j", "jump", "choose", "jump to a pane by its letter"),
    Key("X", "X", "drop", "break", "drop the chosen message"),
    Key("L", "L", "hold", "break", "hold the chosen message, or release it"),
    Key("D", "D", "duplicate", "break", "duplicate the chosen message"),
    Key("V", "V", "align_timers", "break", "let all election timers fire at once"),
    Key("W", "W", "spread_timers", "break", "let the election timers fire far apart"),
    Key("l", "l", "next_lost", "break", "lose the next messages of a kind, or on a link"),
    Key("f", "f", "disk_faults", "break", "let the chosen member's disk fail"),
    Key("M", "M", "members", "break", "add or remove members, and why one at a time"),
    Key("less_than_sign", "<", "slow_clock", "break", "let the chosen member's clock go slower"),
    Key("greater_than_sign", ">", "fast_clock", "break", "let the chosen member's clock go faster"),
    Key("Z", "Z", "more", "break", "more: processes, clocks, disks, members"),
    Key("c", "c", "v3", "ask", "ask the v3 store: put, txn, lease, watch ..."),
    Key("R", "R", "compare_reads", "ask", "three ways to read a key, and their costs", "",
        "read at the chosen member: x"),
    Key("A", "A", "predict", "ask", "be asked what comes next, or no longer"),
    Key("E", "E", "watch", "ask", "watch a value", "",
        "watch: S1.term > 3 and not leader"),
    Key("p", "p", "space_time", "ask", "the messages as a space-time picture"),
    Key("g", "g", "glossary", "ask", "the words of the field, and where to see them"),
    Key("exclamation_mark", "!", "safety", "ask", "the invariants: which hold, which broke"),
    Key("O", "O", "rules", "open", "switch a safety rule off, or on again"),
    Key("F", "F", "profiles", "open", "switch profile, or see what differs"),
    Key("B", "B", "branches", "open", "compare branches, or go to another one"),
    Key("w", "w", "save", "open", "save the recording", "",
        "save the recording as: run.recording, or run.recording! to overwrite it"),
    Key("x", "x", "exports", "open", "export a picture, a film, a log, a code"),
    Key("o", "o", "load", "open", "open a recording", "", "open the recording: run.recording"),
    Key("v", "v", "past", "open", "the past of real members, and back to them"),
    Key("d", "d", "show", "open", "the disk: its records, bytes and files",
        words="disk"),
    Key("b", "b", "show", "open", "the bytes of the chosen message",
        words="wire"),
    Key("h", "h", "show", "open", "HTTP: a client's request and response, and curl",
        words="http"),
    Key("k", "k", "show", "open", "the keys, the watchers, the last events; again: the v3 store",
        words="keys v3"),
    Key("i", "i", "show", "open", "the tasks of a real member",
        words="tasks"),
    Key("t", "t", "light", "open", "light or dark colours"),
    Key("ctrl+p", "Ctrl-P", "command_palette", "open", "find an act by any word of its help"),
    Key("escape", "Esc", "escape", "open", "close what is open"),
    Key("q,ctrl+q,ctrl+c", "q", "quit", "open", "quit; an unsaved run can be saved"),
)

LEAVE = Key(
    "q",
    "q",
    "leave",
    "open",
    "leave",
    "",
    "save this run? type a name; Enter alone: do not save; Esc: stay",
)
# fmt: on
"""The prompt that `q` shows when the run is unsaved. It isn't part of the table."""

KEYS_BY_NAME = {name: key for key in KEYS for name in key.keys.split(",")}
"""The keys, indexed by their Textual names."""

GROUPS = {
    "go": "Go on, go back",
    "choose": "Choose",
    "break": "Break and mend",
    "ask": "Ask",
    "open": "Open, set, leave",
}


def key_of_label(label: str) -> Key | None:
    """The key for a typed label such as `n`, `C` or `space`."""
    for key in KEYS:
        if label == key.label or (len(label) > 1 and label.lower() == key.label.lower()):
            return key
    return next((key for key in KEYS if label == ":" and "colon" in key.keys), None)
