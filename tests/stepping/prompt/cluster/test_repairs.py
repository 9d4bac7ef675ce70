"""Stopping and starting members, membership changes and disaster recovery at the prompt."""

import json
import random

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.run_tree import Origin, start_history
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import decisions, load, world_queries
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage import Stage
from learnetcd.views.figures.exported.cluster_text import safety_status

SETUP = Setup(profile="etcd-3.5", knobs=(("strict_reconfig_check", True),), api="v3")
PEERS = {number: f"http://127.0.0.1:{2378 + 2 * number}" for number in range(1, 6)}


def listing(*members):
    return ",".join(f"S{member}={PEERS[member]}" for member in members)


def restore(member, flags=""):
    cluster = f"--name S{member} --initial-cluster {listing(1, 2, 3)}"
    cluster += f" --initial-advertise-peer-urls {PEERS[member]}"
    return f"etcdutl snapshot restore backup.db {cluster} --data-dir new{member} {flags}"


class Operator:
    """Types at the prompt of a cluster that S1 leads, and that has the key a=1."""

    def __init__(self, setup=SETUP):
        self.session = Session(start_history(setup, Origin()))
        self.prompt = Prompt(self.session)
        self.session.act("elect S1")
        self.succeeds("put a 1")

    @property
    def world(self):
        return self.session.history.timeline.world

    def types(self, *lines, kinds=("output", "error")):
        known = len(self.prompt.lines())
        for line in lines:
            self.prompt.enter(line)
        printed = self.prompt.lines()[known:]
        return "\n".join(line.text for line in printed if line.kind in kinds)

    def succeeds(self, *lines):
        assert self.types(*lines, kinds=("error",)) == ""

    def value_on(self, member):
        return self.types(f"get a --print-value-only --endpoints=S{member}")


@pytest.fixture
def operator():
    operator = Operator()
    yield operator
    assert operator.world.judge.violations == ()


@pytest.mark.parametrize("line", ["stop S1", "systemctl stop etcd@S1", "S1$ ^C", "kill 101"])
def test_a_leader_hands_over_before_it_stops(operator, line):
    operator.succeeds(line)
    assert operator.world.alive_ids == (2, 3)
    assert world_queries.has_leader(operator.world)


def test_a_rolling_restart_fails_no_write(operator):
    operator.session.act("load 20 orders/")
    operator.succeeds("restart S1; restart S2; restart S3; sleep 1")
    assert {write.outcome for write in load.writes(operator.world)[:-2]} == {"done"}


def test_a_member_keeps_its_flags(operator):
    operator.succeeds("stop S2", "etcd --name S2 --election-timeout 5000 --pre-vote=false")
    operator.succeeds("restart S2 --heartbeat-interval=250", "restart S2")
    config = operator.world.member(2).config
    assert (config.tick_ms, config.election_ticks, config.pre_vote) == (250, 20, False)
    assert operator.types("ps | grep -c election-timeout=5000") == "1"


@pytest.mark.parametrize(
    ("line", "error"),
    [
        ("restart S2 --wal-dir elsewhere", "not simulated"),
        ("restart S2 --data-dir S3.etcd", "not simulated"),
        ("restart S2 --listen-client-urls http://127.0.0.1:2379", "not simulated"),
        ("start S2", "already running"),
        ("stop S7", "no member S7"),
        ("systemctl stop etcd", "expected a member"),
        ("snapshot save x.db && test -f x.db && cat x.db", "snapshot status"),
        ("rm S2.etcd", "Is a directory"),
        ("mv S2.etcd/member S1.etcd", "not empty"),
        ("snapshot save S2.etcd", "not a regular file"),
        ("snapshot save x.db --endpoints=S1,S2", "one selected node"),
        ("echo x > x.db; etcdutl snapshot restore x.db", "not an etcd database"),
        ("etcdutl snapshot status missing.db", "no such file"),
        ("etcdutl snapshot restore S1.etcd/member/snap/db", "missing hash"),
        ("snapshot save x.db; snapshot restore x.db --data-dir S1.etcd", "not empty"),
    ],
)
def test_a_mistake_is_explained_and_stops_no_member(operator, line, error):
    assert error in operator.types(line)
    assert operator.world.alive_ids == (1, 2, 3)


def test_a_member_without_its_disk_must_be_removed_before_it_is_added(operator):
    operator.succeeds("lose disk S2")
    assert "already been bootstrapped" in operator.types("start S2")
    assert "unhealthy cluster" in operator.types(f"member add S4 --peer-urls={PEERS[4]}")
    assert "unhealthy cluster" in operator.types("member remove 3")
    operator.succeeds("member remove 2", f"member add S2 --peer-urls={PEERS[2]}")
    assert "2, unstarted" in operator.types("member list")
    assert "--initial-cluster-state existing" in operator.types("start S2")
    operator.succeeds("rm -r S2.etcd", "start S2 --initial-cluster-state existing", "stop S1")
    assert operator.value_on(2) == "1"


@pytest.mark.parametrize("lost", [2, 3])
def test_a_rejected_change_is_not_retried_at_other_endpoints(operator, lost):
    printed = operator.types(f"lose machine S{lost}", f"member add S4 --peer-urls={PEERS[4]}")
    assert printed == "Error: etcdserver: unhealthy cluster"


@pytest.mark.parametrize(
    ("line", "error"),
    [
        ("restart S2 --election-timout 5000", "--election-timeout"),
        ("restart S2 --heartbeat-interval 500", "at least five times"),
        ("rm -r S2.etcd; start S2", "already been bootstrapped"),
        ("rm -r S2.etcd; start S2 --initial-cluster-state existing", "tocommit("),
    ],
)
def test_a_failed_start_leaves_the_member_down_with_the_reason_in_its_log(operator, line, error):
    assert error in operator.types(line)
    assert operator.world.alive_ids == (1, 3)
    assert error in operator.types("logs S2 -n 1")


@pytest.mark.parametrize(("setup", "reached"), [(SETUP, 1), (Setup(api="v3"), 3)])
def test_only_an_incident_has_the_default_endpoint_of_etcdctl(setup, reached):
    operator = Operator(setup)
    assert operator.types("defrag").count("Finished") == reached
    hints = [line.text for line in operator.prompt.lines() if line.kind == "hint"]
    assert any("went to every member" in hint for hint in hints) == (reached > 1)


def test_a_learner_starts_with_the_variables_that_member_add_prints(operator):
    printed = operator.types(f"member add m4 --learner --peer-urls={PEERS[4]}")
    assert "in sync with leader" in operator.types("member promote 4")
    operator.succeeds(*(f"export {line}" for line in printed.splitlines()[2:]), "etcd")
    operator.succeeds("member promote 4", "member remove 3")
    assert operator.world.alive_ids == (1, 2, 4)
    assert "permanently removed" in operator.types("unset ETCD_NAME", "systemctl start S3")


@pytest.mark.parametrize("bump", [0, 1000])
def test_a_restore_returns_to_the_backup_and_only_a_bump_tells_watchers(operator, bump):
    flags = f"--bump-revision {bump} --mark-compacted" if bump else ""
    operator.succeeds("snapshot save backup.db", "Ann$ watch a", "put a 2", "stop S1 S2 S3")
    operator.succeeds(*(restore(member, flags) for member in (1, 2, 3)))
    printed = operator.types(*(f"start S{n} --data-dir new{n}" for n in (1, 2, 3)), "sleep 3")
    assert ("has been compacted" in printed) == bool(bump)
    assert [operator.value_on(member) for member in (1, 2, 3)] == ["1"] * 3
    header = json.loads(operator.types("get a -w json"))["header"]
    assert header["revision"] == 2 + bump
    status = operator.types(
        "etcdutl snapshot status new1/member/snap/db -w json", kinds=("output",)
    )
    assert json.loads(status)["revision"] == 2 + bump
    assert header["cluster_id"] == operator.world.machine(1).origin.cluster_id != 0


def test_a_member_that_is_restored_alone_does_not_rejoin(operator):
    operator.succeeds(
        "snapshot save backup.db", "put a 2", restore(2), "restart S2 --data-dir new2"
    )
    assert "deadline exceeded" in operator.value_on(2)
    assert operator.value_on(1) == "2"
    operator.succeeds("restart S2 --data-dir S2.etcd")
    assert operator.value_on(2) == "2"


@pytest.mark.parametrize(
    "recovery",
    [
        "restart S3 --force-new-cluster",
        "stop S3; mv S3.etcd old; etcdutl snapshot restore old/member/snap/db --skip-hash-check "
        f"--name S3 --initial-cluster {listing(3)} --initial-advertise-peer-urls {PEERS[3]}; "
        "start S3",
    ],
)
def test_the_last_member_founds_a_cluster_that_others_join(operator, recovery):
    operator.succeeds("put a 2", "sleep 1", "lose machine S1", "lose machine S2", recovery)
    assert "machine is gone" in operator.types("start S1")
    operator.succeeds(f"sleep 2; member add S4 --peer-urls={PEERS[4]} --endpoints=S3")
    operator.succeeds(
        f"start S4 --initial-cluster-state existing --initial-cluster {listing(3, 4)}"
    )
    operator.succeeds("restart S3", "sleep 2")
    assert operator.value_on(4) == "2"


def test_no_invariant_is_said_to_hold_once_a_restore_has_ended_the_checks(operator):
    session = operator.session
    operator.succeeds("snapshot save backup.db", restore(2), "ls S2.etcd/member/snap/")
    assert safety_status(session.view()).startswith("safe")
    operator.succeeds("restart S2 --data-dir new2")
    assert (safety_status(session.view()), session.invariants()) == ("not checked", ())


def test_etcd_finds_a_restored_directory_by_its_name(operator):
    operator.succeeds("snapshot save backup.db", "put a 2", "stop S1 S2 S3")
    peers = f"--initial-cluster m2={PEERS[2]} --initial-advertise-peer-urls {PEERS[2]}"
    operator.succeeds(f"snapshot restore backup.db --name m2 {peers}")
    operator.succeeds("etcd --name m2")
    assert operator.value_on(2) == "1"


def test_without_the_setting_start_keeps_the_disk_of_a_stopped_member():
    operator = Operator(Setup(api="v3"))
    operator.succeeds("stop S2", "start S2", "start S4")
    assert operator.world.member(2).raft.log.last_index > 0
    assert operator.world.alive_ids == (1, 2, 3, 4)


LINES = (
    *("stop S1", "start S1", "restart S2 --force-new-cluster", "lose disk S3", "put a 3"),
    *("start S3 --initial-cluster-state existing", "member remove 3", "snapshot save backup.db"),
    *(f"member add S4 --peer-urls={PEERS[4]}", restore(1), "restart S1 --data-dir new1", "ls -l"),
    *("cp -r S2.etcd copy", "restart S2 --data-dir copy", "mv S1.etcd old", "start S3", "sleep 1"),
)


@pytest.mark.parametrize("seed", range(4))
def test_any_repair_can_be_replayed_rewound_and_drawn(operator, seed):
    operator.types(*random.Random(seed).sample(LINES, 12))
    timeline, world = operator.session.history.timeline, World(SETUP)
    for decision in timeline.decisions_between(0, timeline.step):
        world.decide(decisions.parse(decision.text()))
    assert world.digest() == operator.world.digest()
    lines = operator.prompt.lines()
    operator.session.history.jobs = None
    assert operator.prompt.lines() == lines
    assert all(beat.caption for beat in Stage(operator.session).beats())


@pytest.mark.parametrize("fault", ["stop S2", "crash S2"])
@pytest.mark.parametrize(("start", "keeps_disk"), [("start S2", True), ("start S2 empty", False)])
@pytest.mark.parametrize("rest_of_line", ["", "; ps"])
def test_start_erases_a_disk_only_on_request(fault, start, keeps_disk, rest_of_line):
    operator = Operator(Setup(profile="etcd-3.5", api="v3"))
    operator.succeeds(fault, "partition 2|13")
    operator.prompt.enter(start + rest_of_line)
    assert operator.world.alive(2)
    assert (world_queries.last_index(operator.world, 2) > 0) == keeps_disk


def test_a_stopped_member_keeps_data_that_was_moved_away_and_back():
    operator = Operator(Setup(api="v3"))
    operator.succeeds("stop S3", "mv S3.etcd b", "mv b S3.etcd", "partition 12|3", "start S3")
    assert operator.world.member(3).raft.log.last_index > 0


@pytest.mark.parametrize(("added", "started"), [("https", "http"), ("http", "https")])
def test_a_member_must_join_with_the_scheme_with_which_it_was_added(added, started):
    operator = Operator()
    operator.succeeds(f"member add S4 --peer-urls={added}://127.0.0.1:2386")
    cluster = f"{listing(1, 2, 3)},S4={started}://127.0.0.1:2386"
    printed = operator.types(
        f"start S4 --initial-cluster-state existing --initial-cluster {cluster}"
    )
    assert "no match found" in printed
    assert not operator.world.alive(4)


def test_auto_compaction_keeps_recent_history_and_needs_the_flag_on_the_leader():
    def compacted():
        return operator.world.member(3).v3.store.keys.compact_revision

    operator = Operator()
    operator.succeeds("restart S2 --auto-compaction-retention 2s", "put a 2; sleep 3")
    assert compacted() < 1
    operator.succeeds("crash S2", "restart S2", "move-leader 2", "sleep 3; put a 3; sleep 2")
    assert compacted() == 3
    assert operator.types("jobs") == ""
    operator.succeeds("restart S2 --auto-compaction-retention 0")
    operator.succeeds("move-leader 2 --endpoints=S1,S3", "put a 4; sleep 5")
    assert compacted() == 3
    assert Prompt(Session.load(operator.session.share_code())).lines() == operator.prompt.lines()
    assert "has exited" in operator.types("restart S3 --auto-compaction-retention soon")


@pytest.mark.parametrize(
    "line",
    [
        "curl -v -m 1000 127.0.0.1:2379/version 2>&1 | grep '< HTTP/1.1 200'",
        "journalctl -p warn --since '5 mins ago'; journalctl -p err..info | grep leader",
        "systemctl cat S1; systemctl restart S2 --snapshot-count 5; ps -C etcd | grep count=5",
        "sudo -u etcd etcdctl get a && docker exec -u 0 etcd etcdctl get a",
        "mkdir -m 700 d; chmod -Rv g+rX d; chown 1000: d; ls -ld d | grep 'rwxr-x--- 2 1000 1000'",
        "restart S2 --max-wals 3",
        "watch a --progress-notify --rev 1 | head -1",
        "alias k=kubectl; k run p --image=i && sudo k get pods -o wide",
    ],
)
def test_a_common_line_of_an_operator_succeeds(line):
    operator = Operator()
    operator.succeeds(line)
    assert operator.types("echo $?") == "0"


def test_a_flag_overrides_its_variable_with_a_warning():
    operator = Operator()
    operator.succeeds("export ETCDCTL_ENDPOINTS=S7")
    warning, value = operator.value_on(2).splitlines()
    assert "conflicting environment variable" in warning
    assert value == "1"


def test_a_leader_that_is_stopped_and_wiped_panics_under_its_successor():
    start = f"start S1 --initial-cluster-state existing --initial-cluster {listing(1, 2, 3)}"
    assert "out of range" in Operator().types("stop S1", "rm -rf S1.etcd", start)
