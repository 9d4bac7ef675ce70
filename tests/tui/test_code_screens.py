"""At 80x24, Code opens on the lines that do what the caption says, on the member that it names."""

import re

import pytest

from learnetcd.stepping.session.demonstrations import plan_snapshot_transfer
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.pages.editions import page_of_beat
from learnetcd.views.pages.page import Code
from learnetcd_tui.tabs.layout import lay_out

pytestmark = pytest.mark.plain(reason="compiled code cannot be traced")

PANE_WIDTH = 77
PANE_HEIGHT = 11

EXPLANATIONS = {
    ("timeout", "Raft.start_election"): ["voted_for=self.name", "RequestVote("],
    ("vote", "Raft.handle_vote_request"): ["can_vote =", "up_to_date =", "voted_for=candidate"],
    ("elected", "Raft.count_vote"): [">= self.quorum", '"leader"'],
    ("request", "Raft.propose"): ["self.save(Entry("],
    ("stored", "Raft.handle_append"): ["self.save(entry)", "AppendEntriesReply(True"],
    ("commit", "Raft.advance_commit"): ["index > self.commit_index", "self.commit_index = index"],
    ("commit-learned", "Raft.handle_append"): ["self.commit_index = max("],
    ("response", "Member.execute"): ["store.apply(", "send_nowait("],
    ("request", "request_read_index"): ["ForwardRead("],
    ("read-index", "release_reads"): ["leadership_confirmed", "send_read_index("],
    ("response", "resume_after_read_index"): ["read(", "respond_if_waiting("],
    ("heartbeat", "Raft.follow"): ["reset_election_timer("],
    ("heartbeat", "Raft.tick"): ["broadcast_append("],
    ("restart", "Raft.__init__"): ["self.load(record)"],
    ("follow", "Raft.follow"): ['"follower", leader'],
    ("step-down", "Raft.step"): ["message.term > self.term", '"follower"'],
    ("overwrite", "Raft.handle_append"): ["!= entry.term", "self.save(entry)"],
    ("snapshot-sent", "Raft.send_append"): ["InstallSnapshot("],
    ("snapshot", "Raft.handle_snapshot"): ["self.compact("],
    ("response", "Member.submit"): ["raise EtcdError("],
}
"""For each kind of beat and its function: the marked lines that must be in sight."""


def story(stage):
    """Elect, write, read, crash the leader, restart, partition, heal and send a snapshot."""
    session = stage.session

    def until_quiet():
        yield stage.view()
        while stage.next().beat.kind != "heartbeat":
            yield stage.view()
        yield stage.view()

    yield from until_quiet()
    session.put(2, "x", "1")
    yield from until_quiet()
    session.get(3, "x", "linearizable")
    yield from until_quiet()
    session.crash(2)
    yield from until_quiet()
    session.restart(2)
    yield from until_quiet()
    session.cut("3|12")
    session.put(3, "x", "2")
    yield from until_quiet()
    yield from until_quiet()
    session.heal()
    yield from until_quiet()
    session.execute(plan_snapshot_transfer(session.history.timeline.world, 2))
    yield from until_quiet()


def marked_rows_in_sight(page):
    height = PANE_HEIGHT - bool(page.note)
    layout = lay_out(page, PANE_WIDTH)
    top = layout.first_visible_row(height)
    rows = [row for row in range(top, top + height) if row in layout.decisive]
    return "\n".join(layout.lines[row].text for row in rows)


def test_every_screen_of_a_story_explains_its_caption():
    stage = Stage(Session(new_cluster()))
    unseen = set(EXPLANATIONS)
    for view in story(stage):
        page = page_of_beat(stage, view.beat)
        caption = view.beat.caption
        if view.beat.kind in ("start", "crash", "heal", "lost"):
            assert not page.heading, caption
            continue
        code = next(block.code for block in page.blocks if isinstance(block, Code))
        named = re.findall(r"S\d", caption)
        assert code.member in named or not named or view.beat.kind == "heartbeat", caption
        key = (view.beat.kind, code.function)
        unseen.discard(key)
        rows = marked_rows_in_sight(page)
        assert [text for text in EXPLANATIONS[key] if text not in rows] == [], caption
    assert unseen == set()


def test_a_read_at_the_leader_opens_above_its_conditions():
    stage = Stage(Session(new_cluster()))
    while stage.next().beat.kind != "heartbeat":
        pass
    stage.session.get(2, "x", "linearizable")
    rows = marked_rows_in_sight(page_of_beat(stage, stage.view().beat))
    assert "leadership_confirmed" in rows
    assert "broadcast_heartbeat(" in rows
