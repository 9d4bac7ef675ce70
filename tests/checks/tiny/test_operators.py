"""An edit of a file that only real members run fails an exchange, which says where."""

import os
from pathlib import Path

import pytest

from learnetcd.checks.tiny import exchanges
from tests.tiny_stepper.copies import copy_with

EDITS = [
    ("cluster/bootstrap.py", "us.id in report.started", "False", "m2 has lost its WAL"),
    ("__main__.py", "peer_port - 1", "peer_port + 9", "no response"),
    ("process/outboxes.py", "type(message.body).__name__", "'any'", "vote request"),
    ("process/startup.py", "if url != options.peer_url:", "if False:", "m2 starts with m1's"),
    ("v2/keys.py", "await keys.catch_up_with_log()", "pass", "quorum=true"),
    ("v2/keys.py", '"sync", time.time())', '"sync", time.time() + 9)', "/v2/keys/"),
    ("v3/order.py", "query.revision, ", "query.revision, query.limit, ", "b and more"),
    ("v3/compactor.py", "revisions[0]", "member.v3.revision - 1", "10 seconds"),
    ("v3/compactor.py", "member.v3.revision - count", "member.v3.revision", "2 revisions"),
]


@pytest.mark.parametrize(("file", "old", "new", "words"), EDITS)
def test_a_harmful_edit_differs(file, old, new, words, tmp_path):
    folder = copy_with(tmp_path, file, {old: new})
    assert words in next(each.summary for each in exchanges.compare(folder) if each.differs)


def test_a_reworded_error_passes_and_the_process_stays_as_it_was(tmp_path):
    folder = copy_with(tmp_path, "routes.py", {"expected a path like": "try"})
    before = Path.cwd(), dict(os.environ), os.umask(0o022)
    made = list(exchanges.compare(folder))
    assert (Path.cwd(), dict(os.environ), os.umask(before[2])) == (*before[:2], 0o022)
    assert made
    assert all(each.actual and not each.differs for each in made)
