"""Stored scenes and lectures do not depend on wording, while the shipped ones quote it exactly.

`make stored` refreshes the latter.
"""

from dataclasses import fields, replace
from pathlib import Path

import pytest

import learnetcd_lectures
import learnetcd_lessons
from learnetcd.cli import main
from learnetcd.etcd.raft.rules import DEFAULT_RULES
from learnetcd.old_files.names import CLAUSES
from learnetcd.stepping.simulator.decisions import LoseNext
from learnetcd.stepping.simulator.formatting import KINDS, NAMES
from learnetcd.stepping.simulator.invariants import catalogue, name_of, title_of
from learnetcd.stepping.simulator.invariants.titles import TITLES
from learnetcd.stepping.simulator.language import quotes, scene_commands
from learnetcd.stepping.simulator.language.library import FOLDER, load_scene, scene_text
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd_lectures import lecture
from learnetcd_lectures.rehearsal import rehearse
from tests.lectures.helpers import rehearsed_lecture
from tests.support.stored import IS_REWRITING, REWRITE

OLD_QUOTE = "| S2 has won term 1, thanks to S1, S2."
SCENE = f"claim: S2 wins.\n\ntime out S2\nrun until S2 leads\n{OLD_QUOTE}\n? S2 leads\n"
LECTURE = f"title: Mine\nscene: first-leader\nrun until S2 leads\n{OLD_QUOTE}\n"


def with_quotes(paths):
    return sorted(path for path in paths if "\n|" in path.read_text(encoding="utf-8"))


CHAPTER_SCENES = with_quotes(Path(learnetcd_lessons.__file__).parent.glob("**/scenes/*.txt"))
LECTURES = with_quotes(Path(learnetcd_lectures.__file__).parent.glob("**/*.txt"))

SHIPPED = [Path(str(FOLDER / "first-leader.txt")), *CHAPTER_SCENES, *LECTURES]
"""`test_scenes.py` checks the library. One of its scenes keeps this list from being empty."""


@pytest.mark.parametrize("path", SHIPPED, ids=lambda path: path.stem)
@pytest.mark.stored
def test_a_shipped_file_quotes_the_trace_exactly(path):
    if path in LECTURES:
        stale = rehearsed_lecture(path.stem).stale_quotes
    else:
        stale = play(load_scene(str(path))).stale_quotes
    if IS_REWRITING:
        quotes.refresh(path, stale)
    else:
        assert not stale, "\n".join([REWRITE, *map(str, stale)])


def test_a_stale_quote_fails_only_a_strict_scene():
    scene = parse("mine", SCENE)
    assert play(scene).ok
    assert [quote.number for quote in play(scene).stale_quotes] == [5]
    assert not play(replace(scene, strict=True)).ok
    assert load_scene("first-leader").strict


def test_a_stale_quote_is_a_warning_until_it_is_refreshed(tmp_path, capsys):
    path = tmp_path / "mine.txt"
    before = ("\ufeff" + SCENE.replace("\n", "\r\n")).encode()
    path.write_bytes(before)
    for command in (["simulate"], ["check", "scenes"]):
        assert main([*command, str(path)]) == 0
        assert f"learnetcd simulate {path} --refresh" in capsys.readouterr().err
    assert main(["simulate", str(path), "--refresh"]) == 0
    pairs = zip(before.split(b"\r\n"), path.read_bytes().split(b"\r\n"), strict=True)
    (changed,) = (new for old, new in pairs if old != new)
    assert changed.startswith(b"| S2 ")
    assert b"S1 and S2" in changed
    assert main(["simulate", str(path)]) == 0
    assert not capsys.readouterr().err


def test_a_scene_with_other_mismatches_is_not_refreshed(tmp_path):
    path = tmp_path / "mine.txt"
    path.write_text(SCENE + "? S1 leads\n", encoding="utf-8")
    assert main(["simulate", str(path), "--refresh"]) == 1
    assert OLD_QUOTE in path.read_text(encoding="utf-8")


@pytest.mark.parametrize("command", [["simulate", "split"], ["class", "election"], ["class"]])
def test_only_a_file_can_be_refreshed(command, capsys):
    assert main([*command, "--refresh"]) != 0
    assert "file" in capsys.readouterr().err


def test_a_lecture_with_a_stale_quote_opens_and_can_be_refreshed(tmp_path):
    assert [quote.number for quote in rehearse(lecture.parse("mine", LECTURE)).stale_quotes] == [4]
    path = tmp_path / "mine.txt"
    path.write_text(LECTURE, encoding="utf-8")
    assert main(["class", str(path), "--refresh"]) == 0
    assert not rehearse(lecture.parse("mine", path.read_text(encoding="utf-8"))).stale_quotes


@pytest.mark.parametrize("name", ["fresh reads", "linearizable reads"])
def test_an_invariant_is_found_by_its_name_and_by_its_title(name):
    text = scene_text("lease-pause") + f"! violated: {name}\n? violated {name}\n"
    assert play(parse("mine", text)).ok
    assert not play(parse("mine", f"{SCENE}! violated: {name}\n")).ok


@pytest.mark.parametrize(
    ("commands", "released"),
    [
        ("get S1 x", "= c1 refused 100"),
        ("get S1 x", "? c1 refused"),
        ("watch S1 x; put S1 x=1", "= c1 told set x=1"),
        ("watch S1 x; put S1 x=1", "? told c1 and c1 told set x=1 and not forgot 1"),
        ("v3 put S1 x=1; v3 put S1 x=2; v3 compact S1 3; settle; v3 watch S1 x revision:2",
         "= c4 ended what was before revision 3 is forgotten"),
        ("v3 put S1 x=1", "= c1 done ok"),
        ("v3 put S1 x=1", "? c1 done ok and request v3 put x=* done ok"),
        ("put S1 x=1; v3 put S1 x=; v3 delete S1 x",
         '> S1 L t1 v1 c3 [x=1@1 v3 put x=""@1 v3 delete x@1]'),
        ("v3 lease S1 revoke 7", "> S1 L t1 v1 c1 [v3 end lease 7@1]"),
        ("v3 txn S1 then put x=1", "> S1 … [v3 at once put x=1@1]"),
        ("v3 auth S1 disable", "> S1 … [v3 switch authentication off@1]"),
        ("v3 user S1 revoke-role ann clerk",
         "> S1 … [v3 revoke from the user ann the role clerk@1]"),
        ("v3 role S1 revoke-permission clerk a to c",
         "> S1 … [v3 revoke from the role clerk a to c@1]"),
        ("cut 1|23; put S1 x=1; drop S1>S2 append; lose next 1 vote request", "= c1 pending"),
    ],
)  # fmt: skip
def test_expectation_worded_as_in_an_earlier_release_still_passes(commands, released):
    result = play(parse("mine", f"claim: Old.\nstart: elect S1; {commands}; settle\n{released}\n"))
    assert (result.mismatches, result.checked) == ([], 1)


def test_a_clause_is_found_by_its_old_name():
    rules = [getattr(DEFAULT_RULES, field.name) for field in fields(DEFAULT_RULES)]
    clauses = {clause.name: rule for rule in rules for clause in rule.clauses}
    for old, new in CLAUSES.items():
        assert clauses[new].clause(old).name == new
        assert clauses[new].without(old) == clauses[new].without(new)


@pytest.mark.parametrize("kind", KINDS.values())
def test_a_message_type_can_be_typed_in_both_spellings(kind):
    world = World(Setup())
    old, new = (
        scene_commands.parse(f"lose next 2 {name}").plan(world) for name in (kind, NAMES[kind])
    )
    assert old == new == [LoseNext(0, 0, 2, kind.replace(" ", "-"))]


def test_titles_and_names_correspond():
    names = [invariant.name for invariant in catalogue()]
    assert set(TITLES) - set(names) == {"possible states"}  # not an invariant, but reported as one
    assert [name_of(title_of(name)) for name in names] == names
