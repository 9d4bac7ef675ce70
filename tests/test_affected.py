"""`make affected` chooses tests by the folders of a change."""

import pytest

from tests.suite.affected import RULES, select
from tests.support.paths import ROOT


def test_each_rule_names_files_that_exist():
    for prefix, patterns in RULES.items():
        assert (ROOT / prefix).is_dir()
        assert [each for each in patterns if not any(ROOT.glob(f"tests/{each}"))] == []


def test_a_caption_affects_every_view_but_not_the_core():
    selected = set(select(["learnetcd/stepping/stage/captions/elections.py"]))
    assert {"tests/stepping/stage", "tests/views", "tests/tui", "tests/lectures"} <= selected
    assert selected.isdisjoint({"tests", "tests/etcd", "tests/stepping"})


@pytest.mark.parametrize(
    "path", ["learnetcd/etcd/raft/log.py", "tests/support/waiting.py", "new/file"]
)
def test_the_core_and_any_file_without_a_rule_affect_everything(path):
    assert select([path, "book/README.md"]) == ["tests"]


def test_an_edited_test_runs_and_a_deleted_one_does_not():
    selected = select(["tests/tui/test_keys.py", "tests/tui/test_deleted.py"])
    assert selected == ["tests/test_architecture.py", "tests/tui/test_keys.py"]


def test_a_page_affects_the_tests_that_read_it_without_a_browser():
    assert "tests/tui/test_tutorial.py" in select(["docs/tutorial.md"])
    assert not any(path.startswith("tests/lab/") for path in select(["README.md"]))


def test_stored_output_affects_only_the_tests_beside_it():
    captions = "tests/stepping/stage/captions"
    selected = select([f"{captions}/failover_captions.txt", "tests/tui/snapshots/ascii.txt"])
    assert selected == [captions, "tests/test_architecture.py", "tests/tui"]


def test_a_command_does_not_affect_raft():
    selected = set(select(["learnetcd/cli/serve.py"]))
    assert "tests/etcd/server" in selected
    assert selected.isdisjoint({"tests", "tests/etcd", "tests/etcd/raft"})
