"""The project `pre-vote`: a member that cannot win starts no election (Ongaro's thesis, §9.6)."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import (
    ELECTION_MS,
    Driver,
    Script,
    require,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command


def rejoin(driver: Driver) -> Script:
    """Let a follower return to a healthy cluster, and then to one without a leader."""
    yield from driver.put("x", "1")
    yield from driver.run(200)
    away, other = driver.followers
    yield from _rejoin_a_leader(driver, away)
    yield from _rejoin_with_an_old_log(driver, away, other)


def _rejoin_a_leader(driver: Driver, away: str) -> Script:
    term = driver.moment.states[away].term
    yield from driver.isolate(away)
    yield from driver.keep_leader(2 * ELECTION_MS, "although it could reach a majority")
    yield Command("heal")
    if (raised := driver.moment.states[away].term) > term:
        cause = f"While cut off, {away} had raised its term from {term} to {raised}"
    else:
        cause = "A poll must change no term, and must fail while a majority has a leader"
        yield from driver.time_out(away)  # its poll arrives before the next heartbeat
    yield from driver.keep_leader(500, f"when {away} returned. {cause}")


def _rejoin_with_an_old_log(driver: Driver, away: str, other: str) -> Script:
    yield from driver.isolate(away)
    yield from driver.put("x", "2")
    old = driver.moment.leader
    term = driver.moment.states[old].term
    yield from driver.crash(old)

    def has_new_term(name: str) -> bool:
        return driver.moment.states[name].term > term

    yield from driver.run(ELECTION_MS, lambda: has_new_term(away) or has_new_term(other))
    for name in away, other:
        require(
            not has_new_term(name), f"{name} raised its term, but it can reach no other member."
        )
    yield Command("heal")
    yield from driver.time_out(away)
    yield from driver.run(4 * ELECTION_MS, lambda: has_new_term(away))
    require(
        has_new_term(away),
        f"{old} has been down for over 10 s, but {away} and {other} have held no election. "
        "A member that no longer hears from its leader must say yes to a poll.",
    )
    require(
        driver.moment.states[away].voted_for != away,
        f"{away} started an election that it cannot win: its log lacks x=2, which {other} has.",
    )
    yield from driver.get("x", "2")
