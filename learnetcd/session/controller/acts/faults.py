"""Actions that inject and repair faults in members, links and messages."""

from __future__ import annotations

from typing import TYPE_CHECKING

from learnetcd.session.controller.words import is_line_of_scene, number, side_act

if TYPE_CHECKING:
    from learnetcd.session.controller.controller import Controller


def time_out(controller: Controller, words: str) -> None:
    """Fire the selected member's timer now."""
    controller.session.full().time_out(controller.member)


def crash(controller: Controller, words: str) -> None:
    """Kill the selected member."""
    controller.session.full().crash(controller.member)


def restart(controller: Controller, words: str) -> None:
    """Restart the selected member."""
    controller.session.full().restart(controller.member)


def cut(controller: Controller, words: str) -> None:
    """Partition the network."""
    controller.session.full().cut(words.strip())


def heal(controller: Controller, words: str) -> None:
    """Heal all partitions."""
    controller.session.full().heal()


def drop(controller: Controller, words: str) -> None:
    """Drop the selected message."""
    packet = controller.packet()
    controller.session.full().drop(packet)


def hold(controller: Controller, words: str) -> None:
    """Hold or release the selected message."""
    packet = controller.packet()
    if packet.held:
        controller.session.full().release(packet)
    else:
        controller.session.full().hold(packet)


def duplicate(controller: Controller, words: str) -> None:
    """Duplicate the selected message."""
    packet = controller.packet()
    controller.session.full().duplicate(packet)


def lose_next(controller: Controller, words: str) -> None:
    """Drop the next messages of a kind or on a link: `3 votes`, `2 appends S1>S3`."""
    controller.session.full().act(f"lose next {words.strip()}")


def fail_disk(controller: Controller, words: str) -> None:
    """Make the selected member's disk fail or recover."""
    controller.notice = controller.session.full().fail_disk(controller.member, words.strip())


def align_timers(controller: Controller, words: str) -> None:
    """Make all election timers fire at once."""
    controller.notice = controller.session.full().align_timers()


def spread_timers(controller: Controller, words: str) -> None:
    """Make the election timers fire far apart."""
    controller.notice = controller.session.full().spread_timers()


CLOCK_RATES = range(500, 1501, 100)
"""The slider's positions, in thousandths of the true clock rate."""


def slow_clock(controller: Controller, words: str) -> None:
    """Slow the selected member's clock by one slider position."""
    slide_clock(controller, -1)


def fast_clock(controller: Controller, words: str) -> None:
    """Speed up the selected member's clock by one slider position."""
    slide_clock(controller, +1)


def slide_clock(controller: Controller, by: int) -> None:
    """Move the selected member's clock slider and display it: `slow ──●──┼───── fast`."""
    session = controller.session.full()
    member = next(one for one in session.view().members if one.id == controller.member)
    now = min(CLOCK_RATES, key=lambda rate: abs(rate - member.clock_rate))
    place = max(0, min(len(CLOCK_RATES) - 1, CLOCK_RATES.index(now) + by))
    rate = CLOCK_RATES[place]
    session.skew(member.id, rate)
    signs = ["┼" if rate == 1000 else "─" for rate in CLOCK_RATES]
    signs[place] = "●"
    controller.notice = f"{member.name}'s clock: slow {''.join(signs)} fast, ×{rate / 1000:g}"


def more(controller: Controller, words: str) -> None:
    """Perform an action that has no dedicated key, or any scene line."""
    if is_line_of_scene(words):
        controller.session.full().act(words)
        return
    act, rest = side_act(words)
    session, member = controller.session, controller.member
    match act:
        case "pause":
            session.full().pause(member)
        case "resume":
            session.full().resume(member)
        case "hold":
            session.hold_gate(member, rest)
        case "open":
            session.open_gate(member, rest)
        case "skew":
            session.full().skew(member, number(rest, "The clock rate (1000 is normal)"))
        case "timer":
            session.full().set_timer(member, number(rest, "The number of ticks"))
        case "transfer":
            session.full().transfer(member, number(rest, "The new leader"))
        case "delete":
            session.full().delete(member, rest)
        case "ctl":
            session.full().ctl(member, rest)
        case "add":
            session.full().add_member(number(rest, "The member to add"))
        case "learner":
            session.full().add_learner(number(rest, "The member to add"))
        case _:
            session.full().remove_member(number(rest, "The member to remove"))


ACTS = {
    act.__name__: act
    for act in (
        *(time_out, crash, restart, cut, heal, drop, hold, duplicate),
        *(lose_next, fail_disk, align_timers, spread_timers, slow_clock, fast_clock, more),
    )
}
