"""What a step has changed in a member, as clauses: `steps down`, `discards x=1`.

One input can change the role, the log and the store. Each clause comes from comparing the member
before and after the step, so it holds for any code.
"""

from collections.abc import Collection, Iterator, Sequence

from learnetcd.tiny_stepper.narration.captions.words import (
    entries_text,
    is_added_command,
    noun,
    sends_text,
    short,
    writes_among,
    writes_text,
)
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.view_model.labels import key_label


def clauses(step: Step) -> list[str]:
    """The changes in the order in which they happened, or else what the member has sent."""
    changes = other_changes(step, told=()) or list(_allegiance(step))
    if step.sends_before_saving:
        return [*changes, f"sends {noun(step.shown[0])} before its fsync"]
    is_polling = step.effect == "timeout" and step.new.role != "candidate"
    if step.shown and (is_polling or not changes):
        changes.append(sends_text(step))
    return changes


def other_changes(step: Step, told: Collection[str]) -> list[str]:
    """The changes, except for some kinds of them."""
    kinds = {
        "role": _role,
        "vote": _vote,
        "discard": _discard,
        "log": _log,
        "commit": _commit,
        "apply": _apply,
        "store": _store,
        "compaction": _compaction,
    }
    return [clause for kind, find in kinds.items() if kind not in told for clause in find(step)]


def joined(parts: Sequence[str]) -> str:
    """`steps down, discards x=1, and appends the no-op`."""
    *others, last = parts
    return f"{', '.join(others)}, and {last}" if others else last


def _role(step: Step) -> Iterator[str]:
    old = step.old
    new = step.new
    if (old.role, old.term) != (new.role, new.term):
        if step.stays_leader:
            yield f"enters term {new.term} without stepping down"
        elif new.role == "leader":
            yield f"becomes the leader of term {new.term}"
        elif new.role == "candidate":
            yield f"becomes a candidate in term {new.term}"
        elif old.role == "leader":
            yield "steps down"
        elif new.role not in ("follower", old.role):
            yield f'takes the role "{short(new.role)}"'


def _vote(step: Step) -> Iterator[str]:
    old = step.old
    new = step.new
    has_voted = (old.voted_for, old.term) != (new.voted_for, new.term)
    if has_voted and new.voted_for not in ("", step.name):
        yield f"votes for {new.voted_for}"


def _discard(step: Step) -> Iterator[str]:
    if step.discarded:
        yield f"discards {writes_text(step.discarded)}"


def _log(step: Step) -> Iterator[str]:
    if step.installs_snapshot:
        yield "installs a snapshot"
    elif step.appended and step.effect != "elected":
        yield f"appends {entries_text(step.appended)}"


def _commit(step: Step) -> Iterator[str]:
    if step.committed and step.new.role == "leader":
        yield f"commits {entries_text(step.committed)}"
    elif step.committed and not step.applied and step.effect == "commit":
        yield f"marks {entries_text(step.committed)} as committed"


def _apply(step: Step) -> Iterator[str]:
    applied = step.applied
    if not applied or _changes_no_key(step):
        return
    if len(applied) == 1 and not applied[0].command and applied[0].term < step.new.term:
        yield f"applies entry {applied[0].index}"  # "the no-op" would be taken for the new leader's
    else:
        yield f"applies {writes_text(applied)}"


def _store(step: Step) -> Iterator[str]:
    """The changes to the store, other than a write that has its usual effect."""
    applied = step.applied
    if step.restores_store:
        yield "restores its store from the snapshot"
    if applied and _changes_no_key(step):
        is_named = step.new.role == "leader" and applied == step.committed and len(applied) == 1
        yield f"executes {'it' if is_named else writes_text(applied)}, which changes no key"
    is_explained = bool(applied) and not any(is_added_command(entry.command) for entry in applied)
    if not (is_explained or step.restores_store) and (changed := step.changed_keys):
        yield _changed_keys(changed)


def _changes_no_key(step: Step) -> bool:
    """Whether writes changed nothing, like a compare-and-swap whose condition is false."""
    old = step.old
    new = step.new
    is_same = (old.store_index, old.store) == (new.store_index, new.store)
    is_same = is_same and old.keyspace == new.keyspace
    return is_same and new.store_index is not None and bool(writes_among(step.applied))


def _changed_keys(changed: dict[str, bool]) -> str:
    key, *others = changed
    if others:
        return f"changes {len(others) + 1} keys in its store"
    if changed[key]:
        return f"changes {short(key_label(key))} in its store"
    return f"deletes {short(key_label(key))} from its store"


def _compaction(step: Step) -> Iterator[str]:
    if step.new.log.snapshot == step.old.log.snapshot or step.installs_snapshot:
        return
    if not step.applied:
        yield f"takes a snapshot up to entry {step.new.log.snapshot.index}"
    yield "compacts its log"


def _allegiance(step: Step) -> Iterator[str]:
    old = step.old
    new = step.new
    if step.effect != "follow":
        return
    if new.leader:
        yield f"follows {new.leader}"
    elif new.term != old.term:
        yield f"enters term {new.term}"
    elif new.role != old.role:
        yield "becomes a follower"
    else:
        yield f"stops following {old.leader}"
