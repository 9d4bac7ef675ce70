"""What a step has changed in a member, as clauses: `steps down`, `discards x=1`.

One input can change the role, the log and the store. Each clause comes from comparing the member
before and after the step, so it holds for any code.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from learnetcd.stepping.tiny_cluster.beats.step import Step
from learnetcd.stepping.tiny_cluster.captions.words import (
    entries_text,
    is_added_command,
    kind_of,
    noun,
    sends_text,
    short,
    writes_among,
    writes_text,
)
from learnetcd.view_model.labels import key_label


def clauses(step: Step) -> list[str]:
    """The changes in the order in which they happened, or else what the member has sent."""
    changes = [*_role(step), *_log(step), *_store(step), *_compaction(step)]
    if not changes:
        changes += _allegiance(step)
    if step.sends_before_saving:
        return [*changes, f"sends {noun(step.shown[0])} before its fsync"]
    is_polling = step.effect == "timeout" and step.new.role != "candidate"
    if step.shown and (is_polling or not changes):
        changes.append(sends_text(step))
    return changes


def joined(parts: Sequence[str]) -> str:
    """`steps down, discards x=1, and appends the no-op`."""
    *others, last = parts
    return f"{', '.join(others)}, and {last}" if others else last


def _role(step: Step) -> Iterator[str]:
    old = step.old
    new = step.new
    if (old.role, old.term) != (new.role, new.term):
        if new.role == "leader":
            yield f"becomes the leader of term {new.term}"
        elif new.role == "candidate":
            yield f"becomes a candidate in term {new.term}"
        elif old.role == "leader":
            yield "steps down"
        elif new.role not in ("follower", old.role):
            yield f'takes the role "{short(new.role)}"'
    has_voted = (old.voted_for, old.term) != (new.voted_for, new.term)
    if has_voted and new.voted_for not in ("", step.name):
        yield f"votes for {new.voted_for}"


def _log(step: Step) -> Iterator[str]:
    discarded = step.discarded
    if discarded:
        yield f"discards {writes_text(discarded)}"
    if step.installs_snapshot:
        is_named = step.packet and kind_of(step.packet) == "snapshot" and step.old.role != "leader"
        yield "replaces its log with it" if is_named and not discarded else "installs a snapshot"
    elif step.appended and step.effect != "elected":
        commands = [entry.command for entry in step.appended]
        if step.gate and commands == [step.gate.command]:
            yield f"appends it as entry {step.appended[0].index}"
        else:
            yield f"appends {entries_text(step.appended)}"


def _store(step: Step) -> Iterator[str]:
    committed = step.committed
    applied = step.applied
    subject = writes_text(applied) if applied else ""
    if len(applied) == 1 and not applied[0].command and applied[0].term < step.new.term:
        subject = f"entry {applied[0].index}"  # "the no-op" would be taken for the new leader's
    if committed and step.new.role == "leader":
        if len(committed) > 1:
            yield f"commits up to entry {committed[-1].index}"
        elif applied == committed and _changes_no_key(step):
            yield f"commits {subject}, which changes no key"
            return
        else:
            yield f"commits {entries_text(committed)}"
            if applied == committed:
                subject = "it"
    elif committed and not applied and step.effect == "commit":
        yield f"marks {entries_text(committed)} as committed"
    if step.restores_store:
        yield "restores its store from the snapshot"
    if applied and _changes_no_key(step):
        yield f"executes {subject}, which changes no key"
    elif applied:
        yield f"applies {subject}"
    is_explained = bool(applied) and not any(is_added_command(entry.command) for entry in applied)
    if step.old.store != step.new.store and not (is_explained or step.restores_store):
        yield _changed_keys(step)


def _changes_no_key(step: Step) -> bool:
    """Whether writes changed nothing, like a compare-and-swap whose condition is false."""
    old = step.old
    new = step.new
    is_same = (old.store_index, old.store) == (new.store_index, new.store)
    return is_same and new.store_index is not None and bool(writes_among(step.applied))


def _changed_keys(step: Step) -> str:
    old = step.old.store
    new = step.new.store
    key, *others = {key for key, _ in old.items() ^ new.items()}
    if others:
        return f"changes {len(others) + 1} keys in its store"
    if key in new:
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
    if new.leader and "reject" in map(kind_of, step.sent):
        yield f"follows {new.leader}, but reports that their logs differ"
    elif new.leader:
        yield f"follows {new.leader}"
    elif new.term != old.term:
        yield f"enters term {new.term}"
    elif new.role != old.role:
        yield "becomes a follower"
    else:
        yield f"stops following {old.leader}"
