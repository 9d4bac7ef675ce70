"""The checks of chapter 15: what a run must show about locks, fencing tokens and jobs.

Each check returns feedback for the learner, or "" if what its docstring says is true. Oak and Elm
are two clients, and `ME` is the learner's program. The key `SAVED` stands in for storage outside
etcd, and holds `TOKEN:NAME`. A request's `asked_at` is a time, and `asked_in` a step of the run.
"""

from collections.abc import Iterator

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.namespace import is_client_key, to_client_event
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing.storage import KeysExpired
from learnetcd.etcd.tracing.v3 import LeaseEnded
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd_lessons.checks.clients import ME, SAVED
from learnetcd_lessons.checks.goals import Setback, value_at, writes
from learnetcd_lessons.checks.run import Run

TTL_S = 10
STOLEN = "your program overwrote the lock while another client held it."
RELEASED = "your program released a lock that belonged to another client."
STILL_HELD = "your program did not release the lock."
NOT_SAVED = "your program did not save its prices."
JOB_MS = 3000


def v2_puts(run: Run, key: str, value: str) -> list[tuple[ClientRecord, KeyRequest]]:
    """The v2 requests to set a key to a value, whether or not they succeeded."""
    puts = []
    for record in run.world.clients.values():
        match record.request:
            case KeyRequest(method=Method.PUT) as put if put.key == key and put.value == value:
                puts.append((record, put))
    return puts


def v2_changes(run: Run) -> Iterator[Event]:
    """All changes to v2 keys, in the order that they were applied; none if all members are down."""
    stores = (run.world.member(member).store for member in run.world.alive_ids)
    newest = max(stores, key=lambda store: store.etcd_index, default=None)
    if newest is None:
        return
    for event in newest.history:
        if is_client_key(event.node.key):
            yield to_client_event(event)


def check_late_write(run: Run) -> str:
    """Oak sends its prices while it holds the lock, and they are applied after Elm's."""
    sent = [record for record, _ in v2_puts(run, "/prices", "oak")]
    if not sent:
        return "Oak has not sent its v2 write of prices=oak yet."
    lock_changes = [event for event in v2_changes(run) if event.node.key == "/lock"]
    if len(lock_changes) < 2:  # the first change gave Oak the lock
        return "Oak still holds the lock, which has a TTL of five seconds."
    loss = lock_changes[1]
    if loss.action != "expire":
        how = "deleted" if loss.is_removal else "overwritten"
        return f"Oak's lock was {how}. Let it expire instead."
    lost_at = loss.node.modified_index
    expiries = (expiry for expiry in run.events(KeysExpired) if expiry.event.etcd_index >= lost_at)
    return check_write_overtaken(run, sent, next(expiries).at_ms, "v2")


def check_delayed_write(run: Run) -> str:
    """The same as `check_late_write`, with v3 keys and a lease."""
    sent = []
    is_revoked = False
    for record in run.world.clients.values():
        match record.request:
            case V3Request(PutRequest(key=b"prices", value=b"oak")):
                sent.append(record)
            case V3Request(LeaseRevokeRequest()):
                is_revoked = True
    if not sent and run.events(LeaseEnded):
        return Setback("Oak's lease ended before it sent its write of prices=oak.")
    if not sent:
        return "Oak has not sent its write of prices=oak yet."
    if not run.world.alive_ids:
        return "No member is running."
    history = run.world.member(newest_member(run)).v3.store.keys.history(b"lock")
    revisions = sorted(record.kv.mod_revision for record in history)
    if len(revisions) < 2:  # the first change gave Oak the lock
        return "Oak still holds the lock, whose lease has a TTL of five seconds."
    expiries = [end for end in run.events(LeaseEnded) if end.event.revision == revisions[1]]
    if is_revoked or not expiries:
        return Setback("Oak's lock was taken away. Let its lease expire instead.")
    return check_write_overtaken(run, sent, expiries[0].at_ms, "v3")


def newest_member(run: Run) -> int:
    """The running member that has applied the most entries."""
    return max(run.world.alive_ids, key=lambda member: run.world.member(member).applied_index)


def check_write_overtaken(run: Run, sent: list[ClientRecord], expired_at: int, api: str) -> str:
    """Oak's writes were sent before its lock expired, and Elm's later write was applied first."""
    if late := [record for record in sent if record.asked_at >= expired_at]:
        return Setback(
            f"Oak sent its write at {late[0].asked_at:,} ms, but its lock expired at "
            f"{expired_at:,} ms. It must send the write while it holds the lock."
        )
    locks = writes_by_elm(run, "lock", api)
    prices = writes_by_elm(run, "prices", api)
    if not locks:
        return "Elm has not acquired the lock yet."
    if not prices:
        return "Elm holds the lock, but its write of prices=elm has not been acknowledged yet."
    if prices[-1].asked_in < locks[0].answered_in:
        return "Elm wrote before it knew that it had the lock. Make it wait for the response."
    if value_at(run, newest_member(run), "prices") != "oak":
        missing = "The final prices are Elm's. Oak's write must be applied after them."
        acknowledged = [write.record for write in writes(run, "prices")]
        has_arrived = all(record in acknowledged for record in sent)
        return Setback(missing) if has_arrived else missing
    return ""


def writes_by_elm(run: Run, key: str, api: str) -> list[ClientRecord]:
    """Elm's acknowledged writes of a key through one API."""
    return [write.record for write in writes(run, key) if write.value == "elm" and write.api == api]


def lock_acquisition_steps(run: Run, name: str) -> list[int]:
    """The steps at which a client sent a write of the lock that succeeded, or may have."""
    acknowledged = [write.record for write in writes(run, "lock") if write.value == name]
    timed_out = [record for record, _ in v2_puts(run, "/lock", name) if record.outcome == "unknown"]
    return sorted(record.asked_in for record in (*acknowledged, *timed_out))


def check_writes_are_fenced(run: Run) -> str:
    """The program saved only under the lock, and never over the prices of a later holder."""
    writer_acquired_in = 0  # the step in which the previous writer acquired the lock
    writer = ""
    for save in writes(run, SAVED):
        token, _, name = save.value.partition(":")
        acquired = [
            step for step in lock_acquisition_steps(run, name) if step < save.record.asked_in
        ]
        if not acquired:
            return "your program saved without having acquired the lock under its name."
        if acquired[-1] < writer_acquired_in:
            how = f"with the token {token}" if token != "0" else "without a token"
            return f"{writer} had saved newer prices, and your program overwrote them, {how}."
        writer_acquired_in = acquired[-1]
        writer = name
    return ""


def check_v2_lock_fenced(run: Run, result: object) -> str:
    """The lock has a TTL, is taken and released properly, and fences the program's save."""
    if any(request.ttl != TTL_S for _, request in v2_puts(run, "/lock", ME)):
        return f"your lock needs `ttl={TTL_S}`, or it would stay forever if your program crashed."
    holder = ""
    for event in v2_changes(run):
        if event.node.key == "/lock":
            if holder not in ("", ME) and event.node.value == ME:
                return STOLEN
            if holder == "elm" and event.is_removal and event.action != "expire":
                return RELEASED
            holder = "" if event.is_removal else event.node.value or ""
    if mistake := check_writes_are_fenced(run):
        return mistake
    saves = writes(run, SAVED)
    if not saves or saves[-1].value.partition(":")[2] not in (ME, "elm"):
        return NOT_SAVED
    return STILL_HELD if holder == ME else ""


def time_spent_ms(run: Run, job_id: str) -> int:
    """The time from the program's first attempt to claim a job until it first marks it as done."""
    claimed_at = first_put_ms(run, f"/claims/{job_id}", ME)
    marked_at = first_put_ms(run, f"/jobs/{job_id}", f"done:{ME}")
    return marked_at - claimed_at


def first_put_ms(run: Run, key: str, value: str) -> int:
    """The time of the first v2 request to set a key to a value, or 0 if there was none."""
    return min((record.asked_at for record, _ in v2_puts(run, key, value)), default=0)


def check_each_job_done_once(run: Run, result: object) -> str:
    """Each job is marked as done once, and the program knows which ones it completed."""
    queue = _QueueReplay(run)
    for event in v2_changes(run):
        if mistake := queue.apply(event):
            return mistake
    unfinished = [name for job_id, name in queue.names.items() if job_id not in queue.finished_by]
    if unfinished:
        return f"nobody finished {' and '.join(unfinished)}."
    own_ids = [job_id for job_id, worker in queue.finished_by.items() if worker == ME]
    own_jobs = sorted(queue.names[job_id] for job_id in own_ids)
    if not isinstance(result, list) or sorted(result, key=str) != own_jobs:
        finished = ", ".join(own_jobs) or "nothing"
        return f"your program finished {finished}, but returned {result!r}."
    return ""


class _QueueReplay:
    """The state of the work queue, by job ID, rebuilt from the changes to its keys."""

    def __init__(self, run: Run) -> None:
        self.run = run
        self.names: dict[str, str] = {}
        self.finished_by: dict[str, str] = {}
        self.claimed_by_program: set[str] = set()

    def apply(self, event: Event) -> str:
        """Record one change. Return the mistake that it reveals, or ""."""
        directory, _, job_id = event.node.key.rpartition("/")
        if directory == "/claims" and event.node.value == ME:
            return self._apply_claim(job_id, event)
        if directory == "/jobs":
            return self._apply_job_change(job_id, event)
        return ""

    def _apply_claim(self, job_id: str, event: Event) -> str:
        if event.prev_node is not None and event.prev_node.value != ME:
            return "your program overwrote another worker's claim."
        if event.node.expires_ns is None:
            return "your claim has no TTL, so it would block the job if your program crashed."
        self.claimed_by_program.add(job_id)
        return ""

    def _apply_job_change(self, job_id: str, event: Event) -> str:
        value = event.node.value or ""
        job = self.names.setdefault(job_id, value)  # a job's first value is its name
        if event.is_removal:
            return f"your program deleted the job {job}, which a crash would then have lost."
        if not value.startswith("done:"):
            return ""
        if job_id in self.finished_by:
            earlier_worker = self.finished_by[job_id]
            return f"{earlier_worker} had finished {job}, and your program overwrote that."
        worker = value.removeprefix("done:")
        self.finished_by[job_id] = worker
        if worker == ME and job_id not in self.claimed_by_program:
            return f"your program did the job {job} without claiming it."
        if worker == ME and time_spent_ms(self.run, job_id) < JOB_MS:
            return f"your program marked {job} as done before doing it, which takes 3 s."
        return ""
