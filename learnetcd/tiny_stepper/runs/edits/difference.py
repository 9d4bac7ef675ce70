"""Says what other code does in a step: the original, or the code before the latest save.

With the original code, S2's timer has 1.3 s left, not 0.4 s.
"""

from collections.abc import Sequence
from dataclasses import replace
from itertools import product
from textwrap import shorten

from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.runs.replay import Part, changed_part
from learnetcd.view_model.code import CodeView

FIELDS = ("role", "term", "voted_for", "commit_index", "applied_index", "match_index", "next_index")
MAX_WIDTH = 70


def describe_other(version: str, other: Moment, run: Sequence[Moment], number: int) -> str:
    """What the code that `version` names does in place of a step; "" if both look the same."""
    moment, *following = run[number : number + 2]
    for name, state in moment.states.items():
        theirs = other.states[name].commit_index
        if state.commit_index > max(theirs, state.log.last_index):  # no caption or picture shows it
            return (
                f"With {version}, {name}'s commit_index is {theirs}, not {state.commit_index}: "
                f"its log ends at entry {state.log.last_index}."
            )
    is_waiting = other.beat.kind == moment.beat.kind in ("idle", "wait")
    if is_waiting and _duration_ms(other) > _duration_ms(moment) == 0:
        return f"With {version}, the last reply causes no further message, so the network is quiet."
    if other.beat.caption != moment.beat.caption:
        # Its caption would stress the order of saving and sending, which is the same in both.
        if other.beat.kind == moment.beat.kind == "fsync" and (sent := _other_kind(other, moment)):
            return f"With {version}, {sent}."
        # After the same first sentence, each caption would name another part of the same step.
        if _opening(other) == _opening(moment) and (field := _changed_field(other, moment)):
            return f"With {version}, {field}."
        is_timeout = other.beat.kind == moment.beat.kind == "timeout"
        if is_timeout and (waiting := other.syncing - moment.syncing) and not moment.syncing:
            return f"With {version}, {min(waiting)} first waits for its fsync."  # before it sends
        if following and following[0].beat.caption == other.beat.caption:  # it is only delayed
            return f"With {version}, this step does not happen at this point."
        return f"With {version}, this step would be: {other.beat.caption}"
    if not (part := changed_part(other, moment)):
        return ""
    return f"With {version}, {_contrast(part, other, moment) or f'{part} is different'}."


def with_explanation(moment: Moment, why: str, code: CodeView | None) -> Moment:
    """Give a step another reason, and other code in place of its outline."""
    if code is None:
        return replace(moment, beat=replace(moment.beat, why=why))
    return replace(moment, beat=replace(moment.beat, why=why, code=code), outline=None)


def _contrast(part: Part, other: Moment, moment: Moment) -> str:
    kind, name = part
    is_sent = kind == "sent"
    if name in other.syncing and (is_sent or name not in moment.syncing):
        return f"{name} first waits for its fsync"
    if is_sent:
        return _lists(name, "sends", "does not send", _sent(name, other), _sent(name, moment))
    if kind == "timer":
        return f"{part} has {_time_left(name, other)} left, not {_time_left(name, moment)}"
    if kind in ("store", "disk"):
        theirs, ours = ([*map(_quote, each.details[name][kind])] for each in (other, moment))
        # The watchers are listed with the store, but they belong to the member.
        is_same = other.states[name].watchers == moment.states[name].watchers
        return _lists(str(part) if is_same else name, "has", "does not have", theirs, ours)
    return _changed_field(other, moment)


def _quote(line: str) -> str:
    """A line of a store or a disk. A torn one is raw bytes."""
    return "a torn record" if line.startswith("  torn: ") else f"“{line.strip().removesuffix('.')}”"


def _duration_ms(moment: Moment) -> int:
    return moment.beat.after.now_ms - moment.beat.before.now_ms


def _other_kind(other: Moment, moment: Moment) -> str:
    """Contrast the first new message of each step, if both send one, and of different kinds."""
    firsts = []
    for beat in other.beat, moment.beat:
        earlier = {message.id for message in beat.before.messages}
        firsts += [message for message in beat.after.messages if message.id not in earlier][:1]
    kinds = [message.detail.partition("(")[0] for message in firsts]
    if len(set(kinds)) < 2:
        return ""
    return f"{moment.beat.after.name(firsts[0].sender)} sends {kinds[0]}, not {kinds[1]}"


def _opening(moment: Moment) -> tuple[str, str]:
    """The first sentence may only say what has arrived, so the topic counts too."""
    return moment.beat.topic, moment.beat.caption.partition(". ")[0]


def _changed_field(other: Moment, moment: Moment) -> str:
    for name, field in product(moment.states, FIELDS):
        old, new = (getattr(each.states[name], field) for each in (other, moment))
        if old != new:
            return f"{name}'s {field} is {old!r}, not {new!r}"
    return ""


def _lists(subject: str, has: str, lacks: str, theirs: Sequence[str], ours: Sequence[str]) -> str:
    """Name the first item that each side has more often than the other."""
    missing = [item for item in theirs if theirs.count(item) > ours.count(item)]
    extra = [item for item in ours if ours.count(item) > theirs.count(item)]
    if missing and extra:
        return f"{subject} {has} {missing[0]}, not {extra[0]}"
    if missing:
        return f"{subject} also {has} {missing[0]}"
    return f"{subject} {lacks} {extra[0]}" if extra else ""


def _sent(name: str, moment: Moment) -> list[str]:
    frame = moment.beat.after
    return [
        f"{frame.name(message.receiver)} {shorten(message.detail, MAX_WIDTH, placeholder=' …)')}"
        for message in frame.messages
        if message.sender == moment.id_of(name)
    ]


def _time_left(name: str, moment: Moment) -> str:
    member = moment.beat.after.members[moment.id_of(name) - 1]
    return f"{(member.timer_ms or 0) / 1000:.1f} s"
