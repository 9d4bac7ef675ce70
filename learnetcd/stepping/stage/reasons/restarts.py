"""How a simulated restart differs from etcd's.

                    here                                    etcd
    commit index    lost, under the Raft paper's rules      saved in the WAL, with the next entry
    v3 keys         rebuilt from the snapshot and the log   loaded from the database

Source: etcd 3.4 wal/wal.go and mvcc/backend/backend.go.
"""

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.facts.restarts import SAVED_COMMIT
from learnetcd.view_model.model.reason import Reason, join_sentences

RECENT_REQUESTS = 50

SAVED_KEYS = "Unlike here, etcd loads its keys from a database."
SAVED_BOTH = "Unlike here, etcd loads its keys and a recent commit index from disk."
BACKEND_COMMITS = (
    "A real member saves its keys in a database every 100 ms, and restarts from that. A simulated "
    'one saves them only with a snapshot, or the action "backend commit".'
)


def forgets_commit_index(world: World, member: int) -> bool:
    """Whether a member has restarted with entries, under rules that save no commit index."""
    raft = world.member(member).raft
    return not raft.config.remember_commit_index and raft.log.last_index > raft.log.commit_index


def lacks_database(world: World, member: int) -> bool:
    """Whether a member has restarted without a database. etcd keeps no v2 keys in it either."""
    if world.machine(member).loaded or world.setup.others_outside:
        return False
    records = world.clients.latest(RECENT_REQUESTS)
    return any(isinstance(record.request, V3Request) for record in records)


def describe_differences(world: World, member: int) -> str:
    """One line about a member that has just restarted; "" if etcd would restart in the same way."""
    if forgets_commit_index(world, member):
        return SAVED_BOTH if lacks_database(world, member) else SAVED_COMMIT
    return SAVED_KEYS if lacks_database(world, member) else ""


def with_differences(reason: Reason, world: World, member: int) -> Reason:
    """The reason for a restart, with what etcd does instead."""
    sentences = [reason.rule]
    if forgets_commit_index(world, member):
        sentences.append(SAVED_COMMIT)
    if lacks_database(world, member):
        sentences.append(BACKEND_COMMITS)
    return reason._replace(rule=join_sentences(*sentences))
