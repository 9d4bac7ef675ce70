"""An edit of `v3/` opens a story, whose failure says what a named client saw."""

import re

import pytest

from learnetcd.cli.check_tiny_v3 import check_store
from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.search import Search, v3_scenarios_for
from learnetcd.tiny_stepper.frontends.scenarios.trial import try_scenario
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.util.edits import write_released

RETRY = """await self.member.stepped.wait()
            if self.in_flight:
                await self.member.inbox.send(pack(self.in_flight.values()))
            await self.wait_for_leader()  #"""
EDITS = {
    "retried-put": (
        "v3/writes.py",
        "await self.member.stepped.wait()\n            await self.wait_for_leader()  #",
        RETRY,
        "gets version 2, but should get 1",
    ),
    "moving-watcher": (
        "v3/watch.py",
        "max(since, self.store.revision + 1)",
        "self.store.revision + 1",
        "has received revisions 2 and 3, but should have received no change",
    ),
    "compacted-delete": (
        "v3/store.py",
        "if event.kv.mod_revision >= revision]",
        "if event.kv.mod_revision + bool(event.kv.version) > revision]",
        "has received no change, but should have received revision 3",
    ),
    "watch-progress": (
        "v3/watch.py",
        "[*self.poll(), Notice",
        "[Notice",
        "every change up to revision 3, but the last that it had received was 2",
    ),
    "future-watcher": (
        "v3/watch.py",
        "return watcher.next_revision <= self.store.revision + 1",
        "return True",
        "progress up to revision 2",
    ),
    "slow-watcher": ("etcd.py", "self.streams.save_events()", "pass", "a cancellation"),
    "batched-puts": ("v3/writes.py", "self.in_flight[request_id] = line", "pass", "timed out"),
    "lost-requests": ("cluster/peers.py", "+ RETRY_SECONDS", "+ 60", "timed out"),
    "expiring-lease": ("v3/leases.py", " if isinstance(request, Renew)]", "]", "should get 0"),
    "revoked-lease": (
        "v3/store.py",
        "if kv.lease == lease.id]",
        "if kv.lease]",
        "gets no key, but should get c=Bob",
    ),
}


def edited_copy(folder, name):
    file, old, new, _ = EDITS[name]
    write_released(folder)
    text = (folder / file).read_text("utf-8")
    assert text.count(old) == 1
    (folder / file).write_text(text.replace(old, new), "utf-8")
    return folder


@pytest.mark.parametrize("name", EDITS)
def test_a_story_says_what_its_client_saw(name, tmp_path):
    file, *_, words = EDITS[name]
    (story,) = find_scenarios(name)
    verdict = try_scenario(story, edited_copy(tmp_path, name))
    assert verdict.outcome == "failed"
    assert words in verdict.reason
    assert story in v3_scenarios_for({file})


def test_a_deleted_line_stays_between_its_comment_and_the_next(tmp_path):
    watcher = watch_deletion(tmp_path, "v3/leases.py", "reads.catch_up()", "deposed-renewal")
    lines = watcher.run.moments[watcher.difference].beat.code.lines
    at = next(at for at, line in enumerate(lines) if line.edit)
    assert lines[at - 1].text.endswith("nothing of a renewal.")
    assert lines[at + 1].text.strip().startswith("# A revocation")


def test_an_extra_step_is_not_said_to_replace_the_next(tmp_path):
    watcher = watch_deletion(tmp_path, "v3/writes.py", "wait_for_leader()", "lost-leader")
    assert "this step does not happen" in watcher.instead


def watch_deletion(folder, file, call, story):
    """Delete a file's first such call within a `try` or below a comment."""
    write_released(folder)
    pattern = rf"(try:|# .*)\n +await self\.{re.escape(call)}"
    text = re.sub(pattern, r"\1", (folder / file).read_text("utf-8"), count=1)
    (folder / file).write_text(text, "utf-8")
    return ScenarioWatcher(folder, find_scenarios(story))


def test_a_failing_store_is_offered_a_story(tmp_path, capsys):
    assert check_store(edited_copy(tmp_path, "revoked-lease")) == 1
    assert capsys.readouterr().out.endswith("--scenario revoked-lease\n")


def test_an_edit_of_the_store_opens_a_story_and_not_random_requests(tmp_path):
    search = Search(Watcher(edited_copy(tmp_path, "revoked-lease")))
    while not search.poll():
        pass
    assert search.found.failure.startswith("Bob's `get")
    assert "lease" in search.found.purpose
