"""A failure of the stage on retries as a film, with the clients and each member's values."""

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext, suppress
from dataclasses import replace

from learnetcd.checks.raft_lab.film import Film, verdict
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.retries.model import MEMBERS, Append, Step
from learnetcd.checks.raft_lab.retries.reporter import Reporter, tile_text, visible_entries
from learnetcd.checks.raft_lab.retries.runner import RetryFailure
from learnetcd.checks.raft_lab.retries.service import NOBODY, Service
from learnetcd.checks.raft_lab.rules import PropertyError
from learnetcd.tiny.raft import Log, Message
from learnetcd.tiny_stepper.drawing.frames.drawing import Animation
from learnetcd.view_model import code as code_view
from learnetcd.view_model import model
from learnetcd.view_model.model import CLIENT, Waypoint

HALFWAY = 0.5


def record(program: Program, failure: RetryFailure) -> Film:
    """Replay a failure, and record it as a film."""
    camera = Camera(Service(program))
    opening = f"The test “{failure.test.name}” runs your code on our Raft."
    with program.watchdog(), suppress(PropertyError):
        camera.service.start()
        camera.reporter.start()
        camera.add(Step("start", NOBODY, opening, why="Only the events that it needs are left."))
        program.around_call = camera.trace
        camera.service.network.before_delivery = camera.note_delivery
        for event in failure.events:
            camera.service.run(event)
    program.around_call = nullcontext
    advice = _advice(failure)
    caption, _, details = verdict(failure).partition("\n")
    beats = camera.animation.beats
    camera.code = beats[-1].code if beats else None
    camera.add(Step("violation", NOBODY, caption, why=f"{details}\n{advice}".strip()))
    last_frame = replace(beats[-1].after, violation=failure.error.headline)
    beats[-1] = replace(beats[-1], label="fails", after=last_frame)
    fault_beats = len(beats) - 2  # all but the opening and the verdict
    return Film(failure.test.name, beats, fault_beats, advice, failure.rule)


def _advice(failure: RetryFailure) -> str:
    lines = []
    if failure.finding:
        lines.append(failure.finding)
    if failure.rule:
        lines.append(f"Reread {failure.rule}")
    return "\n".join(lines)


class Camera:
    """Adds a beat for each step of a service."""

    def __init__(self, service: Service) -> None:
        self.service = service
        self.animation = Animation(MEMBERS)
        self.reporter = Reporter(service, self.animation)
        self.code: code_view.CodeView | None = None
        """The code that the next beat will show."""
        self.clients: tuple[model.Client, ...] = ()
        self._deliveries: list[tuple[model.Frame, list[Message]]] = []
        """The messages of the current step, each set with the cluster that it left."""
        service.on_step = self.add

    @contextmanager
    def trace(self) -> Iterator[None]:
        """Keep the lines of the latest call, unless the tests are only reading a value."""
        program = self.service.program
        actor = self.service.actor
        calls = list[code_view.Call]()
        try:
            with code_view.record({str(program.path): program.source}) as calls:
                yield
        finally:
            failed = [call for call in calls if call.raised_at][-1:]
            if (actor or failed) and (call := code_view.most_relevant(failed or calls, "")):
                view = code_view.view_of(call, actor, "")
                self.code = view if failed else view.without_decisive_line()

    def note_delivery(self, messages: list[Message]) -> None:
        """Remember the cluster as it is while some messages are in flight."""
        self.reporter.report_departures(messages)
        if messages:
            self._deliveries.append((self._frame(), messages))

    def add(self, step: Step) -> None:
        """Add a beat. A quiet step only updates the picture of the previous one."""
        beats = self.animation.beats
        code = self.code
        self.code = None
        self.reporter.report_step(step)
        flights = list(self._flights(step))
        if step.append:
            self.clients = (self._draw_client(step, step.append),)
        if not step.is_quiet:
            label = f"{step.member} leads" if step.kind == "elected" else ""
            self.animation.add(
                step.kind,
                step.caption,
                self._frame(),
                *flights,
                why=step.why,
                label=label,
                focus=step.member,
            )
            beats[-1] = replace(beats[-1], code=code, occurrences=self.reporter.journal.end_beat())
            if self._deliveries:
                beats[-1] = self._with_deliveries(beats[-1])
                self._deliveries = []
        elif step.member:
            beats[-1] = replace(beats[-1], after=replace(self._frame(), step=len(beats) - 1))

    def _with_deliveries(self, beat: model.Beat) -> model.Beat:
        """Give a beat one hop in which a member acts, and one for each set of messages."""
        hops = len(self._deliveries) + 1
        waypoints = []
        flights = []
        for hop, (frame, messages) in enumerate(self._deliveries, 1):
            waypoints.append(Waypoint(frame, frame))
            for number, message in enumerate(messages):
                drawn = self.animation.message(message, f"{beat.last}-{hop}-{number}")
                if drawn.kind == "entry":
                    drawn = replace(drawn, label="")
                flights.append(_flight(drawn, hop / hops, (hop + 1) / hops))
        return replace(beat, waypoints=tuple(waypoints), flights=tuple(flights))

    def _flights(self, step: Step) -> Iterator[model.Flight]:
        """Yield a client's request in the first hop of a beat, and its response in the second."""
        member = self.animation.ids.get(step.member, 0)
        key = str(len(self.animation.beats))
        if step.kind == "request" and member:
            text = tile_text(step.append)
            request = model.Message(f"request-{key}", "request", CLIENT, member, text, text)
            yield _flight(request, departs=0, arrives=HALFWAY)
        if step.response:
            text = step.response
            response = model.Message(f"response-{key}", "response", member, CLIENT, text, text)
            flight = _flight(response, departs=HALFWAY, arrives=1)
            if step.is_lost:
                flight = replace(flight, end=HALFWAY, fate="lost")
            yield flight

    def _frame(self) -> model.Frame:
        members = []
        for name, member in self.service.members.items():
            raft = member.raft
            log = Log()
            log.snapshot = raft.log.snapshot
            log.entries = visible_entries(self.service, raft.log.entries)
            drawn = self.animation.member(name, raft.role, raft.term, "", log, raft.commit_index)
            notes = tuple(f"{key} = {value!r}" for key, value in member.values.items() if value)
            members.append(replace(drawn, notes=notes))
        return replace(self.animation.frame(members), clients=self.clients)

    def _draw_client(self, step: Step, append: Append) -> model.Client:
        number = self.service.appends.index(append)
        member = self.animation.ids.get(step.member, 1)
        client = model.Client(
            number, member, tile_text(append), "waiting", response="", name=append.client
        )
        if append.is_done:
            return replace(client, state="ok", response=step.response or repr(append.result))
        return client


def _flight(message: model.Message, departs: float, arrives: float) -> model.Flight:
    return model.Flight(message, departs, arrives, start=0, end=1, fate="arrives")
