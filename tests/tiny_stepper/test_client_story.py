"""What the story and the timeline show of a watch loop that misses a delete."""

import re

import pytest
import trio

from learnetcd import check_client
from learnetcd.recipes.system.definition import system_of
from learnetcd.recipes.system.history import LEADER, Fault
from learnetcd.tiny_stepper.frontends.uses.check import ClientReport
from learnetcd.tiny_stepper.frontends.uses.run import SystemRun
from learnetcd.tiny_stepper.frontends.uses.search import FaultSearch
from learnetcd_tui.painters.board import draw_board


class Balancer:
    def __init__(self):
        self.routes = {"Ann": {}, "Bob": {}}
        self.has_gone_back = False

    async def set_route(self, name, key, value):
        self.has_gone_back |= value < self.routes[name].get(key, "")
        self.routes[name][key] = value

    async def remove_route(self, name, key):
        self.routes[name].pop(key, None)


def follower(*, serializable=False):
    async def follow(etcd, balancer, name):
        found = await etcd.get("/routes/", prefix=True, serializable=serializable)
        for pair in found.pairs:
            await balancer.set_route(name, pair.key, pair.value)
        async for change in etcd.watch("/routes/", prefix=True, after=found.revision):
            if change.is_removal:
                await balancer.remove_route(name, change.pair.key)
            else:
                await balancer.set_route(name, change.pair.key, change.pair.value)

    return follow


async def deploy(etcd, balancer, name):
    await etcd.put("/routes/api", "1")
    await etcd.put("/routes/beta", "1")
    await trio.sleep(1)
    await etcd.delete("/routes/beta")
    await etcd.put("/routes/api", "2")


@pytest.fixture(scope="module")
def search():
    async def final_guarantee(etcd, balancer):
        assert balancer.routes["Ann"] == balancer.routes["Bob"]

    programs = {"Ann": follower(), "Bob": follower(), "Carol": deploy}
    names = {"PROGRAMS": programs, "OUTSIDE": Balancer, "final_guarantee": final_guarantee}
    search = FaultSearch(system_of(names | {"SECONDS": 2}), runs=2)
    cut = Fault("cut", "Ann", "Ann calls", occurrence=2, lasts_s=2)
    list(search.run((cut, Fault("compact", LEADER, "Ann is cut off", delay_s=1.9))))
    return search


def test_the_story_has_the_missed_write_and_explains_each_revision(search):
    story = str(ClientReport(search))
    steps = [
        "Ann is cut off",
        "Carol deletes /routes/beta",
        "another client's write at revision 6",
        "Ann's watch fails",
        "finds 1 key (/routes/api)",
    ]
    assert sorted(steps, key=story.index) == steps


def test_the_timeline_prefers_the_victim_and_marks_what_it_omits(search):
    run = SystemRun(search.system, search.result.plan, None, 1, size=1)
    captions = " ".join(moment.step.caption for moment in run.moments)
    assert "Bob's watch reports that /routes/beta is deleted." in captions
    board = run.moments[-1].step.board
    assert "Bob" not in {tile.row for tile in board.tiles}
    assert board.columns[0].startswith("…")
    assert re.search(r"delete \S*beta", picture(board))
    for moment in run.moments:
        assert "◀" not in picture(moment.step.board), "each arrow is straight"


def picture(board):
    return "\n".join(line.text for line in draw_board(board, 80, 17))


def test_a_serializable_read_goes_back_in_time_at_a_lagging_member():
    def guarantee(balancer):
        assert not balancer.has_gone_back

    programs = {"Ann": follower(serializable=True), "Carol": deploy}
    names = {"PROGRAMS": programs, "OUTSIDE": Balancer, "guarantee": guarantee}
    report = check_client(names | {"FAULTS": ["members", "kill"], "SECONDS": 2}, runs=20)
    assert "is cut off from the other members" in str(report)
