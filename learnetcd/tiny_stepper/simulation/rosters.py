"""Who each machine is, in a run with the layers. It stands in for `tiny/identity.py`.

Raft knows an added member by a name that the cluster has chosen, such as `added-0`. The picture
calls it S4. Names are translated where they leave a member: in its state, and on its messages.
"""

from dataclasses import replace
from typing import Any, NamedTuple

from learnetcd.tiny_stepper.simulation.state import State
from learnetcd.view_model.facts.meters import majority

REMOVED = "removed"
"""The role of a running member that its own roster does not list."""


class Identity(NamedTuple):
    """What a member knows before it reads its WAL."""

    raft_name: str
    roster: Any
    cluster: int = 0
    """How many restores have led to its cluster."""
    cluster_id: int = 0


def peer_url(name: str) -> str:
    """The simulator's URLs are only labels. Nothing ever connects to one."""
    return f"http://{name.lower()}:2380"


def client_url(name: str) -> str:
    """What a member publishes."""
    return f"http://{name.lower()}:2379"


def is_gossip(message: Any) -> bool:  # noqa: ANN401 (a copy's class)
    """Whether a message shows its sender's roster."""
    return type(message.body).__name__ == "ShareRoster"


class Rosters:
    """The machines' identities, and the latest roster that any of them has adopted."""

    def __init__(self) -> None:
        self.identities: dict[str, Identity] = {}
        self.cluster = 0
        self.latest: Any = None
        self._names: dict[tuple[int, str], str] = {}
        """Each machine's name, by its cluster and by the name that Raft knows it by."""

    @property
    def members(self) -> list[str]:
        """The machines in the latest roster."""
        return [self._names[self.cluster, name] for name in self.latest.urls]

    def has_removed(self, name: str) -> bool:
        """Whether a machine's removal has been committed."""
        return self.latest is not None and name not in self.members

    def found(self, roster: Any, names: list[str], cluster_id: int = 0) -> None:  # noqa: ANN401 (a copy's class)
        """Begin a cluster. Any of its members that is not among `names` keeps its old identity."""
        self.cluster += self.latest is not None
        self.latest = roster
        self._names |= {(self.cluster, name): name for name in roster.urls}
        self.identities |= {
            name: Identity(name, roster, self.cluster, cluster_id) for name in names
        }

    def notice(self, name: str, roster: Any) -> None:  # noqa: ANN401 (a copy's class)
        """Give a machine to each new member in the roster that a member goes by."""
        own = self.identities[name]
        for raft_name in roster.urls:
            if (own.cluster, raft_name) not in self._names:
                added = self._names[own.cluster, raft_name] = f"S{len(self.identities) + 1}"
                self.identities[added] = own._replace(raft_name=raft_name, roster=roster)
        if own.cluster == self.cluster and roster.index > self.latest.index:
            self.latest = roster

    def translate(self, name: str, raft_name: str) -> str:
        """The machine that a member means by a name."""
        if name not in self.identities:
            return raft_name
        return self._names.get((self.identities[name].cluster, raft_name), raft_name)

    def complete(self, state: State, member: Any = None) -> State:  # noqa: ANN401 (a copy's class)
        """Translate the names in a state, and add the roster of a running member."""
        if state.name not in self.identities:
            return state

        def own(raft_name: str) -> str:
            return self.translate(state.name, raft_name)

        state = replace(
            state, voted_for=own(state.voted_for), cluster=self.identities[state.name].cluster
        )
        if member is None:
            return state
        self.notice(state.name, member.roster)
        roster = tuple(map(own, member.roster.urls))
        term, vote = state.durable_vote
        quorum = getattr(member.raft, "quorum", None)
        state = replace(
            state,
            roster=roster,
            roster_index=member.roster.index,
            quorum=0 if quorum == majority(len(roster)) else state.quorum,
            leader=own(state.leader),
            durable_vote=(term, own(vote)),
            voters=state.voters and frozenset(map(own, state.voters)),
            match_index=state.match_index and {own(k): v for k, v in state.match_index.items()},
            next_index=state.next_index and {own(k): v for k, v in state.next_index.items()},
        )
        if state.name not in roster and state.role == "follower":
            return replace(state, role=REMOVED, timer=None)
        return state
