"""The keys that the menu lists, by group, and the other words by which a search finds them."""

from learnetcd.views.controller.menu.item import Group

LABELS = {
    Group.MESSAGES: ". l",
    Group.REQUESTS: "$ R",
    Group.NETWORK: "H C",
    Group.STEPPING: "space , z y n N e m u + - r home end [ ]",
    Group.TIMING: "V W",
    Group.SETTINGS: "O F",
    Group.QUESTIONS: "? Q Y A E p g !",
    Group.VIEWS: "s S J 0 B w x o v d b h k i * j t F1 q",
}

KEYWORDS = {
    ".": "deliver single next",
    "e": "crash before fsync unsynced",
    "l": "lose vote heartbeat AppendEntries ack",
    "$": "prompt shell terminal endpoint status alarm auth backup",
    "H": "reconnect rejoin repair fix restore network",
    "C": "partition network split brain minority majority lose quorum",
    "space": "play continue",
    ",": "rewind go back previous",
    "u": "breakpoint wait event",
    "+": "speed up",
    "home": "rewind beginning",
    "V": "split vote tie",
    "O": "rule break turn off",
    "F": "CheckQuorum check quorum version settings rules real behavior",
    "?": "why reason code source",
    "A": "quiz",
    "!": "safety violation check",
    "s": "lesson tour tutorial course incident",
    "J": "paste figure",
    "0": "reset over size five seven 3 5",
    "w": "run file",
    "o": "load file",
    "k": "store list value revision",
    "*": "full edition",
    "t": "theme mode",
    "F1": "help shortcut legend",
    "q": "exit",
}
