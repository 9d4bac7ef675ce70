"""Compare an API's read modes by reading the same key from the same state with each.

    Two ways to get x from S1 at 2,400 ms
    - serializable: x=1 at revision 2, after 0 ms, which is stale: ... Cost: nothing.
    - linearizable: no response within 10 s. Cost: 2 messages.

Each mode is tried on a fork of the cluster, so the run itself is unaffected. A message or disk
write counts toward a read's cost if the read caused it, directly or indirectly. Heartbeats and
other clients continue in the meantime but are not counted.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from learnetcd.etcd.member.request import Outcome, Request
from learnetcd.etcd.tracing import TraceEvent, member_name
from learnetcd.etcd.tracing.replication import LeaderAppended
from learnetcd.stepping.session import stores
from learnetcd.stepping.session.build_views.cluster_view import result_text
from learnetcd.stepping.session.build_views.request_outcomes import RequestOutcomes
from learnetcd.stepping.session.explain.subjects import Explanation, Line
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Deliver, Drop, FireTimer, Submit, Sync
from learnetcd.stepping.simulator.setup import V2, V3
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import count

LIMIT_S = 10
"""The limit in seconds of cluster time. A client times out before it."""

MODES = {
    V3: {"serializable": "etcd v3 API, --consistency=s", "linearizable": "Thesis §6.4"},
    V2: {"local": "etcd v2 API", "quorum": "etcd v2 API, quorum=true", "index": "Thesis §6.4"},
}
"""The read modes of each API, with their sources."""


@dataclass
class _Cost:
    """The work that a read caused."""

    messages: int = 0
    log_entries: int = 0
    disk_writes: int = 0

    def __str__(self) -> str:
        parts = []
        if self.messages:
            parts.append(count(self.messages, "message"))
        if self.log_entries:
            parts.append(count(self.log_entries, "log entry", "log entries"))
        if self.disk_writes:
            parts.append(count(self.disk_writes, "disk write"))
        return ", ".join(parts) or "nothing"


def compare_reads(world: World, member: int, key: str, api: str) -> Explanation:
    """Read a key from a member in each mode, and report the results."""
    path = f"/{key.lstrip('/')}" if api == V2 else key
    note = stores.other_store_note(world, stores.get_request(api, path, "local"))
    lines: list[Line] = []
    for mode, citation in MODES[api].items():
        symbol, result = _try_read(world, member, stores.get_request(api, path, mode))
        lines.append((symbol, f"{mode}: {result}", citation))
    ways = "Three" if api == V2 else "Two"
    title = f"{ways} ways to get {key} from {member_name(member)} at {world.now:,} ms"
    if note:
        lines.append((" ", note, ""))
    lines += [(" ", caveat, "") for caveat in _caveats(world, member)]
    return Explanation(title, tuple(lines))


def _caveats(world: World, member: int) -> Iterator[str]:
    """Yield warnings that apply even if every mode returned current data."""
    truth = GroundTruth(world)
    missing = truth.commit_index - world_queries.applied_index(world, member)
    if missing > 0 and world.alive(member):
        entries = count(missing, "committed entry", "committed entries")
        yield f"{member_name(member)}'s own store is behind: it lacks {entries}"
    if truth.read_risk:
        yield f"{truth.read_risk}, even a linearizable read may be stale"


def _try_read(world: World, member: int, request: Request) -> tuple[str, str]:
    """Try one mode and report its response and cost, marked `+` if it returned current data."""
    request_id = world.clients.last_id + 1
    trial, cost = _run_read(world, Submit(member, request_id, request))
    record = trial.clients[request_id]
    response = record.answer
    if response is None or response.outcome is Outcome.UNKNOWN:
        waited_s = (trial.now - world.now) // 1000
        summary = f"no response within {waited_s} s"
        if cost == _Cost():  # it caused no work
            return "-", f"{summary}."
    else:
        latency_ms = record.answered_at - record.asked_at
        summary = f"{result_text(record)}, after {latency_ms} ms"
    actual = RequestOutcomes(trial).describe(record)
    if actual.startswith("stale: "):
        return "-", f"{summary}, which is {actual}. Cost: {cost}."
    succeeded = response is not None and response.outcome is Outcome.DONE
    symbol = "+" if succeeded else "-"
    return symbol, f"{summary}. Cost: {cost}."


def _run_read(world: World, read: Submit) -> tuple[World, _Cost]:
    """Run a fork of the world until the read and all the work that it caused are finished."""
    appended: list[int] = []  # the sizes of the leader's appends in the current step

    def record_append(_member: int, event: TraceEvent) -> None:
        if isinstance(event, LeaderAppended):
            appended.append(event.last - event.first + 1)

    trial = world.fork(tracer=record_append)
    deadline = trial.now + LIMIT_S * 1000
    trial.decide(read)
    caused = {trial.step}  # the steps that the read has caused
    cost = _Cost(log_entries=sum(appended))
    while trial.now < deadline:
        has_response = trial.clients[read.request_id].answer is not None
        if has_response and not _has_pending_effects(trial, caused):
            break
        decision = trial.next_decision()
        if decision is None:
            break
        appended.clear()
        trial.decide(decision)
        if trial.cause in caused and not isinstance(decision, FireTimer):
            caused.add(trial.step)
            cost.log_entries += sum(appended)
            if isinstance(decision, Deliver | Drop):
                cost.messages += 1
            elif isinstance(decision, Sync):
                cost.disk_writes += 1
    return trial, cost


def _has_pending_effects(trial: World, caused: set[int]) -> bool:
    """Whether any message or disk write caused by the read is still pending."""
    return any(
        due.asked_in in caused and not isinstance(due.decision, FireTimer)
        for due in trial.choices()
    )
