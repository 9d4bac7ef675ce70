"""A response that differs from the original's has a short run. Another design has none."""

import re

import pytest

from learnetcd.checks.tiny import exchanges
from learnetcd.cli import main
from learnetcd.tiny_stepper.frontends.scenarios import search as search_module
from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.comparison import Comparison
from learnetcd.tiny_stepper.frontends.scenarios.search import Search
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from tests.tiny_stepper import projects
from tests.tiny_stepper.copies import copy_with
from tests.tiny_stepper.test_replay import save

STALE_SWAP = {"!= node.modified_index:": "> node.modified_index:"}
EAGER_RESTORE = {"< snapshot.index:": "<= snapshot.index > 0:"}
CORRECT = {
    "all three projects": projects.ALL_PROJECTS,
    "time in the log": projects.TTL_BY_SYNC,
    "numbered heartbeats": projects.READ_INDEX_BY_HEARTBEATS,
    "no no-op, and later snapshots": [
        ("raft", 'self.propose("")', "self.advance_commit()"),
        ("member", ">= SNAPSHOT_COUNT", "> SNAPSHOT_COUNT"),
    ],
    "a slow disk and a fast clock": [
        ("member", "await self.wal.save(records)", "await trio.sleep(0.02); ..."),
        ("member", "TICK_SECONDS = 0.1", "TICK_SECONDS = 0.05"),
    ],
    "another API": [("server", '"node": render_node', '"item": render_node')],
    "another field, and other words": [
        ("server", '{"key": node.key,', '... "ttl": None,'),
        ("store", "Compare failed", "No match"),
    ],
}


def compare(folder):
    return Comparison(read_sources(folder)).finish()


def test_a_stale_swap_has_a_short_run_that_passes_after_the_fix(tmp_path):
    folder = copy_with(tmp_path, "store.py", STALE_SWAP)
    watcher = ScenarioWatcher(folder, [compare(folder)])
    assert len(watcher.run.moment.requests) == 3
    assert "error 101" in watcher.failure
    assert "prevIndex must equal" in watcher.purpose
    save(folder, "store.py", {new: old for old, new in STALE_SWAP.items()})
    watcher.catch_up()
    while watcher.is_replaying:
        notice = watcher.poll()
    assert notice.endswith("passes.")


def test_the_check_prints_the_command_for_a_needless_error(tmp_path, capsys):
    folder = copy_with(tmp_path, "member.py", EAGER_RESTORE)
    assert main(["check", "tiny", str(folder), "--scenario", "responses"]) == 1
    output = capsys.readouterr().out
    assert "error 401" in output
    assert output.endswith("--scenario responses\n")


@pytest.mark.parametrize("name", CORRECT)
def test_another_design_responds_in_the_same_way(name, tmp_path):
    folder = projects.copy_of(tmp_path, CORRECT[name])
    assert compare(folder) is None
    assert not any(exchange.differs for exchange in exchanges.compare(folder))


def test_a_torn_record_is_named_and_not_quoted(tmp_path):
    folder = copy_with(tmp_path, "wal.py", {"data.removesuffix(tail)": "data"})
    watcher = ScenarioWatcher(folder, find_scenarios("torn-write"))
    assert watcher.instead.endswith("disk does not have a torn record.")


def search(folder):
    found = Search(Watcher(folder))
    while not found.poll():
        pass
    return found


def test_an_edit_of_v3_has_a_run_even_if_the_users_run_has_no_v3(tmp_path):
    folder = copy_with(tmp_path, "v3/store.py", {"if latest[key].version": "if latest[key].value"})
    watcher = search(folder).found
    assert len(watcher.run.moment.requests) <= 3
    assert "With the original code" in watcher.failure
    assert "empty value" in watcher.purpose


def test_a_failure_without_a_run_shows_its_exchange_and_the_lines_purpose(tmp_path, monkeypatch):
    monkeypatch.setattr(search_module, "stories_for", lambda _edited: [])
    folder = copy_with(tmp_path, "etcd.py", {"max(request.ttl, MIN_TTL_SECONDS)": "request.ttl"})
    verdict = search(folder).verdict
    assert "With your edit: it gets 1 s." in verdict
    assert "outlast one" in verdict


def test_an_endless_loop_in_the_v3_store_is_named(tmp_path, capsys):
    folder = copy_with(tmp_path, "v3/store.py", {"del self.leases[lease.id]": "while True: pass"})
    assert main(["check", "tiny", str(folder), "--scenario", "v3-responses"]) == 1
    assert re.search(r"v3/store.py, line \d+, in revoke: this loop never", capsys.readouterr().out)
