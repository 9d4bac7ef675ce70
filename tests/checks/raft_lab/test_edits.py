"""Edit and run again: what a reader is told about an edit of the tiny edition's Raft."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from learnetcd.checks.raft_lab import film, runner
from learnetcd.checks.raft_lab.guard import Program
from learnetcd_lessons.content.editor import EDITS
from learnetcd_lessons.grading import edited_raft
from tests.support.paths import ROOT

ORIGINAL = (ROOT / "learnetcd/tiny/raft.py").read_text("utf-8")
VOTE = "granted = can_vote and up_to_date"
BROKEN = ("Durability", *["Election Safety"] * 2, "Leader Completeness", "Durability", "Progress")


def run(text, number=0):
    """Run a round in a thread, where no timer can stop a loop, as in a browser."""
    with ThreadPoolExecutor(1) as thread:
        return thread.submit(edited_raft.run, text, number).result()


@pytest.mark.parametrize(("edit", "broken"), list(zip(EDITS, BROKEN, strict=True)))
def test_each_suggested_edit_fails_in_the_first_round(edit, broken):
    edited = ORIGINAL.replace(edit.old, edit.new)
    assert (ORIGINAL.count(edit.old), edited.count(edit.new)) == (1, 1)
    assert edit.new not in ORIGINAL  # or the editor could not take it back
    reply = run(edited)
    assert reply["outcome"] == "broken"
    assert reply["message"].startswith(f"{broken} is violated")
    beats = reply["script"]["beats"]
    assert beats[-1]["kind"] == "violation"
    assert [member["name"] for member in beats[0]["after"]["members"]] == ["S1", "S2", "S3"]
    for beat in beats[reply["script"]["number"]], beats[-1]:  # it opens and ends on the edit
        assert beat["code"]["function"] == edit.function
        assert edit.new in decisive_lines(beat)


def test_a_harmless_edit_passes_every_round():
    text = ORIGINAL.replace(VOTE, "granted = up_to_date and can_vote")
    outcomes = [run(text, number)["outcome"] for number in range(len(edited_raft.ROUNDS))]
    assert outcomes == ["running"] * 4 + ["passed"]


@pytest.mark.parametrize(
    ("old", "new", "problem"),
    [
        (VOTE, "granted = can_vote and", "invalid syntax"),
        (VOTE, "granted = can_vot", "NameError"),
        (VOTE, "self.handle_vote_request(candidate, request)", "RecursionError"),
        (VOTE, "while True: pass", "this loop never ends"),
        (VOTE, "for peer in self.peers: self.peers.append(peer)", "this loop never ends"),
        ("MAX_ENTRIES = 64", "while True: pass", "this loop never ends"),
    ],
)
def test_faulty_code_gets_its_line(old, new, problem):
    line = ORIGINAL.partition(old)[0].count("\n") + 1
    message = run(ORIGINAL.replace(old, new))["message"]
    assert f"edited_raft.py, line {line}" in message
    assert problem in message


def test_the_text_is_kept(tmp_path):
    assert edited_raft.handle_request(tmp_path, {"raft": "open"})["text"] == ORIGINAL
    edited_raft.handle_request(tmp_path, {"raft": "save", "text": "def ("})
    opened = edited_raft.handle_request(tmp_path, {"raft": "open"})
    assert (opened["text"], opened["original"]) == ("def (", ORIGINAL)


def decisive_lines(beat):
    return "\n".join(line["text"] for line in beat["code"]["lines"] if line["is_decisive"])


@pytest.mark.parametrize("line", ["granted = can_vot", "while True: pass"])
def test_the_film_ends_on_the_line_that_fails(line):
    assert line in decisive_lines(run(ORIGINAL.replace(VOTE, line))["script"]["beats"][-1])


def test_the_labs_film_shows_the_students_function_at_the_mistake(tmp_path):
    edit, path = EDITS[3], tmp_path / "raft.py"
    source = ORIGINAL.replace(edit.old, edit.new).replace("advance_commit", "my_commit")
    path.write_text(source, "utf-8")
    program = Program.load(path)
    beats = film.record(program, runner.first_failure(program, edited_raft.ROUNDS[0])).beats
    assert all(beat.code for beat in beats[1:])
    [code] = [beat.code for beat in beats if beat.label == "mistake"]
    assert (code.member, code.path, code.function) == ("m1", "raft.py", "my_commit")
