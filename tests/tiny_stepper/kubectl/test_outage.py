"""The recorded outage: what it tells agrees with what kubectl printed."""

import gzip
import json
import re
from dataclasses import replace

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import load, released
from learnetcd.tiny_judge.recording import Command, Record, Recording, Restore
from learnetcd.tiny_judge.replay import Replay
from learnetcd.tiny_stepper.frontends.kubectl.incidents import Members, Stall
from learnetcd.tiny_stepper.frontends.kubectl.outage.reasons import (
    REPAIRED,
    TAKES_EFFECT,
    TAKES_NO_EFFECT,
)
from learnetcd.tiny_stepper.frontends.kubectl.outage.run import OutageRun, open_story
from learnetcd.tiny_stepper.frontends.kubectl.outage.story import (
    HAS_EFFECT,
    NO_EFFECT,
    RELOAD_LIMIT,
    Outage,
)
from learnetcd.tiny_stepper.frontends.kubectl.recording import (
    OUTAGE,
    read_recording,
    write_recording,
)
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
    ("survivor", "\n/registry/deployments/default/web$"),
    ("survivor", "\nSnapshot saved"),
    ("wait", ""),
    ("failure", "request timed out"),
    ("wait", ""),
    ("failure", "Unable to connect"),
    ("cache list", "\n3"),
    ("cache dropped", ""),
    ("cache list", "rror|Unable to connect"),
    ("quorum back", ""),
    ("up", ""),
    ("request", r"AGE\na .*s$"),
    ("restore", ""),
    ("cache ahead", ""),
    ("stale list", "\na "),
    ("request", "NotFound"),
    ("missed write", "scaled"),
    ("stale list", r"(\nweb-.*){3}"),
    ("repair", "--bump-revision .* --mark-compacted"),
    ("watch fails", ""),
    ("request", ""),
    ("request", r"AGE(\nweb-.*){2}$"),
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
    assert "creates Pod" in run.scenes[-2].news.text, "it has created one too many: record again"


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
    assert not any(re.search(r"consistent|election|follower|\blog\b", one) for one in screens)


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


def test_a_step_offers_only_what_agrees_with_it():
    run = OutageRun(read_recording(OUTAGE), released())
    offered = {"raft": [], "why": []}
    for number, scene in enumerate(run.scenes):
        beat = run.seek(number).beat
        assert ("code" in run.offers) == bool(run.calls())
        assert ("why" in run.offers) == (beat.why not in (scene.news.reason, beat.caption))
        assert ("real etcd fails a write" in beat.why) == (scene.news.reason == NO_EFFECT)
        for offer in run.offers & offered.keys():
            offered[offer].append(number + 1)
    assert offered["raft"] == [1, 2, 3, 5, 7, 8, 9, 10, 14, 15, 16, 17, 19, 27, 32]
    assert offered["why"] == [7, 11, 15, 26, 28, 29, 30, 31]


def test_the_board_blames_the_cache_only_for_what_a_step_has_shown():
    scenes = OutageRun(read_recording(OUTAGE), released()).scenes
    for text, topic in ("Lists: wrong", "stale list"), ("controllers miss", "missed write"):
        assert next(one for one in scenes if text in repr(one.board)).news.topic == topic


def test_a_player_has_each_whole_command_and_tells_members_apart_without_color():
    run = OutageRun(read_recording(OUTAGE), released())
    for scene, beat in zip(run.scenes, run.beats_with_commands(), strict=True):
        shown = " ".join(note.text.strip() for note in beat.board.rows[-1].notes)
        assert scene.step.command.line in shown
        assert scene.step.command.purpose in shown
        assert all((tile.style == "dashed") == ("down" in tile.text) for tile in beat.board.tiles)


def test_the_repair_leaves_nothing_wrong_and_the_cache_as_etcd_is():
    scenes = OutageRun(read_recording(OUTAGE), released()).scenes
    assert scenes[-2].news.reason == REPAIRED
    data, cache = (row.notes[0] for row in scenes[-1].board.rows[1:3])
    assert data == cache
    assert data.text == "web (2 replicas), 2 Pods"
    assert "'bad'" not in repr(scenes[-1].board)


@pytest.mark.parametrize(
    ("revision", "compacted", "words"),
    [(1, 0, "back at revision 1"), (1, 1, "back at"), (2, 0, "every write"), (9, 9, "jumps to")],
)
def test_a_restore_is_told_by_what_it_does_to_the_revision(revision, compacted, words):
    news = told(Record(CREATE), Restore(api.encode([revision, compacted, [], []])))
    assert words in news[-1].text


@pytest.mark.parametrize("line", ["await self.wait_for_leader()", "await self.queue.send(line)"])
def test_a_write_that_was_never_proposed_never_takes_effect(line):
    failure = replace(FAILURE, stack=[f"v3/writes.py:replicate:{line}"])
    assert [news.reason for news in told(failure, Record(CREATE, ticket=7))] == [NO_EFFECT]


@pytest.mark.parametrize(
    ("up", "limit", "is_dropped"),
    [(["m1"], RELOAD_LIMIT, True), (["m1"], 0, False), (["m1", "m2"], RELOAD_LIMIT, False)],
)
def test_only_its_own_list_without_a_quorum_shows_a_dropped_cache(up, limit, is_dropped):
    request = api.Range(api.Keys("/registry/pods/", "/registry/pods0"), limit=limit)
    news = told(Members(up), Stall(api.encode(request), "m1", "kube-apiserver", []))
    assert (news[-1].topic == "cache dropped") == is_dropped


def test_a_lost_quorum_names_every_member_that_is_down():
    assert told(Members([]))[0].text.endswith("m1, m2 and m3 are down.")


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
