"""Run a learner's program as a client of a simulated cluster while faults occur.

    def claim(client, me):
        try:
            client.put("owner", me, prev_exist=False)
        except NoAnswer:
            ...

Each call sends one request and runs the cluster until the response arrives. The exercise specifies
which faults, and which requests from other clients, follow each request. The program therefore
encounters them at the same point in every check, and the run can be opened in the TUI.

Left out: concurrent requests from the program.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass

from learnetcd.core.member.request import Answer, Outcome, V3Answer
from learnetcd.core.store.errors import KEY_NOT_FOUND
from learnetcd.core.store.event import Event
from learnetcd.core.store.node import Node
from learnetcd.core.tracing import member_name
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.kv import RangeResponse, TxnResponse
from learnetcd.errors import UserError
from learnetcd.simulator import world_queries
from learnetcd.simulator.grains import Grain
from learnetcd.simulator.language import acts
from learnetcd.simulator.language.scene_file import parse
from learnetcd.simulator.language.scene_runner import SceneRunner
from learnetcd_lessons.checks.exercise import ClientProgram, Weather
from learnetcd_lessons.checks.run import Run

ME = "me"
"""The name by which the program identifies itself."""
SAVED = "saved"
"""The key that represents the lock-protected storage in a run, with values like `7:elm`."""
MOST_REQUESTS = 50
"""A program that sends more requests than this is assumed to be looping."""


class NoAnswer(Exception):
    """The connection broke or timed out, so the request may or may not have been executed."""


class Refused(Exception):
    """The store rejected the request. `code` is etcd's error code, such as 105 (key exists).

    The external storage uses the code 0.
    """

    def __init__(self, code: int, message: str) -> None:
        """Store etcd's error code and message."""
        super().__init__(message)
        self.code = code


@dataclass(frozen=True, slots=True)
class Found:
    """A key, as described in a response."""

    key: str
    value: str
    modified_index: int
    etcd_index: int
    """The index of the whole store at the time of the response."""


@dataclass(frozen=True, slots=True)
class V3Found:
    """A key of the v3 store."""

    value: str
    version: int
    """How often it was written since it was created."""
    create_revision: int
    mod_revision: int
    """The revision that wrote it last."""


class Client:
    """A client that uses one member, and fails over to the next live one."""

    def __init__(self, weather: Weather) -> None:
        """Start the cluster."""
        self._stage = SceneRunner(parse("client", f"claim: x.\n{setup_line(weather)}").setup)
        self._meanwhile = dict(weather.meanwhile)
        self._balanced = weather.balanced
        self._requests = self._writes = self._saves = 0
        self.member = "S1"
        """The member that receives the next request."""
        self._do(weather.start)

    # -- writing ------------------------------------------------------------------------------

    def put(self, key: str, value: str, **options: str | int | bool) -> Found:
        """Set a key; with `ttl`, or under etcd's conditions: `prev_exist`, `prev_value` ..."""
        return found(self._write(f"put {self.member} {key}={value}{words_of(options)}"))

    def post(self, directory: str, value: str) -> Found:
        """Create an in-order key, named by an increasing number, in a directory."""
        return found(self._write(f"post {self.member} {directory}={value}"))

    def delete(self, key: str, **conditions: str | int) -> None:
        """Remove a key; `prev_value` and `prev_index` are etcd's conditions."""
        self._write(f"delete {self.member} {key}{words_of(conditions)}")

    # -- reading ------------------------------------------------------------------------------

    def get(self, key: str, quorum: bool = True) -> Found | None:
        """Read a key, or return None if it is absent. Without `quorum`, the read may be stale."""
        answer = self._read(key, quorum)
        return None if answer is None else found(answer)

    def list(self, directory: str, quorum: bool = True) -> list[Found]:
        """List a directory's keys, sorted by name. Without `quorum`, the read may be stale."""
        answer = self._read(directory, quorum)
        if answer is None or answer.event is None:
            return []
        return [found_node(node, answer) for node in answer.event.node.nodes]

    def watch(self, key: str, since: int = 0, timeout_s: int = 0) -> Found:
        """Wait for a key's next change, or for the first at or after the etcd index `since`.

        If `timeout_s` is given, raise `NoAnswer` after that many seconds.
        """
        wish = f" since:{since}" if since else ""
        request_id = self._ask(f"watch {self.member} {key}{wish}")
        answer_to = self._answered(request_id)
        if answer_to.outcome is not Outcome.WAITING:
            return found(answer_to)
        until = f"told c{request_id} or c{request_id} ended"
        if timeout_s:
            until += f" or time {self._stage.world.now + timeout_s * 1000} ms"
        with suppress(UserError):  # it never happens
            self._do(f"run until {until}")
        watch = self._stage.world.clients[request_id]
        if watch.notices:
            event = watch.notices[0]
            assert isinstance(event, Event), "it watched a key of the v2 store"
            return found_node(event.node, answer_to)
        if watch.watches:
            if not timeout_s:
                raise UserError(f"your program waits for a change of {key} that never comes.")
            self._do(f"cancel c{request_id}")
        self._go_on()
        raise NoAnswer(f"watch {key}: no answer")

    # -- the v3 interface, which has a store of its own ------------------------------------------

    def v3_get(self, key: str) -> V3Found | None:
        """Read a key; None if there is none."""
        response = self._v3_response(f"v3 get {self.member} {key}")
        assert isinstance(response, RangeResponse), "it was asked for a key"
        if not response.kvs:
            return None
        kv = response.kvs[0]
        return V3Found(kv.value.decode(), kv.version, kv.create_revision, kv.mod_revision)

    def v3_txn(self, condition: str, then: str) -> bool:
        """Execute operations atomically if a condition holds, and return whether it held.

        The arguments use scene syntax: `v3_txn("version(x)=0 and mod(y)=3", "put x=1, delete y")`.
        """
        act = f"v3 txn {self.member} if {condition} then {then}"
        self._writes += 1
        response = self._v3_response(act, f"write {self._writes}")
        assert isinstance(response, TxnResponse), "it was asked for a transaction"
        return response.succeeded

    def _v3_response(self, act: str, name: str = "") -> Message | None:
        answer = self._answered(self._ask(act, name))
        assert isinstance(answer, V3Answer), "it was asked by the v3 interface"
        if answer.refused is not None:
            raise UserError(f"{act.partition(' S')[0]}: {answer.refused}")
        return answer.response

    # -- external storage ---------------------------------------------------------------------

    def save(self, text: str, number: int = 0) -> None:
        """Write to external storage, which rejects a fencing token lower than the last one.

        `number` is the token. Without one, the write is unconditional.
        """
        latest = self._stage.world.member(self._leader()).node_at(SAVED)
        last_number = int((latest.value or "").partition(":")[0]) if latest else 0
        if 0 < number < last_number:
            raise Refused(0, f"the storage has a write with number {last_number}")
        self._saves += 1
        act = f"put {member_name(self._leader())} {SAVED}={number}:{text}"
        self._answered(self._ask(act, f"save {self._saves}"))

    def sleep(self, seconds: int) -> None:
        """Let time pass."""
        self._do(f"run {seconds} s")

    def _leader(self) -> int:
        self._do("run until leader")
        return world_queries.leader_of_latest_term(self._stage.world)

    # -- one request --------------------------------------------------------------------------

    def run(self) -> Run:
        """The whole run, after everything has settled."""
        self._do("heal; run 3 s")
        return Run(self._stage.world.setup, self._stage.decisions)

    def _read(self, key: str, quorum: bool) -> Answer | None:
        try:
            how = "quorum" if quorum else "local"
            return self._answered(self._ask(f"get {self.member} {key} {how}"))
        except Refused as refused:
            if refused.code == KEY_NOT_FOUND:
                return None
            raise

    def _write(self, act: str) -> Answer:
        self._writes += 1
        return self._answered(self._ask(act, f"write {self._writes}"))

    def _ask(self, act: str, name: str = "") -> int:
        """Send a request, run the commands scheduled after it, and return its ID."""
        self._requests += 1
        if self._requests > MOST_REQUESTS:
            raise UserError(f"your program has sent {MOST_REQUESTS} requests and goes on.")
        self._do(act)
        request_id = max(self._stage.world.clients)
        for when in (name, f"request {self._requests}"):
            self._do(self._meanwhile.pop(when, ""))
        return request_id

    def _answered(self, request_id: int) -> Answer:
        """Wait for the response to a request."""
        self._do(f"run until answered c{request_id}")
        record = self._stage.world.clients[request_id]
        assert record.answer is not None, "it was answered"
        if self._balanced or record.answer.outcome is Outcome.UNKNOWN:
            self._go_on()
        if record.answer.outcome is Outcome.UNKNOWN:
            raise NoAnswer(f"{record.request}: no answer")
        if record.answer.error is not None:
            raise Refused(record.answer.error.code, str(record.answer.error))
        return record.answer

    def _go_on(self) -> None:
        """Switch to the next live member."""
        names = [member_name(number) for number in sorted(self._stage.world.alive_ids)]
        later = [name for name in names if name > self.member]
        self.member = (later or names)[0]

    def _do(self, words: str) -> None:
        for text in filter(None, words.split("; ")):
            act = acts.parse(text.replace("{index}", str(self._latest_index())))
            self._stage.do(act, Grain.MESSAGE)

    def _latest_index(self) -> int:
        answers = (record.answer for record in self._stage.world.clients.values())
        return max((answer.etcd_index for answer in answers if answer is not None), default=0)


def found(answer: Answer) -> Found:
    """Return the key in a response."""
    assert answer.event is not None, "a request about a key was done"
    return found_node(answer.event.node, answer)


def found_node(node: Node, answer: Answer) -> Found:
    """Convert one of the nodes in a response."""
    return Found(node.key, node.value or "", node.modified_index, answer.etcd_index)


def setup_line(weather: Weather) -> str:
    """Return the cluster's setup as a scene header line."""
    return f"setup: {weather.setup}\n" if weather.setup else ""


def words_of(options: Mapping[str, str | int | bool]) -> str:
    """Format request options in scene syntax: ` prev_exist:off`."""
    switches = {True: "on", False: "off"}
    return "".join(
        f" {name}:{switches[value] if isinstance(value, bool) else value}"
        for name, value in options.items()
    )


def first_mistake(
    exercise: ClientProgram, program: Callable[[Client, str], object]
) -> tuple[str, Run | None]:
    """Run a program in each scenario; return its first mistake and that run, or ("", None)."""
    for weather in exercise.weathers:
        client = Client(weather)
        try:
            result = program(client, ME)
        except (NoAnswer, Refused) as error:
            sentence = f"your program ended with {type(error).__name__}: {error}."
            return f"{weather.name}: {sentence}", client.run()
        except UserError as error:
            return f"{weather.name}: {error}", client.run()
        run = client.run()
        assert exercise.judge is not None, f"{exercise.name} has no judge"
        if mistake := exercise.judge(run, result):
            return f"{weather.name}: {mistake}", run
    return "", None
