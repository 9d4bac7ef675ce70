"""A simulated member restarts from its last backend commit."""

import pytest

from learnetcd.cli import main
from learnetcd.etcd.tracing.storage import EntryApplied
from learnetcd.stepping.simulator.disks import files
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.stage import Stage
from learnetcd_lessons.checks.run import Run

SAVED = "put S1 x=1; settle; backend commit S2; put S1 y=2; settle"
IN_THE_WINDOW = "put S1 x=1; settle; put S1 y=2; run until S2 committed 2; backend commit S2"
RESTART = "crash S2; restart S2"
SNAPSHOTS = "knob snapshot_entries 2"


def scene_text(commands: str, setup: str = "seed 1") -> str:
    header = "claim: Any.\npicture: disk S2\nstep-size: effect\nstart: elect S1"
    body = commands.replace("; ", "\n")
    return f"{header}\nsetup: api v3; {setup}\n\n{body}\n"


def run(commands: str, setup: str = "seed 1") -> Run:
    return Run.from_scene(parse("test", scene_text(commands, setup)))


def keys(store) -> list[bytes]:
    return [key for key, _ in store.keys.newest]


def keys_of_s2(result: Run) -> list[bytes]:
    return keys(result.world.member(2).v3.store)


def test_a_restart_skips_the_saved_entries_and_applies_the_others():
    assert keys_of_s2(run(f"{SAVED}; {RESTART}")) == [b"x"]
    result = run(f"{SAVED}; {RESTART}; run 300 ms")
    assert (keys_of_s2(result), result.world.member(2).v3.store.revision) == ([b"x", b"y"], 3)
    skipped = [each for each in result.events(EntryApplied) if each.event.is_skipped]
    assert [(each.member, each.event.index) for each in skipped] == [(2, 1)]
    assert result.violated_invariants() == ()


def test_a_commit_before_the_replay_does_not_lower_the_index():
    result = run(f"{SAVED}; {RESTART}; backend commit S2; {RESTART}; run 300 ms")
    assert result.world.member(2).v3.store.revision == 3


def test_a_wiped_member_has_no_database():
    assert keys_of_s2(run(f"{SAVED}; crash S2; start S2")) == []


def test_a_defragmentation_keeps_what_was_saved():
    assert keys_of_s2(run(f"{SAVED}; defrag S2; {RESTART}")) == [b"x"]


def test_a_copy_of_the_database_lacks_the_writes_since_its_last_commit():
    copy = files.find(run(SAVED).world, "S2.etcd/member/snap/db")
    assert keys(copy.store) == [b"x"]


def test_a_later_snapshot_commits_the_backend():
    result = run(f"{SAVED}; put S1 z=3; settle; put S1 z=4; settle; {RESTART}", SNAPSHOTS)
    assert keys_of_s2(result) == [b"x", b"y", b"z"]


@pytest.mark.parametrize(
    ("rule", "commands", "revision"),
    [
        ("index-with-data", f"{IN_THE_WINDOW}; {RESTART}; run 300 ms", 2),
        ("save-index", f"{SAVED}; {RESTART}; run 300 ms", 4),
    ],
)
def test_a_wrong_index_is_a_violation_without_another_write(rule, commands, revision):
    broken = run(commands, f"broken {rule}")
    assert broken.world.member(2).v3.store.revision == revision
    assert broken.violated_invariants() == ("same content",)
    assert run(commands).violated_invariants() == ()


def test_the_next_commit_repairs_an_index_that_was_ahead():
    commands = f"{IN_THE_WINDOW}; settle; backend commit S2; {RESTART}; run 300 ms"
    assert keys_of_s2(run(commands, "broken index-with-data")) == [b"x", b"y"]


def test_the_picture_keeps_showing_a_skipped_entry(tmp_path):
    commands = f"{IN_THE_WINDOW}; {RESTART}; put S1 z=3; settle; backend commit S2; {RESTART}"
    path = tmp_path / "gap.txt"
    path.write_text(scene_text(commands, "broken index-with-data") + "! violated: same content\n")
    board = Stage.open(str(path)).beats()[-1].board
    gaps = {(tile.row, tile.text) for tile in board.tiles if tile.tone == "bad"}
    assert gaps == {("store", "no y=2"), ("database", "no y=2")}


def test_the_model_checker_says_that_it_makes_no_backend_commits(capsys):
    assert main(["check", "model", "--broken", "save-index"]) == 2
    assert "makes no backend commits" in capsys.readouterr().err
