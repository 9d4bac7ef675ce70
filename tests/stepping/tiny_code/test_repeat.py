"""Which steps the tiny edition repeats, and what Code says if it cannot."""

import subprocess
import sys
from dataclasses import replace

import pytest

from learnetcd.etcd.tracing.storage import EntryApplied
from learnetcd.stepping.code_view.replay import code_of_event
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.simulator.language.library import scene_names
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.tiny_code import counterparts
from learnetcd.tiny import raft, store
from learnetcd.views.pages.code import fold
from learnetcd.views.pages.editions import add_code, page_of_beat
from learnetcd.views.pages.page import Clause, Code, Page
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played
from tests.lectures.helpers import FULL, rehearsed_lecture, start_presentation

pytestmark = [pytest.mark.plain("the compiled core cannot be traced"), pytest.mark.outside]


def pages_of(stage, kind=None):
    beats = [beat for beat in stage.beats() if kind in (None, beat.kind)]
    return [page for beat in beats if (page := page_of_beat(stage, beat)).heading]


def first_page(scene, kind):
    return pages_of(Stage.open(scene, api="scene"), kind)[0]


def code_of(page):
    return next(block.code for block in page.blocks if isinstance(block, Code))


def line_with(page, text):
    return next(line for line in code_of(page).lines if text in line.text)


def test_a_vote_has_its_values_its_reasons_and_the_full_edition():
    page = first_page("first-leader", "vote")
    line = line_with(page, "up_to_date =")
    assert code_of(page).path == "learnetcd/tiny/raft.py"
    assert line.value == "(0, 0) >= (0, 0) is True"
    assert line.clauses == ((True, "both logs are empty"),)
    assert code_of(page.full).path == "learnetcd/etcd/raft/election.py"


def test_a_folded_method_keeps_only_its_signature_and_its_reasons():
    page = fold(first_page("first-leader", "vote"), "Later.")
    assert len(code_of(page).lines) == 1
    assert Clause(True, "both logs are empty") in page.blocks


def test_a_no_op_that_the_scene_lacks_has_a_note():
    line = line_with(first_page("first-leader", "elected"), 'self.propose("")')
    assert line.value == "but this scene leaves the no-op out"
    assert line.ran


def test_a_commit_has_its_broadcast():
    line = line_with(first_page("one-write", "commit"), "self.broadcast_append(")
    assert line.ran
    assert line.value.startswith("sends the commit index to S")


def test_a_v3_put_keeps_the_create_revision():
    session = Session(new_cluster(default_setup(3)))
    stage = Stage(session)
    for value in "12":
        session.act("run 3000 ms")
        session.put(1, "x", value)
    session.act("run 1000 ms")
    events = session.history.timeline.trace(1, session.view().step)
    applied = [(world.step, *rest) for world, *rest in events if is_applied_put(rest[1])]
    pages = [Page(), Page()]
    for page, emission in zip(pages, (applied[0], applied[-1]), strict=True):
        add_code(page, stage, code_of_event(session.history.timeline, *emission), stage.view().beat)
    assert line_with(pages[0], '"set", index').ran
    assert line_with(pages[1], '"update"').value.endswith("create revision, 2")


def is_applied_put(event):
    return isinstance(event, EntryApplied) and event.command is not None


def test_a_rejection_that_skips_a_term_shows_the_full_edition():
    assert not first_page("log-backtracking-by-term", "mismatch").method
    assert first_page("log-backtracking", "mismatch").method == "Raft.handle_append"


def test_a_written_caption_about_a_snapshot_has_its_code():
    pages = pages_of(Stage(played(chapter_by_number(12).scene("snapshot-and-replay"))))
    assert "Raft.compact" in [page.method for page in pages]


def test_a_restart_reads_the_wal_before_it_loads_the_snapshot():
    pages = pages_of(Stage(played(chapter_by_number(12).scene("deleted-everywhere"))))
    calls = [[one.code.function for one in page.blocks if isinstance(one, Code)] for page in pages]
    assert ["Wal.recover", "Member.apply_committed"] in calls


def test_a_torn_record_is_cut_off():
    pages = pages_of(Stage(played(chapter_by_number(6).scene("torn-write"))))
    (page,) = (page for page in pages if page.method == "Wal.recover")
    assert line_with(page, "removesuffix(tail)").is_decisive


@pytest.mark.parametrize(
    ("scene", "owner", "broken", "method"),
    [
        ("first-leader", raft.Raft, "send", "Raft.handle_vote_request"),
        ("first-leader", raft.Raft, "save", "Raft.start_election"),
        ("one-write", raft.Log, "term_at", "Raft.advance_commit"),
        ("one-write", store.Store, "put", "Member.execute"),
    ],
)
def test_another_outcome_is_never_shown(monkeypatch, scene, owner, broken, method):
    stage = Stage.open(scene, api="scene")
    beat = next(beat for beat in stage.beats() if page_of_beat(stage, beat).method == method)
    monkeypatch.setattr(owner, broken, lambda *_: None)
    page = page_of_beat(stage, beat)
    assert page.note
    assert code_of(page).path.startswith("learnetcd/etcd/")


def test_a_method_whose_rule_is_off_is_not_shown_even_if_it_agrees():
    stage = Stage(played(chapter_by_number(3).scene("yes-to-everybody")))
    assert {page.method for page in pages_of(stage, "vote")} == {""}
    assert {page.counterpart for page in pages_of(stage, "vote")} == {"Raft.handle_vote_request"}
    assert any(page.method for page in pages_of(stage))
    history = stage.session.history
    history.origin = replace(history.origin, hides_rules=True)
    assert len({page.note for page in pages_of(stage)}) == 1


def test_four_in_five_steps_of_the_first_chapters_are_repeated():
    chapters = map(chapter_by_number, range(1, 9))
    named = [(each, name) for each in chapters for name in each.referenced_scenes()]
    old = [(each, name) for each, name in named if name in (*each.scene_names(), *scene_names())]
    scenes = {name: each.scene(name) for each, name in old}
    pages = [page for scene in scenes.values() for page in pages_of(Stage(played(scene)))]
    assert sum(bool(page.method) for page in pages) >= 0.8 * len(pages)
    assert all(page.method or page.note for page in pages)


def test_nine_in_ten_steps_of_the_first_lecture_are_repeated(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    runs = start_presentation(FULL).rehearsed.runs
    pages = [page for run in runs for page in pages_of(Stage(run))]
    assert sum(bool(page.method) for page in pages) >= 0.9 * len(pages) > 0


def test_a_caption_about_rejected_votes_has_the_voters_code():
    stages = map(Stage, rehearsed_lecture(FULL).runs)
    beats = [(stage, beat) for stage in stages for beat in stage.beats()]
    pages = [page_of_beat(stage, beat) for stage, beat in beats if beat.topic == "log-behind"]
    assert {page.method for page in pages} == {"Raft.handle_vote_request"}


def test_raft_and_the_store_need_no_trio():
    program = f"""
import sys
sys.modules["trio"] = sys.modules["h11"] = None
import {counterparts.__name__} as counterparts
from learnetcd.stepping.stage import Stage
from learnetcd.views.pages.editions import page_of_beat
counterparts.HAS_THREADS = False
stage = Stage.open("one-write", api="scene")
methods = {{page_of_beat(stage, beat).method for beat in stage.beats()}}
assert {{"Raft.propose", "Raft.advance_commit", "Store.put"}} <= methods
"""
    subprocess.run([sys.executable, "-c", program], check=True)
