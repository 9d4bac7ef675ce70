"""The sandbox: a cluster that runs for as long as the reader watches.

Unlike a session, it keeps no list of its decisions, and so its memory does not grow. Undo returns
to a copy of the world, and a link holds the settings instead of the run. The members take
snapshots and their store is compacted, as in production.
"""

import json
from collections import deque
from dataclasses import dataclass, replace

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.raft import messages
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest
from learnetcd.stepping.playground.goals import GOALS, Goal, Outcome
from learnetcd.stepping.playground.graph import Mark
from learnetcd.stepping.playground.settings import LOAD, VALUES, MemberSettings, Settings
from learnetcd.stepping.playground.timings import Timings
from learnetcd.stepping.prompt.cluster.faults import is_scene_command, needs_shell
from learnetcd.stepping.prompt.cluster.monitor import Monitor
from learnetcd.stepping.prompt.shell.shell import PS1, Shell
from learnetcd.stepping.simulator import calls, world_queries
from learnetcd.stepping.simulator.decisions import Cut, Decision, Drop, Heal, TypeLine
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.share import make_share_code, read_code
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell.syntax import ShellError

MEMORY_MS = 60_000
"""Requests and revisions are kept for at least this long."""
STEADY_MS = 500
"""How long the reader sees the effect of a change before a goal explains it."""
MAX_STEPS = 20_000
"""The limit for one call of `advance`, because a shell loop can act without letting time pass."""
MAX_MARKS = 20

KINDS: dict[type[messages.Message], str] = {
    messages.Heartbeat: "heartbeat",
    messages.InstallSnapshot: "entry",
    messages.RequestVote: "vote",
    messages.RequestPreVote: "vote",
    messages.RequestVoteReply: "ballot",
    messages.RequestPreVoteReply: "ballot",
}


@dataclass(frozen=True, slots=True)
class SandboxFlight:
    """A message that is worth drawing."""

    kind: str
    sender: int
    receiver: int
    sent_ms: int
    arrives_ms: int
    is_lost: bool


class Sandbox:
    """A running cluster, with its prompt and the reader's goals."""

    def __init__(self, setup: Setup, decisions: list[Decision]) -> None:
        """Continue a run under a steady load."""
        self.reached: list[Goal] = []
        """The goals that have been reached, in that order."""
        self.undo_stack: deque[tuple[World, tuple[Mark, ...]]] = deque(maxlen=20)
        self.shell = Shell()
        self.lines_run = 0
        self._typed: deque[str] = deque()
        self._start(setup, decisions)

    @staticmethod
    def open(code: str = "", step: int | None = None) -> Sandbox:
        """Open a share code at a step, or else a healthy cluster."""
        if code:
            timeline, _ = read_code(code).play_until_divergence()
            return Sandbox(timeline.setup, timeline.decisions()[:step])
        timeline = Settings().start()
        return Sandbox(timeline.setup, timeline.decisions())

    def share_code(self) -> str:
        """The code of a new cluster that has the present settings."""
        timeline = self.settings.start()
        return make_share_code(timeline.setup, timeline.decisions())

    # -- what the reader does ---------------------------------------------------------------------

    def change(self, name: str, value: int, member: int = 0) -> None:
        """Set one of `VALUES`. The election timeout and the size need a new cluster."""
        if name not in VALUES:
            raise unknown_name_error("setting", name, VALUES)
        if value not in VALUES[name]:
            allowed = ", ".join(map(str, VALUES[name]))
            raise UserError(f"The setting {name} must be one of {allowed}, not {value}.")
        settings = _with_setting(self.settings, name, value, member)
        if name in ("election", "members"):
            self._save_for_undo()
            timeline = settings.start()
            self._start(timeline.setup, timeline.decisions())
        else:
            self._perform(list(settings.decisions()))

    def act(self, line: str) -> None:
        """Run a scene command, such as `crash S1`."""
        self._perform(scene_commands.parse(line).plan(self.world))

    def toggle_link(self, a: int, b: int) -> None:
        """Cut the link between two members, or heal it if it is cut."""
        link = {(a, b), (b, a)}
        cuts = self.world.cuts
        cuts = cuts - link if cuts & link else cuts | link
        decision = Cut(tuple(sorted(cuts))) if cuts else Heal()
        self._perform([decision])

    def type(self, line: str) -> None:
        """Type a line at the prompt. It runs after the earlier ones, while time passes."""
        self._typed.append(line)
        self.advance(50)

    def undo(self) -> None:
        """Go back to the moment before the last change. Commands that are still running end."""
        if self.undo_stack:
            self._enter(*self.undo_stack.pop())

    # -- running ----------------------------------------------------------------------------------

    def advance(self, ms: int) -> None:
        """Let the cluster run."""
        end = self.world.now + ms
        for _ in range(MAX_STEPS):
            shell = self.shell
            world = self.world
            if self._typed and (not shell.is_running_line or self._typed[0] in ("^C", "^Z")):
                self._run_line(self._typed.popleft())
            elif decision := shell.scheduler.wanted_decision():
                self._decide(decision)
            elif world.now < end:
                deadline = min(end, max(world.now + 1, shell.wake_at() or end))
                self._decide(calls.next_decision(world, deadline))
            else:
                break
        self._update()
        self.timings.forget(self.world)
        if self.world.now >= self._compacted_at + MEMORY_MS:
            self._compact()

    def _start(self, setup: Setup, decisions: list[Decision]) -> None:
        self._enter(World(setup), marks=())
        for decision in decisions:
            self._decide(decision)
        if not self.world.load.interval_ms:
            self._decide(LOAD)
        self.settings = Settings.of(self.world)
        self._changed_at = self.world.now

    def _enter(self, world: World, marks: tuple[Mark, ...]) -> None:
        """Switch to another world, with a new shell that keeps only the transcript."""
        transcript = self.shell.transcript
        self.shell = Shell()
        self.shell.transcript = transcript
        self.shell.scheduler.monitor = Monitor(_refuse_replay)
        self.world = world
        self.marks = marks
        self.timings = world.observer = Timings()
        self.flights: deque[SandboxFlight] = deque(maxlen=200)
        self.explanation = ""
        """The explanation of a goal that the present settings reach."""
        self.settings = Settings.of(world)
        self._changed_at = world.now
        self._deposed = 0
        self._last_leader = self.settings.leader
        self._compacted_at = world.now
        self._revision_to_compact = 0
        """The store's revision at the time of the last compaction."""

    def _save_for_undo(self) -> None:
        self.undo_stack.append((self.world.fork(), self.marks))

    def _perform(self, decisions: list[Decision]) -> None:
        """Execute all of the decisions as one undoable change, or none if one is invalid."""
        trial = self.world.fork()
        for decision in decisions:
            trial.decide(decision)  # fail before changing anything
        self._save_for_undo()
        for decision in decisions:
            self._decide(decision)
        self._update()

    def _run_line(self, line: str) -> None:
        self.lines_run += 1
        if self.shell.is_reading or needs_shell(line, self.world) or not is_scene_command(line):
            self._save_for_undo()
            self._decide(TypeLine(json.dumps(line)))
            return
        self.shell.transcript.add("command", line, PS1)
        try:
            self.act(line)
        except UserError as error:
            self.shell.transcript.add("error", str(error))

    def _decide(self, decision: Decision) -> None:
        """Execute a decision, show it to the shell, and record the messages that it sends."""
        world = self.world
        shell = self.shell
        world.decide(decision)
        if shell.scheduler.tasks or shell.is_running_line or isinstance(decision, TypeLine):
            shell.observe(decision, world)
        for packet in world.network.packets.values():
            if packet.sent_in == world.step and (kind := self._flight_kind(packet)):
                is_lost = isinstance(world.arrival(packet), Drop)
                flight = SandboxFlight(kind, *packet.link, world.now, packet.arrives_at, is_lost)
                self.flights.append(flight)

    def _flight_kind(self, packet: Packet) -> str:
        """Return how a message is drawn, or "" if it is not."""
        message = packet.message
        if isinstance(message, messages.AppendEntries) and message.entries:
            return "entry"
        return "ack" if message in self.timings.acks else KINDS.get(message.__class__, "")

    def _update(self) -> None:
        """Mark what has changed, and test the goals."""
        settings = Settings.of(self.world)
        if settings != self.settings:
            self._record_change(settings)
        write = self.timings.latest
        is_steady = self.world.now >= self._changed_at + STEADY_MS
        if write and write.sent_ms > self._changed_at and is_steady:
            self._check_goals(Outcome(settings, write, self._deposed))

    def _record_change(self, settings: Settings) -> None:
        marks = [Mark(self.world.now, text) for text in settings.changes_since(self.settings)]
        self.marks = (*self.marks, *marks)[-MAX_MARKS:]
        self.settings = settings
        self._changed_at = self.world.now
        self.explanation = ""
        if settings.leader not in (0, self._last_leader):
            is_due_to_disk = _has_stalled_disk(settings, self._last_leader) and not settings.cuts
            self._deposed = self._last_leader if is_due_to_disk else 0
            self._last_leader = settings.leader

    def _check_goals(self, outcome: Outcome) -> None:
        """Explain a goal that the outcome reaches, preferably a new one."""
        for goal in GOALS:
            if not goal.is_reached(outcome):
                continue
            if goal not in self.reached:
                self.reached.append(goal)
                self.explanation = goal.explanation
            elif not self.explanation:
                self.explanation = goal.explanation

    def _compact(self) -> None:
        """Discard the requests and the revisions that are older than `MEMORY_MS`."""
        world = self.world
        leader = self.settings.leader
        revision = self._revision_to_compact
        if not self.shell.scheduler.tasks:  # a command may still need its response
            world.clients.forget(world.now - MEMORY_MS)
        if leader and revision and calls.is_up(world, leader):
            self._decide(calls.submit(world, leader, V3Request(CompactionRequest(revision))))
        self._compacted_at = world.now
        self._revision_to_compact = world_queries.revision(world, leader) if leader else 0


def _with_setting(settings: Settings, name: str, value: int, member: int) -> Settings:
    members = {machine.id: machine for machine in settings.members}
    match name:
        case "loss":
            return replace(settings, loss_percent=value)
        case "election":
            return replace(settings, election_ms=value)
        case "members":
            members = {id_: members.get(id_, MemberSettings(id_)) for id_ in range(1, value + 1)}
        case "disk" if member in members:
            members[member] = replace(members[member], disk_ms=value)
        case "distance" if member in members:
            members[member] = replace(members[member], distance_ms=value)
    return replace(settings, members=tuple(members.values()))


def _has_stalled_disk(settings: Settings, member: int) -> bool:
    """Whether a member is running, but its fsync outlasts the election timeout."""
    return any(
        machine.id == member and machine.is_up and machine.disk_ms >= settings.election_ms
        for machine in settings.members
    )


def _refuse_replay(start: int, end: int) -> list[Decision]:
    """Refuse to give a `Monitor` the past decisions, which a sandbox does not keep."""
    raise ShellError("the sandbox keeps no logs or metrics; the on-call incidents have both")
