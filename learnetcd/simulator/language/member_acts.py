"""Commands for one member and its disk: `crash S2`, `time out S3`, `sync S1`."""

from __future__ import annotations

import re
from collections.abc import Callable

from learnetcd.core.raft.broken_rules import BROKEN_RULES
from learnetcd.core.raft.config import PROFILES
from learnetcd.errors import unknown_name
from learnetcd.simulator.decisions import (
    ApplyCommitted,
    Campaign,
    Crash,
    Decision,
    FailDisk,
    FireTimer,
    ForgetLeader,
    KeepSnapshot,
    Pause,
    Report,
    Restart,
    Resume,
    SetProfile,
    SetRule,
    SetTimer,
    Skew,
    StartMember,
    Sync,
    TellUnreachable,
    Transfer,
)
from learnetcd.simulator.disks.disk_faults import DISK_FAULTS
from learnetcd.simulator.language import limits
from learnetcd.simulator.language.form import ID, MEMBER, NUMBER, Form, Plan, Reader, member_in

PEER = rf"S(?P<peer>{ID})"


def _of_member(make: Callable[[int], Decision]) -> Reader:
    """A decision that names a member and nothing else."""

    def read(found: re.Match[str]) -> Plan:
        member = member_in(found)
        return lambda world: [make(member)]

    return read


def _of_two_members(make: Callable[[int, int], Decision]) -> Reader:
    """A decision that names a member and its peer."""
    return lambda found: lambda world: [make(member_in(found), int(found["peer"]))]


def _of_member_and(make: Callable[[int, int], Decision], limit: limits.Range) -> Reader:
    """A decision that names a member and a number."""

    def read(found: re.Match[str]) -> Plan:
        member, number = member_in(found), limit.read(found["number"] or 0)
        return lambda world: [make(member, number)]

    return read


def _torn(found: re.Match[str]) -> Plan:
    """Lose power in the middle of writing."""
    crash = Crash(member_in(found), 0, limits.TEAR.read(found["torn"]))
    return lambda world: [crash]


def _disk(found: re.Match[str]) -> Plan:
    """Inject a disk fault."""
    fault = FailDisk(member_in(found), found["fault"])
    return lambda world: [fault]


def _rule(found: re.Match[str]) -> Plan:
    if found["rule"] not in BROKEN_RULES:
        raise unknown_name("rule", found["rule"], BROKEN_RULES)
    member = int(found["member"] or 0)
    return lambda world: [SetRule(found["rule"], found["on"] == "on", member)]


def _profile(found: re.Match[str]) -> Plan:
    if found["profile"] not in PROFILES:
        raise unknown_name("profile", found["profile"], PROFILES)
    member = int(found["member"] or 0)
    return lambda world: [SetProfile(found["profile"], member)]


FORMS: tuple[Form, ...] = (
    Form("crash S2", "crash a member (crash S2 keep 1: one unsynced record survives)",
         rf"crash {MEMBER}(?: keep {NUMBER})?", _of_member_and(Crash, limits.RECORDS)),
    Form("restart S2", "restart a member from its disk", rf"restart {MEMBER}", _of_member(Restart)),
    Form("start S4", "start a member with an empty disk", rf"start {MEMBER}",
         _of_member(StartMember)),
    Form("pause S2", "freeze a member's process", rf"pause {MEMBER}", _of_member(Pause)),
    Form("resume S2", "resume a paused member", rf"resume {MEMBER}", _of_member(Resume)),
    Form("time out S3", "make its election timer expire now", rf"time out {MEMBER}",
         _of_member(Campaign)),
    Form("timer S3 12", "set its election timer to 12 ticks", rf"timer {MEMBER} {NUMBER}",
         _of_member_and(SetTimer, limits.TICKS)),
    Form("fire S3", "fire its next timer: election, heartbeat or request timeout",
         rf"fire {MEMBER}", _of_member(FireTimer)),
    Form("skew S2 1500", "make its clock run 1.5 times as fast (1000 is normal speed)",
         rf"skew {MEMBER} {NUMBER}", _of_member_and(Skew, limits.CLOCK_RATE)),
    Form("transfer S1 S2", "transfer leadership from S1 to S2", rf"transfer {MEMBER} {PEER}",
         _of_two_members(Transfer)),
    Form("forget S2", "make it forget its leader, so that it may vote", rf"forget {MEMBER}",
         _of_member(ForgetLeader)),
    Form("unreachable S1 S2", "report to S1 that its transport cannot reach S2",
         rf"unreachable {MEMBER} {PEER}", _of_two_members(TellUnreachable)),
    Form("rule own-term off", "turn a safety rule off or on (on one member: rule own-term off S2)",
         rf"rule (?P<rule>[\w-]+) (?P<on>on|off)(?: {MEMBER})?", _rule),
    Form("profile etcd-3.5 S2", "switch to another Raft profile at the next restart",
         rf"profile (?P<profile>[\w.-]+)(?: {MEMBER})?", _profile),
)  # fmt: skip

DISK_FORMS: tuple[Form, ...] = (
    Form("disk S2 full", f"set the state of its disk: {', '.join(DISK_FAULTS)}",
         rf"disk {MEMBER} (?P<fault>{'|'.join(DISK_FAULTS)})", _disk),
    Form("crash S2 torn 3", "crash during a write; the number selects the tear (needs disks files)",
         rf"crash {MEMBER} torn (?P<torn>\d+)", _torn),
    Form("sync S1", "complete its pending fsync", rf"sync {MEMBER}", _of_member(Sync)),
    Form("apply S1", "apply its committed entries", rf"apply {MEMBER}", _of_member(ApplyCommitted)),
    Form("snapshot S1", "finish saving its snapshot", rf"snapshot {MEMBER}",
         _of_member(KeepSnapshot)),
    Form("report S1 S2", "report to S1 whether its snapshot reached S2",
         rf"report {MEMBER} {PEER}", _of_two_members(Report)),
)  # fmt: skip
