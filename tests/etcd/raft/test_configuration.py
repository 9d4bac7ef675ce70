"""Configuration: which members vote, and that no step leads to two disjoint quorums."""

from collections.abc import Callable, Iterable, Sequence
from itertools import chain, combinations

import pytest
from hypothesis import assume, given, settings
from hypothesis import strategies as st

from learnetcd.etcd.raft.configuration import (
    Change,
    ChangeKind,
    ConfigChange,
    ConfigChangeError,
    Configuration,
    Transition,
    apply_config_change,
    check_invariants,
    describe,
    describe_members,
    enter_joint,
    leave_joint,
    simple_change,
)
from learnetcd.etcd.raft.quorum import (
    INFINITE,
    VoteResult,
    joint_committed_index,
    joint_vote_result,
)

LEAVE = ConfigChange(())


def add(member: int) -> Change:
    return Change(ChangeKind.ADD_VOTER, member)


def add_learner(member: int) -> Change:
    return Change(ChangeKind.ADD_LEARNER, member)


def remove(member: int) -> Change:
    return Change(ChangeKind.REMOVE, member)


def update(member: int) -> Change:
    return Change(ChangeKind.UPDATE, member)


member_changes = st.builds(Change, st.sampled_from(ChangeKind), st.integers(0, 5))
change_lists = st.lists(member_changes, max_size=5)
config_changes = st.builds(
    ConfigChange,
    st.one_of(st.just(()), st.lists(member_changes, max_size=4).map(tuple)),
    st.sampled_from(Transition),
)


@st.composite
def plain_configurations(draw: st.DrawFn, min_voters: int = 1) -> Configuration:
    """Voters and learners among five members, not joint."""
    voters = draw(st.sets(st.integers(1, 5), min_size=min_voters, max_size=5))
    learners = draw(st.sets(st.integers(1, 5))) - voters
    return Configuration(tuple(sorted(voters)), learners=tuple(sorted(learners)))


more_examples = settings(max_examples=2 * settings.default.max_examples)


# A model of its own: a member has one wish, the last one that was uttered about it.


def final_roles(configuration: Configuration, changes: Iterable[Change]) -> dict[int, str]:
    """What each member shall be in the end."""
    roles = dict.fromkeys(configuration.voters, "voter")
    roles |= dict.fromkeys(configuration.learners, "learner")
    for change in changes:
        if change.member == 0 or change.kind is ChangeKind.UPDATE:
            continue
        roles.pop(change.member, None)
        if change.kind is ChangeKind.ADD_VOTER:
            roles[change.member] = "voter"
        elif change.kind is ChangeKind.ADD_LEARNER:
            roles[change.member] = "learner"
    return roles


def members_with_role(roles: dict[int, str], role: str) -> set[int]:
    return {member for member, final_role in roles.items() if final_role == role}


def is_quorum(configuration: Configuration, group: Iterable[int]) -> bool:
    """Decided by the quorum page: only these answer, and they vote yes."""
    votes = dict.fromkeys(group, True)
    result = joint_vote_result(configuration.voters, configuration.outgoing, votes)
    return result is VoteResult.WON


def subsets(members: Sequence[int]) -> Iterable[tuple[int, ...]]:
    sizes = range(len(members) + 1)
    return chain.from_iterable(combinations(members, size) for size in sizes)


def quorums_overlap(first: Configuration, other: Configuration) -> bool:
    """No group is a quorum of the one while all the rest are a quorum of the other."""
    all_members = sorted({*first.members, *other.members})
    return not any(
        is_quorum(first, group) and is_quorum(other, set(all_members) - set(group))
        for group in subsets(all_members)
    )


# What a configuration says of itself


def test_simple_configuration_string() -> None:
    assert str(Configuration((1, 2, 3))) == "voters=(1 2 3)"
    assert str(Configuration(())) == "voters=()"
    assert str(Configuration((1,), learners=(2, 3))) == "voters=(1) learners=(2 3)"


def test_joint_configuration_string() -> None:
    configuration = Configuration((1, 2), (1, 2, 3), (4,), (3,), True)
    text = "voters=(1 2)&&(1 2 3) learners=(4) learners_next=(3) autoleave"
    assert str(configuration) == text


def test_members_are_unique_and_sorted() -> None:
    configuration = Configuration((2, 9), (1, 2, 4), (3,), (4,))
    assert configuration.members == (1, 2, 3, 4, 9)
    assert configuration.joint
    assert not Configuration((1,)).joint


def test_a_voter_that_waits_to_become_a_learner_is_still_a_voter() -> None:
    configuration = Configuration((1, 2), (1, 2, 3), (4,), (3,))
    assert [configuration.is_voter(member) for member in range(6)] == [
        False, True, True, True, False, False,
    ]  # fmt: skip
    assert [configuration.is_learner(member) for member in range(6)] == [
        False, False, False, False, True, False,
    ]  # fmt: skip


# Which step a change takes (etcd/raft ConfChangeV2.EnterJoint, LeaveJoint)


@pytest.mark.parametrize(
    ("change", "enters", "auto_leaves", "leaves"),
    [
        (ConfigChange(()), False, False, True),
        (ConfigChange((), context=b"why"), False, False, True),
        (ConfigChange((add(4),)), False, False, False),
        (ConfigChange((add(4),), legacy=True), False, False, False),
        (ConfigChange((add(4), remove(1))), True, True, False),
        (ConfigChange((add(4),), Transition.JOINT_IMPLICIT), True, True, False),
        (ConfigChange((add(4),), Transition.JOINT_EXPLICIT), True, False, False),
        (ConfigChange((add(4), remove(1)), Transition.JOINT_EXPLICIT), True, False, False),
        (ConfigChange((), Transition.JOINT_IMPLICIT), True, True, False),
        (ConfigChange((), Transition.JOINT_EXPLICIT), True, False, False),
    ],
)
def test_change_enters_joint_consensus_if_requested_or_if_it_has_several_steps(
    change: ConfigChange, enters: bool, auto_leaves: bool, leaves: bool
) -> None:
    assert change.enters_joint is enters
    assert change.leaves_automatically is auto_leaves
    assert change.leaves_joint is leaves


def test_legacy_change_must_be_a_single_simple_step() -> None:
    with pytest.raises(AssertionError, match="one step, not 2"):
        ConfigChange((add(4), add(5)), legacy=True)
    with pytest.raises(AssertionError, match="joint explicit"):
        ConfigChange((add(4),), Transition.JOINT_EXPLICIT, legacy=True)


def test_config_change_selects_simple_enter_joint_or_leave_joint() -> None:
    start = Configuration((1, 2, 3))
    assert apply_config_change(start, ConfigChange((add(4),))) == Configuration((1, 2, 3, 4))
    swap = (add(4), remove(1))
    joint = apply_config_change(start, ConfigChange(swap))
    assert joint == Configuration((2, 3, 4), (1, 2, 3), auto_leave=True)
    explicit = apply_config_change(start, ConfigChange(swap, Transition.JOINT_EXPLICIT))
    assert explicit == Configuration((2, 3, 4), (1, 2, 3))
    assert (
        apply_config_change(joint, LEAVE)
        == apply_config_change(explicit, LEAVE)
        == Configuration((2, 3, 4))
    )


# The simple step


def test_first_voter_can_be_added_to_an_empty_configuration() -> None:
    assert simple_change(Configuration(()), [add(1)]) == Configuration((1,))


def test_a_learner_is_promoted_and_a_voter_demoted_in_one_simple_step() -> None:
    """Not joint: there is no outgoing half that would make the voter wait."""
    assert simple_change(Configuration((1, 2), learners=(3,)), [add(3)]) == Configuration((1, 2, 3))
    demoted = Configuration((1, 2), learners=(3,))
    assert simple_change(Configuration((1, 2, 3)), [add_learner(3)]) == demoted


def test_any_number_of_learners_may_change_in_a_simple_step() -> None:
    start = Configuration((1,), learners=(2, 3))
    result = simple_change(start, [remove(2), add_learner(4), add_learner(5), add(6)])
    assert result == Configuration((1, 6), learners=(3, 4, 5))


def test_no_op_changes_leave_the_configuration_unchanged() -> None:
    """Member 0 was nullified; an update is none of Raft's business; a stranger can't be removed."""
    start = Configuration((1, 2), learners=(3,))
    assert simple_change(start, [remove(0), add_learner(0), add(0), update(2), remove(9)]) == start
    assert simple_change(start, [add(1), add_learner(3)]) == start


def test_changes_are_done_in_their_order() -> None:
    start = Configuration((1,))
    assert simple_change(start, [add(2), remove(2)]) == start
    assert simple_change(start, [remove(2), add(2)]) == Configuration((1, 2))
    assert simple_change(start, [remove(1), add(1)]) == start


def test_simple_change_of_more_than_one_voter_is_rejected() -> None:
    """Thesis §4.1: {1 3} of (1 2 3) and {2 4} of (1 2 4) would share no member."""
    for changes in ([remove(3), add(4)], [add(4), add(5)], [remove(3), add_learner(2)]):
        with pytest.raises(ConfigChangeError, match="more than one voter changed"):
            simple_change(Configuration((1, 2, 3)), changes)


def test_a_simple_step_is_rejected_while_joint() -> None:
    with pytest.raises(ConfigChangeError, match="simple config change in joint config"):
        simple_change(Configuration((1, 2), (1,)), [add_learner(3)])


def test_last_voter_cannot_be_removed() -> None:
    for changes in ([remove(1)], [add_learner(1)]):
        with pytest.raises(ConfigChangeError, match="removed all voters"):
            simple_change(Configuration((1,)), changes)
        with pytest.raises(ConfigChangeError, match="removed all voters"):
            enter_joint(Configuration((1,)), True, changes)
    with pytest.raises(ConfigChangeError, match="removed all voters"):
        simple_change(Configuration(()), [add_learner(1)])


# The joint step


def test_demoted_voter_becomes_a_learner_only_after_leaving_joint_consensus() -> None:
    """The example of the page."""
    joint = enter_joint(Configuration((1, 2, 3)), False, [add(4), add_learner(3)])
    assert joint == Configuration((1, 2, 4), (1, 2, 3), learners_next=(3,))
    assert leave_joint(joint) == Configuration((1, 2, 4), learners=(3,))


def test_voter_removed_and_readded_as_a_learner_goes_to_learners_next() -> None:
    joint = enter_joint(Configuration((1, 2, 3)), False, [remove(3), add_learner(3)])
    assert joint == Configuration((1, 2), (1, 2, 3), learners_next=(3,))


def test_pending_learner_may_be_promoted_back_or_removed() -> None:
    start = Configuration((1, 2, 3))
    assert enter_joint(start, False, [add_learner(3), add(3)]) == Configuration(
        (1, 2, 3), (1, 2, 3)
    )
    assert enter_joint(start, False, [add_learner(3), remove(3)]) == Configuration(
        (1, 2), (1, 2, 3)
    )


def test_new_learner_is_added_immediately_in_a_joint_configuration() -> None:
    joint = enter_joint(Configuration((1, 2)), True, [add_learner(3), remove(2)])
    assert joint == Configuration((1,), (1, 2), (3,), auto_leave=True)


def test_a_removed_voter_is_a_member_until_the_joint_configuration_is_left() -> None:
    joint = enter_joint(Configuration((1, 2, 3)), True, [remove(1), add(4)])
    assert joint.members == (1, 2, 3, 4)
    assert leave_joint(joint).members == (2, 3, 4)


def test_joint_may_be_entered_without_a_change() -> None:
    assert enter_joint(Configuration((1, 2)), False, []) == Configuration((1, 2), (1, 2))


def test_joint_is_not_entered_twice() -> None:
    with pytest.raises(ConfigChangeError, match="config is already joint"):
        enter_joint(Configuration((1, 2), (1,)), True, [add(3)])


def test_empty_configuration_cannot_enter_joint_consensus() -> None:
    with pytest.raises(ConfigChangeError, match="can't make a zero-voter config joint"):
        enter_joint(Configuration(()), True, [add(1)])


def test_leaving_a_non_joint_configuration_is_rejected() -> None:
    with pytest.raises(ConfigChangeError, match="can't leave a non-joint config"):
        apply_config_change(Configuration((1,)), LEAVE)


def test_config_change_error_states_what_was_found_and_expected() -> None:
    with pytest.raises(ConfigChangeError) as raised:
        simple_change(Configuration((1, 2, 3)), [remove(1), add(4)])
    assert raised.value.reason == "more than one voter changed without entering joint config"
    assert str(raised.value).endswith(
        "found simultaneous changes to the voters (1 4), expected at most one, or a joint change"
    )


# What holds in each configuration


@pytest.mark.parametrize(
    "broken",
    [
        Configuration((2, 1)),
        Configuration((1, 1)),
        Configuration((0, 1)),
        Configuration((1,), (3, 2)),
        Configuration((1,), learners=(3, 2)),
        Configuration((1,), (1, 2, 3), learners_next=(3, 2)),
        Configuration((1, 2), learners=(2,)),
        Configuration((1,), (1, 2), learners=(2,)),
        Configuration((1, 2), learners_next=(3,)),
        Configuration((1, 2), (1,), learners_next=(3,)),
        Configuration((1, 2), (1, 2), learners_next=(2,)),
        Configuration((1, 2), auto_leave=True),
    ],
    ids=str,
)
def test_configuration_that_violates_the_invariants_is_rejected(broken: Configuration) -> None:
    with pytest.raises(ConfigChangeError):
        check_invariants(broken)
    steps: list[Callable[[], Configuration]] = [
        lambda: simple_change(broken, [add(9)]),
        lambda: enter_joint(broken, True, [add(9)]),
        lambda: leave_joint(broken),
    ]
    for step in steps:
        with pytest.raises(ConfigChangeError) as raised:
            step()
        assert not raised.value.reason.startswith(("can't", "config is already"))


@more_examples
@given(st.lists(config_changes, max_size=12))
def test_any_sequence_of_changes_keeps_the_invariants_and_quorum_overlap(
    sequence: list[ConfigChange],
) -> None:
    """Raft §6, Thesis §4.1: any quorum before and any quorum after have a member in common."""
    configuration = Configuration((1,))
    for change in sequence:
        try:
            following = apply_config_change(configuration, change)
        except ConfigChangeError:
            continue
        check_invariants(following)
        assert following.voters
        assert quorums_overlap(configuration, following)
        configuration = following


def test_overlap_check_detects_disjoint_quorums() -> None:
    """The check above is no empty one: what a simple step refuses, it refuses too."""
    old, new = Configuration((1, 2, 3)), Configuration((1, 2, 4))
    assert not quorums_overlap(old, new)
    both = Configuration((1, 2, 4), (1, 2, 3))
    assert quorums_overlap(old, both)
    assert quorums_overlap(both, new)


def test_two_changes_in_flight_allow_disjoint_quorums() -> None:
    """Each step alone is legal; a member that skips one may have a quorum of its own."""
    start = Configuration((1, 2, 3))
    once = simple_change(start, [remove(1)])
    twice = simple_change(once, [remove(2)])
    assert quorums_overlap(start, once)
    assert quorums_overlap(once, twice)
    assert not quorums_overlap(start, twice)


@more_examples
@given(plain_configurations(min_voters=0), change_lists)
def test_simple_change_applies_the_last_change_for_each_member(
    start: Configuration, changes: list[Change]
) -> None:
    roles = final_roles(start, changes)
    voters = members_with_role(roles, "voter")
    legal = bool(voters) and len(voters ^ set(start.voters)) <= 1
    if not legal:
        with pytest.raises(ConfigChangeError):
            simple_change(start, changes)
        return
    result = simple_change(start, changes)
    assert result.voters == tuple(sorted(voters))
    assert result.learners == tuple(sorted(members_with_role(roles, "learner")))
    assert (result.outgoing, result.learners_next, result.auto_leave) == ((), (), False)


@more_examples
@given(plain_configurations(), change_lists)
def test_accepted_simple_change_keeps_quorums_overlapping(
    start: Configuration, changes: list[Change]
) -> None:
    """Thesis §4.1, also for changes that `apply_config_change` would send through joint."""
    try:
        result = simple_change(start, changes)
    except ConfigChangeError:
        return
    assert quorums_overlap(start, result)


@more_examples
@given(plain_configurations(), change_lists, st.booleans())
def test_joint_change_applies_the_last_change_for_each_member(
    start: Configuration, changes: list[Change], auto_leave: bool
) -> None:
    roles = final_roles(start, changes)
    voters, learners = members_with_role(roles, "voter"), members_with_role(roles, "learner")
    assume(voters)
    joint = enter_joint(start, auto_leave, changes)
    assert joint.auto_leave is auto_leave
    assert joint.outgoing == start.voters
    assert joint.voters == tuple(sorted(voters))
    assert joint.learners == tuple(sorted(learners - set(start.voters)))
    assert joint.learners_next == tuple(sorted(learners & set(start.voters)))
    left = leave_joint(joint)
    assert left == Configuration(tuple(sorted(voters)), learners=tuple(sorted(learners)))
    assert quorums_overlap(start, joint)
    assert quorums_overlap(joint, left)


@more_examples
@given(plain_configurations(), change_lists)
def test_learners_alone_neither_win_an_election_nor_commit(
    start: Configuration, changes: list[Change]
) -> None:
    assume(members_with_role(final_roles(start, changes), "voter"))
    joint = enter_joint(start, True, changes)
    for configuration in (start, joint, leave_joint(joint)):
        votes = dict.fromkeys(configuration.learners, True)
        acknowledged = dict.fromkeys(configuration.learners, INFINITE)
        both = (configuration.voters, configuration.outgoing)
        assert joint_vote_result(*both, votes) is VoteResult.PENDING
        assert joint_committed_index(*both, acknowledged) == 0


# Narration


@pytest.mark.parametrize(
    ("change", "description"),
    [
        (ConfigChange((add(4), remove(1))), "add voter S4, remove S1"),
        (ConfigChange((add_learner(4),)), "add learner S4"),
        (ConfigChange((update(4),), legacy=True), "update S4"),
        (ConfigChange((add(0),)), "no change"),
        (LEAVE, "leave the joint configuration"),
        (ConfigChange((add(4),), Transition.JOINT_IMPLICIT),
         "add voter S4, using joint consensus"),
        (ConfigChange((), Transition.JOINT_EXPLICIT),
         "no change, using joint consensus until told to leave it"),
    ],
)  # fmt: skip
def test_config_change_description(change: ConfigChange, description: str) -> None:
    assert describe(change) == description


def test_config_change_description_accepts_custom_member_names() -> None:
    change = ConfigChange((add(10),))
    assert describe(change, name=lambda member: f"{member:x}") == "add voter a"


def test_member_list_description():
    assert describe_members(Configuration((1, 2, 3))) == "S1 S2 S3"
    assert describe_members(Configuration(())) == "no voters"
    joint = Configuration((1, 2), (1, 2, 3), (4,), (3,))
    assert describe_members(joint) == "S1 S2 jointly with S1 S2 S3, learner S4, then learner S3"
