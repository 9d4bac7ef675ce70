"""What a member tells the cluster about itself, and when."""

from learnetcd.etcd.member.bootstrap import EMPTY_SNAPSHOT
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft import PROFILES
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.raft.roles import Follower
from learnetcd.etcd.server.bootstrap.attributes import can_publish_attributes
from tests.etcd.api_v2.in_memory_server import InMemoryServer


def test_known_leader_may_publish_its_attributes():
    assert can_publish_attributes(InMemoryServer().member)


def test_a_member_without_a_leader_can_not_publish():
    assert not can_publish_attributes(InMemoryServer(members=(1, 2, 3)).member)


def test_member_that_was_never_added_may_not_publish():
    """A real etcd panics when it applies the attributes of a member that it never knew."""
    stranger = Member(9, PROFILES["etcd-3.3"], StoredState(EMPTY_SNAPSHOT), seed=1)
    stranger.raft.role = Follower(leader=1)
    assert not can_publish_attributes(stranger)
