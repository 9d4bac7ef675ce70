"""The driver: the actions of which a scenario consists. Each yields the commands to perform.

They wait for events, and not for a number of steps, so that they fit any correct design.
"""

from collections.abc import Callable, Generator, Iterator, Mapping
from dataclasses import replace
from http import HTTPStatus
from typing import NamedTuple

from learnetcd.tiny_stepper.narration.beats.moment import Command, Moment, Written, finishing
from learnetcd.tiny_stepper.runs.long_beats import write_caption
from learnetcd.tiny_stepper.runs.replay import find_obstacle
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.simulator.client import CLIENT, TIMEOUT, Request, RequestVerb, Response
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.view_model.focus.hidden import Hidden
from learnetcd.view_model.pictures import RAFT

Script = Iterator[Command]

NEXT = Command("next")
NO_LEADER = "no leader was elected"
DIFFERENT = "It goes differently on this code."
MAX_STEPS = 200
MAX_FUTILE_STEPS = 30
"""Steps in a row that change no member, such as a message and its rejection."""
MAX_ELECTIONS = 6
MAX_IDLE_STEPS = 4
"""Without a leader or a response, each idle step is longer than an election timeout."""
SETTLING_MS = 2000
ATTEMPTS = 3
ELECTION_MS = 2500
"""Longer than the tiny edition's longest election timeout."""
RESPONSE_MS = 11_000
"""Over twice as long as its timeout for a request."""


class ScenarioFailedError(Exception):
    """The copy has done something wrong."""


class ScenarioSkippedError(Exception):
    """The simulator cannot run the copy, which may be correct."""


class Promise(NamedTuple):
    """What a member must still have after a restart."""

    last_index: int = 0
    term: int = 0
    voted_for: str = ""


def require(condition: object, problem: str) -> None:
    """Fail the scenario unless a condition holds."""
    if not condition:
        raise ScenarioFailedError(problem)


class Driver:
    """Acts on one run."""

    def __init__(
        self, run: TinyRun, picture: str = RAFT, member: str = "", hides: tuple[Hidden, ...] = ()
    ) -> None:
        self._run = run
        self._picture = picture
        self._member = member
        self._hides = hides
        self.promises = dict.fromkeys(NAMES, Promise())
        self.delayed_links: frozenset[tuple[str, str]] = frozenset()
        """The senders and receivers whose messages stay in flight during `run`."""
        self.situation = ""
        """A sentence that would explain a stale read at this point."""
        self.awaits_lost_write = False
        """Whether the run goes on after a lesser violation, which then fails it at its end."""
        self.untested: list[str] = []
        """A sentence for each check that this run gave no opportunity for."""

    def __getitem__(self, name: str) -> State:
        """A member's current state."""
        return self.moment.states[name]

    @property
    def moment(self) -> Moment:
        """The run's current moment."""
        return self._run.moment

    @property
    def sources(self) -> Sources:
        """The code that runs."""
        return self._run.sources

    @property
    def seed(self) -> int:
        """What determines the run's random numbers."""
        return self._run.seed

    @property
    def number(self) -> int:
        """The number of the current step."""
        return self._run.number

    @property
    def followers(self) -> list[str]:
        """All members but the leader."""
        return [name for name in NAMES if name != self.moment.leader]

    @property
    def now_ms(self) -> int:
        """The time on the cluster's clock."""
        return self.moment.beat.after.now_ms

    @property
    def highest_commit_index(self) -> int:
        """The last entry that any member has committed, even if it has crashed since."""
        moments = self._run.moments
        return max(state.commit_index for moment in moments for state in moment.states.values())

    @property
    def _highest_term(self) -> int:
        return max(state.term for state in self.moment.states.values())

    def say(
        self,
        caption: str,
        *facts: bool,
        why: str = "",
        about: str = "",
        is_key: bool = False,
        labels: Mapping[str, str] | None = None,
    ) -> None:
        """Make one round of the steps since the previous caption. The facts prove this one.

        The last key caption makes the scene's point, so a page shows it first. A label, as in
        `{"Oak": "paused"}`, stands beside a member or a row for this caption only. The code and
        the reason are those of the last event, or of the last call of the function `about`.
        """
        is_news = self.moment.written is None  # on a copy, a wait may have ended at once
        require(is_news and all(facts), f"{DIFFERENT} Expected: “{caption}”")
        written = Written(
            caption, why, self._picture, self._member, is_key, about=about, hides=self._hides
        )
        write_caption(self._run.moments, written._replace(labels=tuple((labels or {}).items())))

    def voters(self) -> set[str]:
        """The members that have sent a vote in the leader's term."""
        term = self.moment.states[self.moment.leader].term
        messages = [message for beat in self._run.beats() for message in beat.after.messages]
        votes = [
            message for message in messages if message.kind == "ballot" and message.term == term
        ]
        return {NAMES[vote.sender - 1] for vote in votes}

    def wait(
        self, condition: Callable[[], object], problem: str = "", move: Command = NEXT
    ) -> Script:
        """Run until a condition holds. If it never does, fail with the problem, if there is one."""
        idle_steps = futile_steps = 0
        terms: set[int] = set()  # counted, because a correct copy may skip terms
        for _ in range(MAX_STEPS):
            terms.add(self._highest_term)
            is_stuck = idle_steps == MAX_IDLE_STEPS or futile_steps == MAX_FUTILE_STEPS
            if condition() or is_stuck or len(terms) - 1 > MAX_ELECTIONS:
                break
            before = self.moment.states
            yield move
            futile_steps = futile_steps + 1 if self.moment.states == before else 0
            if self.moment.beat.kind == "idle":
                idle_steps += 1
        if problem and not condition():
            raise ScenarioFailedError(f"The cluster is stuck: {problem}.")

    def run(
        self, ms: int, until: Callable[[], object] = lambda: False, *, drops_entries: bool = False
    ) -> Script:
        """Let time pass and finish what is then under way, unless a condition holds sooner."""
        end_ms = self.now_ms + ms
        steps = 0
        while not until():
            start_ms = self.now_ms
            entries = [
                message for message in self.moment.beat.after.messages if message.kind == "entry"
            ]
            if drops_entries and entries:
                yield Command("drop", message=entries[0].id)
                continue
            yield Command("next", until_ms=end_ms, delayed_links=self.delayed_links)
            if self.moment.beat.kind == "wait" and self.now_ms >= end_ms:
                return
            steps = steps + 1 if self.now_ms == start_ms else 0
            require(steps < MAX_STEPS, f"The members took {steps} steps without a pause.")

    def keep_leader(self, ms: int, circumstances: str) -> Script:
        """Let time pass, during which the leader must not change."""
        leader = self.moment.leader
        yield from self.run(ms, lambda: self.moment.leader != leader)
        require(self.moment.leader == leader, f"{leader} lost its leadership {circumstances}.")

    def elect(self) -> Script:
        """Wait for a leader, and for the messages of its election."""
        yield from self.wait(lambda: self.moment.lasting_leader, NO_LEADER)
        yield from self.wait(lambda: self.moment.is_quiet)
        yield from self.wait(lambda: self.moment.lasting_leader, "no leader has lasted")

    def settle(self) -> Script:
        """Wait until nothing happens any more. An idle member has saved all that it knows."""
        deadline_ms = self.now_ms + SETTLING_MS

        def is_idle() -> bool:
            return self.moment.beat.kind == "idle"

        yield from self.wait(lambda: is_idle() or self.now_ms > deadline_ms)
        if is_idle():
            for name, state in self.moment.states.items():
                self.promises[name] = Promise(state.commit_index, state.term, state.voted_for)

    def put(self, key: str, value: str) -> Script:
        """Write at the leader, and stop as soon as the client has its response."""
        yield from self.request(Command("put", key=key, value=value))

    def get(self, key: str, expected: str) -> Script:
        """Make a quorum read at the leader."""
        yield from self.request(Command("get", key=key))
        response = self.moment.responses[-1]
        if response.value != expected:
            raise ScenarioFailedError(
                f"A quorum read of {key} returned {response.text!r} instead of {expected!r}."
            )

    def send(
        self, verb: RequestVerb, key: str, value: str | None = None, *, at: str = "", **options: str
    ) -> Generator[Command, None, Request]:
        """Send a request to a member, or else to the leader, and return it without waiting."""
        if not at:
            yield from self.wait(lambda: self.moment.leader, NO_LEADER)
        command = Command(verb, at or self.moment.leader, key=key, value=value, options=options)
        yield command
        return command.as_request(len(self.moment.responses))

    def read_locally(
        self, key: str, name: str, **options: str
    ) -> Generator[Command, None, Request]:
        """Send a member a read of its own store."""
        command = Command("get", name, key=key, is_local=True, options=options)
        yield command
        return command.as_request(len(self.moment.responses))

    def response(self, request: Request) -> Response:
        """What a request's client knows by now."""
        return self.moment.responses[request.id - 1]

    def wait_for(self, request: Request) -> Script:
        """Run until a request has its response, or should long have had one."""
        yield from self.run(RESPONSE_MS, lambda: self.response(request).state != "waiting")

    def serve(self, request: Request) -> Script:
        """Wait for the response to a request that no fault disturbs. It must not time out."""
        start_ms = self.now_ms
        what = f"`{request.label}` at {request.name}"
        if request.client != CLIENT:
            what = f"{request.client}'s {what}"
        yield from self.wait(
            lambda: self.response(request).state != "waiting", f"{what} got no response"
        )
        # A design without a leader may say so at once, with the same error.
        has_timed_out = self.response(request) == TIMEOUT and self.now_ms > start_ms
        require(not has_timed_out, f"{what} timed out, although a majority was up.")

    def expect(self, request: Request, status: HTTPStatus, fact: str) -> Script:
        """Wait for a response, which must have this status because of a fact."""
        yield from self.wait_for(request)
        response = self.response(request)
        if response.state == "waiting":
            found = "no response"
        elif not response.status:
            found = f"an error: {response.text}"
        elif response.status == status:
            return
        else:
            found = f"status {response.status} instead of {status.value}"
            if response.state == "failed":
                found += f": {response.text}"
        raise ScenarioFailedError(f"{fact}, but `{request.label}` at {request.name} got {found}.")

    def isolate(self, name: str) -> Script:
        """Cut a member off from the other two."""
        yield Command("partition", name, groups=((name,),))

    def time_out(self, name: str) -> Script:
        """Make a follower's election timer run out, as soon as its loop is free."""
        yield from self.run(ELECTION_MS, lambda: name not in self.moment.busy)
        yield Command("time_out", name)

    def set_timers(self, **timeouts_ms: int) -> Script:
        """Restart election timers, as if their members had drawn these timeouts."""
        command = Command("timers", timeouts_ms=tuple(timeouts_ms.items()))
        if obstacle := find_obstacle(command, self.moment, self.moment):
            raise ScenarioSkippedError(f"{obstacle}.")
        yield command

    def sync(self) -> Script:
        """Let the members finish their inputs and fsyncs. No message moves, and no time passes."""
        problem = "a member never finishes its input"
        yield from self.wait(lambda: not self.moment.is_working, problem, finishing(self.moment))

    def deliver(self, sender: str, receiver: str) -> Script:
        """Deliver the oldest message on a link, even a held one, with a `sync` before and after."""
        yield from self.sync()
        message = self.moment.oldest_message(sender, receiver)
        require(message, f"Expected a message from {sender} to {receiver}, but none is in flight.")
        yield Command("deliver", message=message)
        yield from self.sync()

    def crash(self, *names: str) -> Script:
        """Cut the power of those of these members that are running."""
        for name in names:
            if self.moment.states[name].is_up:
                yield Command("crash", name)

    def restart(self, *names: str) -> Script:
        """Start members, and check what they recover."""
        for name in names:
            yield Command("restart", name)
            state = self.moment.states[name]
            last_index, term, voted_for = self.promises[name]
            if state.log.last_index < last_index:
                lost = f"entry {state.log.last_index + 1}, which it had acknowledged"
            elif state.term < term:
                lost = f"its term: it was in term {term}, and is now in term {state.term}"
            elif state.term == term and voted_for and not state.voted_for:
                lost = f"its vote for {voted_for}, so it could vote twice in term {term}"
            else:
                continue
            raise ScenarioFailedError(f"{name} restarted without {lost}.")

    def power_cycle(self) -> Script:
        """Cut all power, and start all members."""
        yield from self.crash(*NAMES)
        yield from self.restart(*NAMES)

    def request(self, command: Command) -> Script:
        """Send a request to the leader until it succeeds."""
        for _ in range(ATTEMPTS):  # an election may interrupt a request
            yield from self.elect()
            yield replace(command, name=self.moment.leader)
            yield from self.wait(
                lambda: self.moment.responses[-1].state != "waiting", "a request got no response"
            )
            response = self.moment.responses[-1]
            if response.state == "ok":
                return
        if response == TIMEOUT:
            raise ScenarioFailedError(f"The cluster is stuck: {ATTEMPTS} requests timed out.")
        # A server with another API, or with passwords, may be correct.
        if response.error_code and response.status != HTTPStatus.UNAUTHORIZED:
            raise ScenarioFailedError(f"The leader rejected a valid request: {response.text}.")
        raise ScenarioSkippedError(
            f"The simulator's client cannot use the server: {response.text}."
        )
