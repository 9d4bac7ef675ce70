"""An edit of a file that only real members run fails an exchange, which says where."""

import os
from pathlib import Path

import pytest

from learnetcd.checks.tiny import exchanges
from tests.tiny_stepper.copies import copy_with

EDITS = [
    ("guards.py", "if name in report.met:", "if False:", "m2 has lost its WAL"),
    ("options.py", "(host, port - 1)", "(host, port + 9)", "no response"),
    ("outboxes.py", "type(message.body).__name__", "'any'", "vote request"),
    ("layers/keys.py", "await member.catch_up_with_log()", "pass", "quorum=true"),
    ("layers/keys.py", "tree.expire(now)", "tree.expire(time.time())", "replays its log"),
    ("v3/order.py", "query.revision, ", "query.revision, query.limit, ", "b and more"),
    ("v3/old_logs.py", "lease.renewals > seen", "False", "A log of 0.19"),
]


@pytest.mark.parametrize(("file", "old", "new", "words"), EDITS)
def test_a_harmful_edit_differs(file, old, new, words, tmp_path):
    folder = copy_with(tmp_path, file, {old: new})
    assert words in next(each.summary for each in exchanges.compare(folder) if each.differs)


def test_a_reworded_error_passes_and_the_process_stays_as_it_was(tmp_path):
    folder = copy_with(tmp_path, "guards.py", {"has run before": "is not new"})
    before = Path.cwd(), dict(os.environ), os.umask(0o022)
    made = list(exchanges.compare(folder))
    assert (Path.cwd(), dict(os.environ), os.umask(before[2])) == (*before[:2], 0o022)
    assert made
    assert all(each.actual and not each.differs for each in made)
