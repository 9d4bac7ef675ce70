"""The tiny edition in the terminal: whole rounds, Inside and Logs, without a screen."""

import re
from random import Random

import pytest

from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model import common_reasons, wording
from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.layout.diagram.stories import in_context
from learnetcd.view_model.pictures import INSIDE, LOGS, MEMORY, RAFT, REQUESTS
from learnetcd.view_model.target import Target
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd_tui.players.tiny_controller import TinyController
from learnetcd_tui.players.tiny_player import TinyPlayer
from tests.tiny_stepper.copies import act, copy_with, is_worded, play_until
from tests.tui.tiny_rounds import after_healed_partition, after_write, captions_until, idle

SEND_FIRST = {
    "await self.save_records()\n                self.send_messages()": (
        "self.send_messages()\n                await self.save_records()"
    )
}
NO_FSYNC = {"os.fsync(file.fileno())": "pass"}


def route(controller):
    """The boxes by their numbers."""
    return {tile.id: tile.first + 1 for tile in controller.view().beat.board.tiles}


def roles(controller):
    return {row.member: row.role for row in controller.view().beat.board.rows if row.member}


def test_a_round_does_not_speak_of_a_message_that_its_caption_leaves_out(tmp_path):
    unanimous = {"(len(peers) + 1) // 2 + 1": "len(peers) + 1"}
    controller = TinyController(open_run(copy_with(tmp_path, "raft.py", unanimous)))
    captions_until(controller, "commit-learned")
    act(controller.run, "Crash S3")
    act(controller.run, "Write to S1")
    captions_until(controller, "append")
    earlier = controller.run.beats(last=controller.round.start - 1)
    assert any(getattr(item, "sender", 0) == 3 for item in controller.view().beat.occurrences)
    assert "that message" not in in_context(controller.view().beat, earlier).aside


def test_three_presses_elect_a_leader_and_back_retraces_them():
    controller = TinyController(open_run())
    timeout, votes, elected = captions_until(controller, "elected")
    assert {"member-1", "member-2", "member-3"} == set(votes.elements)
    assert [meter.text for meter in controller.view().beat.after.tally] == ["2 of 3: elected"]
    for caption in (votes, timeout):
        controller.back()
        assert controller.view().beat.caption == caption
    controller.next()
    controller.next()
    assert controller.view().beat.caption == elected


def test_next_does_not_repeat_the_single_steps_that_were_shown():
    controller = TinyController(open_run())
    controller.next()
    controller.press(KEYS_BY_NAME["full_stop"])
    assert controller.view().beat.focus == (2,)
    controller.next()
    assert controller.view().beat.focus == (3,)


def test_an_election_and_a_commit_are_separate_rounds_if_the_code_sends_first(tmp_path):
    controller = TinyController(open_run(copy_with(tmp_path, "member.py", SEND_FIRST), size=5))
    captions_until(controller, "elected")
    assert not any(member.commit_index for member in controller.frame.members)
    assert controller.frame.name(controller.target_member) == controller.run.moment.leader
    captions_until(controller, "commit")


def test_a_round_ends_where_a_member_stops(tmp_path):
    mistake = {"granted = can_vote and up_to_date": "granted = can_vote and up_to_dat"}
    controller = TinyController(open_run(copy_with(tmp_path, "raft.py", mistake)))
    controller.next()
    controller.next()
    assert list(controller.run.moment.failures) == ["S2"]
    assert "raft.py, line" in controller.view().beat.caption


@pytest.mark.parametrize("animates", [True, False])
def test_play_goes_by_rounds_and_hides_the_winner_of_a_race(animates):
    player = TinyPlayer(open_run(), animates=animates)
    player.state()
    player.toggle_play()
    captions = {}
    for _ in range(200):
        state = player.state()
        if state.is_racing:
            assert {member.role for member in state.view.beat.after.members} == {"follower"}
        else:
            captions[state.view.beat.caption] = None
        if player.run.moment.leader:
            break
        player.tick(0.25)
    assert list(captions) == captions_until(TinyController(open_run()), "elected")


def test_a_save_during_a_race_ends_at_a_whole_round():
    player = TinyPlayer(open_run())
    player.toggle_play()
    assert player.state().is_racing
    replayed = open_run()
    play_until(replayed, "waiting")
    player.reopen(replayed)
    assert player.state().view.beat.topic == "elected"


def test_memory_joins_the_pictures_with_the_first_crash():
    controller = idle()
    assert MEMORY not in controller.pictures.names
    controller.run.perform(Command("crash", "S3"))
    controller.show(controller.pictures.neighbor(RAFT, -1))
    assert "S3's memory (crashed)" in {row.group for row in controller.view().beat.board.rows}


def test_another_picture_keeps_the_caption_and_the_code():
    controller = after_write(idle())
    controller.next()
    beat, outline = controller.view().beat, controller.outline
    for picture in (INSIDE, LOGS, REQUESTS, RAFT):
        controller.press(KEYS_BY_NAME["tab"])
        view = controller.view()
        assert (view.picture, view.beat.caption) == (picture, beat.caption)
        assert controller.outline is outline
        assert (view.beat.after.log_grid is not None) == (picture == LOGS)


def test_a_replay_has_the_roles_of_its_time_and_returns_to_the_present():
    controller = after_write(idle())
    act(controller.run, "Crash S1")
    captions_until(controller, "elected")
    present = controller.view().beat
    controller.show(INSIDE)
    assert (route(controller), roles(controller)[1]) == ({}, "crashed")
    assert roles(controller)[controller.view().beat.board.member] == "leader"
    assert "replay put x=1" in controller.remark
    captions_until(controller, "response")
    assert controller.view().beat.board.is_replay
    assert (roles(controller)[1], "Raft commit" in route(controller)) == ("leader", True)
    controller.next()
    assert controller.view().beat.caption == present.caption
    assert not controller.view().beat.board.is_replay
    controller.show(LOGS)
    controller.show(INSIDE)
    assert controller.offer is None


def test_inside_numbers_the_boxes_as_the_edited_code_reaches_them(tmp_path):
    def route_with(file, change):
        controller = after_write(idle(copy_with(tmp_path / str(len(change)) / file, file, change)))
        controller.show(INSIDE)
        return route(controller)

    usual = route_with("raft.py", {})
    order = ["Raft append", "WAL fsync", "S2 fsync", "Raft commit", "store apply"]
    assert [usual[box] for box in order] == [2, 3, 4, 5, 6]
    assert not any("fsync" in box for box in route_with("wal.py", NO_FSYNC))
    alone = route_with("raft.py", {"(len(peers) + 1) // 2 + 1": "1"})
    assert alone["Raft commit"] < alone.get("S2 fsync", 99)


def test_the_next_call_lights_commit_and_then_apply():
    controller = idle()
    controller.show(INSIDE)
    act(controller.run, "Write to S1", "x=1")
    lit = {}
    while "HTTP server respond" not in route(controller):
        controller.select_next_call()
        for box in {"Raft commit", "store apply"}.intersection(controller.view().beat.subjects):
            lit.setdefault(box, controller.outline.selected.view().function)
    assert lit == {"Raft commit": "advance_commit", "store apply": "put"}


def test_inside_counts_copies_and_marks_an_overwritten_entry():
    controller = idle()
    controller.show(INSIDE)
    act(controller.run, "Isolate S1")
    act(controller.run, "Write to S1", "x=1")

    def notes():
        controller.select(Target("member", member=1))
        return [note.text for row in controller.view().beat.board.rows for note in row.notes]

    captions_until(controller, "timeout")
    assert notes() == ["1 copy, needs 2"]
    captions_until(controller, "commit")
    act(controller.run, "Heal the network")
    captions_until(controller, "overwrite", "x=1")
    assert notes() == ["x=1 was overwritten"]
    assert list(route(controller)) == ["HTTP server receive", "Raft append"]


def test_inside_shows_the_snapshot_that_covers_a_write():
    controller = after_write(idle(snapshot_count=2))
    controller.show(INSIDE)
    assert "snapshot save" in route(controller)


@pytest.mark.parametrize("size", [1, 2, 3, 5])
def test_inside_agrees_with_the_cluster_in_a_random_run(size):
    random = Random(size)
    controller = idle(size=size, seed=size, snapshot_count=3)
    verbs = ("put", "put", "get", "crash", "restart", "restart", "time_out", "partition", "heal")
    for _ in range(40):
        verb = random.choice(verbs) if random.random() < 0.35 else ""
        if actions := [action for action in controller.actions() if action.verb == verb]:
            controller.perform(random.choice(actions))
        else:
            controller.next()
        controller.select(Target("member", member=random.randint(1, size)))
        controller.show(INSIDE)
        beat = controller.view().beat
        members = {member.id: member for member in beat.after.members}
        assert roles(controller).items() <= {(id_, it.status) for id_, it in members.items()}
        own = members[controller.selected_member]
        appends = [tile for tile in beat.board.tiles if (tile.row, tile.text) == ("Raft", "append")]
        assert own.role == "leader" or not appends
        assert own.up or not beat.board.tiles
        controller.show(RAFT)


def test_inside_follows_the_member_and_the_write_of_the_caption():
    controller = idle()
    controller.show(INSIDE)
    act(controller.run, "Write to S1", "x=1")
    act(controller.run, "Write to S1", "y=2")
    members, followed = set(), set()
    for _ in range(20):
        controller.next()
        beat = controller.view().beat
        members.add(beat.board.member)
        assert beat.board.member in beat.focus
        writes = re.findall(r"\w=\d", beat.caption)
        waiting = [client.request for client in beat.after.clients if client.state == "waiting"]
        if len(writes) == 1 and f"put {writes[0]}" in waiting:
            followed.add(writes[0])
            assert beat.board.rows[0].texts[0].text == f"put {writes[0]}", beat.caption
    assert (members, followed) == ({1, 2, 3}, {"x=1", "y=2"})


def test_an_overwrite_outranks_a_follower_that_learns_of_a_commit():
    controller = after_healed_partition()
    captions_until(controller, "overwrite", "x=1")
    changes = {item.kind for item in controller.view().beat.occurrences}
    assert {"discarded", "learned-commit"} <= changes


@pytest.mark.parametrize("seed", [1, 2])
def test_a_round_shows_counts_and_reasons_as_of_its_end(seed):
    random = Random(seed)
    controller = idle(seed=seed)
    verbs = ("put", "put", "crash", "restart", "restart", "partition", "heal", "heal")
    for _ in range(50):
        verb = random.choice(verbs) if random.random() < 0.25 else ""
        if actions := [action for action in controller.actions() if action.verb == verb]:
            controller.perform(random.choice(actions))
        controller.next()
        beat, moment = controller.view().beat, controller.run.moment
        assert moment.syncing or "waits for the fsync" not in beat.why
        assert beat.topic not in ("stored", "overwrite") or "waits for the fsync" not in beat.why
        for meter in beat.after.meters:
            owner = moment.states[beat.after.name(meter.owner)]
            if meter.kind == "commit" and owner.role == "leader":
                peers = {name for name, index in owner.match_index.items() if index >= meter.index}
                assert peers <= set(map(beat.after.name, meter.yes)), beat.caption


def test_a_request_waits_for_a_busy_member_only_behind_another_input():
    controller = idle()
    act(controller.run, "Write to S1", "x=1")
    assert not controller.frame.needs
    controller.press(KEYS_BY_NAME["full_stop"])
    act(controller.run, "Write to S1", "y=2")
    assert [need.client for need in controller.frame.needs if "busy" in need.wordings[0]] == [2]


def test_a_commit_says_what_it_applies_and_what_its_messages_are_for():
    controller = idle()
    act(controller.run, "Write to S1", "x=1")
    caption = captions_until(controller, "commit", "x=1")[-1]
    beat = controller.view().beat
    sent = [item for item in beat.occurrences if getattr(item, "phase", "") == "sent"]
    assert {item.receiver: item.label for item in sent} == {2: "commit x=1", 3: "commit x=1"}
    assert "applies" in caption
    assert "resends" not in beat.why  # S3 has the entry, so no arrow shows it again


def test_a_commit_says_why_the_entry_goes_again_to_a_follower_that_lacks_it():
    controller = idle()
    act(controller.run, "Write to S1", "x=1")
    captions_until(controller, "append", "x=1")
    act(controller.run, "Drop AppendEntries from S1 to S3")
    captions_until(controller, "commit", "x=1")
    assert "has not counted S3, so it resends" in controller.view().beat.why


def test_only_unedited_code_has_guarantees_but_an_unrelated_edit_keeps_the_heartbeat(tmp_path):
    votes_twice = {"granted = can_vote and up_to_date": "granted = True"}
    for folder in (None, copy_with(tmp_path, "raft.py", votes_twice)):
        run = open_run(folder)
        elected = play_until(run, "elected")
        assert (common_reasons.MAJORITY.guarantee in elected.why) == (folder is None)
        assert (common_reasons.COMMIT.guarantee in play_until(run, "commit").why) == (
            folder is None
        )
        assert elected.after.members[0].heartbeat_ms == 100


def test_a_crashed_leader_keeps_its_tag_until_it_restarts():
    controller = idle()
    act(controller.run, "Crash S1")
    captions_until(controller, "elected")
    assert [member.has_led for member in controller.frame.members] == [True, False, False]
    act(controller.run, "Restart S1")
    assert not any(member.has_led for member in controller.frame.members)


def test_the_reason_fits_a_save_an_overwrite_and_an_obsolete_reply():
    controller = idle()
    act(controller.run, "Write to S1", "x=1")
    captions_until(controller, "stored", "x=1")
    assert common_reasons.STORED.rule in controller.view().beat.why
    assert "in memory" not in controller.view().beat.why
    controller = after_healed_partition()
    overwrite = play_until(controller.run, "overwrite", "x=1")
    assert is_worded(overwrite.caption, wording.OVERWRITE_OF_LEADER)
    assert common_reasons.HIGHER_TERM.rule in overwrite.why
    assert "fsync" not in overwrite.why
    controller = idle()
    act(controller.run, "Write to S1", "x=1")
    play_until(controller.run, "stored", "x=1", by="S2")
    act(controller.run, "Time out S2")
    play_until(controller.run, "own-vote")
    (request,) = (
        one for one in controller.frame.messages if (one.kind, one.receiver) == ("vote-request", 1)
    )
    controller.run.perform(Command("deliver", message=request.id))
    assert "Only a leader" in play_until(controller.run, "obsolete").why


def test_a_local_read_is_stale_only_if_it_misses_an_acknowledged_write():
    controller = after_write(idle())

    def read(member, topic="response"):
        act(controller.run, f"Read {member}'s own store", "x")
        captions_until(controller, topic)
        return controller.frame.clients[-1].status

    act(controller.run, "Isolate S1")
    assert read("S1") == "✓ 1"
    captions_until(controller, "elected")
    leader = controller.run.moment.leader
    act(controller.run, f"Write to {leader}", "x=2")
    captions_until(controller, "response")
    assert read(leader) == "✓ 2"
    assert read("S1", "stale-read") == "stale: 1"
    stale = wording.STALE_READ.format(member="S1", result=1, change="put x=2")
    assert controller.view().beat.caption == stale
    assert not controller.frame.violation
    controller.show(INSIDE)
    assert controller.view().beat.board.rows[0].texts[-1].text == "got a stale value"


def test_a_round_has_no_note_about_a_queued_message():
    controller = idle()
    for value in range(3):
        act(controller.run, "Write to S1", f"x={value}")
    for _ in range(12):
        controller.next()
        rows = History(controller.run, controller.view()).diagram(40).rows
        assert "queued" not in {mark.kind for row in rows for mark in row.marks}
    assert any(beat.topic == "waiting" for beat in controller.run.beats())
