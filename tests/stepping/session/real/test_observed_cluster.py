"""The reports of attached servers become one diagram, in whatever order they arrive."""

import json
import random
from base64 import b64encode
from functools import cache

import pytest

from learnetcd import Cluster, events
from learnetcd.etcd.api_v2.trace_json import TracedEvent, as_json, encode_line
from learnetcd.etcd.server.observe import reports
from learnetcd.etcd.server.observe.gateway import RANGE, STATUS
from learnetcd.etcd.server.observe.known_keys import KEYS
from learnetcd.etcd.server.observe.reports import Arrival, EventBuffer, Report
from learnetcd.etcd.server.observe.trace_client import MEMBER, WatchedServer
from learnetcd.stepping.session.real.attached_hints import hint
from learnetcd.stepping.session.real.attached_replay import AttachedReplay
from learnetcd.stepping.session.real.member_status import status_of
from learnetcd.stepping.session.real.observed_cluster import ObservedCluster
from learnetcd.stepping.simulator.decisions import Deliver
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.model.occurrences import Change, Transit
from learnetcd.views.controller.acts.file_export import render_export
from learnetcd.views.controller.controller import Controller
from learnetcd.views.pages.catalog import SECTIONS
from learnetcd.views.pages.menu import Menu
from learnetcd_tui.app.application import Application
from tests.tui.tabs_host import page_text, subject_of
from tests.tui.terminal_user import screen_after

URLS = {number: f"http://m{number}.test:2379" for number in (1, 2, 3)}


def occurrences_in(cluster):
    beats = Stage(AttachedReplay(cluster.history())).beats()
    return [item for beat in beats for item in beat.occurrences]


def sentences_in(cluster):
    return [step.narration.text for step in cluster.history().steps]


# --- learnetcd, whose traces come from a simulated run ---


@cache
def traced_run():
    """Each member's first status, trace and last status: writes, a failover and a repair."""
    cluster = Cluster(3, seed=7, profile="etcd-3.5")
    cluster.put("a", "0")
    cluster.run(500)
    timeline = cluster._runner.session.history.timeline
    start = timeline.step
    leader = cluster.leader
    cluster.followers[0].put("x", "1")
    cluster.followers[1].get("x")
    cluster.isolate(leader)
    cluster.run_until(events.BecameLeader)
    cluster.leader.put("y", "2")
    cluster.heal()
    cluster.run(1000)

    traces = {member: [] for member in URLS}

    def tracer(member, event):
        name = "MessageReceived" if isinstance(decision, Deliver) else "RequestSubmitted"
        line = as_json(TracedEvent(member, 0, 0, type(name, (), {"at": 0})(), event))
        if member and line["kind"].encode() not in reports.HEARTBEAT_KINDS:
            traces[member].append(line)

    def statuses():
        return {id_: json.loads(json.dumps(status_of(world.member(id_), 0))) for id_ in URLS}

    world = timeline.world_at(start).fork(tracer=tracer)
    before = statuses()
    for step in range(start + 1, timeline.step + 1):
        decision = timeline.decision(step)
        world.decide(decision)
    return before, traces, statuses()


def observe_traces(seed):
    """Each stream has its own delay, so that it may arrive wholly before or after another."""
    rng = random.Random(seed)
    before, traces, after = traced_run()
    cluster = ObservedCluster(list(URLS.values()))
    for member, url in URLS.items():
        cluster.add(Report(url, 0, 0, responses={MEMBER: before[member]}))
    cluster.start()
    for member in rng.sample(list(URLS), 3):
        delay = rng.randrange(1, 300)
        times = sorted(delay + rng.randrange(100) for _ in traces[member])
        arrivals = list(map(Arrival, times, traces[member], strict=False))
        cluster.add(Report(URLS[member], 400, 400, arrivals, responses={MEMBER: after[member]}))
    return cluster


@pytest.mark.parametrize("seed", range(12))
def test_no_effect_is_drawn_above_its_cause(seed):
    drawn = set()
    kinds = set()
    for item in occurrences_in(observe_traces(seed)):
        if item.kind == "committed":
            assert len(drawn.intersection(item.causes)) >= 2, item
        else:
            own_vote = f"ballot-{item.party}-{item.party}" if item.kind == "elected" else ""
            assert set(item.causes) - {own_vote} <= drawn, item
        drawn |= {item.id, *item.names}
        kinds.add(item.kind)
    assert kinds >= {"request", "vote-request", "ballot", "entry", "ack", "committed", "response"}


def test_the_cards_agree_with_the_event_at_every_step():
    steps = observe_traces(0).history().steps[1:]
    assert all(step.line["cause"] != "status" for step in steps), "the events explain each change"
    committed = max(member.commit_index for member in steps[0].members)
    for step in steps:
        if step.kind == "EntryCommitted":
            committed = step.fields["last"]
            leader = step.member(step.narration.member)
            assert (leader.role, leader.commit_index) == ("leader", committed)
            assert sum(member.durable_index >= committed for member in step.members) >= 2
        assert max(member.commit_index for member in step.members) == committed


def test_a_follower_does_not_share_a_row_above_the_commit_that_it_learns():
    cluster = observe_etcd(1, 2, 3)
    for at_ms, (member, commit) in enumerate([(3, 8), (1, 8), (2, 8), (3, 9), (1, 9)], 1):
        cluster.add(etcd_report(member, at_ms, leader=3, term=3, commit=commit))
    for member in (3, 2, 1):
        cluster.add(etcd_report(member, 9, leader=3, term=3, commit=10))
    stage = Stage(AttachedReplay(cluster.history()))
    marks = [mark for row in History(stage, stage.view()).diagram(40).rows for mark in row.marks]
    kinds = [mark.kind for mark in marks if mark.object == "entry 10"]
    assert kinds == ["reported-commit", "reported-learning", "reported-learning"]


def test_a_flood_is_counted_and_its_elections_are_kept():
    buffer = EventBuffer()
    kinds = ["ElectionStarted", *["LogWritten", "HeartbeatHeard"] * 1000, "BecameLeader"]
    for kind in kinds:
        buffer.add_trace_line(0, encode_line({"kind": kind}))
    assert [json.loads(line)["kind"] for _, line in buffer.lines] == [kinds[0], kinds[-1]]
    assert buffer.skipped == 1000


# --- etcd ---

IDS = {0: "0", 1: "c" * 16, 2: "b" * 16, 3: "a" * 16}


def etcd_report(member, at_ms, *, leader=2, term=2, commit=8, **options):
    raft = {
        "id": IDS[member],
        "raftState": "StateLeader" if member == leader else "StateFollower",
        "term": term,
        "vote": IDS[leader],
        "lead": IDS[leader],
        "commit": commit,
        "applied": commit,
        "progress": {},
    }
    listed = [{"id": IDS[n], "name": f"m{n}", "clientURLs": [url]} for n, url in URLS.items()]
    responses = {
        "/v2/stats/self": listed[member - 1],
        "/v2/members": {"members": listed},
        "/debug/vars": {"raft.status": raft},
    }
    return Report(URLS[member], at_ms, at_ms, responses=responses, **options)


def observe_etcd(*members):
    cluster = ObservedCluster([URLS[member] for member in members])
    for member in members:
        cluster.add(etcd_report(member, 0))
    cluster.start()
    return cluster


def etcd_after_failover():
    cluster = observe_etcd(3, 1, 2)
    put = Arrival(1, {"kv": {"key": "eA==", "value": "MQ==", "mod_revision": "2"}})
    for member in URLS:
        cluster.add(etcd_report(member, 500, commit=9, events=[put]))
    cluster.add(Report(URLS[2], 700, 700, error="connection refused"))
    for member in (1, 3):
        cluster.add(etcd_report(member, 1000, leader=3, term=3, commit=10))
    return cluster


def test_an_etcd_tells_what_changed_in_causal_order_and_has_no_messages():
    cluster = etcd_after_failover()
    drawn = occurrences_in(cluster)
    assert not any(isinstance(item, Transit) for item in drawn)
    kinds = [item.kind for item in drawn if isinstance(item, Change)]
    assert (kinds[0], kinds.count("applied")) == ("reported-commit", 3)
    assert kinds[6:10] == ["unreachable", "campaigned", "voted", "elected"]
    view = Stage(AttachedReplay(cluster.history(), shows_values=True)).view()
    assert [stop.label for stop in view.stops if stop.label] == [
        "x=1",
        "m2 unreachable",
        "m3 leads",
    ]


def test_what_an_etcd_does_not_report_is_neither_offered_nor_drawn_as_empty():
    controller = Controller(AttachedReplay(etcd_after_failover().history()))
    view = controller.stage.view()
    order = History(controller.stage, view).order
    assert [view.beat.after.name(member) for member in order] == ["m1", "m2", "m3"]
    assert "does not report" in page_text("disk", subject_of(controller))
    assert "snapshot" not in page_text("state", subject_of(controller))
    exported = render_export(controller, "now.svg", view.beat.last)
    assert not [word for word in ("crashed:", "a snapshot", "Saaaa") if word in exported]
    offered = " ".join(item.text for item in Menu(controller).items)
    assert not [word for word in ("Disk", "logs", "hold", "crash", "scene") if word in offered]
    screen = screen_after(Application(controller, animates=False), "tab", "left", "right")
    assert "commit index 10" in screen
    assert "unreachable" in screen
    assert "crashed" not in screen


def test_no_view_or_export_has_a_value_until_the_menu_shows_them():
    cluster = observe_etcd(2)
    secret = '{"kind":"Secret","apiVersion":"v1","metadata":{"name":"s"},"data":{"p":"b3Blbg=="}}'
    pairs = {"/registry/secrets/shop/s": secret, "pin": "4711"}
    kvs = [
        {"key": base64(key), "value": base64(value), "mod_revision": 2, "version": 1}
        for key, value in pairs.items()
    ]
    node = {"key": "/code", "value": "0815", "createdIndex": 4, "modifiedIndex": 4}
    events = [{"action": "set", "node": node}, *({"kv": kv} for kv in kvs)]
    report = etcd_report(2, 500, commit=9, events=[Arrival(1, event) for event in events])
    report.responses[RANGE] = {"header": {"revision": 2}, "kvs": kvs}
    report.responses[KEYS] = {"node": {"nodes": [node]}}
    cluster.add(report)
    controller = Controller(AttachedReplay(cluster.history()))
    controller.do("choose_member", "2")

    def visible_values():
        step = controller.session.view().step
        texts = [page_text(name, subject_of(controller)) for name in SECTIONS]
        texts += [render_export(controller, name, step) for name in ("now.svg", "now.txt")]
        texts += [screen_after(Application(controller, animates=False))]
        texts += [str(controller.session.narration(1, step))]
        return {value for value in ("p=open", "4711", "0815") if value in " ".join(texts)}

    assert visible_values() == set()
    for text, expected in (("reveal", {"p=open", "4711", "0815"}), ("hide", set())):
        controller.do("more", Menu(controller).find(text)[0].command)
        assert visible_values() == expected


def base64(text):
    return b64encode(text.encode()).decode()


def test_one_member_names_the_others_and_the_command_that_shows_them():
    cluster = observe_etcd(1)
    members = cluster.history().steps[-1].members
    assert [member.absence for member in members] == ["", "not observed", "not observed"]
    invitation, command = hint(cluster, [WatchedServer(URLS[1])], members).splitlines()
    assert invitation == "To observe m2 (the leader) and m3 too:"
    assert command == "learnetcd tui --attach m1.test:2379 m2.test:2379 m3.test:2379"


def test_skipped_events_are_reported_and_the_status_makes_up_for_them():
    cluster = observe_etcd(2)
    cluster.add(etcd_report(2, 500, commit=908, skipped=900))
    assert "Skipped 900 key changes of m2" in sentences_in(cluster)[-1]
    assert cluster.history().steps[-1].members[1].commit_index == 908


def test_a_replacement_at_the_same_address_does_not_inherit_the_notes_of_its_lane():
    cluster = etcd_after_failover()
    for member in URLS:
        report = etcd_report(member, 1500, leader=3, term=3, commit=12)
        report.responses["/v2/members"]["members"][1]["id"] = "d"
        if member == 2:
            report.responses["/debug/vars"]["raft.status"]["id"] = "d"
        cluster.add(report)
    assert sentences_in(cluster).count("m2 has been removed from the cluster.") == 1
    lanes = {member.id for member in cluster.history().steps[-1].members}
    assert lanes == {int(IDS[1], 16), int(IDS[3], 16), 0xD}
    assert {item.party for item in occurrences_in(cluster)} == lanes


def test_a_member_that_first_responds_later_keeps_its_lane():
    cluster = ObservedCluster([URLS[1], URLS[2]])
    cluster.add(etcd_report(2, 0))
    cluster.start()
    for member in (1, 2):
        cluster.add(etcd_report(member, 500))
    before, after = (step.members[0] for step in cluster.history().steps)
    assert (before.id, before.name, before.absence) == (after.id, "m1", "unreachable")
    assert after.alive


def screen_of(cluster):
    return screen_after(Application(Controller(AttachedReplay(cluster.history())), animates=False))


def hint_of(cluster):
    servers = [WatchedServer(url) for url in cluster.trackers]
    return hint(cluster, servers, cluster.history().steps[-1].members)


@pytest.mark.parametrize(
    ("errors", "ending"),
    [
        (None, "entry 9. Its alarms are not visible from here."),
        (["memberID:7 alarm:NOSPACE "], "entry 9, but it last reported NOSPACE."),
        ([], "entry 9."),  # the next status may have an alarm
    ],
)
def test_a_commit_index_is_not_drawn_as_a_successful_write(errors, ending):
    cluster = observe_etcd(1, 2)
    for member in (2, 1):
        report = etcd_report(member, 500, commit=9)
        if errors is not None:
            report.responses[STATUS] = {"errors": errors}
        cluster.add(report)
    assert f"m2 has committed {ending}" in sentences_in(cluster)
    screen = screen_of(cluster)
    assert "commits entry 9" in screen
    assert "learns entry 9" in screen
    assert "✓" not in screen


def test_a_hidden_value_leaves_its_room_to_the_key():
    cluster = observe_etcd(1, 2, 3)
    put = Arrival(1, {"kv": {"key": base64("/secrets/api"), "value": "MQ==", "mod_revision": "2"}})
    for member in URLS:
        cluster.add(etcd_report(member, 500, commit=9, events=[put]))
    assert screen_of(cluster).replace("\n", " ").count("applies /secrets/api ") == 3


def test_without_a_leader_a_removed_member_is_not_among_the_missing():
    cluster = observe_etcd(1, 2, 3)
    report = etcd_report(1, 500, leader=0)
    report.responses["/v2/members"]["members"][2] = {"id": "d", "name": "m4", "clientURLs": ["x"]}
    cluster.add(report)
    for member in (2, 3):
        cluster.add(Report(URLS[member], 500, 500, error="connection refused"))
    expected = "No leader is known, so writes fail. m2 is unreachable. m4 is not observed."
    assert hint_of(cluster) == expected
    assert "voted" not in screen_of(cluster)


@pytest.mark.parametrize(("url", "is_listed"), [(URLS[3], True), ("http://old.test:2379", False)])
def test_an_address_that_is_no_members_is_pointed_out(url, is_listed):
    cluster = ObservedCluster([URLS[2], url])
    cluster.add(etcd_report(2, 0))
    cluster.start()
    assert hint_of(cluster).startswith(f"Cannot observe {url}")
    assert ("No member lists that address." in hint_of(cluster)) != is_listed


def test_an_export_has_no_term_that_is_unknown_and_no_words_of_the_simulator():
    cluster = observe_etcd(2)
    cluster.add(etcd_report(2, 500, commit=9))
    controller = Controller(AttachedReplay(cluster.history()))
    assert render_export(controller, "now.txt", 2).startswith("attached, at 500 ms, step 2.\n")
    picture = render_export(controller, "now.svg", 2)
    assert ">term 2<" in picture
    assert "term 0" not in picture


def poll_with_m3_failing(cluster, at_ms, *, is_removed, is_rejection=False):
    report = etcd_report(1, at_ms)
    if is_removed:
        del report.responses["/v2/members"]["members"][2]
    cluster.add(report)
    error = "wrong CA" if is_rejection else "refused"
    cluster.add(Report(URLS[3], at_ms, at_ms, error=error, is_rejection=is_rejection))


@pytest.mark.parametrize("is_rejection", [False, True])
@pytest.mark.parametrize("removal_ms", [1, 2, 99], ids=["before", "afterward", "never"])
def test_a_lasting_failure_is_told_once_whenever_the_member_is_removed(removal_ms, is_rejection):
    cluster = observe_etcd(1, 3)
    for at_ms in range(1, 6):
        is_removed = at_ms >= removal_ms
        poll_with_m3_failing(cluster, at_ms, is_removed=is_removed, is_rejection=is_rejection)
    assert [step.kind for step in cluster.history().steps].count("Unreachable") == 1


def test_a_rejection_at_a_removed_members_address_is_explained():
    cluster = observe_etcd(1, 2, 3)
    for at_ms, is_rejection in enumerate([False, True, True], 1):
        poll_with_m3_failing(cluster, at_ms, is_removed=True, is_rejection=is_rejection)
        cluster.add(etcd_report(2, at_ms))
    assert sentences_in(cluster)[-2:] == [
        "m3 no longer responds: a removed member shuts down.",
        "The server at m3's former address is not observed: wrong CA.",
    ]
    assert hint_of(cluster) == f"Cannot observe {URLS[3]}: wrong CA."
    assert cluster.history().steps[-1].members[2].absence == "removed"


def test_a_replacement_that_never_responded_is_unreachable_and_not_removed():
    cluster = observe_etcd(1, 3)
    poll_with_m3_failing(cluster, 1, is_removed=True)
    for at_ms in (2, 3, 4):
        report = etcd_report(1, at_ms, leader=0)
        report.responses["/v2/members"]["members"][2] |= {"id": "d", "name": "m4"}
        cluster.add(report)
        cluster.add(Report(URLS[3], at_ms, at_ms, error="refused"))
    assert sentences_in(cluster).count("m4 is unreachable: refused.") == 1
    assert "m4 is unreachable." in hint_of(cluster)
    members = cluster.history().steps[-1].members
    assert [member.name for member in members] == ["m1", "m2", "m4"]
    assert "? unreachable" in screen_of(cluster)


def test_a_member_that_returns_says_what_its_watch_has_missed():
    cluster = observe_etcd(2)
    cluster.add(etcd_report(2, 500, error="connection refused"))
    cluster.add(etcd_report(2, 1000, missed=6))
    assert "The watch missed 6 revisions." in sentences_in(cluster)[-1]
