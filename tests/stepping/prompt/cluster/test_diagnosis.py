"""What an operator looks at: health, metrics, logs, and a database that fills up under load."""

import re

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session

SCENE = """\
title: A cluster under load
claim: Clients keep writing.
setup: api v3; profile etcd-3.5; knob hold_proposals on; knob wait_for_disk on; \
knob alarm_on_apply on; knob quota_bytes {quota}
start: elect S1; settle; load 5 counter
"""


@pytest.fixture
def cluster(tmp_path):
    def start(*commands, quota=1_000_000):
        path = tmp_path / "cluster.txt"
        path.write_text(SCENE.format(quota=quota))
        session = Session.open(str(path), api="scene")
        for command in commands:
            session.act(command)
        return Prompt(session)

    return start


def run(prompt, line, kinds=("output", "error")):
    return "\n".join(printed.text for printed in prompt.run(line) if printed.kind in kinds)


def metric(prompt, member, name):
    line = run(prompt, f"curl -s localhost:{2377 + 2 * member}/metrics | grep -F '{name} '")
    return float(line.split()[-1])


def sizes(prompt):
    return [*map(int, run(prompt, "endpoint status -w json | jq '.[].Status.dbSize'").split())]


def test_systemctl_says_whether_a_member_is_active(cluster):
    line = "stop S3; for name in S2 S3; do systemctl is-active etcd@$name; echo $?; done"
    assert run(cluster(), line).split() == ["active", "0", "inactive", "3"]


def test_a_transfer_through_a_follower_is_not_explained_as_a_timeout(cluster):
    assert "Only the leader" in run(cluster(), "move-leader 2 --endpoints=S2", ["hint"])


def test_health_follows_the_quorum(cluster):
    prompt = cluster()
    assert run(prompt, "curl -L http://127.0.0.1:2381/health") == '{"health":"true"}'
    assert '"etcdcluster":"3.4.0"' in run(prompt, "curl localhost:2379/version")
    run(prompt, "crash S2; crash S3")
    assert run(prompt, "curl localhost:2379/health") == '{"health":"false"}'
    assert run(prompt, "curl -f localhost:2379/health; echo $?").endswith("503\n22")
    assert run(prompt, "curl localhost:2381/health; echo $?").endswith("Connection refused\n7")
    assert run(prompt, "curl localhost:2379/livez") == "ok"
    run(prompt, "sleep 6")
    log = run(prompt, "journalctl -u etcd@S1 --no-pager -p warning")
    assert "peer became inactive (peer id: 2, error: dial tcp 127.0.0.1:2382: connect" in log
    assert "prober detected unhealthy status (peer id: 3" in log
    assert "1 stepped down to follower since quorum is not active" in log
    assert " I | " not in log
    assert metric(prompt, 1, "etcd_server_has_leader") == 0


def test_a_slow_disk_shows_in_its_member_only(cluster):
    prompt = cluster("disk S1 slow 400", "disk S3 slow 1200")
    run(prompt, "sleep 3")
    name = "etcd_disk_wal_fsync_duration_seconds_bucket"
    assert metric(prompt, 1, f'{name}{{le="0.512"}}') > metric(prompt, 1, f'{name}{{le="0.256"}}')
    buckets = run(prompt, f"curl localhost:2381/metrics | grep {name} | tail -14 | cut -d' ' -f2")
    assert len({*buckets.split()}) == 1
    assert "failed to send out heartbeat on time" in run(prompt, "logs S1")
    assert " W | " not in run(prompt, "logs S2")
    assert "slow fdatasync (took: 1200ms" in run(prompt, "logs S3")
    assert metric(prompt, 1, "etcd_server_heartbeat_send_failures_total") > 0


def test_round_trips_and_leader_changes_count_since_the_start(cluster):
    prompt = cluster("delay S2>S3 300", "delay S3>S2 100")
    run(prompt, "move-leader 2; sleep 1")
    assert metric(prompt, 3, "etcd_server_leader_changes_seen_total") == 2
    assert "S2 | " in run(prompt, "logs | grep '2 became leader at term 2'")
    run(prompt, "crash S3; restart S3; sleep 2")
    assert metric(prompt, 3, "etcd_server_leader_changes_seen_total") == 1
    assert metric(prompt, 3, 'etcd_network_peer_round_trip_time_seconds_sum{To="2"}') == 0.4


def test_the_alarm_returns_until_every_member_is_defragmented(cluster):
    prompt = cluster(quota=4_000)
    run(prompt, "sleep 4")
    assert "database space exceeded" in run(prompt, "put a 1")
    assert "alarm raised (alarm: NOSPACE, from: 1)" in run(prompt, "logs S2")
    assert run(prompt, "curl localhost:2379/health") == '{"health":"false"}'
    full = sizes(prompt)
    run(prompt, "compact $(endpoint status -w json | jq '.[0].Status.header.revision')")
    run(prompt, "crash S3; restart S3; sleep 1")
    assert sizes(prompt) == full
    assert metric(prompt, 3, "etcd_mvcc_db_total_size_in_use_in_bytes") < 500
    assert run(prompt, "logs S3 | grep -c 'alarm raised'") == "1"

    run(prompt, "defrag --endpoints=S1,S2; alarm disarm; sleep 1")
    assert run(prompt, "alarm list").split() == ["memberID:3", "alarm:NOSPACE"]
    run(prompt, "defrag --endpoints=S3; alarm disarm; sleep 1")
    assert run(prompt, "alarm list; put a 1") == "OK"


def test_the_log_says_why_a_member_is_down(cluster):
    prompt = cluster("lose disk S3")
    assert "input/output error" in run(prompt, "logs S3 -n 1")
    assert "received signal" in run(prompt, "stop S2; logs S2 -n 1")
    assert "election timeout: 3000ms" in run(prompt, "start S2 --election-timeout 3000; logs S2")
    prompt.session.act("lose machine S2")
    assert "no route" in run(prompt, "logs S2")
    assert "no route to host" in run(prompt, "sleep 6; logs | less")


def test_deleted_keys_can_be_found_in_the_history_and_copied_back():
    prompt = Prompt(Session.open())
    run(prompt, "put c/a 'one  two'; put c/b 2; del c/ --prefix")
    revisions = run(prompt, "watch c/ --prefix --rev=1 -w json | jq '.Events[].kv.mod_revision'")
    assert revisions.split() == ["2", "3", "4", "4"]
    run(prompt, "^C")
    run(prompt, 'get c/ --prefix --rev=3 | while read k; do read -r v; put $k "$v"; done')
    values = run(prompt, "get c/ --prefix -w json | jq . | jq -r '.kvs[] | .value | @base64d'")
    assert values == "one  two\n2"


def test_a_members_rejection_is_reported_although_the_last_endpoint_is_down():
    prompt = Prompt(Session.open("on-call-lost-member", api="scene"))
    line = "member add S4 --peer-urls=http://127.0.0.1:2386 --endpoints=S1,S2,S3"
    assert run(prompt, line) == "Error: etcdserver: unhealthy cluster"


def test_completion_knows_members_addresses_and_files():
    prompt = Prompt(Session.open())
    assert prompt.complete("logs S2") == ("logs S2",)
    assert prompt.complete("curl http://127.0.0.1:2381/m") == (
        "curl http://127.0.0.1:2381/metrics",
    )
    assert prompt.complete("rm -r S3") == ("rm -r S3.etcd/",)
    assert prompt.complete("etcdutl snapshot re") == ("etcdutl snapshot restore",)


def test_the_output_is_the_same_after_rewinding_and_in_a_shared_run(cluster):
    prompt = cluster("disk S1 slow 300")
    run(prompt, "sleep 1; logs; curl localhost:2379/metrics")
    expected = prompt.lines()
    run(prompt, "crash S1; sleep 3; logs S2")
    prompt.session.undo()
    assert "lost leader" not in run(prompt, "logs S2")
    prompt.session.undo()
    assert prompt.lines() == expected
    shared = Session.load(prompt.session.share_code())
    assert Prompt(shared).lines_at(prompt.session.history.timeline.step) == expected


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("curl localhost:2379/v2/keys", "/health"),
        ("curl localhost:2380/health", "S2 at 127.0.0.1:2381"),
        ("curl -o x localhost:2379/health", "/metrics"),
        ("logs S9", "no member is named 'S9'"),
        ("logs S1 --since yesterday", "10 seconds ago"),
        ("get a | jq .; echo a | jq .", "not JSON"),
        ("endpoint status -w json | jq .Status", "Start with .[0]"),
        ("watch 'etcdctl endpoint status'", "press ↑"),
        ("cat /var/log/etcd.log", "logs S1"),
        ("iostat -x 1", "grep fsync"),
    ],
)
def test_a_line_that_does_not_work_says_what_to_type(line, expected):
    assert expected in run(Prompt(Session.open()), line, ("error", "hint"))


def test_date_reads_the_clock_of_the_logs(cluster):
    prompt = cluster()
    started = run(prompt, "logs S1 | head -1")
    line = "date +%s; date -u '+%F %H:%M'; sleep 3; date +%s"
    before, minute, after = run(prompt, line).split("\n")
    assert started.startswith(minute)
    assert int(after) - int(before) == 3
    assert re.fullmatch(r"Fri Jul 14 02:40:\d\d UTC 2017", run(prompt, "date"))


def test_durations_are_printed_as_go_prints_them(cluster):
    assert re.search(r"took = [1-9]\d*ms$", run(cluster(), "endpoint health --endpoints=S1"))
