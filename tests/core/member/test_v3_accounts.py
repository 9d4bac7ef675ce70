"""Users of the v3 interface in a member: who may read and watch, and whose tokens count."""

import pytest

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.effects import ForgetTokens, LearnToken
from learnetcd.core.member.request import Outcome
from learnetcd.core.mvcc.account_rules import NOBODY, Caller
from learnetcd.core.mvcc.errors import LONG_NAME
from learnetcd.core.wire.rpcpb import auth, errors, kv
from learnetcd.core.wire.rpcpb.internal import InternalAuthenticateRequest
from learnetcd.core.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest

ALICE = Caller("alice", 1)
"""A name is all that a read needs: it is checked against the roles of the moment."""


def ask(cluster, message, caller=NOBODY, member=1):
    """Ask, let all happen that follows, and give the answer."""
    request_id = cluster.submit(member, V3Request(message, caller))
    cluster.settle()
    return cluster.answers[request_id]


@pytest.fixture
def three(cluster):
    """Three members, a user alice who may read `a`, and authentication switched on."""
    three = cluster()
    three.elect(1)
    nothing = auth.UserAddOptions(no_password=True)
    for request in (
        auth.AuthUserAddRequest("root", options=nothing),
        auth.AuthUserGrantRoleRequest("root", "root"),
        auth.AuthUserAddRequest("alice", hashedPassword="aGFzaA=="),
        auth.AuthRoleAddRequest("r"),
        auth.AuthRoleGrantPermissionRequest("r", auth.Permission(key=b"a")),
        auth.AuthUserGrantRoleRequest("alice", "r"),
        kv.PutRequest(b"a", b"1"),
        auth.AuthEnableRequest(),
    ):
        assert ask(three, request).outcome is Outcome.DONE
    return three


def root(cluster):
    return Caller("root", cluster.members[1].v3.store.accounts.revision)


@pytest.mark.parametrize("serializable", [False, True])
@pytest.mark.parametrize("member", [1, 2])
def test_a_read_is_checked_by_the_member_that_answers_it(three, member, serializable):
    def read(key, caller=NOBODY):
        return ask(three, kv.RangeRequest(key, serializable=serializable), caller, member)

    assert read(b"a", ALICE).response.kvs[0].value == b"1"
    assert read(b"b", ALICE).refused.status == errors.PERMISSION_DENIED
    assert read(b"a").refused.status == errors.USER_EMPTY


def test_a_transaction_that_only_reads_is_checked_too(three):
    operation = kv.RequestOp(request_range=kv.RangeRequest(b"b"))
    answer = ask(three, kv.TxnRequest(success=(operation,)), ALICE)
    assert answer.refused.status == errors.PERMISSION_DENIED


def test_a_client_may_only_watch_what_it_may_read(three):
    assert ask(three, WatchCreateRequest(b"a"), ALICE).outcome is Outcome.WAITING
    # etcd 3.4 looks only at the first key of a range without an end.
    endless = ask(three, WatchCreateRequest(b"a", b"\0"), ALICE)
    assert endless.refused.status == errors.PERMISSION_DENIED


def test_a_lease_ends_in_the_name_of_root(three):
    ask(three, LeaseGrantRequest(2, 7))
    ask(three, kv.PutRequest(b"a", b"2", lease=7), root(three))
    three.beat(30)
    assert not ask(three, kv.RangeRequest(b"a"), ALICE).response.kvs


@pytest.mark.parametrize(
    ("request_", "status"),
    [
        (auth.AuthRoleGrantPermissionRequest("r"), errors.PERMISSION_NOT_GIVEN),
        (auth.AuthUserAddRequest("é" * 16_385), LONG_NAME),
        (auth.AuthRoleAddRequest("x" * 32_769), LONG_NAME),
    ],
    ids=["a grant of nothing", "a long user", "a long role"],
)
def test_what_would_end_the_members_of_etcd_is_refused_before(three, request_, status):
    log = three.members[1].raft.log
    before = log.last_index
    assert ask(three, request_, root(three)).refused.status == status
    assert log.last_index == before


def test_every_member_tells_its_driver_whose_tokens_count(three):
    ask(three, InternalAuthenticateRequest("alice", simple_token="abc"), member=2)
    ask(three, auth.AuthUserChangePasswordRequest("alice", hashedPassword="bmV3"), root(three))
    ask(three, auth.AuthDisableRequest(), root(three))
    for member in (1, 2, 3):
        effects = [one for _, each in three.history[member] for one in each]
        learnt, *forgotten = [one for one in effects if isinstance(one, LearnToken | ForgetTokens)]
        assert isinstance(learnt, LearnToken)
        assert (learnt.token.partition(".")[0], learnt.user) == ("abc", "alice")
        assert forgotten == [ForgetTokens("alice"), ForgetTokens(None)]


@pytest.mark.parametrize("user", ["alice", "unknown", ""])
def test_a_lease_expires_after_a_rejected_revoke(three, user):
    ask(three, LeaseGrantRequest(3, 7), root(three))
    ask(three, kv.PutRequest(b"b", b"1", lease=7), root(three))
    caller = Caller(user, three.leader.v3.store.accounts.revision)
    assert ask(three, LeaseRevokeRequest(7), caller).outcome is Outcome.REFUSED
    end = three.now + 4_000
    while three.leader.deadline() <= end:
        three.fire_timer(1)
        three.settle()
    assert not any(7 in member.v3.store.leases for member in three.members.values())
