"""The recorded outage: what it tells agrees with what kubectl printed."""

import gzip
import json
import re

import pytest

from learnetcd.errors import UserError
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import load, released
from learnetcd.tiny_judge.recording import Command, Record, Recording
from learnetcd.tiny_judge.replay import Replay
from learnetcd.tiny_stepper.kubectl.incidents import NAMES, Members, Stall
from learnetcd.tiny_stepper.kubectl.outage.raft import raft_opening
from learnetcd.tiny_stepper.kubectl.outage.reasons import TAKES_EFFECT, TAKES_NO_EFFECT
from learnetcd.tiny_stepper.kubectl.outage.run import OutageRun, open_story
from learnetcd.tiny_stepper.kubectl.outage.story import HAS_EFFECT, NO_EFFECT, Outage
from learnetcd.tiny_stepper.kubectl.recording import OUTAGE, read_recording, write_recording
from learnetcd.util.edits import write_released

KEY = "/registry/configmaps/default/a"
CREATE = api.encode(api.Txn([api.Compare(KEY, "mod_revision", "=", 0)], [api.Put(KEY, "")]))
FAILURE = Stall(CREATE, "m1", "kubectl", [], ticket=7, error=api.TIMEOUT)
STORY = [
    ("request", "deployment.apps/web created"),
    ("request", ""),
    ("wait", ""),
    ("down", ""),
    ("failure", "Unavailable"),
    ("leader", ""),
    ("late write", ""),
    ("request", "already exists"),
    ("request", "scaled"),
    ("request", ""),
    ("quorum lost", ""),
    ("wait", ""),
    ("failure", "request timed out"),
    ("wait", ""),
    ("failure", "Unable to connect"),
    ("cache list", "\n3"),
    ("cache dropped", ""),
    ("cache list", "rror|Unable to connect"),
    ("quorum back", ""),
    ("request", r"AGE\na .*s$"),
    ("restore", ""),
    ("cache ahead", ""),
    ("stale list", "\na "),
    ("request", "NotFound"),
    ("missed write", "scaled"),
    ("stale list", r"(\nweb-.*){3}"),
]
"""Each step's topic, and a pattern for kubectl's output, which the story does not read."""


def assert_is_whole_outage(recording):
    run = OutageRun(recording, released())
    assert [scene.news.topic for scene in run.scenes] == [topic for topic, _ in STORY]
    for number, (topic, pattern) in enumerate(STORY):
        run.seek(number)
        assert re.search(pattern, run.subtitle), run.subtitle
        if topic == "wait":
            assert "\n" not in run.subtitle
    first, second, _ = (scene.news for scene in run.scenes if scene.news.topic == "failure")
    assert first.reason.endswith(TAKES_EFFECT)
    assert second.reason == NO_EFFECT


def told(*items):
    replay, outage = Replay("", released()), Outage()
    return list(filter(None, (outage.take(replay.take(item) or item) for item in items)))


def test_the_bundled_outage_is_whole_and_has_nothing_of_its_machine():
    assert_is_whole_outage(read_recording(OUTAGE))
    text = gzip.decompress(OUTAGE.read_bytes()).decode()
    assert not re.search(r"/tmp/|/home/|127\.0\.0\.1|BEGIN|Bearer", text)


def test_the_terms_come_one_at_a_time():
    beats = OutageRun(read_recording(OUTAGE), released()).beats()
    screens = [f"{beat.caption} {beat.aside} {beat.board.description}" for beat in beats]
    terms = "condition", "revision", "watch"
    firsts = [[term in screen for screen in screens].index(True) for term in terms]
    assert 2 < firsts[0] < firsts[1] < firsts[2]


def test_a_failed_write_is_told_apart_from_its_repetition():
    retry, own = Record(CREATE, ticket=8), Record(CREATE, ticket=7)
    assert [news.topic for news in told(FAILURE, retry)] == ["failure"]
    assert "takes effect" in told(FAILURE, own)[-1].text
    assert "has no effect" in told(FAILURE, retry, own)[-1].text
    assert told(own, FAILURE)[-1].reason == HAS_EFFECT
    assert told(retry, own, FAILURE)[-1].reason != HAS_EFFECT
    lost = Recording(items=[Command("kubectl"), FAILURE, retry])
    assert open_story(lost, released()).beats()[0].aside.endswith(TAKES_NO_EFFECT)


def test_a_lost_quorum_and_its_return_are_told_once_each():
    states = [NAMES, "m1"], [["m1", "m2"], "m1"], [["m1"], "m1"], [["m1"]], [[]], [NAMES]
    items = [Members(list(up), *leader) for up, *leader in (*states, [NAMES, "m3"])]
    news = told(*items[:4], FAILURE, FAILURE, *items[4:])
    assert [one.topic for one in news] == [
        "leader",
        "down",
        "quorum lost",
        "failure",
        "quorum back",
    ]


def test_e_finds_the_waiting_line_in_an_edited_copy(tmp_path):
    write_released(tmp_path / "mine")
    file = tmp_path / "mine/v3/writes.py"
    file.write_text("\n\n" + file.read_text())
    run = open_story(read_recording(OUTAGE), load(tmp_path / "mine"))
    functions = []
    for number, scene in enumerate(run.scenes):
        if scene.news.topic == "wait":
            view = run.code(run.seek(number).beat)
            (line,) = (line for line in view.lines if line.is_decisive)
            lines = (tmp_path / "mine" / view.path).read_text().splitlines()
            assert lines[line.number - 1].strip() == line.text.strip()
            functions.append(view.function)
    assert functions == ["replicate", "wait_for_leader", "catch_up"]


def test_a_watcher_that_moves_back_after_the_restore_is_blamed(tmp_path):
    write_released(tmp_path / "mine")
    file = tmp_path / "mine/v3/watch.py"
    file.write_text(file.read_text().replace("max(since, self.store", "(self.store"))
    run = open_story(read_recording(OUTAGE), load(tmp_path / "mine"))
    assert run.difference.methods == ["Watcher.poll"]


def test_raft_opens_with_the_members_that_the_picture_shows_as_down():
    recording = read_recording(OUTAGE)
    for scene in OutageRun(recording, released()).scenes[2:14]:
        commands = raft_opening(recording, scene.step.number).commands
        down = [tile.id[1] for tile in scene.board.tiles if tile.text == "down"]
        assert [one.name[1] for one in commands if one.verb == "crash"] == down


@pytest.mark.parametrize(
    ("line", "problem"),
    [
        ({"up": ["m4"]}, "a member is 'm4'"),
        ({"up": "m1"}, "`Members.up`"),
        ({"snapshot": "[1]"}, "`snapshot`"),
        ({"request": "7", "member": "m1", "actor": "", "stack": []}, "`request`"),
    ],
)
def test_a_wrong_incident_is_named(tmp_path, line, problem):
    path = tmp_path / "file"
    write_recording(Recording(), path)
    path.write_bytes(path.read_bytes() + gzip.compress(f"\n{json.dumps(line)}".encode()))
    with pytest.raises(UserError, match=problem):
        read_recording(path)
