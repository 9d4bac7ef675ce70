"""The random scheduler, which decides what happens next in a random run.

    what is due      deliver S1>S2 4     timer S3     sync S1     deliver S2>S1 3 ...
    disturbances                   put S2 c9 /a 9            crash S1 keep 1

Usually the next decision is the one that is due soonest. At intervals set by the plan, a client
sends a request or a fault occurs. The target member is random, with a bias toward leaders because
most rules concern them.

Impossible disturbances, such as crashing a member that is already down, are skipped.
"""

from __future__ import annotations

from collections.abc import Callable

from learnetcd.core.member.request import (
    KeyRequest,
    MembershipRequest,
    Method,
    ReadKind,
    Request,
    WatchRequest,
)
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange, Transition
from learnetcd.core.raft.roles import Leader
from learnetcd.simulator.decisions import (
    Campaign,
    Cancel,
    Crash,
    Cut,
    Decision,
    ForgetLeader,
    Heal,
    Hold,
    Pause,
    Release,
    Restart,
    Resume,
    SetProfile,
    Skew,
    SlowApply,
    SlowDisk,
    StartMember,
    Submit,
    TellUnreachable,
    Transfer,
)
from learnetcd.simulator.setup import FILES
from learnetcd.simulator.world import World
from learnetcd.verification.random_runs import v3_requests
from learnetcd.verification.random_runs.swarm_plans import DISTURBING, Chance, Plan

KEYS = ("/a", "/b", "/c")
LEASES = ("/lease/a", "/lease/b")
TREE = ("/t", "/t/a", "/t/a/b", "/t/_hidden")

NEVER = 1 << 62


class RandomScheduler:
    """Chooses each decision of a run."""

    def __init__(self, plan: Plan) -> None:
        """Set the time of the first disturbance of each kind."""
        self.plan = plan
        self._chance = Chance(plan.seed, DISTURBING)
        self._due = {kind: self._chance.below(2 * every) for kind, every in plan.every.items()}
        self._soonest = min(self._due.values(), default=NEVER)

    def next_decision(self, world: World) -> Decision | None:
        """Return the next decision, or None if nothing more will happen on its own."""
        if world.now >= self._soonest:
            disturbance = self._disturb(world)
            if disturbance is not None:
                return disturbance
        natural = world.next_decision()
        if natural is None and self._due:
            return self._disturb(world)  # a dead cluster waits for a restart
        return natural

    def _disturb(self, world: World) -> Decision | None:
        kind = next(kind for kind, due in self._due.items() if due == self._soonest)
        self._due[kind] = max(world.now, self._due[kind]) + self._chance.below(
            2 * self.plan.every[kind] + 1
        )
        self._soonest = min(self._due.values())
        return KINDS[kind](world, self._chance)


# -- the member ----------------------------------------------------------------------------------


def leaders(world: World) -> list[int]:
    """The members that believe they are the leader."""
    return [m for m in world.alive_ids if isinstance(world.member(m).raft.role, Leader)]


def awake(world: World) -> list[int]:
    """The members that are alive and not paused."""
    return [member for member in world.alive_ids if not world.paused(member)]


def somebody(world: World, chance: Chance) -> int:
    """Pick a running member, preferring a leader half of the time. Return 0 if none runs."""
    leading = [member for member in leaders(world) if not world.paused(member)]
    if leading and chance.one_in(2):
        return chance.pick(leading)
    living = awake(world)
    return chance.pick(living) if living else 0


# -- what clients do -----------------------------------------------------------------------------


def ask(world: World, member: int, request: Request) -> Decision | None:
    """Have a client send a request to a member."""
    return Submit(member, world.clients.last_id + 1, request) if member else None


def put(world: World, chance: Chance) -> Decision | None:
    """A write, or occasionally a delete."""
    member, key = somebody(world, chance), chance.pick(KEYS)
    if chance.one_in(10):
        return ask(world, member, KeyRequest(Method.DELETE, key))
    value = str(world.clients.last_id + 1)
    if world.setup.disks == FILES:
        value += " " * chance.below(1000)  # so that records span sector boundaries
    return ask(world, member, KeyRequest(Method.PUT, key, value))


def read(world: World, chance: Chance) -> Decision | None:
    """A read of one of the three kinds."""
    kind = chance.pick((ReadKind.INDEX, ReadKind.INDEX, ReadKind.QUORUM, ReadKind.LOCAL))
    request = KeyRequest(Method.GET, chance.pick(KEYS), read=kind)
    return ask(world, somebody(world, chance), request)


def lease(world: World, chance: Chance) -> Decision | None:
    """A write with a short TTL, or a refresh."""
    key, ttl = chance.pick(LEASES), chance.pick((0, 1, 2, 5))
    if chance.one_in(3):
        request = KeyRequest(Method.PUT, key, prev_exist=True, ttl=ttl, refresh=True)
    else:
        request = KeyRequest(Method.PUT, key, str(world.clients.last_id + 1), ttl=ttl)
    return ask(world, somebody(world, chance), request)


def write(world: World, chance: Chance) -> Decision | None:
    """A conditional write, or a directory operation."""
    value, old = str(world.clients.last_id + 1), str(chance.between(1, world.clients.last_id + 1))
    key, path = chance.pick(KEYS), chance.pick(TREE)
    request = chance.pick(
        (
            KeyRequest(Method.PUT, key, value, prev_exist=chance.one_in(2)),
            KeyRequest(Method.PUT, key, value, prev_value=old),
            KeyRequest(Method.DELETE, key, prev_value=old),
            KeyRequest(Method.PUT, path, value),
            KeyRequest(Method.PUT, path, value, prev_index=chance.between(1, 50)),
            KeyRequest(Method.PUT, path, is_dir=True, ttl=chance.pick((None, 1, 3))),
            KeyRequest(Method.POST, path, value),
            KeyRequest(Method.DELETE, path, recursive=chance.one_in(2), is_dir=chance.one_in(2)),
        )
    )
    return ask(world, somebody(world, chance), request)


def watch(world: World, chance: Chance) -> Decision | None:
    """A one-shot or streaming watch, for new events or starting at an earlier index."""
    since = chance.pick((0, 0, 0, 1, chance.between(1, 200)))
    key = chance.pick((*KEYS, *LEASES, *TREE, "/"))
    request = WatchRequest(key, chance.one_in(2), chance.one_in(3), since)
    return ask(world, somebody(world, chance), request)


def v3(world: World, chance: Chance) -> Decision | None:
    """A v3 API request."""
    about = chance.pick((v3_requests.about_one_key, v3_requests.about_many))
    return ask(world, somebody(world, chance), about(world.clients.last_id + 1, chance))


def cancel(world: World, chance: Chance) -> Decision | None:
    """A client disconnects."""
    waiting = (*world.clients.pending, *world.clients.watching)
    if not waiting:
        return None
    client = chance.pick(waiting)
    return Cancel(world.clients[client].member, client)


def change(world: World, chance: Chance) -> Decision | None:
    """A membership change, which may be invalid."""
    member = somebody(world, chance)
    if not member:
        return None
    configuration = world.member(member).raft.configuration
    if configuration.joint and not configuration.auto_leave and chance.one_in(2):
        return ask(world, member, MembershipRequest(ConfigChange(())))
    how_many = chance.pick((1, 1, 1, 2, 3))
    changes = tuple(
        Change(chance.pick((*ChangeKind,)[:3]), chance.between(1, 7)) for _ in range(how_many)
    )
    transition = chance.pick((Transition.AUTO, Transition.AUTO, *Transition))
    return ask(world, member, MembershipRequest(ConfigChange(changes, transition)))


# -- orders to members ---------------------------------------------------------------------------


def campaign(world: World, chance: Chance) -> Decision | None:
    """A member starts an election."""
    living = awake(world)
    return Campaign(chance.pick(living)) if living else None


def transfer(world: World, chance: Chance) -> Decision | None:
    """A leader is asked to transfer leadership."""
    member = somebody(world, chance)
    return Transfer(member, chance.pick(world.member_ids)) if member else None


def forget(world: World, chance: Chance) -> Decision | None:
    """A follower forgets its leader."""
    living = awake(world)
    return ForgetLeader(chance.pick(living)) if living else None


def unreachable(world: World, chance: Chance) -> Decision | None:
    """A transport reports an unreachable member."""
    member = somebody(world, chance)
    return TellUnreachable(member, chance.pick(world.member_ids)) if member else None


def upgrade(world: World, chance: Chance) -> Decision | None:
    """A member switches to another profile at its next start."""
    profile = chance.pick(("etcd-3.3", "etcd-3.5", "etcd-3.5"))
    return SetProfile(profile, chance.pick(world.member_ids))


# -- what breaks ---------------------------------------------------------------------------------


def crash(world: World, chance: Chance) -> Decision | None:
    """A member loses power. Some of its unsynced data may survive."""
    living = leaders(world) if chance.one_in(2) else world.alive_ids
    if not living:
        return None
    member, kept = chance.pick(living), chance.pick((0, 0, 1, 3))
    if world.setup.disks != FILES or chance.one_in(3):
        return Crash(member, kept)
    writing = [one for one in living if world.disk(one).written > world.disk(one).synced]
    return Crash(chance.pick(writing or [member]), 0, torn=chance.between(1, 1_000_000))


def restart(world: World, chance: Chance) -> Decision | None:
    """A crashed member restarts."""
    dead = [member for member in world.member_ids if not world.alive(member)]
    return Restart(chance.pick(dead)) if dead else None


def start(world: World, chance: Chance) -> Decision | None:
    """A newly added member starts for the first time."""
    known = {m for one in world.alive_ids for m in world.member(one).raft.configuration.members}
    new = sorted(known - set(world.member_ids))
    return StartMember(chance.pick(new)) if new else None


def cut(world: World, chance: Chance) -> Decision | None:
    """The network splits into two partitions, or one link fails in one direction."""
    members = world.member_ids
    if len(members) < 2:
        return None
    if chance.one_in(4):
        sender = chance.pick(members)
        receiver = chance.pick([member for member in members if member != sender])
        return Cut(tuple(sorted({*world.cuts, (sender, receiver)})))
    part = [member for member in members if chance.one_in(2)]
    return between(part, members)


def cut_leader(world: World, chance: Chance) -> Decision | None:
    """A leader is partitioned from the cluster, alone or with one other member."""
    leading, members = leaders(world), world.member_ids
    if not leading:
        return None
    part = [chance.pick(leading), *([chance.pick(members)] if chance.one_in(2) else [])]
    return between(part, members)


def between(part: list[int], members: tuple[int, ...]) -> Decision | None:
    """A partition between some members and the rest."""
    rest = [member for member in members if member not in part]
    links = {link for a in part for b in rest for link in ((a, b), (b, a))}
    return Cut(tuple(sorted(links))) if links else None


def heal(world: World, chance: Chance) -> Decision | None:
    """All links are restored."""
    return Heal() if world.cuts else None


def hold(world: World, chance: Chance) -> Decision | None:
    """A message is held."""
    packets = [packet for packet in world.packets() if not packet.held]
    return Hold(*chance.pick(packets).key) if packets else None


def release(world: World, chance: Chance) -> Decision | None:
    """A held message is released."""
    packets = [packet for packet in world.packets() if packet.held]
    return Release(*chance.pick(packets).key) if packets else None


def pause(world: World, chance: Chance) -> Decision | None:
    """A process is paused."""
    living = awake(world)
    return Pause(chance.pick(living)) if living else None


def resume(world: World, chance: Chance) -> Decision | None:
    """A paused process resumes."""
    paused = [member for member in world.alive_ids if world.paused(member)]
    return Resume(chance.pick(paused)) if paused else None


def slow(world: World, chance: Chance) -> Decision | None:
    """A disk becomes fast for a while, or slows down again."""
    return SlowDisk(chance.pick(world.member_ids), 1, chance.pick((3, world.setup.disk_ms[1])))


def lag(world: World, chance: Chance) -> Decision | None:
    """A store keeps up for a while, or lags again."""
    return SlowApply(chance.pick(world.member_ids), 1, chance.pick((3, world.setup.apply_ms[1])))


def skew(world: World, chance: Chance) -> Decision | None:
    """A clock runs fast or slow."""
    return Skew(chance.pick(world.member_ids), chance.pick((500, 900, 1000, 1100, 2000)))


def leap(world: World, chance: Chance) -> Decision | None:
    """A later decision jumps the queue, making all earlier ones overdue."""
    choices = world.choices()[:20]
    return chance.pick(choices).decision if choices else None


KINDS: dict[str, Callable[[World, Chance], Decision | None]] = {
    "put": put,
    "read": read,
    "lease": lease,
    "write": write,
    "watch": watch,
    "v3": v3,
    "cancel": cancel,
    "change": change,
    "campaign": campaign,
    "transfer": transfer,
    "forget": forget,
    "unreachable": unreachable,
    "upgrade": upgrade,
    "crash": crash,
    "restart": restart,
    "start": start,
    "cut": cut,
    "cut leader": cut_leader,
    "heal": heal,
    "hold": hold,
    "release": release,
    "pause": pause,
    "resume": resume,
    "slow": slow,
    "lag": lag,
    "skew": skew,
    "leap": leap,
}
"""All kinds of disturbances."""
