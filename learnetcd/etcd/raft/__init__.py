"""Raft: how several members agree on one log, even though any of them may crash at any time.

Every member applies the same *log* of commands to its own store, so all stores stay identical. This
is a replicated state machine. Raft (Ongaro and Ousterhout, 2014) elects one member as the *leader*
of a numbered *term*. The leader appends commands to its log and replicates them to the others. An
entry is *committed* once a majority has stored it durably. From then on it cannot be lost, because
any later leader needs votes from a majority, and a voter rejects candidates whose log is less up to
date than its own.

The module `conditions` states these rules. You can disable them to see what they prevent.

    from learnetcd.etcd.raft import PROFILES, Configuration, Raft, Snapshot, StoredState

    stored = StoredState(Snapshot(index=0, term=0, configuration=Configuration(voters=(1, 2, 3))))
    raft = Raft(1, PROFILES["etcd-3.3"], stored, seed=7)

**Inputs.** `tick()` (or `elapse_to(now)`, `deadline()`, `fire_timer()`), `step(message)`,
`propose(payload, ...)`, `read(context)`, `campaign()`, `transfer(target)`, `forget_leader()`,
`unreachable(member)` and `snapshot_reported(member, delivered)`. The host's state machine calls
`snapshot_taken(snapshot)` and `compact(index)`. `propose` raises `ProposalDroppedError` if there is
no leader, a leadership transfer is in progress, the leader has been removed, or the quota of
uncommitted bytes is exhausted.

**Outputs.** `poll()` returns None or a `Ready`, which holds messages to `send`, a `Save` to make
durable, entries to `apply`, and `reads` that can be served. The host saves and applies in order,
and reports its progress with three calls: `saved(batch)` when that batch and all earlier ones are
durable, `change_applied(change)` for each applied `ConfigChange` (it returns the new
`Configuration`), and `applied(index)`. Messages that promise durability are held back until
`saved`. This is etcd/raft's asynchronous interface; a synchronous host simply saves, applies,
reports and polls again.

**Inspection.** `id`, `term`, `vote`, `role` (`Follower`, `Candidate` or `Leader`, each with its own
fields), `leader`, `configuration` and `log` (a `RaftLog`: `first_index`, `last_index`, `last_term`,
`term_at`, `entry`, `entries`, `durable_index`, `commit_index`, `applied_index`, `snapshot_index`).
A leader also has `role.progress[member]` (a `Progress`: `match_index`, `next_index`, `mode`,
`paused`, `inflight`, `recent_active`, `pending_snapshot`). `fork(tracer)` copies the whole state.

**Quorums and configurations** are pure functions and values: `majority`, `committed_index`,
`joint_committed_index`, `vote_result`, `joint_vote_result`; `Configuration`, `ConfigChange`,
`apply_config_change`, `simple_change`, `enter_joint`, `leave_joint`.

Left out: sending snapshots in chunks (the transport does that), priorities and witnesses.

Modules, in reading order: `quorum`, `configuration`, `chunks`, `seeded_random`, `entry`,
`messages`, `ready`, `overrides`, `config`, `log`, `progress`, `roles`, `raft`, `replication`,
`conditions`, `election`, `flow_control`, `send_after_sync`, `compaction`, `membership`, `transfer`,
`reads`, `rules`, `feature_rules`, `broken_rules`, `planted_bugs`. The subpackage `verdicts` has
what Why needs to explain a decision.
"""

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.config import PROFILES, UNLIMITED, Config, ReadOption
from learnetcd.etcd.raft.configuration import (
    Change,
    ChangeKind,
    ConfigChange,
    ConfigChangeError,
    Configuration,
    Transition,
    apply_config_change,
    enter_joint,
    leave_joint,
    simple_change,
)
from learnetcd.etcd.raft.entry import NO_MEMBER, Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.raft.progress import Mode, Progress
from learnetcd.etcd.raft.quorum import (
    VoteResult,
    committed_index,
    joint_committed_index,
    joint_vote_result,
    majority,
    vote_result,
)
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.ready import ReadReady, Ready, Save
from learnetcd.etcd.raft.replication import ProposalDroppedError
from learnetcd.etcd.raft.roles import Candidate, Follower, Leader
from learnetcd.etcd.raft.rules import DEFAULT_RULES, Rules

__all__ = [
    "BROKEN_RULES",
    "DEFAULT_RULES",
    "NO_MEMBER",
    "PROFILES",
    "UNLIMITED",
    "Candidate",
    "Change",
    "ChangeKind",
    "Config",
    "ConfigChange",
    "ConfigChangeError",
    "Configuration",
    "Entry",
    "Follower",
    "HardState",
    "Leader",
    "Mode",
    "Progress",
    "ProposalDroppedError",
    "Raft",
    "RaftLog",
    "ReadOption",
    "ReadReady",
    "Ready",
    "Rules",
    "Save",
    "Snapshot",
    "StoredState",
    "Transition",
    "VoteResult",
    "apply_config_change",
    "committed_index",
    "enter_joint",
    "joint_committed_index",
    "joint_vote_result",
    "leave_joint",
    "majority",
    "simple_change",
    "vote_result",
]
