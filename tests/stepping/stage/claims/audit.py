"""Collects what the views claim after each beat, and compares it with the test's own record.

Claims are read from fields, such as a tile's marks, a beat's topic, the elements that a caption
names and an explanation's finding. A view's outcomes and a board's notes have only a keyword.
These checks assume Raft's guarantees, so they end when a run gives those up. The checks of words
(`reasons`), of advice and of animations (`frames`) cover the whole run.
"""

import re
from collections import Counter

from learnetcd.stepping.session.explain.subjects import Subject
from learnetcd.stepping.stage.pictures.memory.reader import DiskReader
from learnetcd.view_model.model.sentence import Sentence
from tests.stepping.stage.claims.advice import can_follow
from tests.stepping.stage.claims.frames import check_animations, merged_beats
from tests.stepping.stage.claims.labels import check_labels
from tests.stepping.stage.claims.reasons import Words, check_reasons
from tests.stepping.stage.claims.record import Record, is_answered, observed, written

UNEVENTFUL = "Time passes|nothing to heal"
"""Only captions with these words need no reason."""


class FalseClaimError(AssertionError):
    """The first argument is the kind of claim."""


class Audit:
    def __init__(self, stage):
        self.stage = stage
        self.session = stage.session
        self.record = Record(self.session.history.timeline.setup)
        self.counts = Counter()
        self._past = {0: self.record.fork()}
        self._beats = []
        self._tried = set()
        self._endings = None

    def expect(self, kind, is_true, *details):
        self.counts[kind] += 1
        if not is_true:
            raise FalseClaimError(kind, f"step {self.record.world.step}", *details)

    def is_new(self, *claim):
        """A claim about the future is tried once, when it is first made."""
        is_new = claim not in self._tried
        self._tried.add(claim)
        return is_new

    def endings(self):
        self._endings = self._endings or list(self.record.endings())
        return self._endings

    def check(self):
        """Check the beats since the last call, and then every view of the present."""
        timeline = self.session.history.timeline
        for beat in self.stage.beats():
            if beat.last > self.record.world.step:
                before = self._past[self.record.world.step]
                self.record.follow(timeline, beat.last)
                self._past[beat.last] = self.record.fork()
                self._endings = None
                self.check_beat(beat, before)
        if not self.record.is_sound:
            return
        view = self.session.view()
        self.check_entries(view.members)
        self.check_requests(view.clients)
        self.check_roles()

    def check_beat(self, beat, before):
        self._beats.append(beat)
        self.expect("caption fits", not beat.caption.endswith("…"), beat.caption)
        self.expect("has a reason", beat.why or re.search(UNEVENTFUL, beat.caption), beat.caption)
        _, _, advice = beat.caption.rstrip(".").partition(" Try ")
        if advice:
            self.expect("advice", can_follow(self.record, advice), beat.caption)
        if self.record.is_sound:
            self.check_frame(beat.after)
            check_labels(beat, self.record, self.expect)
            self.check_caption(beat)
            self.check_news(beat, before)

    def check_finished_run(self):
        """Go through the run again in each of the other pictures, and then check all words."""
        history = self.session.history
        check_animations(history.timeline, self.stage.beats(), self.expect)
        merged = merged_beats(self.stage, history.timeline.setup.seed)
        check_animations(history.timeline, merged, self.expect)
        checks = {"store": self.check_store, "history": self.check_history}
        for picture in (*checks, "disk", "member"):
            for passage in self.stage._outline.lazy_beats(picture):
                text = passage.text
                first = passage.context.before.step + 1
                self._beats.append(Words(first, passage.last, text.caption, text.why, text.topic))
                self.record = self._past.get(passage.last, self.record)
                is_known = self.record.world.step == passage.last
                if picture == "disk" and is_known and self.record.is_sound:
                    self.check_disk(passage.board, DiskReader(passage.context).erased)
                if picture in checks and is_known and self.record.is_sound:
                    checks[picture](passage.board)
        check_reasons(history, self._beats, self.expect)

    # -- the Raft picture -------------------------------------------------------------------------

    def check_frame(self, frame):
        record = self.record
        for member in frame.members:
            log = record.log(member.id)
            for tile in member.log:
                entry = log[tile.index]
                if tile.state == "committed":
                    self.expect("tile committed", record.is_committed(entry), tile)
                elif tile.state == "disk":
                    self.expect("tile on disk", record.has_on_disk(member.id, entry), tile)
                self.check_cross(entry, tile.conflicts)
        for meter in frame.meters:
            if meter.kind == "commit":
                self.check_meter(meter)
        for client in frame.clients:
            self.check_read("card stale", client.id, client.state == "stale")

    def check_cross(self, entry, is_crossed):
        if not is_crossed:
            winner = self.record.committed.get(entry.index, entry)
            self.expect("no cross", winner == entry, entry)
        elif self.is_new("cross", entry):
            survives = any(future.is_committed(entry) for future in self.endings())
            self.expect("will be overwritten", not survives, entry)

    def check_meter(self, meter):
        record = self.record
        entry = record.log(meter.owner)[meter.index]
        self.expect("meter committed", record.is_committed(entry) or not meter.reached, meter)
        term = record.world.member(meter.owner).raft.term
        for member in meter.yes:
            has_moved_on = record.world.disk(member).recovered().hard_state.term > term
            self.expect("meter copy", record.has_on_disk(member, entry) or has_moved_on, meter)

    def check_read(self, kind, request_id, is_called_stale):
        request = self.record.world.clients[request_id]
        if written(request) or not observed(request):
            self.expect(f"not {kind}", not is_called_stale, request)
        elif (is_stale := self.record.is_stale(request)) is not None:
            self.expect(kind if is_stale else f"not {kind}", is_called_stale == is_stale, request)

    # -- captions ---------------------------------------------------------------------------------

    def check_caption(self, beat):
        record = self.record
        kind = f"caption {beat.topic}"
        for member, index in named(beat, "entry"):
            entry = record.log(member)[index]
            if beat.topic in ("commit", "indirect-commit", "commit-learned", "unknown-commit"):
                self.expect(kind, record.is_committed(entry), beat.caption)
            elif beat.topic in ("ack", "held-back"):
                self.expect(kind, not record.is_committed(entry), beat.caption)
            elif beat.topic == "stored":
                self.expect(kind, record.has_on_disk(member, entry), beat.caption)
        if beat.topic == "lost-copy":
            self.check_lost_copies(beat)
        elif beat.topic == "no-quorum" and "may still change" not in beat.why:
            future = record.fork()
            probes = [future.write(member) for member in record.world.alive_ids]
            future.run(2_500)
            sent = filter(None, map(future.world.clients.get, probes))
            self.expect(kind, not any(map(future.took_effect, sent)), beat.caption)
        elif beat.topic in ("idle", "stalled") and self.is_new(
            "end", len(record.world.clients), record.world.cuts, record.world.alive_ids
        ):
            future = record.fork()
            future.run(5_000)
            self.expect(kind, summary(future) == summary(record), beat.caption)

    def check_lost_copies(self, beat):
        timeline = self.session.history.timeline
        keys = named(beat, "message")
        for step in range(beat.first, beat.last + 1):
            if (key := getattr(timeline.decision(step), "key", None)) in keys:
                packet = timeline.world_at(step - 1).packet(key)
                has_it = packet.message.entries[-1] in self.record.log(packet.receiver).values()
                self.expect("caption lost-copy", not has_it, beat.caption)

    def check_news(self, beat, before):
        """When something that matters begins, it is the topic, and only then."""
        record = self.record
        if beat.first <= before.world.step:
            return  # an action has extended a beat that was already checked
        requests = record.world.clients.values()
        answered = [one for one in requests if one.answered_in >= beat.first and observed(one)]
        verdicts = [record.is_stale(one) for one in answered if not written(one)]
        news = {
            "two-leaders": len(record.leaders()) > 1 and bool(record.leaders() - before.leaders()),
            "no-quorum": before.has_quorum() and not record.has_quorum(),
            "overwrite": any(has_discarded(id_, before, record) for id_ in record.world.alive_ids),
        }
        if None not in verdicts:
            news["stale-read"] = any(verdicts)
        for topic, has_begun in news.items():
            if has_begun or beat.topic == topic:
                self.expect(f"news {topic}", has_begun and beat.topic == topic, beat.caption)

    # -- the views, the figures' data, and "why" --------------------------------------------------

    def check_entries(self, members):
        for member in members:
            log = self.record.log(member.id)
            for view in member.entries(member.last_index - 1, member.last_index):
                entry = log[view.index]
                self.check_cross(entry, view.conflicts)
                why = self.session.why_not(Subject.entry(member.id, view.index))
                is_true = (why.finding == "committed") == self.record.is_committed(entry)
                self.expect(f"why {why.finding}", is_true, why)
                self.check_cross(entry, why.finding == "ruled out")

    def check_requests(self, clients):
        record = self.record
        for view in clients:
            request = record.world.clients[view.id]
            if view.outcome == "pending":
                why = self.session.why(Subject.client(view.id))
                if self.is_new("wait", view.id, why.finding):
                    self.check_wait(request, why)
            elif self.is_new("read", view.id, view.truth, record.world.alive_ids):
                why = self.session.why(Subject.client(view.id))
                self.check_read("why stale", view.id, why.finding == "stale")
                self.check_read("view stale", view.id, view.truth.startswith("stale"))
            if not written(request) or view.truth.startswith("not among"):
                continue
            is_true = view.truth.startswith("committed") == record.took_effect(request)
            self.expect("view committed", is_true, view)
            if "overwritten" in view.truth and self.is_new("overwritten", view.id):
                survives = any(future.took_effect(request) for future in self.endings())
                self.expect("view overwritten", not survives, view)

    def check_wait(self, request, why):
        """Supply what a request is said to wait for, and see that it proceeds."""
        kind = f"waits for {why.finding}"
        if why.finding == "timeout":
            results = [future.world.clients[request.request_id] for future in self.endings()]
            self.expect(kind, not any(map(is_answered, results)), why)
        elif why.finding in ("quorum", "first commit", "apply", "commit"):
            future = self.record.fork()
            leader = future.world.member(request.member).raft.leader
            term = future.world.member(request.member).raft.term
            future.repair()
            if leader and why.finding != "quorum":
                future.write(leader)
            future.run(1_200, until=lambda: request.request_id not in future.world.clients.pending)
            if future.is_removed(request.member):
                return
            result = future.world.clients[request.request_id]
            raft = future.world.member(request.member).raft
            is_undisturbed = raft.term == term and future.leaders() == {leader}
            is_replaced = written(request) and not future.took_effect(request)
            if is_undisturbed and not (
                result.outcome == "unknown" or is_replaced or raft.log.snapshot_index
            ):
                self.expect(kind, is_answered(result), why)

    def check_roles(self):
        world = self.record.world
        for member in world.member_ids:
            why = self.session.why(Subject.role(member))
            if why.finding == "stale" and self.is_new("stale", world.member(member).raft.term):
                future = self.record.fork()
                future.repair()
                future.run(300)
                still_leads = member in future.leaders()
                self.expect("why stale leader", not still_leads, why)

    # -- the other pictures -----------------------------------------------------------------------

    def check_store(self, board):
        values = dict(write.split("=") for write in self.record.writes(self.record.applied))
        keys = {row.id: row.label for row in board.rows}
        shown = {keys[tile.row]: tile.text for tile in board.tiles if tile.style == "filled"}
        shown.pop("k", None)
        self.expect("store values", shown == values, board.description, values)
        self.expect("store lost nothing", "restore" not in keys, board.description)
        for row in board.rows:
            lines = [text.text for text in row.texts]
            if lines and lines[0].startswith("has x="):
                is_old = lines[0] != f"has x={values['x']}"
                if (
                    self.record.writes(self.record.applied).count(lines[0].removeprefix("has "))
                    == 1
                ):
                    self.expect("store belief", (row.card.tone == "bad") == is_old, lines)

    def check_disk(self, board, erased):
        record = self.record
        log = record.log(1)
        for tile in board.tiles:
            row, _, index = tile.id.partition(" ")
            if tile.style == "dashed" or not index.isdigit() or int(index) not in log:
                continue
            entry = log[int(index)]
            is_committed = record.is_committed(entry)
            label = next(one.label for one in board.rows if one.id == row)
            machine = record.world.machine(int(label[1]) if row == "peer" else 1)
            if owner := machine.member or erased:  # each row has its own member's commit index
                is_committed = int(index) <= owner.raft.log.commit_index
            self.expect("disk committed", (tile.tone == "good") == is_committed, tile)
            if row == "WAL":
                self.expect(
                    "disk synced", (tile.style == "filled") == record.has_on_disk(1, entry), tile
                )

    def check_history(self, board):
        record = self.record
        points = {marker.id: marker for marker in board.markers}
        for tile in board.tiles:
            if not tile.id.startswith("call "):
                continue
            request = record.world.clients[int(tile.id.removeprefix("call "))]
            point = points.get(f"point {request.request_id}")
            if written(request):
                has_dot = point is not None and point.style == "dot"
                self.expect(
                    "history effect",
                    has_dot == record.took_effect(request),
                    board.description,
                    tile,
                )
            else:
                self.check_read(
                    "history stale", request.request_id, bool(point and point.tone == "bad")
                )


def named(beat, kind):
    """The numbers of the elements of one kind that a caption names."""
    elements = [element.split("-") for element in Sentence(beat.caption).elements]
    return [tuple(map(int, numbers)) for name, *numbers in elements if name == kind]


def has_discarded(member, before, after):
    kept = after.log(member).values()
    return any(
        one not in kept and not after.is_committed(one) for one in before.log(member).values()
    )


def summary(record):
    """What a reader would call a change."""
    world = record.world
    leaders = {leader: world.member(leader).raft.term for leader in record.leaders()}
    applied = [world.member(member).applied_index for member in world.alive_ids]
    return leaders, applied, list(map(record.log, world.member_ids)), world.clients.pending
