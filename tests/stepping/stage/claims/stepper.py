"""A reader who mixes `.`, `→` and `←`, and who drops, holds and delivers single messages."""

from contextlib import suppress

from learnetcd.errors import UserError
from tests.stepping.stage.claims.explorer import Explorer

KEYS = {"step": 10, "next": 5, "back": 1, "disturb": 2, "watch": 0.3}


class Stepper(Explorer):
    def __init__(self, seed):
        super().__init__(seed)
        self.singled_out = set()
        """The steps in which the reader has stepped, dropped or held a message."""
        self.has_stepped = False

    def _press_next(self, times):
        for key in self.random.choices(list(KEYS), list(KEYS.values()), k=2 * times):
            start = self.world.step
            with suppress(UserError):
                getattr(self, f"press_{key}")()
            if key in ("step", "disturb"):
                self.singled_out.update(range(start + 1, self.world.step + 1))
            self.singled_out = {step for step in self.singled_out if step <= self.world.step}
            self.has_stepped = key == "step" and self.world.step > start
            yield
            self.has_stepped = False

    def press_step(self):
        self.session.forward()

    def press_next(self):
        self.stage.next()

    def press_back(self):
        self.stage.back()

    def press_watch(self):
        self._act("v3 watch {anyone} x")

    def press_disturb(self):
        packets = self.session.view().packets
        if packets and self.random.random() < 0.3:
            self.session.deliver(self.random.choice(packets))
        else:
            self.disturb_message()
