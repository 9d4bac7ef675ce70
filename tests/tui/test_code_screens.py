"""At 80x24, Code opens on the lines that do what the caption says, on the member that it names."""

import re

import pytest

from learnetcd.stepping.session.demonstrations import plan_snapshot_transfer
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.pages import Subject, catalog
from learnetcd_tui.tabs.layout import lay_out

pytestmark = pytest.mark.plain(reason="compiled code cannot be traced")

PANE_WIDTH = 77
PANE_HEIGHT = 11

EXPLANATIONS = {
    r"(S\d) times out, votes for itself": ["send_promise(", "raft.send(request_type("],
    r"^(S\d).* votes? for": ["can_vote:", "up_to_date:", "raft.vote = "],
    r"(S\d) (?:has . of . votes|wins term)": ["tally_votes(", "become_leader("],
    r"(S\d)(?:, which saves|(?:, which)? appends)": ["log.append("],
    r"(S\d).* to disk and acknowledge": ["log.append(", "send_promise("],
    r"(S\d) commits": ["match_indexes(", "quorum_index(", "from_current_term:", "commit_to("],
    r"(S\d).* from the leader that .* committed": ["commit_to("],
    r"(S\d) applies .* responds": ["execute(", "finish("],
    r"(S\d), which checks with the leader": ["ForwardRead("],
    r"(S\d) still leads": ["leadership_confirmed", "send_read_index("],
    r"(S\d) responds to get": ["read(", "respond_if_waiting("],
    r"election timers? of (S\d)": ["election_started_at = "],
    r"(S\d) sends a heartbeat": ["send(Heartbeat("],
    r"S3 still acts as leader": ["election_started_at = "],  # a hint, in place of a heartbeat
    r"(S\d) restarts": ["Raft(member_id, config, stored"],
    r"(S\d) (?:accepts|learns of term)": ["message.term > self.term", "become_follower("],
    r"(S\d) discards": ["terms_conflict:", "log.append("],
    r"(S\d) sends a snapshot": ["send(InstallSnapshot("],
    r"(S\d) installs the snapshot": ["log.restore("],
    r"request .* times out": ["timeout_error("],
}
"""For each kind of caption, with the member that acts: the marked lines that must be in sight."""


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
    layout = lay_out(page, PANE_WIDTH)
    top = layout.first_visible_row(PANE_HEIGHT)
    rows = [row for row in range(top, top + PANE_HEIGHT) if row in layout.decisive]
    return "\n".join(layout.lines[row].text for row in rows)


def test_every_screen_of_a_story_explains_its_caption():
    stage = Stage(Session(new_cluster()))
    unseen = set(EXPLANATIONS)
    for view in story(stage):
        page = catalog.build("code", Subject(stage, view))
        caption = view.beat.caption
        if view.beat.kind in ("start", "crash", "heal", "lost"):
            assert not page.heading, caption
            continue
        pattern = next((one for one in EXPLANATIONS if re.search(one, caption)), None)
        assert pattern, caption
        unseen.discard(pattern)
        for member in re.search(pattern, caption).groups():
            assert page.heading.startswith(f"{member} ran "), caption
        rows = marked_rows_in_sight(page)
        assert [text for text in EXPLANATIONS[pattern] if text not in rows] == [], caption
    assert unseen == set()


def test_a_candidate_shows_its_timeout_and_its_term():
    stage = Stage(Session(new_cluster()))
    layout = lay_out(catalog.build("code", Subject(stage, stage.next())), PANE_WIDTH)
    top = layout.first_visible_row(PANE_HEIGHT)
    rows = [line.text for line in layout.lines[top : top + PANE_HEIGHT]]
    assert "reason = 'its election timer expired', term = 1" in "\n".join(rows)


def test_a_read_at_the_leader_opens_above_its_conditions():
    stage = Stage(Session(new_cluster()))
    while stage.next().beat.kind != "heartbeat":
        pass
    stage.session.get(2, "x", "linearizable")
    rows = marked_rows_in_sight(catalog.build("code", Subject(stage, stage.view())))
    assert "leadership_confirmed" in rows
    assert "broadcast_heartbeat(" in rows
