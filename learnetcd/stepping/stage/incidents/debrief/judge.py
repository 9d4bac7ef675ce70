"""The judge of a repair: which commands mattered, the price, and what is left to do.

The review lists the harms and helps, or *consequences*, that appeared during each command. But a
command that merely ran while something happened deserves neither credit nor blame, so each
*finding* about a command rests on a trial (see `trials`):

- It *helped* or *harmed* if it is the latest one without which a consequence is absent.
- It also helped if the incident stays open without it.
- It was *needless* if the repair works without it, with no more harm and at no higher price.
- It was *too early* if it is needless only because it had to be repeated after another command.

One finding needs no trial: a command that destroyed the only copy of the data was *dangerous*, even
if the repair depends on it.

A mistake that the reader has *undone* is judged on the run that they abandoned.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Literal, NamedTuple

from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.simulator.incidents.data_loss import DESTROYED
from learnetcd.stepping.simulator.language.stage_lines import Goal
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.incidents.debrief import mistakes
from learnetcd.stepping.stage.incidents.debrief.trials import Trials
from learnetcd.stepping.stage.incidents.goals import holds
from learnetcd.stepping.stage.incidents.review import ReviewedCommand, find_lasting

MAX_TRIALS = 12
"""The limit of each search, because a trial can take as long as the reader's own repair did."""

PREPARATION = re.compile(r"\s*(?:sudo )?(?:mkdir |cd |export |\w+=(?:\S*$|[$`'\"]))")
"""A command that changes only the shell's folders or variables, which the review cannot see."""

NEEDED = "The repair does not work without this command."
NEEDLESS = "The repair works without this command."
REPEATED = "It worked only when you repeated it, after another step of the repair."
EARLIER_COPY = "That deleted one copy of the data, and a later command destroyed the last one."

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

_Causes = dict[Goal, ReviewedCommand]
"""The command that caused each consequence."""


class DebriefFinding(NamedTuple):
    """What the reader is told about one of their commands."""

    command: ReviewedCommand
    kind: Literal["helped", "harmed", "dangerous", "early", "needless", "undone"]
    sentence: str


class Debrief(NamedTuple):
    """The verdict on a repair. `prices` and `afterward` are empty until it has succeeded."""

    findings: tuple[DebriefFinding, ...] = ()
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
        self._causes: dict[tuple[ReviewedCommand, ...], _Causes] = {}
        self._abandoned: dict[tuple[ReviewedCommand, ...], Trials] = {}
        self._mistakes: dict[tuple[ReviewedCommand, ...], list[DebriefFinding]] = {}

    def remember_attempt(self, review: Sequence[ReviewedCommand]) -> None:
        """Keep the current run, because the reader is about to undo some of it."""
        attempt = tuple(review)
        if not any(known[: len(attempt)] == attempt for known in self._abandoned):
            self._abandoned[attempt] = Trials(self._history)

    def undone_mistakes(self, review: Sequence[ReviewedCommand]) -> list[DebriefFinding]:
        """The mistakes of abandoned runs that are no part of the current one, each listed once."""
        current = {(command.step, command.line) for command in review}
        undone = {}
        for attempt, trials in self._abandoned.items():
            if attempt not in self._mistakes:
                self._mistakes[attempt] = list(self._find_mistakes(trials, attempt))
            for finding in self._mistakes[attempt]:
                command = finding.command
                if (command.step, command.line) not in current:
                    undone[command.line, finding.sentence] = finding
        return list(undone.values())

    def debrief(self, review: Sequence[ReviewedCommand], *, is_solved: bool) -> Debrief:
        """Judge the commands that have led to the current step."""
        trials = Trials(self._history)
        findings = list(self._judge_consequences(trials, review))
        judged_steps = {finding.command.step for finding in findings}
        others = [
            command
            for command in review
            if _may_matter(command) and command.step not in judged_steps
        ]
        if is_solved:
            findings += self._judge_necessity(trials, review, others)
            findings = [self._explain(finding, findings) for finding in findings]
        else:
            for command in others:
                if sentence := mistakes.why_too_early(self._history.timeline, command):
                    findings.append(DebriefFinding(command, "early", sentence))
        findings = _with_warnings(findings, review)
        findings.sort(key=lambda finding: finding.command.step)
        if not is_solved:
            return Debrief(tuple(findings))
        world = self._history.timeline.world
        tasks = (*AFTERWARD, *self._incident.afterward)
        afterward = tuple(task.text for task in tasks if holds(task, world))
        return Debrief(tuple(findings), self._prices(world), afterward)

    def _explain(
        self, finding: DebriefFinding, findings: Sequence[DebriefFinding]
    ) -> DebriefFinding:
        """Add what a needless command has caused. Other findings say that already."""
        if finding.kind != "needless":
            return finding
        timeline = self._history.timeline
        command = finding.command
        if sentence := mistakes.why_too_early(timeline, command):
            return DebriefFinding(command, "early", sentence)
        if _is_repeated_after_help(command, findings):
            return DebriefFinding(command, "early", REPEATED)
        outcome = mistakes.describe_setback(timeline, command, self._goals)
        if not outcome:
            outcome = mistakes.describe_obstacle(timeline, command, self._goals)
        return DebriefFinding(command, "needless", f"{NEEDLESS} {outcome}".strip())

    def _find_mistakes(
        self, trials: Trials, review: Sequence[ReviewedCommand]
    ) -> Iterator[DebriefFinding]:
        """Find the commands of an abandoned run that did or risked harm, or came too early."""
        findings = _with_warnings(self._judge_consequences(trials, review), review)
        judged = {finding.command.step: finding for finding in findings}
        timeline = trials.original()
        for command in review:
            if finding := judged.get(command.step):
                if finding.kind in ("harmed", "dangerous"):
                    yield DebriefFinding(command, "undone", finding.sentence)
            elif command.is_change:
                if sentence := mistakes.why_too_early(timeline, command):
                    yield DebriefFinding(command, "undone", f"Too early. {sentence}")
                elif sentence := mistakes.describe_setback(timeline, command, self._goals):
                    yield DebriefFinding(command, "undone", sentence)

    def _judge_consequences(
        self, trials: Trials, review: Sequence[ReviewedCommand]
    ) -> Iterator[DebriefFinding]:
        """Move each consequence from the command during which it appeared to its cause."""
        judged = {command: replace(command, harms=(), helps=()) for command in review}
        for count, command in enumerate(review, 1):
            causes = self._cached_causes(trials, tuple(review[:count]))
            for consequence, cause in causes.items():
                judged[cause] = _with_consequence(judged[cause], consequence, seen_during=command)
        for command in judged.values():
            if command.effect != "none":
                yield DebriefFinding(command, command.effect, command.sentence)

    def _cached_causes(self, trials: Trials, review: tuple[ReviewedCommand, ...]) -> _Causes:
        """Like `_find_causes`, but a new command does not repeat the trials of earlier ones."""
        if review not in self._causes:
            self._causes[review] = _find_causes(trials, review)
        return self._causes[review]

    def _judge_necessity(
        self, trials: Trials, review: Sequence[ReviewedCommand], others: list[ReviewedCommand]
    ) -> Iterator[DebriefFinding]:
        """Omit as many of the commands without a finding as possible, and credit the rest."""
        omitted = self._find_detour(trials, review, others)
        needed: list[ReviewedCommand] = []
        remaining = [command for command in others if command not in omitted]
        for command in remaining[:MAX_TRIALS]:
            outcome = self._try_without(trials, review, [*omitted, command])
            if outcome == "works":
                omitted.append(command)
            elif outcome == "fails":
                needed.append(command)
        for command in omitted:
            if command.is_operation:
                yield DebriefFinding(command, "needless", NEEDLESS)
        # Every trial fails if a part of the repair was not typed, but done with keys or clicks.
        if needed and (omitted or self._try_without(trials, review, []) == "works"):
            for command in needed:
                yield DebriefFinding(command, "helped", NEEDED)

    def _find_detour(
        self, trials: Trials, review: Sequence[ReviewedCommand], others: list[ReviewedCommand]
    ) -> list[ReviewedCommand]:
        """Return several of the `others` that can be omitted together, or else none.

        A detour, such as replacing a healthy member, can be omitted only as a whole.
        """
        operations = [command for command in others if command.is_operation]
        for group in (others, operations):
            if len(group) > 1 and self._try_without(trials, review, group) == "works":
                return list(group)
        return []

    def _try_without(
        self, trials: Trials, review: Sequence[ReviewedCommand], omitted: Sequence[ReviewedCommand]
    ) -> Literal["works", "costs more", "fails"]:
        """Run the repair without some commands, and compare its outcome with the real one."""
        first = min((review.index(command) for command in omitted), default=0)
        trial = trials.run(review[first:], omitted).timeline
        if not all(holds(goal, trial.world) for goal in self._goals):
            return "fails"
        new_harms = self._new_harms(trial, review, since=review[first].step)
        if any(harm in goal.never for goal in self._goals for harm in new_harms):
            return "fails"
        real_prices = self._prices(self._history.timeline.world)
        new_prices = set(self._prices(trial.world)) - set(real_prices)
        if new_harms or new_prices:
            return "costs more"
        return "works"

    def _new_harms(
        self, trial: Timeline, review: Sequence[ReviewedCommand], since: int
    ) -> tuple[Goal, ...]:
        """The harms that appear in a trial after a step, but that the real repair avoided."""
        real_harms = {harm for command in review for harm in command.harms}
        avoided = [harm for harm in self._incident.harms if harm not in real_harms]
        start = trial.world_at(since)
        absent_at_start = [harm for harm in avoided if not holds(harm, start)]
        return _observed_in(trial, absent_at_start, since)

    def _prices(self, world: World) -> tuple[str, ...]:
        """The drawbacks of a repair, without the general ones that existed at the alert."""
        alert = self._history.timeline.world_at(self._history.setup_steps)
        prices = [price for price in PRICES if not holds(price, alert)]
        prices += self._incident.prices
        return tuple(price.text for price in prices if holds(price, world))


def _with_warnings(
    findings: Iterable[DebriefFinding], review: Sequence[ReviewedCommand]
) -> list[DebriefFinding]:
    """Warn of the commands that led to the loss of the only copy, instead of crediting them."""
    by_step = {finding.command.step: finding for finding in findings}
    losses = (command.step for command in review if command.warning == DESTROYED)
    last_loss = max(losses, default=0)
    for command in review:
        warning = command.warning
        if not warning and command.deletes_data and command.step < last_loss:
            warning = EARLIER_COPY
        if not warning:
            continue
        finding = by_step.get(command.step)
        if finding and finding.kind == "harmed":
            by_step[command.step] = finding._replace(sentence=f"{finding.sentence} {warning}")
        else:
            by_step[command.step] = DebriefFinding(command, "dangerous", warning)
    return list(by_step.values())


def _may_matter(command: ReviewedCommand) -> bool:
    return command.is_change or PREPARATION.match(command.line) is not None


def _is_repeated_after_help(command: ReviewedCommand, findings: Sequence[DebriefFinding]) -> bool:
    """Whether the same line helped later, but only after another command had."""
    helpful = [finding.command for finding in findings if finding.kind == "helped"]
    helpful.sort(key=lambda other: other.step)
    later_lines = [other.line for other in helpful if other.step > command.step]
    return command.line in later_lines[1:]


def _with_consequence(
    cause: ReviewedCommand, consequence: Goal, seen_during: ReviewedCommand
) -> ReviewedCommand:
    """Return a command with one more harm or help, extended to the step by which that appeared."""
    extended = replace(cause, last_step=seen_during.last_step)
    if consequence in seen_during.harms:
        return replace(extended, harms=(*cause.harms, consequence))
    return replace(extended, helps=(*cause.helps, consequence))


def _find_causes(trials: Trials, review: Sequence[ReviewedCommand]) -> _Causes:
    """Find the cause of each consequence that appeared during the last command.

    The search omits ever more changes, the latest first, until those consequences disappear.
    """
    causes: _Causes = {}
    unexplained = review[-1].harms + review[-1].helps
    changes = [command for command in reversed(review) if command.is_change]
    for count, change in enumerate(changes[:MAX_TRIALS], 1):
        if not unexplained:
            break
        trial = trials.run(review[review.index(change) :], without=changes[:count]).timeline
        remaining = _observed_in(trial, unexplained, since=change.step)
        for consequence in unexplained:
            if consequence not in remaining:
                causes[consequence] = change
        unexplained = remaining
    return causes


def _observed_in(trial: Timeline, consequences: Sequence[Goal], since: int) -> tuple[Goal, ...]:
    """The consequences that hold for a while after a step of a trial, or hold at its end."""
    decisions = trial.decisions_between(since, trial.step)
    return find_lasting(trial.world_at(since), decisions, consequences)
