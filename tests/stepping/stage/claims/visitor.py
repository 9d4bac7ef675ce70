"""A reader at the keyboard, who presses Tab at random moments, with slow disks and slow links."""

from dataclasses import replace

from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.views.controller import key_defaults
from learnetcd.views.controller.controller import Controller
from tests.stepping.stage.claims.reader import Reader

WEIGHTS = {
    "write": 7,
    "read": 2,
    "slow_disk": 3,
    "crash_leader": 2,
    "crash": 1,
    "restart": 4,
    "isolate_leader": 1,
    "heal": 2,
    "time_out": 2,
}
KEYS = {"next": 14, "step": 3, "tab": 2.5, "back": 0.5}
PICTURES = ("raft", "raft", "member", "member", "member", "logs")
LINK_DELAYS_MS = ((5, 25), (40, 90), (10, 300))
ACTIONS = 9


class Visitor(Reader):
    def __init__(self, seed):
        super().__init__(seed)
        self.controller = Controller(self.session)
        self.controller.boxes.is_enabled = True
        self.stage = self.controller.stage
        self.key = ""
        """The key or the action that came last."""

    def _setup(self, seed):
        setup = default_setup(self.random.choice(self.SIZES), seed=seed)
        if self.random.random() < 0.5:
            setup = replace(setup, network_ms=self.random.choice(LINK_DELAYS_MS))
        if self.random.random() < 0.2:
            setup = setup.with_knobs(snapshot_entries=3, keep_entries=0)
        return setup

    def play(self):
        """Yield after each key."""
        opening = self.random.choice(("next", "next", "slow_disk"))
        actions = self.random.choices(list(WEIGHTS), list(WEIGHTS.values()), k=ACTIONS)
        for action in (opening, *actions):
            presses = self.random.choice((0, 1, 3, 6, 9, 12)) if self.key else 6
            keys = self.random.choices(list(KEYS), list(KEYS.values()), k=presses)
            for key in (action, *keys):
                self.key = key
                getattr(self, key)()
                yield

    def _do(self, action, member, text=""):
        self.controller.member = member
        self.controller.do(action, text)

    def next(self):
        self.controller.boxes.next(lambda: self.controller.do("next_beat"))

    def step(self):
        self.controller.do("step")

    def back(self):
        self.controller.boxes.back()

    def tab(self):
        key_defaults.show_picture(self.controller, self.random.choice(PICTURES))

    def write(self):
        member = self.random.choice((self._anyone(), self._leaders()[-1]))
        self._do("put", member, f"{self.random.choice('xxy')}={self.world.clients.last_id + 1}")

    def read(self):
        self._do("get", self._anyone(), self.random.choice(("x", "x --consistency=s")))

    def slow_disk(self):
        member = self.random.choice((self._anyone(), self._leaders()[-1]))
        self._do("more", member, f"disk S{member} slow {self.random.choice((60, 400, 1500))}")

    def crash_leader(self):
        self._do("crash", self._leaders()[-1])

    def crash(self):
        self._do("crash", self._anyone())

    def restart(self):
        down = [member for member in self.world.member_ids if not self.world.alive(member)]
        self._do("restart", self._anyone(down))

    def isolate_leader(self):
        leader = self._leaders()[-1]
        others = "".join(str(member) for member in self.world.member_ids if member != leader)
        self._do("cut", leader, f"{leader}|{others}")

    def heal(self):
        self._do("heal", self._anyone())

    def time_out(self):
        self._do("time_out", self._anyone())
