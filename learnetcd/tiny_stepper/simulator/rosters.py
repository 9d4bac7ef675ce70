"""Who each machine is, in a run of whole members. It stands in for `tiny/process/startup.py`.

Raft knows an added member by a random ID. The picture calls it S4. IDs are translated where they
leave a member: in its state, and on its messages.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from learnetcd.tiny_stepper.simulator.loading.modules import peer_url
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.view_model.facts.meters import majority

REMOVED = "removed"
"""The role of a follower that has applied its own removal."""


class Identity(NamedTuple):
    """What a member knows before it reads its WAL."""

    id: str
    url: str
    cluster: int
    """How many restores have led to its cluster."""
    cluster_id: int


class Rosters:
    """The machines' identities, and the changes that any of them has applied."""

    def __init__(self) -> None:
        self.identities: dict[str, Identity] = {}
        self.cluster = 0
        self.members: list[str] = []
        """The machines in the latest roster."""
        self._founders: dict[int, int] = {}
        """How many each cluster has had."""
        self._names: dict[tuple[int, str], str] = {}
        """Each machine's name, by its cluster and its ID."""

    def has_removed(self, name: str) -> bool:
        """Whether a machine's removal has been applied."""
        return bool(self.members) and name not in self.members

    def found(self, listed: Sequence[str], names: Sequence[str], cluster_id: int) -> None:
        """Begin a cluster. Any of its members that is not among `names` keeps its old identity."""
        self.cluster = len(self._founders)
        self.members = list(listed)
        self._founders[self.cluster] = len(listed)
        self._names |= {(self.cluster, name): name for name in listed}
        for name in names:
            url = self.identities[name].url if name in self.identities else peer_url(name)
            self.identities[name] = Identity(name, url, self.cluster, cluster_id)

    def notice(self, name: str, roster: Any) -> None:  # noqa: ANN401 (a copy's class)
        """Give a machine to each new member in the roster that a member goes by."""
        own = self.identities[name]
        for member_id, url in roster.urls.items():
            if (own.cluster, member_id) not in self._names:
                added = self._names[own.cluster, member_id] = f"S{len(self.identities) + 1}"
                self.identities[added] = own._replace(id=member_id, url=url)
                if own.cluster == self.cluster:
                    self.members.append(added)
        if own.cluster == self.cluster:
            removed = {self.translate(name, member_id) for member_id in roster.removed}
            self.members = [member for member in self.members if member not in removed]

    def translate(self, name: str, member_id: str) -> str:
        """The machine that a member means by an ID."""
        if name not in self.identities:
            return member_id
        return self._names.get((self.identities[name].cluster, member_id), member_id)

    def complete(self, state: State, member: Any = None) -> State:  # noqa: ANN401 (a copy's class)
        """Translate the IDs in a state, and add the roster of a running member."""
        if state.name not in self.identities:
            return state

        def own(member_id: str) -> str:
            return self.translate(state.name, member_id)

        voted_for = own(state.voted_for)
        cluster = self.identities[state.name].cluster
        if member is None:
            return replace(state, voted_for=voted_for, cluster=cluster)
        self.notice(state.name, member.roster)
        roster = tuple(map(own, member.roster.urls))
        term, vote = state.durable_vote
        removed = [own(member_id) for member_id in member.roster.removed]
        additions = max(0, len(roster) + len(removed) - self._founders[cluster])
        # One that its roster lacks needs a vote more, because its own must not help.
        usual_quorum = majority(len(roster)) + (state.name not in roster)
        state = replace(
            state,
            voted_for=voted_for,
            cluster=cluster,
            roster=roster,
            roster_changes=additions + len(removed),
            quorum=0 if not roster or member.raft.quorum == usual_quorum else member.raft.quorum,
            leader=own(state.leader),
            durable_vote=(term, own(vote)),
            voters=state.voters and frozenset(map(own, state.voters)),
            match_index=state.match_index and {own(k): v for k, v in state.match_index.items()},
            next_index=state.next_index and {own(k): v for k, v in state.next_index.items()},
        )
        if state.name in removed and state.role == "follower":
            return replace(state, role=REMOVED)
        return state if roster else replace(state, timer=None)  # a new member ignores its ticks
