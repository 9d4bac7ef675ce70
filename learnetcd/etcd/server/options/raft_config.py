"""The Raft configuration of a real member: its profile, adjusted by the server's settings."""

from dataclasses import replace

from learnetcd.etcd.raft.config import PROFILES, SERVER_SETTINGS, UNLIMITED, Config
from learnetcd.etcd.server.options.settings import Settings

TIMEOUT_MS = 5000
"""How long a write may take, in addition to two election timeouts (etcdserver/config.go,
ReqTimeout)."""


def build_raft_config(settings: Settings) -> Config:
    """The Raft configuration of the member."""
    profile = PROFILES[settings.profile]
    return replace(
        profile,
        tick_ms=settings.heartbeat_interval_ms,
        election_ticks=settings.election_timeout_ms // settings.heartbeat_interval_ms,
        pre_vote=settings.pre_vote or profile.pre_vote,
        # Also in the paper's profile: recovery and backups read the log up to the commit index.
        remember_commit_index=True,
        snapshot_entries=settings.snapshot_count,
        request_timeout_ms=TIMEOUT_MS + 2 * settings.election_timeout_ms,
        quota_bytes=backend_quota(settings, profile),
        max_txn_ops=settings.max_txn_ops,
        max_request_bytes=settings.max_request_bytes,
        **SERVER_SETTINGS,
    )


def backend_quota(settings: Settings, profile: Config) -> int:
    """The size at which the database is full."""
    quota = settings.quota_backend_bytes
    if quota < 0:
        return UNLIMITED
    if quota == 0:
        return profile.quota_bytes
    return quota
