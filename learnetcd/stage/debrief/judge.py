"""The judge of a repair: which commands mattered, the price, and what is left to do.

A command that merely ran while something happened deserves neither credit nor blame, so each claim
rests on a trial (see `trials`):

- It *helped* or *harmed* if it is the latest one without which a finding of the review is absent.
- It also helped if the incident stays open without it.
- It was *needless* if the repair works without it, with no more harm and at no higher price.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Literal, NamedTuple

from learnetcd.session.run_tree import History
from learnetcd.simulator.language.stage_lines import Goal
from learnetcd.simulator.world import World
from learnetcd.stage.debrief.trials import Trials
from learnetcd.stage.goals import holds
from learnetcd.stage.review import ReviewedCommand, find_lasting

MAX_TRIALS = 12
"""The limit of each search, because a trial can take as long as the reader's own repair did."""

PREPARATION = re.compile(r"\s*(?:sudo )?(?:mkdir |cd |export |\w+=(?:\S*$|[$`'\"]))")
"""A command that changes only the shell's folders or variables, which the review cannot see."""

NEEDED = "The repair does not work without this command."
NEEDLESS = "The repair works without this command."

PRICES = (
    Goal(
        "If the leader crashes, writes now stop for a whole election timeout: more than 5 s.",
        "min(voters.election_timeout_ms) > 5000",
    ),
    Goal(
        "The members have different election timeouts, so the shortest one decides who leads.",
        "min(voters.election_timeout_ms) < max(voters.election_timeout_ms)",
    ),
    Goal(
        "An even number of voters needs a larger quorum, and survives no more failures.",
        "len(voters.alive) in (4, 6)",
    ),
    Goal(
        "Revisions were reused, so a watcher that resumes can miss changes without an error.",
        "leader and not no revision is reused",
    ),
)
AFTERWARD = (
    Goal(
        "Take --force-new-cluster out of the unit file, or the next restart drops the others.",
        "max(voters.forced)",
    ),
    Goal("Start or remove the member that is listed but not running.", "not min(voters.alive)"),
    Goal(
        "Do not rely on your copy of a running member's database: it can be torn or lack writes.",
        "live copy exists",
    ),
)
"""These two tables hold for any repair of any incident."""


class Finding(NamedTuple):
    """What the reader is told about one of their commands."""

    command: ReviewedCommand
    kind: Literal["helped", "harmed", "needless"]
    sentence: str


class Debrief(NamedTuple):
    """The verdict on a repair. `prices` and `afterward` are empty until it has succeeded."""

    findings: tuple[Finding, ...] = ()
    prices: tuple[str, ...] = ()
    afterward: tuple[str, ...] = ()


class Judge:
    """Judges the commands of one history, and remembers the causes that it has found."""

    def __init__(self, history: History) -> None:
        scene = history.origin.scene
        assert scene is not None
        assert scene.incident is not None
        self._history = history
        self._goals = scene.goals
        self._incident = scene.incident
        self._causes: dict[tuple[ReviewedCommand, ...], dict[Goal, ReviewedCommand]] = {}
        """A cache of `_find_causes`, for each prefix of a review."""

    def debrief(self, review: Sequence[ReviewedCommand], *, is_solved: bool) -> Debrief:
        """Judge the commands that have led to the current step."""
        trials = Trials(self._history)
        findings = list(self._judge_effects(trials, review))
        if not is_solved:
            return Debrief(tuple(findings))
        judged_steps = {finding.command.step for finding in findings}
        others = [
            command
            for command in review
            if _may_matter(command) and command.step not in judged_steps
        ]
        findings += self._judge_necessity(trials, review, others)
        findings.sort(key=lambda finding: finding.command.step)
        world = self._history.timeline.world
        tasks = (*AFTERWARD, *self._incident.afterward)
        afterward = tuple(task.text for task in tasks if holds(task, world))
        return Debrief(tuple(findings), self._prices(world), afterward)

    def _judge_effects(
        self, trials: Trials, review: Sequence[ReviewedCommand]
    ) -> Iterator[Finding]:
        """Move each finding of the review to the command that caused it."""
        judged = {command: replace(command, harms=(), helps=()) for command in review}
        for count, command in enumerate(review, 1):
            so_far = tuple(review[:count])
            if so_far not in self._causes:
                self._causes[so_far] = _find_causes(trials, so_far)
            for effect, cause in self._causes[so_far].items():
                old = replace(judged[cause], last_step=command.last_step)
                if effect in command.harms:
                    judged[cause] = replace(old, harms=(*old.harms, effect))
                else:
                    judged[cause] = replace(old, helps=(*old.helps, effect))
        for command in judged.values():
            if command.effect != "none":
                yield Finding(command, command.effect, command.sentence)

    def _judge_necessity(
        self, trials: Trials, review: Sequence[ReviewedCommand], others: list[ReviewedCommand]
    ) -> Iterator[Finding]:
        """Omit as many of the commands without a finding as possible, and credit the rest."""
        omitted: list[ReviewedCommand] = []
        needed: list[ReviewedCommand] = []
        # A detour, such as replacing a healthy member, can be omitted only as a whole.
        operations = [command for command in others if command.is_operation]
        for group in (others, operations):
            if len(group) > 1 and self._try_without(trials, review, group) == "works":
                omitted += group
                break
        remaining = [command for command in others if command not in omitted]
        for command in remaining[:MAX_TRIALS]:
            outcome = self._try_without(trials, review, [*omitted, command])
            if outcome == "works":
                omitted.append(command)
            elif outcome == "fails":
                needed.append(command)
        for command in omitted:
            if command.is_operation:
                yield Finding(command, "needless", NEEDLESS)
        # Every trial fails if a part of the repair was not typed, but done with keys or clicks.
        if needed and (omitted or self._try_without(trials, review, []) == "works"):
            for command in needed:
                yield Finding(command, "helped", NEEDED)

    def _try_without(
        self, trials: Trials, review: Sequence[ReviewedCommand], omitted: Sequence[ReviewedCommand]
    ) -> Literal["works", "costs more", "fails"]:
        """Run the repair without some commands, and compare its outcome with the real one."""
        first = min((review.index(command) for command in omitted), default=0)
        timeline = trials.run(review[first:], omitted).timeline
        if not all(holds(goal, timeline.world) for goal in self._goals):
            return "fails"
        step = review[first].step
        world = timeline.world_at(step)
        done = {harm for command in review for harm in command.harms}
        avoided = [
            harm for harm in self._incident.harms if harm not in done and not holds(harm, world)
        ]
        # This also advances `world` to the end of the trial, where the prices are compared.
        new_harms = find_lasting(world, timeline.decisions_between(step, timeline.step), avoided)
        if any(harm in goal.never for goal in self._goals for harm in new_harms):
            return "fails"
        new_prices = set(self._prices(world)) - set(self._prices(self._history.timeline.world))
        if new_harms or new_prices:
            return "costs more"
        return "works"

    def _prices(self, world: World) -> tuple[str, ...]:
        """The drawbacks of a repair, without the general ones that existed at the alert."""
        alert = self._history.timeline.world_at(self._history.setup_steps)
        prices = [price for price in PRICES if not holds(price, alert)]
        prices += self._incident.prices
        return tuple(price.text for price in prices if holds(price, world))


def _may_matter(command: ReviewedCommand) -> bool:
    return command.is_change or PREPARATION.match(command.line) is not None


def _find_causes(trials: Trials, review: Sequence[ReviewedCommand]) -> dict[Goal, ReviewedCommand]:
    """Find the command that caused each finding of the last command.

    The search omits ever more changes, the latest first, until those findings disappear.
    """
    causes: dict[Goal, ReviewedCommand] = {}
    unexplained = review[-1].findings
    changes = [command for command in reversed(review) if command.is_change]
    for count, change in enumerate(changes[:MAX_TRIALS], 1):
        if not unexplained:
            break
        timeline = trials.run(review[review.index(change) :], changes[:count]).timeline
        decisions = timeline.decisions_between(change.step, timeline.step)
        remaining = find_lasting(timeline.world_at(change.step), decisions, unexplained)
        for finding in unexplained:
            if finding not in remaining:
                causes[finding] = change
        unexplained = remaining
    return causes
