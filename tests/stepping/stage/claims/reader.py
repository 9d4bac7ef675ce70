"""A curious reader, who isolates leaders, writes on both sides and crashes the winners."""

import random
from contextlib import suppress
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.stage import Stage

WEIGHTS = {
    "write": 6,
    "write_to_leaders": 6,
    "read": 4,
    "read_behind": 2,
    "crash_leader": 3,
    "crash": 1,
    "restart": 3,
    "isolate_leader": 4,
    "toggle_link": 1,
    "heal": 3,
    "time_out": 1,
    "pause_or_resume": 1,
    "disturb_message": 1,
}

OPENINGS = (
    "",
    "write_to_leaders crash_leader read",
    "write_to_leaders wait crash_leader wait read write_to_leaders",
    "isolate_leader write_to_leaders wait write_to_leaders wait crash_leader",
    "isolate_leader write_to_leaders wait write_to_leaders crash_leader heal",
    "write_to_leaders isolate_leader wait write_to_leaders wait read_behind crash_leader",
)
"""The first actions of a run. The rest are drawn by their weights."""

ACTIONS = 11


class Reader:
    SIZES = (3, 3, 5)

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.session = Session(new_cluster(self._setup(seed)))
        self.stage = Stage(self.session)

    def _setup(self, seed):
        size = self.random.choice(self.SIZES)
        setup = default_setup(size, seed=seed, profile=self.random.choice(("paper", *PROFILES)))
        if self.random.random() < 0.3:  # as in scenes and old recordings: without a no-op
            setup = Setup(members=setup.members, seed=seed, api=self.random.choice(("v2", "v3")))
        if self.random.random() < 0.3:
            setup = replace(setup, network_ms=(5, 25))
        if self.random.random() < 0.15:
            setup = setup.with_knobs(snapshot_entries=3, keep_entries=1)
        return setup

    def _actions(self):
        opening = self.random.choice(OPENINGS).split()
        rest = self.random.choices(list(WEIGHTS), list(WEIGHTS.values()), k=ACTIONS - len(opening))
        return [*opening, *rest]

    def play(self):
        """Yield after each action and each press of Next."""
        actions = self._actions()
        yield from self._press_next(self.random.randint(3, 6))
        for action in actions:
            if action == "wait":
                yield from self._press_next(7)
                continue
            with suppress(UserError):  # such as restarting a running member
                getattr(self, action)()
            yield
            yield from self._press_next(self.random.choice((0, 1, 2, 3, 4, 7)))

    def _press_next(self, times):
        for _ in range(times):
            if self.world.next_decision() is None:
                return
            beat = self.stage.next().beat
            yield
            is_bored = beat.kind == "heartbeat" and self.random.random() < 0.7
            if is_bored or beat.topic in ("idle", "stalled"):
                return

    @property
    def world(self):
        return self.session.history.timeline.world

    def _anyone(self, preferred=()):
        return self.random.choice(preferred or self.world.member_ids)

    def _leaders(self):
        """The oldest first, or else any member."""
        rafts = [self.world.member(member).raft for member in self.world.alive_ids]
        rafts.sort(key=lambda raft: raft.term)
        return [raft.id for raft in rafts if raft.role.name == "leader"] or [self._anyone()]

    def _put(self, member):
        self.session.put(member, self.random.choice("xxxy"), str(self.world.clients.last_id + 1))

    def write(self):
        self._put(self._anyone())

    def write_to_leaders(self):
        for leader in self._leaders():
            self._put(leader)

    def read(self):
        member = self.random.choice((self._anyone(), self._leaders()[0]))
        self.session.get(member, "x", self.random.choice(("serializable", "linearizable")))

    def read_behind(self):
        members = self.session.view().members
        slowest = min(members, key=lambda member: (not member.alive, member.applied_index))
        self.session.get(slowest.id, "x", "serializable")

    def crash_leader(self):
        self.session.crash(self._leaders()[-1])

    def crash(self):
        self.session.crash(self._anyone())

    def restart(self):
        down = [member for member in self.world.member_ids if not self.world.alive(member)]
        self.session.restart(self._anyone(down))

    def isolate_leader(self):
        side = {self._leaders()[-1]}
        if len(self.world.member_ids) > 3 or self.random.random() < 0.3:
            side.add(self._anyone())
        sides = sorted(side), sorted(set(self.world.member_ids) - side)
        self.session.cut("|".join("".join(map(str, members)) for members in sides))

    def toggle_link(self):
        self.stage.toggle_link(*self.random.sample(self.world.member_ids, 2))

    def heal(self):
        self.session.heal()

    def time_out(self):
        self.session.time_out(self._anyone())

    def pause_or_resume(self):
        if paused := list(filter(self.world.paused, self.world.member_ids)):
            self.session.resume(paused[0])
        else:
            self.session.pause(self._anyone())

    def disturb_message(self):
        session = self.session
        if packets := session.view().packets:
            packet = self.random.choice(packets)
            hold_or_release = session.release if packet.held else session.hold
            self.random.choice((session.drop, session.duplicate, hold_or_release))(packet)
