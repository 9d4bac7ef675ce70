"""On call: what the reader of an incident may see so far, and what they can ask for.

They start with the symptoms. The hints come one at a time, followed by a repair that works. If
their own attempt has met a new obstacle, the next hint names that instead. The incident's
cause appears when they ask what is really happening, or once they have solved the incident.

So does the *debrief*, whose *findings* say what came of their commands, including undone mistakes,
and whose *prices* say what the repair has cost. The *film* shows the same moments on the stage.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.stepping.playground.graph import ClientGraph, Mark, client_graph
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage.incidents.debrief.judge import Debrief, DebriefFinding, Judge
from learnetcd.stepping.stage.incidents.film import Shot, build_film
from learnetcd.stepping.stage.incidents.incident import (
    INCIDENTS,
    IncidentView,
    ReviewedCommand,
    incident_view,
)
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.tasks import GoalStatus

ACTIONS = ("hint", "undo", "reveal", "start_over")

WELCOME = (
    "S1 listens on 127.0.0.1:2379, S2 on 2381, and so on. "
    "Look around with `etcdctl`, `curl` and `logs S1`; `help` lists everything. "
    "Time passes only when you run a command, such as `sleep 5`. If you are stuck, type `hint`."
)
FIRST_COMMAND = "etcdctl endpoint status --cluster -w table"
NODE_WELCOME = (
    "You are root on cp1, the only control plane node of a kubeadm cluster. "
    "Look around with `kubectl`, `crictl` and `ls /etc/kubernetes`; `help` lists everything. "
    "Time passes only when you run a command, such as `sleep 5`. If you are stuck, type `hint`."
)
NODE_FIRST_COMMAND = "kubectl get deployments"

SPANS_MS = (10_000, 20_000, 30_000, 60_000)
"""The graph has the first of these that covers the whole run."""

LABELS = {
    "helped": "✓ Helped",
    "harmed": "✗ Harmed",
    "dangerous": "! Dangerous",
    "early": "~ Too early",
    "needless": "~ Needless",
    "undone": "✗ Undone",
}
UNINFORMATIVE = re.compile(r"sudo|time|systemctl|etcd[cu]tl|[^a-zA-Z].*|.*[=:].*")
"""The words of a command that its label leaves out: common programs, flags, paths and URLs."""


class IncidentNote(NamedTuple):
    """A hint or a finding."""

    kind: str
    label: str
    text: str


@dataclass(frozen=True, slots=True)
class OnCallView:
    """Everything that a view of an incident shows, apart from the prompt and the film."""

    heading: str
    clock: str
    title: str
    text: str
    graph: ClientGraph
    goals: tuple[GoalStatus, ...]
    notes: tuple[IncidentNote, ...]
    hint_label: str
    """What the next request for a hint gives; empty if there is nothing left."""
    is_solved: bool
    is_revealed: bool
    can_undo: bool
    following: str
    """The name of the next incident, if any."""
    welcome: str = WELCOME
    first_command: str = FIRST_COMMAND


class OnCall:
    """One reader's attempt at the incident of a session."""

    def __init__(self, session: Session) -> None:
        self.session = session
        self.history = session.history
        self.is_revealed = False
        self._hint_count = 0
        self._hint_step = 0
        """The step at which the reader last asked for a hint."""
        self._named_obstacle = ""
        self._hints_before_obstacle = 0
        self._save_warning: str | None = None
        self._judge = Judge(self.history)
        self._film: list[Beat] = []
        self._film_key: tuple[object, ...] = ()
        self._debriefs: dict[tuple[object, ...], Debrief] = {}

    def do(self, action: str) -> None:
        """Perform one of `ACTIONS`."""
        incident = self._incident()
        if action == "hint":
            self._give_hint(incident)
        elif action == "reveal":
            self.is_revealed = not self.is_revealed
        elif self.history.timeline.step <= incident.opening_step:
            raise UserError("There is nothing to undo.")
        else:
            self._judge.remember_attempt(incident.review)
            if action == "undo" and incident.review:
                self.session.seek(incident.review[-1].step - 1)
            else:  # start over
                self.session.seek(incident.opening_step)
            self._hint_step = min(self._hint_step, self.history.timeline.step)

    def view(self) -> OnCallView:
        """The incident at the session's current step."""
        incident = self._incident()
        world = self.history.timeline.world
        elapsed_ms = world.now - self._alert_ms(incident)
        minutes, seconds = divmod(elapsed_ms // 1000, 60)
        span_ms = next((span for span in SPANS_MS if span >= world.now), SPANS_MS[-1])
        debrief = self._visible_debrief(incident)
        notes = [*self._notes(incident)]
        if incident.is_solved and (problem := self._save(incident)):
            notes.append(IncidentNote("", "Progress.", problem))
        marks = [Mark(finding.command.at_ms, _label(finding)) for finding in debrief.findings]
        text = "" if incident.is_solved else incident.alert_text
        welcome = NODE_WELCOME if world.node else WELCOME
        first_command = NODE_FIRST_COMMAND if world.node else FIRST_COMMAND
        return OnCallView(
            heading=_heading(incident.name),
            clock=f"{minutes:02}:{seconds:02}",
            title=_title(incident, debrief),
            text=text,
            graph=client_graph(world, span_ms, marks),
            goals=incident.goals,
            notes=tuple(notes),
            hint_label=self._hint_label(incident),
            is_solved=incident.is_solved,
            is_revealed=self.is_revealed,
            can_undo=world.step > incident.opening_step,
            following=_next_incident(incident.name),
            welcome=welcome,
            first_command=first_command,
        )

    def film(self) -> list[Beat]:
        """The cluster at the alert, after each command that has a finding, and now."""
        shots = self._shots(self._incident())
        cache_key = (self.history.timeline.branch, *shots)
        if cache_key != self._film_key:
            self._film = build_film(self.history, shots)
            self._film_key = cache_key
        return self._film

    def _save(self, incident: IncidentView) -> str:
        """Record a solved incident in the course's progress, once. Return any warning."""
        if self._save_warning is None and self.history.save_incident:
            self._save_warning = self.history.save_incident(incident.name)
        return self._save_warning or ""

    def _shots(self, incident: IncidentView) -> list[Shot]:
        """Choose the steps that the film shows, each with its caption."""
        timeline = self.history.timeline
        shots = [Shot(incident.opening_step, incident.cause, "alert")]
        findings, prices, afterward = self._debrief(incident)
        for finding in findings:
            command = finding.command
            step = max(command.last_step, shots[-1].step)  # an earlier effect may have come late
            shots.append(Shot(step, finding.sentence, _label(finding), f"$ {command.line}"))
        if incident.is_solved:
            for command, _, sentence in self._judge.undone_mistakes(incident.review):
                caption = f"You undid `{command.line}`. {sentence}"
                shots.append(Shot(timeline.step, caption, "undone"))
            shots += [Shot(timeline.step, text, "price") for text in prices]
            shots += [Shot(timeline.step, text, "to do") for text in afterward]
            shots.append(Shot(timeline.step, incident.prevention, "resolved"))
        elif shots[-1].step < timeline.step:
            missing = next(goal.text for goal in incident.goals if not goal.is_reached)
            shots.append(Shot(timeline.step, f"The cluster now. Open goal: {missing}.", "now"))
        return shots

    def _incident(self) -> IncidentView:
        incident = incident_view(self.session)
        assert incident is not None
        return incident

    def _alert_ms(self, incident: IncidentView) -> int:
        return min(self.history.time_of(incident.opening_step), self.history.timeline.world.now)

    def _give_hint(self, incident: IncidentView) -> None:
        self._hint_step = self.history.timeline.step
        if self._is_obstacle_next(incident):
            self._named_obstacle = incident.obstacle
            self._hints_before_obstacle = self._hint_count
        else:
            self._hint_count += 1

    def _is_obstacle_next(self, incident: IncidentView) -> bool:
        """Whether the next hint names what blocks the reader's own attempt."""
        if incident.obstacle in ("", self._named_obstacle):
            return False
        return incident.is_obstacle_new or self._hint_count >= len(incident.hints)

    def _hint_label(self, incident: IncidentView) -> str:
        if self._is_obstacle_next(incident):
            return "Hint: why not?"
        if incident.is_solved or self._hint_count > len(incident.hints):
            return ""
        if self._hint_count == len(incident.hints):
            return "Show a repair"
        return "Next hint" if self._hint_count else "Hint"

    def _help_so_far(self, incident: IncidentView) -> list[IncidentNote]:
        """Return the hints and the warnings, the newest last. A small screen shows only that."""
        hints = self._hints(incident)
        if self.is_revealed:  # the debrief has the warnings
            return hints
        warned = [command for command in incident.review if command.warning]
        older = [_warning(command) for command in warned if command.step <= self._hint_step]
        newer = [_warning(command) for command in warned if command.step > self._hint_step]
        return [*older, *hints, *newer]

    def _hints(self, incident: IncidentView) -> list[IncidentNote]:
        """Return the hints given so far, in order. An obstacle disappears once it is removed."""
        hints = incident.hints[: self._hint_count]
        notes = [IncidentNote("", f"Hint {number}.", hint) for number, hint in enumerate(hints, 1)]
        if self._hint_count > len(incident.hints):
            lines = "".join(f"\n`{line}`" for line in incident.repair)
            notes.append(IncidentNote("", "One repair, from the start:", lines))
        if incident.obstacle and incident.obstacle == self._named_obstacle:
            notes.insert(self._hints_before_obstacle, IncidentNote("", "Hint.", incident.obstacle))
        return notes

    def _debrief(self, incident: IncidentView) -> Debrief:
        """Judge the reader's commands. The result is cached until another notable one runs."""
        notable = [command for command in incident.review if command.is_change or command.findings]
        key = (self.history.timeline.branch, incident.is_solved, *notable)
        if key not in self._debriefs:
            self._debriefs[key] = self._judge.debrief(incident.review, is_solved=incident.is_solved)
        return self._debriefs[key]

    def _visible_debrief(self, incident: IncidentView) -> Debrief:
        """Return the debrief, or an empty one as long as it would give the cause away."""
        if incident.is_solved or self.is_revealed:
            return self._debrief(incident)
        return Debrief()

    def _notes(self, incident: IncidentView) -> Iterator[IncidentNote]:
        if not incident.is_solved:
            yield from self._help_so_far(incident)
        if incident.is_solved or self.is_revealed:
            yield IncidentNote("cause", "The cause.", incident.cause)
        findings, prices, afterward = self._visible_debrief(incident)
        yield from (IncidentNote("price", "The price.", text) for text in prices)
        if afterward:
            yield IncidentNote("afterward", "Left to do.", " ".join(afterward))
        if incident.is_solved or self.is_revealed:
            undone = self._judge.undone_mistakes(incident.review)
            for command, kind, sentence in (*undone, *findings):
                yield IncidentNote(kind, f"{LABELS[kind]}:", f"`{command.line}`\n{sentence}")
        if incident.is_solved and incident.prevention:
            yield IncidentNote("", "Next time.", incident.prevention)


def _warning(command: ReviewedCommand) -> IncidentNote:
    """A destroyed copy gives nothing away, so its warning does not wait for the debrief."""
    text = f"`{command.line}`\n{command.warning}"
    return IncidentNote("dangerous", f"{LABELS['dangerous']}:", text)


def _heading(name: str) -> str:
    if name not in INCIDENTS:
        return "On call"
    return f"Incident {INCIDENTS.index(name) + 1} of {len(INCIDENTS)}"


def _next_incident(name: str) -> str:
    if name not in INCIDENTS[:-1]:
        return ""
    return INCIDENTS[INCIDENTS.index(name) + 1]


def _title(incident: IncidentView, debrief: Debrief) -> str:
    if not incident.is_solved:
        return incident.alert_title
    if debrief.prices or any(finding.kind == "harmed" for finding in debrief.findings):
        return f"Resolved, at a price: {incident.alert_title}"
    return f"Resolved: {incident.alert_title}"


def _label(finding: DebriefFinding) -> str:
    """`etcdctl --endpoints=... alarm disarm` becomes `✓ alarm disarm`."""
    _, _, line = finding.command.line.rpartition("; do ")  # of a loop, keep the body
    line, _, _ = line.partition("$(")
    # `etcd ... --name S2` becomes `start S2`, and `etcd@S2.service` becomes `S2`.
    line = re.sub(r"(?<![\w.])etcd .*--name[= ]", "start ", line)
    words = re.sub(r"etcd@|\.service", "", line).split()
    informative = [word for word in words if not UNINFORMATIVE.fullmatch(word)]
    if not informative:
        informative = [word.partition("=")[0] for word in words]
    summary = " ".join(informative[:2])
    symbol, _, _ = LABELS[finding.kind].partition(" ")
    return f"{symbol} {summary}"
