"""Each project's scenario passes correct designs, and explains what is wrong with the others."""

import shlex
from dataclasses import replace

import pytest

from learnetcd import TinyCluster
from learnetcd.cli import build_parser, main
from learnetcd.tiny_stepper.frontends.scenarios.catalog import PROJECTS, find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial, try_scenario
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.narration.beats.bare import BareRecorder
from learnetcd.tiny_stepper.narration.beats.recorder import Recorder
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd_tui.tiny import open_tiny
from tests.tiny_stepper import projects
from tests.tiny_stepper.projects import EXPIRE, START_SWEEPER, copy_of

TTL = projects.TTL_BY_TASK
PRE_VOTE = projects.PRE_VOTE_AS_FOLLOWER
READ_INDEX = projects.READ_INDEX_BY_MESSAGES

CORRECT = {
    "a task that deletes": ("ttl", TTL),
    "time in the log": ("ttl", projects.TTL_BY_SYNC),
    "a fourth role": ("pre-vote", projects.PRE_VOTE_WITH_ROLE),
    "a follower that polls": ("pre-vote", PRE_VOTE),
    "new messages": ("read-index", READ_INDEX),
    "numbered heartbeats": ("read-index", projects.READ_INDEX_BY_HEARTBEATS),
}

UNCONDITIONAL = ("member", ", previous_index=node.modified_index", "")
OWN_CLOCK = ("member", EXPIRE, "del self.store.nodes[node.key]")
SHORT_SNAPSHOT = ("store", "astuple(node)", "...[:4]")
EARLY = ("member", "age >= node.ttl", "... - 1")
ONE_CHANCE = ("member", "age >= node.ttl", "node.ttl + 0.4 > ...")
FORGET_TTL = """...
            if node := self.nodes.get(request.key):
                self.nodes[node.key] = Node(*astuple(node)[:4])"""
READ_AS_WRITE = ("store", 'if request.method == "GET":', FORGET_TTL)
DISLOYAL = ("raft", "not has_leader and ", "")
ANY_LOG = ("raft", " and not is_behind", "")
LOYAL_FOREVER = ("raft", 'self.leader, self.supporters = "",', "self.supporters =")
UNCONFIRMED = ("member", "votes >= raft.quorum and ", "")
UNCOMMITTED = ("member", " and has_committed", "")
ANY_REPLY = ("raft", "[message.sender] = number", "[message.sender] = self.round")
ANY_ROLE = ("member", '"GET" and self.raft.role == "leader"', '"GET"')
SEND_TO_ITSELF = """...
                if "/web" in self.store.nodes and self.raft.role == "leader":
                    await self.inbox.send("")"""
OWN_INBOX = ("member", "self.take_snapshot()", SEND_TO_ITSELF)
NEW_VOTE = ("raft", "def start_poll(self):", '...\n        self.save(HardState(self.term, ""))')
ONLY_PEERS = ("member", "votes = 1 + ", "votes = ")
WRONG = {
    "It waits for itself": ("ttl-expiry", [*TTL, OWN_INBOX]),
    "changed its vote in term 1": ("pre-vote", [*PRE_VOTE, NEW_VOTE]),
    "was reachable": ("read-index", [*READ_INDEX, ONLY_PEERS]),
    "without a log entry": ("ttl-expiry", [*TTL, OWN_CLOCK]),
    "has not ended": ("ttl-expiry", [*TTL, EARLY]),
    "ended over a second ago": ("ttl-expiry", [*TTL, ("member", START_SWEEPER, "")]),
    "committed just after": ("ttl-renewal", [*TTL, UNCONDITIONAL]),
    "from a snapshot": ("ttl-snapshot", [*TTL, SHORT_SNAPSHOT]),
    "held no election": ("pre-vote", [*PRE_VOTE, LOYAL_FOREVER]),
    "a majority has a leader": ("pre-vote", [*PRE_VOTE, DISLOYAL]),
    "cannot win": ("pre-vote", [*PRE_VOTE, ANY_LOG]),
    "no majority has replied": ("read-index", [*READ_INDEX, UNCONFIRMED]),
    "last confirmed its term": ("read-index", [*READ_INDEX, ANY_REPLY]),
    "is a new leader": ("read-index", [*READ_INDEX, UNCOMMITTED]),
    "is a follower": ("read-index", [*READ_INDEX, ANY_ROLE]),
    "neither a quorum read": ("ttl-renewal", [*TTL, READ_AS_WRITE]),
    "there was no leader": ("ttl-failover", [*TTL, ONE_CHANCE]),
}
"""By a part of the verdict."""


def check(folder, *options):
    return main(["check", "tiny", str(folder), *options])


@pytest.mark.parametrize("name", CORRECT)
def test_a_correct_design_passes(name, tmp_path):
    project, design = CORRECT[name]
    assert check(copy_of(tmp_path, design), "--scenario", project) == 0


@pytest.mark.parametrize("words", WRONG)
def test_a_wrong_design_fails_for_its_own_reason(words, tmp_path):
    name, design = WRONG[words]
    verdict = try_scenario(*find_scenarios(name), copy_of(tmp_path, design))
    assert verdict.outcome == "failed"
    assert words in verdict.reason


def test_all_projects_together_pass_every_check(tmp_path, capsys):
    folder = copy_of(tmp_path, projects.ALL_PROJECTS)
    for project in PROJECTS:
        assert check(folder, "--scenario", project) == 0
    assert check(folder) == 0
    assert "skipped" not in capsys.readouterr().out


@pytest.mark.parametrize(
    ("project", "step"), [("ttl", "response"), ("pre-vote", "deposed"), ("read-index", "stored")]
)
def test_the_unchanged_program_fails_at_its_flaw(project, step, tmp_path, capsys):
    assert check(copy_of(tmp_path, []), "--scenario", project) == 1
    _, *arguments = shlex.split(capsys.readouterr().out.splitlines()[-1])
    run, _ = open_tiny(build_parser().parse_args(arguments))
    assert run.view().beat.kind == step


def test_a_run_that_nobody_watches_takes_the_same_steps(tmp_path):
    sources = read_sources(copy_of(tmp_path, [*TTL, OWN_CLOCK]))
    results = []
    for recorder in Recorder, BareRecorder:
        run = TinyRun(sources, seed=1, recorder=recorder)
        verdict = Trial(*find_scenarios("ttl-expiry"), run).finish()
        steps = [(one.command, one.states, one.beat.kind) for one in run.moments]
        # Only a run that is drawn names the entry in a label. The detail has the whole message.
        messages = [[replace(one, label="") for one in beat.after.messages] for beat in run.beats()]
        results.append((verdict, steps, messages))
    assert results[0] == results[1]


def test_a_failure_names_the_parts_that_did_not_run(tmp_path, capsys):
    assert check(copy_of(tmp_path, []), "--scenario", "ttl") == 1
    assert "Not run yet: ttl-renewal, ttl-failover and ttl-snapshot." in capsys.readouterr().out


def test_a_project_that_cannot_run_is_no_success(tmp_path, capsys):
    folder = copy_of(tmp_path, [("wal", "file.flush()", "os.sync()")])
    assert check(folder, "--scenario", "pre-vote") == 1
    assert "no verdict" in capsys.readouterr().out


@pytest.mark.parametrize(
    "options", [["prevote"], [""], ["ttl", "--bug", "second-vote"], ["ttl", "--seed", "1"]]
)
def test_a_wrong_option_is_a_usage_error(options):
    assert main(["check", "tiny", "--scenario", *options]) == 2


def test_saving_replays_only_the_failing_part(tmp_path):
    folder = copy_of(tmp_path, [*TTL, OWN_CLOCK])
    watcher = ScenarioWatcher(folder, find_scenarios("ttl"))
    assert "ttl-expiry fails" in watcher.notice
    (copy_of(tmp_path / "next", [*TTL, UNCONDITIONAL]) / "member.py").replace(folder / "member.py")
    watcher.poll()
    while watcher.poll():
        pass
    assert "The part ttl-expiry passes" in watcher.notice


def test_reading_an_expired_key_is_no_violation(tmp_path):
    cluster = TinyCluster(copy_of(tmp_path, TTL))
    cluster.put("a", "1", ttl=1)
    (change,) = cluster.watch("a").result()
    assert (change.value, cluster.get("a"), cluster.violations) == (None, None, [])
