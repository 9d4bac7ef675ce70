"""Decide who sent a submission, from its name and from the handout in it.

    hw1-ann                                   Ann: the rest of the name means nothing
    Kim Lee_4712_assignsubmission_file        kim.lee, and not lee
    Ann Smith_4713_assignsubmission_file      Ann, but only if it contains Ann's handout
    mary.ann@example.edu                      never Ann

A handout can be copied, so an unambiguous name outweighs it. When in doubt, nothing is graded.

The submission's name is called its *label*. A student is a *certain* match if the label says no
more than the student's name, and a *possible* match if it has other words too.
"""

import re
import unicodedata
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace

from learnetcd.errors import UserError
from learnetcd_lessons.assignments.assignment import Assignment

CANVAS_NAME = r"(?P<sender>[^\W\d_][^\d_]*)_(?:LATE_|late_)?(?P<id>\d{3,})_\d{3,}_"
"""Canvas's prefix, such as `leekim_LATE_4711_90210_`. The first number is the student's ID."""
PLATFORM_NAMES = (
    r"(?P<sender>.+?)_\d+_assignsubmission_[a-z]+_?",  # Moodle
    r".+?_(?P<sender>[^_]+)_attempt_[\d-]{19}_?",  # Blackboard
    r"\d+-\d+ - (?P<sender>.+?) ?- \w+ \d+, \d{4} [\d_: ]+(?:[AP]M)?(?: - )?",  # Brightspace
    CANVAS_NAME,
    r"(?P<sender>)submission_\d+$",  # Gradescope's export
)
"""What course platforms put in front of the name of a student's file."""
FILLER = re.compile(r"(hw|homework|assignment|lab|raft|submission|final|late|main|copy|v)?\d*")
"""A word that says nothing about the sender, such as `hw1`, `final` or `v2`."""


@dataclass(frozen=True, slots=True)
class Sender:
    """The student whose row a submission fills."""

    name: str
    handout: str
    """The student whose questions apply, or "" if that is unknown."""
    flags: tuple[str, ...] = ()


def split_platform_name(name: str) -> tuple[str, str]:
    """Return the sender's name and the file's own name. Most names give only the former."""
    for pattern in PLATFORM_NAMES:
        if match := re.match(pattern, name):
            return match["sender"], name[match.end() :]
    return re.sub(r"(?i)(\.(zip|rar|7z|tgz|tar(\.\w+)?))+$", "", name), ""


def identify_sender(assignment: Assignment, label: str, handouts: Collection[str]) -> Sender:
    """Decide whose submission this is, or raise `UserError`. `handouts` are the names inside it."""
    if not assignment.students:
        return Sender(name=label, handout=label)
    former_names = assignment.roster.former_names
    renamed = {old: new for new, old in former_names.items() if old not in assignment.students}
    sender = choose_sender(assignment, label, [renamed.get(name, name) for name in handouts])
    # The questions follow from the name under which the folder was handed out.
    former_name = former_names.get(sender.handout)
    if former_name in renamed and former_name in handouts:
        return replace(sender, handout=former_names[sender.handout])
    return sender


def choose_sender(assignment: Assignment, label: str, handouts: Collection[str]) -> Sender:
    """Weigh the label against the handouts, which are given by their owners' current names."""
    certain, possible = named_students(assignment, label)
    owners = sorted(set(handouts) & set(assignment.students))
    named = certain or possible
    agreed = [name for name in owners if name in named]
    if len(agreed) == 1 or len(certain) == 1:
        (name,) = agreed or certain
        classmates = sorted(set(handouts) - {name})
        flags = tuple(f"contains the handout of {classmate[:100]}" for classmate in classmates)
        return Sender(name, handout=name, flags=flags)
    is_contradictory = bool(owners and possible)  # the label suggests someone else
    if len(certain) > 1 or len(owners) > 1 or is_contradictory:
        names = " or ".join(sorted({*certain, *possible, *owners}))
        raise UserError(f"It could belong to {names}. Grade one submission with --student NAME.")
    if not owners:
        return Sender(label, handout="", flags=(f"{label} names no student",))
    (owner,) = owners
    name = label if "@" in label else owner
    return Sender(name, owner, (f"{label} names no student; has the handout of {owner}",))


def named_students(assignment: Assignment, label: str) -> tuple[set[str], set[str]]:
    """Return the students whom a label names, and those whose name is only a part of it."""
    sender, _ = split_platform_name(label)
    roster = assignment.roster
    known = {name: (name, *roster.students.get(name, ())) for name in assignment.students}
    if canvas := re.match(CANVAS_NAME, label):  # its ID tells namesakes apart
        with_id = {name: aliases for name, aliases in known.items() if canvas["id"] in aliases}
        certain, possible = match_names(with_id, sender, assignment.title)
        if certain or possible:
            return certain | possible, set()
    certain, possible = match_names(known, sender, assignment.title)
    if certain or possible:
        return certain, possible
    former = {name: (old,) for name, old in roster.former_names.items()}
    return match_names(former, sender, assignment.title)


def match_names(
    known: Mapping[str, tuple[str, ...]], sender: str, title: str
) -> tuple[set[str], set[str]]:
    """Return the certain and the possible matches. `known` maps each student to their aliases."""
    if same := {name for name in known if fold(name) == fold(sender)}:
        return same, set()
    certain = set[str]()
    possible = set[str]()
    if "@" in sender:
        for address in fold(sender).split():  # Gradescope lists all members of a group
            certain |= {name for name, aliases in known.items() if has_address(aliases, address)}
        return certain, possible
    sender_words = words(sender)
    title_words = words(title)
    for name, aliases in known.items():
        for rest in words_around_aliases(sender_words, aliases):
            if all(FILLER.fullmatch(word) or word in title_words for word in rest):
                certain.add(name)
            else:
                possible.add(name)
    return certain, possible


def words_around_aliases(sender_words: list[str], aliases: tuple[str, ...]) -> Iterator[list[str]]:
    """For each occurrence of an alias in a sender's name, yield the remaining words."""
    for spelling in spellings(aliases):
        for start in range(len(sender_words)):
            end = start + len(spelling)
            if sender_words[start:end] == spelling:
                yield sender_words[:start] + sender_words[end:]


def spellings(aliases: tuple[str, ...]) -> Iterator[list[str]]:
    """Yield the ways to write each alias: `kim lee`, `kimlee`, `lee kim` and `leekim`."""
    for alias in aliases:
        parts = words(alias.partition("@")[0])
        for start in range(len(parts)):
            rotated = parts[start:] + parts[:start]
            yield rotated
            yield ["".join(rotated)]


def has_address(aliases: tuple[str, ...], address: str) -> bool:
    """Whether an email address is a student's. A user name counts if no address is known."""
    emails = [alias for alias in aliases if "@" in alias]
    text = address if emails else address.partition("@")[0]
    without_prefix = re.sub(rf"^({FILLER.pattern}[-_])+", "", text)  # `hw1-ann` becomes `ann`
    # A suffix can only follow the domain. Before the `@`, `ann_2` is another user than `ann`.
    bare = re.sub(rf"([-_]{FILLER.pattern}|\(\d+\))+$", "", without_prefix) if emails else text
    candidates = emails or aliases
    return any(fold(alias) in (text, without_prefix, bare) for alias in candidates)


def fold(name: str) -> str:
    """Return a form that is the same however a file system stores case and accents."""
    return unicodedata.normalize("NFKD", name).casefold()


def words(name: str) -> list[str]:
    """Split a name into words, without the accents and apostrophes that platforms drop."""
    plain = re.sub("[\u0300-\u036f'\u2019]", "", fold(name))  # `fold` separates the accents
    return re.findall(r"[^\W_]+", plain)
