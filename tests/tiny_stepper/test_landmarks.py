"""Code marks the same lines however a student has named the variables."""

import re

from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.tiny_stepper.narration.code_view import code
from learnetcd.tiny_stepper.runs.run import open_run
from tests.tiny_stepper.copies import act, copy_with


def marked_lines(run):
    for action in ("Write to S2", "Crash S3"):
        for _ in range(17):
            run.next()
        act(run, action)
    views = map(run.code, run.beats())
    return [
        (view.function, [one.number for one in view.lines if one.is_decisive]) for view in views
    ]


def test_other_names_and_spacing_move_no_mark(tmp_path, monkeypatch):
    monkeypatch.setattr(code, "noted_code", lambda *_: None)  # only our own code has notes
    types, heading, raft = (FOLDER / "raft.py").read_text("utf-8").partition("class Raft:")
    renamed = re.sub(r"(?<![.\w])(index|entry|peer)\b", lambda name: name[0][0], raft)
    renamed = re.sub(r"case (\w+)\(", r"case \1 (", renamed)
    ours = marked_lines(open_run())
    assert "advance_commit" in dict(ours)
    assert marked_lines(open_run(copy_with(tmp_path, "raft.py", types + heading + renamed))) == ours
