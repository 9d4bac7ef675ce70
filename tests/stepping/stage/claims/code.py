"""Checks Code against the run, and against the caption beside it.

A statement of the tiny edition is drawn as run if the real member has done the same, or else with a
note on the difference. What its notes say about messages is true at the step in the picture.

`expect(kind, is_true, *details)` receives each claim, as in `Audit.expect`.
"""

import re

from learnetcd.views.pages.page import Code, Page
from learnetcd.views.pages.session_code import build, code_of
from tests.stepping.stage.claims.moment import moment_at
from tests.support.paths import ROOT

MEMBERS = r"S\d(?:(?:, | and )S\d)*"

FUNCTIONS = {
    r"(S\d|to) times? out|tries again|starts term": "start_election campaign become_candidate",
    r"S\d votes? for S|rejects? S\d[:, ]": "handle_vote_request",
    "becomes the leader|wins term": "count_vote become_leader",
    r"S\d appends .* to its log|S\d saves .* in its log": "propose append_as_leader",
    r"saves? .* to disk and ack|in memory only": "handle_append append_entries",
    r"S\d(?:'s Raft)? commits ": "advance_commit",
    r"learns? .*is committed": "handle_append update_commit_index",
    r"rejects? AppendEntries|rejection waits": "handle_append reject_append append_entries",
    r"S\d appl(?:y|ies) [xy]=": "put execute apply apply_entry apply_committed result_of",
    r"saves? a snapshot": "compact take_snapshot take_if_due capture_snapshot handle_saved",
}
"""If a caption has some of these words, Code shows a function for one of them."""


def code_page(subject):
    page = Page()
    build(subject, page)
    return page


def check_code(subject, page, expect):
    traced = code_of(subject).traced_step
    views = [block.code for block in page.blocks if isinstance(block, Code)]
    if traced is None or not views:
        return
    expect("the tiny edition runs", "fails here" not in page.note, page.note)
    check_subject(subject, traced, views[0], page, expect)
    if not page.method:
        return
    timeline = subject.session.history.timeline
    then = moment_at(timeline, traced.step)
    since = [moment_at(timeline, step) for step in range(traced.step + 1, subject.beat.last + 1)]
    details = subject.beat.caption, page.heading
    for view in views:
        check_statements(view, Member(then, traced.member, timeline), expect, details)
        check_notes(view, traced.member, [then, *since], expect, details)


def check_subject(subject, traced, view, page, expect):
    beat = subject.beat
    details = beat.caption, page.heading
    is_in_beat = beat.first <= traced.step <= beat.last
    expect("code of this moment", is_in_beat or "earlier step" in page.note, *details)
    deed = re.sub(r"\. Meanwhile, .*", "", beat.caption)  # that is not the step's subject
    functions = [names for words, names in FUNCTIONS.items() if re.search(words, deed)]
    is_asked_for = subject.selected and subject.controller.selected_at == beat.last
    if functions and not is_asked_for:
        function = view.function.rpartition(".")[2]
        expect("code of the caption's deed", function in " ".join(functions).split(), *details)
        is_named = re.search(rf"S{traced.member}|\d members", beat.caption)
        expect("code of the caption's member", is_named, *details)


# -- statements -----------------------------------------------------------------------------------


class Member:
    """What one member did in a step."""

    def __init__(self, moment, id_, timeline):
        self.moment = moment
        self.id = id_
        self.raft = moment.raft(id_)
        earlier = timeline.world_at(moment.world.step - 1)
        self.before = earlier.member(id_).raft if earlier.alive(id_) else None

    def has(self, name, **fields):
        return self.moment.has(name, self.id, **fields)

    def sends(self, *names):
        return any(self.moment.sends(name, sender=self.id) for name in names)

    def queues(self, name, **fields):
        """Whether it has sent a message, or will after its fsync."""
        earlier = [message for batch in self.before.batches for message in batch.promises]
        waiting = self.moment.waiting(self.id)
        new = [message for message in waiting if waiting.count(message) > earlier.count(message)]
        return self.moment.sends(name, sender=self.id, **fields) or any(
            type(message).__name__ == name
            and all(getattr(message, field) == value for field, value in fields.items())
            for message in new
        )

    @property
    def replicates(self):
        return self.sends("AppendEntries", "InstallSnapshot")

    @property
    def acknowledges(self):
        return self.queues("AppendEntriesReply", rejected=False) or self.sends("HeartbeatReply")

    @property
    def resends(self):
        """Whether it has sent entries, or a probe after a rejection."""
        appends = [message for message in self.moment.sent if getattr(message, "entries", ())]
        return bool(appends) or self.sends("InstallSnapshot") or self.has("NextIndexMovedBack")


EFFECTS = {
    ("tick", "self.broadcast_append("): lambda it: it.sends("Heartbeat"),
    ("propose", "self.save("): lambda it: it.has("LeaderAppended"),
    ("propose", "self.broadcast_append("): lambda it: it.has("LeaderAppended") and it.replicates,
    ("propose", "self.send("): lambda it: it.sends("ForwardProposal"),
    ("start_election", "self.send("): lambda it: it.queues("RequestVote"),
    ("handle_vote_request", "self.save("): lambda it: it.has("VoteGranted"),
    ("handle_vote_request", "self.send("): lambda it: it.queues("RequestVoteReply"),
    ("count_vote", "self.role,"): lambda it: it.has("BecameLeader"),
    ("count_vote", "self.propose("): lambda it: it.has("LeaderAppended"),
    ("step", "self.save("): lambda it: it.has("TermRaised"),
    ("send_append", "self.send(peer, InstallSnapshot("): lambda it: it.sends("InstallSnapshot"),
    ("handle_append_reply", "self.send_append("): lambda it: it.resends,
    ("advance_commit", "self.commit_index ="): lambda it: it.has("EntryCommitted"),
    ("advance_commit", "self.broadcast_append("): (
        lambda it: it.has("EntryCommitted") and it.replicates
    ),
    ("handle_append", "self.save("): lambda it: it.has("EntriesAccepted", already_there=False),
    ("handle_append", "self.send(self.leader, AppendEntriesReply(True"): lambda it: it.acknowledges,
    ("handle_append", "self.send(self.leader, AppendEntriesReply(False"): (
        lambda it: it.queues("AppendEntriesReply", rejected=True)
    ),
    ("handle_snapshot", "self.compact("): lambda it: it.has("SnapshotAccepted"),
    ("compact", "self.unsaved ="): lambda it: it.has("SnapshotSaved"),
}
"""By function and statement: whether the real member has had its effect."""


def check_statements(view, member, expect, details):
    function = view.function.rpartition(".")[2]
    source = (ROOT / view.path).read_text("utf-8").splitlines()
    first = view.lines[0].number
    end = next(
        (number for number in range(first, len(source)) if "def " in source[number]), len(source)
    )
    for (name, start), has_effect in EFFECTS.items():
        if name != function:
            continue
        numbers = [n for n in range(first, end + 1) if source[n - 1].lstrip().startswith(start)]
        assert numbers, f"{function} has no statement that starts with {start}"
        lines = [line for line in view.lines if line.number in numbers]
        expect("only a branch is gray", not any(is_skipped(one, view) for one in lines), *details)
        is_drawn = any(line.ran and not line.value.startswith("but ") for line in lines)
        if has_effect(member):
            expect("an effect's line has run", is_drawn, start, *details)
        else:
            expect("a line that has run has its effect", not is_drawn, start, *details)
    if function == "put":
        check_put(view, member, expect, details)


def is_skipped(line, view):
    """Whether a line is gray, although nothing but a plain call that has run comes before it."""
    previous = view.lines[view.lines.index(line) - 1]
    indent = line.text.removesuffix(line.text.lstrip())
    return previous.ran and not line.ran and previous.text.startswith(f"{indent}self.")


def check_put(view, member, expect, details):
    (key,) = re.findall(r"PUT (\w+)=", view.lines[0].value)
    (revision,) = re.findall(
        r"at index (\d+) \(v3's revision", " ".join(line.value for line in view.lines)
    )
    history = member.moment.world.member(member.id).v3.store.keys.history(key.encode())
    (version,) = (record.kv for record in history if record.kv.mod_revision == int(revision))
    creates = any(
        line.ran and re.search(r'created_index = "\w+", index', line.text) for line in view.lines
    )
    is_created = version.create_revision == version.mod_revision
    expect("a put creates only a new key", creates == is_created, *details)


# -- notes ----------------------------------------------------------------------------------------

DEPARTURES = {
    r"acknowledges entry (\d+)": lambda index: ("AppendEntriesReply", {"index": int(index)}),
    "rejects the request": lambda: ("AppendEntriesReply", {"rejected": True}),
    r"(yes|no), to S\d": lambda answer: ("RequestVoteReply", {"granted": answer == "yes"}),
    r"asks S(\d)": lambda peer: ("RequestVote", {"receiver": int(peer)}),
    r"sends (?:it|the commit index) to S(\d)": lambda peer: (
        "AppendEntries InstallSnapshot",
        {"receiver": int(peer)},
    ),
}
"""A note with these words says that such a message has left."""


def check_notes(view, member, moments, expect, details):
    """`moments` are the code's step, and those that follow it up to the picture."""
    now = moments[-1]
    for value in (line.value for line in view.lines[1:]):
        for words, message in DEPARTURES.items():
            match = re.search(words, value)
            if match:
                names, fields = message(*match.groups())
                has_left = any(
                    moment.sends(name, sender=member, **fields)
                    for moment in moments
                    for name in names.split()
                )
                expect("a message has left", has_left, value, *details)
        if "waits for the disk" in value:
            expect("a message waits for the disk", now.waiting(member), value, *details)
        if "has not returned yet" in value and now.raft(member):
            expect("an fsync is running", now.world.member(member).unsaved, *details)
        if value.startswith("done"):
            has_synced = any(moment.has("LogSynced", member) for moment in moments)
            expect("an fsync has returned", has_synced, *details)
        for peers in re.findall(f"(?:a reply from|, and to) ({MEMBERS})", value):
            progress = moments[0].raft(member).role.progress
            are_paused = all(progress[int(peer)].paused for peer in re.findall(r"\d", peers))
            expect("a leader holds entries back", are_paused, value, *details)
