"""Every bundled scene shows what it claims. `make stored` rewrites their expectations."""

from pathlib import Path

import pytest

import learnetcd.stepping.simulator
import learnetcd_lessons
from learnetcd import Cluster
from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language.library import (
    load_scene,
    scene_names,
    scene_text,
    scenes,
)
from learnetcd.stepping.simulator.language.scene_header import TOPICS
from learnetcd.stepping.simulator.language.scene_runner import play, start_scene
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.timeline import Timeline
from tests.support.stored import IS_REWRITING

FOLDER = Path(learnetcd.stepping.simulator.__file__).parent / "scenes"
CHAPTERS = Path(learnetcd_lessons.__file__).parent / "chapters"

DEMOS = {"first-leader", "split", "split-2-of-3", "lost-vote", "one-write", "cut-leader", "fig8"}
"""The lecturer's scenes: their names are typed in front of a class."""


@pytest.mark.parametrize("name", scene_names())
@pytest.mark.stored
def test_a_scene_passes(name):
    result = play(load_scene(name))
    if IS_REWRITING and not result.ok:
        (FOLDER / f"{name}.txt").write_text(result.updated_text, encoding="utf-8")
        result = play(load_scene(str(FOLDER / f"{name}.txt")))
    assert result.ok, "\n".join(["", *map(str, result.mismatches)])


@pytest.mark.parametrize("name", scene_names())
def test_a_scene_has_a_title_notes_expectations_and_a_citation(name):
    scene = load_scene(name)
    symbols = [line.symbol for line in scene.body]
    assert "#" in symbols, "it has a note"
    assert "|" in symbols, "it has a sentence that a member says"
    assert {">", "?", "="} & set(symbols), "it has something to look at"
    assert "!" in symbols, "it has a verdict"
    assert len(scene.claim) <= 100, "its claim is a short sentence"
    assert scene.claim.endswith(".")
    assert scene.citation
    assert 0 < len(scene.title) <= 50
    notes = [line.text for line in scene.body if line.symbol == "#"]
    assert all(note.endswith((".", "?", "...", ":")) for note in notes), "notes are sentences"


def test_there_are_scenes_for_every_topic():
    assert {info.topic for info in scenes()} == set(TOPICS)
    assert len(scenes()) >= 60


def test_scenes_are_listed_by_topic():
    topics = [TOPICS.index(info.topic) for info in scenes()]
    assert topics == sorted(topics)


def test_the_demo_scenes_exist():
    assert set(scene_names()) >= DEMOS


def test_scene_claims_and_titles_are_unique():
    assert len({info.claim for info in scenes()}) == len(scenes())
    assert len({info.title for info in scenes()}) == len(scenes())


@pytest.mark.parametrize(
    "path",
    [*sorted(FOLDER.glob("*.txt")), *sorted(CHAPTERS.glob("*/scenes/*.txt"))],
    ids=lambda path: path.stem,
)
def test_the_first_election_is_started_by_the_member_with_the_shortest_timer(path):
    scene = load_scene(str(path))
    opening = [
        command.text
        for command in scene.commands
        if not command.text.startswith(("rule", "cut", "part"))
    ]
    if opening and opening[0].startswith("time out S"):
        world = start_scene(scene)[0].world
        due = {member: world.machine(member).timer for member in world.member_ids}
        first = due[int(opening[0][-1])].due
        assert world.now > 0 or all(first <= timer.due for timer in due.values() if timer)


def test_the_same_scene_gives_the_same_run():
    first, second = play(load_scene("fig8")), play(load_scene("fig8"))
    assert first.decisions == second.decisions


def test_a_scene_round_trips_through_a_recording():
    scene = load_scene("unreliable-network")
    timeline = Timeline(scene.setup)
    for decision in play(scene).decisions:
        timeline.decide(decision)
    text = Recording.from_timeline(timeline, scene.name).text()
    assert Recording.parse(text).play().world.digest() == timeline.world.digest()


def test_a_user_scene_is_found_by_its_path(tmp_path):
    (tmp_path / "mine.txt").write_text(scene_text("split"), encoding="utf-8")
    assert load_scene(str(tmp_path / "mine.txt")).claim == load_scene("split").claim


@pytest.mark.parametrize(
    ("name", "sentence"),
    [
        ("cut-leadr", "Did you mean 'cut-leader'?"),
        ("", "There is no scene ''."),
        ("./", "is a folder"),
    ],
)
def test_an_unknown_scene_is_rejected(name, sentence):
    with pytest.raises(UserError) as raised:
        load_scene(name)
    assert sentence in str(raised.value)


def test_a_user_scene_needs_no_file_extension(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("mine").write_text("claim: It is so.\nstep\n", encoding="utf-8")
    assert load_scene("mine").claim == "It is so."


def test_a_scene_with_bom_and_crlf_is_read_normally(tmp_path):
    text = scene_text("split")
    (tmp_path / "mine.txt").write_bytes(("\ufeff" + text.replace("\n", "\r\n")).encode())
    assert load_scene(str(tmp_path / "mine.txt")).source == load_scene("split").source


def test_a_binary_scene_file_is_rejected(tmp_path):
    (tmp_path / "picture.txt").write_bytes(b"\x89PNG\xff\xfe")
    with pytest.raises(UserError, match="is not valid UTF-8"):
        load_scene(str(tmp_path / "picture.txt"))


def test_a_recording_is_not_read_as_a_scene(tmp_path):
    Cluster(1).save(tmp_path / "run")
    with pytest.raises(UserError, match="is a recording, not a scene"):
        load_scene(str(tmp_path / "run"))


def test_a_topic_is_not_mistaken_for_a_misspelled_scene():
    with pytest.raises(UserError, match="lesson search") as raised:
        load_scene("kubernetes")
    assert "Did you mean" not in str(raised.value)
