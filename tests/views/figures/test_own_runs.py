"""The figure of a user's own run keeps the causes, and folds the repetition."""

import re
from bisect import bisect_left

import pytest

from learnetcd import Cluster, TinyCluster, events
from learnetcd.etcd.raft.messages import AppendEntriesReply
from learnetcd.view_model.layout.diagram.delays import LONG_FLIGHT_MS
from learnetcd.view_model.model.ids import message_id
from learnetcd.views.figures.any_run import drawing, excerpt, skimming
from learnetcd.views.figures.any_run.passes import summary
from tests.views.figures.event_order import assert_keeps_the_order
from tests.views.figures.faulty_runs import busy_run


def started(size=3, **settings):
    cluster = Cluster(size, seed=1, **settings)
    cluster["S1"].campaign()
    cluster.put("x", "1")
    return cluster


def write(cluster, times, **options):
    for number in range(times):
        cluster.put("x", f"v{number}", **options)
    return cluster


def diagram_of(cluster):
    history = cluster._runner.session.history
    return drawing.lay_out(excerpt.excerpt_of_history(history, 1), drawing.IMAGE)


def steps_of(diagram):
    return [step for step, _, _ in diagram.sheet.extents]


def drawn(diagram, kind):
    marks = diagram.descriptions.items()
    return {mark: words for mark, words in marks if getattr(mark, "kind", "") == kind}


def text_of(cluster):
    return cluster.draw("space-time").text


class Truth:
    """What the simulator did, from a replay that uses nothing of the stage."""

    def __init__(self, cluster):
        timeline = cluster._runner.session.history.timeline
        world = timeline.world_at(0)
        self.packets = {}
        self.ended_at = {}
        for decision in timeline.decisions():
            flying = {message_id(*packet.key): packet for packet in world.packets()}
            self.packets |= flying
            world.decide(decision)
            self.ended_at |= dict.fromkeys(flying, world.now)
        self.flying = {message_id(*packet.key) for packet in world.packets()}
        self.records = list(world.clients.values())


def assert_late_arrows_start_where_they_were_sent(diagram, truth):
    """Return how many there are. Requests and faults are landmarks, since they never move."""
    landmarks = [
        (one.arrow.step, one.points[0][1])
        for one in diagram.strokes
        if one.arrow.sender == "client"
    ]
    for kind in ("crashed", "started", "elected", "no-response"):
        landmarks += ((note.step, diagram.boxes[note].y) for note in drawn(diagram, kind))
    late = 0
    for stroke in (one for one in diagram.strokes if one.arrow.repeats == 1):
        packet = truth.packets.get(stroke.arrow.id)
        if packet and truth.ended_at[stroke.arrow.id] - packet.sent_at >= LONG_FLIGHT_MS:
            late += 1
            for step, y in landmarks:
                assert (step <= packet.sent_in) == (y < stroke.points[0][1]), (stroke, step)
    return late


def assert_rejections_are_drawn(diagram, truth):
    shown = {(one.sender, one.content.log_index) for one in drawn(diagram, "reject")}
    for id_, packet in truth.packets.items():
        reply = packet.message
        if isinstance(reply, AppendEntriesReply) and reply.rejected and id_ not in truth.flying:
            assert not reply.index or (reply.sender, reply.index) in shown, packet


def assert_requests_are_drawn_or_counted(diagram, truth):
    ids = {mark.id: words for mark, words in diagram.descriptions.items()}
    steps = steps_of(diagram)

    def step_at(number):
        return steps[bisect_left(steps, number, key=lambda step: step.beat.last)]

    for record in truth.records:
        assert f"request-{record.request_id}" in ids or step_at(record.asked_in).fold, record
        if getattr(getattr(record.answer, "response", None), "succeeded", True) is False:
            step = step_at(record.answered_in)
            assert "fail" in step.caption, step.caption
            assert step.fold or "fail" in ids[f"response-{record.request_id}"]


def assert_ends_with_the_state(diagram, cluster):
    _, _, foot = "\n".join(diagram.sheet.sentences).rpartition("Step ")
    _, _, stores = foot.partition("The stores")
    for member in cluster:
        if member.snapshot_index:
            assert f"{member}: up to #{member.snapshot_index}." in foot
        for key, value in member.store.items():
            assert f"{member}: {key}={value}" in stores


@pytest.mark.parametrize("seed", range(5))
def test_a_figure_agrees_with_its_run(seed):
    cluster = busy_run(seed)
    diagram = diagram_of(cluster)
    truth = Truth(cluster)
    assert_keeps_the_order(diagram, steps_of(diagram))
    assert_late_arrows_start_where_they_were_sent(diagram, truth)
    assert_rejections_are_drawn(diagram, truth)
    assert_requests_are_drawn_or_counted(diagram, truth)
    assert_ends_with_the_state(diagram, cluster)
    for kind, event in [
        ("elected", events.BecameLeader),
        ("discarded", events.LogTruncated),
        ("installed-snapshot", events.SnapshotInstalled),
    ]:
        assert len(drawn(diagram, kind)) == len(cluster.trace(event)), kind


@pytest.mark.parametrize("last_ms", [100, 3000])
def test_a_delayed_write_leaves_before_the_one_that_overtakes_it(last_ms):
    cluster = started()
    cluster.act("delay S2>S1 6000")
    cluster["S2"].put("x", "old", wait=False)
    cluster.run(ms=5100)
    cluster["S1"].put("x", "new")
    cluster.run(ms=last_ms)
    diagram = diagram_of(cluster)
    assert assert_late_arrows_start_where_they_were_sent(diagram, Truth(cluster)) == 1
    assert not any("s later" in step.caption for step in steps_of(diagram))


def test_a_run_from_a_table_begins_there_and_has_its_rejection():
    cluster = Cluster.from_logs("1 2 2 2 2 2 / 1 3 / 1 3", seed=1)
    cluster["S2"].campaign()
    cluster.run(seconds=1)
    diagram = diagram_of(cluster)
    assert "S1: t1; t2; t2; t2; t2; t2." in diagram.sheet.sentences[:4]
    assert len(drawn(diagram, "elected")) == len(drawn(diagram, "reject")) == 1
    (discard,) = drawn(diagram, "discarded").values()
    assert re.findall(r"#(\d)", discard) == ["2", "6"]


def test_a_no_op_is_drawn_if_it_decides_a_vote():
    cluster = started()
    cluster.cut("S1", "S2")
    cluster.run(seconds=4)
    text = text_of(cluster)
    assert text.index("S3: saves no-op") < text.index("S3: has a newer log")


def test_entries_can_be_told_apart():
    cluster = started()
    cluster.put("x", "1")
    for name in ("Ann", "Bob"):
        cluster.compare_and_swap("x", "1", name, wait=False)
    cluster.run(ms=100)
    diagram = diagram_of(cluster)
    assert len(set(drawn(diagram, "committed").values())) == 4
    assert "txn x=Ann; failed txn x=Bob" in text_of(cluster)
    assert_requests_are_drawn_or_counted(diagram, Truth(cluster))


def test_fifty_writes_are_one_write_and_a_count():
    diagram = diagram_of(write(started(), 49))
    steps = steps_of(diagram)
    assert len(drawn(diagram, "request")) == 1
    assert [step.caption.split()[0] for step in steps if step.fold] == ["49"]
    assert [step.number for step in steps] == list(range(1, len(steps) + 1))
    assert diagram.sheet.y < diagram_of(write(started(), 2)).sheet.y


def test_the_tiny_edition_folds_too():
    assert "3 more writes" in text_of(write(TinyCluster(seed=1), 4))


@pytest.mark.parametrize("fault", ["partition 1|23", "delay S1>S3 400", "crash S3"])
def test_more_simultaneous_writes_take_no_more_rows(fault):
    def marks(writes):
        cluster = started()
        cluster.act(fault)
        write(cluster, writes, wait=False).run(seconds=6)
        return len(diagram_of(cluster).descriptions)

    assert marks(8) == marks(16)


def test_a_result_that_differs_ends_a_fold():
    cluster = started()
    for expected in [1, 2, 3, 4, 5, 0, 6, 7, 8]:
        cluster.compare_and_swap("x", str(expected), str(expected + 1))
    diagram = diagram_of(cluster)
    assert [step.caption.split()[0] for step in steps_of(diagram) if step.fold] == ["4", "3"]
    assert any("fail" in words for words in drawn(diagram, "response").values())


def test_skimming_changes_nothing_but_the_work(monkeypatch):
    cluster = started(snapshot_entries=80)
    cluster["S3"].crash()
    write(cluster, 150)
    cluster.put("y", "1", lease=cluster.grant_lease(ttl_s=30))
    cluster.run(seconds=60)
    timeline = cluster._runner.session.history.timeline
    sections = skimming.sections_of(timeline, 1, 0)
    assert sum(section.kind == skimming.SKIMMED for section in sections) == 3
    skimmed = text_of(cluster)
    assert "S3: crashed" in skimmed
    monkeypatch.setattr(skimming, "_pattern", lambda *_: None)
    assert text_of(cluster) == skimmed


@pytest.mark.parametrize(
    ("module", "limit", "value"),
    [(summary, "MAX_CAUSES", 6), (skimming, "MAX_REPLAYED_STEPS", 500)],
)
def test_a_run_that_cannot_be_folded_keeps_both_ends(module, limit, value, monkeypatch):
    cluster = started()
    for _ in range(5):
        cluster["S3"].crash()
        cluster["S3"].restart()
        cluster.run(seconds=3)
    cluster.put("x", "2")
    monkeypatch.setattr(module, limit, value)
    text = text_of(cluster)
    assert text.index("put x=1") < text.index("is left out") < text.index("put x=2")


def test_a_write_that_waits_for_a_transfer_says_so():
    cluster = started(profile="etcd-3.5")
    cluster["S3"].crash()
    cluster["S1"].transfer_leadership("S3")
    cluster.put("x", "2")
    diagram = diagram_of(cluster)
    *_, request = (step for step in steps_of(diagram) if step.beat.kind == "request")
    assert re.search("transfer.*etcd would drop", request.caption)
    assert drawn(diagram, "aborted-transfer")


def test_the_simulators_own_write_is_not_drawn():
    cluster = Cluster(1, profile="etcd-3.5")
    cluster.act("etcdctl member add S2 --peer-urls=http://127.0.0.1:2382")
    diagram = diagram_of(cluster)
    assert sum(step.beat.kind == "request" for step in steps_of(diagram)) == 1
    assert len(drawn(diagram, "committed")) == 1


def test_captions_have_the_users_values_and_all_events():
    cluster = started()
    cluster.put("/registry/pods/default/web", "`up`")
    cluster.get("/registry/pods/default/web")
    assert "`up`" in steps_of(diagram_of(cluster))[-1].caption
    cluster.put("x2", "2")
    cluster["S2"].watch("x", prefix=True)
    cluster.delete("x", prefix=True)
    cluster.run(ms=100)
    assert "delete x, delete x2" in steps_of(diagram_of(cluster))[-1].caption


def test_a_wide_figure_shrinks_to_fit_a_notebook():
    bundle = started(5).draw("space-time")._repr_mimebundle_()
    assert "max-width: 100%" in bundle["text/html"]
    assert "<svg" in bundle["image/svg+xml"]


def test_a_slightly_slow_write_is_seen_to_be_overtaken():
    cluster = started()
    cluster["S2"].configure(latency_ms=80)
    for name in ("S2", "S3"):
        cluster[name].put("x", name, wait=False)
    cluster.run(ms=500)
    strokes = diagram_of(cluster).strokes
    fast, slow = (one.points for one in strokes if one.arrow.content.purpose == "forward")
    assert slow[0][1] < fast[0][1] <= fast[-1][1] < slow[-1][1]


def test_a_request_leaves_before_the_message_that_it_crosses_arrives():
    cluster = started()
    cluster["S2"].configure(apply_ms=400)
    cluster.put("x", "2")
    cluster["S2"].get("x")
    strokes = diagram_of(cluster).strokes
    (question,) = (one for one in strokes if (one.arrow.kind, one.arrow.sender) == ("other", 2))
    *_, commit = (one for one in strokes if one.arrow.content.purpose == "commit")
    assert question.points[0][1] < commit.points[-1][1] < question.points[-1][1]


def test_a_slow_reply_leaves_before_what_happens_during_its_flight():
    cluster = Cluster(5, seed=3)
    cluster["S1"].configure(latency_ms=80)
    cluster["S1"].campaign()
    cluster.run(ms=20)
    cluster["S5"].campaign()
    cluster.run(ms=600)
    diagram = diagram_of(cluster)
    (gives_up,) = drawn(diagram, "gave-up")
    denials = [one for one in diagram.strokes if one.arrow.kind == "crossed-ballot"]
    starts = [one.points[0][1] for one in denials if one.arrow.receiver == 1]
    assert starts
    assert max(starts) < diagram.boxes[gives_up].y


def test_a_lying_disk_only_seems_to_save():
    cluster = started()
    cluster["S2"].fail_disk("lying")
    cluster.put("y", "2")
    saves = drawn(diagram_of(cluster), "saved")
    assert {note.party for note, words in saves.items() if "seems to save" in words} == {2}


@pytest.mark.parametrize("is_slow", [False, True])
def test_a_vote_is_not_drawn_on_a_disk_that_is_slow(is_slow):
    cluster = Cluster(3, seed=1)
    if is_slow:
        cluster["S2"].configure(fsync_ms=400)
    cluster["S1"].campaign()
    cluster.run(ms=100)
    assert ("written to disk" not in diagram_of(cluster).sheet.key) == is_slow


def test_a_snapshot_leaves_beside_its_caption():
    cluster = started(5, snapshot_entries=3, keep_entries=1)
    cluster.partition(["S4", "S5"])
    write(cluster, 6)
    cluster.on(
        events.MessageSent,
        lambda event: event.message.drop(),
        where=lambda event: event.kind == "InstallSnapshot" and event.receiver == "S5",
        once=True,
    )
    cluster.heal()
    cluster.run(seconds=1)
    diagram = diagram_of(cluster)
    extents = diagram.sheet.extents
    top, bottom = next(ys for step, *ys in extents if step.beat.kind == "snapshot-sent")
    (sent,) = (
        one for one in diagram.strokes if (one.arrow.kind, one.arrow.receiver) == ("snapshot", 4)
    )
    assert top < sent.points[0][1] < bottom


def test_a_read_shows_whom_it_waits_for():
    cluster = started()
    cluster["S2"].get("x")
    cluster.isolate("S1")
    cluster["S1"].get("x", wait=False)
    cluster.run(ms=300)
    diagram = diagram_of(cluster)
    assert [(one.sender, one.receiver) for one in drawn(diagram, "other")] == [(2, 1), (1, 2)]
    assert {one.receiver for one in drawn(diagram, "heartbeat") if one.ending == "lost"} == {2, 3}


def test_a_watcher_may_get_changes_in_the_step_that_compacts_them():
    cluster = started()
    cluster.run(ms=100)
    watch = cluster["S2"].watch("x")
    cluster.isolate("S2")
    cluster.put("x", "2")
    cluster.compact(cluster.put("x", "3"))
    cluster.heal()
    cluster.run(ms=400)
    assert [change.value for change in watch.changes] == ["2", "3"]
    assert not cluster.violations


@pytest.mark.parametrize("cause", ["load", "drops"])
def test_writes_are_folded_under_a_load_or_with_repeated_drops(cause):
    cluster = started()
    if cause == "load":
        cluster.act("load 20")
        cluster.run(ms=540)
    else:
        cluster.on(
            events.MessageSent,
            lambda sent: sent.message.drop(),
            where=lambda sent: sent.message.receiver == "S3",
        )
        write(cluster, 10)
    assert len(drawn(diagram_of(cluster), "request")) <= 3


def test_a_slow_apply_is_drawn_from_where_it_was_set():
    cluster = started()
    cluster.run(ms=200)
    cluster["S2"].configure(apply_ms=800)
    cluster.put("x", "2")
    cluster["S2"].get("x")
    text = text_of(cluster)
    story = ["commits x=1", "800", "put x=2", "read index", "S2: applies x=2", "to client: x=2"]
    assert sorted(story, key=text.index) == story


def test_a_fold_lists_the_requests_of_each_outcome_apart():
    cluster = started()
    for value in range(1, 5):
        cluster.compare_and_swap("x", str(value), str(value + 1))
        cluster.compare_and_swap("x", str(value), "lost")
    (fold,) = (step.fold for step in steps_of(diagram_of(cluster)) if step.fold)
    assert [line.count("x=lost") for line in fold.summary] == [0, 3]


def test_a_member_that_gets_a_snapshot_ends_with_it_and_its_store():
    cluster = started(snapshot_entries=3, keep_entries=1)
    cluster["S3"].crash()
    write(cluster, 6)["S3"].restart()
    cluster.run(seconds=1)
    diagram = diagram_of(cluster)
    assert_ends_with_the_state(diagram, cluster)
    kinds = [step.beat.kind for step in steps_of(diagram)]
    assert kinds[-4:] == ["restart", "mismatch", "snapshot-sent", "snapshot"]


def test_the_end_of_a_watch_repeats_none_of_its_events():
    cluster = started(snapshot_entries=3, keep_entries=0)
    cluster["S3"].watch("x")
    cluster.put("x", "seen")
    cluster.run(ms=100)
    cluster.isolate("S3")
    cluster.compact(write(cluster, 2).put("x", "2"))
    write(cluster, 4).heal()
    cluster.run(ms=500)
    *_, last = (step for step in steps_of(diagram_of(cluster)) if "watcher" in step.caption)
    assert "compacted" in last.caption
    assert "x=seen" not in last.caption


def test_the_figure_names_its_rules():
    assert "Rules: mostly the Raft paper" in text_of(started())
    assert "Rules: etcd" in text_of(started(profile="etcd-3.5"))


def test_a_leader_sends_an_entry_before_it_saves_it():
    text = text_of(write(started(), 1))
    assert (
        text.index("S1 to S3: x=v0") < text.index("S1: saves x=v0") < text.index("S2: saves x=v0")
    )


def test_a_restarted_leader_learns_of_the_later_term():
    cluster = started()
    cluster["S1"].crash()
    write(cluster, 1)["S1"].restart()
    assert "yet to learn of term 2" in text_of(cluster)
    cluster.run(seconds=1)
    assert "learns of term 2" in text_of(cluster)


def test_only_a_read_after_a_restart_is_blamed_on_it():
    cluster = started()
    cluster.isolate("S3")
    write(cluster, 1)["S3"].get("x", serializable=True)
    assert "stale" in text_of(cluster)
    assert "restart" not in text_of(cluster)
    cluster.isolate("S1")
    cluster["S1"].crash()
    cluster["S1"].restart()
    assert cluster["S1"].get("x", serializable=True) is None
    assert "Its restart has erased" in text_of(cluster)
