"""What an operator wants of a cluster: fast writes, no lost data, and a member to spare.

Each check judges a state, whichever commands led to it, and returns what is wrong, or None. The
evidence is the acknowledgments, which outlive a restore, whereas the members' logs do not.
"""

from collections.abc import Iterator

from learnetcd.etcd.api_v3.outcomes import unwrap_response
from learnetcd.etcd.kubernetes.writes import parse_write
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import Outcome, V3MemberResponse
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.storage import v3_recovery
from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, PutResponse, TxnRequest
from learnetcd.stepping.simulator import load, world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.disks.files import DATABASE, Backup, readable_part
from learnetcd.stepping.simulator.incidents.problem import Problem
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import count, join_with_and

RECENT_MS = 1_000
"""How far back "now" reaches, for a load that writes a few times a second."""

MAX_LAG_ENTRIES = 10
"""A follower that is further behind than this is still catching up."""

UNNAMED = "the scene"
"""What a condition calls the sender of the requests that name no client."""

NO_DATA = Problem("No member has any data.")


def check_latency(world: World, limit_ms: int, since_ms: int) -> Problem | None:
    """Check that the load's writes succeed in time. A pending one has until the limit to do so."""
    writes = load.writes(world, since_ms)
    for write in reversed(writes):
        until_ms = write.answered_at if write.answer else world.now
        took_ms = until_ms - write.asked_at
        if write.answer and not _is_acknowledged(write):
            error = write.answer.refused if isinstance(write.answer, V3MemberResponse) else None
            return Problem(f"A write failed: {error or 'no response'}.", _why_no_commit(world))
        if took_ms >= limit_ms and write.answer:
            return Problem(f"A write had to wait for {took_ms:,} ms.", _why_no_commit(world))
        if took_ms >= limit_ms:
            return Problem(_describe_stall(world), _why_no_commit(world))
    if any(map(_is_acknowledged, writes)):
        return None
    return Problem("No write has succeeded lately.", _why_no_commit(world))


def _describe_stall(world: World) -> str:
    """Describe writes that are still waiting. The latest of them understates an outage."""
    writes = load.writes(world)
    successes = (write.answered_at for write in writes if _is_acknowledged(write))
    outage_ms = world.now - max(successes, default=writes[0].asked_at)
    if outage_ms >= RECENT_MS:
        return f"No write has succeeded for {outage_ms // 1000:,} s."
    oldest = next(write for write in writes if not write.answer)
    return f"A write has been waiting for {world.now - oldest.asked_at:,} ms."


def check_data(world: World, client: str) -> Problem | None:
    """Check that each key has the client's last acknowledged value, or one that it sent later."""
    puts = [(record, put) for record, put in _puts(world) if _is_from(record, client)]
    allowed = _allowed_values(puts)
    leases = {put.lease for _, put in puts}
    leases.add(0)  # a key without a lease never expires
    stores = _serving_stores(world)
    if not stores:
        return NO_DATA
    lost = []
    expiring = []
    for key, values in allowed.items():
        versions = [keys.get(key) for keys in stores]
        if any(version is None or version.value not in values for version in versions):
            lost.append(key.decode(errors="replace"))
        elif any(version and version.lease not in leases for version in versions):
            expiring.append(key.decode(errors="replace"))
    if lost:
        first, *rest = lost
        others = f" (and {len(rest)} more)" if rest else ""
        return Problem(f"The key {first}{others} lacks its last acknowledged value.")
    if client.lower() == UNNAMED:
        for key, name in _scene_objects(world).items():
            if any(keys.get(key) is None for keys in stores):
                return Problem(f"The {name} is gone.")
    if expiring:
        return Problem(f"The key {expiring[0]} will disappear.", "It is now attached to a lease.")
    return None


def _scene_objects(world: World) -> dict[bytes, str]:
    """The names of the Kubernetes objects that the scene's own kubectl has left, by key."""
    objects: dict[bytes, str] = {}
    for record in world.clients.values():
        if record.client != "kubectl" or not _is_acknowledged(record):
            continue
        match record.request:
            case V3Request(TxnRequest() as transaction) if write := parse_write(transaction):
                key = transaction.compare[0].key
                if write.verb == "delete":
                    objects.pop(key, None)
                else:
                    objects[key] = write.name
    return objects


def _is_from(record: ClientRecord, client: str) -> bool:
    sender = record.client or UNNAMED
    return sender.lower() == client.lower()


def _allowed_values(puts: list[tuple[ClientRecord, PutRequest]]) -> dict[bytes, set[bytes]]:
    """For each key, its last acknowledged value and the values that were sent after it."""
    allowed: dict[bytes, set[bytes]] = {}
    for record, put in puts:
        if _is_acknowledged(record):
            allowed[put.key] = {put.value}
        elif put.key in allowed:
            allowed[put.key].add(put.value)
    return allowed


def check_revisions(world: World) -> Problem | None:
    """Check that watchers can resume: each revision that clients saw is unchanged, or compacted."""
    stores = _serving_stores(world)
    seen = set[int]()
    for record, put in _puts(world):
        if not _is_acknowledged(record):
            continue
        revision = _revision_of(record)
        if revision in seen or any(_lacks_put(keys, put, revision) for keys in stores):
            return Problem(
                f"A watcher that has seen revision {revision} would miss changes.",
                "The store went back, so new writes reuse revisions that clients have seen.",
            )
        seen.add(revision)
    return None if stores else NO_DATA


def _lacks_put(keys: KeySpace, put: PutRequest, revision: int) -> bool:
    """Whether a put is missing from a revision that has not been compacted."""
    if revision < keys.compact_revision:
        return False
    version = keys.get(put.key, revision)
    return version is None or version.mod_revision != revision


def check_margin(world: World) -> Problem | None:
    """Check that whichever voter fails, an up-to-date voter still reaches a healthy majority."""
    if cause := _why_no_commit(world):
        return Problem("The cluster cannot commit a write even now.", cause)
    leader = world_queries.leader_of_latest_term(world)
    raft = world.member(leader).raft
    voters = raft.configuration.voters
    healthy = {
        voter
        for voter in world_queries.reachable_voters(world, leader)
        if world.member(voter).raft.leader == leader
        and world.member(voter).applied_index >= raft.log.commit_index - MAX_LAG_ENTRIES
    }
    quorum = majority(len(voters))
    followers = healthy - {leader}
    if len(healthy) > quorum:
        # Any follower can be spared. If the leader fails, the followers must elect another.
        for follower in followers:
            reachable = followers.intersection(world_queries.reachable_voters(world, follower))
            if len(reachable) >= quorum:
                return None
        cause = "The followers cannot reach each other to elect a leader."
    elif absent := [member_name(voter) for voter in voters if voter not in healthy]:
        names = join_with_and(absent)
        cause = f"Without {names}, only {len(healthy)} of {len(voters)} voters keep up."
    else:
        cause = f"The cluster has only {count(len(voters), 'voter')}, and none to spare."
    return Problem("One more failure could stop all writes.", cause)


def check_unity(world: World) -> Problem | None:
    """Check that every process that clients may reach is in one cluster, with the same data."""
    running = [member for member in world.alive_ids if not load.is_separate(world, member)]
    leader = world_queries.leader_of_latest_term(world)
    listed = world.member(leader).raft.configuration.members if leader else running
    for other in running:
        first = leader or running[0]
        names = join_with_and(map(member_name, sorted((first, other))))
        symptom = f"Clients of {names} can get different responses."
        if other not in listed or (first, other) in world.network.mismatches:
            return Problem(symptom, f"{names} both run, but not in the same cluster.")
        if _have_diverged(world.member(first), world.member(other)):
            return Problem(symptom, f"{names} apply the same log to different data.")
    return None


def _have_diverged(first: Member, second: Member) -> bool:
    """Whether two members' revisions are too far apart for them to have started from the same data.

    An entry adds at most one revision, so lag cannot explain a gap wider than that in the log.
    """
    if not first.applied_index or not second.applied_index:
        return False
    revision_gap = abs(first.v3.store.revision - second.v3.store.revision)
    return revision_gap > abs(first.applied_index - second.applied_index)


def backup_revision(world: World) -> int:
    """The highest revision in any backup that can be trusted, or 0 if there is none."""
    revisions = [backup.store.revision for backup in _backups(world) if not backup.is_live_copy]
    return max(revisions, default=0)


def has_live_copy(world: World) -> bool:
    """Whether some file is a copy of a database that was in use."""
    return any(backup.is_live_copy for backup in _backups(world))


def _backups(world: World) -> Iterator[Backup]:
    """Yield the backups, but not a database that a failed start has left in its directory."""
    for path, file in world.files.items():
        if isinstance(file, Backup) and (file.has_checksum or not path.endswith(DATABASE)):
            yield file


def _why_no_commit(world: World) -> str:
    if world_queries.can_commit(world):
        return ""
    if world_queries.can_elect(world):
        return "There is no leader. An election can take several timeouts: `sleep 5`."
    return "There is no quorum: too few voters are running and connected."


def _is_acknowledged(record: ClientRecord) -> bool:
    return record.answer is not None and record.answer.outcome is Outcome.DONE


def _revision_of(put: ClientRecord) -> int:
    assert put.answer is not None
    response = unwrap_response(put.answer)
    assert isinstance(response, PutResponse)
    assert response.header is not None
    return response.header.revision


def _puts(world: World) -> Iterator[tuple[ClientRecord, PutRequest]]:
    for record in world.clients.latest(len(world.clients)):
        request = record.request
        if isinstance(request, V3Request) and isinstance(request.message, PutRequest):
            yield record, request.message


def _serving_stores(world: World) -> list[KeySpace]:
    """Return the store of each leader or, without a leader, the most advanced store.

    There can be two leaders if only some of the members were restored.
    """
    running = [member for member in world.alive_ids if not load.is_separate(world, member)]
    leaders = [member for member in running if world.member(member).raft.leader == member]
    if leaders:
        return [caught_up_store(world, leader) for leader in leaders]
    members = running or [member for member in world.member_ids if world.machine(member).has_data]
    stores = [caught_up_store(world, member) for member in members]
    stores.sort(key=lambda keys: keys.revision)
    return stores[-1:]


def caught_up_store(world: World, member: int) -> KeySpace:
    """Return a member's keys as they will be once it has applied the acknowledged part of its log.

    A write is not lost while it is in the log of a member that is stopped or has no leader.
    """
    if world.alive(member):
        log = world.member(member).raft.log
        store = world.member(member).v3.store
        entries = log.entries(max(log.first_index, log.applied_index + 1), log.last_index)
        commit_index = log.commit_index
    else:
        stored = readable_part(world.machine(member))
        store = stored.snapshot.v3 if isinstance(stored.snapshot.v3, Mvcc) else Mvcc()
        entries = stored.entries
        commit_index = stored.hard_state.commit_index
    if not entries:
        return store.keys
    acknowledged = [record for record, _ in _puts(world) if _is_acknowledged(record)]
    last_revision = _revision_of(acknowledged[-1]) if acknowledged else 0
    store = store.fork()
    for entry in entries:
        # The member's commit index may lag behind the writes that clients saw acknowledged.
        if entry.index > commit_index and store.revision >= last_revision:
            break
        v3_recovery.apply(store, [entry])
    return store.keys
