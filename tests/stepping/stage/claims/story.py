"""Checks that a step tells one story, against what the public hooks report about the same run.

`expect(kind, is_true, *details)` receives each claim, as in `Audit.expect`.
"""

import re

from learnetcd.view_model.layout.diagram.notes import build_note
from learnetcd.view_model.model.occurrences import Change
from learnetcd.view_model.model.sentence import Sentence
from learnetcd_tui.painters.meters import draw_meter, meters_of
from tests.stepping.stage.claims.diagram import number

DEEDS = {
    "fsyncs? ": {"WalSynced"},
    "saves? .* to disk": {"WalSynced"},
    "receives? .* in memory": {"EntryAppended"},
    "votes? for": {"VoteGranted"},
    "commits": {"EntryCommitted"},
    "learns? .* is committed": {"CommitLearned"},
    "times? out": {"ElectionStarted"},
    "applies": {"EntryApplied"},
}
"""Each member of which a caption says this has one of these events."""

MEMBERS = r"(S\d(?:, S\d)*(?: and S\d)?)"


def events_in(beat, witness):
    return [event for step in range(beat.first, beat.last + 1) for event in witness.by_step[step]]


def named(events, name):
    return [event for event in events if event.name == name]


def check_story(beat, witness, expect):
    """The rules for any beat of the Raft picture with a computed caption."""
    events = events_in(beat, witness)
    for words, names in DEEDS.items():
        doers = {event.member.name for event in events if event.name in names}
        for members in re.findall(rf"(?:^|\. |so ){MEMBERS} {words}", beat.caption):
            expect("true of each", set(re.findall(r"S\d", members)) <= doers, beat.caption)
    for members in re.findall(rf"its log\sand sends \w+ to {MEMBERS}", beat.caption):
        receivers = {event.receiver.name for event in named(events, "MessageSent")}
        expect("true of each", set(re.findall(r"S\d", members)) <= receivers, beat.caption)
    for member in re.findall(r"(S\d) restarts .* (?:replays|applies) ", beat.caption):
        appliers = {event.member.name for event in named(events, "EntryApplied")}
        expect("loading is not applying", member in appliers, beat.caption)
    check_tallies(beat, expect)
    check_notes(beat, expect)
    if beat.topic in ("commit", "indirect-commit") and not named(events, "MembershipChanged"):
        commits = [(number(one.member), one.index) for one in named(events, "EntryCommitted")]
        lit = [meter for meter in beat.after.meters if meter.id in beat.subjects and meter.reached]
        is_lit = any((meter.owner, meter.index) in commits for meter in lit)
        is_drawn = commits[0][1] >= beat.after.first_index
        is_compacted = named(events, "LogCompacted")
        expect("a deciding tally is lit", is_lit or is_compacted or not is_drawn, beat.caption)


def check_notes(beat, expect):
    """A caption agrees with the notes on its members' lifelines."""
    caption = beat.caption
    changes = [item for item in beat.occurrences if isinstance(item, Change)]
    notes = [build_note(change).text for change in changes]
    for verb in re.findall(r"which (ignores|rejects) it in term", caption):
        expect("a note has the caption's verb", any(verb in note for note in notes), caption, notes)
    if "cannot get a read index" in caption:
        expect("a dropped read has a note", "no leader for the read" in notes, caption)
    commits = [len(change.indexes) for change in changes if change.kind == "committed"]
    if beat.topic == "commit" and len(commits) == 1:
        for count in re.findall(r"(?:commits|majority has) (\d+) entries", caption):
            expect("a commit counts all its entries", [int(count)] == commits, caption, commits)
        if re.search(r"(commits|majority has) the no-op(\.| on disk)", caption):
            expect("a commit counts all its entries", commits == [1], caption, commits)


def check_tallies(beat, expect):
    """The rules that need no events, and so also apply to the tiny edition."""
    frame = beat.after
    members = {member.id: member for member in frame.members}
    entries = [id_.split("-") for id_ in Sentence(beat.caption).elements if id_.startswith("entry")]
    indexes = {int(index) for _, _, index in entries}
    check_commit_rule(frame, expect)
    for meter in meters_of(frame):
        if not meter.owner:
            continue
        owner = members[meter.owner]
        line = draw_meter(meter, frame, 200).text
        for text in (line.strip(), meter.wording(24)):
            expect("a tally names its owner", text.startswith(owner.name), text)
        if meter.kind == "votes" and owner.role == "candidate":
            expect("a tally names its term", f"term {owner.term}" in meter.wording(24), meter)
        if meter.kind == "commit":
            earlier = {tile.index for tile in owner.log if tile.term < owner.term}
            is_subject = meter.index in indexes or (meter.reached and indexes & earlier)
            expect("one subject", not indexes or is_subject, beat.caption, line)
            expect("a check mark means committed", "✓" not in line, line)
            is_doomed = any(tile.conflicts and tile.index == meter.index for tile in owner.log)
            expect("a doomed entry needs nothing", not (is_doomed and "needs" in line), line)


def check_commit_rule(frame, expect):
    """Raft §5.4.2: a count commits only an entry of the leader's own term."""
    members = {member.id: member for member in frame.members}
    for meter in frame.meters:
        if meter.kind == "commit" and meter.reached and not frame.is_at_risk:
            leader = members[meter.owner]
            expect("counts its own term", leader.tile_at(meter.index).term == leader.term, meter)


def check_causes(beat, witness, expect):
    """The rules for a single step of the Raft picture."""
    events = events_in(beat, witness)
    caption = beat.caption
    for sync in named(events, "WalSynced"):
        if acknowledges_earlier_entry(sync, beat, witness):
            sentences = [part for part in caption.split(". ") if re.search("sync|disk", part)]
            is_told = any(re.search(rf"{sync.member.name}|\d members", one) for one in sentences)
            expect("no fsync is skipped", is_told, sync.member.name, caption)
    for arrival in named(events, "MessageDelivered"):
        effects = {event.name for event in witness.by_step[arrival.step]}
        commits = named(events, "EntryCommitted") + named(events, "CommitLearned")
        if re.search(r"arrives\. S\d applies", caption):
            expect("an arrival causes what follows", commits, caption)
        if re.search(r"arrives\. S\d (appends|saves .* in its log)", caption):
            expect("an arrival causes what follows", "EntryAppended" in effects, caption)
        if "counts it" in caption:
            before, after = (counted_by(arrival.receiver, one) for one in (beat.before, beat.after))
            expect("a count changes", before != after or not after, caption)
    if any(event.status == "ok" for event in named(events, "RequestCompleted")):
        is_told = re.search("respon|executes|returns|serves|rejects|notifies|sends", caption)
        expect("no response is skipped", is_told or beat.kind == "violation", caption)


def acknowledges_earlier_entry(sync, beat, witness):
    """Whether an fsync lets a follower acknowledge an entry that it had before the beat."""
    sent = named(witness.by_step[sync.step], "MessageSent")
    (member,) = (one for one in beat.before.members if one.id == number(sync.member))
    has_waited = any(tile.state == "memory" and tile.index <= sync.index for tile in member.log)
    return has_waited and any(event.kind == "AppendEntriesReply" for event in sent)


def counted_by(member, frame):
    return [meter.yes for meter in frame.meters if meter.owner == number(member)]
