"""What the captions and pictures of a correct design must say, and must not suggest."""

import re
from itertools import pairwise

from learnetcd.tiny_stepper.drawing.frames.drawing import command_text
from learnetcd.view_model.focus.remarks import remark_after
from learnetcd.view_model.model import MAX_CAPTION_WORDS
from learnetcd.view_model.model.occurrences import Change, Transit
from learnetcd.view_model.model.sentence import without_suggestion

PREDICTION = re.compile(
    r"\b(will|won't|can never|can now never|doomed|is going to|cannot commit(?!.* yet))\b"
)


def assert_predicts_nothing(run):
    """Edited code may break any rule, so nothing is known about its next step."""
    for moment in run.moments:
        beat = moment.beat
        meters = [meter.text for meter in beat.after.meters]
        needs = [need.cause for need in beat.after.needs]
        for text in (beat.caption, beat.why, remark_after(beat), *meters, *needs):
            assert not PREDICTION.search(text), text


def assert_truthful(run):
    for earlier, moment in pairwise(run.moments):
        beat = moment.beat
        sentence, _, loss = without_suggestion(beat.caption).partition(
            " Nobody tells the client that "
        )
        assert len(sentence.split()) <= MAX_CAPTION_WORDS, beat.caption
        assert bool(loss) == any(one.is_lost for one in {*beat.after.needs} - {*beat.before.needs})
        for name, state in moment.states.items():
            assert_writes_are_told(earlier.states[name], state, beat.caption)
        assert_acknowledgments_follow_saves(moment)
        assert_only_own_entries_are_counted(beat.after)
        for message in beat.after.messages:
            link = beat.after.name(message.sender), beat.after.name(message.receiver)
            assert message.held or link not in moment.faults.cuts, message
        if beat.kind == "restart":
            (member,) = [one for one in beat.after.members if one.id in beat.focus]
            assert not any(tile.applied for tile in member.log)


def assert_writes_are_told(old, new, caption):
    if not (old.is_up and new.is_up):
        return
    writes = [entry for entry in old.log.entries if '"PUT"' in entry.command]
    discarded = [entry for entry in writes if not new.log.holds(entry)]
    applied = [entry for entry in writes if old.applied_index < entry.index <= new.applied_index]
    for verb, entries in ("discards|overwrites", discarded), ("applies", applied):
        for entry in entries:
            assert re.search(verb, caption) or "changes no key" in caption, caption
            assert command_text(entry.command) in caption or re.search(r"\d entries", caption), (
                caption
            )


def assert_acknowledgments_follow_saves(moment):
    frame = moment.beat.after
    acknowledged = {}
    for item in moment.beat.occurrences:
        match item:
            case Transit(phase="sent", kind="ack") if item.label != "ack":
                index = acknowledged[item.sender] = item.content.log_index
                assert 0 < index <= moment.states[frame.name(item.sender)].durable.last_index, item
            case Change(kind="saved") if item.indexes:
                assert acknowledged.get(item.party, 0) < item.indexes[0], item


def assert_only_own_entries_are_counted(frame):
    for meter in frame.meters:
        if meter.kind == "commit" and meter.reached:
            leader = frame.members[meter.owner - 1]
            assert leader.tile_at(meter.index).term == leader.term, meter
            assert len(meter.yes) >= meter.needed, meter
