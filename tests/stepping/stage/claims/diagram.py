"""Compares the sequence diagram with what the public hooks report about the same run.

The hooks are on a cluster of their own, which repeats the run's decisions and is never drawn.
`expect(kind, is_true, *details)` receives each claim, as in `Audit.expect`.
"""

from collections import Counter, defaultdict
from itertools import pairwise

from learnetcd import Cluster, events
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Drop, Hold, SetRule
from learnetcd.view_model.layout.diagram.model import UNDER_WAY, Arrow, Divider, Note

NOTES = {
    "ElectionStarted": {"timed-out", "forced", "campaigned", "pre-campaigned"},
    "VoteGranted": {"voted", "pre-voted"},
    "BecameLeader": {"elected"},
    "SteppedDown": {"stepped-down"},
    "EntryCommitted": {"committed"},
    "CommitLearned": {"learned-commit"},
    "LogTruncated": {"discarded"},
    "ReadConfirmed": {"confirmed-read"},
    "MemberCrashed": {"crashed", "stopped"},
    "MemberRestarted": {"started"},
    "MemberPaused": {"paused"},
    "MemberResumed": {"resumed"},
}
"""Each of these events has a note of one of its kinds, and each such note has its event."""

REQUESTS = {
    "RequestVoteReply": {"RequestVote"},
    "RequestPreVoteReply": {"RequestPreVote"},
    "AppendEntriesReply": {"AppendEntries", "InstallSnapshot", "Heartbeat"},
    "HeartbeatReply": {"Heartbeat"},
    "ForwardReadReply": {"ForwardRead"},
}

DELAYS = {
    "crashed": "MemberCrashed",
    "paused": "MemberPaused",
    "timed out": "ElectionStarted",
    "new term": "TermChanged",
    "won": "BecameLeader",
    "the cut": "LinkCut",
    "the heal": "LinkHealed",
}
"""If the reason for a delay ends in these words, the event happened while it was in flight."""

TURNING_POINTS = ("TermChanged", "BecameLeader", "SteppedDown", "MemberCrashed", "MemberPaused")


def number(member):
    return int(member.name[1:])


def id_of(message):
    return "-".join(map(str, message._packet.key))


class Witness:
    """The events of a run up to its current step."""

    def __init__(self, timeline):
        self.timeline = timeline
        self._restart()

    def _restart(self):
        self.session = Session(new_cluster(self.timeline.setup))
        self.cluster = Cluster._of(self.session)
        self.cluster.on(events.Event, self._record)
        self.decisions = []
        self.by_name = defaultdict(list)
        self.by_step = defaultdict(list)
        self.sent = {}
        self.ended = {}
        self.spared = set()
        """The steps that dropped a message which would otherwise have arrived."""

    def _record(self, event):
        self.by_name[event.name].append(event)
        self.by_step[event.step].append(event)
        if event.name == "MessageSent":
            self.sent[id_of(event.message)] = event
        elif event.name in ("MessageDelivered", "MessageDropped"):
            self.ended[id_of(event.message)] = event

    def catch_up(self):
        decisions = self.timeline.decisions_between(0, self.timeline.step)
        if decisions[: len(self.decisions)] != self.decisions:
            self._restart()
        for decision in decisions[len(self.decisions) :]:
            world = self.session.history.timeline.world
            if isinstance(decision, Drop) and world.arrival(world.packet(decision.key)) != decision:
                self.spared.add(world.step + 1)
            self.session.choose(decision)
        self.decisions = decisions


class DiagramCheck:
    """The five rules, for a diagram that reaches back to the start of its run."""

    def __init__(self, diagram, witness, expect):
        self.diagram = diagram
        self.witness = witness
        self.expect = expect
        rows = enumerate([*diagram.rows, *diagram.pending])
        self.marks = [(y, mark) for y, row in rows for mark in row.marks]
        self.notes = [(y, mark) for y, mark in self.marks if isinstance(mark, Note)]
        arrows = [(y, mark) for y, mark in self.marks if isinstance(mark, Arrow)]
        self.client_arrows = [(y, arrow) for y, arrow in arrows if not is_between_members(arrow)]
        self.arrows = [(y, arrow) for y, arrow in arrows if is_between_members(arrow)]
        self.ends = {
            one.id: (y, one) for y, one in self.arrows if one.ending in ("arrives", "lost")
        }
        self.dots = {arrow.id: (y, arrow) for y, arrow in self.arrows if arrow.origin == "dot"}

    def check(self, singled_out):
        self.only_messages_are_arrows()
        self.notes_match_events()
        self.tallies_have_their_replies()
        self.replies_have_their_requests()
        self.acknowledgments_follow_their_saves()
        self.only_idle_exchanges_fold(singled_out)
        self.dots_are_at_departures()
        self.late_arrows_say_why()
        self.rows_follow_the_run()

    def arrivals(self, receiver, above):
        """The messages that are drawn arriving at a member above a row."""
        for y, arrow in self.ends.values():
            if y < above and arrow.receiver == receiver and arrow.ending == "arrives":
                yield self.witness.ended[arrow.id].message

    def only_messages_are_arrows(self):
        witness = self.witness
        for _, arrow in self.ends.values():
            end = witness.ended[arrow.id]
            ending = "lost" if end.name == "MessageDropped" else "arrives"
            truth = (number(end.sender), number(end.receiver), ending)
            self.expect("arrow is a message", (*link(arrow), arrow.ending) == truth, arrow)
        pending = sorted(arrow.id for _, arrow in self.arrows if arrow.ending in UNDER_WAY)
        self.expect("arrows under way", pending == sorted(map(id_of, witness.cluster.messages)))
        for _, arrow in self.client_arrows:
            if arrow.kind == "response":
                told = witness.by_step[arrow.step]
                if arrow.label.startswith("event: "):
                    is_real = any(event.name == "WatchNotified" for event in told)
                else:
                    statuses = {event.status for event in told if event.name == "RequestCompleted"}
                    is_real = bool(statuses & {"ok", "rejected"})
                self.expect("arrow is a response", is_real, arrow)
        steps = {arrow.step for _, arrow in self.client_arrows if arrow.kind == "response"}
        for event in witness.by_name["RequestCompleted"] + witness.by_name["WatchNotified"]:
            if event.name == "WatchNotified" or event.status == "ok":
                self.expect("response is drawn", event.step in steps, event)

    def notes_match_events(self):
        for name, kinds in NOTES.items():
            happened = {(event.step, number(event.member)) for event in self.witness.by_name[name]}
            noted = {(note.step, note.party) for _, note in self.notes if note.kind in kinds}
            self.expect("notes match events", happened == noted, name, happened ^ noted)

    def tallies_have_their_replies(self):
        """The replies are above the result, and selecting the result lights just those."""
        for y, note in self.notes:
            if note.kind not in ("elected", "committed"):
                continue
            chain = self.diagram.chain(note.id)
            lit = [message for message in self.arrivals(note.party, y) if id_of(message) in chain]
            happened = self.witness.by_step[note.step]
            if note.kind == "elected":
                (victory,) = (event for event in happened if event.name == "BecameLeader")
                counted = set(victory.voters) - {victory.member}
                votes = (one for one in lit if one.kind == "RequestVoteReply")
                shown = {vote.sender for vote in votes if vote.term == victory.term}
                self.expect("tally has its replies", shown == counted, note)
            elif not self.witness.by_name["MembershipChanged"]:
                index = max(event.index for event in happened if event.name == "EntryCommitted")
                replies = (one for one in lit if one.kind == "AppendEntriesReply")
                shown = {reply.sender for reply in replies if reply.body.index >= index}
                others_needed = len(self.witness.timeline.setup.members) // 2
                self.expect("tally has its replies", len(shown) >= others_needed, note)

    def replies_have_their_requests(self):
        for y, arrow in self.arrows:
            if arrow.origin == "duplicate":
                continue
            reply = self.witness.sent[arrow.id]
            if reply.kind not in REQUESTS:
                continue
            happened = self.witness.by_step[reply.step]
            direct = [event for event in happened if event.name == "MessageDelivered"]
            requests = [
                message
                for message in self.arrivals(arrow.sender, y)
                if message.sender == reply.receiver and message.kind in REQUESTS[reply.kind]
            ]
            self.expect("reply has its request", requests, arrow)
            if direct and self.had_an_effect(arrow.id):
                self.expect("reply has its request", id_of(direct[0].message) in self.ends, arrow)

    def acknowledgments_follow_their_saves(self):
        """A member that has received entries is drawn saving them above their acknowledgment."""
        if any(isinstance(decision, SetRule) for decision in self.witness.decisions):
            return
        for y, arrow in self.arrows:
            if arrow.kind != "ack" or arrow.origin == "duplicate":
                continue
            sent = self.witness.sent[arrow.id]
            index = sent.message.body.index
            saves = {
                item.id
                for item in self.diagram.occurrences
                if f"saved-{arrow.sender}-{index}" in item.names and item.step <= sent.step
            }
            above = [note for row, note in self.notes if row < y and note.party == arrow.sender]
            is_saved = any(note.id in saves or note.kind == "started" for note in above)
            self.expect("acknowledgment follows its save", is_saved or not index, arrow)

    def had_an_effect(self, message):
        """Whether a message has arrived, and caused more than the reply to a heartbeat."""
        end = self.witness.ended.get(message)
        effects = [] if end is None else self.witness.by_step[end.step]
        return any(
            event.name != "MessageSent" or event.kind != "HeartbeatReply"
            for event in effects
            if event is not end
        )

    def only_idle_exchanges_fold(self, singled_out):
        witness = self.witness
        holds = (decision for decision in witness.decisions if isinstance(decision, Hold))
        held = {"-".join(map(str, hold.key)) for hold in holds}
        heartbeats = Counter()
        for message, end in witness.ended.items():
            is_stepped = end.step in singled_out and end.name == "MessageDelivered"
            if end.kind == "Heartbeat":
                heartbeats[number(end.sender), number(end.receiver)] += 1
            if message in self.ends and self.ends[message][1].repeats == 1:
                continue
            is_touched = is_stepped or message in held or end.step in witness.spared
            self.expect("touched message is drawn", not is_touched, end)
            can_fold = end.kind in ("Heartbeat", "HeartbeatReply")
            self.expect("only idle folds", can_fold and not self.had_an_effect(message), end)
        for _, arrow in self.ends.values():
            if witness.ended[arrow.id].kind == "Heartbeat":
                heartbeats[link(arrow)] -= arrow.repeats
        self.expect("heartbeats add up", not any(heartbeats.values()), heartbeats)

    def dots_are_at_departures(self):
        witness = self.witness
        landmarks = defaultdict(list)  # by sender or link: rows, with their steps
        for y, mark in self.marks:
            for event in witness.by_step[mark.step]:
                if isinstance(mark, Note) and event.name in TURNING_POINTS:
                    landmarks[mark.party].append((y, mark.step))
                elif isinstance(mark, Divider) and event.name in ("LinkCut", "LinkHealed"):
                    landmarks[number(event.member), number(event.peer)].append((y, mark.step))
        delivered = defaultdict(list)
        for y, arrow in self.dots.values():
            left = witness.sent[arrow.id].step
            for row, step in landmarks[arrow.sender] + landmarks[link(arrow)]:
                if step != left:
                    self.expect("dot at departure", (row < y) == (step < left), arrow, step)
            if self.had_an_effect(arrow.id):
                delivered[link(arrow)].append(left)
        for steps in delivered.values():
            self.expect("dots in the order of sending", steps == sorted(steps), steps)

    def late_arrows_say_why(self):
        witness = self.witness
        for _, arrow in self.ends.values():
            if arrow.origin != "late":
                continue
            self.expect("late arrow", bool(arrow.delay) == (arrow.ending == "arrives"), arrow)
            steps = range(witness.sent[arrow.id].step, arrow.step + 1)
            meanwhile = [event for step in steps for event in witness.by_step[step]]
            for words, name in DELAYS.items():
                if arrow.delay.endswith(words):
                    members = {number(event.member) for event in meanwhile if event.name == name}
                    self.expect("reason for a delay", members & set(link(arrow)), arrow)

    def rows_follow_the_run(self):
        lifelines = defaultdict(list)
        for y, note in self.notes:
            lifelines[note.party].append((y, note.step, 1))
        for y, arrow in self.ends.values():
            end = self.witness.ended[arrow.id]
            is_idle = end.kind.startswith("Heartbeat")
            if self.had_an_effect(arrow.id) or not is_idle:
                lifelines[arrow.receiver].append((y, end.step, 0))
        for party, marks in lifelines.items():
            for upper, lower in pairwise(sorted(marks)):
                self.expect("rows follow the run", upper[1:] <= lower[1:], party, upper, lower)


def link(arrow):
    return arrow.sender, arrow.receiver


def is_between_members(arrow):
    return all(isinstance(party, int) for party in link(arrow))
