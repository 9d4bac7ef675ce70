"""The Raft configuration that a server derives from its settings."""

import pytest

from learnetcd.etcd.raft.config import UNLIMITED
from learnetcd.etcd.server.options.raft_config import build_raft_config
from learnetcd.etcd.server.options.settings import Settings
from tests.etcd.raft.network import Host, add, stored_state


def test_members_change_one_at_a_time_however_lenient_the_settings_are():
    """Thesis §4.1: two changes side by side may make two majorities that share no member."""
    config = build_raft_config(Settings(strict_reconfig_check=False))
    host = Host(1, stored_state((1,)), config)
    host.campaign()
    host.propose(add(2), add(3))
    assert [entry.payload for entry in host.raft.log.entries(2, 3)] == [add(2), b""]


@pytest.mark.parametrize(("quota", "size"), [(0, 2 << 30), (-1, UNLIMITED), (8 << 30, 8 << 30)])
def test_backend_quota_follows_etcd(quota: int, size: int):
    assert build_raft_config(Settings(quota_backend_bytes=quota)).quota_bytes == size
