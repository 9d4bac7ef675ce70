"""The roster: who belongs to an attached cluster, according to all its members' lists.

    m1 lists m1 m2 m3       m2 lists m1 m2 m3 m4       m1 lists m1 m2 m3 m4
                            "m4 has been added."       (no news)

The members apply a change at different times, so their lists can disagree. But a membership moves
in only one direction: added, started, promoted, removed. A removed ID is never used again. So each
change is taken from the first list that has it, and a list that lags cannot undo it.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from learnetcd.stepping.session.real.status_changes import Json, observation


class ListedMember(NamedTuple):
    """A member, as a server lists it."""

    id: int
    published_name: str
    """Empty until it has started, and if the list has only IDs."""
    client_urls: tuple[str, ...]
    is_learner: bool | None = None
    """None if the list does not say."""

    @property
    def name(self) -> str:
        """Its name, or else its ID as etcdctl prints it."""
        return self.published_name or f"{self.id:x}"

    @property
    def is_unstarted(self) -> bool:
        """Whether it is known to have never run."""
        return not self.published_name and self.is_learner is not None


class Roster:
    """The present and the removed members."""

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Start over, for another cluster."""
        self.cluster_id = 0
        """0 if it is unknown."""
        self.members: dict[int, ListedMember] = {}
        self.removed: set[int] = set()
        self.have_voted: set[int] = set()
        """These are voters even if no list says so, because nobody asks a learner for its vote."""

    @property
    def voters(self) -> set[int] | None:
        """None unless it is known of each member whether it votes."""
        if not self.members or any(one.is_learner is None for one in self.members.values()):
            return None
        return {one.id for one in self.members.values() if not one.is_learner}

    def lacks_address(self, url: str) -> bool:
        """Whether every member's client URLs are known, and this is not among them."""
        lists = [member.client_urls for member in self.members.values()]
        return bool(lists) and all(urls and url not in urls for urls in lists)

    def update(
        self, old: Sequence[ListedMember], new: Sequence[ListedMember], *, is_leader: bool
    ) -> Iterator[Json]:
        """Take in a server's previous and present lists, and yield the changes that are news."""
        old_ids = {member.id for member in old}
        new_ids = {member.id for member in new}
        if not self.members:
            self.members = {member.id: member for member in new}
        if self.members.keys().isdisjoint(new_ids):  # it has no list, or is in another cluster
            return
        if is_leader and not old:  # without the gateway, only a leader has a list
            old_ids = set(self.members)
        for member_id in (old_ids - new_ids) & self.members.keys():
            self.removed.add(member_id)
            member = self.members.pop(member_id)
            yield _change("removed", member, f"{member.name} has been removed from the cluster.")
        for member in new:
            if member.id in self.members:
                yield from self._merge(member)
            elif old_ids and member.id not in old_ids | self.removed:
                self.members[member.id] = member
                yield _change("added", member, _describe_addition(member))

    def set_name(self, member_id: int, name: str) -> None:
        """Name a member that the lists have only as an ID."""
        member = self.members.get(member_id)
        if member and not member.published_name and member.is_learner is None:
            self.members[member_id] = member._replace(published_name=name)

    def _merge(self, member: ListedMember) -> Iterator[Json]:
        known = self.members[member.id]
        if member.published_name:
            if known.is_unstarted:
                text = f"Member {known.name} has started, under the name {member.name}."
                yield _change("started", member, text)
            known = member._replace(is_learner=known.is_learner)
        if known.is_learner and member.is_learner is False:
            yield _change("promoted", known, f"{known.name} has been promoted to a voter.")
        if known.is_learner is not False and member.is_learner is not None:
            known = known._replace(is_learner=member.is_learner)
        self.members[member.id] = known


def _describe_addition(member: ListedMember) -> str:
    role = {True: " as a learner", False: " as a voter", None: ""}[member.is_learner]
    remark = " It has not started yet." if member.is_unstarted else ""
    return f"Member {member.name} has been added{role}.{remark}"


def _change(change: str, member: ListedMember, sentence: str) -> Json:
    short_name = member.published_name or member.name[:6]
    return observation("MembersChanged", sentence, change=change, name=short_name)
