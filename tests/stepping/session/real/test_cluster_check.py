"""An attachment tells whether its servers are one cluster, with or without etcd's JSON gateway."""

from itertools import permutations

import pytest

from learnetcd.etcd.server.observe.etcd_observer import VARIABLES
from learnetcd.etcd.server.observe.gateway import MEMBERS, STATUS
from learnetcd.etcd.server.observe.reports import Report
from learnetcd.stepping.session.real.attached_replay import AttachedReplay
from learnetcd.stepping.session.real.cluster_check import SETTLE_MS
from learnetcd.stepping.session.real.observed_cluster import ObservedCluster
from learnetcd.stepping.session.real.read_only import status_line
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from tests.stepping.session.real.test_observed_cluster import URLS, hint_of, screen_of, sentences_in
from tests.tui.terminal_user import screen_after

FIRST = (11, 12, 13)
"""The last digit of a member's ID is the number of its server."""


class Servers:
    def __init__(self, *, has_gateway):
        self.has_gateway = has_gateway
        self.cluster = ObservedCluster(list(URLS.values()))
        self.now_ms = 0

    def poll(self, member, ids=FIRST, *, cluster_id=0xA, server=0, flag="", **raft):
        """The first of `ids` leads."""
        server = server or member % 10
        leader = f"{ids[0]:x}"
        peers = {f"{id_:x}": {"next": 1, "match": 0, "state": "StateProbe"} for id_ in ids}
        status = {"id": f"{member:x}", "lead": leader, "vote": leader, "term": 2, "commit": 40}
        status |= {"raftState": "StateFollower", "progress": {}, "applied": 40}
        if member == ids[0]:
            status |= {"raftState": "StateLeader", "progress": peers}
        pages = {VARIABLES: {"raft.status": status | raft, "cmdline": [f"--name=m{server}", flag]}}
        if self.has_gateway:
            places = {id_: id_ % 10 for id_ in ids} | {member: server}
            pages[STATUS] = {"header": {"cluster_id": cluster_id}, "raftAppliedIndex": "10"}
            listed = [
                {"ID": i, "name": f"m{n}", "clientURLs": [URLS[n]]} for i, n in places.items()
            ]
            pages[MEMBERS] = {"members": listed}
        self.cluster.add(Report(URLS[server], self.now_ms, self.now_ms, responses=pages))

    def start(self):
        for member in FIRST:
            self.poll(member)
        self.cluster.start()

    def stop(self, *servers):
        for server in servers:
            self.cluster.add(Report(URLS[server], self.now_ms, self.now_ms, error="refused"))

    @property
    def cards(self):
        return self.cluster.history().steps[-1].members

    @property
    def story(self):
        return " ".join(sentences_in(self.cluster))


@pytest.fixture(params=[True, False], ids=["gateway", "no gateway"])
def servers(request):
    return Servers(has_gateway=request.param)


def test_a_member_that_founded_its_own_cluster_is_pointed_out(servers):
    servers.poll(23, [23], cluster_id=0xB, term=5)
    servers.poll(11)
    servers.poll(12)
    servers.cluster.start()
    groups = "m1 and m2 (ID a); m3 (ID b)." if servers.has_gateway else "m1 and m2; m3."
    assert hint_of(servers.cluster).startswith(f"These are 2 clusters: {groups}")
    assert servers.story == "Observing m1, m2 and m3. They are not one cluster."
    assert "cluster 2" in screen_of(servers.cluster)


def test_a_forced_cluster_removes_nobody_from_the_one_that_still_runs(servers):
    servers.start()
    servers.stop(3)
    servers.poll(13, [13], term=3, commit=44)
    assert hint_of(servers.cluster).startswith("These are 2 clusters")
    assert "removed" not in servers.story


def test_an_old_member_that_outlives_a_restore_is_a_cluster_of_its_own(servers):
    servers.start()
    servers.stop(2, 3)
    servers.poll(11, term=5, lead="0", raftState="StateCandidate", progress={})
    for member in (22, 23):
        servers.poll(member, (23, 22, 21), cluster_id=0xB, commit=7)
    assert hint_of(servers.cluster).startswith("These are 2 clusters: m2 and m3")
    assert [card.name for card in servers.cards] == ["m1", "m2", "m3"]
    servers.stop(1)
    servers.poll(23, (23, 22, 21), cluster_id=0xB, commit=7)
    assert "m2 and m3 are in a new cluster" in servers.story


def test_the_store_has_entries_waiting_only_if_the_applied_index_is_known(servers):
    servers.start()
    controller = Controller(AttachedReplay(servers.cluster.history()))
    screen = screen_after(Application(controller, animates=False), "k", size=(300, 40))
    assert ("waiting to be applied" in screen) == servers.has_gateway
    assert "Nothing was done" not in screen


def test_three_restores_with_the_same_ids_are_three_clusters(servers):
    for server in URLS:
        servers.poll(11, [11], server=server)
    servers.cluster.start()
    assert "3 clusters: m1, m2 and m3 are different servers" in hint_of(servers.cluster)
    assert [card.name for card in servers.cards] == ["m1", "m2", "m3"]


@pytest.mark.parametrize("order", list(permutations(range(3))))
@pytest.mark.parametrize(("ids", "cluster_id"), [((21, 22, 23), 0xB), (FIRST, 0xA)])
def test_a_restore_starts_a_new_roster_with_any_token(servers, ids, cluster_id, order):
    servers.start()
    servers.stop(3)
    for member in (11, 12, 33):  # a replacement, which the old token undoes
        servers.poll(member, (11, 12, 33))
    servers.stop(1, 2, 3)
    for place in order:
        servers.poll(ids[place], ids, cluster_id=cluster_id, commit=7)
        assert len(servers.cards) == 3
    assert [(card.id, card.absence) for card in servers.cards] == [(id_, "") for id_ in ids]
    servers.poll(ids[0], ids[:2], cluster_id=cluster_id, commit=8)
    assert servers.story.count("in a new cluster") == 1
    assert servers.story.endswith("m3 has been removed from the cluster.")


def test_a_restart_of_all_members_and_a_deposed_leader_are_still_one_cluster(servers):
    servers.start()
    servers.stop(1, 2, 3)
    servers.poll(11, term=3, commit=43)
    servers.poll(12, (12, 11, 13), term=4, commit=44)
    assert "cluster" not in servers.story + hint_of(servers.cluster)


def test_lists_that_stay_wrong_are_pointed_out():
    servers = Servers(has_gateway=True)
    servers.start()
    six = (*FIRST, 21, 22, 23)
    for members, problem in (([13], "m1 and m3 list different"), (FIRST, "m1 lists 6 members")):
        for member in members:
            servers.poll(member, six)
        assert problem not in hint_of(servers.cluster)
        servers.now_ms += SETTLE_MS
        servers.poll(13, six)
        assert problem in hint_of(servers.cluster)


def test_the_role_and_the_applied_index_are_true_or_unknown(servers):
    servers.poll(12)
    servers.poll(13, vote="0")
    servers.cluster.start()
    expected = ["m2 follower t2 c40 a?", "m3 follower? t2 c40 a?"]
    if servers.has_gateway:
        expected = ["m2 follower t2 c40 a10", "m3 follower t2 c40 a10"]
    assert [status_line(card) for card in servers.cards if card.alive] == expected


def test_no_url_is_offered_that_serves_only_grpc():
    servers = Servers(has_gateway=True)
    servers.cluster = ObservedCluster([URLS[1]])
    servers.poll(11, flag=f"--listen-client-http-urls={URLS[1]}")
    servers.cluster.start()
    assert hint_of(servers.cluster).endswith("add their --listen-client-http-urls to --attach.")
