"""Actions that inject and repair faults in members, links and messages."""

from typing import TYPE_CHECKING

from learnetcd.etcd.tracing import member_name
from learnetcd.views.controller.acts.commands import is_command, more

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller


def time_out(controller: Controller, text: str) -> None:
    """Fire the selected member's timer now."""
    controller.session.full().time_out(controller.member)


def crash(controller: Controller, text: str) -> None:
    """Kill the selected member."""
    controller.session.full().crash(controller.member)


def restart(controller: Controller, text: str) -> None:
    """Restart the selected member."""
    controller.session.full().restart(controller.member)


def cut(controller: Controller, text: str) -> None:
    """Partition the network."""
    controller.session.full().cut(text.strip())


def isolate(controller: Controller, text: str) -> None:
    """Cut all links of the selected member."""
    more(controller, f"isolate {member_name(controller.member)}")


def heal(controller: Controller, text: str) -> None:
    """Heal all partitions."""
    controller.session.full().heal()


def deliver(controller: Controller, text: str) -> None:
    """Deliver the selected message ahead of all others, even if it is held."""
    packet = controller.select_packet()
    controller.session.full().deliver(packet)


def drop(controller: Controller, text: str) -> None:
    """Drop the selected message."""
    packet = controller.select_packet()
    controller.session.full().drop(packet)


def hold(controller: Controller, text: str) -> None:
    """Hold or release the selected message."""
    packet = controller.select_packet()
    if packet.held:
        controller.session.full().release(packet)
    else:
        controller.session.full().hold(packet)


def duplicate(controller: Controller, text: str) -> None:
    """Duplicate the selected message."""
    packet = controller.select_packet()
    controller.session.full().duplicate(packet)


def lose_next(controller: Controller, text: str) -> None:
    """Drop the next messages of a kind or on a link: `3 votes`, `2 appends S1>S3`."""
    controller.session.full().act(f"lose next {text.strip()}")


def fail_disk(controller: Controller, text: str) -> None:
    """Make the selected member's disk fail or recover, or run a command from the menu."""
    if is_command(text):
        more(controller, text)
        return
    controller.notice = controller.session.full().fail_disk(controller.member, text.strip())


def align_timers(controller: Controller, text: str) -> None:
    """Make all election timers fire at once."""
    controller.notice = controller.session.full().align_timers()


def spread_timers(controller: Controller, text: str) -> None:
    """Make the election timers fire far apart."""
    controller.notice = controller.session.full().spread_timers()


TRUE_RATE = 1000
CLOCK_RATES = range(500, 1501, 100)
"""The slider's positions, in thousandths of the true clock rate."""


def slow_clock(controller: Controller, text: str) -> None:
    """Slow the selected member's clock by one slider position."""
    adjust_clock_rate(controller, -1)


def fast_clock(controller: Controller, text: str) -> None:
    """Speed up the selected member's clock by one slider position."""
    adjust_clock_rate(controller, +1)


def adjust_clock_rate(controller: Controller, by: int) -> None:
    """Move the selected member's clock slider and display it: `slow ──●──┼───── fast`."""
    session = controller.session.full()
    member = next(
        candidate for candidate in session.view().members if candidate.id == controller.member
    )
    nearest_rate = min(CLOCK_RATES, key=lambda rate: abs(rate - member.clock_rate))
    position = CLOCK_RATES.index(nearest_rate) + by
    position = max(0, min(position, len(CLOCK_RATES) - 1))
    session.skew(member.id, CLOCK_RATES[position])
    controller.notice = f"{member.name}'s clock: {_draw_slider(position)}"


def _draw_slider(position: int) -> str:
    symbols = ["─"] * len(CLOCK_RATES)
    symbols[CLOCK_RATES.index(TRUE_RATE)] = "┼"
    symbols[position] = "●"
    factor = CLOCK_RATES[position] / TRUE_RATE
    return f"slow {''.join(symbols)} fast, ×{factor:g}"


ACTIONS = {
    action.__name__: action
    for action in (
        time_out,
        crash,
        restart,
        cut,
        isolate,
        heal,
        deliver,
        drop,
        hold,
        duplicate,
        lose_next,
        fail_disk,
        align_timers,
        spread_timers,
        slow_clock,
        fast_clock,
    )
}
