"""The seven demos: each is a file of `recipes.uses`, and a moment at which a fault strikes.

The tests verify that the correct version keeps its guarantee under every fault, and that the naive
one breaks it under exactly those in the table below.
"""

from dataclasses import dataclass
from math import inf
from pathlib import Path

from learnetcd.errors import unknown_name_error
from learnetcd.recipes import uses
from learnetcd.recipes.system.definition import System, read_system
from learnetcd.recipes.system.history import LEADER, Fault

FAULTS = ("killed", "paused", "cut", "leader")
FAULT_DURATION_S = 8
"""How long a fault lasts, which is twice a key's TTL."""


@dataclass(frozen=True, slots=True)
class Demo:
    """One demo."""

    summary: str
    """What it shows under its default fault."""
    victim: str
    after: str
    """The fault strikes half a second after the first event that begins with these words."""
    default_fault: str
    """The fault that best shows why the naive version is not enough."""
    breaks_naive: tuple[str | None, ...]
    """The faults under which the naive version fails. None means that it fails without any."""
    faults: tuple[str, ...] = FAULTS
    """The faults that this demo can run with."""
    lasts_s: float = FAULT_DURATION_S

    def plan(self, fault: str | None) -> tuple[Fault, ...]:
        """One of `FAULTS`, or none, for the runner."""
        kill = Fault("kill", self.victim, self.after, delay_s=0.5)
        plans = {
            "killed": kill,
            "paused": kill._replace(verb="pause", lasts_s=self.lasts_s),
            "cut": kill._replace(verb="cut", lasts_s=self.lasts_s),
            "leader": kill._replace(target=LEADER),
        }
        return (plans[fault],) if fault else ()


DEMOS = {
    "discovery": Demo(
        "a dead service leaves the list",
        "web1",
        after="Carol calls",
        default_fault="killed",
        breaks_naive=("killed", "paused", "cut"),
        lasts_s=inf,
    ),
    "pubsub": Demo(
        "a paused subscriber misses no message",
        "Bob",
        after="Bob calls",
        default_fault="paused",
        breaks_naive=(None, "paused", "cut", "leader"),
        faults=("paused", "cut", "leader"),
    ),
    "balance": Demo(
        "a proxy stops calling a dead server",
        "web1",
        after="proxy calls Network.call('web2')",
        default_fault="killed",
        breaks_naive=("killed", "paused", "cut"),
        lasts_s=inf,
    ),
    "coordinate": Demo(
        "a paused worker still gets its start signal",
        "Bob",
        after="Bob finds no signal",
        default_fault="paused",
        breaks_naive=(None, "paused", "cut"),
        faults=("paused", "cut", "leader"),
    ),
    "lock": Demo(
        "a fencing token stops a paused holder",
        "Alice",
        after="Alice holds",
        default_fault="paused",
        breaks_naive=("paused",),
    ),
    "queue": Demo(
        "a job outlives its worker",
        "Bob",
        after="Bob has",
        default_fault="killed",
        breaks_naive=("killed",),
    ),
    "election": Demo(
        "a leader that is cut off steps down",
        "Alice",
        after="Alice leads",
        default_fault="cut",
        breaks_naive=("paused", "cut"),
    ),
}
"""By name, in the order of the recipes."""


def use_file(name: str) -> Path:
    """The file of one of the seven uses."""
    if name not in DEMOS:
        raise unknown_name_error("use", name, DEMOS)
    return Path(uses.__file__).with_name(f"{name}.py")


def read_use_file(name: str, *, naive: bool, **settings: object) -> System:
    """One version of a use."""
    return read_system(use_file(name), NAIVE=naive, **settings)
