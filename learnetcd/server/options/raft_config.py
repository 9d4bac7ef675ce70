"""The Raft configuration of a real member: its profile, adjusted by the server's settings."""

from __future__ import annotations

from dataclasses import replace

from learnetcd.core.raft.config import PROFILES, UNLIMITED, Config
from learnetcd.server.options.settings import Settings

TIMEOUT_MS = 5000
"""How long a write may take, in addition to two election timeouts (etcdserver/config.go,
ReqTimeout)."""
STEP_WORK = 2000
"""How many records one step of the member may handle: about 10 ms of computing."""


def build_raft_config(settings: Settings) -> Config:
    """The Raft configuration of the member."""
    profile = PROFILES[settings.profile]
    return replace(
        profile,
        tick_ms=settings.heartbeat_interval_ms,
        election_ticks=settings.election_timeout_ms // settings.heartbeat_interval_ms,
        pre_vote=settings.pre_vote or profile.pre_vote,
        snapshot_entries=settings.snapshot_count,
        hold_proposals=True,
        ask_again_ms=500,
        confirm_renewals=True,
        keep_tombstones=True,
        count_nested_puts=True,
        alarm_on_apply=True,
        fast_renewals=True,
        fair_catch_up=True,
        request_timeout_ms=TIMEOUT_MS + 2 * settings.election_timeout_ms,
        quota_bytes=backend_quota(settings, profile),
        step_work=STEP_WORK,
        max_txn_ops=settings.max_txn_ops,
        max_request_bytes=settings.max_request_bytes,
    )


def backend_quota(settings: Settings, profile: Config) -> int:
    """The size at which the database is full."""
    quota = settings.quota_backend_bytes
    return UNLIMITED if quota < 0 else quota or profile.quota_bytes
