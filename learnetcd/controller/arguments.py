"""Parses the text typed after a key: `x=1` after P, `x watch` after G, `skew 900` after Z."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable

from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError, unknown_name_error
from learnetcd.session.views import MemberView, PacketView
from learnetcd.simulator.language.free_text import OPTION, parse_value, without_comment
from learnetcd.simulator.language.scene_commands import FORMS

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

# The groups in the list of extra actions.
PROCESS = "process"
GATES = "gates"
CLOCKS = "clocks"
MEMBERS = "members"
MESSAGES = "messages"
DISKS = "disks"
OTHERS = "leadership"
EXTRA_ACTION_EXAMPLES = (
    ("pause", "suspend its process: it sends and receives nothing, but time passes", PROCESS),
    ("resume", "resume its process", PROCESS),
    ("hold synced", "hold its completed disk writes; also: due, received, delivered, committed",
     GATES),
    ("open synced", "release the inputs held there", GATES),
    ("skew 900", "make its clock run slow (900 = 0.9x) or fast (1100 = 1.1x)", CLOCKS),
    ("timer 12", "fire its election timer in 12 ticks", CLOCKS),
    ("drop S1>S2 append",
     "drop the next message of a type on a link; drop all S1>S2 drops them all", MESSAGES),
    ("delay S1>S2 50 80", "delay messages on a link by 50 to 80 ms", MESSAGES),
    ("weather 100 0 50", "of every 1,000 messages, drop 100, duplicate 0 and reorder 50", MESSAGES),
    ("crash S1 keep 1", "crash S1; one of its unsynced records reaches the disk", DISKS),
    ("crash S1 torn 3", "crash S1 in mid-write, which tears its last record", DISKS),
    ("add 4", "start a new member S4 and add it as a voter", MEMBERS),
    ("learner 4", "add S4 as a learner, which receives the log but does not vote", MEMBERS),
    ("remove 3", "remove S3 from the cluster", MEMBERS),
    ("transfer 2", "transfer leadership to S2", OTHERS),
)  # fmt: skip
"""The actions offered by `Z`, each with an example, a description and a group."""

MESSAGE_LOSS_EXAMPLES = (
    ("3 votes", "an election fails, and another follows in the next term"),
    ("2 appends", "entries reach a follower late"),
    ("2 append replies", "the entry is on the followers' disks, but the leader commits it late"),
    ("5 heartbeats S1>S3", "only S3 stops hearing from the leader"),
    ("1 S2>S1", "whatever S2 sends to S1 next"),
)
"""Example arguments for `l`: a count, an optional message kind and an optional link."""

V3_VERBS = tuple(form.example.split()[1] for form in FORMS if form.example.startswith("v3 "))
"""The words that may follow `v3` in a scene command."""

MEMBER_ARGUMENT_ACTIONS = ("transfer", "add", "learner", "remove")
"""These take a member as their argument, but are sent to the selected member or the leader."""

SELECTED_MEMBER_ACTIONS = (
    "pause",
    "resume",
    "hold",
    "open",
    "skew",
    "timer",
    "delete",
    "ctl",
    *MEMBER_ARGUMENT_ACTIONS,
)
"""`Z` accepts a short form of these, which does not name the member that acts."""

SCENE_VERBS = tuple(form.example.partition(" ")[0] for form in FORMS)
"""The first word of each scene command."""

EXTRA_ACTIONS = tuple(
    dict.fromkeys(example.partition(" ")[0] for example, _, _ in EXTRA_ACTION_EXAMPLES)
)
"""The first words of `Z`'s examples, without duplicates."""

UNLISTED_ACTIONS = ("delete", "ctl")
"""`Z` accepts these, but does not offer them, because the prompt does the same."""


def parse_key_value(text: str) -> tuple[str, str, list[str]]:
    """Parse the key, value and options in `x=1 ttl:5`; the value defaults to empty."""
    match = _KEY_VALUE.fullmatch(without_comment(text).strip())
    assert match is not None, "the pattern matches any text"
    key = match["key"].strip()
    value = match["value"]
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
    """
    words = without_comment(text).split()
    if not words:
        return last_key, ""
    key, *options = words
    if not options:
        return key, ""
    option, *extra = options
    looks_like_etcdctl = re.fullmatch(r"etcdctl|get|--\w.*", key)
    if looks_like_etcdctl and option not in _READ_MODES:
        raise UserError("Type the key first, as in x --consistency=s. $ takes etcdctl commands.")
    mode = CONSISTENCIES.get(option, option)
    if mode not in _READ_MODES:
        raise unknown_name_error("read mode", mode, (*CONSISTENCIES, *_READ_MODES))
    if extra:
        raise UserError(f"Unexpected {' '.join(extra)!r} after {option!r}.")
    return key, mode


def parse_extra_action(text: str) -> tuple[str, str]:
    """Split text such as `skew 900` into an action and its arguments."""
    action, _, rest = text.strip().partition(" ")
    if action not in (*EXTRA_ACTIONS, *UNLISTED_ACTIONS):
        raise unknown_name_error("act", action, EXTRA_ACTIONS)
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
    starts_with_member = re.match(r"S\d+\b|s\d+[ >]", rest)
    if starts_with_member and action not in MEMBER_ARGUMENT_ACTIONS:
        return True
    return action in SCENE_VERBS and action not in SELECTED_MEMBER_ACTIONS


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
