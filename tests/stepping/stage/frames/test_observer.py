"""The stores, the check marks and what requests wait for agree with what the cluster then does."""

import re
from collections import Counter

import pytest

from learnetcd import Cluster
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.frames import frame_from_view
from learnetcd.view_model.focus.remarks import remark_after
from tests.samples.renderers import still_words
from tests.stepping.stage.claims.reader import Reader


def committed_entries(world):
    truth = GroundTruth(world)
    return truth.latest_committed(truth.commit_index)


def replayed_store(world, index):
    """The keys that the committed log yields up to an index. The reader only puts."""
    labels = (entry_label(entry) for entry in committed_entries(world) if entry.index <= index)
    return dict(label.split("=") for label in labels if label.pairs)


def check_stores(frame, world, furthest):
    for row in frame.stores.rows:
        if not world.alive(row.member):
            assert row.notes == ("memory erased",)
            continue
        store = replayed_store(world, world.member(row.member).applied_index)
        assert dict(cell.split("=") for cell in row.cells if "=" in cell) == store
        assert row.state == ("current" if store == replayed_store(world, furthest) else "behind")


def check_changes_are_told(beat):
    def pairs(row):
        return {cell for cell in row.cells if "=" in cell}

    for old, new in zip(beat.before.stores.rows, beat.after.stores.rows, strict=True):
        if pairs(old) != pairs(new):
            assert re.search(rf"S{new.member}|\d members", beat.caption), beat.caption
            verbs = "appl|update|commit|respond|snapshot|crash|restart"
            assert re.search(verbs, beat.caption), beat.caption


def check_need(client, need, world):
    is_committed = client.id in map(entry_request_id, committed_entries(world))
    words = need.wordings[0]
    assert words.endswith("to resume") == world.paused(client.member)
    if client.request.startswith("put") and not world.paused(client.member):
        assert words.endswith("to apply") == is_committed
    if words == "for a leader":
        assert not GroundTruth(world).leader
    rafts = [world.member(one).raft for one in world.alive_ids]
    terms = {f"S{raft.id}": raft.term for raft in rafts if raft.role.name == "leader"}
    if words in ("for a majority", "for acks"):
        assert terms
    if words.startswith("on outdated"):
        assert terms[words.split()[-1]] < max(terms.values())


def check_remark(remark, world):
    """Return its kind, if it claims something about a write."""
    committed = {entry_label(entry): entry.index for entry in committed_entries(world)}
    applied = {one: world.member(one).applied_index for one in world.alive_ids}
    if match := re.fullmatch(r"No member has applied (.*) to its store yet\.", remark):
        assert max(applied.values()) < committed[match[1]]
        return "in no store"
    if match := re.search(r"put (.*) is committed, but S(.) has yet to learn that", remark):
        assert world.member(int(match[2])).raft.log.commit_index < committed[match[1]]
    if match := re.match(r"Entries such as (.*=.*) cannot commit", remark):
        assert match[1] not in committed
        assert not GroundTruth(world).leader
        return "leaderless"
    if match := re.match(r"At .*, (.*=.*) conflicts", remark):
        assert match[1] not in committed
    return None


def check_run(seed):
    """Return how often each state of a store and each need occurred."""
    reader = Reader(seed)
    reader.stage.show("raft")
    seen = Counter()
    lost = set()
    furthest = 0
    for _ in reader.play():
        world = reader.world
        beat = reader.stage.view().beat
        frame = beat.after
        furthest = max([furthest, *(world.member(one).applied_index for one in world.alive_ids)])
        for member in frame.members:
            assert not member.up or member.marked_index <= member.commit_index
        if beat.before.stores:
            check_stores(frame, world, furthest)
            check_changes_are_told(beat)
            seen.update(row.state for row in frame.stores.rows)
            seen[check_remark(remark_after(beat), world)] += 1
        for client in frame.clients:
            if need := frame.need_of(client):
                check_need(client, need, world)
                seen[need.wordings[0]] += 1
        lost |= {need.client for hop in beat.hops for need in hop.after.needs if need.is_lost}

    repair(reader)
    assert not lost & set(map(entry_request_id, committed_entries(reader.world)))
    assert all(reader.world.clients[id_].outcome != "done" for id_ in lost)
    return seen


def repair(reader):
    """Give every request its best chance."""
    session = reader.session
    if reader.world.cuts:
        session.heal()
    for member in reader.world.member_ids:
        if not reader.world.alive(member):
            session.restart(member)
        elif reader.world.paused(member):
            session.resume(member)
    session.act("run 3 s")
    reader.write_to_leaders()
    session.act("run 500 ms")


def test_the_stores_and_needs_of_random_runs_are_true():
    seen = sum(map(check_run, (1, 5, 7, 9, 10, 12, 13, 20)), Counter())
    assert {"behind", "erased", "(request lost)", "for a leader", "for a majority"} <= set(seen)
    assert {"in no store", "leaderless"} <= set(seen)


def stage_after(*commands):
    session = Session(new_cluster())
    for command in ("elect S2", "put S2 x=1", "run 200 ms", *commands):
        session.act(command)
    return Stage(session)


def notes(stage):
    return [", ".join(row.notes) for row in stage.view().beat.after.stores.rows]


def test_a_store_stays_behind_when_the_others_crash():
    stage = stage_after("cut 1|23", "put S2 y=2", "run 200 ms", "crash S2", "crash S3")
    assert notes(stage) == ["behind", "memory erased", "memory erased"]
    assert "x=1 no y behind" in still_words(stage.view().beat)


def test_a_large_store_shows_the_key_that_differs():
    puts = [f"put S2 k{number}=1" for number in range(40)]
    stage = stage_after(*puts, "run 200 ms", "cut 1|23", "put S2 k7=2", "run 200 ms")
    stores = stage.view().beat.after.stores
    assert stores.cells_at(0) == ["k7=1", "k7=2", "k7=2"]
    assert stores.headings[1] == "Stores (40 hidden)"


def test_check_marks_survive_a_crash_but_not_the_restart():
    stage = stage_after("crash S3", "restart S3")
    beat = stage.view().beat
    assert [frame.members[2].marked_index for frame in (beat.before, beat.after)] == [2, 0]
    assert "Entries 1 and 2 are still committed" in beat.caption
    assert notes(stage) == ["", "", "empty, behind"]
    stage.session.crash(3)
    assert stage.view().beat.after.members[2].marked_index == 0


def test_a_write_that_is_forwarded_to_a_crashed_leader_is_reported_as_lost():
    stage = stage_after("crash S2", "put S1 x=2")
    beat = stage.next().beat
    assert beat.caption.startswith("S1 forwarded x=2 to S2, which is down. Nobody resends it")
    assert "waiting… (request lost)" in still_words(beat)
    assert remark_after(beat) == ""  # it would repeat the caption
    timeout = next(beat for _ in range(20) if (beat := stage.next().beat).kind == "response")
    assert "S1 forwarded it to S2, which was down" in timeout.why


@pytest.mark.parametrize("request_", ["put S2 x=2", "v3 get S2 x"])
def test_a_request_at_an_outdated_leader_does_not_seem_to_wait_for_the_new_majority(request_):
    stage = stage_after("cut 2|13", request_)
    assert [need.wordings[0] for need in stage.view().beat.after.needs] == ["for a majority"]
    stage.session.act("time out S1")
    beat = next(beat for _ in range(9) if (beat := stage.next().beat).kind == "elected")
    assert [need.wordings[0] for need in beat.after.needs] == ["on outdated S2"]


def test_a_tally_and_a_rejection_say_which_no_op_they_mean():
    stage = stage_after("crash S3", "elect S1", "run 200 ms", "restart S3", "time out S2")
    beats = [stage.next().beat for _ in range(6)]
    headings = {meter.heading for beat in beats for meter in beat.after.meters}
    assert "S2 counts copies of entry 4" in headings
    assert "S2 counts copies of entry 3" not in headings
    assert any("lacks the previous entry, at index 3." in beat.caption for beat in beats)
    labels = {getattr(item, "label", "") for beat in beats for item in beat.occurrences}
    assert "✗ no match at 3" in labels


def test_a_rejection_has_no_count_of_an_entry_from_an_earlier_term():
    stage = stage_after("cut 3|12", "put S2 x=2", "run 20 ms", "crash S2", "heal", "time out S1")
    beats = (stage.next().beat for _ in range(12))
    beat = next(one for one in beats if one.caption.endswith("it lacks the previous entry, x=2."))
    assert beat.after.tally == []


def test_a_candidate_has_no_tally_beside_the_leader_of_its_term():
    stage = stage_after("cut 3|12", "time out S3", "elect S1", "run 50 ms", "cut 1|23")
    frame = stage.view().beat.after
    assert [(one.role, one.term) for one in frame.members[::2]] == [("leader", 2), ("candidate", 2)]
    assert not [meter for meter in frame.meters if meter.kind == "votes"]


@pytest.mark.parametrize(("header", "is_shown"), [("", False), ("stores: shown\n", True)])
def test_a_scene_has_stores_and_needs_only_if_it_asks(header, is_shown, tmp_path):
    file = tmp_path / "scene.txt"
    file.write_text(f"claim: A write commits.\n{header}\nelect S1\nput S1 x=1\nsettle\n")
    frames = [beat.after for beat in Stage.open(str(file)).beats()]
    assert any(frame.stores for frame in frames) == is_shown
    assert any(frame.needs for frame in frames) == is_shown


def test_the_frame_of_attached_servers_has_no_stores():
    assert frame_from_view(stage_after().session.view()).stores is None


def test_a_still_wraps_a_long_key_instead_of_cutting_off_its_value():
    cluster = Cluster(3, seed=1)
    cluster.put("greeting", "hello")
    cluster.run(seconds=1)
    assert "greeting=h…" not in cluster.draw("stage").svg
    assert cluster.draw("stage").svg.count(">hello<") >= 3


@pytest.mark.parametrize("writes", [1, 12])
def test_the_plain_picture_has_stores_beside_short_and_long_logs(writes):
    cluster = Cluster(3, seed=1)
    cluster["S3"].crash()
    for number in range(writes):
        cluster.put("x", str(number))
    svg = cluster.draw().svg
    assert svg.count(">Stores<") == svg.count(">memory erased<") == 1
