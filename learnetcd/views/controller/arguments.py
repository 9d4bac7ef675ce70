"""Parses the text typed after a key: `x=1` after P, `x watch` after G, `skew 900` after Z."""

import re
from collections.abc import Callable, Iterable

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.views import MemberView, PacketView
from learnetcd.stepping.simulator.language.free_text import OPTION, parse_value, without_comment
from learnetcd.stepping.simulator.language.scene_commands import FORMS
from learnetcd.stepping.simulator.machine import GATES

READS = ("linearizable", "serializable", "watch")
V2_READS = ("local", "quorum", "index", "stream")
"""These words read the v2 store if only it has the key, whichever API the cluster uses."""
CONSISTENCIES = {"--consistency=l": "linearizable", "--consistency=s": "serializable"}
_READ_MODES = (*READS, *V2_READS)

_KEY_VALUE = re.compile(
    # The key and the value match as little as possible, which leaves the options for the end.
    r"(?P<key>[^=]*?)"
    r"(?:=(?P<value>.*?))?"
    rf"(?P<options>(?: +(?:{OPTION}))*)",
    re.DOTALL,
)

_MEMBER = r"[Ss]?\d+"
_LINK = rf"{_MEMBER}[ >]{_MEMBER}"
_GATE = rf"({'|'.join(GATES)})( {_MEMBER})?"
SHORT_FORMS = {
    "pause": "",
    "resume": "",
    "hold": _GATE,
    "open": _GATE,
    "skew": r"-?\d+",
    "timer": r"-?\d+",
    "delete": r"\S+",
    "ctl": ".+",
    "transfer": _MEMBER,
    "add": _MEMBER,
    "learner": _MEMBER,
    "promote": _MEMBER,
    "remove": _MEMBER,
    "isolate": _MEMBER,
    "disconnect": _LINK,
    "connect": _LINK,
    "reboot": _MEMBER,
    "power": "on|off",
    "prevote": "on|off",
    "values": "on|off",
    "quota": r"\d+",
    "timeouts": r"\d+ \d+",
    "take": "snapshot",
    "send": f"snapshot {_MEMBER}",
}
"""The commands that are not scene lines, each with the pattern of its argument."""

MESSAGE_LOSS_EXAMPLES = (
    ("3 votes", "an election fails, and another follows in the next term"),
    ("2 appends", "entries reach a follower late"),
    ("2 append replies", "the entry is on the followers' disks, but the leader commits it late"),
)
"""Example arguments for `l`: a count, and a kind of message."""

LINK_LOSS_EXAMPLES = (
    ("5 heartbeats {leader}>{follower}", "only {follower} stops hearing from the leader"),
    ("1 {follower}>{leader}", "whatever {follower} sends to the leader next"),
)
"""Those that name a link."""

V3_VERBS = tuple(form.example.split()[1] for form in FORMS if form.example.startswith("v3 "))
"""The words that may follow `v3` in a scene command."""

FULL_WIDTH_EQUALS = "\N{FULLWIDTH EQUALS SIGN}"
"""What Chinese and Japanese input methods type for `=`."""

SCENE_VERBS = tuple(form.example.partition(" ")[0] for form in FORMS)
"""The first word of each scene command."""


def parse_key_value(text: str) -> tuple[str, str, list[str]]:
    """Parse the key, value and options in `x=1 ttl:5`; the value defaults to empty."""
    match = _KEY_VALUE.fullmatch(without_comment(text).strip())
    assert match is not None, "the pattern matches any text"
    key = match["key"].strip()
    value = match["value"]
    if value is None and FULL_WIDTH_EQUALS in key:
        corrected = key.replace(FULL_WIDTH_EQUALS, "=", 1)
        raise UserError(f"{FULL_WIDTH_EQUALS} is a full-width equals sign. Type {corrected}.")
    _check_key(key, text, has_value=value is not None)
    return key, parse_value(value or ""), match["options"].split()


def _check_key(key: str, text: str, *, has_value: bool) -> None:
    """Reject a key that results from a common mistake in the typed text."""
    if not key:
        raise UserError("Type a key and a value, as in x=1.")
    if prefix := re.match(r"(?:put )?[Ss]\d+ |put ", key):  # typed like the scene line `put S1 x=1`
        rest = text.strip()[prefix.end() :]
        raise UserError(f"Leave out {prefix[0].strip()!r}: {rest!r} goes to the selected member.")
    if not has_value and " " in key:
        corrected = text.strip().replace(" ", "=", 1)
        raise UserError(f"Expected '=' after the key. Did you mean {corrected!r}?")


def as_transaction(key: str, value: str, options: list[str]) -> str:
    """A put with v2's conditions as a v3 transaction; empty if it has no such form."""
    if " " in value:
        return ""
    comparisons = []
    for option in options:
        name, _, wanted = option.partition(":")
        match name:
            case "prev_value":
                comparisons.append(f"value({key})={wanted}")
            case "prev_index":
                comparisons.append(f"mod({key})={wanted}")
            case "prev_exist" if wanted == "on":
                comparisons.append(f"version({key})>0")
            case "prev_exist":
                comparisons.append(f"version({key})=0")
            case _:
                return ""
    return f"if {' and '.join(comparisons)} then put {key}={value}"


def parse_key_and_read_mode(text: str, last_key: str) -> tuple[str, str]:
    """Parse a key and an optional read mode, such as `x --consistency=s` or `x watch`.

    The key defaults to `last_key`. The mode defaults to "", which leaves the choice to the caller.
    A key with spaces needs a mode, unless it is `last_key`: its last word may be a mistyped one.
    """
    text = without_comment(text).strip()
    if text in ("", last_key):
        return last_key, ""
    first, *options = text.split()
    if not options:
        return first, ""
    modes = (*CONSISTENCIES, *_READ_MODES)
    key, last = text.rsplit(maxsplit=1)
    looks_like_etcdctl = re.fullmatch(r"etcdctl|get|--\w.*", first) and key != last_key
    if looks_like_etcdctl and options[0] not in _READ_MODES:
        raise UserError("Type the key first, as in x --consistency=s. $ takes etcdctl commands.")
    if last in modes:
        if key != last_key and (flag := re.search(r"\s(--\w\S*)", key)):
            raise UserError(f"Unexpected {flag[1]!r} before {last!r}. $ takes etcdctl commands.")
        return key, CONSISTENCIES.get(last, last)
    option, *extra = options
    if option in modes:
        raise UserError(f"Unexpected {' '.join(extra)!r} after {option!r}.")
    error = unknown_name_error("read mode", last, modes)
    raise UserError(f"{error} If the key has spaces, add a mode after it.")


def parse_extra_action(text: str) -> tuple[str, str]:
    """Split text such as `skew 900` into an action and its arguments."""
    action, _, rest = text.strip().partition(" ")
    if action not in SHORT_FORMS:
        raise unknown_name_error("command", action, sorted({*SHORT_FORMS, *SCENE_VERBS}))
    if action != "ctl":  # its command line is passed on as it was typed
        rest = without_comment(f" {rest}")
    if action == "delete" and len(rest.split()) != 1:
        raise UserError(f"Expected one key after 'delete', found {rest.strip()!r}.")
    return action, rest.strip()


def is_scene_command(text: str) -> bool:
    """Whether an action names its members explicitly, as scene lines do: `skew S2 900`."""
    action, _, rest = text.strip().partition(" ")
    if action in ("pause", "resume"):
        return bool(rest)  # the short form has no argument
    if action == "transfer":
        return len(without_comment(rest).split()) > 1  # the short form names only the new leader
    starts_with_member = re.match(r"S\d+\b|S[0-9a-f]{4}\b|s\d+[ >]", rest) is not None
    if action in SHORT_FORMS:
        return starts_with_member and action in SCENE_VERBS
    return starts_with_member or action in SCENE_VERBS


def member_name_replacer(members: Iterable[MemberView]) -> Callable[[str], str]:
    """Return a function that replaces member IDs in a sentence with the members' names.

    S9e85 leads term 2.   ->   m2 leads term 2.
    """
    names = {member_name(member.id): member.name for member in members}
    if all(short == name for short, name in names.items()):
        return lambda text: text
    alternatives = "|".join(map(re.escape, names))
    pattern = re.compile(rf"\b({alternatives})\b")
    return lambda text: pattern.sub(lambda match: names[match[0]], text)


def parse_number(text: str, label: str) -> int:
    """Parse an integer, or raise `UserError` saying what was expected."""
    try:
        return int(text.strip().lstrip("Ss"))  # a member may be given as `S2`
    except ValueError:
        raise UserError(f"{label} must be a number, not {text.strip()!r}.") from None


def is_delivery_of(decision: object, packet: PacketView) -> bool:
    """Whether the decision delivers this message."""
    # A decision that is not about a message lacks these fields, and no member has the ID 0.
    link = (getattr(decision, "sender", 0), getattr(decision, "receiver", 0))
    return link == packet.link and getattr(decision, "number", 0) == packet.number
