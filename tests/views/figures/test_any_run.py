"""Any run as a figure: folding keeps the order of events, each outcome, and its cause."""

import re
from xml.etree import ElementTree

import pytest

from learnetcd import Cluster, TinyCluster, UserError, events
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.layout.diagram.model import Note
from learnetcd.views.figures.any_run import drawing
from learnetcd.views.figures.any_run.excerpt import excerpt_of, excerpt_of_history
from learnetcd.views.figures.exports import ExportRequest, export
from learnetcd.views.figures.sequence.shapes import width_of, wrap
from tests.views.figures.event_order import assert_keeps_the_order
from tests.views.figures.faulty_runs import faulty_run

WRITE = re.compile(r"x=\d")
ALWAYS_DRAWN = ("elected", "stepped-down", "crashed", "started", "no-response", "refused")


def run_of(cluster):
    if isinstance(cluster, TinyCluster):
        return cluster._run
    stage = Stage(cluster._runner.session)
    stage.widen()
    return stage


def drawn_text(figure):
    return " ".join(one.text for one in ElementTree.fromstring(figure.svg).findall(".//{*}text"))


@pytest.mark.parametrize(
    ("seed", "is_tiny"), [*((n, False) for n in range(6)), (43, False), (202, False), (4, True)]
)
def test_folding_never_changes_the_story(seed, is_tiny):
    run = run_of(faulty_run(seed, is_tiny=is_tiny))
    view = run.view()
    if is_tiny:
        excerpt = excerpt_of(run, view, 1, view.number, is_played=False)
    else:
        excerpt = excerpt_of_history(run.session.history, 1)
    diagram = drawing.lay_out(excerpt, drawing.IMAGE)
    assert_keeps_the_order(diagram, [step for step, _, _ in diagram.sheet.extents])
    crosses = [one.points[-1][1] for one in diagram.strokes if one.arrow.ending == "lost"]
    for step, top, bottom in diagram.sheet.extents:
        if step.beat.kind == "lost":
            assert any(top < y < bottom for y in crosses), step.caption
    assert_each_outcome_is_drawn(diagram, run.beats(1))
    assert_each_outcome_has_its_cause_above_it(diagram, len(view.beat.after.members))


def assert_each_outcome_is_drawn(diagram, beats):
    drawn = {mark.id: words for mark, words in diagram.descriptions.items()}
    committed = set()
    for item in (item for beat in beats for item in beat.occurrences):
        kind = getattr(item, "kind", "")
        if kind in (*ALWAYS_DRAWN, "request", "response"):
            assert item.id in drawn, item
        elif kind in ("committed", "saved", "discarded", "lost-entries"):
            writes = set(WRITE.findall(" ".join(item.entries)))
            if kind == "committed":
                writes -= committed
                committed |= writes
            words = drawn.get(item.id, "")
            by_index = item.indexes and f"#{item.indexes[0]} to #{item.indexes[-1]}" in words
            assert by_index or writes <= set(WRITE.findall(words)), item


def assert_each_outcome_has_its_cause_above_it(diagram, size):
    """Read the figure from the top, and count only what it shows."""
    above = []
    for mark, words in diagram.descriptions.items():
        party = mark.party if isinstance(mark, Note) else getattr(mark, "sender", None)
        notes = [one for one in above if isinstance(one, Note) and one.party == party]
        arrows = [one for one in above if getattr(one, "ending", "") == "arrives"]
        received = [one for one in arrows if one.receiver == party]
        match getattr(mark, "kind", ""):
            case "elected":
                *_, start = (one for one in notes if one.kind in ("timed-out", "campaigned"))
                votes = [one for one in received if one.kind == "ballot" and one.step > start.step]
                assert len({one.sender for one in votes}) >= size // 2, words
            case "committed":
                index = int(mark.element.rpartition("-")[2])
                acks = [one for one in received if one.kind == "ack"]
                assert (
                    len({one.sender for one in acks if one.content.log_index >= index}) >= size // 2
                ), words
            case "discarded":
                assert any(one.kind == "entry" and one.step > notes[0].step for one in received)
            case "lost-entries":
                assert notes[-1].kind == "crashed", words
            case "ballot":
                assert any(one.kind in ("voted", "pre-voted") for one in notes), words
            case "response" if "OK" in words or "Created" in words:
                (request,) = (
                    one for one in received if one.id == mark.id.replace("response", "request")
                )
                commits = (one for one in above if getattr(one, "kind", "") == "committed")
                (write,) = WRITE.findall(request.label)
                assert any(write in diagram.descriptions[one] for one in commits), words
        above.append(mark)


def test_a_no_op_is_drawn_if_it_commits_a_write():
    cluster = Cluster(3, seed=1)
    cluster.put("x", "1")
    assert "saves no-op" not in cluster.draw("space-time").text
    cluster.run(ms=100)
    cluster.put("x", "2", wait=False)
    cluster.run(ms=15)
    cluster.leader.crash()
    cluster.run(seconds=3)
    assert "commits its no-op, and so x=2: 2 of 3" in cluster.draw("space-time").text


def test_a_no_op_is_drawn_if_it_dooms_a_write():
    cluster = Cluster(3, seed=1)
    cluster.isolate(cluster.wait_for_leader())
    cluster.put("x", "1", wait=False)
    cluster.run(seconds=3)
    cluster.heal()
    cluster.run(seconds=1)
    text = cluster.draw("space-time").text
    assert (
        text.index("commits no-op") < text.index("discards x=1") < text.index("No log has a write")
    )


def test_a_follower_is_not_said_to_forward_a_read():
    cluster = Cluster(3, seed=1)
    cluster.put("x", "1")
    cluster.run(ms=100)
    cluster.followers[0].get("x")
    text = cluster.draw("space-time").text
    assert "read index" in text
    assert "forward" not in text


def places(figure, pattern):
    texts = ElementTree.fromstring(figure.svg).findall(".//{*}text")
    found = (one for one in texts if re.fullmatch(pattern, one.text))
    return [(float(one.get("x")), float(one.get("y"))) for one in found]


@pytest.fixture(scope="module")
def failover():
    cluster = Cluster(3, seed=1)
    cluster["S1"].campaign()
    cluster.put("x", "1")
    cluster.partition(["S1"], ["S2", "S3"])
    cluster.run(seconds=5)
    cluster.heal()
    cluster.run(seconds=1)
    return cluster.draw("space-time")


def test_the_key_allows_for_a_forced_timeout(failover):
    assert places(failover, "times out: no heartbeat .* forced.*")


def test_the_names_are_not_repeated_just_above_those_at_the_foot(failover):
    (_, head), (_, foot) = places(failover, "S1")
    assert foot - head > drawing.IMAGE.names_every


def test_the_label_of_a_short_lost_arrow_clears_its_senders_bar(failover):
    ((label, _),) = places(failover, "12 heartbeats")
    lane, _ = places(failover, "S1")[0]
    assert label - width_of("12 heartbeats") / 2 > lane + 2


@pytest.mark.parametrize(("size", "ends"), [(3, ("S1", "S3")), (5, ("S4", "S5"))])
def test_a_cut_link_is_noted_at_one_of_its_ends(size, ends):
    cluster = Cluster(size, seed=1)
    cluster.cut(*ends)
    figure = cluster.draw("space-time")
    ((note, _),) = places(figure, "no link: .*")
    assert note in [x for x, _ in places(figure, "|".join(ends))]


def test_an_idle_minute_is_one_row():
    cluster = Cluster(seed=1)
    cluster.put("x", "1")
    cluster.run(seconds=60)
    text = drawn_text(cluster.draw("space-time"))
    assert "commits x=1" in text
    assert "60.0 s later" in text
    assert "left out: heartbeats" in text


def test_a_series_of_failed_elections_is_counted():
    cluster = Cluster(3, seed=1)
    cluster.put("x", "1")
    cluster.isolate(cluster.followers[0])
    cluster.run(seconds=10)
    text = cluster.draw("space-time").text
    (omitted,) = re.findall(r"times out (\d+) more", text)
    assert int(omitted) + text.count("times out: term") == len(
        cluster.trace(events.ElectionStarted)
    )


@pytest.mark.parametrize("kind", [Cluster, TinyCluster])
def test_a_figure_that_lacks_the_start_says_so(kind):
    cluster = kind(seed=1)
    for value in "123":
        cluster.put("x", value)
    assert "are left out" not in cluster.draw("space-time").text
    since = cluster.draw("space-time", since=cluster.trace(events.EntryCommitted)[-1]).text
    assert "are left out" in since
    assert "commits x=3" in since
    assert "put x=2" not in since


def test_a_tiny_cluster_rejects_what_it_cannot_draw():
    cluster = TinyCluster()
    assert "<svg" in cluster.draw().svg
    assert "<svg" in cluster.draw("space-time").svg
    with pytest.raises(UserError, match="space-time"):
        cluster.draw("disks")
    with pytest.raises(UserError, match="trace"):
        cluster.draw("space-time", since=3)


def test_an_export_has_a_scenes_captions_and_does_not_move_its_session():
    stage = Stage.open("fig8")
    before = stage.session.view()
    image = ElementTree.fromstring(export(stage.session, ExportRequest("svg")))
    description = image.find("{*}desc").text
    assert [beat.caption for beat in stage.beats(1) if beat.caption not in description] == []
    assert stage.session.view() == before


@pytest.mark.parametrize(
    "word",
    [
        "/registry/services/endpoints/kube-system/kube-controller-manager",
        "领导者把日志复制给多数成员" * 3,
    ],
)
def test_a_caption_without_spaces_stays_in_its_margin(word):
    lines = wrap(word, 80, 8.5)
    assert "".join(lines) == word
    assert max(width_of(line, 8.5) for line in lines) <= 80
