"""Scenes, incidents and exercises as a `Cluster`, with hooks."""

import pytest

from learnetcd import Cluster, UserError, events
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.stage import Stage
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.cells import Lesson

SCENE = """claim: Writes survive a crash of a follower.
setup: api v3
start: elect S1

put S1 x=1
run 300 ms
crash S3
put S1 y=2
run 300 ms
"""


@pytest.fixture
def cluster(tmp_path):
    path = tmp_path / "mine.txt"
    path.write_text(SCENE)
    return Cluster.from_scene(path)


def press_next_to_the_end(cluster):
    session = cluster._runner.session
    stage = Stage(session)
    while session.steps_ahead:
        stage.next()


@pytest.mark.parametrize("name", ["one-write", "watch", "vote-before-disk"])
@pytest.mark.parametrize("play", [Cluster.play, press_next_to_the_end])
def test_hooks_get_every_event_of_the_script(name, play):
    cluster = Cluster.from_scene(name)
    before = len(cluster.trace())
    seen = []
    cluster.on(seen.append)
    play(cluster)
    assert seen
    assert [*map(str, seen)] == [*map(str, cluster.trace()[before:])]
    expected = Stage.open(name, api="scene").session.recording()
    assert cluster._runner.copy_session().recording().decisions == expected.decisions


def test_play_stops_at_an_event_and_continues_also_in_a_fork(cluster):
    crash = cluster.play(until=events.MemberCrashed)
    assert (crash.member, cluster["S1"].store) == ("S3", {"x": "1"})
    for each in (cluster.fork(), cluster):
        each.play()
        assert each["S2"].store == {"x": "1", "y": "2"}


def test_the_script_goes_on_after_a_hook_intervenes(cluster):
    undisturbed = cluster.fork()
    undisturbed.play()
    cluster.on(events.EntryCommitted, lambda event: cluster.isolate("S2"), once=True)
    for _ in range(2):  # the second call has nothing left to play
        cluster.play()
        assert [request.status for request in cluster.requests] == ["ok", "pending"]
        assert cluster.now_ms == undisturbed.now_ms


def test_a_command_that_has_become_impossible_is_named_and_skipped(cluster):
    cluster["S3"].crash()
    with pytest.raises(UserError, match="`crash S3`"):
        cluster.play()
    cluster.play()
    assert cluster.get("y") == "2"


def test_the_script_plays_again_after_going_back(cluster):
    committed = cluster.play(until=events.EntryCommitted)
    for seconds in (1, 5):
        cluster.back(to=committed)
        cluster.run(seconds=seconds)
        cluster.play()
        assert cluster.get("y") == "2"


def test_an_incident_reports_its_goals():
    cluster = Cluster.from_scene("on-call-no-space", seed=2)
    assert cluster.description.startswith("Alert")
    assert not all(cluster.goals.values())
    compacted = []
    cluster.on(events.StoreCompacted, compacted.append)
    for line in load_scene("on-call-no-space", 2).incident.repair:
        cluster.etcdctl(f"{line} || true")
    assert compacted
    assert all(cluster.goals.values())


@pytest.mark.parametrize("name", ["", "cut-leadr", "missing.txt", 3, None])
def test_a_wrong_scene_is_a_user_error(name):
    with pytest.raises(UserError):
        Cluster.from_scene(name)


def test_an_exercise_is_solved_with_a_hook_and_saved(tmp_path):
    folder.start(tmp_path, only=[])
    lesson = Lesson(3, tmp_path)
    cluster = lesson.open("split_vote")
    assert cluster._display_().bridge.prompt.is_open
    assert lesson.check("split_vote", cluster).text.startswith("Not yet")

    @cluster.on(events.ElectionStarted, once=True)
    def compete(event):
        for member in cluster.followers:
            member.campaign()

    cluster.run_until(events.ElectionStarted)
    cluster.run(ms=200)
    assert lesson.check("split_vote", cluster).text.startswith("Done")
    assert any(state.done for state in Progress.read(tmp_path).by_id.values())
    assert "lesson.open('split_vote')" in lesson.check("split_vote", Cluster(3)).text


def test_a_lessons_scene_shows_its_poster_until_it_moves():
    cluster = Lesson(10).scene("lost-server")
    stage = cluster._display_()
    assert stage.shown["stage"]["poster"]
    cluster.play()
    stage.redraw()
    assert not stage.shown["stage"]["poster"]
