"""What is told to those who watch over a server: stats, metrics, variables."""

import json
import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.api_v2.meters import Histogram, Meters, SendStats
from learnetcd.etcd.api_v2.metrics import METRICS
from learnetcd.etcd.api_v2.server_info import Usage
from learnetcd.etcd.duration import format_duration
from learnetcd.etcd.store_v2.event_json import format_float
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest, AlarmType
from tests.etcd.api_v2.in_memory_server import START_MS, InMemoryServer


def metric_samples(server: InMemoryServer) -> dict[str, str]:
    """The samples of /metrics, by name and labels."""
    text = server.request("GET", "/metrics").body.decode()
    assert text.endswith("\n")
    lines = [line for line in text.splitlines() if not line.startswith("#")]
    return dict(line.rsplit(" ", 1) for line in lines)


# -- health -----------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("alarms", "query", "status"),
    [
        ([], "", 200),
        (["NOSPACE"], "", 503),
        (["CORRUPT"], "", 503),
        ([7], "exclude=NOSPACE", 503),
        (["NOSPACE"], "exclude=NOSPACE", 200),
        (["NOSPACE"], "exclude=NOSPACE&serializable=true", 200),
        (["NOSPACE"], "exclude=nospace", 503),
        (["NOSPACE"], "exclude=CORRUPT,NOSPACE", 503),
        (["NOSPACE", "NOSPACE"], "exclude=NOSPACE", 200),
        (["NOSPACE", "CORRUPT"], "exclude=NOSPACE", 503),
        (["NOSPACE", "CORRUPT"], "exclude=CORRUPT&exclude=NOSPACE", 200),
    ],
)
def test_an_alarm_makes_a_member_unhealthy_unless_it_is_excluded(server, alarms, query, status):
    for member, name in enumerate(alarms, 1):
        kind = AlarmType.__members__.get(name, name)
        server.member.v3.store.alarm(AlarmRequest(AlarmAction.ACTIVATE, member, kind))
    response = server.request("GET", "/health", query)
    assert response.status == status
    assert json.loads(response.body) == {"health": "true" if status == 200 else "false"}


# -- stats ------------------------------------------------------------------------------------


def test_self_stats_report_the_member_and_its_leader():
    server = InMemoryServer(started_ns=START_MS * 1_000_000)
    server.request("GET", "/v2/stats/self")  # now it knows that it leads
    server.wait(90_500)
    stats = json.loads(server.request("GET", "/v2/stats/self").body)
    assert (stats["name"], stats["id"], stats["state"]) == ("n1", "1", "StateLeader")
    assert stats["startTime"] == "2023-11-14T22:13:20Z"
    assert stats["leaderInfo"]["leader"] == "1"
    assert re.fullmatch(r"1m30\.\d+s", stats["leaderInfo"]["uptime"])


def test_self_stats_report_a_missing_leader():
    server = InMemoryServer(members=(1, 2, 3))
    stats = json.loads(server.request("GET", "/v2/stats/self").body)
    assert stats["state"] == "StateCandidate"
    assert (stats["leaderInfo"]["leader"], stats["leaderInfo"]["uptime"]) == ("", "0s")
    assert server.request("GET", "/v2/stats/leader").status == 403


def test_single_member_leader_reports_no_followers(server: InMemoryServer):
    assert server.request("GET", "/v2/stats/leader").body == b'{"leader":"1","followers":{}}'


def test_leader_stats_report_follower_latency_and_counts(server: InMemoryServer):
    """Recorded from etcd 3.4.23, but for the times."""
    reachable, unreachable = SendStats(), SendStats()
    for took_ns in (80, 130_000, 269_920):
        reachable.observe(took_ns)
    unreachable.failed = 2
    server.api.facts.meters.followers |= {0xC8E6: unreachable, 0x903A: reachable}
    stats = server.request("GET", "/v2/stats/leader").body.decode()
    assert stats == (
        '{"leader":"1","followers":{'
        '"903a":{"latency":{"current":0.26992,"average":0.13333333333333333,'
        '"standardDeviation":0.11018693126783331,"minimum":0.00008,"maximum":0.26992},'
        '"counts":{"fail":0,"success":3}},'
        '"c8e6":{"latency":{"current":0,"average":0,"standardDeviation":0,'
        '"minimum":9223372036854776000,"maximum":0},"counts":{"fail":2,"success":0}}}}'
    )


@given(st.floats(min_value=0, max_value=1e15, allow_nan=False))
def test_formatted_number_round_trips(value: float):
    assert float(format_float(value)) == value


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (0.0, "0"),
        (5e-6, "0.000005"),
        (1.25e-5, "0.0000125"),
        (-5e-5, "-0.00005"),
        (8e-7, "8e-7"),
        (1e-10, "1e-10"),
        (1.5e16, "15000000000000000"),
    ],
)
def test_a_number_is_written_as_by_go(value: float, expected: str):
    assert format_float(value) == expected


@pytest.mark.parametrize(
    ("ns", "expected"),
    [
        (0, "0s"),
        (1, "1ns"),
        (1_500, "1.5µs"),
        (250_000_000, "250ms"),
        (1_000_000_000, "1s"),
        (61_000_000_001, "1m1.000000001s"),
        (7_384_250_000_000, "2h3m4.25s"),
        (3_600_000_000_000, "1h0m0s"),
    ],
)
def test_time_spans_are_written_as_go_writes_them(ns: int, expected: str):
    assert format_duration(ns) == expected


# -- metrics ----------------------------------------------------------------------------------


def test_every_metric_has_a_unique_name_and_help_text():
    names = [metric.name for metric in METRICS]
    assert names == sorted(set(names))
    for metric in METRICS:
        assert "\n" not in metric.help
        assert metric.help.endswith(".")


def test_metrics_reflect_the_member_state(server: InMemoryServer):
    server.request("PUT", "/v2/keys/x", form=[("value", "1")])
    server.request("GET", "/v2/keys/nope")
    server.request("GET", "/v2/keys/x", "wait=true")
    samples = metric_samples(server)
    assert samples["etcd_server_has_leader"] == samples["etcd_server_is_leader"] == "1"
    assert samples["etcd_server_leader_changes_seen_total"] == "1"
    assert samples["etcd_server_proposals_applied_total"] == str(server.member.applied_index)
    assert samples["etcd_debugging_store_watchers"] == "1"
    assert samples['etcd_http_received_total{method="PUT"}'] == "1"
    assert samples['etcd_http_failed_total{code="404",method="GET"}'] == "1"
    assert samples['etcd_http_successful_duration_seconds_count{method="PUT"}'] == "1"
    assert samples['etcd_cluster_version{cluster_version="3.4"}'] == "1"


def test_a_request_that_times_out_is_a_failed_proposal(server: InMemoryServer):
    server.is_disk_stalled = True
    server.request("PUT", "/v2/keys/x")
    assert metric_samples(server)["etcd_server_proposals_pending"] == "1"
    server.wait(8000)
    assert metric_samples(server)["etcd_server_proposals_failed_total"] == "1"


def test_requests_are_timed_by_the_clock_that_is_given():
    times = iter([10.0, 10.3])
    server = InMemoryServer(clock=lambda: next(times))
    server.request("GET", "/v2/keys/")
    samples = metric_samples(server)
    name = "etcd_http_successful_duration_seconds"
    assert samples[f'{name}_bucket{{method="GET",le="0.256"}}'] == "0"
    assert samples[f'{name}_bucket{{method="GET",le="0.512"}}'] == "1"
    assert float(samples[f'{name}_sum{{method="GET"}}']) == pytest.approx(0.3)


def test_process_metrics_report_resource_usage():
    server = InMemoryServer(started_ns=1_500_000_000, usage=lambda: Usage(1.5, 2000, 3000, 4, 5))
    samples = metric_samples(server)
    assert samples["process_cpu_seconds_total"] == samples["process_start_time_seconds"] == "1.5"
    assert (samples["process_resident_memory_bytes"], samples["process_max_fds"]) == ("2000", "5")


def test_a_histogram_counts_what_fell_below_each_bound():
    histogram = Histogram(0.001, 3)
    for seconds in (0.0, 0.001, 0.0011, 0.004, 5.0):
        histogram.observe(seconds)
    assert list(histogram.cumulative_counts()) == [(0.001, 2), (0.002, 3), (0.004, 4)]
    assert (histogram.count, histogram.total) == (5, pytest.approx(5.0061))


def test_unchanged_leader_is_not_counted_as_a_leader_change():
    server, meters = InMemoryServer(), Meters()
    for _ in range(3):
        meters.refresh_leader(server.member)
    assert (meters.leader, meters.leader_changes) == (1, 1)


# -- variables --------------------------------------------------------------------------------


def test_debug_vars_show_the_raft_status():
    server = InMemoryServer(command_line=("learnetcd", "serve", '--name="x"'))
    variables = json.loads(server.request("GET", "/debug/vars").body)
    assert variables["cmdline"] == ["learnetcd", "serve", '--name="x"']
    status = variables["raft.status"]
    assert (status["raftState"], status["lead"], status["commit"]) == (
        "StateLeader",
        "1",
        server.member.raft.log.commit_index,
    )
    assert status["progress"]["1"]["match"] == status["commit"]


@pytest.mark.parametrize(
    ("body", "level"),
    [('{"Level":"DEBUG"}', "debug"), ('{"Level":"warning"}', "warn"), ('{"Level":"e"}', "error")],
)
def test_log_level_can_be_changed(body: str, level: str):
    levels: list[str] = []
    server = InMemoryServer(set_log_level=levels.append)
    assert server.request("PUT", "/config/local/log", body=body.encode()).status == 204
    assert levels == [level]


@pytest.mark.parametrize("body", ["", "[]", '{"Level":1}', "[" * 100_000, '{"Level":"loud"}', "{}"])
def test_invalid_log_level_is_rejected(body: str):
    levels: list[str] = []
    server = InMemoryServer(set_log_level=levels.append)
    assert server.request("PUT", "/config/local/log", body=body.encode()).status == 400
    assert levels == []
