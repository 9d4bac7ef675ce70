"""The start of a run: read back from its lines, and refused when it can't be."""

import pytest

from learnetcd.checks.random_runs.swarm_plans import draw_plan
from learnetcd.errors import UserError
from learnetcd.etcd.raft.config import PROFILES, UNLIMITED, ReadOption
from learnetcd.stepping.simulator.setup import Setup, with_settings

FULL = Setup(
    members=(1, 2, 3),
    learners=(4,),
    seed=77,
    profile="etcd-3.3",
    knobs=(("election_ticks", 20), ("pre_vote", True), ("read_option", "lease")),
    member_knobs=((2, "snapshot_entries", "unlimited"), (3, "heartbeat_ticks", 2)),
    broken_rules=("own-term",),
    first_timers=((1, 14), (2, 11)),
    network_ms=(5, 20),
    link_ms=((1, 3, 40, 50),),
    disk_ms=(0, 9),
    apply_ms=(2, 3),
    weather=(10, 20, 30),
)


@pytest.mark.parametrize(
    "setup", [Setup(), FULL, Setup(others_outside=True), *(draw_plan(n).setup() for n in range(20))]
)
def test_a_setup_is_read_back_from_its_lines(setup):
    assert Setup.parse(setup.lines()) == setup


def test_member_settings_override_cluster_settings_and_the_profile():
    config = FULL.config(3)
    assert config.heartbeat_ticks == 2
    assert config.election_ticks == 20
    assert config.check_quorum
    assert config.read_option is ReadOption.LEASE
    assert FULL.config(2).heartbeat_ticks == PROFILES["etcd-3.3"].heartbeat_ticks
    assert FULL.config(2).snapshot_entries == UNLIMITED
    assert config.rules.broken == ("own-term",)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("members S1 S1", "distinct members"),
        ("members S9", "distinct members"),
        ("members", "distinct members"),
        ("profile papr", "Did you mean 'paper'"),
        ("knob election_tics 3", "Did you mean 'election_ticks'"),
        ("knob election_ticks many", "of type int"),
        ("knob election_ticks on", "of type int"),
        ("knob election_ticks 1", "expected more than heartbeat_ticks"),
        ("knob kept_events 0", "expected 1 to 1,000"),
        ("knob read_option tea", "Invalid settings"),
        ("broken own-tern", "Did you mean 'own-term'"),
        ("network 9 3", "Invalid delay"),
        ("weather wet", "is not a valid setup line"),
        ("timer 1 14", "is not a valid setup line"),
        ("hello", "is not a valid setup line"),
    ],
)
def test_an_invalid_setup_line_is_rejected(line, expected):
    with pytest.raises(UserError, match=expected):
        Setup.parse([line])


def test_an_unknown_read_option_of_a_restarted_member_is_a_user_error():
    with pytest.raises(UserError, match="Invalid settings"):
        with_settings(Setup().config(1), "read_option=tea")
